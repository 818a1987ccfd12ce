//! The arbitration server (configuration service) of primary-backup and chain replication: a state machine that grants
//! each view number once, by test-and-set.
//!
//! A process that wants a new view, such as a backup that suspects the primary, proposes it here, and starts it only if
//! it is granted. Run the machine on [Raft](crate::consensus::raft), as `examples/failover.rs` does, or on one server.
//!
//! **Guarantees** the first two [rules for views](crate::replication::view): no two views have the same number, and the
//! first member of a view has joined a view since it was last added. The third rule is left to the proposer: if it
//! removes a primary that is still running, that primary may serve stale reads. The server also does not know that a
//! restarted member has lost its replica, until a view removes it.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.2, definition 2.5.
//!
//! **Deviations.** The source has one flag, which allows a single failover. Here the view number is the flag.
//!
//! **Checked by** the systems `primary_backup/failover_by_arbiter`, `primary_backup/failover_to_readmitted_backup` and
//! `primary_backup/split_brain`, and mutation testing.

#![doc(alias("arbitration server", "configuration service", "test-and-set", "view service"))]

use crate::consensus::replicated_log::StateMachine;
use crate::replication::view::{BadView, View};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt;

/// The state machine of an arbitration server. A command's output is the current view, or a [`Denial`].
///
/// ```
/// use synod::consensus::replicated_log::StateMachine;
/// use synod::replication::primary_backup::arbitration::{Arbitration, Command};
/// use synod::replication::view::View;
///
/// // Both backups suspect the primary. The later request returns the winner's view.
/// let mut server = Arbitration::new(3, View::new(0, [0, 1, 2]))?;
/// let [first, second] = [[1, 2], [2, 1]].map(|members| View::new(1, members));
/// assert_eq!(server.apply(&Command::TestAndSet(first.clone())), Ok(first.clone()));
/// assert_eq!(server.apply(&Command::TestAndSet(second)).unwrap_err().current, first);
/// # Ok::<(), synod::replication::view::BadView>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Arbitration {
    processes: usize,
    view: View,
    /// The members that have not reported that they hold a replica, each with the number of the view that added it.
    joining: BTreeMap<Id, u64>,
}

/// A command for the arbitration server. Every command may be retried.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    /// Returns the current view.
    Get,
    /// Makes this the current view, if its number follows that of the current one.
    TestAndSet(View),
    /// Reports that a member has [joined](crate::replication::view::Indication::Joined) the view with this number, so
    /// that it may become the first member of a later one.
    Joined(Id, u64),
}

/// The response to a proposed view that was not granted. The server's state is unchanged.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Denial {
    /// The rule that the proposed view breaks.
    pub reason: BadView,
    /// The current view.
    pub current: View,
}

impl fmt::Display for Denial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let View { number, members } = &self.current;
        let members = Vec::from_iter(members.iter().copied().map(usize::from));
        write!(f, "the view is denied, and view {number} with members {members:?} stays: ")?;
        match self.reason {
            BadView::Members => self.reason.fmt(f),
            BadView::Number => write!(f, "the next view must have the number {}", number.saturating_add(1)),
            BadView::NoCopy => f.write_str("the first member must be a current member that has reported joining"),
        }
    }
}

impl std::error::Error for Denial {}

impl Arbitration {
    /// Creates a server for a group of `processes` processes that starts in the view `first`.
    ///
    /// # Errors
    ///
    /// Fails if `first` is empty, or has a duplicate or unknown member.
    pub fn new(processes: usize, first: View) -> Result<Self, BadView> {
        let is_valid = first.is_among(processes);
        is_valid.then_some(Arbitration { processes, view: first, joining: BTreeMap::new() }).ok_or(BadView::Members)
    }

