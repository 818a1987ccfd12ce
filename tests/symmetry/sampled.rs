//! With more than 24 renamings, a symmetry is validated on a sample of them.

use synod::check::check;
use synod::system::System;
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

#[test]
fn a_run_whose_renaming_alone_violates_a_property_is_refused() {
    let mut refused_runs = 0;
    for count in 5..=8 {
        for allowed in 1..count {
            // Rotations preserve distances in a ring, so only a random renaming exposes this property.
            let is_bad = move |steps: &[usize]| {
                let ahead = steps.iter().position(|taken| *taken == 2).filter(|_| steps.iter().sum::<usize>() == 3);
                ahead.is_some_and(|ahead| steps[(ahead + allowed) % count] == 0)
            };
            match check(&never(count, is_bad)).threads(1).try_run() {
                Ok(report) => {
                    let Some(violation) = report.first_violation() else { continue };
                    let run = &violation.trace.as_ref().unwrap().steps;
                    let taken = |id| run.iter().filter(|step| step.process == Some(id)).count();
                    assert!(is_bad(&(0..count).map(taken).collect::<Vec<_>>()), "{report}");
                }
                Err(refused) => {
                    assert!(refused.why.contains("\"good\" gives different results"), "{refused}");
                    refused_runs += usize::from(refused.shown.contains("after this run"));
                }
            }
        }
    }
    assert!(refused_runs > 0);
}
