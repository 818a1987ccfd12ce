//! A model of a deployment, which calls the [protocol](super).
//!
//! The log is given, as the engines provide it. The operator upgrades and rolls back any replica at any time, and a
//! replica may always believe that all others are upgraded. The two programs give each command a different effect, so
//! a state is described by the number of commands that had the old one. The members do not change; a replica that is
//! no member stands for one that joins later.

use super::{Activation, Participant, Report, Step, Versions};
use crate::check::check_model;
use crate::quorum::ProcessSet;
use stateright::{Model, Property};

const AGREEMENT: &str = "all replicas begin the version with the same state";
const DURABILITY: &str = "a command keeps the effect that the old program acknowledged";
const NO_SURPRISE: &str = "the version never takes effect while a member serves with the old program";
const NO_DEADLOCK: &str = "there is no deadlock before all journals are converted";

/// The bounds, and the decisions that a mutant can replace.
#[derive(Clone, Copy)]
struct Deployment {
    members: usize,
    replicas: usize,
    commands: u64,
    rollbacks: u64,
    /// Whether the old program may stop without a snapshot.
    crashes: bool,
    only: Option<&'static str>,
    apply: fn(&mut Versions, Report, u64, ProcessSet, u64),
    next_step: fn(&Participant, &Versions, u64, Option<u64>, bool) -> Option<Step>,
    is_withdrawing: fn(&Participant) -> bool,
    may_convert: fn(&Participant, Activation, u64, u64) -> bool,
}

const PAIR: Deployment = Deployment {
    members: 2,
    replicas: 2,
    commands: 2,
    rollbacks: 1,
    crashes: false,
    only: None,
    apply: Versions::apply,
    next_step: Participant::next_step,
    is_withdrawing: Participant::is_withdrawing,
    may_convert: Participant::may_convert,
};

const LATER_MEMBER: Deployment = Deployment { replicas: 3, rollbacks: 0, ..PAIR };

#[derive(Clone, Debug, PartialEq, Hash)]
struct State {
    replicas: Vec<Replica>,
    versions: Versions,
    committed: u64,
    /// The last command that the old program has acknowledged.
    acknowledged: u64,
    rollbacks: u64,
}

#[derive(Clone, Debug, PartialEq, Hash)]
struct Replica {
    participant: Participant,
    /// What it has seen of the log.
    versions: Versions,
    applied: u64,
    base: u64,
    is_converted: bool,
    in_flight: Vec<Report>,
}

#[derive(Debug, PartialEq)]
enum Action {
    CommitCommand,
    CommitReport(usize),
    LoseReport(usize),
    ReadLog(usize),
    Step { id: usize, peer: usize },
    SwitchProgram { id: usize, is_clean: bool },
}

impl Deployment {
    fn serves_old(&self, replica: &Replica) -> bool {
        replica.participant.version == 0 && !(self.is_withdrawing)(&replica.participant)
    }

    fn step(&self, replica: &mut Replica, peer: &Replica) -> Option<()> {
        let Replica { participant, versions, applied, base, is_converted, in_flight } = replica;
        if let Some(activation) = versions.at(*applied) {
            (participant.version == 1 && !*is_converted).then_some(())?;
            if !(self.may_convert)(participant, activation, *base, *applied) {
                *base = peer.is_converted.then_some(peer.base)?;
            }
            *is_converted = true;
            return Some(());
        }
        match (self.next_step)(participant, versions, 0, Some(*base), participant.id < self.members)? {
            Step::Propose(report) if in_flight.last() != Some(&report) => {
                participant.reported = participant.reported.or(Some(report.version));
                in_flight.push(report);
            }
            Step::Rebase(peers) if peers.contains(peer.participant.id.into()) && !peer.is_converted => {
                *base = (*base).max(if self.serves_old(peer) { peer.applied } else { peer.base });
                *applied = (*applied).max(*base);
            }
            Step::Forget => participant.reported = None,
            _ => {}
        }
        Some(())
    }
}

impl Model for Deployment {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let replica = |id| {
            let participant = Participant { id, run: 0, version: u32::from(id >= self.members), reported: None };
            let (versions, in_flight) = Default::default();
            Replica { participant, versions, applied: 0, base: 0, is_converted: false, in_flight }
        };
        let replicas = (0..self.replicas).map(replica).collect();
        vec![State { replicas, versions: Versions::default(), committed: 1, acknowledged: 0, rollbacks: 0 }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let is_pending = state.versions.active() == 0;
        actions.extend((is_pending && state.committed < self.commands).then_some(Action::CommitCommand));
        for (id, Replica { participant, in_flight, is_converted, .. }) in state.replicas.iter().enumerate() {
            actions.push(Action::ReadLog(id));
            actions.extend((0..self.replicas).filter(|peer| *peer != id).map(|peer| Action::Step { id, peer }));
            if let Some(report) = in_flight.first().filter(|_| is_pending) {
                actions.push(Action::CommitReport(id));
                actions.extend((report.run != participant.run).then_some(Action::LoseReport(id)));
            }
            if participant.version == 0 || !is_converted && state.rollbacks < self.rollbacks {
                actions.push(Action::SwitchProgram { id, is_clean: true });
                actions.extend(self.crashes.then_some(Action::SwitchProgram { id, is_clean: false }));
            }
        }
    }

