//! The client: polling, the filter, the selection and the clock discipline.

use super::arithmetic::{difference, duration};
use super::{Correction, Estimate, Exchange, Message, Origin, ServerTime};
use super::{PANIC, correction, estimate, intersection, is_usable, slewed, stratum};
use crate::event::{Emit, Event};
use crate::time::clock::Reading;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

/// The first interval between polls. It doubles up to the configured one, so a lost first query is soon repeated.
const FIRST_INTERVAL: Duration = Duration::from_secs(2);
/// The number of poll intervals after which a sample is replaced even by a worse one.
const FILTER_POLLS: u32 = 8;

/// An NTP client. Its request is the time on the local clock, and each is answered with the [`Time`].
///
/// The local clock must be monotonic, and should start near the true time. The client takes the first request after a
/// response as that response's time of arrival, so the application must read its clock after the response has arrived.
/// The sooner it does, the smaller the error.
#[derive(Clone, Debug)]
pub struct Client {
    servers: BTreeSet<Id>,
    poll: Duration,
    drift_ppm: u32,
}

/// The time of a synchronized client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Time {
    /// The bounds on the true time.
    pub reading: Reading,
    /// The disciplined clock, for display and logs. While it slews, it may be outside the bounds.
    pub clock: Duration,
    /// Whether the clock was stepped just now.
    pub stepped: bool,
    /// One more than the lowest stratum of the servers that agree.
    pub stratum: u8,
    /// The servers that the majority has outvoted.
    pub falsetickers: Vec<Id>,
}

/// The reason why a client does not know the time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Unsynchronized {
    /// No majority of the servers agrees on a time.
    NoMajority {
        /// The number of servers that have sent a valid response.
        responded: usize,
        /// The size of a majority.
        needed: usize,
    },
    /// The client's clock is off by this much, which is at least [`PANIC`].
    Panic(Duration),
    /// The local time is below that of an earlier request.
    ClockWentBack,
}

impl fmt::Display for Unsynchronized {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unsynchronized::NoMajority { responded, needed } if responded < needed => {
                write!(f, "too few NTP servers have responded ({responded}, but {needed} must agree)")
            }
            Unsynchronized::NoMajority { responded, needed } => {
                write!(f, "the NTP servers disagree ({responded} have responded, and {needed} must agree)")
            }
            Unsynchronized::Panic(skew) => write!(
                f,
                "the local clock is {skew:.0?} off the NTP servers, and the limit is {PANIC:?}; check the servers, or \
                 set the machine's clock"
            ),
            Unsynchronized::ClockWentBack => f.write_str("the local clock went back; it must be monotonic"),
        }
    }
}

impl std::error::Error for Unsynchronized {}

/// The outcome of an exchange with a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Sample {
    /// The local time of the query, from which the sample ages.
    pub asked: Duration,
    /// The local clock's skew from the true time, if the server is correct.
    pub estimate: Estimate,
    /// The server's stratum.
    pub stratum: u8,
}

/// The state of a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[non_exhaustive]
pub struct State {
    /// The number of earlier starts.
    pub incarnation: u64,
    /// The local time of the last request.
    pub local: Duration,
    /// Each server's last response since that request.
    pub arrived: BTreeMap<Id, (Duration, ServerTime)>,
    /// Each server's best sample.
    pub samples: BTreeMap<Id, Sample>,
    next_poll: Duration,
    interval: Duration,
    clock: Disciplined,
}

/// The local clock plus the corrections so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Disciplined {
    /// The local time of the last correction.
    since: Duration,
    /// The nanoseconds that had been added by then, and those to be added gradually from then on.
    offset: i128,
    slew: i128,
}

impl Disciplined {
    fn at(self, local: Duration) -> Duration {
        duration(local.as_nanos() as i128 + self.offset + slewed(self.slew, local - self.since))
    }

    fn corrected(self, local: Duration, step: i128, slew: i128) -> Self {
        Disciplined { since: local, offset: difference(self.at(local), local) + step, slew }
    }
}

impl Actor for Client {
    type Msg = Event<Duration, Result<Time, Unsynchronized>, Message>;
    type State = State;
    /// The incarnation.
    type Storage = u64;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<u64>, out: &mut Out<Self>) -> State {
        let incarnation = storage.map_or(0, |last| last + 1);
        out.save(incarnation);
        State { incarnation, interval: FIRST_INTERVAL.min(self.poll), ..State::default() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(local) if local < state.local => out.indicate(id, Err(Unsynchronized::ClockWentBack)),
            Event::Request(local) => {
                let state = state.to_mut();
                state.local = local;
                let has_news = !state.arrived.is_empty();
                for (server, (asked, time)) in std::mem::take(&mut state.arrived) {
                    self.filter(state, server, asked, time);
                }
                self.poll_if_due(state, out);
                out.indicate(id, self.select(state, has_news));
            }
            Event::Wire(Message::Response(origin, time)) if self.servers.contains(&from) => {
                // Without this: mutants accepts_earlier_incarnation, accepts_stratum_zero.
                if origin.incarnation == state.incarnation && is_usable(time.stratum) {
                    state.to_mut().arrived.insert(from, (origin.asked, time));
                }
            }
            _ => {}
        }
    }

    fn name(&self) -> String {
        "NTP client".to_string()
    }
}

