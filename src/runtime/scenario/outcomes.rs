//! What a run can count, which shows what the seeds never bring about.

use super::aimed::Protocol;
use crate::runtime::env::Milestone;
use crate::runtime::replica::Error;
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    Success(Call),
    Failure(Call, Kind),
    /// A fault has struck at this step.
    Fault(Milestone),
}

/// A public call of a handle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Call {
    // Of a replica.
    Open,
    Shutdown,
    Propose,
    ProposeWithKey,
    OpenSession,
    ProposeOnce,
    Read,
    ReadStale,
    Ready,
    Snapshot,
    Backup,
    TransferLeadership,
    AddVoter,
    AddLearner,
    Remove,
    ForceRemove,
    ConfirmVersion,
    Watch,
    // Of its locks.
    Campaign,
    TryAcquire,
    Holder,
    NextHolder,
    List,
    Revoke,
    SetTokenFloor,
    // Of a CRDT replica.
    CrdtEdit,
    CrdtRead,
    CrdtBackup,
    CrdtReady,
    // Of Dynamo.
    Get,
    Put,
    Delete,
    Keys,
    Join,
    Leave,
    DynamoStatus,
    DynamoReady,
}

/// A variant of a handle's error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    TooLarge,
    Invalid,
    Unavailable,
    Unknown,
    OutputLost,
    QueryPanicked,
    SessionExpired,
    NotARetry,
    TooManyKeys,
    EventsGone,
    LostState,
    Machine,
    Removed,
    Diverged,
    /// The node has failed or stopped.
    Node,
    Suspended,
    NotAdmitted,
    Encoding,
    Backup,
    ForeignContext,
    TooManySiblings,
    Overloaded,
    UnknownNode,
    TooFewMembers,
    RingChanging,
}

/// The reasons for a stop, which every call of a running replica can return.
pub(super) const STOPS: [Kind; 5] = [Kind::LostState, Kind::Machine, Kind::Removed, Kind::Diverged, Kind::Node];

/// The other errors that the API page of each call lists.
const DOCUMENTED: [(Call, &[Kind]); 23] = {
    use Kind::*;
    [
        (Call::Propose, &[TooLarge, Invalid, Unavailable, Unknown, OutputLost]),
        (Call::ProposeWithKey, &[TooLarge, Invalid, Unavailable, Unknown, OutputLost, TooManyKeys]),
        (Call::OpenSession, &[Invalid, Unavailable, Unknown]),
        (Call::ProposeOnce, &[TooLarge, Invalid, Unavailable, Unknown, OutputLost, NotARetry, SessionExpired]),
        (Call::Read, &[TooLarge, Invalid, Unavailable, QueryPanicked]),
        (Call::ReadStale, &[TooLarge, Invalid, Unavailable, QueryPanicked]),
        (Call::Ready, &[Unavailable]),
        (Call::Snapshot, &[Unavailable]),
        (Call::Backup, &[Invalid, Unavailable]),
        (Call::TransferLeadership, &[Invalid, Unavailable]),
        (Call::AddVoter, &[Invalid, Unavailable, Unknown]),
        (Call::AddLearner, &[Invalid, Unavailable, Unknown]),
        (Call::Remove, &[Invalid, Unavailable, Unknown]),
        (Call::ForceRemove, &[Invalid, Unavailable, Unknown]),
        (Call::ConfirmVersion, &[Invalid, Unavailable, Unknown]),
        (Call::Watch, &[Unavailable, EventsGone]),
        (Call::Campaign, &[Invalid]),
        (Call::TryAcquire, &[Invalid, Unavailable, Unknown]),
        (Call::Holder, &[Unavailable]),
        (Call::NextHolder, &[Unavailable]),
        (Call::List, &[Unavailable]),
        (Call::Revoke, &[Unavailable, Unknown]),
        (Call::SetTokenFloor, &[Invalid, Unavailable, Unknown]),
    ]
};

/// All errors of the remaining calls.
const COMPLETE: [(Call, &[Kind]); 14] = {
    use Kind::*;
    [
        (Call::Open, &[Invalid, Unavailable, LostState, Machine, Node]),
        (Call::Shutdown, &[LostState, Machine, Diverged, Node]),
        (Call::CrdtEdit, &[Encoding, Suspended, NotAdmitted, Node]),
        (Call::CrdtRead, &[Suspended, NotAdmitted, Node]),
        (Call::CrdtBackup, &[Backup, Suspended, NotAdmitted, Node]),
        (Call::CrdtReady, &[NotAdmitted, Node]),
        (Call::Get, &[Unavailable, Overloaded, Suspended, NotAdmitted, Node]),
        (
            Call::Put,
            &[Unavailable, Overloaded, ForeignContext, TooLarge, TooManySiblings, Suspended, NotAdmitted, Node],
        ),
        (Call::Delete, &[Unavailable, Overloaded, ForeignContext, Suspended, NotAdmitted, Node]),
        (Call::Keys, &[Unavailable, RingChanging, Suspended, NotAdmitted, Node]),
        (Call::Join, &[UnknownNode, Suspended, NotAdmitted, Node]),
        (Call::Leave, &[UnknownNode, TooFewMembers, Suspended, NotAdmitted, Node]),
        (Call::DynamoStatus, &[Suspended, NotAdmitted, Node]),
        (Call::DynamoReady, &[NotAdmitted, Node]),
    ]
};

impl Outcome {
    /// Returns the success and each documented error of each call, and a fault at each step.
    pub fn all() -> Vec<Outcome> {
        let mut all = Vec::new();
        for (call, _) in DOCUMENTED.into_iter().chain(COMPLETE) {
            all.push(Outcome::Success(call));
            all.extend(call.errors().map(|kind| Outcome::Failure(call, kind)));
        }
        all.extend(Protocol::ALL.into_iter().flat_map(Protocol::steps).copied().map(Outcome::Fault));
        all
    }
}

impl Call {
    /// Returns the errors that its API page lists.
    pub fn errors(self) -> impl Iterator<Item = Kind> {
        let find = |table: &[(Call, &'static [Kind])]| table.iter().find(|(call, _)| *call == self).map(|row| row.1);
        let (own, stops) = match find(&DOCUMENTED) {
            Some(own) => (own, STOPS.as_slice()),
            None => (find(&COMPLETE).expect("each call is in one table"), [].as_slice()),
        };
        own.iter().chain(stops).copied()
    }
}

impl Kind {
    pub fn of(error: &Error) -> Self {
        match error {
            Error::TooLarge { .. } => Kind::TooLarge,
            Error::Invalid(_) => Kind::Invalid,
            Error::Unavailable(_) => Kind::Unavailable,
            Error::Unknown(_) => Kind::Unknown,
            Error::OutputLost => Kind::OutputLost,
            Error::QueryPanicked(_) => Kind::QueryPanicked,
            Error::SessionExpired => Kind::SessionExpired,
            Error::NotARetry => Kind::NotARetry,
            Error::TooManyKeys => Kind::TooManyKeys,
            Error::EventsGone => Kind::EventsGone,
            Error::LostState(_) => Kind::LostState,
            Error::Machine(_) => Kind::Machine,
            Error::Removed => Kind::Removed,
            Error::Diverged(_) => Kind::Diverged,
            Error::Node(_) => Kind::Node,
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outcome::Success(call) => write!(f, "{call:?}: Ok"),
            Outcome::Failure(call, kind) => write!(f, "{call:?}: {kind:?}"),
            Outcome::Fault(milestone) => write!(f, "fault at {milestone:?}"),
        }
    }
}
