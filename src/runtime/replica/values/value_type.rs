//! The operations on an encoded command or snapshot part that need its type, for the code of a replica that is not
//! generic.

use super::encoding::Blob;
use crate::runtime::codec::{self, Encoding, Shape, Variant};
use crate::runtime::replica::error::MachineError;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;

type Fallible<T> = Result<T, MachineError>;

#[derive(Clone, Copy, Debug)]
#[expect(clippy::type_complexity, reason = "an alias for each signature would hide it")]
pub(crate) struct ValueType {
    /// Decodes a value, and encodes it again.
    pub recode: fn(&Blob, Encoding) -> Fallible<Blob>,
    /// See [`codec::new_variant`].
    pub new_variant: fn(&[u8], &BTreeSet<String>) -> Fallible<Option<Variant>>,
    /// See [`codec::without_new_fields`].
    pub without_new_fields: fn(&[u8], &Shape, &Shape) -> Fallible<Option<Vec<u8>>>,
}

impl ValueType {
    pub fn of<C: Serialize + DeserializeOwned>() -> Self {
        ValueType {
            recode: Blob::recode::<C>,
            new_variant: |command, added| Ok(codec::new_variant(&codec::decode::<C>(command)?, added)?),
            without_new_fields: |command, new, old| Ok(codec::without_new_fields::<C>(command, new, old)?),
        }
    }
}
