//! A step of a composed actor drains any backlog, and does not clone the state of its parts.

use super::toy_layer::ToyLayer;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::panic::{AssertUnwindSafe, catch_unwind};
use synod::by_hand::Process;
use synod::event::{Emit, Event};
use synod::link::fair_loss::FairLossLinks;
use synod::stack::{Both, Either, Instance, Keyed, Many, Stack, ToInstances, linked};
use synod::step::{Input, Misuse, react, start};
use synod_tests::Toy;

const BACKLOG: usize = 30_001;

#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Sum(u8);

impl Clone for Sum {
    fn clone(&self) -> Self {
        panic!("the state was cloned")
    }
}

/// Indicates the sum of its requests, and panics when the sum overflows.
struct Adder;

impl Actor for Adder {
    type Msg = Event<u8, u8, u8>;
    type State = Sum;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Sum {
        Sum::default()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Sum>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Request(more) = event {
            state.to_mut().0 = state.0.checked_add(more).expect("overflow");
            out.indicate(me, state.0);
        }
    }
}

impl Instance for Adder {}

#[test]
fn no_composition_clones_the_state_of_its_parts() {
    let stack = Stack::new(ToyLayer::transparent(), linked(Adder, FairLossLinks::new()));
    let mut process = Process::new(Both::new(stack, Many::new(Adder).forgetting()), 0, 1);
    for sum in [2, 4] {
        assert_eq!(process.request(Either::First(2)).indications, [Either::First(sum)]);
        let keyed = process.request(Either::Second(ToInstances::One('k', 2)));
        assert_eq!(keyed.indications, [Either::Second(Keyed::new('k', sum))]);
    }
}

#[test]
fn a_panic_of_a_part_reaches_the_caller() {
    let mut process = Process::new(Stack::new(ToyLayer::transparent(), Adder), 0, 1);
    process.request(200);
    let panic = catch_unwind(AssertUnwindSafe(|| process.request(200).indications)).unwrap_err();
    assert_eq!(panic.downcast_ref::<String>().unwrap(), "overflow");
}

#[test]
fn a_module_hands_its_layer_any_number_of_indications_at_the_start() {
    let replaying = Toy::new().on_start(|it, _| (0..BACKLOG).for_each(|_| it.indicate(1)));
    let (_, effects) = start(&Stack::new(ToyLayer::transparent(), replaying), Id::from(0), 1, &None).unwrap();
    assert_eq!(effects.indications.len(), BACKLOG);
}

#[test]
fn a_process_sends_itself_any_number_of_messages() {
    let toy = Toy::new()
        .on_request(|it, _| (0..BACKLOG).for_each(|_| it.send(0, 1)))
        .on_message(|it, _, message| it.indicate(message));
    assert_eq!(Process::new(toy, 0, 1).request(1).indications.len(), BACKLOG);
}

#[test]
fn an_endless_step_is_refused_even_if_its_state_or_its_queue_grows() {
    for copies in [1, 2] {
        let toy = Toy::new().on_request(|it, _| it.send(0, 1)).on_message(move |it, _, message| {
            it.state.push(message);
            (0..copies).for_each(|_| it.send(0, message));
        });
        let (state, _) = start(&toy, Id::from(0), 1, &None).unwrap();
        let outcome = react(&toy, Id::from(0), 1, &state, Input::Request(1));
        assert!(matches!(outcome, Err(Misuse::EndlessStep { .. })));
    }
}

#[test]
fn a_stack_handles_any_finite_number_of_messages_to_itself() {
    let sender = || Toy::new().on_request(|it, _| (0..BACKLOG).for_each(|_| it.send(0, 1)));
    let stacked = |toy| Process::new(Stack::new(ToyLayer::transparent(), toy), 0, 1).request(1).indications.len();
    assert_eq!(stacked(sender().on_message(|it, _, message| it.indicate(message))), BACKLOG);
    let endless = sender().on_message(|it, _, message| it.send(0, message));
    let panic = catch_unwind(AssertUnwindSafe(|| stacked(endless))).unwrap_err();
    assert!(panic.downcast_ref::<String>().unwrap().contains("messages to itself in one step"));
}
