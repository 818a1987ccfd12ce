//! The safety properties of consensus, on long histories.

use std::collections::HashSet;
use std::fmt::Debug;
use std::hash::Hash;
use synod::consensus::{Decide, Propose};
use synod::runtime::replay::Observed;
use synod_testkit::replay::{self, Entry, OracleError, require};

/// Checks validity, agreement and integrity. A node may repeat its decision after a restart.
#[derive(Clone, Copy, Debug)]
pub struct Oracle;

impl<V: Eq + Hash + Debug> replay::Oracle<Propose<V>, Decide<V>> for Oracle {
    fn check(&self, history: &[Entry<Propose<V>, Decide<V>>]) -> Result<(), OracleError> {
        let (mut proposed, mut chosen, mut decided) = (HashSet::new(), None, HashSet::new());
        for entry in history {
            match &entry.event {
                Observed::Request(Propose(value)) => _ = proposed.insert(value),
                Observed::Indication(Decide(value)) => {
                    require(proposed.contains(value), "validity", entry)?;
                    require(*chosen.get_or_insert(value) == value, "agreement", entry)?;
                    require(decided.insert(entry.node), "integrity", entry)?;
                }
                _ => _ = decided.remove(&entry.node),
            }
        }
        Ok(())
    }
}
