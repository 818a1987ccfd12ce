//! The expensive questions about a state, which take several decodings. A healthy replica that serves asks none.

use super::input::Input;
use super::ser::Writer;
use super::{Digest, Encoding, Error, de, decode, order};
use crate::runtime::env::stack::StackLimit;
use serde::{Serialize, de::DeserializeOwned};
use std::borrow::Borrow;

/// A small hash set has the same order in a copy every other time, so one copy proves little.
const MAX_COPIES: usize = 32;

/// A large state gets fewer copies, because commands wait meanwhile.
const COPIED_BYTES: usize = 64 << 20;

/// A state without its type.
pub(crate) trait Specimen {
    /// Returns a hash of the order in the collections [where it counts](order). Only the simulation asks that.
    fn order(&self) -> Result<u64, Error>;

    /// Returns whether decoded copies of the state match its [`Digest`]. They do not if, for example, it writes a hash
    /// set as one string. Another digest on a peer then says nothing.
    fn is_reproducible(&self) -> bool;
}

/// `restore` takes a decoded snapshot, and returns the snapshot of a machine that has been restored from it.
pub(in crate::runtime) fn specimen<'s, T: Serialize + DeserializeOwned + 's>(
    snapshot: impl Borrow<T> + 's,
    restore: impl Fn(T) -> T + 's,
) -> Box<dyn Specimen + 's> {
    Box::new(Typed { snapshot: Box::new(snapshot), restore: Box::new(restore) })
}

struct Typed<'s, T> {
    snapshot: Box<dyn Borrow<T> + 's>,
    restore: Box<dyn Fn(T) -> T + 's>,
}

impl<T: Serialize + DeserializeOwned> Specimen for Typed<'_, T> {
    fn order(&self) -> Result<u64, Error> {
        let marked = |value: &T| Ok(Writer::new(Vec::new(), None).for_reading().marking_collections().write(value)?.0);
        let recode = |bytes: &[u8]| marked(&(self.restore)(de::read(Input::new(bytes), StackLimit::for_reading())?.0));
        order::digest(&marked((*self.snapshot).borrow())?, &recode)
    }

    fn is_reproducible(&self) -> bool {
        let snapshot: &T = (*self.snapshot).borrow();
        let (Ok(digest), Ok(bytes)) = (Digest::of(snapshot), Encoding::Cbor.encode(snapshot)) else { return false };
        let copy = || Digest::of(&(self.restore)(decode(&bytes)?));
        (0..(COPIED_BYTES / bytes.len()).clamp(2, MAX_COPIES)).all(|_| copy().is_ok_and(|copy| copy == digest))
    }
}
