//! The CRDTs that commit d3515266 has written in CBOR open whole, each with a snapshot and a log after it.
//!
//! The handle takes its first snapshot after 16,384 edits. So the two replicas of each cluster began as a stack on
//! `DurableCausal::new(2).period(2)`, opened with `open_as::<Changes>(_, "crdt")`, and made the edits before the
//! snapshot. The handle then converted their directories to CBOR, and made the others. The replicas took turns, and
//! each edit had reached both before the next.

use super::fixtures::Fixture;
use crate::cluster::{bounded, simulated};
use serde::{Serialize, de::DeserializeOwned};
use std::time::Duration;
use synod::crdt::counter::PnCounter;
use synod::crdt::last_writer::LastWriter;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::text::Text;
use synod::crdt::{Mergeable, Put, Splice};
use synod::runtime::crdt::Replica;

/// Opens both replicas, and checks that each has `before` while it is alone. Then each makes one of the `edits`, and
/// both must arrive at `after`.
async fn continues<T>(name: &str, show: fn(&T) -> String, before: &str, edits: [T::Edit; 2], after: &str)
where
    T: Default + Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>,
{
    let fixture = Fixture::new("d3515266", name, 2);
    let open = async |id| Replica::open(T::default(), fixture.config(id, None), fixture.path(id)).await.unwrap();
    for (id, edit) in edits.into_iter().enumerate() {
        let replica = open(id).await;
        assert_eq!(show(&replica.read().await.unwrap()), before, "replica {id}");
        replica.edit(edit).await.unwrap();
        replica.shutdown().await.unwrap();
    }
    for replica in &[open(0).await, open(1).await] {
        bounded(async {
            while show(&replica.read().await.unwrap()) != after {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        })
        .await;
    }
}

/// The edits were 1, 20, -300 and 4,000 before the snapshot, and 50,000 and -6 after it.
#[tokio::test]
async fn a_counter_continues() {
    continues("counter", |counter: &PnCounter| counter.get().to_string(), "53715", [100, -5], "53810").await
}

/// Before the snapshot, `milk`, `tea` and `salt` were added, and `salt` removed. After it, `rice` was added, and `milk`
/// removed.
#[tokio::test]
async fn a_set_continues() {
    let show = |set: &OrSet<String>| Vec::from_iter(set.iter().cloned()).join(" ");
    let edits = [Edit::Remove("tea".into()), Edit::Add("salt".into())];
    continues("set", show, "rice tea", edits, "rice salt").await
}

/// Before the snapshot, keys 1, 2 and 3 were set to ten times the key, and 3 was removed. After it, 1 was set to 11,
/// and 4 to 40.
#[tokio::test]
async fn a_map_continues() {
    let show = |map: &LastWriter<u64, u64>| format!("{:?}", Vec::from_iter(map.iter()));
    let edits = [Put { key: 2, value: None }, Put { key: 3, value: Some(31) }];
    continues("map_with_snapshot", show, "[(1, 11), (2, 20), (4, 40)]", edits, "[(1, 11), (3, 31), (4, 40)]").await
}

fn splice(index: usize, delete: usize, insert: &str) -> Splice {
    Splice { index, delete, insert: insert.into() }
}

/// Before the snapshot, the text was `tea`, `tea time`, `tea, cake time` and `tea, café time`. After it, `!` was typed
/// at the end, and the comma replaced with ` or`.
#[tokio::test]
async fn a_text_continues() {
    let edits = [splice(0, 3, "milk"), splice(11, 5, " now")];
    continues("text", Text::to_string, "tea or café time!", edits, "milk or café now!").await
}

#[tokio::test(start_paused = true)]
async fn a_directory_adopts_its_initial_value_and_forgets_a_wrong_one_that_a_peer_disputes() {
    simulated(async {
        let fixture = Fixture::new("d3515266", "set", 2);
        let open = async |id, initial: &[&str]| {
            let initial = OrSet::from_iter(initial.iter().map(|element| element.to_string()));
            Replica::open(initial, fixture.config(id, None), fixture.path(id)).await
        };
        let is_refused = async |id| open(id, &["cake"]).await.is_err_and(|it| it.to_string().contains("initial value"));
        open(0, &[]).await.unwrap().shutdown().await.unwrap();
        assert!(is_refused(0).await);

        let first = open(0, &[]).await.unwrap();
        first.edit(Edit::Add("jam".into())).await.unwrap();
        for (initial, is_accepted) in [(&["cake"][..], false), (&[], true)] {
            let second = open(1, initial).await.unwrap();
            tokio::time::sleep(Duration::from_secs(5)).await;
            assert_eq!(second.read().await.unwrap().contains(&"jam".into()), is_accepted);
            second.shutdown().await.unwrap();
        }
        first.shutdown().await.unwrap();
        assert!(is_refused(0).await && is_refused(1).await);
    })
    .await
}
