//! Checks a history with unique values through the graph of the dependencies between its operations.
//!
//! An operation precedes those that read or overwrite its writes, and those whose writes it missed. A history is
//! serializable if the writes to each key have an order for which this graph has no cycle. A list reveals that order,
//! as does a transaction that reads a key and then writes it. The [`solver`] searches for the rest of it.
//!
//! The other models add or omit edges. Under snapshot isolation a transaction is two nodes: it reads at its beginning
//! and writes at its commit. A model with one view per client ignores the reads of all other clients.

mod build;
mod dag;
mod index;
mod sequence;
mod solver;

pub use index::Index;

use super::witness::{Dependency, Step, Witness};
use build::Builder;
use dag::{Dag, NONE};

/// The edges that follow from the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Isolation {
    ReadUncommitted,
    ReadCommitted,
    Snapshot,
    Serializable,
}

/// The edges that follow from timing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    None,
    RealTime,
    /// Each client's order.
    Process,
    /// Each client's order, and every write before the reads that observed it, in any view.
    Causal,
    /// The writes of the view's clients before their later operations.
    OwnWrites,
    /// All updates before the view's reads.
    Settled,
}

#[derive(Clone, Copy, Debug)]
pub struct Rules<'a> {
    pub isolation: Isolation,
    pub order: Order,
    /// The operations whose reads count. By default all do.
    pub view: Option<&'a [bool]>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Found {
    Order,
    Violation(Witness),
    Exceeded,
}

/// Searches for an order of the operations, and subtracts the search states that it visits from `budget`.
pub fn search(index: &Index, rules: Rules, budget: &mut u64) -> Found {
    let (mut graph, blocks) = match Builder::build(index, rules) {
        Ok(built) => built,
        Err(witness) => return Found::Violation(witness),
    };
    let found = match graph.sort(index) {
        Ok(()) => solver::solve(graph, blocks, index.history.keys.len(), budget),
        Err(cycle) => Err(solver::Refutation { cycle, others: Vec::new(), assumes_order: false }),
    };
    match found {
        Ok(true) => Found::Order,
        Ok(false) => Found::Exceeded,
        Err(solver::Refutation { cycle, others, assumes_order }) => {
            // A read misses a write only because of the value that it returned instead.
            let sources = cycle.iter().chain(&others).flat_map(|step| {
                let reads = index.reads_of(step.operation as u32).iter();
                let stale = reads.filter(move |read| step.dependency == Dependency::ReadWrite(read.key));
                stale.filter(|read| index.usage[read.key as usize] == index::Usage::Register)
            });
            let sources = sources.filter_map(|read| Some(index.writer(read.source?.version) as usize));
            let others = Vec::from_iter(others.iter().map(|step| step.operation).chain(sources));
            Found::Violation(Witness { assumes_order, ..Witness::of_cycle(cycle, others) })
        }
    }
}

#[derive(Clone, Copy)]
struct Label {
    /// `None` on an edge that continues another: out of an auxiliary node, or from a beginning to its commit.
    dependency: Option<Dependency>,
    /// The solver's reason for the edge, or [`NONE`] if it follows from the history alone.
    reason: u32,
}

impl Label {
    /// Returns how much the edge lengthens an explanation. Consecutive steps of a client are shown as one.
    fn length(&self) -> u64 {
        u64::from(self.dependency.is_some_and(|dependency| dependency != Dependency::Process))
    }
}

struct Graph {
    dag: Dag<Label>,
    /// The number of nodes per operation.
    stride: u32,
    /// The first auxiliary node. Such a node replaces m · n edges between two groups by m + n.
    auxiliary: u32,
}

impl Graph {
    fn begin(&self, operation: u32) -> u32 {
        operation * self.stride
    }

    fn commit(&self, operation: u32) -> u32 {
        (operation + 1) * self.stride - 1
    }

    fn link(&mut self, from: u32, to: u32, dependency: Option<Dependency>) {
        self.dag.link(from, to, Label { dependency, reason: NONE });
    }

    /// Sorts the graph into an order close to real time, or returns a short cycle.
    fn sort(&mut self, index: &Index) -> Result<(), Vec<Step>> {
        let stride = self.stride;
        let operation = |node: u32| &index.history.operations[(node / stride) as usize];
        let time =
            |node: u32| if node % stride + 1 < stride { operation(node).called } else { operation(node).answered };
        let mut nodes = Vec::from_iter((0..self.auxiliary).map(|node| (time(node), node)));
        nodes.sort_unstable_by_key(|(time, _)| *time);
        let Err(mut cycle) = self.dag.sort(nodes.into_iter().map(|(_, node)| node), self.auxiliary) else {
            return Ok(());
        };
        // The edges that lead furthest back in time are the likeliest to lie on a short cycle.
        cycle.retain(|node| *node < self.auxiliary);
        let edges = cycle.iter().zip(cycle.iter().cycle().skip(1));
        let mut leaps = Vec::from_iter(
            edges.map(|(from, to)| (i64::from(operation(*to).called) - i64::from(operation(*from).called), *from)),
        );
        leaps.sort_unstable();
        let cycles = leaps.into_iter().take(3).map(|(_, node)| {
            let path = self.dag.cheapest_path(node, node, Label::length);
            merged(self.steps(&path))
        });
        Err(cycles.min_by_key(Vec::len).expect("a cycle passes through an operation"))
    }

    fn steps(&self, path: &[u32]) -> Vec<Step> {
        let edges = path.iter().map(|edge| &self.dag.edges[*edge as usize]);
        edges.filter_map(|edge| self.step(edge.from, edge.label.dependency)).collect()
    }

    fn step(&self, from: u32, dependency: Option<Dependency>) -> Option<Step> {
        Some(Step { operation: (from / self.stride) as usize, dependency: dependency? })
    }
}

/// Removes the steps of a cycle that only continue a transitive dependency.
fn merged(cycle: Vec<Step>) -> Vec<Step> {
    let continues =
        |index: usize| match (cycle[(index + cycle.len() - 1) % cycle.len()].dependency, cycle[index].dependency) {
            (Dependency::Process, Dependency::Process) | (Dependency::RealTime, Dependency::RealTime) => true,
            (Dependency::WriteWrite(one), Dependency::WriteWrite(other)) => one == other && cycle.len() > 6,
            _ => false,
        };
    let kept = Vec::from_iter((0..cycle.len()).filter(|index| !continues(*index)).map(|index| cycle[index]));
    if kept.len() < 2 { cycle } else { kept }
}
