//! The former names of the methods that set limits. They are kept here so that the algorithms need not mention them.

use crate::broadcast::consensus_broadcast::Rounds;
use crate::commit::two_phase::scalable::Scalable;
use crate::consensus::{multi_paxos::MultiPaxos, raft::Raft};
use crate::crdt::state_based::MerkleExchange;
use crate::link::{perfect::PerfectLinks, rpc::Calls, tcp::Tcp};
use crate::quorum::Quorums;
use crate::replication::dynamo::Dynamo;
use crate::shared_memory::release::Config;
use std::num::NonZeroUsize;

/// Defines a deprecated builder method that calls its replacement.
macro_rules! renamed {
    ($old:ident => $new:ident($($argument:ident: $kind:ty),+)) => {
        #[doc = concat!("The former name of [`Self::", stringify!($new), "`].")]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        pub fn $old(self, $($argument: $kind),+) -> Self {
            self.$new($($argument),+)
        }
    };
}

impl<P> Rounds<P> {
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

impl<S, C, O> Calls<S, C, O> {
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
