//! Simulated time. It gives each message a delay and each timer a deadline, and so orders the steps that a system
//! enables. The same moves always lead to the same times.

use super::{Moment, Playground};
use crate::view;
use std::ops::Range;
use std::time::Duration;
use synod::random::Random;
use synod::system::cursor::Cursor;
use synod::system::{AnyStep, InFlight, Local, Step, TraceStep};

/// The least delay of a message in a system that is not a playground.
const LATENCY: Duration = Duration::from_millis(10);

#[derive(Clone)]
pub struct Timer {
    pub process: usize,
    pub name: String,
    /// From when it was set until it fires.
    pub span: Range<Duration>,
}

#[derive(Clone)]
pub struct Schedule {
    pub now: Duration,
    /// The departure and the arrival of each message in flight.
    pub messages: Vec<Range<Duration>>,
    pub timers: Vec<Timer>,
    last_request: Duration,
    last_tick: Duration,
    last_cut: Duration,
    random: Random,
}

impl Schedule {
    pub(super) fn new(cursor: &Cursor) -> Self {
        let (now, messages, timers, last_request, last_tick, last_cut) = Default::default();
        let mut it = Schedule { now, messages, timers, last_request, last_tick, last_cut, random: Random::new(1) };
        for id in 0..cursor.system().process_count() {
            it.set_timers(cursor, id, cursor.timers_set(id, None));
        }
        it.send(&[], cursor);
        it
    }

    /// Follows a step from one position to the next.
    pub(super) fn follow(&mut self, before: &Cursor, choice: &AnyStep, step: &TraceStep, after: &Cursor) {
        match step.kind {
            "request" => self.last_request = self.now,
            "tick" => self.last_tick = self.now,
            "cut" => self.last_cut = self.now,
            _ => {}
        }
        if let Some(id) = step.process {
            self.set_timers(after, id, before.timers_set(id, Some(choice)));
        }
        self.send(before.in_flight(), after);
    }

    fn set_timers(&mut self, cursor: &Cursor, process: usize, set: Vec<(String, Range<Duration>)>) {
        // The durations in a model can be arbitrary, even zero, and must not keep messages from arriving.
        let least = if playground(cursor).is_some() { Duration::ZERO } else { 3 * LATENCY };
        for (name, duration) in set {
            self.timers.retain(|timer| (timer.process, &timer.name) != (process, &name));
            let span = self.draw(duration.start.max(least)..duration.end);
            self.timers.push(Timer { process, name, span });
        }
        let armed = cursor.timers(process);
        self.timers.retain(|timer| timer.process != process || armed.contains(&timer.name));
    }

    fn send(&mut self, before: &[InFlight], cursor: &Cursor) {
        let (known, latency) =
            (std::mem::take(&mut self.messages), playground(cursor).map_or(LATENCY, |it| it.latency));
        for message in cursor.in_flight() {
            let span = match before.iter().position(|it| it == message) {
                Some(index) => known[index].clone(),
                None => self.draw(latency..latency * 5 / 4),
            };
            self.messages.push(span);
        }
    }

    fn draw(&mut self, duration: Range<Duration>) -> Range<Duration> {
        let share = duration.end.saturating_sub(duration.start) / 1024 * (self.random.next_number() % 1024) as u32;
        self.now..self.now.saturating_add(duration.start + share)
    }
}

fn playground(cursor: &Cursor) -> Option<&Playground> {
    view::playground(cursor.system())
}

impl Moment {
    /// Returns the time of the next event, and its index among the choices. A fault is never scheduled, but a message
    /// to an unreachable process may be lost.
    pub fn scheduled(&self) -> Option<(Duration, usize)> {
        *self.scheduled.get_or_init(|| {
            let ((choices, enabled), mut random) = (self.choices(), self.schedule.random.clone());
            let events =
                (0..*enabled).filter_map(|index| Some((self.due(&choices[index])?, random.next_number(), index)));
            events.min().map(|(due, _, index)| (due.max(self.schedule.now), index))
        })
    }

    /// Returns the simulated time that passes in a second of playback. It passes faster while no message can arrive.
    pub fn pace(&self) -> Duration {
        let Some(playground) = playground(&self.cursor) else {
            return self.scheduled().map_or(LATENCY, |(due, _)| LATENCY.max(due - self.schedule.now));
        };
        let is_busy = self.cursor.in_flight().iter().any(|it| self.can_arrive(it.from, it.to));
        if is_busy { playground.latency * 5 / 2 } else { playground.latency * 12 }
    }

    fn can_arrive(&self, from: usize, to: usize) -> bool {
        self.cursor.is_up(to) && !self.is_blocked(from, to)
    }

    fn due(&self, step: &AnyStep) -> Option<Duration> {
        if step.death().is_some() {
            return None;
        }
        let (schedule, step) = (&self.schedule, self.cursor.describe(step).step);
        match &step {
            Step::Deliver { envelope, kept: false, .. } | Step::Lose(envelope) => {
                let (from, to) = (envelope.from.into(), envelope.to.into());
                let arrives = self.can_arrive(from, to);
                let is_lost = !arrives && !playground(&self.cursor).is_some_and(|it| it.has_reliable_links);
                let is_it = |it: &InFlight| {
                    (it.from, it.to, &it.message) == (from, to, &envelope.message) && !self.duplicates.contains(it)
                };
                let due = schedule.messages[self.cursor.in_flight().iter().position(is_it)?].end;
                if matches!(step, Step::Lose(_)) { is_lost } else { arrives }.then_some(due)
            }
            Step::Act { process, local: Local::Timeout(name), .. } => {
                let timer = schedule.timers.iter().find(|it| (it.process, &it.name) == ((*process).into(), name));
                timer.map(|timer| timer.span.end)
            }
            Step::Act { local: Local::Request(_), .. } => Some(schedule.last_request.saturating_add(8 * LATENCY)),
            Step::Act { local: Local::Random(..), .. } | Step::Stabilise => Some(schedule.now),
            Step::Tick => Some(schedule.last_tick.saturating_add(2 * LATENCY)),
            Step::Heal => Some(schedule.last_cut.saturating_add(30 * LATENCY)),
            _ => None,
        }
    }
}
