//! Raft's safety properties, named as in the paper, and reachability properties that show they do not hold vacuously.
//!
//! Every message that a server has sent stays in the modeled network. A property that relates two points in time, such
//! as "no server votes twice in a term", can therefore be checked on a single state. A system that drops dead messages
//! checks such a property on the remaining ones.

use super::answers::Answers;
use super::{CLEAR, Journal, Known, Server, invariants};
use std::collections::BTreeSet;
use synod::consensus::raft::{Body, Clients, Configuration, DurableOf, Log, Payload, Role, Sessions};
use synod::event::Data;
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;
use synod::system::{EnvelopeOf, Process, Processes, PropertyBuilder, System, View, processes};

/// Adds all of Raft's safety properties, and the invariants of a server's internal state. Every system has them.
pub fn safe<H: Data>(system: System<Server, H>) -> System<Server, H> {
    let system = system
        .always("election safety")
        .one_value_per_key(current_leadership, sent_leadership)
        .always("one vote per term")
        .one_value_per_key(stored_vote, sent_vote)
        .always("leader append-only")
        .each_message(leaders_append_only)
        .always("log matching")
        .given(processes(|p: Processes<'_, Server>| p.stored().any(|(_, durable)| durable.log.last().index > 0)))
        .each_pair(logs_match);
    let system = of_what_is_committed().into_iter().fold(system, |system, (name, holds)| {
        let does_something = |state: &Known| state.commit > 0 || !state.machine.0.is_empty();
        let something_is_done = move |p: Processes<'_, Server>| p.states().any(|(_, state)| does_something(state));
        holds(system.always(name).given(processes(something_is_done)))
    });
    invariants::consistent(
        system
            .always("no command is applied twice")
            .each_process(|_, process| process.state().is_none_or(|state| !repeats_itself(&state.machine))),
    )
}

/// Adds the properties of committed entries to a system in which correct servers commit nothing, so that only mutants
/// can violate them.
pub fn safe_without_a_commit<H: Data>(system: System<Server, H>) -> System<Server, H> {
    of_what_is_committed()
        .into_iter()
        .fold(system, |system, (name, holds)| holds(system.without_property(name).always(name)))
}

/// The name of a property, and a function that sets its condition.
type Named<H> = (&'static str, fn(PropertyBuilder<Server, H>) -> System<Server, H>);

/// A process with its ID.
pub type Member<'a> = (Id, &'a Process<Server>);

fn of_what_is_committed<H: Data>() -> [Named<H>; 3] {
    [
        ("committed entries are on a majority", |property| property.processes(committed_is_on_a_majority)),
        ("leader completeness", |property| property.each_pair(leader_is_complete)),
        ("state machine safety", |property| property.each_pair(machines_agree)),
    ]
}

fn current_leadership(id: Id, process: &Process<Server>) -> Option<(u64, Id)> {
    let state = process.state()?;
    state.is_leader().then_some((state.term(), id))
}

/// A server that has sent entries in a term counts as its leader.
fn sent_leadership(sent: &EnvelopeOf<Server>) -> Option<(u64, Id)> {
    matches!(sent.message.body, Body::AppendEntries { .. }).then_some((sent.message.term, sent.from))
}

/// A voter and a term, and the candidate.
type Vote = ((Id, u64), Id);

fn stored_vote(id: Id, process: &Process<Server>) -> Option<Vote> {
    let ballot = process.storage.as_ref()?.ballot;
    Some(((id, ballot.term), ballot.vote?))
}

/// A candidate votes for itself.
fn sent_vote(sent: &EnvelopeOf<Server>) -> Option<Vote> {
    match sent.message.body {
        Body::VoteGranted => Some(((sent.from, sent.message.term), sent.to)),
        Body::RequestVote { .. } => Some(((sent.from, sent.message.term), sent.from)),
        _ => None,
    }
}

/// Every entry that a leader has sent in its term is still at the same index of its log, unless a snapshot covers it.
fn leaders_append_only(envelope: &EnvelopeOf<Server>, sender: &Process<Server>) -> bool {
    let Body::AppendEntries { previous, entries, .. } = &envelope.message.body else { return true };
    let Some(leader) = sender.state().filter(|state| state.is_leader() && state.term() == envelope.message.term) else {
        return true;
    };
    let log = &leader.durable.log;
    (previous.index + 1..)
        .zip(entries.iter())
        .all(|(index, entry)| index <= log.base().index || log.get(index) == Some(entry))
}

/// Two logs that have an entry of the same term at the same index agree up to there.
fn logs_match((id, one): Member<'_>, (other_id, other): Member<'_>) -> bool {
    let (Some(one), Some(other), true) = (&one.storage, &other.storage, id > other_id) else { return true };
    let last = last_same_term(&one.log, &other.log);
    last == 0 || one.log.agrees_up_to(&other.log) >= last
}

fn last_same_term<T>(one: &Log<T>, other: &Log<T>) -> u64 {
    let both = 1..=one.last().index.min(other.last().index);
    both.rev().find(|index| one.term_at(*index) == other.term_at(*index)).unwrap_or(0)
}

/// Returns `true` if both logs reach `index` and agree up to there. Compacted entries are not compared, but a log that
/// ends before `index` fails.
pub fn both_have<T: PartialEq>(one: &Log<T>, other: &Log<T>, index: u64) -> bool {
    if index == 0 || std::ptr::eq(one, other) {
        return one.last().index >= index;
    }
    let (base, longer) = if one.base().index < other.base().index { (other.base(), one) } else { (one.base(), other) };
    let agree = || longer.position_at(base.index) == Some(base) && one.agrees_up_to(other) >= index;
    one.last().index.min(other.last().index) >= index && (index < base.index || agree())
}

/// Returns `true` if `servers` has a majority of the new voters, and of the old ones if there are any. The properties
/// do not call [`Configuration::is_quorum`], or they would share its bugs.
pub fn is_quorum(configuration: Configuration, servers: ProcessSet) -> bool {
    let has_majority = |voters: ProcessSet| 2 * voters.intersection(servers).len() > voters.len();
    let old = configuration.outgoing();
    has_majority(configuration.left().voters()) && (old.is_empty() || has_majority(old))
}

/// Every entry that a server knows to be committed is stored on a quorum of the configuration in force at its index.
/// For a joint configuration, the new voters suffice once it is committed itself, because every later leader needs a
/// majority of them.
fn committed_is_on_a_majority(processes: Processes<'_, Server>) -> bool {
    processes.states().all(|(_, knowing)| {
        if knowing.commit == 0 {
            return true;
        }
        let having = |index| servers_with(processes, |durable| both_have(&durable.log, &knowing.durable.log, index));
        let configuration = knowing.configurations.at(knowing.commit);
        let committed = having(knowing.commit);
        let is_committed_itself = || {
            let known = processes.stored().filter_map(|(_, durable)| in_force_since(durable, configuration));
            known.min().is_some_and(|since| is_quorum(configuration, having(since)))
        };
        is_quorum(configuration, committed)
            || configuration.is_joint() && is_quorum(configuration.left(), committed) && is_committed_itself()
    })
}

/// Returns the servers whose stored state passes `test`.
pub fn servers_with(processes: Processes<'_, Server>, test: impl Fn(&DurableOf<Journal>) -> bool) -> ProcessSet {
    let mut servers = ProcessSet::new();
    for (id, durable) in processes.stored() {
        if test(durable) {
            servers.insert(id);
        }
    }
    servers
}

/// The first index at which a server has stored that this configuration is in force.
fn in_force_since(durable: &DurableOf<Journal>, configuration: Configuration) -> Option<u64> {
    let snapshot = durable.snapshot.as_ref().map(|snapshot| &snapshot.header);
    let covered = snapshot.filter(|header| header.configuration == configuration).map(|header| header.last.index);
    let mut entries = (durable.log.base().index + 1..).zip(durable.log.iter());
    let named = entries.find(|(_, entry)| entry.payload == Payload::Configuration(configuration));
    named.map(|(index, _)| index).into_iter().chain(covered).min()
}

/// Every entry that a server knows to be committed is in the log of each leader of that term or a later one.
fn leader_is_complete((_, knowing): Member<'_>, (_, leader): Member<'_>) -> bool {
    let (Some(knowing), Some(leader)) = (knowing.state(), leader.state()) else { return true };
    !leader.is_leader()
        || leader.term() < knowing.term()
        || both_have(&leader.durable.log, &knowing.durable.log, knowing.commit)
}

/// Servers apply the same entries: one's commands are a prefix of the other's, and equally many applied entries yield
/// equal state.
fn machines_agree((_, one): Member<'_>, (_, other): Member<'_>) -> bool {
    let (Some(one), Some(other)) = (one.state(), other.state()) else { return true };
    let is_cleared = |state: &Known| state.machine.0.first() == Some(&CLEAR);
    other.commit < one.commit
        || both_have(&one.durable.log, &other.durable.log, one.commit)
            && (other.machine.0.starts_with(&one.machine.0) || is_cleared(other) && !is_cleared(one))
            && (one.commit != other.commit || left_by_entries(one) == left_by_entries(other))
}

/// Returns all state that applied entries can change.
fn left_by_entries(state: &Known) -> (&Journal, &Clients<usize>, &Sessions, Configuration) {
    (&state.machine, &state.clients, &state.applied, state.configurations.at(state.commit))
}

/// Asserts that some run elects a leader.
pub fn elects<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.sometimes("a leader is elected").processes(|p| p.states().any(|(_, state)| state.is_leader()))
}

/// Asserts that some run elects a leader in `term`, the system's last term.
pub fn leader_of<H: Data>(system: System<Server, H>, term: u64) -> System<Server, H> {
    system
        .sometimes("a leader is elected in the last term")
        .processes(move |p| p.states().any(|(_, state)| state.is_leader() && state.term() == term))
}

/// Asserts that some run has two simultaneous candidates in the same term.
pub fn rivals<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.sometimes("two candidates compete in one term").processes(|p| {
        let candidates = p.states().filter(|(_, state)| matches!(state.role, Role::Candidate { .. }));
        let terms: Vec<_> = candidates.map(|(_, state)| state.term()).collect();
        terms.iter().any(|term| terms.iter().filter(|other| *other == term).count() > 1)
    })
}

