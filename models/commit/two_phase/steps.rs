//! The step assertions of the soak system: the scalable form does what the reference does, within its window.

use super::{INTERVAL, TIMEOUT};
use crate::Outcomes;
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::commit::Transaction;
use synod::commit::two_phase::scalable::Scalable;
use synod::commit::two_phase::{Log, Round, State, Timer, TwoPhase};
use synod::event::processes;
use synod::patch::Patch;
use synod::step::{self, Change, Effects, Input, InputOf};
use synod::system::{LocalStep, System};
use synod_testkit::soak;
use synod_testkit::view::Field;

/// The number of decisions that each process retransmits to a participant.
pub const WINDOWS: [usize; 3] = [1, 2, usize::MAX];

type Step<'a> = LocalStep<'a, Scalable>;

pub fn checked(system: System<Scalable, Outcomes>) -> System<Scalable, Outcomes> {
    soak::patching(system).assert_steps(compare).assert_steps(check_durations).assert_steps(check_change)
}

fn react(id: Id, state: &State, input: InputOf<TwoPhase>) -> (State, Effects<TwoPhase>) {
    let reference = TwoPhase::new(TIMEOUT, INTERVAL);
    let (after, effects) = step::react(&reference, id, WINDOWS.len(), state, input).expect("it is a valid step");
    (after.unwrap_or_else(|| state.clone()), effects)
}

fn compare(step: &Step<'_>) {
    let id = step.process();
    let input = (step.request().map(|request| Input::Request(*request)))
        .or(step.message().map(|(from, message)| Input::Wire { from, message: *message }))
        .or(step.timeout().map(|timer| Input::Timeout(*timer)));
    let (after, expected) = match step.before().zip(input) {
        Some((before, input)) => react(id, &before.into(), input),
        None => step::start(&TwoPhase::new(TIMEOUT, INTERVAL), id, WINDOWS.len(), &step.stored().map(Log::from))
            .expect("it is a valid step"),
    };
    assert_eq!(State::from(step.after()), after, "the state must be that of the reference");
    assert_eq!(step.saved().map(Log::from), expected.saved, "the log must be saved as by the reference");
    assert!(step.indications().eq(&expected.indications), "the indications must be those of the reference");
    if let Some(request) = step.request() {
        let (_, again) = react(id, &after, Input::Request(*request));
        assert!(again.saved.is_none() && again.sent.is_empty(), "a repeated request must have no effect");
    }

    let (was_parked, parked) = (step.before().map_or(Vec::new(), |it| parked_in(it)), parked_in(step.after()));
    assert!(parked.iter().all(|&(to, number)| awaits(id, &after, to, number)), "an acknowledgment must unpark");
    let sent = Vec::from_iter(step.sent().map(|(to, message)| (to, *message)));
    if let Some(&Timer::Acknowledgements(Transaction { number, .. })) = step.timeout() {
        let is_due = |(to, _): &(Id, _)| {
            let older = (0..number).filter(|older| awaits(id, &after, *to, *older)).count();
            older < WINDOWS[usize::from(id)] && !was_parked.contains(&(*to, number))
        };
        let (due, held): (Vec<_>, Vec<_>) = expected.sent.into_iter().partition(is_due);
        assert_eq!(sent, due, "exactly the decisions in the window must be retransmitted");
        assert!(held.iter().all(|(to, _)| parked.contains(&(*to, number))), "the other decisions must be parked");
    } else if was_parked == parked {
        assert_eq!(sent, expected.sent, "the messages must be those of the reference");
        let timers = BTreeMap::from_iter(expected.changes.iter().filter_map(|change| match change {
            Change::SetTimer(timer, _) => Some((timer, true)),
            Change::CancelTimer(timer) => Some((timer, false)),
            Change::Choose(..) => None,
        }));
        let agrees = |(timer, is_set)| step.is_timer_pending(timer) == is_set;
        assert!(timers.into_iter().all(agrees), "the timers must be those of the reference");
    }
}

/// Returns whether a participant has yet to acknowledge the decision of this transaction, which may be undecided.
fn awaits(coordinator: Id, state: &State, participant: Id, number: u64) -> bool {
    state.rounds.get(&Transaction { coordinator, number }).is_some_and(|round| match round {
        Round::Voting { votes } => participant == coordinator || votes.contains_key(&participant),
        Round::Telling { waiting } => waiting.contains(participant),
    })
}

/// Returns the participant and the number of each decision that is held back.
fn parked_in(state: &dyn std::fmt::Debug) -> Vec<(Id, u64)> {
    let numbers = Field::read(state, |state| {
        let digits = state.get("parked").text().split(|it: char| !it.is_ascii_digit());
        Vec::from_iter(digits.filter_map(|digits| digits.parse::<usize>().ok()))
    });
    numbers.chunks(2).map(|pair| (pair[0].into(), pair[1] as u64)).collect()
}

fn check_durations(step: &Step<'_>) {
    let all =
        processes(WINDOWS.len()).flat_map(|coordinator| (1..=3).map(move |number| Transaction { coordinator, number }));
    for transaction in all {
        let waits = [Timer::Votes, Timer::Unvoted].map(|timer| (timer(transaction), TIMEOUT));
        let retries = [Timer::Doubt, Timer::Acknowledgements].map(|timer| (timer(transaction), INTERVAL));
        for (timer, duration) in waits.into_iter().chain(retries) {
            assert!(
                step.timer_set(&timer).is_none_or(|set| *set == (duration..duration)),
                "{timer:?} must take {duration:?}"
            );
        }
    }
}

fn check_change(step: &Step<'_>) {
    let Some((before, now)) = step.stored().zip(step.saved()) else { return };
    let (.., coordinators) = now.change_since(before).expect("a step must not need a whole save");
    assert!(coordinators.len() <= 1, "a save must concern one coordinator");
}
