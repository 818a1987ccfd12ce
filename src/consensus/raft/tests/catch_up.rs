//! Compaction while a follower catches up. `tests/flow_control` runs the whole exchange on a slow link.

use super::*;
use crate::by_hand::Cluster;
use crate::quorum::ProcessSet;

/// A machine without state that reports a size, and has a snapshot of many parts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Large;

impl StateMachine for Large {
    type Command = ();
    type Output = ();
    type Part = ();

    fn apply(&mut self, (): &()) {}

    fn size(&self) -> u64 {
        40
    }

    fn snapshot(&self) -> Vec<()> {
        vec![(); 8]
    }

    fn restore<'p>(&mut self, _: impl Iterator<Item = &'p ()>) {}
}

/// Proposes commands, which the third server does not receive. Returns the base of the leader's log.
fn write(cluster: &mut Cluster<Raft<Large>>, numbers: std::ops::Range<u64>) -> u64 {
    for number in numbers {
        cluster.settle_but(|_, to| to == 2);
        cluster.request(0, Request::Propose { number, command: () });
    }
    cluster.settle_but(|_, to| to == 2);
    cluster.processes[0].state.durable.log.base().index
}

fn run_until(cluster: &mut Cluster<Raft<Large>>, is_done: fn(&StateOf<Large>) -> bool) {
    for _ in 0..200 {
        if is_done(&cluster.processes[0].state) {
            return;
        }
        if cluster.in_flight.is_empty() {
            cluster.timeout(0, Timer::Heartbeat);
        }
        cluster.deliver(0);
    }
    panic!("the transfer makes no progress");
}

/// A snapshot is due after 20 commands.
#[test]
fn a_leader_postpones_compaction_while_a_follower_receives_its_snapshot_and_the_entries_after_it() {
    let voters = Configuration::new(ProcessSet::all(3)).expect("there are voters");
    let server = Raft::new(voters, Large).snapshots(1, 0);
    let mut cluster = Cluster::new(vec![server; 3]);
    cluster.timeout(0, Timer::Election);
    let base = write(&mut cluster, 0..41);
    assert!(base > 0);
    run_until(&mut cluster, |leader| leader.transfers.values().any(|transfer| transfer.number > 0));
    assert_eq!(write(&mut cluster, 41..65), base);
    run_until(&mut cluster, |leader| leader.transfers.is_empty());
    assert_eq!(write(&mut cluster, 65..71), base);
    assert!(write(&mut cluster, 71..81) > base, "the entries outweigh the machine");
}
