//! Failure detectors.

use super::{Checks, Workload};
use crate::clients::{Clients, Status};
use crate::cluster::NODES;
use synod::detector::{self, Indication::Restore, Indication::Suspect};
use synod::runtime::replay::Observed::{Indication, Stop};
use synod_nodes::value;
use synod_replay::problem::{self, Entry, typed};

pub struct Suspicions {
    pub perfect: bool,
    pub suspected: [[bool; NODES]; NODES],
}

impl Workload for Suspicions {
    fn on_indication(&mut self, _clients: &mut Clients, node: usize, indication: &value::Indication) {
        let (&Suspect(other) | &Restore(other)) = indication.get();
        self.suspected[node][usize::from(other)] = matches!(indication.get(), Suspect(_));
    }

    fn on_restart(&mut self, _clients: &mut Clients, node: usize) {
        self.suspected[node] = [false; NODES];
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let stopped: [_; NODES] = std::array::from_fn(|node| clients.status[node] != Status::Up);
        let node = clients.up().into_iter().find(|node| self.suspected[*node] != stopped)?;
        Some(format!("node {node} suspects {:?}, not {stopped:?}", self.suspected[node]))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(self.perfect, &typed(history))
    }
}

fn check(perfect: bool, history: &[Entry<detector::Request, detector::Indication>]) -> Result<(), String> {
    let (mut suspected, mut stopped) = ([[false; NODES]; NODES], [false; NODES]);
    for entry @ Entry { node, event, .. } in history {
        match event {
            Indication(told @ (Suspect(other) | Restore(other))) => {
                let (other, suspects) = (usize::from(*other), matches!(told, Suspect(_)));
                require!(other != *node && (!perfect || suspects && stopped[other]), entry, "accuracy");
                require!(std::mem::replace(&mut suspected[*node][other], suspects) != suspects, entry, "alternation");
            }
            _ => (suspected[*node], stopped[*node]) = ([false; NODES], matches!(event, Stop)),
        }
    }
    Ok(())
}

pub fn rejects() {
    let suspect = |other: usize| (0, Indication(Suspect(other.into())));
    let perfect = Checks {
        oracle: &|history| check(true, history),
        spec: Some(&|history| Ok(problem::detector::map(NODES, true, history))),
    };
    perfect.reject("accuracy", &[(1, Stop), suspect(1), suspect(2)]);
    Checks { oracle: &|history| check(false, history), spec: None }.reject("alternation", &[suspect(1), suspect(1)]);
}
