//! A member of a view: its replica, and the scheme that carries commands to the other replicas.

use super::{Body, Call, InViews, Message};
use crate::consensus::replicated_log::{StateMachine, Turn};
use crate::event::Data;
use crate::link::Send;
use crate::replication::view::View;
use crate::stack::Outputs;
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The state and handlers of a member within one view. An output must not reach a client before every member has the
/// commands that it depends on.
pub trait Scheme<M: StateMachine>: Data {
    /// The display name.
    const NAME: &str;

    /// Returns the member that serves reads.
    fn reader(view: &View) -> Id;
    /// Returns a member's initial state in a view whose replicas are all equal.
    fn first(me: Id, view: &View) -> Self;
    /// Called when the member has the initial state of a new view. Other members may not have it yet.
    fn on_joined(&mut self, member: &mut Member<'_, M, Self>);
    /// Handles a command.
    fn on_command(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>);
    /// Handles a query.
    fn on_read(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>);
    /// Handles another member's acknowledgment of the number of commands that it has.
    fn on_has(&mut self, _from: Id, _commands: u64, _member: &mut Member<'_, M, Self>) {}
}

/// A replica of the state machine that applies each call at most once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Replica<M: StateMachine> {
    /// The state machine.
    pub machine: M,
    /// The outputs of calls that clients may retry in a later view.
    pub outputs: BTreeMap<(Id, Turn), M::Output>,
}

impl<M: StateMachine> Replica<M> {
    /// Applies a call unless it is a duplicate, and returns its output.
    pub fn apply(&mut self, call: &Call<M::Command>) -> M::Output {
        while let Some((&over, _)) = self.outputs.range(..(call.client, call.oldest)).next_back()
            && over.0 == call.client
        {
            self.outputs.remove(&over);
        }
        self.outputs.entry((call.client, call.turn)).or_insert_with(|| self.machine.apply(&call.command)).clone()
    }
}

/// The context of a member during a step.
pub struct Member<'a, M: StateMachine, S: Scheme<M>> {
    /// The member's ID.
    pub me: Id,
    /// The member's view.
    pub view: &'a View,
    /// The member's replica.
    pub replica: &'a mut Replica<M>,
    pub(super) out: &'a mut Outputs<InViews<M, S>>,
}

impl<M: StateMachine, S: Scheme<M>> Member<'_, M, S> {
    /// Sends a message.
    pub fn send(&mut self, to: Id, body: Body<M::Command, M::Output, M::Part>) {
        self.out.request(Send { to, message: Message(self.view.clone(), body) });
    }

    /// Transfers this member's state to `to`, where it replaces the replica.
    pub fn send_state(&mut self, to: Id) {
        let mut parts = self.replica.machine.snapshot();
        let last = parts.pop();
        parts.into_iter().for_each(|part| self.send(to, Body::Part(part)));
        self.send(to, Body::Install(last, self.replica.outputs.clone().into_iter().collect()));
    }
}
