//! The messages of PBFT, for commands `C`, outputs `O`, snapshot parts `P` and signatures `S`. Only tests that play a
//! Byzantine process need to construct them.

use super::Keys;
use crate::consensus::replicated_log::StateMachine;
use crate::signature::Digest;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

/// A message for the state machine `M`.
pub type MessageOf<M, S> =
    Message<<M as StateMachine>::Command, <M as StateMachine>::Output, <M as StateMachine>::Part, S>;

/// The requests of one sequence number. The empty batch is the paper's null request.
pub type Batch<C, S> = Vec<Signed<Request<C>, S>>;

/// Equal votes from a quorum, sorted by signer.
pub type Certificate<S> = Vec<Signed<Vote, S>>;

/// A message between processes.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<C, O, P, S> {
    /// A client's request, which a backup may relay.
    Request(Signed<Request<C>, S>),
    /// The primary's prepare, with its batch.
    PrePrepare(Signed<Vote, S>, Batch<C, S>),
    /// A prepare, commit or checkpoint.
    Vote(Signed<Vote, S>),
    /// The result of a request, with the replica's view.
    Reply(Signed<(u64, Reply<O>), S>),
    /// The signer has left all views before the given one.
    ViewChange(Signed<ViewChange<S>, S>),
    /// The primary starts a view with the view changes of a quorum.
    NewView(Signed<Vec<Signed<ViewChange<S>, S>>, S>),
    /// The sender has made no progress for a while.
    Status {
        /// Its view.
        view: u64,
        /// Whether that view has started.
        is_active: bool,
        /// The sequence number of its stable checkpoint.
        stable: u64,
        /// The sequence number up to which it needs no proofs.
        committed: u64,
    },
    /// Proves that a batch is committed, or that a checkpoint is stable.
    Proof(Certificate<S>),
    /// Requests the content with a digest, which belongs to a sequence number.
    Fetch(u64, Digest),
    /// The response to `Fetch`.
    Content(Content<C, O, P, S>),
}

impl<C: fmt::Debug, O: fmt::Debug, P: fmt::Debug, S: fmt::Debug> fmt::Debug for Message<C, O, P, S> {
    /// Names a vote after its phase, so that traces and diagrams show the paper's messages.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (name, fields): (_, &[&dyn fmt::Debug]) = match self {
            Message::Request(request) => ("Request", &[request]),
            Message::PrePrepare(vote, batch) => ("PrePrepare", &[vote, batch]),
            Message::Vote(vote) => match vote.value.phase {
                Phase::Prepare(_) => ("Prepare", &[vote]),
                Phase::Commit(_) => ("Commit", &[vote]),
                Phase::Checkpoint => ("Checkpoint", &[vote]),
            },
            Message::Reply(reply) => ("Reply", &[reply]),
            Message::ViewChange(change) => ("ViewChange", &[change]),
            Message::NewView(new_view) => ("NewView", &[new_view]),
            Message::Status { view, is_active, stable, committed } => {
                return write!(
                    f,
                    "Status {{ view: {view}, is_active: {is_active}, stable: {stable}, committed: {committed} }}"
                );
            }
            Message::Proof(certificate) => ("Proof", &[certificate]),
            Message::Fetch(sequence, digest) => ("Fetch", &[sequence, digest]),
            Message::Content(content) => ("Content", &[content]),
        };
        fields.iter().fold(&mut f.debug_tuple(name), |tuple, field| tuple.field(field)).finish()
    }
}

/// What a digest stands for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Content<C, O, P, S> {
    /// A batch.
    Batch(Batch<C, S>),
    /// The state at a checkpoint.
    Checkpoint {
        /// The last reply to each client, sorted by client.
        replies: Vec<Reply<O>>,
        /// The digests of the parts of the state machine's snapshot.
        parts: Vec<Digest>,
    },
    /// A part of a snapshot.
    Part(P),
    /// The digest of the outputs of each request that a batch has executed. It is only saved, to check a replay.
    Outputs(Vec<Digest>),
}

/// The operations that a client submits together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Request<C> {
    /// The number of the request, which increases across all incarnations of its client.
    pub timestamp: u64,
    /// The operations, in order.
    pub operations: Arc<[Operation<C>]>,
}

