//! A layer on a broadcast, alone and over links: FIFO order.

use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::eager::Eager;
use synod::broadcast::fifo::Fifo;
use synod::broadcast::{Broadcast, Deliver};
use synod::check::check;
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::stack::{Stack, linked};
use synod::system::{Network, Observation, Script, System};

/// Process 0 broadcasts 1 and 2. The history is what each process has delivered, in order.
fn two_messages<A: Module<Request = Broadcast<u8>, Indication = Deliver<u8>>>(
    actors: Vec<A>,
) -> System<A, Vec<Vec<u8>>> {
    let first = vec![Vec::new(); actors.len()];
    System::new(actors)
        .script(0, Script::at_any_time([Broadcast(1), Broadcast(2)]))
        .observing(first, |delivered: &mut Vec<Vec<u8>>, seen| {
            if let Observation::Indication { process, indication } = seen {
                delivered[usize::from(*process)].push(indication.payload);
            }
        })
        .always("FIFO order")
        .history(|delivered: &Vec<Vec<u8>>| delivered.iter().all(|payloads| payloads.is_sorted()))
        .sometimes("one process is ahead of another")
        .history(|delivered: &Vec<Vec<u8>>| delivered.contains(&vec![1]) && delivered.contains(&vec![1, 2]))
        .finally("everyone delivers both")
        .history(|delivered: &Vec<Vec<u8>>| delivered.iter().all(|payloads| payloads.len() == 2))
}

#[test]
fn without_the_layer_messages_overtake() {
    // Two requests, and the second message is delivered before the first.
    check(&two_messages(vec![BestEffort::new(2); 2])).violates("FIFO order", 4);
}

#[test]
fn fifo_order_holds_over_best_effort_broadcast() {
    // Zero, one or two broadcasts. Of those, process 1 has received none, the first, the second (which is buffered
    // until the first arrives), or both.
    check(&two_messages(vec![Stack::new(Fifo::new(), BestEffort::new(2)); 2])).unique_states(1 + 2 + 4).verified();
}

#[test]
fn fifo_order_holds_over_eager_broadcast() {
    check(&two_messages(vec![Stack::new(Fifo::new(), Eager::new(3)); 3])).verified();
}

#[test]
fn fifo_order_holds_over_lossy_links() {
    let network = Network::unordered().loss(1).duplication(1).copies(1);
    let group = vec![Stack::new(Fifo::new(), linked(BestEffort::new(2), PerfectLinks::new())); 2];
    let system = two_messages(group).network(network);
    check(&system.sometimes("a loss").everything(|view| view.spent.losses == 1)).verified();
}
