//! Chooses the next request to the node.

use super::pending::{Pending, Purpose};
use super::{Driver, Round, Submission};
use crate::consensus::raft;
use crate::runtime::env::{Milestone, lock};
use crate::runtime::host::Reconciler;
use crate::runtime::replica::log::actor::Request;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::log::engine::{View, WINDOW};
use crate::runtime::replica::shared::call::{Action, Call};
use std::sync::LazyLock;

type Batch = Vec<raft::Request<Command>>;

/// The query of every read, which only establishes an order.
static BARRIER: LazyLock<Command> = LazyLock::new(|| Command::Plain([][..].into()));

impl<O: Send + 'static> Driver<O> {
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
        let view = self.shared.view.borrow().clone();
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
            if self.own_command.is_some() || !self.queue.is_empty() {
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
            self.add_calls(&mut batch);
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

    /// Moves calls from the queue to the batch, in the order of their arrival. The reads then follow the proposals,
    /// whose messages could not leave early behind theirs.
    fn add_calls(&mut self, batch: &mut Batch) {
        if self.queue.is_empty() {
            return;
        }
        let passed = self.last_passed();
        let stamp = self.stamp();
        let mut reads = Vec::new();
        let mut bytes = 0;
        self.is_missing_time = false;
        while let Some(mut entry) = self.queue.first_entry().filter(|entry| *entry.key() <= passed) {
            let weight = entry.get().action.weight();
            let is_window_full = self.requests.in_window() + reads.len() >= WINDOW.get();
            if bytes > 0 && bytes + weight > self.shared.limits.batch() || is_window_full {
                break;
            }
            if !stamp.put_on(&mut entry.get_mut().action) {
                self.on_missing_time();
                break;
            }
            let (place, call) = entry.remove_entry();
            if call.action.is_read() {
                reads.push((place, call));
            } else if self.add_call(batch, place, call) {
                bytes += weight;
            }
        }
        for (place, call) in reads {
            self.add_call(batch, place, call);
        }
    }

    /// Moves only reads to the batch. They need no round, and would not see the proposals that they overtake anyway:
    /// a read waits only for what is committed.
    fn add_reads(&mut self, batch: &mut Batch) {
        let passed = self.last_passed();
        while self.requests.in_window() < WINDOW.get()
            && let Some((&place, call)) = self.queue.range(self.first_read..).next()
            && place <= passed
        {
            self.first_read = place + 1;
            if call.action.is_read()
                && let Some(call) = self.queue.remove(&place)
            {
                self.add_call(batch, place, call);
            }
        }
    }

    /// Returns `false` if the caller has given up. It has then reported that its command is not applied.
    fn add_call(&mut self, batch: &mut Batch, place: u64, call: Call<O>) -> bool {
        if call.reply.is_closed() || !call.claim.take() {
            return false;
        }
        append(batch, self.requests.next_number(), &call.action);
        self.requests.add(Pending::Call { place, call });
        true
    }

    /// Returns the last place in the queue whose call needs no further probe.
    fn last_passed(&self) -> u64 {
        if self.deployment.program.other_builds.is_empty() { u64::MAX } else { self.prober.passed }
    }

    fn next_configuration(&mut self, view: &View) -> Option<raft::Configuration> {
        if !view.may_reconfigure || view.is_changing || view.roster.version == 0 {
            return None;
        }
        let own = self.shared.id.into();
        let roster = &view.roster;
        let figures = lock(&self.shared.figures);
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

/// Consecutive proposals share a request, in which the engine gives them consecutive numbers.
fn append(batch: &mut Batch, number: u64, action: &Action) {
    match (action, batch.last_mut()) {
        (Action::Propose(command), Some(raft::Request::ProposeAll { commands, .. })) => commands.push(command.clone()),
        (Action::Propose(command), _) => {
            batch.push(raft::Request::ProposeAll { number, commands: vec![command.clone()] });
        }
        (&Action::ProposeOnce { session, serial, ref command, .. }, _) => {
            batch.push(raft::Request::ProposeOnce { number, session, serial, command: command.clone() });
        }
        (Action::OpenSession, _) => batch.push(raft::Request::Open { number }),
        (Action::Read(_) | Action::Local(_), _) => batch.push(raft::Request::Read { number, query: BARRIER.clone() }),
    }
}
