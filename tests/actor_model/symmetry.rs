//! Symmetry reduction of any model. The differential tests compare its verdicts and traces with a plain search.

use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::{Expectation, Model, Property, Representative};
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
    assert!(!report.to_string().contains("representative"), "the symmetry is validated: {report}");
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

/// Clerks take a ticket and then the only counter, after the office has opened.
struct Office {
    /// The clerks first take this number of steps each, in any order.
    preparation: u8,
    /// Whether clerk 0 ignores that the counter is taken.
    has_bully: bool,
}

impl Office {
    fn inside(&self, clerks: &[u8; 4]) -> usize {
        clerks.iter().filter(|steps| **steps == self.preparation + 2).count()
    }

    fn sorted(self) -> Symmetric<Office> {
        Symmetric::by(self, |clerks| {
            let mut sorted = *clerks;
            sorted.sort_by(|one, other| other.cmp(one));
            sorted
        })
    }
}

impl Model for Office {
    type State = [u8; 4];
    type Action = usize;

    fn init_states(&self) -> Vec<[u8; 4]> {
        vec![[0; 4]]
    }

    fn actions(&self, clerks: &[u8; 4], actions: &mut Vec<usize>) {
        let is_open = clerks.iter().all(|steps| *steps >= self.preparation);
        let may_enter = |clerk| is_open && (self.inside(clerks) == 0 || self.has_bully && clerk == 0);
        let has_ticket = self.preparation + 1;
        actions.extend(
            (0..4).filter(|&clerk| clerks[clerk] < has_ticket || clerks[clerk] == has_ticket && may_enter(clerk)),
        );
    }

    fn next_state(&self, clerks: &[u8; 4], clerk: usize) -> Option<[u8; 4]> {
        let mut next = *clerks;
        next[clerk] += 1;
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("exclusion", |office: &Office, clerks| office.inside(clerks) <= 1)]
    }
}

#[test]
fn steps_that_contradict_the_symmetry_are_refused() {
    check_model(&Office { preparation: 0, has_bully: true }).violates("exclusion", 4);
    for preparation in [0, 10, 20] {
        let refused = check(&Office { preparation, has_bully: true }.sorted()).try_run().unwrap_err();
        let why = "the symmetry is false: the representatives miss a state that decides \"exclusion\"";
        assert!(refused.why.starts_with(why), "{refused}");
    }
}

#[test]
fn only_the_symmetry_of_a_large_model_is_an_assumption() {
    // Without symmetry, there are a few more than 12⁴ and 22⁴ states.
    for (preparation, is_assumed) in [(10, false), (20, true)] {
        let report = check(&Office { preparation, has_bully: false }.sorted()).verified();
        assert_eq!(report.to_string().contains("representative (validated on a sample"), is_assumed, "{report}");
    }
}