    fn next_state(&self, before: &State, action: Action) -> Option<State> {
        let mut state = before.clone();
        match action {
            Action::CommitCommand => state.committed += 1,
            Action::CommitReport(id) => {
                let report = state.replicas[id].in_flight.remove(0);
                (self.apply)(&mut state.versions, report, state.committed, ProcessSet::all(self.members), 0);
            }
            Action::LoseReport(id) => _ = state.replicas[id].in_flight.remove(0),
            Action::ReadLog(id) => {
                let replica = &mut state.replicas[id];
                (replica.versions, replica.applied) = (state.versions.clone(), state.committed);
                if self.serves_old(replica) {
                    state.acknowledged = state.committed;
                }
            }
            Action::Step { id, peer } => self.step(&mut state.replicas[id], &before.replicas[peer])?,
            Action::SwitchProgram { id, is_clean } => {
                let replica = &mut state.replicas[id];
                if is_clean && self.serves_old(replica) {
                    replica.base = replica.applied;
                }
                state.rollbacks += u64::from(replica.participant.version);
                replica.participant.version ^= 1;
                replica.participant.run += 1;
            }
        }
        (state != *before).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut all: Vec<Property<Self>> = vec![
            Property::always(AGREEMENT, |_, it: &State| it.converted().min() == it.converted().max()),
            Property::always(NO_SURPRISE, |model: &Self, it: &State| {
                it.versions.active() == 0 || !it.replicas.iter().any(|replica| model.serves_old(replica))
            }),
            Property::always(NO_DEADLOCK, |model: &Self, it: &State| {
                let mut actions = Vec::new();
                Deployment { rollbacks: 0, commands: 0, ..*model }.actions(it, &mut actions);
                it.converted().count() == model.replicas
                    || actions.into_iter().any(|action| model.next_state(it, action).is_some())
            }),
            Property::sometimes("all convert, after every rollback and command", |model: &Self, it: &State| {
                (it.converted().count(), it.rollbacks, it.acknowledged)
                    == (model.replicas, model.rollbacks, model.commands)
            }),
        ];
        if !self.crashes || self.only.is_some() {
            all.push(Property::always(DURABILITY, |_, it: &State| it.converted().all(|base| base >= it.acknowledged)));
        }
        all.retain(|property| self.only.is_none_or(|only| only == property.name));
        all
    }
}

impl State {
    fn converted(&self) -> impl Iterator<Item = u64> {
        self.replicas.iter().filter(|replica| replica.is_converted).map(|replica| replica.base)
    }
}

fn assert_violated(deployment: Deployment, property: &'static str) {
    check_model(&Deployment { only: Some(property), ..deployment }).violated(property);
}

#[test]
fn a_deployment_is_safe_with_a_rollback_or_a_later_member() {
    for deployment in [Deployment { crashes: true, ..PAIR }, PAIR, LATER_MEMBER] {
        check_model(&Deployment { commands: 1, ..deployment }).verified();
    }
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_deployment_is_safe_with_two_commands_or_three_members() {
    for deployment in [PAIR, Deployment { members: 3, commands: 1, crashes: true, ..LATER_MEMBER }] {
        check_model(&deployment).verified();
    }
}

/// The old effect is then stored nowhere, so the new program needs `Context::version`.
#[test]
fn after_a_crash_of_the_old_program_a_changed_apply_changes_acknowledged_effects() {
    assert_violated(Deployment { crashes: true, ..PAIR }, DURABILITY);
}

#[test]
fn mutants_are_caught() {
    let ignore_other_members = |versions: &mut Versions, report: Report, index, _, epoch| {
        versions.apply(report, index, ProcessSet::from_iter([report.member.into()]), epoch);
    };
    assert_violated(Deployment { apply: ignore_other_members, ..PAIR }, NO_SURPRISE);
    assert_violated(Deployment { is_withdrawing: |_| false, ..PAIR }, DURABILITY);
    assert_violated(Deployment { may_convert: |_, _, _, _| true, ..LATER_MEMBER }, AGREEMENT);
    let never_rebase = |it: &Participant, versions: &Versions, epoch, base, is_deployed| {
        it.next_step(versions, epoch, base, is_deployed).filter(|step| !matches!(step, Step::Rebase(_)))
    };
    assert_violated(Deployment { next_step: never_rebase, ..PAIR }, NO_DEADLOCK);
    let forget_at_once = |it: &Participant, versions: &Versions, epoch, base, is_deployed| {
        if it.is_withdrawing() { Some(Step::Forget) } else { it.next_step(versions, epoch, base, is_deployed) }
    };
    assert_violated(Deployment { next_step: forget_at_once, ..PAIR }, NO_SURPRISE);
}
