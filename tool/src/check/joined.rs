//! Combines the results of random walks or swarms on several machines.
//!
//! Walks and steps are summed. States are not, because several machines may have visited the same ones: the largest
//! count of any machine is a lower bound. A shorter run may exist through states that other machines visited, so depths
//! and lengths are upper bounds.

use super::json::{PropertyRow, Row, WalkedRow};
use crate::shard::Shared;
use synod::check::{Limit, Verdict};

const DIFFERENT: &str = "the shards describe different systems; run them all with the same build of the program";

impl Shared for Row {
    fn name(&self) -> &str {
        &self.name
    }

    fn is_violated(&self) -> bool {
        self.verdict == Verdict::Violated.name()
    }

    fn join(shares: Vec<Self>, later: Vec<Self>) -> Result<Self, &'static str> {
        let count = (shares.len() + later.len()) as u64;
        let mut shares = shares.into_iter();
        let mut all = shares.next().expect("there is a share");
        for share in shares {
            add(&mut all, share)?;
        }
        // A single machine would have counted the walks after a violation as requested, but made none of them.
        let wanted = later.iter().filter_map(|row| row.walked.as_ref()).map(|walked| walked.count).sum::<u64>();
        if let Some(walked) = &mut all.walked {
            walked.count += wanted;
        }
        Ok(Row { shard: None, shares: Some(count).filter(|count| *count > 1), ..all })
    }
}

fn add(all: &mut Row, share: Row) -> Result<(), &'static str> {
    let (Some(walked), Some(more)) = (&mut all.walked, share.walked) else { return Err(DIFFERENT) };
    if all.assumptions != share.assumptions || all.properties.len() != share.properties.len() {
        return Err(DIFFERENT);
    }
    add_walks(walked, &more);
    let states = (all.unique + share.unique).max(1) as f64;
    let bytes = all.bytes_per_state * all.unique as f64 + share.bytes_per_state * share.unique as f64;
    all.bytes_per_state = bytes / states;
    all.unique = all.unique.max(share.unique);
    // Each of them has generated the initial state.
    all.generated += share.generated.saturating_sub(1);
    all.depth = all.depth.max(share.depth);
    all.seconds += share.seconds;
    all.threads = all.threads.max(share.threads);
    all.verdict = worst(&all.verdict, &share.verdict);
    if ![Limit::Walks, Limit::Swarm].iter().any(|limit| share.limit.as_deref() == Some(limit.name())) {
        all.limit = share.limit;
    }
    for (property, more) in all.properties.iter_mut().zip(share.properties) {
        if property.name != more.name {
            return Err(DIFFERENT);
        }
        add_property(property, more);
    }
    Ok(())
}

fn add_walks(all: &mut WalkedRow, share: &WalkedRow) {
    all.count += share.count;
    all.begun += share.begun;
    all.ended += share.ended;
    all.longest = all.longest.max(share.longest);
    all.share = all.share.zip(share.share).map(|(one, other)| one.max(other));
}

fn add_property(all: &mut PropertyRow, share: PropertyRow) {
    all.verdict = worst(&all.verdict, &share.verdict);
    all.undecided = all.undecided.take().or(share.undecided);
    all.steps = all.steps.into_iter().chain(share.steps).min();
}

/// A violation in any shard counts, and so does a state that any shard has reached.
fn worst(one: &str, other: &str) -> String {
    let order = [Verdict::Violated, Verdict::Verified, Verdict::Incomplete].map(Verdict::name);
    order.into_iter().find(|verdict| [one, other].contains(verdict)).unwrap_or(one).to_string()
}
