use super::*;
use crate::consensus::replicated_log::catch_up::CatchUp;
use crate::consensus::replicated_log::snapshot::Arrival;
use std::collections::BTreeMap;

const BASE: u64 = 100;
const APPLIED: u64 = BASE + 128;
const SIZE: u64 = 1000;

/// A leader that sends a snapshot to one follower.
struct Leader {
    durable: Durable<Command, Vec<u8>>,
    transfers: BTreeMap<Id, Transfer<Vec<u8>>>,
    arrival: Arrival<Vec<u8>>,
}

impl Leader {
    fn sending(index: u64, number: u64) -> Self {
        let transfers = [(Id::from(1), Transfer { snapshot: snapshot(index, 9), number })].into();
        Leader { durable: compacted(BASE, APPLIED), transfers, arrival: Arrival::default() }
    }

    fn postpones(&mut self, uncompacted: u64, matched: Option<u64>) -> bool {
        let Leader { durable, transfers, arrival } = self;
        CatchUp { durable, transfers, arrival, applied: APPLIED, uncompacted, size: SIZE }
            .postpones_compaction(|_| matched)
    }
}

#[test]
fn compaction_waits_from_the_first_acknowledgment_until_the_entries_outweigh_the_machine() {
    assert!(!Leader::sending(BASE, 0).postpones(0, Some(0)));
    assert!(Leader::sending(BASE, 1).postpones(SIZE - 1, Some(0)));
    assert!(!Leader::sending(BASE, 1).postpones(SIZE, Some(0)));
}

#[test]
fn after_the_transfer_compaction_waits_until_the_follower_has_nearly_the_whole_log() {
    let cases = [(BASE - 1, false), (BASE, true), (APPLIED - 3, true), (APPLIED - 2, false), (APPLIED + 1, false)];
    for (matched, waits) in cases.map(|(matched, waits)| (Some(matched), waits)).into_iter().chain([(None, false)]) {
        let mut leader = Leader::sending(BASE, 1);
        leader.postpones(0, Some(0));
        leader.transfers.clear();
        assert_eq!(leader.postpones(0, matched), waits, "{matched:?}");
        assert_eq!(leader.postpones(0, Some(BASE)), waits, "a follower that lags again does not count");
    }
}

#[test]
fn a_transfer_that_the_log_does_not_continue_switches_to_the_latest_snapshot() {
    let mut leader = Leader::sending(BASE - 1, 5);
    assert!(!leader.postpones(0, Some(0)));
    assert_eq!(leader.transfers[&Id::from(1)], Transfer { snapshot: snapshot(BASE, 2), number: 0 });
}
