//! Flow control, message by message.

use super::*;

/// A machine without state that reports a size, and has a snapshot of many parts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Large;

impl StateMachine for Large {
    type Command = ();
    type Output = ();
    type Part = ();

    fn apply(&mut self, (): &()) {}

    fn size(&self) -> u64 {
        40
    }

    fn snapshot(&self) -> Vec<()> {
        vec![(); 8]
    }

    fn restore<'p>(&mut self, _: impl Iterator<Item = &'p ()>) {}
}

type Sent = Body<u64, PieceOf<Journal>>;

/// Returns a server whose messages hold two commands, and whose window holds three messages.
fn limited() -> Paxos {
    MultiPaxos::new(ReadWrite::new(3, 2, 2).unwrap(), Journal::default()).max_message_bytes(80).max_inflight_bytes(240)
}

fn elected(paxos: Paxos) -> Cluster<Paxos> {
    let mut cluster = Cluster::new(vec![paxos; 3]);
    cluster.timeout(0, Timer::Election);
    cluster.settle();
    cluster
}

fn commands(count: u64) -> Request<u64> {
    Request::ProposeAll { number: 0, commands: (0..count).collect() }
}

fn commit_without_the_last_server(cluster: &mut Cluster<Paxos>, count: u64) {
    cluster.request(0, commands(count));
    cluster.settle_but(|_, to| to == 2);
}

/// Delivers `body` to server `at`, and returns its responses to the sender.
fn answers(cluster: &mut Cluster<Paxos>, at: usize, from: usize, body: Sent) -> Vec<Sent> {
    let ballot = cluster.processes[at].state.acceptor.promised();
    let sent = cluster.processes[at].receive(from, Message { ballot, body }).sent;
    sent.into_iter().filter(|(to, _)| *to == Id::from(from)).map(|(_, message)| message.body).collect()
}

/// Returns the preceding slot and the entry count of each `Accept` that the leader sends in response to server 2.
fn accepts(cluster: &mut Cluster<Paxos>, body: Sent) -> Vec<(u64, usize)> {
    let accept = |body| match body {
        Body::Accept { after, entries, .. } => (after, entries.len()),
        other => panic!("{other:?}"),
    };
    answers(cluster, 0, 2, body).into_iter().map(accept).collect()
}

#[test]
fn a_follower_that_is_behind_gets_a_probe_and_then_a_window() {
    let mut cluster = elected(limited());
    commit_without_the_last_server(&mut cluster, 10);
    assert_eq!(accepts(&mut cluster, Body::Accepted(0)), [], "an old answer");
    assert_eq!(accepts(&mut cluster, Body::Gap(0)), [(0, 0)]);
    assert_eq!(accepts(&mut cluster, Body::Accepted(0)), [(0, 2), (2, 2), (4, 2)]);
    assert_eq!(accepts(&mut cluster, Body::Accepted(2)), [(6, 2)]);
    assert_eq!(accepts(&mut cluster, Body::Accepted(6)), [(8, 2)]);
    assert_eq!(accepts(&mut cluster, Body::Accepted(8)), []);
}

#[test]
fn commands_that_arrive_while_a_message_is_in_flight_are_batched() {
    let mut cluster = elected(limited());
    (0..3).for_each(|number| cluster.request(0, Request::Propose { number, command: number }));
    assert_eq!(cluster.in_flight.len(), 2, "one message to each follower");
    assert_eq!(accepts(&mut cluster, Body::Accepted(1)), [(1, 2)]);
}

#[test]
fn a_duplicate_part_does_not_restart_a_finished_transfer() {
    let mut cluster = elected(limited().snapshots(Compaction { after: 4, keep: 0, ahead: 0 }));
    commit_without_the_last_server(&mut cluster, 4);
    let part = answers(&mut cluster, 0, 2, Body::Accepted(2)).remove(0);
    assert_eq!(answers(&mut cluster, 2, 0, part.clone()), [Body::Accepted(4)]);
    assert_eq!(answers(&mut cluster, 2, 0, part), []);
}

#[test]
fn a_small_gap_is_filled_at_once() {
    let mut cluster = elected(limited().max_message_bytes(1 << 20));
    commit_without_the_last_server(&mut cluster, 3);
    assert_eq!(accepts(&mut cluster, Body::Gap(0)), [(0, 3)]);
}

#[test]
fn nothing_is_pipelined_after_compacted_in_flight_entries() {
    let mut cluster = elected(limited().snapshots(Compaction { after: 12, keep: 8, ahead: 0 }));
    commit_without_the_last_server(&mut cluster, 10);
    assert_eq!(accepts(&mut cluster, Body::Accepted(2)), [(2, 2), (4, 2), (6, 2)]);
    commit_without_the_last_server(&mut cluster, 3);
    assert_eq!(cluster.processes[0].state.acceptor.durable.log.base().index, 4);
    assert_eq!(accepts(&mut cluster, Body::Accepted(3)), []);
}

