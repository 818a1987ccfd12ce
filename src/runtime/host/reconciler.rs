//! The steps by which a leader changes the log's configuration until it matches the desired membership.

use crate::consensus::replicated_log::Configuration;
use crate::consensus::replicated_log::configuration::has_majority;
use crate::quorum::ProcessSet;
use crate::runtime::env::invariant;
use stateright::actor::Id;

/// A leader's work on one version of the desired membership. It must be dropped when the leadership ends.
#[derive(Debug)]
pub struct Reconciler {
    leader: Id,
    version: u64,
    voters: ProcessSet,
    members: ProcessSet,
    /// The commit index when the work began. A connection does not show that a follower works; reaching this does.
    commit: u64,
    requested: Option<Configuration>,
}

impl Reconciler {
    /// Begins the work. `leader` must have committed an entry of its term, and applied this `version`.
    pub fn new(leader: Id, commit: u64, version: u64, voters: ProcessSet, members: ProcessSet) -> Self {
        Reconciler { leader, version, voters, members, commit, requested: None }
    }

    /// Returns the version of the desired membership.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// Returns the configuration to request now, if there is one. `current` must be committed, and `matched` has the
    /// match index of each follower.
    pub fn next_request(
        &mut self,
        current: Configuration,
        matched: &[(Id, u64)],
        reachable: impl FnOnce() -> ProcessSet,
    ) -> Option<Configuration> {
        if current.is_joint() || (current.voters(), current.members()) == (self.voters, self.members) {
            return None;
        }
        let caught_up = matched.iter().filter(|(_, index)| *index >= self.commit).map(|(id, _)| *id);
        let ready = ProcessSet::from_iter(caught_up.chain([self.leader])).intersection(reachable());
        let next = next_configuration(current, self.voters, self.members, ready)?;
        let promoted = next.voters().difference(current.voters());
        let demoted = current.voters().difference(next.voters());
        invariant!(
            promoted.difference(self.voters.intersection(ready)).is_empty()
                && demoted.intersection(self.voters).is_empty(),
            "{next:?} must lead from {current:?} towards the voters {:?}, and promote only {ready:?}",
            self.voters
        );
        invariant!(
            next.voters() == current.voters() || next.is_quorum(ready),
            "the voters must not change to {next:?} while only {ready:?} are ready"
        );
        (self.requested.replace(next) != Some(next)).then_some(next)
    }

    /// Notes that the last request has ended, so that it is repeated if it had no effect.
    pub fn on_response(&mut self) {
        self.requested = None;
    }
}

/// Returns the next configuration on the way from `current` to these `voters` and `members`, or `None` if no step is
/// possible now. `ready` holds the leader, and the followers that are running and have caught up.
///
/// A future voter is a learner until it is ready, so one that never starts holds up nothing. The voters change only if
/// a majority of the new ones is ready, because a change that has begun cannot be undone without that majority.
pub fn next_configuration(
    current: Configuration,
    voters: ProcessSet,
    members: ProcessSet,
    ready: ProcessSet,
) -> Option<Configuration> {
    let (before, promoted) = (current.voters(), voters.intersection(ready));
    let staying = before.intersection(voters);
    // Removals come first, since the leader may still wait for a promoted learner to get the latest entries.
    [staying, staying.union(promoted), before.union(promoted), before]
        .into_iter()
        .filter(|after| *after == before || has_majority(*after, ready))
        .filter_map(|after| Configuration::with_learners(after, members.difference(after)).ok())
        .find(|next| *next != current)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn configuration(voters: u64, learners: u64) -> Configuration {
        Configuration::with_learners(ProcessSet::from_bits(voters), ProcessSet::from_bits(learners)).unwrap()
    }

    /// Node 0 leads, and has committed ten entries.
    fn reconciler(voters: u64) -> Reconciler {
        Reconciler::new(0.into(), 10, 1, ProcessSet::from_bits(voters), ProcessSet::from_bits(voters))
    }

    fn all() -> ProcessSet {
        ProcessSet::all(3)
    }

    #[test]
    fn a_future_voter_is_a_learner_until_it_is_ready() {
        let (mut reconciler, learning) = (reconciler(0b10), configuration(0b01, 0b10));
        assert_eq!(reconciler.next_request(configuration(0b01, 0), &[], all), Some(learning));
        assert_eq!(reconciler.next_request(learning, &[(1.into(), 9)], all), None);
        assert_eq!(reconciler.next_request(learning, &[(1.into(), 10)], || ProcessSet::all(1)), None);
        assert_eq!(reconciler.next_request(learning, &[(1.into(), 10)], all), Some(configuration(0b10, 0)));
    }

    #[test]
    fn a_removal_does_not_rely_on_a_follower_that_is_connected_but_stuck() {
        let mut reconciler = reconciler(0b101);
        let mut next =
            |index| reconciler.next_request(configuration(0b111, 0), &[(1.into(), 12), (2.into(), index)], all);
        assert_eq!([next(9), next(10)], [None, Some(configuration(0b101, 0))]);
    }

    #[test]
    fn a_request_is_repeated_only_after_its_response() {
        let (mut reconciler, alone) = (reconciler(0b11), configuration(0b01, 0));
        let request = reconciler.next_request(alone, &[], all).unwrap();
        assert_eq!(reconciler.next_request(alone, &[], all), None);
        reconciler.on_response();
        assert_eq!(reconciler.next_request(alone, &[], all), Some(request));
    }

    #[test]
    fn a_removal_waits_for_a_majority_of_the_remaining_voters() {
        let next = |current, wanted, ready| {
            let [wanted, ready] = [wanted, ready].map(ProcessSet::from_bits);
            next_configuration(current, wanted, wanted, ready)
        };
        // Replica 1 is to go while replica 2 is down.
        let three = configuration(0b111, 0);
        assert_eq!(next(three, 0b101, 0b011), None);
        assert_eq!(next(three, 0b101, 0b111), Some(configuration(0b101, 0)));
        assert_eq!(next(three, 0b001, 0b011), Some(configuration(0b001, 0)));
        assert_eq!(next(three, 0b1101, 0b0011), Some(configuration(0b0111, 0b1000)));
        assert_eq!(next(configuration(0b0111, 0b1000), 0b1101, 0b1011), Some(configuration(0b1101, 0)));
    }
}
