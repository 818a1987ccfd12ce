//! Model-checked systems for [`synod::consensus::raft`]: leader election, log replication, and each further feature in
//! its own module.
//!
//! Each description ends with the servers that may be candidates in terms 1, 2, 3 and so on. *Synchronous* means that
//! message delays are bounded and timers follow a shared clock.
//!
//! In the safety systems, messages may be lost, duplicated any number of times and reordered. A server may crash in the
//! middle of a step, before or after the step is persisted. The search is pruned when a server campaigns in a term for
//! which it is not listed. *Elections only* systems are also pruned when a server learns of a leader, and some others
//! when a server follows a leader that the system excludes for it. Pruning leaves runs unfinished, so these systems
//! check only safety.
//!
//! After a while, most in-flight messages belong to earlier terms, and their receivers will always ignore them. Some
//! systems declare these messages [dead](System::dead_messages), which gives far fewer states.
//!
//! [`soak`] covers runs that are too long for any search, with all features at once.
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
mod cluster;
mod early;
mod flow_control;
mod interrupted;
mod invariants;
mod large_state;
mod limits;
mod linearizable;
mod live;
mod membership;
mod outcomes;
mod properties;
mod reads;
pub mod responses;
mod sessions;
mod snapshots;
pub mod soak;
pub mod spec;
mod stable;
mod steps;
mod transfer;

pub use answers::Answers;

use answers::answered;
use std::collections::BTreeMap;
use synod::consensus::raft::{
    Body, Configuration, DurableOf, Indication, MessageOf, Raft, Request, Role, StateMachine, StateOf, Timer,
};
use synod::event::Data;
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Envelope, Limit, Network, Parameter, Script, System};
use synod_testkit::{Algorithm, Case};

/// The [`Journal`] command with weight 3. All other commands have weight 1.
pub const HEAVY: u8 = u8::MAX;

/// The [`Journal`] command that replaces all earlier ones, so that the next snapshot is smaller.
const CLEAR: u8 = u8::MAX - 1;

/// The command that gives a long [`Journal`] the size [`LARGE_SIZE`].
const LARGE: u8 = u8::MAX - 2;
const LARGE_SIZE: u64 = 168;

/// A state machine that records its commands and returns how many it has applied.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Journal(pub Vec<u8>);

impl StateMachine for Journal {
    type Command = u8;
    type Output = usize;
    type Part = u8;

    fn apply(&mut self, command: &u8) -> usize {
        if *command == CLEAR {
            self.0.clear();
        }
        self.0.push(*command);
        self.0.len()
    }

    fn weight(command: &u8) -> u64 {
        if *command == HEAVY { 3 } else { 1 }
    }

    /// A leader postpones compaction by up to this weight. The journals of most systems stay too short to have a size.
    fn size(&self) -> u64 {
        match self.0.len() {
            0..=8 => 0,
            _ if self.0.contains(&LARGE) => LARGE_SIZE,
            _ => 7,
        }
    }

