//! The table of deployments.

use crate::application::{Counting, Head, Ledger};
use crate::deployment::{AsWhole, ByChanges, Probe};
use crate::group::replicated;
use crate::problem::{Cells, Consistency, Crdt, Machine, Order, Problem, Reach, SERVER, TIME_CLIENTS};
use crate::{Deployment, Erased, Faults, Links, Payload, Tolerance};
use stateright::actor::Id;
use std::time::Duration;
use synod::broadcast::{
    best_effort::BestEffort, bracha::Bracha, causal::Causal, consensus_broadcast::ConsensusBroadcast,
    durable_causal::DurableCausal, eager::Eager, fifo::Fifo, full_history::FullHistory, gossip::Gossip,
    lamport_broadcast::LamportBroadcast, raft_broadcast::RaftBroadcast, sequencer::Sequencer, uniform::Uniform,
    viewstamped::Viewstamped, zab::Zab,
};
use synod::commit::{first_vote::FirstVote, paxos_commit::PaxosCommit, three_phase::ThreePhase, two_phase::TwoPhase};
use synod::consensus::raft::{Configuration, Raft, compaction::Compaction};
use synod::consensus::{
    arbiter::Arbiter, ben_or::BenOr, first_delivered::FirstDelivered, multi_paxos::MultiPaxos, paxos::Paxos,
    pbft::Pbft, proposal_retry::ProposalRetry,
};
use synod::crdt::{
    Replica, counter::PnCounter, last_writer::LastWriter, multi_value::MultiValue, or_set::OrSet,
    state_based::StateBased, text::Text, transformation::Transformed,
};
use synod::detector::{eventually_perfect::EventuallyPerfect, ping::Ping};
use synod::election::{bully::Bully, monarch::Monarch, ring::Ring};
use synod::event::{Data, processes};
use synod::generals::{oral_messages::OralMessages, signed_messages::SignedMessages, two_generals::General};
use synod::link::{
    authenticated::AuthenticatedLinks, deduplication::Deduplication, fair_loss::FairLossLinks, handshake::Handshake,
    hmac::SharedKeys, mailbox::Mailboxes, perfect::PerfectLinks, rpc::Rpc, stubborn::StubbornLinks, tcp::Tcp,
};
use synod::map_reduce::{Coordinator, Worker};
use synod::mutex::{
    central::Central, evicting_queue::EvictingQueue, lamport::Lamport, queue::Queue, ricart_agrawala::RicartAgrawala,
    token::Token,
};
use synod::quorum::{Byzantine, Majority};
use synod::register::abd::{Abd, Stubborn};
use synod::register::{
    abd_fast_reads::AbdFastReads, bitwise::Bitwise, invalidation::Invalidation, many_readers::ManyReaders,
    many_writers::ManyWriters, masking::Masking, quorum_locking::QuorumLocking, read_one::ReadOne, signed::Signed,
};
use synod::replication::gfs::{self, ChunkServer, Master};
use synod::replication::group::Group;
use synod::replication::{
    chain::Chain, dynamo::Dynamo, primary_backup::PrimaryBackup, state_machine::StateMachineReplication, view::View,
};
use synod::service::job_handler::JobHandler;
use synod::shared_memory::{atomic_snapshot::AtomicSnapshot, dsm::Dsm, single_copy};
use synod::shared_memory::{eager_release::EagerRelease, lazy_release::LazyRelease, release::Config};
use synod::signature::Ed25519;
use synod::snapshot::chandy_lamport::ChandyLamport;
use synod::stack::{Both, Many, Role, Stack, linked};
use synod::time::{lease::Leases, ntp};
use synod::transaction::two_phase_locking::{Locking, Sharded};
use synod::transaction::{Placement, commit_wait::CommitWait, optimistic::Optimistic};

/// The bound on delays that synchronous algorithms are given, and the unit of the other timeouts in the table.
pub const DELAY: Duration = Duration::from_millis(100);

/// Crash-stop on fair-loss links: a minority may stop.
const STOPS: Faults =
    Faults { loss: Tolerance::Live, stops: Tolerance::Live, stopped: 2, restarts: false, synchronous: false };
