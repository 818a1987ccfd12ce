//! The algorithms as applications compose them, each with its workload.

use crate::workloads::{
    Broadcasts, Bytes, Commits, CriticalSections, Edits, InTurn, Keys, Requests, Rpcs, Stream, TimedWrites, Transfers,
};
use crate::{Cost, Load, PROCESSES as N, Run, Value, batch, changes, gfs, instances, measure, start, time, whole};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::time::Duration;
use synod::broadcast::{
    best_effort::BestEffort, causal::Causal, eager::Eager, fifo::Fifo, raft_broadcast::RaftBroadcast,
};
use synod::broadcast::{
    bracha::Bracha, consensus_broadcast::ConsensusBroadcast, durable_causal, full_history::FullHistory, gossip::Gossip,
    lamport_broadcast::LamportBroadcast, sequencer::Sequencer, uniform::Uniform, viewstamped::Viewstamped, zab::Zab,
};
use synod::commit::{first_vote::FirstVote, paxos_commit::PaxosCommit, three_phase::ThreePhase, two_phase::TwoPhase};
use synod::consensus::raft::{self, Configuration, Raft, StateMachine, compaction::Compaction};
use synod::consensus::{Propose, arbiter::Arbiter, ben_or::BenOr, first_delivered::FirstDelivered};
use synod::consensus::{multi_paxos::MultiPaxos, paxos::Paxos, pbft::Pbft, proposal_retry::ProposalRetry};
use synod::crdt::transformation::Transformed;
use synod::crdt::{self, Put, Replica, Splice, last_writer::LastWriter, multi_value::MultiValue, text::Text};
use synod::detector::{eventually_perfect::EventuallyPerfect, ping::Ping};
use synod::election::{bully::Bully, monarch::Monarch, ring::Ring};
use synod::event::{Data, Emit, Event, Module};
use synod::generals::two_generals::General;
use synod::generals::{Order, oral_messages::OralMessages, signed_messages::SignedMessages};
use synod::link::authenticated::{self, AuthenticatedLinks};
use synod::link::handshake::{Handshake, Open, Opened};
use synod::link::rpc::Rpc;
use synod::link::{self, fifo_link::FifoLinks, mailbox::Mailboxes, perfect::PerfectLinks, tcp::Tcp};
use synod::link::{deduplication::Deduplication, fair_loss::FairLossLinks, stubborn::StubbornLinks};
use synod::mutex::{central::Central, evicting_queue::EvictingQueue, lamport::Lamport, queue::Queue};
use synod::mutex::{ricart_agrawala::RicartAgrawala, token::Token};
use synod::quorum::{Byzantine, Majority, ProcessSet};
use synod::register::abd::{Abd, Stubborn};
use synod::register::bitwise::Bitwise;
use synod::register::{
    abd_fast_reads::AbdFastReads, invalidation::Invalidation, many_readers::ManyReaders, quorum_locking::QuorumLocking,
};
use synod::register::{many_writers::ManyWriters, masking::Masking, read_one::ReadOne, signed::Signed};
use synod::replication::dynamo::{self, Dynamo};
use synod::replication::group::{self, Group, Layout};
use synod::replication::view::{self, View};
use synod::replication::{chain::Chain, primary_backup::PrimaryBackup, state_machine::StateMachineReplication};
use synod::service::job_handler::{self, Handle, JobHandler};
use synod::shared_memory::{atomic_snapshot::AtomicSnapshot, dsm::Dsm, single_copy::SingleCopy};
use synod::shared_memory::{eager_release::EagerRelease, lazy_release::LazyRelease, release};
use synod::signature::Ideal;
use synod::snapshot::{self, chandy_lamport::ChandyLamport};
use synod::stack::{Both, Linked, Many, Stack, linked};
use synod::stateright::actor::{Actor, Id, Out};
use synod::time::clock::Clock;
use synod::transaction::two_phase_locking::{Control, Locking, Sharded};
use synod::transaction::{Placement, commit_wait::CommitWait, optimistic::Optimistic};

