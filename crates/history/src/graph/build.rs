//! Builds the edges that follow from a history, and the blocks of writes whose order remains open.

use super::super::operation::Operation;
use super::super::witness::Dependency::{Process, ReadWrite, RealTime, WriteRead, WriteWrite};
use super::super::witness::{Anomaly, Step, Witness};
use super::dag::{Dag, NONE};
use super::index::{Index, Read, Update, Usage};
use super::solver::Block;
use super::{Graph, Isolation, Order, Rules};

pub struct Builder<'a> {
    index: &'a Index<'a>,
    rules: Rules<'a>,
    operations: &'a [Operation],
    graph: Graph,
    /// The operations that took effect. One with an unknown outcome did if it was observed, and otherwise need not.
    is_included: Vec<bool>,
    /// The reads that count, each with its operation.
    reads: Vec<(u32, &'a Read)>,
    /// The direct successor of each version, and then of the initial value of each key.
    successors: Vec<u32>,
    has_predecessor: Vec<bool>,
}

impl<'a> Builder<'a> {
    pub fn build(index: &'a Index<'a>, rules: Rules<'a>) -> Result<(Graph, Vec<Block>), Witness> {
        let operations = &index.history.operations[..];
        let stride = if rules.isolation == Isolation::Snapshot { 2 } else { 1 };
        let nodes = operations.len() * stride as usize;
        let mut builder = Builder {
            index,
            rules,
            operations,
            graph: Graph { dag: Dag::new(nodes), stride, auxiliary: nodes as u32 },
            is_included: Vec::new(),
            reads: Vec::new(),
            successors: vec![NONE; index.versions.len() + index.usage.len()],
            has_predecessor: vec![false; index.versions.len()],
        };
        builder.select()?;
        builder.add_order();
        builder.add_lists()?;
        builder.add_sets()?;
        builder.add_reads();
        let blocks = builder.blocks();
        Ok((builder.graph, blocks))
    }

    fn is_in_view(&self, operation: usize) -> bool {
        self.rules.view.is_none_or(|view| view[operation])
    }

    fn included(&self) -> Vec<u32> {
        (0..self.operations.len() as u32).filter(|operation| self.is_included[*operation as usize]).collect()
    }

    /// Selects the operations and reads, and rejects reads that no order explains.
    fn select(&mut self) -> Result<(), Witness> {
        let index = self.index;
        // Under read-your-writes, the unobserved writes of other clients can come last.
        let is_needed = |operation| self.rules.order != Order::OwnWrites || self.is_in_view(operation);
        self.is_included = (0..).zip(self.operations).map(|(at, one)| one.is_ok() && is_needed(at)).collect();
        let mut unread = self.included();
        while let Some(reader) = unread.pop() {
            if !self.is_in_view(reader as usize) {
                continue;
            }
            for read in index.reads_of(reader) {
                self.reads.push((reader, read));
                let writers = index.observed(read).iter().map(|update| index.writer(update.version));
                unread.extend(writers.filter(|at| !std::mem::replace(&mut self.is_included[*at as usize], true)));
            }
        }
        self.reads.sort_by_key(|(reader, _)| *reader);
        if self.rules.order == Order::Causal {
            index.causes().iter().for_each(|(writer, ..)| self.is_included[*writer as usize] = true);
        }
        let allows_dirty_reads = self.rules.isolation == Isolation::ReadUncommitted;
        let flaw = index.flaws.iter().find(|flaw| {
            let is_allowed = allows_dirty_reads && matches!(flaw.anomaly, Anomaly::G1a | Anomaly::G1b);
            self.is_included[flaw.reader as usize] && self.is_in_view(flaw.reader as usize) && !is_allowed
        });
        flaw.map_or(Ok(()), |flaw| Err(blame(flaw.anomaly, [flaw.reader, flaw.writer.unwrap_or(flaw.reader)])))
    }

    /// Adds an edge from the commit of one operation to the beginning of another.
    fn precede(&mut self, first: u32, second: u32, dependency: super::Dependency) {
        self.graph.link(self.graph.commit(first), self.graph.begin(second), Some(dependency));
    }

    fn add_order(&mut self) {
        let (included, operations) = (self.included(), self.operations);
        for operation in included.iter().filter(|_| self.rules.isolation == Isolation::Snapshot) {
            self.graph.link(self.graph.begin(*operation), self.graph.commit(*operation), None);
        }
        match self.rules.order {
            Order::None => {}
            Order::RealTime => self.add_real_time(&included),
            Order::Process | Order::Causal | Order::OwnWrites => {
                let mut latest = vec![NONE; self.index.history.clients.len()];
                for current in included {
                    let operation = &operations[current as usize];
                    let previous = &mut latest[operation.client as usize];
                    if operations.get(*previous as usize).is_some_and(|previous| previous.answered < operation.called) {
                        self.precede(*previous, current, Process);
                    }
                    let is_own_write = !operation.is_read_only() && self.is_in_view(current as usize);
                    if operation.is_ok() && (self.rules.order != Order::OwnWrites || is_own_write) {
                        *previous = current;
                    }
                }
            }
            Order::Settled => {
                let settled = self.graph.dag.add_node();
                for operation in included {
                    if self.is_in_view(operation as usize) {
                        self.graph.link(settled, self.graph.begin(operation), None);
                    } else {
                        self.graph.link(self.graph.commit(operation), settled, Some(RealTime));
                    }
                }
            }
        }
        if self.rules.order == Order::Causal {
            for (writer, reader, key) in self.index.causes() {
                self.precede(*writer, *reader, WriteRead(*key));
            }
        }
    }

