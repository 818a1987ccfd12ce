//! The digest of each session's last command, which distinguishes a retry from another command.

use crate::runtime::env::invariant;
use crate::runtime::replica::values::encoding::{Blob, unordered_digest};
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::values::upgrade::Upgrades;
use imbl::OrdMap;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The number of client sessions that a cluster keeps.
pub(crate) const SESSIONS: u64 = 250_000;

/// The number of digests beyond [`SESSIONS`] at which the oldest are dropped, all at once.
const SURPLUS: u64 = SESSIONS / 8;

/// The number of digests in a chunk of a snapshot. Earlier releases keep this many, and read only the first chunk.
const CHUNK: usize = 4096;

/// Replicated, and cheap to clone.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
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
        // The engine evicts the sessions with the oldest commands too, so each of its sessions keeps its digest.
        if self.0.len() as u64 > SESSIONS + SURPLUS {
            let oldest = Vec::from_iter(self.newest_first()[SESSIONS as usize..].iter().map(|(session, _)| **session));
            for session in oldest {
                self.0.remove(&session);
            }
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

    pub fn encode(&self) -> Vec<Blob> {
        let encode = |digests: &[(&u64, &Digest)]| {
            let map = BTreeMap::from_iter(digests.iter().copied());
            Blob::from(&postcard::to_vec(&map).expect("it is plain data")[..])
        };
        self.newest_first().chunks(CHUNK).map(encode).collect()
    }

    pub fn decode(chunks: &[Blob]) -> Self {
        let decode = |chunk: &Blob| postcard::from_bytes::<BTreeMap<u64, Digest>>(chunk.bytes()).unwrap_or_default();
        LastCommands(chunks.iter().flat_map(decode).collect())
    }

    fn newest_first(&self) -> Vec<(&u64, &Digest)> {
        let mut digests = Vec::from_iter(self.0.iter());
        digests.sort_unstable_by_key(|(_, digest)| Reverse(digest.index));
        digests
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
        let (mut last, count) = (LastCommands::default(), SESSIONS + SURPLUS + 1);
        (1..=count).for_each(|session| last.record(session, &command(session, 1)));
        let is_known = |&session: &u64| last.differs(session, &command(session, 2), false, &Upgrades::default());
        assert!((1..=count).filter(is_known).eq(SURPLUS + 2..=count));
        let chunks = last.encode();
        assert!(LastCommands::decode(&chunks) == last);
        assert_eq!(LastCommands::decode(&chunks[..1]).0.get_min().unwrap().0, count + 1 - CHUNK as u64);
    }
}
