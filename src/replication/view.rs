//! The interface of replication in numbered views, which come from outside.
//!
//! Whoever gives views, such as a store on Raft with a conditional put, has to keep three rules:
//!
//! 1. No two views have the same number.
//! 2. The first member of a view is one of all earlier views, or of all since it has [joined](Indication::Joined).
//! 3. A member that has answered reads is left out only when it has stopped, or has joined a view in which another one does. Otherwise it
//!    may go on answering, with old values. A member that has stopped may restart at any time.

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt;

/// The processes that have a copy for a time. All others are clients.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct View {
    /// The number. A view replaces all with smaller ones.
    pub number: u64,
    /// The members. The first one orders the commands, and gives its copy to the others.
    pub members: Vec<Id>,
}

impl View {
    /// Creates a view.
    pub fn new(number: u64, members: impl IntoIterator<Item = usize>) -> Self {
        View { number, members: members.into_iter().map(Id::from).collect() }
    }

    /// Returns whether there are members, and each is another of so many processes.
    pub fn is_among(&self, processes: usize) -> bool {
        !self.members.is_empty()
            && crate::event::processes(processes).filter(|id| self.members.contains(id)).count() == self.members.len()
    }
}

/// A request to any process, whose machine takes commands `C`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request<C> {
    /// Applies a command, once, in whatever view it gets through.
    Apply {
        /// The number that names the request in its answer.
        number: u64,
        /// The command.
        command: C,
    },
    /// Asks for the output of a command, and changes nothing.
    Read {
        /// The number that names the request in its answer.
        number: u64,
        /// The command.
        query: C,
    },
    /// Begins a view, and tells all processes. To ask again does no harm.
    View(View),
}

/// An indication of a process whose machine has outputs `O`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<O> {
    /// The request with this number has this output.
    Answered(u64, O),
    /// The request with this number has had no effect, because too many wait.
    Busy(u64),
    /// The process has its copy in the view with this number.
    Joined(u64),
    /// The view with this number cannot work.
    BadView(u64, BadView),
}

/// The reason why a view cannot work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum BadView {
    /// It has no member, one twice, or an unknown one. It is ignored.
    Members,
    /// Another view has its number, or a larger one. It is ignored.
    Number,
    /// This process is its first member, and has no copy. Requests wait for the next view.
    NoCopy,
}

impl fmt::Display for BadView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            BadView::Members => "a view needs members, each of which is another of the processes",
            BadView::Number => "a view needs a larger number than the last",
            BadView::NoCopy => "the first member of the view has no copy",
        })
    }
}

impl std::error::Error for BadView {}

impl<C> Request<C> {
    /// Returns whether an indication of the same process answers this request. A view is answered only at its members.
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
