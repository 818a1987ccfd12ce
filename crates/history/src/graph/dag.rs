//! A directed acyclic graph that keeps a topological order while edges are added and removed.

use super::sequence::Sequence;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

pub const NONE: u32 = u32::MAX;

const FORWARD: usize = 0;
const BACKWARD: usize = 1;

/// The lead of the backward search. Moving a stale read back disturbs less than moving many writes forward.
const HEAD_START: usize = 16;

pub struct Edge<L> {
    pub from: u32,
    pub to: u32,
    pub label: L,
    /// The next edge out of `from`, and the next into `to`.
    next: [u32; 2],
}

/// The nodes that must move so that an edge points forward.
pub struct Shift {
    nodes: Vec<u32>,
    direction: usize,
    past: u32,
}

pub struct Dag<L> {
    pub edges: Vec<Edge<L>>,
    /// The first edge out of each node, and the first into it.
    first: Vec<[u32; 2]>,
    order: Sequence,
    /// The last search that reached each node.
    marks: Vec<u64>,
    mark: u64,
    /// For [`Self::cheapest_path`]: the cost of reaching each marked node, and the edge taken.
    reached: Vec<(u64, u32)>,
    /// The number of edges followed by searches.
    pub work: u64,
}

impl<L> Dag<L> {
    pub fn new(nodes: usize) -> Self {
        let (first, order) = (vec![[NONE; 2]; nodes], Sequence::default());
        Dag { edges: Vec::new(), first, order, marks: Vec::new(), mark: 0, reached: Vec::new(), work: 0 }
    }

    pub fn len(&self) -> usize {
        self.first.len()
    }

    pub fn add_node(&mut self) -> u32 {
        self.first.push([NONE; 2]);
        self.first.len() as u32 - 1
    }

    /// Adds an edge. After [`Self::sort`], it must point forward.
    pub fn link(&mut self, from: u32, to: u32, label: L) {
        let edge = self.edges.len() as u32;
        let next = [(from, FORWARD), (to, BACKWARD)]
            .map(|(node, direction)| std::mem::replace(&mut self.first[node as usize][direction], edge));
        self.edges.push(Edge { from, to, label, next });
    }

    /// Removes all but the first `count` edges.
    pub fn truncate(&mut self, count: usize) {
        for edge in self.edges.drain(count..).rev() {
            self.first[edge.from as usize][FORWARD] = edge.next[FORWARD];
            self.first[edge.to as usize][BACKWARD] = edge.next[BACKWARD];
        }
    }

    pub fn position(&self, node: u32) -> u64 {
        self.order.position(node)
    }

    /// Sorts the nodes topologically. Each of `preferred` comes as early in turn as its ancestors allow. The nodes from
    /// `eager` on directly follow their last predecessor. Returns the nodes of a cycle if there is one.
    pub fn sort(&mut self, preferred: impl Iterator<Item = u32>, eager: u32) -> Result<(), Vec<u32>> {
        (self.marks, self.reached) = (vec![0; self.len()], vec![(0, NONE); self.len()]);
        let mut waiting = vec![0_u32; self.len()];
        self.edges.iter().for_each(|edge| waiting[edge.to as usize] += 1);
        let (mut is_entered, mut is_placed) = (vec![false; self.len()], vec![false; self.len()]);
        let (mut order, mut path, mut ready) = (Vec::with_capacity(self.len()), Vec::new(), Vec::new());
        for root in preferred.chain(0..self.len() as u32) {
            if !is_placed[root as usize] {
                is_entered[root as usize] = true;
                path.push((root, self.first[root as usize][BACKWARD]));
            }
            while let Some((node, next)) = path.last_mut() {
                if let Some(edge) = self.edges.get(*next as usize) {
                    *next = edge.next[BACKWARD];
                    if is_placed[edge.from as usize] {
                        continue;
                    }
                    if std::mem::replace(&mut is_entered[edge.from as usize], true) {
                        let cycle = path.iter().rev().map(|(node, _)| *node).take_while(|node| *node != edge.from);
                        return Err([edge.from].into_iter().chain(cycle).collect());
                    }
                    path.push((edge.from, self.first[edge.from as usize][BACKWARD]));
                    continue;
                }
                ready.extend(Some(*node).filter(|node| !is_placed[*node as usize]));
                path.pop();
                while let Some(node) = ready.pop() {
                    is_placed[node as usize] = true;
                    order.push(node);
                    for (_, successor) in neighbors(&self.first, &self.edges, node, FORWARD) {
                        waiting[successor as usize] -= 1;
                        ready.extend((successor >= eager && waiting[successor as usize] == 0).then_some(successor));
                    }
                }
            }
        }
        self.order = Sequence::new(&order);
        Ok(())
    }

