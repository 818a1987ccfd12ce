//! A false symmetry declaration gives an error, never a verdict.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use synod::check::{Walks, check};
use synod::event::Data;
use synod::rename::Rename;
use synod::system::{Faults, Network, Observation, Processes, Script, System};
use synod_tests::{Toy, Turn};

/// Declares `group` interchangeable, and asserts that the check is refused with a line that contains all `words`.
#[track_caller]
fn refused<H: Data + Rename>(system: System<Toy, H>, group: impl IntoIterator<Item = usize>, words: &[&str]) {
    let system = system.interchangeable(group);
    for threads in [1, 3] {
        let refused = check(&system).threads(threads).try_run().expect_err("the check found nothing wrong");
        assert_eq!(refused.why.lines().count(), 1, "{refused}");
        for word in words {
            assert!(refused.why.contains(word), "{word} is not in: {refused}");
        }
    }
}

#[test]
fn run_and_walk_panic_where_their_try_variants_return_an_error() {
    let hidden = || System::new((0..3).map(|_| toy(|it| tell_all(it, 3, it.me as u8)))).interchangeable(0..3);
    let walks = Walks { seed: 1, count: 20, steps: 20 };
    let refused = check(&hidden()).threads(1).try_run().expect_err("ids are hidden");
    assert!(
        refused.shown.contains("the state:\np0 up") && refused.shown.contains("only one of them has this successor"),
        "{refused}"
    );
    let of_run = catch_unwind(AssertUnwindSafe(|| check(&hidden()).threads(1).run())).expect_err("ids are hidden");
    assert_eq!(words_of(&*of_run), refused.to_string());
    assert!(check(&hidden()).try_walk(walks).is_err_and(|refused| refused.why.contains("not interchangeable")));
    assert!(catch_unwind(AssertUnwindSafe(|| check(&hidden()).walk(walks))).is_err());
}

/// Returns the message of a panic.
fn words_of(payload: &dyn Any) -> String {
    let text = payload.downcast_ref::<&str>().map(|text| text.to_string());
    text.or_else(|| payload.downcast_ref::<String>().cloned()).expect("a message")
}

