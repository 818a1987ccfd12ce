//! Expires leases.
//!
//! Every node counts down each lease from the moment at which it applies the last renewal, so no lease expires early.
//! The leader proposes the expiry, which takes effect only if the lease has not been renewed in the meantime.
//!
//! A holder cannot renew without a leader, so the countdown pauses while there is none. The first leader change after a
//! renewal also restarts it, and later ones do not. An abandoned lease therefore lasts about twice its TTL at most,
//! counting only time with a leader. The countdowns are written to a file, or restarts would extend them without bound.

use super::Standing;
use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Indication, Request};
use synod::runtime::Handle;
use synod::runtime::countdown::{Countdowns, Tick};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use tokio::sync::watch;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{Instant, sleep};

/// The name of the file with the countdowns, in the data directory.
pub const FILE: &str = "synod.leases";

/// The time between two ticks.
const TICK: Duration = Duration::from_millis(100);

/// The time between two writes of the file, which is the most that a restart adds to a lease.
const CHECKPOINT: Duration = Duration::from_millis(500);

fn advance(countdowns: &mut Countdowns, store: &Keyspace, tick: Tick) {
    // After a restart the store is behind the file, until the log is replayed. A lease's ID is a version.
    countdowns.retain(|id| id > store.map().version() || store.lease(id).is_some());
    countdowns.advance(store.leases(), tick);
}

/// Reads the file. Without an intact one every countdown starts again, which is safe.
fn read(file: &Path) -> Option<Countdowns> {
    let bytes = fs::read(file).ok()?;
    let (checksum, rest) = bytes.split_first_chunk()?;
    let (countdowns, unused) = postcard::take_from_bytes(rest).ok()?;
    (crc32fast::hash(&rest[..rest.len() - unused.len()]) == u32::from_le_bytes(*checksum)).then_some(countdowns)
}

/// Overwrites the start of the file. It is not synced, since losing it only extends leases.
fn write(countdowns: &Countdowns, file: &Path) -> io::Result<()> {
    let bytes = postcard::to_vec(countdowns).map_err(io::Error::other)?;
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.write(true).create(true).truncate(false).open(file)?;
    file.write_all(&[&crc32fast::hash(&bytes).to_le_bytes()[..], &bytes].concat())
}

/// Runs until the node stops.
pub async fn run(
    node: Handle<Request<Action>, Indication<Reply>>,
    standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
    file: PathBuf,
) {
    let file: Arc<Path> = file.into();
    let read = spawn_blocking({
        let file = file.clone();
        move || read(&file)
    });
    let mut countdowns = read.await.ok().flatten().unwrap_or_default();
    let (mut last, mut written, mut writing) = (None, Instant::now(), None::<JoinHandle<()>>);
    while standing.has_changed().is_ok() {
        sleep(TICK).await;
        let Standing { leader: Some(_), term, replicated: Some(replicated), .. } = standing.borrow().clone() else {
            last = None;
            continue;
        };
        // Read after the state, so that a countdown never starts before its renewal.
        let now = Instant::now();
        let before = last.replace((term, now)).filter(|(before, _)| *before == term);
        advance(
            &mut countdowns,
            &replicated.machine,
            before.map_or(Tick::NewLeader, |(_, then)| Tick::Passed(now - then)),
        );
        for (lease, renewals) in if replicated.leads { countdowns.take_expired() } else { Vec::new() } {
            let command = Action::End { lease, renewals: Some(renewals) };
            let (node, number) = (node.clone(), requests.fetch_add(1, Relaxed));
            tokio::spawn(async move {
                // If this fails, the lease is still there and its expiry is proposed again.
                let _ = node.call_numbered(Request::Propose { number, command }, number, super::log::number_of).await;
            });
        }
        let is_due = !countdowns.is_empty() && now - written >= CHECKPOINT;
        if is_due && writing.as_ref().is_none_or(JoinHandle::is_finished) {
            let (countdowns, file) = (countdowns.clone(), file.clone());
            let write = move || {
                write(&countdowns, &file).unwrap_or_else(|error| tracing::debug!("cannot write {file:?}: {error}"));
            };
            (written, writing) = (now, Some(spawn_blocking(write)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::consensus::raft::StateMachine;

    fn leased() -> (Keyspace, Countdowns) {
        let (mut store, mut countdowns) = (Keyspace::default(), Countdowns::default());
        store.apply(&Action::Grant { identity: None, ttl: 10_000 });
        assert_eq!(pass(&mut countdowns, &store, 60), [], "time before the grant does not count");
        (store, countdowns)
    }

    fn pass(countdowns: &mut Countdowns, store: &Keyspace, seconds: u64) -> Vec<(u64, u64)> {
        advance(countdowns, store, Tick::Passed(Duration::from_secs(seconds)));
        countdowns.take_expired()
    }

    #[test]
    fn a_lease_expires_a_ttl_after_its_last_renewal() {
        let (mut store, mut countdowns) = leased();
        assert_eq!(pass(&mut countdowns, &store, 9), []);
        store.apply(&Action::Renew { lease: 1 });
        assert_eq!([5, 9].map(|seconds| pass(&mut countdowns, &store, seconds)), [[], []]);
        assert_eq!(pass(&mut countdowns, &store, 1), [(1, 1)]);
        assert_eq!(pass(&mut countdowns, &store, 1), [(1, 1)], "it is proposed until it has ended");
        store.apply(&Action::End { lease: 1, renewals: Some(1) });
        assert_eq!((pass(&mut countdowns, &store, 1), countdowns), (vec![], Countdowns::default()));
    }

    #[test]
    fn only_the_first_leader_change_after_a_renewal_extends_a_lease() {
        let (mut store, mut countdowns) = leased();
        for renewals in 0..2 {
            for seconds in [9, 3, 3, 3] {
                assert_eq!(pass(&mut countdowns, &store, seconds), []);
                advance(&mut countdowns, &store, Tick::NewLeader);
            }
            assert_eq!(pass(&mut countdowns, &store, 1), [(1, renewals)]);
            store.apply(&Action::Renew { lease: 1 });
            pass(&mut countdowns, &store, 0);
        }
    }

    #[test]
    fn a_countdown_survives_a_restart_and_a_damaged_file_is_ignored() {
        let (directory, (granted, mut countdowns)) = (tempfile::tempdir().expect("a directory"), leased());
        let (file, mut renewed) = (directory.path().join(FILE), granted.clone());
        renewed.apply(&Action::Renew { lease: 1 });
        assert_eq!([0, 9].map(|seconds| pass(&mut countdowns, &renewed, seconds)), [[], []]);
        fs::write(&file, [7; 100]).and_then(|()| write(&countdowns, &file)).expect("there is room");
        let mut countdowns = read(&file).expect("it is intact");
        for replayed in [&Keyspace::default(), &granted] {
            assert_eq!(pass(&mut countdowns, replayed, 0), []);
        }
        assert_eq!(pass(&mut countdowns, &renewed, 1), [(1, 1)]);
        let mut bytes = fs::read(&file).expect("it was written");
        bytes[7] ^= 1;
        fs::write(&file, bytes).expect("there is room");
        assert_eq!(read(&file), None);
    }
}
