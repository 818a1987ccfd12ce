//! The table of releases and handles. A handle needs a fixture of each release since the first that had it.

use super::fixtures::Case;
use super::ledger::Machine::{Checkable, Disk, Memory};
use std::collections::BTreeSet;
use std::pin::Pin;
use synod::runtime::replica::Engine::{MultiPaxos, Raft};
use synod::runtime::store::disk::{Changes, Whole};
use synod_test_support::earlier::{self, RELEASES};

struct Row {
    handle: &'static str,
    /// The handle did not exist in the releases before this one.
    since: &'static str,
    cases: &'static [Case],
}

/// Returns the release that an identifier such as `of_11b429ca` stands for.
const fn release(identifier: &'static str) -> &'static str {
    identifier.split_at("of_".len()).1
}

fn run(test: Pin<Box<dyn Future<Output = ()>>>) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(crate::cluster::bounded(test));
}

macro_rules! case {
    ($release:ident, $handle:ident, $name:ident) => {
        Case { release: release(stringify!($release)), handle: stringify!($handle), name: stringify!($name) }
    };
}

/// Defines the test `HANDLE::CASE::of_RELEASE` for each release. It passes the case and the arguments to the function.
macro_rules! tests {
    ($handle:ident, $name:ident, [$($release:ident),+], the_server) => {};
    ($handle:ident, $name:ident, [$($release:ident),+], $test:tt) => {
        mod $name {
            use super::super::*;

            $(#[test]
            fn $release() {
                tests!(@run case!($release, $handle, $name), $test);
            })+
        }
    };
    (@run $case:expr, [$module:ident::$function:ident $(::<$($type:ty),+>)? ($($argument:expr),*)]) => {
        run(Box::pin(crate::earlier::$module::$function $(::<$($type),+>)? ($case $(, $argument)*)))
    };
}

macro_rules! table {
    ($($handle:ident since $since:ident { $($name:ident: $($release:ident),+ => $test:tt;)+ })+) => {
        const TABLE: &[Row] = &[$(Row {
            handle: stringify!($handle),
            since: release(stringify!($since)),
            cases: &[$($(case!($release, $handle, $name),)+)+],
        },)+];

        $(mod $handle {
            $(tests!($handle, $name, [$($release),+], $test);)+
        })+
    };
}

