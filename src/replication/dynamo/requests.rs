//! Reads and writes at their contact node: quorums, failover, fallbacks and read repair.

use super::absence::Stage;
use super::{Clock, Context, Error, Indication, Message, Outline, Step, Tag, Timer, Versions};
use crate::crdt::Dot;
use crate::event::{Data, Emit};
use crate::merkle::digest;
use crate::size;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// The unit in which the size of a response is estimated. The number of requests alone bounds smaller ones.
const RESPONSE_UNIT: u64 = 16 << 10;

/// The open requests of a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Requests<K, V> {
    started: u64,
    pub active: BTreeMap<Tag, Operation<K, V>>,
    active_bytes: u64,
    /// The expected size of the response to a read, which is that of the largest recent one.
    response_bytes: u64,
    waiting: VecDeque<Operation<K, V>>,
}

impl<K, V> Default for Requests<K, V> {
    fn default() -> Self {
        Requests { started: 0, active: BTreeMap::new(), active_bytes: 0, response_bytes: 0, waiting: VecDeque::new() }
    }
}

/// A request. It outlives its response, until the remaining replicas have responded or are suspected.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Operation<K, V> {
    /// The application's number, until the response.
    number: Option<u64>,
    key: K,
    bytes: u64,
    phase: Phase<V>,
    pub stage: Stage,
    replicas: Vec<Id>,
    /// Each node that was asked, with the replica for which it stands: itself, unless it is a fallback.
    asked: BTreeMap<Id, Id>,
    /// The replicas that have responded, themselves or through a fallback.
    responded: BTreeSet<Id>,
    timeouts: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Phase<V> {
    /// A value and its context wait for a dot from a coordinator.
    Coordinating(V, Clock),
    Writing(Arc<Versions<V>>),
    /// The merge of all responses, and the response of each replica.
    Reading(Versions<V>, BTreeMap<Id, Outline>),
}

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Returns the clock of a context for `key`.
    pub(super) fn clock_of(&self, key: &K, context: Context) -> Result<Clock, Error> {
        context.validate(self.scope(key), self.node.processes)
    }

    fn scope(&self, key: &K) -> u64 {
        digest(&(self.node.cluster, key))
    }

    pub(super) fn enqueue(&mut self, number: u64, key: K, phase: Phase<V>) -> Result<(), Error> {
        let requests = &mut self.state.requests;
        let bytes = size::of(&key) + if let Phase::Coordinating(value, _) = &phase { size::of(value) } else { 0 };
        if bytes > self.node.value_bytes {
            return Err(Error::TooLarge { bytes, limit: self.node.value_bytes });
        }
        if requests.active.len() + requests.waiting.len() >= self.node.max_requests {
            return Err(Error::Overloaded(self.node.max_requests));
        }
        requests.waiting.push_back(Operation::new(number, key, bytes, phase));
        Ok(())
    }

    /// Ends a read, and lets it wait for another turn with what it has found.
    fn read_again(&mut self, operation: &mut Operation<K, V>, stage: Stage) {
        let (Some(number), Phase::Reading(merged, _)) = (operation.number.take(), &operation.phase) else { return };
        let phase = Phase::Reading(merged.clone(), BTreeMap::new());
        let next = Operation::new(number, operation.key.clone(), size::of(&operation.key), phase);
        self.state.requests.waiting.push_front(Operation { stage, timeouts: operation.timeouts, ..next });
    }

    /// Starts waiting requests while the window has room.
    pub(super) fn admit(&mut self) {
        while self.state.requests.active.len() < self.node.window
            && self.state.requests.active_bytes <= self.node.window_bytes
            && let Some(mut operation) = self.state.requests.waiting.pop_front()
        {
            self.state.requests.started += 1;
            self.state.requests.active_bytes += operation.bytes;
            if let Phase::Reading(..) = operation.phase {
                operation.bytes += self.state.requests.response_bytes;
                self.state.requests.active_bytes += self.state.requests.response_bytes;
            }
            let tag = (self.state.storage.incarnation, self.state.requests.started);
            operation.replicas = match operation.stage {
                Stage::Search(_) => self.possible_holders(),
                Stage::First | Stage::Confirm(_) => self.replicas(digest(&operation.key)),
            };
            self.ask(tag, &mut operation);
            self.state.requests.active.insert(tag, operation);
        }
    }

    /// Sends the message of the current phase for the replicas that have not responded, and sets the timeout.
    fn ask(&mut self, tag: Tag, operation: &mut Operation<K, V>) {
        let mut targets = self.targets(operation);
        if let Phase::Coordinating(..) = operation.phase {
            // Replicas coordinate if they can, because each coordinator adds an entry to the key's clock.
            let rank = |&(node, replica): &(Id, Id)| {
                let is_suspected = self.state.suspected.contains(&node);
                (is_suspected, operation.asked.contains_key(&node), node != replica, node != self.id)
            };
            targets = Vec::from_iter(targets.into_iter().min_by_key(rank));
        } else if let Phase::Reading(..) = operation.phase {
            let replaced = targets.iter().filter(|(node, replica)| node != replica).map(|(_, replica)| *replica);
            let slow = Vec::from_iter(replaced.filter(|replica| self.may_be_slow(*replica)));
            targets.extend(slow.into_iter().map(|replica| (replica, replica)));
        }
        for (node, replica) in targets {
            let key = operation.key.clone();
            let message = match &operation.phase {
                Phase::Coordinating(value, context) => {
                    let replica = if node == self.id { replica } else { self.id };
                    Message::Coordinate(tag, replica, key, value.clone(), context.clone())
                }
                Phase::Writing(write) => Message::Store(tag, replica, key, write.clone()),
                Phase::Reading(..) => Message::Fetch(tag, key),
            };
            operation.asked.insert(node, replica);
            self.out.wire(node, message);
        }
        self.set_timer(Timer::Request(tag));
    }

    /// Returns the node to ask for each replica that has not responded. Under sloppy quorums, the next healthy node of
    /// the preference list stands in for a suspected replica.
    fn targets(&self, operation: &Operation<K, V>) -> Vec<(Id, Id)> {
        let is_healthy = |node: &Id| !self.state.suspected.contains(node);
        let mut targets: Vec<(Id, Id)> = Vec::new();
        for &replica in operation.replicas.iter().filter(|replica| !operation.responded.contains(replica)) {
            // A fallback stands for one replica only, so that a quorum consists of different nodes.
            let is_free = |node: &Id| {
                !operation.replicas.contains(node)
                    && operation.asked.get(node).is_none_or(|other| *other == replica)
                    && targets.iter().all(|(taken, _)| taken != node)
            };
            let fallback = || self.preference_list(digest(&operation.key)).filter(is_healthy).find(is_free);
            // Without this: mutant strict_quorums_use_fallbacks.
            let node = if self.node.is_sloppy && !is_healthy(&replica) { fallback() } else { None };
            targets.push((node.unwrap_or(replica), replica));
        }
        targets
    }

    pub(super) fn on_coordinated(&mut self, tag: Tag, dot: Dot) {
        self.update(tag, |step, operation| {
            // After a failover, the slower coordinator's dot stays unused.
            let Phase::Coordinating(value, context) = &operation.phase else { return };
            operation.phase = Phase::Writing(Arc::new(Versions::put(context.clone(), dot, value.clone())));
            step.ask(tag, operation);
        });
    }

    pub(super) fn on_refused(&mut self, tag: Tag) {
        self.update(tag, |step, operation| {
            if let Phase::Coordinating(..) = operation.phase {
                step.fail(operation, Error::TooManySiblings(step.node.max_siblings));
            }
        });
    }

    pub(super) fn on_stored(&mut self, from: Id, tag: Tag) {
        self.update(tag, |_, operation| operation.responded.extend(operation.asked.get(&from)));
    }

    pub(super) fn on_fetched(&mut self, from: Id, tag: Tag, versions: &Versions<V>) {
        let expected = &mut self.state.requests.response_bytes;
        *expected = size::of(versions).max(*expected / 8 * 7) / RESPONSE_UNIT * RESPONSE_UNIT;
        self.update(tag, |step, operation| {
            let Phase::Reading(merged, responses) = &mut operation.phase else { return };
            merged.merge(versions);
            responses.insert(from, versions.outline());
            let Some(&replica) = operation.asked.get(&from) else { return };
            // Without this: mutant fallback_reports_absence.
            if replica != from && merged.siblings().is_empty() && step.may_be_slow(replica) {
                operation.asked.remove(&from);
            } else {
                operation.responded.insert(replica);
            }
        });
    }

    pub(super) fn on_request_timeout(&mut self, tag: Tag) {
        self.update(tag, |step, operation| {
            step.state.suspected.extend(operation.silent_nodes());
            operation.timeouts += 1;
            let (responses, quorum) = (operation.responded.len(), step.quorum(operation));
            if operation.timeouts < step.node.attempts {
                step.retry(tag, operation);
            } else if responses < quorum {
                step.fail(operation, Error::Unavailable { responses, quorum });
            }
        });
    }

    /// Reads that were admitted before their size was known would overflow the replicas' queues again.
    fn retry(&mut self, tag: Tag, operation: &mut Operation<K, V>) {
        if matches!(operation.phase, Phase::Reading(..)) && 2 * operation.bytes < self.state.requests.response_bytes {
            self.read_again(operation, operation.stage.clone());
        } else {
            self.ask(tag, operation);
        }
    }

    fn fail(&mut self, operation: &mut Operation<K, V>, error: Error) {
        operation.asked.clear();
        if let Some(number) = operation.number.take() {
            self.out.indicate(self.id, Indication::Failed(number, error));
        }
    }

    fn quorum(&self, operation: &Operation<K, V>) -> usize {
        match (&operation.phase, &operation.stage) {
            // These include one of the W nodes that have an acknowledged write.
            (_, Stage::Search(_)) => (operation.replicas.len() + 1).saturating_sub(self.node.write_quorum),
            (Phase::Reading(..), _) => self.node.read_quorum,
            _ => self.node.write_quorum,
        }
    }

    /// Changes an active request. Then responds if it has its quorum, and ends it if it awaits nothing more.
    fn update(&mut self, tag: Tag, change: impl FnOnce(&mut Self, &mut Operation<K, V>)) {
        let Some(mut operation) = self.state.requests.active.remove(&tag) else { return };
        change(self, &mut operation);
        // Without this: mutant responds_before_the_quorum.
        if operation.responded.len() >= self.quorum(&operation) {
            self.respond(&mut operation);
        }
        if operation.number.is_some() || self.expects_responses(&operation) {
            self.state.requests.active.insert(tag, operation);
        } else {
            self.state.requests.active_bytes -= operation.bytes;
            self.out.cancel_timer(Timer::Request(tag));
            self.repair(operation);
        }
    }

    fn expects_responses(&self, operation: &Operation<K, V>) -> bool {
        operation.silent_nodes().any(|node| !self.state.suspected.contains(&node))
    }

    fn respond(&mut self, operation: &mut Operation<K, V>) {
        if matches!(&operation.phase, Phase::Reading(merged, _) if merged.siblings().is_empty()) {
            // A node that has lost its disk may have been one of the W, so a search awaits all that can respond.
            if matches!(operation.stage, Stage::Search(_)) && self.expects_responses(operation) {
                return;
            }
            // Fallbacks lack old keys, so they must not outrun a replica that is healthy.
            // Without this: mutant fallback_outruns_replica.
            if operation.has_fallback() && self.expects_responses(operation) {
                return;
            }
            if let Some(stage) = self.next_stage(operation) {
                return self.read_again(operation, stage);
            }
        }
        let Some(number) = operation.number.take() else { return };
        let Phase::Reading(merged, _) = &operation.phase else {
            return self.out.indicate(self.id, Indication::Done(number));
        };
        let values = BTreeSet::from_iter(merged.siblings().iter().map(|(_, value)| value));
        let context = Context { scope: self.scope(&operation.key), clock: merged.clock().clone() };
        self.out.indicate(self.id, Indication::Values(number, values.into_iter().cloned().collect(), context));
    }

    /// Sends the result of a read to the replicas that have responded with less.
    fn repair(&mut self, operation: Operation<K, V>) {
        let (Phase::Reading(merged, responses), Stage::First | Stage::Confirm(_)) = (operation.phase, operation.stage)
        else {
            return;
        };
        let merged = Arc::new(merged);
        for (node, outline) in responses {
            // Without this: mutant no_read_repair.
            if operation.replicas.contains(&node) && !outline.covers(&merged) {
                self.out.wire(node, Message::Repair(operation.key.clone(), merged.clone()));
            }
        }
    }
}

impl<K, V> Operation<K, V> {
    fn new(number: u64, key: K, bytes: u64, phase: Phase<V>) -> Self {
        let (number, (replicas, asked, responded)) = (Some(number), Default::default());
        Operation { number, key, bytes, phase, stage: Stage::First, replicas, asked, responded, timeouts: 0 }
    }

    fn has_fallback(&self) -> bool {
        self.asked.iter().any(|(node, replica)| node != replica)
    }

    /// Returns the nodes that were asked for a replica that has not responded.
    fn silent_nodes(&self) -> impl Iterator<Item = Id> {
        self.asked.iter().filter(|(_, replica)| !self.responded.contains(replica)).map(|(node, _)| *node)
    }
}
