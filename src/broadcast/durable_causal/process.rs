//! The handlers of updates: a new one is sent to all peers, and a process that has missed some requests them.

use super::{Body, DurableCausal, Error, Indication, Log, Message, Request, Snapshot, Update, lacking};
use crate::broadcast::Deliver;
use crate::event::{Data, Emit, Event, others};
use crate::time::vector::VectorClock;
use stateright::actor::{Actor, Id, Out};
use std::collections::BTreeMap;

/// Added to the number of parts in a probe, and returned in the offer. No snapshot has as many parts.
pub(super) const PROBE: usize = 1 << 31;

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P, S> {
    /// The durable part, always equal to what is saved.
    pub log: Log<P, S>,
    /// The other processes.
    pub peers: BTreeMap<Id, Peer<S>>,
    /// The total weight of the updates delivered since the last snapshot request.
    pub uncovered: u64,
}

/// What a process knows about a peer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Peer<S> {
    /// The updates that the peer is known to have saved.
    pub version: VectorClock,
    /// The snapshot that is being sent to the peer.
    pub leaving: Option<Snapshot<S>>,
    /// The parts of a snapshot received from the peer so far.
    ///
    /// While an [offer](Body::Part) from the peer is accepted, the version has an additional last entry, `u64::MAX`.
    pub arriving: Option<Snapshot<S>>,
}

impl<P, S> State<P, S> {
    pub(super) fn new(log: Log<P, S>, processes: usize, id: Id) -> Self {
        let peer = |id| (id, Peer { version: VectorClock::default(), leaving: None, arriving: None });
        State { log, peers: others(processes, id).map(peer).collect(), uncovered: 0 }
    }
}

/// A process while it takes a step.
pub(super) struct Process<'a, P: Data, S: Data> {
    pub logged: &'a DurableCausal<P, S>,
    pub id: Id,
    pub state: &'a mut State<P, S>,
    pub out: &'a mut Out<DurableCausal<P, S>>,
}

impl<P: Data, S: Data> Process<'_, P, S> {
    pub(super) fn on_start(&mut self) {
        let log = self.state.log.clone();
        if log.format != self.logged.format {
            return self.refuse(Error::LogFormat(log.format));
        }
        log.snapshots.iter().for_each(|snapshot| self.out.indicate(self.id, Indication::Merge(snapshot.clone())));
        self.deliver(lacking(&log, log.covered()).cloned().collect());
        self.out.set_timer((), self.logged.interval..self.logged.interval);
    }

    pub(super) fn on_event(&mut self, from: Id, event: <DurableCausal<P, S> as Actor>::Msg) {
        match event {
            _ if self.state.log.format != self.logged.format => self.refuse(Error::LogFormat(self.state.log.format)),
            Event::Request(Request::Broadcast(payload)) => self.broadcast(payload),
            Event::Request(Request::Snapshot(snapshot)) => self.on_snapshot(snapshot),
            Event::Wire(Message { format, .. }) if format != self.logged.format => {
                self.refuse(Error::PeerFormat(from, format))
            }
            Event::Wire(Message { version, body, .. }) => self.on_message(from, &version, body),
            Event::Indication(_) => {}
        }
    }

    fn broadcast(&mut self, payload: P) {
        let weight = self.logged.weight(&payload);
        if weight > self.logged.heaviest() {
            return self.refuse(Error::TooHeavy(weight));
        }
        let version = &self.state.log.version;
        let (depth, number) = (version.events() + 1, version.get(self.id) + 1);
        self.append(vec![Update { depth, sender: self.id, number, payload: payload.clone() }]);
        others(self.logged.processes, self.id).for_each(|to| self.send(to, Body::New(payload.clone())));
    }

    fn on_message(&mut self, from: Id, version: &VectorClock, body: Body<P, S>) {
        let Some(peer) = self.state.peers.get_mut(&from) else { return };
        let was_behind = !peer.version.at_most(&self.state.log.version);
        let before = self.state.log.version.events();
        peer.version.merge(version);
        self.make_time_for(&body);
        match body {
            Body::New(payload) => self.on_new(from, version, payload),
            Body::Ask(arrived) => self.on_ask(from, arrived),
            Body::Updates(updates) => self.append(updates),
            Body::Part { of, number: probe @ PROBE.., .. } => return self.on_offer(from, of, probe - PROBE),
            Body::Part { of, number, count, part } => self.on_part(from, of, number, count, part),
        }
        // Keep one request in flight: send the first when the process falls behind, and the next when a response has
        // advanced its version.
        let is_behind = !self.state.peers[&from].version.at_most(&self.state.log.version);
        if is_behind && (!was_behind || self.state.log.version.events() > before) {
            self.ask(from);
        }
    }

    fn on_new(&mut self, from: Id, version: &VectorClock, payload: P) {
        // Without this: mutant checks_fifo_order_only.
        if version.iter().all(|(sender, number)| sender == from || number <= self.state.log.version.get(sender)) {
            self.append(vec![Update::last_of(from, version, payload)]);
        }
    }

    fn on_ask(&mut self, from: Id, arrived: Option<(VectorClock, usize)>) {
        self.forget_what_all_have();
        let has = self.state.peers[&from].version.clone();
        self.peer(from).leaving.take_if(|snapshot| snapshot.version.at_most(&has));
        // Without this: mutant snapshot_not_sent_to_lagging_peer.
        if !self.state.log.forgotten.at_most(&has) {
            return self.send_part(from, arrived);
        }
        if let Some((_, probe @ PROBE..)) = arrived {
            return self.on_probe(from, has, probe);
        }
        let updates = self.logged.fill(lacking(&self.state.log, has));
        if !updates.is_empty() {
            self.send(from, Body::Updates(updates));
        }
    }

    pub(super) fn on_interval(&mut self) {
        self.out.set_timer((), self.logged.interval..self.logged.interval);
        let mut known = self.state.log.version.clone();
        for peer in others(self.logged.processes, self.id) {
            known.merge(&self.state.peers[&peer].version);
            self.probe(peer);
        }
        if known != self.state.log.version {
            self.out.indicate(self.id, Indication::Lacking(known.events() - self.state.log.version.events()));
        }
    }

    /// Saves and delivers the updates that are new. Their dependencies must already be in the log.
    fn append(&mut self, mut updates: Vec<Update<P>>) {
        updates.retain(|update| self.state.log.append(update));
        if !updates.is_empty() {
            self.save();
            self.deliver(updates);
        }
    }

    fn deliver(&mut self, updates: Vec<Update<P>>) {
        if !updates.is_empty() {
            let weight = updates.iter().map(|update| self.logged.weight(&update.payload)).sum();
            let delivered = updates.into_iter().map(|Update { sender, payload, .. }| Deliver { sender, payload });
            self.out.indicate(self.id, Indication::Deliver(delivered.collect()));
            self.count_towards_snapshot(weight);
        }
    }

    pub(super) fn peer(&mut self, id: Id) -> &mut Peer<S> {
        self.state.peers.get_mut(&id).expect("messages of strangers are dropped")
    }

    pub(super) fn send(&mut self, to: Id, body: Body<P, S>) {
        self.out.wire(to, Message { format: self.logged.format, version: self.state.log.version.clone(), body });
    }

    pub(super) fn save(&mut self) {
        self.out.save(self.state.log.clone());
    }

    pub(super) fn refuse(&mut self, error: Error) {
        self.out.indicate(self.id, Indication::Error(error));
    }
}