// The cases of `the_server` need its program. `kv/tests/service/earlier.rs` opens all that the tree has.
table! {
    storage since of_2b2d7bf {
        whole: of_2b2d7bf, of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca
            => [storage::book_of::<Whole>(&[])];
        changes: of_2b2d7bf, of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca
            => [storage::book_of::<Changes>(&[])];
        pieces: of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca
            => [storage::book_of::<Changes>(&["a", "b"])];
        deltas: of_d3515266, of_11b429ca => [zab::deltas()];
        wrapped: of_11b429ca => [storage::wrapped_ring()];
        raft: of_2b2d7bf => [storage::raft_store()];
        abd: of_2b2d7bf => [storage::abd_store()];
        rounds: of_8e0ae24 => [layers::rounds_storage()];
        paxos_commit: of_8e0ae24 => [layers::commit_storage()];
    }
    recordings since of_2b2d7bf {
        raft: of_2b2d7bf, of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => [recordings::raft()];
        abd: of_2b2d7bf, of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => [recordings::abd()];
        multi_paxos: of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => [recordings::multi_paxos()];
        paxos: of_d3515266, of_11b429ca => [recordings::paxos()];
        rounds: of_8e0ae24 => [layers::rounds_recording()];
        paxos_commit: of_8e0ae24 => [layers::commit_recording()];
    }
    key_value since of_2b2d7bf {
        raft: of_2b2d7bf, of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => the_server;
        abd: of_2b2d7bf, of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => the_server;
        paxos: of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => the_server;
    }
    key_value_backup since of_8e0ae24 {
        raft: of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => the_server;
    }
    values since of_8e0ae24 {
        signed: of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => [values::signed()];
        typed_text: of_8e0ae24, of_28eb5bf0, of_5302dc45, of_d3515266, of_11b429ca => [values::typed_text()];
        nested_text: of_8e0ae24 => [values::nested_text()];
        wrapped_maps: of_11b429ca => [maps::hashes_stay()];
    }
    replica since of_28eb5bf0 {
        raft_memory: of_d3515266, of_11b429ca => [replicas::cluster(2, Raft, Memory)];
        raft_checkable: of_d3515266, of_11b429ca => [replicas::cluster(1, Raft, Checkable)];
        raft_disk: of_d3515266, of_11b429ca => [replicas::cluster(1, Raft, Disk(22))];
        paxos_memory: of_d3515266, of_11b429ca => [replicas::cluster(2, MultiPaxos, Memory)];
        paxos_disk: of_d3515266, of_11b429ca => [replicas::cluster(1, MultiPaxos, Disk(22))];
        single_raft_memory: of_28eb5bf0 => [lists::single(Raft, false)];
        single_raft_disk: of_28eb5bf0 => [lists::single(Raft, true)];
        single_paxos_memory: of_28eb5bf0 => [lists::single(MultiPaxos, false)];
        single_paxos_disk: of_28eb5bf0 => [lists::single(MultiPaxos, true)];
        postcard: of_5302dc45, of_d3515266 => [lists::cluster(42)];
        unconverted: of_11b429ca => [lists::cluster(48)];
        half_converted: of_11b429ca => [lists::cluster(48)];
        converted: of_11b429ca => [lists::cluster(48)];
        raft_keys: of_11b429ca => [keys::in_memory(2, Raft)];
        paxos_keys: of_11b429ca => [keys::in_memory(1, MultiPaxos)];
        postcard_keys: of_11b429ca => [keys::in_memory(1, Raft)];
        disk_time: of_11b429ca => [keys::on_disk()];
        cbor: of_d3515266, of_11b429ca => [cbor::shapes()];
        embedded_postcard: of_d3515266, of_11b429ca => [cbor::embedded_postcard()];
    }
    replica_backup since of_5302dc45 {
        postcard: of_5302dc45, of_d3515266 => [lists::backup(42)];
        unconverted: of_11b429ca => [lists::backup(48)];
        raft_memory: of_d3515266, of_11b429ca => [replicas::backup(Raft, Memory)];
        raft_checkable: of_d3515266, of_11b429ca => [replicas::backup(Raft, Checkable)];
        raft_disk: of_d3515266, of_11b429ca => [replicas::backup(Raft, Disk(0))];
        paxos_memory: of_d3515266 => [replicas::backup(MultiPaxos, Memory)];
        paxos_disk: of_d3515266 => [replicas::backup(MultiPaxos, Disk(0))];
        raft_keys: of_11b429ca => [keys::backup_in_memory()];
        postcard_keys: of_11b429ca => [keys::backup_in_memory()];
        disk_time: of_11b429ca => [keys::backup_on_disk()];
    }
    locks since of_d3515266 {
        queue: of_d3515266, of_11b429ca => [locks::queue()];
    }
    crdt since of_5302dc45 {
        map: of_5302dc45, of_d3515266, of_11b429ca => [crdts::maps(3)];
        unconverted: of_11b429ca => [crdts::maps(7)];
        half_converted: of_11b429ca => [crdts::maps(7)];
        restored: of_11b429ca => [crdts::maps(4)];
        unsorted_keys: of_11b429ca => [maps::crdt_keys()];
        counter: of_d3515266, of_11b429ca => [crdts::counter()];
        set: of_d3515266, of_11b429ca => [crdts::set()];
        map_with_snapshot: of_d3515266, of_11b429ca => [crdts::map_with_snapshot()];
        text: of_d3515266 => [crdts::text("")];
        packed_text: of_11b429ca => [crdts::text("")];
        postcard_text: of_11b429ca => [crdts::text("")];
        initial_text: of_11b429ca => [crdts::text("tea, café time")];
    }
    crdt_backup since of_11b429ca {
        map: of_11b429ca => [crdts::backup_of_map()];
        packed_text: of_11b429ca => [crdts::backup_of_text()];
    }
    dynamo since of_28eb5bf0 {
        strict: of_28eb5bf0 => [dynamo::strict()];
        postcard: of_5302dc45 => [dynamo::cluster(false)];
        cbor: of_d3515266, of_11b429ca => [dynamo::cluster(true)];
        unconverted: of_11b429ca => [dynamo::cluster(true)];
        half_converted: of_11b429ca => [dynamo::cluster(true)];
        unsorted_keys: of_11b429ca => [maps::dynamo_keys()];
    }
    spanner since of_28eb5bf0 {
        single: of_28eb5bf0 => [spanner::shard::<u32>(1, vec![(1, 2), (2, 300)])];
        postcard: of_5302dc45 => [spanner::shard::<u32>(3, vec![(1, 300)])];
        cbor: of_d3515266 => [spanner::shard::<u32>(3, vec![(1, 300)])];
        strings: of_d3515266 => [spanner::shard::<String>(1, vec![(1, "tea".into())])];
        three_keys: of_11b429ca => [spanner::shard::<u32>(3, vec![(1, 300), (2, 20), (3, 30)])];
        unconverted: of_11b429ca => [spanner::shard::<u32>(3, vec![(1, 300), (2, 20), (3, 30)])];
        half_converted: of_11b429ca => [spanner::shard::<u32>(3, vec![(1, 300), (2, 20), (3, 30)])];
    }
    gfs since of_28eb5bf0 {
        records: of_28eb5bf0 => [files::gfs(1, "one two", &["first", "second"])];
        text: of_5302dc45, of_d3515266, of_11b429ca => [files::gfs(3, "one\ntwo\n", &[])];
    }
    map_reduce since of_28eb5bf0 {
        interrupted_job: of_28eb5bf0 => [files::job(2, "words", "records", 1)];
        waiting_job: of_5302dc45, of_d3515266, of_11b429ca => [files::job(3, "lines", "text", 3)];
    }
    zab since of_5302dc45 {
        history: of_5302dc45, of_d3515266, of_11b429ca => [zab::history()];
    }
    commit since of_5302dc45 {
        two_phase: of_5302dc45, of_d3515266, of_11b429ca => [commit::decision(false)];
        paxos_commit: of_5302dc45, of_d3515266, of_11b429ca => [commit::decision(true)];
        sharded: of_5302dc45, of_d3515266, of_11b429ca => [commit::shard()];
    }
    pbft since of_d3515266 {
        checkpoint: of_d3515266, of_11b429ca => [pbft::checkpoint()];
        unsorted_maps: of_11b429ca => [maps::pbft_digests()];
    }
}

#[test]
fn each_handle_has_a_fixture_of_each_release_since_its_first() {
    for row in TABLE {
        let first = RELEASES.iter().position(|release| *release == row.since).expect("the release is listed");
        let expected = BTreeSet::from_iter(RELEASES[first..].iter().copied());
        let named = BTreeSet::from_iter(row.cases.iter().map(|case| case.release));
        assert_eq!(named, expected, "the releases with a fixture of `{}`, and those with that handle", row.handle);
    }
}

#[test]
fn the_table_names_exactly_the_fixtures_of_the_tree() {
    let cases = TABLE.iter().flat_map(|row| row.cases);
    let named = BTreeSet::from_iter(cases.map(|case| [case.release, case.handle, case.name].join("/")));
    let found = BTreeSet::from_iter(earlier::cases().iter().map(|case| case.join("/")));
    let missing = Vec::from_iter(named.difference(&found));
    assert!(missing.is_empty(), "tests/data/earlier lacks {missing:?}");
    let unnamed = Vec::from_iter(found.difference(&named));
    assert!(unnamed.is_empty(), "no test opens {unnamed:?}; add them to the table");
}
