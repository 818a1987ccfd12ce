//! Conformance of mutual exclusion to the problem specification `tla/mutex/Mutex.tla`, and the parts of
//! refinement mappings that several protocols share.

use super::{Excluding, Visits, system, visiting};
use std::collections::{BTreeMap, VecDeque};
use synod::broadcast::sequencer::Message;
use synod::mutex::Place;
use synod::stateright::actor::Id;
use synod::system::{Envelope, Network, Processes, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns a suite that checks two processes exhaustively and samples three, on `network`. Each process enters twice,
/// and all may crash.
///
/// `steps` is the number of distinct specification steps that the two-process system takes. The specification has 48.
/// In three of them per process, the process enters in the same step as its request; subtract those for each process
/// that cannot do so in this algorithm. `besides` describes the algorithm's stuttering steps.
pub fn suite<A: Excluding>(group: fn(usize) -> Vec<A>, network: Network, steps: u64, besides: &'static str) -> Suite {
    suite_of(|processes| system(group(processes)).network(network.clone()), steps, besides)
}

/// Like `suite`, but `system` builds the system for a given number of processes.
pub fn suite_of<A: Excluding>(system: impl Fn(usize) -> System<A, Visits>, steps: u64, besides: &'static str) -> Suite {
    let exhaustive = conformance(visited(system(2), 2)).taking(steps).besides(besides);
    Suite::in_full_view(exhaustive, conformance(visited(system(3), 2)))
}

/// Makes every process of `system` enter `times` times, and lets all crash.
pub fn visited<A: Excluding>(system: System<A, Visits>, times: usize) -> System<A, Visits> {
    let processes = system.process_count();
    (0..processes).fold(system.crash_stop(processes as u8), |system, process| visiting(system, process, times))
}

/// Creates a conformance check for `system`.
pub fn conformance<A: Excluding>(system: System<A, Visits>) -> Conformance {
    let processes = system.process_count();
    Conformance::new("Mutex", "MCMutexTwo", system, |view| state(view.history)).constant("N", number(processes))
}

fn state(visits: &Visits) -> State {
    variables([("place", places(visits)), ("crashed", crashed(visits))])
}

/// Returns the variable `place`: the status of each application, according to its indications.
pub fn places(visits: &Visits) -> Value {
    by_process(visits.places.iter().map(|place| match place {
        Place::Outside => string("outside"),
        Place::Waiting => string("waiting"),
        Place::Inside => string("inside"),
    }))
}

/// Returns the variable `crashed`.
pub fn crashed(visits: &Visits) -> Value {
    set(visits.stopped.iter().map(process))
}

/// Returns the variable `requests`: the number of times that each live process has requested the lock.
pub fn requests<A: Excluding>(processes: Processes<'_, A>) -> Value {
    by_process(processes.iter().map(|(_, it)| number(if it.is_up() { it.asked.div_ceil(2) } else { 0 })))
}

/// Returns the variables `place`, `requests` and `crashed` of all processes but the last, which only orders messages.
pub fn applications<A: Excluding>(view: &View<'_, A, Visits>) -> State {
    let mut visits = view.history.clone();
    visits.places.pop();
    let clients = view.processes.iter().take(visits.places.len());
    let requests = by_process(clients.map(|(_, it)| number(if it.is_up() { it.asked.div_ceil(2) } else { 0 })));
    variables([("place", places(&visits)), ("requests", requests), ("crashed", crashed(&visits))])
}

/// A process's copy of a replicated queue and its number of deliveries, or `None` if it has crashed.
pub type Replica<'a> = Option<(&'a VecDeque<(Id, u64)>, u64)>;

/// Returns the variables of a replicated queue, `queue` and `delivered`.
pub fn replicas(all: &[Replica<'_>]) -> State {
    let entry = |(id, token): &(Id, u64)| record([("process", process(*id)), ("token", number(*token))]);
    let queue = |replica: &Replica<'_>| tuple(replica.iter().flat_map(|(queue, _)| *queue).map(entry));
    variables([
        ("queue", by_process(all.iter().map(queue))),
        ("delivered", by_process(all.iter().map(|replica| number(replica.map_or(0, |(_, delivered)| delivered))))),
    ])
}

/// Returns the variables of an abstract total order broadcast, `pending` and `inbox`, from a sequencer's messages in
/// flight. The links must be FIFO, so that no process buffers a message. `value` maps a sender and its payload.
pub fn total_order<P>(processes: usize, messages: &[Envelope<Message<P>>], value: fn(Id, &P) -> Value) -> State {
    let mut pending = Vec::new();
    let mut inboxes = vec![BTreeMap::new(); processes];
    for Envelope { from, to, message } in messages {
        match message {
            Message::Submitted(payload) => pending.push(value(*from, payload)),
            Message::Numbered { number, message } => {
                inboxes[usize::from(*to)].insert(*number, value(message.sender, &message.payload));
            }
        }
    }
    let inboxes = inboxes.into_iter().map(|inbox| tuple(inbox.into_values()));
    variables([("pending", set(pending)), ("inbox", by_process(inboxes))])
}
