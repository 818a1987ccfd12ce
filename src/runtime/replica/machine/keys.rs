//! What a replica keeps in its [table](crate::service::idempotency) of idempotency keys.
//!
//! Which names the table has depends only on the log. An output is an attachment that no decision depends on, because
//! two programs of a rolling upgrade may encode it differently, or not at all. The size of the table may therefore
//! differ between replicas.

use crate::runtime::replica::values::encoding::Blob;
use crate::service::idempotency::{self, Table, Weight};
use serde::{Deserialize, Serialize};

pub(crate) type Keys = Table<Name, Option<Blob>>;

pub(crate) type Record = idempotency::Record<Option<Blob>>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Name {
    Key(Blob),
    /// The last output of a session. Only Synod 0.1.1 has written it.
    Session(u64),
}

impl Weight for Name {
    fn weight(&self) -> u64 {
        match self {
            Name::Key(key) => key.bytes().len() as u64,
            Name::Session(_) => 0,
        }
    }
}

impl Weight for Option<Blob> {
    fn weight(&self) -> u64 {
        self.as_ref().map_or(0, |output| output.bytes().len() as u64)
    }
}
