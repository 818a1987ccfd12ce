//! The state machine beside the locks. It accepts only the writes of current holders, and has leases with timers.

use crate::runtime::env::simulated::thread;
use crate::runtime::replica::{Context, MemoryStateMachine};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

#[derive(Default, Serialize, Deserialize)]
pub(in crate::runtime::scenario) struct Data {
    /// The token of the last accepted write under each lock.
    tokens: BTreeMap<String, u64>,
    pub leases: Leases,
}

/// What a watcher can compute from the events.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::runtime::scenario) struct Leases {
    pub live: BTreeSet<u64>,
    /// The number of events so far.
    pub events: u64,
}

#[derive(Serialize, Deserialize)]
pub(in crate::runtime::scenario) enum Command {
    /// The name of a lock, and a token.
    Write(String, u64),
    /// Grants or renews these leases.
    Grant(Vec<u64>, Duration),
    Revoke(u64),
    Expire(u64),
    ReadClock,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::runtime::scenario) enum Verdict {
    Accepted,
    Rejected,
    /// It was accepted after a write with a larger token.
    OutOfOrder,
    Elapsed(Duration),
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(in crate::runtime::scenario) struct Event {
    /// It counts from 1 on, so that a watcher notices a gap.
    pub number: u64,
    pub lease: u64,
    pub change: Change,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(in crate::runtime::scenario) enum Change {
    Granted,
    Revoked,
    Expired,
}

impl Leases {
    /// Returns the next event, after it has taken effect.
    pub fn change(&mut self, lease: u64, change: Change) -> Event {
        if change == Change::Granted {
            self.live.insert(lease);
        } else {
            self.live.remove(&lease);
        }
        self.events += 1;
        Event { number: self.events, lease, change }
    }
}

impl Data {
    fn write(&mut self, context: &Context<'_>, name: String, token: u64) -> Verdict {
        if !context.holds_lock(&name, token) {
            return Verdict::Rejected;
        }
        match self.tokens.insert(name, token) {
            Some(last) if last > token => Verdict::OutOfOrder,
            _ => Verdict::Accepted,
        }
    }
}

impl MemoryStateMachine for Data {
    type Command = Command;
    type Output = Verdict;
    /// The time that the query takes.
    type Query = Duration;
    type Answer = ();

    fn apply_with(&mut self, context: &Context<'_>, command: Command) -> Verdict {
        match command {
            Command::Write(name, token) => return self.write(context, name, token),
            Command::ReadClock => return Verdict::Elapsed(context.elapsed()),
            Command::Grant(leases, time) => {
                for lease in leases {
                    let scheduled = context.schedule::<Self>(&lease.to_string(), time, Command::Expire(lease));
                    scheduled.expect("it is plain data");
                    context.emit(self.leases.change(lease, Change::Granted));
                }
            }
            Command::Revoke(lease) => {
                context.cancel(&lease.to_string());
                context.emit(self.leases.change(lease, Change::Revoked));
            }
            Command::Expire(lease) => {
                assert!(self.leases.live.contains(&lease), "a timer has fired twice, or after its cancellation");
                context.emit(self.leases.change(lease, Change::Expired));
            }
        }
        Verdict::Accepted
    }

    fn query(&self, duration: Duration) {
        thread::sleep(duration);
    }
}
