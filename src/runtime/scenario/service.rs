//! What the operator needs of a kind of handle.

use super::cluster::Cluster;
use super::mistakes::Mistake;
use super::operator::Target;
use crate::runtime::node::Config;
use crate::runtime::{node, replica};
use std::fmt::Display;
use std::sync::Arc;

/// The settings and the oracle of one cluster. `Display` describes the settings.
pub(super) trait Service: Display + Sized + Send + Sync + 'static {
    type Handle: Clone + Send + Sync + 'static;

    /// The name of the member record.
    const RECORD: &str;

    /// The number of addresses that every configuration lists, if it is fixed.
    const ADDRESSES: Option<usize>;

    /// The number of members below which the operator does not shrink the cluster.
    const MIN_MEMBERS: usize;

    /// The largest number of calls in the bursts of a run.
    const BURST_CALLS: u64;

    /// Whether a new cluster serves only once all of its founders have connected.
    const AWAITS_FOUNDERS: bool = true;

    fn founders(&self) -> usize;

    fn has_next_release(&self) -> bool {
        false
    }

    /// Returns whether the cluster may have data that only the next release reads.
    fn may_need_next_release(&self) -> bool {
        false
    }

    fn can_change_members(&self) -> bool {
        true
    }

    /// Returns whether the options never change, and members join and replace themselves under IDs of the cluster.
    fn is_orchestrated(&self) -> bool {
        false
    }

    /// Returns whether the guarantees cover the loss of this member's storage now.
    fn tolerates_loss(cluster: &Cluster<Self>, id: usize) -> bool;

    fn is_leader(_handle: &Self::Handle) -> bool {
        false
    }

    fn term(_handle: &Self::Handle) -> u64 {
        0
    }

    /// Returns another cluster with the same settings.
    fn unrelated(&self) -> Self;

    /// Returns the cluster that takes over the data of a stopped one, if the service has a way to do that.
    fn successor(_cluster: &Cluster<Self>) -> Option<Self> {
        None
    }

    /// Opens member `id`, whose configuration may name another.
    fn open(
        cluster: &Cluster<Self>,
        id: usize,
        config: Config,
        mistake: Option<Mistake>,
    ) -> impl Future<Output = Result<Self::Handle, Exit>> + Send;

    /// Runs in the process of member `id` until that stops.
    fn watch(cluster: &Arc<Cluster<Self>>, id: usize, handle: &Self::Handle) -> impl Future<Output = Exit> + Send;

    fn shutdown(cluster: &Cluster<Self>, handle: &Self::Handle) -> impl Future<Output = ()> + Send;

    /// Makes one attempt to add or remove a member.
    fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> impl Future<Output = Result<(), String>> + Send;

    /// Restarts a member with the next release of the application, or with the first, if the service has two.
    fn deploy(_cluster: &Cluster<Self>, _id: usize, _is_next: bool) -> impl Future<Output = ()> + Send {
        async {}
    }

    fn confirm(_target: &mut Target<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    fn set_date_ahead(_target: &mut Target<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Fails until a deployment may go on to the next member, by what this one reports.
    fn is_ready(cluster: &Cluster<Self>, _id: usize) -> impl Future<Output = Result<(), String>> + Send {
        cluster.check_recovery()
    }

    /// Checks a healthy cluster that has no calls.
    fn check_at_rest(_cluster: &Cluster<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Does routine work, such as a snapshot.
    fn maintain(_target: &mut Target<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    fn back_up(_target: &mut Target<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Makes an unusual or a wrong change of the members.
    fn reconfigure(_target: &mut Target<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Checks one of the service's own promises on a healthy cluster.
    fn exercise(_target: &mut Target<Self>) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Makes a few calls, and checks their results.
    fn call(cluster: &Cluster<Self>) -> impl Future<Output = ()> + Send;

    /// Fails unless each of these members takes a write. Clients may be running.
    fn probe(
        cluster: &Cluster<Self>,
        members: &[(usize, Self::Handle)],
    ) -> impl Future<Output = Result<(), String>> + Send;

    /// Fails unless the deployments and the changes of the members are complete.
    fn is_settled(
        _cluster: &Cluster<Self>,
        _members: &[(usize, Self::Handle)],
    ) -> impl Future<Output = Result<(), String>> + Send {
        async { Ok(()) }
    }

    /// Fails unless all of these members have all data, once the clients have ended.
    fn verify(
        cluster: &Cluster<Self>,
        members: &[(usize, Self::Handle)],
    ) -> impl Future<Output = Result<(), String>> + Send;
}

/// Returns whether an error promises that its request has had no effect.
pub(super) fn had_no_effect<E>(error: &node::CallError<E>) -> bool {
    matches!(error, node::CallError::Node(node::Error::Suspended(_) | node::Error::NotAdmitted(_)))
}

/// The reason why a member has stopped, or has not started.
pub(super) enum Exit {
    Stopped,
    /// It cannot join yet.
    Unavailable(String),
    Removed,
    LostState(String),
    Diverged(String),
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

impl From<replica::Error> for Exit {
    fn from(error: replica::Error) -> Self {
        match error {
            replica::Error::Node(error) => error.into(),
            replica::Error::Unavailable(reason) => Exit::Unavailable(reason),
            replica::Error::Removed => Exit::Removed,
            replica::Error::LostState(evidence) => Exit::LostState(evidence),
            replica::Error::Diverged(evidence) => Exit::Diverged(evidence),
            error if error.to_string().contains("run a newer") => Exit::Outdated(error.to_string()),
            // A cluster that the next release has founded may have its types before its version takes effect.
            replica::Error::Invalid(reason) if reason.starts_with("the types of version") => Exit::Outdated(reason),
            error => Exit::Failed(error.to_string()),
        }
    }
}
