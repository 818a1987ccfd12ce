//! Follows the programs of the members, which determine what this replica may write.

use crate::quorum::ProcessSet;
use crate::runtime::env::{Milestone, Redundancy, Tunable};
use crate::runtime::replica::shared::{Senders, Shared};
use crate::runtime::replica::versions::origin::adopted_origin;
use crate::runtime::replica::versions::probe::Peers;
use crate::runtime::replica::versions::program::{FOUNDING_VERSION, ORIGIN, PROGRAM, Program};
use stateright::actor::Id;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::Instant;

/// The longest time for which calls wait for an imminent activation, so that they get the new version's behavior.
const GRACE: Tunable<Duration> =
    Tunable::new("activation grace", Duration::from_secs(2), Duration::from_millis(500)..=Duration::from_secs(4));

/// A command is right under either version.
const WAIT_FOR_ACTIVATION: Redundancy = Redundancy("wait for an activation");

pub(super) struct Deployment {
    pub program: Program,
    pub is_withdrawing: bool,
    /// The version that an operator has confirmed last.
    pub confirmed: Option<u32>,
    /// The peers whose programs are known.
    introduced: ProcessSet,
    grace_end: Option<Instant>,
}

impl Deployment {
    pub fn new(program: Program, is_withdrawing: bool) -> Self {
        Deployment { program, is_withdrawing, confirmed: None, introduced: ProcessSet::new(), grace_end: None }
    }

    /// Returns whether calls must wait. It is called only while a leader is known.
    pub fn holds_calls(&mut self, shared: &Shared) -> bool {
        let mut is_early = || Instant::now() < *self.grace_end.get_or_insert(Instant::now() + GRACE.get());
        let is_imminent = shared.driver.is_deployed.load(Relaxed)
            || shared.machine.journal_version.load(Relaxed) < self.program.common_version;
        let lacks_state = shared.machine.is_replacing.load(Relaxed) || shared.machine.awaits_state.load(Relaxed);
        self.is_withdrawing || lacks_state || is_imminent && WAIT_FOR_ACTIVATION.is_on() && is_early()
    }

    /// Returns `None` if no member has another build.
    pub fn peers_to_probe(&self, shared: &Shared) -> Option<Peers> {
        (!self.program.other_builds.is_empty()).then(|| Peers {
            configuration: shared.log.view.borrow().configuration,
            other_builds: self.program.other_builds.iter().copied().map(Id::from).collect(),
            connected: shared.reachable().intersection(self.introduced),
        })
    }

    /// `seen` is a version that has taken effect in the log. Returns the cluster's origin if it has just become known.
    pub fn update(&mut self, shared: &Shared, senders: &Senders, seen: u32) -> Option<u32> {
        let (members, program) = (&shared.members, &mut self.program);
        let (peers, ids, version) = (members.of_peers(PROGRAM), members.ids(), program.version());
        let mut has_changed = program.compare_variants(&ids, &peers);
        has_changed |= program.compare_builds(&ids, &peers);
        self.introduced = ids.iter().copied().filter(|id| peers.contains_key(id)).map(Id::from).collect();
        let others = || ids.iter().filter(|id| **id != shared.id).map(|id| peers.get(id));
        let common = peers.values().map(|peer| peer.common_version).fold(seen, u32::max);
        if common.min(version) > program.common_version {
            program.common_version = common.min(version);
            program.format_in_effect = None;
            has_changed = true;
            senders.version.send_replace(program.common_version);
            Milestone::VersionLearned.reach();
        }
        has_changed |= program.learn_format_in_effect(peers.values());
        let is_active = program.common_version == version;
        let is_deployed = others().all(|peer| peer.is_some_and(|peer| peer.version() == version));
        // An older founder may leave, but the data of its version stays, and so does the need for a confirmation.
        if let Some(oldest) = peers.values().map(Program::version).min()
            && members.get(FOUNDING_VERSION).is_some_and(|founding: u32| oldest < founding)
        {
            members.set(FOUNDING_VERSION, oldest);
            members.notify();
        }
        let is_held = shared.settings.upgrades.is_held()
            && self.confirmed != Some(version)
            && members.get(FOUNDING_VERSION) != Some(version);
        shared.driver.is_deployed.store(is_deployed && !is_active && !is_held, Relaxed);
        // A leader shows that a majority accepts this program's types.
        has_changed |= program.previous.take_if(|_| is_active && shared.log.view.borrow().leader.is_some()).is_some();
        if has_changed {
            program.record(members);
            senders.restrictions.send_replace(program.restrictions(&shared.settings.upgrades));
        }
        adopted_origin(members, program, &peers).inspect(|origin| members.set(ORIGIN, origin))
    }
}
