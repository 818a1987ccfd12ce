//! A model of one lock, which calls the [`Table`], the leader's [`Timers`] and the holder's [`deadline`].
//!
//! The log is given, as the engines provide it. Commands and responses may take any time, and a process may pause for
//! any time, also between its check of the lease and its write to the resource. A crash is an endless pause. A restart
//! of the leader, or its replacement by a new replica, loses the timers. What it has proposed may still be applied.

use super::claim::deadline;
use crate::check::check_model;
use crate::runtime::replica::locks::timers::Timers;
use crate::runtime::replica::locks::{Change, Claim, Command, Operation, Table};
use stateright::{Model, Property};
use std::collections::BTreeSet;
use std::time::Duration;

const EXCLUSION: &str = "at most one process has a guard that is held";
const FENCING: &str = "the resource accepts no write of a holder after one of its successor";
const EXPIRY: &str = "a lease is being expired one TTL after its last renewal, unless a restart overtakes a report";

const TICK: Duration = Duration::from_secs(1);
const TTL: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, PartialEq)]
enum Mutant {
    DeadlineCountsFromResponse,
    ExpiryIgnoresRenewals,
    ResourceIgnoresTokens,
    CountdownStandsStill,
    AgesAreNotCommitted,
    AgeIgnoresRenewals,
    RevocationFreesAtOnce,
}

/// What may happen once in a run.
#[derive(Clone, Copy, PartialEq)]
enum Disturbance {
    Restart,
    Revocation,
}

struct OneLock {
    disturbance: Disturbance,
    mutant: Option<Mutant>,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    now: Duration,
    table: Table,
    timers: Timers,
    /// The expiries and ages that a leader has proposed.
    proposed: BTreeSet<Change>,
    is_disturbed: bool,
    /// Whether the leader has restarted before its report of ages was committed.
    has_lost_time: bool,
    processes: [Process; 2],
    /// The processes in the order in which they got the lock.
    holders: Vec<usize>,
    /// The writes that the resource has accepted.
    writes: Vec<(usize, u64)>,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct Process {
    calls: u8,
    /// The time at which the pending call was sent, and whether it is applied.
    call: Option<(Duration, bool)>,
    last_applied: Option<Duration>,
    lease: Option<u64>,
    deadline: Duration,
    has_written: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    Tick,
    /// Applies one of the leader's proposals.
    Commit(usize),
    Disturb,
    /// Sends, applies or completes a call.
    Call(usize),
    Enter(usize),
    WriteAndRelease(usize),
}

impl State {
    fn apply(&mut self, change: Change) {
        self.table.apply(0, 0, Operation { restores: 0, change });
    }

    fn renewals(&self, lease: u64) -> Option<u64> {
        Some(self.table.queues().leases().get(lease)?.renewals)
    }

    fn is_expiring(&self, lease: u64, renewals: u64) -> bool {
        self.proposed.contains(&Change::Queue(Command::Expire { lease, renewals }))
    }

    /// Returns whether a proposal can still have an effect.
    fn is_relevant(&self, change: &Change) -> bool {
        match change {
            Change::Queue(Command::Expire { lease, .. }) => self.renewals(*lease).is_some(),
            Change::Ages(ages) => ages.iter().any(|age| self.renewals(age.lease).is_some()),
            _ => true,
        }
    }
}

impl OneLock {
    fn has(&self, mutant: Mutant) -> bool {
        self.mutant == Some(mutant)
    }

    fn call(&self, state: &mut State, id: usize) -> Option<()> {
        let claim = Claim { id: id as u64, name: "".into(), value: "".into() };
        let mut process = state.processes[id].clone();
        process.call = match process.call {
            // The first process renews once.
            None if process.calls < [2, 1][id] && !process.has_written => Some((state.now, false)),
            None => return None,
            Some((sent, false)) => {
                let acquire = Command::Acquire { claim, ttl_millis: TTL.as_millis() as u64, waits: true };
                state.apply(Change::Queue(process.lease.map_or(acquire, |lease| Command::Renew { lease })));
                process.last_applied = Some(state.now);
                Some((sent, true))
            }
            // The process reads the outcome from a later copy of the table.
            Some((sent, true)) => {
                if let Some(lease) = state.table.queues().lease_of(&claim).filter(|it| state.table.is_live(*it)) {
                    let start = if self.has(Mutant::DeadlineCountsFromResponse) { state.now } else { sent };
                    process.lease = Some(lease);
                    process.deadline = deadline(start, TTL);
                }
                process.calls += 1;
                None
            }
        };
        state.processes[id] = process;
        Some(())
    }

    fn commit(&self, state: &mut State, position: usize) -> Option<()> {
        let mut change = state.proposed.iter().nth(position)?.clone();
        state.proposed.remove(&change);
        match &mut change {
            Change::Queue(Command::Expire { renewals, .. }) if self.has(Mutant::ExpiryIgnoresRenewals) => {
                *renewals = u64::MAX;
            }
            Change::Ages(ages) if self.has(Mutant::AgesAreNotCommitted) => ages.clear(),
            Change::Ages(ages) if self.has(Mutant::AgeIgnoresRenewals) => {
                for age in ages {
                    age.renewals = state.renewals(age.lease).unwrap_or(0);
                }
            }
            _ => {}
        }
        state.apply(change);
        Some(())
    }

