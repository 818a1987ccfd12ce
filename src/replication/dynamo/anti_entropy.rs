//! Anti-entropy: a node pulls what it lacks from one peer at a time, by comparing Merkle trees.
//!
//! A new replica gets its keys in the same way. Because it pulls, it gets each key once, however many peers hold it.

use super::storage::Batch;
use super::{Entries, Message, Step};
use crate::event::{Data, Emit};
use crate::merkle::spans_per_message;
use crate::merkle::{Description, Span, Summary};
use stateright::actor::Id;
use std::collections::BTreeSet;

/// A pull from one peer, with one message in flight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Session {
    peer: Id,
    spans: BTreeSet<Span>,
    /// Whether the peer has responded since the last round.
    is_advancing: bool,
}

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Starts a comparison with the next peer, unless a session is advancing.
    pub(super) fn compare(&mut self) {
        if let Some(session) = &mut self.state.session
            && std::mem::take(&mut session.is_advancing)
        {
            return;
        }
        self.state.session = None;
        let Some(peer) = self.peer_after(self.state.compared_peer) else { return };
        self.state.compared_peer = peer;
        let summaries =
            Vec::from_iter(self.state.layout.own.iter().map(|span| (*span, self.state.tree.summary(*span))));
        if !summaries.is_empty() {
            self.out.wire(peer, Message::Compare(self.state.pull_phases.contains(&peer), summaries));
        }
    }

    pub(super) fn on_compare(&mut self, from: Id, phase: bool, summaries: &[(Span, Summary)]) {
        let differs = |(span, theirs): &&(Span, Summary)| {
            let ours = self.state.tree.summary(*span);
            ours.count() > 0 && ours != *theirs
        };
        let spans = Vec::from_iter(summaries.iter().filter(differs).map(|(span, _)| *span));
        if !spans.is_empty() {
            self.out.wire(from, Message::Diverged(phase, spans));
        }
    }

    pub(super) fn on_diverged(&mut self, from: Id, phase: bool, spans: Vec<Span>) {
        if self.state.session.is_none() && phase == self.state.pull_phases.contains(&from) {
            self.pull(from, spans);
        }
    }

    pub(super) fn on_pull(&mut self, from: Id, descriptions: &[Description]) {
        let (mut batch, mut spans) = (Batch::new(self.node.batch_bytes), Vec::new());
        for theirs in descriptions {
            spans.extend(self.state.tree.differing_spans(theirs));
            let mut last = None;
            for (position, key) in self.state.tree.differing_keys(theirs) {
                // Keys at one position stay together, because a span cannot separate them.
                if batch.is_full() && last != Some(position) {
                    spans.push(Span::new(position, theirs.span().last()));
                    break;
                }
                batch.push(key, &self.state.storage.data[key]);
                last = Some(position);
            }
        }
        self.out.wire(from, Message::Pulled(batch.entries, spans));
    }

    pub(super) fn on_pulled(&mut self, from: Id, entries: Entries<K, V>, spans: Vec<Span>) {
        entries.into_iter().for_each(|(key, versions)| self.store(key, &versions));
        // A late response revives its session, so that a link that is slower than the interval still makes progress.
        if self.state.session.as_ref().is_none_or(|session| session.peer == from) {
            self.pull(from, spans);
        }
    }

    /// Adds spans to the session and asks about the first ones, or ends the session if none is left.
    fn pull(&mut self, peer: Id, more: Vec<Span>) {
        let mut spans = self.state.session.take().map(|session| session.spans).unwrap_or_default();
        spans.extend(more);
        let next = std::iter::from_fn(|| spans.pop_first()).take(spans_per_message(self.node.batch_bytes));
        let descriptions = Vec::from_iter(next.map(|span| self.state.tree.describe(span)));
        if !descriptions.is_empty() {
            self.out.wire(peer, Message::Pull(descriptions));
            self.state.pull_phases = &self.state.pull_phases ^ &BTreeSet::from([peer]);
            self.state.session = Some(Session { peer, spans, is_advancing: true });
        }
    }
}
