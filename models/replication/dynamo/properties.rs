//! The history of the clients, and the properties.

use super::client::{Cart, Node, Operation, key_of};
use std::collections::BTreeSet;
use synod::replication::dynamo::{Indication, Versions};
use synod::system::{Life, Observation, ObservationOf, Processes, System};

/// A system of nodes with their clients.
pub type Cluster = System<Node, History>;

type Writes = BTreeSet<char>;

/// What the clients have observed.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    /// The writes that were acknowledged.
    pub acknowledged: Writes,
    /// The writes that a client has read, and then begun to replace.
    replaced: Writes,
    /// The writes whose replacement was acknowledged.
    obsolete: Writes,
    is_item_removed: bool,
    clients: [Client; 4],
    has_stale_read: bool,
    has_obsolete_read: bool,
    has_removed_item: bool,
    has_siblings: bool,
    has_failure: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Client {
    open: Option<Operation>,
    /// The result of the last read, until the next operation ends.
    read: Writes,
    /// `acknowledged`, `obsolete` and `is_item_removed` at the start of an open read.
    at_start: (Writes, Writes, bool),
}

/// Adds an observation to the history.
pub fn observe(history: &mut History, observation: &ObservationOf<Node>) {
    match observation {
        Observation::Request { process, request } => {
            let client = &mut history.clients[usize::from(*process)];
            client.open = Some(*request);
            if let Operation::Get(key) = *request {
                let of_key = history.acknowledged.iter().copied().filter(|write| key_of(*write) == key);
                client.at_start = (of_key.collect(), history.obsolete.clone(), history.is_item_removed);
                client.read.clear();
            }
            history.replaced.extend(&client.read);
        }
        Observation::Indication { process, indication } => history.on_response(usize::from(*process), indication),
        Observation::Crash { process } => history.clients[usize::from(*process)] = Client::default(),
        Observation::Recovery { .. } | Observation::Corruption { .. } => {}
    }
}

impl History {
    fn on_response(&mut self, client: usize, response: &Indication<Cart>) {
        let Client { open, read, at_start: (acknowledged, obsolete, is_removed) } =
            std::mem::take(&mut self.clients[client]);
        match (open.expect("a response has a request"), response) {
            (Operation::Get(_), Indication::Values(_, carts, _)) => {
                let read = Writes::from_iter(carts.iter().map(|cart| cart.write));
                self.has_stale_read |= !acknowledged.is_subset(&(&read | &self.replaced));
                self.has_obsolete_read |= !obsolete.is_disjoint(&read);
                self.has_removed_item |= is_removed && carts.iter().any(|cart| cart.has_item);
                self.has_siblings |= read.len() > 1;
                self.clients[client].read = read;
            }
            (operation, Indication::Done(_)) => {
                if let Operation::Put(write) | Operation::AddItem(write) | Operation::RemoveItem(write) = operation {
                    self.acknowledged.insert(write);
                }
                self.is_item_removed |= matches!(operation, Operation::RemoveItem(_));
                self.obsolete.extend(read);
            }
            _ => self.has_failure = true,
        }
    }
}

/// Returns the writes that would remain if all data and hints were merged, without those of stopped nodes.
fn surviving(processes: Processes<'_, Node>) -> Writes {
    let mut keys: [Versions<Cart>; 2] = Default::default();
    for (_, (storage, _)) in processes.stored().filter(|(id, _)| processes.get(*id).life != Life::Stopped) {
        let hints = storage.hints.iter().filter_map(|((_, key), hint)| Some((key.as_ref()?, hint)));
        storage.data.iter().chain(hints).for_each(|(key, versions)| keys[usize::from(*key)].merge(versions));
    }
    keys.iter().flat_map(Versions::siblings).map(|(_, cart)| cart.write).collect()
}

/// The properties, as methods of a system.
pub trait Properties {
    /// Only a write that has seen an acknowledged write replaces it, and every request gets a response.
    fn without_lost_writes(self) -> Self;
    /// A read sees every write that was acknowledged before it began.
    fn fresh(self) -> Self;
    /// A read returns no value whose replacement was acknowledged before it began.
    fn without_obsolete_values(self) -> Self;
    /// A read after the removal of the item returns no cart with the item.
    fn without_removed_items(self) -> Self;
    /// No request fails.
    fn available(self) -> Self;
    /// Some read returns siblings.
    fn with_siblings(self) -> Self;
    /// In the end, these nodes have the same data, the other live nodes have none, and no live node has a hint.
    fn converging_on(self, replicas: &'static [usize]) -> Self;
}

impl Properties for Cluster {
    fn without_lost_writes(self) -> Self {
        self.always("no acknowledged write is lost")
            .everything(|view| {
                view.history.acknowledged.is_subset(&(&surviving(view.processes) | &view.history.replaced))
            })
            .sometimes("a write is acknowledged")
            .history(|history| !history.acknowledged.is_empty())
            .eventually_always("every request gets a response")
            .history(|history| history.clients.iter().all(|client| client.open.is_none()))
    }

    fn fresh(self) -> Self {
        self.always("a read sees every completed write").history(|history| !history.has_stale_read)
    }

    fn without_obsolete_values(self) -> Self {
        self.always("a replaced value stays replaced").history(|history| !history.has_obsolete_read)
    }

    fn without_removed_items(self) -> Self {
        self.always("a removed item stays removed").history(|history| !history.has_removed_item)
    }

    fn available(self) -> Self {
        self.always("no request fails").history(|history| !history.has_failure)
    }

    fn with_siblings(self) -> Self {
        self.sometimes("a read returns siblings").history(|history| history.has_siblings)
    }

    fn converging_on(self, replicas: &'static [usize]) -> Self {
        self.eventually_always("the replicas converge").processes(move |processes| {
            let first = processes.get(replicas[0].into()).storage.as_ref().map(|(storage, _)| &storage.data);
            processes.stored().filter(|(id, _)| processes.get(*id).life != Life::Stopped).all(|(id, (storage, _))| {
                let is_replica = replicas.contains(&id.into());
                storage.hints.is_empty()
                    && if is_replica { Some(&storage.data) == first } else { storage.data.is_empty() }
            })
        })
    }
}
