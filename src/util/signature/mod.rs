//! Digital signatures: any process can verify who signed a message, even if another process relayed it.
//!
//! Algorithms are generic over [`Signatures`]. Model checking uses [`Ideal`] signatures; nodes use `Ed25519`, which
//! requires the `tls` feature.
//!
//! Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.2.

use crate::event::Data;
use stateright::actor::Id;

#[cfg(feature = "nodes-tls")]
pub(crate) mod canonical;
#[cfg(feature = "nodes-tls")]
mod ed25519;

#[cfg(feature = "nodes-tls")]
pub use ed25519::Ed25519;

/// One process's keys for messages `M`: its own signing key, and the verification keys of all processes. Both methods
/// must be deterministic.
pub trait Signatures<M>: Send + Sync + 'static {
    /// A signature.
    type Signature: Data;

    /// Signs a message with this process's key.
    fn sign(&self, message: &M) -> Self::Signature;

    /// Returns `true` if `signature` is a valid signature of `message` by `signer`.
    fn verify(&self, signer: Id, message: &M, signature: &Self::Signature) -> bool;
}

/// Idealized signatures for model checking: a signature is the signer's ID and the message. They provide no security on
/// a node. In a system, [`System::quoting`](crate::system::System::quoting) prevents Byzantine processes from forging
/// them.
#[derive(Clone, Copy, Debug)]
pub struct Ideal(pub Id);

impl<M: Data> Signatures<M> for Ideal {
    type Signature = (Id, M);

    fn sign(&self, message: &M) -> (Id, M) {
        (self.0, message.clone())
    }

    fn verify(&self, signer: Id, message: &M, (by, signed): &(Id, M)) -> bool {
        *by == signer && signed == message
    }
}
