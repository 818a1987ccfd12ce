//! Tests of the member record and of gossip.

use super::*;
use crate::consensus::replicated_log::Configuration;
use crate::quorum::ProcessSet;
use crate::runtime::store::Owner;
use crate::runtime::transport::tcp::{Introductions, PeerRegistry, StoreNumber};
use stateright::actor::Id;
use std::path::Path;
use std::{fs, io};

fn addresses(ports: &[u16]) -> Vec<String> {
    ports.iter().map(|port| if *port == 0 { String::new() } else { format!("a:{port}") }).collect()
}

fn open(directory: &Path, ports: &[u16]) -> io::Result<Members> {
    let (file, configured) = (directory.join(FILE), addresses(ports));
    let owner = Owner { cluster: "test".into(), node: Id::from(1), algorithm: "test".into() };
    let members = Members::read(&file, owner.clone())?;
    let members = members.unwrap_or_else(|| Members::new(&file, owner, ports.len(), &configured, Changes::default()));
    members.configure(&configured);
    members.save().map(|()| members)
}

fn changes(version: u64, ports: &[(usize, u16)]) -> Changes {
    let changes = ports.iter().map(|(id, port)| (*id, (*port > 0).then(|| format!("a:{port}"))));
    changes.collect::<Changes>().at(version)
}

fn three() -> (tempfile::TempDir, Members) {
    let directory = tempfile::tempdir().unwrap();
    let members = open(directory.path(), &[1, 2, 3]).unwrap();
    (directory, members)
}

#[test]
fn the_configuration_changes_addresses_but_not_membership() {
    let (directory, first) = three();
    let open = |ports: &[u16]| open(directory.path(), ports).unwrap();
    for configured in [&[1, 2, 4][..], &[1, 2], &[0, 2, 0]] {
        assert_eq!(open(configured).list().1, addresses(&[1, 2, 4]));
    }
    let members = open(&[1, 2, 3]);
    members.learn(&changes(1, &[(3, 9)]));
    members.save().unwrap();
    for configured in [&[1, 2, 3][..], &[1, 2, 3, 9]] {
        let members = open(configured);
        assert_eq!(members.list().1, addresses(&[1, 2, 3, 9]));
        assert_eq!((members.store(), members.founders()), (first.store(), 3));
    }
    assert_eq!(open(&[1, 2, 3, 7]).list().1, addresses(&[1, 2, 3, 7]));
    let members = open(&[1, 2, 3]);
    assert_eq!(members.list().1, addresses(&[1, 2, 3, 7]), "the edit is remembered");
    members.learn(&changes(2, &[(3, 8)]));
    assert_eq!(members.list().1, addresses(&[1, 2, 3, 8]), "a later change replaces it");
}

#[test]
fn an_edit_of_a_founders_address_does_not_move_the_next_holder_of_its_id() {
    let (directory, members) = three();
    members.learn_generation(2, 2);
    members.learn(&changes(2, &[(2, 9)]));
    members.save().unwrap();
    assert_eq!(open(directory.path(), &[4, 2, 5]).unwrap().list().1, addresses(&[4, 2, 9]));
}

#[test]
fn only_an_unchanged_founder_is_corrected_and_never_to_the_address_of_another() {
    let (_directory, members) = three();
    members.learn(&changes(1, &[(2, 8), (3, 9)]));
    for (id, address) in [(0, "a:5"), (0, "a:8"), (2, "a:6"), (3, "a:7")] {
        members.correct_founder(id, address.into());
    }
    assert_eq!(members.list().1, addresses(&[5, 2, 8, 9]));
}

#[test]
fn peer_storage_ids_survive_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let (open, peer) = (|| open(directory.path(), &[1, 2]).unwrap(), Id::from(0));
    let [first, second] = [7, 8].map(|number| StoreNumber::new(number).unwrap());
    assert!(open().meet(peer, first));
    assert!(!open().meet(peer, second) && open().meet(peer, first));
    assert_eq!(open().store_of(peer), Some(first));
}

#[test]
fn a_cluster_without_founders_is_announced_only_once_its_id_is_durable() {
    let directory = tempfile::tempdir().unwrap();
    let owner = Owner { cluster: "test".into(), node: Id::from(1), algorithm: "test".into() };
    let record = Record::new(Stage::Waiting, 0, &addresses(&[1, 2]), Changes::default());
    let mut members = Members::with(&directory.path().join(FILE), owner, record, None);
    members.has_no_founders = true;
    members.record().try_found(|| 7);
    let announced = || {
        let credentials: decisions::Credentials = serde_json::from_slice(&members.introduce(Id::from(0))).unwrap();
        (credentials.admission, credentials.cluster)
    };
    assert_eq!(announced(), (Admission::Joining, None));
    members.save().unwrap();
    assert_eq!(announced(), (Admission::Member, Some(7)));
}

