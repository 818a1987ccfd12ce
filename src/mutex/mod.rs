//! Distributed mutual exclusion: at most one process at a time is in the critical section.
//!
//! [`central`] is the simplest, and only [`evicting_queue`] survives the crash of a holder. For durable locks in a
//! service, use `runtime::lock` (feature `runtime`).
//!
//! - *Mutual exclusion*: at most one process is in the critical section.
//! - *Increasing fencing tokens*: each entry has a larger number than every earlier entry.
//! - *Starvation freedom*: every request is eventually granted, if every holder eventually leaves.
//!
//! All algorithms have these properties; [`evicting_queue`] has them only without false suspicions.
//!
//! | algorithm | messages per entry | links | tolerates the crash of |
//! | --- | --- | --- | --- |
//! | [`central`] | 3 | reliable | an idle process other than the server |
//! | [`token`] | 0 to n | reliable | none: the token is lost once it reaches a crashed process |
//! | [`ricart_agrawala`] | 2(n-1) | reliable | none |
//! | [`lamport`] | 3(n-1) | FIFO | none |
//! | [`queue`] | two broadcasts | as the broadcast | an idle process, if the broadcast continues |
//! | [`evicting_queue`] | two broadcasts | as the broadcast | any process, if the broadcast continues |
//!
//! **A holder may have lost the lock without knowing.** A paused or partitioned process keeps running after the others
//! have evicted it. Each entry therefore has a [fencing token](Indication::Entered). Send it with every operation in
//! the critical section, and have the resource reject any token smaller than the largest it has seen.
//!
//! **Invalid requests** (to leave without holding the lock, or to enter while waiting for it or holding it) have no
//! effect and get no response. [`LockClient::ignored`] counts them.
//!
//! Source: Cambridge lecture slides on elections, commit and replication, whose first slides summarize mutual
//! exclusion.

#![doc(alias("mutual exclusion", "distributed lock"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};

pub mod central;
pub mod evicting_queue;
pub mod lamport;
pub mod queue;
pub mod ricart_agrawala;
pub mod token;

/// A request from the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request {
    /// Acquires the lock. Valid only while the application neither holds it nor waits for it.
    Enter,
    /// Releases the lock. Valid only in the critical section.
    Leave,
}

/// An indication to the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication {
    /// The application has entered the critical section.
    Entered {
        /// The fencing token: larger than that of every earlier entry by any process.
        number: u64,
    },
    /// The application no longer holds the lock: it has left, or [was evicted](evicting_queue).
    Left,
}

/// The status of an application with respect to the critical section.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
pub enum Place {
    /// Outside the critical section.
    #[default]
    Outside,
    /// Waiting to enter the critical section.
    Waiting,
    /// In the critical section.
    Inside,
}

/// A process's record of its local application, the client of the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
#[serde(rename = "Visitor")]
pub struct LockClient {
    /// The status of the application.
    pub place: Place,
    /// The number of invalid requests that were ignored.
    pub ignored: u64,
}

impl LockClient {
    /// Applies `request` and returns `true` if it is valid in the current status. Otherwise, only counts it as ignored
    /// and returns `false`.
    pub fn takes(&mut self, request: Request) -> bool {
        self.place = match (request, self.place) {
            (Request::Enter, Place::Outside) => Place::Waiting,
            (Request::Leave, Place::Inside) => Place::Outside,
            _ => {
                self.ignored += 1;
                return false;
            }
        };
        true
    }

    /// Records that the application has entered the critical section.
    pub fn enters(&mut self) {
        self.place = Place::Inside;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_requests_are_counted_and_ignored() {
        let mut visitor = LockClient::default();
        let mut takes = |request, place, ignored| {
            let taken = visitor.takes(request);
            assert_eq!((visitor.place, visitor.ignored), (place, ignored));
            if visitor.place == Place::Waiting && ignored == 3 {
                visitor.enters();
            }
            taken
        };
        assert!(!takes(Request::Leave, Place::Outside, 1));
        assert!(takes(Request::Enter, Place::Waiting, 1));
        assert!(!takes(Request::Leave, Place::Waiting, 2));
        assert!(!takes(Request::Enter, Place::Waiting, 3));
        assert!(!takes(Request::Enter, Place::Inside, 4));
        assert!(takes(Request::Leave, Place::Outside, 4));
    }
}
