//! What a replica keeps in its [table](crate::service::idempotency) of idempotency keys.
//!
//! Which names the table has depends only on the log. An output is an attachment that no decision depends on, because
//! two programs of a rolling upgrade may encode it differently, or not at all. The size of the table may therefore
//! differ between replicas.

use crate::runtime::replica::values::encoding::Blob;
use crate::service::idempotency::{self, Packed, Table};
use serde::{Deserialize, Serialize};

pub(crate) type Keys = Table<Name, Option<Blob>>;

pub(crate) type Record = idempotency::Record<Option<Blob>>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Name {
    Key(Blob),
    /// The last output of a session. Only Synod 0.1.1 has written it.
    Session(u64),
}

/// The first byte of a packed name. Keys come first, as they do in Synod 0.1.1, which must remove the same records.
const KEY: u8 = 0;
const SESSION: u8 = 1;

impl Packed for Name {
    fn pack(&self) -> Vec<u8> {
        match self {
            Name::Key(key) => [&[KEY], key.bytes()].concat(),
            Name::Session(session) => [&[SESSION][..], &session.to_be_bytes()].concat(),
        }
    }

    fn unpack(bytes: &[u8]) -> Self {
        match bytes[0] {
            KEY => Name::Key(bytes[1..].into()),
            _ => Name::Session(u64::from_be_bytes(bytes[1..].try_into().expect("it was packed"))),
        }
    }
}

/// The first byte tells an empty output from none.
impl Packed for Option<Blob> {
    fn pack(&self) -> Vec<u8> {
        self.as_ref().map_or_default(|output| [&[0], output.bytes()].concat())
    }

    fn unpack(bytes: &[u8]) -> Self {
        bytes.get(1..).map(Blob::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packing_keeps_the_values_and_the_order_of_names() {
        let keys = [&[][..], &[0], &[0, 0], &[1], &[255; 9]].map(|key| Name::Key(key.into()));
        let names = [&keys[..], &[0, 1, 256, u64::MAX].map(Name::Session)].concat();
        assert!(names.is_sorted() && names.is_sorted_by(|first, second| first.pack() < second.pack()));
        assert!(names.iter().all(|name| Name::unpack(&name.pack()) == *name));
        for output in [None, Some(Blob::from(&[][..])), Some(Blob::from(&[0, 1][..]))] {
            assert_eq!(Option::unpack(&output.pack()), output);
        }
    }
}
