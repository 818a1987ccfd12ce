//! The systems of [`synod::link::fifo_link`].

use super::{Linking, Payload, Traffic, delivery, happens, sending};
use synod::link::fifo_link::{FifoLinks, Incoming};
use synod::link::perfect::{Frame, Outgoing, PerfectLinks};
use synod::link::{Deliver, Send};
use synod::system::{Faults, Network, Observation, Processes, Script, System, View, processes};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};
use synod_testkit::live::{any_links, over_fair_links};
use synod_testkit::soak;

/// Returns the registry entry for FIFO perfect links.
pub fn algorithm() -> Algorithm {
    Algorithm::new("fifo_link")
        .family("link")
        .summary("FIFO perfect links: messages are delivered in the order sent")
        .cases(Systems::all())
        .conformance("FifoLink.tla", suite)
        .known_as("FIFO perfect links", &["fifo-links", "ordered"])
}

systems! {
    /// two messages and one loss: a message that arrives early is buffered
    message_loss: verified(
        137, waits(two_messages(guarantees(pair()).network(Network::unordered().loss(1).copies(1)))),
    );
    /// two messages in each direction, with unlimited loss and duplication
    loss_and_duplication: verified(324, waits(both_send(guarantees(pair()).network(any_links()))));
    /// three messages, at most two in flight
    window_of_two: verified(837, waits(three_messages(guarantees([windowed(2), windowed(2)]))));
    /// the receiver restarts, and does not wait for messages that it already acknowledged
    receiver_recovers: verified(256, waits(recovering(Faults::at_most(1).among([1]))));
    /// any two restarts
    two_restarts: verified(1_319, waits(recovering(Faults::at_most(2))));
    /// liveness: two messages over fair-loss links
    liveness: verified(111, eventually(waits(two_messages(guarantees(pair())))));
    /// four messages, and the sender restarts: buffered messages of its first incarnation are dropped
    sender_recovers: verified(2_312, waits(sender_recovers()));
    /// two processes send to the third, which has a smaller window and buffers one message of each
    small_receive_window: verified(1_710, waits(narrow_receiver()));
    /// unordered links: expects that a message overtakes another
    unordered_link_not_fifo: violated(
        27, "FIFO order", 3, two_messages(super::in_order(super::system([links(), links()]))),
    );
    /// three processes with different windows send twenty messages each, with all faults
    soak: soak(soaked());
}

/// Returns the checks of conformance to the specifications of the protocol and of the problem. The former has one link,
/// and the latter covers a process that both sends and receives.
pub fn suite() -> Suite {
    let repeated = "frames that are retransmitted or arrive again";
    let links = || super::system(pair()).network(Network::unordered().fair_loss().copies(1)).crash_recovery(1);
    let held = |system| delivery::conformance("MCDeliveryLinksInOrder", system);
    let problem = Suite::in_full_view(
        held(sending(two_messages(links()), 1, [(0, 3)]))
            .taking(53)
            .besides("acknowledgements, what waits, and a recovery"),
        held(both_send(links())),
    );
    Suite::new()
        .exhaustive(conformance("MCFifoLink", 3, [2, 2], 1).taking(1_535).besides(repeated))
        .exhaustive(conformance("MCFifoLinkNarrow", 3, [3, 2], 1).taking(2_265).besides(repeated))
        .sample(conformance("MCFifoLink", 7, [4, 3], 3))
        .and(problem)
}