    fn disturb(&self, state: &mut State) -> Option<()> {
        (!state.is_disturbed).then_some(())?;
        state.is_disturbed = true;
        let lease = state.table.queues().first(&"".into())?;
        match self.disturbance {
            Disturbance::Restart => {
                state.timers = Timers::default();
                state.has_lost_time = state.proposed.iter().any(|change| matches!(change, Change::Ages(_)));
            }
            Disturbance::Revocation => {
                state.apply(Change::Revoke { lease, is_forced: self.has(Mutant::RevocationFreesAtOnce) });
            }
        }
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
        // Ages multiply the states and have no bearing on the writes, so a run with a restart is shorter and has none.
        let has_writes = self.disturbance == Disturbance::Revocation;
        let end = if has_writes { 2 * TTL } else { TTL + TICK };
        actions.extend((state.now < end).then_some(Action::Tick));
        actions.extend((0..state.proposed.len()).map(Action::Commit));
        actions.push(Action::Disturb);
        for id in 0..2 {
            actions.extend([Action::Call(id), Action::Enter(id)]);
            actions.extend(has_writes.then_some(Action::WriteAndRelease(id)));
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match action {
            Action::Tick => {
                let passed = if self.has(Mutant::CountdownStandsStill) { Duration::ZERO } else { TICK };
                state.now += TICK;
                state.timers.advance(&state.table, passed);
                let mut due = state.timers.take_due(&state.table);
                // Without a restart, ages only multiply the states.
                due.retain(|it| self.disturbance == Disturbance::Restart || !matches!(it, Change::Ages(_)));
                state.proposed.extend(due);
            }
            Action::Commit(position) => self.commit(&mut state, position)?,
            Action::Disturb => self.disturb(&mut state)?,
            Action::Call(id) => self.call(&mut state, id)?,
            Action::Enter(id) => {
                // An outdated copy may show the lease as first even after it has ended.
                let lease = state.processes[id].lease?;
                let was_first = state.table.queues().first(&"".into()).is_none_or(|first| first >= lease);
                (was_first && state.now < state.processes[id].deadline && !state.holders.contains(&id)).then_some(())?;
                state.holders.push(id);
            }
            Action::WriteAndRelease(id) => {
                let process = &mut state.processes[id];
                let lease = process.lease.filter(|_| state.holders.contains(&id) && !process.has_written)?;
                process.has_written = true;
                if self.has(Mutant::ResourceIgnoresTokens) || state.writes.iter().all(|write| write.1 <= lease) {
                    state.writes.push((id, lease));
                }
                state.apply(Change::Queue(Command::Release { lease }));
            }
        }
        // The worst case for the holder: the leader sees each change at once.
        state.timers.advance(&state.table, Duration::ZERO);
        state.proposed = state.proposed.iter().filter(|change| state.is_relevant(change)).cloned().collect();
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut properties = vec![
            Property::always(EXCLUSION, |_, it: &State| {
                it.holders.len() < 2 || it.processes.iter().any(|one| one.has_written || one.deadline <= it.now)
            }),
            Property::always(EXPIRY, |_, it: &State| {
                let late = it.processes.iter().filter(|one| one.last_applied.is_some_and(|time| time + TTL <= it.now));
                let mut leases = late.filter_map(|one| Some((one.lease?, it.renewals(one.lease?)?)));
                it.has_lost_time || leases.all(|(lease, renewals)| it.is_expiring(lease, renewals))
            }),
            Property::sometimes("a renewal overtakes an expiry", |_, it: &State| {
                it.table.queues().leases().iter().any(|(id, lease)| lease.renewals > 0 && it.is_expiring(id, 0))
            }),
        ];
        properties.extend(match self.disturbance {
            Disturbance::Restart => vec![Property::sometimes("the time before a restart counts", |_, it: &State| {
                it.is_disturbed && it.table.queues().in_order().any(|lease| it.table.age(lease) > Duration::ZERO)
            })],
            Disturbance::Revocation => vec![
                Property::always(FENCING, |_, it: &State| it.writes.len() < 2 || it.writes[0].0 == it.holders[0]),
                Property::sometimes("the write of a paused holder is rejected", |_, it: &State| {
                    it.processes.iter().all(|one| one.has_written) && it.writes.len() == 1
                }),
                Property::sometimes("a revoked holder blocks a waiter", |_, it: &State| {
                    let mut leases = it.table.queues().in_order();
                    leases.next().is_some_and(|first| !it.table.is_live(first)) && leases.next().is_some()
                }),
            ],
        });
        properties
    }
}

#[test]
fn a_lock_is_safe_with_a_paused_holder_and_a_restart_or_a_revocation() {
    for disturbance in [Disturbance::Restart, Disturbance::Revocation] {
        check_model(&OneLock { disturbance, mutant: None }).verified();
    }
}

#[test]
fn mutants_are_caught() {
    for (mutant, disturbance, property) in [
        (Mutant::DeadlineCountsFromResponse, Disturbance::Revocation, EXCLUSION),
        (Mutant::ExpiryIgnoresRenewals, Disturbance::Revocation, EXCLUSION),
        (Mutant::ResourceIgnoresTokens, Disturbance::Revocation, FENCING),
        (Mutant::CountdownStandsStill, Disturbance::Revocation, EXPIRY),
        (Mutant::RevocationFreesAtOnce, Disturbance::Revocation, EXCLUSION),
        (Mutant::AgesAreNotCommitted, Disturbance::Restart, EXPIRY),
        (Mutant::AgeIgnoresRenewals, Disturbance::Restart, EXCLUSION),
    ] {
        check_model(&OneLock { disturbance, mutant: Some(mutant) }).violated(property);
    }
}
