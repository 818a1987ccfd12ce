//! The host of a durable node: it opens the node's directory, and provides what the models assume about disks and
//! clusters.
//!
//! Every node on a [`Disk`](super::store::Disk) and TCP has one. Next to the node's storage it keeps a *member record*:
//! the random ID of that storage, the storage IDs of the peers with the position at which each was last seen, the ID of
//! the cluster, and the members' addresses.
//!
//! # The first start
//!
//! An empty directory looks the same after a lost disk as at the first start. It therefore founds a cluster only after
//! [`init`](super::init) on the directory of one founder (an initial member), and the founding uses that up. A new node
//! takes no step until it is *admitted*:
//!
//! | node | is admitted |
//! | --- | --- |
//! | a founder | once one founder is initialized, and all others have recorded its storage ID |
//! | a later replica | once a majority of the voters have recorded its storage ID |
//! | an initialized replica of a CRDT | after 1.25 keepalive intervals, unless a member admits it before |
//! | any other node | once a member has recorded its storage ID |
//!
//! If all of a node's addresses are loopback, every founder counts as initialized, and so does replica 0 of a CRDT.
//! Such a node first listens for 1.25 keepalive intervals, in case members that it does not list remember it. That wait
//! guarantees nothing.
//!
//! Until its admission a node has promised nothing, so the first start can be interrupted at any point, and repeated
//! with another cluster name, algorithm or list of founders. Its ID can change until it has met a peer; after
//! that, its directory must be emptied first.
//!
//! Founders with [`replace_if_wiped`](super::replica::Options::replace_if_wiped) also agree on their storage IDs before
//! any of them is admitted. Until then, a founder that has lost its storage starts over under the same ID.
//!
//! A node whose application creates the storage itself, instead of calling [`open`](super::node::Builder::open), is
//! admitted at once, and its cluster has no identity. Only peers that have met it can detect the loss of its disk. The
//! nodes of MapReduce are admitted at once too, since they promise nothing.
//!
//! # Cluster identity
//!
//! The cluster's ID is a hash of its founders' storage IDs. Before two nodes record anything about each other, they
//! compare that ID, their algorithm and their number of founders. A node of another cluster is rejected, even if that
//! cluster has the same name, and both nodes keep running. Two nodes that have met the same storage belong to the same
//! cluster. The replica that founds a CRDT draws a random ID instead, which the others adopt.
//!
//! The settings on which all nodes must agree, such as an initial value, quorum sizes and keys, belong to the identity
//! too. A directory refuses to open with others, and peers reject a new node that has others.
//!
//! # Lost disks
//!
//! A node that has forgotten its promises fails with [`LostState`](super::node::Error::LostState).
//!
//! | the directory | is detected |
//! | --- | --- |
//! | is empty | by any peer that knew it; until then the node waits, unless it counts as initialized |
//! | is an old copy | by any peer that has seen a later state; peers record that once a second |
//! | is incomplete | when it is opened |
//! | is deleted while the node runs | within a second |
//!
//! A new founder cannot distinguish its own former cluster from another that still lists a member at its address, and
//! stops in both cases.
//!
//! # Replacements
//!
//! Storage with a *generation*, which is the system time of its creation, replaces storage of a lower one, and peers
//! then reject the former storage. It is either the empty storage of a node that [has promised
//! nothing](super::node::Builder::replaceable), or a copy of the log of a group's leader.
//!
//! A replica that is assigned the ID of a removed one has a generation too, which comes from the cluster's log. It is
//! admitted like any later member, and the former holder stops once it hears of it.
//!
//! Each message of Raft names the generations of its sender and its receiver, so a vote or an acknowledgment never
//! counts for another holder of the ID. Plain nodes and the key-value server never reuse an ID.
//!
//! # Mistakes that are not detected
//!
//! `docs/use/data-loss.md` lists those that can lose data. These can stop a node, or keep a cluster from starting:
//!
//! - A new node has an address that another cluster of the same name still lists. It stops, as if it were wiped. Give
//!   each cluster its own name.
//! - A founder without `replace_if_wiped` is wiped during the founding. Other founders may wait for it permanently.
//!   Those that meet its new storage derive another ID for the cluster, so that they and the rest refuse each other's
//!   sessions and Dynamo contexts. Replace those too, or found the cluster again.
//! - An address in MapReduce is edited to that of a new node in another cluster of the same name. That node replaces
//!   the peer. Give each cluster its own name.
//! - A later member runs on an empty directory while a member that has never met it admits it. That member records the
//!   storage, and later takes the right one for wiped. Replace the later member.
//! - A new node has the ID of one that has never started. The ID goes to the first storage that claims it.
//! - A node that is assigned its ID has a wrong address at its first start. The cluster knows it only by that address.
//!
//! The key-value server runs on the same host, with other rules. Each node is created by its `init`, starts with a
//! majority, and reports a loss in `/healthz` instead of stopping.

mod admission;
mod changes;
mod comparison;
mod decisions;
mod digests;
mod encoding;
mod features;
mod founding;
mod identity;
mod initial_value;
mod invariants;
mod members;
#[cfg(all(test, feature = "check"))]
mod model;
mod permit;
mod reconciler;
mod record;
mod remedy;
mod settings;
mod succession;
#[cfg(test)]
mod tests;

// Public for the key-value server alone.
#[doc(hidden)]
pub use {
    changes::Changes,
    comparison::Comparison,
    features::Announcement,
    members::Members,
    reconciler::{Reconciler, next_configuration},
    record::FILE,
};

pub(super) use admission::Admission;
pub(super) use digests::Byzantine;
pub(super) use founding::Founding;
pub(super) use initial_value::InitialValue;
pub(super) use members::{Extension, View};
pub(super) use permit::{PERMIT, grant_permit};
pub(super) use record::{Record, Stage};
pub(super) use remedy::Remedy;
pub(super) use settings::{NotAdopted, Setting};
pub(super) use succession::Succession;

pub(super) use super::env::lock;

/// Returns the system time, which orders a node's storage after any that the node had before.
pub(super) fn micros() -> u64 {
    super::env::unix_time().as_micros() as u64
}
