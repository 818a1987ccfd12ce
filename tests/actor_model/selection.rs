//! `keep_going` and `only`, in both checkers. The differential tests compare their verdicts with a plain search.

use super::puppet::{NETWORKS, Puppet, Puppets, model};
use stateright::{Expectation, Model};
use synod::check::{Limit, Report, Verdict, check, check_model};

/// Sends itself ever larger numbers.
fn counter() -> Puppets {
    let counter = Puppet::sending(&[(0, 0)]).on_message(|it, me, number| it.send(me, number + 1));
    model([counter], NETWORKS[0](vec![]))
        .property(Expectation::Always, "early", |_, state| number(state) < 2)
        .property(Expectation::Always, "late", |_, state| number(state) < 5)
        .property(Expectation::Sometimes, "seven", |_, state| number(state) == 7)
}

fn number(state: &<Puppets as Model>::State) -> u8 {
    state.network.iter_deliverable().map(|envelope| *envelope.msg).sum()
}

fn steps(report: &Report) -> Vec<Option<usize>> {
    report.properties.iter().map(|property| property.steps).collect()
}

#[test]
fn keep_going_stops_when_every_property_is_decided() {
    let model = counter();
    for report in [check(&model).keep_going().run(), check_model(&model).keep_going().run()] {
        assert_eq!((steps(&report), report.unique), (vec![Some(2), Some(5), Some(7), None], 9));
        let text = report.to_string();
        assert!(text.find("early is violated by").unwrap() < text.find("late is violated by").unwrap());
    }
}

#[test]
fn a_limit_or_a_panic_leaves_the_other_properties_undecided() {
    let model = counter().property(Expectation::Always, "holds", |_, _| true);
    for report in [check(&model).keep_going().max_steps(9).run(), check_model(&model).keep_going().max_steps(9).run()] {
        assert_eq!((report.verdict, report.limit), (Verdict::Violated, Some(Limit::Depth)));
        assert_eq!(report.property("holds").verdict, Verdict::Incomplete);
    }
    let model = model.property(Expectation::Always, "fragile", |_, state| number(state) < 4 || panic!("broken"));
    for report in [check(&model).keep_going().run(), check_model(&model).keep_going().run()] {
        assert_eq!(steps(&report), [Some(2), None, None, None, None, Some(4)]);
        assert_eq!(report.property("holds").verdict, Verdict::Incomplete);
    }
}

#[test]
fn a_property_that_is_not_selected_is_neither_evaluated_nor_reported() {
    let model = counter().within_boundary(|(), state| number(state) < 9);
    let model = model.property(Expectation::Eventually, "fragile", |_, _| panic!("broken"));
    for report in [check(&model).only(["seven"]).verified(), check_model(&model).only(["seven"]).verified()] {
        assert_eq!(steps(&report), [Some(7), None]);
        assert!(report.assumptions.contains(&"only these properties are checked: seven, no panic".to_string()));
    }
}

#[test]
fn an_unknown_or_empty_selection_is_refused() {
    let model = counter();
    for (names, why) in [(&["lat"][..], "no property \"lat\": select one of \"early\", "), (&[], "selects no property")]
    {
        for result in [check(&model).only(names).try_run(), check_model(&model).only(names).try_run()] {
            assert!(result.unwrap_err().why.contains(why));
        }
    }
}
