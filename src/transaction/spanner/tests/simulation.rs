//! The whole database on Raft, in virtual time: a bank under crashes, partitions, losses, duplicates and clock skew.
//!
//! `runtime::simulation` has no true time that outlasts a restart, and the clocks here need one.

use super::super::history::{self, Record};
use super::super::shard::Shard;
use super::super::{Client, Config, Error, Indication, Message, Request, Server};
use crate::by_hand::Process;
use crate::event::Module;
use crate::random::Random;
use crate::replication::group::{Group, Layout};
use crate::stack::{Either, Role};
use crate::step::{Change, Effects, Input, InputOf};
use crate::time::clock::Reading;
use crate::transaction::Values;
use stateright::actor::Actor;
use std::collections::BTreeMap;
use std::time::Duration;

type Log = Group<Shard<usize, i64>>;
type Node = Role<Server<usize, i64, Log>, Client<usize, i64, <Log as Module>::Wire>>;

const SERVERS: usize = 9;
const PROCESSES: usize = SERVERS + 3;
const ACCOUNTS: usize = 9;
/// The number of transactions that each client runs at once.
const CONCURRENCY: usize = 2;
const CLOCK_ERROR: Duration = Duration::from_millis(20);
const TICK: Duration = Duration::from_millis(100);

enum Event {
    Input(usize, InputOf<Node>),
    Timer(usize, <Node as Actor>::Timer),
    Reading(usize),
    Start(usize),
    Fault,
}

/// A transfer, or a read of all accounts.
#[derive(Default)]
struct Job {
    start: Duration,
    is_past: bool,
    unread: Vec<usize>,
    reads: Values<usize, i64>,
    writes: Values<usize, i64>,
    /// The commit timestamp, as seen on the wire.
    committed: Option<Duration>,
}

struct World {
    random: Random,
    now: Duration,
    events: BTreeMap<(Duration, u64), Event>,
    numbers: u64,
    processes: Vec<Process<Node>>,
    timers: BTreeMap<(usize, <Node as Actor>::Timer), Duration>,
    /// The time until which each process is partitioned.
    isolated: [Duration; PROCESSES],
    /// The number of transactions yet to start. Fault injection stops when it reaches zero.
    left: usize,
    jobs: BTreeMap<(usize, u64), Job>,
    /// The transactions of clients that have crashed.
    orphans: BTreeMap<(usize, u64), Job>,
    history: Vec<Record<usize, i64>>,
    counts: BTreeMap<&'static str, usize>,
}

impl World {
    fn new(seed: u64, transactions: usize) -> Self {
        let config = Config::new(3, 3, |account: &usize| account % 3).unwrap();
        let config = config.expiry(20 * TICK, 50 * TICK).unwrap().timeouts(2 * TICK, None).unwrap();
        // Frequent snapshots make replicas skip outputs after a partition.
        let log = |shard, replica: usize| {
            Group::raft(shard, &Layout::new().group(3), replica.into())
                .configure(|raft| raft.check_quorum().snapshots(2_000, 200))
        };
        let node = |id| {
            Server::with_log(config.clone(), id, log).map_or(Role::Second(Client::new(config.clone())), Role::First)
        };
        let (events, numbers, timers, isolated, jobs, orphans, history, counts) = Default::default();
        let processes = Vec::from_iter((0..PROCESSES).map(|id| Process::new(node(id), id, PROCESSES)));
        let (random, now, left) = (Random::new(seed), Duration::from_secs(1_000), transactions);
        World { random, now, events, numbers, processes, timers, isolated, left, jobs, orphans, history, counts }
    }

    fn schedule(&mut self, delay: Duration, event: Event) {
        self.numbers += 1;
        self.events.insert((self.now + delay, self.numbers), event);
    }

    fn up_to(&mut self, limit: Duration) -> Duration {
        limit * self.random.below(1_001) as u32 / 1_000
    }

    fn count(&mut self, what: &'static str) {
        *self.counts.entry(what).or_default() += 1;
    }

    /// Each clock is as far ahead or behind as its bound allows.
    fn reading(&self, id: usize) -> Reading {
        let earliest = self.now - CLOCK_ERROR * (id % 3) as u32;
        Reading { earliest, latest: earliest + 2 * CLOCK_ERROR }
    }

