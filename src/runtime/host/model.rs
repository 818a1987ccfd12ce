//! A model of three hosts and a foreign node, which calls the host's [decisions](super::decisions).
//!
//! The handshake is the transport's, restated here as one step that can break off after each of its effects. An
//! admitted node is assumed to vote. Restarts, old copies and clusters without founders are left to the scenarios.

use super::decisions::Credentials;
use super::record::{Record, Stage};
use super::{Admission, Changes};
use crate::check::check_model;
use crate::quorum::{ProcessSet, majority};
use crate::runtime::store::Moment;
use crate::runtime::transport::tcp::StoreNumber;
use stateright::{Model, Property};
use std::collections::BTreeSet;

const NODES: usize = 3;

/// The index of the foreign node, which has the ID 1 and dials node 0.
const FOREIGN: usize = NODES;

const SEEN: Moment = Moment { incarnation: 1, mark: 0, record: 0 };

const ONE_CLUSTER: &str = "at most one cluster acknowledges writes";
const NO_AMNESIA: &str = "a node that forgot a vote never votes";
const NO_FALSE_ALARM: &str = "no healthy node is stopped";
const JOINABLE: &str = "a new member accepts every healthy voter";
const FOUNDED: &str = "founding completes";

/// The settings, and the decisions that a mutant can replace.
#[derive(Clone, Copy)]
struct Hosts {
    founders: usize,
    wipes: u32,
    /// Whether every empty directory may found a cluster. Otherwise only the first one of node 0 may.
    is_on_loopback: bool,
    /// Whether the foreign node's address for node 0 was edited. Otherwise node 0 has taken over a stale address.
    is_mistyped: bool,
    /// The only property to check, if not all are.
    only: Option<&'static str>,
    may_meet: fn(Admission, Admission) -> bool,
    credentials: fn(&Record, usize, usize, bool) -> Credentials,
    meet: fn(&mut Record, usize, StoreNumber) -> bool,
    try_admit: fn(&mut Record, usize, Option<ProcessSet>),
}

const THREE_FOUNDERS: Hosts = Hosts {
    founders: 3,
    wipes: 1,
    is_on_loopback: false,
    is_mistyped: true,
    only: None,
    may_meet: Admission::may_meet,
    credentials: Record::credentials,
    meet: Record::meet,
    try_admit: Record::try_admit,
};

const GROWN_FROM_ONE: Hosts = Hosts { founders: 1, ..THREE_FOUNDERS };

const TWO_LOST: Hosts = Hosts { founders: 2, wipes: 2, ..THREE_FOUNDERS };

#[derive(Clone, Debug, PartialEq, Hash)]
struct State {
    nodes: Vec<Node>,
    wipes: u32,
    voters: ProcessSet,
    /// The clusters in which a majority of the founders has been admitted.
    serving: BTreeSet<u64>,
}

#[derive(Clone, Debug, PartialEq, Hash)]
struct Node {
    record: Record,
    may_found: bool,
    is_stopped: bool,
    is_wiped: bool,
    forgot_vote: bool,
}

#[derive(Debug, PartialEq)]
enum Action {
    Dial {
        from: usize,
        to: usize,
        effects: usize,
    },
    /// The node tries its admission, with the current voters or with the first ones.
    Save {
        node: usize,
        is_stale: bool,
    },
    Wipe(usize),
}

fn store(number: usize) -> StoreNumber {
    StoreNumber::new(1 + number as u32).unwrap()
}

impl Node {
    fn votes(&self) -> bool {
        self.record.stage == Stage::Admitted && !self.is_stopped
    }
}

impl Hosts {
    fn node(&self, number: usize) -> Node {
        let mut record = Record::new(Stage::Waiting, self.founders, &[], Changes::default());
        record.store = store(number);
        let may_found = self.is_on_loopback || number == 0;
        Node { record, may_found, is_stopped: false, is_wiped: false, forgot_vote: false }
    }

