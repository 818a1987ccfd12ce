//! Builds the readable trace of an interned run.

use super::interned::Interned;
use super::source::{NumberedStep, Numbers, Source, Values};
use crate::system::{EnvelopeInWords, LocalInWords, Mark, ProcessInWords, StateIn, Trace, Words, trace};

/// Returns the trace of a run from the initial state.
pub(super) fn build(source: &dyn Source, values: &dyn Values, run: &[NumberedStep]) -> Trace {
    trace(source.rules(), &mut Interned::new(source), &Told(values), run)
}

/// Performs a run again, without any reduction, and returns its last state.
pub(super) fn last_state(source: &dyn Source, run: &[NumberedStep]) -> Numbers {
    let mut cells = Interned::new(source);
    let mut state = source.rules().initial(&mut cells);
    run.iter().for_each(|step| source.rules().perform(&mut cells, &mut state, step));
    state
}

struct Told<'s>(&'s dyn Values);

impl<'s> Words<Interned<'s>> for Told<'s> {
    fn process(&self, process: &u32) -> ProcessInWords {
        self.0.process(*process)
    }

    fn envelope(&self, envelope: &u32) -> EnvelopeInWords {
        self.0.envelope(*envelope)
    }

    fn local(&self, local: &u32) -> LocalInWords {
        self.0.local(*local)
    }

    fn seen(&self, cells: &Interned<'s>, reaction: &u32, which: usize) -> Vec<Mark> {
        self.0.seen(cells.seen(*reaction, which))
    }

    fn state(&self, state: &StateIn<Interned<'s>>) -> String {
        self.0.state(state)
    }

    fn in_order(&self, state: &StateIn<Interned<'s>>) -> Vec<u32> {
        self.0.in_order(state)
    }
}
