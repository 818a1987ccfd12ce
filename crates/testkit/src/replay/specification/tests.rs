//! Runs of two processes, against specifications with either kind of network.

use super::*;
use crate::conformance::value::{number, variables};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use synod::event::{Emit, Event};
use synod::runtime::replay::Origin;
use synod::system::Envelope;

/// Process 0 sends each request to process 1, which counts the messages, except that it ignores 0.
#[derive(Clone)]
struct Mail;

impl Actor for Mail {
    type Msg = Event<u16, (), u16>;
    type State = u16;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> u16 {
        0
    }

    fn on_msg(&self, _: Id, count: &mut Cow<'_, u16>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(letter) => out.wire(Id::from(1), letter),
            Event::Wire(1..) => *count.to_mut() += 1,
            _ => {}
        }
    }
}

/// Returns a run that sends each letter, and then delivers it this number of times.
fn run(letters: impl IntoIterator<Item = (u16, usize)>) -> Merged<Mail> {
    let requests = vec![Vec::new(); 2];
    let mut run = Merged { steps: Vec::new(), places: Vec::new(), origins: Vec::new(), requests, crashes: 0 };
    for (letter, deliveries) in letters {
        let origin = Origin { step: Some(run.steps.len()), place: 0 };
        run.requests[0].push(letter);
        run.steps.push(Step::Act { process: Id::from(0), local: Arc::new(Local::Request(letter)), death: None });
        run.origins.push(None);
        let envelope = Arc::new(Envelope { from: Id::from(0), to: Id::from(1), message: letter });
        run.steps.extend(vec![Step::Deliver { envelope, kept: false, death: None }; deliveries]);
        run.origins.extend(vec![Some(origin); deliveries]);
    }
    run.places = (0..run.steps.len()).map(|line| Place { file: PathBuf::new(), line: line as _ }).collect();
    run
}

/// Checks a run against a specification in which `receive` describes the number of messages after a delivery. Returns
/// the index of the rejected step, and the most messages that a state had in flight.
fn check(receive: &str, run: &Merged<Mail>) -> (Option<usize>, usize) {
    check_with(receive, run, |conformance| conformance)
}

fn check_with(receive: &str, run: &Merged<Mail>, adapt: fn(Conformance) -> Conformance) -> (Option<usize>, usize) {
    let module = format!(
        r"---- MODULE Mail ----
EXTENDS Naturals
VARIABLES flying, received
Init == flying = 0 /\ received = 0
Send == flying' = flying + 1 /\ UNCHANGED received
Receive == flying > 0 /\ received' = received + 1 /\ {receive}
Next == Send \/ Receive
===="
    );
    let modules = &*vec![("Mail", &*module.leak())].leak();
    let most = Arc::new(AtomicUsize::new(0));
    let conformance = |system: System<Mail>| {
        let most = most.clone();
        adapt(Conformance::from_modules("Mail", modules, system, move |view| {
            most.fetch_max(view.messages.count(), Ordering::Relaxed);
            let received: u16 = view.processes.states().map(|(_, count)| count).sum();
            variables([("flying", number(view.messages.count())), ("received", number(received))])
        }))
    };
    let result = follow_on_either_network(System::new([Mail, Mail]), &conformance, run).expect("it is a run");
    (result.report.refusal.map(|refusal| refusal.place), most.load(Ordering::Relaxed))
}

const REMOVES: &str = "flying' = flying - 1";
const KEEPS: &str = "flying' = flying";
const MAY_DUPLICATE: &str = r"flying' \in {flying - 1, flying}";

#[test]
fn a_run_conforms_whether_the_specification_removes_messages_or_keeps_them() {
    let run = run([(0, 1), (1, 1), (2, 0), (3, 1)]);
    for receive in [REMOVES, KEEPS, MAY_DUPLICATE] {
        assert_eq!(check(receive, &run).0, None, "{receive}");
    }
}

#[test]
fn equal_messages_are_counted_and_are_no_duplicates() {
    assert_eq!(check(REMOVES, &run([(1, 0), (1, 1), (1, 1)])).0, None);
}

#[test]
fn a_duplicate_is_rejected_only_by_a_specification_without_duplication() {
    let run = run([(1, 1), (2, 2)]);
    assert_eq!([REMOVES, KEEPS, MAY_DUPLICATE].map(|receive| check(receive, &run).0), [Some(3), None, None]);
}

#[test]
fn the_rejected_step_is_that_of_the_specifications_own_network() {
    let run = run([(1, 1), (2, 1), (3, 1)]);
    for network in [REMOVES, KEEPS] {
        assert_eq!(check(&format!(r"{network} /\ received < 2"), &run).0, Some(5), "{network}");
    }
}

#[test]
fn a_long_run_keeps_neither_delivered_nor_ignored_nor_lost_messages() {
    let letters = (1..2_000).flat_map(|letter| [(letter, 1), (0, 1), (letter + 10_000, 0)]);
    assert_eq!(check(REMOVES, &run(letters)), (None, 1));
}

#[test]
fn a_forgetting_check_keeps_only_the_messages_that_are_delivered_again() {
    let forgetting = |conformance: Conformance| conformance.forgetting(|(): &mut ()| ());
    let mut run = run((1..2_000).map(|letter| (letter, 1)));
    run.steps.push(run.steps[1].clone());
    run.origins.push(run.origins[1]);
    run.places.push(run.places[1].clone());
    // The first letter stays, beside the four that eight steps send.
    assert_eq!(check_with(KEEPS, &run, forgetting), (None, 5));
    assert_eq!(check_with(&format!(r"{KEEPS} /\ received < 100"), &run, forgetting).0, Some(201));
}

#[test]
fn a_late_rejection_shows_only_the_last_steps() {
    let module = r"---- MODULE Mail ----
EXTENDS Naturals
VARIABLES received
Init == received = 0
Next == received < 700 /\ received' = received + 1
====";
    let conformance = |system: System<Mail>| {
        Conformance::from_modules("Mail", vec![("Mail", module)].leak(), system, |view| {
            variables([("received", number(view.processes.states().map(|(_, count)| count).sum::<u16>()))])
        })
    };
    let run = run((1..800).map(|letter| (letter, 1)));
    let result = follow_on_either_network(System::new([Mail, Mail]), &conformance, &run).expect("it is a run");
    let refusal = result.report.refusal.expect("the letter 701 is rejected");
    assert_eq!((refusal.place, refusal.kind), (1401, "deliver"));
    assert!(refusal.step.starts_with("step 1402: ") && refusal.step.contains("701"), "{}", refusal.step);
    assert!(refusal.run.starts_with("(402 earlier steps are left out)\n403  "), "{}", refusal.run);
}

#[test]
fn a_limit_ends_the_run_before_the_first_request_that_exceeds_it() {
    let run = run([(1, 2), (2, 0), (3, 1)]);
    assert_eq!([0, 1, 2, 3].map(|requests| crate::replay::within_requests(&run, requests)), [0, 3, 4, 6]);
}
