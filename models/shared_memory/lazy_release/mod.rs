//! The systems of [`synod::shared_memory::lazy_release`].

pub mod spec;

use crate::Algorithm;
use crate::shared_memory::release::{Programs, Run, race_free, runs, system};
use synod::shared_memory::lazy_release::{LazyRelease, State};
use synod::shared_memory::release::Config;
use synod::shared_memory::release::Operation::{Acquire, Read, Release, Write};
use synod::system::{System, processes};

/// Returns the registry entry for lazy release consistency.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "lazy_release",
        family: "shared_memory",
        summary: "distributed shared memory with locks: an acquire fetches the diffs that its vector clock lacks",
        spec: "Release.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: spec::suite,
    }
}

type Lazy = LazyRelease<usize>;

systems! {
    /// three processes read and write one word under one lock
    one_lock: verified(296, runs::one_lock(Lazy::new));
    /// two processes write different words of one page at the same time, under different locks
    false_sharing: verified(183, runs::false_sharing(Lazy::new));
    /// each of two processes keeps its own word while the other's diffs of the same page are collected
    own_words: verified(2_299, runs::own_words(collecting));
    /// three processes share two words, and a message carries only one
    small_messages: verified(344, runs::small_messages(Lazy::new));
    /// the source's example 8.1: a pointer passes through two locks, and its target reads 7
    example: verified(534, runs::example(Lazy::new));
    /// two processes write one word under different locks, and agree on it when they have both diffs
    racing: verified(156, agreeing(runs::racing(Lazy::new)));
    /// requests are queued, and invalid ones are refused
    pipelined: verified(207, runs::pipelined(Lazy::new));
    /// a single process collects its diffs without messages
    alone: verified(5, collected(runs::alone(collecting)));
    /// the programs of `false_sharing`, with a garbage collection after each diff
    collects: verified(21_065, collected(runs::false_sharing(collecting)));
    /// a process collects twice while a second takes the lock, and a third has only the collections
    collects_three: verified(2_411, collected(race_free(collecting(Config::new(3).message_bytes(0)), TWICE)));
    /// any one of three processes may crash: completed operations are release consistent
    stops: verified(1_344, runs::stops(Lazy::new));
    /// a process that uses no lock crashes during a collection: the others finish
    bystander_stops: verified(431, runs::one_stops(collecting, 2));
    /// a process reads without the lock: expects a stale value
    stale_read: violated(10, "reads are fresh", 3, runs::stale_read(Lazy::new));
    /// a process never acquires the lock: expects that it never gets the write
    stays_stale: violated(10, "copies converge", 4, stays_stale());
    /// two processes write and read without locks: expects that each misses the other's write
    store_buffering: violated(11, "sequential consistency", 4, runs::store_buffering(Lazy::new));
    /// a process reads without locks during a collection: expects that it sees a write, but not an earlier one
    not_causal: violated(2_696, "causal consistency", 14, not_causal());
    /// two processes acquire two locks in opposite orders: expects a deadlock
    deadlock: violated(56, "termination", 6, runs::deadlock(Lazy::new));
    /// the last holder of a lock crashes: expects that an acquire never completes
    holder_stops: violated(65, "termination", 4, runs::one_stops(Lazy::new, 1));
    /// a process that uses no lock crashes: expects that diffs are kept forever
    collection_stops: violated(431, "all diffs are discarded", 11, collected(runs::one_stops(collecting, 2)));
}

const TWICE: Programs = &[
    &[Acquire(0), Write(0, 1), Release(0), Acquire(0), Write(0, 2), Release(0)],
    &[Acquire(0), Read(0), Release(0)],
    &[],
];

/// Creates a process that starts a garbage collection after each diff.
fn collecting(config: Config) -> Lazy {
    Lazy::new(config).collect_after(0)
}

fn word(state: &State<usize>) -> Option<usize> {
    state.process.pages.read(0).copied()
}

fn collected(system: System<Lazy, Run>) -> System<Lazy, Run> {
    let can_serve = |one: &State<usize>, other: &State<usize>| {
        let (has, lacks) = (one.log.clock(), other.log.clock());
        one.log.between(lacks, has).count() as u64 == has.events() - has.meet(lacks).events()
    };
    system
        .always("no needed diff is discarded")
        .processes(move |all| all.states().all(|(_, one)| all.states().all(|(_, other)| can_serve(one, other))))
        .eventually_always("all diffs are discarded")
        .processes(|all| all.states().all(|(_, state)| state.log.entries().len() == 0))
}

fn agreeing(system: System<Lazy, Run>) -> System<Lazy, Run> {
    let has_both = |state: &State<usize>| state.log.clock().events() == 2;
    system
        .always("same diffs, same memory")
        .given(processes(move |all| all.states().all(|(_, state)| has_both(state))))
        .processes(move |all| {
            let mut words = all.states().filter(|(_, state)| has_both(state)).map(|(_, state)| word(state));
            words.next().is_none_or(|first| words.all(|word| word == first))
        })
}

fn stays_stale() -> System<Lazy, Run> {
    system(Lazy::new(Config::new(2)), runs::UNLOCKED)
        .finally("copies converge")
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
