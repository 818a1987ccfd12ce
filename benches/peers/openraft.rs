//! openraft, with in-memory storage.
//!
//! openraft has no sans-I/O interface: each server is several async tasks that communicate through channels. Here all
//! tasks run on one thread, a message is a direct call to the other server, and no election or heartbeat timer fires.
//! The measurement therefore includes the async runtime. As on the other sides, a command counts once the leader has
//! applied it and responded, although a message to the second follower may still be in flight.

use super::{Cluster, LEADER, SERVERS, command};
use futures_util::{Stream, TryStreamExt};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::impls::ProgressResponder;
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{AppendEntriesRequest, AppendResult, SnapshotResponse, VoteRequest, VoteResponse};
use openraft::storage::{EntryResponder, IOFlushed, LogState, RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf};
use openraft::{
    Config, EmptyNode, EntryPayload, OptionalSend, Raft, RaftLogReader, RaftSnapshotBuilder, SnapshotPolicy,
    StoredMembership,
};
use std::collections::BTreeSet;
use std::fmt::{self, Debug, Display};
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;

/// A generous timeout for waits that should end almost immediately.
const TIMEOUT: Duration = Duration::from_secs(10);

/// A 16-byte command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Command([u8; 16]);

impl Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Debug::fmt(self, f)
    }
}

openraft::declare_raft_types!(
    /// The type configuration for openraft.
    pub Types:
        D = Command,
        R = (),
        NodeId = u64,
        Node = EmptyNode,
);

/// A server's stored state. The log is never purged, so an entry's position equals its index.
#[derive(Default)]
struct Storage {
    vote: Option<VoteOf<Types>>,
    log: Vec<EntryOf<Types>>,
}

/// A shared handle to a [`Storage`].
#[derive(Clone, Default)]
struct Store(Arc<Mutex<Storage>>);

impl Store {
    fn lock(&self) -> MutexGuard<'_, Storage> {
        self.0.lock().expect("nobody has panicked with it")
    }
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<EntryOf<Types>>> {
        let log = &self.lock().log;
        let first = match range.start_bound() {
            Bound::Included(first) => *first as usize,
            Bound::Excluded(before) => *before as usize + 1,
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(last) => log.len().min(*last as usize + 1),
            Bound::Excluded(end) => log.len().min(*end as usize),
            Bound::Unbounded => log.len(),
        };
        Ok(log[first.min(end)..end].to_vec())
    }

    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<Types>>> {
        Ok(self.lock().vote)
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Store;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        Ok(LogState { last_purged_log_id: None, last_log_id: self.lock().log.last().map(|entry| entry.log_id) })
    }

    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> io::Result<()> {
        self.lock().vote = Some(*vote);
        Ok(())
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<Types>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        self.lock().log.extend(entries);
        callback.io_completed(Ok(()));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<Types>>) -> io::Result<()> {
        self.lock().log.truncate(last.map_or(0, |last| last.index as usize + 1));
        Ok(())
    }

    async fn purge(&mut self, last: LogIdOf<Types>) -> io::Result<()> {
        unreachable!("there are no snapshots, and {last} was to be purged")
    }
}

/// A state machine that only counts.
#[derive(Clone, Default)]
struct Count {
    commands: u64,
    applied: Option<LogIdOf<Types>>,
    membership: StoredMembershipOf<Types>,
}

