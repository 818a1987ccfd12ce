//! Lazily created snapshot parts.
//!
//! Taking a snapshot is cheap regardless of the state's size: the snapshot shares the state machine's data, and the
//! storage creates the parts one at a time as it writes them. The parts are the same whenever they are created,
//! so they are compared, hashed and serialized like any list.

use crate::rename::{Rename, Renaming};
use crate::size;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::{iter, mem};

/// The estimated bytes of a message apart from its part.
const HEADER_BYTES: u64 = 64;

/// The parts of a snapshot. Clones share them.
pub(super) struct Parts<P>(Arc<Making<P>>);

struct Making<P> {
    /// All parts, once they are created. Set only under the lock of `begun`.
    all: OnceLock<Vec<Arc<P>>>,
    begun: Mutex<Begun<P>>,
    /// The result of [`Parts::offsets`], once it is known.
    offsets: OnceLock<Vec<u64>>,
}

struct Begun<P> {
    made: Vec<Arc<P>>,
    /// The iterator that creates the remaining parts, or `None` once it is exhausted.
    rest: Option<Box<dyn Iterator<Item = P> + Send>>,
}

impl<P> From<Vec<Arc<P>>> for Parts<P> {
    fn from(all: Vec<Arc<P>>) -> Self {
        let begun = Mutex::new(Begun { made: Vec::new(), rest: None });
        Parts(Arc::new(Making { all: all.into(), begun, offsets: OnceLock::new() }))
    }
}

impl<P> Parts<P> {
    /// Creates parts that are taken lazily from the iterator.
    pub fn made_by(rest: impl Iterator<Item = P> + Send + 'static) -> Self {
        let begun = Begun { made: Vec::new(), rest: Some(Box::new(rest)) };
        Parts(Arc::new(Making { all: OnceLock::new(), begun: Mutex::new(begun), offsets: OnceLock::new() }))
    }

    /// Returns the part with this number. Creates this part and those before it, and no other.
    pub fn get(&self, number: usize) -> Option<Arc<P>> {
        if self.0.all.get().is_none() {
            let begun = self.make(number.saturating_add(1));
            if begun.rest.is_some() {
                return begun.made.get(number).cloned();
            }
        }
        self.all().get(number).cloned()
    }

    /// Returns all parts.
    pub fn all(&self) -> &[Arc<P>] {
        if self.0.all.get().is_none() {
            drop(self.make(usize::MAX));
        }
        self.0.all.get().expect("all parts are created")
    }

    /// Returns the estimated byte offset of each part's message, followed by the total size.
    pub fn offsets(&self) -> &[u64]
    where
        P: Hash,
    {
        self.0.offsets.get_or_init(|| {
            let ends = self.all().iter().scan(0, |end, part| {
                *end += HEADER_BYTES + size::of(part);
                Some(*end)
            });
            iter::once(0).chain(ends).collect()
        })
    }

    /// Adds a part at the end.
    pub fn push(&mut self, part: Arc<P>) {
        let unshared = Arc::get_mut(&mut self.0).filter(|making| making.offsets.get().is_none());
        match unshared.and_then(|making| making.all.get_mut()) {
            Some(all) => all.push(part),
            None => *self = self.all().iter().cloned().chain([part]).collect::<Vec<_>>().into(),
        }
    }

    /// Creates the first `count` parts, or all if there are fewer.
    fn make(&self, count: usize) -> MutexGuard<'_, Begun<P>> {
        // If the iterator has panicked, the parts created before are still valid.
        let mut begun = self.0.begun.lock().unwrap_or_else(PoisonError::into_inner);
        while begun.made.len() < count
            && let Some(rest) = &mut begun.rest
        {
            match rest.next() {
                Some(part) => begun.made.push(Arc::new(part)),
                None => {
                    begun.rest = None;
                    let _ = self.0.all.set(mem::take(&mut begun.made));
                }
            }
        }
        begun
    }
}

impl<P> Clone for Parts<P> {
    fn clone(&self) -> Self {
        Parts(self.0.clone())
    }
}

impl<P: PartialEq> PartialEq for Parts<P> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.all() == other.all()
    }
}

impl<P: Eq> Eq for Parts<P> {}

impl<P: PartialOrd> PartialOrd for Parts<P> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.all().partial_cmp(other.all())
    }
}

impl<P: Ord> Ord for Parts<P> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.all().cmp(other.all())
    }
}

impl<P: Hash> Hash for Parts<P> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.all().hash(hasher);
    }
}

impl<P: Debug> Debug for Parts<P> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.all().fmt(f)
    }
}

impl<P: Rename> Rename for Parts<P> {
    fn rename(&self, to: &Renaming) -> Self {
        self.all().to_vec().rename(to).into()
    }
}

impl<P: Serialize> Serialize for Parts<P> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.all().serialize(serializer)
    }
}

impl<'d, P: Deserialize<'d>> Deserialize<'d> for Parts<P> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Parts::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

    /// Returns five lazy parts, and a counter of those created so far.
    fn five() -> (Parts<u32>, Arc<AtomicU32>) {
        let made = Arc::new(AtomicU32::new(0));
        let counter = made.clone();
        (Parts::made_by((0..5).inspect(move |_| _ = counter.fetch_add(1, Relaxed))), made)
    }

    #[test]
    fn a_part_is_created_lazily_and_only_once() {
        let (parts, made) = five();
        let other = parts.clone();
        assert_eq!(made.load(Relaxed), 0);
        for (number, expected) in [(1, 2), (0, 2), (3, 4), (4, 5), (5, 5), (7, 5), (2, 5)] {
            assert_eq!(parts.get(number).as_deref().copied(), (number < 5).then_some(number as u32));
            assert_eq!(made.load(Relaxed), expected);
        }
        assert!(other.all().iter().map(|part| **part).eq(0..5));
        assert_eq!(made.load(Relaxed), 5);
    }

    #[test]
    fn a_part_is_added_in_place_and_counts_in_the_offsets() {
        let mut parts = Parts::from(vec![Arc::new(0_u32)]);
        let place = Arc::as_ptr(&parts.0);
        parts.push(Arc::new(1));
        assert_eq!((Arc::as_ptr(&parts.0), parts.offsets().len()), (place, 3));
        parts.push(Arc::new(2));
        assert_eq!(parts.offsets().len(), 4);
    }

    #[test]
    fn parts_are_the_same_whenever_they_are_created() {
        let begun = five().0;
        begun.get(2);
        let listed = Parts::from((0..5).map(Arc::new).collect::<Vec<_>>());
        assert_eq!(begun, listed);
        assert_eq!(format!("{:?}", five().0), "[0, 1, 2, 3, 4]");
        let (mut more, before) = (begun.clone(), begun);
        more.push(Arc::new(5));
        more.push(Arc::new(6));
        assert_eq!((more.all().len(), before.all().len()), (7, 5));
        assert!(before < more);
    }
}
