//! Distributed mutual exclusion: at most one process at a time is in the critical section.
//!
//! - *Mutual exclusion*: at most one process is in the critical section.
//! - *Growing numbers*: each entry has a larger number than every earlier one, which serves as a fencing token.
//! - *Entry*: every request is eventually granted, if every holder eventually leaves.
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
//! **Who is inside may be wrong about it.** A process that is suspended, or cut off, goes on when everybody else has
//! given it up. So each entry has a [number](Indication::Entered): send it along with what you do inside, and let the
//! resource refuse any number that is smaller than the largest it has seen.
//!
//! **Requests that make no sense** (to leave from outside, or to enter again while waiting or inside) change nothing
//! and are not answered. They are counted: [`Visitor::ignored`].
//!
//! Source: Cambridge lecture slides on elections, commit and replication, whose first slides sum up mutual exclusion.

#![doc(alias("mutual exclusion", "distributed lock"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};

pub mod central;
pub mod evicting_queue;
pub mod lamport;
pub mod queue;
pub mod ricart_agrawala;
pub mod token;

/// A request of the application above a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Request {
    /// To enter the critical section, from outside.
    Enter,
    /// To leave it, from inside.
    Leave,
}

/// An answer to the application above a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication {
    /// The application is inside.
    Entered {
        /// The number of the entry, larger than that of every earlier one, whoever entered.
        number: u64,
    },
    /// The application is outside again: it has left, or [its place was taken](evicting_queue).
    Left,
}

/// Where an application is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
pub enum Place {
    /// Outside the critical section.
    #[default]
    Outside,
    /// Outside, and it has asked to enter.
    Waiting,
    /// Inside.
    Inside,
}

/// The application above a process, as the process knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
pub struct Visitor {
    /// Where the application is.
    pub place: Place,
    /// How many of its requests made no sense, and were ignored.
    pub ignored: u64,
}

impl Visitor {
    /// Takes a request. Returns whether it makes sense where the application is: if not, it is counted, and nothing
    /// else changes.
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

    /// Lets the application in.
    pub fn enters(&mut self) {
        self.place = Place::Inside;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_makes_no_sense_is_counted_and_changes_nothing() {
        let mut visitor = Visitor::default();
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