impl RaftStateMachine<Types> for Count {
    type SnapshotData = ();
    type SnapshotBuilder = Count;

    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<Types>>, StoredMembershipOf<Types>)> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + OptionalSend,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            self.applied = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(_) => self.commands += 1,
                EntryPayload::Membership(members) => self.membership = StoredMembership::new(self.applied, members),
            }
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Count {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, (): ()) -> io::Result<()> {
        unreachable!("there are no snapshots, and {meta} was to be installed")
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<Types, ()>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Count {
    type SnapshotData = ();

    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<Types, ()>> {
        unreachable!("the policy is to take no snapshots")
    }
}

/// The servers, each set once it has started.
#[derive(Clone, Default)]
struct Network(Arc<[OnceLock<Raft<Types, Count>>; SERVERS]>);

impl Network {
    fn server(&self, id: u64) -> &Raft<Types, Count> {
        self.0[id as usize].get().expect("all were started before the first election")
    }
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Link;

    async fn new_client(&mut self, to: u64, _: &EmptyNode) -> Link {
        Link { network: self.clone(), to }
    }
}

/// A connection to one server. Sending a message is a direct call.
struct Link {
    network: Network,
    to: u64,
}

impl RaftNetworkV2<Types> for Link {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendResult<Types>, RPCError<Types>> {
        self.network.server(self.to).append_entries(request).await.map_err(|error| Unreachable::new(&error).into())
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        self.network.server(self.to).vote(request).await.map_err(|error| Unreachable::new(&error).into())
    }

    async fn full_snapshot(
        &mut self,
        _: VoteOf<Types>,
        _: SnapshotOf<Types, ()>,
        _: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        unreachable!("there are no snapshots")
    }
}

/// A three-server openraft cluster.
pub struct Servers {
    runtime: Runtime,
    network: Network,
    stores: [Store; SERVERS],
}

impl Servers {
    /// Waits until every server's log is as long as the leader's.
    async fn catch_up(&self) {
        let ends = || self.stores.iter().map(|store| store.lock().log.len());
        while ends().min() < ends().max() {
            tokio::task::yield_now().await;
        }
    }
}

impl Cluster for Servers {
    fn new() -> Self {
        let runtime = Builder::new_current_thread().enable_time().build().expect("a runtime without input and output");
        let config = Arc::new(Config {
            enable_tick: false,
            max_payload_entries: 1 << 13,
            snapshot_policy: SnapshotPolicy::Never,
            ..Config::default()
        });
        let (network, stores) = (Network::default(), [(); SERVERS].map(|()| Store::default()));
        runtime.block_on(async {
            for (id, store) in (0..).zip(&stores) {
                let server = Raft::new(id, config.clone(), network.clone(), store.clone(), Count::default()).await;
                _ = network.0[id as usize].set(server.expect("a configuration that is in order"));
            }
            let leader = network.server(LEADER as u64);
            leader.initialize((0..SERVERS as u64).collect::<BTreeSet<_>>()).await.expect("it stores nothing yet");
            let elected = leader.wait(Some(TIMEOUT)).current_leader(LEADER as u64, "nobody else stands").await;
            elected.expect("all vote for it");
        });
        Servers { runtime, network, stores }
    }

    fn commit(&mut self, commands: Range<u64>) {
        let leader = self.network.server(LEADER as u64);
        self.runtime.block_on(async {
            let mut answers = Vec::with_capacity((commands.end - commands.start) as usize);
            for number in commands {
                let (responder, answer) = ProgressResponder::complete_only();
                let written = leader.client_write_ff(Command(command(number)), Some(responder)).await;
                written.expect("the leader takes commands");
                answers.push(answer);
            }
            for answer in answers {
                answer.await.expect("the leader answers").expect("the leader has committed everything");
            }
        });
    }

    fn compare(&self, from: u64) {
        let in_time = self.runtime.block_on(async { timeout(TIMEOUT, self.catch_up()).await });
        in_time.expect("a server does not hear of all");
        // The first two entries are the configuration and the leader's no-op.
        let log = |server: usize| self.stores[server].lock().log[from as usize + 2..].to_vec();
        let expected = log(LEADER);
        let is_in_order = |(number, entry): (u64, &EntryOf<Types>)| match entry.payload {
            EntryPayload::Normal(Command(bytes)) => bytes == command(number),
            _ => false,
        };
        for server in 0..SERVERS {
            let log = log(server);
            assert_eq!(log.len(), expected.len(), "server {server} has another log");
            assert!((from..).zip(&log).all(is_in_order), "server {server} has another log");
        }
    }
}
