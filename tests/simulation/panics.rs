//! A panic in a simulation is a violation. The failure and its shrunk run report it, and nothing else is printed.

use std::process::Command;
use synod::runtime::simulation::{Conditions, Simulation};
use synod::system::{NO_PANIC, Script, System};
use synod_tests::Toy;

/// Searches a system that panics. Returns the failure message, and the length and final state of the shrunk run.
fn found(system: System<Toy>) -> (String, usize, String) {
    let simulation = Simulation::new(system.clone()).expect("it can be simulated").conditions(Conditions::calm());
    let failure = simulation.search(1, 100).expect_err("it panics");
    assert_eq!(failure.property, NO_PANIC);
    let trace = failure.shrink().trace.expect("the system allows the run");

    let by_default = Simulation::new(system).expect("it can be simulated").search(1, 100).expect_err("it panics");
    assert_eq!((by_default.property, &by_default.run.panic), (NO_PANIC, &failure.run.panic));
    assert_eq!(by_default.shrink().trace.as_ref(), Some(&trace));
    (failure.to_string(), trace.steps.len(), trace.state)
}

/// One process that records its requests.
fn asked() -> System<Toy> {
    let keeping = Toy::new().on_request(|it, request| it.state.push(request));
    System::new([keeping]).script(0, Script::at_any_time([1, 2, 3]))
}

#[test]
fn a_panic_is_told_with_its_place() {
    let line = line!() + 1;
    let handler = System::new([Toy::new().on_request(|_, request| panic!("not {request}"))]);
    let here = |line: u32, message: &str| (format!("at {}:{line}:", file!()), format!(": {message}"));
    let (place, message) = here(line, "not 1");
    let (failure, steps, state) = found(handler.script(0, Script::at_any_time([1])));
    assert!(failure.contains(&place) && failure.ends_with(&message), "{failure}");
    assert!(steps == 1 && state.contains(&place), "{steps}: {state}");

    let line = line!() + 1;
    let property = asked().always("few").processes(|p| p.states().all(|(_, kept)| kept.len() < 2 || panic!("two")));
    let (place, message) = here(line, "two");
    let (failure, steps, state) = found(property);
    assert!(failure.contains(&place) && failure.ends_with(&message), "{failure}");
    assert!(steps == 2 && state.contains(&place), "{steps}: {state}");

    let initial = asked().always("none").history(|()| panic!("at once"));
    let (failure, steps, state) = found(initial);
    assert!(failure.ends_with(": at once") && steps == 0 && state.contains("at once"), "{failure}, {steps}: {state}");
}

/// Runs the test above in a child process and checks its standard error.
#[test]
fn nothing_else_is_printed() {
    let program = std::env::current_exe().expect("this program");
    let test = "simulation::panics::a_panic_is_told_with_its_place";
    let output = Command::new(program).args(["--exact", test, "--nocapture"]).output().expect("it runs");
    assert!(String::from_utf8_lossy(&output.stdout).contains("1 passed"), "{output:?}");
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
}