impl<C> Request<C> {
    /// Creates a request.
    pub fn new(timestamp: u64, operations: Vec<Operation<C>>) -> Self {
        Request { timestamp, operations: operations.into() }
    }

    /// Returns the limit on the size of the outputs, if the request begins with one, and the other operations.
    pub(super) fn limit_and_operations(&self) -> (Option<u64>, &[Operation<C>]) {
        match &*self.operations {
            [Operation::LimitOutputs(bytes), rest @ ..] => (Some(*bytes), rest),
            all => (None, all),
        }
    }
}

/// An operation on the state machine.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Operation<C> {
    /// A command.
    Apply(C),
    /// A query.
    Read(C),
    /// At the start of a request, makes replicas stop executing it once its outputs have this many bytes. The client
    /// puts the remaining operations into its next request. It has no output.
    LimitOutputs(u64),
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reply<O> {
    /// The client.
    pub client: Id,
    /// The timestamp of the request.
    pub timestamp: u64,
    /// The position of its first operation among those of all clients, from 1.
    pub index: u64,
    /// The output of each operation.
    pub outputs: Vec<O>,
}

/// The kind of a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Phase {
    /// The signer accepts the batch in this view.
    Prepare(u64),
    /// The signer has a quorum of prepares for the batch in this view.
    Commit(u64),
    /// The signer has this state after executing the sequence number.
    Checkpoint,
}

/// A replica's statement about a sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Vote {
    /// The kind of statement.
    pub phase: Phase,
    /// The sequence number.
    pub sequence: u64,
    /// The digest of a [`Content`].
    pub digest: Digest,
}

impl Vote {
    /// Creates a vote.
    pub fn new(phase: Phase, sequence: u64, digest: Digest) -> Self {
        Vote { phase, sequence, digest }
    }
}

/// What a replica carries into a view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ViewChange<S> {
    /// The new view.
    pub view: u64,
    /// The proof of its stable checkpoint. It is empty for the initial state.
    pub stable: Certificate<S>,
    /// Its last prepared certificate for each later sequence number that has one, in order.
    pub prepared: Vec<Certificate<S>>,
}

impl<S> ViewChange<S> {
    /// Creates a view change.
    pub fn new(view: u64, stable: Certificate<S>, prepared: Vec<Certificate<S>>) -> Self {
        ViewChange { view, stable, prepared }
    }
}

/// Returns the sequence number of a certificate, or 0 if it is empty.
pub(super) fn sequence_of<S>(certificate: &[Signed<Vote, S>]) -> u64 {
    certificate.first().map_or(0, |vote| vote.value.sequence)
}

/// A value with a signature, which may be invalid.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Signed<T, S> {
    /// The alleged signer.
    pub signer: Id,
    /// The value.
    pub value: T,
    signature: S,
}

impl<T: sealed::Signable + Serialize + Hash, S> Signed<T, S> {
    /// Signs `value` with `keys`, which should be those of `signer`.
    pub fn new(keys: &impl Keys<Signature = S>, signer: Id, value: T) -> Self {
        Signed { signature: keys.sign(&keys.digest(&(T::KIND, &value))), signer, value }
    }

    /// Returns `true` if the signer has signed the value.
    pub fn is_valid(&self, keys: &impl Keys<Signature = S>) -> bool {
        keys.verify(self.signer, &keys.digest(&(T::KIND, &self.value)), &self.signature)
    }
}

impl<T: fmt::Debug, S> fmt::Debug for Signed<T, S> {
    /// Omits the signature.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Signed").field(&self.signer).field(&self.value).finish()
    }
}

mod sealed {
    use super::{Reply, Request, Signed, ViewChange, Vote};

    /// The kind is signed too, because values of two types may have the same encoding.
    pub trait Signable {
        const KIND: u8;
    }

    impl<C> Signable for Request<C> {
        const KIND: u8 = 0;
    }
    impl Signable for Vote {
        const KIND: u8 = 1;
    }
    impl<O> Signable for (u64, Reply<O>) {
        const KIND: u8 = 2;
    }
    impl<S> Signable for ViewChange<S> {
        const KIND: u8 = 3;
    }
    impl<S> Signable for Vec<Signed<ViewChange<S>, S>> {
        const KIND: u8 = 4;
    }
}
