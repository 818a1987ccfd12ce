//! Admission control: a fixed number of client slots (*places*), plus a few overflow connections.
//!
//! A connection holds a slot while its request is being served, and keeps it for its next request. When all slots are
//! taken, a new request takes the slot of the connection that has been idle longest, so that idle pooled connections
//! cannot lock out active clients. A request is rejected only if every slot is serving a request.
//!
//! A connection without a slot is still read. It may request the node's status, and any other request gets an error
//! that explains the rejection. The connection is closed soon afterward, to make room for the next one.

use std::collections::HashMap;
use std::num::NonZeroUsize;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::timeout;

/// How long a connection stays open without a slot, so that a request in transit is not lost. The period is shorter
/// while many connections have no slot.
pub const GRACE: Duration = Duration::from_millis(800);
const HASTE: Duration = Duration::from_millis(200);

/// The pool of slots.
#[derive(Clone)]
pub struct Places {
    free: Arc<Semaphore>,
    room: Arc<Semaphore>,
    /// The number of overflow connections, which have no slot.
    overflow: usize,
    connections: Arc<Mutex<Connections>>,
}

#[derive(Default)]
struct Connections {
    next: u64,
    by_number: HashMap<u64, Connection>,
}

/// The state of a connection.
struct Connection {
    place: Option<OwnedSemaphorePermit>,
    /// Publishes whether the connection has a slot.
    has_place: watch::Sender<bool>,
    use_of_it: Use,
}

/// How a connection uses its slot, in eviction order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Use {
    /// Idle since this time.
    Nothing(Instant),
    /// Streaming a watch since this time. The client can resume on another node.
    Watching(Instant),
    /// Serving a request.
    Answer,
}

/// A permit to accept one connection.
pub struct Room {
    _permit: OwnedSemaphorePermit,
}

/// A connection's permit, and its slot if it has one. Both are released on drop.
pub struct Seat {
    number: u64,
    places: Places,
    has_place: watch::Receiver<bool>,
    _room: Room,
}

impl Places {
    pub fn new(places: NonZeroUsize, overflow: usize) -> Self {
        let places = places.get().min(Semaphore::MAX_PERMITS - overflow);
        let [free, room] = [places, places + overflow].map(|count| Arc::new(Semaphore::new(count)));
        Places { free, room, overflow, connections: Arc::default() }
    }

    /// Waits until another connection may be accepted.
    pub async fn room(&self) -> Room {
        Room { _permit: self.room.clone().acquire_owned().await.expect("nobody closes it") }
    }

    /// Registers a connection, and gives it a slot if one is free.
    pub fn enter(&self, room: Room) -> Seat {
        let place = self.free.clone().try_acquire_owned().ok();
        let (tell, has_place) = watch::channel(place.is_some());
        let mut connections = self.connections();
        let number = connections.next;
        connections.next += 1;
        let connection = Connection { place, has_place: tell, use_of_it: Use::Nothing(Instant::now()) };
        connections.by_number.insert(number, connection);
        Seat { number, places: self.clone(), has_place, _room: room }
    }

    fn connections(&self) -> MutexGuard<'_, Connections> {
        self.connections.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns how long a connection may stay open without a slot.
    fn grace(&self) -> Duration {
        if self.room.available_permits() < self.overflow / 2 { HASTE } else { GRACE }
    }
}

impl Connections {
    /// Takes the slot of a connection that is not serving a request.
    fn take_unused(&mut self) -> Option<OwnedSemaphorePermit> {
        let others =
            self.by_number.values_mut().filter(|other| other.place.is_some() && other.use_of_it != Use::Answer);
        let other = others.min_by_key(|other| other.use_of_it)?;
        other.has_place.send_replace(false);
        other.place.take()
    }
}

impl Seat {
    /// Acquires a slot for a request. Returns `false` if every slot is serving another request.
    pub fn take_place(&self) -> bool {
        let mut connections = self.places.connections();
        let free = match self.has_place() {
            true => None,
            false => self.places.free.clone().try_acquire_owned().ok().or_else(|| connections.take_unused()),
        };
        let Some(own) = connections.by_number.get_mut(&self.number) else { return false };
        if free.is_some() {
            own.place = free;
            own.has_place.send_replace(true);
        }
        if own.place.is_some() {
            own.use_of_it = Use::Answer;
        }
        own.place.is_some()
    }

    pub fn has_place(&self) -> bool {
        *self.has_place.borrow()
    }

    /// Marks the connection as idle.
    pub fn rest(&self) {
        self.is_used_for(Use::Nothing(Instant::now()));
    }

    /// Marks the connection as a watch stream, which lasts until another request needs its slot.
    pub fn watch(&self) {
        self.is_used_for(Use::Watching(Instant::now()));
    }

    fn is_used_for(&self, now: Use) {
        if let Some(own) = self.places.connections().by_number.get_mut(&self.number) {
            own.use_of_it = now;
        }
    }

    /// Waits until the connection has had no slot for the whole grace period.
    pub async fn is_over(&self) {
        let mut has_place = self.has_place.clone();
        while has_place.wait_for(|has_place| !has_place).await.is_ok() {
            if timeout(self.places.grace(), has_place.wait_for(|has_place| *has_place)).await.is_err() {
                return;
            }
        }
    }
}

impl Drop for Seat {
    fn drop(&mut self) {
        self.places.connections().by_number.remove(&self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: usize = 64;

    #[tokio::test]
    async fn a_request_takes_the_longest_idle_slot() {
        let places = Places::new(NonZeroUsize::new(3).expect("a positive number"), ROOM);
        let enter = async || places.enter(places.room().await);
        let [watching, idle, busy] = [enter().await, enter().await, enter().await];
        assert!(watching.take_place() && busy.take_place());
        watching.watch();
        let [first, second, third] = [enter().await, enter().await, enter().await];
        let have_places = || [&watching, &idle, &busy, &first, &second, &third].map(Seat::has_place);
        assert_eq!(have_places(), [true, true, true, false, false, false]);
        assert!(first.take_place());
        assert_eq!(have_places(), [true, false, true, true, false, false]);
        assert!(second.take_place());
        assert_eq!(have_places(), [false, false, true, true, true, false]);
        assert!(!third.take_place(), "all are being answered");
        busy.rest();
        assert!(idle.take_place(), "it may come back");
        drop(first);
        assert!(third.take_place());
        assert_eq!(
            [watching, idle, busy, second, third].map(|seat| seat.has_place()),
            [false, true, false, true, true]
        );
    }

    #[tokio::test]
    async fn overflow_connections_are_bounded_and_released() {
        let places = Places::new(NonZeroUsize::MIN, ROOM);
        let mut seats = Vec::new();
        for _ in 0..=ROOM {
            seats.push(places.enter(places.room().await));
        }
        assert_eq!(places.room.available_permits(), 0);
        drop(seats);
        assert_eq!((places.room.available_permits(), places.free.available_permits()), (ROOM + 1, 1));
    }
}
