//! Translates stateright's networks into [`Rules`], and messages in flight back into a network.

use crate::system::{Faults, Limit, Network as Rule, Rules};
use stateright::actor::{Actor, ActorModel, Envelope, Id, LossyNetwork, Network};
use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;
use std::hash::Hash;

/// Returns the rules of a model: its network and faults.
pub(super) fn rules<A, C, H>(model: &ActorModel<A, C, H>) -> Rules
where
    A: Actor<Msg: Ord, Timer: Ord>,
    H: Clone + Debug + Hash,
{
    let network = match &model.init_network {
        Network::UnorderedDuplicating(..) => Rule::unordered().duplication(Limit::Unlimited),
        Network::UnorderedNonDuplicating(_) => Rule::unordered(),
        Network::Ordered(_) => Rule::fifo(),
    };
    let lossy = model.lossy_network == LossyNetwork::Yes;
    let crashes = match u8::try_from(model.max_crashes) {
        Ok(0) => Faults::none(),
        Ok(most) => Faults::unlimited().at_once(most),
        // There are fewer actors than that.
        Err(_) => Faults::unlimited(),
    };
    Rules {
        network: network.loss(if lossy { Limit::Unlimited } else { Limit::None }),
        losses_are_steps: lossy,
        recoveries: crashes,
        letters_wait: true,
        ..Rules::new(model.actors.len())
    }
}

/// Returns the messages of a network, always in the same order; each channel keeps its own.
pub(super) fn messages<M: Clone + Hash + Ord>(network: &Network<M>) -> Vec<Envelope<M>> {
    match network {
        Network::UnorderedDuplicating(set, _) => {
            let mut messages: Vec<_> = set.iter().cloned().collect();
            messages.sort_unstable();
            messages
        }
        Network::UnorderedNonDuplicating(multiset) => {
            let mut messages: Vec<_> = multiset.iter().collect();
            messages.sort_unstable();
            messages.into_iter().flat_map(|(envelope, count)| std::iter::repeat_n(envelope.clone(), *count)).collect()
        }
        Network::Ordered(channels) => {
            let channel = |((src, dst), messages): (&(Id, Id), &VecDeque<M>)| {
                let envelope = |msg: &M| Envelope { src: *src, dst: *dst, msg: msg.clone() };
                messages.iter().map(envelope).collect::<Vec<_>>()
            };
            channels.iter().flat_map(channel).collect()
        }
    }
}

/// Returns the message that a duplicating network delivered last.
pub(super) fn last_delivered<M: Eq + Hash>(network: &Network<M>) -> Option<&Envelope<M>> {
    match network {
        Network::UnorderedDuplicating(_, last) => last.as_ref(),
        _ => None,
    }
}

/// Changes a network from one list of messages to the next.
pub(super) struct Patcher<M> {
    /// The messages, by number.
    pub values: Vec<Envelope<M>>,
    /// The messages in the network, in the order of a state.
    pub numbers: Vec<u32>,
    /// The position of each message's channel in the order of a state.
    pub ranks: Vec<u16>,
    /// Unused queues, which keep their memory.
    spare: Vec<VecDeque<M>>,
}

impl<M: Clone + Eq + Hash> Patcher<M> {
    /// Creates a patcher for an empty network.
    pub fn new() -> Self {
        Patcher { values: Vec::new(), numbers: Vec::new(), ranks: Vec::new(), spare: Vec::new() }
    }

    pub fn patch(&mut self, network: &mut Network<M>, after: &[u32]) {
        match network {
            Network::UnorderedDuplicating(set, _) => differences(&self.numbers, after, |number, is_added| {
                let envelope = &self.values[number as usize];
                if is_added {
                    set.insert(envelope.clone());
                } else {
                    set.remove(envelope);
                }
            }),
            Network::UnorderedNonDuplicating(multiset) => differences(&self.numbers, after, |number, is_added| {
                let envelope = &self.values[number as usize];
                if is_added {
                    *multiset.entry(envelope.clone()).or_insert(0) += 1;
                } else if let Some((envelope, copies @ 2..)) = multiset.remove_entry(envelope) {
                    multiset.insert(envelope, copies - 1);
                }
            }),
            Network::Ordered(channels) => self.patch_channels(channels, after),
        }
        after.clone_into(&mut self.numbers);
    }

