//! A model of founders whose storage is lost at any moment of the founding, which calls their [decisions](Founding).
//!
//! A founder may act on any confirmation that was ever made. Storage counts as having voted once a majority
//! of the founders has completed with a list that has it, since Raft's pre-vote allows no earlier vote.

use super::list::{Founding, List};
use crate::check::check_model;
use crate::quorum::majority;
use crate::runtime::transport::tcp::StoreNumber;
use stateright::{Model, Property};
use std::collections::BTreeMap;

const ONE_CLUSTER: &str = "the founders vote with at most one list";
const NO_AMNESIA: &str = "storage that has voted is never replaced under its ID";
const RECOVERS: &str = "the founding recovers";
const REPLACES: &str = "new storage is admitted under the ID of confirmed storage";

/// The settings, and the decisions that a mutant can replace.
#[derive(Clone, Copy)]
struct Founders {
    count: usize,
    wipes: usize,
    /// How often storage that was taken away may return.
    returns: u32,
    /// The only property to check, if not all are.
    only: Option<&'static str>,
    hear: fn(&mut Founding, usize, usize, usize, &Founding),
    try_complete: fn(&mut Founding, usize, &BTreeMap<usize, Founding>),
}

const THREE: Founders =
    Founders { count: 3, wipes: 1, returns: 0, only: None, hear: Founding::hear, try_complete: Founding::try_complete };

#[derive(Clone, Debug, PartialEq, Hash)]
struct State {
    nodes: Vec<Founding>,
    /// For each founder, the storage that was taken away.
    removed: Vec<Vec<Founding>>,
    /// For each founder, every list that any of its storage has confirmed.
    confirmations: Vec<Vec<List>>,
    returns: u32,
}

#[derive(Debug, PartialEq)]
enum Action {
    Introduce {
        from: usize,
        to: usize,
    },
    Confirm(usize),
    /// The founder has heard every confirmation of its list.
    Complete(usize),
    /// The founder has heard only from one storage of a peer, which is counted from its newest.
    Follow {
        id: usize,
        peer: usize,
        age: usize,
    },
    Wipe(usize),
    Return(usize),
}

fn storage(id: usize, number: usize) -> Founding {
    Founding::new(id, StoreNumber::new((1 + id + 10 * number) as u32).unwrap())
}

impl State {
    fn storage_of(&self, id: usize) -> impl Iterator<Item = &Founding> {
        [&self.nodes[id]].into_iter().chain(self.removed[id].iter().rev())
    }

    /// Returns the lists with which a majority has completed, each once for every such founder.
    fn voting_lists(&self) -> Vec<&List> {
        let all = (0..self.nodes.len()).flat_map(|id| self.storage_of(id));
        let lists = Vec::from_iter(all.filter_map(Founding::final_list));
        let has_majority =
            |list: &&List| lists.iter().filter(|other| *other == list).count() >= majority(self.nodes.len());
        lists.iter().copied().filter(has_majority).collect()
    }

    fn has_amnesia(&self) -> bool {
        let voting = self.voting_lists();
        let has_voted = |former: &Founding| former.final_list().is_some_and(|list| voting.contains(&list));
        self.nodes.iter().zip(&self.removed).any(|(node, removed)| node.is_complete && removed.iter().any(has_voted))
    }

    /// Returns the number of founders that have lost storage.
    fn lost(&self) -> usize {
        self.removed.iter().filter(|removed| !removed.is_empty()).count()
    }
}

impl Founders {
    fn others(&self, id: usize) -> impl Iterator<Item = usize> + use<> {
        (0..self.count).filter(move |other| *other != id)
    }

    fn introduce(&self, nodes: &mut [Founding], from: usize, to: usize) {
        let [theirs, own] = nodes.get_disjoint_mut([from, to]).unwrap();
        (self.hear)(own, to, self.count, from, theirs);
    }

    fn confirm(&self, node: &mut Founding) {
        if node.list.len() == self.count {
            node.confirm(self.count);
        }
    }

    /// Returns whether a majority completes the founding from this state, if all stay connected from now on. It must,
    /// unless a majority may have served and is lost, or the founding was complete and no majority is left.
    fn recovers(&self, state: &State) -> bool {
        let mut nodes = state.nodes.clone();
        let mut before = Vec::new();
        while before != nodes {
            before.clone_from(&nodes);
            for id in 0..self.count {
                self.others(id).for_each(|from| self.introduce(&mut nodes, from, id));
                self.confirm(&mut nodes[id]);
                let peers = self.others(id).map(|peer| (peer, nodes[peer].clone())).collect();
                (self.try_complete)(&mut nodes[id], id, &peers);
            }
        }
        let needed = majority(self.count);
        let completed = nodes.iter().filter(|node| node.is_complete).count();
        completed >= needed
            || completed > 0 && self.count - state.lost() < needed
            || state.lost() >= needed && state.nodes.iter().any(|node| node.confirmed.is_some())
    }
}

