//! Raft and Multi-Paxos: a key-value store. Any server takes a request, and waits until it knows a leader.

use super::store::{self, GET, PUT, Store};
use super::{SPARES, playground, process};
use crate::host::{self, Application, Context, Hint, IndicationOf};
use synod::consensus::multi_paxos::MultiPaxos;
use synod::consensus::raft::{self, Configuration, HEARTBEAT_INTERVAL, Indication, Raft, Refusal, Request};
use synod::event::Module;
use synod::quorum::{Majority, ProcessSet};
use synod::stateright::actor::Id;
use synod::system::Parameter;
use synod_models::Case;
use synod_models::run::Playground;
use synod_models_common::pictures::replicated_log;

const SERVERS: [Parameter; 1] = [Parameter::new("servers", 5, 1..=7)];

pub fn raft() -> Case {
    let system = |[n]: [usize; 1]| {
        let founders = Configuration::new((0..n).map(Id::from).collect()).expect("there is a server");
        host::system(n + SPARES, |_| Server(Raft::new(founders, Store::default()), n))
            .always("election safety")
            .processes(|all| {
                let leaders = || all.states().filter(|(_, it)| it.actor.is_leader());
                leaders()
                    .all(|(id, one)| leaders().all(|(other, it)| id == other || one.actor.term() != it.actor.term()))
            })
            .always("state machine safety")
            .processes(|all| {
                all.states().all(|(_, one)| all.states().all(|(_, other)| agree(&one.actor, &other.actor)))
            })
    };
    playground("a replicated key-value store", SERVERS, system, |p, state| {
        replicated_log(p).row("store", &state.actor.machine)
    })
}

fn agree(one: &raft::StateOf<Store>, other: &raft::StateOf<Store>) -> bool {
    (1..=one.commit.min(other.commit)).all(|index| one.durable.log.get(index) == other.durable.log.get(index))
}

pub fn multi_paxos() -> Case {
    let system = |[n]: [usize; 1]| host::system(n, |_| Server(MultiPaxos::new(Majority::new(n), Store::default()), n));
    playground("a replicated key-value store", SERVERS, system, |p, state| {
        replicated_log(p).row("store", &state.actor.machine)
    })
}

trait Log: Module<Request = Request<String>, Indication = Indication<String>> {
    const EXAMPLES: &[(&str, &str)] = &[PUT, GET];

    /// Returns the leader that a server knows, and the voters, if they can change.
    fn membership(_state: &Self::State) -> Option<(Option<Id>, ProcessSet)> {
        None
    }
}

impl Log for MultiPaxos<Store, Majority> {}

impl Log for Raft<Store> {
    const EXAMPLES: &[(&str, &str)] = &[PUT, GET, ("add", "adds a server"), ("remove p2", "removes a server")];

    fn membership(state: &Self::State) -> Option<(Option<Id>, ProcessSet)> {
        Some((state.leader, state.configurations.current().voters()))
    }
}

/// The algorithm, and the number of servers at the start.
struct Server<L>(L, usize);

impl<L: Log> Application for Server<L> {
    type Actor = L;
    /// The lines that wait for a leader.
    type Memory = Vec<u64>;
    type Packet = ();

    const PLAYGROUND: Playground =
        Playground::new(10, L::EXAMPLES).background(&["Heartbeat", "Appended", "Accepted", "Tick"]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        let (["add" | "remove", ..], Some((leader, mut voters))) = (words, L::membership(context.actor())) else {
            return store::request(number, words).map(|request| context.request(request));
        };
        if leader != Some(context.id) {
            return Err(Hint::Because(
                "Only the leader changes the membership. Choose it, or press Play to elect one.",
            ));
        }
        match words {
            ["add"] | ["add", "server"] => {
                let spare = (0..self.1 + SPARES).map(Id::from).find(|id| !voters.contains(*id));
                voters.insert(spare.ok_or(Hint::Because("No spare server is left."))?);
            }
            ["add", server] => _ = voters.insert(process(server, self.1 + SPARES)?),
            ["remove", server] => _ = voters.remove(process(server, self.1 + SPARES)?),
            _ => return Err(Hint::Usage),
        }
        let configuration = Configuration::new(voters).map_err(|_| Hint::Because("One server must remain."))?;
        context.request(Request::Reconfigure { number, configuration });
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        let Indication::Refused { number, reason: Refusal::NoLeader } = indication else {
            return context.reply(indication.number(), store::result(indication));
        };
        context.memory().push(number);
        context.wake_after(HEARTBEAT_INTERVAL);
    }

    fn is_spare(&self, id: Id) -> bool {
        usize::from(id) >= self.1
    }

    fn on_wake(&self, context: &mut Context<'_, Self>) {
        for number in std::mem::take(context.memory()) {
            let words = context.words(number);
            if self.on_line(context, number, &Vec::from_iter(words.iter().map(String::as_str))).is_err() {
                context.reply(number, "refused: no longer the leader");
            }
        }
    }
}
