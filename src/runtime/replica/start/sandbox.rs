//! A cluster in memory, for the tests of applications.

use super::options::Options;
use crate::quorum::ProcessSet;
use crate::runtime::env::simulated::{Process, World, disk};
use crate::runtime::env::{BoxFuture, lock};
use crate::runtime::host::PERMIT;
use crate::runtime::replica::calls::handle::Replica;
use crate::runtime::replica::error::Error;
use std::collections::BTreeSet;
use std::fmt;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

/// The name of the data directory on each machine.
const DATA: &str = "data";

/// Up to 64 simulated machines, for testing an application under the partitions and crashes that the test chooses.
/// `runtime::scenario` chooses them at random instead.
///
/// Replicas run the production code, down to the bytes on the simulated network and disks. Under tokio's paused clock
/// an election takes no real time. One task or thread runs at a time, in a fixed order, unless a call of a state
/// machine takes over a second of real time. The clock stands still while a state machine works.
///
/// ```
/// # use synod::runtime::replica::{MemoryStateMachine, Replicated, Sandbox};
/// # #[derive(serde::Serialize, serde::Deserialize)]
/// # struct Counter(u64);
/// # impl MemoryStateMachine for Counter {
/// #     type Command = u64;
/// #     type Output = ();
/// #     type Query = ();
/// #     type Answer = u64;
/// #     fn apply(&mut self, _: u64, by: u64) { self.0 += by }
/// #     fn query(&self, (): ()) -> u64 { self.0 }
/// # }
/// # #[tokio::main(flavor = "current_thread", start_paused = true)]
/// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
/// let sandbox = Sandbox::new(3);
/// let open = |id| Replicated::open(Counter(0), sandbox.options(id));
/// let (first, second, third) = tokio::try_join!(open(0), open(1), open(2))?;
/// sandbox.partition([0]);
/// assert!(first.propose(1).await.is_err());
/// second.propose(5).await?;
/// sandbox.heal();
/// sandbox.crash(&third).await;
/// assert_eq!(open(2).await?.read(()).await?, 5);
/// # Ok(())
/// # }
/// ```
#[derive(Clone)]
pub struct Sandbox {
    replicas: usize,
    world: Arc<AssertUnwindSafe<Arc<World>>>,
}

impl Sandbox {
    /// Creates the machines of a cluster with this number of founders. Machine 0 is [initialized](Self::init).
    pub fn new(replicas: usize) -> Self {
        let sandbox = Sandbox { replicas, world: Arc::new(AssertUnwindSafe(World::scripted())) };
        sandbox.init(0);
        sandbox
    }

    /// Permits one founding in the [directory](Self::directory) of machine `id`, as [`init`](crate::runtime::init)
    /// does. The machines are not on loopback, so a second cluster or a restore needs that.
    pub fn init(&self, id: usize) {
        let mut disk = lock(&self.world.disk);
        disk.mount(id);
        disk.put(id, Path::new(DATA), None);
        disk.put(id, &Path::new(DATA).join(PERMIT), Some(Default::default()));
    }

    /// Returns the options of replica `id`, which can be adjusted as usual. They treat the cluster as already founded,
    /// so a majority is enough from the start. To test founding, open replicas with your own options in
    /// [`run`](Self::run).
    pub fn options(&self, id: usize) -> Options {
        let mut options = Options::new(self.directory(id), id, (0..self.replicas).map(|id| self.address(id)));
        // Replicas reconnect promptly after `heal`.
        options.config.transport.backoff_limit = options.config.transport.backoff;
        Options { sandbox: Some(self.clone()), ..options }
    }

    /// Returns an address for machine `id`.
    pub fn address(&self, id: usize) -> String {
        format!("replica-{id}:1")
    }

    /// Returns a data directory on the simulated disk of machine `id`. Paths outside the sandbox are real files.
    pub fn directory(&self, id: usize) -> PathBuf {
        lock(&self.world.disk).mount(id);
        disk::volume(id).join(DATA)
    }

    /// Runs a future on machine `id`. A replica, CRDT, Dynamo node or plain node that it opens uses the simulated
    /// network and disks, and keeps running afterwards. Its handle works anywhere in the test.
    ///
    /// # Panics
    ///
    /// Panics if the future does, or if it [crashes](Self::crash) a replica that it has opened.
    pub async fn run<T: Send + 'static>(&self, id: usize, future: impl Future<Output = T> + Send + 'static) -> T {
        Process::start(&self.world, id).run(Box::pin(future)).await.expect("the future's process has crashed")
    }

    /// Cuts these machines off from the others, in both directions. It replaces the previous partition.
    pub fn partition(&self, side: impl IntoIterator<Item = usize>) {
        let side = BTreeSet::from_iter(side);
        let others = (0..ProcessSet::LIMIT).filter(|id| !side.contains(id));
        let mut network = lock(&self.world.network);
        let routes = others.flat_map(|other| side.iter().flat_map(move |id| [(*id, other), (other, *id)]));
        network.change_cuts(|cuts| *cuts = routes.collect());
        network.reset(|from, to| side.contains(&from) != side.contains(&to));
    }

    /// Ends the partition.
    pub fn heal(&self) {
        self.partition([]);
    }

    /// Stops a replica as a power loss would: it does not transfer leadership, its machine is not flushed, and writes
    /// that it has not synced may be lost. A replica outside a sandbox is shut down.
    pub async fn crash<C, O>(&self, replica: &Replica<C, O>) {
        match replica.shared.settings.process.as_ref().filter(|_| replica.shared.driver.end.borrow().is_none()) {
            Some(process) => {
                process.terminate().await;
                process.world().lose_power(process.machine());
                replica.shared.machine.subscribers.close();
            }
            None => _ = replica.shutdown().await,
        }
    }

    /// Returns the date on machine `id`. All machines begin with the same one, which advances with tokio's clock.
    pub fn date(&self, id: usize) -> SystemTime {
        UNIX_EPOCH + self.world.unix_time(id)
    }

    /// Sets the date on machine `id`, from which its clock runs on. Timers are not affected.
    pub fn set_date(&self, id: usize, date: SystemTime) {
        self.world.set_unix_time(id, date.duration_since(UNIX_EPOCH).unwrap_or_default());
    }

    /// Deletes everything on the disk of machine `id`.
    pub fn wipe(&self, id: usize) {
        lock(&self.world.disk).replace(id, Vec::new());
    }

    /// Makes each sync of a founder take this long.
    #[cfg(test)]
    pub(crate) fn set_sync_time(&self, time: std::time::Duration) {
        for id in 0..self.replicas {
            self.world.faults(id, |faults| faults.sync_time = time);
        }
    }

    /// Runs the start of replica `id` on its machine.
    pub(crate) async fn start<T: Send + 'static>(
        &self,
        id: usize,
        start: BoxFuture<Result<T, Error>>,
    ) -> Result<T, Error> {
        if lock(&self.world.network).is_bound(&self.address(id)) {
            return Err(Error::Invalid(format!("replica {id} is already running")));
        }
        self.run(id, start).await
    }
}

impl fmt::Debug for Sandbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sandbox").field("replicas", &self.replicas).finish_non_exhaustive()
    }
}
