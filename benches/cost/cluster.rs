//! Drives the processes, and measures them.

use crate::value;
use crate::workloads::{Clients, Requests, Workload};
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

/// The conditions of a measurement.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// The number of operations that clients keep in flight.
    pub in_flight: u64,
    /// Whether a process is down from the start.
    pub peer_down: bool,
    /// The number of operations before the measured ones.
    pub earlier: u64,
    /// The number of operations that are measured.
    pub measured: u64,
    /// The CPU time after which the measurement is aborted.
    pub limit: Duration,
    /// Whether saves are measured as the deltas that `Builder::open` writes, whatever the storage supports.
    pub deltas: bool,
}

impl Load {
    /// Returns a light load of this number of operations, and ten measured ones.
    pub fn of(earlier: u64) -> Self {
        Load { in_flight: 10, peer_down: false, earlier, measured: 10, limit: Duration::MAX, deltas: false }
    }
}

/// The result of a measurement.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// Microseconds of CPU time per operation.
    pub micros: f64,
    /// Bytes allocated per operation.
    pub allocated: f64,
    /// Clones and comparisons of a [`Value`](crate::Value) per operation.
    pub touches: f64,
    /// Messages per operation, including those to a process that is down.
    pub messages: f64,
    /// The mean number of bytes that a save writes; 0 if there is none.
    pub saved: f64,
    /// The peak of the heap, in bytes, during the earlier and the measured operations.
    pub heap: u64,
}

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

/// Measures the actors that `actor` makes for each ID. Returns `None` if the operations do not finish within the limit.
pub fn run<A: Module<Storage: Serialize>>(
    actor: impl Fn(usize) -> A,
    mut workload: impl Workload<A::Request, A::Indication>,
    written: Written<A::Storage>,
    load: Load,
) -> Option<Cost> {
    let (mut cost, written) = (None, if load.deltas { deltas } else { written });
    let heap = allocation_counter::measure(|| cost = Cluster::start(&actor, &mut workload, written, load).measure());
    cost.map(|cost| Cost { heap: heap.bytes_max, ..cost })
}

/// Returns the peak of the heap when process 0 gets `count` requests, one per message delay. Where there is no
/// request, time passes instead.
pub fn heap<A: Module>(actor: impl Fn(usize) -> A, request: fn(u64) -> Option<A::Request>, count: u64) -> u64 {
    let mut workload = Requests { request: |_| unreachable!(), finishes: |_, _| 0 };
    let run = || {
        let mut cluster = Cluster::start(&actor, &mut workload, |_, _| 0, Load::of(count));
        for number in 0..count {
            cluster.clients.requests.extend(request(number).map(|request| (0, request)));
            cluster.tick();
        }
        assert!(cluster.counts.steps >= count, "the processes must not be idle");
    };
    allocation_counter::measure(run).bytes_max
}

struct Cluster<'w, A: Module> {
    load: Load,
    /// The processes that are up.
    cores: Vec<Core<A>>,
    stored: Vec<Option<A::Storage>>,
    written: Written<A::Storage>,
    workload: &'w mut dyn Workload<A::Request, A::Indication>,
    clients: Clients<A::Request>,
    started: u64,
    now: Duration,
    network: VecDeque<(usize, InputOf<A>)>,
    deadlines: HashMap<(usize, A::Timer), Duration>,
    timers: BTreeSet<(Duration, (usize, A::Timer))>,
    effects: Effects<A>,
    random: Random,
    counts: Counts,
    give_up_at: Duration,
}

#[derive(Default)]
struct Counts {
    steps: u64,
    messages: u64,
    saves: u64,
    sampled_bytes: u64,
}

