//! The actor that connects an application with its algorithm.

use super::{Application, Context, Hint};
use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::fmt::{self, Debug, Formatter};
use std::time::Duration;
use synod::event::{Emit, Event, Module};
use synod::stack::inner;
use synod::stateright::actor::{Actor, Command, Id, Out};
use synod_models::run::{HINT, Input, Playground};

const LINE_MAX: usize = 80;

pub struct Host<A>(pub A);

type Inner<A> = <A as Application>::Actor;
pub type StateOf<A> = State<<Inner<A> as Actor>::State, <Inner<A> as Actor>::Storage, <A as Application>::Memory>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, D, M> {
    pub actor: S,
    pub durable: Durable<D, M>,
    pub now: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Durable<D, M> {
    actor: Option<D>,
    pub memory: M,
    pub unanswered: BTreeMap<u64, String>,
    lines: u64,
    pub is_spare: bool,
}

/// A message or a timer.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Of<T, U> {
    Actor(T),
    Application(U),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tick;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sentence(pub String);

impl<A: Application> Actor for Host<A> {
    type Msg = Event<Input, Sentence, Of<<A::Actor as Module>::Wire, A::Packet>>;
    type State = StateOf<A>;
    type Storage = Durable<<A::Actor as Actor>::Storage, A::Memory>;
    type Timer = Of<<A::Actor as Actor>::Timer, Tick>;
    type Random = <A::Actor as Actor>::Random;

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let (memory, unanswered, lines) = Default::default();
        let durable = storage.clone().unwrap_or(Durable {
            actor: self.0.first_storage(),
            memory,
            unanswered,
            lines,
            is_spare: self.0.is_spare(id),
        });
        let mut commands = Out::new();
        let actor = self.0.actor().on_start(id, &durable.actor, &mut commands);
        let mut state = State { actor, durable, now: Duration::ZERO };
        if state.durable.is_spare {
            return state;
        }
        let mut context = Context { id, state: &mut state, requests: VecDeque::new(), out };
        for number in context.state.durable.unanswered.clone().into_keys() {
            context.reply(number, "unknown: the process crashed");
        }
        self.0.on_start(&mut context);
        self.finish(context, commands);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        if state.durable.is_spare {
            *state = Cow::Owned(self.on_start(id, &Some(Durable { is_spare: false, ..state.durable.clone() }), out));
        }
        let mut context = Context { id, state: state.to_mut(), requests: VecDeque::new(), out };
        let mut commands = Out::new();
        match event {
            Event::Request(Input::Time(now)) => context.state.now = now,
            Event::Request(Input::Line(line)) => {
                if let Err(hint) = self.on_line(&mut context, &line) {
                    return context.notify(explain(hint, &A::PLAYGROUND));
                }
            }
            Event::Wire(Of::Actor(message)) => commands = self.deliver(&mut context, from, Event::Wire(message)),
            Event::Wire(Of::Application(packet)) => self.0.on_packet(&mut context, from, packet),
            Event::Indication(_) => {}
        }
        self.finish(context, commands);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        let mut context = Context { id, state: state.to_mut(), requests: VecDeque::new(), out };
        let Of::Actor(timer) = timer else {
            self.0.on_wake(&mut context);
            return self.finish(context, Out::new());
        };
        let commands = inner::handle(&mut context.state.actor, |it, out| self.0.actor().on_timeout(id, it, timer, out));
        self.finish(context, commands);
    }

    fn on_random(&self, id: Id, state: &mut Cow<Self::State>, value: &Self::Random, out: &mut Out<Self>) {
        let context = Context { id, state: state.to_mut(), requests: VecDeque::new(), out };
        let commands = inner::handle(&mut context.state.actor, |it, out| self.0.actor().on_random(id, it, value, out));
        self.finish(context, commands);
    }
}

impl<A: Application> Host<A> {
    fn on_line(&self, context: &mut Context<'_, A>, line: &str) -> Result<(), Hint> {
        let (line, durable) = (normalize(line)?, &mut context.state.durable);
        durable.lines += 1;
        let number = durable.lines;
        durable.unanswered.insert(number, line.clone());
        self.0.on_line(context, number, &Vec::from_iter(line.split(' ')))
    }

    fn deliver(&self, context: &mut Context<'_, A>, from: Id, event: <A::Actor as Actor>::Msg) -> Out<A::Actor> {
        inner::handle(&mut context.state.actor, |state, out| self.0.actor().on_msg(context.id, state, from, event, out))
    }

    /// Executes the algorithm's commands and the application's requests, until neither has any left.
    fn finish(&self, mut context: Context<'_, A>, mut commands: Out<A::Actor>) {
        let id = context.id;
        loop {
            for command in commands {
                match command {
                    Command::Send(to, Event::Wire(mut message)) => {
                        if to != id {
                            self.0.on_send(&mut context, to, &mut message);
                        }
                        context.out.wire(to, Of::Actor(message));
                    }
                    Command::Send(_, Event::Indication(indication)) => self.0.on_indication(&mut context, indication),
                    Command::Send(_, Event::Request(_)) => unreachable!("an algorithm sends no requests"),
                    Command::Save(storage) => context.state.durable.actor = Some(storage),
                    Command::SetTimer(timer, duration) => context.out.set_timer(Of::Actor(timer), duration),
                    Command::CancelTimer(timer) => context.out.cancel_timer(Of::Actor(timer)),
                    Command::ChooseRandom(key, values) => context.out.choose_random(key, values),
                }
            }
            let Some(request) = context.requests.pop_front() else { break };
            commands = self.deliver(&mut context, id, Event::Request(request));
        }
        context.out.save(context.state.durable.clone());
    }
}

/// Returns the line with single spaces, and its first word in lowercase.
fn normalize(line: &str) -> Result<String, Hint> {
    if line.chars().count() > LINE_MAX {
        return Err(Hint::Because("A request can have at most 80 characters."));
    }
    let mut words = line.split_whitespace();
    let verb = words.next().ok_or(Hint::Usage)?.to_lowercase();
    Ok(words.fold(verb, |line, word| line + " " + word))
}

fn explain(hint: Hint, playground: &Playground) -> String {
    let examples = Vec::from_iter(playground.examples.iter().map(|(example, _)| *example));
    match hint {
        Hint::Usage => format!("{HINT}Expected a request such as: {}.", examples.join("; ")),
        Hint::Because(why) => format!("{HINT}{why}"),
    }
}

/// Omits the copy of the algorithm's storage.
impl<S: Debug, D, M: Debug> Debug for State<S, D, M> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Durable { memory, unanswered, .. } = &self.durable;
        let mut state = f.debug_struct("State");
        state.field("actor", &self.actor).field("application", memory).field("unanswered", unanswered).finish()
    }
}

impl<T: Debug, U: Debug> Debug for Of<T, U> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Of::Actor(it) => it.fmt(f),
            Of::Application(it) => it.fmt(f),
        }
    }
}

impl Debug for Sentence {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
