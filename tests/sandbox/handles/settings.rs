//! Whatever all nodes must agree on is part of the cluster's identity.

use super::items::{Item, LaterItem, detailed, item};
use super::{Change, Handle, Kind, SETTLE, open, open_changed, start};
use synod::crdt::last_writer::LastWriter;
use synod::runtime::{Config, crdt, replica::Sandbox};
use tokio::time::sleep;

/// Each change, with the name that its error must have.
const CHANGES: [(Kind, Change, &str); 16] = [
    (Kind::Set, Change::InitialValue, "initial value"),
    (Kind::Dynamo, Change::Quorums(2, 2, 2), "quorums"),
    (Kind::Dynamo, Change::Quorums(3, 1, 2), "quorums"),
    (Kind::Dynamo, Change::Quorums(3, 2, 1), "quorums"),
    (Kind::Dynamo, Change::Strict, "strict"),
    (Kind::Dynamo, Change::Tokens, "tokens"),
    (Kind::Dynamo, Change::Name, "cluster name"),
    (Kind::Dynamo, Change::Members(4), "founders"),
    (Kind::Pbft, Change::InitialValue, "initial value"),
    (Kind::Pbft, Change::Members(2), "quorums"),
    (Kind::Pbft, Change::Key(0), "key or signing context of replica 0"),
    (Kind::Pbft, Change::Key(2), "key or signing context of replica 2"),
    (Kind::Pbft, Change::Name, "signing context"),
    (Kind::Spanner, Change::Lease, "lease"),
    (Kind::Spanner, Change::Lifetime, "lifetime"),
    (Kind::PaxosCommit, Change::Members(4), "number of addresses"),
];

