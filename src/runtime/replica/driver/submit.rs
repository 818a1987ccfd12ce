//! Chooses the next request to the node.

use super::pending::{Pending, Purpose};
use super::{Driver, Round, Submission};
use crate::consensus::raft;
use crate::runtime::env::{Milestone, lock};
use crate::runtime::host::Reconciler;
use crate::runtime::replica::limits::Lane;
use crate::runtime::replica::log::actor::Request;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::log::engine::{View, WINDOW};
use crate::runtime::replica::log::packed::Packed;
use crate::runtime::replica::packs::intake::OpenProposals;
use crate::runtime::replica::packs::pack::Pack;
use crate::runtime::replica::shared::call::Action;
use std::sync::LazyLock;
use tokio::time::Instant;

type Batch = Vec<raft::Request<Command>>;

/// The query of every read, which only establishes an order.
static BARRIER: LazyLock<Command> = LazyLock::new(|| Command::Plain([][..].into()));

impl Driver {
    /// Makes the next request, if there is one.
    pub(super) fn submit(&mut self) -> Option<Submission> {
        let first = self.requests.next_number();
        self.probe();
        // Calls come last, so that a flood of them holds up neither the machine's progress nor a state transfer.
        let request = if self.is_paused {
            return None;
        } else if self.reported.replace(self.readiness) != Some(self.readiness) {
            Request::Ready(self.readiness)
        } else if let Some((to, note)) = self.notes.pop_front() {
            Request::Send(to, note)
        } else if let Some(request) = self.next_transfer() {
            request
        } else {
            Request::Engine(Some(self.next_batch()).filter(|batch| !batch.is_empty())?)
        };
        self.submitted_at = Some(Instant::now());
        let node = self.node.clone();
        Some(Box::pin(async move { (first, node.request(request).await) }))
    }

    pub(super) fn next_transfer(&mut self) -> Option<Request> {
        let candidates = self.transfers.candidates().filter(|_| !self.requests.has(Purpose::Transfer))?;
        let number = self.requests.add(Pending::Own(Purpose::Transfer));
        Some(Request::TransferLeadership(number, candidates))
    }

    fn next_batch(&mut self) -> Batch {
        let mut batch = Batch::new();
        let view = self.shared.log.view.borrow().clone();
        self.reconciler.take_if(|reconciler| !view.may_reconfigure || reconciler.version() != view.roster.version);
        // Calls stay in the queue while no leader is known, so that a timeout has a definite outcome.
        if view.leader.is_none() {
            return batch;
        }
        if let Some(configuration) = self.next_configuration(&view) {
            let number = self.requests.add(Pending::Own(Purpose::Reconfigure));
            batch.push(raft::Request::Reconfigure { number, configuration });
            Milestone::ConfigurationProposed.reach();
        }
        if self.unverified.is_some() {
            if !self.requests.has(Purpose::Verify) {
                let number = self.requests.add(Pending::Own(Purpose::Verify));
                batch.push(raft::Request::Read { number, query: BARRIER.clone() });
            }
            return batch;
        }
        if !self.may_propose() {
            if !self.deployment.holds_calls(&self.shared) {
                self.add_reads(&mut batch);
            }
            if self.own_command.is_some() || self.has_queued_packs() || self.shared.intake.has_open_proposals() {
                self.round = Round::Awaited;
            }
            return batch;
        }
        if !self.requests.has(Purpose::OwnCommand)
            && self.requests.in_window() < WINDOW.get()
            && let Some(command) = self.own_command.take()
        {
            let number = self.requests.add(Pending::Own(Purpose::OwnCommand));
            batch.push(raft::Request::ProposeAll { number, commands: vec![command] });
        }
        if !self.deployment.holds_calls(&self.shared) {
            self.add_packs(&mut batch);
        }
        batch
    }

    /// Returns whether the next request may have proposals, which uses up a round that is due.
    fn may_propose(&mut self) -> bool {
        match self.round {
            Round::NotAwaited => self.node.takes_proposals(),
            Round::Awaited => false,
            Round::Due => {
                self.round = Round::NotAwaited;
                true
            }
        }
    }

