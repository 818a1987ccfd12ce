//! Checks the documented cost of a fault-free transaction, and the documented effects of single steps.

use super::{INTERVAL, TIMEOUT, commit_of, transaction, vote};
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::by_hand::Cluster;
use synod::commit::two_phase::{Message, TwoPhase};
use synod::commit::{Decision, Indication, Request, Vote};
use synod::received::Received;
use synod::step::{Input, InputOf};

/// What one transaction costs.
#[derive(Debug, Default, PartialEq, Eq)]
struct Cost {
    /// Messages sent.
    messages: usize,
    /// Message delays until the coordinator has decided, until all processes have, and until no message is in flight.
    delays: [usize; 3],
    /// Storage writes of the coordinator, and of each participant.
    writes: [usize; 2],
}

fn cluster(n: usize) -> Cluster<TwoPhase> {
    Cluster::new(vec![TwoPhase::new(TIMEOUT, INTERVAL); n])
}

/// Commits a transaction of these participants at process 0, and applies the decision everywhere. Every message takes
/// one delay, and every application votes yes when asked.
fn commit(group: &mut Cluster<TwoPhase>, number: u64, participants: impl IntoIterator<Item = usize> + Clone) -> Cost {
    group.told.iter_mut().for_each(Vec::clear);
    let (mut cost, mut writes) = (Cost::default(), vec![0; group.processes.len()]);
    let mut step = |group: &mut Cluster<TwoPhase>, at: usize, input: InputOf<TwoPhase>| {
        let effects = group.processes[at].step(input);
        writes[at] += usize::from(effects.saved.is_some());
        group.act(at, |_| effects);
    };
    let has_decided = |told: &[Indication]| matches!(told.last(), Some(Indication::Decided { .. }));
    let concerned: Vec<usize> = participants.clone().into_iter().chain([0]).collect();
    step(group, 0, Input::Request(commit_of(number, participants)));
    while !group.in_flight.is_empty() {
        cost.messages += group.in_flight.len();
        cost.delays[0] += usize::from(!has_decided(&group.told[0]));
        cost.delays[1] += usize::from(group.told.iter().filter(|told| has_decided(told)).count() < concerned.len());
        cost.delays[2] += 1;
        for (from, to, message) in std::mem::take(&mut group.in_flight) {
            step(group, to, Input::Wire { from: Id::from(from), message });
            if let Some(Indication::Prepare { transaction }) = group.told[to].last().copied() {
                step(group, to, Input::Request(vote(transaction, Vote::Yes)));
            }
        }
    }
    cost.writes = [writes[0], writes[concerned[0]]];
    let transaction = transaction(0, number);
    for process in concerned {
        let decided = Indication::Decided { transaction, decision: Decision::Commit };
        assert_eq!(group.told[process].last(), Some(&decided));
        group.request(process, Request::Applied { transaction });
    }
    cost
}

#[test]
fn a_transaction_costs_four_messages_for_each_participant() {
    assert_eq!(commit(&mut cluster(1), 0, []), Cost { messages: 0, delays: [0, 0, 0], writes: [1, 1] });
    for n in 1..=6 {
        let cost = commit(&mut cluster(n + 1), 0, 1..=n);
        assert_eq!(cost, Cost { messages: 4 * n, delays: [2, 3, 4], writes: [3, 2] });
    }
}

/// Other processes' transactions leave no permanent gaps: each decision tells a participant which numbers are finished.
#[test]
fn finished_transactions_are_tracked_by_one_watermark() {
    let mut group = cluster(3);
    for number in 0..10 {
        let participant = if number % 2 == 0 { 1 } else { 2 };
        commit(&mut group, number, [participant]);
    }
    for (process, known) in [(0, 10), (1, 9), (2, 10)] {
        let log = &group.processes[process].state.log;
        let mut numbers = Received::default();
        numbers.insert_below(known);
        assert_eq!(log.over, BTreeMap::from([(Id::from(0), numbers)]));
        assert!(log.begun.is_empty() && log.joined.is_empty());
    }
}

/// Delivers a message from process `from` to process `to`, in a group of three.
fn wire(group: &mut Cluster<TwoPhase>, from: usize, to: usize, message: Message) -> Vec<(usize, usize, Message)> {
    group.in_flight.clear();
    group.act(to, |process| process.receive(from, message));
    group.in_flight.drain(..).collect()
}

#[test]
fn a_decision_query_is_answered_only_after_the_decision() {
    let mut group = cluster(3);
    let transaction = transaction(0, 0);
    group.request(0, commit_of(0, [1, 2]));
    assert_eq!(wire(&mut group, 1, 0, Message::Ask { transaction }), []);
    wire(&mut group, 2, 0, Message::Vote { transaction, vote: Vote::No });
    let answer = Message::Decision { transaction, decision: Decision::Abort, oldest: 0 };
    assert_eq!(wire(&mut group, 1, 0, Message::Ask { transaction }), [(0, 1, answer)]);
}

#[test]
fn duplicate_prepares_and_votes_are_ignored() {
    let mut group = cluster(3);
    let transaction = transaction(0, 0);
    let prepare = Message::Prepare { transaction };
    for _ in 0..2 {
        assert_eq!(wire(&mut group, 0, 1, prepare), []);
    }
    assert_eq!(group.told[1], [Indication::Prepare { transaction }]);
    group.request(1, vote(transaction, Vote::Yes));
    assert_eq!(group.in_flight, [(1, 0, Message::Vote { transaction, vote: Vote::Yes })]);
    group.request(1, vote(transaction, Vote::No));
    assert_eq!(group.in_flight.len(), 1);
    assert_eq!(wire(&mut group, 0, 1, prepare), []);
}
