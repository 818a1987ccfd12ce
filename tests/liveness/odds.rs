//! Probabilistic properties that stay undecided, and why. `litmus/odds.rs` has the decided ones.

use super::judged;
use std::panic::{AssertUnwindSafe, catch_unwind};
use synod::check::{Limit, Undecided, Verdict, Walks, check};
use synod::system::{Probability, System};
use synod_tests::{Toy, is_in, processes};

/// Processes that toss a coin until heads, at most `most` times. The state is the number of tails, or 0 after heads.
fn tossing(processes: usize, most: u8) -> System<Toy> {
    let coin = || {
        let toss = |it: &mut synod_tests::Turn<'_>| it.out.choose_random("coin", vec![0, 1]);
        Toy::new().on_start(move |it, _| toss(it)).on_choice(move |it, tails| {
            let tosses = it.state.first().copied().unwrap_or(0) + 1;
            *it.state = vec![tosses * tails];
            if tails == 1 && tosses < most {
                toss(it);
            }
        })
    };
    System::new((0..processes).map(|_| coin()))
}

#[test]
fn a_probability_is_exact_or_undecided() {
    let report = judged(&tossing(1, 63).with_probability("only tails", (1, 1 << 63)).that(is_in(0, [63])));
    assert_eq!(report.property("only tails").probability, Some((1, 1 << 63).into()));
    let report = judged(&tossing(1, 70).with_probability("only tails", (1, 1 << 63)).that(is_in(0, [70])));
    let only_tails = report.property("only tails");
    assert_eq!((only_tails.verdict, only_tails.probability), (Verdict::Incomplete, None));
    assert_eq!(only_tails.undecided, Some(Undecided::Digits));
    assert!(report.to_string().contains("with probability 1/9223372036854775808 only tails: incomplete, because"));
}

#[test]
fn probabilistic_properties_refuse_state_reduction() {
    let claimed = || tossing(2, 1).with_probability("heads", (3, 4)).processes(|p| p.states().any(|(_, s)| *s == [0]));
    let normal = claimed().normalize("as it is", |_| {});
    for system in [claimed().interchangeable(0..2), normal] {
        let refused = check(&system).try_run().expect_err("it has classes of states");
        assert_eq!(
            refused.why,
            "probabilistic properties do not support state reduction: remove .interchangeable or .normalize"
        );
    }
    assert_eq!(judged(&claimed()).property("heads").probability, Some((3, 4).into()));
}

#[test]
fn an_incomplete_search_gives_no_probability() {
    let system = tossing(1, 3).with_probability("heads", (7, 8)).that(is_in(0, [0]));
    let shallow = check(&system).max_steps(2).run();
    let walked = check(&system).walk(Walks { seed: 1, count: 100, steps: 10 });
    assert_eq!((shallow.limit, walked.limit), (Some(Limit::Depth), Some(Limit::Walks)));
    for report in [shallow, walked] {
        let heads = report.property("heads");
        assert_eq!((heads.verdict, heads.probability), (Verdict::Incomplete, None));
    }
    assert_eq!(check(&system).verified().property("heads").probability, Some((7, 8).into()));
}

#[test]
fn a_probability_of_zero_is_refused() {
    let claim = || tossing(1, 1).with_probability("heads", Probability::ZERO).that(processes(|_| true));
    assert!(catch_unwind(AssertUnwindSafe(claim)).is_err());
}
