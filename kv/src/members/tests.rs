//! Tests of the members file and of gossip.

use super::*;
use std::fs;

fn addresses(ports: &[u16]) -> Vec<String> {
    ports.iter().map(|port| if *port == 0 { String::new() } else { format!("a:{port}") }).collect()
}

#[test]
fn the_configuration_changes_addresses_but_not_membership() {
    let directory = tempfile::tempdir().expect("a directory");
    let open = |ports: &[u16]| Members::open(directory.path(), &addresses(ports));
    let members = open(&[1, 2, 3]).expect("a store of an earlier version");
    let store = members.store();
    assert_eq!(open(&[1, 2, 4]).expect("node 2 has moved").addresses(), addresses(&[1, 2, 4]));
    for other in [&[1][..], &[1, 2, 3, 4], &[1, 2, 0]] {
        let Refused(why) = open(other).expect_err("it is another cluster");
        assert!(why.contains("has nodes 0, 1 and 2; restore the list"), "{why}");
    }
    let mut changes = Changes::default();
    changes.make(&Change::Add("a:9".to_string()), &members.addresses()).expect("it is free");
    assert!(members.learn(&changes) && members.save().is_ok());
    for known in [&[1, 2, 3][..], &[1, 2, 3, 9]] {
        let members = open(known).expect("the founders, or those of today");
        assert_eq!((members.addresses(), members.store()), (addresses(&[1, 2, 3, 9]), store));
        assert_eq!(members.founders(), 3);
    }
    assert_eq!(open(&[1, 2, 3, 7]).expect("node 3 has moved").addresses(), addresses(&[1, 2, 3, 7]));
    let members = open(&[1, 2, 3]).expect("the founders");
    assert_eq!(members.addresses(), addresses(&[1, 2, 3, 7]), "that was said once");
    let mut changes = Changes::default();
    changes.make(&Change::Add("a:8".to_string()), &addresses(&[1, 2, 3])).expect("it is free");
    assert!(members.learn(&changes) && members.save().is_ok());
    assert_eq!(members.addresses(), addresses(&[1, 2, 3, 8]), "the cluster has said it later");
}

#[test]
fn peer_storage_ids_survive_a_restart() {
    let directory = tempfile::tempdir().expect("a directory");
    let open = || Members::open(directory.path(), &addresses(&[1, 2])).expect("a directory that can be written");
    let [first, second] = [7, 8].map(|number| StoreNumber::new(number).expect("a positive number"));
    assert!(open().meet(Id::from(1), first));
    assert!(!open().meet(Id::from(1), second) && open().meet(Id::from(1), first));
    assert_eq!(open().store_of(Id::from(1)), Some(first));
}

#[test]
fn a_file_that_is_damaged_or_newer_is_left_alone() {
    let directory = tempfile::tempdir().expect("a directory");
    Members::open(directory.path(), &addresses(&[1])).expect("a new one");
    let file = directory.path().join(FILE);
    let text = fs::read_to_string(&file).expect("it was written");
    for (wrong, why) in
        [(text[..20].to_string(), "EOF"), (text.replace("\"format\": 1", "\"format\": 2"), "format is 2")]
    {
        fs::write(&file, &wrong).expect("it is there");
        let Refused(said) = Members::open(directory.path(), &addresses(&[1])).expect_err("it is not understood");
        assert!(said.contains("synod.members") && said.contains(why) && said.lines().count() == 1, "{said}");
        assert_eq!(fs::read_to_string(&file).expect("it is there"), wrong);
    }
}

fn changes(version: u64, ports: &[(usize, u16)]) -> Changes {
    let changes = ports.iter().map(|(id, port)| (*id, (*port > 0).then(|| format!("a:{port}"))));
    changes.collect::<Changes>().at(version)
}

fn three() -> (tempfile::TempDir, Members) {
    let directory = tempfile::tempdir().expect("a directory");
    let members = Members::open(directory.path(), &addresses(&[1, 2, 3])).expect("it can be written");
    (directory, members)
}

#[test]
fn a_replayed_log_undoes_no_change_and_a_removed_node_stays_a_peer_while_it_votes() {
    let (directory, members) = three();
    assert!(members.learn(&changes(9, &[(0, 0), (3, 4)])) && members.save().is_ok());
    let members = Members::open(directory.path(), &addresses(&[1, 2, 3])).expect("the founders");
    assert!(!members.learn(&changes(5, &[(3, 4)])) && !members.learn(&changes(9, &[(0, 0), (3, 4)])));
    assert_eq!((members.addresses(), members.peer_addresses()), (addresses(&[0, 2, 3, 4]), addresses(&[1, 2, 3, 4])));
    assert!(members.forget(|id| id == 0));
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
    assert_eq!(behind.addresses(), addresses(&[1, 2, 3]));
    behind.learn(&changes(10, &[(1, 8), (2, 0), (3, 0), (4, 5)]));
    let view = |founders, id, address| {
        format!(r#"{{"founders": {founders}, "version": 99, "changes": {{"{id}": "{address}"}}, "leaving": {{}}}}"#)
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
    assert!(members.learn(&changes(1, &[(3, 4)])));
    assert_eq!((members.peer_addresses().len(), members.store_of(Id::from(1))), (4, None));
    assert!(members.membership().is_some() && members.last_seen(Id::from(1)).is_none());
}

#[cfg(unix)]
#[test]
fn only_an_unsupported_sync_of_the_directory_is_ignored() {
    const EIO: i32 = 5;
    const EINVAL: i32 = 22;
    let synced = |code| file::unless_unsupported(Err(std::io::Error::from_raw_os_error(code)));
    assert!(synced(EINVAL).is_ok() && synced(EIO).is_err());
}
