//! The systems of [`synod::consensus::multi_paxos`].

pub mod spec;

use crate::Algorithm;
use crate::live::any_network;
use crate::register::journal::Journal;
use crate::register::runs::{Scripts, doing};
use crate::register::{Atomic, Value, atomic, impatient};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::time::Duration;
use synod::consensus::multi_paxos::{Body, MultiPaxos, State, Timer};
use synod::consensus::raft;
use synod::consensus::replicated_log::compaction::Compaction;
use synod::consistency::Judge;
use synod::consistency::Operation::{Read, Write};
use synod::event::{Emit, Event, Module};
use synod::quorum::{Configuration, ProcessSet, Quorums};
use synod::register::{Indication, Request};
use synod::system::{Faults, Network, Parameter, Processes, System, Timing};

/// Returns the registry entry for Multi-Paxos.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "multi_paxos",
        family: "consensus",
        summary: "Multi-Paxos: a replicated state machine over any quorum system, one Paxos instance per log slot",
        spec: "MultiPaxos.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: spec::suite,
    }
}

const ONE: Scripts = &[&[Write(1)]];
const RIVALS: Scripts = &[&[Write(1)], &[Write(2)]];
const READS: Scripts = &[&[Write(1)], &[Read]];

const SERVERS: Parameter = Parameter::new("servers", 3, 3..=7);

systems! {
    /// three servers, one ballot and two commands from a follower, with loss and duplication
    one_leader: resizable(3_034, [SERVERS], |[n]| {
        safe(servers(majorities(n), 1), &[&[], &[Write(1), Write(2)]]).network(any_network())
    });
    /// two of three servers each start a ballot and have a command, on FIFO links
    rivals: resizable(391_891, [SERVERS], |[n]| safe(servers(majorities(n), 2), RIVALS));
    /// two servers, each a write quorum, start two ballots each
    small_writes: verified(16_679, safe(servers(quorums(2, &[0b11], &[0b01, 0b10]), 2), RIVALS).firings(2));
    /// two servers, each a read quorum; one writes and the other reads
    reads: verified(32_509, safe(servers(quorums(2, &[0b01, 0b10], &[0b11]), 2), READS).network(Network::unordered()));
    /// three servers, so that a leader can be deposed without knowing it; it reads while its rival writes
    deposed: resizable(342_264, [SERVERS], |[n]| safe(servers(majorities(n), 2), &[&[Read], &[Write(1)]]));
    /// one command per message, so that a log holds votes from two ballots
    two_ballots: verified(7_597, two_ballots());
    /// four servers in a grid: a leader needs a row, and a command needs a column
    grid: verified(913, safe(servers(quorums(4, &[0b0011, 0b1100], &[0b0101, 0b1010]), 1), ONE));
    /// two competing leaders, with one restart, loss and duplication
    recovers: resizable(3_335, [Parameter::new("servers", 2, 2..=7)], |[n]| {
        safe(servers(majorities(n), 2), ONE).network(any_network()).crash_recovery(1)
    });
    /// each command is compacted into a snapshot immediately, so that a follower or candidate needs the snapshot
    snapshots: verified(6_105, snapshots());
    /// messages are timely, and the first leader may crash at any time: a command gets a response
    succession: verified(3_165, timely(majorities(3)));
    /// a command fills a message, so that only probes and backoff retransmit it; two messages are lost
    probed: verified(1_037, probed(None));
    /// as `probed`, but each command is compacted into a snapshot immediately
    probed_snapshots: verified(1_053, probed(Some(Compaction { after: 1, keep: 0, ahead: 0 })));
    /// a lagging server starts a ballot and must fetch a command; four messages are lost
    lost_fetch: verified(8_485, lost_fetch());
    /// half of the servers crash: expects that a command gets no response
    no_quorum: violated(
        23, "operations end", 3, doing(atomic(servers(majorities(2), 1)), ONE).firings(1).crash_stop(1),
    );
}

type Paxos = MultiPaxos<Journal, Configuration>;

/// A server that is used as a register, and of whose timers only some run out.
#[derive(Clone)]
struct Server {
    paxos: Paxos,
    quorums: Configuration,
    timers: &'static [Timer],
}

