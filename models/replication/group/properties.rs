//! The properties of a group that runs the [`Probe`]: it behaves as the actor does alone.

use super::invariants::{Durable, invariants};
use super::probe::{Input, Message, Probe, Request, Timer};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use synod::replication::group::{Group, Indication, Log};
use synod::step::{self, Change};
use synod::system::{Observation, Processes, System, View};

/// A system whose process 0 is replicated.
pub type Probed<L> = System<Group<Probe, L>, History>;

/// The requests and indications of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    /// The requests of each node.
    requests: BTreeMap<Id, Vec<Request>>,
    /// The number of requests that each node had made at its last crash.
    crashed: BTreeMap<Id, usize>,
    /// The indications of the group, by number.
    indicated: BTreeMap<u64, Input>,
    /// The number of each replica's next indication.
    next: BTreeMap<Id, u64>,
    has_conflict: bool,
    has_gap: bool,
    /// Whether a replica has loaded a snapshot.
    pub has_skipped: bool,
    /// Whether a request was refused. It then does not count as made.
    pub has_refusal: bool,
    /// The number of pongs that the unreplicated process has received.
    pub pongs: u8,
}

fn observe(history: &mut History, seen: &Observation<Request, Indication<Request, Input>>) {
    match *seen {
        Observation::Request { process, request } => history.requests.entry(process).or_default().push(request),
        Observation::Indication { process, indication: Indication::Replicated { number, indication } } => {
            history.has_conflict |= *history.indicated.entry(number).or_insert(indication) != indication;
            history.has_gap |= history.next.insert(process, number + 1).unwrap_or(0) != number;
        }
        Observation::Indication { process, indication: Indication::Skipped { next } } => {
            history.next.insert(process, next);
            history.has_skipped = true;
        }
        Observation::Indication { indication: Indication::Local(Input::Message(_, Message::Pong)), .. } => {
            history.pongs = history.pongs.saturating_add(1);
        }
        Observation::Indication { process, indication: Indication::Refused { request, .. } } => {
            history.has_conflict |= history.requests.entry(process).or_default().pop() != Some(request);
            history.has_refusal = true;
        }
        Observation::Crash { process } => {
            history.crashed.insert(process, history.requests.get(&process).map_or(0, Vec::len));
            history.next.remove(&process);
        }
        _ => {}
    }
}

/// The actor alone, after some inputs.
#[derive(Default)]
struct Alone {
    timers: BTreeSet<Timer>,
    choices: BTreeMap<String, Vec<u8>>,
    /// Whether the long timer has fired while the short one was running.
    was_early: bool,
}

/// Gives `inputs` to an unreplicated actor. Returns `None` if one of them could not have occurred.
fn alone(inputs: &[Input]) -> Option<Alone> {
    let mut alone = Alone::default();
    for input in inputs {
        let input = match *input {
            Input::Request(request) => step::Input::Request(request),
            Input::Message(from, message) => step::Input::Wire { from, message },
            Input::Timeout(timer) => {
                alone.was_early |= timer == Timer::Long && alone.timers.contains(&Timer::Short);
                alone.timers.take(&timer).map(step::Input::Timeout)?
            }
            Input::Random(value) => {
                alone.choices.values_mut().find(|values| values.contains(&value))?.clear();
                step::Input::Random(value)
            }
        };
        // The probe's outputs do not depend on its state.
        for change in step::react(&Probe::default(), Id::from(0), 2, &Vec::new(), input).ok()?.1.changes {
            match change {
                Change::SetTimer(timer, _) => _ = alone.timers.insert(timer),
                Change::CancelTimer(timer) => _ = alone.timers.remove(&timer),
                Change::Choose(key, values) => _ = alone.choices.insert(key, values),
            }
        }
    }
    Some(alone)
}

/// Returns the inputs that each live replica has applied.
fn applied<L: Log<Probe>>(nodes: Processes<'_, Group<Probe, L>>, replicas: usize) -> impl Iterator<Item = &Vec<Input>> {
    nodes.states().filter(move |(node, _)| usize::from(*node) < replicas).map(|(_, state)| state.actor())
}

