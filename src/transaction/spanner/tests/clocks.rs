//! A leader's check of its clock against the reports of its group.

use super::super::{Message, Name, server};
use super::leases::Lagging;
use super::*;
use crate::by_hand::Process;
use crate::consensus::raft;
use crate::replication::group;
use crate::step::Input as Step;

const HOUR: u64 = 3_600_000;

type Leader = Process<Server<u32, String, Direct>>;

fn leader(replicas: usize) -> Leader {
    let config = Config::new(1, replicas, |_: &u32| 0).unwrap();
    Process::new(Server::with_log(config, 0, |shard, _| Direct(shard)).unwrap(), 0, replicas)
}

/// Returns `true` if the leader uses a reading after these reports.
fn uses(leader: &mut Leader, reports: &[(usize, Option<u64>)], now: u64) -> bool {
    for (from, time) in reports {
        leader.receive(*from, Either::First(Message::clock_report(time.map(ms))));
    }
    leader.request(reading(now, now));
    leader.state.log().closed == ms(now)
}

#[test]
fn a_reading_may_be_four_leases_ahead_of_the_majority_or_one_behind() {
    for (now, is_used) in [(HOUR + 4_000, true), (HOUR + 4_001, false), (HOUR - 1_000, true), (HOUR - 1_001, false)] {
        assert_eq!(uses(&mut leader(3), &[(1, Some(HOUR)), (2, Some(HOUR))], now), is_used, "{now}");
    }
}

#[test]
fn a_minority_of_wrong_stopped_or_unusable_clocks_is_outvoted() {
    let (right, wrong) = (Some(HOUR), Some(2 * HOUR));
    assert!(uses(&mut leader(3), &[(1, right), (2, wrong), (2, wrong), (2, wrong)], HOUR));
    assert!(uses(&mut leader(3), &[(1, wrong), (2, wrong), (1, right), (2, None)], HOUR));
    for (newer, is_displaced) in [(3, false), (4, true)] {
        let reports = [vec![(1, right)], vec![(2, None); newer]].concat();
        assert_eq!(uses(&mut leader(3), &reports, HOUR), !is_displaced);
    }
    assert!(!uses(&mut leader(5), &[(1, wrong), (2, right), (3, right), (4, right)], 2 * HOUR));
}

#[test]
fn the_lease_breaks_a_tie() {
    let mut leader = leader(3);
    assert!(uses(&mut leader, &[(1, Some(HOUR))], HOUR));
    assert!(uses(&mut leader, &[(1, Some(2 * HOUR))], HOUR + 4_000));
    assert!((0..12).all(|_| !uses(&mut leader, &[(1, Some(2 * HOUR)); 4], HOUR + 8_001)));
}

#[test]
fn without_reports_a_leader_of_three_waits_ten_readings_and_one_of_two_does_not() {
    for (replicas, rejected) in [(3, 10), (2, 0)] {
        let mut leader = leader(replicas);
        assert_eq!((0..20).position(|_| uses(&mut leader, &[], HOUR)), Some(rejected));
    }
}

type Replica = Process<Server<u32, String, Lagging>>;

/// Returns a server in one of two shards, which leads its log.
fn replica(id: usize, replicas: usize) -> Replica {
    let config = Config::new(2, replicas, |_: &u32| 1).unwrap();
    Process::new(Server::with_log(config, id, |shard, _| Lagging(shard)).unwrap(), id, 7)
}

/// Returns the receivers of the messages that follow each of these readings, whose entries are applied at once.
fn receivers<const N: usize>(server: &mut Replica, readings: [Reading; N]) -> [Option<usize>; N] {
    readings.map(|now| {
        let sent = server.request(now).sent;
        server.step(Step::Random(true));
        sent.first().map(|(to, _)| usize::from(*to))
    })
}

#[test]
fn a_leader_without_time_hands_over_after_three_readings_to_a_replica_that_may_have_one() {
    for (id, replicas, successor) in [(3, 3, Some(4)), (5, 3, Some(3)), (0, 2, Some(1)), (0, 1, None)] {
        let sent = receivers(&mut replica(id, replicas), [Reading::UNKNOWN; 4]);
        assert_eq!(sent, [None, None, successor, None]);
    }
    for (from, time, successor) in [(5, Some(ms(0)), Some(5)), (5, None, None), (2, Some(ms(0)), Some(4))] {
        let mut leader = replica(3, 3);
        leader.receive(from, Either::First(Message::clock_report(time)));
        assert_eq!(receivers(&mut leader, [reading(1, 0); 3])[2], successor);
        assert_eq!(leader.state.log().0.holder, None, "an invalid reading is not proposed");
    }
}

