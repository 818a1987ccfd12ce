//! Selects which parts of a recording a replay compares.

use crate::runtime::record::Saving;

/// Selects which outputs a replay compares with the recording, and how saved values were recorded.
pub struct Comparison<S> {
    pub(super) saving: Saving<S>,
    /// Whether the durations of timers are compared.
    pub(super) durations: bool,
    /// Whether the indications to the application are compared.
    pub(super) indications: bool,
}

impl<S> Comparison<S> {
    /// Ignores indications. Use this when the replaying program does not have the application's state machine.
    pub fn without_indications(self) -> Self {
        Comparison { indications: false, ..self }
    }

    /// Ignores timer durations, which depend on configuration that the replaying program may not know.
    pub fn without_durations(self) -> Self {
        Comparison { durations: false, ..self }
    }
}

impl<S> From<Saving<S>> for Comparison<S> {
    /// Compares everything that is recorded.
    fn from(saving: Saving<S>) -> Self {
        Comparison { saving, durations: true, indications: true }
    }
}

impl<S> Clone for Comparison<S> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<S> Copy for Comparison<S> {}