/// The same, where one process that stops may block the others.
const BLOCKS: Faults = Faults { stops: Tolerance::Safe, stopped: 1, ..STOPS };
/// Crash-recovery on fair-loss links.
const RECOVERS: Faults = Faults { restarts: true, ..STOPS };
/// Crash-recovery, where a process that stays down may block the others.
const WAITS: Faults = Faults { restarts: true, ..BLOCKS };
/// Crash-stop with a bound on delays, which a lost message would exceed.
const TIMED: Faults = Faults { loss: Tolerance::None, synchronous: true, ..STOPS };

type P = Payload;

macro_rules! table {
    (|$n:ident, $id:ident| $($algorithm:ident: $problem:expr, $links:ident, $faults:expr => $actor:expr;)*) => {
        vec![$({
            #[allow(unused_variables)]
            let probe = Probe::of(&|$n: usize, $id: usize| $actor);
            #[allow(unused_variables, clippy::needless_borrow)]
            Deployment {
                algorithm: stringify!($algorithm),
                problem: $problem,
                links: Links::$links,
                faults: $faults,
                source: stringify!($actor),
                actor: |$n, $id| Erased::new($actor),
                types: (&probe).types(),
            }
        }),*]
    };
}

/// Returns a deployment of every algorithm but `oracle`, which exists only in models. Some have several.
pub fn deployments() -> Vec<Deployment> {
    use Cells::{Keyed, OneWriter, Scanned};
    use Consistency::{Atomic, Regular, Safe};
    use Problem::{Commit, Detector, Election, Generals, Memory, Mutex, StateMachine, Transaction};
    let link = |once, order| Problem::Link { once, order };
    let broadcast = |order, reach| Problem::Broadcast { order, reach, logged: false };
    let consensus = Problem::Consensus { binary: false, retried: false };
    let atomic = Memory(Cells::ManyWriters, Atomic);
    table! { |n, id|
        fair_loss: link(true, Order::None), Transport, Faults { loss: Tolerance::Safe, ..RECOVERS } =>
            FairLossLinks::<P>::new();
        stubborn: link(false, Order::None), Transport, RECOVERS => StubbornLinks::<P>::new();
        deduplication: link(true, Order::None), Transport, STOPS =>
            Stack::new(Deduplication::<P>::new(), StubbornLinks::new());
        perfect: link(true, Order::None), Transport, RECOVERS => PerfectLinks::<P>::new();
        fifo_link: link(true, Order::Fifo), Transport, RECOVERS => PerfectLinks::<P>::new().in_order();
        rpc: StateMachine(Machine::Calls), Transport, RECOVERS => Rpc::exactly_once(Head::default(), Head::apply);
        handshake: Problem::Handshake, Transport, RECOVERS => Handshake::new();
        tcp: Problem::Stream, Transport, RECOVERS => Tcp::<P>::new();
        mailbox: link(true, Order::Fifo), Perfect, STOPS => Stack::new(Mailboxes::<P>::new(n, DELAY), cells(n));
        authenticated: link(true, Order::None), Transport, RECOVERS =>
            Stack::new(AuthenticatedLinks::<P, _>::new(SharedKeys::deal(&[0; 32], Id::from(id), n)),
                PerfectLinks::new());

        best_effort: broadcast(Order::None, Reach::Validity), Perfect, RECOVERS => BestEffort::<P>::new(n);
        eager: broadcast(Order::None, Reach::Agreement), Perfect, STOPS => Eager::<P>::new(n);
        gossip: broadcast(Order::None, Reach::Probable), Perfect, STOPS => Gossip::<P>::new(n, 2);
        uniform: broadcast(Order::None, Reach::Uniform), Perfect, STOPS => Uniform::<P>::new(Majority::new(n));
        fifo: broadcast(Order::Fifo, Reach::Agreement), Perfect, STOPS => Stack::new(Fifo::<P>::new(), Eager::new(n));
        causal: broadcast(Order::Causal, Reach::Agreement), Transport, STOPS =>
            Stack::new(Causal::<P>::new(), linked(Eager::new(n), PerfectLinks::new()));
        full_history: broadcast(Order::Causal, Reach::Validity), Perfect, STOPS =>
            Stack::new(FullHistory::<P>::new(), BestEffort::new(n));
        sequencer: broadcast(Order::TotalCausal, Reach::Uniform), Ordered, STOPS => Sequencer::<P>::new(n);
        lamport_broadcast: broadcast(Order::TotalCausal, Reach::Uniform), Ordered, BLOCKS =>
            LamportBroadcast::<P>::new(n);
        raft_broadcast: broadcast(Order::TotalCausal, Reach::Uniform), Transport, RECOVERS =>
            RaftBroadcast::<P>::new(n);
        consensus_broadcast: broadcast(Order::Total, Reach::Uniform), Perfect, STOPS =>
            Stack::new(ConsensusBroadcast::<P>::new(n),
                Both::new(Eager::new(n), Many::new(impatient_paxos(n)).forgetting()));
        durable_causal: Problem::Broadcast { order: Order::Causal, reach: Reach::Agreement, logged: true }, Transport,
            RECOVERS => DurableCausal::<P>::new(n);
        bracha: broadcast(Order::Fifo, Reach::Agreement), Perfect, Faults { stopped: 1, ..STOPS } =>
            Bracha::<P>::new(byzantine(n));
        viewstamped: broadcast(Order::TotalCausal, Reach::Uniform), Transport, RECOVERS => Viewstamped::<P>::new(n);
        zab: broadcast(Order::TotalCausal, Reach::Uniform), Transport, RECOVERS => Zab::<P>::new(n);

        arbiter: consensus, Perfect, STOPS => Arbiter::<P>::new(n);
        first_delivered: consensus, Ordered, STOPS => Stack::new(FirstDelivered::<P>::new(), Sequencer::new(n));
        paxos: Problem::Consensus { binary: false, retried: true }, Transport, RECOVERS =>
            Paxos::<P, _>::new(Majority::new(n));
        multi_paxos: StateMachine(Machine::Log), Transport, RECOVERS =>
            MultiPaxos::new(Majority::new(n), Ledger::default());
        multi_paxos: StateMachine(Machine::Log), Transport, RECOVERS =>
            MultiPaxos::new(Majority::new(n), Ledger::default())
                .snapshots(Compaction { after: 32, keep: 4, ahead: 0 });
        raft: StateMachine(Machine::Log), Transport, RECOVERS => Raft::new(voters(n), Ledger::default());
        raft: StateMachine(Machine::Log), Transport, RECOVERS =>
            Raft::new(voters(n), Ledger::default()).snapshots(32, 4).check_quorum();
        ben_or: Problem::Consensus { binary: true, retried: false }, Perfect, STOPS => BenOr::new(n);
        pbft: StateMachine(Machine::Log), Transport, Faults { stopped: 1, ..STOPS } =>
            Pbft::new(byzantine(n), Ledger::default(), keys(n, id));
        pbft: StateMachine(Machine::Log), Transport, Faults { stopped: 1, ..RECOVERS } =>
            Pbft::new(byzantine(n), Ledger::default(), keys(n, id)).checkpoint_interval(4).durable();

        oral_messages: Generals, Transport, Faults { stopped: 1, ..TIMED } =>
            OralMessages::<P>::new(n, 1, 3 * DELAY).expect("there are more than three generals");
        signed_messages: Generals, Transport, TIMED => SignedMessages::<P, _>::new(n, 2, 3 * DELAY, keys(n, id));
        two_generals: broadcast(Order::None, Reach::Validity), Perfect, BLOCKS => General::<P>::new(n, 2 * n);

        abd: atomic, Transport, RECOVERS => Stubborn::new(Abd::<P, _>::many_writers(Majority::new(n)));
        abd_fast_reads: atomic, Perfect, RECOVERS => AbdFastReads::<P, _>::many_writers(Majority::new(n));
        bitwise: Memory(Cells::Bits, Safe), Perfect, STOPS => Stack::new(Bitwise::new(Id::from(SERVER)), cells(n));
        many_readers: Memory(OneWriter, Atomic), Perfect, STOPS =>
            Stack::new(ManyReaders::<P>::new(n, Id::from(SERVER)), cells(n));
        many_writers: atomic, Perfect, STOPS => Stack::new(ManyWriters::<P>::new(n), cells(n));
        read_one: Memory(OneWriter, Regular), Perfect, TIMED =>
            Stack::new(ReadOne::<P>::new(n, Id::from(SERVER)), Both::new(Ping::new(n, DELAY), FairLossLinks::new()));
        invalidation: atomic, Ordered, BLOCKS => Invalidation::<P>::new(Id::from(SERVER));
        quorum_locking: atomic, Perfect, BLOCKS => QuorumLocking::<P, _>::new(Majority::new(n));
        signed: Memory(OneWriter, Regular), Perfect, Faults { stopped: 1, ..RECOVERS } =>
            Signed::<P, _>::new(n, 1, Id::from(SERVER), keys(n, id)).expect("there are more than three replicas");
        masking: Memory(OneWriter, Safe), Perfect, Faults { stopped: 1, ..RECOVERS } =>
            Masking::<P>::new(n, 1, Id::from(SERVER)).expect("there are more than four replicas");

        single_copy: atomic, Perfect, STOPS => single_copy::Register::<P>::register(Id::from(SERVER));
        atomic_snapshot: Memory(Scanned, Atomic), Perfect, STOPS => Stack::new(AtomicSnapshot::<P>::new(n), cells(n));
        dsm: Memory(Keyed, Atomic), Perfect, BLOCKS => Dsm::<P, P>::new(n, Id::from(SERVER));
        eager_release: Problem::ReleaseConsistency, Perfect, BLOCKS => EagerRelease::<P>::new(Config::new(n));
        lazy_release: Problem::ReleaseConsistency, Perfect, BLOCKS => LazyRelease::<P>::new(Config::new(n));
        lazy_release: Problem::ReleaseConsistency, Perfect, BLOCKS =>
            LazyRelease::<P>::new(Config::new(n).max_message_bytes(0)).collect_after(100);

        two_phase: Commit, Transport, WAITS => two_phase();
        two_phase: Commit, Transport, WAITS => two_phase().scalable();
        three_phase: Commit, Perfect, TIMED =>
            Stack::new(ThreePhase, Both::new(Ping::new(n, DELAY), FairLossLinks::new()));
        first_vote: Commit, Ordered, STOPS =>
            Stack::new(FirstVote, Both::new(eventually_perfect(n), Sequencer::new(n)));
        paxos_commit: Commit, Transport, RECOVERS => Stack::new(
            PaxosCommit::new(n, 5 * DELAY..10 * DELAY),
            Both::new(FairLossLinks::new(), Many::new(Paxos::new(Majority::new(n))).forgetting()),
        );
        paxos_commit: Commit, Transport, RECOVERS => Stack::new(
            PaxosCommit::new(n, 5 * DELAY..10 * DELAY).scalable(),
            Both::new(FairLossLinks::new(), Many::new(Paxos::new(Majority::new(n))).forgetting()),
        );

        two_phase_locking: Transaction { clocked: false }, Transport, WAITS => Stack::new(
            Sharded::<P, P, _>::new(by_number(n), Locking::InOrder),
            Both::new(PerfectLinks::new(), two_phase()),
        );
        two_phase_locking: Transaction { clocked: false }, Transport, WAITS => Stack::new(
            Sharded::<P, P, _>::new(by_number(n), Locking::InOrder).scalable(),
            Both::new(PerfectLinks::new(), two_phase().scalable()),
        );
        optimistic: Transaction { clocked: false }, Transport, WAITS => Stack::new(
            Sharded::<P, P, _>::new(by_number(n), Optimistic::new()),
            Both::new(PerfectLinks::new(), two_phase()),
        );
        optimistic: Transaction { clocked: false }, Transport, WAITS => Stack::new(
            Sharded::<P, P, _>::new(by_number(n), Optimistic::new()).scalable(),
            Both::new(PerfectLinks::new(), two_phase().scalable()),
        );
        commit_wait: Transaction { clocked: true }, Perfect, BLOCKS =>
            CommitWait::<P, P>::new(by_number(n), Duration::from_secs(60));
        spanner: Problem::Spanner { servers: 3 }, Transport, Faults { stopped: 1, ..RECOVERS } =>
            crate::spanner::process(1, 3, id);
        spanner: Problem::Spanner { servers: 4 }, Transport,
            Faults { stops: Tolerance::None, stopped: 0, ..RECOVERS } => crate::spanner::process(2, 2, id);

        ping: Detector { perfect: true }, Transport, TIMED => Ping::new(n, DELAY);
        eventually_perfect: Detector { perfect: false }, Perfect, RECOVERS => eventually_perfect(n);

        monarch: Election { orderly: true }, Transport, TIMED => Stack::new(Monarch::new(n), Ping::new(n, DELAY));
        monarch: Election { orderly: false }, Perfect, STOPS => Stack::new(Monarch::new(n), eventually_perfect(n));
        ring: Election { orderly: true }, Perfect, TIMED =>
            Stack::new(Ring::new(n), Both::new(Ping::new(n, DELAY), FairLossLinks::new()));
        bully: Election { orderly: true }, Transport, TIMED => Bully::new(n, 2 * DELAY);

        central: Mutex, Perfect, BLOCKS => Central::new();
        token: Mutex, Perfect, BLOCKS => Token::new(n);
        ricart_agrawala: Mutex, Perfect, BLOCKS => RicartAgrawala::new(n);
        lamport: Mutex, Ordered, BLOCKS => Lamport::new(n);
        queue: Mutex, Ordered, BLOCKS => Stack::new(Queue, Sequencer::new(n));
        evicting_queue: Mutex, Ordered, TIMED =>
            Stack::new(EvictingQueue, Both::new(Ping::new(n, DELAY), Sequencer::new(n)));

        state_machine: broadcast(Order::TotalCausal, Reach::Uniform), Ordered, STOPS =>
            Stack::new(StateMachineReplication::new(Head::default(), apply_and_echo), Sequencer::new(n));
        state_machine: broadcast(Order::TotalCausal, Reach::Uniform), Transport, RECOVERS =>
            Stack::new(StateMachineReplication::new(Head::default(), apply_and_echo), RaftBroadcast::new(n));
        primary_backup: StateMachine(Machine::Views), Transport, RECOVERS => Stack::new(
            PrimaryBackup::new(n, View::new(0, 0..n), Ledger::default()).expect("the view has all processes"),
            PerfectLinks::new().in_order(),
        );
        chain: StateMachine(Machine::Views), Transport, RECOVERS => Stack::new(
            Chain::new(n, View::new(0, 0..n), Ledger::default()).expect("the view has all processes"),
            PerfectLinks::new().in_order(),
        );
        dynamo: Problem::Siblings { fresh: false }, Transport, Faults { stopped: 1, ..RECOVERS } => dynamo(n);
        dynamo: Problem::Siblings { fresh: true }, Transport, Faults { stopped: 1, ..RECOVERS } => dynamo(n).strict();
        group: StateMachine(Machine::Log), Transport, RECOVERS => replicated(n, id, Group::raft);
        group: StateMachine(Machine::Log), Transport, RECOVERS => replicated(n, id, |actor, layout, node| {
            Group::multi_paxos(actor, layout, node)
                .configure(|paxos| paxos.snapshots(Compaction { after: 2048, keep: 256, ahead: 0 }))
        });

        last_writer: Problem::Crdt(Crdt::LastWriter), Transport, RECOVERS =>
            Stack::new(Replica::on_log(LastWriter::<P, P>::default()), DurableCausal::new(n));
        multi_value: Problem::Crdt(Crdt::MultiValue), Transport, RECOVERS =>
            Stack::new(Replica::on_log(MultiValue::<P, P>::default()), DurableCausal::new(n));
        counter: Problem::Crdt(Crdt::Counter), Transport, RECOVERS =>
            Stack::new(Replica::on_log(PnCounter::default()), DurableCausal::new(n));
        or_set: Problem::Crdt(Crdt::OrSet), Transport, RECOVERS =>
            Stack::new(Replica::on_log(OrSet::<P>::default()), DurableCausal::new(n));
        state_based: Problem::Crdt(Crdt::LastWriter), Transport, RECOVERS =>
            StateBased::new(n, LastWriter::<P, P>::default(), DELAY);
        state_based: Problem::Crdt(Crdt::LastWriter), Transport, RECOVERS =>
            StateBased::new(n, LastWriter::<P, P>::default(), DELAY).probing();
        state_based: Problem::Crdt(Crdt::LastWriter), Transport, RECOVERS =>
            StateBased::new(n, LastWriter::<P, P>::default(), DELAY).merkle();
        state_based: Problem::Crdt(Crdt::MultiValue), Transport, RECOVERS =>
            StateBased::new(n, MultiValue::<P, P>::default(), DELAY).merkle();
        state_based: Problem::Crdt(Crdt::OrSet), Transport, RECOVERS =>
            StateBased::new(n, OrSet::<P>::default(), DELAY).merkle();
        text: Problem::Crdt(Crdt::Text), Transport, RECOVERS =>
            Stack::new(Replica::on_log(Text::default()), DurableCausal::new(n));
        transformation: Problem::Crdt(Crdt::Transformed), Ordered, STOPS =>
            Stack::new(Replica::on_broadcast(Transformed::new(Id::from(id), n, "")), Sequencer::new(n));

        chandy_lamport: Problem::Snapshot, Transport, Faults { stops: Tolerance::None, stopped: 0, ..STOPS } =>
            Stack::new(ChandyLamport::new(n, Counting(n)), PerfectLinks::new().in_order());

        ntp: Problem::Time, Transport, Faults { stopped: 1, ..RECOVERS } => ntp_process(n, id);
        lease: Problem::Lease, Transport, RECOVERS => Leases::new(Id::from(SERVER), DELAY);
        gfs: Problem::Appends, Transport, Faults { stopped: 1, ..RECOVERS } => gfs(n, id);

        map_reduce: Problem::Batch, Transport, RECOVERS => map_reduce(id);

        job_handler: Problem::Jobs, Transport, RECOVERS => JobHandler::asynchronous(|job: P| job, 1 << 14);
        job_handler: Problem::Jobs, Transport, RECOVERS => JobHandler::synchronous(|job: P| job);
    }
}

