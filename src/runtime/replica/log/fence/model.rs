//! A model of the reuse of an ID, in which the real Raft actor runs behind the [`Fence`].
//!
//! Three voters shrink to voter 0 and learner 1, and then ID 2 is assigned again and promoted. Its former holder keeps
//! running, and every message to that ID reaches both holders. One action is an event and all messages that it causes
//! among the connected replicas. Partitions, elections, restarts and late messages are faults, whose number is bounded.

use super::rules::{Fence, Holders, first_incarnation};
use crate::check::check_model;
use crate::consensus::raft::{Configuration, Indication, Message, Piece, Raft, Request, Role, StateMachine, Timer};
use crate::consensus::replicated_log::{DurableOf, Payload};
use crate::event::Event;
use crate::quorum::ProcessSet;
use stateright::actor::{self, Actor, Id, Out};
use stateright::{Model, Property};
use std::borrow::Cow;
use std::collections::VecDeque;

/// The replicas are numbered like their IDs, apart from the new holder.
const FORMER: usize = 2;
const NEW: usize = 3;

const ONE_LEADER: &str = "a term has at most one leader";
const AGREEMENT: &str = "the replicas commit the same entries";
const STORED: &str = "a leader counts only entries that the holder of an ID has stored";
const LOGGED: &str = "an acknowledged command is in the log";
const CATCHES_UP: &str = "a learner that has missed the assignment catches up from the new holder";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Command {
    /// A write by this replica.
    Write(usize),
    Assign,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Machine(Vec<Command>);

impl StateMachine for Machine {
    type Command = Command;
    type Output = ();
    type Part = Command;

    fn apply(&mut self, command: &Command) {
        self.0.push(command.clone());
    }

    fn snapshot(&self) -> Vec<Command> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Command>) {
        self.0 = parts.cloned().collect();
    }
}

type Server = <Raft<Machine> as Actor>::State;

/// The settings, and the rules that a mutant can replace.
#[derive(Clone, Copy)]
struct Reuse {
    faults: u32,
    /// The only property to check, if not all are.
    only: Option<&'static str>,
    awaits_removal: bool,
    admits: fn(&Fence, Id, Holders) -> bool,
    search: fn(&mut Fence, &Server),
    set_caller: fn(&mut Fence, Option<(Id, Holders)>),
    may_campaign: fn(&Fence, Id) -> bool,
    first_incarnation: fn(u64) -> u64,
}

const REUSE: Reuse = Reuse {
    faults: 2,
    only: None,
    awaits_removal: true,
    admits: Fence::admits,
    search: |fence, server| fence.search(server, |command| (*command == Command::Assign).then_some((FORMER, 1))),
    set_caller: Fence::set_caller,
    may_campaign: Fence::may_campaign,
    first_incarnation,
};

#[derive(Clone, Debug, PartialEq, Hash)]
struct State {
    replicas: Vec<Replica>,
    /// The replicas that are cut off, as bits.
    isolated: u8,
    late: Vec<Letter>,
    faults: u32,
    has_written: bool,
    is_acknowledged: bool,
    /// Whether replica 1 has learned of the assignment from the new holder.
    has_caught_up: bool,
}

#[derive(Clone, Debug, PartialEq, Hash)]
struct Replica {
    server: Server,
    fence: Fence,
}

#[derive(Clone, Debug, PartialEq, Hash)]
struct Letter {
    sender: usize,
    to: Id,
    holders: Holders,
    message: Message<Command, Piece<Command, ()>>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    /// The leader takes the next step of the replacement.
    Advance(usize),
    /// The same, but the new holder is cut off as soon as it has its first entries.
    Interrupt(usize),
    Heartbeat(usize),
    /// The new holder proposes a command.
    Write,
    Campaign(usize),
    Restart(usize),
    Isolate(u8),
    /// The leader takes its next step, and the former holder's messages are delayed.
    Delay(usize),
    /// The leader takes its next step, and the delayed messages arrive before any others.
    Arrive(usize),
}

fn id_of(replica: usize) -> Id {
    replica.min(FORMER).into()
}

fn configuration(voters: u64, learners: u64) -> Configuration {
    Configuration::with_learners(ProcessSet::from_bits(voters), ProcessSet::from_bits(learners)).unwrap()
}

fn raft() -> Raft<Machine> {
    Raft::new(configuration(0b111, 0), Machine::default()).max_message_entries(2)
}

