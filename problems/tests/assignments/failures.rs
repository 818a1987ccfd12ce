//! What a grade says about typical solutions, right and wrong.

use serde_json::{Value, json};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;
use synod::event::{Emit, Event};
use synod::link::{Deliver, Send};
use synod::stateright::actor::{Actor, Id, Out};
use synod_problems::assignments::{Grade, Stage, perfect_links};

#[derive(Clone, Copy, PartialEq)]
enum Links {
    SendOnce,
    RetransmitOnce,
    RetransmitForever,
    /// Retransmits forever, after an hour, beside a timer that fires every millisecond.
    SlowRetransmission,
    /// Like `SlowRetransmission`, but the fast timer restarts the slow ones.
    PostponedRetransmission,
    NoDeduplication,
    Panicking,
    Multiplying,
    NotDeterministic,
}

const FAST_TIMER: usize = usize::MAX;
const MILLISECOND: Duration = Duration::from_millis(1);
const HOUR: Duration = Duration::from_secs(3600);

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct State {
    ticks: u64,
    sent: Vec<Send<u8>>,
    received: BTreeSet<(Id, usize)>,
}

impl Actor for Links {
    type Msg = Event<Send<u8>, Deliver<u8>, (usize, u8)>;
    type State = State;
    type Storage = ();
    type Timer = usize;
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> State {
        State::default()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        static CALLS: AtomicU8 = AtomicU8::new(0);
        let state = state.to_mut();
        match event {
            Event::Request(send) => {
                out.wire(send.to, (state.sent.len(), send.message));
                if matches!(self, Links::RetransmitOnce | Links::RetransmitForever) {
                    out.set_timer(state.sent.len(), super::TICK..super::TICK);
                }
                if matches!(self, Links::SlowRetransmission | Links::PostponedRetransmission) {
                    out.set_timer(state.sent.len(), HOUR..HOUR);
                    out.set_timer(FAST_TIMER, MILLISECOND..MILLISECOND);
                }
                if *self == Links::NotDeterministic {
                    state.ticks = CALLS.fetch_add(1, Ordering::Relaxed).into();
                }
                state.sent.push(send);
            }
            Event::Wire((number, _)) if number >= 100 => {
                out.wire(from, (2 * number, 0));
                out.wire(from, (2 * number + 1, 0));
            }
            Event::Wire(_) if *self == Links::Multiplying => out.wire(from, (100, 0)),
            Event::Wire((number, message)) => {
                assert!(*self != Links::Panicking, "not written yet");
                if state.received.insert((from, number)) || *self == Links::NoDeduplication {
                    out.indicate(me, Deliver { from, message });
                }
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, number: &usize, out: &mut Out<Self>) {
        state.to_mut().ticks += 1;
        if *number == FAST_TIMER {
            out.set_timer(FAST_TIMER, MILLISECOND..MILLISECOND);
            if *self == Links::PostponedRetransmission {
                (0..state.sent.len()).for_each(|number| out.set_timer(number, HOUR..HOUR));
            }
            return;
        }
        let Send { to, message } = state.sent[*number];
        out.wire(to, (*number, message));
        match self {
            Links::RetransmitForever => out.set_timer(*number, super::TICK..super::TICK),
            Links::SlowRetransmission | Links::PostponedRetransmission => out.set_timer(*number, HOUR..HOUR),
            _ => {}
        }
    }
}

fn grade(links: Links, stage: Stage) -> Grade {
    perfect_links::grader(|_| links).effort_percent(2).grade(stage)
}

fn json(grade: &Grade) -> Value {
    serde_json::from_str(&grade.to_json()).expect("a grade is JSON")
}

/// Returns the first word of each step of the failing run.
fn steps(grade: &Grade) -> Vec<String> {
    let kind = |step: &Value| step.as_str().and_then(|text| text.split(' ').next()).map(str::to_string);
    json(grade)["failure"]["steps"].as_array().expect("it failed").iter().filter_map(kind).collect()
}

#[test]
fn a_solution_that_counts_its_timeouts_passes_and_is_never_called_verified() {
    let grade = grade(Links::RetransmitForever, Stage::Loss);
    assert!(grade.to_string().starts_with("stage 3 (loss) passed: sampled "), "{grade}");
    assert!(!grade.to_string().contains("verified") && !grade.to_json().contains("verified"));
}

#[test]
fn only_safety_is_called_verified_when_the_search_is_complete() {
    let grade = json(&perfect_links::grader(|_| Links::SendOnce).grade(Stage::NoFaults));
    assert_eq!(
        [&grade["passed"], &grade["safety"], &grade["progress"]],
        [&json!(true), &json!("verified"), &json!("sampled")]
    );
}

#[test]
fn a_solution_that_stops_retransmitting_fails_when_every_copy_is_lost() {
    assert!(grade(Links::SendOnce, Stage::Reordering).is_passed());
    let once = grade(Links::SendOnce, Stage::Loss);
    assert_eq!(once.violated(), Some("reliable delivery"));
    assert_eq!(steps(&once), ["request", "lose"]);
    let twice = grade(Links::RetransmitOnce, Stage::Loss);
    assert_eq!(steps(&twice).iter().filter(|kind| *kind == "lose").count(), 2, "{twice}");
}

#[test]
fn a_slow_timer_fires_unless_it_keeps_being_restarted() {
    assert_eq!(grade(Links::SlowRetransmission, Stage::Loss).violated(), None);
    assert_eq!(grade(Links::PostponedRetransmission, Stage::Loss).violated(), Some("reliable delivery"));
}

#[test]
fn a_violation_of_safety_has_a_shortest_run_and_plain_words() {
    let grade = grade(Links::NoDeduplication, Stage::Loss);
    assert_eq!(steps(&grade), ["request", "duplicate", "deliver"]);
    assert_eq!(json(&grade)["failure"]["shortest"], true);
    let text = grade.to_string();
    assert!(text.contains("at most as often as it was sent") && text.ends_with("cargo run -- explore 3"), "{text}");
}

#[test]
fn a_solution_that_reuses_numbers_fails_only_after_a_restart() {
    assert!(grade(Links::RetransmitForever, Stage::Crashes).is_passed());
    let grade = grade(Links::RetransmitForever, Stage::Restarts);
    assert_eq!(grade.violated(), Some("reliable delivery"));
    assert!(steps(&grade).contains(&"recover".to_string()), "{grade}");
}

#[test]
fn a_misbehaving_solution_gets_a_grade() {
    let panicking = grade(Links::Panicking, Stage::NoFaults);
    assert_eq!(panicking.violated(), Some("no panic"));
    assert!(panicking.to_string().contains("not written yet"), "{panicking}");
    assert_eq!(grade(Links::Multiplying, Stage::Reordering).violated(), Some("bounded traffic"));
    assert_eq!(grade(Links::NotDeterministic, Stage::NoFaults).violated(), Some("determinism"));
}

#[test]
fn a_grade_depends_only_on_the_solution_and_the_seed() {
    let graded = |seed| {
        perfect_links::grader(|_| Links::RetransmitForever).effort_percent(1).seed(seed).grade(Stage::Loss).to_json()
    };
    assert_eq!(graded(0), graded(0));
    assert_ne!(graded(0), graded(1));
}
