//! The interface of the replicated log below a server.

use super::super::shard::{Input, Output, Shard, State};
use crate::event::{Data, Module};
use crate::replication::group::{self, Group};
use serde::Serialize;
use serde::de::DeserializeOwned;
use stateright::actor::{Id, Out};
use std::borrow::Cow;

/// A replica of one [`Shard`], whose peers have the IDs from 0.
///
/// All replicas must apply the same inputs in the same order, and each input at most once. [`Group`] does so on nodes.
/// The exhaustive checks use an ideal log instead.
pub trait Log<K: Data, V: Data>: Module<Request = Input<K, V>> {
    /// Returns this replica's copy of the shard, which may lag.
    fn shard(state: &Self::State) -> &State<K, V>;

    /// Returns `true` if this replica should hold the lease. Several replicas may believe so.
    fn is_leader(state: &Self::State) -> bool;

    /// Returns the output in an indication, or `None` if it says that this replica has missed outputs.
    fn output(indication: Self::Indication) -> Option<Output<K, V>>;

    /// Asks the log to make the replica `to` its leader. By default it does nothing.
    fn step_down(&self, _state: &mut Cow<Self::State>, _to: Id, _out: &mut Out<Self>) {}
}

impl<K, V> Log<K, V> for Group<Shard<K, V>>
where
    K: Data + Serialize + DeserializeOwned,
    V: Data + Serialize + DeserializeOwned,
{
    fn shard(state: &Self::State) -> &State<K, V> {
        state.actor()
    }

    fn is_leader(state: &Self::State) -> bool {
        state.is_leader()
    }

    fn output(indication: Self::Indication) -> Option<Output<K, V>> {
        match indication {
            group::Indication::Refused { request, .. } => Some(request.empty_output()),
            indication => indication.into_inner(),
        }
    }

    fn step_down(&self, state: &mut Cow<Self::State>, to: Id, out: &mut Out<Self>) {
        self.transfer_leadership(state, to, out);
    }
}