impl Replica {
    fn has_logged(&self, command: &Command) -> bool {
        let mut entries = self.server.durable.log.iter();
        entries.any(|entry| matches!(&entry.payload, Payload::Command(it) if it.operation.command() == Some(command)))
    }

    fn has_assigned(&self) -> bool {
        self.server.machine.0.contains(&Command::Assign)
    }
}

impl State {
    fn is_connected(&self, one: usize, other: usize) -> bool {
        self.isolated >> one & 1 == self.isolated >> other & 1
    }

    fn leaders(&self) -> impl Iterator<Item = usize> {
        (0..self.replicas.len()).filter(|replica| self.replicas[*replica].server.is_leader())
    }

    fn has_agreement(&self) -> bool {
        self.replicas.iter().all(|Replica { server: one, .. }| {
            self.replicas.iter().all(|Replica { server: other, .. }| {
                let common = one.commit.min(other.commit);
                one.durable.log.term_at(common) == other.durable.log.term_at(common)
            })
        })
    }

    /// Returns whether each leader with the assignment in its log believes no more of the new holder than is true.
    fn counts_only_stored_entries(&self) -> bool {
        let Some(new) = self.replicas.get(NEW) else { return true };
        self.replicas.iter().all(|replica| {
            let Role::Leader { followers, .. } = &replica.server.role else { return true };
            let has_assigned = replica.has_logged(&Command::Assign);
            let matched = followers.get(&id_of(NEW)).filter(|_| has_assigned).map_or(0, |progress| progress.matched);
            matched <= new.server.durable.log.last().index
        })
    }
}

impl Reuse {
    fn start(&self, replica: usize, durable: DurableOf<Machine>) -> Replica {
        let server = raft().on_start(id_of(replica), &Some(durable), &mut Out::new());
        let mut fence = Fence::new((replica == NEW).into());
        (self.search)(&mut fence, &server);
        Replica { server, fence }
    }

    /// Runs one handler of a replica, and returns its messages.
    fn step(
        &self,
        state: &mut State,
        replica: usize,
        handler: impl FnOnce(&mut Cow<Server>, &mut Out<Raft<Machine>>),
    ) -> Vec<Letter> {
        let Replica { server, fence } = &mut state.replicas[replica];
        let mut out = Out::new();
        let mut changed = Cow::Borrowed(&*server);
        handler(&mut changed, &mut out);
        *server = changed.into_owned();
        if server.machine.0.contains(&Command::Assign) {
            fence.learn(FORMER, 1);
        }
        (self.search)(fence, server);
        let mut letters = Vec::new();
        for command in out {
            match command {
                actor::Command::Send(to, Event::Wire(message)) => {
                    letters.push(Letter { sender: replica, to, holders: fence.holders(to), message });
                }
                actor::Command::Send(_, Event::Indication(Indication::Applied { .. })) => {
                    state.is_acknowledged |= replica == NEW;
                }
                _ => {}
            }
        }
        fence.set_caller(None);
        letters
    }

    fn request(&self, state: &mut State, replica: usize, request: Request<Command>) -> Vec<Letter> {
        let id = id_of(replica);
        self.step(state, replica, |server, out| raft().on_msg(id, server, id, Event::Request(request), out))
    }

    fn timeout(&self, state: &mut State, replica: usize, timer: Timer) -> Vec<Letter> {
        if timer == Timer::Election && !(self.may_campaign)(&state.replicas[replica].fence, id_of(replica)) {
            return Vec::new();
        }
        self.step(state, replica, |server, out| raft().on_timeout(id_of(replica), server, &timer, out))
    }

    fn receive(&self, state: &mut State, replica: usize, letter: &Letter) -> Vec<Letter> {
        let from = id_of(letter.sender);
        let fence = &mut state.replicas[replica].fence;
        if !(self.admits)(fence, from, letter.holders) {
            return Vec::new();
        }
        (self.set_caller)(fence, Some((from, letter.holders)));
        let had_assigned = state.replicas[1].has_logged(&Command::Assign);
        let event = Event::Wire(letter.message.clone());
        let letters = self.step(state, replica, |server, out| raft().on_msg(letter.to, server, from, event, out));
        state.has_caught_up |=
            (letter.sender, replica) == (NEW, 1) && !had_assigned && state.replicas[1].has_logged(&Command::Assign);
        letters
    }

