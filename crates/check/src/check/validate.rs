//! Validates declarations of what properties read, on a sample of states.
//!
//! A complete validation would evaluate the property in every state, which is the work that a declaration saves. The
//! report therefore lists each declaration as an assumption.

use super::conditions::Conditions;
use super::refused::refuse;
use super::source::Numbers;
use crate::system::Reads;

/// The sample has the first cached verdicts up to this number, and after that one in [`ONE_IN`]. It also has the first
/// state with each value of a part that the property claims not to read.
const FIRST: u32 = 1000;
const ONE_IN: u32 = 1000;

/// Validates the declaration of one property, for one thread.
pub(super) struct Validator {
    name: &'static str,
    reads: Reads,
    /// The number of cached verdicts that were used.
    used: u32,
    /// The values that the sample has had, for each process, for the history and for the messages.
    processes: Vec<Sampled>,
    histories: Sampled,
    messages: Sampled,
}

/// A set of interned values.
#[derive(Clone, Default)]
struct Sampled(Vec<bool>);

impl Sampled {
    /// Adds a value, and returns whether it is new.
    fn insert(&mut self, value: u32) -> bool {
        if self.0.len() <= value as usize {
            self.0.resize(value as usize + 1, false);
        }
        !std::mem::replace(&mut self.0[value as usize], true)
    }
}

impl Validator {
    /// Returns `None` if the type of the condition's argument enforces its declaration.
    pub fn new(conditions: &Conditions, index: usize, processes: usize) -> Option<Self> {
        Some(Validator {
            name: conditions.names.get(index).filter(|_| conditions.merely_declared)?,
            reads: conditions.reads[index],
            used: 0,
            processes: vec![Sampled::default(); processes],
            histories: Sampled::default(),
            messages: Sampled::default(),
        })
    }

    /// Evaluates the property again if `state` is in the sample. Refuses the declaration if the result differs from the
    /// cached `verdict`.
    pub fn test(&mut self, state: &Numbers, verdict: bool, evaluate: impl FnOnce() -> Result<bool, String>) {
        self.used = self.used.wrapping_add(1);
        let is_sampled = self.has_new_value(state) || self.used <= FIRST || self.used.is_multiple_of(ONE_IN);
        if is_sampled && evaluate().is_ok_and(|other| other != verdict) {
            let why = format!(
                "\"{}\" reads more of a state than declared ({:?}): its result differs between two states that agree \
                 on that part; correct or remove the `reads` declaration",
                self.name, self.reads
            );
            refuse(why, "");
        }
    }

    fn has_new_value(&mut self, state: &Numbers) -> bool {
        let mut is_new = self.reads != Reads::History && self.histories.insert(state.history);
        if self.reads != Reads::Processes {
            self.processes.iter_mut().zip(&state.processes).for_each(|(seen, process)| is_new |= seen.insert(*process));
        }
        if self.reads != Reads::Messages {
            state.network.iter().for_each(|message| is_new |= self.messages.insert(*message));
        }
        is_new
    }
}
