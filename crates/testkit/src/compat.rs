//! Former names, which keep released programs compiling.

use crate::replay::Outcome;

impl Outcome {
    /// The former name of [`Self::is_ok`].
    #[deprecated(note = "renamed to `is_ok`")]
    pub fn is_fine(&self) -> bool {
        self.is_ok()
    }

    /// The former name of [`Self::is_incomplete`].
    #[deprecated(note = "renamed to `is_incomplete`")]
    pub fn is_cut(&self) -> bool {
        self.is_incomplete()
    }
}
