//! Digital signatures: a process signs a message, and everyone can verify that it did, whoever has passed the message on.
//!
//! An algorithm takes any [`Signatures`]. Systems are checked with [`Ideal`] ones; nodes have `Ed25519`, with the feature `tls`.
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

/// The keys of one process for messages `M`: its own to sign, and those of all to verify. Both must depend on their arguments alone.
pub trait Signatures<M>: Send + Sync + 'static {
    /// A signature.
    type Signature: Data;

    /// Signs a message in the name of this process.
    fn sign(&self, message: &M) -> Self::Signature;

    /// Returns whether `signer` has made this signature of this message.
    fn verify(&self, signer: Id, message: &M, signature: &Self::Signature) -> bool;
}

/// The keys of this process in a model: a signature is the signer and the message. It protects nothing on a node. In a system, liars are
/// kept from making those of others by [`System::quoting`](crate::system::System::quoting).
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
