//! Every behaviour of the batched process, crashes included, is a behaviour of the system with its crash rule.

use super::systems::{atomic_commit, consensus, linked_broadcast, three_acceptors};
use std::borrow::Cow;
use std::time::Duration;
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::event::{Data, Event, Module};
use synod::runtime::simulation::{Conditions, Disk, Incident, Partitions, Point, Record, Schedule, Simulation};
use synod::stateright::Model;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Action, Death, Faults, Limit, Local, Network, Script, Step, System, Timing};
use synod_tests::collect_indications;

/// Checks that a run conforms to its system. The error names the first step that the system does not allow.
pub fn hold_against_system<A: Module, H: Data>(record: &Record<A, H>) -> Result<(), String> {
    let system = &record.system;
    let mut state = system.init_states().pop().expect("a system has an initial state");
    let mut enabled = Vec::new();
    for (number, step) in (1..).zip(&record.steps) {
        enabled.clear();
        system.actions(&state, &mut enabled);
        if !enabled.contains(step) {
            let what = system.format_action(step);
            return Err(format!("seed {}, step {number} is not allowed: {what}\n{state:?}", record.run.seed));
        }
        state = system.next_state(&state, step.clone()).expect("a step that is enabled leads somewhere");
    }
    if state != record.state {
        return Err(format!("seed {}:\n{state:?}\nis not\n{:?}", record.run.seed, record.state));
    }
    Ok(())
}

/// Slow disks, so that batches have many steps, and many crashes.
fn rough() -> Conditions {
    let conditions = Conditions::default();
    let latency = Duration::ZERO..Duration::from_millis(12);
    let disk = Disk { latency, full: 0.01, stall: 0.05, ..conditions.disk.clone() };
    Conditions { crash: 0.1, disk, ..conditions }
}

/// Coverage counters. The runs are evidence only if each of these events occurred.
#[derive(Debug, Default)]
struct Seen {
    steps: usize,
    crashes: usize,
    crashes_in_requests: usize,
    crashes_before_the_application_is_told: usize,
    recoveries: usize,
    duplicated: u64,
    full_disks: u64,
    cuts: u64,
}

impl Seen {
    fn add<A: Module, H: Data>(&mut self, record: &Record<A, H>) {
        let count = |such: fn(&Action<A>) -> bool| record.steps.iter().filter(|step| such(step)).count();
        self.steps += record.steps.len();
        self.crashes += count(|step| matches!(step, Step::Crash(..)));
        self.crashes_in_requests += count(|step| matches!(step, Step::Act { death: Some(Death::BeforeSave(_)), .. }));
        let untold = |step: &Action<A>| {
            let death = match step {
                Step::Deliver { death, .. } | Step::Act { death, .. } => *death,
                _ => None,
            };
            matches!(death, Some(Death::AfterSave(..)))
        };
        self.crashes_before_the_application_is_told += record.steps.iter().filter(|step| untold(step)).count();
        self.recoveries += count(|step| matches!(step, Step::Act { local, .. } if matches!(**local, Local::Recover)));
        self.duplicated += record.run.counts.duplicated;
        self.full_disks += record.run.counts.full_disks;
        self.cuts += record.run.counts.cuts;
    }

    fn has_everything(&self) -> bool {
        self.crashes > 0
            && self.crashes_in_requests > 0
            && self.crashes_before_the_application_is_told > 0
            && self.recoveries > 0
            && self.duplicated > 0
            && self.full_disks > 0
            && self.cuts > 0
    }
}

fn drawn_runs<A: Module, H: Data>(system: System<A, H>, seeds: u64) {
    let simulation = Simulation::new(system).expect("it can be simulated").conditions(rough());
    let mut seen = Seen::default();
    for seed in 0..seeds {
        let record = simulation.record(seed, 300);
        assert_eq!(record.run.violated(), None, "{}", record.run);
        hold_against_system(&record).unwrap_or_else(|refusal| panic!("{refusal}"));
        seen.add(&record);
    }
    println!("{seeds} seeds: {seen:?}");
    assert!(seen.has_everything(), "{seen:?}");
}

