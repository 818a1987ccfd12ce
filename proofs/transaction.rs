//! Transactions: non-conflicting transactions commute, so a shard can let them hold their keys concurrently.

use crate::choices::any_within;
use synod::consistency::Object;
use synod::transaction::{Tables, Transaction};

type Small = Transaction<bool, u8>;

fn any_transaction(value: u8) -> Small {
    [false, true].into_iter().fold(Small::default(), |so_far, key| {
        let reading = match any_within("read", 0..=2) {
            0 => so_far,
            1 => so_far.read(key),
            _ => so_far.expect(key, None),
        };
        if kani::any() { reading.write(key, kani::any::<bool>().then_some(value)) } else { reading }
    })
}

fn both_orders_are_serial_alike(conflict: fn(&Small, &Small) -> bool) {
    let (one, other) = (any_transaction(1), any_transaction(2));
    kani::assume(!conflict(&one, &other));
    let [mut forwards, mut backwards] = [(); 2].map(|()| Tables([(true, 0)].into()));
    let (first, second) = (forwards.apply(&one), forwards.apply(&other));
    assert!(
        (second, first) == (backwards.apply(&other), backwards.apply(&one)) && forwards == backwards,
        "the order matters"
    );
    kani::cover!(!one.writes.is_empty() && !other.writes.is_empty(), "both transactions write");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn transactions_without_a_conflict_commute() {
    both_orders_are_serial_alike(Small::conflicts_with);
}

#[cfg(all(test, not(kani)))]
#[test]
fn checking_only_write_write_conflicts_is_not_enough() {
    kani::stand_in::assert_refuted("the order matters", || {
        both_orders_are_serial_alike(|one, other| one.writes.keys().any(|key| other.writes.contains_key(key)))
    });
}
