//! The history of the clients, and the properties.

use super::client::{Cart, Node, Operation, key_of};
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::replication::dynamo::{Error, Indication, Storage, Versions};
use synod::system::{Life, Observation, ObservationOf, Processes, System, View};
use synod_testkit::view::Field;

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
    /// The writes that were refused, which must have no effect.
    refused: Writes,
    is_item_removed: bool,
    /// The client of each node and key.
    clients: [[Client; 2]; 4],
    has_stale_read: bool,
    has_false_absence: bool,
    has_obsolete_read: bool,
    has_removed_item: bool,
    has_siblings: bool,
    /// Whether a request has failed.
    pub has_failure: bool,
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
            let client = &mut history.clients[usize::from(*process)][usize::from(request.key())];
            client.open = Some(*request);
            if let Operation::Get(key) = *request {
                let of_key = history.acknowledged.iter().copied().filter(|write| key_of(*write) == key);
                client.at_start = (of_key.collect(), history.obsolete.clone(), history.is_item_removed);
                client.read.clear();
            }
            history.replaced.extend(&client.read);
        }
        Observation::Indication { process, indication } => history.on_response(usize::from(*process), indication),
        Observation::Crash { process } => {
            history.clients.get_mut(usize::from(*process)).map(std::mem::take);
        }
        Observation::Recovery { .. } | Observation::Corruption { .. } => {}
    }
}

impl History {
    fn on_response(&mut self, client: usize, response: &Indication<Cart>) {
        let client = &mut self.clients[client][response.number() as usize];
        let Client { open, read, at_start: (acknowledged, obsolete, is_removed) } = std::mem::take(client);
        match (open.expect("a response has a request"), response) {
            (Operation::Get(_), Indication::Values(_, carts, _)) => {
                let read = Writes::from_iter(carts.iter().map(|cart| cart.write));
                self.has_stale_read |= !acknowledged.is_subset(&(&read | &self.replaced));
                self.has_false_absence |= read.is_empty() && !acknowledged.is_subset(&self.replaced);
                self.has_obsolete_read |= !obsolete.is_disjoint(&read);
                self.has_removed_item |= is_removed && carts.iter().any(|cart| cart.has_item);
                self.has_siblings |= read.len() > 1;
                client.read = read;
            }
            (operation, Indication::Done(_)) => {
                if let Operation::Put(write) | Operation::AddItem(write) | Operation::RemoveItem(write) = operation {
                    self.acknowledged.insert(write);
                }
                self.is_item_removed |= matches!(operation, Operation::RemoveItem(_));
                self.obsolete.extend(read);
            }
            (Operation::Status, Indication::Status(..)) => {}
            (Operation::Put(write), Indication::Failed(_, error)) if !matches!(error, Error::Unavailable { .. }) => {
                self.refused.insert(write);
                self.has_failure = true;
            }
            _ => self.has_failure = true,
        }
    }
}

/// Returns the storage of each node that has not stopped.
fn disks<'a>(processes: Processes<'a, Node>) -> impl Iterator<Item = (Id, &'a Storage<u8, Cart>)> {
    let disks = processes.stored().map(|(id, (storage, _))| (id, storage));
    disks.filter(move |(id, _)| processes.get(*id).life != Life::Stopped)
}

/// Returns the data and the hints of a node, with their keys.
fn entries(storage: &Storage<u8, Cart>) -> impl Iterator<Item = (u8, &Versions<Cart>)> {
    let hints = storage.hints.iter().filter_map(|((_, key), hint)| Some((key.as_ref()?, hint)));
    storage.data.iter().chain(hints).map(|(key, versions)| (*key, &**versions))
}

/// Returns the number of nodes that store a write, or may have stored it before they stopped.
fn holders(processes: Processes<'_, Node>, write: char) -> usize {
    let lacks = |storage| entries(storage).flat_map(|(_, all)| all.siblings()).all(|(_, cart)| cart.write != write);
    processes.count() - disks(processes).filter(|(_, storage)| lacks(*storage)).count()
}

/// Otherwise the node would give its next write a dot that another write has.
fn counters_cover_all_dots(processes: Processes<'_, Node>) -> bool {
    let last = |id: Id, versions: &Versions<Cart>| {
        versions.clock().runs().iter().filter(|(author, ..)| *author == id).map(|(.., last)| *last).max()
    };
    disks(processes).all(|(id, own)| {
        disks(processes).flat_map(|(_, storage)| entries(storage)).all(|(key, versions)| {
            let stored = own.data.get(&key).and_then(|data| last(id, data));
            last(id, versions) <= stored.max(own.counters.get(&key).copied())
        })
    })
}

