//! Former names, which keep released programs compiling.

use crate::broadcast::{Order, Sequence};

impl Order {
    /// The former name of [`Self::holds`].
    #[deprecated(note = "renamed to `holds`")]
    pub fn is_kept(&self) -> bool {
        self.holds()
    }
}

impl Sequence {
    /// The former name of [`Self::holds`].
    #[deprecated(note = "renamed to `holds`")]
    pub fn is_one(&self) -> bool {
        self.holds()
    }
}