    /// Two sessions fit, and three do not.
    fn session_part_bytes() -> u64 {
        80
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

/// The servers that may campaign in each term, starting with term 1. None may campaign in later terms.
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

/// Returns Raft's catalog entry: its systems and specification.
pub fn algorithm() -> Algorithm {
    Algorithm::new("raft")
        .family("consensus")
        .summary("Raft: leader election, log replication, membership, snapshots, reads, sessions, leadership transfer")
        .cases(systems())
        .conformance("Raft.tla", spec::suite)
        .known_as("Raft", &[])
}

/// Each Raft feature, a system that exercises it, and the `sometimes` property that observes its effect.
pub const FEATURES: &[(&str, &str, &str)] = &[
    ("election", "first_election", "a leader is elected"),
    ("split votes", "first_election", "two candidates compete in one term"),
    ("one term after another", "split_votes_in_three_terms", "a leader is elected in the last term"),
    ("a vote survives a crash", "election_with_restart", "a server recovers with its vote"),
    ("a deposed leader", "leader_change", "leaders of two terms coexist"),
    ("entries that are replaced", "leader_change", "two logs conflict"),
    ("what an earlier leader has left is committed", "leader_change", "an entry of an earlier term is committed"),
    ("commit of the own term only", "figure_8", "an earlier term's entry is on a majority, uncommitted"),
    ("replication", "replication", "all servers have applied a command"),
    ("answers", "replication", "a proposal is answered"),
    ("proposals that are passed on", "forwarded_command", "a follower's proposal is answered"),
    ("order of a process's proposals", "two_forwarded_commands", "two commands are applied"),
    (
        "proposals of several processes",
        "commands_at_leader_and_follower",
        "the second command is applied before the first",
    ),
    ("commands that outlive their leader", "leader_change_with_two_commands", "a later leader applies two commands"),
    ("check-quorum", "check_quorum", "a leader steps down"),
    (
        "election after a leader has stepped down",
        "check_quorum_in_two_terms",
        "a new leader is elected after one steps down",
    ),
    ("reads without an entry", "leader_reads", "one read is answered, and the other is pending"),
    ("reads of a follower", "follower_read", "a read is ordered after the command"),
    ("no reads of a deposed leader", "reads_at_deposed_leader", "a read is pending at a deposed leader"),
    (
        "no reads before the leader knows what is committed",
        "read_at_new_leader",
        "a read waits for an entry of the leader's term",
    ),
    ("sessions of clients", "client_sessions", "a command is committed twice in one log"),
    (
        "sessions that outlive a server",
        "client_sessions_with_restart",
        "a second server answers a retry after the first crashes",
    ),
    ("snapshots", "snapshots", "a follower installs a snapshot"),
    ("snapshots over a crash", "snapshots_with_restart", "a follower recovers with a snapshot that it was sent"),
    ("snapshots in parts", "chunked_snapshot", "one of two snapshot parts has arrived"),
    ("a later snapshot", "reordered_snapshots", "a follower installs the second snapshot"),
    ("sessions in snapshots", "session_retry_after_restart", "a snapshot restores the cached response"),
    ("joint consensus", "remove_leader", "a joint configuration is in force"),
    ("several servers at once", "add_two_voters", "all new voters commit the new configuration"),
    ("removal of the leader", "remove_leader", "a removed leader steps down"),
    ("a change that outlives its leader", "remove_leader_with_election", "a new leader continues a membership change"),
    ("a change over a crash", "remove_leader_with_restart", "a recovery, and the membership change completes"),
    ("election of a removed server", "removed_leader_must_campaign", "a removed server is elected"),
    ("changes that exclude one another", "reconfigurations_by_two_leaders", "two changes have begun"),
    ("elections by old and new voters", "old_and_new_voter_campaign", "old and new voters elect a leader"),
    ("a server that catches up first", "replace_voter", "the membership change completes"),
    ("leadership transfer", "leader_transfer", "leadership is transferred"),
    ("commands during a transfer", "leader_transfer_with_command", "a command waits for the next leader"),
    ("a leader alone steps down", "majority_crashes", "a leader has no quorum"),
    (
        "a change ends without its leader",
        "leader_crashes_in_reconfiguration",
        "a later leader completes the membership change",
    ),
    ("catching up after a crash", "learner_catches_up", "a learner that was down applies the command"),
    (
        "a snapshot after another",
        "snapshot_superseded_in_transfer",
        "the leader takes a newer snapshot during a transfer",
    ),
    ("members in snapshots", "add_voter_by_snapshot", "a snapshot holds the joint configuration"),
    ("commands from before a crash", "commands_across_restart", "a restart, one command applied, the second pending"),
    ("reads after a crash", "reads_across_restart", "a read after the crash returns a newer value"),
    (
        "sessions of clients in another's snapshot",
        "session_result_from_snapshot",
        "a snapshot supplies a pending command's result",
    ),
    ("changes that cannot be", "rejected_reconfigurations", "each membership change gets the expected response"),
    ("transfers that cannot be", "rejected_leader_transfers", "each leadership transfer gets the expected response"),
    ("requests that are made again", "message_loss", "two reads are pending"),
    (
        "entries that are sent before they are saved",
        "send_before_save",
        "a follower stores an entry that a crashed leader lost",
    ),
    ("limits", "batch_and_window_limits", "a command is refused at the proposal limit"),
    ("flow control in bytes", "entry_retransmission_by_probe", "a probe detects a lost message"),
    ("sessions that make room", "session_eviction", "each client gets the expected responses"),
    ("a leader whom one does not hear", "follower_partitioned", "a server cut off from the leader starts a pre-vote"),
    ("requests that outlive their leader", "request_across_leader_crash", "a read waits during the next election"),
    (
        "a transfer that comes to nothing",
        "leader_transfer_target_crashes",
        "a command waits during a transfer to a crashed server",
    ),
    ("everything, once time passes in step", "liveness", "all servers have applied both commands"),
];

const SERVERS: Parameter = Parameter::new("servers", 3, 3..=7);

systems! {
    /// a single server elects itself and keeps its applied state across a crash (candidates: 0, 0)
    one_server: verified(ONE_SERVER, one_server(servers(1)));
    /// three servers, any of which may campaign in the first term (candidates: all)
    first_election: resizable(40_202, [SERVERS], |[n]| first_term(servers(n)));
    /// elections only; any of three servers may campaign, and one crashes and recovers (candidates: all)
    election_with_restart: resizable(21_308, [SERVERS], |[n]| votes_with_a_crash(servers(n)));
    /// elections only; a second election follows a split vote (candidates: all, all)
    split_votes: resizable(3_251_024, [SERVERS], |[n]| split_votes(servers(n), ANYONE_TWICE)).slow();
    /// elections only; split votes over three terms (candidates: 0 and 1, 1 and 2, 2 and 0)
    split_votes_in_three_terms: verified(4_877_578, split_votes(servers(3), TWO_OF_THREE)).slow();
    /// elections only, over three terms; one server crashes and recovers (candidates: 0, 1, 0)
    three_elections_with_restart: resizable(28_161, [SERVERS], |[n]| three_terms_with_a_crash(servers(n)));
    /// contested elections, including the messages that the winners send (candidates: 0 and 1, 0 and 1)
    contested_elections: resizable(10_906, [SERVERS], |[n]| without_earlier_terms(leaders(servers(n), THE_SAME_TWO)));
    /// a new leader takes over the log entries of its predecessor (candidates: 0, 1)
    leader_change: resizable(84_167, [SERVERS], |[n]| leaders(servers(n), IN_TURN));
    /// two successive leaders; one server crashes and recovers (candidates: 0, 1)
    leader_change_with_restart: resizable(27_594, [SERVERS], |[n]| leaders_with_a_crash(servers(n)));
    /// successive leaders over three terms, with no crash (candidates: 0, 1, 0)
    two_leader_changes: resizable(36_725, [SERVERS], |[n]| {
        without_earlier_terms(leaders(servers(n), THREE_TURNS))
    }).slow();
    /// two leaders alternate over four terms, and one replicates an entry from an old term (candidates: 0, 1, 0, 1)
    figure_8: verified(1_416, figure_8(one_at_a_time()));
    /// Figure 8 with a client's command at each of the first two leaders (candidates: 0, 1, 0, 1)
    figure_8_with_commands: verified(2_322, figure_8_with_commands());
    /// a leader steps down and is elected again, while responses from its first term are in flight (candidates: 0, 0)
    reelection: verified(14_246, reelection());
    /// one command is proposed to the leader (candidates: 0)
    replication: resizable(24_505, [SERVERS], |[n]| replication(servers(n)));
    /// one command is proposed to the leader; one server crashes and recovers (candidates: 0)
    replication_with_restart: resizable(196_776, [SERVERS], |[n]| replication_with_a_crash(servers(n)));
    /// one command is proposed to a follower, which forwards it to the leader (candidates: 0)
    forwarded_command: resizable(19_978, [SERVERS], |[n]| forwarding(servers(n)));
    /// two commands are proposed to a follower; each timer fires once (candidates: 0)
    two_forwarded_commands: resizable(176_919, [SERVERS], |[n]| in_order(servers(n)));
    /// two commands are proposed to a follower in one batch; each timer fires once (candidates: 0)
    forwarded_batch: resizable(28_582, [SERVERS], |[n]| together(servers(n)));
    /// one command is proposed to the leader and one to a follower; each timer fires once (candidates: 0)
    commands_at_leader_and_follower: resizable(205_178, [SERVERS], |[n]| two_commands(servers(n)));
    /// a command is proposed to the first of two leaders; each timer fires once (candidates: 0, 1)
    leader_change_with_command: resizable(1_411_060, [SERVERS], |[n]| succession(servers(n))).slow();
    /// `leader_change_with_command`, and one server crashes and recovers (candidates: 0, 1)
    leader_change_command_restart: resizable(767_693, [SERVERS], |[n]| succession_with_a_crash(servers(n))).slow();
    /// a command is proposed to the first of three leaders; each timer fires once (candidates: 0, 1, 2)
    two_leader_changes_with_command: verified(917_500, succession_in_three_terms(servers(3))).slow();
    /// `two_leader_changes_with_command`, and one server crashes and recovers; each server follows only its predecessor
    /// (candidates: 0, 1, 2)
    two_leader_changes_command_restart: verified(14_531_586, succession_in_three_terms_with_a_crash()).slow();
    /// two commands are proposed to the first of two leaders; each timer fires once (candidates: 0, 1)
    leader_change_with_two_commands: verified(1_282_824, succession_of_two_commands(servers(3))).slow();
    /// five servers, one command, two leaders and two crashes; too large to search exhaustively (candidates: 0, 1)
    five_servers: endless(five_servers());
}

/// Returns all Raft systems.
pub fn systems() -> Vec<Case> {
    let groups = [
        Systems::all(),
        check_quorum::Systems::all(),
        reads::Systems::all(),
        sessions::Systems::all(),
        snapshots::Systems::all(),
        membership::Systems::all(),
        transfer::Systems::all(),
        again::Systems::all(),
        limits::Systems::all(),
        early::Systems::all(),
        live::Systems::all(),
        catching_up::Systems::all(),
        stable::Systems::all(),
        flow_control::Systems::all(),
        interrupted::Systems::all(),
        large_state::Systems::all(),
        cluster::Systems::all(),
        soak::Systems::all(),
    ];
    groups.into_iter().flatten().collect()
}

/// Returns servers that send two entries per message, one message at a time.
fn servers(count: usize) -> Vec<Server> {
    let configuration = Configuration::new(ProcessSet::all(count)).expect("there are voters");
    vec![Raft::new(configuration, Journal::default()).max_message_entries(2).max_inflight_messages(1); count]
}

/// Allows every network fault, restricts each term's candidates to `standing`, and adds all safety properties.
fn contested<H: Data>(system: System<Server, H>, standing: Standing) -> System<Server, H> {
    let stands = move |id: Id, state: &Known| {
        let next = usize::try_from(state.term()).ok().and_then(|term| standing.get(term));
        next.is_some_and(|candidates| candidates.contains(&id.into()))
    };
    let system = system
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .explore_while("fixed candidates per term")
        .processes(move |p| {
            p.states().all(|(id, state)| !matches!(state.role, Role::PreCandidate { .. }) || stands(id, state))
        });
    invariants::backed_by_messages(properties::safe(properties::elects(system)))
}

/// Elections only: the search is pruned when a server hears from a leader.
fn alone(servers: Vec<Server>, standing: Standing) -> System<Server> {
    properties::safe_without_a_commit(contested(System::new(servers), standing))
        .explore_while("no server hears from a leader")
        .processes(|p| p.states().all(|(id, state)| state.leader.is_none_or(|leader| leader == id)))
}

/// The properties of elections then see the messages of a term only while their receivers are not past it.
fn without_earlier_terms<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.dead_messages(|state, sent| sent.message.term < state.term()).hide_dead_messages()
}

/// A server receives commands at arbitrary times. It refuses them while it has no leader.
fn proposing<const N: usize>(
    system: System<Server, Answers>,
    server: usize,
    commands: [u8; N],
) -> System<Server, Answers> {
    let propose = |command: u8| Request::Propose { number: command.into(), command };
    system.script(server, Script::at_any_time(commands.map(propose)))
}

/// Derived by hand. An election takes one step, including the term's no-op entry; so does a proposal.
///
/// - No crash: initial; refused; elected; elected and applied; refused and elected: 5.
/// - Down: crashed in one of these five states, or during the request, after the save but before the response: 6. (A
///   crash during any other step equals one before or after it.)
/// - Restarted with an empty log: 5, as above. With the entry of the first term: initial, refused, elected for the
///   second term, applied in it, and refused and elected: 5. With the command, reported or not, before and after the
///   election: 4.
const ONE_SERVER: u64 = 5 + 6 + (5 + 5 + 4);

fn one_server(servers: Vec<Server>) -> System<Server, Answers> {
    properties::answers(contested(proposing(answered(servers), 0, [1]).crash_recovery(1), &[&[0], &[0]]))
}

fn first_term(servers: Vec<Server>) -> System<Server> {
    properties::rivals(contested(System::new(servers), ANYONE))
}

fn votes_with_a_crash(servers: Vec<Server>) -> System<Server> {
    properties::recoveries(properties::rivals(alone(servers, ANYONE).crash_recovery(1)))
}

fn split_votes(servers: Vec<Server>, standing: Standing) -> System<Server> {
    properties::leader_of(properties::rivals(alone(servers, standing)), standing.len() as u64)
}

fn three_terms_with_a_crash(servers: Vec<Server>) -> System<Server> {
    properties::recoveries(properties::leader_of(alone(servers, THREE_TURNS).crash_recovery(1), 3))
}

fn leaders(servers: Vec<Server>, standing: Standing) -> System<Server> {
    properties::leader_of(properties::succession(contested(System::new(servers), standing)), standing.len() as u64)
}

fn leaders_with_a_crash(servers: Vec<Server>) -> System<Server> {
    without_earlier_terms(properties::recoveries(leaders(servers, IN_TURN).crash_recovery(1)))
}

/// Servers that send one entry at a time.
fn one_at_a_time() -> Vec<Server> {
    servers(3).into_iter().map(|server| server.max_message_entries(1)).collect()
}

/// Two servers lead in turn, and both depend on the third.
fn figure_8(servers: Vec<Server>) -> System<Server> {
    let system = following(contested(System::new(servers), FOUR_TURNS), &[&[], &[], &[0, 1]]);
    without_earlier_terms(properties::figure_8(properties::leader_of(system, 4)))
}

fn figure_8_with_commands() -> System<Server> {
    let propose = |command| Script::at_any_time([Request::Propose { number: 1, command }]);
    let is_forwarded = |body: &_| matches!(body, synod::consensus::raft::Body::Propose { .. });
    figure_8(servers(3).into_iter().map(|server| server.max_message_entries(2)).collect())
        .script(0, propose(1))
        .script(1, propose(2))
        .filter_messages("no command is forwarded", move |_, _, message| !is_forwarded(&message.body))
        .explore_while("a leader gets its command in its first term")
        .processes(|p| {
            p.states().zip([1, 2]).all(|((id, state), first)| match p.get(id).asked {
                0 => state.term() <= first,
                _ => state.term() > first || state.is_leader(),
            })
        })
}

/// Messages of the first term are not declared dead, so a server that acts on one violates an invariant.
fn reelection() -> System<Server, Answers> {
    let system = answered(check_quorum::careful(servers(3))).script(0, Script::at_any_time([reads::read(1)]));
    let system = following(contested(system.firings(3), &[&[0], &[0]]), &[&[], &[], &[0]]);
    properties::leader_of(without_retransmission(system), 2)
}

/// Only election timers fire.
fn without_retransmission<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system
        .explore_while("no retransmission")
        .processes(|p| p.iter().all(|(_, process)| process.fired.keys().all(|timer| *timer == Timer::Election)))
}