impl Client {
    /// Creates a client of these servers. It takes `2f + 1` servers to outvote `f` falsetickers.
    pub fn new(servers: impl IntoIterator<Item = Id>) -> Self {
        Client { servers: servers.into_iter().collect(), poll: Duration::from_secs(30), drift_ppm: 200 }
    }

    /// Sets the interval between polls. The default is 30 seconds.
    pub fn poll(self, poll: Duration) -> Self {
        Client { poll, ..self }
    }

    /// Sets the maximum rate error of the local clock, in parts per million of the time that it measures. The default
    /// is 200, which adds 6 ms to the error in 30 seconds.
    pub fn drift(self, drift_ppm: u32) -> Self {
        Client { drift_ppm, ..self }
    }

    fn poll_if_due(&self, state: &mut State, out: &mut Out<Self>) {
        if state.local >= state.next_poll {
            out.wire_all(self.servers.iter().copied(), &Message::Query(Origin::new(state.incarnation, state.local)));
            state.next_poll = state.local.saturating_add(state.interval);
            state.interval = state.interval.saturating_mul(2).min(self.poll);
        }
    }

    /// Returns the bounds that a sample gives at the local time `local`.
    fn reading(&self, sample: &Sample, local: Duration) -> Reading {
        sample.estimate.aged(local - sample.asked, self.drift_ppm).reading(local)
    }

    /// Takes a response as the server's sample, unless the previous one is recent, consistent with it and tighter.
    fn filter(&self, state: &mut State, server: Id, asked: Duration, time: ServerTime) {
        let exchange = Exchange { asked, received: time.time, answered: time.time, heard: state.local };
        let Ok(estimate) = estimate(exchange) else { return };
        let estimate = estimate.with_root(time.root_delay, time.root_dispersion);
        let sample = Sample { asked, estimate, stratum: time.stratum };
        let is_better = |previous: &Sample| {
            let [old, new] = [previous, &sample].map(|sample| self.reading(sample, state.local));
            let is_recent = asked.saturating_sub(previous.asked) < self.poll.saturating_mul(FILTER_POLLS);
            is_recent && old.overlaps(new) && old.error() < new.error()
        };
        if !state.samples.get(&server).is_some_and(is_better) {
            state.samples.insert(server, sample);
        }
    }

    /// Intersects the samples, and steers the clock toward the time on which a majority agrees.
    fn select(&self, state: &mut State, has_news: bool) -> Result<Time, Unsynchronized> {
        let readings = Vec::from_iter(state.samples.values().map(|sample| self.reading(sample, state.local)));
        let (responded, needed) = (readings.len(), self.servers.len() / 2 + 1);
        let no_majority = Unsynchronized::NoMajority { responded, needed };
        let agreed = intersection(&readings, needed).ok_or(no_majority)?;
        // The silent servers may be the correct ones, and those that agree may include falsetickers.
        let silent = self.servers.len() - responded;
        let reading = intersection(&readings, needed - silent).ok_or(no_majority)?;
        let stepped = discipline(state, agreed.midpoint(), has_news)?;

        let (mut lowest, mut falsetickers) = (u8::MAX, Vec::new());
        for ((server, sample), own) in state.samples.iter().zip(readings) {
            if own.overlaps(agreed) {
                lowest = lowest.min(sample.stratum);
            } else {
                falsetickers.push(*server);
            }
        }
        Ok(Time { reading, clock: state.clock.at(state.local), stepped, stratum: stratum(Some(lowest)), falsetickers })
    }
}

/// Corrects the clock toward `target`, and returns whether it was stepped.
fn discipline(state: &mut State, target: Duration, has_news: bool) -> Result<bool, Unsynchronized> {
    let shown = state.clock.at(state.local);
    let skew = difference(target, shown);
    let correction = correction(skew);
    match correction {
        Correction::Slew if has_news => state.clock = state.clock.corrected(state.local, 0, skew),
        // Restarting the slew at every request would round its progress down to nothing.
        Correction::Slew => {}
        Correction::Step => state.clock = state.clock.corrected(state.local, skew, 0),
        Correction::Refuse => return Err(Unsynchronized::Panic(target.abs_diff(shown))),
    }
    Ok(correction == Correction::Step)
}
