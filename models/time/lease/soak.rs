//! The soak system of leases.

use super::EXCLUSION;
use crate::TICK;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use synod::stateright::actor::Id;
use synod::system::{LocalStep, Observation, ObservationOf, Script, System};
use synod::time::clock::Reading;
use synod::time::lease::{Grant, Indication, Leases, Message, Request, State};
use synod_models_common::true_time::{Application, Timed};
use synod_testkit::soak;

const TERM: Duration = Duration::from_millis(900);
const GRANTOR: usize = 1;

#[derive(Clone)]
pub(super) struct User(Leases);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Input {
    #[default]
    ExactReading,
    /// A reading whose bounds are these numbers of ticks before and after the true time.
    Reading(u32, u32),
    UnknownTime,
    InvalidReading,
    Acquire,
    Release,
}

impl Application for User {
    type Actor = Leases;
    type Input = Input;
    type Report = Indication;
    /// Whether the application wants the lease, and the grant of the last indication.
    type Memory = (bool, Option<Grant>);

    const PERIOD: Duration = TICK;

    fn actor(&self) -> &Leases {
        &self.0
    }

    fn request(&self, (wants, _): &mut Self::Memory, now: Duration, input: Input) -> Option<Request> {
        *wants = input == Input::Acquire || (*wants && input != Input::Release);
        Some(match input {
            Input::ExactReading => Reading::around(now, Duration::ZERO).into(),
            Input::Reading(lag, lead) => Reading { earliest: now - lag * TICK, latest: now + lead * TICK }.into(),
            Input::UnknownTime => Reading::UNKNOWN.into(),
            Input::InvalidReading => Reading { earliest: now + 2 * TERM, latest: now - 2 * TERM }.into(),
            Input::Acquire => Request::Acquire,
            Input::Release => Request::Release,
        })
    }

    fn on_indication(&self, (_, held): &mut Self::Memory, indication: Indication) -> Option<Indication> {
        let new = if let Indication::Held(grant) = indication { Some(grant) } else { None };
        assert!(std::mem::replace(held, new) != new, "an indication must report a change");
        Some(indication)
    }
}

/// For each token and holder, the true times from which and until which it may use the lease.
type Tenures = BTreeMap<(u64, Id), (Duration, Duration)>;

fn observe(tenures: &mut Tenures, seen: &ObservationOf<Timed<User>>) {
    if let Observation::Indication { process, indication: (now, Indication::Held(grant)) } = *seen {
        let (_, until) = tenures.entry((grant.token, process)).or_insert((now, now));
        *until = grant.lease.expires().max(*until);
    }
}

pub(super) fn system() -> System<Timed<User>, Tenures> {
    use Input::{Acquire, ExactReading, InvalidReading, Reading, Release, UnknownTime};
    let readings = [Reading(1, 1), Reading(6, 0), Reading(0, 6), Reading(12, 3), UnknownTime, InvalidReading];
    let mut inputs = vec![(Duration::ZERO, Acquire), (TICK, Acquire), (Duration::ZERO, Release), (TERM, ExactReading)];
    inputs.extend(readings.map(|reading| (TICK, reading)));
    let system =
        System::new(vec![Timed(User(Leases::new(GRANTOR.into(), TERM))); 4]).observing(Tenures::new(), observe);
    soak::scripted(soak::restarting(system).crash_stop(2), |_| Script::choosing(vec![inputs.clone(); 60]))
        .assert_steps(check_step)
        .durable(|state, _| state.actor.granted == state.saved)
        .always(EXCLUSION)
        .history(|all| all.values().is_sorted_by(|(_, until), (from, _)| until <= from))
        .always("fencing tokens increase")
        .history(|all| all.keys().is_sorted_by(|(one, _), (next, _)| one < next))
        .eventually_always("a process that wants the lease holds it, if the grantor is up")
        .processes(|all| {
            let is_wanted = all.states().any(|(_, state)| state.memory.0) && all.get(GRANTOR.into()).is_up();
            !is_wanted || all.states().any(|(_, state)| state.actor.held.is_some())
        })
        .sometimes("every process holds the lease")
        .history(|all| BTreeSet::from_iter(all.keys().map(|(_, holder)| holder)).len() == 4)
}

fn check_step(step: &LocalStep<'_, Timed<User>>) {
    let (Some(before), after) = (step.before().map(|state| &state.actor), step.after()) else { return };
    let ((wants, indicated), state) = (after.memory, &after.actor);
    assert_eq!(state.held, indicated, "indications must match the held lease");
    assert!(wants || state.held.is_none(), "a process must hold the lease only while it wants it");
    assert!(before.received <= state.received, "a late grant must not replace a newer one");
    assert_eq!(BTreeSet::from_iter(&state.waiting).len(), state.waiting.len(), "a process must wait only once");
    let Some(Request::Time(reading)) = after.request else {
        return assert!(
            before.granted == state.granted && state.waiting.starts_with(&before.waiting),
            "only a reading may grant"
        );
    };
    let reading = if reading.contains(after.now) { reading } else { Reading::UNKNOWN };
    let valid = before.received.filter(|grant| wants && reading.latest < grant.lease.expires());
    assert_eq!(state.held, valid, "a process must hold its newest grant exactly while that is certainly valid");
    assert!(state.next_ask <= Some(after.now + TERM / 3), "a process must ask three times per term");
    let asks = step.sent().any(|(_, (_, message))| *message == Message::Ask);
    assert!(wants || !asks, "a process must ask only while it wants the lease");
    check_grant(before, state, reading);
}

fn check_grant(before: &State, after: &State, now: Reading) {
    let running = before.granted.filter(|(_, last)| now.earliest < last.lease.expires());
    let next = running.map(|(holder, _)| holder).or(before.waiting.first().copied());
    let Some(next) = next.filter(|next| before.waiting.contains(next) && now != Reading::UNKNOWN) else {
        return assert_eq!(before.granted, after.granted, "a grant needs a request, and the expiry of another's lease");
    };
    let (holder, grant) = after.granted.expect("a request that can be granted must be granted");
    let (token, expires) = before.granted.map(|(_, last)| (last.token, last.lease.expires())).unwrap_or_default();
    assert_eq!(holder, next, "the holder or else the process that has waited longest must get the lease");
    assert_eq!(grant.token, token + u64::from(running.is_none()), "only a renewal may keep the token");
    assert_eq!(grant.lease.expires(), expires.max(now.earliest + TERM), "a lease must last a term, and never shrink");
    let others = Vec::from_iter(before.waiting.iter().copied().filter(|process| *process != holder));
    assert!(after.waiting.starts_with(&others), "the other processes must keep their places");
}