impl Actor for Server {
    type Msg = Event<Request<Value>, Indication<Value>, <Paxos as Module>::Wire>;
    type State = State<Journal>;
    type Storage = <Paxos as Actor>::Storage;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        self.pass_on(out, |out| self.paxos.on_start(id, storage, out))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Request::Read { number }) => Event::Request(raft::Request::Read { number, query: None }),
            Event::Request(Request::Write { number, value }) => {
                Event::Request(raft::Request::Propose { number, command: Some(value) })
            }
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        self.pass_on(out, |out| self.paxos.on_msg(id, state, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        self.pass_on(out, |out| self.paxos.on_timeout(id, state, timer, out));
    }
}

impl Server {
    fn pass_on<T>(&self, out: &mut Out<Self>, handler: impl FnOnce(&mut Out<Paxos>) -> T) -> T {
        use raft::Indication::{Answered, Applied, Covered};
        let mut commands = Out::new();
        let result = handler(&mut commands);
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                Command::Send(to, Event::Indication(Answered { number, output })) => {
                    out.indicate(to, Indication::Value { number, value: output })
                }
                Command::Send(to, Event::Indication(Applied { number, .. } | Covered { number })) => {
                    out.indicate(to, Indication::Written { number })
                }
                Command::Save(acceptor) => out.save(acceptor),
                Command::SetTimer(timer, duration) if self.timers.contains(&timer) => out.set_timer(timer, duration),
                Command::SetTimer(timer, _) | Command::CancelTimer(timer) => out.cancel_timer(timer),
                other => panic!("a register has no use for {other:?}"),
            }
        }
        result
    }
}

fn quorums(n: usize, read: &[u64], write: &[u64]) -> Configuration {
    let sets = |bits: &[u64]| bits.iter().copied().map(ProcessSet::from_bits).collect::<Vec<_>>();
    Configuration::new(n, sets(read), sets(write)).expect("the quorums meet")
}

fn majorities(n: usize) -> Configuration {
    let least: Vec<u64> = (0..1_u64 << n).filter(|bits| bits.count_ones() as usize == n / 2 + 1).collect();
    quorums(n, &least, &least)
}

/// Servers of which the first so many start ballots. Nobody repeats a message.
fn servers(quorums: Configuration, candidates: usize) -> Vec<Server> {
    let server = |id| Server {
        paxos: MultiPaxos::new(quorums.clone(), Journal::default()),
        quorums: quorums.clone(),
        timers: if id < candidates { &[Timer::Election] } else { &[] },
    };
    (0..quorums.processes()).map(server).collect()
}

/// Claims what holds whatever happens, on links that keep the order.
fn guarantees(servers: Vec<Server>, scripts: Scripts) -> System<Server, Atomic> {
    let quorums = servers[0].quorums.clone();
    doing(atomic(servers), scripts)
        .without_property("operations end")
        .network(Network::fifo())
        .always("the same commands, once each")
        .processes(|p| {
            let longest =
                p.states().map(|(_, state)| &state.machine.0[..]).max_by_key(|journal| journal.len()).unwrap_or(&[]);
            p.states().all(|(_, state)| longest.starts_with(&state.machine.0))
                && (0..longest.len()).all(|place| !longest[..place].contains(&longest[place]))
        })
        .always("a promise is kept")
        .everything(|view| {
            let saved = |id| view.processes.get(id).storage.as_ref();
            view.messages
                .iter()
                .all(|sent| saved(sent.from).is_none_or(|saved| saved.promised() >= sent.message.ballot))
        })
        .always("every read quorum has what is decided")
        .processes(move |p| is_recoverable(p, &quorums))
}

/// The same, where each candidate starts one ballot.
fn safe(servers: Vec<Server>, scripts: Scripts) -> System<Server, Atomic> {
    guarantees(servers, scripts).firings(1)
}

/// Whether the highest saved vote of each read quorum has the value of each decided slot, so that any further ballot
/// would keep it.
fn is_recoverable(processes: Processes<'_, Server>, quorums: &Configuration) -> bool {
    let there: ProcessSet = processes.stored().map(|(id, _)| id).collect();
    let sets = (0..=there.bits()).map(ProcessSet::from_bits);
    sets.filter(|set| set.is_subset(there) && quorums.is_read_quorum(*set)).all(|quorum| {
        processes.states().all(|(_, state)| {
            (1..=state.decided()).all(|slot| {
                let members = processes.stored().filter(|(id, _)| quorum.contains(*id));
                let votes =
                    members.filter_map(|(_, saved)| Some((saved.votes.span_of(slot)?, saved.durable.log.get(slot))));
                // A value that a snapshot has replaced cannot be compared.
                votes.max().is_some_and(|(_, value)| {
                    value.zip(state.acceptor.durable.log.get(slot)).is_none_or(|(one, other)| one == other)
                })
            })
        })
    })
}

