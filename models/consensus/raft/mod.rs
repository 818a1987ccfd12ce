//! Model-checked systems for [`synod::consensus::raft`]: leader election, log replication, and each further feature in
//! its own module.
//!
//! Each entry gives a system's purpose and, in parentheses, the servers that may be candidates in terms 1, 2, 3 and so
//! on.
//!
//! Safety:
//!
//! - one_server: a single server elects itself and keeps its applied state across a crash (0, 0)
//! - first_term: three servers, any of which may campaign in the first term (all)
//! - votes_with_a_crash: elections only; any of three servers may campaign, and one crashes and recovers (all)
//! - split_votes: elections only; a second election follows a split vote (all, all)
//! - split_votes_in_three_terms: elections only; split votes over three terms (0 and 1, 1 and 2, 2 and 0)
//! - three_terms_with_a_crash: elections only, over three terms; one server crashes and recovers (0, 1, 0)
//! - elections: contested elections, including the messages that the winners send (0 and 1, 0 and 1)
//! - leaders: a new leader takes over the log entries of its predecessor (0, 1)
//! - leaders_with_a_crash: two successive leaders; one server crashes and recovers (0, 1)
//! - leaders_in_three_terms: successive leaders over three terms, with no crash (0, 1, 0)
//! - figure_8: two leaders alternate over four terms, and one replicates an entry from an old term (0, 1, 0, 1)
//! - replication: one command is proposed to the leader (0)
//! - replication_with_a_crash: one command is proposed to the leader; one server crashes and recovers (0)
//! - forwarding: one command is proposed to a follower, which forwards it to the leader (0)
//! - in_order: two commands are proposed to a follower; each timer fires once (0)
//! - together: two commands are proposed to a follower in one batch; each timer fires once (0)
//! - two_commands: one command is proposed to the leader and one to a follower; each timer fires once (0)
//! - succession: a command is proposed to the first of two leaders; each timer fires once (0, 1)
//! - succession_with_a_crash: `succession`, and one server crashes and recovers (0, 1)
//! - succession_in_three_terms: a command is proposed to the first of three leaders; each timer fires once (0, 1, 2)
//! - succession_in_three_terms_with_a_crash: `succession_in_three_terms`, and one server crashes and recovers; each
//!   server follows only its predecessor (0, 1, 2)
//! - succession_of_two_commands: two commands are proposed to the first of two leaders; each timer fires once (0, 1)
//! - five_servers: five servers, one command, two leaders and two crashes; too large to search exhaustively (0, 1)
//! - check_quorum: a leader steps down when it loses contact with a quorum (0)
//! - check_quorum_in_two_terms: two servers campaign in each of two terms, and a leader may step down (0 and 1, 0 and
//!   1)
//! - reads: the leader receives two reads (0)
//! - reads_of_a_follower: a follower receives a read while a command is proposed to the leader (0)
//! - reads_of_a_deposed_leader: a leader receives two reads, unaware of a successor that commits a command (0, 1)
//! - reads_of_the_next_leader: a new leader receives a read before it knows what its crashed predecessor committed (0,
//!   1)
//! - sessions: a client sends the same command to two servers, and it is applied once (0)
//! - sessions_with_a_crash: `sessions`, and one server crashes and recovers (0)
//! - sessions_by_a_snapshot: a client sends a command to two servers, and one may learn the result from a snapshot (0)
//! - sessions_in_a_snapshot: a client retries, possibly after its server has recovered from a snapshot (0, 0)
//! - snapshots: the leader compacts log entries that a follower still needs (0)
//! - snapshots_with_a_crash: `snapshots`, and one server crashes and recovers (0)
//! - snapshots_in_parts: a snapshot of two commands is sent in two parts; each timer fires once (0)
//! - snapshots_one_after_another: the leader takes a snapshot after every entry, and they may arrive out of order (0)
//! - snapshots_ahead: two commands; a background snapshot takes effect one applied entry later; each timer fires once
//!   (0)
//! - one_becomes_three: a single server adds two voters (0)
//! - three_become_two: a membership change removes the leader (0)
//! - one_of_three_is_replaced: a server with an empty log replaces a voter (0)
//! - one_becomes_two_by_a_snapshot: a joining server may learn the membership only from snapshots; one server crashes
//!   and recovers (0, 0)
//! - three_become_two_with_a_crash, one_of_three_is_replaced_with_a_crash: one server crashes and recovers during the
//!   membership change (0)
//! - three_become_two_in_two_terms, one_of_three_is_replaced_in_two_terms: another server campaigns during the
//!   membership change (0, 1)
//! - three_become_two_in_two_terms_with_a_crash: another server campaigns during the membership change, and one server
//!   crashes and recovers (0, 1)
//! - rivals_in_a_change: a voter and its replacement both campaign, each with the latest configuration in its own log
//!   (0, 2 and 3)
//! - changes_of_two_leaders: two of four voters lead in turn and each starts to remove a server; then the first leads
//!   again (0, 1, 0)
//! - transfer: leadership transfer (0, and the transfer target)
//! - transfer_with_a_command: a command is proposed during a leadership transfer; each timer fires once (0, and the
//!   transfer target)
//! - commands_after_a_crash: a learner receives two commands and may crash between them, then learn the result of the
//!   first (0)
//! - commands_after_a_snapshot: `commands_after_a_crash`, where the learner may receive only a snapshot (0)
//! - reads_after_a_crash: a learner receives a read before a crash and another after it, while a command is proposed
//!   (0)
//! - limits, limits_of_reads: limits on batch size, in-flight messages, pending requests and retained log entries (0)
//! - sessions_make_room: three sessions are opened on a server that keeps at most two (0)
//! - sent_early: either of two servers leads, and may send a command before persisting it and then crash (0 and 1, 0
//!   and 1)
//! - sent_early_by_two: two successive leaders of three servers send their no-op entries before persisting them, and
//!   the first crashes (0, 1)
//! - sent_early_to_a_learner: a sole voter sends a command before persisting it, crashes, and leads again (0, 0)
//! - votes_wait: `votes_with_a_crash`, where some messages may be sent before state is persisted, but votes may not
//!   (all)
//! - a_change_is_sent_early: a sole voter sends the joint and the final configuration together, and crashes (0, 0)
//! - a_voter_learns_early: one of two voters is demoted to learner, and the other leads alone before the demoted server
//!   knows it (0, 0 and 1)
//!
//! Liveness (*synchronous* means that message delays are bounded and timers follow a shared clock):
//!
//! - one_server_eventually: a single server eventually leads and applies the commands that it receives (0)
//! - two_eventually: synchronous, two servers, no crashes; eventually there is a stable leader and every proposal is
//!   applied everywhere (any)
//! - eventually: `two_eventually` with three servers, one of which may crash (any)
//! - pre_votes_lost: links may lose every retransmission; expected violation: a leader may never be elected (any)
//! - heartbeats_stop: leaders may stop sending heartbeats; expected violation: some servers never apply a committed
//!   entry (any)
//! - a_majority_stops: synchronous; two of three servers may crash, and an isolated leader steps down (any)
//! - a_change_ends: synchronous; the leader is being removed and may crash, and its successor completes the change
//!   (any)
//! - a_removed_leader_is_needed: synchronous; the leader of two servers is being removed and may step down before the
//!   other learns of the change; a leader is eventually elected again (any)
//! - a_newcomer_stops: synchronous; a joining voter may crash; expected violation: the change may never complete (any)
//! - catching_up: a learner that lags or was down eventually catches up with the leader, by snapshot if necessary (0)
//! - asked_again: a learner receives a command or a read, and responds despite message loss (0)
//! - a_snapshot_is_overtaken: synchronous; the leader takes a new snapshot while sending the previous one in parts to a
//!   learner (0)
//! - one_is_cut_off: synchronous; one of three servers may lose any message, and the leader is never deposed (0)
//! - answered_after_a_crash: synchronous; a learner responds to every request that it has received since its crash (0)
//! - changes_refused: synchronous; the leader receives membership changes, some of which it must reject (0)
//! - transfers_refused: synchronous; the leader receives leadership transfers, some of which it must reject (0, 1)
//! - one_message_is_lost: synchronous; two servers receive reads and a command, and respond although a message is lost
//!   (0)
//! - asked_before_an_election: synchronous; a server receives a command or a read, and responds although the leader
//!   crashes (0, 1 or 2)
//! - handed_over_or_not: synchronous; the transfer target may crash, and the leader then reports the failure and
//!   continues to lead (0, 1 or 2)
//! - entries_are_probed: synchronous; heartbeats repeat no entry, and three messages are lost (0)
//! - parts_are_probed: synchronous; a window of snapshot parts is in flight, and two messages are lost (0)
//! - proposals_are_held_back: synchronous; a learner forwards one command at a time, and a message is lost (0)
//!
//! In the safety systems, messages may be lost, duplicated any number of times and reordered. A server may crash in the
//! middle of a step, before or after the step is persisted. The search is pruned when a server campaigns in a term for
//! which it is not listed. *Elections only* systems are also pruned when a server learns of a leader, and some others
//! when a server follows a leader that the system excludes for it. Pruning leaves runs unfinished, so these systems
//! check only safety.
//!
//! After a while, most in-flight messages belong to earlier terms, and their receivers will always ignore them. Some
//! systems drop these messages when they normalize a state. That gives far fewer states, each of which takes longer to
//! process.
//!
//! [`storm`] covers runs that are too long for any search: it simulates thousands of events with all features at once.
//!
//! These combinations are too large and are not checked:
//!
//! - two candidates in the same term, together with proposed commands, or with a crash and delivered leader messages;
//! - a second command when a command spans three terms;
//! - every server following every leader, when a command spans three terms and a server crashes;
//! - a crash while a server is replaced over two terms.
//!
//! In systems with successive leaders and a command, each timer fires at most once. No safety system omits message loss
//! or duplication.

