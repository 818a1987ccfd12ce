//! Dotted version vectors: in any order of merging, exactly the writes that no other write has seen remain.

use crate::choices::{any_set, any_within};
use synod::crdt::Dot;
use synod::replication::dynamo::Versions;

type Merge = fn(&mut Versions<usize>, &Versions<usize>);

const WRITES: usize = 3;

/// Each write has one of two coordinators, and has read any set of earlier writes. Two replicas get any sets of writes,
/// in opposite orders, and then merge.
fn exactly_the_unseen_writes_remain(merge: Merge) {
    let (mut writes, mut seen, mut counters) = (Vec::<Versions<usize>>::new(), [0; WRITES], [0; 2]);
    for write in 0..WRITES {
        let (mut read, coordinator) = (Versions::default(), any_within("coordinator", 0..=1));
        for earlier in any_set("read", write).iter().map(usize::from) {
            merge(&mut read, &writes[earlier]);
            seen[write] |= 1 << earlier | seen[earlier];
        }
        counters[coordinator] += 1;
        let dot = Dot { author: coordinator.into(), number: counters[coordinator] };
        writes.push(Versions::put(read.clock().clone(), dot, write));
    }
    let sets = [(); 2].map(|()| any_set("received", WRITES));
    let (mut ours, mut theirs) = (Versions::default(), Versions::default());
    (0..WRITES).filter(|write| sets[0].contains((*write).into())).for_each(|write| merge(&mut ours, &writes[write]));
    (0..WRITES).rev().filter(|it| sets[1].contains((*it).into())).for_each(|write| merge(&mut theirs, &writes[write]));
    let (mut both, mut reversed) = (ours.clone(), theirs.clone());
    merge(&mut both, &theirs);
    merge(&mut reversed, &ours);

    let received = sets[0].union(sets[1]);
    let replaced = received.iter().fold(0, |all, write| all | seen[usize::from(write)]);
    let remaining = both.siblings().iter().fold(0, |all, (_, write)| all | 1 << write);
    assert!(remaining == received.bits() & !replaced, "other writes remain than those that were not seen");
    assert!(both == reversed, "the order of merging matters");
    assert!(ours.covers(&theirs) == (both == ours), "covering differs from merging without change");
    assert!(received.len() < WRITES || both.clock().runs().len() <= 2, "a complete clock has a gap");
    kani::cover!(replaced != 0 && both.siblings().len() == 2, "a write is replaced, and two siblings remain");
}

#[kani::proof]
#[kani::unwind(8)]
fn merging_keeps_exactly_the_unseen_writes() {
    exactly_the_unseen_writes_remain(Versions::merge);
}

#[cfg(all(test, not(kani)))]
#[test]
fn keeping_one_sibling_loses_a_write() {
    kani::stand_in::assert_refuted("other writes remain", || {
        exactly_the_unseen_writes_remain(|ours, theirs| {
            ours.merge(theirs);
            if let Some(&(dot, write)) = ours.siblings().last() {
                *ours = Versions::put(ours.clock().clone(), dot, write);
            }
        });
    });
}
