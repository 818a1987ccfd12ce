//! The systems of [`synod::stack`]: a composition passes on every input and output of its parts.
//!
//! It is no algorithm, so only `cargo test` and `synod mutants --generated stack` run them.

mod hosted;
mod probe;

use hosted::Hosted;
use probe::{Counts, Probe, Relay, Request, Response};
use stateright::actor::{Actor, Id};
use std::collections::{BTreeMap, BTreeSet};
use synod::link::fair_loss::FairLossLinks;
use synod::stack::Either::{First, Second};
use synod::stack::ToInstances::{Forget, One};
use synod::stack::{Both, Forgetting, Many, Role, Stack};
use synod::system::{Limit, Network, Observation, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::soak;

/// Returns the systems in the form of a registry entry.
pub fn algorithm() -> Algorithm {
    Algorithm::new("stack").family("link").cases(Systems::all())
}

systems! {
    /// two instances and a role each serve a request, concurrently
    concurrent_parts: verified(845, completing(at_once(&[First(One(0, ())), First(One(1, ())), Second(First(()))])));
    /// the second role serves two requests, and an instance wakes twice
    repeated_requests: verified(29, completing(twice(1, Second(Second(())))));
    /// a role and an instance each serve two requests, and either process restarts
    restarts: verified(374, restarting(twice(0, Second(First(())))));
    /// as `restarts`, with the second role
    second_role_restarts: verified(374, restarting(twice(1, Second(Second(())))));
    /// an instance is forgotten at any point of its request, a lower floor follows, and the next instance still works
    forgetting: verified(80, completing(at_once(&[One(1, ()), Forget(0, 2), Forget(0, 1), One(2, ())].map(First))));
}

type Process = Stack<Relay, Both<Forgetting<u8, Probe>, Role<Probe, Stack<Hosted, FairLossLinks<bool>>>>>;
type Composed = System<Process, History>;

/// The history of the one process that gets requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct History {
    pending: BTreeSet<Option<u8>>,
    last: BTreeMap<Option<u8>, (u8, Counts)>,
    /// The instances below this key are forgotten.
    floor: u8,
    is_wrong: bool,
}

impl History {
    fn observe(&mut self, seen: &Observation<Request, Response>) {
        match *seen {
            Observation::Request { request: First(One(key, ())), .. } => _ = self.pending.insert(Some(key)),
            Observation::Request { request: Second(_), .. } => _ = self.pending.insert(None),
            Observation::Request { request: First(Forget(_, floor)), .. } => {
                self.floor = self.floor.max(floor);
                self.pending.retain(|key| key.is_none_or(|key| key >= floor));
            }
            Observation::Indication { indication: (relayed, key, counts), .. } => {
                let (earlier, before) = self.last.insert(key, (relayed, counts)).unwrap_or_default();
                let has_grown = earlier < relayed && before.requests < counts.requests;
                self.is_wrong |=
                    !(self.pending.remove(&key) && has_grown && (key.is_none() || before.start < counts.start));
            }
            _ => {}
        }
    }
}

fn system(client: usize, script: Script<Request, Response>) -> Composed {
    let process = |id: Id, role| Stack::new(Relay, Both::new(Many::new(Probe(id)).forgetting(), role));
    let hosted = Stack::new(Hosted(Probe(1.into())), FairLossLinks::new());
    System::new([process(0.into(), Role::First(Probe(0.into()))), process(1.into(), Role::Second(hosted))])
        .script(client, script)
        .observing(History::default(), History::observe)
        .durable(is_saved)
        .always("each response has a request, and larger counts than the last")
        .history(|history| !history.is_wrong)
        .always("a resting instance takes no memory, and a forgotten one no storage")
        .everything(|view| {
            view.processes.states().map(|(_, state)| &state.below.first.0).all(|many| {
                many.awake.values().all(|(_, is_pending)| *is_pending)
                    && (0..view.history.floor)
                        .all(|key| !many.awake.contains_key(&key) && !many.stored.instances.contains_key(&key))
            })
        })
        .sometimes("two parts respond")
        .history(|history| history.last.len() >= 2)
}

fn is_saved(state: &<Process as Actor>::State, saved: Option<&<Process as Actor>::Storage>) -> bool {
    let ((many, floors), (instances, role)) = (&state.below.first, &state.below.saved);
    saved == Some(&state.saved)
        && role.is_some()
        && state.saved.layer.as_deref().map(|counts| counts.requests) == Some(state.layer)
        && state.saved.below.as_deref() == Some(&state.below.saved)
        && instances.as_deref() == Some(&(many.stored.clone(), floors.clone()))
}

fn at_once(requests: &[Request]) -> Composed {
    system(0, Script::at_any_time(requests.to_vec()))
}

fn twice(client: usize, role: Request) -> Composed {
    system(client, Script::in_turn([role.clone(), First(One(0, ())), role, First(One(0, ()))], |_, _| true))
}

fn completing(system: Composed) -> Composed {
    system.finally("every request gets a response").history(|history| history.pending.is_empty())
}

fn restarting(system: Composed) -> Composed {
    soak::patching(system).network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(1)
}