#[test]
fn a_file_that_is_damaged_or_newer_is_left_alone() {
    let (directory, _) = three();
    let file = directory.path().join(FILE);
    let text = fs::read_to_string(&file).unwrap();
    let newer = text.replace("\"format\": 1", "\"format\": 2").replace("checksum", "other");
    for (wrong, reason) in
        [(text[..10].to_string(), "EOF"), (text[..40].to_string(), "damaged"), (newer, "format is 2")]
    {
        fs::write(&file, &wrong).unwrap();
        let error = open(directory.path(), &[1]).unwrap_err().to_string();
        assert!(error.contains(FILE) && error.contains(reason) && error.lines().count() == 1, "{error}");
        assert_eq!(fs::read_to_string(&file).unwrap(), wrong);
    }
}

#[test]
fn the_released_form_of_replica_is_converted() {
    let directory = tempfile::tempdir().unwrap();
    // Node 0 is leaving, node 2 has an edited address, node 3 is gone, and node 5 is known only from gossip.
    let released = r#"{"format": 1, "store": 7, "founders": 3, "origin": 9, "is_admitted": true,
        "configured": ["a:1", "a:2", "a:8"], "addresses": ["a:1", "a:2", "a:8", "", "a:5"], "roster": 4,
        "newest": {"founders": 3, "version": 5, "changes": {"0": [4, "Removed"], "2": [1, {"Voter": "a:7"}],
            "3": [2, "Removed"], "4": [3, {"Learner": "a:5"}], "5": [5, {"Voter": "a:6"}]}},
        "stores": {"0": 11}, "seen": {"0": {"incarnation": 1, "mark": 2, "record": 3}}}"#;
    fs::write(directory.path().join(FILE), released).unwrap();
    for _ in 0..2 {
        let members = open(directory.path(), &[1, 2, 8]).unwrap();
        assert_eq!(members.peer_addresses(), addresses(&[1, 2, 8, 0, 5, 6]));
        assert_eq!((members.store().get(), members.get("origin"), members.list().0), (7, Some(9), 5));
        assert!(members.store_of(Id::from(0)).is_some() && members.last_seen(Id::from(0)).is_some());
        assert!(members.is_removed(0) && members.awaited().is_empty());
    }
}

#[test]
fn a_replayed_log_undoes_no_change_and_a_removed_node_stays_a_peer_while_it_votes() {
    let (directory, members) = three();
    let latest = changes(9, &[(0, 0), (3, 4)]);
    members.learn(&latest);
    members.save().unwrap();
    let members = open(directory.path(), &[1, 2, 3]).unwrap();
    members.learn(&changes(5, &[(3, 4)]));
    let voters = |bits| Configuration::new(ProcessSet::from_bits(bits)).unwrap();
    for (voters, is_committed) in [(voters(0b1111), true), (voters(0b1110), false)] {
        members.follow(&latest, voters, is_committed);
        assert_eq!((members.list().1, members.peer_addresses()), (addresses(&[0, 2, 3, 4]), addresses(&[1, 2, 3, 4])));
    }
    members.follow(&latest, voters(0b1110), true);
    assert_eq!(members.peer_addresses(), addresses(&[0, 2, 3, 4]));
}

#[test]
fn gossip_changes_the_peers_but_not_the_members() {
    let [(_first, ahead), (_second, behind)] = [three(), three()];
    let tell = |from: &Members, to: &Members| to.merge_membership(Id::from(3), &from.membership().expect("a view"));
    ahead.learn(&changes(5, &[(3, 4)]));
    ahead.learn(&changes(9, &[(1, 7), (2, 0), (3, 0), (4, 5)]));
    tell(&behind, &ahead);
    tell(&ahead, &behind);
    for members in [&ahead, &behind] {
        assert_eq!(members.peer_addresses(), addresses(&[1, 7, 3, 4, 5]));
        assert!(members.is_removed(2) && !members.is_removed(1));
    }
    assert_eq!(behind.list().1, addresses(&[1, 2, 3]));
    behind.learn(&changes(10, &[(1, 8), (2, 0), (3, 0), (4, 5)]));
    let view = |founders, id, address| {
        let changes = serde_json::json!({ format!("{id}"): address });
        let gone = ProcessSet::new();
        serde_json::json!({"founders": founders, "version": 99, "changes": changes, "leaving": {}, "gone": gone})
            .to_string()
    };
    for invalid in [String::new(), view(2, 1, "a:9"), view(3, 64, "a:9"), view(3, 1, "nowhere")] {
        behind.merge_membership(Id::from(3), invalid.as_bytes());
        assert_eq!(behind.peer_addresses(), addresses(&[1, 8, 3, 0, 5]), "{invalid}");
    }
    behind.merge_membership(Id::from(3), view(3, 1, "a:9").as_bytes());
    assert_eq!(behind.peer_addresses()[1], "a:9");
}

#[test]
fn a_write_that_hangs_blocks_no_reader() {
    let (_directory, members) = three();
    let _writing = lock(&members.saved);
    members.learn(&changes(1, &[(3, 4)]));
    assert_eq!((members.peer_addresses().len(), members.store_of(Id::from(1))), (4, None));
    assert!(members.membership().is_some() && members.last_seen(Id::from(1)).is_none());
}