    fn dial(&self, [caller, callee]: [&mut Node; 2], (from, to): (usize, usize), effects: usize) {
        let ours = (self.credentials)(&caller.record, from, to, caller.may_found);
        let theirs = (self.credentials)(&callee.record, to, from, callee.may_found);
        let is_accepted =
            callee.record.objection(to, from, &ours).is_none() && (self.may_meet)(ours.admission, theirs.admission);
        if caller.record.stores.get(&to).is_some_and(|expected| *expected != theirs.store) {
            let is_credible = is_accepted && callee.record.stores.get(&from).is_none_or(|known| *known == ours.store);
            callee.is_stopped = !ours.is_address_new && (is_credible || callee.record.may_have_replaced(from, true));
        } else if is_accepted {
            caller.is_stopped = !(self.meet)(&mut callee.record, from, ours.store);
            let continues = !caller.is_stopped && effects > 1 && caller.record.objection(from, to, &theirs).is_none();
            if continues && (self.meet)(&mut caller.record, to, theirs.store) && effects > 2 {
                // Either side can be the only one that completes the handshake: the other dials too.
                caller.record.seen.insert(to, SEEN);
            }
        }
    }

    /// Returns whether a new member that has met the voter `first` accepts the voter `second`.
    fn newcomer_accepts(&self, state: &State, first: usize, second: usize) -> bool {
        let (mut newcomer, met) = (self.node(80).record, &state.nodes[first].record);
        newcomer.meet(first, met.store);
        newcomer.cluster = met.cluster;
        newcomer
            .objection(NODES, second, &(self.credentials)(&state.nodes[second].record, second, NODES, false))
            .is_none()
    }

    fn save(&self, state: &mut State, id: usize, voters: ProcessSet) {
        let Node { record, may_found, .. } = &mut state.nodes[id];
        if record.admission(id, *may_found) != Admission::Uninitialized {
            (self.try_admit)(record, id, Some(voters));
        }
        record.identify_cluster(id);
        let cluster = record.cluster;
        if state.nodes[id].votes() {
            state.voters.insert(id.into());
        }
        let founders =
            state.nodes[..self.founders].iter().filter(|node| node.votes() && node.record.cluster == cluster);
        let has_majority = founders.count() >= majority(self.founders);
        state.serving.extend(cluster.filter(|_| has_majority));
    }
}

impl Model for Hosts {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let mut nodes = Vec::from_iter((0..=FOREIGN).map(|number| self.node(number)));
        let foreign = &mut nodes[FOREIGN].record;
        (foreign.stage, foreign.stores) = (Stage::Admitted, [(0, store(90)), (2, store(92))].into());
        foreign.identify_cluster(1);
        foreign.unconfirmed.extend(self.is_mistyped.then_some(0));
        vec![State { nodes, wipes: 0, voters: ProcessSet::all(self.founders), serving: BTreeSet::new() }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let running = || (0..NODES).filter(|node| !state.nodes[*node].is_stopped);
        for node in running() {
            let callers = running().filter(|from| *from != node).chain((node == 0).then_some(FOREIGN));
            actions.extend(callers.flat_map(|from| [1, 2, 3].map(|effects| Action::Dial { from, to: node, effects })));
            actions.extend([false, true].map(|is_stale| Action::Save { node, is_stale }));
            actions.extend((state.wipes < self.wipes).then_some(Action::Wipe(node)));
        }
    }

    fn next_state(&self, before: &State, action: Action) -> Option<State> {
        let mut state = before.clone();
        match action {
            Action::Dial { from, to, effects } => {
                let ids = (if from == FOREIGN { 1 } else { from }, to);
                self.dial(state.nodes.get_disjoint_mut([from, to]).unwrap(), ids, effects);
            }
            Action::Save { node, is_stale } => {
                self.save(&mut state, node, if is_stale { ProcessSet::all(self.founders) } else { before.voters });
            }
            Action::Wipe(id) => {
                state.wipes += 1;
                let forgot_vote = before.nodes[id].forgot_vote || before.nodes[id].votes();
                state.nodes[id] = Node { is_wiped: true, forgot_vote, ..self.node(10 * state.wipes as usize) };
            }
        }
        (state != *before).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut all: Vec<Property<Self>> = vec![
            Property::always(ONE_CLUSTER, |_, it: &State| it.serving.len() <= 1),
            Property::always(NO_AMNESIA, |_, it: &State| !it.nodes.iter().any(|node| node.forgot_vote && node.votes())),
            Property::always(NO_FALSE_ALARM, |_, it: &State| {
                it.nodes.iter().all(|node| node.is_wiped || !node.is_stopped)
            }),
            Property::always(JOINABLE, |hosts: &Hosts, it: &State| {
                let voters = || (0..NODES).filter(|id| it.nodes[*id].votes() && !it.nodes[*id].is_wiped);
                let have_met = |first: &usize, second: usize| it.nodes[second].record.stores.contains_key(first);
                voters().all(|second| {
                    voters().all(|first| !have_met(&first, second) || hosts.newcomer_accepts(it, first, second))
                })
            }),
            Property::sometimes("a cluster serves", |_, it: &State| !it.serving.is_empty()),
            match self.wipes == 0 || self.only == Some(FOUNDED) {
                true => Property::eventually(FOUNDED, |_, it: &State| it.nodes.iter().all(Node::votes)),
                false => Property::sometimes("a wiped voter is stopped", |_, it: &State| {
                    it.nodes.iter().any(|node| node.forgot_vote && node.is_stopped)
                }),
            },
        ];
        all.retain(|property| self.only.is_none_or(|only| only == property.name));
        all
    }
}

