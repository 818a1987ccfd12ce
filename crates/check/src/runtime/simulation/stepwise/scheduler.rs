//! Chooses the next step of a run according to its [`Strategy`].

use super::cache::{Map, Set};
use super::event::{Class, Event};
use super::strategy::{HELD, Speeds, Strategy, weight, within};
use crate::random::Random;

/// The number of steps after which waiting, and the number of repetitions after which repeating, change no penalty.
const COUNTED_MAX: u64 = 8;

/// A message, timer, request or fault that has been enabled.
#[derive(Clone, Copy)]
struct Pending {
    penalty: i32,
    /// The penalty of a message's link and receiver when it was first enabled.
    route: i32,
    /// The number of steps before it was first enabled.
    since: u64,
    /// The number of steps that its process had taken when the penalty was drawn.
    drawn: u64,
}

pub(super) struct Scheduler {
    strategy: Strategy,
    random: Random,
    steps: u64,
    /// The number of steps that each process has taken.
    steps_of: Vec<u64>,
    last_process: Option<usize>,
    /// The penalties of the processes, and of the links by sender and receiver, in the current phase.
    processes: Vec<i32>,
    links: Vec<i32>,
    pending: Map<u64, Pending>,
    /// The penalties of the values of requests, timers and choices.
    values: Map<u64, i32>,
    /// The number of times that each transition has been taken.
    taken: Map<u64, u64>,
    /// The messages that have been delivered and are still in flight, on a network with unlimited duplication.
    pub delivered: Set<u64>,
    weights: Vec<f64>,
}

impl Scheduler {
    pub fn new(strategy: Strategy, random: Random, processes: usize) -> Self {
        let mut scheduler = Scheduler {
            strategy,
            random,
            steps: 0,
            steps_of: vec![0; processes],
            last_process: None,
            processes: vec![0; processes],
            links: vec![0; processes * processes],
            pending: Map::default(),
            values: Map::default(),
            taken: Map::default(),
            delivered: Set::default(),
            weights: Vec::new(),
        };
        scheduler.new_phase();
        scheduler
    }

    /// Draws the speeds of processes and links, and sometimes the penalties of the pending events.
    fn new_phase(&mut self) {
        let (n, random) = (self.processes.len(), &mut self.random);
        let mut order: Vec<usize> = (0..n).collect();
        random.shuffle(&mut order);
        let minority = 1 + random.below((n / 2).max(1));
        let is_in_minority = |id: usize| order[id] < minority;
        for (id, rank) in order.iter().enumerate() {
            if self.strategy.speeds == Speeds::Priorities {
                self.processes[id] = (rank * HELD as usize / n) as i32;
            }
            for to in 0..n {
                self.links[id * n + to] = match self.strategy.speeds {
                    Speeds::SlowPartition if is_in_minority(id) != is_in_minority(to) => HELD,
                    Speeds::SlowLinks if random.below(3) == 0 => HELD,
                    _ => 0,
                };
            }
        }
        if self.strategy.phases_change_rates {
            self.strategy.change_rates(random);
        }
        if random.below(if self.strategy.delays_persist { 8 } else { 2 }) == 0 {
            self.pending.clear();
        }
    }

    /// Sets the events among which [`Scheduler::choose`] chooses.
    pub fn offer(&mut self, events: &[Event]) {
        self.weights.clear();
        for event in events {
            let weight = self.penalty(event).map_or(0.0, weight);
            self.weights.push(weight);
        }
    }

    /// Returns the index of an offered event that it has not returned before, or `None` if there is none.
    pub fn choose(&mut self) -> Option<usize> {
        let total: f64 = self.weights.iter().sum();
        let mut rest = total * (self.random.next_number() >> 11) as f64 * weight(53);
        let mut chosen = None;
        for (index, weight) in self.weights.iter().enumerate().filter(|(_, weight)| **weight > 0.0) {
            chosen = Some(index);
            rest -= weight;
            if rest < 0.0 {
                break;
            }
        }
        self.weights[chosen?] = 0.0;
        chosen
    }