/// Lets server `i` follow only itself and the servers in `leaders[i]`.
fn following<H: Data>(system: System<Server, H>, leaders: &'static [&'static [usize]]) -> System<Server, H> {
    let may_follow = |id: Id, leader: Id| id == leader || leaders[usize::from(id)].contains(&leader.into());
    system
        .explore_while("fixed possible leaders per server")
        .processes(move |p| p.states().all(|(id, state)| state.leader.is_none_or(|leader| may_follow(id, leader))))
}

/// The first two servers grant no pre-votes, so the others decide which of them leads.
fn decided_by_others<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.explore_while("others decide between the first two").messages(|messages| {
        let would_vote =
            |envelope: &Envelope<MessageOf<Journal>>| matches!(envelope.message.body, Body::PreVoteGranted);
        messages.iter().all(|envelope| usize::from(envelope.from) >= 2 || !would_vote(envelope))
    })
}

fn replication(servers: Vec<Server>) -> System<Server, Answers> {
    properties::answers(contested(proposing(answered(servers), 0, [1]), FIRST))
}

fn replication_with_a_crash(servers: Vec<Server>) -> System<Server, Answers> {
    properties::recoveries(replication(servers).crash_recovery(1))
}

fn forwarding(servers: Vec<Server>) -> System<Server, Answers> {
    properties::forwarding(properties::answers(contested(proposing(answered(servers), 1, [1]), FIRST)))
}

