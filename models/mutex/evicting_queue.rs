//! The systems of [`synod::mutex::evicting_queue`].

use super::total_order::{self, Logger};
use super::{Excluding, Visits, cleaned_up, entry, entry_eventually, runs, script, spec, system, tracked, visiting};
use synod::broadcast::sequencer::Sequencer;
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::event::Data;
use synod::mutex::evicting_queue::{EvictingQueue, Message};
use synod::mutex::{Indication, Place, Request};
use synod::rename::Rename;
use synod::stack::{Both, Either, Stack};
use synod::stateright::actor::Id;
use synod::system::{Envelope, Faults, Network, Observation, ObservationOf, Script, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::{self, by_process, number, record, set, string, variables};
use synod_testkit::conformance::{Conformance, SpecState, Suite};
use synod_testkit::soak;

/// Returns the registry entry for fault-tolerant mutual exclusion by total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("evicting_queue")
        .family("mutex")
        .summary("mutual exclusion over total order and a failure detector: suspected processes are evicted")
        .cases(Systems::all())
        .conformance("EvictingQueueMutex.tla", suite)
        .known_as("fault-tolerant mutual exclusion over total order broadcast", &["fault-tolerant-mutex"])
}

/// The state count of `live_holder_evicted`. Until the sequencer has the request: it is made or not, and 0 does not yet
/// suspect 1, does, or no longer does. If the request is ordered before or after the suspicion: 1 is inside or not yet.
/// After the eviction: each of the two messages has reached 1 or not, and 0 still suspects it or not.
const EVICTED: u64 = 2 * 3 + 2 * 2 + 4 * 2;

systems! {
    /// two processes enter the critical section twice each
    repeated_requests: verified(1_657, runs::visits(entry(told(group(2))), [2, 2]));
    /// a process crashes at any point: the others still enter the critical section
    one_crashes: verified(
        3_675, runs::visits(entry(told(group(3))), [1, 1, 0]).crash_stop(Faults::at_most(1).among([1])),
    );
    /// invalid requests do no harm
    invalid_requests: verified(166, runs::nonsense(told(group(2))));
    /// a live process that stays in the critical section is suspected, and is notified of its eviction
    live_holder_evicted: verified(EVICTED, stays(told(erring())));
    /// a live process is suspected: expects two processes in the critical section
    false_suspicion_two_holders: violated(174, "mutual exclusion", 5, both_visit());
    /// a live process is suspected, and storage accepts every write: expects that the evicted process overwrites its
    /// successor's write
    stale_write_without_fencing: violated(174, "no stale lock holder writes after its successor", 5, writing(false));
    /// as `stale_write_without_fencing`, but storage rejects fencing tokens lower than one it has seen
    fencing_rejects_stale_write: verified(
        986, writing(true).sometimes("a write is refused").history(|file| file.has_refused),
    );
    /// a process that enters twice crashes, perhaps with two requests in the queue: the other eventually enters
    liveness: verified(
        1_996, runs::visits(entry_eventually(told(group(2))), [2, 2]).crash_stop(Faults::at_most(1).among([1])),
    );
    /// two processes crash, perhaps while both are in the queue: the third eventually enters
    two_crash: verified(
        27_149,
        runs::visits(entry_eventually(told(group(3)).network(Network::fifo())), [1, 1, 1])
            .crash_stop(Faults::at_most(2).among([1, 2])),
    );
    /// a live process is suspected at any point of two visits: every request is granted or evicted
    eviction_with_repeated_requests: verified(300, evicted_again());
    /// three processes enter, and one may crash: grants and tokens follow the order that the broadcast delivers
    grant_order: verified(
        14_734, runs::visits(logged(3).network(Network::fifo()), [1, 1, 1]).crash_stop(Faults::at_most(1).among([1])),
    );
    /// five processes enter ten times each; all but the sequencer may crash, and the others continue
    soak: soak(soak::responsive(runs::all_visit(told(group(5)), 10)).crash_stop(Faults::at_most(4).among(1..5)));
}

/// Returns the checks of conformance to the specifications of the protocol and of the problem. The latter covers links
/// that reorder, and a sequencer that enters and crashes too.
pub fn suite() -> Suite {
    let crashing = |n, visits, crashes| conformance("MCEvictingQueueMutex", vec![Oracle::new(); n], visits, crashes);
    let mistaken = conformance("MCEvictingQueueMutexErring", vec![Oracle::erring([Id::from(1)]), Oracle::new()], 1, 0);
    Suite::in_full_view(
        crashing(2, 1, 2).taking(2_032).besides("crash notifications at the sequencer"),
        crashing(3, 2, 1),
    )
    .exhaustive(mistaken.taking(3_525).besides("a request to leave after an eviction"))
    .and(spec::suite_of(|processes| told(group(processes)), 45, "the broadcast, who waits, and who is suspected"))
}

/// There is a process for each detector, and it enters `visits` times. A further process is the sequencer. It stands
/// for the abstract broadcast, so it neither delivers nor crashes.
fn conformance(run: &'static str, detectors: Vec<Oracle>, visits: usize, crashes: u8) -> Conformance {
    let n = detectors.len();
    let process = |detector| Stack::new(EvictingQueue, Both::new(detector, Sequencer::new(n).sequencer(n.into())));
    let system = told(detectors.into_iter().chain([Oracle::new()]).map(process).collect());
    let system = system.network(Network::fifo()).crash_stop(Faults::at_most(crashes).among(0..n));
    let system = (0..n).fold(system, |system, id| visiting(system, id, visits));
    Conformance::new("EvictingQueueMutex", run, system, state)
        .constant("N", number(n))
        .constant("Requests", number(visits))
        .between(|transition| transition.survived().into_iter().collect())
}

