//! How a replica learns the cluster's origin, if its newer or older program encodes the initial state differently.

use super::program::{AWAITS_STATE, ORIGIN, Program};
use crate::runtime::host::Members;
use std::collections::BTreeMap;

/// What a replica says about the origin.
#[derive(Clone, Copy, Debug)]
struct Witness {
    /// The origin in its record.
    origin: u32,
    /// The origin that its program would give a new cluster.
    initial: u32,
    version: u32,
    /// Until it has a state of the cluster, its origin may be that of any program that it has run.
    awaits_state: bool,
}

impl Witness {
    fn new(origin: u32, program: &Program, awaits_state: Option<bool>) -> Self {
        Witness {
            origin,
            initial: program.initial,
            version: program.version(),
            awaits_state: awaits_state == Some(true),
        }
    }

    /// A replica may take the origin of a peer that has a state in two cases. Either the peer runs the same program,
    /// and so vouches that the initial state is the same. Or the replica runs another version, and will not use its own
    /// initial state at all.
    fn believes(&self, peer: &Witness) -> bool {
        !peer.awaits_state && (peer.initial == self.initial || self.awaits_state && peer.version != self.version)
    }

    fn adopts(&self, peers: &[Witness]) -> Option<u32> {
        let mut offered = peers.iter().filter(|peer| self.believes(peer)).map(|peer| peer.origin);
        if self.origin == self.initial {
            return offered.find(|origin| *origin != self.origin);
        }
        // The origin is a peer's, or that of an earlier program. Only the latter may be wrong.
        let is_confirmed = !self.awaits_state || offered.clone().any(|origin| origin == self.origin);
        offered.next().filter(|_| !is_confirmed)
    }
}

/// Returns the origin that the replica must take in place of its own, if there is one.
pub(crate) fn adopted_origin(members: &Members, own: &Program, peers: &BTreeMap<usize, Program>) -> Option<u32> {
    let own = Witness::new(members.get(ORIGIN)?, own, members.get(AWAITS_STATE));
    let witness = |(&id, program)| {
        let origin = members.of_peer(id, ORIGIN)?;
        Some(Witness::new(origin, program, members.of_peer(id, AWAITS_STATE)))
    };
    own.adopts(&Vec::from_iter(peers.iter().filter_map(witness)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The program of version `n` has the initial state `n`.
    fn member(origin: u32, version: u32) -> Witness {
        Witness { origin, initial: version, version, awaits_state: false }
    }

    fn joiner(origin: u32, version: u32) -> Witness {
        Witness { awaits_state: true, ..member(origin, version) }
    }

    #[test]
    fn a_member_never_takes_the_origin_of_a_joiner() {
        for (own, origin, version) in [(0, 1, 0), (1, 0, 1), (1, 0, 0)] {
            assert_eq!(member(own, own).adopts(&[joiner(origin, version)]), None);
        }
    }

    #[test]
    fn a_joiner_takes_the_origin_of_the_members_whatever_it_has_run() {
        for case in 0..16 {
            let [cluster, deployed, first, current] = [0, 1, 2, 3].map(|bit| case >> bit & 1);
            let peers = [joiner(1 - cluster, current), member(cluster, deployed)];
            assert_eq!(joiner(first, current).adopts(&peers).unwrap_or(first), cluster, "case {case}");
            assert_eq!(joiner(cluster, current).adopts(&peers), None, "case {case}");
        }
    }

    #[test]
    fn a_founder_takes_an_origin_once_and_only_from_its_own_program() {
        assert_eq!(member(1, 1).adopts(&[member(0, 0)]), None);
        assert_eq!(member(1, 1).adopts(&[member(1, 1), member(0, 1)]), Some(0));
        assert_eq!(member(0, 1).adopts(&[member(1, 1)]), None);
    }

    #[test]
    fn a_joiner_does_not_alternate_between_founders_that_disagree() {
        let peers = [member(1, 1), member(0, 1)];
        assert_eq!(joiner(1, 1).adopts(&peers), Some(0));
        assert_eq!(joiner(0, 1).adopts(&peers), None);
    }
}
