//! ABD: one register that every process reads and writes.

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf};
use synod::quorum::Majority;
use synod::register::{Indication, Request, abd::Abd};
use synod::system::Parameter;
use synod_models::Case;
use synod_models::register::pictures;
use synod_models::run::Playground;

pub fn case() -> Case {
    let system = |[n]: [usize; 1]| host::system(n, |_| Client(Abd::many_writers(Majority::new(n))));
    playground("an atomic register on reliable links", [Parameter::new("processes", 3, 1..=9)], system, |p, _| {
        pictures::quorum(p)
    })
}

struct Client(Abd<String, Majority>);

impl Application for Client {
    type Actor = Abd<String, Majority>;
    type Memory = ();
    type Packet = ();

    const PLAYGROUND: Playground =
        Playground::new(10, &[("write 1", "writes the register"), ("read", "reads it")]).reliable_links();

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        context.request(match words {
            ["write", value] => Request::Write { number, value: value.to_string() },
            ["read"] => Request::Read { number },
            _ => return Err(Hint::Usage),
        });
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        match indication {
            Indication::Value { number, value } => context.reply(number, value.as_deref().unwrap_or("no value")),
            Indication::Written { number } => context.reply(number, "ok"),
            Indication::Refused { number, .. } => context.reply(number, "refused: another operation is pending"),
        }
    }
}
