//! The history of responses to requests other than plain commands, such as sessions and membership changes.

use super::Server;
use super::asked::{Asked, Asking, answered_once};
use std::collections::BTreeMap;
use synod::consensus::raft::Indication;
use synod::rename::Rename;
use synod::system::{Observation, System};

/// The responses that applications have received.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Outcomes {
    /// The response to each request, by request number.
    pub told: BTreeMap<u64, Indication<usize>>,
    /// The pending requests.
    asked: Asked,
}

impl Asking for Outcomes {
    fn asked(&self) -> &Asked {
        &self.asked
    }
}

impl Outcomes {
    /// Returns `true` if any response satisfies `is_it`.
    pub fn any(&self, is_it: impl Fn(&Indication<usize>) -> bool) -> bool {
        self.told.values().any(is_it)
    }
}

/// Builds a system from `servers` that records the responses selected by `are_read`.
pub fn keeping(servers: Vec<Server>, are_read: fn(&Indication<usize>) -> bool) -> System<Server, Outcomes> {
    answered_once(System::new(servers).observing(Outcomes::default(), move |outcomes: &mut Outcomes, seen| {
        outcomes.asked.observe(seen);
        if let Observation::Indication { indication, .. } = seen
            && are_read(indication)
        {
            outcomes.told.insert(indication.number(), indication.clone());
        }
    }))
}
