//! The digest of each session's last command, which distinguishes a retry from another command.

use crate::consensus::replicated_log::SESSIONS;
use crate::runtime::env::invariant;
use crate::runtime::replica::values::encoding::{Blob, unordered_digest};
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::values::upgrade::Upgrades;
use imbl::OrdMap;
use serde::{Deserialize, Serialize};

/// Replicated, and cheap to clone.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct LastCommands(OrdMap<u64, Digest>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Digest {
    index: u64,
    tag: Tag,
    ordered: u32,
    unordered: u64,
}

impl LastCommands {
    pub fn record(&mut self, index: u64, Tagged { bytes, tag, session }: &Tagged) {
        let (ordered, unordered) = (crc32fast::hash(bytes.bytes()), unordered_digest(bytes.bytes()));
        invariant!(
            self.0.get(session).is_none_or(|last| last.index < index),
            "command {index} must be the latest of session {session}"
        );
        self.0.insert(*session, Digest { index, tag: *tag, ordered, unordered });
        // The engine also counts a retry as a use of its session, so more sessions are kept than it has.
        if self.0.len() as u64 > 4 * SESSIONS {
            let mut by_age = Vec::from_iter(self.0.iter().map(|(session, digest)| (digest.index, *session)));
            by_age.sort_unstable();
            by_age.iter().take(SESSIONS as usize).for_each(|(_, session)| _ = self.0.remove(session));
        }
    }

    /// Returns whether the session's command at `index` is known to be another than this one.
    pub fn differs(&self, index: u64, command: &Tagged, ignores_order: bool, upgrades: &Upgrades) -> bool {
        let Some(last) = self.0.get(&command.session).filter(|last| last.index == index) else { return false };
        let convert = || {
            let current = upgrades.command(command.tag, &command.bytes).ok()?;
            upgrades.downgrade(last.tag, current.into_owned()).ok()?
        };
        let same_version = if last.tag == command.tag { Some(command.bytes.clone()) } else { convert() };
        same_version.as_ref().map(Blob::bytes).is_none_or(|bytes| {
            unordered_digest(bytes) != last.unordered || !ignores_order && crc32fast::hash(bytes) != last.ordered
        })
    }

    pub fn encode(&self) -> Option<Blob> {
        (!self.0.is_empty()).then(|| postcard::to_stdvec(self).expect("it is plain data")[..].into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Snapshots hold this digest. The value is the first of SplitMix64 from the seed 0.
    #[test]
    fn the_unordered_digest_is_stable() {
        assert_eq!(unordered_digest(&[0]), 0xe220_a839_7b1d_cdaf);
    }

    #[test]
    fn only_the_oldest_sessions_are_dropped() {
        let command = |session, byte: u8| Tagged { bytes: [byte][..].into(), tag: Tag::PLAIN, session };
        let (mut last, count) = (LastCommands::default(), 4 * SESSIONS + 1);
        (1..=count).for_each(|session| last.record(session, &command(session, 1)));
        let is_known = |&session: &u64| last.differs(session, &command(session, 2), false, &Upgrades::default());
        assert!((1..=count).filter(is_known).eq(SESSIONS + 1..=count));
    }
}
