//! Client sessions, which apply each command once even if the client retries at another server.
//!
//! A client that gets no response cannot know whether its command was applied, so it retries, at another server if the
//! first is down. It opens a session once and numbers its commands. For each session, every replica stores the sequence
//! number and output of the latest command. A duplicate is not applied again, and gets the same response.
//!
//! Sessions are opened and used through the log, so all servers have the same ones. The entry that opens a session
//! carries a limit on their number, and evicts the least recently used. An evicted client's commands are refused,
//! because it is no longer known which of them were applied; none is applied twice. A session's ID is the index of the
//! entry that opened it, so IDs are never reused.
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.3.5, definition 3.17 (command ids); Ongaro's dissertation
//! (2014), §6.3.

use super::Refusal;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// An operation that a process proposes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Operation<C> {
    /// A command for the state machine.
    Apply(C),
    /// Opens a client session.
    Open {
        /// The maximum number of open sessions, including this one.
        limit: u64,
    },
    /// A command for the state machine that is applied only once, even if it is proposed repeatedly.
    ApplyOnce {
        /// The client's session ID.
        session: u64,
        /// The command's sequence number in the session. Sequence numbers must be at least 1 and must increase.
        serial: u64,
        /// The command.
        command: C,
    },
}

impl<C> Operation<C> {
    /// Returns the command for the state machine, if the operation has one.
    pub fn command(&self) -> Option<&C> {
        match self {
            Operation::Apply(command) | Operation::ApplyOnce { command, .. } => Some(command),
            Operation::Open { .. } => None,
        }
    }
}

/// An open client session.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Client<O> {
    /// The log index of the session's last applied command, or of the entry that opened the session if there is no such
    /// command.
    pub index: u64,
    /// The sequence number of the last command, or 0 if there was none.
    pub serial: u64,
    /// The output of the last command.
    pub output: Option<O>,
}

/// The open client sessions, by session ID.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
#[serde(from = "Stored<O>", bound(serialize = "O: Serialize", deserialize = "O: Deserialize<'de>"))]
pub struct Clients<O> {
    open: BTreeMap<u64, Client<O>>,
    /// The [`Client::index`] and ID of each session, least recently used first.
    #[serde(skip)]
    by_use: BTreeSet<(u64, u64)>,
}

/// The serialized form of [`Clients`].
#[derive(Deserialize)]
#[serde(rename = "Clients")]
struct Stored<O> {
    open: BTreeMap<u64, Client<O>>,
}

impl<O> From<Stored<O>> for Clients<O> {
    fn from(Stored { open }: Stored<O>) -> Self {
        let by_use = open.iter().map(|(session, client)| (client.index, *session)).collect();
        Clients { open, by_use }
    }
}

impl<O> Default for Clients<O> {
    fn default() -> Self {
        Clients { open: BTreeMap::new(), by_use: BTreeSet::new() }
    }
}

impl<O: fmt::Debug> fmt::Debug for Clients<O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Clients").field("open", &self.open).finish()
    }
}

impl<O> Clients<O> {
    /// Opens a session for the entry at `index`, which becomes its ID. Evicts the least recently used sessions so that
    /// at most `limit` remain.
    pub fn open(&mut self, index: u64, limit: u64) {
        while self.open.len() as u64 >= limit
            && let Some((_, unused)) = self.by_use.pop_first()
        {
            self.open.remove(&unused);
        }
        if let Some(replaced) = self.open.insert(index, Client { index, serial: 0, output: None }) {
            self.by_use.remove(&(replaced.index, index));
        }
        self.by_use.insert((index, index));
    }

    /// Calls `apply` for the command in the entry at `index`, unless the command was already applied. Returns the index
    /// at which it was first applied, and its output.
    ///
    /// # Errors
    ///
    /// - [`Refusal::NoSession`] if the session does not exist;
    /// - [`Refusal::Superseded`] if a later command of the session was applied, or `serial` is 0.
    pub fn once(
        &mut self,
        session: u64,
        serial: u64,
        index: u64,
        apply: impl FnOnce() -> O,
    ) -> Result<(u64, &O), Refusal> {
        let client = self.open.get_mut(&session).ok_or(Refusal::NoSession)?;
        if serial < client.serial || serial == 0 {
            return Err(Refusal::Superseded);
        }
        if serial > client.serial {
            self.by_use.remove(&(client.index, session));
            self.by_use.insert((index, session));
            *client = Client { index, serial, output: None };
        }
        Ok((client.index, client.output.get_or_insert_with(apply)))
    }