    /// Delivers the messages that an action has caused, until none is left.
    fn settle(&self, state: &mut State, letters: Vec<Letter>, action: Action) {
        let mut letters = VecDeque::from(letters);
        while let Some(letter) = letters.pop_front() {
            if matches!(action, Action::Delay(_)) && letter.sender == FORMER {
                state.late.push(letter);
                continue;
            }
            for replica in 0..state.replicas.len() {
                let has_entries = !state.replicas[replica].server.durable.log.is_empty();
                let is_interrupted = matches!(action, Action::Interrupt(_)) && replica == NEW && has_entries;
                if id_of(replica) == letter.to && state.is_connected(letter.sender, replica) && !is_interrupted {
                    letters.extend(self.receive(state, replica, &letter));
                }
            }
        }
        if state.replicas.len() == NEW && state.replicas.iter().any(Replica::has_assigned) {
            let durable = DurableOf::<Machine> { incarnation: (self.first_incarnation)(1), ..Default::default() };
            state.replicas.push(self.start(NEW, durable));
        }
    }

    /// Takes the step that the join and the reconciler would take on this leader. In the end it hands over.
    fn advance(&self, state: &mut State, leader: usize) -> Option<Vec<Letter>> {
        let server = &state.replicas[leader].server;
        let current = server.configurations.current();
        let is_settled = server.commit == server.durable.log.last().index;
        let has_left = !current.members().contains(FORMER.into());
        let reconfigure = |configuration| Request::Reconfigure { number: 0, configuration };
        let request = match state.replicas[leader].has_assigned() {
            _ if !is_settled => return None,
            false if has_left || !self.awaits_removal => Request::Propose { number: 0, command: Command::Assign },
            false => reconfigure(configuration(0b001, 0b010)),
            true if has_left => reconfigure(configuration(0b001, 0b110)),
            true if !current.voters().contains(FORMER.into()) => reconfigure(configuration(0b101, 0b010)),
            true if server.term() == 1 => Request::Transfer { number: 0, to: id_of(NEW) },
            true => return None,
        };
        Some(self.request(state, leader, request))
    }

    /// No replica of this side has heard from a leader for a while, and `candidate` is the first to act on that.
    fn campaign(&self, state: &mut State, candidate: usize) -> Vec<Letter> {
        for replica in 0..state.replicas.len() {
            if state.is_connected(candidate, replica) && !state.replicas[replica].server.is_leader() {
                state.replicas[replica].server.leader = None;
            }
        }
        self.timeout(state, candidate, Timer::Election)
    }
}

impl Model for Reuse {
    type State = State;
    type Action = Action;

    /// Replica 0 leads, and the former holder has written. Any minority may be cut off from the start.
    fn init_states(&self) -> Vec<State> {
        let mut state = State {
            replicas: (0..NEW).map(|replica| self.start(replica, Default::default())).collect(),
            isolated: 0,
            late: Vec::new(),
            faults: 0,
            has_written: false,
            is_acknowledged: false,
            has_caught_up: false,
        };
        let letters = self.campaign(&mut state, 0);
        self.settle(&mut state, letters, Action::Campaign(0));
        let letters = self.request(&mut state, FORMER, Request::Propose { number: 0, command: Command::Write(FORMER) });
        self.settle(&mut state, letters, Action::Write);
        [0b0000, 0b0010, 0b0100, 0b1000, 0b1010, 0b1100].map(|isolated| State { isolated, ..state.clone() }).into()
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for leader in state.leaders() {
            actions.extend([Action::Advance(leader), Action::Heartbeat(leader)]);
            if state.replicas.get(NEW).is_some_and(|new| new.server.durable.log.is_empty()) {
                actions.push(Action::Interrupt(leader));
            }
            actions.extend((!state.late.is_empty()).then_some(Action::Arrive(leader)));
        }
        if state.replicas.len() > NEW && !state.has_written {
            actions.push(Action::Write);
        }
        if state.faults < self.faults {
            // Replica 0 names the other side.
            actions.extend((0..8).map(|others| Action::Isolate(others << 1)));
            actions.extend(state.leaders().filter(|_| state.late.is_empty()).map(Action::Delay));
            for (replica, local) in state.replicas.iter().enumerate() {
                actions.push(Action::Restart(replica));
                actions.extend((!local.server.is_leader()).then_some(Action::Campaign(replica)));
            }
        }
    }

