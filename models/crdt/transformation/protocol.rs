//! The refinement mapping to `tla/crdt/Transformation.tla`.
//!
//! Process 0 is the sequencer, and makes no edits.

use super::editing;
use synod::broadcast::sequencer::Message;
use synod::crdt::transformation::{Operation, Transformed, Update};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

pub(super) fn suite() -> Suite {
    let letters = tuple(["ab", "xy", "z"].map(|word| set(word.chars().map(letter))));
    let three = conformance(&["", "a-b", "xy-", "-z"]).constant("Edits", tuple([3, 3, 2].map(number)));
    Suite::new()
        .exhaustive(conformance(&["", "a-", "x"]).taking(6_298).besides("refused edits"))
        .sample(three.constant("Letters", letters))
}

fn conformance(words: &[&str]) -> Conformance {
    Conformance::new("Transformation", "MCTransformation", editing("B", 3, words), |view| {
        let editors = || view.processes.states().skip(1);
        let each = |value: &dyn Fn(&Transformed) -> Value| tuple(editors().map(|(_, it)| value(&it.layer.copy.value)));
        let channel = |from, to| {
            tuple(view.messages.iter().filter(|it| (it.from, it.to) == (from, to)).map(|sent| match &sent.message {
                Message::Submitted(submitted) => update(submitted),
                Message::Numbered { message, .. } => tuple([process(message.sender), update(&message.payload)]),
            }))
        };
        variables([
            ("text", each(&|text| tuple(text.to_string().chars().map(letter)))),
            ("edits", tuple(editors().map(|(id, state)| number(state.layer.copy.version.get(id))))),
            ("delivered", tuple(editors().map(|(_, state)| number(state.below.received.next())))),
            ("pending", each(&|text| tuple(text.pending().map(update)))),
            ("unseen", each(&|text| tuple(editors().map(|(id, _)| tuple(text.unseen_by(id).map(update)))))),
            ("up", tuple(editors().map(|(id, _)| channel(id, 0.into())))),
            ("down", tuple(editors().map(|(id, _)| channel(0.into(), id)))),
        ])
    })
}

fn letter(letter: char) -> Value {
    string(&letter.to_string())
}

fn update(Update { after, operations }: &Update) -> Value {
    let kind = |name| ("type", string(name));
    let operation = match operations[0] {
        Operation::Insert(index, author, new) => {
            record([kind("insert"), ("index", number(index)), ("author", process(author)), ("letter", letter(new))])
        }
        Operation::Delete(index) => record([kind("delete"), ("index", number(index))]),
        Operation::Nothing => record([kind("nothing")]),
    };
    record([("after", number(*after)), ("operation", operation)])
}