    /// Adds a chain of moments. Each follows the responses before it, and precedes the invocations after it.
    fn add_real_time(&mut self, included: &[u32]) {
        let mut responses = Vec::from_iter(included.iter().map(|at| (self.operations[*at as usize].answered, *at)));
        responses.sort_unstable_by_key(|(answered, _)| *answered);
        let (mut responses, mut moment) = (responses.into_iter().peekable(), self.graph.dag.add_node());
        for operation in included {
            let called = self.operations[*operation as usize].called;
            if responses.peek().is_some_and(|(answered, _)| *answered < called) {
                let previous = std::mem::replace(&mut moment, self.graph.dag.add_node());
                self.graph.link(previous, moment, None);
            }
            while let Some((_, completed)) = responses.next_if(|(answered, _)| *answered < called) {
                self.graph.link(self.graph.commit(completed), moment, Some(RealTime));
            }
            self.graph.link(moment, self.graph.begin(*operation), None);
        }
    }

    /// Returns the reads of the keys with a usage, by key and then by length.
    fn collection_reads(&self, usage: Usage) -> Vec<(u32, u32, &'a [Update])> {
        let reads = self.reads.iter().filter(|(_, read)| self.index.usage[read.key as usize] == usage);
        let mut reads = Vec::from_iter(reads.map(|(reader, read)| (read.key, *reader, self.index.observed(read))));
        reads.sort_by_key(|(key, _, updates)| (*key, updates.len()));
        reads
    }

    fn initial(&self, key: u32) -> u32 {
        self.index.versions.len() as u32 + key
    }

    fn chain(&mut self, version: u32, successor: u32) {
        self.successors[version as usize] = successor;
        self.has_predecessor[successor as usize] = true;
    }

    /// Takes the order of each list's versions from its longest read, of which all others must be prefixes.
    fn add_lists(&mut self) -> Result<(), Witness> {
        let index = self.index;
        let mut seen = vec![0; index.versions.len()];
        for reads in self.collection_reads(Usage::List).chunk_by(|one, other| one.0 == other.0) {
            if let Some([one, other]) = reads.windows(2).find(|pair| !pair[1].2.starts_with(pair[0].2)) {
                return Err(blame(Anomaly::IncompatibleOrder, [one.1, other.1]));
            }
            let (key, _, longest) = reads[reads.len() - 1];
            let mut last = self.initial(key);
            for (offset, &Update { version, position }) in longest.iter().enumerate() {
                let writer = index.writer(version);
                let reader = || reads[reads.partition_point(|read| read.2.len() <= offset)].1;
                if position != seen[version as usize] {
                    let is_repeated = position < seen[version as usize];
                    let anomaly = if is_repeated { Anomaly::Duplicate } else { Anomaly::IncompatibleOrder };
                    return Err(blame(anomaly, [writer, reader()]));
                }
                seen[version as usize] += 1;
                if version == last {
                    continue;
                }
                if let Some(previous) = index.versions.get(last as usize) {
                    if seen[last as usize] < previous.updates {
                        let step = |operation| Step { operation: operation as usize, dependency: WriteWrite(key) };
                        return Err(Witness::of_cycle(
                            vec![step(previous.operation), step(writer)],
                            [reader() as usize],
                        ));
                    }
                    self.precede(previous.operation, writer, WriteWrite(key));
                }
                self.chain(last, version);
                last = version;
            }
        }
        Ok(())
    }

