//! Spaces the snapshots of a CRDT by their size.
//!
//! The log counts updates, and knows only the number of a snapshot's parts. It therefore asks for a snapshot of many
//! small items long before the updates outweigh them, and each edit would pay for copying many items.

use crate::broadcast::durable_causal::{DurableCausal, Indication, Log};
use crate::event::{Data, Event};
use crate::size;
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

/// A log that withholds its requests for a snapshot until the updates since the last one have reached that one's size.
#[derive(Clone, Debug)]
pub(super) struct Spaced<P, S>(pub DurableCausal<P, S>);

/// Measuring takes time in proportion to the snapshot, and so does the period between two requests.
fn is_snapshot_due<P: Data, S: Data>(log: &Log<P, S>) -> bool {
    // The first snapshot is not postponed, nor one that replaces several.
    let [last] = &log.snapshots[..] else { return true };
    let updates = log.updates.iter().map(|(_, update)| update);
    let later = updates.filter(|update| update.number > last.version.get(update.sender));
    later.map(size::of).sum::<u64>() >= size::of(&last.parts)
}

impl<P: Data, S: Data> Spaced<P, S> {
    fn pass_on(commands: Out<DurableCausal<P, S>>, log: &Log<P, S>, out: &mut Out<Self>) {
        let is_passed = |command: &Command<_, _, _, _>| match command {
            Command::Send(_, Event::Indication(Indication::SnapshotWanted(_))) => is_snapshot_due(log),
            _ => true,
        };
        out.append(&mut commands.into_iter().filter(is_passed).collect::<Out<Self>>());
    }
}

impl<P: Data, S: Data> Actor for Spaced<P, S> {
    type Msg = <DurableCausal<P, S> as Actor>::Msg;
    type State = <DurableCausal<P, S> as Actor>::State;
    type Storage = Log<P, S>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Log<P, S>>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let state = self.0.on_start(id, storage, &mut commands);
        Self::pass_on(commands, &state.log, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.0.on_msg(id, state, from, event, &mut commands);
        Self::pass_on(commands, &state.log, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &(), out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.0.on_timeout(id, state, timer, &mut commands);
        Self::pass_on(commands, &state.log, out);
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broadcast::durable_causal::{Request, Snapshot};
    use crate::by_hand;
    use crate::crdt::last_writer::LastWriter;
    use crate::crdt::{self, Put};
    use crate::stack::Stack;

    /// Returns the number of edits of a map between its second and its third snapshot.
    fn edits_between_snapshots(keys: u64) -> u64 {
        let initial = LastWriter::from_iter((0..keys).map(|key| (key, 0_u64)));
        let log = Spaced(DurableCausal::new(1).period(64));
        let mut process = by_hand::Process::new(Stack::new(crdt::Replica::on_log(initial), log), 0, 1);
        let mut snapshots = Vec::new();
        for number in 0..5 * keys {
            process.request(crdt::Request::Edit { number, edit: Put { key: number % keys, value: Some(number) } });
            snapshots.extend(process.state.below.log.snapshots.iter().map(|snapshot| snapshot.version.events()));
            snapshots.dedup();
            if let [_, second, third] = snapshots[..] {
                return third - second;
            }
        }
        panic!("a map of {keys} keys has only the snapshots {snapshots:?}");
    }

    #[test]
    fn a_map_is_saved_after_about_as_many_edits_as_it_has_keys() {
        for keys in [500, 9000] {
            let edits = edits_between_snapshots(keys);
            assert!((keys / 2..=keys * 3 / 2).contains(&edits), "{edits} edits of {keys} keys");
        }
    }

    #[test]
    fn only_a_single_snapshot_postpones_the_next() {
        let mut process = by_hand::Process::new(DurableCausal::<u8, u8>::new(2), 0, 2);
        process.request(Request::Broadcast(0));
        let mut log = process.state.log.clone();
        let snapshot = |version: Vec<u64>| Snapshot { version: version.into(), parts: vec![0; 1000].into() };
        assert!(is_snapshot_due(&log));
        log.snapshots.push(snapshot(vec![1, 0]));
        assert!(!is_snapshot_due(&log));
        log.snapshots.push(snapshot(vec![0, 1]));
        assert!(is_snapshot_due(&log));
    }
}
