//! The check of an application's keys and values, before they reach a node.

use super::Error;
use crate::runtime::Encoding;
use crate::runtime::env::stack;
use serde::{Serialize, de::DeserializeOwned};
use std::any::type_name;

impl Encoding {
    /// Refuses a key or a value that a node could not store. Messages and saves nest it further.
    pub(in crate::runtime) fn admit<T: Serialize + DeserializeOwned>(self, value: &T) -> Result<(), Error> {
        let refusal = |error| Error::Encoding(format!("cannot store a {}: {error}", type_name::<T>()));
        stack::with_margin(|| self.encode(value)).map(drop).map_err(refusal)
    }
}
