//! A model of one lock, which calls the [`Table`], the [`Countdowns`] and the holder's [`deadline`].
//!
//! The log is given, as the engines provide it. Commands and responses may take any time, and a process may pause for
//! any time, also between its check of the lease and its write to the resource. A crash is an endless pause.

use super::claim::deadline;
use super::countdown::{Countdowns, Tick};
use super::table::{Claim, Command, Output, Table};
use crate::check::check_model;
use crate::runtime::MemoryStateMachine;
use stateright::{Model, Property};
use std::time::Duration;

const EXCLUSION: &str = "at most one process has a guard that is held";
const FENCING: &str = "the resource accepts no write of a holder after one of its successor";
const EXPIRY: &str = "a lease is being expired within its TTL and a tick of its last renewal";

const TICK: Duration = Duration::from_secs(1);
const TTL: Duration = Duration::from_secs(2);
const END: Duration = Duration::from_secs(4);

#[derive(Clone, Copy, PartialEq)]
enum Mutant {
    DeadlineCountsFromResponse,
    ExpiryIgnoresRenewals,
    ResourceIgnoresTokens,
    CountdownStandsStill,
}

struct OneLock(Option<Mutant>);

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    now: Duration,
    table: Table,
    countdowns: Countdowns,
    /// The expiries that a leader has proposed.
    expiries: Vec<(u64, u64)>,
    processes: [Process; 2],
    /// The processes in the order in which they got the lock.
    holders: Vec<usize>,
    /// The writes that the resource has accepted.
    writes: Vec<(usize, u64)>,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct Process {
    calls: u8,
    /// The time at which the pending call was sent, and its output once it is applied.
    call: Option<(Duration, Option<Output>)>,
    last_applied: Option<Duration>,
    lease: Option<u64>,
    deadline: Duration,
    has_written: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    Tick,
    Expire(usize),
    /// Sends, applies or completes a call.
    Call(usize),
    Enter(usize),
    WriteAndRelease(usize),
}

impl OneLock {
    fn call(&self, state: &mut State, id: usize) -> Option<()> {
        // Only the order of the leases matters, so only their commands are counted.
        let index = 1 + state.processes.iter().filter(|it| it.last_applied.is_some()).count() as u64;
        let process = &mut state.processes[id];
        process.call = match process.call {
            // The first process renews once.
            None if process.calls < [2, 1][id] && !process.has_written => Some((state.now, None)),
            None => return None,
            Some((sent, None)) => {
                let claim = Claim { id: id as u64, name: "".into(), value: "".into() };
                let acquire = Command::Acquire { claim, ttl_millis: TTL.as_millis() as u64, waits: true };
                let command = process.lease.map_or(acquire, |lease| Command::Renew { lease });
                process.last_applied = Some(state.now);
                Some((sent, Some(state.table.apply(index, command))))
            }
            Some((sent, Some(output))) => {
                if let Output::Leased(lease) = output {
                    let start = if self.0 == Some(Mutant::DeadlineCountsFromResponse) { state.now } else { sent };
                    (process.lease, process.deadline) = (Some(lease), deadline(start, TTL));
                }
                process.calls += 1;
                None
            }
        };
        // The worst case for the holder: the leader sees the renewal at once.
        state.countdowns.advance(state.table.leases.iter(), Tick::Passed(Duration::ZERO));
        Some(())
    }
}

impl Model for OneLock {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        actions.extend((state.now < END).then_some(Action::Tick));
        actions.extend((0..state.expiries.len()).map(Action::Expire));
        actions.extend((0..2).flat_map(|id| [Action::Call(id), Action::Enter(id), Action::WriteAndRelease(id)]));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match action {
            Action::Tick => {
                let passed = if self.0 == Some(Mutant::CountdownStandsStill) { Duration::ZERO } else { TICK };
                state.now += TICK;
                state.countdowns.advance(state.table.leases.iter(), Tick::Passed(passed));
                state.expiries.extend(state.countdowns.take_expired());
                state.expiries.sort_unstable();
                state.expiries.dedup();
            }
            Action::Expire(position) => {
                let (lease, renewals) = state.expiries.remove(position);
                let renewals = if self.0 == Some(Mutant::ExpiryIgnoresRenewals) { u64::MAX } else { renewals };
                state.table.apply(0, Command::Expire { lease, renewals });
            }
            Action::Call(id) => self.call(&mut state, id)?,
            Action::Enter(id) => {
                // An outdated copy may show the lease as first even after it has ended.
                let lease = state.processes[id].lease?;
                let was_first = state.table.holder(&"".into()).is_none_or(|holder| holder.token() >= lease);
                (was_first && state.now < state.processes[id].deadline && !state.holders.contains(&id)).then_some(())?;
                state.holders.push(id);
            }
            Action::WriteAndRelease(id) => {
                let process = &mut state.processes[id];
                let lease = process.lease.filter(|_| state.holders.contains(&id) && !process.has_written)?;
                process.has_written = true;
                if self.0 == Some(Mutant::ResourceIgnoresTokens) || state.writes.iter().all(|write| write.1 <= lease) {
                    state.writes.push((id, lease));
                }
                state.table.apply(0, Command::Release { lease });
            }
        }
        state.countdowns.retain(|lease| state.table.leases.get(lease).is_some());
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(EXCLUSION, |_, it: &State| {
                it.holders.len() < 2 || it.processes.iter().any(|one| one.has_written || one.deadline <= it.now)
            }),
            Property::always(FENCING, |_, it: &State| it.writes.len() < 2 || it.writes[0].0 == it.holders[0]),
            Property::always(EXPIRY, |_, it: &State| {
                let late = it.processes.iter().filter(|one| one.last_applied.is_some_and(|time| time + TTL < it.now));
                let mut leases = late.filter_map(|one| Some((one.lease?, it.table.leases.get(one.lease?)?.renewals)));
                leases.all(|lease| it.expiries.contains(&lease))
            }),
            Property::sometimes("the write of a paused holder is rejected", |_, it: &State| {
                it.processes.iter().all(|one| one.has_written) && it.writes.len() == 1
            }),
            Property::sometimes("a renewal overtakes an expiry", |_, it: &State| {
                it.table.leases.iter().any(|(id, lease)| lease.renewals > 0 && it.expiries.contains(&(id, 0)))
            }),
        ]
    }
}

#[test]
fn a_lock_is_safe_with_a_paused_holder() {
    check_model(&OneLock(None)).verified();
}

#[test]
fn mutants_are_caught() {
    for (mutant, property) in [
        (Mutant::DeadlineCountsFromResponse, EXCLUSION),
        (Mutant::ExpiryIgnoresRenewals, EXCLUSION),
        (Mutant::ResourceIgnoresTokens, FENCING),
        (Mutant::CountdownStandsStill, EXPIRY),
    ] {
        check_model(&OneLock(Some(mutant))).violated(property);
    }
}
