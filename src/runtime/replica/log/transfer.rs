//! The messages that transfer a state machine to another replica.

use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tag::Tag;
use serde::{Deserialize, Serialize};

/// A message of a state transfer. The receiver of the state pulls one item after the other, and repeats lost requests.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Transfer {
    Fetch(Cursor),
    Item(Cursor, Item),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Cursor {
    /// Identifies the transfer; drawn at random.
    pub transfer: u64,
    /// The number of the item, from 0.
    pub item: u64,
}

impl Cursor {
    /// A request for this item ends the transfer. Earlier releases ignore it.
    pub const CANCEL: u64 = u64::MAX;
}

/// An item of a transfer, in protocol order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Item {
    /// A snapshot of version 0 begins, of the state after the command with this index.
    Begin(u64),
    Chunk(Blob),
    EndOfSnapshot,
    /// Commands that the sender has applied since. Without them, a transfer that outlasts the log would never suffice.
    Commands(Vec<Blob>),
    End,
    /// The sender does not know this transfer.
    Unknown,
    /// Like `Begin`, for a later version of the application's format. The commands that follow have it too.
    BeginVersion(u64, Tag),
    /// Like `BeginVersion`, in a cluster whose indices have jumped.
    BeginRenumbered(u64, Tag, Numbering),
}
