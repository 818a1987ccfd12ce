//! The systems of [`synod::shared_memory::lazy_release`].

pub mod spec;

use crate::release::{LockState, Programs, Run, race_free, runs, system, with_locks};
use std::collections::BTreeSet;
use std::num::NonZeroU64;
use synod::shared_memory::lazy_release::{LazyRelease, State};
use synod::shared_memory::release::Operation::{Acquire, Read, Release, Write};
use synod::shared_memory::release::{Config, Lock};
use synod::stateright::actor::Id;
use synod::system::{System, View};
use synod_testkit::Algorithm;

/// Returns the registry entry for lazy release consistency.
pub fn algorithm() -> Algorithm {
    Algorithm::new("lazy_release")
        .family("shared_memory")
        .summary("distributed shared memory with locks: an acquire fetches the diffs that its vector clock lacks")
        .cases(Systems::all())
        .conformance("Release.tla", spec::suite)
        .known_as("lazy release consistency (LRC)", &["lrc", "treadmarks"])
}

type Lazy = LazyRelease<usize>;

systems! {
    /// three processes read and write one word under one lock
    one_lock: verified(296, checked(runs::one_lock(Lazy::new)));
    /// two processes write different words of one page at the same time, under different locks
    false_sharing: verified(183, checked(runs::false_sharing(Lazy::new)));
    /// each of two processes keeps its own word while the other's diffs of the same page are collected
    local_writes_survive_diffs: verified(2_299, checked(runs::own_words(collecting)));
    /// three processes share two words, and a message carries only one
    small_messages: verified(344, checked(runs::small_messages(Lazy::new)));
    /// words on both sides of page boundaries are overwritten and restored, and a message carries part of a page
    page_boundaries: verified(142, checked(runs::page_boundaries(Lazy::new)));
    /// three processes queue for two locks, which one of them holds together
    two_contended_locks: verified(1_594, checked(runs::two_queues(Lazy::new)));
    /// the source's example 8.1: a pointer passes through two locks, and its target reads 7
    pointer_through_two_locks: verified(534, checked(runs::example(Lazy::new)));
    /// two processes write one word under different locks, and agree on it when they have both diffs
    data_race: verified(156, checked(racing()));
    /// requests are queued, and invalid ones are refused
    pipelined: verified(207, checked(runs::pipelined(Lazy::new)));
    /// a single process collects its diffs without messages
    one_process: verified(5, checked(collected(runs::alone(collecting))));
    /// the programs of `false_sharing`, with a garbage collection after each diff
    garbage_collection: verified(21_065, checked(collected(runs::false_sharing(collecting))));
    /// a process collects twice while a second takes the lock, and a third has only the collections
    gc_three_processes: verified(
        2_411, checked(collected(race_free(collecting(Config::new(3).max_message_bytes(0)), TWICE))),
    );
    /// two processes collect at the same time, and a third fetches the diffs of both, one word at a time
    concurrent_gc: verified(
        4_454, checked(collected(race_free(collecting(Config::new(3).max_message_bytes(0)), TWO_AUTHORS))),
    );
    /// any one of three processes may crash: completed operations are release consistent
    crash: verified(1_344, checked(surviving(runs::stops(Lazy::new))));
    /// three processes use three locks, two of them nested, and one collects; any may crash, and other locks still work
    crash_spares_other_locks: verified(33_623, checked(three_locks()));
    /// a process that uses no lock crashes during a collection: the others finish
    bystander_crashes: verified(431, checked(runs::one_stops(collecting, 2)));
    /// a process reads without the lock: expects a stale value
    stale_read: violated(10, "no stale read", 3, checked(runs::stale_read(Lazy::new)));
    /// a process never acquires the lock: expects that it never gets the write
    stale_forever_without_acquire: violated(10, "replicas converge", 4, checked(stays_stale()));
    /// two processes write and read without locks: expects that each misses the other's write
    store_buffering: violated(11, "sequential consistency", 4, checked(runs::store_buffering(Lazy::new)));
    /// a process reads without locks during a collection: expects that it sees a write, but not an earlier one
    not_causal: violated(2_696, "causal consistency", 14, checked(not_causal()));
    /// two processes acquire two locks in opposite orders: expects a deadlock
    deadlock: violated(56, "termination", 6, checked(runs::deadlock(Lazy::new)));
    /// the last holder of a lock crashes: expects that an acquire never completes
    holder_crashes: violated(65, "termination", 4, checked(runs::one_stops(Lazy::new, 1)));
    /// a process that uses no lock crashes: expects that diffs are kept forever
    crash_blocks_gc: violated(431, "all diffs are discarded", 11, checked(collected(runs::one_stops(collecting, 2))));
    /// four processes run random race-free programs with nested locks, and one may crash; they discard diffs frequently
    soak: soak(checked(runs::soak(|config| Lazy::new(config).collect_after(200))));
}

const TWICE: Programs = &[
    &[Acquire(0), Write(0, 1), Release(0), Acquire(0), Write(0, 2), Release(0)],
    &[Acquire(0), Read(0), Release(0)],
    &[],
];

