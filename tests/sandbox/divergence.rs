//! Replicas whose states differ, or only seem to.

use crate::chain::{Chain, FAULTY};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashMap, HashSet, VecDeque};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use synod::runtime::replica::{Error, MemoryStateMachine, Replica, Replicated, Sandbox};
use tokio::time::{sleep, timeout};

#[tokio::test(start_paused = true)]
async fn the_replica_that_differs_stops() {
    for is_on_disk in [false, true] {
        let sandbox = Sandbox::new(3);
        let open = async |id| match is_on_disk {
            true => Replica::open_on_disk(Chain::default(), sandbox.options(id)).await.unwrap(),
            false => Replica::open(Chain::default(), sandbox.options(id)).await.unwrap(),
        };
        let all = [open(0).await, open(1).await, open(2).await];
        all[0].propose((1, FAULTY.into())).await.unwrap();
        let mut errors = Vec::new();
        for replica in &all {
            errors.extend(timeout(Duration::from_secs(12), replica.stopped()).await);
        }
        assert!(matches!(errors[..], [Error::Diverged(_)]), "{errors:?}");
    }
}

#[derive(Default, Serialize, Deserialize)]
struct Board {
    #[serde(with = "pairs")]
    cells: HashMap<(u8, u8), HashSet<u8>>,
    #[serde(with = "letters")]
    letters: HashSet<char>,
    queue: VecDeque<u8>,
    order_counts: bool,
}

/// Saves a map as a list that is built for the occasion.
mod pairs {
    use super::*;

    type Cells = HashMap<(u8, u8), HashSet<u8>>;

    pub fn serialize<S: serde::Serializer>(cells: &Cells, serializer: S) -> Result<S::Ok, S::Error> {
        (&Vec::from_iter(cells),).serialize(serializer)
    }

    pub fn deserialize<'d, D: serde::Deserializer<'d>>(deserializer: D) -> Result<Cells, D::Error> {
        <(Vec<_>,)>::deserialize(deserializer).map(|(pairs,)| pairs.into_iter().collect())
    }
}

/// Saves a hash set as one string, in its order of iteration.
pub mod letters {
    use super::*;

    pub fn serialize<S: serde::Serializer>(letters: &HashSet<char>, serializer: S) -> Result<S::Ok, S::Error> {
        String::from_iter(letters).serialize(serializer)
    }

    pub fn deserialize<'d, D: serde::Deserializer<'d>>(deserializer: D) -> Result<HashSet<char>, D::Error> {
        String::deserialize(deserializer).map(|text| text.chars().collect())
    }
}

#[derive(Clone, Copy, Serialize, Deserialize)]
enum Move {
    Mark(u8),
    Write(char),
    /// Has another effect on a faulty replica: the same numbers in another order.
    Enqueue,
    /// Has another effect on a faulty replica: another number.
    Miscount,
    CountOrder,
}

/// The flag says whether this replica is faulty.
#[derive(Serialize, Deserialize)]
struct Player(Board, #[serde(skip)] bool);

impl MemoryStateMachine for Player {
    type Command = Move;
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, command: Move) {
        let Player(board, is_faulty) = self;
        match command {
            Move::Mark(row) => board.cells.extend((0..2).map(|column| ((row, column), [1, 2, row].into()))),
            Move::Write(letter) => _ = board.letters.insert(letter),
            Move::Enqueue => board.queue.extend(if *is_faulty { [2, 1] } else { [1, 2] }),
            Move::Miscount => board.queue.push_back(u8::from(*is_faulty)),
            Move::CountOrder => board.order_counts = true,
        }
    }

    fn query(&self, (): ()) {}

    fn state_digest(&self) -> Option<u64> {
        let fold = |digest: u64, number: &u8| digest.wrapping_mul(31).wrapping_add((*number).into());
        self.0.order_counts.then(|| self.0.queue.iter().fold(0, fold))
    }
}

