//! Paxos: one decision, with proposers that retry.

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf};
use std::time::Duration;
use synod::consensus::{Propose, paxos::Paxos, proposal_retry::ProposalRetry};
use synod::quorum::Majority;
use synod::stack::Stack;
use synod::system::Parameter;
use synod_models::Case;
use synod_models::consensus::pictures;
use synod_models::run::Playground;

pub fn case() -> Case {
    let system = |[n]: [usize; 1]| {
        let retry = || ProposalRetry::new(Duration::from_millis(80)..Duration::from_millis(160));
        host::system(n, |_| Proposer(Stack::new(retry(), Paxos::new(Majority::new(n))))).always("agreement").processes(
            |all| all.states().filter_map(|(_, it)| it.actor.below.decided.as_ref()).is_sorted_by(PartialEq::eq),
        )
    };
    playground("one decision; Start begins another", [Parameter::new("processes", 3, 1..=9)], system, |p, _| {
        pictures::paxos(p)
    })
}

struct Proposer(<Proposer as Application>::Actor);

impl Application for Proposer {
    type Actor = Stack<ProposalRetry<String>, Paxos<String, Majority>>;
    type Memory = Vec<u64>;
    type Packet = ();

    const PLAYGROUND: Playground = Playground::new(10, &[("propose red", "proposes a value")]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        let ["propose", value] = words else { return Err(Hint::Usage) };
        match context.actor().below.decided.clone() {
            Some(value) => context.reply(number, format!("decided {value}")),
            None => {
                context.memory().push(number);
                context.request(Propose(value.to_string()));
            }
        }
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        for number in std::mem::take(context.memory()) {
            context.reply(number, format!("decided {}", indication.0));
        }
    }
}