    fn penalty(&mut self, event: &Event) -> Option<i32> {
        let mut penalty = self.strategy.penalty(event.class)?;
        if let Some(crash) = event.crash {
            penalty += self.strategy.penalty(crash)?;
        }
        if event.class == Class::Delivery && self.delivered.contains(&event.key) {
            penalty += self.strategy.penalty(Class::Duplication).unwrap_or(HELD);
        }
        if let Some(value) = event.value.filter(|_| self.strategy.avoided > 0) {
            let draw = || HELD / 2 * i32::from(self.random.below(16) < self.strategy.avoided);
            penalty += *self.values.entry(value).or_insert_with(draw);
        }
        let repetitions = self.taken.get(&event.transition).map_or(0, |taken| COUNTED_MAX.min(*taken));
        penalty += self.strategy.repetition * repetitions as i32;
        penalty += self.strategy.ignored * i32::from(event.is_ignored);
        let process = event.process.map_or(0, |id| self.processes[id]);
        let link = event.sender.zip(event.process).map(|(from, to)| self.links[from * self.processes.len() + to]);
        let route = process + link.unwrap_or(0);
        let Pending { penalty: own, route: first_route, since, .. } = self.pending(event, route);
        let age = COUNTED_MAX.min(self.steps - since) as i32;
        let delay = own + if self.strategy.delays_persist && link.is_some() { first_route } else { route };
        Some(match event.class {
            // A message that is held back is likely to be lost, which matters where time cannot pass without it.
            Class::Loss if delay >= HELD => penalty,
            Class::Loss => penalty + delay + 2,
            Class::Stop | Class::Crash => penalty + own + self.crash_penalty(event.process),
            Class::Delivery | Class::Duplication => penalty + delay + self.strategy.ageing * age,
            Class::Request if event.is_silent => penalty + delay + self.strategy.silence,
            _ => penalty + delay,
        })
    }

    /// A crash matters most right after a step whose effects it can undo, and least before the first step.
    fn crash_penalty(&self, process: Option<usize>) -> i32 {
        match process {
            Some(id) if self.steps_of[id] == 0 => 2,
            _ if process == self.last_process => -2,
            _ => 0,
        }
    }

    /// Returns the entry of an event, whose penalty is drawn if it is new.
    fn pending(&mut self, event: &Event, route: i32) -> Pending {
        let Scheduler { strategy, random, .. } = self;
        let now = event.process.map_or(0, |id| self.steps_of[id]);
        let mut draw = || within(random, 0..=strategy.spread) + HELD * i32::from(random.below(16) < strategy.held);
        let new = || Pending { penalty: draw(), route, since: self.steps, drawn: now };
        let pending = self.pending.entry(event.key).or_insert_with(new);
        if strategy.redraws && pending.drawn != now {
            (pending.penalty, pending.drawn) = (draw(), now);
        }
        *pending
    }

    /// Notes that `event` was taken. Returns whether it delivered a message again that `stays` in flight.
    pub fn take(&mut self, event: &Event, stays: bool) -> bool {
        self.steps += 1;
        self.pending.remove(&event.key);
        if let Some(id) = event.process.filter(|_| event.class != Class::Loss) {
            self.steps_of[id] += 1;
            self.last_process = Some(id);
            *self.taken.entry(event.transition).or_default() += 1;
        }
        let is_input = matches!(event.class, Class::Timeout | Class::Request | Class::Recovery);
        let period = if is_input && self.strategy.phases_follow_inputs { 2 } else { self.strategy.phase };
        if period > 0 && self.random.below(period) == 0 {
            self.new_phase();
        }
        stays && event.class == Class::Delivery && !self.delivered.insert(event.key)
    }

    /// Notes that the message with this key was sent, so that its next delivery is no duplicate.
    pub fn send(&mut self, key: u64) {
        self.delivered.remove(&key);
    }
}