mod again;
mod answers;
mod asked;
mod catching_up;
mod check_quorum;
mod early;
mod flow_control;
mod limits;
mod linearizable;
mod live;
mod membership;
mod mutants;
mod outcomes;
mod properties;
mod reads;
mod sessions;
mod snapshots;
pub mod spec;
mod stable;
pub mod storm;
mod tampered;
mod transfer;

pub use answers::Answers;

use crate::{Algorithm, Case};
use answers::answered;
use std::collections::BTreeMap;
use synod::consensus::raft::{
    Body, Configuration, DurableOf, Indication, MessageOf, Raft, Request, Role, StateMachine, StateOf, Timer,
};
use synod::event::{Data, Module};
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::stateright::actor::{Actor, Id};
use synod::system::{Envelope, Limit, Network, Script, System};

/// The [`Journal`] command with weight 3. All other commands have weight 1.
pub const HEAVY: u8 = u8::MAX;

/// A state machine that records its commands and returns how many it has applied.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Journal(pub Vec<u8>);

impl StateMachine for Journal {
    type Command = u8;
    type Output = usize;
    type Part = u8;

    fn apply(&mut self, command: &u8) -> usize {
        self.0.push(*command);
        self.0.len()
    }

    fn weight(command: &u8) -> u64 {
        if *command == HEAVY { 3 } else { 1 }
    }

