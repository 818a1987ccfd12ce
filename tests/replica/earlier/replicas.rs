//! The replicas of a [ledger](super::ledger) that commit d3515266 has written in CBOR open whole, as do their backups.
//!
//! Each cluster ran with `log_bytes(4096)`. The commands had 600 bytes of padding, so the log was compacted repeatedly.
//!
//! 1. Version 0 pushed 0 to 9, the first in a session. In `raft_memory`, replica 1 had joined through the only founder.
//!    With Raft, a learner was added under the next ID, and removed.
//! 2. All replicas were shut down and started with version 1, which took effect.
//! 3. It pushed 10 to 19, and wrote the backup. Each replica took a snapshot.
//! 4. It pushed 20 and 21, which reached the journal or the machine's disk.
//! 5. It pushed 22 in a second session. That command had no padding, so only the log has it.
//!
//! `sessions.json` has both sessions as they were before their commands.

use super::fixtures::Fixture;
use super::ledger::{self, Handle, Machine, entries, push};
use crate::cluster::{bounded, free_address, until_some};
use synod::runtime::replica::{Engine, Error, Options, Outcome, Session};

const RELEASE: &str = "d3515266";

/// The number of entries in each cluster.
pub const ENTRIES: u64 = 23;

const ON_DISK: Machine = Machine::Disk(22);

#[tokio::test]
async fn raft_with_a_machine_in_memory() {
    bounded(opens_whole("raft_memory", 2, Engine::Raft, Machine::Memory)).await
}

#[tokio::test]
async fn raft_with_a_checkable_machine() {
    bounded(opens_whole("raft_checkable", 1, Engine::Raft, Machine::Checkable)).await
}

#[tokio::test]
async fn raft_with_a_machine_on_disk() {
    bounded(opens_whole("raft_disk", 1, Engine::Raft, ON_DISK)).await
}

#[tokio::test]
async fn multi_paxos_with_a_machine_in_memory() {
    bounded(opens_whole("paxos_memory", 2, Engine::MultiPaxos, Machine::Memory)).await
}

#[tokio::test]
async fn multi_paxos_with_a_machine_on_disk() {
    bounded(opens_whole("paxos_disk", 1, Engine::MultiPaxos, ON_DISK)).await
}

async fn opens_whole(name: &str, replicas: usize, engine: Engine, mut machine: Machine) {
    let fixture = Fixture::new(RELEASE, name, replicas);
    let mut count = ENTRIES;
    // The second start reads what the first has made of the directories.
    for _ in 0..2 {
        let mut handles = Vec::new();
        for id in 0..replicas {
            let options = Options::from_config(fixture.path(id), fixture.config(id, None)).engine(engine);
            handles.push(ledger::open(machine, options).await);
        }
        for handle in &handles {
            retries_are_recognized(&fixture, handle).await;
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
    the_backup_is_restored(&fixture, engine, machine).await;
}

/// The caller must check that no entry was added.
async fn retries_are_recognized(fixture: &Fixture, replica: &Handle) {
    let sessions = std::fs::read(fixture.path("sessions.json")).unwrap();
    let [mut first, mut second]: [Session; 2] = serde_json::from_slice(&sessions).unwrap();
    // This session's command is in the snapshot, and was not this one.
    let other = replica.propose_once(&mut first, push(99)).await;
    assert!(matches!(other, Err(Error::NotARetry)), "{other:?}");
    match replica.propose_once(&mut second, push(ENTRIES - 1)).await {
        Ok(output) => assert_eq!(output, entries(ENTRIES)),
        Err(error) => assert_eq!(error.outcome(), Outcome::Applied, "{error}"),
    }
}

async fn the_backup_is_restored(fixture: &Fixture, engine: Engine, machine: Machine) {
    let empty = if matches!(machine, Machine::Disk(_)) { Machine::Disk(0) } else { machine };
    let options = Options::new(fixture.path("restored"), 0, [free_address()]).restore(fixture.path("backup"));
    let replica = ledger::open(empty, options.engine(engine)).await;
    assert_eq!(replica.propose(push(20)).await.unwrap(), entries(21));
}
