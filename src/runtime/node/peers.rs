//! Peer management: a node's peers and their addresses, which can change while it runs.
//!
//! IDs are never reused, so a message, promise or vote from a removed process cannot be attributed to its replacement.
//! A replacement is a new process with the next ID. Only a [replica](crate::runtime::replica) reuses IDs, because it
//! keeps their holders apart itself.

use super::config::is_address;
use crate::runtime::transport::Addresses;
use stateright::actor::Id;
use std::fmt;
use std::sync::Arc;
use tokio::sync::watch;

/// A handle to a node's set of peers. It does not keep the node running.
///
/// Changes are local, and must be made on each node. Adding a peer only lets the node communicate with it: it does not
/// change an algorithm's membership or quorums.
#[derive(Clone)]
pub struct Peers {
    own: Id,
    members: Arc<watch::Sender<Members>>,
    addresses: Arc<watch::Sender<Addresses>>,
}

/// The members, by id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Members {
    /// For each ID ever assigned, whether it is still in use.
    present: Vec<bool>,
    /// The number of IDs that the actor may use before their processes are added as peers.
    expected: usize,
}

impl Members {
    /// Returns the number of IDs ever assigned.
    pub fn processes(&self) -> usize {
        self.present.len()
    }

    /// Returns the number of ids that the actor may name.
    pub fn named(&self) -> usize {
        self.processes().max(self.expected)
    }

    /// Returns whether there is such a process.
    pub fn contains(&self, id: Id) -> bool {
        self.present.get(usize::from(id)).copied().unwrap_or(false)
    }
}

/// The reason why a change to the peers was rejected. Nothing was changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PeersError {
    /// A process with this ID already exists. Its address can be changed.
    Present(usize),
    /// The process with this ID was removed, and IDs are never reused.
    Removed(usize),
    /// No process has this ID yet.
    Absent {
        /// The requested ID.
        id: usize,
        /// The ID that the next added process must have.
        next: usize,
    },
    /// A node cannot remove itself or change its own address.
    Itself,
    /// The address is not `host:port`.
    Address,
}

impl fmt::Display for PeersError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PeersError::Present(id) => write!(f, "process {id} already exists; change its address instead"),
            PeersError::Removed(id) => write!(f, "process {id} was removed, and IDs are never reused"),
            PeersError::Absent { id, next } => {
                write!(f, "process {id} does not exist; the next ID is {next}")
            }
            PeersError::Itself => write!(f, "a node cannot remove itself or change its own address"),
            PeersError::Address => write!(f, "the address is not of the form host:port"),
        }
    }
}

impl std::error::Error for PeersError {}

impl Peers {
    /// Creates the peers at these addresses; an empty one is that of a process that was removed.
    pub(super) fn new(own: Id, addresses: &[String], expected: usize) -> Self {
        let present = addresses.iter().map(|address| !address.is_empty()).collect();
        let known = addresses.iter().enumerate().filter(|(_, address)| !address.is_empty());
        let known = known.map(|(id, address)| (Id::from(id), address.clone())).collect();
        Peers {
            own,
            members: Arc::new(watch::Sender::new(Members { present, expected })),
            addresses: Arc::new(watch::Sender::new(known)),
        }
    }

    pub(super) fn members(&self) -> watch::Receiver<Members> {
        self.members.subscribe()
    }

    pub(super) fn watched(&self) -> watch::Receiver<Addresses> {
        self.addresses.subscribe()
    }

    /// Returns the number of IDs ever assigned, including those of removed processes.
    pub fn processes(&self) -> usize {
        self.members.borrow().processes()
    }

    /// Returns the address of each current process, including this one.
    pub fn addresses(&self) -> Addresses {
        self.addresses.borrow().clone()
    }

    /// Adds a process at `address` (`host:port`). `id` must be the next unused ID, which is
    /// [`processes`](Self::processes).
    ///
    /// # Errors
    ///
    /// Returns a [`PeersError`] if `id` is not the next ID, or `address` is invalid.
    pub fn add(&self, id: usize, address: impl Into<String>) -> Result<(), PeersError> {
        let address = checked(address.into())?;
        self.update(|members| {
            if id != members.processes() {
                return Err(members.look_up(id).err().unwrap_or(PeersError::Present(id)));
            }
            members.present.push(true);
            self.addresses.send_modify(|addresses| _ = addresses.insert(Id::from(id), address));
            Ok(())
        })
    }

    /// Adds a process under the ID of one that was removed.
    pub(in crate::runtime) fn reuse(&self, id: usize, address: String) -> Result<(), PeersError> {
        let address = checked(address)?;
        self.update(|members| match members.look_up(id) {
            Ok(()) => Err(PeersError::Present(id)),
            Err(PeersError::Removed(_)) => {
                members.present[id] = true;
                self.addresses.send_modify(|addresses| _ = addresses.insert(Id::from(id), address));
                Ok(())
            }
            Err(error) => Err(error),
        })
    }

    /// Skips the next ID, for a process that has already been added and removed.
    pub fn skip(&self) {
        self.members.send_modify(|members| members.present.push(false));
    }

    /// Changes the address of process `id` to `address` (`host:port`).
    ///
    /// # Errors
    ///
    /// Returns a [`PeersError`] if the process does not exist or is this node, or if `address` is invalid.
    pub fn change(&self, id: usize, address: impl Into<String>) -> Result<(), PeersError> {
        let address = checked(address.into())?;
        self.update(|members| {
            members.look_up_other(id, self.own)?;
            self.addresses.send_modify(|addresses| _ = addresses.insert(Id::from(id), address));
            Ok(())
        })
    }

    /// Removes process `id`. The node stops sending to it and rejects its messages.
    ///
    /// # Errors
    ///
    /// Returns a [`PeersError`] if the process does not exist or is this node.
    pub fn remove(&self, id: usize) -> Result<(), PeersError> {
        self.update(|members| {
            members.look_up_other(id, self.own)?;
            members.present[id] = false;
            self.addresses.send_modify(|addresses| _ = addresses.remove(&Id::from(id)));
            Ok(())
        })
    }

    /// Changes the members and the addresses together, so that no other change comes between the two.
    fn update(&self, change: impl FnOnce(&mut Members) -> Result<(), PeersError>) -> Result<(), PeersError> {
        let mut outcome = Ok(());
        self.members.send_if_modified(|members| {
            outcome = change(members);
            outcome.is_ok()
        });
        outcome
    }
}

impl Members {
    fn look_up(&self, id: usize) -> Result<(), PeersError> {
        match self.present.get(id) {
            Some(true) => Ok(()),
            Some(false) => Err(PeersError::Removed(id)),
            None => Err(PeersError::Absent { id, next: self.processes() }),
        }
    }

    fn look_up_other(&self, id: usize, own: Id) -> Result<(), PeersError> {
        if id == usize::from(own) { Err(PeersError::Itself) } else { self.look_up(id) }
    }
}

fn checked(address: String) -> Result<String, PeersError> {
    if is_address(&address) { Ok(address) } else { Err(PeersError::Address) }
}
