//! Causal order: a message is delivered exactly once, after every message that happened before it.
//!
//! Each law takes the function under test as a parameter, so that `causal/mutants.rs` can apply it to mutants.

use crate::choices::any_within;
use synod::broadcast::causal::{is_delivered, is_ready};
use synod::stateright::actor::Id;
use synod::time::vector::VectorClock;

#[cfg(all(test, not(kani)))]
mod mutants;

const PROCESSES: usize = 3;
/// The maximum number of broadcasts per process.
const MESSAGES: usize = 2;

type IsReady = fn(&VectorClock, &VectorClock) -> bool;
type IsDelivered = fn(Id, &VectorClock, &VectorClock) -> bool;

/// A set of messages that contains a prefix of each process's broadcasts.
type Messages = [[bool; MESSAGES]; PROCESSES];

fn any_messages(name: &'static str) -> Messages {
    std::array::from_fn(|_| {
        let count = any_within(name, 0..=MESSAGES);
        std::array::from_fn(|number| number < count)
    })
}

fn clock(messages: &Messages) -> VectorClock {
    let count = |of_one: &[bool; MESSAGES]| of_one.iter().filter(|is_in| **is_in).count() as u64;
    VectorClock::from(Vec::from(messages.each_ref().map(count)))
}

/// A message waits if and only if some message that happened before it has not been delivered.
fn a_message_waits_for_what_happened_before_it(is_ready: IsReady) {
    let (before, delivered) = (any_messages("happened before"), any_messages("delivered"));
    let is_missing = |process: usize, number: usize| before[process][number] && !delivered[process][number];
    let waits = (0..PROCESSES).any(|process| (0..MESSAGES).any(|number| is_missing(process, number)));
    let is_ready = is_ready(&clock(&before), &clock(&delivered));
    assert!(!is_ready || !waits, "a message is delivered before one that happened before it");
    assert!(is_ready || waits, "a message waits for nothing");
    kani::cover!(is_ready && before[0][0] && before[1][0], "a message with two causes is ready");
}

/// If a message depends only on delivered messages and a second one also on the first, they do not deadlock.
fn messages_do_not_wait_for_each_other(is_ready: IsReady) {
    let delivered = any_messages("delivered");
    let sender = any_within("sender of the first", 0..=PROCESSES - 1);
    let first = clock(&delivered);
    let mut second = first.clone();
    second.tick(Id::from(sender));
    assert!(is_ready(&first, &clock(&delivered)), "a message waits for what has been delivered");
    assert!(!is_ready(&second, &clock(&delivered)), "a message is delivered before one that happened before it");
    assert!(is_ready(&second, &second), "a message waits for what has been delivered");
    kani::cover!(delivered[sender][0], "the sender has an earlier message");
}

/// Once a ready message is delivered and counted, it is recognized as a duplicate, and its successor is not.
fn a_message_is_delivered_once(is_delivered: IsDelivered) {
    let (before, mut delivered) = (any_messages("happened before"), clock(&any_messages("delivered")));
    let sender = Id::from(any_within("sender", 0..=PROCESSES - 1));
    let message = clock(&before);
    kani::assume(is_ready(&message, &delivered));
    let counted = delivered.get(sender);
    assert_eq!(
        is_delivered(sender, &message, &delivered),
        (0..counted).any(|number| number == message.get(sender)),
        "a message is taken for another"
    );
    kani::assume(message.get(sender) == counted);
    delivered.tick(sender);
    assert!(is_delivered(sender, &message, &delivered), "a message is delivered again");
    let mut next = message;
    next.tick(sender);
    assert!(!is_delivered(sender, &next, &delivered), "a message is dropped that was not delivered");
    kani::cover!(counted > 0, "the sender has an earlier message");
}

#[kani::proof]
#[kani::unwind(4)]
fn a_message_waits_for_exactly_what_happened_before_it() {
    a_message_waits_for_what_happened_before_it(is_ready);
}

#[kani::proof]
#[kani::unwind(4)]
fn of_two_messages_one_does_not_wait() {
    messages_do_not_wait_for_each_other(is_ready);
}

#[kani::proof]
#[kani::unwind(4)]
fn what_comes_again_is_known() {
    a_message_is_delivered_once(is_delivered);
}
