//! CRDTs and operational transformation: the laws of `merge`, density of positions, and convergence of operations
//! applied in either order.

mod last_writer;

use crate::choices::any_within;
use synod::crdt::counter::{GCounter, PnCounter};
use synod::crdt::last_writer::LastWriter;
use synod::crdt::multi_value::MultiValue;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::text::{Position, Step, Text, between};
use synod::crdt::transformation::{Operation, transform};
use synod::crdt::{Dot, Mergeable, Put, Splice, Versioned};

fn merged<T: Mergeable>(one: &Versioned<T>, other: &Versioned<T>) -> Versioned<T> {
    let mut both = one.clone();
    both.merge(other);
    both
}

/// Checks three replicas after three edits. Before each edit, its author merges an arbitrary replica.
fn merge_is_a_join<T: Mergeable>(
    first: T,
    edit: fn(char) -> T::Edit,
    merge: fn(&Versioned<T>, &Versioned<T>) -> Versioned<T>,
) {
    let [mut applied, mut copies @ ..] = [(); 4].map(|()| Versioned::new(first.clone()));
    for letter in ['a', 'b', 'c'] {
        let author = any_within("author", 0..=2);
        copies[author] = merged(&copies[author], &copies[any_within("heard", 0..=2)]);
        if let Ok((update, _)) = copies[author].edit(author.into(), edit(letter)) {
            applied.apply(author.into(), update);
        }
    }
    let [a, b, c] = &copies;
    assert!(merge(a, a) == *a, "merge is not idempotent");
    assert!(merge(a, b) == merge(b, a), "merge is not commutative");
    assert!(merge(&merge(a, b), c) == merge(a, &merge(b, c)), "merge is not associative");
    assert!(merge(&merge(a, b), c) == applied, "states and updates give different values");
    kani::cover!(merge(a, b) != *a && merge(a, b) != *b, "two replicas have concurrent updates");
}

fn any_put(letter: char) -> Put<bool, char> {
    Put { key: kani::any(), value: kani::any::<bool>().then_some(letter) }
}

fn any_splice(letter: char) -> Splice {
    let index = any_within("index", 0..=1);
    if kani::any() { Splice::insert(index, letter) } else { Splice::delete(index, 1) }
}

#[cfg(not(kani))]
#[kani::enumerate]
fn maps_of_the_last_writer_merge() {
    merge_is_a_join(LastWriter::default(), any_put, merged);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn maps_of_several_values_merge() {
    merge_is_a_join(MultiValue::default(), any_put, merged);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn texts_merge() {
    merge_is_a_join(Text::from("BC"), any_splice, merged);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn grow_only_counters_merge() {
    merge_is_a_join(GCounter::default(), |_| [0, 1, u64::MAX][any_within("amount", 0..=2)], merged);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn positive_negative_counters_merge() {
    merge_is_a_join(PnCounter::default(), |_| [-1, 2, i64::MIN][any_within("amount", 0..=2)], merged);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn observed_remove_sets_merge() {
    merge_is_a_join(
        OrSet::<bool>::default(),
        |_| [Edit::Add, Edit::Remove][any_within("kind", 0..=1)](kani::any()),
        merged,
    );
}

const BASE: u64 = 4;

/// A path of up to three steps, or the end of the text.
fn any_neighbour() -> Option<Position> {
    let step = |least| match any_within("digit", least..=BASE as usize - 1) as u64 {
        0 => Step::default(),
        digit => Step { digit, dot: Dot { author: (2 * any_within("author", 0..=1)).into(), number: 1 }, offset: 0 },
    };
    let stem = any_within("steps", 0..=3).checked_sub(1)?;
    Some(Position { stem: (0..stem).map(|_| step(0)).collect(), last: step(1) })
}

fn there_is_room(between: fn(Option<&Position>, Option<&Position>, Dot, u64, u64) -> Position) {
    let (left, right) = (any_neighbour(), any_neighbour());
    kani::assume(right.is_none() || left < right);
    let new = between(
        left.as_ref(),
        right.as_ref(),
        Dot { author: 1.into(), number: 1 },
        BASE,
        any_within("stride", 1..=2) as u64,
    );
    assert!(
        left.is_none_or(|left| left < new) && right.is_none_or(|right| new.after(u64::MAX) < right),
        "it is not between"
    );
    assert!((1..BASE).contains(&new.last.digit), "it leaves no room for others");
    kani::cover!(!new.stem.is_empty(), "the new position needs more than one step");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn there_is_room_between_any_two_positions() {
    there_is_room(between);
}

fn both_orders_agree(transform: fn(Operation, Operation) -> Operation) {
    let [one, other] = [(0, 'x'), (1, 'y')].map(|(author, letter)| match any_within("kind", 0..=2) {
        0 => Operation::Insert(any_within("index", 0..=4), author.into(), letter),
        1 => Operation::Delete(any_within("index", 0..=3)),
        _ => Operation::Nothing,
    });
    let after = |first: Operation, second| {
        let mut text = vec!['a', 'b', 'c', 'd'];
        first.apply_to(&mut text);
        transform(second, first).apply_to(&mut text);
        text
    };
    assert!(after(one, other) == after(other, one), "the texts differ");
    kani::cover!(transform(one, other) != one, "an operation is transformed");
}

#[kani::proof]
#[kani::unwind(25)]
fn two_operations_agree_in_both_orders() {
    both_orders_agree(transform);
}

#[cfg(all(test, not(kani)))]
#[test]
fn each_law_rejects_a_mutant() {
    use kani::stand_in::assert_refuted;
    assert_refuted("states and updates give different values", || {
        merge_is_a_join(LastWriter::default(), any_put, |one, other| one.max(other).clone())
    });
    assert_refuted("it is not between", || {
        there_is_room(|left, _, dot, base, stride| between(left, None, dot, base, stride))
    });
    assert_refuted("the texts differ", || both_orders_agree(|operation, _| operation));
}
