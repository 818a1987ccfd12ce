//! The log errors that a replica reports, and the saves and snapshots of maps.

use super::last_writer::LastWriter;
use super::multi_value::MultiValue;
use super::text::Text;
use super::*;
use crate::broadcast::durable_causal::DurableCausal;
use crate::by_hand::Cluster;
use crate::bytes::Bytes;
use crate::patch::{MapChange, Patch};
use crate::size;
use crate::stack::Stack;

#[test]
fn an_update_that_the_log_rejects_changes_no_replica() {
    let weight = |update: &text::Update| update.inserted.as_ref().map_or(1, |run| run.text.len() as u64);
    let replica =
        |format| Stack::new(Replica::on_log(Text::default()), DurableCausal::new(2).format(format).weighing(weight, 3));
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

#[test]
fn in_parts_splits_by_number_alone() {
    let batch = durable_causal::BATCH as usize;
    for (items, lengths) in [(0, &[][..]), (batch, &[batch]), (batch + 1, &[batch, 1])] {
        let parts = in_parts(0..items);
        assert_eq!(Vec::from_iter(parts.iter().map(Vec::len)), lengths);
        assert!(parts.into_iter().flatten().eq(0..items));
    }
}
