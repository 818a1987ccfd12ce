//! The applications of an NTP system: they read the clocks of the client and the servers at each tick.

use crate::TICK;
use std::collections::BTreeSet;
use std::mem::{replace, take};
use std::time::Duration;
use synod::stack::{Either, Layer, Outputs};
use synod::stateright::actor::Id;
use synod::time::ntp::{Arrival, Indication, Query, Request, ServerTime, Time};

/// The true time at which a run begins. It is late enough for a clock to be behind.
pub const EPOCH: Duration = Duration::from_secs(10);

/// The error that every server states: half of the root delay, plus the root dispersion.
pub const RADIUS: Duration = Duration::from_millis(40);

/// The clock of one process.
#[derive(Clone, Copy, Debug)]
pub enum Oscillator {
    /// A client's clock, which shows [`EPOCH`] at each start and then advances by this many milliseconds per tick.
    Client(u64),
    /// A server's clock.
    Server {
        /// The milliseconds by which it is ahead.
        offset: i64,
        /// Before this tick it is a second behind, and reports stratum 0.
        ready: u32,
    },
}

/// A layer that reads a clock at each tick, up to the horizon.
#[derive(Clone, Copy, Debug)]
pub struct Host {
    /// The clock.
    pub oscillator: Oscillator,
    /// The last tick.
    pub horizon: u32,
}

/// The state of a [`Host`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The ticks since the process started.
    pub ticks: u32,
    /// At the client, the responses that wait for the next tick.
    pub arrivals: BTreeSet<Arrival>,
    /// At a server, the queries that wait for the next tick.
    pub queries: BTreeSet<Query>,
    /// The client's answer at the last tick, if it was synchronized.
    pub time: Option<Time>,
    /// Whether its clock has ever shown less than before, without a step.
    pub ran_backward: bool,
}

/// Returns the time of a server that is `offset` milliseconds ahead, at a tick.
pub fn server_time(ticks: u32, offset: i64, stratum: u8) -> ServerTime {
    let (time, skew) = (EPOCH + ticks * TICK, Duration::from_millis(offset.unsigned_abs()));
    ServerTime::new(if offset < 0 { time - skew } else { time + skew }, stratum).with_root(RADIUS, RADIUS / 2)
}

impl Host {
    fn read(&self, state: &mut State, out: &mut Outputs<Self>) {
        let ticks = state.ticks;
        match self.oscillator {
            Oscillator::Client(rate) => {
                let local = EPOCH + ticks * Duration::from_millis(rate);
                if state.arrivals.is_empty() {
                    out.request(Either::First(Request::Read(local)));
                }
                for arrival in take(&mut state.arrivals) {
                    out.request(Either::First(Request::Timestamp(arrival, local)));
                }
            }
            Oscillator::Server { offset, ready } => {
                let time = if ticks < ready { server_time(ticks, -1_000, 0) } else { server_time(ticks, offset, 1) };
                take(&mut state.queries).into_iter().for_each(|query| out.request(Either::Second((query, time))));
            }
        }
        if ticks < self.horizon {
            out.set_timer((), TICK..TICK);
        }
    }
}

impl Layer for Host {
    type Request = ();
    type Indication = Time;
    type RequestBelow = Either<Request, (Query, ServerTime)>;
    type IndicationBelow = Either<Indication, Query>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        let mut state = State::default();
        self.read(&mut state, out);
        state
    }

    fn on_request(&self, _me: Id, _state: &mut State, (): (), _out: &mut Outputs<Self>) {}

    fn on_indication(&self, _me: Id, state: &mut State, indication: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match indication {
            Either::First(Indication::Time(time)) => {
                let both = replace(&mut state.time, time.ok()).zip(state.time.as_ref());
                state.ran_backward |= both.is_some_and(|(before, now)| now.clock < before.clock && !now.stepped);
                out.indicate_all(state.time.clone());
            }
            Either::First(Indication::Arrived(arrival)) => _ = state.arrivals.insert(arrival),
            Either::Second(query) => _ = state.queries.insert(query),
            Either::First(_) => {}
        }
    }

    fn on_timeout(&self, _me: Id, state: &mut State, (): &(), out: &mut Outputs<Self>) {
        state.ticks += 1;
        self.read(state, out);
    }
}