    fn snapshot(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u8>) {
        self.0 = parts.copied().collect();
    }
}

/// The Raft server used in these systems.
pub type Server = Raft<Journal>;

/// The state of a server.
pub type Known = StateOf<Journal>;

/// The library's server or a mutant of it. Both use the same state, storage and message types.
pub trait Replica:
    Module<Request = Request<u8>, Indication = Indication<usize>, Wire = MessageOf<Journal>>
    + Actor<State = Known, Storage = DurableOf<Journal>, Timer = Timer>
{
}

impl<R> Replica for R where
    R: Module<Request = Request<u8>, Indication = Indication<usize>, Wire = MessageOf<Journal>>
        + Actor<State = Known, Storage = DurableOf<Journal>, Timer = Timer>
{
}

/// Who stands in which term, counted from 1; nobody does after the last.
type Standing = &'static [&'static [usize]];

const FIRST: Standing = &[&[0]];
const ANYONE: Standing = &[&[0, 1, 2]];
const ANYONE_TWICE: Standing = &[&[0, 1, 2], &[0, 1, 2]];
const TWO_OF_THREE: Standing = &[&[0, 1], &[1, 2], &[2, 0]];
const THE_SAME_TWO: Standing = &[&[0, 1], &[0, 1]];
const IN_TURN: Standing = &[&[0], &[1]];
const EACH_ONCE: Standing = &[&[0], &[1], &[2]];
const THREE_TURNS: Standing = &[&[0], &[1], &[0]];
const FOUR_TURNS: Standing = &[&[0], &[1], &[0], &[1]];

