//! A member of a view: its copy, and what it leaves to the scheme by which commands reach the other copies.

use super::{Body, Call, InViews, Message};
use crate::consensus::replicated_log::{StateMachine, Turn};
use crate::event::Data;
use crate::link::Send;
use crate::replication::view::View;
use crate::stack::Outputs;
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The state and the handlers of a member within one view. No output may reach a client before all members have its commands.
pub trait Scheme<M: StateMachine>: Data {
    /// The name for people.
    const NAME: &str;

    /// Returns the member that answers reads.
    fn reader(view: &View) -> Id;
    /// Returns the state of a member, where all have the same copy.
    fn first(me: Id, view: &View) -> Self;
    /// The member has the copy with which a later view begins, and others may not.
    fn on_joined(&mut self, member: &mut Member<'_, M, Self>);
    /// A command has come.
    fn on_command(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>);
    /// A query has come.
    fn on_read(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>);
    /// Another member says how many commands it has.
    fn on_has(&mut self, _from: Id, _commands: u64, _member: &mut Member<'_, M, Self>) {}
}

/// A copy of the machine, which applies no call twice.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Replica<M: StateMachine> {
    /// The machine.
    pub machine: M,
    /// The outputs of the calls that may come again in a later view.
    pub outputs: BTreeMap<(Id, Turn), M::Output>,
}

impl<M: StateMachine> Replica<M> {
    /// Applies a call, unless that was done before. Returns its output.
    pub fn apply(&mut self, call: &Call<M::Command>) -> M::Output {
        while let Some((&over, _)) = self.outputs.range(..(call.client, call.oldest)).next_back()
            && over.0 == call.client
        {
            self.outputs.remove(&over);
        }
        self.outputs.entry((call.client, call.turn)).or_insert_with(|| self.machine.apply(&call.command)).clone()
    }
}

/// A member while it takes a step.
pub struct Member<'a, M: StateMachine, S: Scheme<M>> {
    /// Its id.
    pub me: Id,
    /// Its view.
    pub view: &'a View,
    /// Its copy.
    pub replica: &'a mut Replica<M>,
    pub(super) out: &'a mut Outputs<InViews<M, S>>,
}

impl<M: StateMachine, S: Scheme<M>> Member<'_, M, S> {
    /// Sends a message.
    pub fn send(&mut self, to: Id, body: Body<M::Command, M::Output, M::Part>) {
        self.out.request(Send { to, message: Message(self.view.clone(), body) });
    }

    /// Sends the copy, in place of the receiver's.
    pub fn send_state(&mut self, to: Id) {
        let mut parts = self.replica.machine.snapshot();
        let last = parts.pop();
        parts.into_iter().for_each(|part| self.send(to, Body::Part(part)));
        self.send(to, Body::Install(last, self.replica.outputs.clone().into_iter().collect()));
    }
}
