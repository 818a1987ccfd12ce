//! Unsound declarations, and systems in which something else could observe a dropped message.

use super::{Epochs, FIRST_WINS, is_earlier};
use std::time::Duration;
use synod::check::check;
use synod::system::{Limit, Network, System, Timing};

/// Asserts that the checker refuses `system` for `reason`, with any number of threads, and shows a run of these steps.
#[track_caller]
fn refused(system: &System<Epochs, u8>, reason: &str, steps: &[&str]) {
    for threads in [1, 3] {
        let refusal = check(system).threads(threads).try_run().expect_err("it must be refused");
        assert!(refusal.why.contains(reason) && !refusal.why.contains('\n'), "{refusal}");
        let kinds = Vec::from_iter(refusal.trace.iter().flat_map(|trace| &trace.steps).map(|step| step.kind));
        assert_eq!(kinds, steps, "{refusal}");
    }
}

fn two() -> System<Epochs, u8> {
    Epochs::new(2, FIRST_WINS).system(2)
}

#[test]
fn a_dead_message_must_be_ignored() {
    refused(&two().dead_messages(|_, _| true), "does not ignore it", &["request", "deliver"]);
}

#[test]
fn a_dropped_message_must_stay_dead() {
    // The receiver's own request takes it back to phase 0.
    let system = Epochs::new(3, FIRST_WINS).system(3);
    let system = system.dead_messages(|state, sent| state.phase == 1 && state.epoch == sent.message.0);
    refused(&system, "makes it alive again", &["request", "deliver", "request"]);
    refused(&system.interchangeable(0..3), "makes it alive again", &["request", "deliver", "request"]);
}

#[test]
fn a_dropped_message_must_stay_ignored() {
    // Kind 0 is ignored in phase 0, which is never re-entered. It stays declared dead in phase 1, which handles it.
    let table = [[None, Some((1, None))], [Some((2, None)), None], [None; 2]];
    let system = Epochs::new(2, table).system(0).script(0, synod::system::Script::at_any_time([()]));
    let system = system.dead_messages(|state, sent| state.epoch == 1 && sent.message.1 == 0);
    refused(&system, "p1 does not ignore it", &["request", "deliver", "deliver"]);
}

#[test]
fn a_dropped_message_must_stay_dead_after_a_restart() {
    let restarting = |saves| {
        let system = Epochs { saves, ..Epochs::new(2, FIRST_WINS) }.system(0);
        let system = system.script(0, synod::system::Script::at_any_time([(), ()]));
        system.network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(1).dead_messages(is_earlier)
    };
    check(&restarting(true)).verified();
    let refusal = check(&restarting(false)).try_run().expect_err("the epoch is forgotten");
    let why =
        "`dead_messages` is unsound: (1, 0) from p0 to p1 is declared dead, but it is alive again after p1 restarts";
    assert_eq!(refusal.why.replace("(1, 1)", "(1, 0)"), why);
    assert_eq!(refusal.trace.unwrap().steps.last().unwrap().kind, "recover");
}

#[test]
fn conditions_must_not_read_the_messages_unless_dead_ones_are_hidden() {
    let system = || two().dead_messages(is_earlier);
    let few = |system: System<Epochs, u8>| system.always("few").everything(|view| view.messages.count() <= 4);
    refused(&few(system()), "\"few\" reads the messages in flight", &[]);
    refused(&system().always("each").each_message(|_, _| true), "\"each\" reads the messages in flight", &[]);
    let cut = system().explore_while("few").messages(|messages| messages.iter().count() <= 4);
    refused(&cut, "a state constraint or a premise reads the messages in flight", &[]);
    let report = check(&few(system()).hide_dead_messages()).verified();
    assert!(report.assumptions.contains(&"dead messages are dropped, and hidden from properties".to_string()));
}

#[test]
fn a_counterexample_must_not_depend_on_hidden_messages() {
    let system = Epochs::new(2, FIRST_WINS).system(1).dead_messages(|state, _| state.phase == 1).hide_dead_messages();
    let system = system.network(Network::unordered().loss(Limit::Unlimited));
    let system = system.always("one stays").everything(|view| *view.history == 0 || view.messages.count() == 1);
    check(&system.clone().without_reduction()).verified();
    refused(&system, "\"one stays\" gives a different result without the dead messages", &["request", "deliver"]);
}

#[test]
fn steps_that_wait_for_dead_messages_are_refused() {
    let system = || two().dead_messages(is_earlier);
    let unit = Duration::from_millis(1);
    refused(&system().network(Network::fifo()), "on a FIFO network", &[]);
    refused(&system().timing(Timing::Synchronous { unit }), "with synchronous timing", &[]);
    refused(&system().timing(Timing::PartialTicks { unit }), "with synchronous timing", &[]);
    refused(&system().eventually("a phase").history(|phases| *phases != 0), "a liveness property", &[]);
    refused(&system().normalize("as it is", |_| {}), "a normal form", &[]);
}

#[test]
fn a_panic_of_the_declaration_is_an_error() {
    refused(&two().dead_messages(|_, _| panic!("no epoch")), "`dead_messages` panicked: no epoch", &[]);
}