/// Returns Raft's catalog entry: its systems, mutants and specification.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "raft",
        family: "consensus",
        summary: "Raft: leader election, log replication, membership, snapshots, reads, sessions, leadership transfer",
        spec: "Raft.tla",
        systems: systems(),
        mutants: mutants::mutants(),
        conformance: spec::suite,
    }
}

/// Each Raft feature, a system that exercises it, and the `sometimes` property that observes its effect.
pub const FEATURES: &[(&str, &str, &str)] = &[
    ("election", "first_term", "a leader"),
    ("split votes", "first_term", "two candidates of a term"),
    ("one term after another", "split_votes_in_three_terms", "a leader of the last term"),
    ("a vote survives a crash", "votes_with_a_crash", "a leader after the recovery of one that had voted"),
    ("a deposed leader", "leaders", "leaders of two terms at the same time"),
    ("entries that are replaced", "leaders", "logs that conflict"),
    ("what an earlier leader has left is committed", "leaders", "an entry of an earlier term is committed"),
    ("commit of the own term only", "figure_8", "an entry of an earlier term is on a majority, and not committed"),
    ("replication", "replication", "everyone has applied a command"),
    ("answers", "replication", "a proposal is answered"),
    ("proposals that are passed on", "forwarding", "a follower's proposal is answered"),
    ("order of a process's proposals", "in_order", "two commands are applied"),
    ("proposals of several processes", "two_commands", "the second command before the first"),
    ("commands that outlive their leader", "succession_of_two_commands", "a later leader applies two commands"),
    ("check-quorum", "check_quorum", "a leader steps down"),
    (
        "election after a leader has stepped down",
        "check_quorum_in_two_terms",
        "another leads after one has stepped down",
    ),
    ("reads without an entry", "reads", "one read is answered, the other waits"),
    ("reads of a follower", "reads_of_a_follower", "a read after the command"),
    (
        "no reads of a deposed leader",
        "reads_of_a_deposed_leader",
        "a read waits though its leader has all that it knows to be committed",
    ),
    (
        "no reads before the leader knows what is committed",
        "reads_of_the_next_leader",
        "a read waits for an entry of the leader's term",
    ),
    ("sessions of clients", "sessions", "a command stands twice in a log, and both are applied"),
    (
        "sessions that outlive a server",
        "sessions_with_a_crash",
        "the second server answers for the first, which has crashed",
    ),
    ("snapshots", "snapshots", "a follower goes on from a snapshot"),
    ("snapshots over a crash", "snapshots_with_a_crash", "a follower recovers with a snapshot that it was sent"),
    ("snapshots in parts", "snapshots_in_parts", "one part of two has arrived"),
    ("a later snapshot", "snapshots_one_after_another", "a follower goes on from the second snapshot"),
    ("sessions in snapshots", "sessions_in_a_snapshot", "a snapshot says what the answer was"),
    ("joint consensus", "three_become_two", "a joint configuration is in force"),
    ("several servers at once", "one_becomes_three", "all new voters know of one another"),
    ("removal of the leader", "three_become_two", "a leader that is removed steps down"),
    (
        "a change that outlives its leader",
        "three_become_two_in_two_terms",
        "a leader goes on with the change of another",
    ),
    ("a change over a crash", "three_become_two_with_a_crash", "the change is done after a recovery"),
    ("election of a removed server", "a_removed_leader_is_needed", "a server that is removed is elected"),
    ("changes that exclude one another", "changes_of_two_leaders", "two changes have begun"),
    ("elections by old and new voters", "rivals_in_a_change", "old and new voters elect a leader"),
    ("a server that catches up first", "one_of_three_is_replaced", "the change is done"),
    ("leadership transfer", "transfer", "leadership is handed over"),
    ("commands during a transfer", "transfer_with_a_command", "a command waits for the next leader"),
    ("a leader alone steps down", "a_majority_stops", "a leader is alone"),
    ("a change ends without its leader", "a_change_ends", "another than the one that was asked ends the change"),
    ("catching up after a crash", "catching_up", "a learner that was down applies the command"),
    (
        "a snapshot after another",
        "a_snapshot_is_overtaken",
        "a part of a snapshot has arrived, and the leader has a later one",
    ),
    ("members in snapshots", "one_becomes_two_by_a_snapshot", "a snapshot stands for the first half of the change"),
    (
        "commands from before a crash",
        "commands_after_a_crash",
        "the first command is applied after the crash, and the second waits",
    ),
    ("reads after a crash", "reads_after_a_crash", "what is read after the crash is newer"),
    (
        "sessions of clients in another's snapshot",
        "sessions_by_a_snapshot",
        "a snapshot says what came of a command that waits",
    ),
    ("changes that cannot be", "changes_refused", "each change is answered as it should be"),
    ("transfers that cannot be", "transfers_refused", "each transfer is answered as it should be"),
    ("requests that are made again", "one_message_is_lost", "two reads wait"),
    (
        "entries that are sent before they are saved",
        "sent_early",
        "a leader crashes, and another has what it has forgotten",
    ),
    ("limits", "limits", "a command is refused, because as many wait as may"),
    ("flow control in bytes", "entries_are_probed", "a probe shows a loss"),
    ("sessions that make room", "sessions_make_room", "each client is told what came of its commands"),
    ("a leader whom one does not hear", "one_is_cut_off", "one that hears of no leader asks for votes"),
    ("requests that outlive their leader", "asked_before_an_election", "whoever leads next has waited for a read"),
    ("a transfer that comes to nothing", "handed_over_or_not", "the command is applied by the leader that goes on"),
    ("everything, once time passes in step", "eventually", "everyone has applied both commands"),
];

