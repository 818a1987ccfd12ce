//! Vacuous properties.

use synod::check::{Undecided, Vacuity, Verdict, Walks, check};
use synod::system::System;
use synod_tests::{Toy, is_in};

/// A process whose timer fires forever. Its state is the number of firings modulo 5, as a list of that length.
fn cycling() -> System<Toy> {
    System::new([Toy::periodic(|it| {
        *it.state = vec![1; (it.state.len() + 1) % 5];
    })])
}

fn constrained() -> System<Toy> {
    cycling().explore_while("short").processes(|p| p.states().all(|(_, it)| it.len() < 3))
}

fn vacuous(system: fn() -> System<Toy>) -> [(System<Toy>, Vacuity); 3] {
    let never = || is_in(0, [9]);
    [
        (system().always("claim").given(never()).that(never()), Vacuity::Premise),
        (system().leads_to("claim", never(), never()), Vacuity::Premise),
        (system().finally("claim").that(never()), Vacuity::Quiescence),
    ]
}

#[test]
fn every_kind_fails_with_its_reason() {
    for (system, vacuity) in vacuous(cycling).into_iter().chain(vacuous(constrained)) {
        let report = check(&system).run();
        assert_eq!((report.verdict, report.property("claim").vacuity()), (Verdict::Violated, Some(vacuity)));
        assert!(report.to_string().contains(" claim: vacuous, because "), "{report}");
    }
}

#[test]
fn an_incomplete_search_reports_no_vacuity() {
    for (system, _) in vacuous(cycling) {
        let stopped = system.clone().always("short").processes(|p| p.states().all(|(_, it)| it.len() < 2));
        let walks = Walks { seed: 1, count: 10, steps: 20 };
        for report in [check(&system).max_steps(2).run(), check(&system).walk(walks), check(&stopped).run()] {
            let property = report.property("claim");
            assert_eq!((property.verdict, property.vacuity()), (Verdict::Incomplete, None), "{report}");
        }
    }
}

#[test]
fn liveness_is_not_verified_for_lack_of_fair_runs() {
    // Every fair run leaves the state constraint.
    let never = || is_in(0, [9]);
    let systems = [
        constrained().eventually("claim").that(never()),
        constrained().eventually_always("claim").that(never()),
        constrained().leads_to("claim", is_in(0, []), never()),
        constrained().always_possibly("claim").that(never()),
        constrained().with_probability("claim", (1, 2)).that(never()),
    ];
    for system in systems {
        let report = check(&system).run();
        assert_eq!((report.verdict, report.property("claim").undecided), (Verdict::Incomplete, Some(Undecided::Cut)));
    }
}
