//! Carries the [probes](crate::runtime::replica::versions::probe) of the commands in the queue.

use super::Driver;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::limits::Lane;
use crate::runtime::replica::log::actor::Note;
use crate::runtime::replica::packs::intake::OpenProposals;
use crate::runtime::replica::versions::probe::Probe;
use stateright::actor::Id;
use tokio::time::Instant;

impl Driver {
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

    /// Returns `false` if all packs in the queue have passed.
    fn begin_round(&mut self) -> bool {
        self.take_packs(OpenProposals::Take);
        let mut commands = Vec::new();
        let mut bytes = 0;
        let mut last_place = None;
        for (&place, pack) in self.queues[Lane::Application as usize].range(self.prober.passed + 1..) {
            bytes += pack.weight();
            if last_place.is_some() && bytes > self.shared.settings.limits.batch() {
                break;
            }
            last_place = Some(place);
            commands.extend(pack.collect(|slot, action| {
                let logged = action.command().filter(|logged| logged.has_command())?;
                Some(((place, slot), logged.command.clone()))
            }));
        }
        let Some(last_place) = last_place else { return false };
        self.prober.begin(commands, last_place);
        true
    }

    pub(super) fn on_probe(&mut self, peer: Id, probe: Probe) {
        match probe {
            Probe::Request { round, commands } => {
                self.notes
                    .push_back((peer, Note::Probe(Probe::respond(round, &commands, &self.shared.settings.upgrades))));
            }
            Probe::Response { round, refusals } => {
                for ((place, slot), reason) in self.prober.on_response(peer, round, refusals) {
                    let Some(pack) = self.queues[Lane::Application as usize].get(&place) else { continue };
                    let peer = usize::from(peer);
                    pack.answer(slot, Err(Error::Invalid(format!("replica {peer} runs another build: {reason}"))));
                }
            }
        }
    }
}