fn two_ballots() -> System<Server, Atomic> {
    let one_by_one = |server: Server| Server { paxos: server.paxos.batch_weight(1), ..server };
    let servers = servers(majorities(2), 2).into_iter().map(one_by_one).collect();
    impatient(safe(servers, &[&[], &[Write(3)]]), 0, &[Write(1), Write(2)])
        .sometimes("neighbouring slots have votes of different ballots")
        .processes(|p| p.stored().any(|(_, saved)| saved.votes.spans().count() == 2))
}

fn snapshots() -> System<Server, Atomic> {
    let forgetting =
        |server: Server| Server { paxos: server.paxos.snapshots(Compaction { after: 1, keep: 0, ahead: 0 }), ..server };
    let servers = servers(quorums(2, &[0b11], &[0b01, 0b10]), 2).into_iter().map(forgetting).collect();
    safe(servers, &[&[Write(1), Write(2)], &[Write(3)]])
        .sometimes("a candidate gets a snapshot in parts")
        .processes(|p| p.states().any(|(_, state)| state.leader.is_none() && state.arrival != Default::default()))
}

/// All timers run, and a server with a smaller id loses its patience sooner.
fn timely(quorums: Configuration) -> System<Server, Atomic> {
    let unit = Duration::from_millis(10);
    let servers = servers(quorums, 0).into_iter().zip(2..).map(|(server, patience)| Server {
        paxos: server.paxos.heartbeat_interval(unit).election_timeout(patience * unit..patience * unit),
        timers: &[Timer::Election, Timer::Heartbeat],
        ..server
    });
    guarantees(servers.collect(), &[&[], &[], &[Write(1)]])
        .timing(Timing::Synchronous { unit })
        .crash_stop(Faults::at_most(1).among([0]))
        .eventually("the command is answered")
        .history(|seen| !seen.writes.is_empty() && seen.judge.is_idle())
}

/// Two timely servers, each of which is a write quorum. Each message has one command, and one is in flight at a time.
/// Each server waits this many heartbeats for a leader.
fn limited(patience: [u32; 2], compaction: Option<Compaction>, scripts: Scripts) -> System<Server, Atomic> {
    let unit = Duration::from_millis(10);
    let servers = servers(quorums(2, &[0b11], &[0b01, 0b10]), 0).into_iter().zip(patience).map(|(server, patience)| {
        let timeout = 2 * unit * patience;
        let paxos = server.paxos.heartbeat_interval(2 * unit).election_timeout(timeout..timeout);
        let paxos = compaction.into_iter().fold(paxos.batch_bytes(40).flight_bytes(1), MultiPaxos::snapshots);
        Server { paxos, timers: &[Timer::Election, Timer::Heartbeat], ..server }
    });
    guarantees(servers.collect(), scripts)
        .timing(Timing::Synchronous { unit })
        .eventually("both servers apply the command")
        .processes(|p| p.states().all(|(_, state)| state.machine.0.len() == 1))
}

fn probed(compaction: Option<Compaction>) -> System<Server, Atomic> {
    let system = limited([3, 5], compaction, &[&[], &[Write(1)]]).omission(Faults::at_most(2).among([1]));
    system.sometimes("a probe shows a loss").messages(move |messages| {
        messages.iter().any(|sent| match sent.message.body {
            Body::Gap(_) => compaction.is_none(),
            Body::Confirmed(_) => compaction.is_some(),
            _ => false,
        })
    })
}

/// The second server misses the command and the heartbeats after it, and then the answer to its fetch.
fn lost_fetch() -> System<Server, Atomic> {
    limited([3, 3], None, ONE)
        .omission(Faults::at_most(4).among([1]))
        .sometimes("a fetch is repeated")
        .processes(|p| p.states().any(|(_, state)| state.arrival != Default::default()))
}
