//! Turns requests and responses into operations that have taken effect.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use synod::consistency::release::{ReleaseConsistent, Violation};
use synod::event::Data;
use synod::shared_memory::release::{Lock, Operation, Refusal, Request, Response, VALUE_BYTES};
use synod::size;
use synod::stateright::actor::Id;

/// An operation that has taken effect.
#[derive(Clone, Debug)]
pub struct Effect<V> {
    /// The process.
    pub process: Id,
    /// The operation.
    pub operation: Operation<V>,
    /// The value of a read.
    pub read: Option<V>,
}

impl<V: Data> Effect<V> {
    /// Records the operation in a history.
    ///
    /// # Errors
    ///
    /// Returns the name of the property that it violates.
    pub fn record(&self, history: &mut ReleaseConsistent<V>) -> Result<(), &'static str> {
        let verdict = match &self.operation {
            Operation::Acquire(lock) => history.acquire(self.process, *lock),
            Operation::Release(lock) => history.release(self.process, *lock),
            Operation::Read(address) => history.read(self.process, *address, self.read.as_ref()),
            Operation::Write(address, value) => {
                history.write(self.process, *address, value.clone());
                Ok(())
            }
        };
        verdict.map_err(|violation| match violation {
            Violation::HeldBy(_) | Violation::NotHeld => "mutual exclusion",
            _ => "release consistency",
        })
    }
}

/// The pending requests of all processes. A release takes effect when all earlier requests of its process have
/// completed, because the next holder may respond before the releasing process does. Other operations take effect with
/// their response.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sessions<V> {
    /// Each request, with the refusal that it must get.
    pending: BTreeMap<Id, VecDeque<(Request<V>, Option<Refusal>)>>,
    /// The locks that each process holds after its pending requests.
    held: BTreeSet<(Id, Lock)>,
}

impl<V> Default for Sessions<V> {
    fn default() -> Self {
        Sessions { pending: BTreeMap::new(), held: BTreeSet::new() }
    }
}

impl<V: Data> Sessions<V> {
    /// Records a request.
    pub fn request(&mut self, process: Id, request: Request<V>) -> Vec<Effect<V>> {
        let refusal = match &request.operation {
            Operation::Acquire(lock) => (!self.held.insert((process, *lock))).then_some(Refusal::AlreadyHeld(*lock)),
            Operation::Release(lock) => (!self.held.remove(&(process, *lock))).then_some(Refusal::NotHeld(*lock)),
            Operation::Write(_, value) => Some(size::of(value)).filter(|it| *it > VALUE_BYTES).map(Refusal::TooLarge),
            Operation::Read(_) => None,
        };
        let pending = self.pending.entry(process).or_default();
        pending.push_back((request, refusal));
        if pending.len() == 1 { Vec::from_iter(self.next_release(process)) } else { Vec::new() }
    }

    /// Records a response.
    ///
    /// # Errors
    ///
    /// Fails if it does not fit the oldest pending request of the process. The error is the name of that property.
    pub fn response(&mut self, process: Id, response: Response<V>) -> Result<Vec<Effect<V>>, &'static str> {
        let oldest = self.pending.get_mut(&process).and_then(VecDeque::pop_front);
        let fits = |(request, refusal): &(Request<V>, Option<Refusal>)| {
            request.is_answered_by(&response) && response.result.as_ref().err() == refusal.as_ref()
        };
        let (Request { operation, .. }, _) = oldest.filter(fits).ok_or("responses match requests")?;
        let read = response.result.ok().filter(|_| !matches!(operation, Operation::Release(_)));
        Ok(read.map(|read| Effect { process, operation, read }).into_iter().chain(self.next_release(process)).collect())
    }

    /// Returns the lock that the oldest pending request of a process acquires.
    pub fn awaited_lock(&self, process: Id) -> Option<Lock> {
        match self.pending.get(&process)?.front()? {
            (Request { operation: Operation::Acquire(lock), .. }, None) => Some(*lock),
            _ => None,
        }
    }

    fn next_release(&self, process: Id) -> Option<Effect<V>> {
        let (Request { operation, .. }, refusal) = self.pending.get(&process)?.front()?;
        let is_release = matches!(operation, Operation::Release(_)) && refusal.is_none();
        is_release.then(|| Effect { process, operation: operation.clone(), read: None })
    }
}
