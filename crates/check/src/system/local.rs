//! The reaction of one process: a pure function on values. This is the only part of the semantics that runs an actor.

use super::System;
use super::caught::caught;
use super::fault::{CrashKind, Death};
use super::observe::{Observation, ObservationOf};
use super::process::{Cell, Envelope, EnvelopeOf, Life, Process};
use super::small_map::SmallMap;
use super::timing::{Due, Tick};
use crate::event::{Data, Module, others};
use crate::sort::sort_by;
use crate::step::{self, Change, Effects, Input, Room};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

/// A local event: one that a process handles without receiving a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Local<R, T, X> {
    /// The application makes its next request.
    Request(R),
    /// A timer fires.
    Timeout(T),
    /// The random choice pending under a key resolves to a value.
    Random(String, X),
    /// The process recovers from a crash.
    Recover,
}

/// A local event of actor `A`.
pub type LocalOf<A> =
    Local<<A as Module>::Request, <A as stateright::actor::Actor>::Timer, <A as stateright::actor::Actor>::Random>;

/// The sort of a [`Local`], without its value: all that the system as a whole needs to know of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sort {
    Request,
    Timeout(Due),
    Random,
    Recover,
}

/// The cause of a reaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Cause<E, L> {
    /// The process starts for the first time.
    Start,
    /// A message arrives.
    Message(E),
    /// The process acts by itself.
    Local(L),
    /// The process crashes between two steps.
    Crash(CrashKind),
    /// The process turns Byzantine.
    Corrupt,
}

/// An outcome of a reaction.
#[derive(Clone, Debug, PartialEq, Hash)]
pub(crate) struct Outcome<P, E, S> {
    /// The process after the step.
    pub process: P,
    /// The messages to other processes, in order.
    pub sent: Vec<E>,
    /// The observations, in order.
    pub seen: S,
    /// How the process crashed in the step, if it did.
    pub death: Option<Death>,
    /// Whether nothing changed and there was no output.
    pub ignored: bool,
}

/// An outcome of a reaction of actor `A`.
type OutcomeOf<A> = Outcome<Process<A>, EnvelopeOf<A>, Vec<ObservationOf<A>>>;

/// The outcomes of a reaction: that of the whole step first, then one for each crash point in it.
pub(crate) type Outcomes<A> = Vec<OutcomeOf<A>>;

/// Returns the process after time has passed for its `timers`.
pub(crate) fn tick<S: Data, D: Data, T: Data, X: Data>(cell: &Cell<S, D, T, X>, tick: Tick) -> Cell<S, D, T, X> {
    let mut later = cell.clone();
    for due in later.timers.values_mut() {
        *due = due.after(tick);
    }
    later
}

impl<A: Module, H: Data> System<A, H> {
    /// Returns the events by which process `id` can act by itself.
    pub(crate) fn offers(&self, id: usize, process: &Process<A>) -> Vec<(LocalOf<A>, Sort)> {
        let state = match &process.life {
            Life::Up(state) => state,
            Life::Down => return vec![(Local::Recover, Sort::Recover)],
            Life::Stopped | Life::Byzantine | Life::Panicked(_) => return Vec::new(),
        };
        let mut offers = Vec::new();
        if process.waiting.is_none() {
            for request in self.requests(id, process.asked) {
                if self.rules.restrictions.allows_request(id, state, request) {
                    offers.push((Local::Request(request.clone()), Sort::Request));
                }
            }
        }
        for (timer, due) in process.timers.iter() {
            let fired = process.fired.get(timer).copied().unwrap_or(0);
            if self.rules.firings.allows(fired) {
                offers.push((Local::Timeout(timer.clone()), Sort::Timeout(*due)));
            }
        }
        for (key, values) in &process.choices {
            for value in values {
                offers.push((Local::Random(key.clone(), value.clone()), Sort::Random));
            }
        }
        offers
    }

