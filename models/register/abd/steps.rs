//! The step assertions of the soak systems: ABD sends and saves only what it must.

use super::Value;
use std::cmp::Ordering;
use synod::quorum::{Majority, ProcessSet};
use synod::register::Request;
use synod::register::abd::{Message, Operation, Phase, Stubborn, Version};
use synod::system::LocalStep;

pub fn check(step: &LocalStep<'_, Stubborn<Value, Majority>>, processes: usize) {
    let Some(before) = step.before() else { return };
    let receivers = ProcessSet::from_iter(step.sent().map(|(to, _)| to));
    let all_but = |mut known: ProcessSet| {
        known.insert(step.process());
        ProcessSet::all(processes).difference(known)
    };
    match (step.message(), before.operation.as_ref().map(|operation| &operation.phase)) {
        (Some((_, Message::Store { version })), _) => {
            let is_newer = Some(version.timestamp) > before.replica.timestamp();
            assert_eq!(step.saved().is_some(), is_newer, "exactly a newer version must be saved");
        }
        (Some((from, Message::Answer { query, version })), Some(Phase::Asking { answers }))
            if *query == before.query() =>
        {
            let timestamp = |version: &Option<Version<Value>>| version.as_ref().map(|version| version.timestamp);
            let holders = match timestamp(version).cmp(&timestamp(&answers.latest)) {
                Ordering::Less => answers.holders,
                Ordering::Equal => answers.holders.union([from].into_iter().collect()),
                Ordering::Greater => [from].into_iter().collect(),
            };
            match &step.after().operation {
                Some(Operation { phase: Phase::Asking { answers }, .. }) => {
                    assert_eq!(answers.holders, holders, "each holder of the latest version must be recorded");
                }
                Some(Operation { request: Request::Read { .. }, .. }) => {
                    assert_eq!(receivers, all_but(holders), "a write-back must skip exactly the known holders");
                }
                _ => {}
            }
        }
        (None, Some(phase)) if step.timeout().is_some() => {
            let responders = match phase {
                Phase::Asking { answers } => answers.from,
                Phase::Storing { holders, .. } => *holders,
            };
            assert_eq!(receivers, all_but(responders), "a retransmission must skip exactly the responders");
        }
        _ => {}
    }
}
