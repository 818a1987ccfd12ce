//! Properties that a complete search never put to the test.

use super::report::{PropertyReport, Verdict};
use crate::system::Kind;
use std::fmt;

/// The reason why a property is vacuous: no explored state puts it to the test. See [`PropertyReport::vacuity`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Vacuity {
    /// No state satisfies the premise of a [`leads_to`](crate::system::System::leads_to) property, or of an `always`
    /// property with [`given`](crate::system::PropertyBuilder::given).
    Premise,
    /// No state is quiescent, so a [`finally`](crate::system::System::finally) property applies nowhere.
    Quiescence,
}

impl Vacuity {
    /// Returns "premise" or "quiescence".
    pub fn name(self) -> &'static str {
        match self {
            Vacuity::Premise => "premise",
            Vacuity::Quiescence => "quiescence",
        }
    }
}

impl fmt::Display for Vacuity {
    /// Writes the verdict with its reason: "vacuous, because …".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Vacuity::Premise => "vacuous, because its premise never holds",
            Vacuity::Quiescence => "vacuous, because no state is quiescent",
        })
    }
}

impl PropertyReport {
    /// Returns why the property is vacuous, if it is.
    ///
    /// A vacuous property fails the check: its verdict is [`Verdict::Violated`], and it has no counterexample. Only a
    /// search that explored every state within the system's state constraints reports vacuity.
    pub fn vacuity(&self) -> Option<Vacuity> {
        match (self.verdict, self.steps, self.kind) {
            (Verdict::Violated, None, Kind::Always | Kind::LeadsTo) => Some(Vacuity::Premise),
            (Verdict::Violated, None, Kind::Finally) => Some(Vacuity::Quiescence),
            _ => None,
        }
    }
}
