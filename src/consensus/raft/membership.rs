//! Membership changes by joint consensus, of any number of servers at once.
//!
//! 1. The leader receives a request with the new voters and learners. It first replicates its log to the new voters,
//!    without counting them. The change proceeds once the entries that they lack fit into one message.
//! 2. The leader appends the *joint* configuration of old and new voters. A server uses the latest configuration in its
//!    log, committed or not, so from then on elections and commits need a majority of both sets.
//! 3. When the joint configuration is committed, the current leader appends the new configuration, which takes effect
//!    immediately. Removed servers receive no further messages.
//! 4. The change is complete when the new configuration is committed. A leader that is not a voter in it leads until
//!    then without counting itself. It then steps down, and tells a voter that has its whole log to start an election.
//!
//! If the leader is deposed during a change, either the old or the joint configuration remains, depending on the next
//! leader's log. A leader with the joint configuration completes the change. Only one change runs at a time.
//!
//! A server that is not in the new configuration keeps campaigning until it knows that the configuration is committed.
//! Other servers may not have received it and may need this server's vote, which it denies because its log is longer.
//! It does not count its own vote, and if elected it leads as in step 4 (Ongaro's dissertation, 2014, §4.2.2).
//!
//! A removed server that has not learned of its removal requests pre-votes when heartbeats stop. It disrupts no other
//! server: those that hear from a leader deny the pre-vote, and without a quorum it starts no new term.
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.3.4; Ongaro and Ousterhout (2014), section 6.
//!
//! Cost: two log entries.

use super::Raft;
use super::configurations::Configurations;
use super::progress::{Flow, Progress};
use super::server::Server;
use super::state::{Reconfiguration, Role};
use crate::consensus::replicated_log::{Configuration, DurableOf, Entry, Indication, Payload, Refusal, StateMachine};
use crate::quorum::ProcessSet;

impl<M: StateMachine> Raft<M> {
    /// Rebuilds the configurations from a server's durable state.
    pub(super) fn configurations(&self, durable: &DurableOf<M>) -> Configurations {
        let snapshot = durable.snapshot.as_ref().map(|snapshot| &snapshot.header);
        let (first, configuration) =
            snapshot.map_or((0, self.configuration), |header| (header.last.index, header.configuration));
        let mut configurations = Configurations::new(first, configuration);
        let first = first.max(durable.log.base().index) + 1;
        configurations_named(first, durable.log.entries(first..=u64::MAX))
            .for_each(|(index, configuration)| configurations.add(index, configuration));
        configurations
    }
}

