//! Two-phase commit: p0 coordinates, and each participant votes as the user has set.

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf};
use std::time::Duration;
use synod::commit::{Decision, Indication, Request, Vote, two_phase::TwoPhase};
use synod::stateright::actor::Id;
use synod::system::Parameter;
use synod_models::Case;
use synod_models::commit::pictures;
use synod_models::run::Playground;

pub fn case() -> Case {
    let system = |[n]: [usize; 1]| {
        host::system(n + 1, |_| Database(TwoPhase::new(Duration::from_secs(1), Duration::from_millis(400)), n))
    };
    playground("a coordinator and its participants", [Parameter::new("participants", 3, 1..=8)], system, |p, state| {
        pictures::two_phase(p).badge(if state.durable.memory { "votes no" } else { "" })
    })
}

/// The algorithm, and the number of participants.
struct Database(TwoPhase, usize);

impl Application for Database {
    type Actor = TwoPhase;
    /// Whether the participant votes no.
    type Memory = bool;
    type Packet = ();

    const PLAYGROUND: Playground = Playground::new(
        60,
        &[
            ("commit", "starts a transaction at p0"),
            ("vote no", "sets the votes of a participant"),
            ("vote yes", "restores them"),
        ],
    );

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        match (words, context.id == Id::from(0)) {
            (["commit"], true) => {
                context.request(Request::Commit { number, participants: (1..=self.1).map(Id::from).collect() })
            }
            (["commit"], false) => return Err(Hint::Because("Choose p0, the coordinator.")),
            (["vote", "yes" | "no"], true) => return Err(Hint::Because("Choose a participant: p0 does not vote.")),
            (["vote", vote @ ("yes" | "no")], false) => {
                *context.memory() = *vote == "no";
                context.reply(number, "ok");
            }
            _ => return Err(Hint::Usage),
        }
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        match indication {
            Indication::Prepare { transaction } => {
                let vote = if *context.memory() { Vote::No } else { Vote::Yes };
                context.request(Request::Vote { transaction, vote });
            }
            Indication::Refused { number, .. } => context.reply(number, "refused"),
            Indication::Decided { transaction, decision } => {
                let outcome = if decision == Decision::Commit { "committed" } else { "aborted" };
                match transaction.coordinator == context.id {
                    true => context.reply(transaction.number, outcome),
                    false => context.notify(format!("{transaction:?} {outcome}")),
                }
                context.request(Request::Applied { transaction });
            }
        }
    }
}