    /// Places each insertion after the reads that miss it and before those that have it.
    fn add_sets(&mut self) -> Result<(), Witness> {
        let index = self.index;
        if self.rules.isolation < Isolation::Snapshot {
            return Ok(());
        }
        let (mut is_seen, mut after_reads) = (vec![false; index.versions.len()], vec![NONE; index.usage.len()]);
        for reads in self.collection_reads(Usage::Set).chunk_by(|one, other| one.0 == other.0) {
            let mut previous = None;
            for &(key, reader, updates) in reads {
                let (inserted, read) = (self.graph.dag.add_node(), self.graph.dag.add_node());
                let new = Vec::from_iter(updates.iter().filter(|update| !is_seen[update.version as usize]));
                if let Some((other, size, inserted_before)) = previous {
                    if size + new.len() != updates.len() {
                        return Err(blame(Anomaly::IncompatibleOrder, [other, reader]));
                    }
                    self.graph.link(inserted_before, inserted, None);
                    self.graph.link(after_reads[key as usize], read, None);
                }
                for update in new {
                    is_seen[update.version as usize] = true;
                    let writer = self.graph.commit(index.writer(update.version));
                    self.graph.link(writer, inserted, Some(WriteRead(key)));
                    if previous.is_some() {
                        self.graph.link(after_reads[key as usize], writer, None);
                    }
                }
                self.graph.link(inserted, self.graph.begin(reader), None);
                self.graph.link(self.graph.begin(reader), read, Some(ReadWrite(key)));
                (previous, after_reads[key as usize]) = (Some((reader, updates.len(), inserted)), read);
            }
        }
        for (version, is_seen) in index.versions.iter().zip(is_seen) {
            let after = after_reads[version.key as usize];
            if !is_seen && after != NONE && self.is_included[version.operation as usize] {
                self.graph.link(after, self.graph.commit(version.operation), None);
            }
        }
        self.reads.retain(|(_, read)| index.usage[read.key as usize] != Usage::Set);
        Ok(())
    }

    fn source(&self, read: &Read) -> u32 {
        read.source.map_or(self.initial(read.key), |update| update.version)
    }

    /// Puts each read after its write. An operation that reads a version and writes the key replaces that version.
    fn add_reads(&mut self) {
        let index = self.index;
        if self.rules.isolation == Isolation::ReadUncommitted {
            return;
        }
        for (reader, read) in self.reads.clone() {
            if let Some(update) = read.source {
                self.precede(index.writer(update.version), reader, WriteRead(read.key));
            }
            let source = self.source(read);
            if self.rules.isolation >= Isolation::Snapshot
                && self.successors[source as usize] == NONE
                && let Some(own) = index.versions_of(reader).find(|own| index.versions[*own as usize].key == read.key)
                && !self.has_predecessor[own as usize]
            {
                self.chain(source, own);
            }
        }
    }

    /// Puts each read before the next version, and returns the chains of versions that follow the initial chain.
    fn blocks(&mut self) -> Vec<Block> {
        let (index, is_isolated) = (self.index, self.rules.isolation >= Isolation::Snapshot);
        // The node after all reads of a version that has no known successor, and the times of these reads.
        let mut ends = vec![(NONE, u32::MAX, 0); self.successors.len()];
        for (reader, read) in std::mem::take(&mut self.reads).into_iter().filter(|_| is_isolated) {
            let source = self.source(read) as usize;
            let next = match index.versions.get(self.successors[source] as usize) {
                Some(successor) if successor.operation == reader => continue,
                Some(successor) => self.graph.commit(successor.operation),
                None => {
                    let ((end, answered, called), operation) = (ends[source], &self.operations[reader as usize]);
                    let end = if end == NONE { self.graph.dag.add_node() } else { end };
                    ends[source] = (end, answered.min(operation.answered), called.max(operation.called));
                    end
                }
            };
            self.graph.link(self.graph.begin(reader), next, Some(ReadWrite(read.key)));
        }
        let last = |head: u32| {
            let next = |version: &u32| Some(self.successors[*version as usize]).filter(|next| *next != NONE);
            std::iter::successors(Some(head), next).last().unwrap_or(head) as usize
        };
        let initial = Vec::from_iter((0..index.usage.len() as u32).map(|key| last(self.initial(key))));
        let heads = (0..).zip(&index.versions).filter(|(head, version)| {
            let is_ordered = matches!(index.usage[version.key as usize], Usage::Register | Usage::List);
            is_ordered && self.is_included[version.operation as usize] && !self.has_predecessor[*head as usize]
        });
        let mut blocks = Vec::new();
        for (head, tail) in Vec::from_iter(heads.map(|(head, version)| (version, last(head)))) {
            let (key, first, last) = (head.key, head.operation, index.versions[tail].operation);
            if let Some(before) = index.versions.get(initial[key as usize]) {
                self.precede(before.operation, first, WriteWrite(key));
            }
            let (initial_end, ..) = ends[initial[key as usize]];
            if initial_end != NONE {
                self.graph.link(initial_end, self.graph.commit(first), None);
            }
            let (end, answered, called) = ends[tail];
            blocks.extend(is_isolated.then(|| Block {
                key,
                begin: self.graph.begin(first),
                commit: self.graph.commit(first),
                last_commit: self.graph.commit(last),
                end,
                first_response: answered.min(self.operations[first as usize].answered),
                last_invocation: called.max(self.operations[last as usize].called),
            }));
        }
        blocks
    }
}

fn blame(anomaly: Anomaly, operations: [u32; 2]) -> Witness {
    Witness::new(Some(anomaly), operations.map(|operation| operation as usize))
}
