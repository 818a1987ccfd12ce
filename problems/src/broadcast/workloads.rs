//! Workloads for model checking and simulation.
//!
//! Each takes a system that already has the algorithm's guarantees as properties, and adds scripts, faults and
//! reachability properties. It [keeps](System::with_defaults) the network and the faults that the system already has.

use super::{BroadcastActor, Deliveries, delivery_eventually, reachability, script};
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::stack::{self, Linked};
use synod::system::{Faults, Network, System};
use synod_testkit::live;

/// Adds a workload for two processes: one broadcasts, and both may crash.
pub fn pair<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = script(with_crashes(system, 2), 0, [1]);
    reachability::all_delivered(reachability::sender_crash(system), 1)
}

/// Adds a workload for three processes: two broadcast, and any `crashes` (one or two) may crash.
pub fn two_senders<A: BroadcastActor>(system: System<A, Deliveries>, crashes: u8) -> System<A, Deliveries> {
    let system = script(script(with_crashes(system, crashes), 0, [1]), 1, [2]);
    let system =
        reachability::sender_crashes(reachability::partial_broadcast(reachability::sender_crash(system)), crashes);
    reachability::all_delivered(system, 2)
}

/// Adds a workload for four processes: three broadcast, and any three may crash.
pub fn three_senders<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = script(script(with_crashes(system, 3), 0, [1]), 1, [2]);
    let system = reachability::sender_crashes(reachability::sender_crash(script(system, 2, [3])), 3);
    reachability::all_delivered(system, 3)
}

/// Adds a workload for three processes: one broadcasts twice, and any `crashes` may crash.
pub fn two_messages<A: BroadcastActor>(system: System<A, Deliveries>, crashes: u8) -> System<A, Deliveries> {
    let system = script(with_crashes(system, crashes), 0, [1, 2]);
    reachability::all_delivered(reachability::partial_broadcast(reachability::sender_crash(system)), 2)
}

/// Adds the workload of [`two_messages`] on FIFO channels, and checks FIFO order.
pub fn fifo<A: BroadcastActor>(system: System<A, Deliveries>, crashes: u8) -> System<A, Deliveries> {
    super::fifo_order(two_messages(with_network(system, Network::fifo()), crashes))
}

/// Adds a workload in which one process broadcasts the same payload twice, and any one may crash.
pub fn equal_payloads<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = script(with_crashes(system, 1), 0, [1, 1]);
    reachability::all_delivered(reachability::sender_crash(system), 2)
}

/// Adds a workload for three processes: two broadcast, and none crashes. Also checks uniform agreement, which then
/// holds.
pub fn faultless<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = script(script(super::uniform_agreement(system), 0, [1]), 1, [2]);
    reachability::all_delivered(system, 2)
}

/// Adds a workload for simulation, in which every process broadcasts `messages` messages. The system keeps its network
/// and faults.
pub fn long<A: BroadcastActor>(system: System<A, Deliveries>, messages: u8) -> System<A, Deliveries> {
    (0..system.process_count()).fold(system, |system, process| script(system, process, 1..=messages))
}

/// Stacks `process` on perfect links.
pub fn over_perfect_links<A: Module>(process: A) -> Linked<A> {
    stack::linked(process, PerfectLinks::new())
}

/// Stacks each process of `group` on perfect links.
pub fn linked<A: BroadcastActor>(group: Vec<A>) -> Vec<Linked<A>> {
    group.into_iter().map(over_perfect_links).collect()
}

/// Adds a workload for three processes: one broadcasts, and any one may crash. The network may lose one message and
/// duplicate one, and holds at most one copy of each. Intended for actors over perfect links, which retransmit
/// unacknowledged messages.
pub fn over_links<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let network = Network::unordered().loss(1).duplication(1).copies(1);
    let system = script(with_crashes(with_network(system, network), 1), 0, [1]);
    reachability::duplications(reachability::losses(reachability::sender_crash(system), 1), 1)
}

/// Adds the workload of [`two_senders`] with a liveness property: each sender's message is eventually delivered, unless
/// the sender crashes.
pub fn eventually<A: BroadcastActor>(system: System<A, Deliveries>, crashes: u8) -> System<A, Deliveries> {
    delivery_eventually(two_senders(system, crashes), [(0, 1), (1, 1)])
}

/// Adds a workload in which one process broadcasts over fair-loss links. Its message must eventually be delivered.
pub fn over_fair_links<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = script(live::over_fair_links(system), 0, [1]);
    delivery_eventually(reachability::all_delivered(system, 1), [(0, 1)])
}

/// Adds a workload outside the fault model: one process broadcasts over links that may lose every copy of a message.
pub fn over_unfair_links<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    script(live::over_unfair_links(system), 0, [1])
}

/// Adds a workload for three processes: one broadcasts twice, and one message may be lost, which a relay makes up for.
pub fn one_loss<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    reachability::losses(script(with_network(system, Network::unordered().loss(1)), 0, [1, 2]), 2)
}

/// Adds a workload in which process 0 broadcasts, a partition separates processes 0 and 1 from process 2, and one
/// process may crash.
///
/// The partition only delays messages, so an actor need not retransmit. [`over_links`] loses one.
pub fn partition<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let network = Network::unordered().partition([0, 1], [2]);
    let system = script(with_crashes(with_network(system, network), 1), 0, [1]);
    reachability::partitions(reachability::sender_crash(system), 1)
}

/// Adds a workload outside the fault model: two losses, enough to drop a message on every path.
pub fn two_losses<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    script(with_network(system, Network::unordered().loss(2)), 0, [1])
}

/// Adds a workload outside the fault model: one loss and a crash of the sender. Unlike in [`one_loss`], a relay may not
/// make up for the loss.
pub fn loss_and_stop<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let sender = Faults::at_most(1).among([0]);
    script(with_crashes(with_network(system, Network::unordered().loss(1)), sender), 0, [1])
}

/// Adds a workload outside the fault model: a permanent partition.
pub fn lasting_partition<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    script(with_network(system, Network::unordered().partition([0, 1], [2]).lasting()), 0, [1])
}

fn with_network<A: BroadcastActor>(system: System<A, Deliveries>, network: Network) -> System<A, Deliveries> {
    system.with_defaults(|system| system.network(network))
}

fn with_crashes<A: BroadcastActor>(system: System<A, Deliveries>, faults: impl Into<Faults>) -> System<A, Deliveries> {
    system.with_defaults(|system| system.crash_stop(faults))
}
