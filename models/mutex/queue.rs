//! The systems of [`synod::mutex::queue`].

use super::total_order::{self, Logger};
use super::{Visits, cleaned_up, entry, entry_eventually, runs, spec, system, tracked, visiting};
use synod::broadcast::sequencer::Sequencer;
use synod::mutex::Request;
use synod::mutex::queue::Queue;
use synod::stack::Stack;
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};

/// Returns the registry entry for mutual exclusion by total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("queue")
        .family("mutex")
        .summary("mutual exclusion over total order broadcast: the head of a replicated queue holds the lock")
        .cases(Systems::all())
        .conformance("QueueMutex.tla", suite)
        .known_as("mutual exclusion over total order broadcast", &["total-order-mutex"])
}

systems! {
    /// three processes enter the critical section once each
    three_processes: verified(2_361, runs::visits(entry(checked(3).network(Network::fifo())), [1, 1, 1]));
    /// links reorder messages: a request may arrive before the preceding release
    repeated_requests: verified(1_657, runs::visits(entry(checked(2)), [2, 2]));
    /// liveness of `repeated_requests`: every waiting process eventually enters the critical section
    liveness: verified(1_657, runs::visits(entry_eventually(checked(2)), [2, 2]));
    /// invalid requests do no harm
    invalid_requests: verified(166, runs::nonsense(checked(2)));
    /// any process may crash: mutual exclusion still holds
    crash: verified(3_713, runs::visits(checked(2), [2, 2]).crash_stop(2));
    /// a process crashes in the critical section: expects that no other process enters
    holder_crash_blocks_entry: violated(
        135, "starvation freedom", 6,
        runs::visits(entry(checked(3).network(Network::fifo())), [1, 1, 0])
            .crash_stop(Faults::at_most(1).among([1])),
    );
    /// a process that neither orders messages nor requests the lock crashes: the others still enter
    idle_process_crashes: verified(
        844,
        runs::visits(entry_eventually(checked(3).network(Network::fifo())), [1, 2, 0])
            .crash_stop(Faults::at_most(1).among([2])),
    );
    /// three processes enter, one of them twice: grants and tokens follow the order that the broadcast delivers
    grant_order: verified(11_101, runs::visits(logged(3).network(Network::fifo()), [1, 2, 1]));
    /// five processes enter ten times each, and two may crash
    soak: soak(runs::soak(checked(5)));
    /// three processes enter once each, and one may crash: mutual exclusion still holds
    three_processes_crash: resizable(
        6_457,
        runs::sizes(3, 1),
        |[n, visits]| runs::all_visit(checked(n).network(Network::fifo()), visits).crash_stop(1),
    );
}

/// Returns the checks of conformance to the specifications of the protocol and of the problem. The latter covers links
/// that reorder, and a sequencer that enters and crashes too.
pub fn suite() -> Suite {
    let problem = spec::suite(group, Network::unordered(), 45, "the broadcast, and who waits");
    Suite::in_full_view(conformance(2, 1, 2).taking(996), conformance(3, 2, 1)).and(problem)
}

/// Each of `n` processes enters `visits` times. A further process is the sequencer. It stands for the
/// abstract broadcast, so it neither delivers nor crashes.
fn conformance(n: usize, visits: usize, crashes: u8) -> Conformance {
    let group = vec![Stack::new(Queue, Sequencer::new(n).sequencer(n.into())); n + 1];
    let system = system(group).network(Network::fifo()).crash_stop(Faults::at_most(crashes).among(0..n));
    let system = (0..n).fold(system, |system, id| visiting(system, id, visits));
    Conformance::new("QueueMutex", "MCQueueMutex", system, state)
        .constant("N", number(n))
        .constant("Requests", number(visits))
        .between(|transition| transition.survived().into_iter().collect())
}

/// The refinement mapping.
fn state(view: View<'_, Process, Visits>) -> SpecState {
    let clients = view.processes.iter().take(view.processes.count() - 1);
    let layers = Vec::from_iter(clients.map(|(_, it)| it.state().map(|state| &state.layer)));
    let replicas = Vec::from_iter(layers.iter().map(|layer| layer.map(|layer| (&layer.queue, layer.delivered))));
    let messages = Vec::from_iter(view.messages.iter().cloned());
    let mut state = spec::applications(&view);
    state.extend(spec::replicas(&replicas));
    state.extend(spec::total_order(layers.len(), &messages, |sender, request| {
        let kind = if *request == Request::Enter { "enter" } else { "leave" };
        record([("type", string(kind)), ("from", process(sender))])
    }));
    state
}

type Process = Stack<Queue, Sequencer<Request>>;

fn group(n: usize) -> Vec<Process> {
    vec![Stack::new(Queue, Sequencer::new(n)); n]
}

type Logged = Stack<Queue, Stack<Logger<Request>, Sequencer<Request>>>;

fn logged(n: usize) -> System<Logged, Visits> {
    let process = Stack::new(Queue, Stack::new(Logger { enter: Request::Enter }, Sequencer::new(n)));
    total_order::checked(entry(system(vec![process; n])), |state| &state.below.layer)
}

fn checked(n: usize) -> System<Process, Visits> {
    let system = tracked(system(group(n)), |state| state.layer.visitor);
    cleaned_up(system, |state| state.layer.queue.is_empty()).always("equal deliveries give equal queues").processes(
        |all| {
            let queues = || all.states().map(|(_, state)| &state.layer);
            queues().all(|one| queues().all(|other| one.delivered != other.delivered || one.queue == other.queue))
        },
    )
}
