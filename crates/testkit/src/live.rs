//! Networks with unlimited faults, on which liveness depends on fairness.

use synod::event::{Data, Module};
use synod::system::{Fair, Fairness, Limit, Network, System};

/// Returns a network that may lose, duplicate and reorder any message, any number of times.
pub fn any_network() -> Network {
    Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited)
}

/// Returns a network like [`any_network`] that eventually delivers a message that is retransmitted forever.
pub fn any_links() -> Network {
    Network::unordered().fair_loss().duplication(Limit::Unlimited)
}

/// Uses fair-loss links: loss is unlimited, but strong fairness eventually delivers a message that is retransmitted
/// forever. Intended for actors over perfect links. It [keeps](System::with_defaults) what the system's network has.
pub fn over_fair_links<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.with_defaults(|system| system.network(Network::unordered().fair_loss().copies(1)))
}

/// Uses lossy links under weak fairness only. Every copy may be lost, so a message that is retransmitted forever may
/// never arrive.
pub fn over_unfair_links<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    over_fair_links(system).fairness(Fair::Deliveries, Fairness::Weak)
}
