//! The client: polling, the filter, the selection and the clock discipline.

use super::arithmetic::{difference, duration};
use super::{Arrival, Correction, Estimate, Exchange, Indication, Message, Origin, Request, Time, Unsynchronized};
use super::{correction, estimate, intersection, is_usable, slewed, stratum};
use crate::event::{Emit, Event};
use crate::time::clock::Reading;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The first interval between polls. It doubles up to the configured one, so a lost first query is soon repeated.
const FIRST_INTERVAL: Duration = Duration::from_secs(2);
/// The number of poll intervals after which a sample is replaced even by a worse one.
const FILTER_POLLS: u32 = 8;

/// An NTP client. Its [`Request`]s supply the local clock, which must be monotonic and should start near the true time.
#[derive(Clone, Debug)]
pub struct Client {
    servers: BTreeSet<Id>,
    poll: Duration,
    drift_ppm: u32,
}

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
    type Msg = Event<Request, Indication, Message>;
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
        let (local, arrival) = match event {
            Event::Request(Request::Read(local)) => (local, None),
            Event::Request(Request::Timestamp(arrival, local)) => (local, Some(arrival)),
            Event::Wire(Message::Response(origin, time)) => {
                return out.indicate(id, Indication::Arrived(Arrival { server: from, origin, time }));
            }
            _ => return,
        };
        if local < state.local {
            return out.indicate(id, Indication::Time(Err(Unsynchronized::ClockWentBack)));
        }
        let state = state.to_mut();
        state.local = local;
        if let Some(arrival) = arrival {
            self.filter(state, arrival);
        }
        self.poll_if_due(state, out);
        out.indicate(id, Indication::Time(self.select(state, arrival.is_some())));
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
    fn filter(&self, state: &mut State, Arrival { server, origin, time }: Arrival) {
        // Without this: mutants accepts_earlier_incarnation, accepts_stratum_zero.
        if !self.servers.contains(&server) || origin.incarnation != state.incarnation || !is_usable(time.stratum) {
            return;
        }
        let asked = origin.asked;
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
        // Without this: mutant small_offset_not_slewed.
        Correction::Slew if has_news => state.clock = state.clock.corrected(state.local, 0, skew),
        // Restarting the slew at every request would round its progress down to nothing.
        Correction::Slew => {}
        Correction::Step => state.clock = state.clock.corrected(state.local, skew, 0),
        Correction::Refuse => return Err(Unsynchronized::Panic(target.abs_diff(shown))),
    }
    Ok(correction == Correction::Step)
}
