//! A swarm finds deep bugs, never verifies, and does not depend on the threads.

use super::logless::{self, ONE_PRIMARY};
use stateright::Expectation;
use stateright::actor::{self, Actor, ActorModel, Id, Out};
use std::borrow::Cow;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use synod::check::{Limit, Options, Report, Verdict, Walks, check, check_model};
use synod::system::{NO_PANIC, Network, Process, System};
use synod_tests::Toy;
use synod_tests::view_change::{self, Adopt, DURABLE};

fn searches(count: u64) -> Walks {
    Walks { seed: 1, count, steps: 1_000 }
}

fn violation(report: &Report) -> (&'static str, usize) {
    let first = report.first_violation().unwrap_or_else(|| panic!("no violation: {report}"));
    (first.name, first.trace.as_ref().expect("a violation has its run").steps.len())
}

#[test]
fn the_flaw_of_logless_reconfiguration_is_found_without_symmetry() {
    let report = check(&logless::system(false)).swarm(searches(4_096));
    let (property, steps) = violation(&report);
    // The shortest counterexample has 28 steps.
    assert!(property == ONE_PRIMARY && (28..35).contains(&steps), "{report}");
    assert_eq!(check(&logless::system(true)).swarm(searches(64)).verdict, Verdict::Incomplete);
}

#[test]
fn the_report_does_not_depend_on_the_threads() {
    for adopt in [Adopt::Longest, Adopt::Latest] {
        let [one, several] = [1, 4].map(|threads| {
            let report = check(&view_change::system(3, adopt)).threads(threads).swarm(searches(40));
            let trace = report.first_violation().and_then(|first| first.trace.clone());
            (report.verdict, report.unique, report.generated, report.walked, trace)
        });
        assert_eq!(one, several);
    }
}

#[test]
fn the_seed_of_the_last_search_repeats_a_violation() {
    let system = view_change::system(3, Adopt::Longest);
    let report = check(&system).swarm(searches(4_096));
    assert_eq!(violation(&report).0, DURABLE);
    let again = check(&system).swarm(Walks { seed: report.walked.unwrap().begun, ..searches(1) });
    assert_eq!(again.property(DURABLE).trace, report.property(DURABLE).trace);
}

/// Process 1 receives the numbers from 1 to 8 in any order.
fn eight_messages(receiver: Toy) -> System<Toy> {
    System::new([Toy::sending((1..=8).map(|number| (1, number))), receiver])
}

#[test]
fn a_counterexample_loses_the_steps_that_it_does_not_need() {
    let noisy = [Toy::counting_to(9), Toy::counting_to(30), Toy::counting_to(9), Toy::counting_to(9)];
    let system = System::new(noisy).always("below 20").each_process(|_, it| it.state().is_none_or(|it| it.len() < 20));
    assert_eq!(violation(&check(&system).swarm(searches(64))), ("below 20", 20));
}

#[test]
fn a_swarm_that_sees_every_state_does_not_verify() {
    let system = System::new([Toy::counting_to(3)]).always("true").processes(|_| true);
    let system = system.sometimes("done").processes(|all| all.states().any(|(_, it)| it.len() == 3));
    let report = check(&system.sometimes("never").processes(|_| false)).swarm(searches(3));
    assert_eq!((report.verdict, report.limit, report.unique), (Verdict::Incomplete, Some(Limit::Swarm), 4));
    let verdicts = ["true", "done", "never"].map(|name| report.property(name).verdict);
    assert_eq!(verdicts, [Verdict::Incomplete, Verdict::Verified, Verdict::Incomplete]);
    assert!(report.to_string().contains("this proves nothing: 3 of 3 bounded searches"), "{report}");
}

#[test]
fn a_quiescent_state_and_a_panic_are_violations() {
    let lossy = eight_messages(Toy::keeping_each_once()).network(Network::fifo().loss(1));
    let system = lossy.finally("all arrive").processes(|all| all.states().any(|(_, seen)| seen.len() == 8));
    assert_eq!(violation(&check(&system).swarm(searches(8))), ("all arrive", 8));

    let fragile = Toy::new().on_message(|it, _, number| {
        it.keep_once(number);
        assert!(it.state.len() < 7);
    });
    assert_eq!(violation(&check(&eight_messages(fragile)).swarm(searches(8))), (NO_PANIC, 7));
}

#[test]
fn a_counterexample_of_a_symmetric_system_is_a_run_of_it() {
    let system = System::new([(); 3].map(|()| Toy::counting_to(4))).interchangeable(0..3);
    let system = system.always("below 10").processes(|all| all.states().map(|(_, it)| it.len()).sum::<usize>() < 10);
    assert_eq!(violation(&check(&system).swarm(searches(8))), ("below 10", 10));
}

#[test]
fn only_the_selected_properties_end_a_swarm() {
    let system = eight_messages(Toy::keeping());
    let below = |most| move |_, it: &Process<Toy>| it.state().is_none_or(|seen| seen.len() < most);
    let system = system.always("below 2").each_process(below(2)).always("below 6").each_process(below(6));
    assert_eq!(violation(&check(&system).only(["below 6"]).swarm(searches(8))), ("below 6", 6));
}

#[test]
fn limits_end_a_swarm() {
    let system = eight_messages(Toy::keeping());
    assert_eq!(check(&system).max_states(1_000).swarm(searches(u64::MAX)).limit, Some(Limit::States));
    let interrupted = Options { interrupt: Some(Arc::new(AtomicBool::new(true))), ..Options::default() };
    assert_eq!(check(&system).options(interrupted).swarm(searches(u64::MAX)).limit, Some(Limit::Interrupt));
    assert_eq!(check(&system).max_steps(3).swarm(searches(4)).walked.unwrap().longest, 3);
}

#[test]
fn a_constraint_that_excludes_the_initial_state_is_refused() {
    let system = eight_messages(Toy::keeping()).explore_while("never").processes(|_| false);
    assert!(check(&system).try_swarm(searches(u64::MAX)).unwrap_err().why.contains("excludes the initial state"));
}

/// Sends five numbers to its neighbor in a ring of four, and counts those that it receives.
struct Neighbor;

impl Actor for Neighbor {
    type Msg = u8;
    type State = u8;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        (0..5).for_each(|number| out.send(Id::from((usize::from(id) + 1) % 4), number));
        0
    }

    fn on_msg(&self, _: Id, count: &mut Cow<'_, u8>, _: Id, _: u8, _: &mut Out<Self>) {
        *count.to_mut() += 1;
    }
}

#[test]
fn a_swarm_searches_an_actor_model() {
    let model = ActorModel::new((), ())
        .actors([Neighbor, Neighbor, Neighbor, Neighbor])
        .init_network(actor::Network::new_unordered_nonduplicating([]))
        .property(Expectation::Always, "one waits", |_, state| state.actor_states.iter().any(|count| **count < 5));
    assert_eq!(violation(&check(&model).swarm(searches(8))), ("one waits", 20));
}

#[test]
fn a_model_without_actors_is_refused_with_advice() {
    let system = eight_messages(Toy::keeping());
    assert!(check_model(&system).try_swarm(searches(1)).unwrap_err().why.ends_with("use `walk`"));
}
