//! The expensive questions about a state, which take several decodings. A healthy replica that serves asks none.

use super::{Digest, Encoding, Error, canonical, decode};
use crate::merkle;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::borrow::Borrow;

/// A small hash set has the same order in a copy every other time, so one copy proves little.
const MAX_COPIES: usize = 32;

/// A large state gets fewer copies, because commands wait meanwhile.
const COPIED_BYTES: usize = 64 << 20;

/// A state without its type.
pub(crate) trait Specimen {
    /// Returns a hash of the order in the collections [where it counts](super::order).
    #[cfg(feature = "simulation")]
    fn order(&self) -> Result<u64, Error>;

    /// Returns whether decoded copies of the state match its [`Digest`]. They do not if, for example, it writes a hash
    /// set as one string. Another digest on a peer then says nothing.
    fn is_reproducible(&self) -> bool;

    /// Returns a hash of the [canonical] encoding, in which the order of sequences counts. It takes no decoding.
    fn ordered_digest(&self) -> Result<u64, Error>;

    fn fingerprint(&self) -> Fingerprint;
}

/// The digests by which other processes can recognize a state. One is missing if decoded copies have another.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Fingerprint {
    /// See [`Specimen::ordered_digest`].
    pub ordered: Option<u64>,
    /// See [`Digest::content`].
    content: Option<u64>,
}

impl Fingerprint {
    /// Returns whether two states of one type are known to differ.
    pub fn contradicts(&self, other: &Self) -> bool {
        let differ = |own: Option<u64>, other: Option<u64>| own.zip(other).is_some_and(|(own, other)| own != other);
        differ(self.ordered, other.ordered) || differ(self.content, other.content)
    }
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
    #[cfg(feature = "simulation")]
    fn order(&self) -> Result<u64, Error> {
        use super::{de, input::Input, order, ser::Writer};
        use crate::runtime::env::stack::StackLimit;

        let marked = |value: &T| Ok(Writer::new(Vec::new(), None).for_reading().marking_collections().write(value)?.0);
        let recode = |bytes: &[u8]| marked(&(self.restore)(de::read(Input::new(bytes), StackLimit::for_reading())?.0));
        order::digest(&marked((*self.snapshot).borrow())?, &recode)
    }

    fn is_reproducible(&self) -> bool {
        self.reproducible(content_digest).is_some()
    }

    fn ordered_digest(&self) -> Result<u64, Error> {
        ordered_digest::<T>((*self.snapshot).borrow())
    }

    fn fingerprint(&self) -> Fingerprint {
        let ordered = self.reproducible(ordered_digest);
        let content = match ordered {
            // Copies with the same encoding have the same content.
            Some(_) => content_digest::<T>((*self.snapshot).borrow()).ok(),
            None => self.reproducible(content_digest),
        };
        Fingerprint { ordered, content }
    }
}

impl<T: Serialize + DeserializeOwned> Typed<'_, T> {
    /// Returns a digest of the state, unless a decoded copy has another.
    fn reproducible(&self, digest_of: fn(&T) -> Result<u64, Error>) -> Option<u64> {
        let snapshot: &T = (*self.snapshot).borrow();
        let digest = digest_of(snapshot).ok()?;
        let bytes = Encoding::Cbor.encode(snapshot).ok()?;
        let copies = (COPIED_BYTES / bytes.len()).clamp(2, MAX_COPIES);
        let digest_of_copy = || digest_of(&(self.restore)(decode(&bytes)?));
        (0..copies).all(|_| digest_of_copy().is_ok_and(|copy| copy == digest)).then_some(digest)
    }
}

fn content_digest<T: Serialize>(value: &T) -> Result<u64, Error> {
    Ok(Digest::of(value)?.content)
}

fn ordered_digest<T: Serialize>(value: &T) -> Result<u64, Error> {
    Ok(merkle::digest(&canonical(value)?))
}