#[test]
fn random_runs_of_paxos_are_runs_of_its_system() {
    drawn_runs(consensus(three_acceptors()), 200);
}

#[test]
fn random_runs_of_eager_broadcast_over_links_are_runs_of_its_system() {
    drawn_runs(linked_broadcast(), 100);
}

#[test]
fn random_runs_of_two_phase_commit_are_runs_of_its_system() {
    drawn_runs(atomic_commit(), 200);
}

/// Crashes each batch of a run before its commit and after each number of released outputs, each in a separate run.
fn each_point_of_each_batch<A: Module, H: Data>(system: impl Fn() -> System<A, H>, events: u64) {
    let conditions = || {
        let calm = Conditions::calm();
        let latency = Duration::from_millis(4)..Duration::from_millis(12);
        Conditions { disk: Disk { latency: latency.clone(), ..calm.disk.clone() }, pause: latency, ..calm }
    };
    let simulation = || Simulation::new(system()).expect("it can be simulated").conditions(conditions());
    let undisturbed = simulation().record(1, events);
    let steps_in_batches = undisturbed.run.events as usize;
    assert!(undisturbed.batches.len() < steps_in_batches, "batches have several steps");
    let mut points = 0;
    for (number, departures) in (0..).zip(&undisturbed.batches) {
        let after = (0..=*departures).map(|departures| Point::AfterCommit { departures });
        for point in after.chain([Point::BeforeCommit]) {
            let schedule = Schedule::new().crash_in_batch(number, point);
            // The last batches are still in progress when the undisturbed run ends.
            let record = simulation().schedule(schedule).record(1, events + 50);
            assert_eq!(record.run.counts.crashes, 1, "batch {number} crashes at {point:?}");
            hold_against_system(&record).unwrap_or_else(|refusal| panic!("batch {number}, {point:?}: {refusal}"));
            points += 1;
        }
    }
    println!("{points} points of {} batches", undisturbed.batches.len());
}

#[test]
fn crashes_at_every_point_of_paxos_are_crashes_of_its_system() {
    each_point_of_each_batch(|| consensus(three_acceptors()), 100);
}

#[test]
fn crashes_at_every_point_of_eager_broadcast_over_links_are_crashes_of_its_system() {
    each_point_of_each_batch(linked_broadcast, 80);
}

#[test]
fn crashes_at_every_point_of_two_phase_commit_are_crashes_of_its_system() {
    each_point_of_each_batch(atomic_commit, 80);
}

/// Asserts that runs do not conform if the disk acknowledges lost writes, so that messages leave before their step is
/// durable.
fn is_refused<A: Module, H: Data>(system: System<A, H>) {
    let rough = rough();
    let conditions = Conditions { disk: Disk { lies: 0.3, ..rough.disk.clone() }, ..rough };
    let simulation = Simulation::new(system).expect("it can be simulated").conditions(conditions);
    let refused = (0..50).filter(|seed| hold_against_system(&simulation.record(*seed, 300)).is_err()).count();
    println!("{refused} of 50 runs refused");
    assert!(refused >= 10, "only {refused} of 50 runs of a wrong driver are refused");
}

#[test]
fn a_driver_that_sends_before_it_has_committed_is_refused() {
    is_refused(consensus(three_acceptors()));
    is_refused(linked_broadcast());
    is_refused(atomic_commit());
}

/// Sends a random number to its peer, which replies with a larger random one, until the number is large.
#[derive(Clone)]
struct Gambler;

impl Actor for Gambler {
    type Msg = Event<(), u8, u8>;
    type State = u8;
    type Storage = u8;
    type Timer = bool;
    type Random = u8;