    fn test_and_set(&mut self, next: &View) -> Result<(), BadView> {
        if !next.is_among(self.processes) {
            return Err(BadView::Members);
        }
        // Without this: mutant view_number_granted_twice.
        if self.view.number.checked_add(1) != Some(next.number) {
            return Err(BadView::Number);
        }
        // Without this: mutant promotes_a_joining_member.
        if !self.view.members.contains(&next.members[0]) || self.joining.contains_key(&next.members[0]) {
            return Err(BadView::NoCopy);
        }
        self.joining.retain(|member, _| next.members.contains(member));
        let added = next.members.iter().filter(|member| !self.view.members.contains(member));
        self.joining.extend(added.map(|member| (*member, next.number)));
        self.view = next.clone();
        Ok(())
    }
}

impl StateMachine for Arbitration {
    type Command = Command;
    type Output = Result<View, Denial>;
    type Part = Arbitration;

    fn apply(&mut self, command: &Command) -> Self::Output {
        match command {
            Command::TestAndSet(next) if *next != self.view => {
                self.test_and_set(next).map_err(|reason| Denial { reason, current: self.view.clone() })?;
            }
            // A late report may be about a view from before the member was removed.
            Command::Joined(member, number) if self.joining.get(member).is_some_and(|added| added <= number) => {
                self.joining.remove(member);
            }
            Command::Get | Command::TestAndSet(_) | Command::Joined(..) => {}
        }
        Ok(self.view.clone())
    }

    fn snapshot(&self) -> Vec<Arbitration> {
        vec![self.clone()]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Arbitration>) {
        parts.for_each(|part| self.clone_from(part));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn server() -> Arbitration {
        Arbitration::new(3, View::new(0, [0, 1])).unwrap()
    }

    fn propose(server: &mut Arbitration, number: u64, members: &[usize]) -> Result<(), BadView> {
        let (before, view) = (server.clone(), View::new(number, members.iter().copied()));
        match server.apply(&Command::TestAndSet(view.clone())) {
            Ok(current) => assert_eq!(current, view),
            Err(Denial { reason, current }) => {
                assert_eq!((&*server, &current), (&before, &before.view));
                return Err(reason);
            }
        }
        Ok(())
    }

    #[test]
    fn invalid_views_are_denied_and_a_retry_is_granted() {
        let server = &mut server();
        for members in [&[][..], &[1, 1], &[1, 3]] {
            assert_eq!(propose(server, 1, members), Err(BadView::Members));
        }
        assert_eq!([0, 2].map(|number| propose(server, number, &[1])), [Err(BadView::Number); 2]);
        assert_eq!(propose(server, 1, &[2]), Err(BadView::NoCopy));
        assert_eq!([propose(server, 1, &[1]), propose(server, 1, &[1])], [Ok(()); 2]);
        assert_eq!(
            server.apply(&Command::TestAndSet(View::new(1, [0]))).unwrap_err().to_string(),
            "the view is denied, and view 1 with members [1] stays: the next view must have the number 2"
        );
        assert_eq!(Arbitration::new(1, View::new(0, [1])), Err(BadView::Members));
    }

    #[test]
    fn a_readmitted_member_must_join_again_before_it_leads() {
        let server = &mut server();
        for (number, members) in (1..).zip([&[0, 2][..], &[0], &[0, 2], &[0, 2, 1]]) {
            assert_eq!(propose(server, number, members), Ok(()));
        }
        server.apply(&Command::Joined(2.into(), 1)).unwrap();
        assert_eq!(propose(server, 5, &[2]), Err(BadView::NoCopy));
        server.apply(&Command::Joined(2.into(), 3)).unwrap();
        assert_eq!(propose(server, 5, &[2]), Ok(()));
        assert!(server.joining.is_empty());
    }

    #[test]
    fn a_snapshot_keeps_the_view_and_the_joining_members() {
        let (mut original, mut restored) = (server(), server());
        propose(&mut original, 1, &[1, 2]).unwrap();
        restored.restore(original.snapshot().iter());
        assert_eq!(restored, original);
    }
}
