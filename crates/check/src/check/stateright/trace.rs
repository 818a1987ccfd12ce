//! The trace of a run of a model, performed and described by stateright.

use super::bounds::{History, Shareable};
use super::cell::{Cell, CellOf, Life, LocalOf, step};
use super::network::messages;
use crate::check::determinism::refuse_unrepeatable;
use crate::system::{
    Cause, CrashKind, Due, Effects, InFlight, Local, Mark, ProcessInWords, Trace, TraceStep, caught, last_panic,
    readable,
};
use stateright::Model;
use stateright::actor::{ActorModel, ActorModelAction, ActorModelState, Envelope, Id, Network};
use std::collections::BTreeMap;

type ActionOf<A> = ActorModelAction<
    <A as stateright::actor::Actor>::Msg,
    <A as stateright::actor::Actor>::Timer,
    <A as stateright::actor::Actor>::Random,
>;

/// Returns the trace of a run from the initial state, and its states before any panic.
pub(super) fn trace<A: Shareable, C: Clone + Sync, H: History>(
    model: &ActorModel<A, C, H>,
    run: impl Iterator<Item = ActionOf<A>>,
) -> (Trace, Vec<ActorModelState<A, H>>) {
    // A panic that was caught before belongs to another run.
    last_panic();
    let mut follower = Follower::new(model);
    let mut effects = Effects::new(follower.cells.iter().map(in_words::<A>));
    let steps = (1..).zip(run).map(|(number, action)| follower.follow(number, &action, &mut effects)).collect();
    let trace = Trace {
        processes: model.actors.len(),
        steps,
        in_flight: follower.in_flight(),
        state: follower.end(),
        loop_start: None,
    };
    follower.earlier.extend(follower.state.ok());
    (trace, follower.earlier)
}

fn in_words<A: Shareable>(cell: &CellOf<A>) -> ProcessInWords {
    let (standing, state) = match &cell.life {
        Life::Up(state) => ("up", readable(state)),
        Life::Unborn | Life::Crashed(_) | Life::Panicked(_) => ("down", String::new()),
    };
    let mut timers: Vec<_> = cell.timers.iter().collect();
    timers.sort_unstable();
    let choices: BTreeMap<_, _> = cell.choices.map.iter().collect();
    ProcessInWords {
        standing,
        state,
        stored: cell.storage.as_ref().map(|storage| readable(storage)),
        timers: timers.into_iter().map(|timer| (readable(timer), Due::default())).collect(),
        choices: (!choices.is_empty()).then(|| readable(&choices)),
        waits: false,
    }
}

/// Follows a run, and remembers in which step each message was sent.
struct Follower<'a, A: Shareable, C, H: History> {
    model: &'a ActorModel<A, C, H>,
    cells: Vec<CellOf<A>>,
    /// The state of stateright, or the message of its panic.
    state: Result<ActorModelState<A, H>, String>,
    earlier: Vec<ActorModelState<A, H>>,
    /// The messages in flight, with the steps in which they were sent.
    sent: Vec<(Envelope<A::Msg>, usize)>,
}

impl<'a, A: Shareable, C: Clone + Sync, H: History> Follower<'a, A, C, H> {
    fn new(model: &'a ActorModel<A, C, H>) -> Self {
        let actors = model.actors.len();
        let mut follower = Follower {
            model,
            cells: (0..actors).map(|_| Cell::unborn(None)).collect(),
            state: caught(|| model.init_states().remove(0)),
            earlier: Vec::new(),
            sent: messages(&model.init_network).into_iter().map(|envelope| (envelope, 0)).collect(),
        };
        for id in 0..actors {
            follower.react(0, id, Cause::Start);
        }
        follower
    }

    fn follow(&mut self, number: usize, action: &ActionOf<A>, effects: &mut Effects) -> TraceStep {
        let model = self.model;
        let (process, kind, mut marks) = self.describe(action);
        let before = process.map(|id| (id, self.cells[id].clone()));
        let sent = self.sent_in_step(number, action);
        if let Some((id, before)) = before {
            let fired = if let ActorModelAction::Timeout(_, timer) = action { Some(readable(timer)) } else { None };
            marks.extend(effects.of(id, &in_words::<A>(&before), &in_words::<A>(&self.cells[id]), fired.as_deref()));
            marks.extend((kind == "deliver" && sent.is_empty() && before == self.cells[id]).then(Effects::ignored));
        }
        if let Ok(state) = &self.state {
            let next = caught(|| model.next_state(state, action.clone()));
            let next = next.map(|next| next.unwrap_or_else(|| refuse_unrepeatable()));
            self.earlier.extend(std::mem::replace(&mut self.state, next).ok());
        }
        // Only actors have a place in a diagram.
        let sent = sent.into_iter().filter(|envelope| self.is_actor(envelope.dst));
        let sent = sent.map(|envelope| (usize::from(envelope.dst), readable(&envelope.msg))).collect();
        TraceStep { number, process, kind, text: model.format_action(action), sent, marks }
    }

