//! Replicas of a [ledger](super::ledger) in CBOR, with an upgrade and with sessions.
//!
//! Each cluster ran with `log_bytes(4096)`. The commands had 600 bytes of padding, so the log was compacted repeatedly.
//!
//! 1. Version 0 pushed 0 to 9, the first in a session. In `raft_memory`, replica 1 had joined through the only founder.
//!    With Raft, a learner was added under the next ID, and removed.
//! 2. All replicas were shut down and started with version 1, which took effect.
//! 3. It pushed 10 to 19, and wrote the backup. Each replica took a snapshot.
//! 4. It pushed 20 and 21, which reached the journal or the machine's disk.
//! 5. It pushed 22 in a second session. That command had no padding, so only the log has it.
//! 6. 11b429ca retried that command, and then offered 99 as a retry in the first session. Neither was applied. Its
//!    `paxos_memory` kept copies of outputs for retries, and its other machines in memory recomputed them.
//!
//! For a machine on disk, `sessions.json` has both sessions as they were before their commands.

use super::fixtures::Case;
use super::ledger::{self, Handle, Machine, entries, push};
use crate::cluster::{free_address, until_some};
use synod::runtime::replica::{Engine, Error, Outcome, Session};

/// The number of entries in each cluster.
pub const ENTRIES: u64 = 23;

pub async fn cluster(case: Case, replicas: usize, engine: Engine, mut machine: Machine) {
    let fixture = case.copy(replicas);
    let mut count = ENTRIES;
    for _ in 0..2 {
        let mut handles = Vec::new();
        for id in 0..replicas {
            handles.push(ledger::open(machine, fixture.options(id, None).engine(engine)).await);
        }
        for handle in &handles {
            if matches!(machine, Machine::Disk(_)) {
                retries_are_recognized(case, handle).await;
            }
            assert_eq!(handle.propose(push(count)).await.unwrap(), entries(count + 1));
            count += 1;
            until_some(|| (handle.status().borrow().version == 1).then_some(())).await;
            let members = Vec::from_iter(handle.members().iter().map(|member| (member.id, member.is_voter)));
            assert_eq!(members, Vec::from_iter((0..replicas).map(|id| (id, true))));
        }
        if engine == Engine::Raft {
            let error = handles[0].add_learner(replicas, free_address()).await.unwrap_err();
            assert!(error.to_string().contains(&format!("replica {replicas} was removed")), "{error}");
        }
        for handle in handles {
            handle.shutdown().await.unwrap();
        }
        if let Machine::Disk(stored) = &mut machine {
            *stored = count;
        }
    }
}

/// The caller must check that no entry was added.
async fn retries_are_recognized(case: Case, replica: &Handle) {
    let [mut first, mut second]: [Session; 2] = case.json("sessions.json");
    // This session's command is in the snapshot, and was not this one.
    let other = replica.propose_once(&mut first, push(99)).await;
    assert!(matches!(other, Err(Error::NotARetry)), "{other:?}");
    match replica.propose_once(&mut second, push(ENTRIES - 1)).await {
        Ok(output) => assert_eq!(output, entries(ENTRIES)),
        Err(error) => assert_eq!(error.outcome(), Outcome::Applied, "{error}"),
    }
}

pub async fn backup(case: Case, engine: Engine, mut machine: Machine) {
    let fixture = case.copy(1);
    for next in 20..22 {
        let replica = ledger::open(machine, fixture.restoring().engine(engine)).await;
        assert_eq!(replica.propose(push(next)).await.unwrap(), entries(next + 1));
        replica.shutdown().await.unwrap();
        if let Machine::Disk(stored) = &mut machine {
            *stored = next + 1;
        }
    }
}
