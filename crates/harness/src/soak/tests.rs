use super::plans::plans;
use super::property::{Counterexample, search};
use super::report;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use std::borrow::Cow;
use synod::event::{Emit, Event};
use synod::runtime::simulation::{Fault, Period, SoakPlan};
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{AnySystem, Network, Script, System};
use synod_testkit::{Algorithm, soak};

const SENDERS: usize = 12;

/// Sends each requested number to process 0, which appends it to its log. It never retransmits.
#[derive(Clone)]
struct Appender {
    deduplicates: bool,
}

impl Actor for Appender {
    type Msg = Event<u8, (), u8>;
    type State = Vec<u8>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Vec<u8> {
        Vec::new()
    }

    fn on_msg(&self, _: Id, log: &mut Cow<Vec<u8>>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(number) => out.wire(Id::from(0), number),
            Event::Wire(number) if !(self.deduplicates && log.contains(&number)) => log.to_mut().push(number),
            _ => {}
        }
    }
}

fn system(deduplicates: bool, network: Network) -> AnySystem {
    let system = System::new(vec![Appender { deduplicates }; SENDERS + 1]).network(network);
    soak::scripted(system, |id| Script::at_any_time((id > 0).then_some(id as u8)))
        .always("no duplication")
        .processes(|all| all.states().all(|(_, log)| (0..log.len()).all(|at| !log[..at].contains(&log[at]))))
        .finally("reliable delivery")
        .processes(|all| all.states().any(|(_, log)| log.len() >= SENDERS))
        .soak()
        .into()
}

fn counterexample(system: &AnySystem, seed: u64) -> Counterexample {
    *search(system, seed, 100_000).expect_err("the actor is faulty")
}

/// Returns the line of each period.
fn periods(plan: &SoakPlan) -> Vec<String> {
    plan.to_string().lines().filter(|line| line.contains("steps")).map(String::from).collect()
}

#[test]
fn a_correct_actor_completes_every_plan() {
    let summary = search(&system(true, soak::duplicating()), 1, 2_000).unwrap();
    assert!(summary.runs > 10 && summary.rests == summary.runs && summary.unchecked.is_empty(), "{summary:?}");
}

#[test]
fn a_safety_violation_shrinks_to_its_minimal_schedule() {
    let system = system(false, soak::duplicating());
    for seed in (1..1_000).step_by(100) {
        let Counterexample { plan, run, .. } = counterexample(&system, seed);
        assert_eq!(run.property, "no duplication");
        assert_eq!(periods(&plan).len(), 1, "{plan}");
        let steps = Vec::from_iter(run.trace.iter().flat_map(|trace| &trace.steps).map(|step| step.kind));
        assert!(matches!(steps[..], ["request", "duplicate", "deliver" | "duplicate"]), "{run}");
    }
}

#[test]
fn a_liveness_violation_shrinks_to_one_period_with_one_kind_of_fault() {
    let Counterexample { plan, run, .. } = counterexample(&system(true, soak::lossy()), 1);
    assert_eq!(run.property, "reliable delivery");
    let [period] = &periods(&plan)[..] else { panic!("{plan}") };
    assert_eq!(period.matches(" 1 in ").count(), 1, "{plan}");
}

#[test]
fn the_reported_seed_repeats_the_failure_in_its_first_run() {
    let system = system(true, soak::lossy());
    let passes = |seed: &u64| search(&system, *seed, 1).is_ok();
    let first = (1..100).find(passes).expect("some plans lose no message");
    let found = counterexample(&system, first);
    assert!(found.seed > first);
    assert_eq!(search(&system, found.seed, 1).err().as_deref(), Some(&found));
    let text = report(&Algorithm::new("dsm").family("shared_memory"), &found);
    let command = "cargo test -p synod-models-shared-memory --test models -- --exact dsm::soak";
    assert!(text.ends_with(&format!("SYNOD_SEED={} {command}", found.seed)), "{text}");
}

#[test]
fn plans_have_the_faults_of_the_system_and_no_others() {
    let plans = plans(&system(true, soak::duplicating()));
    let mut runner = TestRunner::deterministic();
    let text = String::from_iter((0..20).map(|_| plans.new_tree(&mut runner).unwrap().current().to_string()));
    let [duplications, targeted, all] =
        ["Duplication 1 in", "Targeted 1 in", " 1 in"].map(|it| text.matches(it).count());
    assert!(duplications > 0 && targeted > 0 && duplications + targeted == all, "{text}");
}

#[test]
fn a_run_has_only_the_faults_of_its_plan() {
    let simulation = system(false, soak::lossy()).simulation().unwrap();
    let violated = |fault| {
        let plan = |seed| SoakPlan::new(seed, vec![Period::new(seed, 5), Period::new(seed, 100).fault(fault, 2)]);
        simulation.search_plans((0..20).map(plan), u64::MAX).err().map(|failure| failure.property)
    };
    assert_eq!(violated(Fault::Duplication), Some("no duplication"));
    assert_eq!(violated(Fault::Loss), Some("reliable delivery"));
    assert_eq!(violated(Fault::Restart), None, "the system allows no restart");
}

#[test]
fn a_period_limits_the_requests_of_each_process() {
    let system = System::new(vec![Appender { deduplicates: true }; 3])
        .script(1, Script::at_any_time([1, 2]))
        .script(2, Script::at_any_time([3]))
        .sometimes("process 1 is heard twice before process 2")
        .processes(|all| all.states().any(|(_, log)| log.len() == 2 && !log.contains(&3)));
    let simulation = AnySystem::from(system.soak()).simulation().unwrap();
    let is_reached = |limits: &[usize]| {
        let plan = |seed| SoakPlan::new(seed, vec![Period::new(seed, 100).requests(limits.to_vec())]);
        !simulation.search_plans((0..20).map(plan), u64::MAX).unwrap().reached.is_empty()
    };
    assert!(is_reached(&[0, 2, 0]));
    assert!(!is_reached(&[0, 1, 1]));
}
