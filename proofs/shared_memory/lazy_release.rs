//! Merging diffs: the order among authors does not matter, and an author's own write supersedes the diffs that it has
//! merged.

use crate::choices::any_within;
use synod::shared_memory::lazy_release::{Entry, Log};
use synod::stateright::actor::Id;

/// A log, and the two words that result from it.
#[derive(Clone, Default)]
struct Replica(Log<usize>, [usize; 2]);

type Merge = fn(&mut Replica, Entry<usize>);

fn by_timestamp(Replica(log, words): &mut Replica, entry: Entry<usize>) {
    log.merge(entry, |address, value| words[address as usize] = *value);
}

fn order_does_not_matter(merge: Merge) {
    let pull = |to: &mut Replica, from: &Replica| {
        let known = to.0.clock().clone();
        from.0.between(&known, from.0.clock()).for_each(|entry| merge(to, entry.clone()));
    };
    let mut replicas = [Replica::default(), Replica::default()];
    for value in 1..=4 {
        let (author, address) = (any_within("author", 0..=1), any_within("address", 0..=1));
        if any_within("acquires", 0..=1) == 1 {
            let other = replicas[1 - author].clone();
            pull(&mut replicas[author], &other);
        }
        replicas[author].0.append(Id::from(author), vec![(address as u64, value)]);
        replicas[author].1[address] = value;
    }
    let [mut first, mut second] = replicas.clone();
    pull(&mut first, &replicas[1]);
    pull(&mut second, &replicas[0]);
    // A third process gets the diffs by author, which is not their causal order.
    let mut third = Replica::default();
    pull(&mut third, &first);
    assert!(first.1 == second.1 && first.1 == third.1, "the copies differ");
    kani::cover!(replicas.iter().all(|replica| replica.1 != first.1), "each replica lacks a write of the other");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn diffs_merge_in_any_order() {
    order_does_not_matter(by_timestamp);
}

#[cfg(all(test, not(kani)))]
#[test]
fn applying_diffs_in_arrival_order_diverges() {
    kani::stand_in::assert_refuted("the copies differ", || {
        order_does_not_matter(|replica, entry| {
            by_timestamp(replica, entry.clone());
            entry.diff.iter().for_each(|(address, value)| replica.1[*address as usize] = *value);
        })
    });
}