    /// Returns the requests among which the application above process `id` chooses after the first `asked` ones.
    pub(crate) fn requests(&self, id: usize, asked: u16) -> &[A::Request] {
        self.scripts[id].places.get(usize::from(asked)).map_or(&[], Vec::as_slice)
    }

    /// Returns the reaction of process `id`: the outcome of the whole step first, then one for each crash point in it.
    pub(crate) fn react(
        &self,
        id: usize,
        process: &Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
    ) -> Outcomes<A> {
        let me = Id::from(id);
        match cause {
            Cause::Crash(kind) => vec![self.crash(me, process.clone(), kind)],
            Cause::Corrupt => vec![corrupt(me, process)],
            Cause::Start | Cause::Message(_) | Cause::Local(_) => {
                let whole = self.whole_step(me, process, cause);
                let mut outcomes = vec![whole];
                self.deaths(me, process, cause, &mut outcomes);
                outcomes
            }
        }
    }

    /// Returns the timers that a step sets or resets, with their durations, which a state does not keep.
    pub(crate) fn timers_set(
        &self,
        id: usize,
        process: &Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
    ) -> Vec<(String, Range<Duration>)> {
        let Ok(Ok((_, effects))) = caught(|| self.handle(id.into(), process, cause)) else { return Vec::new() };
        let set = |change| match change {
            Change::SetTimer(timer, duration) => Some((super::readable(&timer), duration)),
            _ => None,
        };
        effects.changes.into_iter().filter_map(set).collect()
    }

    fn whole_step(&self, me: Id, process: &Process<A>, cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>) -> OutcomeOf<A> {
        let mut next = process.clone();
        let mut seen = Vec::new();
        self.take_input(me, &mut next, cause, &mut seen);
        // A panic must not end the search: it is a finding, with a shortest trace of its own.
        let handled = caught(|| {
            let (state, mut effects) = self.handle(me, process, cause)?;
            self.rules.restrictions.filter(me, &mut effects);
            self.rules.assertions.run(me, process, cause, state.as_ref(), &effects);
            if let Some(state) = state {
                next.life = Life::Up(state);
            }
            Ok(self.apply(me, &mut next, effects, &mut seen))
        });
        let sent = handled.flatten().unwrap_or_else(|message| {
            next = Cell { life: Life::Panicked(message), ..Cell::unborn(next.storage.take()) };
            Vec::new()
        });
        let ignored = sent.is_empty() && seen.is_empty() && next == *process;
        Outcome { process: next, sent, seen, death: None, ignored }
    }

    /// Removes from the process what the input itself uses up.
    pub(crate) fn take_input(
        &self,
        me: Id,
        next: &mut Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
        seen: &mut Vec<ObservationOf<A>>,
    ) {
        match cause {
            Cause::Local(Local::Request(request)) => {
                let waits = self.scripts[usize::from(me)].answers.is_some();
                let chosen = || self.requests(me.into(), next.asked).iter().position(|other| other == request);
                next.waiting = if waits { chosen() } else { None };
                next.asked += 1;
                seen.push(Observation::Request { process: me, request: request.clone() });
            }
            Cause::Local(Local::Timeout(timer)) => {
                next.timers.remove(timer);
                if let super::Limit::Budget(_) = self.rules.firings {
                    let fired = next.fired.get(timer).copied().unwrap_or(0);
                    next.fired.insert(timer.clone(), fired + 1);
                }
            }
            Cause::Local(Local::Random(key, _)) => {
                next.choices.remove(key);
            }
            Cause::Local(Local::Recover) => seen.push(Observation::Recovery { process: me }),
            _ => {}
        }
    }

