//! Replicas of CRDTs, and their backups.
//!
//! The handle takes its first snapshot after 16,384 edits. So the clusters of two with a snapshot began as a stack on
//! `DurableCausal::new(2).period(2)`, opened with `open_as::<Changes>(_, "crdt")`, and made the edits before the
//! snapshot. That of 11b429ca stored compact parts, as its handle does. The handle then converted their directories to
//! CBOR, except for `postcard_text`, and made the other edits. Each edit had reached both replicas before the next.

use super::fixtures::{Case, MIGRATION};
use serde::{Serialize, de::DeserializeOwned};
use synod::crdt::counter::PnCounter;
use synod::crdt::last_writer::LastWriter;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::text::Text;
use synod::crdt::{Mergeable, Put, Rebase, Splice};
use synod::runtime::Config;
use synod::runtime::crdt::{Error, Map, Replica};
use synod_test_support::wait::until_async;

fn assert_sevens(map: &LastWriter<u64, u64>, count: u64) {
    let entries = Vec::from_iter(map.iter().map(|(key, value)| (*key, *value)));
    assert_eq!(entries, Vec::from_iter((0..count).map(|key| (key, 7))));
}

/// Each of three replicas set its ID to 7, in its release's default encoding. `restored` began with the backup of that,
/// and set 3. On the directories of 5302dc45, 11b429ca set 3 before the restarts of its conversion, and 4 to 6 after.
pub async fn maps(case: Case, count: u64) {
    let fixture = case.copy(3);
    for (next, encoding) in (count..).zip(MIGRATION) {
        let open = |id| Map::<u64, u64>::open(Default::default(), fixture.config(id, encoding), fixture.path(id));
        let maps = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
        maps[0].insert(next, 7).await.unwrap();
        for map in &maps {
            until_async(async || map.get(&next).await.unwrap().is_some()).await;
            assert_sevens(&map.read().await.unwrap(), next + 1);
        }
        for map in &maps {
            map.shutdown().await.unwrap();
        }
    }
}

/// Opens both replicas, and checks that each has `before` while it is alone. Then each makes one of the `edits`, and
/// both must arrive at `after`.
async fn continues<T>(
    case: Case,
    initial: T,
    show: fn(&T) -> String,
    before: &str,
    apply: impl AsyncFn(&Replica<T>, T::Edit) -> Result<(), Error>,
    edits: [T::Edit; 2],
    after: &str,
) where
    T: Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>,
{
    let fixture = case.copy(2);
    let open = |id, encoding| Replica::open(initial.clone(), fixture.config(id, encoding), fixture.path(id));
    for (id, edit) in edits.into_iter().enumerate() {
        let replica = open(id, MIGRATION[0]).await.unwrap();
        assert_eq!(show(&replica.read().await.unwrap()), before, "replica {id}");
        apply(&replica, edit).await.unwrap();
        replica.shutdown().await.unwrap();
    }
    for &encoding in &MIGRATION[1..] {
        let replicas = [open(0, encoding).await.unwrap(), open(1, encoding).await.unwrap()];
        for replica in &replicas {
            until_async(async || show(&replica.read().await.unwrap()) == after).await;
        }
        for replica in &replicas {
            replica.shutdown().await.unwrap();
        }
    }
}

async fn edit_current<T: Mergeable + Rebase>(replica: &Replica<T>, edit: T::Edit) -> Result<(), Error> {
    replica.edit_from(&replica.read().await?, edit).await
}

/// The edits were 1, 20, -300 and 4,000 before the snapshot, and 50,000 and -6 after it.
pub async fn counter(case: Case) {
    continues(
        case,
        PnCounter::default(),
        |counter| counter.get().to_string(),
        "53715",
        Replica::edit,
        [100, -5],
        "53810",
    )
    .await
}

/// Before the snapshot, `milk`, `tea` and `salt` were added, and `salt` removed. After it, `rice` was added, and `milk`
/// removed.
pub async fn set(case: Case) {
    let show = |set: &OrSet<String>| Vec::from_iter(set.iter().cloned()).join(" ");
    let edits = [Edit::Remove("tea".into()), Edit::Add("salt".into())];
    continues(case, OrSet::default(), show, "rice tea", edit_current, edits, "rice salt").await
}

/// Before the snapshot, keys 1, 2 and 3 were set to ten times the key, and 3 was removed. After it, 1 was set to 11,
/// and 4 to 40.
pub async fn map_with_snapshot(case: Case) {
    let show = |map: &LastWriter<u64, u64>| format!("{:?}", Vec::from_iter(map.iter()));
    let edits = [Put { key: 2, value: None }, Put { key: 3, value: Some(31) }];
    let before = "[(1, 11), (2, 20), (4, 40)]";
    continues(case, LastWriter::default(), show, before, Replica::edit, edits, "[(1, 11), (3, 31), (4, 40)]").await
}

fn splice(index: usize, delete: usize, insert: &str) -> Splice {
    Splice { index, delete, insert: insert.into() }
}

/// Before the snapshot, the text became `tea, cake time` and then `tea, café time`. 11b429ca typed it letter by letter,
/// so that its runs are packed. `initial_text` has no snapshot, and began with that text. Then `!` was typed at the
/// end, and the comma replaced with ` or`.
pub async fn text(case: Case, initial: &str) {
    let edits = [splice(0, 3, "milk"), splice(11, 5, " now")];
    continues(case, Text::from(initial), Text::to_string, "tea or café time!", edit_current, edits, "milk or café now!")
        .await
}

pub async fn backup_of_map(case: Case) {
    let fixture = case.copy(1);
    for next in 3..5 {
        let config = Config::new(0, &fixture.addresses);
        let map = Map::<u64, u64>::restore(fixture.path("backup"), config, fixture.path(0)).await.unwrap();
        assert_sevens(&map.read().await.unwrap(), next);
        map.insert(next, 7).await.unwrap();
        map.shutdown().await.unwrap();
    }
}

pub async fn backup_of_text(case: Case) {
    let fixture = case.copy(1);
    for expected in ["tea or café time!", "tea or a café time!"] {
        let config = Config::new(0, &fixture.addresses);
        let text = Replica::<Text>::restore(fixture.path("backup"), config, fixture.path(0)).await.unwrap();
        assert_eq!(text.read().await.unwrap().to_string(), expected);
        text.splice(&text.read().await.unwrap(), splice(7, 0, "a ")).await.unwrap();
        text.shutdown().await.unwrap();
    }
}
