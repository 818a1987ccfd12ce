//! The names of actors, which are part of stored data.

use stateright::actor::{Actor, Id};
use std::time::Duration;
use synod::broadcast::{
    consensus_broadcast::ConsensusBroadcast, durable_causal::DurableCausal, lamport_broadcast::LamportBroadcast,
    raft_broadcast::RaftBroadcast,
};
use synod::crdt::{counter::GCounter, state_based::StateBased};
use synod::link::{
    authenticated::AuthenticatedLinks, deduplication::Deduplication, fair_loss::FairLossLinks, fifo_link::FifoLinks,
    rpc::Rpc,
};
use synod::link::{hmac::SharedKeys, perfect::PerfectLinks};
use synod::quorum::Majority;
use synod::register::{abd_fast_reads::AbdFastReads, quorum_locking::QuorumLocking};
use synod::replication::state_machine::StateMachineReplication;
use synod::shared_memory::dsm::Dsm;
use synod::stack::Layer;

/// An application may pass an actor's name to `Builder::open` or `Builder::recorded_as`. It is then part of the data
/// directory, the handshake and the recording.
#[test]
fn renamed_actors_keep_their_released_names() {
    let (id, apply) = (Id::from(0), |_: &mut u8, _: &u8| ());
    assert_eq!(RaftBroadcast::<u8>::new(3).name(), "Total order by Raft");
    assert_eq!(LamportBroadcast::<u8>::new(3).name(), "Total order by Lamport stamps");
    assert_eq!(ConsensusBroadcast::<u8>::new(3).name(), "Total order in rounds");
    assert_eq!(DurableCausal::<u8>::new(3).name(), "Logged broadcast");
    assert_eq!(FairLossLinks::<u8>::new().name(), "Plain links");
    assert_eq!(Deduplication::<u8>::new().name(), "Each message once");
    assert_eq!(FifoLinks::<u8>::new(PerfectLinks::new()).name(), "Perfect links in order");
    assert_eq!(AuthenticatedLinks::<u8, _>::new(SharedKeys::deal(&[0; 32], id, 3)).name(), "Authenticated links");
    assert_eq!(Rpc::exactly_once(0, apply).name(), "Calls");
    assert_eq!(AbdFastReads::<u8, _>::many_writers(Majority::new(3)).name(), "ABD with announced writes");
    assert_eq!(QuorumLocking::<u8, _>::new(Majority::new(3)).name(), "Two-phase locking");
    assert_eq!(StateMachineReplication::new(0, apply).name(), "Active replication");
    assert_eq!(StateBased::new(3, GCounter::default(), Duration::from_secs(1)).name(), "Merged states");
    assert_eq!(Dsm::<u8, u8>::new(3, id).name(), "Page ownership");
}
