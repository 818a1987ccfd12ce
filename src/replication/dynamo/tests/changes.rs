//! Saves of keys with large siblings.

use super::*;
use crate::patch::Patch;
use proptest::prelude::*;

/// Each of six writes by two coordinators is unknown, current (`true`) or replaced.
type Writes = [Option<bool>; 6];

fn versions(writes: Writes, bytes: usize) -> Arc<Versions<String>> {
    let mut all = Versions::default();
    for (index, is_current) in writes.into_iter().enumerate().filter_map(|(index, it)| Some((index, it?))) {
        let dot = Dot { author: (index % 2).into(), number: index as u64 / 2 + 1 };
        let put = Versions::put(Clock::default(), dot, index.to_string().repeat(bytes));
        all.merge(&if is_current { put } else { Versions::delete(put.clock) });
    }
    Arc::new(all)
}

/// Saves a key as data or as a hint, and returns the number of values written and whether the change was shortened.
fn save(old: Writes, new: Writes, bytes: usize, is_hint: bool) -> (usize, bool) {
    let [mut saved, now] = [old, new].map(|writes| {
        let mut storage = Storage::default();
        let versions = writes.iter().any(Option::is_some).then(|| versions(writes, bytes));
        match is_hint {
            true => storage.hints.set((Id::from(0), Some(0)), versions),
            false => storage.data.set(0, versions),
        }
        storage
    });
    let mut change = now.change_since(&saved).unwrap();
    let is_shortened = saved.shorten_change(&mut change);
    let written = change.1.set.iter().map(|it| &it.1).chain(change.2.set.iter().map(|it| &it.1));
    assert!(written.clone().flat_map(|it| it.clock.runs()).all(|(_, first, last)| first <= last));
    let count = written.map(|it| it.siblings.len()).sum();
    saved.apply(change);
    assert!(saved == now, "from {old:?} to {new:?}");
    (count, is_shortened)
}

#[test]
fn only_small_siblings_are_written_again() {
    let first = |count| std::array::from_fn(|index| (index < count).then_some(true));
    for is_hint in [false, true] {
        assert_eq!(save(first(1), first(2), 5000, is_hint), (1, true));
        assert_eq!(save(first(5), first(6), 1000, is_hint), (1, true));
        assert_eq!(save(first(5), first(6), 100, is_hint), (6, false));
        assert_eq!(save(first(5), first(0), 1000, is_hint), (0, false));
    }
}

proptest! {
    #[test]
    fn a_shortened_change_reproduces_the_versions(old: Writes, other: Writes, is_hint: bool) {
        let merged = std::array::from_fn(|index| [old[index], other[index]].into_iter().flatten().min());
        save(old, merged, 5000, is_hint);
        save(old, other, 5000, is_hint);
        save(merged, old, 5000, is_hint);
    }
}
