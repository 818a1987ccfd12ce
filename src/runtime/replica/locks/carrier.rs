//! Carries operations on locks to the log of a replica.

use super::relay;
use crate::runtime::Encoding;
use crate::runtime::env::lock;
use crate::runtime::host::Feature;
use crate::runtime::replica::calls::handle::Replica;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log;
use crate::runtime::replica::machine::locks::table::Table;
use crate::runtime::replica::shared::call::{Action, Task};
use crate::runtime::replica::shared::locks::LockView;
use crate::runtime::replica::values::envelope::Request;
use crate::runtime::replica::values::lock::{Change, Command, Operation};
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;

/// A handle to a replica of any machine in memory. Only a [standalone] replica gets commands of the handle's type.
///
/// [standalone]: crate::runtime::replica::machine::locks::standalone
#[derive(Clone)]
pub(in crate::runtime) struct Carrier(Replica<Command, ()>);

impl Carrier {
    pub(super) fn new(replica: Replica<Command, ()>) -> Self {
        Carrier(replica)
    }

    /// Returns a carrier that keeps the replica running.
    pub fn of<C, O: Send + 'static>(replica: &Replica<C, O>) -> Self {
        Carrier(relay::untyped(replica.inputs.0.clone(), replica.shared.clone(), replica.inputs.clone()))
    }

    pub fn replica(&self) -> &Replica<Command, ()> {
        &self.0
    }

    pub fn view(&self) -> &LockView {
        &self.0.shared.locks
    }

    /// Returns the table, linearizably.
    pub async fn read(&self) -> Result<Table, Error> {
        self.0.call(Action::Read(Task::Query(Box::new(|_| {})))).await?;
        Ok(self.view().table())
    }

    /// Returns whether a change need not wait for an upgrade of the members.
    pub fn can_carry(&self, change: &Change) -> bool {
        matches!(change, Change::Queue(_)) || !self.is_before_envelopes()
    }

    /// Replicates a change, and returns a copy of the table from then or later.
    pub async fn submit(&self, change: Change) -> Result<Table, Error> {
        let shared = &self.0.shared;
        // A new replica knows neither the features nor the history of its cluster.
        if !shared.members.is_admitted() || lock(&shared.figures).last_log_index == 0 {
            self.read().await?;
        }
        if let Change::Queue(command) = &change
            && self.is_before_envelopes()
        {
            let command = self.0.tag(self.0.encode(command.clone())?, 0).await?;
            let table = self.propose(command.into()).await?;
            // An operation in an envelope may have come first, and the command has then had no effect.
            if !table.is_used() {
                return Ok(table);
            }
        }
        self.0.wait_for_envelopes().await?;
        let operation = Operation { restores: lock(&shared.figures).restores(), change };
        let tag = Tag::new(*shared.version.borrow(), Encoding::Cbor);
        let nothing = Tagged { bytes: [][..].into(), tag, session: 0 };
        self.propose(log::command::Command::enveloped(Request::Lock(operation), nothing)).await
    }

    async fn propose(&self, command: log::command::Command) -> Result<Table, Error> {
        match self.0.call(Action::Propose(command)).await {
            Ok(_) => Ok(self.view().table()),
            // The command is in a snapshot, which the machine may not have yet.
            Err(Error::OutputLost) => self.read().await,
            Err(error) => Err(error),
        }
    }

    /// Returns whether the locks are those of an earlier release, which some member may still run.
    fn is_before_envelopes(&self) -> bool {
        let shared = &self.0.shared;
        shared.declared.has_only_locks
            && !shared.members.has_started(Feature::Context)
            && !self.view().table().is_used()
    }
}