/// An algorithm with its workload.
pub struct Algorithm {
    /// The module name, optionally followed by a slash and the variant.
    pub name: &'static str,
    /// Whether a process can have several operations in flight.
    pub is_concurrent: bool,
    /// Whether the workload makes progress while a process is down.
    pub tolerates_a_crash: bool,
    /// Whether it keeps or resends its whole history, so that the documentation allows only short runs.
    pub is_short_lived: bool,
    /// Whether the documentation says that its cost is linear in the open operations, and names a scalable variant.
    pub is_linear: bool,
    /// Whether its processes reach one outcome, so that each operation starts new ones.
    pub is_one_shot: bool,
    /// Starts its processes, which have done no operation yet.
    pub start: fn(Load) -> Box<dyn Run>,
}

impl Algorithm {
    fn new(name: &'static str, start: fn(Load) -> Box<dyn Run>) -> Self {
        Algorithm {
            name,
            is_concurrent: true,
            tolerates_a_crash: true,
            is_short_lived: false,
            is_linear: false,
            is_one_shot: false,
            start,
        }
    }

    /// Counts the work under a load. Returns `None` if the operations stall.
    pub fn cost(&self, load: Load) -> Option<Cost> {
        measure::cost(self.start, load)
    }

    /// Returns whether the benchmarks measure it under this one of the [`LOADS`](crate::LOADS).
    pub fn is_measured_under(&self, load: Load) -> bool {
        let is_crowded = load.in_flight > Load::LIGHT.in_flight;
        let is_long = is_crowded || load.earlier > 0;
        // With a peer down, its transactions stay open by the thousand.
        let has_thousands_open = load.in_flight > 1_000 || load.peer_down;
        let is_excluded = (is_long && (self.is_short_lived || self.is_one_shot))
            || (is_crowded && !self.is_concurrent)
            || (load.peer_down && !self.tolerates_a_crash)
            || (has_thousands_open && self.is_linear);
        !is_excluded
    }

    fn linear(self) -> Self {
        Algorithm { is_linear: true, ..self }
    }

    fn one_shot(self) -> Self {
        Algorithm { is_one_shot: true, ..self }
    }

    fn one_at_a_time(self) -> Self {
        Algorithm { is_concurrent: false, ..self }
    }

    fn short_lived(self) -> Self {
        Algorithm { is_short_lived: true, ..self }
    }

    fn needing_all(self) -> Self {
        Algorithm { tolerates_a_crash: false, ..self }
    }
}

/// Returns every algorithm that runs on nodes. Some have several variants.
pub fn all() -> Vec<Algorithm> {
    [
        replication,
        links,
        broadcasts,
        crdts,
        commits,
        transactions,
        mutexes,
        registers,
        batches,
        files,
        services,
        clocks,
        snapshots,
        agreements,
        failovers,
    ]
    .iter()
    .flat_map(|family| family())
    .collect()
}

const TIMEOUT: Duration = Duration::from_secs(1);
const INTERVAL: Duration = Duration::from_millis(100);

/// More proposals than any load has in flight.
const WINDOW: usize = 1 << 14;

fn majority() -> Majority {
    Majority::new(N)
}

/// Three processes tolerate no Byzantine fault, so these quorums measure only the protocols.
fn byzantine() -> Byzantine {
    Byzantine::new(N, 0).expect("the quorums exist")
}

fn detector() -> Ping {
    Ping::new(N, INTERVAL)
}

fn fifo_links<M: Data>() -> FifoLinks<M> {
    PerfectLinks::new().in_order()
}

fn over_links<A: Module>(actor: A) -> Linked<A> {
    linked(actor, PerfectLinks::new())
}

fn over_fifo_links<A: Module>(actor: A) -> Linked<A, FifoLinks<A::Wire>> {
    linked(actor, fifo_links())
}

/// Keys that accept every message. As with ideal signatures, the protocol is measured without its cryptography.
pub(crate) struct Trusting;

impl<M> authenticated::Keys<M> for Trusting {
    type Code = ();

