//! A model of a cluster whose machines fail and are replaced, which calls the [rule](super::Healing::retirement).
//!
//! The log is given, as Raft provides it: a proposal commits at any later time, also after its proposer has failed, or
//! never. The configuration follows the roster one member at a time, and gives a vote only to a running machine. Any
//! running voter may lead, and a partition may make any other member silent to it.

use super::Healing;
use crate::check::check_model;
use crate::quorum::ProcessSet;
use crate::runtime::replica::members::reuse::Generations;
use crate::runtime::replica::members::roster::{Join, Role, Roster};
use stateright::actor::Id;
use stateright::{Model, Property};
use std::collections::BTreeSet;

const ENOUGH: &str = "the declared number of voters keep their votes";
const HEALED: &str = "at rest, a failed machine has a vote only if the declared number needs it";
const REPLACED: &str = "two failed founders are replaced";

const DECLARED: usize = 3;

/// The bounds, and the decisions that a mutant can replace.
#[derive(Clone, Copy)]
struct Cluster {
    joins: usize,
    failures: usize,
    only: Option<&'static str>,
    retirement: fn(&Roster, ProcessSet, ProcessSet, usize) -> Option<Healing>,
    apply: fn(&Healing, &mut Roster, &mut Generations) -> Result<(), String>,
}

const CLUSTER: Cluster =
    Cluster { joins: 2, failures: 2, only: None, retirement: Healing::retirement, apply: Healing::apply };

#[derive(Clone, Debug, PartialEq, Hash)]
struct State {
    roster: Roster,
    /// The voters of the committed configuration.
    voters: ProcessSet,
    failed: ProcessSet,
    /// At most two are in flight: that of a former leader, and that of the current one.
    proposals: BTreeSet<Healing>,
}

#[derive(Clone, Debug, PartialEq)]
enum Action {
    Fail(Id),
    Join,
    Reconfigure(Id),
    Propose(Healing),
    Commit(Healing),
    Lose(Healing),
}

impl State {
    fn has_majority(&self) -> bool {
        2 * self.voters.difference(self.failed).len() > self.voters.len()
    }

    /// Returns the members whose vote the leader can change.
    fn unsettled(&self) -> impl Iterator<Item = Id> {
        let promoted = self.roster.voters().difference(self.voters).difference(self.failed);
        promoted.iter().chain(self.voters.difference(self.roster.voters()).iter())
    }
}

impl Model for Cluster {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let voters = ProcessSet::all(DECLARED);
        vec![State { roster: Roster::new(DECLARED), voters, failed: ProcessSet::default(), proposals: BTreeSet::new() }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        if !state.has_majority() {
            return;
        }
        if state.failed.len() < self.failures {
            actions.extend(state.roster.members().difference(state.failed).iter().map(Action::Fail));
        }
        if state.roster.next_id() < DECLARED + self.joins {
            actions.push(Action::Join);
        }
        actions.extend(state.unsettled().map(Action::Reconfigure));
        if state.proposals.len() < 2 {
            let retirement = |id| (self.retirement)(&state.roster, state.voters, ProcessSet::from_iter([id]), DECLARED);
            actions.extend(state.roster.members().iter().filter_map(retirement).map(Action::Propose));
        }
        for proposal in &state.proposals {
            actions.extend([Action::Commit(proposal.clone()), Action::Lose(proposal.clone())]);
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = state.clone();
        match action {
            Action::Fail(id) => _ = next.failed.insert(id),
            Action::Join => {
                let join = Join { version: state.roster.version, address: String::new(), replaces: None };
                next.roster = state.roster.joined(&join).expect("it names the current version");
            }
            Action::Reconfigure(id) if state.voters.contains(id) => _ = next.voters.remove(id),
            Action::Reconfigure(id) => _ = next.voters.insert(id),
            Action::Propose(proposal) => _ = next.proposals.insert(proposal),
            Action::Commit(proposal) => {
                next.proposals.remove(&proposal);
                // A refusal has no effect.
                let _ = (self.apply)(&proposal, &mut next.roster, &mut Generations::default());
            }
            Action::Lose(proposal) => _ = next.proposals.remove(&proposal),
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut properties = vec![
            Property::<Self>::always(ENOUGH, |_, state| {
                state.voters.intersection(state.roster.voters()).len() >= DECLARED
            }),
            Property::<Self>::always(HEALED, |cluster, state| {
                let is_at_rest = state.unsettled().next().is_none()
                    && (cluster.retirement)(&state.roster, state.voters, state.failed, DECLARED).is_none();
                !is_at_rest || state.voters.len() == DECLARED || state.voters.intersection(state.failed).is_empty()
            }),
            Property::<Self>::sometimes(REPLACED, |_, state| {
                let failed_founders = state.failed.intersection(ProcessSet::all(DECLARED));
                failed_founders.len() == 2 && state.voters.intersection(state.failed).is_empty()
            }),
        ];
        properties.retain(|property| self.only.is_none_or(|only| only == property.name));
        properties
    }
}

fn assert_violated(cluster: Cluster, property: &'static str) {
    check_model(&Cluster { only: Some(property), ..cluster }).violated(property);
}

#[test]
fn failed_voters_are_replaced_and_the_declared_number_stay() {
    check_model(&CLUSTER).verified();
}

#[test]
fn mutants_are_caught() {
    let ignore_version = |healing: &Healing, roster: &mut Roster, _: &mut Generations| match healing {
        Healing::Retire { id, .. } => roster.change(*id, Role::Removed),
        Healing::JoinAsLearner { .. } => unreachable!("the model has no learners"),
    };
    assert_violated(Cluster { apply: ignore_version, ..CLUSTER }, ENOUGH);

    let count_joiners =
        |roster: &Roster, _, silent, declared| Healing::retirement(roster, roster.voters(), silent, declared);
    assert_violated(Cluster { retirement: count_joiners, ..CLUSTER }, ENOUGH);

    let keep_one_more =
        |roster: &Roster, voters, silent, declared: usize| Healing::retirement(roster, voters, silent, declared + 1);
    assert_violated(Cluster { retirement: keep_one_more, ..CLUSTER }, HEALED);
}
