//! Workloads shared by the systems of CRDTs.

use super::{Copies, Edits};
use std::time::Duration;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::causal::{Causal, Clocked};
use synod::broadcast::logged::Logged;
use synod::crdt::merged::Merged;
use synod::crdt::{Crdt, Mergeable, OnBroadcast, Put, Replica, Splice};
use synod::event::Module;
use synod::stack::Stack;
use synod::system::{Limit, Network, System};

/// Replicas on a broadcast without order, among which nobody may stop.
pub fn unordered<T: Crdt>(n: usize, first: T) -> Vec<Stack<Replica<T, OnBroadcast>, BestEffort<T::Update>>> {
    vec![Stack::new(Replica::on_broadcast(first), BestEffort::new(n)); n]
}

/// The same in causal order.
pub fn causal<T: Crdt>(
    n: usize,
    first: T,
) -> Vec<Stack<Replica<T, OnBroadcast>, Stack<Causal<T::Update>, BestEffort<Clocked<T::Update>>>>> {
    vec![Stack::new(Replica::on_broadcast(first), Stack::new(Causal::new(), BestEffort::new(n))); n]
}

/// Two replicas on a log that takes a snapshot after each update.
pub fn logged<T: Mergeable>(first: T) -> Vec<Stack<Replica<T>, Logged<T::Update, T::Part>>> {
    vec![Stack::new(Replica::on_log(first), Logged::new(2).period(1)); 2]
}

/// Two processes that send whole states.
pub fn whole<T: Mergeable>(first: T) -> Vec<Merged<T>> {
    vec![Merged::new(2, first, Duration::from_millis(10)); 2]
}

/// Links lose and duplicate, but not every copy of what is sent again and again.
pub fn lossy<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    system.network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
}

/// The same, and a process crashes and recovers.
pub fn recovering<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    lossy(system).crash_recovery(1).fair_recovery()
}

/// The same, but no interval ends, so that a lost update may stay lost.
pub fn briefly<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    recovering(system).firings(0).without_property("all have seen the same")
}

/// Each process puts the letters of its word, one after the other. A minus removes the small letters.
pub fn putting(words: &[&str]) -> Edits<Put<bool, char>> {
    let put = |letter: char| vec![Put { key: letter.is_uppercase(), value: (letter != '-').then_some(letter) }];
    words.iter().map(|word| word.chars().map(put).collect()).collect()
}

/// Each process types the letters of its word, each at any index below `places`. A minus deletes a letter there.
pub fn typing(places: usize, words: &[&str]) -> Edits<Splice> {
    let edit = |letter, index| if letter == '-' { Splice::delete(index, 1) } else { Splice::insert(index, letter) };
    let anywhere = |letter| (0..places).map(|index| edit(letter, index)).collect();
    words.iter().map(|word| word.chars().map(anywhere).collect()).collect()
}
