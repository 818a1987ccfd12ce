//! Renamed actors under their former names.

#![expect(deprecated)]

use stateright::actor::{Actor, Id};
use std::time::Duration;
use synod::broadcast::{agreed::Agreed, logged::Logged, rounds::Rounds, stamped::Stamped};
use synod::crdt::{counter::GCounter, merged::Merged};
use synod::link::{call::Calls, once::Once, ordered::OrderedLinks, plain::PlainLinks, sealed::Sealed};
use synod::link::{hmac::SharedKeys, perfect::PerfectLinks};
use synod::quorum::Majority;
use synod::register::{announcing::Announcing, locked::Locked};
use synod::replication::active::Active;
use synod::shared_memory::ownership::Ownership;
use synod::stack::Layer;

/// An application may pass an actor's name to `Builder::open` or `Builder::recorded_as`. It is then part of the data
/// directory, the handshake and the recording.
#[test]
fn renamed_actors_keep_their_released_names() {
    let (id, apply) = (Id::from(0), |_: &mut u8, _: &u8| ());
    assert_eq!(Agreed::<u8>::new(3).name(), "Total order by Raft");
    assert_eq!(Stamped::<u8>::new(3).name(), "Total order by Lamport stamps");
    assert_eq!(Rounds::<u8>::new(3).name(), "Total order in rounds");
    assert_eq!(Logged::<u8>::new(3).name(), "Logged broadcast");
    assert_eq!(PlainLinks::<u8>::new().name(), "Plain links");
    assert_eq!(Once::<u8>::new().name(), "Each message once");
    assert_eq!(OrderedLinks::<u8>::new(PerfectLinks::new()).name(), "Perfect links in order");
    assert_eq!(Sealed::<u8, _>::new(SharedKeys::deal(&[0; 32], id, 3)).name(), "Authenticated links");
    assert_eq!(Calls::exactly_once(0, apply).name(), "Calls");
    assert_eq!(Announcing::<u8, _>::many_writers(Majority::new(3)).name(), "ABD with announced writes");
    assert_eq!(Locked::<u8, _>::new(Majority::new(3)).name(), "Two-phase locking");
    assert_eq!(Active::new(0, apply).name(), "Active replication");
    assert_eq!(Merged::new(3, GCounter::default(), Duration::from_secs(1)).name(), "Merged states");
    assert_eq!(Ownership::<u8, u8>::new(3, id).name(), "Page ownership");
}