    fn authenticate(&self, _from: Id, _to: Id, _message: &M) {}

    fn is_authentic(&self, _from: Id, _to: Id, _message: &M, (): &()) -> bool {
        true
    }
}

/// A state machine that adds up its commands.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Sum(u64);

impl StateMachine for Sum {
    type Command = Value;
    type Output = u64;
    type Part = u64;

    fn apply(&mut self, command: &Value) -> u64 {
        self.0 += command.0;
        self.0
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.sum();
    }
}

/// [`Sum`] as an actor.
struct Adder;

impl Actor for Adder {
    type Msg = Event<Value, u64, ()>;
    type State = Sum;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Sum {
        Sum(0)
    }

    fn on_msg(&self, id: Id, sum: &mut Cow<Sum>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Request(value) = event {
            out.indicate(id, sum.to_mut().apply(&value));
        }
    }
}

fn replication() -> Vec<Algorithm> {
    const PROPOSALS: Requests<raft::Request<Value>, raft::Indication<u64>> = Requests {
        request: |number| raft::Request::Propose { number, command: Value(number) },
        finishes: |_, answer| matches!(answer, raft::Indication::Applied { .. }).into(),
    };
    const COMMANDS: Requests<view::Request<Value>, view::Indication<u64>> = Requests {
        request: |number| view::Request::Apply { number, command: Value(number) },
        finishes: |_, answer| matches!(answer, view::Indication::Answered(..)).into(),
    };
    const SNAPSHOTS: Compaction = Compaction { after: 10_000, keep: 1_000, ahead: 0 };
    /// Returns a view of the processes that are up.
    fn view(load: Load) -> View {
        View::new(1, 0..N - usize::from(load.peer_down))
    }
    /// Caps the load at the request window, beyond which a process rejects requests as busy.
    fn admitted(load: Load) -> Load {
        Load { in_flight: load.in_flight.min(synod::replication::primary_backup::WINDOW as u64), ..load }
    }
    vec![
        Algorithm::new("raft", |load| {
            let raft = Raft::new(Configuration::new(ProcessSet::all(N)).expect("there are voters"), Sum(0));
            start(
                |_| raft.clone().max_pending_requests(WINDOW).snapshots(SNAPSHOTS.after, SNAPSHOTS.keep),
                PROPOSALS,
                changes,
                load,
            )
        }),
        Algorithm::new("multi_paxos", |load| {
            start(
                |_| MultiPaxos::new(majority(), Sum(0)).max_pending_requests(WINDOW).snapshots(SNAPSHOTS),
                PROPOSALS,
                changes,
                load,
            )
        }),
        Algorithm::new("pbft", |load| {
            start(
                |id| Pbft::new(byzantine(), Sum(0), Ideal(id.into())).max_pending_requests(WINDOW).durable(),
                PROPOSALS,
                changes,
                load,
            )
        }),
        Algorithm::new("primary_backup", |load| {
            let layer = || PrimaryBackup::new(N, view(load), Sum(0)).expect("the view is valid");
            start(|_| Stack::new(layer(), fifo_links()), COMMANDS, whole, admitted(load))
        }),
        Algorithm::new("chain", |load| {
            let layer = || Chain::new(N, view(load), Sum(0)).expect("the view is valid");
            start(|_| Stack::new(layer(), fifo_links()), COMMANDS, whole, admitted(load))
        }),
        Algorithm::new("dynamo", |load| {
            const PUTS: Requests<dynamo::Request<u64, Value>, dynamo::Indication<Value>> = Requests {
                request: |number| dynamo::Request::Put {
                    number,
                    key: number,
                    value: Value(number),
                    context: Default::default(),
                },
                finishes: |_, response| u64::from(matches!(response, dynamo::Indication::Done(_))),
            };
            start(|_| Dynamo::new(N, 0..N, (3, 2, 2)).expect("the quorums are possible"), PUTS, changes, load)
        }),
        Algorithm::new("group", |load| {
            const ADDITIONS: Requests<Value, group::Indication<Value, u64>> =
                Requests { request: Value, finishes: |id, sum| u64::from(id == 0 && sum.inner().is_some()) };
            let group = |id: usize| Group::raft(Adder, &Layout::new().group(N), id.into());
            start(|id| group(id).configure(|raft| raft.max_pending_requests(WINDOW)), ADDITIONS, changes, load)
        }),
        Algorithm::new("state_machine", |load| {
            let layer = || StateMachineReplication::new((), |(), command: &Value| command.clone());
            start(|_| Stack::new(layer(), over_fifo_links(Sequencer::new(N))), Broadcasts, whole, load)
        }),
    ]
}

