//! The handle to a replica of an ordinary state machine.

use super::handle::Replica;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::machine::memory::MemoryStateMachine;
use crate::runtime::replica::shared::call::{Action, Task};
use std::any::Any;
use std::fmt;
use std::ops::Deref;
use tokio::sync::oneshot;

/// A running replica of a [`MemoryStateMachine`]. See [the module](crate::runtime::replica) for an example.
///
/// It dereferences to a [`Replica`], which proposes commands and has all other calls. Reads differ, because this
/// machine has its own type for queries. It also has [watches](Self::watch) and locks. Clones are cheap, and share the
/// replica.
pub struct Replicated<M: MemoryStateMachine>(pub(crate) Replica<M::Command, M::Output>);

impl<M: MemoryStateMachine> Replicated<M> {
    /// Answers a query, linearizably. See [`Replica::read`].
    ///
    /// # Errors
    ///
    /// [`Error::Unavailable`], [`Error::QueryPanicked`], or the reason why the replica has stopped.
    pub async fn read(&self, query: M::Query) -> Result<M::Answer, Error> {
        Ok(self.read_indexed(query).await?.1)
    }

    /// Like [`read`](Self::read), and also returns the index of the last command that the query has seen.
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn read_indexed(&self, query: M::Query) -> Result<(u64, M::Answer), Error> {
        self.read_with(|machine| machine.query(query)).await
    }

    /// Calls a function on the state, linearizably. Returns the index of the last command that it has seen, from which
    /// a [watch](Self::watch) can continue, and its result.
    ///
    /// The function runs on the machine's thread, so commands wait for it. A panic fails only this call.
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn read_with<T: Send + 'static>(
        &self,
        read: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Result<(u64, T), Error> {
        self.run(read, Action::Read).await
    }

    /// Answers a query from this replica's state, which may be out of date. See [`Replica::read_stale`].
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn read_stale(&self, query: M::Query) -> Result<(u64, M::Answer), Error> {
        self.run(|machine| machine.query(query), |task| self.0.shared.stale_read(task)).await
    }

    async fn run<T: Send + 'static>(
        &self,
        read: impl FnOnce(&M) -> T + Send + 'static,
        action: impl FnOnce(Task) -> Action,
    ) -> Result<(u64, T), Error> {
        let (reply, mut answer) = oneshot::channel();
        let task = move |machine: &dyn Any| {
            if let Some(machine) = machine.downcast_ref::<M>() {
                let _ = reply.send(read(machine));
            }
        };
        let (index, _) = self.0.call(action(Task::Query(Box::new(task)))).await?;
        Ok((index, answer.try_recv().expect("the call returns after its task")))
    }
}

impl<M: MemoryStateMachine> Deref for Replicated<M> {
    type Target = Replica<M::Command, M::Output>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<M: MemoryStateMachine> Clone for Replicated<M> {
    fn clone(&self) -> Self {
        Replicated(self.0.clone())
    }
}

impl<M: MemoryStateMachine> fmt::Debug for Replicated<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