fn in_order(servers: Vec<Server>) -> System<Server, Answers> {
    let system = contested(proposing(answered(servers), 1, [1, 2]).firings(1), FIRST);
    properties::in_order(properties::forwarding(properties::answers(system)))
}

fn together(servers: Vec<Server>) -> System<Server, Answers> {
    let both = Script::at_any_time([Request::ProposeAll { number: 1, commands: vec![1, 2] }]);
    let system = contested(answered(servers).script(1, both).firings(1), FIRST);
    properties::in_order(properties::forwarding(properties::answers(system)))
}

fn two_commands(servers: Vec<Server>) -> System<Server, Answers> {
    let system = proposing(proposing(answered(servers), 0, [1]), 1, [2]).firings(1);
    properties::both_orders(properties::forwarding(properties::answers(contested(system, FIRST))))
}

fn succession(servers: Vec<Server>) -> System<Server, Answers> {
    succeeding(servers, [1], IN_TURN)
}

fn succeeding<const N: usize>(servers: Vec<Server>, commands: [u8; N], standing: Standing) -> System<Server, Answers> {
    let system = contested(proposing(answered(servers), 0, commands).firings(1), standing);
    properties::leader_of(properties::succession(properties::answers(system)), standing.len() as u64)
}

fn succession_in_three_terms(servers: Vec<Server>) -> System<Server, Answers> {
    without_earlier_terms(succeeding(servers, [1], EACH_ONCE))
}

/// Each server follows only its predecessor.
fn succession_in_three_terms_with_a_crash() -> System<Server, Answers> {
    let system = succeeding(servers(3), [1], EACH_ONCE).crash_recovery(1);
    following(properties::recoveries(system), &[&[2], &[0], &[1]])
}

fn succession_of_two_commands(servers: Vec<Server>) -> System<Server, Answers> {
    without_earlier_terms(properties::two_applied(succeeding(servers, [1, 2], IN_TURN)))
}

fn succession_with_a_crash(servers: Vec<Server>) -> System<Server, Answers> {
    without_earlier_terms(properties::recoveries(succession(servers).crash_recovery(1)))
}

fn five_servers() -> System<Server, Answers> {
    succession(servers(5)).crash_recovery(2)
}