/// Returns all Raft systems.
pub fn systems() -> Vec<Case> {
    let mut systems = vec![
        Case::verified("one_server", ONE_SERVER, one_server(servers(1))),
        Case::verified("first_term", 40_202, first_term(servers(3))),
        Case::verified("votes_with_a_crash", 21_308, votes_with_a_crash(servers(3))),
        Case::verified("split_votes", 3_251_024, split_votes(servers(3), ANYONE_TWICE)).slow(),
        Case::verified("split_votes_in_three_terms", 4_877_578, split_votes(servers(3), TWO_OF_THREE)).slow(),
        Case::verified("three_terms_with_a_crash", 28_161, three_terms_with_a_crash(servers(3))),
        Case::verified("elections", 10_906, without_earlier_terms(leaders(servers(3), THE_SAME_TWO))),
        Case::verified("leaders", 84_167, leaders(servers(3), IN_TURN)),
        Case::verified("leaders_with_a_crash", 708_615, leaders_with_a_crash(servers(3))),
        Case::verified("leaders_in_three_terms", 36_725, without_earlier_terms(leaders(servers(3), THREE_TURNS)))
            .slow(),
        Case::verified("figure_8", 1_416, figure_8(one_at_a_time())),
        Case::verified("replication", 24_505, replication(servers(3))),
        Case::verified("replication_with_a_crash", 196_776, replication_with_a_crash(servers(3))),
        Case::verified("forwarding", 19_978, forwarding(servers(3))),
        Case::verified("in_order", 176_919, in_order(servers(3))),
        Case::verified("together", 28_582, together(servers(3))),
        Case::verified("two_commands", 205_178, two_commands(servers(3))),
        Case::verified("succession", 1_411_060, succession(servers(3))).slow(),
        Case::verified("succession_with_a_crash", 767_693, succession_with_a_crash(servers(3))).slow(),
        Case::verified("succession_in_three_terms", 917_500, succession_in_three_terms(servers(3))).slow(),
        Case::verified("succession_in_three_terms_with_a_crash", 14_531_586, succession_in_three_terms_with_a_crash())
            .slow(),
        Case::verified("succession_of_two_commands", 1_282_824, succession_of_two_commands(servers(3))).slow(),
    ];
    systems.push(Case::endless("five_servers", five_servers()));
    systems.extend(check_quorum::systems());
    systems.extend(reads::systems());
    systems.extend(sessions::systems());
    systems.extend(snapshots::systems());
    systems.extend(membership::systems());
    systems.extend(transfer::systems());
    systems.extend(again::systems());
    systems.extend(limits::systems());
    systems.extend(early::systems());
    systems.extend(live::systems());
    systems.extend(catching_up::systems());
    systems.extend(stable::systems());
    systems.extend(flow_control::systems());
    systems
}

