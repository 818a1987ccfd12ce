//! Symmetry reduction of any model. The differential tests compare its verdicts and traces with a plain search.

use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::{Expectation, Representative};
use std::borrow::Cow;
use synod::check::{Symmetric, check, check_model};

/// Greets both peers, and counts their greetings.
struct Greeter;

impl Actor for Greeter {
    type Msg = ();
    type State = u8;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        out.broadcast(&stateright::actor::model_peers(id.into(), 3), &());
        0
    }

    fn on_msg(&self, _: Id, count: &mut Cow<'_, u8>, _: Id, (): (), _: &mut Out<Self>) {
        *count.to_mut() += 1;
    }
}

fn greeters() -> ActorModel<Greeter> {
    ActorModel::new((), ()).actors([Greeter, Greeter, Greeter]).init_network(Network::new_unordered_nonduplicating([]))
}

#[test]
fn the_representative_of_stateright_reduces_an_actor_model() {
    let model = greeters().property(Expectation::Sometimes, "done", |_, state| state.network.len() == 0);
    check_model(&model).unique_states(64).verified();
    let report = check(&Symmetric::new(model)).verified();
    // Three unlabeled vertices have 16 directed graphs. stateright sorts only the actors, so it keeps some twice.
    assert!((16..32).contains(&report.unique), "{report}");
    assert_eq!(report.property("done").steps, Some(6));
    assert!(report.assumptions.iter().any(|line| line.contains("representative")));
}

#[test]
fn a_property_that_names_a_process_is_refused() {
    // The representative sorts the counts, so its first process never has the most.
    let model = greeters().property(Expectation::Always, "first", |_, it| it.actor_states[0] <= it.actor_states[2]);
    let refused = check(&Symmetric::new(model)).try_run().unwrap_err();
    assert!(refused.why.starts_with("the symmetry is false: \"first\""), "{refused}");
}

#[test]
fn a_violation_that_only_a_false_representative_has_is_refused() {
    let model = greeters().property(Expectation::Always, "at most two", |_, state| *state.actor_states[2] <= 2);
    let doubling = Symmetric::by(model, |state| {
        let mut wrong = state.representative();
        wrong.actor_states[2] = (*wrong.actor_states[2] * 2).into();
        wrong
    });
    assert!(check(&doubling).try_run().unwrap_err().why.starts_with("the symmetry is false"));
}

#[test]
fn eventually_is_refused_with_advice_that_works() {
    let model = || {
        greeters()
            .property(Expectation::Always, "at most two", |_, state| state.actor_states.iter().all(|it| **it <= 2))
            .property(Expectation::Eventually, "done", |_, state| state.network.len() == 0)
    };
    assert!(check(&Symmetric::new(model())).try_run().unwrap_err().why.contains("select the others with `only`"));
    check(&Symmetric::new(model())).only(["at most two"]).verified();
    check_model(&model()).only(["done"]).verified();
}
