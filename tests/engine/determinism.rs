//! Code whose results vary, or that panics outside a handler, gets a refusal: no verdict and no panic.

use std::collections::HashSet;
use std::sync::atomic::{AtomicU8, Ordering};
use synod::check::{Refused, Verdict, check};
use synod::event::Data;
use synod::system::{Script, System};
use synod_tests::{Toy, processes};

#[track_caller]
fn refused<H: Data>(system: &System<Toy, H>, why: &str) -> Refused {
    let refused = check(system).threads(1).try_run().expect_err("it has a verdict");
    assert!(refused.why.contains(why) && refused.why.lines().count() == 1, "{refused}");
    refused
}

fn asked(toy: Toy) -> System<Toy> {
    System::new([toy]).script(0, Script::at_any_time(0..200))
}

#[test]
fn hash_set_order_in_a_single_late_step_is_detected() {
    let system = asked(Toy::new().on_request(|it, request| {
        *it.state = vec![request];
        it.state.extend(HashSet::from([1, 2]).into_iter().filter(|_| request == 150));
    }));
    // Each check misses it with a probability of 2^-32.
    for _ in 0..20 {
        let shown = refused(&system, "a handler of p0 is not deterministic").shown;
        for part in ["the request 150", "the state: [149]", "[150, 1, 2]", "[150, 2, 1]"] {
            assert!(shown.contains(part), "{shown}");
        }
    }
}

#[test]
fn a_hash_set_whose_order_does_not_matter_is_accepted() {
    let toy = Toy::new().on_request(|it, request| *it.state = vec![HashSet::from([request, 1]).into_iter().sum()]);
    assert_eq!(check(&asked(toy)).run().verdict, Verdict::Verified);
}

#[test]
fn a_counter_outside_the_state_is_detected() {
    let counter = || {
        let count = AtomicU8::new(0);
        move || count.fetch_add(1, Ordering::Relaxed)
    };
    let next = counter();
    refused(&System::new([Toy::new().on_start(move |it, _| it.state.push(next()))]), "not deterministic");
    let next = counter();
    let toy = Toy::with_timers([(1, 1..1)]).on_timeout(move |it, _| it.send(1, next()));
    assert!(refused(&System::new([toy, Toy::new()]), "not deterministic").shown.contains("the timeout 1"));
    let next = counter();
    refused(&asked(Toy::new()).observing(0, move |last, _| *last = next()), "the observer is not deterministic");
}

#[test]
fn a_constraint_that_changes_its_result_between_passes_is_refused() {
    let calls = AtomicU8::new(0);
    let system = asked(Toy::new().on_request(|it, request| it.state.push(request)))
        .explore_while("early")
        .everything(move |_| calls.fetch_add(1, Ordering::Relaxed) < 8);
    refused(
        &system.always("short").that(processes(|all| all.states().all(|(_, kept)| kept.len() < 2))),
        "cannot be repeated",
    );
}

#[test]
fn a_normal_form_that_panics_is_refused() {
    refused(&asked(Toy::new()).normalize("broken", |_| panic!("no form")), "no form");
}
