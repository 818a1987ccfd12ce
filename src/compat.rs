//! Former names, which keep released programs compiling.
//!
//! Each module here holds the former names of the public module with the same name, which re-exports them with
//! `pub use crate::compat::NAME::*`. The mutants' copies of an algorithm omit that line.
//!
//! A former type is a deprecated alias, because a re-export never warns. Traits, enums and tuple structs need a
//! re-export. Migrations of stored data stay beside their formats.

use crate::broadcast::consensus_broadcast::ConsensusBroadcast;
use crate::commit::two_phase::scalable::Scalable;
use crate::consensus::replicated_log::{Durable, limits::Limits};
use crate::consensus::replicated_log::{sending::STALLED, snapshot::Transfer};
use crate::consensus::{multi_paxos::MultiPaxos, raft::Raft};
use crate::crdt::state_based::MerkleExchange;
use crate::link::{perfect::PerfectLinks, rpc::Rpc, tcp::Tcp};
use crate::quorum::Quorums;
use crate::replication::dynamo::Dynamo;
use crate::shared_memory::release::Config;
use std::hash::Hash;
use std::num::NonZeroUsize;

/// Defines the deprecated former name of a module, a struct with named fields, or a builder method.
macro_rules! renamed {
    (mod $old:ident => $first:ident $(::$rest:ident)+) => {
        #[doc(hidden)]
        #[deprecated = concat!("renamed to `", stringify!($first), $("::", stringify!($rest),)+ "`")]
        pub mod $old {
            pub use crate::$first$(::$rest)+::*;
        }
    };
    (type $old:ident $(<$($parameter:ident $(= $default:ty)?),+>)? => $first:ident $(::$rest:ident)+) => {
        #[doc = concat!("The former name of [`crate::", stringify!($first), $("::", stringify!($rest),)+ "`].")]
        #[deprecated = concat!("renamed to `", stringify!($first), $("::", stringify!($rest),)+ "`")]
        pub type $old$(<$($parameter $(= $default)?),+>)? = crate::$first$(::$rest)+$(<$($parameter),+>)?;
    };
    ($old:ident => $new:ident($($argument:ident: $kind:ty),+)) => {
        #[doc = concat!("The former name of [`Self::", stringify!($new), "`].")]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        pub fn $old(self, $($argument: $kind),+) -> Self {
            self.$new($($argument),+)
        }
    };
}

pub mod broadcast {
    renamed!(mod stamped => broadcast::lamport_broadcast);
    renamed!(mod agreed => broadcast::raft_broadcast);
    renamed!(mod rounds => broadcast::consensus_broadcast);
    renamed!(mod logged => broadcast::durable_causal);
}

pub mod consensus_broadcast {
    renamed!(type Rounds<P> => broadcast::consensus_broadcast::ConsensusBroadcast);
}

pub mod durable_causal {
    renamed!(type Logged<P, S = P> => broadcast::durable_causal::DurableCausal);
}

pub mod lamport_broadcast {
    renamed!(type Stamped<P> => broadcast::lamport_broadcast::LamportBroadcast);
}

pub mod raft_broadcast {
    use crate::broadcast::Deliver;
    renamed!(type Agreed<P, I = Deliver<P>> => broadcast::raft_broadcast::RaftBroadcast);
}

pub mod consensus {
    renamed!(mod impatient => consensus::proposal_retry);
}

pub mod proposal_retry {
    renamed!(type Impatient<V> => consensus::proposal_retry::ProposalRetry);
}

pub mod raft {
    renamed!(mod clients => consensus::raft::client_sessions);
    renamed!(mod session => consensus::raft::proposal_order);
}

#[cfg(checkers)]
pub mod consistency {
    #[doc(hidden)]
    pub use crate::consistency::HistoryChecker as Judge;
}

#[cfg(checkers)]
pub mod models {
    use crate::consistency::Object;
    use crate::consistency::models::{Finding, Model, Recorded, Unjudged, check_history, check_history_within};

    /// The former name of [`check_history`].
    #[deprecated(note = "renamed to `check_history`")]
    pub fn judge<O: Object>(first: &O, history: &[Recorded<O>], model: Model) -> Result<Finding, Unjudged> {
        check_history(first, history, model)
    }

    /// The former name of [`check_history_within`].
    #[deprecated(note = "renamed to `check_history_within`")]
    pub fn judge_within<O: Object>(
        first: &O,
        history: &[Recorded<O>],
        model: Model,
        positions: u64,
    ) -> Result<Finding, Unjudged> {
        check_history_within(first, history, model, positions)
    }
}

pub mod crdt {
    renamed!(mod merged => crdt::state_based);
}

pub mod state_based {
    renamed!(type Merged<T> => crdt::state_based::StateBased);
}

pub mod oracle {
    #[doc(hidden)]
    pub use crate::detector::oracle::CrashNotification as Obituary;
}

pub mod link {
    renamed!(mod plain => link::fair_loss);
    renamed!(mod once => link::deduplication);
    renamed!(mod ordered => link::fifo_link);
    renamed!(mod sealed => link::authenticated);
    renamed!(mod call => link::rpc);
}

pub mod authenticated {
    renamed!(type Sealed<M, K> => link::authenticated::AuthenticatedLinks);
    renamed!(type Letter<M, C> => link::authenticated::AuthenticatedMessage);
}