fn links() -> Vec<Algorithm> {
    const MESSAGES: Requests<link::Send<Value>, link::Deliver<Value>> =
        Requests { request: |number| link::Send { to: 1.into(), message: Value(number) }, finishes: |_, _| 1 };
    const CONNECTIONS: Requests<Open, Opened> = Requests {
        request: |_| Open { to: 1.into() },
        finishes: |_, opened| matches!(opened, Opened::Accepted { .. }).into(),
    };
    vec![
        Algorithm::new("fair_loss", |load| start(|_| FairLossLinks::new(), MESSAGES, whole, load)),
        // The run ends before the first retransmission, which the workload would count as another operation.
        Algorithm::new("stubborn", |load| {
            start(|_| StubbornLinks::new().interval(60 * TIMEOUT..60 * TIMEOUT), MESSAGES, whole, load)
        })
        .short_lived(),
        // This network loses nothing, and stubborn links below would hide the cost of the layer.
        Algorithm::new("deduplication", |load| {
            start(|_| Stack::new(Deduplication::new(), FairLossLinks::new()), MESSAGES, whole, load)
        }),
        Algorithm::new("authenticated", |load| {
            start(|_| Stack::new(AuthenticatedLinks::new(Trusting), PerfectLinks::new()), MESSAGES, whole, load)
        }),
        // A second request to the same peer would replace the first.
        Algorithm::new("handshake", |load| {
            start(|_| Handshake::new(), CONNECTIONS, whole, Load { in_flight: 1, ..load })
        })
        .one_at_a_time(),
        Algorithm::new("perfect", |load| start(|_| PerfectLinks::new(), MESSAGES, whole, load)),
        Algorithm::new("fifo_link", |load| start(|_| fifo_links(), MESSAGES, whole, load)),
        Algorithm::new("tcp", |load| start(|_| Tcp::new(), Stream::default(), whole, load)),
        Algorithm::new("mailbox", |load| {
            let cells = || over_links(SingleCopy::cells(1.into()));
            start(|_| Stack::new(Mailboxes::new(N, INTERVAL), cells()), MESSAGES, whole, load)
        })
        .short_lived(),
        Algorithm::new("rpc", |load| {
            start(|_| Rpc::exactly_once(0, |sum: &mut u64, more: &Value| *sum += more.0), Rpcs, changes, load)
        }),
    ]
}

