//! What the systems in `models/link/stack` cannot see: misuse, names, needless work, and steps on a borrowed state.

use super::*;
use crate::crash_stop;
use crate::event::{Event, Module};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::hash::{BuildHasher, RandomState};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Action {
    Nothing,
    Add(i8),
    Save(i8),
    Indicate(usize),
    Request,
}

/// A named module that performs the action in each request or message.
struct Scripted(&'static str);

const MODULE: Scripted = Scripted("module");

impl Actor for Scripted {
    type Msg = Event<Action, (), Action>;
    type State = i8;
    type Storage = i8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<i8>, out: &mut Out<Self>) -> i8 {
        crash_stop::assume(self.0, out);
        0
    }

    fn on_msg(&self, id: Id, state: &mut Cow<i8>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        assert_eq!(id, Id::from(0));
        assert_eq!(from == id, matches!(event, Event::Request(_)));
        let (Event::Request(action) | Event::Wire(action)) = event else { return };
        match action {
            Action::Nothing => {}
            Action::Add(amount) => *state.to_mut() += amount,
            Action::Save(value) => out.save(value),
            Action::Indicate(to) => out.send(to.into(), Event::Indication(())),
            Action::Request => out.send(id, Event::Request(action)),
        }
    }

    fn name(&self) -> String {
        self.0.to_string()
    }
}

impl Instance for Scripted {
    fn is_at_rest(state: &i8) -> bool {
        *state == 0
    }
}

/// A layer that passes requests down, and asks for one more indication for each item of its backlog, or forever.
struct Relay(Option<usize>);

impl Layer for Relay {
    type Request = Action;
    type Indication = ();
    type RequestBelow = Action;
    type IndicationBelow = ();
    type State = Vec<u8>;
    type Storage = i8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: Option<&i8>, _: &mut Outputs<Self>) -> Vec<u8> {
        vec![0; self.0.unwrap_or(0)]
    }

    fn on_request(&self, _: Id, _: &mut Vec<u8>, action: Action, out: &mut Outputs<Self>) {
        out.request(action);
    }

    fn on_indication(&self, _: Id, backlog: &mut Vec<u8>, (): (), out: &mut Outputs<Self>) {
        if backlog.pop().is_some() || self.0.is_none() {
            out.request(Action::Indicate(0));
        }
    }
}

fn stack() -> Stack<Relay, Scripted> {
    Stack::new(Relay(None), MODULE)
}

fn start<A: Module>(actor: &A) -> A::State {
    actor.on_start(0.into(), &None, &mut Out::new())
}

fn receive<A: Module>(actor: &A, message: A::Wire) -> Out<A> {
    inner::handle(&mut start(actor), |state, out| actor.on_msg(0.into(), state, 1.into(), Event::Wire(message), out))
}

/// Asserts that the step is the same on a borrowed state, as in stateright, and on an owned one, as on a node.
/// Returns whether it has cloned the borrowed state, and whether it has saved.
fn request<A: Module>(actor: &A, state: &mut A::State, request: A::Request) -> (bool, bool) {
    let before = state.clone();
    let [borrowed, owned] = [Cow::Borrowed(&before), Cow::Owned(before.clone())].map(|mut state| {
        let mut out = Out::new();
        actor.on_msg(0.into(), &mut state, 0.into(), Event::Request(request.clone()), &mut out);
        (state, out.iter().any(|command| matches!(command, Command::Save(_))), out.len())
    });
    assert_eq!(borrowed, owned);
    *state = owned.0.into_owned();
    (matches!(borrowed.0, Cow::Owned(_)), borrowed.1)
}

#[track_caller]
fn assert_panics<T>(expected: &str, step: impl FnOnce() -> T) {
    let panic = catch_unwind(AssertUnwindSafe(|| drop(step()))).expect_err(expected);
    let message = panic.downcast_ref::<String>().unwrap();
    assert!(message.contains(expected), "{message}");
}

#[test]
fn a_stack_clones_only_a_state_that_changes() {
    let state = &mut start(&stack());
    let actions = [Action::Nothing, Action::Add(1), Action::Save(1), Action::Save(1)];
    let steps = actions.map(|action| request(&stack(), state, action));
    assert_eq!(steps, [(false, false), (true, false), (true, true), (false, true)]);
}

/// A module that turns each request into a message to itself, and that message into an indication.
struct Echo;

impl Actor for Echo {
    type Msg = Event<Action, (), ()>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}

    fn on_msg(&self, id: Id, _: &mut Cow<()>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        out.send(id, if let Event::Request(_) = event { Event::Wire(()) } else { Event::Indication(()) });
    }
}

#[test]
fn a_stack_handles_its_own_messages_unless_they_never_end() {
    let stack = Stack::new(Relay(Some(3 * crate::step::SELF_MESSAGES_MAX)), Echo);
    let state = &mut start(&stack);
    request(&stack, state, Action::Nothing);
    assert!(state.layer.is_empty());
    let endless = crate::step::Misuse::EndlessStep { process: 0.into() }.to_string();
    assert_panics(&endless, || receive(&Stack::new(Relay(None), Echo), ()));
}

