//! CRDTs that start with content.

use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::{Mergeable, Put, Splice, Versioned};
use synod::crdt::{counter::PnCounter, last_writer::LastWriter, multi_value::MultiValue, text::Text};
use synod::random::Random;

/// Starts two replicas from `constructed`, or from what edits make of it. Updates and merges must give the same state.
fn assert_convergence<T: Mergeable>(constructed: T, edit: fn(&T, &mut Random) -> T::Edit) {
    for seed in 0..200 {
        let mut random = Random::new(seed);
        let mut edited = |first: &T, author: usize| {
            let (mut copy, mut updates) = (Versioned::new(first.clone()), Vec::new());
            for _ in 0..random.below(4) {
                updates.push(copy.edit(author.into(), edit(&copy.value, &mut random)).unwrap().0);
            }
            (copy, updates)
        };
        let first = edited(&constructed, 0).0.value;
        let replicas = [0, 1].map(|id| edited(&first, id));
        let mut restarted = Versioned::new(first);
        replicas.iter().for_each(|(copy, _)| _ = restarted.merge(copy));
        for (id, other) in [(0, 1), (1, 0)] {
            let [mut merged, mut updated] = [(); 2].map(|()| replicas[id].0.clone());
            merged.merge(&replicas[other].0);
            replicas[other].1.iter().for_each(|update| _ = updated.apply(other.into(), update.clone()));
            assert_eq!([&merged, &updated], [&restarted; 2], "seed {seed}");
        }
    }
}

fn put<T>(_: &T, random: &mut Random) -> Put<usize, usize> {
    Put { key: random.below(2), value: random.below(3).checked_sub(1) }
}

#[test]
fn replicas_converge_from_any_initial_value() {
    assert_convergence(OrSet::from_iter([0]), |_, random| [Edit::Add, Edit::Remove][random.below(2)](random.below(2)));
    assert_convergence(MultiValue::from_iter([(0, 0)]), put);
    assert_convergence(LastWriter::from_iter([(0, 0)]), put);
    assert_convergence(PnCounter::starting_at(-5), |_, random| random.below(5) as i64 - 2);
    assert_convergence(Text::from("ab"), |text, random| match random.below(text.len() + 1) {
        index if index < text.len() && random.below(2) == 0 => Splice::delete(index, 1),
        index => Splice::insert(index, "xy"),
    });
}