/// Asserts that some run has a leader that is unaware of its successor, that logs can conflict, and that a successor
/// can commit its predecessor's entry.
pub fn succession<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system
        .sometimes("leaders of two terms coexist")
        .processes(|p| p.states().filter(|(_, state)| state.is_leader()).count() == 2)
        .sometimes("an entry of an earlier term is committed")
        .processes(|p| {
            p.states().any(|(_, state)| {
                let terms = state.durable.log.entries(1..=state.commit).map(|entry| entry.term);
                terms.collect::<BTreeSet<_>>().len() == 2
            })
        })
        .sometimes("two logs conflict")
        .processes(|p| {
            let logs: Vec<_> = p.stored().map(|(_, durable)| &durable.log).collect();
            let conflict = |one: &Log<_>, other: &Log<_>| {
                let both = 1..=one.last().index.min(other.last().index);
                both.into_iter().any(|index| one.term_at(index) != other.term_at(index))
            };
            logs.iter().any(|one| logs.iter().any(|other| conflict(one, other)))
        })
}

/// Asserts that Figure 8 of the paper is reachable: a leader knows that a majority has an entry from an earlier term,
/// and a later leader overwrites that entry. The system must have three servers.
pub fn figure_8<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system
        .sometimes("an earlier term's entry is on a majority, uncommitted")
        .processes(|p| {
            p.states().any(|(_, state)| {
                let Role::Leader { followers, .. } = &state.role else { return false };
                let is_old = |index: u64| state.durable.log.term_at(index) < Some(state.term());
                followers.values().any(|progress| progress.matched > state.commit && is_old(progress.matched))
            })
        })
        .sometimes("an entry that was on a majority is replaced")
        .processes(|p| {
            // A leader and one follower are a majority of three, and the follower has confirmed the entry.
            p.states().any(|(_, state)| {
                let Role::Leader { followers, .. } = &state.role else { return false };
                p.stored().any(|(id, stored)| {
                    let index = followers.get(&id).map_or(0, |progress| progress.matched);
                    let (own, confirmed) = (stored.log.term_at(index), state.durable.log.term_at(index));
                    index > 0 && own.is_some() && own != confirmed
                })
            })
        })
}