/// Servers that send two entries at a time, in one message after the other.
fn servers(count: usize) -> Vec<Server> {
    let configuration = Configuration::new(ProcessSet::all(count)).expect("there are voters");
    vec![Raft::new(configuration, Journal::default()).batch(2).flight(1); count]
}

/// On any network, these servers stand in these terms, and all of what Raft promises always is claimed.
fn contested<R: Replica, H: Data>(system: System<R, H>, standing: Standing) -> System<R, H> {
    properties::safe(standing_for_election(system, standing))
}

fn standing_for_election<R: Replica, H: Data>(system: System<R, H>, standing: Standing) -> System<R, H> {
    let stands = move |id: Id, state: &Known| {
        let next = usize::try_from(state.term()).ok().and_then(|term| standing.get(term));
        next.is_some_and(|candidates| candidates.contains(&id.into()))
    };
    let system = system
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .explore_while("who stands in which term is given")
        .processes(move |p| {
            p.states().all(|(id, state)| !matches!(state.role, Role::PreCandidate { .. }) || stands(id, state))
        });
    properties::elects(system)
}

/// Elections, and nothing that comes of them.
fn alone<R: Replica>(servers: Vec<R>, standing: Standing) -> System<R> {
    properties::safe_elections(standing_for_election(System::new(servers), standing))
        .explore_while("nobody hears of a leader")
        .processes(|p| p.states().all(|(id, state)| state.leader.is_none_or(|leader| leader == id)))
}

fn without_earlier_terms<R: Replica, H: Data>(system: System<R, H>) -> System<R, H> {
    system.normalise("messages of earlier terms are gone", |parts| {
        let terms =
            parts.processes.iter().map(|process| process.storage.as_ref().map_or(0, |durable| durable.ballot.term));
        let terms: Vec<u64> = terms.collect();
        parts.messages.retain(|envelope| envelope.message.term >= terms[usize::from(envelope.to)]);
    })
}

/// A server is asked for commands, each at any time; without a leader it refuses.
fn proposing<R: Replica, const N: usize>(
    system: System<R, Answers>,
    server: usize,
    commands: [u8; N],
) -> System<R, Answers> {
    let propose = |command: u8| Request::Propose { number: command.into(), command };
    system.script(server, Script::at_any_time(commands.map(propose)))
}

/// By hand. An election takes one step, with the entry that begins the term; so does a proposal.
///
/// - Nothing crashes: before all; refused; elected; elected and applied; refused and elected: 5.
/// - It is down: crashed in one of these five, or in the request after the save, untold: 6. (In any other step it is
///   down as if it had crashed before or after it.)
/// - It is up again, with an empty log: 5, as above. With the entry of the first term: before, refused, elected for the
///   second term, applied then, and refused and elected: 5. With the command, and told of it or not: before and after
///   the election: 4.
const ONE_SERVER: u64 = 5 + 6 + (5 + 5 + 4);

fn one_server<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    properties::answers(contested(proposing(answered(servers), 0, [1]).crash_recovery(1), &[&[0], &[0]]))
}

fn first_term<R: Replica>(servers: Vec<R>) -> System<R> {
    properties::rivals(contested(System::new(servers), ANYONE))
}

fn votes_with_a_crash<R: Replica>(servers: Vec<R>) -> System<R> {
    properties::recoveries(properties::rivals(alone(servers, ANYONE).crash_recovery(1)))
}

fn split_votes<R: Replica>(servers: Vec<R>, standing: Standing) -> System<R> {
    properties::leader_of(properties::rivals(alone(servers, standing)), standing.len() as u64)
}