#[tokio::test(start_paused = true)]
async fn a_directory_refuses_another_setting_by_name_and_stays_usable() {
    for (kind, change, name) in CHANGES {
        let (sandbox, mut handles) = start(kind, 0..3).await;
        for handle in &handles {
            handle.shutdown().await;
        }
        let error = open_changed(&sandbox, kind, 0, change, |_| {}).await.err();
        assert!(error.as_ref().is_some_and(|error| error.contains(name)), "{kind:?}, {change:?}: {error:?}");
        for (machine, handle) in handles.iter_mut().enumerate() {
            *handle = open(&sandbox, kind, machine, |_| {}).await.unwrap();
        }
        assert!(handles[0].serves(9).await, "{kind:?}, {change:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_founder_with_another_setting_is_rejected_and_can_be_corrected() {
    // The other handles show no sign of their admission.
    for (kind, change, _) in CHANGES.into_iter().filter(|(kind, ..)| matches!(kind, Kind::Dynamo | Kind::Pbft)) {
        let sandbox = Sandbox::new(3);
        sandbox.wipe(0);
        sandbox.init(1);
        let mistaken = open_changed(&sandbox, kind, 0, change, |_| {}).await.unwrap();
        let others = [open(&sandbox, kind, 1, |_| {}).await.unwrap(), open(&sandbox, kind, 2, |_| {}).await.unwrap()];
        assert!(!others[1].serves(1).await, "{kind:?}, {change:?}");
        mistaken.shutdown().await;
        let corrected = open(&sandbox, kind, 0, |_| {}).await.unwrap();
        sleep(SETTLE).await;
        assert!(corrected.serves(2).await && others[1].serves(3).await, "{kind:?}, {change:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_node_of_dynamo_with_other_quorums_can_be_corrected() {
    let (sandbox, handles) = start(Kind::Dynamo, 0..3).await;
    let Handle::Dynamo(founder) = &handles[0] else { unreachable!() };
    founder.peers().add(3, sandbox.address(3)).unwrap();
    let as_fourth = |config: &mut Config| *config = Config::new(3, (0..4).map(|id| sandbox.address(id)));
    let mistaken = open_changed(&sandbox, Kind::Dynamo, 3, Change::Quorums(3, 1, 1), as_fourth).await.unwrap();
    assert!(!mistaken.serves(8).await);
    mistaken.shutdown().await;
    open(&sandbox, Kind::Dynamo, 3, as_fourth).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_rising_setting_binds_once_a_peer_has_it() {
    for (kind, name) in [(Kind::Dynamo, "processes"), (Kind::Pbft, "checkpoint_interval")] {
        let (sandbox, handles) = start(kind, 0..3).await;
        handles[0].shutdown().await;
        for change in [Change::Raised, Change::None] {
            let alone = open_changed(&sandbox, kind, 0, change, |_| {}).await.unwrap();
            sleep(SETTLE).await;
            alone.shutdown().await;
        }
        handles[1].shutdown().await;
        handles[2].shutdown().await;
        let mut raised = Vec::new();
        for machine in 0..3 {
            raised.push(open_changed(&sandbox, kind, machine, Change::Raised, |_| {}).await.unwrap());
        }
        assert!(raised[0].serves(9).await, "{kind:?}");
        raised[0].shutdown().await;
        let error = open(&sandbox, kind, 0, |_| {}).await.err();
        assert!(error.as_ref().is_some_and(|error| error.contains(name)), "{kind:?}: {error:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_replica_of_a_set_with_another_initial_value_is_not_admitted_and_can_be_corrected() {
    let (sandbox, _handles) = start(Kind::Set, 0..2).await;
    let mistaken = open_changed(&sandbox, Kind::Set, 2, Change::InitialValue, |_| {}).await.unwrap();
    assert!(!mistaken.serves(2).await);
    let obstacle = mistaken.obstacle().await.unwrap();
    assert!(obstacle.contains("initial value"), "{obstacle}");
    mistaken.shutdown().await;
    let corrected = open(&sandbox, Kind::Set, 2, |_| {}).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(corrected.elements().await, [item(0), item(1)]);
}

type Map<V> = crdt::Map<Item, V>;

/// Opens a map whose initial value has the keys from 0 to `size`.
async fn open_map<V>(sandbox: &Sandbox, id: usize, size: u64) -> Result<Map<V>, String>
where
    V: From<Item> + synod::event::Data + serde::Serialize + serde::de::DeserializeOwned,
{
    let initial = LastWriter::from_iter((0..size).map(|key| (item(key), detailed(1234, 0).into())));
    let config = Config::new(id, (0..3).map(|id| sandbox.address(id)));
    sandbox.run(id, Map::open(initial, config, sandbox.directory(id))).await.map_err(|error| error.to_string())
}

#[tokio::test(start_paused = true)]
async fn new_fields_and_the_order_of_hash_maps_make_no_other_initial_value() {
    // An introduction carries the smaller value, and only the digests of the larger one.
    for size in [1, 120] {
        let sandbox = Sandbox::new(3);
        let old = open_map::<Item>(&sandbox, 0, size).await.unwrap();
        let canary = open_map::<Item>(&sandbox, 1, size).await.unwrap();
        canary.insert(item(1000), item(1)).await.unwrap();
        sleep(SETTLE).await;
        canary.shutdown().await.unwrap();

        assert!(open_map::<LaterItem>(&sandbox, 1, size + 1).await.unwrap_err().contains("initial value"));
        let canary = open_map::<LaterItem>(&sandbox, 1, size).await.unwrap();
        let new = open_map::<LaterItem>(&sandbox, 2, size).await.unwrap();
        old.insert(item(1001), item(2)).await.unwrap();
        sleep(SETTLE).await;
        for replica in [&canary, &new] {
            assert_eq!(replica.get(&item(1001)).await.unwrap(), Some(item(2).into()), "{size}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn two_releases_found_a_map_only_with_the_same_initial_value() {
    for (old_size, new_size) in [(1, 1), (1, 2), (120, 121)] {
        let sandbox = Sandbox::new(3);
        let old = open_map::<Item>(&sandbox, 0, old_size).await.unwrap();
        let new = open_map::<LaterItem>(&sandbox, 1, new_size).await.unwrap();
        old.insert(item(1000), item(1)).await.unwrap();
        sleep(SETTLE).await;
        assert_eq!(new.get(&item(1000)).await.is_ok_and(|value| value.is_some()), old_size == new_size);
    }
}
