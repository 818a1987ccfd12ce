//! Properties of each process, message or pair give the results of the equivalent loops, with fewer evaluations.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use synod::check::{Verdict, check};
use synod::stateright::actor::Id;
use synod::system::{EnvelopeOf, NO_PANIC, Observation, Process, PropertyBuilder, System, history};
use synod_tests::Toy;

type Ring = System<Toy, u8>;

/// Three processes each send a 1 and a 2 to the next, and record what they receive. The history counts the deliveries.
fn ring() -> Ring {
    let process = |id: usize| {
        Toy::sending([1, 2].map(|message| ((id + 1) % 3, message))).on_message(|it, _, message| {
            it.state.push(message);
            it.indicate(message);
        })
    };
    System::new([0, 1, 2].map(process))
        .observing(0, |count, seen| *count += u8::from(matches!(seen, Observation::Indication { .. })))
}

/// Every state of a process in the ring, and last an unreachable one. `None` is a crashed process.
const STATES: [Option<&[u8]>; 7] = [None, Some(&[]), Some(&[1]), Some(&[2]), Some(&[1, 2]), Some(&[2, 1]), Some(&[3])];

fn is_in(process: &Process<Toy>, state: Option<&[u8]>) -> bool {
    process.state().map(Vec::as_slice) == state
}

/// Compares two forms of a condition in several kinds of property. Returns whether it is an invariant.
fn compare(
    conjunction: impl Fn(PropertyBuilder<Toy, u8>) -> Ring,
    with_loop: impl Fn(PropertyBuilder<Toy, u8>) -> Ring,
) -> bool {
    let kinds: [fn(Ring) -> PropertyBuilder<Toy, u8>; 4] = [
        |system| system.always("p"),
        |system| system.always("p").given(history(|count| *count == 4)),
        |system| system.finally("p"),
        |system| system.eventually_always("p"),
    ];
    let result = |system: Ring, threads| {
        let report = check(&system).threads(threads).run();
        (report.property("p").verdict, report.property("p").steps)
    };
    let verdicts = kinds.map(|kind| {
        let expected = result(with_loop(kind(ring().crash_stop(1))), 1);
        for threads in [1, 2] {
            assert_eq!(result(conjunction(kind(ring().crash_stop(1))), threads), expected);
        }
        expected.0
    });
    verdicts[0] == Verdict::Verified
}

#[test]
fn each_state_of_each_process_is_tested() {
    for (target, state) in (0..3).flat_map(|id| STATES.map(|state| (Id::from(id), state))) {
        let test = move |id, process: &Process<Toy>| id != target || !is_in(process, state);
        let holds = compare(
            |property| property.each_process(test),
            |property| property.processes(move |all| all.iter().all(|(id, process)| test(id, process))),
        );
        assert_eq!(holds, state == Some(&[3]));
    }
}

#[test]
fn each_process_is_tested_with_each_history() {
    for (target, deliveries) in (0..3).flat_map(|id| (0..=6).map(move |count| (Id::from(id), count))) {
        let test = move |id, process: &Process<Toy>, count: &u8| {
            id != target || *count != deliveries || !is_in(process, Some(&[2]))
        };
        let holds = compare(
            |property| property.each_process_with_history(test),
            |property| property.everything(move |view| view.processes.iter().all(|(id, p)| test(id, p, view.history))),
        );
        // The target has had one delivery, and the others up to four.
        assert_eq!(holds, !(1..=5).contains(&deliveries));
    }
}

#[test]
fn each_ordered_pair_of_processes_is_tested() {
    let parts = || (0..3).flat_map(|id| STATES.map(|state| (Id::from(id), state)));
    for (one, other) in parts().flat_map(|one| parts().map(move |other| (one, other))).step_by(5) {
        let is = |(id, process): (Id, &Process<Toy>), (target, state)| id == target && is_in(process, state);
        let test =
            move |first: (Id, &Process<Toy>), second: (Id, &Process<Toy>)| !(is(first, one) && is(second, other));
        let holds = compare(
            |property| property.each_pair(test),
            |property| property.processes(move |all| all.iter().all(|a| all.iter().all(|b| test(a, b)))),
        );
        let is_unreachable = [one.1, other.1].contains(&Some(&[3]));
        let exclude_each_other = if one.0 == other.0 { one.1 != other.1 } else { one.1.or(other.1).is_none() };
        assert_eq!(holds, is_unreachable || exclude_each_other);
    }
}

#[test]
fn properties_that_share_a_cache_have_their_own_verdicts() {
    for violated in [0, 1, 31, 32, 63, 64, 69] {
        let name = |index: usize| &*format!("p{index}").leak();
        let system = (0..70).fold(ring(), |system, index| {
            system.always(name(index)).each_process(move |_, process| index != violated || !is_in(process, Some(&[2])))
        });
        check(&system).violates(name(violated), 1);
    }
}

#[test]
fn an_implication_from_another_system_is_not_cached_as_a_conjunction() {
    let given = ring().always("p").given(history(|count| *count == 4));
    let original = given.each_process(|_, process| !is_in(process, Some(&[2])));
    check(&ring().always("p").that(original.properties()[0].predicate.clone())).violates("p", 4);
}

