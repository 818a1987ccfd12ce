//! The simulation loop: takes the next event in virtual time and applies it to the processes.

mod arrivals;
mod commits;
mod crashes;
mod incidents;
mod requests;
mod sending;
mod time;

use super::chance::{Chance, Span, halves, nanoseconds};
use super::mirror::{Footprint, LastWords, Mirror, act};
use super::network::Links;
use super::obligation::Reach;
use super::process::{Arrival, Ending, Process};
use super::queue::Queue;
use super::run::{Counts, End, Run};
use super::schedule::{Incident, Point};
use super::{Conditions, Partitions, Simulation};
use crate::event::{Data, Module};
use crate::random::Random;
use crate::runtime::batch::Departure;
use crate::runtime::core::Core;
use crate::step::{Change, Effects, Input, Misuse};
use crate::system::{Action, CrashKind, Envelope, Limit, Local, NO_PANIC, Step, System};
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use time::Ticks;

/// The virtual time at which a run under drawn conditions ends, so that no delay can overflow it: 292 years.
const HORIZON: u64 = u64::MAX / 2;

/// A scheduled event.
enum Item<A: Module> {
    Message {
        from: u32,
        to: u32,
        lost: bool,
        message: A::Wire,
    },
    Timer {
        process: u32,
        live: bool,
        timer: A::Timer,
    },
    Request {
        process: u32,
        life: u32,
    },
    Commit {
        process: u32,
        life: u32,
    },
    Restart {
        process: u32,
        life: u32,
    },
    /// A random partition starts.
    Cut,
    Heal,
    Incident(usize),
}

/// The [`Conditions`], converted for random draws.
struct Chances {
    think: Span,
    pause: Span,
    crash: Chance,
    downtime: Span,
    latency: Span,
    stall: Chance,
    stalled: Span,
    full: Chance,
    filled: Span,
    torn: Chance,
    lies: Chance,
}

/// A run in progress.
pub(super) struct World<'a, A: Module, H: Data> {
    simulation: &'a Simulation<A, H>,
    system: &'a System<A, H>,
    conditions: &'a Conditions,
    processes: Vec<Process<A>>,
    queue: Queue<Item<A>>,
    links: Links,
    /// Messages held until the partition heals.
    held: Vec<(u32, u32, bool, A::Wire)>,
    pub now: u64,
    ticks: Option<Ticks>,
    random: Random,
    chances: Chances,
    /// The number of pending events that keep the run going.
    lively: usize,
    losses: u8,
    duplications: u8,
    crashes: u8,
    stops: u8,
    cuts: u8,
    declared_cut: bool,
    /// A declared partition that is active, but not yet applied to the mirrored run.
    unsaid_cut: Option<u8>,
    pub mirror: Option<Mirror<'a, A, H>>,
    pub counts: Counts,
    pub events: u64,
    pub digest: u64,
    batches: u64,
    /// The number of departures of each batch, when the run is recorded.
    pub departures: Option<Vec<usize>>,
    /// The step in progress, to which a panic is attributed.
    current: Option<(usize, Action<A>)>,
    pub misuse: Option<Misuse>,
    /// The durations of the timers that were set, if they are collected.
    pub timeouts: Option<BTreeSet<Duration>>,
}

impl<'a, A: Module, H: Data> World<'a, A, H> {
    pub fn new(
        simulation: &'a Simulation<A, H>,
        conditions: &'a Conditions,
        seed: u64,
        mirror: Option<Mirror<'a, A, H>>,
        recording: bool,
    ) -> Self {
        let system = &simulation.system;
        let rules = &system.rules;
        let mut random = Random::new(seed);
        let ticks = Ticks::of(rules.timing, &mut random);
        // Tick-based systems model clock drift with timer ranges instead.
        let clock = if ticks.is_some() { &(1.0..1.0) } else { &conditions.clock };
        assert!(clock.start > 0.0 && clock.end.is_finite(), "clock factors ({clock:?}) must be positive and finite");
        let mut drawn_clock = || {
            let (bits, _) = halves(&mut random);
            let width = (clock.end - clock.start).max(0.0);
            ((clock.start + width * f64::from(bits) / 4_294_967_296.0) * 65_536.0) as u64
        };
        let n = system.process_count();
        let processes = (0..n).map(|_| Process::new(drawn_clock())).collect();
        let disk = &conditions.disk;
        World {
            simulation,
            system,
            conditions,
            processes,
            queue: Queue::new(),
            links: Links::new(
                n,
                conditions,
                rules.network.loss != Limit::None,
                rules.network.duplication != Limit::None,
            ),
            held: Vec::new(),
            now: 0,
            ticks,
            random,
            chances: Chances {
                think: Span::new(&conditions.think),
                pause: Span::new(&conditions.pause),
                crash: Chance::new(conditions.crash),
                downtime: Span::new(&conditions.downtime),
                latency: Span::new(&disk.latency),
                stall: Chance::new(disk.stall),
                stalled: Span::new(&disk.stalled),
                full: Chance::new(disk.full),
                filled: Span::new(&disk.filled),
                torn: Chance::new(disk.torn),
                lies: Chance::new(disk.lies),
            },
            lively: 0,
            losses: 0,
            duplications: 0,
            crashes: 0,
            stops: 0,
            cuts: 0,
            declared_cut: false,
            unsaid_cut: None,
            mirror,
            counts: Counts::default(),
            events: 0,
            digest: 0xcbf2_9ce4_8422_2325,
            batches: 0,
            departures: recording.then(Vec::new),
            current: None,
            misuse: None,
            timeouts: None,
        }
    }

