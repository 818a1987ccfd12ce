//! Workloads for view-based replication in which scripts issue the views, the restarts and concurrent calls. Every
//! request must get its response.

use super::views::{Host, Make, Replicating, as_command};
use Action::{Announce, Await, Call, Join, Restart, Start};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use synod::consistency::Operation::{self, Read, Write};
use synod::consistency::{self, Answer, HistoryChecker, Linearizable, Register};
use synod::event::{Emit, Event, Module};
use synod::register::Request;
use synod::replication::view::{self, Indication, View};
use synod::stack::{Layer, Stack, inner};
use synod::system::{Network, Observation, Processes, Script, System};
use synod_models_common::register::Value;

/// A step of a script.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Action {
    /// Requests an operation, and waits for its response.
    Call(Operation<Value>),
    /// Requests an operation, without waiting.
    Start(Operation<Value>),
    /// Starts the view with this number and these members, and waits until the process has joined it.
    Join(u64, &'static [usize]),
    /// Starts a view, without waiting.
    Announce(u64, &'static [usize]),
    /// Waits until the process has joined the view with this number.
    Await(u64),
    /// Crashes and restarts the process in one step, so that its links lose no message.
    Restart,
}

/// The response to an action. It is `None` if the action does not wait.
type Response = Option<Indication<Option<Value>>>;

/// A process that follows a script.
#[derive(Clone)]
pub struct Scripted<A>(A);

/// The state of a [`Scripted`] process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, D> {
    actor: S,
    saved: Option<D>,
    /// The last view that the process has reported joining.
    joined: Option<u64>,
}

/// The request ID of a write is its value, and that of a read is 0.
fn number(operation: &Operation<Value>) -> u64 {
    if let Write(value) = operation { u64::from(*value) } else { 0 }
}

impl<A: Replicating> Scripted<A> {
    fn pass_on(me: Id, commands: Out<A>, state: &mut State<A::State, A::Storage>, out: &mut Out<Self>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                Command::Send(_, Event::Indication(indication)) => {
                    if let Indication::Joined(number) = indication {
                        state.joined = Some(number);
                    }
                    out.indicate(me, Some(indication));
                }
                Command::Save(storage) => out.save(state.saved.insert(storage).clone()),
                Command::ChooseRandom(key, _) if synod::declaration::is_declaration(&key) => {}
                _ => unreachable!("the algorithms have no timers and make no choices"),
            }
        }
    }
}

