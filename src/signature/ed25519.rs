//! Ed25519 signatures for nodes. Signing is deterministic, so handlers stay pure and recordings can be replayed.

use super::{Digest, Digests, Signatures, canonical};
use ring::digest::{SHA256, digest};
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};
use serde::Serialize;
use stateright::actor::Id;
use std::sync::Arc;

/// The secret key of one process, and the public keys of all.
///
/// Equal messages must serialize equally, except for the order within a map or a `HashSet`. Wrappers of that, such as
/// stateright's `HashableHashSet`, are covered too. A signature does not protect those orders.
///
/// ```
/// use synod::signature::{Ed25519, Signatures};
/// use synod::stateright::actor::Id;
///
/// let secrets = [[1; 32], [2; 32]]; // in earnest, each process draws its own at random
/// let public = secrets.each_ref().map(Ed25519::public_key);
/// let signature = Ed25519::new("prices", &secrets[0], public).sign(&"tea: 3");
/// let keys = Ed25519::new("prices", &secrets[1], public);
/// assert!(keys.verify(Id::from(0), &"tea: 3", &signature));
/// assert!(!keys.verify(Id::from(0), &"tea: 4", &signature));
/// assert!(!keys.verify(Id::from(1), &"tea: 3", &signature) && !keys.verify(Id::from(2), &"tea: 3", &signature));
/// assert!(!Ed25519::new("wages", &secrets[1], public).verify(Id::from(0), &"tea: 3", &signature));
/// ```
#[derive(Clone, Debug)]
pub struct Ed25519 {
    context: String,
    own: Arc<Ed25519KeyPair>,
    public: Vec<[u8; 32]>,
}

impl Ed25519 {
    /// Creates the keys of the process that owns `secret`. `public` holds the public keys of all processes, indexed by
    /// ID.
    ///
    /// `context` is signed with each message. Each register and each agreement instance must have its own, or a
    /// Byzantine process can replay a signature from one in another.
    ///
    /// # Panics
    ///
    /// Panics if `public` does not contain the public key of `secret`.
    pub fn new(context: &str, secret: &[u8; 32], public: impl Into<Vec<[u8; 32]>>) -> Self {
        let public = public.into();
        assert!(public.contains(&Self::public_key(secret)), "`public` must contain the public key of `secret`");
        Ed25519 { context: context.to_string(), own: Arc::new(pair(secret)), public }
    }

    /// Returns the public key that corresponds to `secret`.
    pub fn public_key(secret: &[u8; 32]) -> [u8; 32] {
        pair(secret).public_key().as_ref().try_into().expect("a public key has 32 bytes")
    }
}

fn pair(secret: &[u8; 32]) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(secret).expect("any 32 bytes are a secret key")
}

impl<M: Serialize> Signatures<M> for Ed25519 {
    type Signature = Vec<u8>;

    fn sign(&self, message: &M) -> Vec<u8> {
        self.own.sign(&canonical::encode(&(&self.context, message))).as_ref().to_vec()
    }

    fn verify(&self, signer: Id, message: &M, signature: &Vec<u8>) -> bool {
        let Some(key) = self.public.get(usize::from(signer)) else { return false };
        let key = UnparsedPublicKey::new(&ED25519, key);
        canonical::verify(&(&self.context, message), |bytes| key.verify(bytes, signature).is_ok())
    }
}

/// SHA-256 of the encoding that is signed.
impl Digests for Ed25519 {
    fn digest<T: Serialize>(&self, value: &T) -> Digest {
        <[u8; 32]>::try_from(digest(&SHA256, &canonical::encode(value)).as_ref()).expect("SHA-256 has 32 bytes").into()
    }
}
