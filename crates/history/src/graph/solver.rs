//! Orders the writes whose order the history does not reveal.
//!
//! The solver keeps a topological order of the graph, which starts close to real time, and looks only at blocks that
//! overlap in it. If one order of two blocks closes a cycle, the other is forced. If neither does, the solver guesses.
//! If both do, it reverses the latest guess that the two cycles depend on (conflict-directed backjumping). The search
//! is complete, and exponential at worst, but real histories need few reversals.

use super::super::memory::growth;
use super::super::witness::{Dependency, Step};
use super::dag::{Dag, NONE};
use super::{Graph, Label, merged};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use synod_platform::budget::Budget;

/// The search states charged for ordering two blocks, and the number of followed edges that count as one more.
const STATES_PER_CHOICE: u64 = 4;
const EDGES_PER_STATE: u64 = 32;
/// The reversals before the first restart. The number grows, which keeps the search complete.
const FIRST_RESTART: u64 = 64;

/// Consecutive versions of a key, with the reads of the last. No other write of the key may fall within a block.
#[derive(Clone, Copy)]
pub struct Block {
    pub key: u32,
    /// The nodes of the first writer.
    pub begin: u32,
    pub commit: u32,
    pub last_commit: u32,
    /// The node after all reads of the last version, or [`NONE`].
    pub end: u32,
    pub first_response: u32,
    pub last_invocation: u32,
}

/// The proof that no order exists.
pub struct Refutation {
    pub cycle: Vec<Step>,
    /// The steps of the cycles that exclude other orders.
    pub others: Vec<Step>,
    pub assumes_order: bool,
}

/// Why an order of two blocks is excluded.
#[derive(Default)]
struct Reason {
    /// The guesses that it depends on, in ascending order.
    guesses: Vec<u32>,
    cycle: Vec<Step>,
    /// The reasons for the edges of the cycle.
    premises: Vec<u32>,
}

struct Guess {
    blocks: (u32, u32),
    /// The number of edges before the guess.
    edges: usize,
}

/// Returns whether an order was found within the budget of search states and the memory budget.
pub fn solve(graph: Graph, blocks: Vec<Block>, keys: usize, budget: &mut u64) -> Result<bool, Refutation> {
    let agenda = Agenda::new(&graph.dag, blocks, keys);
    let mut solver = Solver { graph, agenda, reasons: Vec::new(), guesses: Vec::new(), reversals: 0 };
    let mut restart_after = FIRST_RESTART;
    let memory = Budget::default();
    while let Some((first, second)) = solver.agenda.next_overlap(&solver.graph.dag) {
        let work = std::mem::take(&mut solver.graph.dag.work) + std::mem::take(&mut solver.agenda.work);
        let Some(left) = budget.checked_sub(STATES_PER_CHOICE + work / EDGES_PER_STATE) else { return Ok(false) };
        *budget = left;
        memory.record((size_of_val(&solver.reasons[..]) + size_of_val(&solver.graph.dag.edges[..])) as u64, 0);
        // Ordering two blocks adds at most three reasons and two edges.
        if !memory.allows((growth(&solver.reasons, 3) + growth(&solver.graph.dag.edges, 2)) as u64) {
            return Ok(false);
        }
        solver.separate(first, second)?;
        if solver.reversals > restart_after {
            solver.restart();
            restart_after += restart_after / 16;
        }
    }
    Ok(true)
}

struct Solver {
    graph: Graph,
    agenda: Agenda,
    reasons: Vec<Reason>,
    guesses: Vec<Guess>,
    /// The number of reversed guesses since the last restart.
    reversals: u64,
}

impl Solver {
    /// Orders two blocks, preferably as given.
    fn separate(&mut self, first: u32, second: u32) -> Result<(), Refutation> {
        match (self.obstacle(first, second), self.obstacle(second, first)) {
            (None, None) => {
                let reason = self.keep(Reason { guesses: vec![self.guesses.len() as u32], ..Reason::default() });
                self.guesses.push(Guess { blocks: (first, second), edges: self.graph.dag.edges.len() });
                self.order(first, second, reason);
            }
            (None, Some(reason)) => self.order(first, second, reason),
            (Some(reason), None) => self.order(second, first, reason),
            (Some(one), Some(other)) => {
                let mut conflict = self.derive(Vec::new(), vec![one, other]);
                let Some(latest) = conflict.guesses.pop() else { return Err(self.refutation(one, other)) };
                let Guess { blocks: (wrong_first, wrong_second), edges } = self.guesses[latest as usize];
                self.guesses.truncate(latest as usize);
                self.graph.dag.truncate(edges);
                self.reversals += 1;
                let reason = self.keep(conflict);
                self.order(wrong_second, wrong_first, reason);
            }
        }
        Ok(())
    }