#[test]
fn instances_clone_and_save_only_what_changes() {
    let many = Many::new(MODULE);
    let state = &mut start(&many);
    for (action, expected) in [
        (Action::Nothing, (false, false)),
        (Action::Add(1), (true, false)),
        (Action::Nothing, (false, false)),
        (Action::Add(1), (true, false)),
        (Action::Save(1), (true, true)),
        (Action::Save(1), (false, false)),
        (Action::Add(-2), (true, false)),
    ] {
        assert_eq!(request(&many, state, Keyed::new(0, action)), expected, "{action:?}");
    }
    assert_eq!((state.awake.len(), state.starts), (0, 1));

    let forgetting = many.forgetting();
    let state = &mut start(&forgetting);
    assert_eq!(
        [1, 1, 2].map(|floor| request(&forgetting, state, ToInstances::Forget(0, floor)).1),
        [true, false, true]
    );
}

#[test]
fn the_last_start_number_begins_a_saved_incarnation() {
    let many = Many::new(MODULE);
    let state = &mut start(&many);
    state.starts = u32::MAX;
    assert_eq!(request(&many, state, Keyed::new(0, Action::Add(1))), (true, true));
    assert_eq!((state.starts, state.stored.incarnation), (0, 2));
}

#[test]
fn instances_declare_crash_stop_before_the_first_one_starts() {
    assert_eq!(crash_stop::assumed_by(&Many::<u8, _>::new(MODULE), 0.into()).as_deref(), Some("module"));
}

#[test]
fn different_storage_has_different_hashes() {
    let stored = |incarnation, keys: &[u64]| Stored::<u64, ()> {
        incarnation,
        instances: keys.iter().map(|key| (*key, Arc::new(()))).collect(),
    };
    let hasher = RandomState::new();
    let original = hasher.hash_one((stored(1, &[1]), stored(1, &[])));
    for other in
        [(stored(2, &[1]), stored(1, &[])), (stored(1, &[2]), stored(1, &[])), (stored(1, &[]), stored(1, &[1]))]
    {
        assert_ne!(hasher.hash_one(other), original);
    }
}

#[test]
fn a_step_drains_any_backlog_but_does_not_run_forever() {
    let draining = Stack::new(Relay(Some(3 * EVENTS_MAX)), MODULE);
    let state = &mut start(&draining);
    request(&draining, state, Action::Indicate(0));
    assert!(state.layer.is_empty());
    assert_panics("exchanged 10000 events in one step", || receive(&stack(), Action::Indicate(0)));
}

#[test]
fn each_composition_refuses_misuse_by_its_parts() {
    let foreign = "process 0 addressed an indication to process 2";
    for (action, expected) in [(Action::Indicate(2), foreign), (Action::Request, "process 0 sent a request")] {
        assert_panics(expected, || receive(&stack(), action));
        assert_panics(expected, || receive(&Many::new(MODULE), Keyed::new(0, action)));
        assert_panics(expected, || receive(&Both::new(MODULE, MODULE), Either::Second(action)));
        assert_panics(expected, || {
            inner::pass_on(0.into(), receive(&MODULE, action), &mut Outputs::<Relay>::new(), |_, it| it, |()| ())
        });
    }
    for role in [Role::First(MODULE), Role::Second(MODULE)] {
        assert_panics("process 0 sent a request", || receive(&role, Action::Request));
    }
}

#[test]
fn a_role_refuses_the_inputs_of_the_other() {
    let (first, second, id) = (Role::<_, Scripted>::First(MODULE), Role::<Scripted, _>::Second(MODULE), Id::from(0));
    let (state, out) = (&mut Cow::<Either<i8, i8>>::Owned(start(&first)), &mut Out::new());
    assert_panics("process 0 has the first role, but got a request of the second", || {
        request(&first, state.to_mut(), Either::Second(Action::Nothing))
    });
    assert_panics("got a timeout of the second", || first.on_timeout(id, state, &Either::Second(()), out));
    assert_panics("got a random value of the second", || first.on_random(id, state, &Either::Second(()), out));
    assert_panics("second role, but got the storage of the first", || {
        second.on_start(id, &Some(Either::First(0)), out)
    });
}

#[test]
fn names_omit_unnamed_parts() {
    assert_eq!(stack().name(), "module");
    assert_eq!([MODULE, Scripted("")].map(|it| Many::<u8, _>::new(it).name()), ["module for each key", ""]);
}

#[test]
fn only_a_trace_omits_a_variant_and_only_if_the_types_differ() {
    let (different, same) = (Either::<u8, ()>::First(1), Either::<u8, u8>::First(1));
    assert_eq!(format!("{different:<?} {different:?} {different:<1?} {same:<?}"), "1 First(1) First(1) First(1)");
}