impl<'w, A: Module> Cluster<'w, A> {
    fn start(
        actor: &dyn Fn(usize) -> A,
        workload: &'w mut dyn Workload<A::Request, A::Indication>,
        written: Written<A::Storage>,
        load: Load,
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
            counts: Counts::default(),
            give_up_at: cpu_time().saturating_add(load.limit),
        };
        for id in 0..up {
            let (core, effects) = Core::start(actor(id), id.into(), PROCESSES, None).expect("the actor starts");
            cluster.cores.push(core);
            cluster.effects = effects;
            cluster.carry_out(id);
        }
        cluster
    }

    fn measure(mut self) -> Option<Cost> {
        while self.now < SETTLING && self.tick()? {}
        self.operate(self.load.earlier)?;
        self.counts = Counts::default();
        let (began, touches, mut finished) = (cpu_time(), value::touches(), None);
        let allocations = allocation_counter::measure(|| finished = self.operate(self.load.measured));
        let each = |total: f64| total / self.load.measured as f64;
        finished.map(|()| Cost {
            micros: each((cpu_time() - began).as_secs_f64() * 1e6),
            allocated: each(allocations.bytes_total as f64),
            touches: each((value::touches() - touches) as f64),
            messages: each(self.counts.messages as f64),
            saved: self.counts.sampled_bytes as f64 / (self.counts.saves / SAMPLE).max(1) as f64,
            heap: 0,
        })
    }

    /// Runs `operations` operations to completion, and delivers the messages that they leave in flight.
    fn operate(&mut self, operations: u64) -> Option<()> {
        let end = self.started + operations;
        while self.clients.finished < end || !self.network.is_empty() || !self.clients.requests.is_empty() {
            let in_flight = self.load.in_flight.min(self.workload.concurrency(self.cores.len()));
            while self.started < end.min(self.clients.finished + in_flight) {
                self.workload.start(self.started, &mut self.clients);
                self.started += 1;
            }
            if !self.tick()? {
                return None;
            }
        }
        Some(())
    }

    /// Advances time by one message delay, or to the next timer. Returns `false` if no event is pending, and `None` if
    /// the CPU time limit is exceeded.
    fn tick(&mut self) -> Option<bool> {
        let is_busy = !self.network.is_empty() || !self.clients.requests.is_empty();
        match self.timers.first() {
            _ if is_busy => self.now += DELAY,
            Some((deadline, _)) => self.now = *deadline.max(&(self.now + DELAY)),
            None => return Some(false),
        }
        for _ in 0..self.network.len() {
            let (to, input) = self.network.pop_front()?;
            self.step(to, input)?;
        }
        for _ in 0..self.clients.requests.len() {
            let (id, request) = self.clients.requests.pop_front()?;
            self.step(id, Input::Request(request))?;
        }
        while self.timers.first().is_some_and(|(deadline, _)| *deadline <= self.now) {
            let (_, key) = self.timers.pop_first()?;
            self.deadlines.remove(&key);
            self.step(key.0, Input::Timeout(key.1))?;
        }
        Some(true)
    }

    fn step(&mut self, id: usize, input: InputOf<A>) -> Option<()> {
        self.cores[id].react_into(input, &mut self.effects).expect("the actor keeps to the contract");
        self.carry_out(id);
        while let Some(effects) = self.cores[id].choose(&mut self.random) {
            self.effects = effects.expect("the actor keeps to the contract");
            self.carry_out(id);
        }
        self.counts.steps += 1;
        (!self.counts.steps.is_multiple_of(1024) || cpu_time() < self.give_up_at).then_some(())
    }

    fn carry_out(&mut self, id: usize) {
        if let Some(saved) = self.effects.saved.take() {
            if let Some(before) = &self.stored[id] {
                self.counts.saves += 1;
                if self.counts.saves.is_multiple_of(SAMPLE) {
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

#[cfg(unix)]
fn cpu_time() -> Duration {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ThreadCPUTime);
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

#[cfg(not(unix))]
fn cpu_time() -> Duration {
    static START: std::sync::LazyLock<std::time::Instant> = std::sync::LazyLock::new(std::time::Instant::now);
    START.elapsed()
}
