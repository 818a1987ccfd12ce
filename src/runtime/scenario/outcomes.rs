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

/// A public call of a replica or of its locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Call {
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
    Campaign,
    TryAcquire,
    Holder,
    NextHolder,
    List,
    Revoke,
    SetTokenFloor,
}

/// A variant of [`Error`].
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
    LostState,
    Machine,
    Removed,
    Diverged,
    Node,
}

/// The reasons for a stop, which every call can return.
pub(super) const STOPS: [Kind; 5] = [Kind::LostState, Kind::Machine, Kind::Removed, Kind::Diverged, Kind::Node];

/// The other errors that the API page of each call lists.
const DOCUMENTED: [(Call, &[Kind]); 22] = {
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
        (Call::Campaign, &[Invalid]),
        (Call::TryAcquire, &[Invalid, Unavailable, Unknown]),
        (Call::Holder, &[Unavailable]),
        (Call::NextHolder, &[Unavailable]),
        (Call::List, &[Unavailable]),
        (Call::Revoke, &[Unavailable, Unknown]),
        (Call::SetTokenFloor, &[Invalid, Unavailable, Unknown]),
    ]
};

impl Outcome {
    /// Returns the success and each documented error of each call, and a fault at each step.
    pub fn all() -> Vec<Outcome> {
        let mut all = Vec::new();
        for (call, errors) in DOCUMENTED {
            all.push(Outcome::Success(call));
            all.extend(errors.iter().chain(&STOPS).map(|kind| Outcome::Failure(call, *kind)));
        }
        all.extend(Protocol::ALL.into_iter().flat_map(Protocol::steps).copied().map(Outcome::Fault));
        all
    }
}

impl Call {
    pub fn documents(self, kind: Kind) -> bool {
        STOPS.contains(&kind) || DOCUMENTED.iter().any(|(call, errors)| *call == self && errors.contains(&kind))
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