    fn on_start(&self, _id: Id, storage: &Option<u8>, out: &mut Out<Self>) -> u8 {
        out.choose_random("first", vec![5, 1]);
        out.set_timer(false, Duration::from_millis(5)..Duration::from_millis(30));
        storage.unwrap_or_default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<u8>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(()) => out.choose_random("asked", vec![1, 2, 3]),
            Event::Wire(number) if number < 40 => {
                *state.to_mut() = number;
                out.set_timer(true, Duration::from_millis(1)..Duration::from_millis(5));
                out.cancel_timer(false);
                out.choose_random("heard", vec![number + 1, number + 7]);
            }
            Event::Wire(number) => out.send(id, Event::Indication(number)),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<u8>, timer: &bool, out: &mut Out<Self>) {
        out.send(id, Event::Indication(u8::from(*timer)));
        if *timer && **state < 30 {
            out.set_timer(false, Duration::from_millis(1)..Duration::from_millis(9));
        }
    }

    fn on_random(&self, id: Id, _state: &mut Cow<u8>, number: &u8, out: &mut Out<Self>) {
        out.save(*number);
        out.send(Id::from(1 - usize::from(id)), Event::Wire(*number));
        out.send(id, Event::Indication(*number));
    }
}

fn gamblers() -> System<Gambler, Vec<u8>> {
    let system = System::new([Gambler, Gambler]).observing(Vec::new(), collect_indications);
    system.script(0, Script::in_turn([(), ()], |(), told| *told > 1)).script(1, Script::at_any_time([()]))
}

/// Some messages leave before their step is durable, and the process crashes in between.
#[test]
fn random_runs_with_early_messages_are_runs_of_the_system() {
    let any = Limit::Unlimited;
    let networks =
        [Network::unordered().loss(any), Network::unordered().loss(any).copies(1), Network::fifo().loss(any)];
    for network in networks {
        let system = gamblers().network(network.clone()).crash_recovery(3).crash_stop(1);
        let system = system.sending_early(|durable, number| durable.is_some() && *number != 3);
        let simulation = Simulation::new(system).expect("it can be simulated").conditions(rough());
        let mut crashes = 0;
        for seed in 0..60 {
            let record = simulation.record(seed, 200);
            hold_against_system(&record).unwrap_or_else(|refusal| panic!("{network:?}: {refusal}"));
            let is_one = |step: &&Action<Gambler>| match step {
                Step::Act { local, death: Some(Death::BeforeSave(_)), .. } => matches!(**local, Local::Random(..)),
                _ => false,
            };
            crashes += record.steps.iter().filter(is_one).count();
        }
        assert!(crashes > 0, "{network:?}");
    }
}

fn networks() -> Vec<Network> {
    let any = Limit::Unlimited;
    vec![
        Network::unordered(),
        Network::unordered().loss(2).duplication(2),
        Network::unordered().loss(2).duplication(2).copies(1),
        Network::unordered().loss(any).copies(2),
        Network::unordered().partition([0], [1]).max_partitions(2),
        Network::fifo(),
        Network::fifo().loss(3),
        Network::fifo().loss(any),
        Network::fifo().fair_loss().partition([1], [0]).lasting(),
    ]
}

/// Every kind of network and of crash, with choices and timers.
fn drawn_runs_on(networks: impl IntoIterator<Item = Network>, timing: Timing, conditions: &Conditions) {
    let any = Limit::Unlimited;
    let mut recoveries = 0;
    for network in networks {
        let lossy = gamblers().network(network.clone().loss(any)).crash_recovery(Faults::at_most(3).at_once(1));
        let mut crashes = 0;
        for system in [gamblers().network(network.clone()).crash_stop(1).firings(3), lossy.crash_stop(1)] {
            let simulation = Simulation::new(system.timing(timing)).expect("it can be simulated");
            let simulation = simulation.conditions(conditions.clone());
            for seed in 0..60 {
                let record = simulation.record(seed, 200);
                assert_eq!(record.run.violated(), None, "{}", record.run);
                hold_against_system(&record).unwrap_or_else(|refusal| panic!("{network:?}, {timing:?}: {refusal}"));
                crashes += record.run.counts.crashes;
                recoveries += record.run.counts.restarts;
            }
        }
        assert!(crashes > 0, "{network:?}");
    }
    assert!(recoveries > 0);
}