#[test]
fn only_readings_in_a_row_at_a_leader_whose_log_advances_count_as_rejected() {
    let (unknown, mut leader) = (Reading::UNKNOWN, replica(0, 2));
    assert_eq!(receivers(&mut leader, [unknown, unknown, reading(0, 0), unknown, unknown]), [None; 5]);
    let mut leader = replica(0, 2);
    assert!((0..5).all(|_| leader.request(unknown).sent.is_empty()));
}

#[test]
fn a_former_leader_keeps_no_reports() {
    let (mut former, mut other) = (replica(0, 3), replica(0, 3));
    let report = Either::First(Message::clock_report(None));
    former.receive(1, report.clone());
    for server in [&mut former, &mut other] {
        receivers(server, [reading(0, 0)]);
        server.step(Step::Timeout(()));
        assert_eq!(receivers(server, [reading(0, 0)]), [None]);
    }
    former.receive(1, report);
    assert_eq!(former.state, other.state);
}

#[test]
fn a_read_for_update_is_refused_at_the_wrong_shard_or_after_an_abort_and_ignored_far_in_the_future() {
    let read = |begun| Either::First(Message::ReadForUpdate(Name { begun: ms(begun), ..Name::least() }, X));
    let refusal = replica(0, 1).receive(6, read(0)).sent;
    assert!(matches!(refusal[..], [(_, Either::First(Message::Decision(_, Err(Error::NoShard))))]));
    let mut leader = replica(1, 1);
    receivers(&mut leader, [reading(0, 0)]);
    leader.receive(6, read(HOUR));
    assert_eq!(leader.state.log().1, []);
    leader.receive(6, Either::First(Message::Abort(Name::least())));
    leader.receive(6, read(0));
    let sent = leader.step(Step::Random(true)).sent;
    assert!(matches!(sent.last(), Some((_, Either::First(Message::Decision(_, Err(Error::Conflict)))))), "{sent:?}");
}

#[test]
fn reads_for_update_take_turns_and_do_not_exclude_plain_reads() {
    let mut database = Database::new();
    (1..=3).for_each(|number| database.begin(number, reading(number, number), &[]));
    assert_eq!(database.call(Request::ReadForUpdate(1, X)), [Indication::Value(1, None)]);
    assert_eq!(database.call(Request::ReadForUpdate(2, X)), []);
    assert_eq!(database.call(Request::Read(3, X)), [Indication::Value(3, None)]);
    assert_eq!(database.call(Request::Abort(1)), [Indication::Value(2, None)]);
}

#[test]
fn a_raft_group_hands_over_to_a_replica_with_a_clock() {
    let config = Config::new(1, 3, |_: &u32| 0).unwrap();
    let mut cluster =
        Cluster::new(Vec::from_iter((0..3).map(|id| Server::<u32, String, _>::new(config.clone(), id).unwrap())));
    cluster.timeout(0, group::Timer::Log(raft::Timer::Election));
    for _ in 0..4 {
        cluster.settle();
        cluster.request(0, Reading::UNKNOWN);
    }
    cluster.settle();
    assert_eq!(cluster.processes[2].state.log().leader(), Some(1.into()));
    assert_eq!(server::Storage::replacement(7, ()).incarnation(), 7);
}

#[test]
fn a_follower_reports_its_clock_only_in_a_group_of_three() {
    for (replicas, reports) in [(2, 0), (3, 1)] {
        let config = Config::new(1, replicas, |_: &u32| 0).unwrap();
        let mut cluster = Cluster::new(Vec::from_iter(
            (0..replicas).map(|id| Server::<u32, String, _>::new(config.clone(), id).unwrap()),
        ));
        cluster.timeout(0, group::Timer::Log(raft::Timer::Election));
        for _ in 0..3 {
            cluster.settle();
            cluster.request(0, reading(0, 0));
        }
        cluster.settle();
        assert_eq!(cluster.processes[1].request(reading(0, 0)).sent.len(), reports);
    }
}

#[test]
fn a_tie_does_not_end_with_the_wait_for_reports() {
    let mut leader = leader(3);
    (0..10).for_each(|_| _ = uses(&mut leader, &[], HOUR));
    assert!(!uses(&mut leader, &[(1, Some(2 * HOUR))], HOUR));
}