/// Asserts that in some run a candidate crashes, and recovers with its vote for itself.
pub fn recoveries<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.sometimes("a server recovers with its vote").processes(|p| {
        // A server that had campaigned since its recovery would not be a follower without a leader.
        let is_fresh = |state: &Known| matches!(state.role, Role::Follower) && state.leader.is_none();
        p.states().any(|(id, it)| it.durable.incarnation > 1 && it.durable.ballot.vote == Some(id) && is_fresh(it))
    })
}

/// Asserts that in some run a proposal gets its response, and every server applies a command.
pub fn answers(system: System<Server, Answers>) -> System<Server, Answers> {
    system
        .sometimes("a proposal is answered")
        .history(|answers: &Answers| !answers.at.is_empty())
        .sometimes("all servers have applied a command")
        .processes(|p| p.iter().all(|(_, process)| process.state().is_some_and(|state| !state.machine.0.is_empty())))
}

/// Returns `true` if a command was applied twice.
fn repeats_itself(Journal(commands): &Journal) -> bool {
    (1..commands.len()).any(|place| commands[..place].contains(&commands[place]))
}

/// Asserts that some run applies a command.
pub fn applies(system: System<Server, Answers>) -> System<Server, Answers> {
    system.sometimes("a command is applied").processes(|p| p.states().any(|(_, state)| !state.machine.0.is_empty()))
}