    /// Drops all guesses, but keeps the order. An early wrong guess can otherwise hold up the search for very long.
    fn restart(&mut self) {
        if let Some(first) = self.guesses.first() {
            self.graph.dag.truncate(first.edges);
        }
        self.guesses.clear();
        self.reversals = 0;
    }

    /// Returns the edges that put one block before another.
    fn edges(&self, first: u32, second: u32) -> impl Iterator<Item = (u32, u32, Option<Dependency>)> + use<> {
        let (first, second) = (self.agenda.blocks[first as usize], self.agenda.blocks[second as usize]);
        let writes = (first.last_commit, second.begin, Some(Dependency::WriteWrite(first.key)));
        [writes, (first.end, second.commit, None)].into_iter().filter(|(from, ..)| *from != NONE)
    }

    /// Returns the reason why one block cannot precede another. Its two edges close a cycle only if one of them does.
    fn obstacle(&mut self, first: u32, second: u32) -> Option<u32> {
        let mut edges = self.edges(first, second);
        let (from, to, dependency) = edges.find(|(from, to, _)| self.graph.dag.shift_for(*from, *to).is_none())?;
        let reasons = &self.reasons;
        let cost = |label: &Label| {
            let inference = reasons.get(label.reason as usize).map(|reason| 2 + (reason.guesses.len() << 20) as u64);
            label.length() + inference.unwrap_or(0)
        };
        let path = self.graph.dag.cheapest_path(to, from, cost);
        let mut cycle = self.graph.steps(&path);
        cycle.extend(self.graph.step(from, dependency));
        let premises = path.iter().map(|edge| self.graph.dag.edges[*edge as usize].label.reason);
        let reason = self.derive(merged(cycle), premises.filter(|reason| *reason != NONE).collect());
        self.agenda.work += 4 * (reason.cycle.len() + reason.guesses.len()) as u64;
        Some(self.keep(reason))
    }

    fn derive(&self, cycle: Vec<Step>, premises: Vec<u32>) -> Reason {
        let guesses = premises.iter().flat_map(|premise| &self.reasons[*premise as usize].guesses);
        let mut guesses = Vec::from_iter(guesses.copied());
        guesses.sort_unstable();
        guesses.dedup();
        Reason { guesses, cycle, premises }
    }

    fn keep(&mut self, reason: Reason) -> u32 {
        self.reasons.push(reason);
        self.reasons.len() as u32 - 1
    }

    fn order(&mut self, first: u32, second: u32, reason: u32) {
        for (from, to, dependency) in self.edges(first, second) {
            let shift = self.graph.dag.shift_for(from, to).expect("this order was found to have no obstacle");
            self.graph.dag.apply(shift, |dag, node| self.agenda.on_move(dag, node));
            self.graph.dag.link(from, to, Label { dependency, reason });
        }
    }

    fn refutation(&self, shown: u32, other: u32) -> Refutation {
        let (mut others, mut unvisited) = (Vec::new(), vec![shown, other]);
        let mut is_visited = vec![false; self.reasons.len()];
        while let Some(reason) = unvisited.pop() {
            if !std::mem::replace(&mut is_visited[reason as usize], true) {
                others.extend(&self.reasons[reason as usize].cycle);
                unvisited.extend(&self.reasons[reason as usize].premises);
            }
        }
        Refutation { cycle: self.reasons[shown as usize].cycle.clone(), others, assumes_order: true }
    }
}

