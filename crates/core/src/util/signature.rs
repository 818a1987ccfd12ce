//! The interface of digital signatures, and ideal signatures for model checking.

use crate::event::Data;
use stateright::actor::Id;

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
/// a node. In a system, `System::restrict_byzantine` prevents Byzantine processes from forging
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