    fn run(&mut self) {
        (0..PROCESSES).for_each(|id| self.restart(id));
        (0..SERVERS).for_each(|id| self.schedule(TICK, Event::Reading(id)));
        self.schedule(TICK, Event::Fault);
        let mut last_response = self.now;
        while self.left > 0 || !self.jobs.is_empty() || !self.shards().all(|shard| shard.is_idle()) {
            let (((now, _), event), responses) = (self.events.pop_first().expect("servers tick"), self.history.len());
            self.now = now;
            self.handle(event);
            last_response = if self.history.len() > responses { now } else { last_response };
            assert!(now < last_response + 600 * TICK, "no transaction has completed for a minute");
        }
        for Job { start, reads, writes, committed, .. } in std::mem::take(&mut self.orphans).into_values() {
            self.history.extend(committed.map(|at| Record::read_write((start, Duration::MAX), at, reads, writes)));
        }
    }

    fn shards(&self) -> impl Iterator<Item = &super::super::shard::State<usize, i64>> {
        self.processes.iter().filter_map(|process| match &process.state {
            Either::First(server) => Some(server.log().actor()),
            Either::Second(_) => None,
        })
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Input(id, input) => self.step(id, input),
            Event::Timer(id, timer) if self.timers.get(&(id, timer.clone())) == Some(&self.now) => {
                self.timers.remove(&(id, timer.clone()));
                self.step(id, Input::Timeout(timer));
            }
            Event::Reading(id) if id < SERVERS => {
                self.step(id, Input::Request(Either::First(self.reading(id))));
                self.schedule(TICK, Event::Reading(id));
            }
            Event::Reading(id) => self.request(id, Request::Time(self.reading(id))),
            Event::Start(id) if self.left > 0 => self.start(id),
            Event::Fault if self.left > 0 => {
                let (id, pause) = (self.random.below(PROCESSES), self.up_to(10 * TICK));
                if self.random.below(2) == 0 {
                    self.count("restarts");
                    self.restart(id);
                } else {
                    self.count("partitions");
                    self.isolated[id] = self.now + self.up_to(30 * TICK);
                }
                self.schedule(pause, Event::Fault);
            }
            _ => {}
        }
    }

    fn restart(&mut self, id: usize) {
        self.timers.retain(|(owner, _), _| *owner != id);
        let (lost, kept): (BTreeMap<_, _>, _) =
            std::mem::take(&mut self.jobs).into_iter().partition(|(key, _)| key.0 == id);
        self.orphans.extend(lost);
        self.jobs = kept;
        let effects = self.processes[id].restart();
        self.perform(id, effects);
        if id >= SERVERS {
            (0..CONCURRENCY).for_each(|_| self.schedule(Duration::ZERO, Event::Start(id)));
        }
    }

    fn request(&mut self, id: usize, request: Request<usize, i64>) {
        self.step(id, Input::Request(Either::Second(request)));
    }

    fn step(&mut self, id: usize, input: InputOf<Node>) {
        let effects = self.processes[id].step(input);
        self.perform(id, effects);
    }

    fn perform(&mut self, id: usize, effects: Effects<Node>) {
        for (to, message) in effects.sent {
            if let Either::First(Message::Decision(name, Ok(timestamp))) = message {
                let key = (name.client.into(), name.number);
                if let Some(job) = self.jobs.get_mut(&key).or(self.orphans.get_mut(&key)) {
                    job.committed = Some(timestamp);
                }
            }
            let is_cut = self.now < self.isolated[id].max(self.isolated[usize::from(to)]);
            let (copies, longest) = match self.random.below(50) {
                _ if is_cut => (0, TICK),
                0 => (0, TICK),
                1 => (2, 10 * TICK),
                _ => (1, TICK / 20),
            };
            for _ in 0..copies {
                let (delay, input) = (self.up_to(longest), Input::Wire { from: id.into(), message: message.clone() });
                self.schedule(delay, Event::Input(to.into(), input));
            }
        }
        for change in effects.changes {
            match change {
                Change::SetTimer(timer, range) => {
                    let delay = range.start + self.up_to(range.end - range.start);
                    self.timers.insert((id, timer.clone()), self.now + delay);
                    self.schedule(delay, Event::Timer(id, timer));
                }
                Change::CancelTimer(timer) => _ = self.timers.remove(&(id, timer)),
                Change::Choose(..) => unreachable!("no actor makes random choices"),
            }
        }
        for indication in effects.indications {
            match indication {
                Either::First(leading) if leading.is_leader => self.count("leases"),
                Either::First(_) => {}
                Either::Second(indication) => self.on_indication(id, indication),
            }
        }
    }

    fn start(&mut self, id: usize) {
        (self.left, self.numbers) = (self.left - 1, self.numbers + 1);
        let (number, now, from) = (self.numbers, self.reading(id), self.random.below(ACCOUNTS));
        let unread = vec![from, (from + 1 + self.random.below(ACCOUNTS - 1)) % ACCOUNTS];
        let (kind, keys) = (self.random.below(6), (0..ACCOUNTS).collect());
        self.jobs.insert((id, number), Job { start: self.now, is_past: kind == 0, unread, ..Job::default() });
        let (at, replica) = (Some(self.now - self.up_to(60 * TICK)), Some(self.random.below(3)));
        self.request(
            id,
            match kind {
                0 => Request::ReadOnly { number, now, keys, at, replica },
                1 => Request::ReadOnly { number, now, keys, at: None, replica: None },
                _ => Request::Begin { number, now, first_begun: None },
            },
        );
    }

    fn on_indication(&mut self, id: usize, indication: Indication<usize, i64>) {
        let Some(number) = indication.number() else {
            let Indication::WakeAfter(timestamp) = indication else { return };
            let delay = timestamp.saturating_sub(self.reading(id).earliest) + Duration::from_nanos(1);
            return self.schedule(delay, Event::Reading(id));
        };
        let mut job = self.jobs.remove(&(id, number)).expect("a response has a request");
        let interval = (job.start, self.now);
        match indication {
            Indication::Committed(_, at) => {
                self.count("commits");
                self.history.push(Record::read_write(interval, at, job.reads, job.writes));
            }
            Indication::Snapshot(_, at, values) => {
                assert_eq!(values.values().flatten().sum::<i64>(), 0, "every snapshot has the same total");
                self.count(if job.is_past { "past reads" } else { "snapshots" });
                let record =
                    if job.is_past { Record::past_read(at, values) } else { Record::read_only(interval, at, values) };
                self.history.push(record);
            }
            Indication::Failed(_, Error::Conflict) => self.count("conflicts"),
            Indication::Failed(_, Error::Expired) => self.count("expiries"),
            Indication::Failed(_, Error::TooOld { .. }) => self.count("reads too old"),
            Indication::Failed(_, Error::Unknown) => _ = self.orphans.insert((id, number), job),
            Indication::Failed(_, error) => panic!("{error}"),
            response => {
                if let Indication::Value(_, balance) = response {
                    job.reads.insert(job.unread.pop().expect("a read is pending"), balance);
                }
                let request = job.next(number);
                self.jobs.insert((id, number), job);
                return self.request(id, request);
            }
        }
        self.schedule(Duration::from_nanos(1), Event::Start(id));
    }
}