/// The blocks of each key in their current order, and those that may overlap the next.
struct Agenda {
    blocks: Vec<Block>,
    by_key: Vec<Vec<u32>>,
    /// The index of each block in `by_key`.
    ranks: Vec<usize>,
    /// Pairs of a node and a block that it belongs to, sorted, and the first pair of each node.
    members: Vec<(u32, u32)>,
    first_member: Vec<u32>,
    /// Earlier blocks come first, so that a conflict arises soon after the guess that causes it.
    queue: BinaryHeap<Reverse<(u32, u32)>>,
    is_queued: Vec<bool>,
    work: u64,
}

impl Agenda {
    fn new(dag: &Dag<Label>, blocks: Vec<Block>, keys: usize) -> Self {
        let (mut by_key, mut members, mut ranks) = (vec![Vec::new(); keys], Vec::new(), vec![0; blocks.len()]);
        for (number, block) in (0..).zip(&blocks) {
            by_key[block.key as usize].push(number);
            let nodes = [block.begin, block.commit, block.last_commit, block.end];
            members.extend(nodes.into_iter().filter(|node| *node != NONE).map(|node| (node, number)));
        }
        members.sort_by_key(|(node, _)| *node);
        members.dedup();
        let mut first_member = vec![members.len() as u32; dag.len()];
        (0..members.len()).rev().for_each(|at| first_member[members[at].0 as usize] = at as u32);
        for order in &mut by_key {
            order.sort_unstable_by_key(|block: &u32| dag.position(blocks[*block as usize].commit));
            order.iter().enumerate().for_each(|(rank, block)| ranks[*block as usize] = rank);
        }
        let queue = (0..).zip(&blocks).map(|(number, block)| Reverse((block.first_response, number))).collect();
        Agenda { is_queued: vec![true; blocks.len()], blocks, by_key, ranks, members, first_member, queue, work: 0 }
    }

    /// Returns two blocks that overlap, in the order that real time suggests. The earlier one stays on the agenda.
    fn next_overlap(&mut self, dag: &Dag<Label>) -> Option<(u32, u32)> {
        while let Some(&Reverse((_, first))) = self.queue.peek() {
            let one = self.blocks[first as usize];
            if let Some(&second) = self.by_key[one.key as usize].get(self.ranks[first as usize] + 1) {
                let other = self.blocks[second as usize];
                let precedes = |from, to| from == NONE || dag.position(from) < dag.position(to);
                if !precedes(one.last_commit, other.begin) || !precedes(one.end, other.commit) {
                    let is_likely = one.last_invocation < other.first_response
                        || other.last_invocation > one.first_response && one.first_response <= other.first_response;
                    return Some(if is_likely { (first, second) } else { (second, first) });
                }
            }
            self.queue.pop();
            self.is_queued[first as usize] = false;
        }
        None
    }

    fn on_move(&mut self, dag: &Dag<Label>, node: u32) {
        let mut member = self.first_member[node as usize] as usize;
        while let Some(&(_, block)) = self.members.get(member).filter(|(owner, _)| *owner == node) {
            self.revisit(block);
            if self.blocks[block as usize].commit == node {
                self.reinsert(dag, block);
                self.revisit(block);
            }
            member += 1;
        }
    }

    /// Restores the order of a key after one of its blocks has moved.
    fn reinsert(&mut self, dag: &Dag<Label>, block: u32) {
        let position = |block: &u32| dag.position(self.blocks[*block as usize].commit);
        let (order, old) = (&mut self.by_key[self.blocks[block as usize].key as usize], self.ranks[block as usize]);
        let later = order[..old].iter().rev().take_while(|other| position(other) > position(&block)).count();
        let earlier = order[old + 1..].iter().take_while(|other| position(other) < position(&block)).count();
        order[old - later..=old].rotate_right(1);
        order[old..=old + earlier].rotate_left(1);
        (old - later..=old + earlier).for_each(|rank| self.ranks[order[rank] as usize] = rank);
        self.work += (later + earlier) as u64 / 4;
    }

    /// Puts a block and the one before it on the agenda.
    fn revisit(&mut self, block: u32) {
        let (order, rank) = (&self.by_key[self.blocks[block as usize].key as usize], self.ranks[block as usize]);
        for block in &order[rank.saturating_sub(1)..=rank] {
            if !std::mem::replace(&mut self.is_queued[*block as usize], true) {
                self.queue.push(Reverse((self.blocks[*block as usize].first_response, *block)));
            }
        }
    }
}
