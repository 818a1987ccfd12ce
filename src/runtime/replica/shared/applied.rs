//! The stream of applied commands.

use crate::runtime::env::invariant;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::Blob;
use futures_core::Stream;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, ready};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

/// A command that the replica has applied.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Entry<C> {
    /// The [index](super::Context::index) of the command, which is the same on every replica.
    /// [Keys](super::Replica::propose_with_key) and locks take indices too, which the stream leaves out.
    pub index: u64,
    /// The command.
    pub command: C,
}

/// A gap in the stream of applied commands: it was read too slowly, or the replica caught up from a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Lagged {
    /// The number of commands that were skipped, including those that the stream would have left out.
    pub skipped: u64,
}

impl fmt::Display for Lagged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the stream skipped {} applied commands; read the state to catch up", self.skipped)
    }
}

impl std::error::Error for Lagged {}

/// The stream that [`Replica::applied`](super::Replica::applied) returns.
#[derive(Debug)]
pub struct Applied<C> {
    items: mpsc::UnboundedReceiver<Item>,
    decode: fn(&Blob) -> Result<C, MachineError>,
}

type Item = Result<(u64, Blob, OwnedSemaphorePermit), Lagged>;

impl<C: DeserializeOwned> Applied<C> {
    /// Returns the next command, or `None` once the replica has stopped and all commands are read.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: dropping the future loses no command.
    pub async fn next(&mut self) -> Option<Result<Entry<C>, Lagged>> {
        std::future::poll_fn(|context| Pin::new(&mut *self).poll_next(context)).await
    }
}

impl<C: DeserializeOwned> Stream for Applied<C> {
    type Item = Result<Entry<C>, Lagged>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let decode = self.decode;
        let entry = |(index, command, _): (u64, Blob, _)| Entry {
            index,
            command: decode(&command).expect("it was decoded to be applied"),
        };
        Poll::Ready(ready!(self.items.poll_recv(context)).map(|item| item.map(entry)))
    }
}

/// The sending side of all streams of a replica. It counts in positions, which have no gaps.
pub(crate) struct Subscribers {
    /// The bytes that may wait in a stream.
    limit: u32,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    last: u64,
    is_closed: bool,
    streams: Vec<Subscriber>,
}

struct Subscriber {
    items: mpsc::UnboundedSender<Item>,
    room: Arc<Semaphore>,
    /// The index up to which the stream has got each command, or a report of its absence.
    last: u64,
    /// The number of indices up to `last` that had no command to show, since the stream's last item.
    passed: u64,
}

impl Subscriber {
    fn skip_to(&mut self, last: u64) {
        if last > self.last {
            let _ = self.items.send(Err(Lagged { skipped: last - self.last + self.passed }));
            self.last = last;
            self.passed = 0;
        }
    }
}

impl Subscribers {
    pub fn new(limit: u32) -> Self {
        Subscribers { limit, state: Mutex::default() }
    }

    pub fn subscribe<C: Serialize + DeserializeOwned>(&self) -> Applied<C> {
        let (mut state, (sender, items)) = (self.state(), mpsc::unbounded_channel());
        if !state.is_closed {
            let (room, last) = (Arc::new(Semaphore::new(self.limit as usize)), state.last);
            state.streams.retain(|stream| !stream.items.is_closed());
            state.streams.push(Subscriber { items: sender, room, last, passed: 0 });
        }
        Applied { items, decode: Blob::decode }
    }

    /// Returns whether there may be a stream.
    pub fn any(&self) -> bool {
        !self.state().streams.is_empty()
    }

    /// Publishes an applied command. Never waits.
    pub fn publish(&self, position: u64, index: u64, command: &Blob) {
        let mut state = self.state();
        invariant!(position == state.last + 1, "command {position} must follow {}, or a reported gap", state.last);
        state.last = position;
        state.streams.retain_mut(|stream| {
            // A full stream starts a gap. It is reported when it ends, which bounds the number of queued reports.
            if let Ok(room) = stream.room.clone().try_acquire_many_owned(command.weight() as u32) {
                stream.skip_to(position - 1);
                stream.last = position;
                stream.passed = 0;
                let _ = stream.items.send(Ok((index, command.clone(), room)));
            }
            !stream.items.is_closed()
        });
    }

    /// Notes an index at which the machine has applied nothing. That is no gap.
    pub fn pass(&self, index: u64) {
        let mut state = self.state();
        state.last = index;
        for stream in state.streams.iter_mut().filter(|stream| stream.last + 1 == index) {
            stream.last = index;
            stream.passed += 1;
        }
    }

    /// Notes that a snapshot has brought the machine to this index.
    pub fn skip_to(&self, index: u64) {
        let mut state = self.state();
        state.last = state.last.max(index);
    }

    /// Reports gaps to the drained streams, which would otherwise not learn of them until the next command.
    pub fn report_gaps(&self) {
        let State { last, streams, .. } = &mut *self.state();
        let drained = streams.iter_mut().filter(|stream| stream.room.available_permits() == self.limit as usize);
        drained.for_each(|stream| stream.skip_to(*last));
    }

    pub fn close(&self) {
        let State { last, streams, is_closed } = &mut *self.state();
        *is_closed = true;
        streams.drain(..).for_each(|mut stream| stream.skip_to(*last));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_slow_reader_learns_how_much_it_missed() {
        let command = Blob::encode(&7_u8, crate::runtime::codec::Encoding::Cbor).unwrap();
        let subscribers = Subscribers::new(2 * command.weight() as u32);
        drop(subscribers.subscribe::<u8>());
        let mut stream = subscribers.subscribe::<u8>();
        assert_eq!(subscribers.state().streams.len(), 1, "dropped streams must not pile up on an idle replica");
        (1..=5).for_each(|index| subscribers.publish(index, index, &command));
        let entry = |index| Some(Ok(Entry { index, command: 7 }));
        assert_eq!([stream.next().await, stream.next().await], [entry(1), entry(2)]);
        subscribers.report_gaps();
        assert_eq!(stream.next().await, Some(Err(Lagged { skipped: 3 })));
        subscribers.skip_to(9);
        subscribers.publish(10, 10, &command);
        subscribers.close();
        let rest = [stream.next().await, stream.next().await, stream.next().await];
        assert_eq!(rest, [Some(Err(Lagged { skipped: 4 })), entry(10), None]);
    }
}
