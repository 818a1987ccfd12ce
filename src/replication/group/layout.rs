//! The mapping between logical processes and nodes.

use crate::quorum::ProcessSet;
use stateright::actor::Id;
use std::ops::Range;
use std::sync::Arc;

/// Assigns nodes to logical processes. Both are numbered consecutively from 0, in the order in which they are added.
///
/// A replicated actor sees only the IDs of logical processes. A `System` and a transport see only those of nodes. All
/// nodes must use the same layout, in every incarnation, except that processes may be appended. A node's directory
/// refuses a layout that gives a process other nodes, and so do its peers.
///
/// ```
/// use synod::replication::group::Layout;
/// use synod::stateright::actor::Id;
///
/// let layout = Layout::new().group(3).singles(2);
/// assert_eq!((layout.processes(), layout.nodes()), (3, 5));
/// assert_eq!(layout.process_of(Id::from(2)), Some(Id::from(0)));
/// assert!(layout.nodes_of(Id::from(1)).eq([Id::from(3)]));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    processes: Arc<Vec<Members>>,
}

/// The nodes of one process.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Members {
    nodes: Range<usize>,
    /// The first nodes vote, and the others are learners.
    voters: usize,
    is_replicated: bool,
}

impl Layout {
    /// Creates a layout without processes.
    pub fn new() -> Self {
        Layout::default()
    }

    /// Adds a process that runs on a group of `replicas` nodes. It makes progress while a majority of them is up.
    ///
    /// # Panics
    ///
    /// Panics if `replicas` is 0 or exceeds [`ProcessSet::LIMIT`].
    pub fn group(self, replicas: usize) -> Self {
        self.group_with_learners(replicas, 0)
    }

    /// Adds a process that runs on a group of `voters` nodes, followed by `learners` nodes that apply the log but never
    /// vote or lead.
    ///
    /// # Panics
    ///
    /// Panics if `voters` is 0, or the group has more than [`ProcessSet::LIMIT`] nodes.
    pub fn group_with_learners(self, voters: usize, learners: usize) -> Self {
        let (nodes, limit) = (voters.saturating_add(learners), ProcessSet::LIMIT);
        assert!(voters > 0, "a group must have at least 1 voter, but has 0");
        assert!(nodes <= limit, "a group must have at most {limit} nodes, but has {nodes}");
        self.with(nodes, voters, true)
    }

    /// Adds an unreplicated process, which runs on one node without a log.
    pub fn single(self) -> Self {
        self.with(1, 1, false)
    }

    /// Adds `count` unreplicated processes.
    pub fn singles(self, count: usize) -> Self {
        (0..count).fold(self, |layout, _| layout.single())
    }

    fn with(mut self, nodes: usize, voters: usize, is_replicated: bool) -> Self {
        let first = self.nodes();
        Arc::make_mut(&mut self.processes).push(Members { nodes: first..first + nodes, voters, is_replicated });
        self
    }

    /// Returns the number of logical processes.
    pub fn processes(&self) -> usize {
        self.processes.len()
    }

    /// Returns the number of nodes.
    pub fn nodes(&self) -> usize {
        self.processes.last().map_or(0, |members| members.nodes.end)
    }

    /// Returns the process that `node` runs, or `None` if there is no such node.
    pub fn process_of(&self, node: Id) -> Option<Id> {
        let process = self.processes.partition_point(|members| members.nodes.end <= usize::from(node));
        (process < self.processes()).then(|| Id::from(process))
    }

    /// Returns the nodes of `process`: its voters, then its learners. Returns none if there is no such process.
    pub fn nodes_of(&self, process: Id) -> impl ExactSizeIterator<Item = Id> + Clone + use<> {
        self.members(process).map_or(0..0, |members| members.nodes.clone()).map(Id::from)
    }

    /// Returns the nodes that get the messages to `process`: the voters of a group, or the node of a single process.
    pub fn voters_of(&self, process: Id) -> impl ExactSizeIterator<Item = Id> + Clone + use<> {
        self.nodes_of(process).take(self.members(process).map_or(0, |members| members.voters))
    }

    /// Returns `true` if `process` runs on a group.
    pub fn is_replicated(&self, process: Id) -> bool {
        self.members(process).is_some_and(|members| members.is_replicated)
    }

    /// Describes the nodes of a process. Nodes store and compare this text, so it must never change.
    pub(super) fn describe(&self, process: Id) -> String {
        let Members { nodes, voters, is_replicated } = &self.processes[usize::from(process)];
        if *is_replicated {
            format!("a group of nodes {} to {} with {voters} voting", nodes.start, nodes.end - 1)
        } else {
            format!("the single node {}", nodes.start)
        }
    }

    fn members(&self, process: Id) -> Option<&Members> {
        self.processes.get(usize::from(process))
    }

    /// Turns one actor per process into one actor per node. Pass [`Group::raft`](super::Group::raft) or
    /// [`Group::multi_paxos`](super::Group::multi_paxos) as `create`.
    ///
    /// # Panics
    ///
    /// Panics if the number of actors differs from the number of processes.
    pub fn replicate<A: Clone, G>(
        &self,
        actors: impl IntoIterator<Item = A>,
        create: impl Fn(A, &Layout, Id) -> G,
    ) -> Vec<G> {
        let actors = Vec::from_iter(actors);
        let (given, processes) = (actors.len(), self.processes());
        assert!(given == processes, "the layout has {processes} processes, but {given} actors were given");
        let nodes = (0..).zip(&actors).flat_map(|(id, actor)| self.nodes_of(Id::from(id)).map(move |at| (actor, at)));
        nodes.map(|(actor, node)| create(actor.clone(), self, node)).collect()
    }
}
