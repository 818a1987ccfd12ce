//! The systems of [`synod::link::fair_loss`].

use super::{Payload, Traffic, delivery, happens, sending};
use synod::link::fair_loss::FairLossLinks;
use synod::system::{Limit, Network, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::soak;

/// Returns the registry entry for fair-loss links.
pub fn algorithm() -> Algorithm {
    Algorithm::new("fair_loss")
        .family("link")
        .summary("fair-loss links: the raw network as a module, for layers that need links")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as("fair-loss links", &["plain"])
}

/// The state count of `reliable_network`. Of the two messages to the other process, none was sent, one (arrived or
/// not), or both. The message to the sender itself arrives in the same step, which adds the states in which each of the
/// other two has arrived or not.
const RELIABLE: u64 = 1 + 2 + 4 + 4;

/// The state count of `fifo_channels`, derived likewise, except that messages arrive in order.
const IN_ORDER: u64 = 1 + 2 + 3 + 3;

systems! {
    /// no loss and no duplication; the state count is derived by hand
    reliable_network: verified(RELIABLE, three_messages(guarantees()));
    /// FIFO channels; the state count is derived by hand
    fifo_channels: verified(IN_ORDER, three_messages(super::in_order(guarantees()).network(Network::fifo())));
    /// every network fault, and a restart: no message is created
    network_faults_and_restart: verified(527, three_messages(any_faults()));
    /// liveness of `reliable_network`
    liveness: verified(RELIABLE, super::reliable_delivery_eventually(three_messages(super::system(pair()))));
    /// expects that a message lost by the network is not delivered
    lost_message: violated(4, "reliable delivery", 2, one_message(guarantees().network(Network::unordered().loss(1))));
    /// expects that a message duplicated by the network is delivered twice
    duplicate_delivery: violated(
        5, "no duplication", 3, one_message(guarantees().network(Network::unordered().duplication(1))),
    );
    /// expects that a message overtakes another on an unordered network
    not_fifo: violated(10, "FIFO order", 3, three_messages(super::in_order(guarantees())));
    /// three processes send twenty messages each, with all faults
    soak: soak(soaked());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let links = || super::system(pair()).network(Network::unordered().fair_loss()).crash_recovery(1);
    let conformance = |system| delivery::conformance("MCDeliveryLinks", system);
    Suite::in_full_view(
        conformance(sending(sending(links(), 0, [(1, 1), (1, 2)]), 1, [(0, 3)])).taking(57).besides("a recovery"),
        conformance(sending(sending(links(), 0, [(1, 1), (1, 2)]), 1, [(0, 3), (0, 4)])),
    )
}

fn pair() -> [FairLossLinks<Payload>; 2] {
    [FairLossLinks::new(), FairLossLinks::new()]
}

/// Builds a system with the guarantees of plain links on a reliable network.
fn guarantees() -> System<FairLossLinks<Payload>, Traffic> {
    super::reliable_delivery(super::system(pair()))
}

/// One process sends two messages to the other, and one to itself.
fn three_messages(system: System<FairLossLinks<Payload>, Traffic>) -> System<FairLossLinks<Payload>, Traffic> {
    happens::everything_arrives(sending(system, 0, [(1, 1), (1, 2), (0, 3)]), 3)
}

fn one_message(system: System<FairLossLinks<Payload>, Traffic>) -> System<FairLossLinks<Payload>, Traffic> {
    sending(system, 0, [(1, 1)])
}

fn any_faults() -> System<FairLossLinks<Payload>, Traffic> {
    super::system(pair())
        .without_property("no duplication")
        .network(Network::unordered().loss(Limit::Unlimited).duplication(1))
        .crash_recovery(1)
}

fn soaked() -> System<FairLossLinks<Payload>, Traffic> {
    let system = super::system(vec![FairLossLinks::new(); 3]).without_property("no duplication");
    super::all_sending(soak::restarting(system).crash_stop(1), 20)
}
