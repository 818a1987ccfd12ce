//! The faults and the operator's actions of a run. They are drawn in advance, so that a failure can be shrunk.

use super::aimed::Protocol;
use crate::random::Random;
use std::time::Duration;

const STEPS: usize = 32;
const EXERCISES: usize = 6;

/// The number of steps that are made a second time.
const REPEATED: usize = 4;

#[derive(Clone)]
pub(super) struct Plan {
    /// The first part of a run, whose steps overlap.
    pub steps: Vec<Step<Action>>,
    /// The second part, whose steps run one at a time on a cluster that has recovered.
    pub exercises: Vec<Step<Exercise>>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Step<K> {
    /// The time since the start of the run. An exercise has none.
    pub time: Duration,
    pub kind: K,
    /// Chooses the member, the duration and other details.
    pub seed: u64,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Action {
    Restart,
    Kill,
    PowerLoss,
    PowerLossEverywhere,
    CrashAtWrite,
    CrashAtPacket,
    DiskError,
    Impair(Impairment),
    ResetConnections,
    SilenceConnections,
    /// Breaks the connections many times, often during their handshakes.
    FlappingLink,
    /// Fills the disk many times, for a moment.
    FlappingDisk,
    LateName,
    NewAddress,
    Burst,
    Grow,
    Shrink,
    Replace,
    Wipe,
    OldCopy,
    WrongVolume,
    Corrupt,
    WrongOptions,
    ForeignCluster,
    Maintain,
    /// Makes an unusual or a wrong change of the members.
    Reconfigure,
    Rebuild,
    /// Restarts a member with the next release.
    Deploy,
    /// Does that on all members, and soon rolls back some.
    DeployEverywhere,
    RollBack,
    /// Confirms the next version, whether or not all members run it.
    Confirm,
    BackUp,
    /// Calls `init` on a member of a cluster that exists.
    InitAgain,
    DateAhead,
    /// Sets faults at the steps of a protocol, and makes the cluster run it.
    AimAt(Protocol),
}

/// A fault of one machine that lasts until the operator ends it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Impairment {
    Down,
    Paused,
    Isolated,
    ReceivesNothing,
    SendsNothing,
    /// It receives nothing from one peer.
    CutFromPeer,
    SlowLink,
    FullDisk,
    /// The disk is full, and only writes within files succeed.
    FilesCannotGrow,
    SlowDisk,
    HungDisk,
    HungApplication,
}

/// A step with an oracle of its own, which no other fault disturbs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Exercise {
    /// The majority must serve while a minority is impaired.
    Outage,
    /// A member must be back soon, however long it was away.
    LongAbsence,
    /// The cluster must serve after each member is restarted in turn.
    RollingRestart,
    /// Every machine is replaced in turn, with its disk.
    ReplaceMachines,
    /// A new cluster must serve the data of a backup or a survivor.
    Restore,
    /// A second process must be refused the directory of a running one.
    StartTwice,
    /// A member must be refused on a copy of its volume that is a few seconds old.
    OldCopy,
    /// A member must catch up with changes of the members that it has missed.
    MissedChanges,
    /// Without a fault, no call may fail and nothing may start again.
    Calm,
    /// All members must start on volumes that are just large enough.
    FullVolumes,
    /// No cluster may arise if all members start without their volumes.
    EmptyVolumes,
    /// One of the service's own exercises.
    OfService,
}

/// Each action with its weight.
const ACTIONS: [(Action, usize); 43] = [
    (Action::Restart, 3),
    (Action::Kill, 3),
    (Action::PowerLoss, 3),
    (Action::PowerLossEverywhere, 3),
    (Action::CrashAtWrite, 8),
    (Action::CrashAtPacket, 3),
    (Action::DiskError, 8),
    (Action::Impair(Impairment::Down), 2),
    (Action::Impair(Impairment::Paused), 3),
    (Action::Impair(Impairment::Isolated), 5),
    (Action::Impair(Impairment::ReceivesNothing), 1),
    (Action::Impair(Impairment::SendsNothing), 1),
    (Action::Impair(Impairment::CutFromPeer), 3),
    (Action::Impair(Impairment::SlowLink), 2),
    (Action::Impair(Impairment::FullDisk), 4),
    (Action::Impair(Impairment::FilesCannotGrow), 2),
    (Action::Impair(Impairment::SlowDisk), 3),
    (Action::Impair(Impairment::HungDisk), 1),
    (Action::Impair(Impairment::HungApplication), 2),
    (Action::ResetConnections, 3),
    (Action::SilenceConnections, 2),
    (Action::FlappingLink, 3),
    (Action::FlappingDisk, 5),
    (Action::LateName, 2),
    (Action::NewAddress, 2),
    (Action::Burst, 4),
    (Action::Grow, 3),
    (Action::Shrink, 2),
    (Action::Replace, 2),
    (Action::Wipe, 2),
    (Action::OldCopy, 3),
    (Action::WrongVolume, 2),
    (Action::Corrupt, 3),
    (Action::WrongOptions, 5),
    (Action::ForeignCluster, 2),
    (Action::Maintain, 6),
    (Action::Reconfigure, 3),
    (Action::Rebuild, 1),
    (Action::InitAgain, 1),
    (Action::DateAhead, 3),
    (Action::AimAt(Protocol::Start), 2),
    (Action::AimAt(Protocol::Replacement), 4),
    (Action::AimAt(Protocol::Transfer), 2),
];

