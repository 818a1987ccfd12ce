//! Leader election.

use super::{Checks, Workload};
use crate::clients::{Clients, Status};
use crate::cluster::NODES;
use synod::detector::Request;
use synod::election::Leads;
use synod::runtime::replay::Observed::{Indication, Stop};
use synod_nodes::value;
use synod_replay::problem::{Entry, election, typed};

pub struct Leaders {
    pub orderly: bool,
    pub named: [Option<usize>; NODES],
}

impl Workload for Leaders {
    fn on_indication(&mut self, _clients: &mut Clients, node: usize, indication: &value::Indication) {
        self.named[node] = Some(indication.get::<Leads>().0.into());
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let named: Vec<_> = clients.up().into_iter().map(|node| self.named[node]).collect();
        let is_up = named[0].is_some_and(|leader| clients.status[leader] == Status::Up);
        (!is_up || named.iter().any(|leader| *leader != named[0])).then(|| format!("the nodes name {named:?}"))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(self.orderly, &typed(history))
    }
}

fn check(orderly: bool, history: &[Entry<Request, Leads>]) -> Result<(), String> {
    let (mut named, mut stopped) = ([None; NODES], [false; NODES]);
    for entry @ Entry { node, event, .. } in history {
        let Indication(Leads(leader)) = event else {
            (named[*node], stopped[*node]) = (None, true);
            continue;
        };
        let before: Option<usize> = named[*node].replace(usize::from(*leader));
        if orderly && before != named[*node] {
            require!(before.is_none_or(|before| stopped[before]), entry, "a leader is replaced only after it crashes");
            require!(
                (0..NODES).filter(|node| named[*node] == Some(*node)).count() <= 1,
                entry,
                "at most one leader at a time"
            );
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks {
        oracle: &|history| check(true, history),
        spec: Some(&|history| Ok(election::map(NODES, true, history))),
    };
    let name = |node, leader: usize| (node, Indication(Leads(leader.into())));
    checks.reject("a leader is replaced only after it crashes", &[name(0, 4), (4, Stop), name(0, 3), name(0, 2)]);
    checks.reject("at most one leader at a time", &[name(4, 4), name(3, 3)]);
}
