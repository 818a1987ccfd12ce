//! `--shard K/N`: runs one of N equal shards of a command's work, and labels the results with the shard.

use crate::exit::Exit;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::ops::Range;
use synod_testkit::share::Share;

/// The requested share.
#[derive(Clone, Copy, Debug, Default, clap::Args)]
#[command(next_help_heading = "Sharding")]
pub struct Sharding {
    /// Run only shard K of N; the join command merges the results
    #[arg(long, value_name = "K/N", allow_hyphen_values = true)]
    pub shard: Option<Share>,
}

impl Sharding {
    /// Returns whether the share includes the `place`-th item of a list, counted from 0.
    pub fn has(self, place: usize) -> bool {
        self.shard.is_none_or(|share| share.has(place))
    }

    /// Returns the range that belongs to the share, of `count` successive items such as runs with successive seeds.
    pub fn part(self, count: u64) -> Range<u64> {
        self.shard.map_or(0..count, |share| share.part(count))
    }

    /// Returns the mark of a result, if there are shares. `command` is the part of the command line that all shares
    /// have in common, and `more` says whether other results follow.
    pub fn origin(self, command: String, exit: Exit, more: bool) -> Option<Origin> {
        let version = env!("CARGO_PKG_VERSION").to_string();
        self.shard.map(|share| Origin { share, command, version, exit: exit.code(), more })
    }
}

/// The share that a result belongs to, and the whole.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The share.
    #[serde(serialize_with = "write", deserialize_with = "read")]
    pub share: Share,
    /// The command and its options, as far as they are the same for all shares.
    pub command: String,
    /// The version of the program.
    pub version: String,
    /// The exit code that this result alone would give.
    pub exit: u8,
    /// Whether other results of the share follow. Without its last result a share is incomplete.
    pub more: bool,
}

/// A result that exists in each share, for the same system or mutant.
pub trait Shared: Serialize + DeserializeOwned {
    /// Returns the name of the system or mutant.
    fn name(&self) -> &str;
    /// Returns whether a violation was found. One machine would have stopped there.
    fn is_violated(&self) -> bool;
    /// Combines the results of the shares up to the one that ended the whole, and those of the shares after it.
    ///
    /// # Errors
    ///
    /// When the results do not belong together, with the reason.
    fn join(shares: Vec<Self>, later: Vec<Self>) -> Result<Self, &'static str>;
}

fn write<S: Serializer>(share: &Share, to: S) -> Result<S::Ok, S::Error> {
    to.collect_str(share)
}

fn read<'de, D: Deserializer<'de>>(from: D) -> Result<Share, D::Error> {
    String::deserialize(from)?.parse().map_err(de::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Debug, Parser)]
    struct Args {
        #[command(flatten)]
        sharding: Sharding,
    }

    fn parsed(text: &str) -> Result<Sharding, String> {
        let args = Args::try_parse_from(["synod", "--shard", text]);
        args.map(|args| args.sharding).map_err(|error| error.to_string())
    }

    #[test]
    fn a_shard_selects_its_part_and_no_shard_selects_everything() {
        let second = parsed("2/4").expect("a share");
        assert_eq!([0, 1, 2, 3, 4, 5].map(|place| second.has(place)), [false, true, false, false, false, true]);
        assert_eq!((second.part(8), Sharding::default().part(8)), (2..4, 0..8));
        assert!((0..9).all(|place| Sharding::default().has(place)));
    }

    #[test]
    fn an_invalid_shard_is_refused_with_the_reason() {
        for (text, why) in [
            ("0/4", "the shard number must be between 1 and 4"),
            ("5/4", "the shard number must be between 1 and 4"),
            ("3/0", "the total number of shards must be at least 1"),
            ("3", "expected NUMBER/TOTAL, such as 2/4 for the second of four shards"),
            ("a/b", "expected NUMBER/TOTAL, such as 2/4 for the second of four shards"),
            ("-1/4", "expected NUMBER/TOTAL, such as 2/4 for the second of four shards"),
        ] {
            let refusal = parsed(text).expect_err(text);
            let line = format!("error: invalid value '{text}' for '--shard <K/N>': {why}\n");
            assert!(refusal.starts_with(&line), "{refusal}");
        }
    }

    #[test]
    fn a_result_names_its_shard() {
        let command = "simulate --runs 8".to_string();
        let second = parsed("2/4").expect("a share");
        let origin = second.origin(command.clone(), Exit::NotSo, false).expect("there are shares");
        let written = serde_json::to_string(&origin).expect("plain data");
        assert!(written.starts_with(r#"{"share":"2/4","command":"simulate --runs 8","version":""#), "{written}");
        assert_eq!(serde_json::from_str::<Origin>(&written).expect("what was written"), origin);
        assert!(serde_json::from_str::<Origin>(&written.replace("2/4", "5/4")).is_err());
        assert_eq!(Sharding::default().origin(command, Exit::Fine, false), None);
    }
}