/// Returns the writes that would remain if all data and hints were merged, without those of stopped nodes.
fn surviving(processes: Processes<'_, Node>) -> Writes {
    let mut keys: [Versions<Cart>; 2] = Default::default();
    for (key, versions) in disks(processes).flat_map(|(_, storage)| entries(storage)) {
        keys[usize::from(key)].merge(versions);
    }
    keys.iter().flat_map(Versions::siblings).map(|(_, cart)| cart.write).collect()
}

/// Returns `true` if a node stores a write that was refused.
pub fn has_refused_write(view: View<'_, Node, History>) -> bool {
    let mut stored = disks(view.processes).flat_map(|(_, disk)| entries(disk)).flat_map(|(_, all)| all.siblings());
    !view.history.refused.is_empty() && stored.any(|(_, cart)| view.history.refused.contains(&cart.write))
}

/// The properties, as methods of a system.
pub trait Properties {
    /// The properties of every system. An acknowledged write is on `write_quorum` nodes until a write that has seen it
    /// replaces it, and every request gets a response.
    fn correct(self, write_quorum: usize) -> Self;
    /// A read sees every write that was acknowledged before it began.
    fn fresh(self) -> Self;
    /// A read returns some value if a write was acknowledged before it began, and no client has begun to replace that.
    fn without_false_absence(self) -> Self;
    /// The ring of each node has at least this many members.
    fn with_full_ring(self, replicas: usize) -> Self;
    /// A read returns no value whose replacement was acknowledged before it began.
    fn without_obsolete_values(self) -> Self;
    /// A read after the removal of the item returns no cart with the item.
    fn without_removed_items(self) -> Self;
    /// No request fails.
    fn available(self) -> Self;
    /// Some read returns a value, so that the properties of reads do not hold merely because all of them fail.
    fn with_successful_read(self) -> Self;
    /// Some read returns siblings.
    fn with_siblings(self) -> Self;
    /// On four nodes, key 0 is stored only on nodes 0 to 2, and key 1 only on nodes 2, 3 and 0.
    fn placed(self) -> Self;
    /// In the end, these nodes have the same data, the other live nodes have none, and no live node has a hint.
    fn converging_on(self, replicas: &'static [usize]) -> Self;
}

impl Properties for Cluster {
    fn correct(self, write_quorum: usize) -> Self {
        self.always("no acknowledged write is lost")
            .everything(|view| {
                view.history.acknowledged.is_subset(&(&surviving(view.processes) | &view.history.replaced))
            })
            .always("an acknowledged write is on W nodes")
            .everything(move |view| {
                let mut current = view.history.acknowledged.difference(&view.history.replaced);
                current.all(|write| holders(view.processes, *write) >= write_quorum)
            })
            .always("a node's counter covers every dot that it has issued")
            .processes(counters_cover_all_dots)
            .durable(|state, saved| saved.is_some_and(|(storage, _)| state.node.storage() == storage))
            .sometimes("a write is acknowledged")
            .history(|history| !history.acknowledged.is_empty())
            .eventually_always("every request gets a response")
            .history(|history| history.clients.iter().flatten().all(|client| client.open.is_none()))
    }

    fn fresh(self) -> Self {
        self.always("a read sees every completed write").history(|history| !history.has_stale_read)
    }

    fn without_false_absence(self) -> Self {
        self.always("an existing key is not reported as absent").history(|history| !history.has_false_absence)
    }

    fn with_full_ring(self, replicas: usize) -> Self {
        self.always("the ring has at least N members").each_process(move |_, process| {
            process.state().is_none_or(|it| Field::read(&it.node, |node| node.get("layout").items().len()) >= replicas)
        })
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

    fn with_successful_read(self) -> Self {
        self.sometimes("a read returns a value")
            .history(|history| history.clients.iter().flatten().any(|client| !client.read.is_empty()))
    }

    fn placed(self) -> Self {
        self.always("only the replicas of a key store it").processes(|processes| {
            disks(processes).all(|(id, disk)| disk.data.keys().all(|key| usize::from(id) != [3, 1][usize::from(*key)]))
        })
    }

    fn with_siblings(self) -> Self {
        self.sometimes("a read returns siblings").history(|history| history.has_siblings)
    }

    fn converging_on(self, replicas: &'static [usize]) -> Self {
        self.eventually_always("the replicas converge").processes(move |processes| {
            let first = processes.get(replicas[0].into()).storage.as_ref().map(|(storage, _)| &storage.data);
            disks(processes).all(|(id, storage)| {
                let is_replica = replicas.contains(&id.into());
                storage.hints.is_empty()
                    && if is_replica { Some(&storage.data) == first } else { storage.data.is_empty() }
            })
        })
    }
}