    /// Starts every process, and runs until no event is left, `events` events have occurred, or a property is violated.
    pub fn go(&mut self, events: u64) -> End {
        if let Some(mirror) = &mut self.mirror {
            mirror.judge.judge(&mirror.state, true);
        }
        self.begin();
        loop {
            if let Some(property) = self.fallen() {
                return End::Violated { property };
            }
            if self.events >= events {
                return End::Events;
            }
            if self.lively == 0 {
                break;
            }
            let Some((time, _, item)) = self.queue.pop() else { break };
            if time > HORIZON && self.simulation.conditions.is_none() {
                return End::Stalled;
            }
            self.pass_time(time);
            self.happen(item);
            if self.unsaid_cut.is_some() && self.processes.iter().all(|process| !process.committing) {
                self.say_cut();
            }
        }
        if let Some(mirror) = &mut self.mirror {
            mirror.stabilise();
            mirror.judge.judge_rest(&mirror.state);
        }
        self.fallen().map_or(End::Rest, |property| End::Violated { property })
    }

    /// Returns the run, given how it ended or the message of its panic.
    pub fn result(&self, seed: u64, end: Result<End, String>) -> Run<H> {
        let misuse = self.misuse.as_ref().map(ToString::to_string);
        let (end, panic) = match end {
            Ok(end) => (end, misuse),
            Err(message) => (End::Violated { property: NO_PANIC }, Some(message)),
        };
        let mirror = self.mirror.as_ref();
        let reach = mirror.map_or(Reach::Nothing, |mirror| mirror.judge.reach);
        Run {
            seed,
            end,
            events: self.events,
            time: Duration::from_nanos(self.now),
            digest: self.digest,
            counts: self.counts,
            reached: mirror.map(|mirror| mirror.judge.reached.clone()).unwrap_or_default(),
            unchecked: reach.unchecked(&mut self.system.properties().iter().map(|it| (it.name, it.kind))),
            history: mirror
                .map_or_else(|| self.system.first_history().clone(), |mirror| (*mirror.state.history).clone()),
            panic,
        }
    }

    fn fallen(&self) -> Option<&'static str> {
        if self.misuse.is_some() {
            return Some(NO_PANIC);
        }
        self.mirror.as_ref().and_then(|mirror| mirror.judge.found)
    }

    /// Ends the run after a handler has panicked. The events before the panic stand.
    pub fn panicked(&mut self) {
        let Some((id, step)) = self.current.take() else { return };
        if let Some(mirror) = &mut self.mirror {
            mirror.commit(id, &mut self.processes[id].trail, None);
            mirror.panicked(step);
        }
    }

    fn begin(&mut self) {
        for id in 0..self.processes.len() {
            let Some(effects) = self.start(id) else { return };
            // As in the system's runs, all processes have started before the first step.
            self.processes[id].born = true;
            self.absorb(id, effects);
            self.processes[id].durable = self.processes[id].batch.saved().cloned();
            self.depart(id, usize::MAX);
        }
        for id in 0..self.processes.len() {
            self.choose(id, self.mirror.is_some());
            self.close(id);
        }
        for (place, (time, _)) in self.simulation.schedule.incidents.iter().enumerate() {
            self.put(nanoseconds(*time), Item::Incident(place));
        }
        self.plan_cut();
    }

    fn put(&mut self, time: u64, item: Item<A>) -> u32 {
        self.lively += usize::from(!matches!(item, Item::Cut));
        self.queue.push(time, item)
    }

    fn happen(&mut self, item: Item<A>) {
        match item {
            Item::Message { from, to, lost, message } => {
                self.lively -= 1;
                self.arrive(from, to, lost, message);
            }
            Item::Timer { process, live, timer } => {
                if live {
                    self.lively -= 1;
                    self.fire(process as usize, timer);
                }
            }
            Item::Request { process, life } => {
                self.lively -= 1;
                if self.processes[process as usize].life == life {
                    self.admit(process as usize, Arrival::Request);
                }
            }
            Item::Commit { process, life } => {
                self.lively -= 1;
                if self.processes[process as usize].life == life {
                    self.commit(process as usize);
                }
            }
            Item::Restart { process, life } => {
                self.lively -= 1;
                if self.processes[process as usize].life == life {
                    self.restart(process as usize);
                }
            }
            Item::Cut => self.cut_at_random(),
            Item::Heal => {
                self.lively -= 1;
                self.heal();
                self.plan_cut();
            }
            Item::Incident(place) => {
                self.lively -= 1;
                self.arranged(place);
            }
        }
    }

    /// Counts an event (a delivery, timer, request or fault), and adds it to the digest.
    #[inline]
    fn count(&mut self, kind: u64, process: usize) {
        self.events += 1;
        let mark = self.now ^ (kind << 56) ^ ((process as u64) << 48);
        self.digest = (self.digest.rotate_left(23) ^ mark).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }
}

impl Ending {
    fn kind(self) -> CrashKind {
        match self {
            Ending::Lost(kind) | Ending::Unsent(kind) | Ending::Cut(kind, _) => kind,
        }
    }
}

fn disarm<A: Module>(queue: &mut Queue<Item<A>>, place: u32, lively: &mut usize) {
    if let Some(Item::Timer { live, .. }) = queue.get_mut(place)
        && std::mem::replace(live, false)
    {
        *lively -= 1;
    }
}
