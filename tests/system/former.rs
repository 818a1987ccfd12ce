//! Former names of properties.

use synod::check::check;
use synod::system::System;
use synod_tests::Toy;

fn ticking() -> System<Toy> {
    System::new([Toy::with_timers([(1, 1..1)]).on_timeout(|it, timer| it.state.push(timer))])
}

fn failing(system: System<Toy>, name: &'static str) -> System<Toy> {
    system.always(name).processes(|all| all.states().all(|(_, fired)| fired.is_empty()))
}

#[test]
fn a_former_name_refers_to_the_renamed_property() {
    let system = failing(ticking(), "termination");
    let report = check(&system).violates("operations end", 1);
    assert_eq!(report.property("operations end").name, "termination");
    assert!(system.without_property("operations end").properties().is_empty());
}

#[test]
fn a_property_that_has_the_former_name_takes_precedence() {
    let system = failing(failing(ticking(), "termination"), "operations end");
    assert_eq!(check(&system).run().property("operations end").name, "operations end");
    assert_eq!(system.without_property("operations end").properties()[0].name, "termination");
}
