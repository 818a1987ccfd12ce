//! Sets on a log whose elements exceed the fixed size limits of a snapshot part and of a message.

use crate::replicas::{OnLog, is_logged};
use crate::semantics::EXPECTED;
use Element::{Large, Oversized, Small};
use std::hash::{Hash, Hasher};
use std::time::Duration;
use synod::broadcast::durable_causal::{BYTES, Body, DurableCausal, INTERVAL, PERIOD};
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::{Replica, Request};
use synod::size;
use synod::stack::{Part, Stack};
use synod::system::{LocalStep, Network, Script, System};

/// An element whose size is padded, which takes no memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Element {
    Small,
    /// Just large enough for a response to postpone the next probe.
    Large(u8),
    /// Just too large to share a message or a part.
    Oversized,
}

impl Hash for Element {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        static PADDING: [u8; 1 << 10] = [0; 1 << 10];
        let (name, kibibytes) = match *self {
            Small => (0, 0),
            Large(name) => (name, 64),
            Oversized => (0, BYTES >> 10),
        };
        hasher.write_u8(name);
        (0..kibibytes).for_each(|_| hasher.write(&PADDING));
    }
}

type Process = OnLog<OrSet<Element>>;

/// The snapshot after the second addition has two parts, and replaces the first update.
pub(super) fn snapshot_transfer() -> System<Process> {
    system([1, PERIOD], &[Small, Oversized])
        .firings(0)
        .sometimes("a replica installs a snapshot of two parts")
        .processes(|all| {
            let receiver = all.get(1.into()).state();
            receiver.is_some_and(|state| state.below.log.snapshots.iter().any(|snapshot| snapshot.parts.len() == 2))
        })
}

/// The updates weigh 17, 17 and 257 units of 4 KiB, so the period ends with the third.
pub(super) fn large_elements() -> System<Process> {
    system([17 + 17 + 257; 2], &[Large(1), Large(2), Oversized])
        .firings(0)
        .assert_steps(check_responses)
        .always("a snapshot is due by the size of the updates, and is split by size")
        .each_process(|_, process| {
            process.state().is_none_or(|state| match &state.below.log.snapshots[..] {
                [snapshot] => snapshot.parts.iter().map(Vec::len).eq([2, 1]),
                _ => state.below.log.version.events() < 3,
            })
        })
        .sometimes("a response ends at the size limit")
        .messages(|all| {
            let mut complete = all.iter().filter(|sent| sent.message.version.events() == 3);
            complete.any(|sent| matches!(&sent.message.body, Body::Updates(updates) if updates.len() == 2))
        })
        .sometimes("an oversized update is retransmitted")
        .messages(|all| {
            all.iter().any(|sent| matches!(&sent.message.body, Body::Updates(updates) if updates[0].number == 3))
        })
}

/// The update would fit into a message, so only its size keeps it out of the response to a probe.
pub(super) fn offered_update() -> System<Process> {
    system([PERIOD; 2], &[Large(1)])
        .firings(1)
        .filter_timers("only p1 probes", |id, _| id == 1)
        .assert_steps(check_responses)
        .sometimes("a probe gets an offer instead of a large update")
        .messages(|all| all.iter().any(|sent| matches!(sent.message.body, Body::Part { part: None, .. })))
        .sometimes("an offered update is fetched")
        .messages(|all| all.iter().any(|sent| matches!(sent.message.body, Body::Updates(_))))
}

/// Returns two replicas, the first of which makes the ascending `additions`. Hashing these states is slow, so the only
/// fault is the loss of the first update.
fn system(periods: [u64; 2], additions: &'static [Element]) -> System<Process> {
    let replica = |period| Stack::new(Replica::on_log(OrSet::default()), DurableCausal::new(2).period(period));
    let requests = (1..).zip(additions).map(|(number, element)| Request::Edit { number, edit: Edit::Add(*element) });
    System::new(periods.map(replica))
        .network(Network::fifo())
        .filter_messages("the first update is lost", |_, _, message| {
            !matches!(message.body, Body::New(_)) || message.version.events() > 1
        })
        .script(0, Script::at_any_time(requests))
        .durable(is_logged::<OrSet<Element>>)
        .always(EXPECTED)
        .each_process(move |_, process| {
            let copy = process.state().map(|state| &state.layer.copy);
            copy.is_none_or(|copy| copy.value.iter().eq(&additions[..copy.version.events() as usize]))
        })
}

fn check_responses(step: &LocalStep<'_, Process>) {
    let Some((_, message)) = step.message() else { return };
    let Body::Updates(updates) = &message.body else { return };
    let bytes = size::of(&message.body);
    assert!(bytes <= BYTES as u64 || updates.len() == 1, "only a single update may exceed the size limit");
    let interval = INTERVAL + Duration::from_millis(bytes.min(BYTES as u64) / 512);
    let timer = step.timer_set(&Part::Below(()));
    assert_eq!(timer, Some(&(interval..interval)), "a response must postpone the probes by its size, up to a limit");
}