/// Calls `tell` when its timer fires, and records the set of received messages.
fn toy(tell: impl Fn(&mut Turn<'_>) + Send + Sync + 'static) -> Toy {
    Toy::with_timers([(1, 1..1)]).on_timeout(move |it, _| tell(it)).on_message(|it, _, message| it.keep_once(message))
}

fn tell_all(it: &mut Turn<'_>, count: usize, message: u8) {
    let me = it.me;
    (0..count).filter(|to| *to != me).for_each(|to| it.send(to, message));
}

/// Processes that all broadcast the same message.
fn alike(count: usize) -> Vec<Toy> {
    (0..count).map(|_| toy(move |it| tell_all(it, count, 7))).collect()
}

#[test]
fn symmetric_processes_are_accepted() {
    for count in [3, 5] {
        let system = System::new(alike(count)).interchangeable(0..count);
        assert!(check(&system).run().orbits > Some(10));
    }
}

#[test]
fn ids_hidden_in_numbers_are_refused() {
    for count in [3, 5] {
        let hidden = (0..count).map(|_| toy(move |it| tell_all(it, count, it.me as u8)));
        refused(System::new(hidden), 0..count, &["not interchangeable", "the successors differ", "renaming"]);
    }
}

#[test]
fn different_actors_are_refused() {
    for count in [3, 5] {
        let mut actors = alike(count);
        actors[1] = toy(move |it| tell_all(it, count, 8));
        refused(System::new(actors), 0..count, &["the successors differ"]);
    }
    // Even if the state in which they differ has no other image.
    let system = System::new([toy(|it| it.state.push(1)), toy(|it| it.state.push(2))]);
    refused(system, 0..2, &["the successors differ", "0 → 1, 1 → 0"]);
}

#[test]
fn actors_that_favor_one_process_are_refused() {
    // Each sends only to the lowest other ID.
    for count in [3, 5] {
        let first = (0..count).map(|_| toy(|it| it.send(usize::from(it.me == 0), 7)));
        refused(System::new(first), 0..count, &["the successors differ"]);
    }
}

#[test]
fn different_scripts_are_refused() {
    let system = System::new(alike(3)).script(0, Script::at_any_time([1])).script(1, Script::at_any_time([1]));
    refused(system.clone(), 0..3, &["processes 1 and 2 are not interchangeable: their scripts differ"]);
    assert!(check(&system.interchangeable(0..2)).run().orbits.is_some());
    // The response matcher is a function, so only the search can detect the difference.
    let asking = || Toy::new().on_request(|it, request| it.indicate(request));
    let script = |answer: u8| Script::in_turn([1, 1], move |_, indication| *indication == answer);
    let system = System::new([asking(), asking()]).script(0, script(1)).script(1, script(2));
    refused(system, 0..2, &["the successors differ"]);
}

#[test]
fn faults_that_name_processes_are_refused() {
    refused(System::new(alike(3)).crash_stop(Faults::at_most(1).among([0])), 0..3, &["the successors differ"]);
    refused(System::new(alike(3)).omission(Faults::at_most(1).among([2])), 1..3, &["the successors differ"]);
    let lies = |liar: stateright::actor::Id| vec![(usize::from(liar == 0.into()).into(), 9)];
    refused(System::new(alike(3)).byzantine(1, lies), 0..3, &["the successors differ"]);
}

#[test]
fn asymmetric_partitions_are_refused() {
    let system = System::new(alike(3)).network(Network::unordered().partition([0], [1, 2]));
    refused(system.clone(), 0..2, &["the successors differ"]);
    assert!(check(&system.interchangeable(1..3)).run().orbits.is_some());
}

#[test]
fn properties_that_name_processes_are_refused() {
    let named = |p: Processes<'_, Toy>| p.get(0.into()).state().is_some_and(|kept| !kept.is_empty());
    for count in [2, 5] {
        refused(
            System::new(alike(count)).sometimes("0 hears").processes(named),
            0..count,
            &["\"0 hears\" gives different results", "0 → "],
        );
        let always = System::new(alike(count)).always("0 hears nothing").processes(move |p| !named(p));
        refused(always, 0..count, &["\"0 hears nothing\" gives different results"]);
        let stops = System::new(alike(count)).crash_stop(1);
        let finally = stops.clone().finally("0 is up").processes(|p| p.get(0.into()).is_up());
        refused(finally, 0..count, &["\"0 is up\" gives different results"]);
        let everything = stops.clone().sometimes("0 stops").everything(|view| !view.processes.get(0.into()).is_up());
        refused(everything, 0..count, &["\"0 stops\" gives different results"]);
        refused(
            stops.explore_while("0 is up").processes(|p| p.get(0.into()).is_up()),
            0..count,
            &["a state constraint"],
        );
    }
}

#[test]
fn liveness_under_fairness_is_refused() {
    let claim =
        System::new(alike(3)).eventually("all have heard").processes(|p| p.states().all(|(_, s)| !s.is_empty()));
    refused(claim, 0..3, &["liveness under fairness cannot be checked with interchangeable processes"]);
}

#[test]
fn observers_that_name_processes_are_refused() {
    let telling = || Toy::new().on_request(|it, request| it.indicate(request));
    let system = System::new([telling(), telling()])
        .script(0, Script::at_any_time([1]))
        .script(1, Script::at_any_time([1]))
        .observing(0, |count: &mut u8, seen| {
            if let Observation::Indication { process, .. } = seen
                && *process == 0.into()
            {
                *count += 1;
            }
        });
    refused(system, 0..2, &["the successors differ"]);
}

/// Asserts that `build` panics with a message that contains `words`.
#[track_caller]
fn nonsense(words: &str, build: impl FnOnce(System<Toy>) -> System<Toy>) {
    let built = catch_unwind(AssertUnwindSafe(|| build(System::new(alike(4))))).map(|_| ());
    let payload = built.expect_err("it was built");
    let message = words_of(&*payload);
    assert!(message.contains(words), "{message}");
}

#[test]
fn invalid_declarations_are_refused_at_build_time() {
    nonsense("at least two processes", |system| system.interchangeable([1]));
    nonsense("names process 4, which does not exist", |system| system.interchangeable(3..5));
    nonsense("process 2 is declared interchangeable twice", |system| system.interchangeable([1, 2, 2]));
    nonsense("process 2 is declared interchangeable twice", |s| s.interchangeable(0..3).interchangeable([2, 3]));
    nonsense("not both", |system| system.normalize("as it is", |_| {}).interchangeable(0..2));
    nonsense("not both", |system| system.interchangeable(0..2).normalize("as it is", |_| {}));
    nonsense("a single normal form", |system| system.normalize("one", |_| {}).normalize("other", |_| {}));
    nonsense("before `interchangeable`", |system| system.interchangeable(0..2).observing((), |_, _| {}));
    nonsense("at most 30", |_| System::new((0..31).map(|_| Toy::new())).interchangeable(0..31));
}