impl<A: Replicating> Actor for Scripted<A> {
    type Msg = Event<Action, Response, A::Wire>;
    type State = State<A::State, A::Storage>;
    type Storage = A::Storage;
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, stored: &Option<A::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let mut state =
            State { actor: self.0.on_start(me, stored, &mut commands), saved: stored.clone(), joined: None };
        Self::pass_on(me, commands, &mut state, out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Request(Start(_) | Announce(..) | Restart) = event {
            out.indicate(me, None);
        }
        let event = match event {
            Event::Request(Call(operation) | Start(operation)) => Event::Request(as_command(&match operation {
                Read => Request::Read { number: number(&operation) },
                Write(value) => Request::Write { number: number(&operation), value },
            })),
            Event::Request(Join(number, members) | Announce(number, members)) => {
                Event::Request(view::Request::View(View::new(number, members.iter().copied())))
            }
            Event::Request(Await(_)) => return out.indicate(me, state.joined.map(Indication::Joined)),
            Event::Request(Restart) => return *state = Cow::Owned(self.on_start(me, &state.saved, out)),
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        let state = state.to_mut();
        let commands = inner::handle(&mut state.actor, |state, out| self.0.on_msg(me, state, from, event, out));
        Self::pass_on(me, commands, state, out);
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

impl<P, B> Host for Scripted<Stack<P, B>>
where
    P: Layer<Request = view::Request<Option<Value>>, Indication = Indication<Option<Value>>, Storage = (u64, View)>,
    B: Module<Request = P::RequestBelow, Indication = P::IndicationBelow>,
    Stack<P, B>: Clone,
{
    type Member = P::State;

    fn member(state: &Self::State) -> &P::State {
        &state.actor.layer
    }

    fn saved(storage: &Self::Storage) -> Option<&(u64, View)> {
        storage.layer.as_deref()
    }
}

/// The calls of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    checker: Linearizable<Register<Value>>,
    open: BTreeMap<consistency::Call, Operation<Value>>,
    has_wrong_response: bool,
}

impl History {
    fn observe(&mut self, seen: &Observation<Action, Response>) {
        match *seen {
            Observation::Request { process, request: Call(ref operation) | Start(ref operation) } => {
                let call = consistency::Call { process, number: number(operation) };
                self.checker.call(call, operation.clone());
                self.open.insert(call, operation.clone());
            }
            Observation::Request { process, request: Restart } => {
                self.checker.crash(process);
                self.open.retain(|call, _| call.process != process);
            }
            Observation::Indication { process, indication: Some(Indication::Answered(number, output)) } => {
                let call = consistency::Call { process, number };
                match self.open.remove(&call) {
                    Some(Read) => self.checker.answer(call, Answer::Value(output)),
                    Some(Write(value)) if output == Some(value) => self.checker.answer(call, Answer::Written),
                    _ => self.has_wrong_response = true,
                }
            }
            _ => {}
        }
    }
}

/// A system of processes that follow scripts.
pub type Scenario<A> = System<Scripted<A>, History>;

/// Returns a process for each script, in a first view with the members `first`.
pub fn scenario<A: Replicating>(make: Make<A>, first: &[usize], scripts: &[&[Action]]) -> Scenario<A> {
    let is_response = |action: &Action, response: &Response| match (action, response) {
        (Call(operation), Some(Indication::Answered(of, _))) => *of == number(operation),
        (Join(number, _) | Await(number), Some(Indication::Joined(of))) => of == number,
        (Start(_) | Announce(..) | Restart, None) => true,
        _ => false,
    };
    let lengths = Vec::from_iter(scripts.iter().map(|script| script.len()));
    let have_ended = move |all: Processes<'_, Scripted<A>>| {
        all.iter().zip(&lengths).all(|((_, one), length)| usize::from(one.asked) == *length && one.waiting.is_none())
    };
    let process = Scripted(make(scripts.len(), View::new(0, first.iter().copied())));
    let add = |system: Scenario<A>, (id, script): (usize, &&[Action])| {
        system.script(id, Script::in_turn(script.to_vec(), is_response))
    };
    let checker = Linearizable::new(Register(None));
    let system = System::new(vec![process; scripts.len()])
        .observing(History { checker, open: BTreeMap::new(), has_wrong_response: false }, History::observe)
        .network(Network::fifo())
        .always("atomicity")
        .history(|history| history.checker.is_satisfied())
        .always("each response has the output of a pending call")
        .history(|history| !history.has_wrong_response)
        .sometimes("all clients finish their requests")
        .processes(have_ended.clone())
        .eventually_always("every request gets a response")
        .everything(move |seen| seen.history.open.is_empty() && have_ended(seen.processes));
    scripts.iter().enumerate().fold(system, add)
}

/// A client has two open writes while the members swap roles. Both announce the view, so that the news can overtake the
/// responses of either.
pub fn pipelined<A: Replicating>(make: Make<A>) -> Scenario<A> {
    let member = [Announce(1, &[1, 0])];
    scenario(make, &[0, 1], &[&member, &member, &[Start(Write(1)), Call(Write(2)), Call(Read)]])
}

/// The members swap roles and swap back, whether or not the first change is complete.
pub fn overtaken<A: Replicating>(make: Make<A>) -> Scenario<A> {
    let views = [Announce(1, &[1, 0]), Announce(2, &[0, 1]), Call(Read)];
    scenario(make, &[0, 1], &[&[Start(Write(1)), Call(Write(2))], &[], &views])
}

/// A new member gets up to three chunks, in a transfer that the next view may interrupt. Then it leads.
pub fn transfer<A: Replicating>(make: Make<A>) -> Scenario<A> {
    let joining = [Announce(1, &[0, 1]), Join(2, &[0, 1]), Join(3, &[1, 0]), Call(Read)];
    scenario(make, &[0], &[&[Call(Write(1)), Call(Write(2)), Call(Write(3))], &joining])
}

/// A client restarts twice with an open call, and the view changes.
pub fn client_restarts<A: Replicating>(make: Make<A>) -> Scenario<A> {
    let client = [Start(Write(1)), Restart, Start(Write(2)), Restart, Call(Write(3)), Call(Read)];
    scenario(make, &[0], &[&[Announce(1, &[0, 1])], &[], &client])
}

/// The first member restarts, joins again as the last, and takes its place back.
pub fn member_restarts<A: Replicating>(make: Make<A>) -> Scenario<A> {
    let first = [Start(Write(1)), Restart, Join(1, &[1, 0]), Join(2, &[0, 1])];
    scenario(make, &[0, 1], &[&first, &[Call(Write(2)), Call(Read)]])
}

/// A member that has restarted is put first, so that its view cannot begin. The next view can.
pub fn empty_leader<A: Replicating>(make: Make<A>) -> Scenario<A> {
    let restarted = [Restart, Announce(1, &[1, 0]), Start(Read), Join(2, &[0, 1])];
    scenario(make, &[0, 1], &[&[Call(Write(1)), Call(Write(2))], &restarted])
}

/// Process 2 restarts, serves the reads of the three `members`, and is removed because of its crash.
pub fn removed_reader<A: Replicating>(make: Make<A>, members: &'static [usize]) -> Scenario<A> {
    let reader = [Restart, Join(1, &[0, 1, 2]), Join(2, members), Call(Read)];
    // The first write shows that the earlier readers have joined view 2.
    let survivor = [Await(2), Call(Write(1)), Announce(3, &[1]), Call(Write(2))];
    scenario(make, &[0, 1], &[&[], &survivor, &reader])
}
