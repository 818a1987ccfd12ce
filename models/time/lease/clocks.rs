//! The application of a lease system: it reads a clock at each tick, and wants the lease for a while.

use crate::TICK;
use std::time::Duration;
use synod::stack::{Layer, Outputs};
use synod::stateright::actor::Id;
use synod::time::clock::Reading;
use synod::time::lease::{Indication, Request};

/// The ticks that a clock may miss in a restart.
pub const DOWNTIME: u32 = 1;

/// A layer that reads a clock at each tick. A reading is true until the next one; the last has no upper bound.
#[derive(Clone, Copy, Debug)]
pub struct Host {
    /// The last tick.
    pub horizon: u32,
    /// The tick at which the application asks for the lease. It also asks after a restart.
    pub acquire: u32,
    /// The tick at which it releases the lease.
    pub release: u32,
    /// The ticks by which the lower bound is behind.
    pub lag: u32,
    /// The ticks by which the upper bound is further ahead than the next tick.
    pub lead: u32,
    /// The ticks by which the clock is behind without knowing it.
    pub hidden_lag: u32,
    /// The longest pause, in ticks, between getting the lease and acting on it. If 0, the application does not act.
    pub pause: u32,
    /// The tick from which each reading ends before it begins.
    pub broken: u32,
}

/// The state of a [`Host`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The ticks that the process has counted in all of its incarnations.
    pub ticks: u32,
    /// The ticks that it may have missed.
    pub missed: u32,
}

/// What a process does with the lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Use {
    /// It holds the lease with this token.
    Holds(u64),
    /// It no longer holds the lease.
    Loses,
    /// It acts with this token.
    Acts(u64),
}

impl Host {
    fn read(&self, State { ticks, missed }: State, out: &mut Outputs<Self>) {
        out.request(if (self.acquire..self.release).contains(&ticks) { Request::Acquire } else { Request::Release });
        let shown = ticks.saturating_sub(self.hidden_lag);
        let mut reading = Reading { earliest: shown.saturating_sub(self.lag) * TICK, latest: Duration::MAX };
        if ticks < self.horizon {
            reading.latest = (shown + 1 + self.lead + missed) * TICK;
            out.set_timer(None, TICK..TICK);
        }
        if ticks >= self.broken {
            reading = Reading { earliest: 100 * TICK, latest: Duration::ZERO };
        }
        out.save(ticks);
        out.request(reading.into());
    }
}

impl Layer for Host {
    type Request = ();
    type Indication = Use;
    type RequestBelow = Request;
    type IndicationBelow = Indication;
    type State = State;
    type Storage = u32;
    /// The next tick, or the end of a pause with a token.
    type Timer = Option<u64>;
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&u32>, out: &mut Outputs<Self>) -> State {
        let state = stored.map_or(State { ticks: 0, missed: 0 }, |&ticks| State { ticks, missed: DOWNTIME });
        self.read(state, out);
        state
    }

    fn on_request(&self, _me: Id, _state: &mut State, (): (), _out: &mut Outputs<Self>) {}

    fn on_indication(&self, _me: Id, _state: &mut State, indication: Indication, out: &mut Outputs<Self>) {
        let Indication::Held(grant) = indication else { return out.indicate(Use::Loses) };
        out.indicate(Use::Holds(grant.token));
        if self.pause > 0 {
            out.set_timer(Some(grant.token), Duration::ZERO..self.pause * TICK);
        }
    }

    fn on_timeout(&self, _me: Id, state: &mut State, timer: &Option<u64>, out: &mut Outputs<Self>) {
        if let Some(token) = timer {
            return out.indicate(Use::Acts(*token));
        }
        state.ticks += 1;
        self.read(*state, out);
    }
}
