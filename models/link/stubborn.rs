//! The systems of [`synod::link::stubborn`].

use super::{Payload, Traffic, delivery, happens, no_creation, sending, system};
use synod::link::stubborn::StubbornLinks;
use synod::stateright::actor::Id;
use synod::system::{System, history};
use synod_testkit::conformance::Suite;
use synod_testkit::live::any_links;
use synod_testkit::soak;
use synod_testkit::{Algorithm, live};

/// Returns the registry entry for stubborn links.
pub fn algorithm() -> Algorithm {
    Algorithm::new("stubborn")
        .family("link")
        .summary("stubborn links: a message is retransmitted forever, and every copy is delivered")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as("stubborn links", &["stubborn-links", "retransmission"])
}

/// The states of two messages, of which the second is sent after the first. Each is in flight or not, and was delivered
/// never, an odd number of times, or an even one.
const TWO_MESSAGES: u64 = 1 + 6 + 6 * 6;

/// The states in which the receiver has crashed. Each message was sent before the crash, and delivered never, an odd or
/// an even number of times; or it was sent after the crash, and then so is any later message.
const RECEIVER_STOPPED: u64 = 1 + (3 + 1) + (3 * 3 + 3 + 1);

systems! {
    /// two messages, with unlimited loss and duplication; the state count is derived by hand
    loss_and_duplication: verified(TWO_MESSAGES, two_messages(pair().network(any_links())));
    /// as `loss_and_duplication`, and either process may crash; the network keeps working after the sender crashes
    crash: verified(2 * TWO_MESSAGES + RECEIVER_STOPPED, two_messages(live::over_fair_links(pair()).crash_stop(1)));
    /// two messages, and either process may restart: no message is created
    restarts: verified(
        85,
        happens::everything_arrives(sending(counting(1).network(any_links())
            .crash_recovery(1), 0, [(1, 1), (1, 2)]), 2),
    );
    /// a process sends the same payload to both processes, and then another; either process may restart
    two_receivers: verified(376, two_receivers());
    /// links may lose every retransmission: expects that a message never arrives
    unfair_loss_blocks_delivery: violated(
        TWO_MESSAGES, "message 1 is delivered", 6, two_messages(live::over_unfair_links(pair())),
    );
    /// expects that a message is delivered twice
    duplicate_delivery: violated(
        5, "no duplication", 3, sending(system([links(), links()]).network(any_links()), 0, [(1, 1)]),
    );
    /// two processes send eight messages each, with all faults
    soak: soak(super::reliable_delivery(super::all_sending(soak::restarting(counting(1)).crash_stop(1), 8)));
}

/// Returns the suite that checks conformance to the TLA+ specification, in which a repeated delivery is a stuttering
/// step.
pub fn suite() -> Suite {
    let sent = || {
        let system = sending(counting(1).network(any_links()).crash_recovery(1), 0, [(1, 1), (1, 2)]);
        delivery::conformance("MCDeliveryLinks", sending(system, 1, [(0, 3)]))
    };
    Suite::in_full_view(sent().taking(57).besides("what is delivered again"), sent())
}

fn links() -> StubbornLinks<Payload> {
    StubbornLinks::new()
}

/// Two processes; deliveries of a message are counted up to `most`, and then from 1 again.
fn counting(most: u8) -> System<StubbornLinks<Payload>, Traffic> {
    let system = System::new([links(), links()]).observing(Traffic::among(2), move |traffic: &mut Traffic, seen| {
        traffic.observe::<StubbornLinks<Payload>>(seen);
        traffic.delivered.values_mut().filter(|times| **times > most).for_each(|times| *times = 1);
    });
    no_creation(system)
}

/// A message whose count alternates between 1 and 2 forever is delivered infinitely often.
fn pair() -> System<StubbornLinks<Payload>, Traffic> {
    counting(2)
}

/// One process sends two messages to the other, and both are delivered infinitely often.
fn two_messages(system: System<StubbornLinks<Payload>, Traffic>) -> System<StubbornLinks<Payload>, Traffic> {
    let system = again_and_again(system, 1, "message 1 is delivered", "message 1 is redelivered");
    let system = again_and_again(system, 2, "message 2 is delivered", "message 2 is redelivered");
    happens::everything_arrives(sending(system, 0, [(1, 1), (1, 2)]), 2)
}

/// Asserts that while both processes are up, a message is always delivered once more, whether its delivery count is
/// even or odd.
fn again_and_again(
    system: System<StubbornLinks<Payload>, Traffic>,
    payload: Payload,
    odd: &'static str,
    even: &'static str,
) -> System<StubbornLinks<Payload>, Traffic> {
    let message = (Id::from(0), Id::from(1), payload);
    let is_owed = move |traffic: &Traffic| traffic.owed.contains_key(&message) && traffic.down.is_empty();
    let is_odd = move |traffic: &Traffic| traffic.delivered.get(&message) == Some(&1);
    system
        .leads_to(odd, history(move |t| is_owed(t) && !is_odd(t)), history(move |t| !is_owed(t) || is_odd(t)))
        .leads_to(even, history(move |t| is_owed(t) && is_odd(t)), history(move |t| !is_owed(t) || !is_odd(t)))
}

fn two_receivers() -> System<StubbornLinks<Payload>, Traffic> {
    let system = live::over_fair_links(counting(1)).crash_recovery(1).fair_recovery();
    super::reliable_delivery_eventually(happens::recoveries(sending(system, 0, [(1, 1), (0, 1), (1, 2)])))
}