    /// Moves packs from each queue to the batch, in the order of their arrival. The reads then follow the proposals,
    /// whose messages could not leave early behind theirs.
    fn add_packs(&mut self, batch: &mut Batch) {
        self.take_packs(OpenProposals::Take);
        if !self.has_queued_packs() {
            return;
        }
        let stamp = self.stamp();
        let mut reads = Vec::new();
        self.is_missing_time = false;
        for lane in Lane::ALL {
            let passed = self.last_passed(lane);
            let mut bytes = 0;
            while let Some(entry) = self.queues[lane as usize].first_entry().filter(|entry| *entry.key() <= passed) {
                let weight = entry.get().weight();
                let is_window_full = self.requests.in_window() + reads.len() >= WINDOW.get();
                if bytes > 0 && bytes + weight > self.shared.settings.limits.batch() || is_window_full {
                    break;
                }
                if !entry.get().all(|_, action| stamp.put_on(action)) {
                    self.on_missing_time();
                    break;
                }
                let (place, pack) = entry.remove_entry();
                if pack.kind().is_read() {
                    reads.push((place, pack));
                } else {
                    self.add_pack(batch, place, pack);
                    bytes += weight;
                }
            }
        }
        for (place, pack) in reads {
            self.add_pack(batch, place, pack);
        }
    }

    /// Moves only reads to the batch. They need no round, and would not see the proposals that they overtake anyway:
    /// a read waits only for what is committed.
    fn add_reads(&mut self, batch: &mut Batch) {
        for lane in Lane::ALL {
            let passed = self.last_passed(lane);
            let free = WINDOW.get() - self.requests.in_window();
            let reads = self.queues[lane as usize].extract_if(..=passed, |_, pack| pack.kind().is_read());
            for (place, pack) in Vec::from_iter(reads.take(free)) {
                self.add_pack(batch, place, pack);
            }
        }
    }

    /// The callers that have given up are left out. They have reported that their commands are not applied.
    fn add_pack(&mut self, batch: &mut Batch, place: u64, mut pack: Pack) {
        let number = self.requests.next_number();
        if pack.submit(|actions| append(batch, number, actions)).is_some() {
            self.requests.add(Pending::Pack { place, pack });
        }
    }

    /// Returns the last place in a queue whose pack needs no further probe.
    fn last_passed(&self, lane: Lane) -> u64 {
        let is_probed = lane == Lane::Application && !self.deployment.program.other_builds.is_empty();
        if is_probed { self.prober.passed } else { u64::MAX }
    }

    fn next_configuration(&mut self, view: &View) -> Option<raft::Configuration> {
        if !view.may_reconfigure || view.is_changing || view.roster.version == 0 {
            return None;
        }
        let own = self.shared.id.into();
        let roster = &view.roster;
        let figures = lock(&self.shared.log.figures);
        let commit = figures.committed_log_index;
        let reconciler = self.reconciler.get_or_insert_with(|| {
            self.promotions.required = figures.committed_position;
            Reconciler::new(own, commit, roster.version, roster.voters(), roster.members())
        });
        let candidates = roster.voters().difference(view.configuration.voters());
        let working = || {
            let reachable = self.shared.reachable();
            reachable
                .iter()
                .filter(|id| !candidates.contains(*id) || self.promotions.permits(*id, &self.shared))
                .collect()
        };
        reconciler.next_request(view.configuration, &figures.matched, working)
    }
}

/// Adds the calls of one pack to the batch, under one number.
fn append(batch: &mut Batch, number: u64, actions: &[&Action]) {
    let command = match actions {
        [Action::Read(_) | Action::ReadLocks, ..] => {
            return batch.push(raft::Request::Read { number, query: BARRIER.clone() });
        }
        [Action::OpenSession] => return batch.push(raft::Request::Open { number }),
        &[&Action::ProposeOnce { session, serial, ref command, .. }] => {
            return batch.push(raft::Request::ProposeOnce { number, session, serial, command: command.clone().into() });
        }
        [Action::Change(command)] => command.clone(),
        // Every release can read this entry, and it shares the command's bytes.
        [Action::Propose(command) | Action::Lock(command)] => command.clone().into(),
        several => Command::Pack(Packed::of(
            several.iter().map(|action| action.command().expect("only commands share a pack")),
        )),
    };
    // Consecutive proposals share a request, in which the engine gives them consecutive numbers.
    match batch.last_mut() {
        Some(raft::Request::ProposeAll { commands, .. }) => commands.push(command),
        _ => batch.push(raft::Request::ProposeAll { number, commands: vec![command] }),
    }
}
