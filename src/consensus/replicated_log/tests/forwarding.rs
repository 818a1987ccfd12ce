use super::*;
use crate::consensus::replicated_log::forwarding::{Trigger, forward};

/// A message has two proposals of 100 bytes, and two messages may be in flight.
const LIMITS: Limits = Limits { batch_weight: u64::MAX, batch_bytes: 200, flight_bytes: 400 };
const TICK: Trigger = Trigger::Tick { interval: Duration::from_millis(10), timeout: Duration::from_millis(50) };

struct Follower {
    proposals: Proposals<Operation<Command>>,
    limits: Limits,
}

/// The first sequence number and the length of each message.
type Sent = Vec<(u64, usize)>;

impl Follower {
    fn new(limits: Limits) -> Self {
        Follower { proposals: Proposals::default(), limits }
    }

    fn on(&mut self, trigger: Trigger) -> Sent {
        let messages = forward::<Machine>(&mut self.proposals, trigger, &self.limits);
        messages.into_iter().map(|(first, operations)| (first, operations.len())).collect()
    }

    fn add(&mut self, count: usize) -> Sent {
        let first = self.proposals.add_all(0, vec![Operation::Apply(command(1, 100)); count].into_iter());
        self.on(Trigger::Added(first))
    }

    fn apply(&mut self, last: u64) -> Sent {
        while self.proposals.take_up_to(last).is_some() {}
        self.on(Trigger::Applied)
    }

    /// Returns the number of ticks up to the next retransmission, and that retransmission.
    fn wait(&mut self) -> (u32, Sent) {
        (1..100).map(|ticks| (ticks, self.on(TICK))).find(|(_, sent)| !sent.is_empty()).expect("it retransmits")
    }
}

#[test]
fn proposals_beyond_the_byte_limit_wait_until_earlier_ones_are_applied() {
    let mut follower = Follower::new(LIMITS);
    assert_eq!(follower.add(1), [(1, 1)]);
    assert_eq!(follower.add(0), []);
    assert_eq!(follower.add(6), [(2, 2), (4, 2)]);
    assert_eq!(follower.add(1), []);
    assert_eq!(follower.apply(2), []);
    assert_eq!(follower.apply(3), [(6, 2)]);
    assert_eq!(follower.apply(7), [(8, 1)]);
    assert_eq!(follower.apply(8), []);
    assert_eq!(follower.add(4), [(9, 2), (11, 2)]);
}

#[test]
fn the_number_of_proposals_in_flight_is_bounded_too() {
    let mut follower = Follower::new(Limits { batch_weight: 2048, ..Limits::default() });
    assert_eq!(follower.add(6000), [(1, 2048), (2049, 2048)]);
    assert_eq!(follower.apply(1), [(4097, 1904)]);
}

#[test]
fn a_new_leader_is_sent_the_pending_proposals_at_once() {
    let mut follower = Follower::new(LIMITS);
    follower.add(6);
    follower.apply(1);
    assert_eq!(follower.on(Trigger::NewLeader), [(2, 2), (4, 2)]);
}

#[test]
fn small_proposals_are_retransmitted_on_every_tick() {
    let mut follower = Follower::new(Limits::default());
    assert_eq!(follower.on(TICK), []);
    follower.add(10);
    assert_eq!([follower.wait(), follower.wait()], [(1, vec![(1, 10)]), (1, vec![(1, 10)])]);
    follower.add(1);
    assert_eq!(follower.wait(), (5, vec![(1, 11)]));
}

#[test]
fn the_timeout_doubles_three_times_and_is_reset_when_nothing_is_pending() {
    let mut follower = Follower::new(LIMITS);
    follower.add(1);
    assert_eq!([(); 5].map(|()| follower.wait().0), [5, 10, 20, 40, 40]);
    follower.apply(1);
    follower.add(1);
    assert_eq!(follower.wait(), (5, vec![(2, 1)]));
}

#[test]
fn the_timeout_restarts_on_progress_and_allows_for_the_messages_in_flight() {
    let mut follower = Follower::new(LIMITS);
    follower.add(9);
    (0..14).for_each(|_| assert_eq!(follower.on(TICK), []));
    assert_eq!(follower.apply(1), []);
    // Of three proposals in flight, two make a full message, which gets a timeout of its own.
    assert_eq!(follower.wait(), (10, vec![(2, 2)]));
    assert_eq!(follower.apply(5), [(6, 2), (8, 2)], "the others were held back, and two were not lost");
    assert_eq!(follower.wait(), (20, vec![(6, 2)]));
}

#[test]
fn ticks_without_a_duration_retransmit_at_once() {
    let mut follower = Follower::new(LIMITS);
    follower.add(1);
    assert_eq!(follower.on(Trigger::Tick { interval: Duration::ZERO, timeout: Duration::from_secs(1) }), [(1, 1)]);
}
