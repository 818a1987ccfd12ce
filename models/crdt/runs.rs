//! Workloads shared by the systems of CRDTs.

use super::replicas::OnLog;
use super::{Copies, Edits};
use std::time::Duration;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::causal::{Causal, Clocked};
use synod::broadcast::durable_causal::DurableCausal;
use synod::crdt::state_based::StateBased;
use synod::crdt::{Crdt, Mergeable, OnBroadcast, Put, Replica, Splice, Versioned};
use synod::event::Module;
use synod::patch::Patch;
use synod::stack::Stack;
use synod::system::{Faults, Limit, Network, System};
use synod_testkit::live::over_fair_links;
use synod_testkit::soak;

/// Returns `n` replicas of `first` over unordered best-effort broadcast. No process may crash.
pub fn unordered<T: Crdt>(n: usize, first: T) -> Vec<Stack<Replica<T, OnBroadcast>, BestEffort<T::Update>>> {
    vec![Stack::new(Replica::on_broadcast(first), BestEffort::new(n)); n]
}

/// Returns `n` replicas of `first` over causal broadcast. No process may crash.
pub fn causal<T: Crdt>(
    n: usize,
    first: T,
) -> Vec<Stack<Replica<T, OnBroadcast>, Stack<Causal<T::Update>, BestEffort<Clocked<T::Update>>>>> {
    vec![Stack::new(Replica::on_broadcast(first), Stack::new(Causal::new(), BestEffort::new(n))); n]
}

/// Returns two replicas of `first` over a log that takes a snapshot after each update.
pub fn logged<T: Mergeable>(first: T) -> Vec<OnLog<T>> {
    vec![Stack::new(Replica::on_log(first), DurableCausal::new(2).period(1)); 2]
}

/// Returns two state-based replicas of `first`, which exchange full states.
pub fn whole<T: Mergeable>(first: T) -> Vec<StateBased<T>> {
    vec![StateBased::new(2, first, Duration::from_millis(10)); 2]
}

/// Uses fair-loss links, which lose and duplicate messages but eventually deliver one that is retransmitted forever.
pub fn lossy<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    system.network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
}

/// Uses fair-loss links, as `lossy` does, and lets one process crash and recover.
pub fn recovering<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    lossy(system).crash_recovery(1).fair_recovery()
}

/// Uses fair-loss links without duplicates, which keeps a liveness check small, and lets one process crash and recover.
pub fn restarting<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    over_fair_links(system).crash_recovery(1).fair_recovery()
}

/// Allows the faults of `recovering`, but lets no timer fire. A lost update may stay lost, so replicas are not required
/// to see the same updates.
pub fn briefly<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    recovering(system).firings(0).without_property("all live replicas have seen the same edits")
}

/// Returns map edits in which each process puts the letters of its word, in order. A `-` removes the lowercase key.
pub fn putting(words: &[&str]) -> Edits<Put<bool, char>> {
    let put = |letter: char| vec![Put { key: letter.is_uppercase(), value: (letter != '-').then_some(letter) }];
    words.iter().map(|word| word.chars().map(put).collect()).collect()
}

/// Returns text edits in which each process inserts the letters of its word, each at any index below `places`. A `-`
/// deletes the letter at such an index.
pub fn typing(places: usize, words: &[&str]) -> Edits<Splice> {
    let edit = |letter, index| if letter == '-' { Splice::delete(index, 1) } else { Splice::insert(index, letter) };
    let anywhere = |letter| (0..places).map(|index| edit(letter, index)).collect();
    words.iter().map(|word| word.chars().map(anywhere).collect()).collect()
}

/// Returns edits of several characters each, for a text of three. One process replaces any two with "ab". The other
/// inserts "xy" anywhere, and then deletes two of the first three.
pub fn splicing() -> Edits<Splice> {
    let replacements = (0..2).map(|index| Splice { index, delete: 2, insert: "ab".to_string() });
    let insertions = (0..4).map(|index| Splice::insert(index, "xy"));
    vec![vec![replacements.collect()], vec![insertions.collect(), vec![Splice::delete(0, 2), Splice::delete(1, 2)]]]
}

/// Returns three replicas on a log that they compact every few updates.
pub fn three_logged<T: Mergeable>(first: T) -> Vec<OnLog<T>> {
    [2, 3, 5].map(|period| Stack::new(Replica::on_log(first.clone()), DurableCausal::new(3).period(period))).to_vec()
}

/// Returns three state-based replicas.
pub fn three_merging<T: Mergeable>(first: T) -> Vec<StateBased<T>> {
    vec![StateBased::new(3, first, Duration::from_millis(10)); 3]
}

/// Allows all faults, for a soak system.
pub fn soak<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    soak::restarting(system).crash_stop(1).without_property("every edit reaches every replica")
}

/// The letters that three editors add.
const LETTERS: [&str; 3] = ["abcdefgh", "ijklmnop", "qrstuvwx"];

/// Each of three editors writes or removes one of the two keys eight times.
pub fn random_puts() -> Edits<Put<bool, char>> {
    let puts = |letter: char| {
        let values = [(false, Some(letter)), (true, Some(letter.to_ascii_uppercase())), (false, None), (true, None)];
        values.map(|(key, value)| Put { key, value }).to_vec()
    };
    LETTERS.map(|word| word.chars().map(puts).collect()).to_vec()
}

/// Each of three editors inserts, deletes or replaces a range eight times. Some ranges exceed the text.
pub fn random_splices() -> Edits<Splice> {
    let splices = |letter: char| {
        let pair = format!("{letter}{}", letter.to_ascii_uppercase());
        let shapes = [(0, &pair[..1]), (0, &pair[..]), (1, &pair[..]), (1, ""), (3, "")];
        let at = |index| shapes.map(|(delete, insert)| Splice { index, delete, insert: insert.to_string() });
        (0..6).flat_map(at).collect()
    };
    LETTERS.map(|word| word.chars().map(splices).collect()).to_vec()
}

/// Lets process 0 crash permanently, on fair-loss links.
pub fn crashing<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    over_fair_links(system).crash_stop(Faults::at_most(1).among([0]))
}

/// Asserts that each saved value can be restored from its changes, and from the parts of its snapshot.
pub fn restorable<T: Mergeable>(system: System<StateBased<T>, Copies>) -> System<StateBased<T>, Copies>
where
    Versioned<T>: Patch,
{
    soak::patching(system).assert_steps(|step| {
        let is_restored = step.saved().is_none_or(|saved| T::from_parts(&saved.value.parts()) == saved.value);
        assert!(is_restored, "a restored snapshot must equal the value from which it was taken");
    })
}
