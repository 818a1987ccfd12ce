//! The faults and the operator's actions of a run. They are drawn in advance, so that a failure can be shrunk.

use crate::random::Random;
use std::time::Duration;

const STEPS: usize = 32;

#[derive(Clone, Copy, Debug)]
pub(super) enum Action {
    Restart,
    Kill,
    PowerLoss,
    PowerLossEverywhere,
    CrashAtWrite,
    FullDisk,
    SlowDisk,
    SlowLink,
    Pause,
    Isolate,
    CutOneWay,
    ResetConnections,
    LateName,
    Grow,
    Shrink,
    Replace,
    Wipe,
    OldCopy,
    WrongOptions,
    ForeignCluster,
    Maintain,
    Rebuild,
    /// Restarts a member with the next release.
    Deploy,
    /// Does that on all members, and soon rolls back some.
    DeployEverywhere,
    RollBack,
}

/// Each action with its weight.
const ACTIONS: [(Action, usize); 22] = [
    (Action::Restart, 3),
    (Action::Kill, 3),
    (Action::PowerLoss, 3),
    (Action::PowerLossEverywhere, 2),
    (Action::CrashAtWrite, 8),
    (Action::FullDisk, 3),
    (Action::SlowDisk, 3),
    (Action::SlowLink, 2),
    (Action::Pause, 2),
    (Action::Isolate, 4),
    (Action::CutOneWay, 3),
    (Action::ResetConnections, 2),
    (Action::LateName, 3),
    (Action::Grow, 4),
    (Action::Shrink, 4),
    (Action::Replace, 2),
    (Action::Wipe, 2),
    (Action::OldCopy, 2),
    (Action::WrongOptions, 2),
    (Action::ForeignCluster, 2),
    (Action::Maintain, 6),
    (Action::Rebuild, 1),
];

#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    /// The time since the start of the run.
    pub time: Duration,
    pub action: Action,
    /// Chooses the member, the duration and other details.
    pub seed: u64,
}

/// Each run has a random subset of the actions, because some actions mask the effects of others.
pub(super) fn generate(seed: u64, deploys: bool) -> Vec<Step> {
    let (mut random, mut time, mut actions) = (Random::new(!seed), Duration::ZERO, vec![Action::Kill]);
    let odds = 2 + random.below(3);
    for (action, weight) in ACTIONS.into_iter().filter(|_| random.below(odds) == 0) {
        actions.extend(std::iter::repeat_n(action, weight));
    }
    let step = |_| {
        let longest = [50, 3000, 10_000][random.below(3)];
        time += Duration::from_millis(random.below(longest) as u64);
        Step { time, action: actions[random.below(actions.len())], seed: random.next_number() }
    };
    let mut plan: Vec<_> = (0..STEPS).map(step).collect();
    for _ in 0..if deploys { STEPS / 3 } else { 0 } {
        let action = match random.below(8) {
            0 => Action::DeployEverywhere,
            1..4 => Action::RollBack,
            _ => Action::Deploy,
        };
        plan.push(Step { time: plan[random.below(STEPS)].time, action, seed: random.next_number() });
    }
    plan.sort_by_key(|step| step.time);
    plan
}
