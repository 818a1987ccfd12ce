//! Carries operations on locks, and the ticks of idempotency keys, to the log of a replica.

use super::relay;
use crate::runtime::codec::Encoding;
use crate::runtime::env::lock;
use crate::runtime::replica::calls::handle::Replica;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log;
use crate::runtime::replica::machine::locks::table::Table;
use crate::runtime::replica::shared::call::{Action, Reply, Task};
use crate::runtime::replica::shared::locks::LockView;
use crate::runtime::replica::values::envelope::Request;
use crate::runtime::replica::values::lock::{Change, Command, Operation};
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;

/// A handle to a replica of any machine in memory. It proposes no command of the handle's type.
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

    /// Replicates a change, and returns a copy of the table from then or later.
    pub async fn submit(&self, change: Change) -> Result<Table, Error> {
        let shared = &self.0.shared;
        // A new replica does not know the history of its cluster.
        if !shared.members.is_admitted() || lock(&shared.figures).last_log_index == 0 {
            self.read().await?;
        }
        let operation = Operation { restores: lock(&shared.figures).restores(), change };
        match self.propose(Request::Lock(operation)).await {
            Ok(_) => Ok(self.view().table()),
            // The command is in a snapshot, which the machine may not have yet.
            Err(Error::OutputLost) => self.read().await,
            Err(error) => Err(error),
        }
    }

    /// Replicates a request that has no command.
    pub(super) async fn propose(&self, request: Request) -> Reply<()> {
        let tag = Tag::new(*self.0.shared.version.borrow(), Encoding::Cbor);
        let nothing = Tagged { bytes: [][..].into(), tag, session: 0 };
        self.0.call(Action::Propose(log::command::Command::enveloped(request, nothing))).await
    }
}