fn broadcasts() -> Vec<Algorithm> {
    const UPDATES: Requests<durable_causal::Request<Value, ()>, durable_causal::Indication<Value, ()>> = Requests {
        request: |number| durable_causal::Request::Broadcast(Value(number)),
        finishes: |id, indication| match indication {
            durable_causal::Indication::Deliver(updates) if id == 1 => updates.len() as u64,
            _ => 0,
        },
    };
    vec![
        Algorithm::new("best_effort", |load| start(|_| over_links(BestEffort::new(N)), Broadcasts, whole, load)),
        Algorithm::new("eager", |load| start(|_| over_links(Eager::new(N)), Broadcasts, whole, load)),
        Algorithm::new("uniform", |load| start(|_| over_links(Uniform::new(majority())), Broadcasts, whole, load)),
        Algorithm::new("gossip", |load| start(|_| over_links(Gossip::new(N, N - 1)), Broadcasts, whole, load)),
        Algorithm::new("fifo", |load| {
            start(|_| Stack::new(Fifo::new(), over_links(Eager::new(N))), Broadcasts, whole, load)
        }),
        Algorithm::new("causal", |load| {
            start(|_| Stack::new(Causal::new(), over_links(Eager::new(N))), Broadcasts, whole, load)
        }),
        Algorithm::new("full_history", |load| {
            start(|_| Stack::new(FullHistory::new(), over_links(BestEffort::new(N))), Broadcasts, whole, load)
        })
        .short_lived(),
        Algorithm::new("durable_causal", |load| {
            start(|_| durable_causal::DurableCausal::new(N), UPDATES, changes, load)
        }),
        Algorithm::new("two_generals", |load| start(|_| over_links(General::new(N, N)), Broadcasts, whole, load))
            .needing_all(),
        Algorithm::new("sequencer", |load| start(|_| over_fifo_links(Sequencer::new(N)), Broadcasts, whole, load)),
        Algorithm::new("lamport_broadcast", |load| {
            start(|_| over_fifo_links(LamportBroadcast::new(N)), Broadcasts, whole, load)
        })
        .needing_all(),
        Algorithm::new("consensus_broadcast", |load| {
            let consensus = || Stack::new(ProposalRetry::new(INTERVAL..3 * INTERVAL), Paxos::new(majority()));
            let below = || Both::new(Eager::new(N), Many::new(consensus()).forgetting());
            start(|_| over_links(Stack::new(ConsensusBroadcast::new(N), below())), Broadcasts, changes, load)
        }),
        Algorithm::new("raft_broadcast", |load| start(|_| RaftBroadcast::new(N), Broadcasts, changes, load)),
        Algorithm::new("viewstamped", |load| start(|_| Viewstamped::new(N), Broadcasts, whole, load)),
        Algorithm::new("zab", |load| start(|_| Zab::new(N), Broadcasts, changes, load)),
        Algorithm::new("bracha", |load| start(|_| over_links(Bracha::new(byzantine())), Broadcasts, whole, load)),
    ]
}

fn services() -> Vec<Algorithm> {
    const JOBS: Requests<Handle<Value>, job_handler::Indication<Value>> = Requests {
        request: |number| Handle { number, job: Value(number) },
        finishes: |_, indication| matches!(indication, job_handler::Indication::Processed(..)).into(),
    };
    vec![Algorithm::new("job_handler", |load| {
        start(|_| JobHandler::asynchronous(|job| job, WINDOW), JOBS, whole, load)
    })]
}

fn crdts() -> Vec<Algorithm> {
    fn edits<T: crdt::Mergeable>(first: T, request: fn(u64) -> crdt::Request<T::Edit>, load: Load) -> Box<dyn Run>
    where
        T::Update: Serialize + serde::de::DeserializeOwned,
        T::Part: Serialize + serde::de::DeserializeOwned,
    {
        let workload = Requests { request, finishes: |_, answer| matches!(answer, crdt::Indication::Edited(_)).into() };
        start(
            |_| Stack::new(Replica::on_log(first.clone()), durable_causal::DurableCausal::new(N)),
            workload,
            changes,
            load,
        )
    }
    fn put(number: u64) -> crdt::Request<Put<u64, Value>> {
        crdt::Request::Edit { number, edit: Put { key: number % 1000, value: Some(Value(number)) } }
    }
    vec![
        Algorithm::new("last_writer", |load| edits(LastWriter::default(), put, load)),
        Algorithm::new("multi_value", |load| edits(MultiValue::default(), put, load)),
        Algorithm::new("counter", |load| {
            edits(crdt::counter::GCounter::default(), |number| crdt::Request::Edit { number, edit: 1 }, load)
        }),
        Algorithm::new("or_set", |load| {
            let add = |number| crdt::Request::Edit { number, edit: crdt::or_set::Edit::Add(Value(number % 1000)) };
            edits(crdt::or_set::OrSet::default(), add, load)
        }),
        Algorithm::new("state_based/merkle", |load| {
            let finishes = |_, answer| matches!(answer, crdt::Indication::Edited(_)).into();
            let actor = |_| crdt::state_based::StateBased::new(N, LastWriter::default(), INTERVAL).merkle();
            start(actor, Requests { request: put, finishes }, changes, load)
        }),
        // While a process is down, the others keep every operation.
        Algorithm::new("transformation", |load| {
            let replica = |id: usize| Replica::on_broadcast(Transformed::new(id.into(), N, "x"));
            start(|id| Stack::new(replica(id), over_fifo_links(Sequencer::new(N))), Edits, whole, load)
        })
        .one_at_a_time()
        .needing_all(),
        Algorithm::new("text", |load| {
            edits(
                Text::default(),
                |number| crdt::Request::Edit { number, edit: Splice::insert(number as usize, "x") },
                load,
            )
        }),
    ]
}