fn impatient_paxos<V: Data>(n: usize) -> Stack<ProposalRetry<V>, Paxos<V, Majority>> {
    Stack::new(ProposalRetry::new(DELAY..3 * DELAY), Paxos::new(Majority::new(n)))
}

fn map_reduce(id: usize) -> Role<Coordinator<P, P>, Worker<P, P>> {
    match id {
        SERVER => Role::First(Coordinator::new(3 * DELAY, 2 * DELAY)),
        _ => Role::Second(Worker::new(Id::from(SERVER), DELAY / 2)),
    }
}

fn ntp_process(n: usize, id: usize) -> Role<ntp::Client, ntp::Server> {
    let client = ntp::Client::new(processes(n).skip(TIME_CLIENTS)).poll(DELAY);
    if id < TIME_CLIENTS { Role::First(client) } else { Role::Second(ntp::Server) }
}

fn gfs(n: usize, id: usize) -> Role<Master, Role<ChunkServer, gfs::Client>> {
    const VALID: &str = "the settings are valid";
    let mut settings = gfs::Settings::default();
    (settings.chunk_bytes, settings.record_bytes) = (4_096, 1);
    (settings.heartbeat, settings.timeout, settings.lease) = (DELAY / 2, 4 * DELAY, 10 * DELAY);
    settings.deadline = 100_000 * DELAY;
    match id {
        SERVER => Role::First(Master::new(settings).expect(VALID)),
        _ if id + 1 < n => Role::Second(Role::First(ChunkServer::new(Id::from(SERVER), settings).expect(VALID))),
        _ => Role::Second(Role::Second(gfs::Client::new(Id::from(SERVER), 0, settings).expect(VALID))),
    }
}

