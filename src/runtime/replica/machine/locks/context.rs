//! What a state machine knows about the locks beside it.

use super::table::Table;
use crate::runtime::env::lock;
use crate::runtime::replica::machine::context::Context;
use std::collections::BTreeMap;
use std::sync::Mutex;

/// The holders of locks, as a command sees them.
pub(crate) enum Holders<'a> {
    None,
    Table(&'a Table),
    Given(Box<Given>),
}

/// The locks of a test.
#[derive(Default)]
pub(crate) struct Given {
    /// The token that holds each lock.
    pub tokens: BTreeMap<String, u64>,
    /// The names and the tokens for which `holds_lock` has returned `false`.
    pub refused: Mutex<Vec<(String, u64)>>,
}

impl Context<'_> {
    /// Returns whether `token` is the [fencing token](crate::runtime::lock::LeaseGuard::token) of the current holder of
    /// the lock `name`, among the [locks of this cluster](crate::runtime::Replicated::locks).
    ///
    /// That is so from the moment at which the lease gets the lock, until it is released, expires or is revoked. The
    /// answer depends only on the log, so it is the same on all replicas and at every replay. It is always `false` for
    /// a machine on disk. A test sets it with [`with_lock`](Self::with_lock).
    pub fn holds_lock(&self, name: &str, token: u64) -> bool {
        let Holders::Given(given) = &self.holders else { return self.lock_held_by(token) == Some(name) };
        let is_held = given.tokens.get(name) == Some(&token);
        if !is_held {
            lock(&given.refused).push((name.into(), token));
        }
        is_held
    }

    /// Returns the name of the lock whose current holder has this token. See [`holds_lock`](Self::holds_lock).
    pub fn lock_held_by(&self, token: u64) -> Option<&str> {
        match &self.holders {
            Holders::None => None,
            Holders::Table(table) => Some(&table.held_by(token)?.name),
            Holders::Given(given) => given.tokens.iter().find(|(_, holder)| **holder == token).map(|(name, _)| &**name),
        }
    }
}
