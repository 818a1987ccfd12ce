//! Filters apply in every driver, and are reported.

use stateright::{Checker, Model};
use synod::check::check;
use synod::runtime::simulation::{Conditions, Simulation};
use synod::system::{AnySystem, Script, System};
use synod_tests::Toy;

#[test]
fn filtered_messages_and_timers_never_occur() {
    let plain = System::new([Toy::sending([(1, 1), (1, 2)]), Toy::keeping(), Toy::with_timers([(1, 1..1), (2, 1..1)])])
        .always("no 2")
        .processes(|all| all.states().all(|(_, seen)| !seen.contains(&2)));
    let half =
        plain.clone().filter_messages("message 2 is lost", |from, to, message| (from, to, *message) != (0, 1, 2));
    check(&half).violates("no 2", 1);

    let system = half.filter_timers("timer 2 never fires", |id, timer| (id, *timer) != (2, 2));
    // Message 1 and timer 1 are each pending or done.
    let report = check(&system).unique_states(4).verified().to_string();
    assert!(report.contains("restriction: message 2 is lost; restriction: timer 2 never fires"), "{report}");
    assert_eq!(system.clone().checker().spawn_bfs().join().unique_state_count(), 4);
    Simulation::new(system.clone()).unwrap().search(1, 200).unwrap();
    Simulation::new(system.clone()).unwrap().conditions(Conditions::default()).search(1, 200).unwrap();
    assert!(AnySystem::from(system).is_restricted() && !AnySystem::from(plain).is_restricted());
}

/// Process 1 is asked for 2, and is sent 1.
fn asked_or_told() -> System<Toy> {
    System::new([Toy::sending([(1, 1)]), Toy::keeping()]).script(1, Script::at_any_time([2]))
}

#[test]
fn a_request_waits_for_its_guard() {
    let plain = asked_or_told()
        .always("told first")
        .each_process(|_, it| it.asked == 0 || it.state().is_some_and(|seen| seen.contains(&1)))
        .finally("asked")
        .processes(|all| all.get(1.into()).asked == 1);
    check(&plain).violates("told first", 1);

    let system =
        plain.filter_requests("only after 1", |id, seen, request| (id, *request) == (1, 2) && seen.contains(&1));
    let report = check(&system).unique_states(3).verified().to_string();
    assert!(report.contains("restriction: only after 1"), "{report}");
    assert_eq!(system.clone().checker().spawn_bfs().join().unique_state_count(), 3);
    Simulation::new(system.clone()).unwrap().search(1, 200).unwrap();
    Simulation::new(system.clone()).unwrap().conditions(Conditions::default()).search(1, 200).unwrap();
    AnySystem::from(system).simulation().unwrap().search(1, 200).unwrap();
}

#[test]
fn a_guard_that_panics_is_refused() {
    let system = asked_or_told().filter_requests("broken", |_, _, _| panic!("no guard"));
    let why = check(&system).try_run().unwrap_err().why;
    assert!(why.starts_with("a filter of requests panicked") && why.ends_with("no guard"), "{why}");
}

#[test]
fn a_guard_that_distinguishes_interchangeable_processes_is_refused() {
    let idle = System::new([Toy::keeping(), Toy::keeping()]);
    let system = (0..2).fold(idle, |system, id| system.script(id, Script::at_any_time([2]))).interchangeable(0..2);
    check(&system.clone().filter_requests("all", |_, _, _| true)).unique_states(3).verified();
    let why = check(&system.filter_requests("only at 0", |id, _, _| id == 0)).try_run().unwrap_err().why;
    assert!(why.contains("not interchangeable"), "{why}");
}