/// The refinement mapping. It hides the crash notifications in flight.
fn state(view: View<'_, Process, Visits>) -> SpecState {
    let clients = || view.processes.iter().take(view.processes.count() - 1);
    let layers = || clients().map(|(_, it)| it.state().map(|state| &state.layer));
    let lines = Vec::from_iter(layers().map(|layer| layer.map(|layer| (&layer.line.queue, layer.line.delivered))));
    let messages = Vec::from_iter(view.messages.iter().filter_map(|Envelope { from, to, message }| match message {
        Either::First(_) => None,
        Either::Second(message) => Some(Envelope { from: *from, to: *to, message: message.clone() }),
    }));
    let released = layers().map(|layer| set(layer.and_then(|layer| layer.ended).map(number)));
    let suspected = layers().map(|layer| layer.map(|layer| layer.suspected).unwrap_or_default());
    let mut state = variables([
        ("released", by_process(released)),
        ("suspected", by_process(suspected.map(|all| set(all.iter().map(value::process))))),
    ]);
    state.extend(spec::applications(&view));
    state.extend(spec::replicas(&lines));
    state.extend(spec::total_order(lines.len(), &messages, |sender, message| {
        let from = ("from", value::process(sender));
        match message {
            Message::Enter => record([("type", string("enter")), from]),
            Message::Over(token) => record([("type", string("over")), from, ("token", number(*token))]),
        }
    }));
    state
}

type Process = Stack<EvictingQueue, Both<Oracle, Sequencer<Message>>>;

fn process(n: usize, detector: Oracle) -> Process {
    Stack::new(EvictingQueue, Both::new(detector, Sequencer::new(n)))
}

fn group(n: usize) -> Vec<Process> {
    vec![process(n, Oracle::new()); n]
}

/// Process 0 suspects process 1 wrongly.
fn erring() -> Vec<Process> {
    vec![process(2, Oracle::erring([Id::from(1)])), process(2, Oracle::new())]
}

fn told(group: Vec<Process>) -> System<Process, Visits> {
    let system = tracked(system(group), |state| state.layer.line.visitor);
    consistent(cleaned_up(system, |state| state.layer.line.queue.is_empty() && state.layer.ended.is_none()))
}

type Logged = Stack<EvictingQueue, Both<Oracle, Stack<Logger<Message>, Sequencer<Message>>>>;

fn logged(n: usize) -> System<Logged, Visits> {
    let broadcast = Stack::new(Logger { enter: Message::Enter }, Sequencer::new(n));
    let system = entry(system(vec![Stack::new(EvictingQueue, Both::new(Oracle::new(), broadcast)); n]));
    total_order::checked(system, |state| &state.below.second.layer)
        .crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
}

/// Notifies the detectors of crashes, and adds the invariants that need no history.
fn consistent<H: Data>(system: System<Process, H>) -> System<Process, H> {
    system
        .crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
        .always("equal deliveries give equal queues")
        .processes(|all| {
            let queues = || all.states().map(|(_, state)| &state.layer.line);
            queues().all(|one| queues().all(|other| one.delivered != other.delivered || one.queue == other.queue))
        })
        .always("suspicions match the failure detector")
        .processes(|all| all.states().all(|(_, state)| state.layer.suspected == state.below.first))
}

/// An eviction answers a request to enter, and makes the following request to leave invalid.
fn evicted_again() -> System<Process, Visits> {
    entry_eventually(told(erring()))
        .script(1, Script::at_any_time([Request::Enter, Request::Leave, Request::Enter]))
        .sometimes("the process acquires the lock after an eviction")
        .processes(|all| {
            let mut visitors = all.states().map(|(_, state)| &state.layer.line);
            visitors.any(|line| line.visitor.place == Place::Inside && line.visitor.ignored == 1 && line.delivered == 3)
        })
}

/// An evicted process may be asked to leave, which it ignores.
fn both_visit() -> System<Process, Visits> {
    visiting(visiting(told(erring()).without_property("a release is acknowledged at once"), 0, 1), 1, 1)
}

/// Process 1 enters, and does not leave.
fn stays(system: System<Process, Visits>) -> System<Process, Visits> {
    system
        .script(1, Script::at_any_time([Request::Enter]))
        .sometimes("the lock holder is evicted")
        .history(|visits| visits.number.is_some() && visits.places[1] == Place::Outside)
}

/// A file that the lock holder writes on entry and on exit, with its fencing token.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
struct File {
    /// Whether it rejects tokens lower than one it has seen.
    compares: bool,
    /// The token with which each process writes, indexed by ID.
    #[rename(indexed)]
    writers: Vec<u64>,
    largest: u64,
    has_refused: bool,
    is_out_of_order: bool,
}

impl File {
    fn observe<A: Excluding>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Indication { process, indication: Indication::Entered { number } } => {
                self.writers[usize::from(*process)] = *number;
                self.write(*number);
            }
            Observation::Request { process, request: Request::Leave } => {
                self.write(self.writers[usize::from(*process)])
            }
            _ => {}
        }
    }

    fn write(&mut self, number: u64) {
        let is_late = number < self.largest;
        self.has_refused |= is_late && self.compares;
        self.is_out_of_order |= is_late && !self.compares;
        self.largest = self.largest.max(number);
    }
}

/// Process 0 suspects process 1 wrongly, and both write.
fn writing(compares: bool) -> System<Process, File> {
    let file = File { compares, writers: vec![0; 2], largest: 0, has_refused: false, is_out_of_order: false };
    let system = System::new(erring());
    let system = (0..2).fold(system, |system, process| system.script(process, script(1)));
    consistent(system.observing(file, |file: &mut File, seen| file.observe::<Process>(seen)))
        .always("no stale lock holder writes after its successor")
        .history(|file| !file.is_out_of_order)
}