#[test]
fn random_runs_on_every_kind_of_network_are_runs_of_the_system() {
    let any = Limit::Unlimited;
    let set = Network::unordered().loss(any).duplication(any);
    drawn_runs_on(networks().into_iter().chain([set]), Timing::Asynchronous, &rough());
}

#[test]
fn default_runs_with_every_kind_of_fault_and_timing_are_runs_of_the_system() {
    let (any, unit) = (Limit::Unlimited, Duration::from_millis(3));
    let timings = [
        Timing::Asynchronous,
        Timing::Synchronous { unit },
        Timing::PartiallySynchronous { unit },
        Timing::Ticks { unit },
        Timing::PartialTicks { unit },
    ];
    let mut seeds = 0..;
    let (mut lies, mut omissions, mut timed) = (0, 0, 0);
    for (timing, network) in timings.into_iter().flat_map(|timing| networks().into_iter().map(move |n| (timing, n))) {
        let system = gamblers().network(network.clone()).timing(timing);
        for system in [
            system.clone().crash_stop(1).firings(3),
            system.clone().network(network.clone().loss(any)).crash_recovery(Faults::at_most(3).at_once(1)),
            system.clone().omission(Faults::at_most(2).among([1])),
            system.byzantine(1, |sender| vec![(Id::from(1 - usize::from(sender)), 1)]),
        ] {
            let simulation = Simulation::new(system).expect("it can be simulated");
            for seed in seeds.by_ref().take(4) {
                let record = simulation.record(seed, 40);
                hold_against_system(&record).unwrap_or_else(|refusal| panic!("{network:?}, {timing:?}: {refusal}"));
                lies += record.steps.iter().filter(|step| matches!(step, Step::Lie { .. })).count();
                omissions += record.steps.iter().filter(|step| matches!(step, Step::Omit(_))).count();
                timed += usize::from(!record.batches.is_empty());
            }
        }
    }
    assert!(lies > 0 && omissions > 0 && timed > 0, "{lies} lies, {omissions} omissions, {timed} timed runs");
}

#[test]
fn random_runs_in_ticks_are_runs_of_the_system() {
    for milliseconds in [3, 10] {
        let unit = Duration::from_millis(milliseconds);
        drawn_runs_on(networks(), Timing::Ticks { unit }, &rough());
        drawn_runs_on(networks(), Timing::PartialTicks { unit }, &rough());
    }
}

/// Messages held by a partition arrive before those sent after it heals.
#[test]
fn partitions_keep_the_order_of_messages() {
    let often = Duration::from_millis(1)..Duration::from_millis(9);
    let partitions = Some(Partitions { after: often.clone(), lasts: often, one_way: 0.3 });
    let conditions = Conditions { partitions, ..Conditions::default() };
    drawn_runs_on([Network::fifo()], Timing::Asynchronous, &conditions);
}

#[test]
fn crash_notifications_conform_to_the_system() {
    for timing in [Timing::Asynchronous, Timing::Ticks { unit: Duration::from_millis(10) }] {
        let oracle = Oracle::erring([Id::from(2)]);
        let system = System::new([oracle.clone(), oracle, Oracle::new()])
            .crash_stop(Faults::at_most(2).among([0, 2]))
            .crash_notifications(CrashNotification)
            .timing(timing);
        let stop = Schedule::new().at(Duration::from_millis(20), Incident::Stop { process: 2 });
        let simulation = Simulation::new(system).expect("it can be simulated").conditions(rough()).schedule(stop);
        for seed in 0..50 {
            let record = simulation.record(seed, 100);
            hold_against_system(&record).unwrap_or_else(|refusal| panic!("{timing:?}: {refusal}"));
            let everyone_knows = record.system.view(&record.state, |view| {
                view.processes.states().all(|(_, suspected)| suspected.contains(Id::from(2)))
            });
            assert!(everyone_knows, "{timing:?}, seed {seed}");
        }
    }
}