const TWO_AUTHORS: Programs =
    &[&[Acquire(0), Write(0, 2), Write(1, 3), Release(0)], &[Acquire(0), Read(1), Write(0, 1), Release(0)], &[]];

/// Creates a process that starts a garbage collection after each diff.
fn collecting(config: Config) -> Lazy {
    Lazy::new(config).collect_after(0)
}

fn word(state: &State<usize>) -> Option<usize> {
    state.process.pages.read(0).copied()
}

fn lock_state(state: &State<usize>, config: &Config, id: Id, lock: Lock) -> LockState {
    let locks = &state.process.locks;
    let has_successor = locks.successor(lock).is_some();
    LockState { is_held: locks.is_held(lock), is_free: locks.is_free(config, id, lock), has_successor }
}

/// Adds all invariants.
fn checked(system: System<Lazy, Run>) -> System<Lazy, Run> {
    let can_serve = |one: &State<usize>, other: &State<usize>| {
        let (has, lacks) = (one.log.clock(), other.log.clock());
        one.log.between(lacks, has).count() as u64 == has.events() - has.meet(lacks).events()
    };
    with_locks(system, lock_state)
        .always("no needed diff is discarded")
        .processes(move |all| all.states().all(|(_, one)| all.states().all(|(_, other)| can_serve(one, other))))
        .always("processes with the same diffs have the same memory")
        .processes(|all| {
            let clean = || all.states().map(|(_, state)| state).filter(|state| !has_unreleased_writes(state));
            let words =
                |state: &State<usize>| Vec::from_iter((0..WORDS).map(|at| state.process.pages.read(at).copied()));
            clean().all(|one| clean().all(|other| one.log.clock() != other.log.clock() || words(one) == words(other)))
        })
}

fn has_unreleased_writes(state: &State<usize>) -> bool {
    // With pages of one word, every address may begin a page.
    let config = Config::new(1).page_words(NonZeroU64::MIN);
    (0..WORDS).any(|address| state.process.pages.twin(&config, address).is_some())
}

/// The number of addresses that programs use.
const WORDS: u64 = 7;

fn collected(system: System<Lazy, Run>) -> System<Lazy, Run> {
    system
        .eventually_always("all diffs are discarded")
        .processes(|all| all.states().all(|(_, state)| state.log.entries().len() == 0))
}

/// Requires that each live process finishes its program, unless it waits for a lock that the crash has blocked.
fn surviving(system: System<Lazy, Run>) -> System<Lazy, Run> {
    system.eventually_always("a crash blocks no other lock").everything(|view| {
        let blocked = view.history.blocked_locks(lost_locks(view));
        view.processes.states().all(|(id, _)| {
            view.history.remaining[usize::from(id)] == 0
                || view.history.awaited_lock(id).is_some_and(|lock| blocked.contains(&lock))
        })
    })
}

fn lost_locks(view: View<'_, Lazy, Run>) -> BTreeSet<Lock> {
    let config = Config::new(view.processes.count());
    let crashed = view.processes.iter().filter(|(_, process)| !process.is_up());
    crashed.flat_map(|(id, _)| view.history.locks_lost_with(&config, id)).collect()
}

/// Process `i` manages lock `i`. If process 2 crashes, process 1 may wait for lock 2 forever, and keep lock 1.
fn three_locks() -> System<Lazy, Run> {
    const PROGRAMS: Programs = &[
        &[Acquire(0), Write(0, 1), Release(0), Acquire(1), Release(1)],
        &[Acquire(1), Acquire(2), Release(1)],
        &[Acquire(0), Read(0), Release(0)],
    ];
    surviving(race_free(collecting(Config::new(3)), PROGRAMS).without_property("termination").crash_stop(1))
        .sometimes("a crash blocks a lock through its live holder")
        .everything(|view| {
            let lost = lost_locks(view);
            let is_indirect = |lock| !lost.contains(&lock) && view.history.blocked_locks(lost.clone()).contains(&lock);
            view.processes.states().any(|(id, _)| view.history.awaited_lock(id).is_some_and(is_indirect))
        })
}

fn racing() -> System<Lazy, Run> {
    runs::racing(Lazy::new)
        .sometimes("both processes have both diffs")
        .processes(|all| all.states().all(|(_, state)| state.log.clock().events() == 2))
}

fn stays_stale() -> System<Lazy, Run> {
    system(Lazy::new(Config::new(2)), runs::UNLOCKED)
        .finally("replicas converge")
        .processes(|all| all.states().all(|(_, state)| word(state) == Some(1)))
}

/// Process 1 writes word 1 after it has read word 0. Only its own diff is collected.
fn not_causal() -> System<Lazy, Run> {
    const PROGRAMS: Programs =
        &[&[Acquire(0), Write(0, 1), Release(0)], &[Acquire(0), Read(0), Write(1, 2), Release(0)], &[Read(1), Read(0)]];
    system(collecting(Config::new(3)), PROGRAMS)
        .always("causal consistency")
        .history(|run| run.reads[1] != [Some(1)] || run.reads[2] != [Some(2), None])
}
