//! Single runs: message costs, timers, limits and recovery.

mod flow_control;

use super::*;
use crate::by_hand::{Cluster, Process};
use crate::consensus::replicated_log::Refusal;
use crate::patch::Patch;
use crate::quorum::{Configuration, ProcessSet, ReadWrite};
use crate::step::{Change, Effects, Input, InputOf};
use std::collections::{BTreeMap, BTreeSet};

/// A state machine that records every command and returns the command count.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Journal(Vec<u64>);

impl StateMachine for Journal {
    type Command = u64;
    type Output = usize;
    type Part = Vec<u64>;

    fn apply(&mut self, command: &u64) -> usize {
        self.0.push(*command);
        self.0.len()
    }

    fn read(&self, _: &u64) -> usize {
        self.0.len()
    }

    fn snapshot(&self) -> Vec<Vec<u64>> {
        self.0.chunks(8).map(<[u64]>::to_vec).collect()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Vec<u64>>) {
        self.0 = parts.flatten().copied().collect();
    }
}

type Paxos = MultiPaxos<Journal, ReadWrite>;

fn paxos(servers: usize, write: usize) -> Paxos {
    MultiPaxos::new(ReadWrite::new(servers, servers + 1 - write, write).unwrap(), Journal::default())
        .max_message_weight(2)
}

/// A cluster whose storage, state machines and responses are checked after every step.
struct Checked {
    net: Cluster<Paxos>,
    /// The storage of each server, rebuilt from its incremental changes as a real store would.
    stored: Vec<<Paxos as Actor>::Storage>,
    /// The servers that have reset their election timer since this set was last cleared.
    patient: BTreeSet<usize>,
    /// The longest journal that any server has had.
    history: Vec<u64>,
    /// The pending requests by number: their server, and the length of the history when they were made.
    open: BTreeMap<u64, (usize, usize)>,
    told: Vec<Indication<usize>>,
}

impl Checked {
    fn new(paxos: Paxos) -> Self {
        let stored = vec![Acceptor::default(); paxos.quorums.processes()];
        let (patient, history, open, told) = Default::default();
        let mut cluster =
            Checked { net: Cluster::new(vec![paxos; stored.len()]), stored, patient, history, open, told };
        (0..cluster.stored.len()).for_each(|server| cluster.restart(server));
        cluster
    }

    fn restart(&mut self, at: usize) {
        self.open.retain(|_, (server, _)| *server != at);
        let process = &mut self.net.processes[at];
        process.storage = Some(self.stored[at].clone());
        let effects = process.restart();
        assert_eq!(process.state.decided(), self.stored[at].votes.decided);
        self.carry_out(at, effects);
    }

    fn step(&mut self, at: usize, input: InputOf<Paxos>) {
        if let Input::Request(request) = &input {
            self.open.insert(request.number(), (at, self.history.len()));
        }
        let effects = self.net.processes[at].step(input);
        self.carry_out(at, effects);
    }

    fn receive(&mut self, from: usize, to: usize, message: Message<u64, PieceOf<Journal>>) {
        self.step(to, Input::Wire { from: Id::from(from), message });
    }

    fn carry_out(&mut self, at: usize, mut effects: Effects<Paxos>) {
        let State { acceptor, machine: Journal(journal), .. } = &self.net.processes[at].state;
        let stored = &mut self.stored[at];
        if let Some(saved) = effects.saved.take() {
            let (change, mut following) = (saved.change_since(stored).unwrap(), stored.clone());
            assert_eq!(saved.has_pieces_of(stored), change.0.snapshot.is_none());
            following.follow(&saved, change.clone());
            stored.apply(change);
            assert!(*stored == saved && following == saved);
        }
        let mut with_decisions = stored.clone();
        with_decisions.votes.decide(acceptor.votes.decided);
        assert!(with_decisions == *acceptor, "nothing but decisions is unsaved");
        for command in journal.iter().skip(self.history.len()) {
            assert!(!self.history.contains(command), "{command} is applied twice");
            self.history.push(*command);
        }
        assert!(self.history.starts_with(journal), "{journal:?} differs from {:?}", self.history);
        for answer in &effects.indications {
            let (_, known) = self.open.remove(&answer.number()).expect("each request is answered once");
            match answer {
                Indication::Applied { number, output, .. } => assert_eq!(self.history[output - 1], *number),
                Indication::Covered { number } => assert!(self.history.contains(number)),
                Indication::Answered { output, .. } => assert!(*output >= known, "a read is out of date"),
                _ => {}
            }
        }
        self.told.append(&mut effects.indications);
        self.patient.extend(
            effects.changes.iter().any(|change| matches!(change, Change::SetTimer(Timer::Election, _))).then_some(at),
        );
        self.net.act(at, |_| effects);
    }