pub mod deduplication {
    renamed!(type Once<M> => link::deduplication::Deduplication);
}

pub mod fair_loss {
    renamed!(type PlainLinks<M> => link::fair_loss::FairLossLinks);
}

pub mod fifo_link {
    renamed!(type OrderedLinks<M> => link::fifo_link::FifoLinks);
}

pub mod rpc {
    renamed!(type Calls<S, C, O> => link::rpc::Rpc);
}

pub mod mutex {
    renamed!(type Visitor => mutex::LockClient);
}

pub mod register {
    renamed!(mod announcing => register::abd_fast_reads);
    renamed!(mod locked => register::quorum_locking);
}

pub mod abd_fast_reads {
    renamed!(type Announcing<V, Q> => register::abd_fast_reads::AbdFastReads);
}

pub mod quorum_locking {
    renamed!(type Locked<V, Q> => register::quorum_locking::QuorumLocking);
}

pub mod replication {
    renamed!(mod active => replication::state_machine);
}

pub mod state_machine {
    renamed!(type Active<S, C, O> => replication::state_machine::StateMachineReplication);
}

pub mod key_value {
    renamed!(type Desk<C> => service::key_value::RequestQueue);
}

pub mod shared_memory {
    renamed!(mod ownership => shared_memory::dsm);
}

pub mod dsm {
    renamed!(type Ownership<K, V> => shared_memory::dsm::Dsm);
}

pub mod transaction {
    renamed!(mod locking => transaction::two_phase_locking);
}

#[cfg(feature = "nodes")]
pub mod transport {
    renamed!(type Letter<W> => runtime::transport::Inbound);
}

#[cfg(feature = "nodes")]
pub mod tcp {
    #[doc(hidden)]
    pub use crate::runtime::transport::tcp::PeerRegistry as Acquaintances;
}

impl<P> ConsensusBroadcast<P> {
    renamed!(batch_bytes => max_proposal_bytes(batch_bytes: u64));
}

impl Scalable {
    renamed!(window => max_inflight_decisions(decisions: usize));
}

impl<M, Q: Quorums> MultiPaxos<M, Q> {
    renamed!(batch_weight => max_message_weight(batch_weight: u64));
    renamed!(batch_bytes => max_message_bytes(batch_bytes: u64));
    renamed!(flight_bytes => max_inflight_bytes(flight_bytes: u64));
    renamed!(window => max_pending_requests(window: usize));
}

impl<M> Raft<M> {
    renamed!(batch => max_message_entries(entries: u64));
    renamed!(batch_weight => max_message_weight(weight: u64));
    renamed!(batch_bytes => max_message_bytes(bytes: u64));
    renamed!(flight => max_inflight_messages(messages: usize));
    renamed!(flight_bytes => max_inflight_bytes(bytes: u64));
    renamed!(window => max_pending_requests(proposals: usize));
}

impl<T> MerkleExchange<T> {
    renamed!(message_bytes => max_message_bytes(bytes: u64));
}

impl<S, C, O> Rpc<S, C, O> {
    renamed!(window => max_inflight_calls(calls: usize));
}

impl<M> PerfectLinks<M> {
    renamed!(window => max_inflight_messages(messages: u64));
    renamed!(window_bytes => max_inflight_bytes(bytes: u64));
}

impl<M> Tcp<M> {
    renamed!(window => max_inflight_segments(segments: usize));
}

impl<K, V> Dynamo<K, V> {
    renamed!(window => max_inflight(requests: NonZeroUsize, bytes: u64));
    renamed!(batch_bytes => max_message_bytes(batch_bytes: u64));
}

impl Config {
    renamed!(message_bytes => max_message_bytes(bytes: u64));
}

#[doc(hidden)]
impl<P: Clone + Hash> Transfer<P> {
    #[deprecated = "use `count_heartbeat`"]
    pub fn on_heartbeat<C>(&mut self, durable: &Durable<C, P>, limits: &Limits) {
        self.count_heartbeat(durable, limits, STALLED);
    }
}

#[cfg(feature = "nodes")]
mod node {
    use crate::event::Module;
    use crate::runtime::node::{Builder, Error, Handle};

    impl<A: Module, T, S> Builder<A, T, S> {
        /// The former name of [`Self::reserve_ids`].
        #[deprecated(note = "renamed to `reserve_ids`")]
        pub fn expecting(self, processes: usize) -> Self {
            self.reserve_ids(processes)
        }

        /// The former name of [`Self::observe_state`].
        #[deprecated(note = "renamed to `observe_state`")]
        pub fn watched_by(self, watcher: impl FnMut(&A::State) + Send + 'static) -> Self {
            self.observe_state(watcher)
        }
    }

    impl<R, I> Handle<R, I> {
        /// The former name of [`Self::call_with_retry`].
        #[deprecated(note = "renamed to `call_with_retry`")]
        pub async fn call_again(
            &self,
            request: R,
            answers: impl Fn(&R, &I) -> bool + Clone + Send + 'static,
            is_too_early: impl Fn(&I) -> bool,
        ) -> Result<I, Error>
        where
            R: Clone,
        {
            self.call_with_retry(request, answers, is_too_early).await
        }
    }
}