/// Process 0 sends the payloads up to `messages` to process 1, and each has its own window. The history is what process
/// 1 has delivered since it last started.
fn conformance(run: &'static str, messages: Payload, windows: [u64; 2], crashes: u8) -> Conformance {
    let system = System::new(windows.map(windowed))
        .network(any_links())
        .crash_recovery(crashes)
        .script(0, Script::at_any_time((1..=messages).map(|message| Send { to: 1.into(), message })))
        .observing(Vec::new(), |delivered, seen| match seen {
            Observation::Indication { indication: Deliver { message, .. }, .. } => delivered.push(*message),
            Observation::Crash { process } if usize::from(*process) == 1 => delivered.clear(),
            _ => {}
        });
    Conformance::new("FifoLink", run, system, state)
        .constant("Messages", number(messages))
        .constant("SendWindow", number(windows[0]))
        .constant("ReceiveWindow", number(windows[1]))
        .constant("MaxCrashes", number(crashes))
        .between(|transition| transition.survived().into_iter().collect())
}

/// The refinement mapping. The incarnation is read from storage, so an unsaved one does not count.
fn state(view: View<'_, FifoLinks<Payload>, Vec<Payload>>) -> SpecState {
    let sender = view.processes.get(0.into());
    let outgoing = sender.state().and_then(|state| state.outgoing.get(&1.into()));
    let incoming = view.processes.get(1.into()).state().and_then(|state| state.incoming.get(&0.into()));
    let entry = |sequence: u64, payload: &Payload| record([("seq", number(sequence)), ("payload", number(*payload))]);
    let unacknowledged = outgoing.iter().flat_map(|link| &link.unacknowledged);
    let buffered = incoming.iter().flat_map(|link| link.messages.early());
    variables([
        ("sent", number(sender.asked)),
        ("incarnation", number(sender.storage.unwrap_or(0))),
        ("next", number(outgoing.map_or(0, |link| link.next))),
        ("unacked", set(unacknowledged.map(|(sequence, payload)| entry(*sequence, payload)))),
        ("heard", number(incoming.map_or(0, |link| link.incarnation))),
        ("expected", number(incoming.map_or(0, |link| link.messages.next()))),
        ("buffer", set(buffered.map(|(sequence, payload)| entry(sequence, payload)))),
        ("delivered", tuple(view.history.iter().copied().map(number))),
        ("msgs", set(view.messages.iter().map(|sent| frame(&sent.message)))),
        ("down", set(view.processes.iter().filter(|(_, it)| !it.is_up()).map(|(id, _)| process(id)))),
        ("crashes", number(view.spent.crashes)),
    ])
}

fn frame(frame: &Frame<Payload>) -> Value {
    match *frame {
        Frame::Data { incarnation, base, sequence, message } => record([
            ("type", string("data")),
            ("incarnation", number(incarnation)),
            ("base", number(base)),
            ("seq", number(sequence)),
            ("payload", number(message)),
        ]),
        Frame::Acknowledgement { incarnation, sequence } => {
            record([("type", string("ack")), ("incarnation", number(incarnation)), ("seq", number(sequence))])
        }
    }
}

fn links() -> PerfectLinks<Payload> {
    PerfectLinks::new()
}

fn pair() -> [FifoLinks<Payload>; 2] {
    [FifoLinks::new(links()), FifoLinks::new(links())]
}

fn windowed(messages: u64) -> FifoLinks<Payload> {
    FifoLinks::new(links().max_inflight_messages(messages))
}

/// Builds a system with the guarantees of FIFO perfect links.
fn guarantees(actors: impl IntoIterator<Item = FifoLinks<Payload>>) -> System<FifoLinks<Payload>, Traffic> {
    super::in_order(super::reliable_delivery(super::system(actors)))
        .durable(|state, saved| saved == Some(&state.incarnation))
        .always("the timer runs exactly while a message is unacknowledged")
        .processes(|p| {
            p.states().all(|(id, state)| {
                state.outgoing.values().all(Outgoing::is_acknowledged) == p.get(id).timers.is_empty()
            })
        })
        .finally("every message is acknowledged")
        .processes(|p| p.states().all(|(_, state)| state.outgoing.values().all(Outgoing::is_acknowledged)))
}

fn eventually(system: System<FifoLinks<Payload>, Traffic>) -> System<FifoLinks<Payload>, Traffic> {
    super::silence_eventually(super::reliable_delivery_eventually(over_fair_links(system)))
}