    fn handle(
        &self,
        me: Id,
        process: &Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
    ) -> Result<(Option<A::State>, Effects<A>), String> {
        let n = self.actors.len();
        let actor: &A = &self.actors[usize::from(me)];
        let room = Room::new(self.rules.delays_self_messages);
        let input = match cause {
            Cause::Start | Cause::Local(Local::Recover) => {
                return step::start_in(room, actor, me, n, &process.storage)
                    .map(|(state, effects)| (Some(state), effects))
                    .map_err(|misuse| misuse.to_string());
            }
            Cause::Message(Envelope { from, message, .. }) => Input::Wire { from: *from, message: message.clone() },
            Cause::Local(Local::Request(request)) => Input::Request(request.clone()),
            Cause::Local(Local::Timeout(timer)) => Input::Timeout(timer.clone()),
            Cause::Local(Local::Random(_, value)) => Input::Random(value.clone()),
            Cause::Crash(_) | Cause::Corrupt => unreachable!("no handler runs in a crash"),
        };
        let state = process.state().expect("only a process that is up handles events");
        step::react_in(room, actor, me, n, state, input).map_err(|misuse| misuse.to_string())
    }

    pub(crate) fn apply(
        &self,
        me: Id,
        next: &mut Process<A>,
        effects: Effects<A>,
        seen: &mut Vec<ObservationOf<A>>,
    ) -> Vec<EnvelopeOf<A>> {
        if let Some(saved) = effects.saved {
            next.storage = Some(saved);
        }
        for change in effects.changes {
            match change {
                Change::SetTimer(timer, range) => {
                    next.timers.insert(timer, self.rules.timing.due(&range));
                }
                Change::CancelTimer(timer) => {
                    next.timers.remove(&timer);
                }
                Change::Choose(key, values) if values.is_empty() => {
                    next.choices.remove(&key);
                }
                Change::Choose(key, mut values) => {
                    // The set of values counts, not their order, which may depend on the names of processes.
                    sort_by(&mut values, Ord::cmp);
                    next.choices.insert(key, values);
                }
            }
        }
        for indication in effects.indications {
            next.waiting = next.waiting.filter(|chosen| !self.answers(me, next.asked, *chosen, &indication));
            seen.push(Observation::Indication { process: me, indication });
        }
        let envelope = |(to, message)| Envelope { from: me, to, message };
        effects.sent.into_iter().map(envelope).collect()
    }

    /// Returns whether an indication answers the last of `asked` requests, which was the one `chosen` at its place.
    pub(crate) fn answers(&self, me: Id, asked: u16, chosen: usize, indication: &A::Indication) -> bool {
        let request = &self.requests(me.into(), asked - 1)[chosen];
        self.scripts[usize::from(me)].answers.as_ref().is_some_and(|answers| answers(request, indication))
    }

    /// Adds an outcome for each crash during a step that differs from a crash before or after the step.
    ///
    /// A crash before anything is durable differs from one before the step only if the input is lost permanently. A
    /// message may be lost anyway if processes recover, and a timer is lost with its process, but a request is made
    /// only once. A crash after the step is durable differs from one after the step in the indications that the
    /// application has not seen. Sent messages stay in flight in both cases, and need not arrive.
    ///
    /// If messages are [sent early](System::sending_early), a crash before anything is durable differs from one after
    /// the step if the step changes the storage and the process recovers: the storage of a crash-stopped process is
    /// never read. All early messages are then in flight. This covers sending only some, since they need not arrive.
    fn deaths(
        &self,
        me: Id,
        before: &Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
        outcomes: &mut Outcomes<A>,
    ) {
        if matches!(cause, Cause::Start) || matches!(outcomes[0].process.life, Life::Panicked(_)) {
            return;
        }
        for kind in [CrashKind::Stop, CrashKind::Recovery] {
            if !self.rules.crashes(kind).may_strike(usize::from(me)) {
                continue;
            }
            if kind == CrashKind::Recovery {
                outcomes.extend(self.death_before_save(me, before, cause, &outcomes[0]));
            }
            self.deaths_after_save(me, kind, outcomes);
        }
    }