    /// Returns what must move before an edge is added, or `None` if it would close a cycle.
    ///
    /// Searches between the two nodes from both ends in turn, so the cost is that of the smaller side.
    pub fn shift_for(&mut self, from: u32, to: u32) -> Option<Shift> {
        let window = self.position(to)..=self.position(from);
        if window.is_empty() {
            return Some(Shift { nodes: Vec::new(), direction: FORWARD, past: from });
        }
        self.mark += 2;
        let marks = [self.mark, self.mark + 1];
        (self.marks[to as usize], self.marks[from as usize]) = (marks[FORWARD], marks[BACKWARD]);
        let (mut found, mut visited) = ([vec![to], vec![from]], [0; 2]);
        loop {
            let direction = if visited[BACKWARD] < visited[FORWARD] + HEAD_START { BACKWARD } else { FORWARD };
            let Some(&node) = found[direction].get(visited[direction]) else {
                let nodes = std::mem::take(&mut found[direction]);
                return Some(Shift { nodes, direction, past: [from, to][direction] });
            };
            visited[direction] += 1;
            for (_, next) in neighbors(&self.first, &self.edges, node, direction) {
                self.work += 1;
                let mark = &mut self.marks[next as usize];
                if *mark == marks[1 - direction] {
                    return None;
                }
                if *mark != marks[direction] && window.contains(&self.order.position(next)) {
                    *mark = marks[direction];
                    found[direction].push(next);
                }
            }
        }
    }

    /// Moves nodes one at a time, and calls `moved` after each.
    pub fn apply(&mut self, Shift { mut nodes, direction, past }: Shift, mut moved: impl FnMut(&Self, u32)) {
        nodes.sort_unstable_by_key(|node| self.position(*node));
        if direction == FORWARD {
            nodes.reverse();
        }
        for node in nodes {
            if direction == FORWARD {
                self.order.move_after(node, past)
            } else {
                self.order.move_before(node, past)
            }
            moved(self, node);
        }
    }

    /// Returns the edges of a cheapest nonempty path, which must exist.
    pub fn cheapest_path(&mut self, from: u32, to: u32, cost: impl Fn(&L) -> u64) -> Vec<u32> {
        self.mark += 2;
        let mut queue = BinaryHeap::from([Reverse((0, from))]);
        while let Some(Reverse((distance, node))) = queue.pop() {
            if node == to && self.marks[to as usize] == self.mark {
                break;
            }
            if node != from && distance > self.reached[node as usize].0 {
                continue;
            }
            for (edge, next) in neighbors(&self.first, &self.edges, node, FORWARD) {
                self.work += 1;
                let distance = distance + cost(&self.edges[edge as usize].label);
                let is_better = self.marks[next as usize] != self.mark || distance < self.reached[next as usize].0;
                // A graph with a cycle has no order.
                if is_better && (from == to || self.order.position(next) <= self.order.position(to)) {
                    (self.marks[next as usize], self.reached[next as usize]) = (self.mark, (distance, edge));
                    queue.push(Reverse((distance, next)));
                }
            }
        }
        let before = |edge: &u32| {
            let node = self.edges[*edge as usize].from;
            (node != from).then(|| self.reached[node as usize].1)
        };
        let mut path = Vec::from_iter(std::iter::successors(Some(self.reached[to as usize].1), before));
        path.reverse();
        path
    }
}

/// Returns the edges of a node in a direction, each with the node at its other end.
fn neighbors<L>(
    first: &[[u32; 2]],
    edges: &[Edge<L>],
    node: u32,
    direction: usize,
) -> impl Iterator<Item = (u32, u32)> {
    let mut next = first[node as usize][direction];
    std::iter::from_fn(move || {
        let edge = edges.get(next as usize)?;
        Some((std::mem::replace(&mut next, edge.next[direction]), [edge.to, edge.from][direction]))
    })
}
