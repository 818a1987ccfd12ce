//! What the operator needs of a kind of handle.

use super::cluster::Cluster;
use super::member::Mistake;
use crate::runtime::{Config, node};
use std::fmt::Display;

/// The settings and the oracle of one cluster. `Display` describes the settings.
pub(super) trait Service: Display + Sized + Send + Sync + 'static {
    type Handle: Clone + Send + Sync + 'static;

    /// The name of the member record.
    const RECORD: &str;

    /// The number of addresses that every configuration lists, if it is fixed.
    const ADDRESSES: Option<usize>;

    /// The number of members below which the operator does not shrink the cluster.
    const MIN_MEMBERS: usize;

    fn founders(&self) -> usize;

    /// Returns whether the cluster may have data that only the next release reads.
    fn may_need_next_release(&self) -> bool {
        false
    }

    fn can_change_members(&self) -> bool {
        true
    }

    /// Returns whether the operator says in the options which start is a member's first.
    fn declares_first_start(&self) -> bool {
        true
    }

    /// Returns whether the options never change, and members join and replace themselves under IDs of the cluster.
    fn is_orchestrated(&self) -> bool {
        false
    }

    /// Returns whether the guarantees cover the loss of this member's storage now.
    fn tolerates_loss(cluster: &Cluster<Self>, id: usize) -> bool;

    /// Returns another cluster with the same settings.
    fn unrelated(&self) -> Self;

    /// Returns the cluster that takes over the data of a stopped one, if the service has a way to do that.
    fn successor(_cluster: &Cluster<Self>) -> Option<Self> {
        None
    }

    fn open(
        cluster: &Cluster<Self>,
        config: Config,
        mistake: Option<Mistake>,
    ) -> impl Future<Output = Result<Self::Handle, Exit>> + Send;

    fn stopped(handle: &Self::Handle) -> impl Future<Output = Exit> + Send;

    fn shutdown(handle: &Self::Handle) -> impl Future<Output = ()> + Send;

    /// Makes one attempt to add or remove a member.
    fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> impl Future<Output = Result<(), String>> + Send;

    /// Restarts a member with the next release of the application, or with the first, if the service has two.
    fn deploy(_cluster: &Cluster<Self>, _id: usize, _is_next: bool) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Does routine work, such as a backup.
    fn maintain(_cluster: &Cluster<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Makes a few calls, and checks their results.
    fn call(cluster: &Cluster<Self>) -> impl Future<Output = ()> + Send;

    /// Fails unless all of these members serve, and have all data.
    fn verify(
        cluster: &Cluster<Self>,
        members: &[(usize, Self::Handle)],
    ) -> impl Future<Output = Result<(), String>> + Send;
}

/// The reason why a member has stopped, or has not started.
pub(super) enum Exit {
    Stopped,
    Removed,
    LostState(String),
    /// The program is older than the data.
    Outdated(String),
    Failed(String),
}

impl From<node::Error> for Exit {
    fn from(error: node::Error) -> Self {
        match error {
            node::Error::ShutDown => Exit::Stopped,
            node::Error::LostState(evidence) => Exit::LostState(evidence),
            error => Exit::Failed(error.to_string()),
        }
    }
}