fn commits() -> Vec<Algorithm> {
    vec![
        Algorithm::new("two_phase", |load| start(|_| TwoPhase::new(TIMEOUT, INTERVAL), Commits, changes, load))
            .linear(),
        Algorithm::new("two_phase/scalable", |load| {
            start(|_| TwoPhase::new(TIMEOUT, INTERVAL).scalable(), Commits, changes, load)
        }),
        Algorithm::new("three_phase", |load| {
            start(|_| Stack::new(ThreePhase, Both::new(detector(), PerfectLinks::new())), Commits, whole, load)
        }),
        Algorithm::new("first_vote", |load| {
            start(
                |_| Stack::new(FirstVote, Both::new(detector(), over_fifo_links(Sequencer::new(N)))),
                Commits,
                whole,
                load,
            )
        }),
        Algorithm::new("paxos_commit", |load| {
            let below = || Both::new(PerfectLinks::new(), Many::new(Paxos::new(majority())).forgetting());
            start(|_| Stack::new(PaxosCommit::new(N, TIMEOUT..2 * TIMEOUT), below()), Commits, changes, load)
        })
        .linear(),
        Algorithm::new("paxos_commit/scalable", |load| {
            let below = || Both::new(PerfectLinks::new(), Many::new(Paxos::new(majority())).forgetting());
            start(|_| Stack::new(PaxosCommit::new(N, TIMEOUT..2 * TIMEOUT).scalable(), below()), Commits, changes, load)
        }),
    ]
}

fn transactions() -> Vec<Algorithm> {
    fn placement() -> Placement<Value> {
        Placement::new(N, |key: &Value| (key.0 as usize % N).into())
    }
    fn scalable(control: impl Control, workload: Transfers, load: Load) -> Box<dyn Run> {
        let below = || Both::new(PerfectLinks::new(), TwoPhase::new(5 * TIMEOUT, INTERVAL).scalable());
        start(|_| Stack::new(Sharded::new(placement(), control.clone()).scalable(), below()), workload, changes, load)
    }
    fn sharded(control: impl Control, workload: Transfers, load: Load) -> Box<dyn Run> {
        let below = || Both::new(PerfectLinks::new(), TwoPhase::new(5 * TIMEOUT, INTERVAL));
        start(|_| Stack::new(Sharded::new(placement(), control.clone()), below()), workload, changes, load)
    }
    vec![
        Algorithm::new("two_phase_locking", |load| sharded(Locking::InOrder, Transfers::Disjoint, load)).linear(),
        Algorithm::new("two_phase_locking/scalable", |load| scalable(Locking::InOrder, Transfers::Disjoint, load)),
        Algorithm::new("two_phase_locking/scalable, hot", |load| {
            scalable(Locking::InOrder, Transfers::Contended, load)
        }),
        Algorithm::new("optimistic", |load| sharded(Optimistic::new(), Transfers::Disjoint, load)).linear(),
        Algorithm::new("optimistic/scalable", |load| scalable(Optimistic::new(), Transfers::Disjoint, load)),
        Algorithm::new("commit_wait", |load| {
            let clock = || Clock::new(Duration::from_millis(1)..Duration::from_millis(1), u32::MAX);
            start(|_| Stack::new(clock(), over_links(CommitWait::new(placement(), INTERVAL))), TimedWrites, whole, load)
        }),
        Algorithm::new("spanner", |load| {
            start(crate::spanner::process, crate::spanner::Commits::new(100_000, 1_000), changes, load)
        })
        .needing_all(),
    ]
}

