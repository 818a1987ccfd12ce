//! Drives the processes, and counts their messages and saves.

use crate::workloads::{Clients, Requests, Workload};
use crate::{Counts, Load, Run};
use serde::Serialize;
use std::collections::{BTreeSet, HashMap, VecDeque};
use std::time::Duration;
use synod::event::Module;
use synod::patch::Patch;
use synod::random::Random;
use synod::runtime::Core;
use synod::runtime::store::disk::delta;
use synod::runtime::transport::size_on_wire;
use synod::step::{Change, Effects, Input, InputOf};

/// The number of processes. The last one is down under [`Load::peer_down`].
pub const PROCESSES: usize = 3;

/// The delay of a message.
const DELAY: Duration = Duration::from_micros(100);

/// The time for elections and failure detection before the first operation.
const SETTLING: Duration = Duration::from_secs(3);

/// One in `SAMPLE` saves is measured. It is prime, so that the sample covers every step of an operation.
const SAMPLE: u64 = 61;

/// A run has stalled if no operation finishes in this much simulated time.
const STALLED: Duration = Duration::from_secs(60);

/// Returns the bytes that a store writes for a save, given the value saved before.
type Written<S> = fn(&S, &S) -> u64;

/// Returns the bytes of a save in a store that writes changes.
pub fn changes<S: Patch + Serialize>(before: &S, now: &S) -> u64 {
    now.change_since(before).map_or_else(|| size_on_wire(now), |change| size_on_wire(&change))
}

/// Returns the bytes of a save in a store that writes whole values.
pub fn whole<S: Serialize>(_before: &S, now: &S) -> u64 {
    size_on_wire(now)
}

fn deltas<S: Serialize>(before: &S, now: &S) -> u64 {
    let [before, now] = [before, now].map(|value| postcard::to_vec(value).expect("storage can be encoded"));
    delta::between(&before, &now).len() as u64
}

/// Starts the actors that `actor` makes for each ID, and lets them elect leaders and detect failures.
pub fn start<A: Module<Storage: Serialize>>(
    actor: impl Fn(usize) -> A,
    workload: impl Workload<A::Request, A::Indication> + 'static,
    written: Written<A::Storage>,
    load: Load,
) -> Box<dyn Run> {
    let written = if load.deltas { deltas } else { written };
    let mut cluster = Cluster::start(&actor, Box::new(workload), written, load, Counts::default());
    while cluster.now < SETTLING && cluster.tick() {}
    Box::new(cluster)
}

/// Returns the peak of the heap when process 0 gets `count` requests, one per message delay. Where there is no
/// request, time passes instead.
pub fn heap<A: Module>(actor: impl Fn(usize) -> A, request: fn(u64) -> Option<A::Request>, count: u64) -> u64 {
    let workload = Requests { request: |_| unreachable!(), finishes: |_, _| 0 };
    let run = || {
        let mut cluster = Cluster::start(&actor, Box::new(workload), |_, _| 0, Load::of(count), Counts::default());
        for number in 0..count {
            cluster.clients.requests.extend(request(number).map(|request| (0, request)));
            cluster.tick();
        }
        assert!(cluster.counts.steps >= count, "the processes must not be idle");
    };
    allocation_counter::measure(run).bytes_max
}

pub(crate) struct Cluster<A: Module> {
    load: Load,
    /// The processes that are up.
    cores: Vec<Core<A>>,
    stored: Vec<Option<A::Storage>>,
    written: Written<A::Storage>,
    workload: Box<dyn Workload<A::Request, A::Indication>>,
    clients: Clients<A::Request>,
    started: u64,
    now: Duration,
    network: VecDeque<(usize, InputOf<A>)>,
    deadlines: HashMap<(usize, A::Timer), Duration>,
    timers: BTreeSet<(Duration, (usize, A::Timer))>,
    effects: Effects<A>,
    random: Random,
    counts: Counts,
}

impl<A: Module> Run for Cluster<A> {
    fn operate(&mut self, operations: u64) -> Option<Counts> {
        self.counts = Counts::default();
        self.finish(operations)
    }
}

