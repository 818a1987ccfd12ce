//! The text CRDT: a shared line of text.

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf};
use synod::broadcast::durable_causal::DurableCausal;
use synod::crdt::{
    Indication, Replica, Request, Splice,
    text::{Run, Text, Update},
};
use synod::stack::Stack;
use synod::system::Parameter;
use synod_models::Case;
use synod_models::crdt::pictures;
use synod_models::run::Playground;

pub fn case() -> Case {
    let system = |[n]: [usize; 1]| {
        host::system(n, |_| Editor(Stack::new(Replica::on_log(Text::default()), DurableCausal::new(n))))
    };
    playground("a text that every replica edits", [Parameter::new("replicas", 3, 2..=7)], system, |p, _| {
        pictures::text(p)
    })
}

struct Editor(<Editor as Application>::Actor);

impl Application for Editor {
    type Actor = Stack<Replica<Text>, DurableCausal<Update, Vec<Run>>>;
    type Memory = ();
    type Packet = ();

    const PLAYGROUND: Playground = Playground::new(
        40,
        &[
            ("append hello", "types at the end"),
            ("insert 0 oh", "types at an index"),
            ("delete 0 2", "deletes two characters at index 0"),
            ("read", "returns the text"),
        ],
    )
    .background(&["Ask"]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        let count =
            |word: &str| word.parse().map_err(|_| Hint::Because("An index or a length must be a whole number."));
        let edit = match words {
            ["append", _, ..] => Splice::insert(context.actor().layer.copy.value.len(), words[1..].join(" ")),
            ["insert", index, _, ..] => Splice::insert(count(index)?, words[2..].join(" ")),
            ["delete", index, length] => Splice::delete(count(index)?, count(length)?),
            ["read"] => {
                context.request(Request::Read { number });
                return Ok(());
            }
            _ => return Err(Hint::Usage),
        };
        context.request(Request::Edit { number, edit });
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        match indication {
            Indication::Edited(number) => context.reply(number, "ok"),
            Indication::Value(number, text) => context.reply(number, format!("“{text}”")),
            Indication::Refused(number, why) => context.reply(number, why),
            _ => {}
        }
    }
}
