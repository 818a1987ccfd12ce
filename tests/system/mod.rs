//! Each option of `System`, on a system small enough to count its states by hand. A reached state shows that a behavior
//! exists, and the count shows that no other does.
//!
//! In the comments a state is written as the processes' states and, in braces, the messages in flight; `generated` is
//! one for the initial state and one for each step of each state.

mod byzantine;
mod choices;
mod crash_recovery;
mod crash_stop;
mod cut;
mod defaults;
mod duplication;
mod happens;
mod history;
mod ignored;
mod inclusions;
mod itself;
mod livelock;
mod loss;
mod network;
mod omission;
mod panics;
mod partitions;
mod quiescence;
mod refused;
mod script;
mod synchrony;
mod timers;

/// On start, sends 7 to process 1, and arms a timer that has no effect.
fn sender_with_timer(seconds: u64) -> synod_tests::Toy {
    synod_tests::Toy::new().on_start(move |it, _| {
        it.send(1, 7);
        it.arm(1, seconds..seconds);
    })
}
