//! Carries the [probes](crate::runtime::replica::versions::probe) of the commands in the queue.

use super::Driver;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::actor::Note;
use crate::runtime::replica::shared::call::{Action, Call};
use crate::runtime::replica::versions::probe::Probe;
use stateright::actor::Id;
use tokio::time::Instant;

impl<O: Send + 'static> Driver<O> {
    /// Lets the members with other builds check the commands in the queue.
    pub(super) fn probe(&mut self) {
        let Some(peers) = self.deployment.peers_to_probe(&self.shared) else { return };
        loop {
            self.prober.poll(Instant::now(), peers, |to, probe| self.notes.push_back((to, Note::Probe(probe))));
            if !self.prober.is_idle() || !self.begin_round() {
                return;
            }
        }
    }

    /// Returns `false` if all calls in the queue have passed.
    fn begin_round(&mut self) -> bool {
        let mut commands = Vec::new();
        let mut bytes = 0;
        let mut last_place = None;
        for (place, Call { action, .. }) in self.queue.range(self.prober.passed + 1..) {
            bytes += action.weight();
            if last_place.is_some() && bytes > self.shared.limits.batch() {
                break;
            }
            last_place = Some(*place);
            if let Action::Propose(command) | Action::ProposeOnce { command, .. } = action
                && let Some(command) = command.tagged()
            {
                commands.push((*place, command));
            }
        }
        let Some(last_place) = last_place else { return false };
        self.prober.begin(commands, last_place);
        true
    }

    pub(super) fn on_probe(&mut self, peer: Id, probe: Probe) {
        match probe {
            Probe::Request { round, commands } => {
                self.notes.push_back((peer, Note::Probe(Probe::respond(round, &commands, &self.shared.upgrades))));
            }
            Probe::Response { round, refusals } => {
                for (place, reason) in self.prober.on_response(peer, round, refusals) {
                    let Some(call) = self.queue.remove(&place) else { continue };
                    let peer = usize::from(peer);
                    call.answer(Err(Error::Invalid(format!("replica {peer} runs another build: {reason}"))));
                }
            }
        }
    }
}
