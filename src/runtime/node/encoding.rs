//! The check of an application's keys and values, before they reach a node.

use super::Error;
use crate::runtime::codec;
use crate::runtime::codec::Encoding;
use crate::runtime::env::stack;
use serde::{Serialize, de::DeserializeOwned};
use std::any::type_name;

impl Encoding {
    /// Returns a key or a value as peers will decode it, or refuses it if a node could not store it. Messages and saves
    /// nest it further.
    pub(in crate::runtime) fn admit<T: Serialize + DeserializeOwned + Eq>(self, value: &T) -> Result<T, Error> {
        let refusal = |error| Error::Encoding(format!("cannot store a {}: {error}", type_name::<T>()));
        let bytes = stack::with_margin(|| self.encode(value)).map_err(refusal)?;
        let decoded: T = codec::decode(&self.embed(bytes)).map_err(refusal)?;
        // A key that differs in each copy would never be found again.
        if decoded != *value {
            let copy = self.decoded(&decoded).map_err(refusal)?;
            if copy != decoded {
                codec::check_stable(&decoded, &copy).map_err(refusal)?;
            }
        }
        Ok(decoded)
    }

    /// Returns a value as peers will decode it. It can differ, for example if the type stores a time in milliseconds.
    pub(in crate::runtime) fn decoded<T: Serialize + DeserializeOwned>(self, value: &T) -> Result<T, codec::Error> {
        codec::decode(&self.embed(self.encode(value)?))
    }
}
