//! The hash table of a store, which threads search and fill without a lock. It does not depend on the model's types.

use super::block::NodeId;
use bytemuck::allocation::zeroed_slice_box;
use std::sync::atomic::{AtomicU64, Ordering};

/// The number of slots in one allocation. A growing table frees each old segment as soon as it is copied, and so never
/// needs the memory of two tables.
const SEGMENT: usize = 1 << 13;
const INITIAL_SLOTS: usize = 512;
const EMPTY: u64 = 0;

/// Maps tags to nodes, with linear probing. Several nodes may have the same tag.
pub(super) struct Table {
    /// An occupied slot has the tag in its upper half, and one more than the node in its lower half.
    segments: Vec<Box<[AtomicU64]>>,
    slots: usize,
}

/// The position of a search for a tag.
pub(super) struct Probe {
    tag: u32,
    index: usize,
}

fn tag_of(entry: u64) -> u32 {
    (entry >> 32) as u32
}

impl Table {
    pub fn new() -> Self {
        Table { segments: vec![zeroed_slice_box(INITIAL_SLOTS)], slots: INITIAL_SLOTS }
    }

    /// Returns the number of nodes that may be added in all.
    pub fn capacity(&self) -> usize {
        self.slots / 4 * 3
    }

    pub fn bytes(&self) -> usize {
        self.slots * size_of::<AtomicU64>()
    }

    /// Starts a search. Greater tags start at later slots, so that growing the table reads and writes it in order.
    #[inline]
    pub fn probe(&self, tag: u32) -> Probe {
        Probe { tag, index: ((u128::from(tag) * self.slots as u128) >> 32) as usize }
    }

    /// Reads the first slot for a tag, which brings it into the processor's cache.
    #[inline]
    pub fn touch(&self, tag: u32) -> u64 {
        self.slot(self.probe(tag).index).load(Ordering::Relaxed)
    }

    /// Returns the next node with the probe's tag. If there is none, the probe stays at an empty slot.
    pub fn next(&self, probe: &mut Probe) -> Option<NodeId> {
        loop {
            let entry = self.slot(probe.index).load(Ordering::Acquire);
            if entry == EMPTY {
                return None;
            }
            probe.index = self.after(probe.index);
            if tag_of(entry) == probe.tag {
                return Some(entry as NodeId - 1);
            }
        }
    }

    /// Adds a node at the slot where a probe has ended. Returns `false` if another thread has taken that slot.
    pub fn claim(&self, probe: &Probe, node: NodeId) -> bool {
        let entry = u64::from(probe.tag) << 32 | u64::from(node + 1);
        self.slot(probe.index).compare_exchange(EMPTY, entry, Ordering::Release, Ordering::Relaxed).is_ok()
    }

    pub fn contains(&self, tag: u32, node: NodeId) -> bool {
        let mut probe = self.probe(tag);
        std::iter::from_fn(|| self.next(&mut probe)).any(|other| other == node)
    }

    /// Grows by a third. The memory limit is not checked meanwhile, so a larger step could far exceed it.
    pub fn grow(&mut self) {
        self.slots += self.slots / 3;
        let unallocated = (0..self.slots.div_ceil(SEGMENT)).map(|_| Box::default()).collect();
        for segment in std::mem::replace(&mut self.segments, unallocated) {
            for entry in segment.into_iter().map(AtomicU64::into_inner).filter(|entry| *entry != EMPTY) {
                let mut index = self.probe(tag_of(entry)).index;
                while *self.slot_mut(index) != EMPTY {
                    index = self.after(index);
                }
                *self.slot_mut(index) = entry;
            }
        }
        // Allocates the segments that have received no entry.
        for index in (0..self.slots).step_by(SEGMENT) {
            self.slot_mut(index);
        }
    }

    fn after(&self, index: usize) -> usize {
        if index + 1 == self.slots { 0 } else { index + 1 }
    }

    #[inline]
    fn slot(&self, index: usize) -> &AtomicU64 {
        &self.segments[index / SEGMENT][index % SEGMENT]
    }

    /// Allocates the slot's segment if necessary.
    #[inline]
    fn slot_mut(&mut self, index: usize) -> &mut u64 {
        let segment = &mut self.segments[index / SEGMENT];
        if segment.is_empty() {
            *segment = zeroed_slice_box(self.slots.min(SEGMENT));
        }
        segment[index % SEGMENT].get_mut()
    }
}
