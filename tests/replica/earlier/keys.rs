//! Replicas of an [office](super::office), with idempotency keys, the replicated time and locks.
//!
//! Each cluster ran with `log_bytes(4096)`, kept keys for a century, and held leases for a day. `postcard_keys` was
//! configured to use postcard.
//!
//! 1. `report` was acquired and released, and `leader` was won.
//! 2. The notes 0 to 9 were proposed with their [keys](key), and the first key again. Note 10 was in a session.
//! 3. The backup was written, and each replica took a snapshot.
//! 4. `printer` was won, and a second campaign began to wait for it. The notes 11 to 13 reached the journal.
//! 5. Note 14 and a retry of key 1 followed, and note 15 in a second session. Both sessions retried their notes.
//!
//! `disk_time` has a machine on disk. It got the notes 0 to 10, wrote the backup, took a snapshot, and got 11 to 13.
//! `notes.json` and `locks.json` have what the release itself read at the end.

use super::fixtures::Case;
use super::office::{Note, Office, Stamped};
use std::time::UNIX_EPOCH;
use synod::runtime::replica::{Engine, Replica, Replicated, Sandbox};

/// The number of notes in the snapshots and the backups.
const IN_SNAPSHOT: usize = 11;

/// The notes that were proposed in a session, and so have no key.
const IN_SESSIONS: [u64; 2] = [10, 15];

/// The name of a lock, the value of a campaign, and its token.
type Lease = (String, String, u64);

fn key(number: u64) -> String {
    format!("key-{number}")
}

fn note(number: u64, token: u64) -> Note {
    Note { number, token, padding: String::new() }
}

/// Runs a test whose clock is far behind, so that only the stored data keeps the time and the tokens from going back.
async fn in_the_past(test: impl Future<Output = ()> + Send + 'static) {
    let sandbox = Sandbox::new(1);
    sandbox.set_date(0, UNIX_EPOCH);
    sandbox.run(0, test).await
}

/// Adds a new note to the expected ones.
fn append(notes: &mut Vec<Stamped>, new: Stamped) {
    let last = notes.last().unwrap();
    assert!(new.index > last.index && new.time >= last.time, "{new:?} follows {last:?}");
    notes.push(new);
}

/// Checks the state and the output of each key, and then proposes a note with this token.
async fn continues(office: &Replicated<Office>, notes: &mut Vec<Stamped>, token: u64) {
    for stamped in notes.iter().filter(|stamped| !IN_SESSIONS.contains(&stamped.number)) {
        assert_eq!(office.propose_with_key(key(stamped.number), note(99, 0)).await.unwrap(), *stamped);
    }
    assert_eq!(office.read(()).await.unwrap(), *notes);
    let number = notes.len() as u64;
    append(notes, office.propose_with_key(key(number), note(number, token)).await.unwrap());
}

async fn leases(office: &Replicated<Office>) -> Vec<Lease> {
    let listed = office.locks().list().await.unwrap();
    listed.iter().map(|lease| (lease.name().into(), lease.value().into(), lease.token())).collect()
}

async fn assert_tokens_grow(office: &Replicated<Office>, beyond: u64) {
    let report = office.locks().try_acquire("report").await.unwrap().expect("it was released");
    assert!(report.token() > beyond);
    report.release().await;
}

pub async fn in_memory(case: Case, replicas: usize, engine: Engine) {
    in_the_past(async move {
        let fixture = case.copy(replicas);
        let mut notes: Vec<Stamped> = case.json("notes.json");
        let [leader, printer, waiter]: [Lease; 3] = case.json("locks.json");
        for is_last in [false, true] {
            let mut offices = Vec::new();
            for id in 0..replicas {
                let options = fixture.options(id, None).engine(engine);
                offices.push(Replicated::open(Office::default(), options).await.unwrap());
            }
            for office in &offices {
                assert_eq!(leases(office).await, [leader.clone(), printer.clone(), waiter.clone()]);
                continues(office, &mut notes, leader.2).await;
                assert_eq!(notes.last().unwrap().lock.as_deref(), Some("leader"));
            }
            if is_last {
                assert!(offices[0].locks().revoke_now("printer", printer.2).await.unwrap());
                assert_eq!(offices[0].locks().holder("printer").await.unwrap().unwrap().token(), waiter.2);
                assert_tokens_grow(&offices[0], waiter.2).await;
            }
            for office in offices {
                office.shutdown().await.unwrap();
            }
        }
    })
    .await
}

pub async fn backup_in_memory(case: Case) {
    in_the_past(async move {
        let fixture = case.copy(1);
        let cluster = Case { handle: "replica", ..case };
        let mut notes: Vec<Stamped> = cluster.json("notes.json");
        notes.truncate(IN_SNAPSHOT);
        let [leader, ..]: [Lease; 3] = cluster.json("locks.json");
        for _ in 0..2 {
            let office = Replicated::open(Office::default(), fixture.restoring()).await.unwrap();
            continues(&office, &mut notes, 0).await;
            assert_tokens_grow(&office, leader.2).await;
            office.shutdown().await.unwrap();
        }
    })
    .await
}

/// Checks the state of a machine on disk, and then proposes a note.
async fn continues_on_disk(office: Replica<Note, Vec<Stamped>>, notes: &mut Vec<Stamped>) {
    assert_eq!(office.read(note(0, 0)).await.unwrap(), *notes);
    let mut output = office.propose(note(notes.len() as u64, 0)).await.unwrap();
    append(notes, output.pop().unwrap());
    office.shutdown().await.unwrap();
}

/// The machine lacks the last three notes, which must get their first times again.
pub async fn on_disk(case: Case) {
    in_the_past(async move {
        let fixture = case.copy(1);
        let mut notes: Vec<Stamped> = case.json("notes.json");
        for stored in [IN_SNAPSHOT, notes.len() + 1] {
            let office = Replica::open_on_disk(Office(notes[..stored].to_vec()), fixture.options(0, None));
            continues_on_disk(office.await.unwrap(), &mut notes).await;
        }
    })
    .await
}

pub async fn backup_on_disk(case: Case) {
    in_the_past(async move {
        let fixture = case.copy(1);
        let mut notes: Vec<Stamped> = Case { handle: "replica", ..case }.json("notes.json");
        notes.truncate(IN_SNAPSHOT);
        for stored in [0, IN_SNAPSHOT + 1] {
            let office = Replica::open_on_disk(Office(notes[..stored].to_vec()), fixture.restoring());
            continues_on_disk(office.await.unwrap(), &mut notes).await;
        }
    })
    .await
}
