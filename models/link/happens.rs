//! Reachability properties that keep the systems of links from holding vacuously.

use super::{Linking, Payload, Traffic};
use synod::stateright::actor::Id;
use synod::system::{System, View};

/// Requires a run in which all `messages` scripted messages are sent, and delivered to receivers that have not crashed
/// since.
pub fn everything_arrives<A: Linking>(system: System<A, Traffic>, messages: u8) -> System<A, Traffic> {
    system.sometimes("all messages are delivered").history(move |t: &Traffic| arrived(t, messages))
}

fn arrived(traffic: &Traffic, messages: u8) -> bool {
    traffic.sent.values().sum::<u8>() == messages && traffic.delivered == traffic.sent
}

/// Requires a run in which a message is lost before it arrives, and one in which an acknowledgment is lost. In both,
/// the loss leaves nothing in flight.
pub fn losses<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    system
        .sometimes("a message is lost before it arrives")
        .everything(|view: View<'_, A, Traffic>| lost(view) && !view.history.is_reliable())
        .sometimes("an acknowledgement is lost")
        .everything(|view: View<'_, A, Traffic>| {
            let waits = view.processes.iter().any(|(_, process)| !process.timers.is_empty());
            lost(view) && waits && view.history.is_reliable()
        })
}

fn lost<A: Linking>(view: View<'_, A, Traffic>) -> bool {
    view.spent.losses > 0 && view.messages.count() == 0
}

/// Requires a run in which a message is duplicated, every copy arrives, and all `messages` messages are delivered.
pub fn duplications<A: Linking>(system: System<A, Traffic>, messages: u8) -> System<A, Traffic> {
    system.sometimes("a duplication, and all messages are delivered").everything(move |view: View<'_, A, Traffic>| {
        let every_copy_arrived = view.spent.losses == 0 && view.messages.count() == 0;
        view.spent.duplications > 0 && every_copy_arrived && arrived(view.history, messages)
    })
}

/// Requires a run in which a process crashes permanently and every message that must be delivered still is.
pub fn stops<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    system.sometimes("delivery continues after a permanent crash").everything(|view: View<'_, A, Traffic>| {
        // What is owed to a crashed process was sent after the crash, and so were its sender's larger payloads.
        let t = view.history;
        let follows_the_crash = |(from, _, payload): &(Id, Id, Payload)| {
            t.owed.keys().any(|(sender, to, earlier)| t.down.contains(*to) && sender == from && earlier < payload)
        };
        view.spent.stops > 0 && t.is_reliable() && t.delivered.keys().any(follows_the_crash)
    })
}

/// Requires a run in which a process crashes and recovers, and every message that must be delivered then is.
pub fn recoveries<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    system.sometimes("delivery resumes after a recovery").history(|t: &Traffic| {
        // What is owed to or by a recovered process was sent after its crash.
        let has_recovered = |process: &Id| t.recoveries[usize::from(*process)] > 0;
        let follows_the_crash = t.owed.keys().any(|(from, to, _)| has_recovered(from) || has_recovered(to));
        follows_the_crash && t.down.is_empty() && t.is_reliable()
    })
}

/// Requires a run in which the network partitions and heals, and all `messages` messages are delivered.
pub fn cuts<A: Linking>(system: System<A, Traffic>, messages: u8) -> System<A, Traffic> {
    system.sometimes("a heal, and all messages are delivered").everything(move |view: View<'_, A, Traffic>| {
        view.spent.cuts > 0 && view.spent.cut.is_none() && arrived(view.history, messages)
    })
}
