//! Long random runs of each way to replicate a text, and the log errors that a replica reports.

use super::last_writer::LastWriter;
use super::multi_value::MultiValue;
use super::state_based::Merged;
use super::text::Text;
use super::transformation::Transformed;
use super::*;
use crate::broadcast::durable_causal::Logged;
use crate::broadcast::sequencer::Sequencer;
use crate::by_hand::Cluster;
use crate::bytes::Bytes;
use crate::event::Module;
use crate::patch::{MapChange, Patch};
use crate::random::Random;
use crate::size;
use crate::stack::{Part, Stack};

/// Three processes edit at random. Those that have a timer also lose messages, and restart.
fn converges<T: fmt::Display, A>(actor: impl Fn(usize) -> A, timer: Option<A::Timer>)
where
    A: Module<Request = Request<Splice>, Indication = Indication<T, Splice>>,
{
    for seed in 0..10 {
        let (mut cluster, mut random) = (Cluster::new((0..3).map(&actor).collect()), Random::new(seed));
        for number in 0..1_000 {
            let id = random.below(3);
            match (random.below(30), &timer) {
                (0, Some(_)) => {
                    cluster.told[id].clear();
                    cluster.restart(id);
                }
                (1, Some(_)) => cluster.in_flight.clear(),
                (2, Some(timer)) => cluster.timeout(id, timer.clone()),
                (3..10, _) => {
                    let edit = Splice {
                        index: random.below(1 + number / 20),
                        delete: random.below(4),
                        insert: format!("{number}é"),
                    };
                    cluster.request(id, Request::Edit { number: number as u64, edit });
                }
                _ => cluster.deliver(0),
            }
        }
        cluster.settle();
        // After a response that another peer's has made redundant, catch-up resumes only at the next interval.
        for id in (0..3).cycle().take(6) {
            timer.iter().for_each(|timer| cluster.timeout(id, timer.clone()));
            cluster.settle();
        }
        cluster.request(0, Request::Read { number: 0 });
        let Some(Indication::Value(0, value)) = cluster.told[0].pop() else { panic!("a read is answered at once") };
        for told in cluster.told {
            let mut copy = Vec::new();
            for indication in told {
                if let Indication::Changed { changes, .. } = indication {
                    changes.iter().for_each(|change| change.apply_to(&mut copy).unwrap());
                }
            }
            assert_eq!(String::from_iter(&copy), value.to_string(), "seed {seed}");
            assert!(copy.len() > 100, "seed {seed}: most edits were refused");
        }
    }
}

#[test]
fn the_changes_of_each_process_add_up_to_the_same_text() {
    converges(|_| Stack::new(Replica::on_log(Text::default()), Logged::new(3).period(2)), Some(Part::Below(())));
    converges(|_| Merged::new(3, Text::default(), std::time::Duration::ZERO), Some(()));
    converges(|_| Merged::new(3, Text::default(), std::time::Duration::ZERO).probing(), Some(()));
    converges(|_| Stack::new(Replica::on_broadcast(Text::default()), Sequencer::new(3)), None);
    converges(|id| Stack::new(Replica::on_broadcast(Transformed::new(id.into(), 3, "")), Sequencer::new(3)), None);
}

#[test]
fn an_update_that_the_log_rejects_changes_no_replica() {
    let weight = |update: &text::Update| update.inserted.as_ref().map_or(1, |run| run.text.len() as u64);
    let replica =
        |format| Stack::new(Replica::on_log(Text::default()), Logged::new(2).format(format).weighing(weight, 3));
    let mut cluster = Cluster::new(vec![replica(1), replica(2)]);
    for (number, text) in [(1, "four"), (2, "two")] {
        cluster.request(0, Request::Edit { number, edit: Splice::insert(0, text) });
    }
    cluster.settle();
    assert_eq!(cluster.told[0][0], Indication::Refused(1, Refusal::Log(durable_causal::Error::TooHeavy(4))));
    assert_eq!(cluster.told[1], [Indication::Error(durable_causal::Error::PeerFormat(0.into(), 1))]);
    assert_eq!([0, 1].map(|id| cluster.processes[id].state.layer.copy.value.to_string()), ["two", ""]);
}

/// Saves a map after each edit, and returns the number of items in each part of its snapshot.
fn saved_and_split<T, I, W>(first: T, keys: u32, bytes: usize) -> Vec<usize>
where
    T: Mergeable<Edit = Put<u32, Bytes>, Part = Vec<I>> + Patch<Change = MapChange<u32, W>>,
    I: std::hash::Hash,
{
    let (mut copy, value) = (Versioned::new(first), Bytes::from(vec![0; bytes]));
    let [mut applied, mut followed] = [copy.clone(), copy.clone()];
    for key in 0..keys {
        copy.edit(0.into(), Put { key, value: Some(value.clone()) }).unwrap();
        let [one, other] = [(); 2].map(|()| copy.change_since(&followed).unwrap());
        assert_eq!(one.1.set.len(), 1);
        Patch::apply(&mut applied, one);
        followed.follow(&copy, other);
    }
    let parts = copy.value.parts();
    assert!(applied == copy && followed == copy && T::from_parts(&parts) == copy.value);
    assert!(parts.iter().all(|part| part.len() == 1 || size::of(part) <= durable_causal::BYTES as u64 + 8));
    parts.iter().map(Vec::len).collect()
}

#[test]
fn maps_are_saved_by_key_and_split_by_size() {
    for (keys, bytes, parts) in [(40, 64_000, &[16, 16, 8][..]), (2, 2 << 20, &[1, 1]), (4_100, 1, &[4_096, 4])] {
        assert_eq!(saved_and_split(LastWriter::default(), keys, bytes), parts);
        assert_eq!(saved_and_split(MultiValue::default(), keys, bytes), parts);
    }
}
