//! Repairs an address change that has cost the cluster its majority, so that no further change can commit.
//!
//! While a node reaches no majority, it tries each unreachable peer alternately at its replicated address and at the
//! one in the configuration. That is safe, because the handshake verifies who answers.

use crate::quorum::ProcessSet;
use crate::runtime::env::Tunable;
use stateright::actor::Id;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which each address is tried.
const INTERVAL: Tunable<Duration> =
    Tunable::new("fallback interval", Duration::from_secs(3), Duration::from_secs(2)..=Duration::from_secs(6));

pub(super) struct Fallback {
    /// The peers that are currently dialed at their configured address.
    peers: ProcessSet,
    /// The replicated addresses for which `peers` was chosen.
    replicated: Vec<String>,
    next_switch: Instant,
}

impl Fallback {
    pub fn new(now: Instant) -> Self {
        Fallback { peers: ProcessSet::default(), replicated: Vec::new(), next_switch: now + INTERVAL.get() }
    }

    /// Returns the addresses to dial now.
    pub fn addresses(
        &mut self,
        mut addresses: Vec<String>,
        configured: &[String],
        reachable: ProcessSet,
        has_majority: bool,
        now: Instant,
    ) -> Vec<String> {
        let is_due = now >= self.next_switch;
        if is_due || has_majority {
            self.next_switch = now + INTERVAL.get();
        }
        let before = std::mem::replace(&mut self.replicated, addresses.clone());
        for (id, (address, configured)) in addresses.iter_mut().zip(configured).enumerate() {
            let peer = Id::from(id);
            let has_alternative = !address.is_empty() && !configured.is_empty() && address != configured;
            let is_active = self.peers.contains(peer);
            let uses_configured = match reachable.contains(peer) {
                true => is_active,
                false => !has_majority && is_active != is_due,
            };
            self.peers.remove(peer);
            if has_alternative && uses_configured && before.get(id) == Some(address) {
                if !is_active {
                    tracing::warn!(
                        "no majority: trying node {id} at {configured} from the configuration, not {address}"
                    );
                }
                self.peers.insert(peer);
                address.clone_from(configured);
            }
        }
        addresses
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_configured_address_is_tried_without_a_majority_and_kept_while_it_works() {
        let start = Instant::now();
        let mut fallback = Fallback::new(start);
        let mut dialed = |seconds, replicated: &str, is_reachable: bool, has_majority| {
            let reachable = is_reachable.then_some(Id::from(0)).into_iter().collect();
            let now = start + Duration::from_secs(seconds);
            fallback.addresses(vec![replicated.into()], &["old".into()], reachable, has_majority, now).remove(0)
        };
        assert_eq!([0, 3, 6].map(|seconds| dialed(seconds, "new", false, true)), ["new"; 3]);
        assert_eq!([7, 9, 10, 12, 15].map(|at| dialed(at, "new", false, false)), ["new", "old", "old", "new", "old"]);
        assert_eq!([16, 30].map(|seconds| dialed(seconds, "new", true, true)), ["old"; 2]);
        assert_eq!(dialed(31, "newer", true, true), "newer");
        assert_eq!([40, 50].map(|seconds| dialed(seconds, "", false, false)), [""; 2], "a removed node stays removed");
    }
}
