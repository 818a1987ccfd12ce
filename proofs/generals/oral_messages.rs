//! Oral messages: at every depth of the recursion, the loyal generals outvote the traitors.

use crate::choices::any_within;
use std::time::Duration;
use synod::generals::oral_messages::{OralMessages, majority};

const GENERALS: usize = 10;
const ORDER: u8 = 1;

fn loyal_order_wins(is_allowed: fn(usize, usize) -> bool) {
    let (n, traitors) = (any_within("n", 2..=GENERALS), any_within("traitors", 1..=3));
    kani::assume(is_allowed(n, traitors));
    // The generals on a path do not vote on it.
    let (voters, mut orders) = (n - any_within("path", 1..=traitors), [ORDER; GENERALS]);
    for _ in 0..traitors {
        orders[any_within("traitor", 0..=voters - 1)] = if kani::any() { 0 } else { 2 };
    }
    assert!(majority(&orders[..voters]) == Some(&ORDER), "the traitors change a loyal general's order");
    kani::cover!(traitors == 3 && orders[0] != ORDER, "there are three traitors, and an order is false");
}

#[kani::proof]
#[kani::unwind(11)]
fn the_constructor_requires_enough_loyal_generals() {
    loyal_order_wins(|n, traitors| OralMessages::<u8>::new(n, traitors, Duration::ZERO).is_ok());
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    #[test]
    fn a_third_of_traitors_is_too_many() {
        assert_refuted("the traitors change a loyal general's order", || {
            loyal_order_wins(|n, traitors| n >= 3 * traitors)
        });
    }
}