#[test]
fn each_message_is_tested_with_each_state_of_its_sender() {
    for (target, state) in (0..3).flat_map(|id| STATES.map(|state| (Id::from(id), state))) {
        let test = move |sent: &EnvelopeOf<Toy>, sender: &Process<Toy>| {
            (sent.from, sent.message) != (target, 2) || !is_in(sender, state)
        };
        let holds = compare(
            |property| property.each_message(test),
            |property| {
                property.everything(move |view| view.messages.iter().all(|m| test(m, view.processes.get(m.from))))
            },
        );
        assert_eq!(holds, state == Some(&[3]));
    }
}

#[test]
fn each_pair_of_parts_is_compared() {
    #[derive(Clone, Copy, PartialEq)]
    enum Part {
        State(Id, Option<&'static [u8]>),
        Message(Id, u8),
    }
    // Each process forwards a token once, so some messages are in flight together and others are not.
    let relays = || {
        let relay = |id: usize| {
            Toy::sending([((id + 1) % 3, 1)]).on_message(move |it, _, message| {
                it.state.push(message);
                if message == 1 {
                    it.send((id + 1) % 3, 2);
                }
            })
        };
        System::new([0, 1, 2].map(relay)).crash_stop(1).always("p")
    };
    let ids = || (0..3).map(Id::from);
    let states = ids().flat_map(|id| STATES.map(|state| Part::State(id, state)));
    let parts = Vec::from_iter(states.chain(ids().flat_map(|id| [1, 2].map(|message| Part::Message(id, message)))));
    let is_state =
        |part, id, process: &_| matches!(part, Part::State(own, state) if own == id && is_in(process, state));
    let is_message = |part, sent: &EnvelopeOf<Toy>| part == Part::Message(sent.from, sent.message);
    let mut verdicts = Vec::new();
    for pair in (0..parts.len()).flat_map(|one| (0..one).map(move |other| [one, other])) {
        let pair = pair.map(|index| parts[index]);
        let cached = relays().one_value_per_key(
            move |id, process| Some(((), pair.iter().position(|part| is_state(*part, id, process))?)),
            move |sent| Some(((), pair.iter().position(|part| is_message(*part, sent))?)),
        );
        let plain = relays().everything(move |view| {
            !pair.into_iter().all(|part| {
                view.processes.iter().any(|(id, process)| is_state(part, id, process))
                    || view.messages.iter().any(|sent| is_message(part, sent))
            })
        });
        let [cached, plain] = [cached, plain].map(|system| check(&system).threads(1).run());
        assert_eq!(cached.property("p").steps, plain.property("p").steps);
        assert_eq!(cached.property("p").verdict, plain.property("p").verdict);
        verdicts.push(plain.property("p").verdict);
    }
    assert!(verdicts.contains(&Verdict::Verified) && verdicts.contains(&Verdict::Violated));
}

#[test]
fn equal_values_and_distinct_keys_do_not_conflict() {
    let system = ring().always("p").one_value_per_key(|id, _| Some((id, id)), |sent| Some((sent.from, sent.from)));
    check(&system).verified();
}

#[test]
fn an_excluded_state_is_evaluated_once() {
    let calls = Arc::new(AtomicUsize::new(0));
    let counter = calls.clone();
    let system = ring().explore_while("one delivery").history(|count| *count < 2).always("p").everything(move |view| {
        counter.fetch_add(usize::from(*view.history == 2), Relaxed);
        true
    });
    check(&system).threads(1).run();
    // 30 steps lead to 18 states: 3 * 2 with both deliveries at one process, and 3 * 4 with one at each of two.
    assert_eq!(calls.load(Relaxed), 18);
}

/// Under such a constraint, a state's properties are evaluated when it is inserted.
#[test]
fn a_constraint_on_whole_states_changes_no_verdict() {
    let properties: [fn(Ring, u8) -> Ring; 4] = [
        |system, last| system.always("p").history(move |count| *count != last),
        |system, last| system.sometimes("p").history(move |count| *count == last),
        |system, last| system.always("p").given(history(move |count| *count == last)).history(|_| true),
        |system, last| system.always("p").history(move |count| *count != last || panic!("it is the last")),
    ];
    for (property, last) in properties.into_iter().flat_map(|property| (0..=5).map(move |last| (property, last))) {
        let result = |system, threads| {
            let report = check(&property(system, last)).threads(threads).run();
            (report.verdict, ["p", NO_PANIC].map(|name| (report.property(name).verdict, report.property(name).steps)))
        };
        let expected = result(ring().explore_while("four deliveries").history(|count| *count <= 4), 1);
        for threads in [1, 2] {
            let system = ring().explore_while("four deliveries").everything(|view| *view.history <= 4);
            assert_eq!(result(system, threads), expected);
        }
    }
}

#[test]
fn only_a_state_with_a_new_conjunct_is_evaluated() {
    let calls = Arc::new(AtomicUsize::new(0));
    let counter = calls.clone();
    let system = ring().always("p").each_process(move |_, _| {
        counter.fetch_add(1, Relaxed);
        true
    });
    check(&system).threads(1).unique_states(5 * 5 * 5).verified();
    // Three calls in the initial state, and in the first state with each of a process's four other states.
    assert_eq!(calls.load(Relaxed), 3 * (1 + 3 * 4));
}

#[test]
fn a_panic_in_a_conjunct_is_reported() {
    let system = ring().always("p").each_message(|_, sender| !is_in(sender, Some(&[2, 1])) || panic!("reordered"));
    check(&system).violates(NO_PANIC, 2);
}