fn byzantine(n: usize) -> Byzantine {
    Byzantine::new(n, (n - 1) / 3).expect("there are not too many processes")
}

fn voters(n: usize) -> Configuration {
    Configuration::new(processes(n).collect()).expect("there is a process, and not too many")
}

fn cells<K, V>(n: usize) -> Many<K, Abd<V, Majority>> {
    Many::new(Abd::many_writers(Majority::new(n)))
}

fn dynamo(n: usize) -> Dynamo<P, P> {
    Dynamo::new(n, 0..n, (3, 2, 2)).expect("there are three nodes").gossip(Some(DELAY)).anti_entropy(Some(DELAY))
}

fn two_phase() -> TwoPhase {
    TwoPhase::new(5 * DELAY, DELAY)
}

fn eventually_perfect(n: usize) -> EventuallyPerfect {
    EventuallyPerfect::new(n, DELAY, 600 * DELAY)
}

fn by_number(n: usize) -> Placement<Payload> {
    Placement::new(n, move |key: &Payload| Id::from(key.number() as usize % n))
}

fn apply_and_echo(head: &mut Head, command: &Payload) -> Payload {
    head.apply(command);
    command.clone()
}

/// Returns keys that are no secret.
fn keys(n: usize, id: usize) -> Ed25519 {
    let secret = |id: usize| [id as u8; 32];
    Ed25519::new("synod-nodes", &secret(id), (0..n).map(|id| Ed25519::public_key(&secret(id))).collect::<Vec<_>>())
}
