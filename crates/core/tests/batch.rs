//! The order in which the outputs of a batch leave.

use synod::consensus::Decide;
use synod::consensus::paxos::{Acceptor, Ballot, Message, Paxos};
use synod::quorum::Majority;
use synod::runtime::{Batch, Departure, DepartureOf};
use synod::stateright::actor::Id;
use synod::step::Effects;

type Process = Paxos<u8, Majority>;

/// A message or an indication that leaves, by its number.
#[derive(Debug, PartialEq)]
enum Left {
    Sent(u64),
    Told(u8),
}
use Left::{Sent, Told};

/// The effects of a step that sends messages, emits indications and may save.
fn step(saves: bool, left: &[Left]) -> Effects<Process> {
    let mut effects = Effects::none();
    effects.saved = saves.then(Acceptor::default);
    for one in left {
        match *one {
            Sent(round) => {
                effects.sent.push((Id::from(1), Message::Prepare { ballot: Ballot { round, owner: Id::from(0) } }));
            }
            Told(value) => effects.indications.push(Decide(value)),
        }
    }
    effects
}

fn left(departures: impl Iterator<Item = DepartureOf<Process>>) -> Vec<Left> {
    let left = |departure| match departure {
        Departure::Message { message: Message::Prepare { ballot }, .. } => Sent(ballot.round),
        Departure::Indication(Decide(value)) => Told(value),
        other => unreachable!("no step sends {other:?}"),
    };
    departures.map(left).collect()
}

fn is_even(_: Option<&Acceptor<u8>>, message: &Message<u8>) -> bool {
    matches!(message, Message::Prepare { ballot } if ballot.round.is_multiple_of(2))
}

#[test]
fn declared_messages_are_released_early_and_in_order() {
    let mut batch = Batch::new();
    batch.add_declared(step(false, &[Sent(1), Told(1)]), None, &is_even);
    batch.add_declared(step(true, &[Sent(2), Sent(4), Sent(5), Sent(6), Told(2)]), None, &is_even);
    batch.add_declared(step(false, &[Sent(8)]), None, &is_even);
    assert_eq!(left(batch.release_early()), [Sent(1), Told(1), Sent(2), Sent(4)]);
    assert!(left(batch.release_early()).is_empty() && batch.saved().is_some());
    assert_eq!(left(batch.release()), [Sent(5), Sent(6), Told(2), Sent(8)]);
    assert!(batch.is_empty() && batch.steps() == 0);
}

#[test]
fn messages_are_not_released_early_if_two_steps_save() {
    let mut batch = Batch::new();
    batch.add_declared(step(false, &[Told(1)]), None, &is_even);
    batch.add_declared(step(true, &[Sent(2)]), None, &is_even);
    batch.add_declared(step(true, &[Sent(4)]), None, &is_even);
    assert_eq!(left(batch.release_early()), [Told(1)]);
    assert_eq!(left(batch.release()), [Sent(2), Sent(4)]);
    // The next batch begins anew.
    batch.add_declared(step(true, &[Sent(6)]), None, &is_even);
    assert_eq!(left(batch.release_early()), [Sent(6)]);
}

#[test]
fn undeclared_messages_wait_for_the_save() {
    let mut batch = Batch::new();
    batch.add(step(true, &[Sent(2)]));
    assert!(left(batch.release_early()).is_empty());
    assert_eq!(left(batch.release()), [Sent(2)]);
}