#[test]
fn a_stalled_transfer_switches_to_the_latest_snapshot() {
    let mut cluster = elected(limited().snapshots(Compaction { after: 4, keep: 0, ahead: 0 }));
    commit_without_the_last_server(&mut cluster, 4);
    assert!(matches!(answers(&mut cluster, 0, 2, Body::Accepted(2))[..], [Body::Part(_)]));
    commit_without_the_last_server(&mut cluster, 4);
    (0..200).for_each(|_| cluster.timeout(0, Timer::Heartbeat));
    assert_eq!(cluster.processes[0].state.transfers[&Id::from(2)].snapshot.header.last.index, 8);
}

#[test]
fn a_candidate_retries_a_fetch_once_when_its_source_answers_a_probe() {
    let mut cluster = elected(limited());
    commit_without_the_last_server(&mut cluster, 2);
    cluster.timeout(2, Timer::Election);
    let votes = cluster.processes[0].state.acceptor.votes.clone();
    let fetch = answers(&mut cluster, 2, 0, Body::Promise(votes.into()));
    assert_eq!(fetch, [Body::Fetch { after: 0, last: 2 }]);
    cluster.timeout(2, Timer::Heartbeat);
    let Some((2, 0, Message { body: Body::Confirm(round), .. })) = cluster.in_flight.pop_back() else { panic!() };
    assert_eq!(answers(&mut cluster, 2, 1, Body::Confirmed(round)), []);
    assert_eq!(answers(&mut cluster, 2, 0, Body::Confirmed(round)), fetch);
    assert_eq!(answers(&mut cluster, 2, 0, Body::Confirmed(round)), []);
}

#[test]
fn proposals_that_were_held_back_are_forwarded_when_a_snapshot_covers_the_earlier_ones() {
    let mut cluster = elected(limited().snapshots(Compaction { after: 6, keep: 0, ahead: 0 }));
    cluster.request(2, commands(7));
    cluster.settle_but(|_, to| to == 2);
    let part = answers(&mut cluster, 0, 2, Body::Accepted(2)).remove(0);
    assert!(matches!(answers(&mut cluster, 2, 0, part)[..], [Body::Propose(first, _), _] if first.serial == 7));
}

#[test]
fn lost_proposals_are_retransmitted_after_an_election_timeout_while_others_are_applied() {
    let mut cluster = elected(limited());
    cluster.request(1, commands(10));
    assert_eq!(cluster.in_flight.drain(..).count(), 3);
    // One timeout of five heartbeats, and one for each message in flight.
    for _ in 0..20 {
        assert!(cluster.told[1].is_empty());
        cluster.request(0, commands(1));
        cluster.timeout(1, Timer::Heartbeat);
        cluster.settle();
    }
    assert_eq!(cluster.told[1].len(), 10);
}

/// A snapshot is due after 20 commands.
#[test]
fn a_leader_postpones_compaction_while_a_follower_receives_its_snapshot() {
    let compaction = Compaction { after: 1, keep: 0, ahead: 0 };
    let server = MultiPaxos::new(ReadWrite::new(3, 2, 2).unwrap(), Large).snapshots(compaction);
    let mut cluster = Cluster::new(vec![server; 3]);
    cluster.timeout(0, Timer::Election);
    let write = |cluster: &mut Cluster<MultiPaxos<Large, ReadWrite>>, numbers: std::ops::Range<u64>| {
        for number in numbers {
            cluster.settle_but(|_, to| to == 2);
            cluster.request(0, Request::Propose { number, command: () });
        }
        cluster.settle_but(|_, to| to == 2);
        cluster.processes[0].state.acceptor.durable.log.base().index
    };
    let base = write(&mut cluster, 0..21);
    assert!(base > 0);
    for _ in 0..100 {
        if cluster.processes[0].state.transfers.values().any(|transfer| transfer.number > 0) {
            break;
        }
        if cluster.in_flight.is_empty() {
            cluster.timeout(0, Timer::Heartbeat);
        }
        cluster.deliver(0);
    }
    assert_eq!(write(&mut cluster, 21..51), base);
    assert!(write(&mut cluster, 51..61) > base, "the entries outweigh the machine");
}

#[test]
fn a_leader_postpones_compaction_until_the_follower_has_acknowledged_the_entries_after_the_snapshot() {
    let compaction = Compaction { after: 1, keep: 0, ahead: 0 };
    let server = MultiPaxos::new(ReadWrite::new(3, 2, 2).unwrap(), Large).snapshots(compaction);
    let mut leader = Process::new(server, 0, 3);
    leader.step(Input::Timeout(Timer::Election));
    let mut step = |commands: usize, responses: Vec<(usize, Body<(), PieceOf<Large>>)>| {
        leader.step(Input::Request(Request::ProposeAll { number: 0, commands: vec![(); commands] }));
        responses.into_iter().for_each(|(from, body)| _ = leader.receive(from, Message { ballot: 3, body }));
        leader.state.acceptor.durable.log.base().index
    };
    assert_eq!(step(20, vec![(1, Body::Promise(Box::default())), (1, Body::Accepted(20))]), 20);
    step(1, vec![(2, Body::Gap(0)), (2, Body::NeedsPart(1)), (1, Body::Accepted(21))]);
    // The follower has the snapshot, and is sent all later entries before they are decided.
    assert_eq!(step(19, vec![(2, Body::Accepted(20)), (1, Body::Accepted(40))]), 20);
    assert_eq!(step(1, vec![(2, Body::Accepted(41))]), 41);
}
