//! The safety properties of broadcast, on long histories.

use super::DeliveryOrder;
use std::collections::{BTreeMap, HashMap};
use std::fmt::Debug;
use std::hash::Hash;
use synod::broadcast::{Broadcast, Deliver};
use synod::runtime::replay::Observed;
use synod_testkit::replay::{self, Entry, OracleError, require};

/// Checks no creation, no duplication and the delivery order. Payloads need not be distinct.
///
/// By default, a node that restarts has delivered nothing: it may deliver earlier messages again, and must keep the
/// order from the first message on. The order of a sender's messages is required within each of its incarnations.
#[derive(Clone, Copy, Debug)]
pub struct Oracle {
    order: DeliveryOrder,
    resumes: bool,
}

impl Oracle {
    /// Creates an oracle for this delivery order. For FIFO or causal total order, use two oracles.
    pub fn new(order: DeliveryOrder) -> Self {
        Oracle { order, resumes: false }
    }

    /// Expects a node that restarts to continue where it stopped, so that delivering a message again is a duplicate.
    /// The order at that node is not checked after the restart, because the crash may have lost indications.
    pub fn resuming(self) -> Self {
        Oracle { resumes: true, ..self }
    }
}

/// A sender and a payload, by their index among the distinct ones.
type Message = usize;

/// A message, and the number of its copies that must have been delivered.
type Dependency = (Message, usize);

/// The direct predecessors of one broadcast. Each was checked against its own predecessors when it was delivered.
struct Past {
    /// The sender's previous broadcast.
    previous: Option<Dependency>,
    /// What the sender has delivered since then.
    delivered: Vec<Dependency>,
}

#[derive(Default)]
struct Node {
    incarnation: usize,
    previous: Option<Dependency>,
    since_previous: Vec<Dependency>,
    delivered: HashMap<Message, usize>,
    deliveries: usize,
}

impl Node {
    fn has<'a>(&self, dependencies: impl IntoIterator<Item = &'a Dependency>) -> bool {
        dependencies.into_iter().all(|(message, copies)| self.delivered.get(message) >= Some(copies))
    }
}

impl<V: Eq + Hash + Debug> replay::Oracle<Broadcast<V>, Deliver<V>> for Oracle {
    fn check(&self, history: &[Entry<Broadcast<V>, Deliver<V>>]) -> Result<(), OracleError> {
        let mut messages = HashMap::new();
        // For each message, its broadcasts by each incarnation of the sender.
        let mut broadcasts: Vec<BTreeMap<usize, Vec<Past>>> = Vec::new();
        let (mut nodes, mut sequence) = (BTreeMap::<usize, Node>::new(), Vec::new());
        for entry in history {
            let node = nodes.entry(entry.node).or_default();
            match &entry.event {
                Observed::Request(Broadcast(payload)) => {
                    let message = *messages.entry((entry.node, payload)).or_insert(broadcasts.len());
                    broadcasts.resize_with(messages.len(), BTreeMap::new);
                    let copies = broadcasts[message].entry(node.incarnation).or_default();
                    copies.push(Past { previous: node.previous, delivered: std::mem::take(&mut node.since_previous) });
                    node.previous = Some((message, copies.len()));
                }
                Observed::Indication(Deliver { sender, payload }) => {
                    let message = messages.get(&(usize::from(*sender), payload));
                    let message = *message.ok_or_else(|| OracleError::violated("no creation", entry))?;
                    let copy = 1 + node.delivered.get(&message).unwrap_or(&0);
                    let is_among = |is_ready: &dyn Fn(&Past) -> bool| {
                        copy <= broadcasts[message].values().map(|copies| copies.partition_point(is_ready)).sum()
                    };
                    require(is_among(&|_| true), "no duplication", entry)?;
                    if !(self.resumes && node.incarnation > 0) {
                        self.check_order(node, is_among, entry)?;
                        if self.order == DeliveryOrder::Total {
                            sequence.extend((node.deliveries == sequence.len()).then_some(message));
                            require(sequence[node.deliveries] == message, "total order", entry)?;
                        }
                    }
                    node.delivered.insert(message, copy);
                    node.deliveries += 1;
                    node.since_previous.extend((self.order == DeliveryOrder::Causal).then_some((message, copy)));
                }
                Observed::Restart => {
                    let delivered = if self.resumes { std::mem::take(&mut node.delivered) } else { HashMap::new() };
                    *node = Node { incarnation: node.incarnation + 1, delivered, ..Node::default() };
                }
                _ => {}
            }
        }
        Ok(())
    }
}

impl Oracle {
    /// Checks FIFO and causal order. `is_among` returns whether the delivery can be a broadcast that meets a condition.
    fn check_order(
        &self,
        node: &Node,
        is_among: impl Fn(&dyn Fn(&Past) -> bool) -> bool,
        entry: &Entry<impl Debug, impl Debug>,
    ) -> Result<(), OracleError> {
        if matches!(self.order, DeliveryOrder::Fifo | DeliveryOrder::Causal) {
            require(is_among(&|past| node.has(&past.previous)), "FIFO order", entry)?;
            require(is_among(&|past| node.has(&past.previous) && node.has(&past.delivered)), "causal order", entry)?;
        }
        Ok(())
    }
}