impl Model for Founders {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let nodes = (0..self.count).map(|id| storage(id, 0)).collect();
        let removed = vec![Vec::new(); self.count];
        vec![State { nodes, removed, confirmations: vec![Vec::new(); self.count], returns: 0 }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for id in (0..self.count).filter(|id| !state.nodes[*id].is_complete) {
            actions.extend([Action::Confirm(id), Action::Complete(id)]);
            for peer in self.others(id) {
                actions.push(Action::Introduce { from: peer, to: id });
                let completed = state.storage_of(peer).enumerate().filter(|(_, theirs)| theirs.is_complete);
                actions.extend(completed.map(|(age, _)| Action::Follow { id, peer, age }));
            }
        }
        // The founders are alike, so they are wiped in the order of their IDs. The last one keeps its storage, because
        // nothing detects the loss of all.
        if state.removed.iter().flatten().count() < self.wipes {
            actions.extend((0..=state.lost().min(self.count - 2)).map(Action::Wipe));
        }
        if state.returns < self.returns {
            actions.extend((0..state.lost()).map(Action::Return));
        }
    }

    fn next_state(&self, before: &State, action: Action) -> Option<State> {
        let mut state = before.clone();
        match action {
            Action::Introduce { from, to } => self.introduce(&mut state.nodes, from, to),
            Action::Confirm(id) => {
                self.confirm(&mut state.nodes[id]);
                let confirmed = state.nodes[id].confirmed.clone()?;
                if !state.confirmations[id].contains(&confirmed) {
                    state.confirmations[id].push(confirmed);
                }
            }
            Action::Complete(id) => {
                let list = before.nodes[id].confirmed.as_ref()?;
                let agreeing = self.others(id).filter(|peer| before.confirmations[*peer].contains(list));
                let peers = agreeing.map(|peer| (peer, before.nodes[id].clone())).collect();
                (self.try_complete)(&mut state.nodes[id], id, &peers);
            }
            Action::Follow { id, peer, age } => {
                let peers = [(peer, before.storage_of(peer).nth(age)?.clone())].into();
                (self.try_complete)(&mut state.nodes[id], id, &peers);
            }
            Action::Wipe(id) => {
                let new = storage(id, 1 + before.removed[id].len());
                let former = std::mem::replace(&mut state.nodes[id], new);
                let matters_later = former.is_complete || self.returns > 0;
                state.removed[id].push(if matters_later { former } else { storage(id, 0) });
            }
            Action::Return(id) => {
                state.returns += 1;
                std::mem::swap(&mut state.nodes[id], state.removed[id].last_mut()?);
            }
        }
        (state != *before).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut all: Vec<Property<Self>> = vec![
            Property::always(ONE_CLUSTER, |_, it: &State| it.voting_lists().windows(2).all(|two| two[0] == two[1])),
            Property::sometimes(REPLACES, |_, it: &State| {
                it.nodes.iter().all(|node| node.is_complete) && it.nodes.iter().any(|node| !node.replaced.is_empty())
            }),
        ];
        // Storage that returns may have completed with a list that all others have given up. It never gets a vote.
        if self.returns == 0 {
            all.push(Property::always(NO_AMNESIA, |_, it: &State| !it.has_amnesia()));
            all.push(Property::always(RECOVERS, |founders: &Founders, it: &State| founders.recovers(it)));
        }
        all.retain(|property| self.only.is_none_or(|only| only == property.name));
        all
    }
}

fn assert_violated(founders: Founders, property: &'static str) {
    check_model(&Founders { only: Some(property), ..founders }).violated(property);
}

#[test]
fn the_founding_is_safe_and_recovers_from_lost_storage() {
    for founders in [Founders { count: 2, wipes: 3, ..THREE }, THREE] {
        check_model(&founders).verified();
    }
}

#[test]
fn the_founding_is_safe_and_recovers_from_two_losses() {
    check_model(&Founders { wipes: 2, ..THREE }).verified();
}

#[test]
fn the_founding_is_safe_if_storage_returns() {
    for founders in [Founders { count: 2, wipes: 2, returns: 2, ..THREE }, Founders { returns: 1, ..THREE }] {
        check_model(&founders).verified();
    }
}

#[test]
fn mutants_are_caught() {
    let never_replace = |founding: &mut Founding, _, _, peer, theirs: &Founding| {
        founding.list.entry(peer).or_insert(theirs.list[&peer]);
    };
    assert_violated(Founders { hear: never_replace, ..THREE }, RECOVERS);

    let replace_a_majority = |founding: &mut Founding, own, founders, peer, theirs: &Founding| {
        founding.replaced.clear();
        founding.hear(own, founders, peer, theirs);
    };
    assert_violated(Founders { hear: replace_a_majority, wipes: 2, ..THREE }, NO_AMNESIA);

    let complete_alone = |founding: &mut Founding, _, _: &BTreeMap<usize, Founding>| {
        founding.is_complete = founding.confirmed.is_some();
    };
    assert_violated(Founders { try_complete: complete_alone, ..THREE }, NO_AMNESIA);

    let never_follow = |founding: &mut Founding, own, peers: &BTreeMap<usize, Founding>| {
        let mut peers = peers.clone();
        peers.values_mut().for_each(|theirs| theirs.is_complete = false);
        founding.try_complete(own, &peers);
    };
    assert_violated(Founders { try_complete: never_follow, ..THREE }, RECOVERS);

    let follow_anyone = |founding: &mut Founding, own, peers: &BTreeMap<usize, Founding>| {
        founding.try_complete(own, peers);
        let store = founding.list[&own].store;
        let list = peers.values().filter_map(Founding::final_list).find(|list| list[&own].store == store);
        if let Some(list) = list.filter(|_| !founding.is_complete) {
            founding.complete_with(list.clone());
        }
    };
    assert_violated(Founders { try_complete: follow_anyone, ..THREE }, ONE_CLUSTER);
}
