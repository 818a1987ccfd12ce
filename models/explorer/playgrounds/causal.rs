//! Causal broadcast: a chat.

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf};
use synod::broadcast::{
    Broadcast,
    causal::{Causal, Clocked},
    eager::Eager,
};
use synod::stack::Stack;
use synod::system::Faults;
use synod::system::Parameter;
use synod_models::Case;
use synod_models::broadcast::pictures;
use synod_models::run::Playground;

pub fn case() -> Case {
    let system = |[n]: [usize; 1]| {
        host::system(n, |_| Chat(Stack::new(Causal::new(), Eager::new(n)))).crash_recovery(Faults::none())
    };
    playground("a chat on reliable links", [Parameter::new("processes", 3, 2..=7)], system, |p, _| pictures::causal(p))
}

struct Chat(<Chat as Application>::Actor);

impl Application for Chat {
    type Actor = Stack<Causal<String>, Eager<Clocked<String>>>;
    type Memory = ();
    type Packet = ();

    const PLAYGROUND: Playground = Playground::new(10, &[("send hello", "broadcasts a text")]).reliable_links();

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        let ["send" | "broadcast", _, ..] = words else { return Err(Hint::Usage) };
        context.request(Broadcast(words[1..].join(" ")));
        context.reply(number, "sent");
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        context.notify(format!("“{}” from p{}", indication.payload, usize::from(indication.sender)));
    }
}
