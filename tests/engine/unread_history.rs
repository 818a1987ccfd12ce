//! A search for selected properties records the history only if something reads it.

use synod::check::{Report, Verdict, check};
use synod::event::Data;
use synod::system::{Limit, NO_PANIC, Network, Observation, Script, System, history};
use synod_tests::{Toy, collect_indications, sample};

const SMALL: &str = "states are small";

fn with_small_states<H: Data>(system: System<Toy, H>) -> System<Toy, H> {
    system.always(SMALL).processes(|all| all.states().all(|(_, state)| state.len() <= 9))
}

/// Two processes indicate one request each. The history has the order, which gives 5 states instead of 2 * 2.
fn two_indications() -> System<Toy, Vec<u8>> {
    let indicating = || Toy::new().on_request(|it, request| it.indicate(request));
    System::new([indicating(), indicating()])
        .script(0, Script::at_any_time([1]))
        .script(1, Script::at_any_time([2]))
        .observing(Vec::new(), collect_indications)
}

fn summary(report: &Report) -> (Verdict, u64, bool) {
    (report.verdict, report.unique, report.skipped_history())
}

#[test]
fn an_unread_history_is_not_recorded() {
    let system = with_small_states(two_indications()).always("short").history(|told| told.len() <= 2);
    let report = check(&system).only([SMALL]).run();
    assert_eq!(summary(&report), (Verdict::Verified, 4, true));
    assert_eq!(report.cells[2], 1);
    assert!(report.to_string().contains("the history is not recorded"), "{report}");
}

#[test]
fn a_check_of_all_properties_records_the_history() {
    assert_eq!(summary(&check(&with_small_states(two_indications())).run()), (Verdict::Verified, 5, false));
}

#[test]
fn every_reader_keeps_the_history() {
    let system = || with_small_states(two_indications());
    let has_indications = history(|told: &Vec<u8>| !told.is_empty());
    let readers = [
        (system().always("reader").history(|told| told.len() <= 2), "reader"),
        (system().always("reader").everything(|view| view.history.len() <= 2), "reader"),
        (system().always("reader").given(has_indications).processes(|_| true), "reader"),
        (system().sometimes("reader").history(|told| told == &[2, 1]), "reader"),
        (system().explore_while("constraint").history(|told| told.len() <= 2), SMALL),
        (system(), NO_PANIC),
    ];
    for (system, reader) in readers {
        assert_eq!(summary(&check(&system).only([SMALL, reader]).run()), (Verdict::Verified, 5, false));
    }
}

#[test]
fn a_step_that_changes_only_the_history_still_counts_for_quiescence() {
    // Each duplicate is indicated, and flips the history forever.
    let system = System::new([Toy::sending([(1, 7)]), Toy::new().on_message(|it, _, message| it.indicate(message))])
        .network(Network::unordered().duplication(Limit::Unlimited))
        .observing(false, |is_odd: &mut bool, _| *is_odd = !*is_odd)
        .finally("at rest")
        .processes(|_| true);
    assert_eq!(summary(&check(&system).only(["at rest"]).run()), (Verdict::Violated, 2, false));
}

#[test]
fn a_panic_of_the_observer_is_found_if_it_is_asked_for() {
    let system = System::new([Toy::keeping().on_request(|it, request| it.state.push(request))])
        .script(0, Script::at_any_time([1, 2]))
        .observing(0_u8, |_, seen| assert!(!matches!(seen, Observation::Request { request: 1, .. })));
    let system = with_small_states(system).always("at most one").each_process(|_, process| process.asked <= 1);
    check(&system).only([SMALL, NO_PANIC]).violates(NO_PANIC, 1);
    assert_eq!(summary(&check(&system).only([SMALL]).run()), (Verdict::Verified, 3, true));
    // The trace records the history, and so passes through the panic.
    let report = check(&system).only(["at most one"]).violates("at most one", 2);
    assert_eq!(report.property("at most one").trace.as_ref().map(|trace| trace.steps.len()), Some(2));
}

#[test]
fn verdicts_and_traces_are_the_same_without_the_history() {
    let mut smaller = 0;
    for (title, system) in sample::of_every_kind() {
        let system = with_small_states(system)
            .always("no process keeps a 7")
            .processes(|all| all.states().all(|(_, state)| !state.contains(&7)))
            .sometimes("two are in flight")
            .messages(|all| all.count() == 2)
            .sometimes("fifty are in flight")
            .messages(|all| all.count() == 50);
        for property in system.properties() {
            let name = property.name;
            let with = check(&system).only([name, NO_PANIC]).trace(name).run();
            let without = check(&system).only([name]).trace(name).run();
            assert_eq!((with.skipped_history(), without.skipped_history()), (false, title != "liars"), "{title}");
            let [expected, found] = [&with, &without].map(|report| report.property(name));
            assert_eq!((found.verdict, found.steps), (expected.verdict, expected.steps), "{title}: {name}");
            assert_eq!(found.trace, expected.trace, "{title}: {name}");
            smaller += usize::from(without.unique < with.unique);
        }
    }
    assert!(smaller > 0);
}

#[test]
fn a_reduction_keeps_the_history() {
    let system = with_small_states(two_indications()).normalize("sorted", |parts| parts.history.sort());
    assert_eq!(summary(&check(&system).only([SMALL]).run()), (Verdict::Verified, 4, false));
}