impl Job {
    fn next(&mut self, number: u64) -> Request<usize, i64> {
        match (self.unread.last(), self.reads.iter().zip([1, -1]).nth(self.writes.len())) {
            (Some(account), _) => Request::Read(number, *account),
            (None, Some(((account, balance), sign))) => {
                let balance = Some(balance.unwrap_or(0) + sign * (number % 1_000) as i64);
                self.writes.insert(*account, balance);
                Request::Write(number, *account, balance)
            }
            (None, None) => Request::Commit(number),
        }
    }
}

fn simulate(seeds: std::ops::Range<u64>, transactions: usize) {
    let mut counts = BTreeMap::<_, usize>::new();
    for seed in seeds.clone() {
        let mut world = World::new(seed, transactions);
        world.run();
        assert_eq!(history::check(&world.history), Ok(()), "seed {seed}");
        world.counts.into_iter().for_each(|(what, count)| *counts.entry(what).or_default() += count);
    }
    println!("{counts:?}");
    assert_eq!(counts.len(), 9, "every fault and every outcome occurs: {counts:?}");
    assert!(counts["leases"] > 3 * seeds.count(), "leaders change: {counts:?}");
}

#[test]
fn the_bank_is_strictly_serializable_under_all_faults() {
    simulate(0..2, 300);
}

#[test]
fn the_bank_is_strictly_serializable_in_long_runs() {
    simulate(0..10, 1_000);
}

/// A test of its own, so that it runs on another core.
#[test]
fn the_bank_is_strictly_serializable_in_more_long_runs() {
    simulate(10..20, 1_000);
}