fn three_terms_with_a_crash<R: Replica>(servers: Vec<R>) -> System<R> {
    properties::recoveries(properties::leader_of(alone(servers, THREE_TURNS).crash_recovery(1), 3))
}

fn leaders<R: Replica>(servers: Vec<R>, standing: Standing) -> System<R> {
    properties::leader_of(properties::succession(contested(System::new(servers), standing)), standing.len() as u64)
}

fn leaders_with_a_crash<R: Replica>(servers: Vec<R>) -> System<R> {
    properties::recoveries(leaders(servers, IN_TURN).crash_recovery(1))
}

/// Servers that send one entry at a time.
fn one_at_a_time() -> Vec<Server> {
    servers(3).into_iter().map(|server| server.batch(1)).collect()
}

/// Two servers lead in turn, and both depend on the third.
fn figure_8<R: Replica>(servers: Vec<R>) -> System<R> {
    let system = following(contested(System::new(servers), FOUR_TURNS), &[&[], &[], &[0, 1]]);
    without_earlier_terms(properties::figure_8(properties::leader_of(system, 4)))
}

/// Each server hears as leaders of these alone, besides itself.
fn following<R: Replica, H: Data>(system: System<R, H>, leaders: &'static [&'static [usize]]) -> System<R, H> {
    let may_follow = |id: Id, leader: Id| id == leader || leaders[usize::from(id)].contains(&leader.into());
    system
        .explore_while("who follows whom is given")
        .processes(move |p| p.states().all(|(id, state)| state.leader.is_none_or(|leader| may_follow(id, leader))))
}

/// The others decide which of the first two servers leads: these do not say of one another that they would vote for it.
fn decided_by_others<R: Replica, H: Data>(system: System<R, H>) -> System<R, H> {
    system.explore_while("others decide between the first two").messages(|messages| {
        let would_vote =
            |envelope: &Envelope<MessageOf<Journal>>| matches!(envelope.message.body, Body::PreVoteGranted);
        messages.iter().all(|envelope| usize::from(envelope.from) >= 2 || !would_vote(envelope))
    })
}

fn replication<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    properties::answers(contested(proposing(answered(servers), 0, [1]), FIRST))
}

fn replication_with_a_crash<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    properties::recoveries(replication(servers).crash_recovery(1))
}

fn forwarding<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    properties::forwarding(properties::answers(contested(proposing(answered(servers), 1, [1]), FIRST)))
}

fn in_order<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    let system = contested(proposing(answered(servers), 1, [1, 2]).firings(1), FIRST);
    properties::in_order(properties::forwarding(properties::answers(system)))
}

fn together<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    let both = Script::at_any_time([Request::ProposeAll { number: 1, commands: vec![1, 2] }]);
    let system = contested(answered(servers).script(1, both).firings(1), FIRST);
    properties::in_order(properties::forwarding(properties::answers(system)))
}

fn two_commands<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    let system = proposing(proposing(answered(servers), 0, [1]), 1, [2]).firings(1);
    properties::both_orders(properties::forwarding(properties::answers(contested(system, FIRST))))
}

fn succession<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    succeeding(servers, [1], IN_TURN)
}

fn succeeding<R: Replica, const N: usize>(
    servers: Vec<R>,
    commands: [u8; N],
    standing: Standing,
) -> System<R, Answers> {
    let system = contested(proposing(answered(servers), 0, commands).firings(1), standing);
    properties::leader_of(properties::succession(properties::answers(system)), standing.len() as u64)
}

fn succession_in_three_terms<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    without_earlier_terms(succeeding(servers, [1], EACH_ONCE))
}

/// Each server hears as a leader of the one before it alone.
fn succession_in_three_terms_with_a_crash() -> System<Server, Answers> {
    let system = succeeding(servers(3), [1], EACH_ONCE).crash_recovery(1);
    following(properties::recoveries(system), &[&[2], &[0], &[1]])
}

fn succession_of_two_commands<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    without_earlier_terms(properties::two_applied(succeeding(servers, [1, 2], IN_TURN)))
}

fn succession_with_a_crash<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    without_earlier_terms(properties::recoveries(succession(servers).crash_recovery(1)))
}

fn five_servers() -> System<Server, Answers> {
    succession(servers(5)).crash_recovery(2)
}