    /// Takes a step, then delivers all messages except those to `absent`. Returns the number of messages sent.
    fn settle(&mut self, at: usize, input: InputOf<Paxos>, absent: &[usize]) -> usize {
        self.step(at, input);
        let mut messages = 0;
        while let Some((from, to, message)) = self.net.in_flight.pop_front() {
            messages += 1;
            assert!(messages < 10_000, "the messages do not end");
            if !absent.contains(&to) {
                self.receive(from, to, message);
            }
        }
        messages
    }
}

fn propose(number: u64) -> InputOf<Paxos> {
    Input::Request(Request::Propose { number, command: number })
}

fn read(number: u64) -> InputOf<Paxos> {
    Input::Request(Request::Read { number, query: 0 })
}

const ELECTION: InputOf<Paxos> = Input::Timeout(Timer::Election);

#[test]
fn requests_complete_at_the_documented_message_cost_without_a_heartbeat_timeout() {
    let mut cluster = Checked::new(paxos(3, 2));
    assert_eq!(cluster.settle(0, ELECTION, &[]), 8);
    assert_eq!([propose(1), read(2)].map(|request| cluster.settle(0, request, &[])), [4, 4]);
    // A follower adds the message to the leader, a heartbeat and its response, and for a read the `MayRead`.
    assert_eq!([read(3), propose(4)].map(|request| cluster.settle(1, request, &[])), [8, 7]);
    // The second of two reads gets the next round.
    cluster.step(0, read(5));
    assert_eq!(cluster.settle(0, read(6), &[]), 8);
    assert!(cluster.open.is_empty());
}

#[test]
fn a_server_with_an_empty_log_becomes_leader_and_no_server_times_out_meanwhile() {
    let mut cluster = Checked::new(paxos(3, 2).snapshots(Compaction { after: 20, keep: 0, ahead: 0 }));
    cluster.settle(0, ELECTION, &[2]);
    (1..=25).for_each(|number| _ = cluster.settle(0, propose(number), &[2]));
    cluster.step(2, read(26));
    cluster.step(2, ELECTION);
    let mut fetched = 0;
    while let Some((from, to, message)) = cluster.net.in_flight.pop_back() {
        let body = &message.body;
        let is_fetched = matches!(body, Body::Part(_) | Body::Fetched(..));
        let is_sign = is_fetched || matches!(body, Body::Accept { .. });
        if to != 0 {
            cluster.patient.clear();
            cluster.receive(from, to, message);
            fetched += usize::from(is_fetched);
            assert!(!is_sign || cluster.patient.contains(&to));
        }
    }
    // Three parts, four decided slots in two messages, and the last vote.
    assert_eq!((fetched, cluster.told.last()), (6, Some(&Indication::Answered { number: 26, output: 25 })));
}

#[test]
fn an_acceptor_serves_a_candidate_until_it_leads() {
    let mut cluster = Checked::new(paxos(3, 2));
    cluster.settle(0, ELECTION, &[2]);
    (1..=3).for_each(|number| _ = cluster.settle(0, propose(number), &[2]));
    let mut answer = |body| {
        cluster.patient.clear();
        cluster.receive(2, 1, Message { ballot: 5, body });
        let (_, _, message) = cluster.net.in_flight.pop_back()?;
        Some((message.body, cluster.patient.contains(&1)))
    };
    let fetch = || Body::Fetch { after: 1, last: 2 };
    for _ in 0..2 {
        assert!(matches!(answer(Body::Prepare), Some((Body::Promise(_), true))), "it waits anew each time");
    }
    // The response must stop at `last`: another acceptor may have a higher vote for the next slot.
    assert!(matches!(answer(fetch()), Some((Body::Fetched(1, entries), _)) if entries.len() == 1));
    answer(Body::Accept { after: 0, entries: Default::default(), decided: 0 });
    assert_eq!(answer(fetch()), None);
}

