//! Carries operations on locks, the ticks of clocks and the firings of timers to the log of a replica.

use crate::runtime::codec::Encoding;
use crate::runtime::env::lock;
use crate::runtime::replica::calls::handle::Replica;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Logged;
use crate::runtime::replica::machine::locks::table::Table;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::replica::shared::locks::LockView;
use crate::runtime::replica::values::envelope::Request;
use crate::runtime::replica::values::lock::{Change, Operation};
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;
use std::sync::Arc;

/// A way to the log of a replica of any machine in memory. It does not keep the replica running.
#[derive(Clone)]
pub(in crate::runtime) struct Carrier {
    pub(super) shared: Arc<Shared>,
}

impl Carrier {
    pub fn of<C, O>(replica: &Replica<C, O>) -> Self {
        Carrier { shared: replica.shared.clone() }
    }

    pub fn view(&self) -> &LockView {
        &self.shared.driver.locks
    }

    /// Returns the table, linearizably.
    pub async fn read(&self) -> Result<Table, Error> {
        self.shared.call(Action::ReadLocks).await?;
        Ok(self.view().table())
    }

    /// Replicates a change, and returns a copy of the table from then or later.
    pub async fn submit(&self, change: Change) -> Result<Table, Error> {
        let shared = &self.shared;
        // A new replica does not know the history of its cluster.
        if !shared.members.is_admitted() || lock(&shared.log.figures).last_log_index == 0 {
            self.read().await?;
        }
        let operation = Operation { restores: lock(&shared.log.figures).restores(), change };
        match shared.call(Action::Lock(self.without_command(Request::Lock(operation)))).await {
            Ok(_) => Ok(self.view().table()),
            // The operation is in a snapshot, which the table may not have yet.
            Err(Error::OutputLost) => self.read().await,
            Err(error) => Err(error),
        }
    }

    /// Replicates a request several times in a row, and waits until the machine has applied all of them.
    pub(super) async fn repeat(&self, request: Request, times: usize) -> Result<(), Error> {
        let shared = &self.shared;
        shared.check_files()?;
        let entry = self.without_command(request);
        let answers = Vec::from_iter((0..times).map(|_| shared.intake.add(Action::Propose(entry.clone()))));
        for answer in answers {
            let Some(answer) = answer else { return Err(shared.stopped().await) };
            answer.await?;
        }
        Ok(())
    }

    pub(super) fn is_leader(&self) -> bool {
        self.shared.leader() == Some(self.shared.id)
    }

    fn without_command(&self, request: Request) -> Logged {
        let tag = Tag::new(*self.shared.driver.version.borrow(), Encoding::Cbor);
        Logged::enveloped(request, Tagged { bytes: [][..].into(), tag, session: 0 })
    }
}
