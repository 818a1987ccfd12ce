//! A lock on a node that runs any algorithm of [`mutex`](crate::mutex).

use crate::mutex::{Indication, Request};
use crate::replication::group;
use crate::runtime::env;
use crate::runtime::node::{Error, Handle};
use tokio::sync::{mpsc, oneshot};

/// The way back to a caller of [`Lock::acquire`].
type Waiter = oneshot::Sender<Result<Guard, Error>>;

/// A node's access to a textbook [mutex](crate::mutex). Clones share the node, and acquire the lock in the order of
/// their calls.
///
/// **It tolerates no crash.** A process that exits while it holds or awaits the lock blocks all others forever, unless
/// the mutex [evicts](crate::mutex::evicting_queue) it, and no process can restart. A service should use
/// [`Locks`](super::Locks).
///
/// ```no_run
/// use synod::link::perfect::PerfectLinks;
/// use synod::runtime::{Config, Node, lock::Lock};
/// use synod::{mutex::central::Central, stack::linked};
///
/// # async fn example(config: Config) -> Result<(), Box<dyn std::error::Error>> {
/// let node = Node::builder(linked(Central::new(), PerfectLinks::new())).config(config);
/// let lock = Lock::new(node.open("lock", "central").await?);
/// let guard = lock.acquire().await?;
/// println!("holding the lock with token {}", guard.token());
/// guard.release().await;
/// # Ok(())
/// # }
/// ```
///
/// `examples/replicated_lock.rs` replicates the lock's server.
#[derive(Clone, Debug)]
pub struct Lock(mpsc::UnboundedSender<Waiter>);

/// The possession of a [`Lock`]. Dropping it releases the lock in the background.
#[derive(Debug)]
#[must_use = "the lock is released when its guard is dropped"]
pub struct Guard {
    token: u64,
    /// Dropped to release the lock.
    release: Option<oneshot::Sender<()>>,
    /// Closed once the node no longer holds the lock.
    is_held: mpsc::Receiver<()>,
}

impl Lock {
    /// Takes over a node that runs a mutex. The application must make no requests to it, and read no indications.
    ///
    /// # Panics
    ///
    /// Panics outside a tokio runtime.
    #[inline]
    pub fn new(node: Handle<Request, Indication>) -> Self {
        Self::with(node, Some)
    }

    /// Like [`new`](Self::new), for an unreplicated process of a [`Layout`](group::Layout).
    ///
    /// # Panics
    ///
    /// Panics outside a tokio runtime.
    #[inline]
    pub fn in_group(node: Handle<Request, group::Indication<Request, Indication>>) -> Self {
        Self::with(node, group::Indication::into_inner)
    }

    fn with<I: Send + 'static>(node: Handle<Request, I>, inner: fn(I) -> Option<Indication>) -> Self {
        let (sender, mut waiters) = mpsc::unbounded_channel::<Waiter>();
        env::spawn(async move {
            while let Some(waiter) = waiters.recv().await {
                match enter(&node, inner, &waiter).await {
                    Ok(Some(token)) => hold(&node, inner, waiter, token).await,
                    Ok(None) => {}
                    Err(error) => _ = waiter.send(Err(error)),
                }
            }
        });
        Lock(sender)
    }

    /// Waits until this node holds the lock.
    ///
    /// # Errors
    ///
    /// Returns the reason if the node has stopped.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: if the lock is granted after the future was dropped, it is released at once.
    pub async fn acquire(&self) -> Result<Guard, Error> {
        let (waiter, guard) = oneshot::channel();
        let _ = self.0.send(waiter);
        guard.await.unwrap_or(Err(Error::RuntimeEnded))
    }
}

impl Guard {
    /// Returns the fencing token, which is larger than that of every earlier holder. A paused holder may have lost the
    /// lock without knowing, so the protected resource must reject tokens below the largest that it has seen.
    pub fn token(&self) -> u64 {
        self.token
    }

    /// Waits until the node learns that it was [evicted](crate::mutex::evicting_queue), or has stopped.
    pub async fn lost(&mut self) {
        self.is_held.recv().await;
    }

    /// Releases the lock, and waits until the node has done so and, for up to a second, has sent its messages.
    pub async fn release(mut self) {
        self.release = None;
        self.lost().await;
    }
}

/// Makes a request, and waits while the node's disk is full.
async fn request<I>(node: &Handle<Request, I>, request: Request) -> Result<(), Error> {
    loop {
        match node.request(request).await {
            Err(Error::Suspended(_)) => node.resumed().await,
            result => return result,
        }
    }
}

async fn next<I>(node: &Handle<Request, I>, inner: fn(I) -> Option<Indication>) -> Result<Indication, Error> {
    loop {
        let Some(indication) = node.indications().next().await else { return Err(node.stopped().await) };
        if let Some(indication) = inner(indication) {
            return Ok(indication);
        }
    }
}

/// Returns the fencing token, or `None` if the caller has given up while no request was pending.
async fn enter<I>(
    node: &Handle<Request, I>,
    inner: fn(I) -> Option<Indication>,
    waiter: &Waiter,
) -> Result<Option<u64>, Error> {
    // A process can be evicted while it waits.
    while !waiter.is_closed() {
        request(node, Request::Enter).await?;
        if let Indication::Entered { number } = next(node, inner).await? {
            return Ok(Some(number));
        }
    }
    Ok(None)
}

/// Hands out a guard, and returns once the node has left the critical section or has stopped.
async fn hold<I>(node: &Handle<Request, I>, inner: fn(I) -> Option<Indication>, waiter: Waiter, token: u64) {
    let ((release, released), (_holding, is_held)) = (oneshot::channel(), mpsc::channel(1));
    let _ = waiter.send(Ok(Guard { token, release: Some(release), is_held }));
    tokio::select! {
        biased;
        _ = next(node, inner) => {}
        _ = released => {
            let _ = request(node, Request::Leave).await;
            let _ = next(node, inner).await;
            node.flush().await;
        }
    }
}
