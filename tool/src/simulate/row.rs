//! JSON output: one line per simulated system. Also combines the lines of several shards.

use crate::shard::{Origin, Shared};
use serde::{Deserialize, Serialize};
use synod_testkit::{Fallen, Simulated};

/// What was seen of a system.
#[derive(Debug, Serialize, Deserialize)]
pub struct Row {
    system: String,
    seed: u64,
    runs: u64,
    events: u64,
    rests: u64,
    reached: Vec<String>,
    unchecked: Vec<String>,
    violated: Option<Violation>,
    as_expected: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    shard: Option<Origin>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Violation {
    property: String,
    seed: u64,
    steps: Option<usize>,
}

impl Row {
    /// The line of a system.
    pub fn new(system: &str, seed: u64, simulated: &Simulated, as_expected: bool, shard: Option<Origin>) -> Self {
        let Simulated { runs, events, rests, reached, unchecked, fallen } = simulated;
        let violated = fallen.as_ref().map(|Fallen { property, seed, shrunk }| Violation {
            property: property.to_string(),
            seed: *seed,
            steps: shrunk.trace.as_ref().map(|trace| trace.steps.len()),
        });
        Row {
            system: system.to_string(),
            seed,
            runs: *runs,
            events: *events,
            rests: *rests,
            reached: reached.iter().map(ToString::to_string).collect(),
            unchecked: unchecked.iter().map(ToString::to_string).collect(),
            violated,
            as_expected,
            shard,
        }
    }
}

impl Shared for Row {
    fn name(&self) -> &str {
        &self.system
    }

    fn is_violated(&self) -> bool {
        self.violated.is_some()
    }

    fn join(shares: Vec<Self>, _: Vec<Self>) -> Result<Self, &'static str> {
        let mut shares = shares.into_iter();
        let first = shares.next().expect("there is a share");
        Ok(shares.fold(Row { shard: None, ..first }, |mut all, share| {
            all.runs += share.runs;
            all.events += share.events;
            all.rests += share.rests;
            all.unchecked.retain(|property| share.unchecked.contains(property));
            for property in share.reached {
                if !all.reached.contains(&property) {
                    all.reached.push(property);
                }
            }
            if share.violated.is_some() {
                (all.violated, all.as_expected) = (share.violated, share.as_expected);
            }
            all
        }))
    }
}
