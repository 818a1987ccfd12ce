//! The memory that all client connections share.
//!
//! Each connection has small buffers of its own. Whatever exceeds them is charged to one budget, which is divided so
//! that a request never waits for the part that it already holds:
//!
//! | part | share | when it is used up |
//! | --- | --- | --- |
//! | request headers | a quarter | the connection is not read |
//! | request bodies | half | the body is not read |
//! | deleted or overwritten data in [responses](super::outgoing) | a quarter | the oldest responses are aborted |

use super::outgoing::Responses;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The most bytes that are read from a connection at once. This keeps hyper from growing its read buffer.
pub const READ_BYTES: usize = 16 << 10;

/// The size up to which the headers of a request are not charged.
pub const SMALL_HEAD_BYTES: usize = 32 << 10;

/// The size up to which a request body is not charged.
pub const SMALL_BODY_BYTES: usize = 16 << 10;

/// The charge for larger headers: hyper's largest buffer, and a handler's copies.
const LARGE_HEAD_BYTES: usize = 2 << 20;

/// The number of concurrent backups. Each keeps a whole version of the store in memory.
const BACKUPS: usize = 2;

/// A share of the budget, which is returned on drop.
pub type Permit = OwnedSemaphorePermit;

pub struct Buffers {
    heads: Arc<Semaphore>,
    /// One permit is a kibibyte.
    bodies: Arc<Semaphore>,
    backups: Arc<Semaphore>,
    pub responses: Responses,
}

impl Buffers {
    pub fn new(bytes: u64) -> Self {
        let bytes = usize::try_from(bytes).unwrap_or(usize::MAX);
        let [heads, bodies, backups] =
            [bytes / 4 / LARGE_HEAD_BYTES, bytes / 2 / 1024, BACKUPS].map(|permits| Arc::new(Semaphore::new(permits)));
        Buffers { heads, bodies, backups, responses: Responses::new(bytes / 4) }
    }

    /// Waits until a connection may read headers of the maximum size.
    pub fn large_head(&self) -> impl Future<Output = Permit> + use<> {
        acquire(self.heads.clone(), 1)
    }

    /// Waits until a body of this length may be read. It is charged twice, because the handler copies it.
    pub async fn body(&self, length: usize) -> Permit {
        acquire(self.bodies.clone(), (2 * length).div_ceil(1024) as u32).await
    }

    /// Waits until a backup may start.
    pub async fn backup(&self) -> Permit {
        acquire(self.backups.clone(), 1).await
    }
}

async fn acquire(semaphore: Arc<Semaphore>, permits: u32) -> Permit {
    semaphore.acquire_many_owned(permits).await.expect("the semaphore is never closed")
}
