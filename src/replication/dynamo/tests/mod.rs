//! Runs that are too long or too large for model checking.

mod absence;
mod background;
mod changes;
mod examples;
mod races;
mod repair;
mod requests;

use super::*;
use crate::by_hand::Cluster;
use crate::crdt::Dot;
use std::num::NonZeroUsize;

type Node = Dynamo<u32, u32>;

/// A cluster in which some nodes are unreachable.
struct Test {
    cluster: Cluster<Node>,
    down: Vec<usize>,
}

/// Returns a node in whose ring every preference list is `order`. The first `founders` of these are members.
fn ordered(order: &[usize], founders: usize, nrw: (usize, usize, usize)) -> Node {
    let place = |node| order.iter().position(|other| *other == node).unwrap() as u64;
    Dynamo::new(order.len(), order[..founders].to_vec(), nrw).unwrap().tokens(|node| vec![place(node)])
}

fn count(count: usize) -> NonZeroUsize {
    NonZeroUsize::new(count).unwrap()
}

fn put(key: u32, value: u32) -> Request<u32, u32> {
    Request::Put { number: 0, key, value, context: Context::default() }
}

impl Test {
    fn new(node: Node) -> Self {
        Test { cluster: Cluster::new(vec![node.clone(); node.processes]), down: Vec::new() }
    }

    fn state(&self, node: usize) -> &State<u32, u32> {
        &self.cluster.processes[node].state
    }

    /// Delivers all messages between live nodes, and returns their number.
    fn settle(&mut self) -> usize {
        self.cluster.settle_but(|from, to| self.down.contains(&from) || self.down.contains(&to))
    }

    /// Delivers the oldest message, and returns it with its receiver.
    fn deliver(&mut self) -> Option<(usize, Message<u32, u32>)> {
        let (_, to, message) = self.cluster.in_flight.front()?.clone();
        self.cluster.deliver(0);
        Some((to, message))
    }

    /// Makes a request, lets it time out until it has ended, and returns the response.
    fn call(&mut self, node: usize, request: Request<u32, u32>) -> Indication<u32> {
        self.cluster.request(node, request);
        self.settle();
        while let Some(&tag) = self.state(node).requests.active.keys().next() {
            self.cluster.timeout(node, Timer::Request(tag));
            self.settle();
        }
        assert_eq!(self.cluster.told[node].len(), 1);
        self.cluster.told[node].remove(0)
    }

    fn put(&mut self, node: usize, key: u32, value: u32, context: &Context) {
        let context = context.clone();
        assert_eq!(self.call(node, Request::Put { number: 7, key, value, context }), Indication::Done(7));
    }

    fn get(&mut self, node: usize, key: u32) -> (Vec<u32>, Context) {
        match self.call(node, Request::Get { number: 0, key }) {
            Indication::Values(_, values, context) => (values, context),
            other => panic!("{other:?}"),
        }
    }

    fn status(&mut self, node: usize) -> Status {
        match self.call(node, Request::Status { number: 0 }) {
            Indication::Status(_, status) => status,
            other => panic!("{other:?}"),
        }
    }

    /// Fires a timer at each node in turn, once for each peer.
    fn rounds(&mut self, timer: Timer) {
        let nodes = self.cluster.processes.len();
        for node in (1..nodes).flat_map(|_| 0..nodes) {
            self.cluster.timeout(node, timer);
            self.settle();
        }
    }

    /// Returns the nodes whose saved data has the key.
    fn holders(&self, key: u32) -> Vec<usize> {
        (0..self.cluster.processes.len()).filter(|node| self.saved(*node).data.contains_key(&key)).collect()
    }

    /// Returns the holder and the replica of each saved hint.
    fn hints(&self) -> Vec<(usize, usize)> {
        let of = |node| self.saved(node).hints.keys().map(move |(replica, _)| (node, usize::from(*replica)));
        (0..self.cluster.processes.len()).flat_map(of).collect()
    }

    fn saved(&self, node: usize) -> &Storage<u32, u32> {
        self.cluster.processes[node].storage.as_ref().unwrap()
    }
}