    /// Returns the messages that the actor of a step sends.
    fn sent_in_step(&mut self, number: usize, action: &ActionOf<A>) -> Vec<Envelope<A::Msg>> {
        let (actor, local) = match action {
            ActorModelAction::Drop(_) => return Vec::new(),
            ActorModelAction::Deliver { src, dst, msg } => {
                let envelope = Envelope { src: *src, dst: *dst, msg: msg.clone() };
                return self.react(number, usize::from(*dst), Cause::Message(&envelope));
            }
            ActorModelAction::Crash(id) => {
                return self.react(number, usize::from(*id), Cause::Crash(CrashKind::Recovery));
            }
            ActorModelAction::Timeout(id, timer) => (id, Local::Timeout(timer.clone())),
            ActorModelAction::Recover(id) => (id, Local::Recover),
            ActorModelAction::SelectRandom { actor, key, random } => {
                (actor, Local::Random(key.clone(), random.clone()))
            }
        };
        self.react(number, usize::from(*actor), Cause::Local(&local))
    }

    fn is_actor(&self, id: Id) -> bool {
        usize::from(id) < self.cells.len()
    }

    /// Performs a step of an actor, and returns the sent messages.
    fn react(
        &mut self,
        number: usize,
        id: usize,
        cause: Cause<&Envelope<A::Msg>, &LocalOf<A>>,
    ) -> Vec<Envelope<A::Msg>> {
        let done = step(&self.model.actors[id], Id::from(id), &self.cells[id], cause);
        self.cells[id] = done.cell;
        self.sent.extend(done.sent.iter().map(|envelope| (envelope.clone(), number)));
        done.sent
    }

    /// Returns the actor of a step, the kind of the step, and the marks to be drawn.
    fn describe(&mut self, action: &ActionOf<A>) -> (Option<usize>, &'static str, Vec<Mark>) {
        let one = |id: &Id, kind, mark| (Some(usize::from(*id)), kind, vec![mark]);
        match action {
            ActorModelAction::Deliver { src, dst, msg } => {
                let envelope = Envelope { src: *src, dst: *dst, msg: msg.clone() };
                let stays = matches!(self.model.init_network, Network::UnorderedDuplicating(..));
                let sent_in = Some(self.sent_in(&envelope, stays));
                let message = readable(msg);
                let mark = if self.is_actor(*src) {
                    Mark::Arrival { from: usize::from(*src), sent_in, message }
                } else {
                    Mark::Local(format!("{} sends {message}", readable(src)))
                };
                one(dst, "deliver", mark)
            }
            ActorModelAction::Drop(envelope) => {
                let sent_in = self.sent_in(envelope, false);
                let (from, to) = (usize::from(envelope.src), usize::from(envelope.dst));
                let seen = self.is_actor(envelope.src) && self.is_actor(envelope.dst);
                let loss = Mark::Loss { from, to, sent_in, message: readable(&envelope.msg) };
                (None, "drop", if seen { vec![loss] } else { Vec::new() })
            }
            ActorModelAction::Timeout(id, timer) => one(id, "timeout", Mark::Local(readable(timer))),
            ActorModelAction::Crash(id) => one(id, "crash", Mark::Crash),
            ActorModelAction::Recover(id) => one(id, "recover", Mark::Recovery),
            ActorModelAction::SelectRandom { actor, key, random } => {
                one(actor, "choose", Mark::Local(format!("{key}: {}", readable(random))))
            }
        }
    }

    /// Returns the step in which the message was sent that leaves the network now, unless it stays.
    fn sent_in(&mut self, envelope: &Envelope<A::Msg>, stays: bool) -> usize {
        match self.sent.iter().position(|(sent, _)| sent == envelope) {
            Some(place) if stays => self.sent[place].1,
            Some(place) => self.sent.remove(place).1,
            None => 0,
        }
    }

    fn in_flight(&self) -> Vec<InFlight> {
        let drawn = self.sent.iter().filter(|(envelope, _)| self.is_actor(envelope.src) && self.is_actor(envelope.dst));
        let in_flight = drawn.map(|(envelope, sent_in)| InFlight {
            sent_in: *sent_in,
            from: envelope.src.into(),
            to: envelope.dst.into(),
            message: readable(&envelope.msg),
        });
        in_flight.collect()
    }

    fn end(&self) -> String {
        match &self.state {
            Ok(state) => format!("{state:?}"),
            Err(message) => last_panic().map_or(format!("panicked: {message}"), |last| format!("panicked {last}")),
        }
    }
}
