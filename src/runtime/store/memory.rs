//! In-memory node storage, for tests and for clusters within one program. It outlives the node, but not the program.

use super::Store;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, PoisonError};

/// In-memory node storage, which survives a node restart but not the end of the program.
///
/// Clones share their contents. Give one clone to the node and keep another: a node that is later started with it
/// recovers the saved value. Each save clones the value.
///
/// ```
/// use synod::runtime::Store;
/// use synod::runtime::store::Memory;
///
/// let memory = Memory::new();
/// let mut store = memory.clone();
/// assert_eq!(store.start()?, (1, None));
/// store.save(&"milk")?;
/// drop(store); // The node has crashed …
///
/// assert_eq!(memory.clone().start()?, (2, Some("milk"))); // … and starts again.
/// # Ok::<(), std::convert::Infallible>(())
/// ```
#[derive(Debug)]
pub struct Memory<S>(Arc<Mutex<Kept<S>>>);

#[derive(Debug)]
struct Kept<S> {
    incarnation: u64,
    value: Option<S>,
}

impl<S> Memory<S> {
    /// Creates storage for a process that has never started.
    pub fn new() -> Self {
        Memory(Arc::new(Mutex::new(Kept { incarnation: 0, value: None })))
    }

    /// Returns the last saved value.
    pub fn saved(&self) -> Option<S>
    where
        S: Clone,
    {
        self.with(|kept| kept.value.clone())
    }

    fn with<T>(&self, use_it: impl FnOnce(&mut Kept<S>) -> T) -> T {
        // A thread that panicked while it held the lock had not begun to change the value.
        use_it(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl<S> Default for Memory<S> {
    fn default() -> Self {
        Self::new()
    }
}

impl<S> Clone for Memory<S> {
    fn clone(&self) -> Self {
        Memory(Arc::clone(&self.0))
    }
}

impl<S: Clone + Send + 'static> Store<S> for Memory<S> {
    type Error = Infallible;

    fn start(&mut self) -> Result<(u64, Option<S>), Infallible> {
        Ok(self.with(|kept| {
            kept.incarnation += 1;
            (kept.incarnation, kept.value.clone())
        }))
    }

    fn save(&mut self, value: &S) -> Result<(), Infallible> {
        let value = value.clone();
        self.with(|kept| kept.value = Some(value));
        Ok(())
    }
}