fn clocks() -> Vec<Algorithm> {
    vec![
        Algorithm::new("ntp", |load| start(time::ntp_process, time::Polls::default(), whole, load))
            .one_at_a_time()
            .needing_all(),
        Algorithm::new("lease", |load| start(time::lease_process, time::Renewals, whole, load)).one_at_a_time(),
    ]
}

fn snapshots() -> Vec<Algorithm> {
    let recordings = Algorithm::new("chandy_lamport", |load| {
        let workload = Requests { request: |_| snapshot::Request::Record, finishes: |id, _| u64::from(id == 0) };
        start(|_| Stack::new(ChandyLamport::new(N, Adder), fifo_links()), workload, whole, load)
    });
    vec![recordings.needing_all()]
}

fn agreements() -> Vec<Algorithm> {
    fn propose(id: usize) -> Option<Propose<Value>> {
        Some(Propose(Value(id as u64)))
    }
    fn order(id: usize) -> Option<Order<bool>> {
        (id == 0).then_some(Order(true))
    }
    let all = [
        Algorithm::new("arbiter", |_| instances::decisions(|_| over_links(Arbiter::new(N)), propose)),
        Algorithm::new("first_delivered", |_| {
            instances::decisions(|_| Stack::new(FirstDelivered::new(), over_fifo_links(Sequencer::new(N))), propose)
        }),
        // Paxos guarantees progress only with a single proposer.
        Algorithm::new("paxos", |_| {
            instances::decisions(|_| Paxos::new(majority()), |id| propose(id).filter(|_| id == 0))
        }),
        Algorithm::new("ben_or", |_| instances::decisions(|_| over_links(BenOr::new(N)), |id| Some(Propose(id == 0)))),
        // Without signatures, three generals tolerate no traitor.
        Algorithm::new("oral_messages", |_| {
            instances::decisions(|_| OralMessages::new(N, 0, INTERVAL).expect("there is no traitor"), order)
        }),
        Algorithm::new("signed_messages", |_| {
            instances::decisions(|id| SignedMessages::new(N, 1, INTERVAL, Ideal(id.into())), order)
        }),
    ];
    all.map(Algorithm::one_shot).into()
}

fn failovers() -> Vec<Algorithm> {
    let all = [
        Algorithm::new("ping", |_| instances::detections(|_| detector())),
        Algorithm::new("eventually_perfect", |_| {
            instances::detections(|_| EventuallyPerfect::new(N, INTERVAL, TIMEOUT))
        }),
        Algorithm::new("monarch", |_| instances::elections(|_| Stack::new(Monarch::new(N), detector()))),
        Algorithm::new("ring", |_| {
            instances::elections(|_| Stack::new(Ring::new(N), Both::new(detector(), PerfectLinks::new())))
        }),
        Algorithm::new("bully", |_| instances::elections(|_| Bully::new(N, INTERVAL))),
    ];
    all.map(Algorithm::one_shot).into()
}

fn mutexes() -> Vec<Algorithm> {
    fn visits<A: Module<Request = synod::mutex::Request, Indication = synod::mutex::Indication, Storage: Serialize>>(
        actor: impl Fn() -> A,
        load: Load,
    ) -> Box<dyn Run> {
        start(|_| actor(), InTurn::default(), whole, load)
    }
    let all = [
        Algorithm::new("central", |load| visits(|| over_fifo_links(Central::new()), load)),
        Algorithm::new("token", |load| visits(|| over_links(Token::new(N)), load)).needing_all(),
        Algorithm::new("lamport", |load| visits(|| over_fifo_links(Lamport::new(N)), load)).needing_all(),
        Algorithm::new("ricart_agrawala", |load| visits(|| over_links(RicartAgrawala::new(N)), load)).needing_all(),
        Algorithm::new("queue", |load| visits(|| Stack::new(Queue, over_fifo_links(Sequencer::new(N))), load)),
        Algorithm::new("evicting_queue", |load| {
            visits(|| Stack::new(EvictingQueue, Both::new(detector(), over_fifo_links(Sequencer::new(N)))), load)
        }),
    ];
    all.map(Algorithm::one_at_a_time).into()
}

