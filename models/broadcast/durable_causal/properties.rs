//! The invariants of logged broadcast, and the history of processes that restart.

use super::application::{Part, Process};
use crate::Payload;
use std::collections::{BTreeMap, BTreeSet};
use synod::broadcast::durable_causal::{Log, Snapshot};
use synod::broadcast::{Broadcast, Deliver};
use synod::event::Data;
use synod::stack::Part as Owner;
use synod::system::{Observation, ObservationOf, Script, System};
use synod::time::vector::VectorClock;

/// Adds the invariants that every system has.
pub fn invariants<H: Data>(system: System<Process, H>) -> System<Process, H> {
    system
        .durable(|state, saved| state.below.log == *saved.and_then(|it| it.below.as_deref()).unwrap_or(&Log::new(0)))
        .always("the version counts the delivered updates")
        .processes(|p| p.states().all(|(_, state)| version_of(&state.layer) == state.below.log.version))
        .always("known peer versions never exceed the actual ones")
        .processes(|p| {
            let mut peers = p.states().flat_map(|(_, state)| &state.below.peers);
            peers.all(|(id, peer)| p.get(*id).state().is_none_or(|it| peer.version.at_most(&it.below.log.version)))
        })
        .always("every delivered update is in the log or in a snapshot")
        .processes(|p| p.states().all(|(_, state)| is_complete(&state.below.log)))
        .always("snapshots match their versions and are incomparable")
        .processes(|p| p.states().all(|(_, state)| are_sound(&state.below.log.snapshots)))
        .always("all logs agree on each update")
        .processes(|p| {
            let mut first = BTreeMap::new();
            let mut updates = p.states().flat_map(|(_, state)| state.below.log.updates.iter());
            updates.all(|(name, update)| *first.entry(name).or_insert(update) == update)
        })
        .always("the next probe is scheduled")
        .processes(|p| p.iter().all(|(_, it)| !it.is_up() || it.timers.iter().any(|(t, _)| *t == Owner::Below(()))))
}

fn version_of<'a>(updates: impl IntoIterator<Item = &'a Deliver<Payload>>) -> VectorClock {
    let mut version = VectorClock::default();
    updates.into_iter().for_each(|update| version.tick(update.sender));
    version
}

fn is_complete(log: &Log<Payload, Part>) -> bool {
    let mut covered = VectorClock::default();
    log.snapshots.iter().for_each(|snapshot| covered.merge(&snapshot.version));
    let retained = |(sender, last)| (log.forgotten.get(sender) + 1..=last).map(move |number| (sender, number));
    log.updates.iter().map(|(name, _)| *name).eq(log.version.iter().flat_map(retained))
        && log.forgotten.at_most(&covered)
        && covered.at_most(&log.version)
}

fn are_sound(snapshots: &[Snapshot<Part>]) -> bool {
    snapshots.iter().all(|snapshot| {
        version_of(snapshot.parts.iter().map(|part| &part.update)) == snapshot.version
            && snapshots.iter().filter(|other| snapshot.version.at_most(&other.version)).count() == 1
    })
}

/// The delivery history of processes that restart after a crash.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Incarnations {
    /// What the sender of each update had delivered.
    pub causes: BTreeMap<Payload, BTreeSet<Payload>>,
    /// What each process has delivered since its last start.
    pub delivered: Vec<BTreeSet<Payload>>,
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

    /// Returns `true` if every process has delivered every update that was broadcast.
    pub fn is_complete(&self) -> bool {
        self.delivered.iter().all(|delivered| delivered.len() == self.causes.len())
    }
}

/// Builds a system in which process `p` broadcasts the payloads in `scripts[p]`, with the safety properties that hold
/// across restarts.
pub fn safety(actors: Vec<Process>, scripts: &[&[Payload]]) -> System<Process, Incarnations> {
    let (nothing, updates) = (vec![BTreeSet::new(); actors.len()], scripts.concat().len());
    let first = Incarnations { delivered: nothing.clone(), ever: nothing, ..Incarnations::default() };
    let own = Vec::from_iter(scripts.iter().map(|script| script.to_vec()));
    let system = (0..)
        .zip(scripts)
        .fold(System::new(actors), |system, (id, script)| {
            system.script(id, Script::at_any_time(script.iter().copied().map(Broadcast)))
        })
        .observing(first, Incarnations::observe)
        .sometimes("an update has a causal predecessor")
        .history(|seen| seen.causes.values().any(|causes| !causes.is_empty()))
        .always("no duplication, and causal order")
        .history(|seen| !seen.is_out_of_order)
        .always("delivered updates survive a restart")
        .everything(|view| {
            view.processes
                .states()
                .map(|(id, _)| usize::from(id))
                .all(|id| view.history.delivered[id] == view.history.ever[id])
        })
        // This includes the state right after a request, when no other process has taken a step.
        .always("a broadcast never waits")
        .everything(move |view| {
            let Incarnations { causes, delivered, .. } = view.history;
            view.processes.states().map(|(id, _)| usize::from(id)).all(|id| {
                let mut script = own.get(id).into_iter().flatten();
                script.all(|update| !causes.contains_key(update) || delivered[id].contains(update))
            })
        })
        .sometimes("everything arrives")
        .history(move |seen| seen.delivered.iter().all(|delivered| delivered.len() == updates));
    invariants(system)
}