/// Asserts that in some run a follower forwards a proposal and receives its response.
pub fn forwarding(system: System<Server, Answers>) -> System<Server, Answers> {
    system.sometimes("a follower's proposal is answered").everything(|view: View<'_, Server, Answers>| {
        // A refused proposal gets no sequence number.
        let is_answered = |state: &Known| !state.is_leader() && state.proposals.first() > 1;
        !view.history.at.is_empty() && view.processes.get(Id::from(1)).state().is_some_and(is_answered)
    })
}

/// Asserts that the commands of process 1 are applied in the order proposed. Both stay pending there until it receives
/// their responses.
pub fn in_order(system: System<Server, Answers>) -> System<Server, Answers> {
    /// Whether a server applied the second of two consecutive pending commands, and `is_so(first is applied)` holds.
    fn any_applied(p: Processes<'_, Server>, is_so: impl Fn(bool) -> bool) -> bool {
        let proposer = p.get(Id::from(1)).state();
        let waiting = proposer.into_iter().flat_map(|state| state.proposals.from(0));
        let waiting: Vec<u8> = waiting.filter_map(|(_, operation)| operation.command().copied()).collect();
        let mut machines = p.states().map(|(_, state)| &state.machine.0);
        machines.any(|applied| {
            waiting.windows(2).any(|pair| applied.contains(&pair[1]) && is_so(applied.contains(&pair[0])))
        })
    }
    system
        .always("commands are applied in proposal order")
        .given(processes(|p: Processes<'_, Server>| any_applied(p, |_| true)))
        .processes(|p| !any_applied(p, |has_the_first| !has_the_first))
        .sometimes("two commands are applied")
        .processes(|p| p.states().any(|(_, state)| state.machine.0.len() == 2))
}

/// Asserts that in some run a later leader, which did not receive the proposals, applies two commands.
pub fn two_applied(system: System<Server, Answers>) -> System<Server, Answers> {
    system
        .sometimes("a later leader applies two commands")
        .processes(|p| p.states().any(|(_, state)| state.is_leader() && state.term() > 1 && state.machine.0.len() == 2))
}

/// Asserts that two commands can be applied in either order.
pub fn both_orders(system: System<Server, Answers>) -> System<Server, Answers> {
    let applied =
        |order: [u8; 2]| move |p: Processes<'_, Server>| p.states().any(|(_, state)| state.machine.0 == order);
    system
        .sometimes("the first command is applied before the second")
        .processes(applied([1, 2]))
        .sometimes("the second command is applied before the first")
        .processes(applied([2, 1]))
}