fn batches() -> Vec<Algorithm> {
    vec![Algorithm::new("map_reduce", |load| start(batch::process, batch::Jobs::default(), changes, load))]
}

fn files() -> Vec<Algorithm> {
    vec![Algorithm::new("gfs", |load| start(gfs::process, gfs::Appends, whole, load)).needing_all()]
}

fn registers() -> Vec<Algorithm> {
    fn cells<K, V>() -> Many<K, Stubborn<V, Majority>> {
        Many::new(Stubborn::new(Abd::many_writers(majority())))
    }
    let single = [
        Algorithm::new("abd_fast_reads", |load| {
            start(|_| over_links(AbdFastReads::one_writer(majority(), 0.into())), InTurn::default(), whole, load)
        }),
        // Three processes tolerate no Byzantine fault, and signatures are ideal: these two measure only the protocols.
        Algorithm::new("masking", |load| {
            start(
                |_| over_links(Masking::new(N, 0, 0.into()).expect("the quorums exist")),
                InTurn::default(),
                whole,
                load,
            )
        }),
        Algorithm::new("signed", |load| {
            let register = |id: usize| Signed::new(N, 0, 0.into(), Ideal(id.into())).expect("the quorums exist");
            start(|id| over_links(register(id)), InTurn::default(), whole, load)
        }),
        Algorithm::new("read_one", |load| {
            let below = || Both::new(detector(), PerfectLinks::new());
            start(|_| Stack::new(ReadOne::new(N, 0.into()), below()), InTurn::default(), whole, load)
        }),
        Algorithm::new("invalidation", |load| {
            start(|_| over_fifo_links(Invalidation::new(0.into())), InTurn::default(), whole, load)
        }),
        Algorithm::new("quorum_locking", |load| {
            start(|_| over_links(QuorumLocking::new(majority())), InTurn::default(), whole, load)
        })
        .needing_all(),
        Algorithm::new("bitwise", |load| {
            start(|_| Stack::new(Bitwise::new(0.into()), cells()), Bytes::default(), changes, load)
        }),
        Algorithm::new("many_readers", |load| {
            start(|_| Stack::new(ManyReaders::new(N, 0.into()), cells()), InTurn::default(), changes, load)
        }),
        Algorithm::new("many_writers", |load| {
            start(|_| Stack::new(ManyWriters::new(N), cells()), InTurn::default(), changes, load)
        }),
        Algorithm::new("atomic_snapshot", |load| {
            start(|_| Stack::new(AtomicSnapshot::new(N), cells()), InTurn::default(), changes, load)
        }),
        Algorithm::new("dsm", |load| start(|_| over_fifo_links(Dsm::new(N, 0.into())), InTurn::default(), whole, load))
            .needing_all(),
    ];
    let keyed = [
        Algorithm::new("abd", |load| start(|_| cells(), Keys::default(), changes, load)),
        Algorithm::new("single_copy", |load| {
            start(|_| over_links(SingleCopy::cells(0.into())), Keys::default(), whole, load)
        }),
        Algorithm::new("eager_release", |load| {
            start(|_| over_links(EagerRelease::new(release::Config::new(N))), CriticalSections, whole, load)
        })
        .needing_all(),
        Algorithm::new("lazy_release", |load| {
            start(|_| over_links(LazyRelease::new(release::Config::new(N))), CriticalSections, whole, load)
        }),
    ];
    keyed.into_iter().chain(single.map(Algorithm::one_at_a_time)).collect()
}