#[test]
fn a_session_applies_once_across_a_snapshot_and_a_restart() {
    let mut cluster = Checked::new(paxos(1, 1).snapshots(Compaction { after: 1, keep: 0, ahead: 0 }));
    cluster.step(0, Input::Request(Request::Open { number: 1 }));
    for _ in 0..2 {
        cluster.step(0, ELECTION);
        cluster.step(0, Input::Request(Request::ProposeOnce { number: 2, session: 1, serial: 1, command: 2 }));
        assert_eq!(cluster.told.pop(), Some(Indication::Applied { number: 2, index: 2, output: 1 }));
        cluster.restart(0);
    }
}

#[test]
fn requests_beyond_the_window_and_transfers_are_refused() {
    let mut cluster = Checked::new(paxos(3, 2).max_pending_requests(1));
    let all = Input::Request(Request::ProposeAll { number: 2, commands: vec![2] });
    for request in [propose(1), all, read(3), read(4), Input::Request(Request::Transfer { number: 5, to: Id::from(1) })]
    {
        cluster.step(0, request);
    }
    let refused = [(2, Refusal::Full), (4, Refusal::Full), (5, Refusal::Unsupported)];
    assert_eq!(cluster.told, refused.map(|(number, reason)| Indication::Refused { number, reason }));
}

#[test]
fn a_new_leader_does_not_ask_for_votes_on_slots_that_a_promise_reports_as_decided() {
    let mut cluster = Checked::new(paxos(3, 2));
    cluster.settle(0, ELECTION, &[]);
    cluster.settle(0, propose(1), &[]);
    cluster.step(1, ELECTION);
    assert_eq!(cluster.net.processes[1].state.decided(), 0);
    let votes = cluster.net.processes[0].state.acceptor.votes.clone();
    cluster.receive(0, 1, Message { ballot: 7, body: Body::Promise(votes.into()) });
    let (_, _, fetch) = cluster.net.in_flight.pop_back().unwrap();
    cluster.receive(1, 0, fetch);
    let (_, _, fetched) = cluster.net.in_flight.pop_back().unwrap();
    cluster.receive(0, 1, fetched);
    let (_, _, accept) = cluster.net.in_flight.pop_back().unwrap();
    assert_eq!(accept.body, Body::Accept { after: 1, entries: Default::default(), decided: 1 });
}

#[test]
fn a_vote_that_completes_two_write_quorums_decides_up_to_the_higher_slot() {
    let sets = |bits: &[u64]| Vec::from_iter(bits.iter().copied().map(ProcessSet::from_bits));
    let quorums = Configuration::new(3, sets(&[0b010]), sets(&[0b011, 0b110])).unwrap();
    let mut leader = Process::new(MultiPaxos::new(quorums, Journal::default()), 0, 3);
    leader.step(Input::Timeout(Timer::Election));
    leader.receive(1, Message { ballot: 3, body: Body::Promise(Box::default()) });
    leader.step(Input::Request(Request::ProposeAll { number: 1, commands: vec![1, 2] }));
    let decided = [(2, 1), (1, 2)].map(|(voter, slot)| {
        leader.receive(voter, Message { ballot: 3, body: Body::Accepted(slot) });
        leader.state.decided()
    });
    assert_eq!(decided, [0, 2]);
}

#[test]
fn votes_round_trip_in_order() {
    let written = (1, [(9, 2), (8, 3), (7, 4)].map(|(ballot, last)| Span { ballot, last }).to_vec());
    assert_eq!(<(u64, Vec<Span>)>::from(Votes::from(written.clone())), written);
}

#[test]
fn a_candidate_gets_no_more_slots_than_it_fetches() {
    use crate::consensus::replicated_log::{Entry, Payload};
    let paxos = MultiPaxos::new(crate::quorum::Majority::new(2), Journal::default());
    let (mut server, entries) =
        (Process::new(paxos, 1, 2), |count| vec![Entry { term: 1, payload: Payload::Nothing }; count].into());
    server.receive(0, Message { ballot: 2, body: Body::Accept { after: 0, entries: entries(4), decided: 0 } });
    let sent = server.receive(0, Message { ballot: 4, body: Body::Fetch { after: 1, last: 3 } }).sent;
    assert_eq!(sent[0].1.body, Body::Fetched(1, entries(2)));
}

#[test]
#[should_panic = "max_stalled_heartbeats must be at least 1"]
fn a_limit_of_zero_stalled_heartbeats_is_refused() {
    _ = paxos(3, 2).max_stalled_heartbeats(0);
}

#[test]
#[should_panic = "max_forwarded_proposals must be at least 1"]
fn a_limit_of_zero_forwarded_proposals_is_refused() {
    _ = paxos(3, 2).max_forwarded_proposals(0);
}