    /// Refills the channels that differ, which are those between the common prefix and the common suffix.
    fn patch_channels(&mut self, channels: &mut BTreeMap<(Id, Id), VecDeque<M>>, after: &[u32]) {
        let Patcher { values, numbers: before, spare, ranks } = self;
        let ends = |number: u32| (values[number as usize].src, values[number as usize].dst);
        let rank = |list: &[u32]| list.first().map_or(u32::MAX, |number| ranks[*number as usize].into());
        let (mut before, mut after) = without_common_channels(before, after, ranks);
        while !(before.is_empty() && after.is_empty()) {
            let next = rank(before).min(rank(after));
            let length = |list: &[u32]| list.iter().take_while(|it| u32::from(ranks[**it as usize]) == next).count();
            let (old, new);
            (old, before) = before.split_at(length(before));
            (new, after) = after.split_at(length(after));
            let common = old.iter().zip(new).take_while(|(old, new)| old == new).count();
            if new.is_empty() {
                spare.extend(channels.remove(&ends(old[0])));
            } else if common < old.len().max(new.len()) {
                let queue = channels.entry(ends(new[0])).or_insert_with(|| spare.pop().unwrap_or_default());
                queue.truncate(common);
                new[common..].iter().for_each(|number| queue.push_back(values[*number as usize].msg.clone()));
            }
        }
    }
}

/// Removes the equal channels at both ends of two lists.
fn without_common_channels<'a>(before: &'a [u32], after: &'a [u32], ranks: &[u16]) -> (&'a [u32], &'a [u32]) {
    let is_split = |list: &[u32], at: usize| {
        at == 0 || at == list.len() || ranks[list[at - 1] as usize] != ranks[list[at] as usize]
    };
    let mut prefix = before.iter().zip(after).take_while(|(old, new)| old == new).count();
    while !(is_split(before, prefix) && is_split(after, prefix)) {
        prefix -= 1;
    }
    let (before, after) = (&before[prefix..], &after[prefix..]);
    let mut suffix = before.iter().rev().zip(after.iter().rev()).take_while(|(old, new)| old == new).count();
    while !(is_split(before, before.len() - suffix) && is_split(after, after.len() - suffix)) {
        suffix -= 1;
    }
    (&before[..before.len() - suffix], &after[..after.len() - suffix])
}

/// Calls `differ` for each number that is in only one of two sorted lists, with whether it is in the second.
fn differences(before: &[u32], after: &[u32], mut differ: impl FnMut(u32, bool)) {
    let (mut old, mut new) = (0, 0);
    while let (Some(&left), Some(&right)) = (before.get(old), after.get(new)) {
        if left != right {
            differ(left.min(right), right < left);
        }
        old += usize::from(left <= right);
        new += usize::from(right <= left);
    }
    before[old..].iter().for_each(|number| differ(*number, false));
    after[new..].iter().for_each(|number| differ(*number, true));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn envelope(src: usize, msg: char) -> Envelope<char> {
        Envelope { src: src.into(), dst: 9.into(), msg }
    }

    /// Patches every network over three messages into every other.
    fn patches_are_right(new: fn(Vec<Envelope<char>>) -> Network<char>, lists: &[&[u32]]) {
        let values = [envelope(0, 'a'), envelope(0, 'b'), envelope(1, 'c')];
        let network = |list: &[u32]| new(list.iter().map(|number| values[*number as usize]).collect());
        let (mut patched, mut patcher) = (network(&[]), Patcher::new());
        (patcher.values, patcher.ranks) = (values.to_vec(), vec![0, 0, 1]);
        for before in lists {
            for after in lists {
                patcher.patch(&mut patched, before);
                patcher.patch(&mut patched, after);
                assert!(patched == network(after), "{before:?} to {after:?}: {patched:?}");
            }
        }
    }

    #[test]
    fn a_set_is_patched() {
        let lists: [&[u32]; 8] = [&[], &[0], &[1], &[2], &[0, 1], &[0, 2], &[1, 2], &[0, 1, 2]];
        patches_are_right(Network::new_unordered_duplicating, &lists);
    }

    #[test]
    fn a_multiset_is_patched() {
        let lists: [&[u32]; 9] =
            [&[], &[0], &[1], &[0, 0], &[0, 1], &[0, 0, 0], &[0, 0, 2], &[1, 2, 2], &[0, 1, 1, 2, 2, 2]];
        patches_are_right(Network::new_unordered_nonduplicating, &lists);
    }

    #[test]
    fn channels_are_patched() {
        let lists: [&[u32]; 9] = [&[], &[0], &[1], &[0, 0], &[0, 1], &[1, 0], &[0, 1, 2], &[1, 0, 2, 2], &[2]];
        patches_are_right(Network::new_ordered, &lists);
    }
}
