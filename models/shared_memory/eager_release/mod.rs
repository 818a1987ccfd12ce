//! The systems of [`synod::shared_memory::eager_release`].

pub mod spec;

use crate::release::{LockState, Programs, Run, race_free, runs, system, with_locks};
use synod::shared_memory::eager_release::{EagerRelease, Message, State};
use synod::shared_memory::release::Operation::{Acquire, Read, Release, Write};
use synod::shared_memory::release::{Config, Lock};
use synod::stateright::actor::Id;
use synod::system::System;
use synod_testkit::Algorithm;

/// Returns the registry entry for eager release consistency.
pub fn algorithm() -> Algorithm {
    Algorithm::new("eager_release")
        .family("shared_memory")
        .summary("distributed shared memory with locks: a release sends its diffs to all processes")
        .cases(Systems::all())
        .conformance("Release.tla", spec::suite)
        .known_as("eager release consistency", &["erc"])
}

type Eager = EagerRelease<usize>;

systems! {
    /// three processes read and write one word under one lock
    one_lock: verified(824, checked(runs::one_lock(Eager::new)));
    /// two processes write different words of one page at the same time, under different locks
    false_sharing: verified(278, checked(runs::false_sharing(Eager::new)));
    /// each of two processes keeps its own word while the other's updates of the same page arrive
    local_writes_survive_diffs: verified(84, checked(runs::own_words(Eager::new)));
    /// three processes share two words, and a message carries only one
    small_messages: verified(3_005, checked(runs::small_messages(Eager::new)));
    /// words on both sides of page boundaries are overwritten and restored, and a message carries part of a page
    page_boundaries: verified(292, checked(runs::page_boundaries(Eager::new)));
    /// three processes queue for two locks, which one of them holds together
    two_contended_locks: verified(3_896, checked(runs::two_queues(Eager::new)));
    /// the source's example 8.1: a pointer passes through two locks, and its target reads 7
    pointer_through_two_locks: verified(2_232, checked(runs::example(Eager::new)));
    /// two processes write one word under different locks
    data_race: verified(384, checked(runs::racing(Eager::new)));
    /// requests are queued, and invalid ones are refused
    pipelined: verified(319, checked(runs::pipelined(Eager::new)));
    /// a single process needs no acknowledgement
    one_process: verified(5, checked(runs::alone(Eager::new)));
    /// a process that never acquires the lock has a write as soon as the writer's release completes
    release_pushes_writes: verified(61, checked(pushes()));
    /// any one of three processes may crash: completed operations are release consistent
    crash: verified(3_012, checked(runs::stops(Eager::new)));
    /// a process reads without the lock: expects a stale value
    stale_read: violated(11, "no stale read", 3, checked(runs::stale_read(Eager::new)));
    /// two processes write and read without locks: expects that each misses the other's write
    store_buffering: violated(11, "sequential consistency", 4, checked(runs::store_buffering(Eager::new)));
    /// two processes write one word under different locks: expects that their copies differ forever
    data_race_diverges: violated(76, "replicas converge", 10, checked(diverges()));
    /// a write races with one of the same value, so its diff is empty: expects that the next holder misses it
    same_value_write_missed: violated(
        669, "release consistency", 11, checked(system(Eager::new(Config::new(3)), SAME_VALUE)),
    );
    /// two processes acquire two locks in opposite orders: expects a deadlock
    deadlock: violated(56, "termination", 6, checked(runs::deadlock(Eager::new)));
    /// a process that uses no lock crashes: expects that a release never completes
    bystander_crashes: violated(122, "termination", 8, checked(runs::one_stops(Eager::new, 2)));
    /// four processes run random race-free programs with nested locks, and one may crash
    soak: soak(checked(runs::soak(Eager::new)));
}

const SAME_VALUE: Programs = &[
    &[Acquire(0), Write(0, 1), Release(0)],
    &[Acquire(1), Write(0, 1), Release(1)],
    &[Acquire(1), Read(0), Release(1)],
];

fn word(state: &State<usize>) -> Option<usize> {
    state.process.pages.read(0).copied()
}

fn lock_state(state: &State<usize>, config: &Config, id: Id, lock: Lock) -> LockState {
    let locks = &state.process.locks;
    let has_successor = locks.successor(lock).is_some();
    LockState { is_held: locks.is_held(lock), is_free: locks.is_free(config, id, lock), has_successor }
}

/// Adds all invariants.
fn checked(system: System<Eager, Run>) -> System<Eager, Run> {
    with_locks(system, lock_state).always("a release awaits exactly its pending updates").everything(|view| {
        // A crash may discard the messages of the crashed process.
        let is_exact = view.spent.stops == 0;
        view.processes.states().all(|(id, state)| {
            let pending = view.messages.iter().filter(|sent| match sent.message {
                Message::Update(_) => sent.from == id,
                Message::Updated => sent.to == id,
                _ => false,
            });
            if is_exact { pending.count() == state.awaited } else { pending.count() <= state.awaited }
        })
    })
}

fn pushes() -> System<Eager, Run> {
    race_free(Eager::new(Config::new(3)), runs::BYSTANDER).always("released writes reach every process").everything(
        |view| view.history.remaining[0] > 0 || view.processes.states().all(|(_, state)| word(state) == Some(1)),
    )
}

fn diverges() -> System<Eager, Run> {
    let programs: Programs = &[&[Acquire(0), Write(0, 1), Release(0)], &[Acquire(1), Write(0, 2), Release(1)]];
    system(Eager::new(Config::new(2)), programs)
        .finally("replicas converge")
        .processes(|all| all.states().all(|(_, one)| all.states().all(|(_, other)| word(one) == word(other))))
}