/// The further actions of a service with two releases.
const DEPLOYMENTS: [(Action, usize); 5] = [
    (Action::Deploy, 8),
    (Action::RollBack, 6),
    (Action::DeployEverywhere, 1),
    (Action::AimAt(Protocol::Upgrade), 1),
    (Action::Confirm, 2),
];

const WEIGHTED_EXERCISES: [(Exercise, usize); 12] = [
    (Exercise::Outage, 6),
    (Exercise::LongAbsence, 1),
    (Exercise::OldCopy, 1),
    (Exercise::MissedChanges, 2),
    (Exercise::RollingRestart, 1),
    (Exercise::ReplaceMachines, 2),
    (Exercise::Restore, 4),
    (Exercise::StartTwice, 1),
    (Exercise::Calm, 3),
    (Exercise::FullVolumes, 1),
    (Exercise::EmptyVolumes, 1),
    (Exercise::OfService, 11),
];

impl Plan {
    /// Each run has a random subset of the actions, because some actions mask the effects of others.
    pub fn generate(seed: u64, deploys: bool) -> Self {
        let mut random = Random::new(!seed);
        let odds = 2 + random.below(3);
        let mut actions = weighted(ACTIONS.into_iter().filter(|_| random.below(odds) == 0));
        actions.push(Action::Kill);
        let mut steps = Vec::new();
        let mut time = Duration::ZERO;
        for _ in 0..STEPS {
            let longest = [50, 3000, 10_000][random.below(3)];
            time += Duration::from_millis(random.below(longest) as u64);
            steps.push(Step::draw(time, &actions, &mut random));
        }
        if deploys {
            let deployments = weighted(DEPLOYMENTS);
            for _ in 0..STEPS / 3 {
                steps.push(Step::draw(steps[random.below(STEPS)].time, &deployments, &mut random));
            }
            // Otherwise most versions would take effect only after the faults.
            steps.push(Step::draw(time, &[Action::AimAt(Protocol::Upgrade)], &mut random));
        }
        // Random steps rarely wipe a founder that has met some of the others, but not all.
        if random.below(8) == 0 {
            let time = Duration::from_millis(random.below(8000) as u64);
            steps.push(Step::draw(Duration::ZERO, &[Action::Impair(Impairment::Down)], &mut random));
            steps.push(Step::draw(time, &[Action::Wipe], &mut random));
        }
        if random.below(4) == 0 {
            steps.push(Step::draw(Duration::ZERO, &[Action::AimAt(Protocol::Founding)], &mut random));
        }
        if random.below(3) == 0 {
            let time = steps[random.below(STEPS)].time;
            steps.push(Step::draw(time, &[Action::AimAt(Protocol::Replacement)], &mut random));
        }
        // Random steps rarely restore a backup while other faults go on.
        if random.below(6) == 0 {
            let time = steps[STEPS / 4 + random.below(STEPS / 2)].time;
            steps.push(Step::draw(time, &[Action::BackUp], &mut random));
            steps.push(Step::draw(time + Duration::from_secs(2), &[Action::Rebuild], &mut random));
        }
        // An operator who sees no result does the same again, while the first attempt may still run.
        for _ in 0..REPEATED {
            let step = steps[random.below(steps.len())];
            let longest = [1, 50, 5000][random.below(3)];
            steps.push(Step { time: step.time + Duration::from_millis(random.below(longest) as u64), ..step });
        }
        steps.sort_by_key(|step| step.time);
        let kinds = weighted(WEIGHTED_EXERCISES);
        let exercises = Vec::from_iter((0..EXERCISES).map(|_| Step::draw(Duration::ZERO, &kinds, &mut random)));
        Plan { steps, exercises }
    }

    pub fn len(&self) -> usize {
        self.steps.len() + self.exercises.len()
    }

    /// Returns the plan without `count` steps, where the exercises follow the other steps.
    pub fn without(&self, start: usize, count: usize) -> Self {
        let mut kept = (0..).map(|position| !(start..start + count).contains(&position));
        let mut plan = self.clone();
        plan.steps.retain(|_| kept.next() == Some(true));
        plan.exercises.retain(|_| kept.next() == Some(true));
        plan
    }
}

impl<K: Copy> Step<K> {
    fn draw(time: Duration, kinds: &[K], random: &mut Random) -> Self {
        Step { time, kind: kinds[random.below(kinds.len())], seed: random.next_number() }
    }
}

fn weighted<K: Clone>(weights: impl IntoIterator<Item = (K, usize)>) -> Vec<K> {
    weights.into_iter().flat_map(|(kind, weight)| std::iter::repeat_n(kind, weight)).collect()
}