impl<M: StateMachine> Server<'_, M> {
    /// Handles the application's request for a membership change.
    pub(super) fn reconfigure(&mut self, number: u64, next: Configuration) {
        let is_changing = self.state.configurations.current().is_joint()
            || self.state.configurations.index() > self.state.commit
            || self.state.reconfiguration.as_ref().is_some_and(|change| change.joint.is_some());
        let refusal = match self.state.leader {
            None => Some(Refusal::NoLeader),
            Some(leader) if leader != self.id => Some(Refusal::NotLeader { leader }),
            Some(_) if is_changing || next.is_joint() => Some(Refusal::Changing),
            Some(_) => None,
        };
        if let Some(reason) = refusal {
            return self.refuse(number, reason);
        }
        self.withdraw_change();
        if next == self.state.configurations.current() {
            self.follow_members();
            return self.indicate(Indication::Reconfigured { number });
        }
        self.state.reconfiguration = Some(Reconfiguration { number, next, joint: None });
        self.follow_members();
        self.replicate_to_all();
        self.begin_change();
    }

    /// Begins the requested change (step 2) once the new voters have caught up.
    pub(super) fn begin_change(&mut self) {
        let Role::Leader { followers, .. } = &self.state.role else { return };
        let Some(change) = self.state.reconfiguration.as_mut().filter(|change| change.joint.is_none()) else { return };
        let current = self.state.configurations.current();
        let last = self.state.durable.log.last().index;
        let has_caught_up = |progress: &Progress| {
            matches!(progress.flow, Flow::Replicate { .. }) && progress.matched + self.raft.batch >= last
        };
        let caught_up = |process| followers.get(&process).is_some_and(has_caught_up);
        let newcomers = change.next.voters().difference(current.voters());
        if !newcomers.iter().filter(|process| *process != self.id).all(caught_up) {
            return;
        }
        if let Ok(joint) = current.towards(change.next) {
            change.joint = Some(last + 1);
            self.append_configuration(joint);
        }
    }

    /// Continues the change (steps 3 and 4) after the commit index has advanced.
    pub(super) fn continue_change(&mut self) {
        let current = self.state.configurations.current();
        if !self.state.is_leader() || self.state.configurations.index() > self.state.commit {
            return;
        }
        if current.is_joint() {
            self.append_configuration(current.left());
        } else if !current.voters().contains(self.id) {
            // Send the commit index now, so that the others need not learn it from the next leader.
            for member in current.members() {
                self.tell_commit(member);
            }
            self.hand_over_to_any();
            self.step_down();
        }
    }

    fn append_configuration(&mut self, configuration: Configuration) {
        self.state.configurations.add(self.state.durable.log.last().index + 1, configuration);
        self.follow_members();
        let entry = Entry { term: self.state.term(), payload: Payload::Configuration(configuration) };
        self.append([entry].into());
    }

    /// Makes the leader track the progress of current and prospective members.
    fn follow_members(&mut self) {
        // Start at the last entry, so that there is something to send: the response reveals the server's log.
        let next = self.state.durable.log.last().index.max(1);
        let to_be = self.state.reconfiguration.as_ref().filter(|change| change.joint.is_none());
        let to_be = to_be.map_or(ProcessSet::new(), |change| change.next.members());
        let members = self.state.configurations.current().members().union(to_be);
        let Role::Leader { followers, .. } = &mut self.state.role else { return };
        followers.become_these(members.iter().filter(|member| *member != self.id), next);
        self.state.transfers.retain(|follower, _| members.contains(*follower));
    }

    /// Replaces the configurations from index `first` on with `named`, those in the entries received from the leader.
    pub(super) fn adopt_configurations(&mut self, first: u64, named: Vec<(u64, Configuration)>) {
        self.state.configurations.truncate(first);
        for (index, configuration) in named.into_iter().filter(|(index, _)| *index >= first) {
            self.state.configurations.add(index, configuration);
        }
        let is_gone = |change: &Reconfiguration| change.joint.is_some_and(|joint| joint >= first);
        if self.state.reconfiguration.as_ref().is_some_and(is_gone) {
            self.withdraw_change();
        }
    }

    /// Handles a committed configuration: completes the pending change if this is the one that it requested.
    pub(super) fn end_change(&mut self, committed: Configuration) {
        let asked = self.state.reconfiguration.as_ref().filter(|change| change.joint.is_some());
        if let Some(Reconfiguration { number, next, .. }) = asked.filter(|_| !committed.is_joint()).cloned() {
            if next == committed {
                self.state.reconfiguration = None;
                self.indicate(Indication::Reconfigured { number });
            } else {
                self.withdraw_change();
            }
        }
    }

    /// Notifies the application that its pending membership change is withdrawn.
    pub(super) fn withdraw_change(&mut self) {
        if let Some(Reconfiguration { number, .. }) = self.state.reconfiguration.take() {
            self.refuse(number, Refusal::Withdrawn);
        }
    }
}

/// Returns the configurations in `entries`, each with its index. The first entry is at index `first`, which may be any
/// number because the entries may not have passed the consistency check yet.
pub(super) fn configurations_named<'e, C: 'e>(
    first: u64,
    entries: impl Iterator<Item = &'e Entry<Payload<C>>>,
) -> impl Iterator<Item = (u64, Configuration)> {
    entries.enumerate().filter_map(move |(place, entry)| match &entry.payload {
        Payload::Configuration(configuration) => Some((first.saturating_add(place as u64), *configuration)),
        _ => None,
    })
}
