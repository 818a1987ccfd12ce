//! The handlers of a replica: inputs go into the log, and the leader carries out the effects of those that are applied.

use super::machine::Output;
use super::state::Replica;
use super::{
    Choice, Command, CommandOf, Group, Indication, Log, LogState, Message, Refusal, Replicable, Storage, Timer,
};
use crate::consensus::replicated_log::{self, Request};
use crate::event::{Emit, Event};
use crate::size;
use crate::stack::inner;
use stateright::actor::{self, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;

/// A replica while it takes a step.
pub(super) struct Server<'s, A: Replicable, L: Log<A>> {
    pub group: &'s Group<A, L>,
    pub log: &'s L,
    pub state: &'s mut Replica<CommandOf<A>, L::State>,
    pub out: &'s mut Out<Group<A, L>>,
}

impl<A: Replicable, L: Log<A>> Server<'_, A, L> {
    pub fn start(
        group: &Group<A, L>,
        log: &L,
        storage: Option<L::Storage>,
        out: &mut Out<Group<A, L>>,
    ) -> Replica<CommandOf<A>, L::State> {
        let mut commands = Out::new();
        let started = log.on_start(group.member(group.node), &storage, &mut commands);
        let mut state =
            Replica { log: started, waiting: VecDeque::new(), proposals: 0, leader: None, is_leader: false };
        let mut server = Server { group, log, state: &mut state, out };
        server.pass_on(commands);
        server.carry_out(true);
        state
    }

    pub fn on_request(&mut self, request: A::Request) {
        let reason = if size::of(&request) > self.group.input_limit {
            Refusal::TooLarge
        } else if self.state.waiting.len() >= self.group.backlog {
            Refusal::Full
        } else {
            return self.submit(Command::Request(request));
        };
        self.out.indicate(self.group.node, Indication::Refused { request, reason });
    }

    /// Every voter gets the message, so only a leader proposes it. While the log is full, it counts as lost.
    pub fn on_message(&mut self, from: Id, message: A::Wire) {
        // Without this: mutant every_replica_proposes.
        if self.state.is_leader && self.state.waiting.is_empty() && size::of(&message) <= self.group.input_limit {
            self.submit(Command::Message(from, message));
        }
    }

    /// Only a leader's timers follow the actor's. Those of a former leader may have been reset since.
    pub fn on_timeout(&mut self, timer: &A::Timer) {
        // Without this: mutant former_leader_fires_timers.
        if self.state.is_leader
            && let Some((serial, _)) = self.state.log.machine().timer(timer)
        {
            self.submit(Command::Timeout(serial, timer.clone()));
        }
    }

    pub fn on_random(&mut self, choice: &Choice<A::Random>) {
        self.submit(Command::Random(choice.serial, choice.value.clone()));
    }

    pub fn on_log_message(&mut self, from: Id, message: L::Wire) {
        let from = self.group.member(from);
        self.run_log(|log, id, state, out| log.on_msg(id, state, from, Event::Wire(message), out));
        self.propose_waiting();
    }

    pub fn on_log_timeout(&mut self, timer: &L::Timer) {
        self.run_log(|log, id, state, out| log.on_timeout(id, state, timer, out));
        self.propose_waiting();
    }

    pub fn transfer_leadership(&mut self, to: Id) {
        let request = Event::Request(Request::Transfer { number: u64::MAX, to: self.group.member(to) });
        self.run_log(|log, id, state, out| log.on_msg(id, state, id, request, out));
    }

    fn submit(&mut self, command: CommandOf<A>) {
        self.state.waiting.push_back(command);
        self.propose_waiting();
    }

    /// Proposes the waiting inputs in order, until the log refuses one. The log retransmits those that it accepts.
    fn propose_waiting(&mut self) {
        while self.state.leader.is_some()
            && let Some(command) = self.state.waiting.front().cloned()
        {
            let request = Event::Request(Request::Propose { number: self.state.proposals, command });
            let is_refused = self.run_log(|log, id, state, out| log.on_msg(id, state, id, request, out));
            if is_refused {
                return;
            }
            self.state.proposals += 1;
            self.state.waiting.pop_front();
        }
    }

    /// Runs a handler of the log, and carries out what follows. Returns `true` if the log has refused a proposal.
    fn run_log(&mut self, handler: impl FnOnce(&L, Id, &mut Cow<L::State>, &mut Out<L>)) -> bool {
        let (log, id) = (self.log, self.group.member(self.group.node));
        let is_at_start = self.state.log.machine().steps() == 0;
        let commands = inner::handle(&mut self.state.log, |state, out| handler(log, id, state, out));
        let is_refused = self.pass_on(commands);
        self.carry_out(is_at_start);
        is_refused
    }

    /// Translates the commands of the log. Returns `true` if a refusal is among them.
    fn pass_on(&mut self, commands: Out<L>) -> bool {
        let mut is_refused = false;
        for command in commands {
            match command {
                actor::Command::Send(to, Event::Wire(message)) => {
                    self.out.wire(self.group.node_of(to), Message::Log(message));
                }
                actor::Command::Send(_, Event::Indication(replicated_log::Indication::Refused { .. })) => {
                    is_refused = true;
                }
                actor::Command::Save(storage) => self.out.save(Storage::Log(storage)),
                actor::Command::SetTimer(timer, duration) => self.out.set_timer(Timer::Log(timer), duration),
                actor::Command::CancelTimer(timer) => self.out.cancel_timer(Timer::Log(timer)),
                actor::Command::Send(..) | actor::Command::ChooseRandom(..) => {}
            }
        }
        is_refused
    }

    /// Carries out the effects of the inputs that the log has just applied.
    fn carry_out(&mut self, was_at_start: bool) {
        let (node, was_leader) = (self.group.node, self.state.is_leader);
        self.state.leader = self.state.log.leader().map(|member| self.group.node_of(member));
        self.state.is_leader = self.state.leader == Some(node);
        // Without this: mutant new_leader_sets_no_timers.
        if self.state.is_leader && !was_leader {
            self.take_over(was_at_start);
        }
        for output in self.state.log.machine_mut().take_outputs() {
            match output {
                Output::Indicate(number, indication) => {
                    self.out.indicate(node, Indication::Replicated { number, indication });
                }
                Output::Skip(next) => self.out.indicate(node, Indication::Skipped { next }),
                // Without this: mutant every_replica_sends.
                Output::Send(..) | Output::Timer(_) | Output::Choice(_) if !self.state.is_leader => {}
                Output::Send(to, message) => self.group.send(to, message, self.out),
                Output::Timer(timer) => self.mirror_timer(timer),
                Output::Choice(key) => self.mirror_choice(key),
            }
        }
    }

    /// Starts all pending timers and choices at a new leader. It cannot know how long a timer has run elsewhere.
    fn take_over(&mut self, was_at_start: bool) {
        let machine = self.state.log.machine();
        if was_at_start {
            machine.first_messages().iter().for_each(|(to, message)| self.group.send(*to, message.clone(), self.out));
        }
        let (timers, keys) =
            (Vec::from_iter(machine.timers().cloned()), Vec::from_iter(machine.choices().keys().cloned()));
        timers.into_iter().for_each(|timer| self.mirror_timer(timer));
        keys.into_iter().for_each(|key| self.mirror_choice(key));
    }

    /// Sets or cancels a timer of this node, as the actor has done.
    fn mirror_timer(&mut self, timer: A::Timer) {
        match self.state.log.machine().timer(&timer) {
            Some((_, duration)) => self.out.set_timer(Timer::Actor(timer), duration),
            None => self.out.cancel_timer(Timer::Actor(timer)),
        }
    }

    /// Requests or withdraws a choice of this node, as the actor has done.
    fn mirror_choice(&mut self, key: String) {
        let pending = self.state.log.machine().choices().get(&key).into_iter();
        let choices = pending
            .flat_map(|&(serial, ref values)| values.iter().map(move |value| Choice { serial, value: value.clone() }));
        self.out.choose_random(key, choices.collect());
    }
}
