//! Decides which learners may become voters: those whose state machine is applying commands.
//!
//! A learner's log catches up even if its machine has stopped or cannot read the commands. As a voter it would count
//! towards a majority that it then fails to provide.

use super::Driver;
use crate::runtime::env::Tunable;
use crate::runtime::replica::log::actor::Note;
use crate::runtime::replica::log::engine::View;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::versions::program::{AWAITS_STATE, PROGRAM, Program};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a learner's report counts.
const VALIDITY: Tunable<Duration> =
    Tunable::new("progress validity", Duration::from_secs(1), Duration::from_millis(500)..=Duration::from_secs(2));

/// What a leader knows about the machines of its learners.
#[derive(Default)]
pub(super) struct Promotions {
    /// The index that a machine must reach: that of the last command when the leader began the change.
    pub required: u64,
    /// The index that each learner has reported last, and when.
    reports: BTreeMap<Id, (u64, Instant)>,
}

impl Promotions {
    pub fn on_report(&mut self, learner: Id, applied: u64) {
        self.reports.insert(learner, (applied, Instant::now()));
    }

    pub fn permits(&self, learner: Id, shared: &Shared) -> bool {
        let is_current =
            |(applied, time): &(u64, Instant)| *applied >= self.required && time.elapsed() < VALIDITY.get();
        if !self.reports.get(&learner).is_some_and(is_current) {
            return false;
        }
        let program = shared.members.of_peer::<Program>(learner.into(), PROGRAM);
        program.map_or(0, |program| program.version()) >= *shared.driver.version.borrow()
    }
}

impl Driver {
    /// Reports the progress of a working machine to the leader, while this replica waits to become a voter.
    pub(super) fn report_progress(&mut self) {
        let shared = &self.shared;
        let own = Id::from(shared.id);
        let View { leader, configuration, roster, .. } = shared.log.view.borrow().clone();
        let Some(leader) = leader else { return };
        if configuration.voters().contains(own) || !roster.voters().contains(own) {
            return;
        }
        // A voter that forgot that it has a state would wait for one, perhaps from peers that have forgotten it too.
        let has_state = !shared.machine.awaits_state.load(Relaxed) && shared.members.is_durable(AWAITS_STATE);
        let works = has_state && !self.readiness.is_hung && !shared.machine.is_replacing.load(Relaxed);
        if works {
            self.notes.retain(|(_, note)| !matches!(note, Note::Progress(_)));
            self.notes.push_back((leader, Note::Progress(shared.machine.applied.load(Relaxed))));
        }
    }
}