fn assert_violated(hosts: Hosts, property: &'static str) {
    check_model(&Hosts { only: Some(property), ..hosts }).violated(property);
}

#[test]
fn the_decisions_are_safe_with_a_wipe_and_complete_the_founding_without_one() {
    let on_loopback = Hosts { is_on_loopback: true, ..THREE_FOUNDERS };
    for hosts in [THREE_FOUNDERS, on_loopback, Hosts { founders: 2, ..THREE_FOUNDERS }, GROWN_FROM_ONE] {
        for wipes in [0, 1] {
            check_model(&Hosts { wipes, ..hosts }).verified();
        }
    }
}

#[test]
fn founders_that_all_lose_their_disks_never_vote_again() {
    check_model(&Hosts { only: Some(NO_AMNESIA), ..TWO_LOST }).verified();
}

#[test]
fn the_documented_limits_have_counterexamples() {
    assert_violated(Hosts { is_on_loopback: true, ..GROWN_FROM_ONE }, ONE_CLUSTER);
    assert_violated(Hosts { is_on_loopback: true, ..TWO_LOST }, NO_AMNESIA);
    assert_violated(Hosts { is_mistyped: false, ..THREE_FOUNDERS }, NO_FALSE_ALARM);
    assert_violated(THREE_FOUNDERS, FOUNDED);
}

#[test]
fn mutants_are_caught() {
    let admit_after_one_peer = |record: &mut Record, own, voters| {
        record.try_admit(own, voters);
        if !record.seen.is_empty() {
            record.stage = Stage::Admitted;
        }
    };
    assert_violated(Hosts { try_admit: admit_after_one_peer, ..THREE_FOUNDERS }, NO_AMNESIA);
    assert_violated(Hosts { try_admit: admit_after_one_peer, ..GROWN_FROM_ONE }, NO_AMNESIA);
    let ignore_voters = |record: &mut Record, own, _| record.try_admit(own, None);
    assert_violated(Hosts { try_admit: ignore_voters, wipes: 0, ..GROWN_FROM_ONE }, FOUNDED);
    assert_violated(Hosts { may_meet: |_, _| true, ..TWO_LOST }, ONE_CLUSTER);
    let replace_storage = |record: &mut Record, peer, store| {
        record.stores.insert(peer, store);
        true
    };
    assert_violated(Hosts { meet: replace_storage, ..THREE_FOUNDERS }, NO_AMNESIA);
    let hide_edit = |record: &Record, own, peer, may_found| Credentials {
        is_address_new: false,
        ..record.credentials(own, peer, may_found)
    };
    assert_violated(Hosts { credentials: hide_edit, ..THREE_FOUNDERS }, NO_FALSE_ALARM);
    let hide_stores = |record: &Record, own, peer, may_found| Credentials {
        stores: Vec::new(),
        ..record.credentials(own, peer, may_found)
    };
    assert_violated(Hosts { credentials: hide_stores, ..THREE_FOUNDERS }, JOINABLE);
}

#[test]
fn a_founder_without_a_cluster_id_is_not_stopped_by_its_own_mistyped_address() {
    let mut nodes = THREE_FOUNDERS.init_states().remove(0).nodes;
    THREE_FOUNDERS.dial(nodes.get_disjoint_mut([0, 2]).unwrap(), (0, 2), 3);
    nodes[0].record.unconfirmed.insert(1);
    THREE_FOUNDERS.dial(nodes.get_disjoint_mut([0, FOREIGN]).unwrap(), (0, 1), 3);
    assert!(nodes.iter().all(|node| !node.is_stopped));
}