/// Replica 2 is faulty.
async fn players(sandbox: &Sandbox) -> [Replicated<Player>; 3] {
    let open = |id| Replicated::open(Player(Board::default(), id == 2), sandbox.options(id));
    tokio::try_join!(open(0), open(1), open(2)).unwrap().into()
}

async fn play(all: &[Replicated<Player>; 3], command: Move) {
    all[0].propose(command).await.unwrap();
    sleep(Duration::from_secs(10)).await;
}

async fn diverged(all: &[Replicated<Player>; 3]) -> Vec<usize> {
    let mut diverged = Vec::new();
    for replica in all {
        if let Ok(error) = timeout(Duration::from_millis(1), replica.stopped()).await {
            assert!(matches!(error, Error::Diverged(_)), "{error}");
            diverged.push(replica.id());
        }
    }
    diverged
}

fn reported(all: &[Replicated<Player>; 3]) -> [BTreeSet<usize>; 3] {
    all.each_ref().map(|replica| replica.status().borrow().state_differs.clone())
}

#[tokio::test(start_paused = true)]
async fn hash_containers_are_neither_reported_nor_stop_a_replica() {
    let sandbox = Sandbox::new(3);
    let all = players(&sandbox).await;
    for row in 0..8 {
        play(&all, Move::Mark(row)).await;
        assert!(reported(&all).iter().all(BTreeSet::is_empty));
    }
    // From here on the serialized states differ, but so do their own copies.
    for letter in 'a'..'j' {
        play(&all, Move::Write(letter)).await;
    }
    assert!(!all[0].status().borrow().state_differs.is_empty());
    assert!(diverged(&all).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn another_order_counts_only_by_the_applications_digest() {
    let sandbox = Sandbox::new(3);
    let all = players(&sandbox).await;
    play(&all, Move::Enqueue).await;
    assert!(reported(&all).iter().all(BTreeSet::is_empty));
    assert!(diverged(&all).await.is_empty());
    play(&all, Move::CountOrder).await;
    assert_eq!(diverged(&all).await, [2]);
}

/// The state has always moved on by the time that a replica gets the others' digests.
#[tokio::test(start_paused = true)]
async fn differences_are_found_under_a_steady_load() {
    let sandbox = Sandbox::new(3);
    let all = players(&sandbox).await;
    all[0].propose(Move::Miscount).await.unwrap();
    for _ in 0..300 {
        // A leader that stops may leave a proposal unanswered.
        _ = all[0].propose(Move::Mark(0)).await;
        sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(diverged(&all).await, [2]);
}

static DECODINGS: AtomicUsize = AtomicUsize::new(0);

#[derive(Default, Serialize, Deserialize)]
struct Directory(#[serde(deserialize_with = "counted")] HashMap<u16, Vec<u16>>);

fn counted<'d, D: serde::Deserializer<'d>>(deserializer: D) -> Result<HashMap<u16, Vec<u16>>, D::Error> {
    DECODINGS.fetch_add(1, Relaxed);
    HashMap::deserialize(deserializer)
}

impl MemoryStateMachine for Directory {
    type Command = u16;
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, count: u16) {
        self.0.extend((0..count).map(|key| (key, vec![key, count])));
    }

    fn query(&self, (): ()) {}
}

#[tokio::test(start_paused = true)]
async fn comparing_equal_hash_maps_decodes_no_state() {
    let sandbox = Sandbox::new(3);
    let open = |id| Replicated::open(Directory::default(), sandbox.options(id));
    let all = tokio::try_join!(open(0), open(1), open(2)).unwrap();
    all.0.propose(100).await.unwrap();
    // Each replica verifies a snapshot before its first command.
    tokio::try_join!(all.1.read(()), all.2.read(())).unwrap();
    let before = DECODINGS.load(Relaxed);
    // The replicas never fall idle, which would make them verify a snapshot.
    for _ in 0..300 {
        all.0.propose(1).await.unwrap();
        sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(DECODINGS.load(Relaxed), before);
}
