//! With more than 24 renamings, a symmetry is validated on whole orbits up to a budget, and on a sample beyond it.

use synod::check::{Report, check};
use synod::system::{Network, System};
use synod_tests::Toy;

/// Returns interchangeable processes that each take two steps, and a property on their numbers of steps.
fn never(count: usize, is_bad: impl Fn(&[usize]) -> bool + Send + Sync + 'static) -> System<Toy> {
    let process = |_| Toy::with_timers([(1, 1..1), (2, 1..1)]).on_timeout(|it, _| it.state.push(1));
    System::new((0..count).map(process))
        .interchangeable(0..count)
        .always("good")
        .processes(move |all| !is_bad(&all.states().map(|(_, steps)| steps.len()).collect::<Vec<_>>()))
}

#[test]
fn a_property_that_names_one_process_in_one_state_is_refused() {
    for count in 5..=8 {
        for named in 0..count {
            let system = never(count, move |steps| steps[named] == 1 && steps.iter().sum::<usize>() == 1);
            let refused = check(&system).threads(1).try_run().map(|report| report.verdict).unwrap_err();
            assert!(refused.why.contains("\"good\" gives different results"), "{refused}");
        }
    }
}

/// Returns interchangeable processes that each take one step, so that there are `2^count` states.
fn one_step_each(count: usize) -> System<Toy> {
    System::new((0..count).map(|_| Toy::with_timers([(1, 1..1)]))).interchangeable(0..count)
}

#[track_caller]
fn assert_refused(system: &System<Toy>, cause: &str) {
    for threads in [1, 3] {
        let refused = check(system).threads(threads).try_run().map(|report| report.verdict).unwrap_err();
        assert!(refused.why.contains(cause), "{refused}");
    }
}

#[test]
fn a_property_that_is_false_in_one_state_of_an_orbit_is_refused() {
    for count in [5, 6] {
        // The first and the last state are orbits of their own.
        for bad in 1..(1 << count) - 1 {
            let system = one_step_each(count).always("good").processes(move |all| {
                all.states().map(|(id, steps)| steps.len() << usize::from(id)).sum::<usize>() != bad
            });
            assert_refused(&system, "\"good\" gives different results");
        }
    }
}

#[test]
fn each_group_is_permuted_by_itself() {
    let system = System::new((0..8).map(|_| Toy::with_timers([(1, 1..1)]))).interchangeable(0..4).interchangeable(4..8);
    for bad in (0..256_usize).filter(|bad| (bad >> 4).count_ones() == 2 && (bad & 15).count_ones() == 1) {
        let system = system
            .clone()
            .always("good")
            .processes(move |all| all.states().map(|(id, steps)| steps.len() << usize::from(id)).sum::<usize>() != bad);
        assert_refused(&system, "\"good\" gives different results");
    }
}

#[test]
fn a_partition_that_distinguishes_processes_is_refused() {
    for other in 1..6 {
        let greeter = |id| Toy::sending((0..6).filter(|to| id == 6 && *to < 6).map(|to| (to, 1)));
        let process = |id| greeter(id).on_message(|it, _, message| it.keep_once(message));
        let system = System::new((0..7).map(process)).network(Network::unordered().partition([6], [0, other]));
        assert_refused(&system.interchangeable(0..6), "not interchangeable");
    }
}

#[test]
fn the_symmetry_is_an_assumption_only_beyond_the_budget() {
    let is_assumed = |report: Report| report.assumptions.iter().any(|line| line.contains("validated on a sample"));
    for threads in [1, 3] {
        for (count, exceeds_budget) in [(4, false), (5, false), (12, false), (17, true)] {
            assert_eq!(is_assumed(check(&one_step_each(count)).threads(threads).verified()), exceeds_budget);
        }
        assert!(!is_assumed(check(&one_step_each(17)).threads(threads).max_steps(2).run()));
        assert!(is_assumed(check(&one_step_each(12)).threads(threads).max_states(3).run()));
    }
}

#[test]
fn a_run_whose_renaming_alone_violates_a_property_is_refused() {
    // With this many processes, the states within three steps exceed the budget.
    const COUNT: usize = 30;
    let mut refused_runs = 0;
    // Which state represents an orbit depends on a digest of its values, so try several.
    for last in 3..10 {
        let process = |_| Toy::with_timers([1, 2, last].map(|timer| (timer, 1..1)));
        // Rotations preserve distances in a ring, so only a random renaming exposes this property.
        let system = System::new((0..COUNT).map(process)).always("good").processes(move |all| {
            let states = Vec::from_iter(all.states().map(|(_, fired)| fired.as_slice()));
            let position = |timer| states.iter().position(|fired| *fired == [timer]);
            position(1).zip(position(last)).is_none_or(|(one, other)| other == (one + 1) % COUNT)
        });
        let refused = check(&system.interchangeable(0..COUNT)).threads(1).try_run().unwrap_err();
        assert!(refused.why.contains("\"good\" gives different results"), "{refused}");
        refused_runs += usize::from(refused.shown.contains("after this run"));
    }
    assert!(refused_runs > 0);
}