    fn death_before_save(
        &self,
        me: Id,
        before: &Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
        whole: &OutcomeOf<A>,
    ) -> Option<OutcomeOf<A>> {
        let (kind, mut lost) = (CrashKind::Recovery, before.clone());
        let early = self.sent_early(before, whole);
        let mut seen = Vec::new();
        if !early.is_empty() {
            // Another process may learn of the request.
            self.take_input(me, &mut lost, cause, &mut seen);
        } else if matches!(cause, Cause::Local(Local::Request(_))) {
            lost.asked += 1;
        } else {
            return None;
        }
        let mut outcome = self.crash(me, lost, kind);
        seen.append(&mut outcome.seen);
        Some(Outcome { sent: early.to_vec(), seen, death: Some(Death::BeforeSave(kind)), ..outcome })
    }

    /// Returns the messages of a step that may leave before it is durable, if it changes what is stored.
    fn sent_early<'o>(&self, before: &Process<A>, whole: &'o OutcomeOf<A>) -> &'o [EnvelopeOf<A>] {
        let Some(may_precede_save) = &self.early else { return &[] };
        if before.storage == whole.process.storage {
            return &[];
        }
        let must_wait = |sent: &EnvelopeOf<A>| !may_precede_save(before.storage.as_ref(), &sent.message);
        let first = whole.sent.iter().position(must_wait);
        &whole.sent[..first.unwrap_or(whole.sent.len())]
    }

    fn deaths_after_save(&self, me: Id, kind: CrashKind, outcomes: &mut Outcomes<A>) {
        let whole = &outcomes[0];
        let is_indication = |seen: &ObservationOf<A>| matches!(seen, Observation::Indication { .. });
        let indications = whole.seen.iter().filter(|seen| is_indication(seen)).count();
        let others = whole.seen.len() - indications;
        let mut variants = Vec::new();
        for told in 0..indications {
            let mut outcome = self.crash(me, whole.process.clone(), kind);
            // Indications are the last observations of a step.
            let mut seen = whole.seen[..others + told].to_vec();
            seen.append(&mut outcome.seen);
            variants.push(Outcome {
                sent: [whole.sent.as_slice(), &outcome.sent].concat(),
                seen,
                death: Some(Death::AfterSave(kind, u8::try_from(told).unwrap_or(u8::MAX))),
                ..outcome
            });
        }
        outcomes.append(&mut variants);
    }

    /// Returns the notifications that other processes receive when a process crashes permanently.
    pub(crate) fn obituaries_of(&self, me: Id, kind: CrashKind) -> Vec<EnvelopeOf<A>> {
        let Some(obituary) = self.obituaries.as_ref().filter(|_| kind == CrashKind::Stop) else { return Vec::new() };
        others(self.actors.len(), me).map(|other| Envelope { from: other, to: other, message: obituary(me) }).collect()
    }

    /// Crashes the process: its volatile state is erased.
    pub(crate) fn crash(&self, me: Id, process: Process<A>, kind: CrashKind) -> OutcomeOf<A> {
        let dead = match kind {
            CrashKind::Stop => Cell { life: Life::Stopped, ..Cell::unborn(process.storage) },
            CrashKind::Recovery => {
                Cell { life: Life::Down, timers: SmallMap::new(), choices: BTreeMap::new(), waiting: None, ..process }
            }
        };
        Outcome {
            process: dead,
            sent: self.obituaries_of(me, kind),
            seen: vec![Observation::Crash { process: me }],
            death: None,
            ignored: false,
        }
    }
}

fn corrupt<S: Data, D: Data, T: Data, X: Data, E, R, I>(
    me: Id,
    _process: &Cell<S, D, T, X>,
) -> Outcome<Cell<S, D, T, X>, E, Vec<Observation<R, I>>> {
    Outcome {
        process: Cell { life: Life::Byzantine, ..Cell::unborn(None) },
        sent: Vec::new(),
        seen: vec![Observation::Corruption { process: me }],
        death: None,
        ignored: false,
    }
}