impl<A: Module> Cluster<A> {
    pub(crate) fn start(
        actor: &dyn Fn(usize) -> A,
        workload: Box<dyn Workload<A::Request, A::Indication>>,
        written: Written<A::Storage>,
        load: Load,
        counts: Counts,
    ) -> Self {
        let up = PROCESSES - usize::from(load.peer_down);
        let mut cluster = Cluster {
            load,
            cores: Vec::new(),
            stored: vec![None; up],
            written,
            workload,
            clients: Clients::new(up, load.in_flight),
            started: 0,
            now: Duration::ZERO,
            network: VecDeque::new(),
            deadlines: HashMap::new(),
            timers: BTreeSet::new(),
            effects: Effects::none(),
            random: Random::new(1),
            counts,
        };
        for id in 0..up {
            let (core, effects) = Core::start(actor(id), id.into(), PROCESSES, None).expect("the actor starts");
            cluster.cores.push(core);
            cluster.effects = effects;
            cluster.carry_out(id);
        }
        cluster
    }

    /// Like [`Run::operate`], but adds to the counts so far.
    pub(crate) fn finish(&mut self, operations: u64) -> Option<Counts> {
        let end = self.started + operations;
        let mut last_progress = self.now;
        while self.clients.finished < end || !self.network.is_empty() || !self.clients.requests.is_empty() {
            let in_flight = self.load.in_flight.min(self.workload.concurrency(self.cores.len()));
            while self.started < end.min(self.clients.finished + in_flight) {
                self.workload.start(self.started, &mut self.clients);
                self.started += 1;
            }
            let finished = self.clients.finished;
            if !self.tick() || self.now > last_progress + STALLED {
                return None;
            }
            if self.clients.finished > finished {
                last_progress = self.now;
            }
        }
        Some(self.counts)
    }

    /// Advances time by one message delay, or to the next timer. Returns `false` if no event is pending.
    fn tick(&mut self) -> bool {
        let is_busy = !self.network.is_empty() || !self.clients.requests.is_empty();
        match self.timers.first() {
            _ if is_busy => self.now += DELAY,
            Some((deadline, _)) => self.now = *deadline.max(&(self.now + DELAY)),
            None => return false,
        }
        for _ in 0..self.network.len() {
            let (to, input) = self.network.pop_front().expect("the queue is only appended to");
            self.step(to, input);
        }
        for _ in 0..self.clients.requests.len() {
            let (id, request) = self.clients.requests.pop_front().expect("the queue is only appended to");
            self.step(id, Input::Request(request));
        }
        while self.timers.first().is_some_and(|(deadline, _)| *deadline <= self.now) {
            let (_, key) = self.timers.pop_first().expect("a timer is due");
            self.deadlines.remove(&key);
            self.step(key.0, Input::Timeout(key.1));
        }
        true
    }

    fn step(&mut self, id: usize, input: InputOf<A>) {
        self.cores[id].react_into(input, &mut self.effects).expect("the actor keeps to the contract");
        self.carry_out(id);
        while let Some(effects) = self.cores[id].choose(&mut self.random) {
            self.effects = effects.expect("the actor keeps to the contract");
            self.carry_out(id);
        }
        self.counts.steps += 1;
    }

    fn carry_out(&mut self, id: usize) {
        if let Some(saved) = self.effects.saved.take() {
            if let Some(before) = &self.stored[id] {
                self.counts.saves += 1;
                if self.counts.saves.is_multiple_of(SAMPLE) {
                    self.counts.sampled_saves += 1;
                    self.counts.sampled_bytes += (self.written)(before, &saved);
                }
            }
            self.stored[id] = Some(saved);
        }
        self.counts.messages += self.effects.sent.len() as u64;
        for (to, message) in self.effects.sent.drain(..).filter(|(to, _)| usize::from(*to) < self.clients.up) {
            self.network.push_back((to.into(), Input::Wire { from: id.into(), message }));
        }
        for change in self.effects.changes.drain(..) {
            let (key, deadline) = match change {
                // Process 0 is the first to time out, so it is the leader where there is one.
                Change::SetTimer(timer, range) => {
                    let delay = range.start + (range.end - range.start) * id as u32 / PROCESSES as u32;
                    ((id, timer), Some(self.now + delay.max(DELAY)))
                }
                Change::CancelTimer(timer) => ((id, timer), None),
                Change::Choose(..) => continue,
            };
            if let Some(old) = self.deadlines.remove(&key) {
                self.timers.remove(&(old, key.clone()));
            }
            if let Some(deadline) = deadline {
                self.deadlines.insert(key.clone(), deadline);
                self.timers.insert((deadline, key));
            }
        }
        for indication in self.effects.indications.drain(..) {
            self.workload.indicated(id, indication, &mut self.clients);
        }
    }
}
