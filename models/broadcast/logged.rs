//! The systems of [`synod::broadcast::logged`].

use super::{
    Deliveries, Payload, agreement, broadcasting, delivery, happens, ordered_system, uniform_agreement, validity,
};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use synod::broadcast::logged::{Body, Indication, Logged, Request, Snapshot};
use synod::broadcast::{Broadcast, Deliver};
use synod::stack::{Layer, Outputs, Stack};
use synod::system::{Faults, Limit, Network, Observation, ObservationOf, Script, System};

/// Returns the registry entry for crash-recovery causal broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "logged",
        family: "broadcast",
        summary: "crash-recovery causal broadcast: each process logs messages and fetches those it is missing",
        spec: "Delivery.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

/// The states of `pair`: the update is not broadcast, under way, or delivered.
const PAIR: u64 = 3;

systems! {
    /// one of two processes broadcasts, and no timer fires; the state count is derived by hand
    pair: verified(PAIR, sending(group(2, NEVER), &[&[1]]).firings(0));
    /// two of three processes broadcast, one of them twice, and messages are reordered
    replies: verified(33_744, sending(group(3, NEVER), &[&[1, 3], &[2]]).firings(0));
    /// one of three processes broadcasts and may crash, on lossy links: the others get the update from each other
    relayed: verified(
        28_784, sending(group(3, NEVER), &[&[1]]).network(fair_links()).crash_stop(Faults::at_most(1).among([0])),
    );
    /// one of two processes broadcasts twice, with loss and duplication; either may restart
    recovers: verified(27_494, agreeing(recovering(group(2, NEVER), &[&[1, 2]])));
    /// two of three processes broadcast, any one may restart, and no timer fires
    three: verified(707, recovering(group(3, NEVER), &[&[1], &[2]]).firings(0));
    /// as `recovers`, with a snapshot after each update: a process two updates behind receives a snapshot in chunks
    snapshots: verified(328_035, snapshots());
    /// one of two processes broadcasts twice, with loss and duplication; a message holds one update, so probes are
    /// answered with offers
    offers: verified(3_352, offers());
    /// the sender crashes permanently: expects that a message it delivered reaches no other process
    sender_lost: violated(
        89, "uniform agreement", 3,
        uniform_agreement(sending(group(2, NEVER), &[&[1]])).network(fair_links()).crash_stop(1),
    );
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |actors, scripts, intervals| {
        delivery::ordered(
            "MCDeliveryCausal",
            delivery::asking(actors, Network::unordered(), scripts).crash_stop(1).firings(intervals),
        )
    };
    Suite::of(held(group(3, NEVER), &[&[1], &[2]], 0).taking(389), held(group(4, 1), &[&[1, 3], &[2], &[4]], 1))
}

/// An application that keeps all updates. Of a snapshot it delivers those that are new.
#[derive(Clone)]
struct Collector;

impl Layer for Collector {
    type Request = Broadcast<Payload>;
    type Indication = Deliver<Payload>;
    type RequestBelow = Request<Payload, Deliver<Payload>>;
    type IndicationBelow = Indication<Payload, Deliver<Payload>>;
    type State = Vec<Deliver<Payload>>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> Self::State {
        Vec::new()
    }

    fn on_request(&self, _me: Id, _kept: &mut Self::State, Broadcast(payload): Self::Request, out: &mut Outputs<Self>) {
        out.request(Request::Broadcast(payload));
    }

    fn on_indication(&self, _me: Id, kept: &mut Self::State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let new = match below {
            Indication::Deliver(updates) => updates,
            Indication::Merge(snapshot) => snapshot.parts.iter().filter(|part| !kept.contains(part)).cloned().collect(),
            Indication::SnapshotWanted(version) => {
                return out.request(Request::Snapshot(Snapshot { version, parts: kept.clone().into() }));
            }
            Indication::Lacking(_) => return,
            Indication::Error(error) => panic!("{error}"),
        };
        kept.extend(new.clone());
        out.indicate_all(new);
    }
}

type Process = Stack<Collector, Logged<Payload, Deliver<Payload>>>;

