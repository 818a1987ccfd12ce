//! The error of this crate.

use std::fmt::{self, Display, Formatter};

/// The reason why a history, a value or a model's name is rejected. It is displayed as one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error(pub(crate) String);

impl Display for Error {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Error {}
