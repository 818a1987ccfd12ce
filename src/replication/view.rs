//! The interface of replication protocols whose numbered views come from an external configuration service.
//!
//! That service, for example an [arbitration server](super::primary_backup::arbitration), must follow three rules:
//!
//! 1. No two views have the same number.
//! 2. The first member of a view was a member of every earlier view, or of every view since it last
//!    [joined](Indication::Joined).
//! 3. A member that has served reads is removed only after it has crashed, or has joined a view in which another member
//!    serves reads. Otherwise it may keep serving stale values. A crashed member may restart at any time.

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

/// A configuration: the processes that hold a replica. All other processes are clients.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct View {
    /// The view number. A view replaces all views with smaller numbers.
    pub number: u64,
    /// The members. The first one orders the commands and transfers its state to the others.
    pub members: Vec<Id>,
}

impl View {
    /// Creates a view.
    pub fn new(number: u64, members: impl IntoIterator<Item = usize>) -> Self {
        View { number, members: members.into_iter().map(Id::from).collect() }
    }

    /// Returns `true` if the view is non-empty and its members are distinct IDs below `processes`.
    pub fn is_among(&self, processes: usize) -> bool {
        !self.members.is_empty()
            && crate::event::processes(processes).filter(|id| self.members.contains(id)).count() == self.members.len()
    }
}

/// A request to any process, for a state machine with commands `C`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request<C> {
    /// Applies a command exactly once, even across view changes.
    Apply {
        /// The request ID, which the response repeats.
        number: u64,
        /// The command.
        command: C,
    },
    /// Returns the output of a command without changing the state.
    Read {
        /// The request ID, which the response repeats.
        number: u64,
        /// The command.
        query: C,
    },
    /// Starts a view and announces it to all processes. This request is idempotent.
    View(View),
}

/// An indication from a process, for a state machine with outputs `O`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<O> {
    /// The request with this ID has completed with this output.
    Answered(u64, O),
    /// The request with this ID was rejected without effect, because too many requests are pending.
    Busy(u64),
    /// This process holds an up-to-date replica in the view with this number.
    Joined(u64),
    /// The view with this number is invalid.
    BadView(u64, BadView),
}

/// The reason why a view is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum BadView {
    /// The view is empty, or has a duplicate or unknown member. It is ignored.
    Members,
    /// A different view with the same or a larger number exists. The view is ignored.
    Number,
    /// This process is the view's first member but has no replica. Requests wait for the next view.
    NoCopy,
}

impl fmt::Display for BadView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            BadView::Members => "a view must have at least one member, and its members must be distinct process IDs",
            BadView::Number => "a view's number must be larger than that of the current view",
            BadView::NoCopy => "the first member of the view has no replica; put a member of the previous view first",
        })
    }
}

impl std::error::Error for BadView {}

impl<C> Request<C> {
    /// Returns `true` if `indication`, made by the same process, is the response to this request. Only members respond
    /// to a view.
    pub fn is_answered_by<O>(&self, indication: &Indication<O>) -> bool {
        match (self, indication) {
            (
                Request::Apply { number, .. } | Request::Read { number, .. },
                Indication::Answered(of, _) | Indication::Busy(of),
            ) => of == number,
            (Request::View(view), Indication::Joined(of) | Indication::BadView(of, _)) => *of == view.number,
            _ => false,
        }
    }
}
