//! `AnySystem::steps` finds the run of a trace again, for the Explorer and for exports, whatever `Debug` prints.

use serde::{Deserialize, Serialize};
use stateright::Model;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::HashSet;
use std::fmt::{self, Debug, Formatter};
use synod::check::check;
use synod::event::Event;
use synod::system::{AnySystem, Script, System};

/// Prints a set in a random order, instead of its number.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Secret(u8);

impl Debug for Secret {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        HashSet::from([1, 2, 3, 4]).fmt(f)
    }
}

/// Chooses one of three secrets on request.
#[derive(Clone)]
struct Chooser;

impl Actor for Chooser {
    type Msg = Event<(), (), ()>;
    type State = Secret;
    type Timer = ();
    type Random = Secret;
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Secret {
        Secret(0)
    }

    fn on_msg(&self, _: Id, _: &mut Cow<'_, Secret>, _: Id, _: Self::Msg, out: &mut Out<Self>) {
        out.choose_random("secret", vec![Secret(1), Secret(2), Secret(3)]);
    }

    fn on_random(&self, _: Id, state: &mut Cow<'_, Secret>, secret: &Secret, _: &mut Out<Self>) {
        *state.to_mut() = secret.clone();
    }
}

fn avoiding(system: System<Chooser>, name: &'static str, secret: u8) -> System<Chooser> {
    system.always(name).processes(move |all| all.states().all(|(_, state)| state.0 != secret))
}

fn chooser() -> System<Chooser> {
    System::new([Chooser]).script(0, Script::at_any_time([()]))
}

#[test]
fn the_recovered_run_ends_in_the_violation() {
    for secret in 1..=3 {
        let system = AnySystem::from(avoiding(chooser(), "avoided", secret));
        let report = check(&system).violates("avoided", 2);
        let steps = system.steps(report.property("avoided").trace.as_ref().unwrap()).unwrap();
        let initial = system.init_states().remove(0);
        let last = steps.into_iter().fold(initial, |state, step| system.next_state(&state, step).unwrap());
        assert!(!(Model::properties(&system)[0].condition)(&system, &last), "{secret}");
    }
}

#[test]
fn no_run_is_recovered_if_the_text_fits_different_violations() {
    let system = AnySystem::from(avoiding(avoiding(chooser(), "one", 1), "two", 2));
    let report = check(&system).violates("two", 2);
    assert!(system.steps(report.property("two").trace.as_ref().unwrap()).is_none());
}