fn sender_recovers() -> System<FifoLinks<Payload>, Traffic> {
    let system = guarantees(pair()).network(any_links()).crash_recovery(Faults::at_most(1).among([0])).fair_recovery();
    happens::recoveries(sending(system, 0, [(1, 1), (1, 2), (1, 3), (1, 4)]))
        .always("a crash of the sender leaves no gap")
        .history(|traffic| {
            let is_delivered = |payload| traffic.delivered.contains_key(&(0.into(), 1.into(), payload));
            let mut lost = traffic.sent.keys().filter(|message| !traffic.owed.contains_key(message));
            lost.all(|(_, _, payload)| *payload == 1 || !is_delivered(*payload) || is_delivered(payload - 1))
        })
}

fn narrow_receiver() -> System<FifoLinks<Payload>, Traffic> {
    let system = guarantees([windowed(3), windowed(2), windowed(3)]).network(any_links());
    happens::everything_arrives(sending(sending(system, 0, [(1, 1), (1, 2), (1, 3)]), 2, [(1, 4), (1, 5)]), 5)
        .always("a delivered message is acknowledged at once")
        .everything(|view| {
            let acknowledgements =
                view.messages.iter().filter(|it| matches!(it.message, Frame::Acknowledgement { .. }));
            acknowledgements.count() == view.history.delivered.len()
        })
        .always("the buffer fits into the receiver's window")
        .processes(|p| {
            let mut received = p.states().flat_map(|(_, state)| state.incoming.values());
            received.all(|Incoming { messages, .. }| messages.early().all(|(number, _)| number < messages.next() + 2))
        })
}

/// An early message is buffered until all earlier ones have arrived, and no longer.
fn waits(system: System<FifoLinks<Payload>, Traffic>) -> System<FifoLinks<Payload>, Traffic> {
    let some_wait = |processes: Processes<'_, FifoLinks<Payload>>| {
        let mut received = processes.states().flat_map(|(_, state)| state.incoming.values());
        received.any(|Incoming { messages, .. }| messages.early().next().is_some())
    };
    system
        .always("no deliverable message stays buffered")
        .given(processes(some_wait))
        .processes(|processes| {
            let mut received = processes.states().flat_map(|(_, state)| state.incoming.values());
            received.all(|Incoming { messages, .. }| messages.early().all(|(number, _)| number > messages.next()))
        })
        .sometimes("a message waits for an earlier one")
        .processes(some_wait)
}

fn two_messages<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    happens::everything_arrives(sending(system, 0, [(1, 1), (1, 2)]), 2)
}

fn three_messages<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    let system = system.network(Network::unordered().loss(1).copies(1));
    happens::everything_arrives(sending(system, 0, [(1, 1), (1, 2), (1, 3)]), 3)
}

fn both_send<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    happens::everything_arrives(sending(sending(system, 0, [(1, 1), (1, 2)]), 1, [(0, 3), (0, 4)]), 4)
}

/// One process sends two messages, and these crashes happen.
fn recovering(crashes: Faults) -> System<FifoLinks<Payload>, Traffic> {
    two_messages(guarantees(pair()).network(any_links()).crash_recovery(crashes).fair_recovery())
}

fn soaked() -> System<FifoLinks<Payload>, Traffic> {
    let narrow = FifoLinks::new(links().max_inflight_messages(4).max_inflight_bytes(70));
    let system = guarantees([windowed(2), windowed(5), narrow]).without_property("every message is acknowledged");
    waits(super::all_sending(soak::restarting(system).crash_stop(1), 20))
        .finally("every message to a live process is acknowledged")
        .processes(|p| {
            let mut links = p.states().flat_map(|(_, state)| &state.outgoing);
            links.all(|(to, sent)| sent.is_acknowledged() || !p.get(*to).is_up())
        })
}
