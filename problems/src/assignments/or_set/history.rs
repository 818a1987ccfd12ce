//! Decides whether the reports of the replicas are those of an observed-remove set.
//!
//! The grader does not know which edits a replica has seen. So it searches for an explanation: a growing set of seen
//! edits for each replica, under which each report is right. Each element is explained by itself, and edits may be seen
//! in any order, so a design needs no causal delivery.

use super::{Edit, Elements};
use std::collections::{BTreeMap, BTreeSet};
use synod::system::Observation;

/// An event that concerns one element, with its replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Event {
    Add(usize),
    Remove(usize),
    Present(usize),
    Absent(usize),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct History {
    /// The last report of each replica.
    reported: Vec<Elements>,
    /// The edit of each replica whose effect it has yet to report. A crash may lose that report.
    unreported: Vec<Option<Edit>>,
    events: BTreeMap<u8, Vec<Event>>,
    is_explained: bool,
}

impl History {
    pub fn new(replicas: usize) -> Self {
        let reported = vec![Elements::new(); replicas];
        History { reported, unreported: vec![None; replicas], events: BTreeMap::new(), is_explained: true }
    }

    pub fn observe(&mut self, seen: &Observation<Edit, Elements>) {
        match seen {
            Observation::Request { process, request } => self.edit(usize::from(*process), *request),
            Observation::Indication { process, indication } => self.report(usize::from(*process), indication),
            Observation::Crash { process } => self.unreported[usize::from(*process)] = None,
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    fn edit(&mut self, replica: usize, edit: Edit) {
        let (element, event) = match edit {
            Edit::Add(element) => (element, Event::Add(replica)),
            Edit::Remove(element) => (element, Event::Remove(replica)),
        };
        let is_present = self.reported[replica].contains(&element);
        if is_present != matches!(edit, Edit::Add(_)) {
            self.unreported[replica] = Some(edit);
        }
        // The last report still holds, which limits what a removal can have observed.
        self.record(element, [presence(replica, is_present), event]);
    }

    fn report(&mut self, replica: usize, elements: &Elements) {
        self.unreported[replica].take_if(|edit| match *edit {
            Edit::Add(element) => elements.contains(&element),
            Edit::Remove(element) => !elements.contains(&element),
        });
        let before = std::mem::replace(&mut self.reported[replica], elements.clone());
        for element in before.symmetric_difference(elements) {
            self.record(*element, [presence(replica, elements.contains(element))]);
        }
    }

    fn record(&mut self, element: u8, new: impl IntoIterator<Item = Event>) {
        let events = self.events.entry(element).or_default();
        events.extend(new);
        self.is_explained = self.is_explained && Search::explains(events, self.reported.len(), &|_| true);
    }

    pub fn has_reported_edits(&self) -> bool {
        self.unreported.iter().all(Option::is_none)
    }

    pub fn is_explained(&self) -> bool {
        self.is_explained
    }

    /// Returns `true` if the replicas that are up report the same set, which is right if they have seen each other's
    /// edits. They may also have seen any edits of the other replicas.
    pub fn has_converged(&self, up: &[bool]) -> bool {
        let live = Vec::from_iter((0..up.len()).filter(|replica| up[*replica]));
        let Some(&first) = live.first() else { return true };
        let is_final = |(element, events): (&u8, &Vec<Event>)| {
            let is_present = self.reported[first].contains(element);
            let is_right = |explanation: &Explanation| {
                let known = live.iter().fold(0, |known, replica| known | explanation.seen[*replica]);
                explanation.views(known).any(|seen| explanation.is_present(seen) == is_present)
            };
            Search::explains(events, up.len(), &is_right)
        };
        live.iter().all(|replica| self.reported[*replica] == self.reported[first]) && self.events.iter().all(is_final)
    }
}

fn presence(replica: usize, is_present: bool) -> Event {
    if is_present { Event::Present(replica) } else { Event::Absent(replica) }
}

/// A set of the edits of one element, with a bit for each in the order of their requests.
type Edits = u8;

/// What the replicas may have seen, up to some event.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Explanation {
    /// The edits that each replica has seen.
    seen: Vec<Edits>,
    /// For each edit so far, the additions that it cancels.
    cancels: Vec<Edits>,
    additions: Edits,
}

impl Explanation {
    /// Returns the sets of edits so far that include `least`.
    fn views(&self, least: Edits) -> impl Iterator<Item = Edits> + use<> {
        (0..1 << self.cancels.len()).filter(move |seen| seen & least == least)
    }

    fn is_present(&self, seen: Edits) -> bool {
        let removals = self.cancels.iter().enumerate().filter(|(edit, _)| seen & (1 << edit) != 0);
        let cancelled = removals.fold(0, |all, (_, cancels)| all | cancels);
        seen & self.additions & !cancelled != 0
    }

    fn successors(&self, event: Event) -> Vec<Explanation> {
        let mut next = self.clone();
        let bit = 1 << self.cancels.len();
        match event {
            Event::Add(replica) => {
                next.seen[replica] |= bit;
                next.additions |= bit;
                next.cancels.push(0);
            }
            Event::Remove(replica) => {
                next.seen[replica] |= bit;
                next.cancels.push(self.seen[replica] & self.additions);
            }
            Event::Present(replica) | Event::Absent(replica) => {
                let is_right = |seen: &Edits| presence(replica, self.is_present(*seen)) == event;
                let having_seen = |seen| {
                    next.seen[replica] = seen;
                    next.clone()
                };
                return self.views(self.seen[replica]).filter(is_right).map(having_seen).collect();
            }
        }
        vec![next]
    }
}

/// A depth-first search for an explanation.
struct Search<'a> {
    accepts: &'a dyn Fn(&Explanation) -> bool,
    /// The explanations that were tried, each with the number of events after it.
    tried: BTreeSet<(usize, Explanation)>,
}

impl Search<'_> {
    /// Returns `true` if `events` have an explanation that `accepts` accepts.
    fn explains(events: &[Event], replicas: usize, accepts: &dyn Fn(&Explanation) -> bool) -> bool {
        let first = Explanation { seen: vec![0; replicas], cancels: Vec::new(), additions: 0 };
        Search { accepts, tried: BTreeSet::new() }.extends(first, events)
    }

    fn extends(&mut self, explanation: Explanation, events: &[Event]) -> bool {
        let Some((event, rest)) = events.split_first() else { return (self.accepts)(&explanation) };
        let successors = explanation.successors(*event);
        self.tried.insert((events.len(), explanation)) && successors.into_iter().any(|next| self.extends(next, rest))
    }
}

#[cfg(test)]
mod tests {
    use super::Event::{Absent, Add, Present, Remove};
    use super::*;

    fn is_explained(events: &[Event]) -> bool {
        Search::explains(events, 2, &|_| true)
    }

    #[test]
    fn a_removal_cancels_only_what_its_replica_may_have_seen() {
        assert!(is_explained(&[Add(0), Present(0), Present(1), Remove(1), Absent(0)]));
        assert!(!is_explained(&[Add(0), Present(0), Absent(1), Remove(1), Absent(0)]));
        assert!(!is_explained(&[Add(1), Present(1), Remove(1), Add(0), Present(0), Absent(0)]));
    }

    #[test]
    fn an_element_needs_an_addition_that_is_not_cancelled() {
        assert!(!is_explained(&[Present(0)]));
        assert!(!is_explained(&[Add(0), Present(1), Remove(1), Absent(1), Present(1)]));
        assert!(is_explained(&[Add(0), Present(1), Remove(1), Absent(1), Add(0), Present(1)]));
    }
}
