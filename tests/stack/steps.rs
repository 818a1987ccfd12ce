//! What happens in one step of a stack, and in which order.

use super::toy_layer::ToyLayer;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use synod::broadcast::eager::Eager;
use synod::event::Event;
use synod::link::perfect::PerfectLinks;
use synod::stack::{Stack, linked};
use synod::step::{Effects, Input, react, start};
use synod_tests::Toy;

type Toys = Stack<ToyLayer, Toy>;

fn me() -> Id {
    Id::from(0)
}

/// Starts the stack and makes `requests`. Returns the states of layer and toy, and the effects of the last step.
fn run(stack: &Toys, requests: &[u8]) -> (Vec<u8>, Vec<u8>, Effects<Toys>) {
    let (mut state, mut effects) = start(stack, me(), 2, &None).expect("nothing to refuse");
    for request in requests {
        let (next, then) = react(stack, me(), 2, &state, Input::Request(*request)).expect("nothing to refuse");
        state = next.unwrap_or(state);
        effects = then;
    }
    (state.layer, state.below, effects)
}

/// A toy that records each request and indicates ten times its value.
fn answering() -> Toy {
    Toy::new().on_request(|it, request| {
        it.state.push(request);
        it.indicate(10 * request);
    })
}

#[test]
fn a_request_and_its_answer_pass_through_in_one_step() {
    let (layer, below, effects) = run(&Stack::new(ToyLayer::transparent(), answering()), &[1]);
    assert_eq!((layer, below), (vec![], vec![1]));
    assert_eq!(effects.indications, [10]);
    assert!(effects.sent.is_empty() && effects.saved.is_none());
}

/// The layer makes two requests. Both are handled after its handler returns, and before either response.
#[test]
fn events_between_parts_are_handled_in_fifo_order() {
    let layer = ToyLayer::new()
        .on_request(|it, request| {
            it.out.request(request);
            it.out.request(request + 1);
            it.state.push(request);
        })
        .on_indication(|it, indication| {
            it.state.push(indication);
            if indication == 10 {
                it.out.request(3);
            }
        });
    let (layer, below, effects) = run(&Stack::new(layer, answering()), &[1]);
    assert_eq!(layer, [1, 10, 20, 30]);
    assert_eq!(below, [1, 2, 3]);
    assert!(effects.indications.is_empty());
}

#[test]
fn the_layer_starts_before_it_gets_the_start_indications_of_its_module() {
    let layer = ToyLayer::new()
        .on_start(|it, _| {
            it.state.push(1);
            it.out.request(5);
        })
        .on_indication(|it, indication| it.state.push(indication));
    let below = answering().on_start(|it, _| it.indicate(2));
    let (layer, below, _) = run(&Stack::new(layer, below), &[]);
    assert_eq!((layer, below), (vec![1, 2, 50], vec![5]));
}

#[test]
fn a_message_of_the_module_to_itself_is_handled_in_the_same_step() {
    let below = Toy::new()
        .on_request(|it, request| it.send(0, request))
        .on_message(|it, from, message| it.indicate(10 * message + u8::try_from(from).expect("a small id")));
    let (_, _, effects) = run(&Stack::new(ToyLayer::transparent(), below), &[4]);
    assert_eq!(effects.indications, [40]);
    assert!(effects.sent.is_empty());
}

/// A handler that restores the previous state is reported as making no change.
#[test]
fn a_layer_that_changes_nothing_leaves_the_state_alone() {
    let layer = ToyLayer::new().on_request(|it, _| {
        it.state.push(1);
        it.state.pop();
    });
    let stack = Stack::new(layer, Toy::new());
    let (state, _) = start(&stack, me(), 1, &None).expect("nothing to refuse");
    let (next, effects) = react(&stack, me(), 1, &state, Input::Request(1)).expect("nothing to refuse");
    assert!(next.is_none() && effects.is_empty());
}

/// The save comes first, so a driver that executes commands in order persists before it sends.
#[test]
fn the_save_command_precedes_the_send_commands() {
    let layer = ToyLayer::new().on_request(|it, request| {
        it.out.request(request);
        it.out.indicate(request);
    });
    let below = Toy::new().on_request(|it, request| {
        it.send(1, request);
        it.save(&[request]);
    });
    let stack = Stack::new(layer, below);
    let mut out = Out::new();
    let state = stack.on_start(me(), &None, &mut out);
    stack.on_msg(me(), &mut Cow::Borrowed(&state), me(), Event::Request(3), &mut out);
    let commands: Vec<_> = out.iter().map(|command| format!("{command:?}")).collect();
    let kinds: Vec<_> = commands.iter().map(|command| command.split('(').next()).collect();
    assert_eq!(kinds, [Some("Save"), Some("Send"), Some("Send")], "{commands:?}");
}

#[test]
fn a_stack_is_named_after_its_parts() {
    assert_eq!(Stack::new(ToyLayer::new(), Toy::new()).name(), "A toy");
    assert_eq!(linked(Eager::<u8>::new(2), PerfectLinks::new()).name(), "Eager reliable broadcast over Perfect links");
}
