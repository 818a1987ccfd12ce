//! Model-checks Raft in rounds: the real actor, several of whose steps are one step that sends before its save.
//!
//! A leader holds what the node's own [rules](RoundRules) select. A timer that may fire at any moment begins the round,
//! so the systems cover every pace. Like a replica's, a request is a batch of Raft's requests. Messages may be lost,
//! duplicated and reordered. Raft's retransmission timers never fire, and each term has fixed candidates.

use super::RoundRules;
use crate::check::check;
use crate::consensus::raft::{self, Configuration, DurableOf, Indication, MessageOf, Raft, Request, Role};
use crate::consensus::raft::{Payload, StateMachine, StateOf};
use crate::event::Event;
use crate::quorum::ProcessSet;
use crate::system::{Faults, Life, Limit, Network, Process, Processes, Script, System, processes};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

const STORED: &str = "committed entries are on a majority";

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Journal(Vec<u8>);

impl StateMachine for Journal {
    type Command = u8;
    type Output = ();
    type Part = u8;

    fn apply(&mut self, command: &u8) {
        self.0.push(*command);
    }

    fn snapshot(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u8>) {
        self.0 = parts.copied().collect();
    }
}

type Server = Raft<Journal>;
type Input = (Id, <Server as Actor>::Msg);

#[derive(Clone)]
struct InRounds(Server);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct State {
    server: StateOf<Journal>,
    forwarded: Vec<(Id, MessageOf<Journal>)>,
    own: Vec<Request<u8>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
enum Timer {
    Election,
    Round,
}

impl Actor for InRounds {
    type Msg = Event<Vec<Request<u8>>, Indication<()>, MessageOf<Journal>>;
    type State = State;
    type Storage = DurableOf<Journal>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> State {
        let mut effects = Out::new();
        let server = self.0.on_start(id, storage, &mut effects);
        pass_on(effects, out);
        State { server, forwarded: Vec::new(), own: Vec::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let rules = RoundRules::<Server>::raft();
        let state = state.to_mut();
        let holds = state.server.is_leader();
        match event {
            Event::Request(requests) if holds && requests.iter().any(rules.is_proposal) => state.own.extend(requests),
            // Raft would ignore a proposal of an earlier term at any later time too.
            Event::Wire(message)
                if holds && message.term >= state.server.term() && (rules.is_forwarded_proposal)(&message) =>
            {
                // Raft ignores a second copy in the same round.
                if !state.forwarded.contains(&(from, message.clone())) {
                    state.forwarded.push((from, message));
                }
            }
            Event::Request(requests) => {
                return self.step(id, state, requests.into_iter().map(|request| (id, Event::Request(request))), out);
            }
            Event::Wire(message) => return self.step(id, state, [(from, Event::Wire(message))], out),
            Event::Indication(_) => return,
        }
        out.set_timer(Timer::Round, Duration::ZERO..Duration::ZERO);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
        if *timer == Timer::Election {
            let mut server = Cow::Owned(state.server.clone());
            let mut effects = Out::new();
            self.0.on_timeout(id, &mut server, &raft::Timer::Election, &mut effects);
            state.server = server.into_owned();
            return pass_on(effects, out);
        }
        let forwarded = state.forwarded.drain(..).map(|(from, message)| (from, Event::Wire(message)));
        let own = state.own.drain(..).map(|request| (id, Event::Request(request)));
        let round = Vec::from_iter(forwarded.chain(own));
        self.step(id, state, round, out);
    }
}

impl InRounds {
    fn step(&self, id: Id, state: &mut State, inputs: impl IntoIterator<Item = Input>, out: &mut Out<Self>) {
        let mut server = Cow::Owned(state.server.clone());
        let mut effects = Out::new();
        for (from, event) in inputs {
            self.0.on_msg(id, &mut server, from, event, &mut effects);
        }
        state.server = server.into_owned();
        pass_on(effects, out);
    }
}

fn pass_on(effects: Out<Server>, out: &mut Out<InRounds>) {
    for effect in effects {
        match effect {
            Command::Send(to, Event::Wire(message)) => out.send(to, Event::Wire(message)),
            Command::SetTimer(raft::Timer::Election, range) => out.set_timer(Timer::Election, range),
            Command::CancelTimer(raft::Timer::Election) => out.cancel_timer(Timer::Election),
            Command::Save(durable) => out.save(durable),
            // An indication follows from the applied entries, which the properties read.
            _ => {}
        }
    }
}

type Member<'a> = (Id, &'a Process<InRounds>);

fn logs_match((_, one): Member<'_>, (_, other): Member<'_>) -> bool {
    let (Some(one), Some(other)) = (&one.storage, &other.storage) else { return true };
    let shared = 1..=one.log.last().index.min(other.log.last().index);
    let last = shared.rev().find(|index| one.log.term_at(*index) == other.log.term_at(*index));
    (1..=last.unwrap_or(0)).all(|index| one.log.get(index) == other.log.get(index))
}

/// Returns whether a log has all entries that a server knows to be committed.
fn has_committed(durable: &DurableOf<Journal>, server: &StateOf<Journal>) -> bool {
    (1..=server.commit).all(|index| durable.log.get(index) == server.durable.log.get(index))
}

fn leader_is_complete((_, one): Member<'_>, (_, other): Member<'_>) -> bool {
    let (Some(State { server: leader, .. }), Some(State { server, .. })) = (one.state(), other.state()) else {
        return true;
    };
    !leader.is_leader() || leader.term() < server.term() || has_committed(&leader.durable, server)
}

fn machines_agree((_, one): Member<'_>, (_, other): Member<'_>) -> bool {
    let (Some(one), Some(other)) = (one.state(), other.state()) else { return true };
    one.server.commit > other.server.commit || other.server.machine.0.starts_with(&one.server.machine.0)
}

fn committed_entries_are_stored(processes: Processes<'_, InRounds>) -> bool {
    processes.states().all(|(_, State { server, .. })| {
        let voters = server.configurations.at(server.commit).voters();
        let holders = processes.stored().filter(|(id, durable)| voters.contains(*id) && has_committed(durable, server));
        2 * holders.count() > voters.len()
    })
}

/// Returns whether a server stores `count` commands of a term whose crashed leader has none of them.
fn leader_has_lost(processes: Processes<'_, InRounds>, count: usize) -> bool {
    let commands = |durable: &DurableOf<Journal>| {
        durable.log.iter().filter(|entry| matches!(entry.payload, Payload::Command(_))).count()
    };
    let leader = processes.get(Id::from(0));
    matches!(leader.life, Life::Down)
        && leader.storage.as_ref().is_some_and(|durable| commands(durable) == 0)
        && processes.stored().any(|(_, durable)| durable.log.last().term == 1 && commands(durable) == count)
}

/// Server 0 leads the first term, and may crash once. `candidates` lists those of each term.
fn system(configuration: Configuration, servers: usize, candidates: &'static [&[usize]]) -> System<InRounds> {
    let may_campaign = |id: Id, server: &StateOf<Journal>| {
        candidates.get(server.term() as usize).is_some_and(|candidates| candidates.contains(&id.into()))
    };
    let is_campaigning = |server: &StateOf<Journal>| matches!(server.role, Role::PreCandidate { .. });
    let has_applied = |p: Processes<'_, InRounds>| p.states().any(|(_, state)| !state.server.machine.0.is_empty());
    System::new(vec![InRounds(Raft::new(configuration, Journal::default())); servers])
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(Faults::at_most(1).among([0]))
        .firings(2)
        .sending_early(Server::may_precede_save)
        .explore_while("fixed candidates per term")
        .processes(move |p| p.states().all(|(id, it)| !is_campaigning(&it.server) || may_campaign(id, &it.server)))
        .always("log matching")
        .each_pair(logs_match)
        .always(STORED)
        .given(processes(has_applied))
        .processes(committed_entries_are_stored)
        .always("leader completeness")
        .given(processes(has_applied))
        .each_pair(leader_is_complete)
        .always("state machine safety")
        .given(processes(has_applied))
        .each_pair(machines_agree)
        .always("no command is applied twice")
        .each_process(|_, process| {
            let applied = process.state().map_or(&[][..], |state| &state.server.machine.0);
            (1..applied.len()).all(|place| !applied[..place].contains(&applied[place]))
        })
}

fn propose(command: u8) -> Request<u8> {
    Request::Propose { number: command.into(), command }
}

#[test]
fn a_crash_may_undo_a_round_of_own_and_forwarded_proposals() {
    let voters = Configuration::new(ProcessSet::all(2)).unwrap();
    let system = system(voters, 2, &[&[0], &[0, 1]])
        .dead_messages(|state, sent| sent.message.term < state.server.term())
        .hide_dead_messages()
        .script(0, Script::at_any_time([vec![propose(1)]]))
        .script(1, Script::at_any_time([vec![propose(2)]]))
        .sometimes("a follower stores a whole round that its crashed leader has lost")
        .processes(|p| leader_has_lost(p, 2))
        .sometimes("the next leader applies both commands")
        .processes(|p| p.states().any(|(_, it)| it.server.term() == 2 && it.server.machine.0.len() == 2));
    check(&system).verified();
}

/// A sole voter commits each request of a round before it handles the next, and tells its learner so.
fn sole_voter() -> System<InRounds> {
    let configuration = Configuration::with_learners(ProcessSet::all(1), [Id::from(1)].into_iter().collect()).unwrap();
    system(configuration, 2, &[&[0], &[0]])
        .script(0, Script::at_any_time([vec![propose(1), propose(2)]]))
        .sometimes("a learner stores a command that its crashed leader has lost")
        .processes(|p| leader_has_lost(p, 1))
}

#[test]
fn a_crash_may_undo_the_round_of_a_sole_voter() {
    check(&sole_voter()).verified();
}

#[test]
fn a_commit_within_a_round_must_not_be_sent_early() {
    let system = sole_voter().sending_early(|durable, message| {
        let is_append = matches!(message.body, raft::Body::AppendEntries { .. });
        is_append && durable.is_some_and(|durable| durable.ballot.term == message.term)
    });
    check(&system).violated(STORED);
}

#[test]
fn a_crash_may_undo_a_round_that_changes_the_members() {
    let learner = Configuration::with_learners(ProcessSet::all(1), [Id::from(1)].into_iter().collect()).unwrap();
    let configuration = Configuration::new(ProcessSet::all(2)).unwrap();
    let requests = vec![Request::Reconfigure { number: 0, configuration }, propose(1)];
    let system = system(learner, 2, &[&[0], &[0]])
        .script(0, Script::at_any_time([requests]))
        .sometimes("a follower stores a round that its crashed leader has lost")
        .processes(|p| leader_has_lost(p, 1));
    check(&system).verified();
}