    /// Returns the log index and the output of command `serial`, if it is the latest command of `session`.
    pub fn outcome(&self, session: u64, serial: u64) -> Option<(u64, &O)> {
        let client = self.open.get(&session).filter(|client| client.serial == serial)?;
        Some((client.index, client.output.as_ref()?))
    }

    /// Returns `true` if `session` is open, and its last command has at least the sequence number `serial`.
    pub(super) fn has_reached(&self, session: u64, serial: u64) -> bool {
        self.open.get(&session).is_some_and(|client| client.serial >= serial)
    }

    /// Returns the open sessions, in the order in which they were opened.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (u64, &Client<O>)> {
        self.open.iter().map(|(session, client)| (*session, client))
    }
}

impl<O> FromIterator<(u64, Client<O>)> for Clients<O> {
    fn from_iter<I: IntoIterator<Item = (u64, Client<O>)>>(clients: I) -> Self {
        let mut stored = Stored { open: Default::default() };
        stored.open.extend(clients);
        stored.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn never() -> char {
        panic!("it was applied before")
    }

    #[test]
    fn a_command_is_applied_once_and_every_retry_gets_its_output() {
        let mut clients = Clients::default();
        clients.open(3, 2);
        assert_eq!(clients.once(3, 1, 4, || 'a'), Ok((4, &'a')));
        assert_eq!(clients.once(3, 1, 5, never), Ok((4, &'a')));
        assert_eq!(clients.once(3, 2, 6, || 'b'), Ok((6, &'b')));
        assert_eq!(clients.once(3, 1, 7, never), Err(Refusal::Superseded));
        assert_eq!(clients.once(3, 0, 8, never), Err(Refusal::Superseded));
        assert_eq!(clients.once(4, 1, 9, never), Err(Refusal::NoSession));
        // Only the output of the latest command is available.
        assert_eq!([1, 2, 3].map(|serial| clients.outcome(3, serial)), [None, Some((6, &'b')), None]);
    }

    #[test]
    fn the_least_recently_used_session_is_evicted() {
        let mut clients = Clients::default();
        clients.open(1, 2);
        clients.open(2, 2);
        assert_eq!(clients.once(1, 1, 3, || 'a'), Ok((3, &'a')));
        clients.open(4, 2);
        assert_eq!(clients.once(2, 1, 5, never), Err(Refusal::NoSession));
        assert_eq!(clients.once(1, 1, 6, never), Ok((3, &'a')));
        clients.open(7, 1);
        assert_eq!(clients.iter().map(|(session, _)| session).collect::<Vec<_>>(), [7]);
        clients.open(8, 0);
        assert_eq!(clients.iter().len(), 1, "at least the one that is opened");
    }

    #[test]
    fn reopening_a_session_resets_it() {
        let (mut clients, mut fresh) = (Clients::default(), Clients::default());
        clients.open(1, 9);
        assert_eq!(clients.once(1, 1, 2, || 'a'), Ok((2, &'a')));
        clients.open(1, 9);
        fresh.open(1, 9);
        assert_eq!(clients, fresh);
    }

    proptest! {
        /// Commands may be duplicated and reordered arbitrarily.
        #[test]
        fn commands_of_a_session_are_applied_in_order(serials in proptest::collection::vec(0..6_u64, 0..30)) {
            let mut clients = Clients::default();
            clients.open(1, 1);
            let mut applied = Vec::new();
            for (index, serial) in (2..).zip(serials) {
                let answer = clients.once(1, serial, index, || {
                    applied.push(serial);
                    serial
                });
                if let Ok((_, output)) = answer {
                    prop_assert_eq!(*output, serial);
                }
            }
            prop_assert!(applied.windows(2).all(|pair| pair[0] < pair[1]));
        }
    }
}
