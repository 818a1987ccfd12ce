//! Distributed locks and leader election, which survive the failure of their holder.
//!
//! Each process of the application is a replica. [`Replicated::locks`](super::Replicated::locks) returns locks on the
//! application's own log, and [`Locks::open`] starts a cluster that has nothing else. A lock is held under a lease that
//! is renewed in the background, so a holder that exits, crashes or is cut off loses it. `docs/use/locks.md` has the
//! guarantees.
//!
//! ```no_run
//! use synod::runtime::{Options, lock::Locks};
//!
//! # async fn write_report(token: u64) {}
//! # async fn example(id: usize) -> Result<(), Box<dyn std::error::Error>> {
//! let options = Options::new("locks", id, ["10.0.0.1:7400", "10.0.0.2:7400", "10.0.0.3:7400"]);
//! let locks = Locks::open(options.secret_file("secret")).await?;
//! let guard = locks.acquire("report").await?;
//! tokio::select! {
//!     () = write_report(guard.token()) => {}
//!     () = guard.lost() => eprintln!("another process may have the lock"),
//! }
//! guard.release().await;
//! # Ok(())
//! # }
//! ```
//!
//! [`Lock`] runs the textbook algorithms of [`mutex`](crate::mutex) instead, which tolerate no crash of a holder.

#![doc(alias("leader election", "distributed lock", "fencing token"))]

mod claim;
mod guard;
mod handle;
mod listing;
#[cfg(all(test, feature = "check"))]
mod model;
mod mutex;

pub use guard::LeaseGuard;
pub use handle::Locks;
pub use listing::{Holder, LeaseInfo, LeaseState};
pub use mutex::{Guard, Lock};
