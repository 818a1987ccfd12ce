//! Normal forms renumber values that matter only relative to each other, so that unbounded runs become cycles.

use stateright::Model;
use std::collections::{BTreeSet, HashSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use synod::check::{Verdict, check};
use synod::system::{Envelope, Life, Limit, Network, Parts, Process, Processes, System};
use synod_tests::Toy;

/// Two processes take turns forever: each advances by one or two and sends its count, and the other catches up. Each
/// also counts its laps modulo three.
///
/// The counters are numbers of 8 bits that wrap, so without a normal form the system is large and finite.
fn race() -> System<Toy> {
    let runner = || {
        Toy::new()
            .on_start(|it, _| {
                it.state.extend([0, 0]);
                if it.me == 0 {
                    [1, 2].into_iter().for_each(|timer| it.arm(timer, 1..1));
                }
            })
            .on_timeout(|it, step| {
                it.out.cancel_timer(3 - step);
                it.state[0] = it.state[0].wrapping_add(step);
                it.state[1] = (it.state[1] + 1) % 3;
                let (other, count) = (1 - it.me, it.state[0]);
                it.send(other, count);
            })
            .on_message(|it, _, count| {
                if is_ahead(count, it.state[0]) {
                    it.state[0] = count;
                }
                [1, 2].into_iter().for_each(|timer| it.arm(timer, 1..1));
            })
    };
    System::new([runner(), runner()])
}

/// Returns `true` if `one` is at or ahead of `other` modulo 256. The counts are never far apart.
fn is_ahead(one: u8, other: u8) -> bool {
    one.wrapping_sub(other) < 128
}

/// The counter of a process.
fn counter(process: &mut Process<Toy>) -> &mut u8 {
    match &mut process.life {
        Life::Up(state) => &mut state[0],
        _ => panic!("nobody dies here"),
    }
}

/// Subtracts the lowest process counter from all counters in processes and messages.
fn by_rank(parts: &mut Parts<Toy, ()>) {
    let [one, other] = [0, 1].map(|id| *counter(&mut parts.processes[id]));
    let least = if is_ahead(one, other) { other } else { one };
    let counters = parts.processes.iter_mut().map(counter);
    for count in counters.chain(parts.messages.iter_mut().map(|envelope| &mut envelope.message)) {
        *count = count.wrapping_sub(least);
    }
}

/// Explores all states without reduction, and returns the number of their normal forms.
fn forms_of_all_states(system: &System<Toy>) -> usize {
    let (mut seen, mut open) = (HashSet::new(), system.init_states());
    let mut forms = BTreeSet::new();
    while let Some(state) = open.pop() {
        if !seen.insert(state.clone()) {
            continue;
        }
        let mut parts = system.view(&state, |view| Parts {
            processes: view.processes.iter().map(|(_, process)| process.clone()).collect(),
            messages: view.messages.iter().cloned().collect(),
            history: (),
        });
        by_rank(&mut parts);
        parts.messages.sort();
        forms.insert((parts.processes, parts.messages));
        let mut steps = Vec::new();
        system.actions(&state, &mut steps);
        open.extend(steps.into_iter().filter_map(|step| system.next_state(&state, step)));
    }
    forms.len()
}

#[test]
fn ever_growing_counters_reduce_to_their_normal_forms() {
    let system = race().sometimes("one is ahead").processes(|p| {
        let counts: BTreeSet<u8> = p.states().map(|(_, state)| state[0]).collect();
        counts.len() == 2
    });
    let plain = check(&system).verified();
    let forms = forms_of_all_states(&system) as u64;
    assert!(plain.unique > 100 * forms, "{forms} of {}", plain.unique);
    let system = system.normalize("by rank", by_rank);
    for threads in [1, 2, 4] {
        let report = check(&system).threads(threads).unique_states(forms).verified();
        assert!(report.assumptions.contains(&"states are compared in their normal form: by rank".to_string()));
        assert_eq!((report.interchangeable, report.orbits), (0, None));
    }
}

#[test]
fn a_counterexample_is_a_run_of_concrete_states() {
    let last_lap = |p: Processes<'_, Toy>| p.states().all(|(_, state)| state[1] == 2);
    let level = |p: Processes<'_, Toy>| p.get(0.into()).state().unwrap()[0] == p.get(1.into()).state().unwrap()[0];
    let name = "never level in the last lap";
    let system = race().always(name).processes(move |p| !(last_lap(p) && level(p)));
    let plain = check(&system).trace(name).run();
    let plain = plain.property(name);
    let steps = plain.steps.expect("it is violated");
    // Each advances by one twice, and each count is delivered. The final counters are equal, and not in normal form.
    assert_eq!(steps, 8);
    assert!(plain.trace.as_ref().unwrap().state.contains("p0 up      [4, 2]"), "{plain:?}");
    for threads in [1, 3] {
        let report = check(&system.clone().normalize("by rank", by_rank)).threads(threads).violates(name, steps);
        assert_eq!(report.property(name).trace, plain.trace);
    }
}

#[test]
fn normalized_messages_keep_the_semantics_of_their_network() {
    // Three messages that differ only in an unread payload. After the first arrives, the others are ignored.
    let deaf = || Toy::new().on_message(|it, _, _| it.keep_once(7));
    let told = || System::new([Toy::sending([(1, 3), (1, 1), (1, 2)]), deaf()]);
    let unread = |system: System<Toy>| {
        system.normalize("unread", |parts| {
            parts.messages.iter_mut().for_each(|Envelope { message, .. }| *message = 0);
        })
    };
    for (network, plain, forms) in [
        // Any subset of the messages is in flight; in the normal form, any number of them.
        (Network::unordered(), 8, 4),
        // Nothing is consumed.
        (Network::unordered().duplication(Limit::Unlimited), 2, 2),
        // All are consumed, one after the other.
        (Network::fifo(), 4, 4),
    ] {
        let system = told().network(network).without_reduction();
        assert_eq!((check(&system).run().unique, check(&unread(system)).run().unique), (plain, forms));
    }
}

#[test]
fn a_lasso_is_a_run_that_goes_on_for_ever() {
    let system = race().eventually("they rest").everything(|view| {
        view.messages.count() == 0 && view.processes.iter().all(|(_, process)| process.timers.is_empty())
    });
    assert_eq!(check(&system).run().verdict, Verdict::Violated);
    for threads in [1, 3] {
        let report = check(&system.clone().normalize("by rank", by_rank)).threads(threads).run();
        let rest = report.property("they rest");
        assert_eq!(rest.verdict, Verdict::Violated, "{report}");
        // Six increments by one, each delivered. Then both are in the first lap again, with higher counts.
        let trace = rest.trace.as_ref().expect("it is violated first");
        assert_eq!((trace.steps.len(), trace.loop_start), (12, Some(1)));
        assert!(trace.state.contains("p1 up      [6, 0]"), "{trace}");
    }
}

#[test]
fn liveness_that_is_independent_of_message_fairness_is_verified() {
    let counted = |p: Processes<'_, Toy>| p.get(1.into()).state().is_some_and(|state| state[1] > 0);
    let system = race().eventually("both count").processes(counted);
    check(&system).verified();
    check(&system.normalize("by rank", by_rank)).verified();
    // `always_possibly` needs no fairness.
    let level = |p: Processes<'_, Toy>| p.states().all(|(_, state)| state[1] == 0);
    let system = race().always_possibly("the first lap again").processes(level);
    check(&system).verified();
    check(&system.normalize("by rank", by_rank)).verified();
}

#[test]
fn a_normalized_lasso_that_starves_a_message_is_no_counterexample() {
    // Two messages are answered, and each answer triggers another message. The normal form merges the two, so
    // delivering only one of them forever looks fair, although it is not. Fair runs without two simultaneous answers
    // exist, but the first lasso found is not one of them.
    let asking = Toy::sending([(1, 1), (1, 2)]).on_message(|it, _, _| it.send(1, 1));
    let answering = Toy::new().on_message(|it, _, _| it.send(0, 9));
    let system = System::new([asking, answering])
        .eventually("two answers")
        .messages(|messages| messages.iter().filter(|envelope| envelope.message == 9).count() == 2);
    assert_eq!(check(&system).run().verdict, Verdict::Violated);
    let unread = system.normalize("unread", |parts| {
        let questions = parts.messages.iter_mut().filter(|envelope| envelope.message == 2);
        questions.for_each(|envelope| envelope.message = 1);
    });
    let report = check(&unread).run();
    assert_eq!(report.verdict, Verdict::Incomplete, "{report}");
}

/// Asserts that the check refuses the normal form with a message that contains `words`.
#[track_caller]
fn refused(system: System<Toy>, words: &str) {
    for threads in [1, 3] {
        let run = || check(&system).threads(threads).run();
        let payload = catch_unwind(AssertUnwindSafe(run)).expect_err("the check found nothing wrong");
        let message = payload.downcast::<String>().expect("a message");
        assert!(message.contains(words), "{words} is not in: {message}");
        assert!(message.contains("the normal form \"wrong\" is wrong") && message.contains("p0 up"), "{message}");
    }
}

#[test]
fn a_normal_form_that_drops_relevant_state_is_refused() {
    // A process's count determines the effect of the next message.
    let forgets = race().normalize("wrong", |parts| parts.processes.iter_mut().for_each(|p| *counter(p) = 0));
    refused(forgets, "the successors differ");
    refused(race().normalize("wrong", |parts| parts.messages.clear()), "the successors differ");
    let stops = race().normalize("wrong", |parts| parts.processes[0].timers.clear());
    refused(stops, "the successors differ");
}

#[test]
fn a_normal_form_that_is_not_idempotent_is_refused() {
    let restless = |parts: &mut Parts<Toy, ()>| {
        let count = counter(&mut parts.processes[0]);
        *count = count.wrapping_add(1);
    };
    refused(race().normalize("wrong", restless), "normalizing again gives a different state");
}

#[test]
fn a_property_that_reads_normalized_values_is_refused() {
    let sees = race().sometimes("a 1").processes(|p| p.states().all(|(_, state)| state[0] == 1));
    refused(sees.normalize("wrong", by_rank), "\"a 1\" gives different results");
}

#[test]
fn a_normal_form_that_drops_a_process_is_refused() {
    let system = race().normalize("wrong", |parts| parts.processes.truncate(1));
    let payload = catch_unwind(AssertUnwindSafe(|| check(&system).threads(1).run())).expect_err("it is not noticed");
    let message = payload.downcast::<String>().expect("a message");
    assert!(message.contains("the normal form \"wrong\" has 1 processes instead of 2"), "{message}");
}
