//! Asks the members that run another build whether they can decode commands, before those enter the log. A committed
//! command stops every replica that cannot.
//!
//! A round covers the commands at the head of the queue. It ends once all such members have responded. Members that are
//! down or slow are skipped if the others are a quorum, so a quorum can always decode a command.

use crate::consensus::replicated_log::Configuration;
use crate::quorum::ProcessSet;
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::replica::error::catch_panic;
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::values::upgrade::Upgrades;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a round waits for a response, or after the start for a connection.
const GRACE: Tunable<Duration> =
    Tunable::new("probe grace", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The interval between retransmissions doubles up to this, so that they cannot fill a slow link.
const MAX_BACKOFF: Tunable<Duration> =
    Tunable::new("probe backoff", Duration::from_secs(8), Duration::from_secs(2)..=Duration::from_secs(8));

/// The maximum length of the reason for a refusal, in characters.
const MAX_REASON: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Probe {
    Request {
        round: u64,
        commands: Vec<Tagged>,
    },
    Response {
        round: u64,
        /// The position of each command that the sender cannot decode, and the reason.
        refusals: Vec<(usize, String)>,
    },
}

impl Probe {
    pub fn respond(round: u64, commands: &[Tagged], upgrades: &Upgrades) -> Self {
        let check = |command: &Tagged| upgrades.check_command(command.tag, &command.bytes);
        let refusals = commands.iter().enumerate().filter_map(|(position, command)| {
            let reason = catch_panic(|| check(command)).map_or_else(Some, |it| it.err().map(|it| it.to_string()))?;
            Some((position, reason.chars().take(MAX_REASON).collect()))
        });
        Probe::Response { round, refusals: refusals.collect() }
    }
}

/// What the replica knows about the members.
#[derive(Clone, Copy)]
pub(crate) struct Peers {
    pub configuration: Configuration,
    pub other_builds: ProcessSet,
    pub connected: ProcessSet,
}

/// The place of a pack in the driver's queue, and the slot of a call in that pack.
type CallId = (u64, usize);

pub(crate) struct Prober {
    started: Instant,
    /// The packs up to this place in the driver's queue have passed.
    pub passed: u64,
    /// The number of the current or last round. It starts at random, so that no earlier incarnation's response counts.
    number: u64,
    round: Option<Round>,
    /// The first and the last time of a request to each peer that owes a response, to this round or an earlier one.
    unanswered: BTreeMap<Id, (Instant, Instant)>,
}

struct Round {
    /// The commands, each with its call.
    commands: Vec<(CallId, Tagged)>,
    last_place: u64,
    responded: ProcessSet,
}

impl Prober {
    pub fn new(started: Instant, number: u64) -> Self {
        Prober { started, passed: 0, number, round: None, unanswered: BTreeMap::new() }
    }

    pub fn is_idle(&self) -> bool {
        self.round.is_none()
    }

    /// Starts a round for the packs up to `last_place`, which have these commands.
    pub fn begin(&mut self, commands: Vec<(CallId, Tagged)>, last_place: u64) {
        invariant!(self.is_idle() && last_place > self.passed, "rounds must cover the queue in order, one at a time");
        self.number = self.number.wrapping_add(1);
        self.round = Some(Round { commands, last_place, responded: ProcessSet::new() });
    }

    /// Sends the requests that are due, and ends the round if it can.
    pub fn poll(&mut self, now: Instant, peers: Peers, mut send: impl FnMut(Id, Probe)) {
        self.unanswered.retain(|peer, _| peers.connected.contains(*peer));
        let Some(round) = &self.round else { return };
        let (mut accepting, mut is_waiting) = (peers.configuration.voters(), false);
        for peer in peers.other_builds.iter().filter(|it| !round.responded.contains(*it) && !round.commands.is_empty())
        {
            accepting.remove(peer);
            let mut since = self.started;
            if peers.connected.contains(peer) {
                let sent = self.unanswered.get(&peer).copied();
                since = sent.map_or(now, |(first, _)| first);
                if sent.is_none_or(|(first, last)| now - last >= (last - first).clamp(GRACE.get(), MAX_BACKOFF.get())) {
                    let commands = round.commands.iter().map(|(_, command)| command.clone()).collect();
                    send(peer, Probe::Request { round: self.number, commands });
                    self.unanswered.insert(peer, (since, now));
                }
            }
            is_waiting |= now - since < GRACE.get();
        }
        if !is_waiting && peers.configuration.is_quorum(accepting) {
            self.passed = round.last_place;
            self.round = None;
        }
    }

    /// Returns the calls that must be refused, with the reasons.
    pub fn on_response(&mut self, peer: Id, number: u64, refusals: Vec<(usize, String)>) -> Vec<(CallId, String)> {
        self.unanswered.remove(&peer);
        let Some(round) = self.round.as_mut().filter(|_| number == self.number) else { return Vec::new() };
        round.responded.insert(peer);
        refusals.into_iter().filter_map(|(position, reason)| Some((round.commands.get(position)?.0, reason))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(ids: &[usize]) -> ProcessSet {
        ids.iter().copied().map(Id::from).collect()
    }

    fn begin(prober: &mut Prober, place: u64) {
        prober.begin(vec![((place, 0), Tagged::plain(&[][..].into()))], place);
    }

    /// Returns the recipients of requests.
    fn poll(prober: &mut Prober, seconds: u64, other_builds: &[usize], connected: &[usize]) -> Vec<usize> {
        let configuration = Configuration::new(set(&[0, 1, 2])).unwrap();
        let peers = Peers { configuration, other_builds: set(other_builds), connected: set(connected) };
        let mut sent = Vec::new();
        prober.poll(prober.started + Duration::from_secs(seconds), peers, |peer, _| sent.push(peer.into()));
        sent
    }

    #[test]
    fn a_slow_member_delays_one_round_and_its_late_response_does_not_count_for_the_next() {
        let mut prober = Prober::new(Instant::now(), 0);
        begin(&mut prober, 1);
        assert_eq!((poll(&mut prober, 5, &[2], &[1, 2]), prober.passed), (vec![2], 0));
        assert_eq!((poll(&mut prober, 6, &[2], &[1, 2]), prober.passed), (vec![2], 1));
        begin(&mut prober, 2);
        assert_eq!((poll(&mut prober, 6, &[2], &[1, 2]), prober.passed), (vec![], 2));
        begin(&mut prober, 3);
        assert_eq!(prober.on_response(2.into(), 1, vec![(0, "old".into())]), []);
        assert_eq!((poll(&mut prober, 6, &[2], &[1, 2]), prober.passed), (vec![2], 2));
        assert_eq!(prober.on_response(2.into(), 3, vec![(0, "new".into()), (9, "".into())]), [((3, 0), "new".into())]);
    }

    #[test]
    fn a_member_that_is_down_is_skipped_except_just_after_the_start() {
        let mut prober = Prober::new(Instant::now(), 0);
        begin(&mut prober, 1);
        assert_eq!((poll(&mut prober, 0, &[2], &[1]), prober.passed), (vec![], 0));
        assert_eq!((poll(&mut prober, 1, &[2], &[1]), prober.passed), (vec![], 1));
    }

    #[test]
    fn without_a_quorum_a_round_waits_and_retransmits_with_backoff() {
        let mut prober = Prober::new(Instant::now(), 0);
        begin(&mut prober, 1);
        let sent = Vec::from_iter((0..30).filter(|second| poll(&mut prober, *second, &[1, 2], &[1]) == [1]));
        assert_eq!((sent, prober.passed), (vec![0, 1, 2, 4, 8, 16, 24], 0));
        prober.on_response(1.into(), 1, Vec::new());
        assert_eq!((poll(&mut prober, 30, &[1, 2], &[1]), prober.passed), (vec![], 1));
    }
}
