//! The handlers of a node, which is a replica or runs an unreplicated process.

use super::replica::Server;
use super::state::Node;
use super::{Choice, Group, Indication, Log, Message, Replicable, State, StateOf, Storage, Timer};
use crate::event::{Emit, Event};
use crate::stack::inner;
use crate::step::Misuse;
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

impl<A: Replicable, L: Log<A>> Actor for Group<A, L> {
    type Msg = Event<A::Request, Indication<A::Request, A::Indication>, Message<A::Wire, L::Wire>>;
    type State = StateOf<A, L>;
    type Storage = Storage<A::Storage, L::Storage>;
    type Timer = Timer<A::Timer, L::Timer>;
    type Random = Choice<A::Random>;

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let (own, given) = (usize::from(self.node), usize::from(id));
        assert!(own == given, "the actor of node {own} was started as node {given}: create it for that node");
        self.declare(out);
        State(match (&self.log, storage.clone()) {
            (Some(log), None) => Node::Replica(Server::start(self, log, None, out)),
            (Some(log), Some(Storage::Log(saved))) => Node::Replica(Server::start(self, log, Some(saved), out)),
            (None, None) => Node::Single(self.start_single(None, out)),
            (None, Some(Storage::Actor(saved))) => Node::Single(self.start_single(Some(saved), out)),
            _ => panic!("the storage of node {own} was written under another layout: restore that layout"),
        })
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let (actor, id) = (&self.actor, self.process);
        let Some(sender) = self.layout.process_of(from) else { return };
        match (self.role(state, out), event) {
            (Role::Replica(mut server), Event::Request(request)) => server.on_request(request),
            (Role::Replica(mut server), Event::Wire(Message::Actor(message))) => server.on_message(sender, message),
            (Role::Replica(mut server), Event::Wire(Message::Log(message))) if sender == id => {
                server.on_log_message(from, message);
            }
            (Role::Single(state, out), Event::Request(request)) => {
                self.run_single(state, out, |state, out| actor.on_msg(id, state, id, Event::Request(request), out));
            }
            (Role::Single(state, out), Event::Wire(Message::Actor(message))) => {
                self.run_single(state, out, |state, out| actor.on_msg(id, state, sender, Event::Wire(message), out));
            }
            (_, Event::Wire(Message::Log(_)) | Event::Indication(_)) => {}
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        match (self.role(state, out), timer) {
            (Role::Replica(mut server), Timer::Actor(timer)) => server.on_timeout(timer),
            (Role::Replica(mut server), Timer::Log(timer)) => server.on_log_timeout(timer),
            (Role::Single(state, out), Timer::Actor(timer)) => {
                self.run_single(state, out, |state, out| self.actor.on_timeout(self.process, state, timer, out));
            }
            (Role::Single(..), Timer::Log(_)) => {}
        }
    }

    fn on_random(&self, _: Id, state: &mut Cow<Self::State>, choice: &Self::Random, out: &mut Out<Self>) {
        match self.role(state, out) {
            Role::Replica(mut server) => server.on_random(choice),
            Role::Single(state, out) => {
                self.run_single(state, out, |state, out| self.actor.on_random(self.process, state, &choice.value, out));
            }
        }
    }

    fn name(&self) -> String {
        let name = self.actor.name();
        self.log.as_ref().map_or(name.clone(), |log| format!("{name} on {}", log.name()))
    }
}

enum Role<'s, A: Replicable, L: Log<A>> {
    Replica(Server<'s, A, L>),
    Single(&'s mut A::State, &'s mut Out<Group<A, L>>),
}

impl<A: Replicable, L: Log<A>> Group<A, L> {
    /// A handler for a leader that cannot serve: asks the log to make the node `to` the leader. It has no effect unless
    /// this node leads, `to` is a voter of its group, and the log supports transfers, as Raft does.
    pub fn transfer_leadership(&self, state: &mut Cow<StateOf<A, L>>, to: Id, out: &mut Out<Self>) {
        if let Role::Replica(mut server) = self.role(state, out)
            && self.layout.process_of(to) == Some(self.process)
        {
            server.transfer_leadership(to);
        }
    }

    fn role<'s>(&'s self, state: &'s mut Cow<StateOf<A, L>>, out: &'s mut Out<Self>) -> Role<'s, A, L> {
        match (&mut state.to_mut().0, &self.log) {
            (Node::Replica(state), Some(log)) => Role::Replica(Server { group: self, log, state, out }),
            (Node::Single(state), _) => Role::Single(state, out),
            (Node::Replica(_), None) => unreachable!("only a node with a log starts as a replica"),
        }
    }

    /// Sends a message of the actor to a logical process. The sender does not know which of its voters leads.
    pub(super) fn send(&self, to: Id, message: A::Wire, out: &mut Out<Self>) {
        let voters = self.layout.voters_of(to);
        let messages = std::iter::repeat_n(message, voters.len());
        voters.zip(messages).for_each(|(node, message)| out.wire(node, Message::Actor(message)));
    }

    fn start_single(&self, storage: Option<A::Storage>, out: &mut Out<Self>) -> A::State {
        let mut commands = Out::new();
        let state = self.actor.on_start(self.process, &storage, &mut commands);
        self.pass_on(commands, out);
        state
    }

    fn run_single(
        &self,
        state: &mut A::State,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<A::State>, &mut Out<A>),
    ) {
        self.pass_on(inner::handle(state, handler), out);
    }

    /// Translates the commands of an unreplicated process.
    fn pass_on(&self, commands: Out<A>, out: &mut Out<Self>) {
        let process = self.process;
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => {
                    assert!(usize::from(to) < self.layout.processes(), "{}", Misuse::UnknownProcess { process, to });
                    self.send(to, message, out);
                }
                Command::Send(to, Event::Indication(indication)) => {
                    assert!(to == process, "{}", Misuse::ForeignIndication { process, to });
                    out.indicate(self.node, Indication::Local(indication));
                }
                Command::Send(_, Event::Request(_)) => panic!("{}", Misuse::SentRequest { process }),
                Command::Save(storage) => out.save(Storage::Actor(storage)),
                Command::SetTimer(timer, duration) => out.set_timer(Timer::Actor(timer), duration),
                Command::CancelTimer(timer) => out.cancel_timer(Timer::Actor(timer)),
                Command::ChooseRandom(key, values) => {
                    out.choose_random(key, values.into_iter().map(|value| Choice { serial: 0, value }).collect());
                }
            }
        }
    }
}
