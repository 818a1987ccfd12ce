//! Validates declarations of what properties read, on a sample of states.

use super::conditions::Conditions;
use super::refused::refuse;
use crate::system::Reads;

/// The number of remembered verdicts that are all evaluated once more …
const FIRST: u32 = 1000;
/// … before only one in so many is.
const ONE_IN: u32 = 1000;

/// The doubt in a declaration. There is none where the type of the property's argument enforces the declaration.
pub(super) struct Doubt {
    /// The name of the property; `None` where there is no doubt.
    doubted: Option<&'static str>,
    reads: Reads,
    /// The number of remembered verdicts.
    remembered: u32,
}

impl Doubt {
    /// Returns the doubt in the condition with this index.
    pub fn new(conditions: &Conditions, index: usize) -> Self {
        let name = conditions.names.get(index).copied();
        let doubted = name.filter(|_| conditions.merely_declared);
        Doubt { doubted, reads: conditions.reads[index], remembered: 0 }
    }

    /// Returns whether the next remembered verdict is to be evaluated once more.
    pub fn is_due(&self) -> bool {
        let next = self.remembered.wrapping_add(1);
        self.doubted.is_some() && (next <= FIRST || next.is_multiple_of(ONE_IN))
    }

    /// Counts a remembered verdict.
    pub fn pass(&mut self) {
        self.remembered = self.remembered.wrapping_add(1);
    }

    /// Counts a remembered verdict, and evaluates some of them once more in the current state. Refuses the declaration
    /// when the verdicts differ.
    pub fn test(&mut self, verdict: bool, evaluate: impl FnOnce() -> Result<bool, String>) {
        let is_due = self.is_due();
        self.pass();
        let Some(name) = self.doubted else { return };
        if is_due && evaluate().is_ok_and(|other| other != verdict) {
            let why = format!(
                "\"{name}\" reads more of a state than declared ({:?}): its result differs between two states that \
                 agree on that part; correct or remove the `reads` declaration",
                self.reads
            );
            refuse(why, "");
        }
    }
}
