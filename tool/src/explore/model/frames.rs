//! The frames of a run of a stateright model.

use super::actors::{self, Action, Envelope};
use crate::explore::frames::{Choice, Frame, Message, Taken, cut};
use crate::explore::labels::{label, lines};
use synod::check::{ActionText, Replay, Visit};
use synod::system::Kind;
use synod::system::structure::Value;
use synod_testkit::run::Move;

struct InFlight<'a> {
    envelope: Envelope<'a>,
    sent: usize,
    was_delivered: bool,
}

/// Follows a run, and remembers the step that sent each message.
#[derive(Default)]
struct Network<'a> {
    actors: usize,
    is_duplicating: bool,
    messages: Vec<InFlight<'a>>,
}

/// Returns a frame for each state. The last has its choices.
pub fn of<'a>(replay: &'a Replay, properties: &[(&str, Kind)]) -> Vec<Frame<'a>> {
    let (mut frames, mut network, mut outside) = (Vec::new(), Network::default(), None);
    for (number, visit) in replay.visits.iter().enumerate() {
        let step =
            visit.action.as_ref().zip(replay.step(number)).map(|(text, step)| network.take(text, step.effects()));
        let (value, mut processes, mut environment) = (Value::of(&visit.state), Vec::new(), Vec::new());
        match actors::state(&value) {
            Some(state) => {
                network.update(&state, number);
                (processes, environment) = (state.processes.into_iter().map(Some).collect(), state.history);
            }
            None => lines("state", &value, &mut environment),
        }
        environment.extend(visit.panic.iter().map(|panic| format!("panicked {panic}")));
        outside = outside.or((!visit.is_within_boundary).then_some("the run has left the model's boundary"));
        let choices = (number + 1 == replay.visits.len())
            .then(|| replay.next.iter().enumerate().map(|(index, text)| network.choice(index, text)).collect());
        let (messages, verdicts) = (network.messages.iter().map(message).collect(), verdicts(visit, properties));
        frames.push(Frame { step, processes, messages, environment, verdicts, outside, choices, world: None });
    }
    frames
}

fn message(&InFlight { envelope: (from, to, text), sent, was_delivered }: &InFlight<'_>) -> Message {
    Message { from, to, sent, text: cut(text), label: label(text), duplicate: was_delivered }
}

fn verdicts(visit: &Visit, properties: &[(&str, Kind)]) -> Vec<&'static str> {
    let mut holds = Vec::from_iter((0..properties.len() - 1).map(|index| visit.holds.get(index).copied()));
    holds.push(Some(visit.panic.is_none()));
    let describe = |((_, kind), holds): (&(&str, Kind), Option<bool>)| match (kind, holds) {
        (_, None) => "unknown",
        (Kind::Sometimes, Some(true)) => "reached here",
        (_, Some(true)) => "holds here",
        (Kind::Always, Some(false)) => "VIOLATED here",
        (_, Some(false)) => "not here",
    };
    properties.iter().zip(holds).map(describe).collect()
}

impl<'a> Network<'a> {
    fn action<'t>(&self, text: &'t ActionText) -> Action<'t> {
        let of_actor = actors::action(&text.debug).filter(|it| it.process.is_some_and(|id| id < self.actors));
        of_actor.unwrap_or(Action { kind: "action", process: None, envelope: None, subject: &text.formatted })
    }

    fn choice(&self, index: usize, text: &ActionText) -> Choice {
        let Action { kind, process, envelope, subject } = self.action(text);
        let messages = (0..self.messages.len()).filter(|at| Some(self.messages[*at].envelope) == envelope).collect();
        let (text, from) = (cut(&text.formatted), envelope.map(|(from, ..)| from));
        Choice {
            index: Move::Choice(index),
            kind,
            text,
            label: label(subject),
            process,
            from,
            messages,
            crashes: false,
            extra: false,
        }
    }

    fn take(&mut self, text: &ActionText, effects: Vec<(&'static str, String)>) -> Taken {
        let Choice { kind, text, label, process, messages, .. } = self.choice(0, text);
        let arrow = messages.first().map(|index| {
            let InFlight { envelope: (from, to, _), sent, .. } = self.messages[*index];
            if self.is_duplicating {
                self.messages[*index].was_delivered = true;
            } else {
                self.messages.remove(*index);
            }
            (from, to, sent)
        });
        // An initial message may come from outside the model.
        let arrow = arrow.filter(|(from, ..)| *from < self.actors);
        let process = process.filter(|_| kind != "lose");
        Taken { kind, text, process, label, arrow, effects, indications: Vec::new(), receivers: Vec::new() }
    }

    fn update(&mut self, state: &actors::State<'a>, step: usize) {
        (self.actors, self.is_duplicating) = (state.processes.len(), state.is_duplicating);
        let mut earlier = std::mem::take(&mut self.messages);
        for envelope in state.network.iter().copied() {
            let known = earlier.iter().position(|it| it.envelope == envelope).map(|index| earlier.remove(index));
            self.messages.push(known.unwrap_or(InFlight { envelope, sent: step, was_delivered: false }));
        }
    }
}
