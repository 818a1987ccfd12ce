//! The step assertions of a group that runs the [`Probe`].

use super::probe::{self, Probe, UNIT};
use stateright::actor::{Id, Out};
use std::borrow::Cow;
use synod::event::processes;
use synod::replication::group::{Group, Indication, Log, LogState, Message, Refusal, Timer};
use synod::size;
use synod::system::LocalStep;
use synod_testkit::view::Field;

/// The most requests that wait at a replica of a soak system.
pub const BACKLOG: usize = 3;

type Step<'a> = LocalStep<'a, Group<Probe>>;

/// All requests and messages have the same size. It is just too much for node 1.
pub fn input_limit(node: Id) -> u64 {
    size::of(&probe::Request::Set) - u64::from(node == 1.into())
}

pub fn check_limits(step: &Step<'_>) {
    let Some(before) = step.before().filter(|state| state.log().is_some()) else { return };
    let waiting = || Field::read(before, |state| state.get("waiting").items().len());
    let fits = step.process() != 1.into();
    if step.request().is_some() {
        let refusal = step.indications().find_map(|it| match it {
            Indication::Refused { reason, .. } => Some(*reason),
            _ => None,
        });
        let expected = if fits { (waiting() >= BACKLOG).then_some(Refusal::Full) } else { Some(Refusal::TooLarge) };
        assert_eq!(refusal, expected, "exactly a request beyond a limit must be refused");
    }
    if let Some((_, Message::Actor(_))) = step.message() {
        let is_due = fits && before.is_leader() && waiting() == 0;
        assert_eq!(
            before != step.after(),
            is_due,
            "exactly a leader without a backlog must submit a message that fits"
        );
    }
}

/// Asserts that a leader's timers follow those of the replicated actor.
pub fn check_timers<L: Log<Probe>>(step: &LocalStep<'_, Group<Probe, L>>) {
    for (timer, duration) in [(probe::Timer::Short, 3 * UNIT), (probe::Timer::Long, 4 * UNIT)] {
        let set = step.timer_set(&Timer::Actor(timer));
        assert!(set.is_none_or(|set| *set == (duration..duration)), "a timer must have the actor's duration");
        let states = [step.before(), Some(step.after())].map(|state| state.filter(|state| state.is_leader()));
        let has_timer = states.map(|state| Some(state?.log()?.machine().timers().any(|pending| *pending == timer)));
        let has_ended = has_timer == [Some(true), Some(false)];
        assert!(
            !has_ended || !step.is_timer_pending(&Timer::Actor(timer)),
            "a leader must cancel a timer that has ended"
        );
    }
}

pub fn check_first_messages(step: &Step<'_>) {
    let greetings = step.sent().filter(|(_, message)| matches!(message, Message::Actor(_))).count();
    let is_due = step.before().is_some_and(|before| !before.is_leader() && before.steps() == 0);
    if step.after().log().is_some() {
        let expected = usize::from(is_due && step.after().is_leader());
        assert_eq!(greetings, expected, "exactly a new leader of an actor without a step must send its first messages");
    }
}

/// A transfer is not a request of the actor, so this tries each one on the side.
pub fn check_transfers(step: &Step<'_>, node: &Group<Probe>) {
    let (id, state) = (step.process(), step.after());
    for to in processes(node.layout().nodes() + 1).filter(|_| state.is_leader()) {
        let (mut after, mut out) = (Cow::Borrowed(state), Out::new());
        node.transfer_leadership(&mut after, to, &mut out);
        let handover = after.log().and_then(|log| log.handover.as_ref());
        let successor = handover.and_then(|it| node.layout().nodes_of(node.process()).nth(it.to.into()));
        let is_peer = to != id && node.layout().process_of(to) == Some(node.process());
        assert_eq!(successor, is_peer.then_some(to), "a leader must transfer to exactly the named replica");
    }
}
