//! The two releases of the application, and one handle for both.

use crate::crdt::or_set::{Edit, OrSet};
use crate::event::Data;
use crate::runtime::crdt::{Error, Replica};
use crate::runtime::node;
use crate::runtime::node::Config;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// An element of the first release.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum FirstElement<V> {
    Plain(V),
}

/// An element of the next release.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Element<V> {
    Plain(V),
    Novel(V),
}

/// The arguments of a start.
pub enum Start<V> {
    /// The initial value has this element, or none.
    Open(Option<V>),
    Restore(PathBuf),
}

#[derive(Clone)]
pub enum Handle<V: Data> {
    First(Replica<OrSet<FirstElement<V>>>),
    Next(Replica<OrSet<Element<V>>>),
}

/// Evaluates an expression for the replica of either release.
macro_rules! on_replica {
    ($handle:expr, $replica:ident => $expression:expr) => {
        match $handle {
            Handle::First($replica) => $expression,
            Handle::Next($replica) => $expression,
        }
    };
}
pub(super) use on_replica;

impl<V: Data + Serialize + DeserializeOwned> Handle<V> {
    pub async fn open(is_next: bool, start: Start<V>, config: Config, directory: PathBuf) -> Result<Self, node::Error> {
        if is_next {
            open(start, Element::Plain, config, directory).await.map(Handle::Next)
        } else {
            open(start, FirstElement::Plain, config, directory).await.map(Handle::First)
        }
    }

    pub async fn read(&self) -> Result<BTreeSet<Element<V>>, Error> {
        Ok(match self {
            Handle::First(replica) => {
                replica.read().await?.iter().map(|FirstElement::Plain(value)| Element::Plain(value.clone())).collect()
            }
            Handle::Next(replica) => replica.read().await?.iter().cloned().collect(),
        })
    }

    pub async fn edit(&self, element: Element<V>, adds: bool) -> Result<(), Error> {
        match (self, element) {
            (Handle::First(replica), Element::Plain(value)) => edit(replica, FirstElement::Plain(value), adds).await,
            (Handle::First(_), Element::Novel(_)) => unreachable!("the first release has no such element"),
            (Handle::Next(replica), element) => edit(replica, element, adds).await,
        }
    }

    /// Reads the set, adds an element again, and then removes it from what was read.
    pub async fn remove_too_late(&self, value: V) -> Result<(), Error> {
        match self {
            Handle::First(replica) => remove_too_late(replica, FirstElement::Plain(value)).await,
            Handle::Next(replica) => remove_too_late(replica, Element::Plain(value)).await,
        }
    }
}

async fn open<V, E: Data + Serialize + DeserializeOwned>(
    start: Start<V>,
    plain: fn(V) -> E,
    config: Config,
    directory: PathBuf,
) -> Result<Replica<OrSet<E>>, node::Error> {
    match start {
        Start::Open(initial) => Replica::open(OrSet::from_iter(initial.map(plain)), config, directory).await,
        Start::Restore(backup) => Replica::restore(backup, config, directory).await,
    }
}

async fn edit<E: Data>(replica: &Replica<OrSet<E>>, element: E, adds: bool) -> Result<(), Error> {
    if adds {
        replica.add(element).await
    } else {
        replica.edit_from(&replica.read().await?, Edit::Remove(element)).await
    }
}

async fn remove_too_late<E: Data>(replica: &Replica<OrSet<E>>, element: E) -> Result<(), Error> {
    let read = replica.read().await?;
    replica.add(element.clone()).await?;
    replica.edit_from(&read, Edit::Remove(element)).await
}
