//! HMAC-SHA-256 message authentication codes, for [authenticated links](super::authenticated) on nodes.

#![doc(alias = "MAC")]

use super::authenticated::Keys;
use crate::signature::canonical;
use ring::hmac::{HMAC_SHA256, Key, sign, verify};
use serde::Serialize;
use stateright::actor::Id;

/// The pairwise keys of one process: one for each process, including itself.
///
/// Equal messages must serialize to equal bytes, except for the order within a map or a `HashSet`. The exception
/// also covers its wrappers, such as stateright's `HashableHashSet`. A code does not protect those orders.
///
/// ```
/// use synod::link::hmac::SharedKeys;
/// use synod::link::authenticated::Keys;
/// use synod::stateright::actor::Id;
///
/// let secret = [7; 32]; // Only the dealer needs it.
/// let [ann, bob, eve] = [0, 1, 2].map(|process| SharedKeys::deal(&secret, Id::from(process), 3));
/// let code = ann.authenticate(Id::from(0), Id::from(1), &"hello");
/// assert!(bob.is_authentic(Id::from(0), Id::from(1), &"hello", &code));
/// assert!(!bob.is_authentic(Id::from(0), Id::from(1), &"good-bye", &code));
/// // Eve does not have the key that Ann and Bob share.
/// assert_ne!(eve.authenticate(Id::from(0), Id::from(1), &"hello"), code);
/// ```
#[derive(Clone, Debug)]
pub struct SharedKeys {
    me: Id,
    keys: Vec<Key>,
}

impl SharedKeys {
    /// Derives the keys of `process`, in a group of `processes` processes, from a master secret. Anyone who has the
    /// secret can derive all keys.
    pub fn deal(secret: &[u8; 32], process: Id, processes: usize) -> Self {
        let dealer = Key::new(HMAC_SHA256, secret);
        let key = |peer: Id| {
            let pair = [process.min(peer), process.max(peer)].map(|id| (usize::from(id) as u64).to_le_bytes());
            Key::new(HMAC_SHA256, sign(&dealer, pair.as_flattened()).as_ref())
        };
        SharedKeys { me: process, keys: crate::event::processes(processes).map(key).collect() }
    }

    /// Returns the key that this process shares with its peer, which is either `from` or `to`.
    fn key(&self, from: Id, to: Id) -> Option<&Key> {
        self.keys.get(usize::from(if from == self.me { to } else { from }))
    }
}

/// Returns the authenticated data. It includes sender and recipient, so a message cannot be reflected or redirected.
fn content<M: Serialize>(from: Id, to: Id, message: &M) -> impl Serialize {
    (usize::from(from), usize::from(to), message)
}

impl<M: Serialize> Keys<M> for SharedKeys {
    type Code = [u8; 32];

    /// # Panics
    ///
    /// Panics if `to` is not a member of the group.
    fn authenticate(&self, from: Id, to: Id, message: &M) -> [u8; 32] {
        let key = self.key(from, to).expect("the receiver must be a member of the group that the keys were dealt for");
        let code = sign(key, &canonical::encode(&content(from, to, message)));
        code.as_ref().try_into().expect("a code of SHA-256 has 32 bytes")
    }

    fn is_authentic(&self, from: Id, to: Id, message: &M, code: &[u8; 32]) -> bool {
        let Some(key) = self.key(from, to) else { return false };
        canonical::verify(&content(from, to, message), |bytes| verify(key, bytes, code).is_ok())
    }
}