fn indicated(inputs: &[Input]) -> impl Iterator<Item = &Input> {
    inputs.iter().filter(|input| input.is_indicated())
}

fn requests(inputs: &[Input]) -> impl Iterator<Item = Request> {
    inputs.iter().filter_map(|input| if let Input::Request(request) = input { Some(*request) } else { None })
}

impl History {
    fn agrees_with(&self, inputs: &[Input]) -> bool {
        (0..)
            .zip(indicated(inputs))
            .all(|(number, input)| self.indicated.get(&number).is_none_or(|known| known == input))
    }

    /// Returns whether `inputs` has no request more often than it was made, and no message that was never sent.
    fn explains(&self, inputs: &[Input]) -> bool {
        let mut made = Vec::from_iter(self.requests.values().flatten().copied());
        let has_pinged = made.contains(&Request::Ping);
        inputs.iter().all(|input| match *input {
            Input::Request(request) => {
                made.iter().position(|it| *it == request).map(|position| made.swap_remove(position)).is_some()
            }
            Input::Message(from, message) => (from, message) == (Id::from(1), Message::Ping) && has_pinged,
            Input::Timeout(_) | Input::Random(_) => true,
        })
    }

    /// Returns whether `inputs` has the requests of each replica since its last crash, in their order.
    fn is_served_by(&self, inputs: &[Input], replicas: usize) -> bool {
        self.requests.range(..Id::from(replicas)).all(|(node, made)| {
            let mut applied = requests(inputs);
            made[self.crashed.get(node).copied().unwrap_or(0)..]
                .iter()
                .all(|request| applied.any(|other| other == *request))
        })
    }
}

/// Returns a system of `nodes`, the first `replicas` of which run the group, with the safety properties.
pub fn safe<L: Log<Probe> + Durable>(nodes: Vec<Group<Probe, L>>, replicas: usize) -> Probed<L> {
    let layout = nodes[0].layout().clone();
    let system = System::new(nodes)
        .observing(History::default(), observe)
        .always("the replicas apply the same inputs")
        .everything(move |View { processes, history, .. }| {
            !history.has_conflict && applied(processes, replicas).all(|inputs| history.agrees_with(inputs))
        })
        .always("the inputs form a run of the unreplicated actor")
        .everything(move |View { processes, history, .. }| {
            applied(processes, replicas).all(|inputs| alone(inputs).is_some() && history.explains(inputs))
        })
        .always("only a snapshot skips indications")
        .history(|history| !history.has_gap);
    invariants(system, &layout)
}

/// Further properties.
pub trait Properties {
    /// All requests of correct replicas are applied in order, all timers fire, and all choices are made.
    fn live(self, replicas: usize) -> Self;
    /// Of two timers that are set together, the longer fires later. This needs a synchronous system.
    fn punctual(self, replicas: usize) -> Self;
    /// The group handles this input in some run.
    fn handling(self, input: Input) -> Self;
}

impl<L: Log<Probe>> Properties for Probed<L> {
    fn live(self, replicas: usize) -> Self {
        self.eventually_always("every request, timer and choice is handled").everything(move |seen| {
            let is_idle = |alone: Alone| alone.timers.is_empty() && alone.choices.values().all(Vec::is_empty);
            let is_served = |inputs: &Vec<Input>| {
                indicated(inputs).count() >= seen.history.indicated.len() && seen.history.is_served_by(inputs, replicas)
            };
            applied(seen.processes, replicas).all(is_served)
                && seen.processes.states().all(|(_, state)| alone(state.actor()).is_some_and(is_idle))
        })
    }

    fn punctual(self, replicas: usize) -> Self {
        self.always("no timer fires early").processes(move |nodes| {
            applied(nodes, replicas).all(|inputs| alone(inputs).is_none_or(|alone| !alone.was_early))
        })
    }

    fn handling(self, input: Input) -> Self {
        self.sometimes("the group handles the expected input")
            .history(move |history| history.indicated.values().any(|handled| *handled == input))
    }
}
