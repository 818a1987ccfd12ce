//! A command of the application, as the log holds it.

use super::encoding::Blob;
use super::tag::Tag;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Tagged {
    pub bytes: Blob,
    pub tag: Tag,
    /// The client session, or 0.
    pub session: u64,
}

impl Tagged {
    pub fn plain(bytes: &Blob) -> Self {
        Tagged { bytes: bytes.clone(), tag: Tag::PLAIN, session: 0 }
    }

    /// Returns whether the bytes alone give this command.
    pub fn is_plain(&self) -> bool {
        self.tag == Tag::PLAIN && self.session == 0
    }
}