    fn next_state(&self, before: &State, action: Action) -> Option<State> {
        let mut state = before.clone();
        let letters = match action {
            Action::Advance(leader) | Action::Interrupt(leader) | Action::Delay(leader) => {
                self.advance(&mut state, leader)?
            }
            Action::Arrive(leader) => {
                let letters = self.advance(&mut state, leader)?;
                [std::mem::take(&mut state.late), letters].concat()
            }
            Action::Heartbeat(leader) => self.timeout(&mut state, leader, Timer::Heartbeat),
            Action::Write => {
                state.has_written = true;
                // A replica has heard of its leader before it has the leader's log.
                state.replicas[NEW].server.leader.get_or_insert(0.into());
                self.request(&mut state, NEW, Request::Propose { number: 0, command: Command::Write(NEW) })
            }
            Action::Campaign(candidate) => self.campaign(&mut state, candidate),
            Action::Restart(replica) => {
                state.replicas[replica] = self.start(replica, before.replicas[replica].server.durable.clone());
                self.campaign(&mut state, replica)
            }
            Action::Isolate(isolated) => {
                state.isolated = isolated;
                Vec::new()
            }
        };
        self.settle(&mut state, letters, action);
        if state == *before {
            return None;
        }
        let is_fault =
            matches!(action, Action::Campaign(_) | Action::Restart(_) | Action::Isolate(_) | Action::Delay(_));
        state.faults += u32::from(is_fault);
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut all: Vec<Property<Self>> = vec![
            Property::always(ONE_LEADER, |_, it: &State| {
                let term = |leader: usize| it.replicas[leader].server.term();
                it.leaders().all(|one| it.leaders().all(|other| one == other || term(one) != term(other)))
            }),
            Property::always(AGREEMENT, |_, it: &State| it.has_agreement()),
            Property::always(STORED, |_, it: &State| it.counts_only_stored_entries()),
            Property::always(LOGGED, |_, it: &State| {
                !it.is_acknowledged || it.replicas.iter().any(|replica| replica.has_logged(&Command::Write(NEW)))
            }),
            Property::sometimes("the new holder's command is acknowledged", |_, it: &State| it.is_acknowledged),
            Property::sometimes("the new holder leads", |_, it: &State| it.leaders().any(|leader| leader == NEW)),
            Property::sometimes(CATCHES_UP, |_, it: &State| it.has_caught_up),
        ];
        all.retain(|property| self.only.is_none_or(|only| only == property.name));
        all
    }
}

fn assert_violated(reuse: Reuse, property: &'static str) {
    check_model(&Reuse { only: Some(property), ..reuse }).violated(property);
}

#[test]
fn raft_is_safe_with_a_reused_id() {
    check_model(&REUSE).verified();
}

#[test]
fn a_replica_must_ignore_messages_for_another_holder() {
    let admits = |fence: &Fence, from, holders| [0, 1].iter().any(|&to| fence.admits(from, Holders { to, ..holders }));
    assert_violated(Reuse { admits, ..REUSE }, AGREEMENT);
}

#[test]
fn a_replica_must_ignore_a_replaced_sender() {
    let admits = |fence: &Fence, from, holders| fence.admits(from, Holders { from: u64::MAX, ..holders });
    assert_violated(Reuse { admits, ..REUSE }, STORED);
}

#[test]
fn an_assignment_must_count_before_it_is_applied() {
    assert_violated(Reuse { search: |_, _| {}, ..REUSE }, STORED);
}

#[test]
fn a_response_must_go_to_the_holder_that_has_asked() {
    check_model(&Reuse { only: Some(CATCHES_UP), faults: 1, ..REUSE }).verified();
    assert_violated(Reuse { set_caller: |_, _| {}, faults: 1, ..REUSE }, CATCHES_UP);
}

#[test]
fn a_new_holder_must_not_campaign_before_its_log_has_its_assignment() {
    // Raft asserts that no leader overwrites a committed entry.
    check_model(&Reuse { may_campaign: |_, _| true, only: Some(AGREEMENT), ..REUSE }).violated("no panic");
}

#[test]
fn a_new_holder_must_skip_the_incarnations_of_the_former() {
    assert_violated(Reuse { first_incarnation: |_| 0, ..REUSE }, LOGGED);
}

#[test]
fn an_id_must_not_be_assigned_before_its_removal_is_committed() {
    assert_violated(Reuse { awaits_removal: false, ..REUSE }, STORED);
}