/// A period that does not end.
const NEVER: u64 = u64::MAX;

fn group(n: usize, period: u64) -> Vec<Process> {
    vec![Stack::new(Collector, Logged::new(n).period(period)); n]
}

fn fair_links() -> Network {
    Network::unordered().fair_loss().duplication(Limit::Unlimited)
}

fn sending(actors: Vec<Process>, scripts: &[&[Payload]]) -> System<Process, Deliveries> {
    let updates = scripts.concat().len();
    let system = if updates > 1 { ordered_system(actors) } else { super::system(actors) };
    let system = (0..).zip(scripts).fold(system, |system, (id, script)| broadcasting(system, id, script.to_vec()));
    happens::everything_arrives(agreement(validity(system)), updates as u8)
}

/// The deliveries of processes that begin anew after a crash.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Incarnations {
    /// What the sender of each update had delivered.
    causes: BTreeMap<Payload, BTreeSet<Payload>>,
    /// What each process has delivered since its last start.
    delivered: Vec<BTreeSet<Payload>>,
    /// What each has ever delivered.
    ever: Vec<BTreeSet<Payload>>,
    is_out_of_order: bool,
}

impl Incarnations {
    fn observe(&mut self, seen: &ObservationOf<Process>) {
        match *seen {
            Observation::Request { process, request: Broadcast(payload) } => {
                self.causes.insert(payload, self.delivered[usize::from(process)].clone());
            }
            Observation::Indication { process, indication: Deliver { payload, .. } } => {
                let delivered = &mut self.delivered[usize::from(process)];
                self.is_out_of_order |= !(self.causes[&payload].is_subset(delivered) && delivered.insert(payload));
                self.ever[usize::from(process)].insert(payload);
            }
            Observation::Crash { process } => self.delivered[usize::from(process)].clear(),
            _ => {}
        }
    }
}

fn recovering(actors: Vec<Process>, scripts: &[&[Payload]]) -> System<Process, Incarnations> {
    let (nothing, updates) = (vec![BTreeSet::new(); actors.len()], scripts.concat().len());
    let first = Incarnations { delivered: nothing.clone(), ever: nothing, ..Incarnations::default() };
    let system = System::new(actors).network(fair_links()).crash_recovery(1).fair_recovery();
    (0..)
        .zip(scripts)
        .fold(system, |system, (id, script)| {
            system.script(id, Script::at_any_time(script.iter().copied().map(Broadcast)))
        })
        .observing(first, Incarnations::observe)
        .sometimes("an update has a cause")
        .history(|seen| seen.causes.values().any(|causes| !causes.is_empty()))
        .always("once, and in causal order")
        .history(|seen| !seen.is_out_of_order)
        .always("a restart loses nothing")
        .everything(|view| {
            view.processes
                .states()
                .map(|(id, _)| usize::from(id))
                .all(|id| view.history.delivered[id] == view.history.ever[id])
        })
        .sometimes("everything arrives")
        .history(move |seen| seen.delivered.iter().all(|delivered| delivered.len() == updates))
}

fn agreeing(system: System<Process, Incarnations>) -> System<Process, Incarnations> {
    system.finally("agreement").history(|seen| seen.delivered.iter().all(|delivered| *delivered == seen.delivered[0]))
}

fn snapshots() -> System<Process, Incarnations> {
    agreeing(recovering(group(2, 1), &[&[1, 2]]))
        .finally("the logs are empty")
        .processes(|p| p.states().all(|(_, state)| state.below.log.updates.is_empty()))
        .sometimes("a second part is sent")
        .messages(|all| all.iter().any(|sent| matches!(sent.message.body, Body::Part { number: 1, .. })))
}

fn offers() -> System<Process, Deliveries> {
    let process = Stack::new(Collector, Logged::new(2).period(NEVER).weighing(|_| 1, 1));
    sending(vec![process; 2], &[&[1, 2]])
        .network(fair_links())
        .sometimes("an update is offered")
        .messages(|all| all.iter().any(|sent| matches!(sent.message.body, Body::Part { part: None, .. })))
}
