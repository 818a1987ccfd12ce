//! Cells stored as [`Digested`] values, for code that steps through a system. This code is compiled once.

use super::behaviour::{Behaviour, Untyped};
use super::digested::{Digested, Kept};
use super::recent::Recent;
use super::value::Value;
use crate::system::Mark;
use crate::system::format;
use crate::system::global::{Cells, Outlook, Standing};
use crate::system::local::{Cause, Outcome, Sort};
use crate::system::timing::Tick;
use crate::system::words::{EnvelopeInWords, LocalInWords, ProcessInWords, Words};
use std::sync::Arc;

/// The cells of a system, whatever its types.
#[derive(Clone, Copy)]
pub(super) struct AnyCells<'a> {
    pub system: &'a dyn Behaviour,
    pub lately: &'a Lately,
}

/// A cache of a system's recent results. In neighbouring states most processes are the same, with the same steps.
///
/// The engine has its own cache, which is not used here: stateright's checkers serve to test the engine.
pub(super) struct Lately {
    /// Interns equal values, so that they can be compared by address.
    values: Recent<Digested, Digested>,
    offers: Recent<(usize, Digested), Offers>,
    reactions: Recent<(usize, Digested, Cause<Digested, Digested>), Reaction>,
    histories: Recent<(Digested, Digested), Option<Digested>>,
}

type Offers = Arc<[(Digested, Sort)]>;
/// The observations of an outcome are left out where there are none.
type Reaction = Arc<[Outcome<Digested, Digested, Option<Digested>>]>;

impl Lately {
    pub fn new() -> Self {
        Lately { values: Recent::new(), offers: Recent::new(), reactions: Recent::new(), histories: Recent::new() }
    }

    fn share(&self, value: Value) -> Digested {
        self.values.answer(value.into(), Digested::clone)
    }
}

impl Cells for AnyCells<'_> {
    type Process = Digested;
    type Envelope = Digested;
    type History = Digested;
    type Local = Digested;
    type Offers = Offers;
    type Reaction = Reaction;

    fn unborn(&mut self) -> Digested {
        self.system.unborn().into()
    }

    fn first_history(&mut self) -> Digested {
        self.system.first_history().into()
    }

    fn standing(&mut self, process: &Digested) -> Standing {
        self.system.standing(&process.value)
    }

    fn ends(&mut self, envelope: &Digested) -> (usize, usize) {
        let (from, to) = self.system.ends(&envelope.value);
        (from.into(), to.into())
    }

    fn offers(&mut self, id: usize, process: &Digested) -> Offers {
        self.lately.offers.answer((id, process.clone()), |(id, process)| {
            let offers = self.system.offers(*id, &process.value).into_iter();
            offers.map(|(local, sort)| (self.lately.share(local), sort)).collect()
        })
    }

    fn offer(&self, offers: &Offers, place: usize) -> Option<(Digested, Sort)> {
        offers.get(place).cloned()
    }

    fn react(&mut self, id: usize, process: &Digested, cause: Cause<&Digested, &Digested>) -> Reaction {
        let question = (id, process.clone(), cause.map(|cause| (*cause).clone()));
        self.lately.reactions.answer(question, |(id, process, cause)| {
            let outcomes = self.system.react(*id, &process.value, cause.map(|cause| &cause.value));
            let nothing = self.system.nothing_seen();
            let digested = |outcome: Outcome<Value, Value, Value>| Outcome {
                process: if outcome.ignored { process.clone() } else { self.lately.share(outcome.process) },
                sent: outcome.sent.into_iter().map(|sent| self.lately.share(sent)).collect(),
                seen: (*outcome.seen != *nothing).then(|| self.lately.share(outcome.seen)),
                death: outcome.death,
                ignored: outcome.ignored,
            };
            outcomes.into_iter().map(digested).collect()
        })
    }

    fn outcome(&self, reaction: &Reaction, which: usize) -> Option<Outlook<Digested>> {
        let Outcome { process, death, ignored, .. } = reaction.get(which)?;
        Some(Outlook { process: process.clone(), death: *death, ignored: *ignored })
    }

    fn sent(&self, reaction: &Reaction, which: usize, place: usize) -> Option<Digested> {
        reaction[which].sent.get(place).cloned()
    }

    fn tick(&mut self, process: &Digested, tick: Tick) -> Digested {
        self.lately.share(self.system.tick(&process.value, tick))
    }

    fn observe(&mut self, history: &Digested, reaction: &Reaction, which: usize) -> Option<Digested> {
        let Some(seen) = &reaction[which].seen else { return Some(history.clone()) };
        self.lately.histories.answer((history.clone(), seen.clone()), |(history, seen)| {
            Some(self.lately.share(self.system.observe(&history.value, &seen.value)?))
        })
    }

    fn lies(&mut self, id: usize, history: &Digested) -> Arc<[Digested]> {
        self.system.lies(id, &history.value).into_iter().map(Digested::from).collect()
    }
}

impl<T> Cause<T, T> {
    /// Returns the same cause in another form.
    pub(crate) fn map<'a, U>(&'a self, to: impl FnOnce(&'a T) -> U) -> Cause<U, U> {
        match self {
            Cause::Start => Cause::Start,
            Cause::Message(envelope) => Cause::Message(to(envelope)),
            Cause::Local(local) => Cause::Local(to(local)),
            Cause::Crash(kind) => Cause::Crash(*kind),
            Cause::Corrupt => Cause::Corrupt,
        }
    }
}

impl Words<Self> for AnyCells<'_> {
    fn process(&self, process: &Digested) -> ProcessInWords {
        self.system.process_in_words(&process.value)
    }

    fn envelope(&self, envelope: &Digested) -> EnvelopeInWords {
        self.system.envelope_in_words(&envelope.value)
    }

    fn local(&self, local: &Digested) -> LocalInWords {
        self.system.local_in_words(&local.value)
    }

    fn seen(&self, _: &Self, reaction: &Reaction, which: usize) -> Vec<Mark> {
        reaction[which].seen.as_ref().map(|seen| self.system.seen_in_words(&seen.value)).unwrap_or_default()
    }

    fn state(&self, state: &Kept) -> String {
        in_words(self.system, &state.untyped())
    }

    fn in_order(&self, state: &Kept) -> Vec<Digested> {
        state.network.clone()
    }
}

/// Returns a state, in several lines.
pub(crate) fn in_words(system: &dyn Behaviour, state: &Untyped) -> String {
    let processes = state.processes.iter().map(|process| system.process_in_words(process)).collect();
    let message = |equal: &[Value]| (system.envelope_in_words(&equal[0]), equal.len());
    let messages = state.network.chunk_by(|one, other| one == other).map(message).collect();
    format::state(processes, messages, state.aged, &state.history, &state.spent)
}
