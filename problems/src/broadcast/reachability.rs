//! Reachability properties that keep the systems of broadcasts from holding vacuously.

use super::{BroadcastActor, Deliveries, Order, RelayActor};
use synod::quorum::ProcessSet;
use synod::system::{System, View};

/// Requires a run in which all `messages` scripted messages are broadcast, and every process delivers all of them.
pub fn all_delivered<A: BroadcastActor>(system: System<A, Deliveries>, messages: u8) -> System<A, Deliveries> {
    system.sometimes("all processes deliver all messages").history(move |d: &Deliveries| arrived(d, messages))
}

fn arrived(deliveries: &Deliveries, messages: u8) -> bool {
    deliveries.broadcast.values().sum::<u8>() == messages
        && deliveries.delivered.iter().all(|delivered| *delivered == deliveries.broadcast)
}

/// Requires a run in which a sender crashes before delivering its own message, and a correct process still delivers it.
pub fn sender_crash<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.sometimes("a message is delivered, but not by its crashed sender").history(|d: &Deliveries| {
        d.correct().any(|process| {
            d.by(process).keys().any(|message| d.crashed.contains(message.0) && !d.by(message.0).contains_key(message))
        })
    })
}

/// Requires a run in which a correct process delivers `senders` messages from crashed senders: one from each sender
/// that may crash.
pub fn sender_crashes<A: BroadcastActor>(system: System<A, Deliveries>, senders: u8) -> System<A, Deliveries> {
    system.sometimes("the messages of all crashed senders are delivered").history(move |d: &Deliveries| {
        let of_the_stopped = |process| d.by(process).keys().filter(|(sender, _)| d.crashed.contains(*sender)).count();
        d.correct().any(|process| of_the_stopped(process) == usize::from(senders))
    })
}

/// Requires a run in which a process delivers a relayed message, while the copies from at least `stopped` crashed
/// processes, including the sender, are still in flight to it.
pub fn relays<A: RelayActor>(system: System<A, Deliveries>, stopped: usize) -> System<A, Deliveries> {
    system.sometimes("a relay replaces a crashed sender").everything(move |view: View<'_, A, Deliveries>| {
        view.messages.iter().any(|awaited| {
            let (to, message) = (awaited.to, &awaited.message);
            let copies = view.messages.iter().filter(|copy| copy.to == to && copy.message == *message);
            let crashed = view.history.crashed;
            awaited.from == message.sender
                && crashed.contains(message.sender)
                && view.history.by(to).contains_key(&(message.sender, message.payload))
                && copies.map(|copy| copy.from).collect::<ProcessSet>().intersection(crashed).len() >= stopped
        })
    })
}

/// Requires a run in which a sender crashes mid-broadcast, and its message has reached one correct process but not
/// another.
pub fn partial_broadcast<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.sometimes("a crashed sender's broadcast is partially delivered").history(|d: &Deliveries| {
        d.broadcast.keys().filter(|(sender, _)| d.crashed.contains(*sender)).any(|message| {
            let has_it = |process| d.by(process).contains_key(message);
            d.correct().any(has_it) && !d.correct().all(has_it)
        })
    })
}

/// Requires a run in which a process delivers a message before its sender does, while the sender is still up.
pub fn sender_waits<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.sometimes("another process delivers a message before its sender").history(|d: &Deliveries| {
        d.delivered.iter().flat_map(|delivered| delivered.keys()).any(|message| {
            let sender = message.0;
            !d.crashed.contains(sender) && !d.by(sender).contains_key(message)
        })
    })
}

/// Requires a run in which a process crashes after delivering a message that a correct process has yet to deliver. This
/// is the case that uniform agreement covers.
pub fn crash_after_delivery<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.sometimes("a process delivers and crashes before others do").history(|d: &Deliveries| {
        let of_the_stopped = d.crashed.iter().flat_map(|process| d.by(process).keys());
        of_the_stopped.into_iter().any(|message| d.correct().any(|process| !d.by(process).contains_key(message)))
    })
}

/// Requires a run in which a message is delivered before an earlier one from the same sender.
pub fn overtaking<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.sometimes("a message overtakes another").history(|d: &Deliveries| !d.is_in_order())
}

/// Requires a run in which the network partitions and heals, and all `messages` messages are delivered.
pub fn partitions<A: BroadcastActor>(system: System<A, Deliveries>, messages: u8) -> System<A, Deliveries> {
    system.sometimes("a heal, and everything arrives").everything(move |view: View<'_, A, Deliveries>| {
        view.spent.cuts > 0 && view.spent.cut.is_none() && arrived(view.history, messages)
    })
}

/// Requires a run in which a message is lost, and all `messages` messages are still delivered.
pub fn losses<A: BroadcastActor>(system: System<A, Deliveries>, messages: u8) -> System<A, Deliveries> {
    system
        .sometimes("a loss, and everything arrives")
        .everything(move |view: View<'_, A, Deliveries>| view.spent.losses > 0 && arrived(view.history, messages))
}

/// Requires a run in which a message is duplicated, and all `messages` messages are delivered.
pub fn duplications<A: BroadcastActor>(system: System<A, Deliveries>, messages: u8) -> System<A, Deliveries> {
    system
        .sometimes("a duplication, and everything arrives")
        .everything(move |view: View<'_, A, Deliveries>| view.spent.duplications > 0 && arrived(view.history, messages))
}

/// Requires a run in which a process broadcasts after delivering another process's message, and some process has yet to
/// deliver either message.
pub fn replies<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system
        .sometimes("a message causally follows another sender's message")
        .history(|d: &Deliveries| d.order.as_ref().is_some_and(Order::has_reply))
}
