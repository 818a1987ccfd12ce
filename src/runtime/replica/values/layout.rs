//! Says what a file or a transfer may contain.

use super::tag::Tag;
use crate::runtime::Encoding;

/// The layout of a stream of snapshot parts and commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Layout {
    /// The encoding in which the application's snapshots are written.
    pub values: Encoding,
    /// Whether the stream may have [envelopes](super::envelope), and parts of the runtime's own state.
    pub is_extended: bool,
}

impl Layout {
    pub const fn plain(values: Encoding) -> Self {
        Layout { values, is_extended: false }
    }

    /// Returns the layout for a state with this replicated time, which is 0 until the first envelope.
    pub fn at(time: u64, values: Encoding) -> Self {
        Layout { values, is_extended: time > 0 }
    }

    /// Returns the encoding of the stream. Only one of CBOR has bytes to spare for the runtime's data, so an extended
    /// stream [embeds](Encoding::embed) postcard.
    pub fn stream(self) -> Encoding {
        if self.is_extended { Encoding::Cbor } else { self.values }
    }

    pub fn tag(self, version: u32) -> Tag {
        Tag::new(version, self.stream())
    }
}
