//! Flow control and compaction, without a protocol around them.

mod catch_up;
mod compaction;
mod forwarding;
mod limits;
mod sending;
mod sessions;

use super::limits::Limits;
use super::snapshot::{Header, Transfer};
use super::*;
use crate::quorum::ProcessSet;
use stateright::actor::Id;
use std::sync::Arc;

/// A weight, and padding.
type Command = (u64, Vec<u8>);

/// A state machine that has nothing but a size.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Machine(u64);

impl StateMachine for Machine {
    type Command = Command;
    type Output = Vec<u8>;
    type Part = ();

    fn apply(&mut self, (_, padding): &Command) -> Vec<u8> {
        padding.clone()
    }

    fn weight((weight, _): &Command) -> u64 {
        *weight
    }

    fn size(&self) -> u64 {
        self.0
    }

    fn snapshot(&self) -> Vec<()> {
        Vec::new()
    }

    fn restore<'p>(&mut self, _: impl Iterator<Item = &'p ()>) {}
}

/// Returns a command whose entry has this estimated size.
fn command(weight: u64, bytes: u64) -> Command {
    let empty = super::limits::bytes_of(Some(&Command::default()));
    (weight, vec![0; (bytes - empty) as usize])
}

fn entries(commands: impl IntoIterator<Item = Command>) -> Run<Payload<Command>> {
    let first = Turn { incarnation: 1, serial: 1 };
    operations::entries_of(1, Id::from(0), first, commands.into_iter().map(Operation::Apply)).collect()
}

/// Returns a log of `count` entries of weight 1 and 100 bytes, which were appended one by one.
fn log(count: u64) -> Log<Payload<Command>> {
    let mut log = Log::default();
    (0..count).for_each(|_| log.append(entries([command(1, 100)])));
    log
}

fn header(last: Position) -> Header {
    let configuration = Configuration::new(ProcessSet::all(3)).expect("there are voters");
    Header { last, configuration, sessions: Sessions::default() }
}

/// Returns a snapshot up to `index`, each of whose parts makes a message of 1,000 bytes.
fn snapshot(index: u64, parts: usize) -> Arc<Snapshot<Vec<u8>>> {
    let part = vec![0; 1000 - 64 - size_of::<usize>()];
    Arc::new(Snapshot::new(header(Position { term: 1, index }), vec![part; parts]))
}

/// Returns a log of `count` entries that is compacted up to `base`, and a snapshot up to there.
fn compacted(base: u64, count: u64) -> Durable<Command, Vec<u8>> {
    let mut log = log(count);
    log.compact(base);
    Durable { snapshot: Some(snapshot(base, 2)), log, ..Durable::default() }
}

#[test]
fn only_transient_refusals_are_too_early() {
    let refused = |reason| Indication::<()>::Refused { number: 1, reason };
    assert!(refused(Refusal::NoLeader).is_too_early() && refused(Refusal::Full).is_too_early());
    assert!(!refused(Refusal::NoSession).is_too_early() && !Indication::<()>::Covered { number: 1 }.is_too_early());
}

#[test]
fn a_prefix_fits_up_to_the_limit_and_is_never_empty() {
    let fitting = |limit, weights: &[u64]| operations::fitting(limit, weights.iter(), |weight| **weight).count();
    assert_eq!([4, 5, 6].map(|limit| fitting(limit, &[2, 3, 1, 1])), [1, 2, 3]);
    assert_eq!(fitting(1, &[7, 1]), 1);
}

#[test]
fn an_empty_range_of_a_log_has_no_entries() {
    let log = log(9);
    assert!((0..=9).all(|index| log.run(index + 1, index).is_empty()));
}
