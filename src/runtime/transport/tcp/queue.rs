//! The send queue for one peer: whole frames, bounded in number and in bytes.
//!
//! When the queue is full, the oldest frames are dropped. A slow or unreachable peer therefore uses bounded memory, and
//! receives the newest messages when it returns. Frames are stored contiguously, so one write sends many.
//!
//! While the connection's task has nothing to write, it lends the connection to the queue. The caller of a flush then
//! writes directly to the socket, because waking a task for each message costs as much as the message itself. The task
//! writes whatever the operating system does not accept immediately. Only the current holder of the connection removes
//! frames from the queue, so they are sent in the order in which they were appended.
//!
//! A message above `frame_limit` is sent in [fragments](super::control), at its position in that order. Such messages
//! have a separate limit, so that large and small messages do not evict each other. A retransmission of a message that
//! is still [in flight](super::in_flight) is not queued.

mod invariants;

use super::Settings;
use super::control::Control;
use super::frame::{CHUNK, HEADER};
use super::in_flight::{BACKLOG, InFlight, Key, Repeats, Sent};
use crate::runtime::env::net::OwnedWriteHalf;
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::transport::counters::Line;
use std::collections::VecDeque;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

/// The bytes of large messages that may wait, as a multiple of `queue_bytes`.
const LARGE_SHARE: usize = 4;

/// The number of large messages that may wait whatever their size.
const LARGE_MIN: usize = 2;

/// The bytes of a full write.
const WRITE: Tunable<usize> = Tunable::new("tcp write chunk", CHUNK, 64..=16 << 10);

/// Frames on their way to one peer.
#[derive(Debug)]
pub(super) struct Queue {
    waiting: Mutex<Waiting>,
    flushed: Notify,
    messages: usize,
    bytes: usize,
    fragment: usize,
    chunk: usize,
    line: Arc<Line>,
}

/// What the present connection can carry besides messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Carries {
    /// There is no connection.
    #[default]
    Unknown,
    /// Fragments. No confirmation can come back.
    Fragments,
    /// Fragments and confirmations.
    Everything,
}

#[derive(Debug, Default)]
struct Waiting {
    bytes: VecDeque<u8>,
    /// The frames in `bytes`.
    frames: VecDeque<Entry>,
    /// The number of those that are messages.
    messages: usize,
    large: VecDeque<Large>,
    large_bytes: usize,
    flight: InFlight,
    /// The position of the last query.
    queried: u64,
    /// Whether a retransmission was dropped since the last flush. It may be needed as soon as the original is handled.
    has_dropped_copy: bool,
    carries: Carries,
    /// The connection, while its task is not writing.
    lent: Option<OwnedWriteHalf>,
    /// The rest of a frame that was partially written to it.
    cut: Option<Cut>,
    /// The bytes of an incomplete message that this connection has carried. Counted only in a simulation.
    reassembled: usize,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    length: usize,
    /// A control frame has the end position of the message before it.
    sent: Sent,
    is_message: bool,
}

/// A message that is sent in fragments.
#[derive(Debug)]
struct Large {
    frame: Vec<u8>,
    sent: Sent,
    /// The offset of the next fragment.
    next: usize,
}

/// A partially written frame.
#[derive(Debug)]
pub(super) struct Cut {
    /// The unwritten bytes.
    pub(super) rest: Vec<u8>,
    /// What counts as sent once that is written.
    pub(super) taken: Taken,
}

/// Messages that have left the queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Taken {
    pub(super) messages: usize,
    pub(super) bytes: usize,
}

impl Queue {
    /// An empty queue with the bounds of `settings`, counted on `line`.
    pub(super) fn new(settings: &Settings, line: Arc<Line>) -> Self {
        let (messages, bytes, fragment) = (settings.queue_messages, settings.queue_bytes, settings.fragment());
        Queue { waiting: Mutex::default(), flushed: Notify::new(), messages, bytes, fragment, chunk: WRITE.get(), line }
    }

    /// Appends a frame, which must fit into an empty queue, and returns the number of messages dropped for it. A queue
    /// with enough for a full write does not wait for [`Queue::flush`].
    pub(super) fn push(&self, frame: &[u8], key: Key, repeats: Repeats) -> usize {
        let mut waiting = self.lock();
        let Some(sent) = waiting.admit(key, repeats, frame.len(), &self.line) else { return 0 };
        let mut dropped = 0;
        while waiting.messages >= self.messages || waiting.bytes.len() + frame.len() > self.bytes {
            let Some(oldest) = waiting.frames.pop_front() else { break };
            waiting.bytes.drain(..oldest.length);
            if oldest.is_message {
                waiting.flight.lose(oldest.sent);
                waiting.messages -= 1;
                dropped += 1;
            }
        }
        let before = waiting.bytes.len();
        waiting.bytes.extend(frame);
        waiting.frames.push_back(Entry { length: frame.len(), sent, is_message: true });
        waiting.messages += 1;
        self.count(&waiting);
        if before < self.chunk && waiting.bytes.len() >= self.chunk {
            self.flushed.notify_one();
        }
        if dropped > 0 {
            self.line.dropped_oldest.fetch_add(dropped as u64, Relaxed);
        }
        dropped
    }

    /// Appends a frame that has to be fragmented, and returns the number of those that were dropped for it.
    pub(super) fn push_large(&self, frame: Vec<u8>, key: Key, repeats: Repeats) -> usize {
        let mut waiting = self.lock();
        let Some(sent) = waiting.admit(key, repeats, frame.len(), &self.line) else { return 0 };
        waiting.large_bytes += frame.len();
        waiting.large.push_back(Large { frame, sent, next: HEADER });
        let mut dropped = 0;
        while waiting.large.len() > LARGE_MIN && waiting.large_bytes > self.bytes.saturating_mul(LARGE_SHARE) {
            let is_begun = waiting.large[0].next > HEADER;
            waiting.drop_large(usize::from(is_begun));
            dropped += 1;
        }
        self.line.dropped_oldest.fetch_add(dropped as u64, Relaxed);
        self.count(&waiting);
        dropped
    }

    /// Starts sending the frames appended so far. Never blocks.
    pub(super) fn flush(&self) {
        let mut waiting = self.lock();
        let unqueried = waiting.flight.end() - waiting.queried;
        if unqueried >= BACKLOG.get() / 2 || unqueried > 0 && waiting.has_dropped_copy {
            waiting.query(&self.line);
        }
        waiting.has_dropped_copy = false;
        waiting.hand_over(&self.line);
        self.count(&waiting);
        if waiting.is_ready() {
            drop(waiting);
            self.flushed.notify_one();
        }
    }

    /// Asks for a confirmation, if one is missing: the last query or its answer may have been dropped.
    pub(super) fn remind(&self) {
        let mut waiting = self.lock();
        if waiting.flight.is_waiting() {
            waiting.query(&self.line);
        }
    }

    /// Answers the peer's query, behind everything that is queued.
    pub(super) fn confirm(&self, position: u64) {
        self.lock().control(Control::Confirm(position));
        self.flush();
    }

    /// Notes that the peer has handled the messages up to a position.
    pub(super) fn confirmed(&self, position: u64) {
        self.lock().flight.settle(position);
    }

    /// Notes what the present connection can carry.
    pub(super) fn open(&self, carries: Carries) {
        let mut waiting = self.lock();
        invariant!(waiting.carries == Carries::Unknown, "a connection opens before the previous one is closed");
        waiting.carries = carries;
        if !waiting.is_confirmed() {
            waiting.flight.settle(u64::MAX);
        }
        self.count(&waiting);
    }

    /// Notes that the connection has ended. Its messages may be lost, and its control frames must not reach the next.
    /// A message that was fragmented in part is lost if the connection `is_broken`, and otherwise starts again.
    pub(super) fn close(&self, is_broken: bool) {
        let waiting = &mut *self.lock();
        waiting.carries = Carries::Unknown;
        waiting.reassembled = 0;
        self.line.queried.store(0, Relaxed);
        waiting.flight.settle(u64::MAX);
        match waiting.large.front_mut().filter(|large| large.next > HEADER) {
            Some(_) if is_broken => {
                waiting.drop_large(0);
                self.line.dropped_with_connection.fetch_add(1, Relaxed);
            }
            Some(large) => large.next = HEADER,
            None => {}
        }
        if waiting.frames.len() > waiting.messages {
            let all = Vec::from(std::mem::take(&mut waiting.bytes));
            let mut rest = &all[..];
            for entry in &waiting.frames {
                let (frame, others) = rest.split_at(entry.length);
                rest = others;
                if entry.is_message {
                    waiting.bytes.extend(frame);
                }
            }
            waiting.frames.retain(|entry| entry.is_message);
        }
        invariant!(!waiting.flight.is_waiting(), "messages of a closed connection count as in flight");
        invariant!(waiting.lent.is_none(), "a closed connection is still lent");
        self.count(waiting);
    }

    /// Lends a connection to the queue, which is its only writer until it is [taken back](Queue::take_back).
    pub(super) fn lend(&self, connection: OwnedWriteHalf) {
        self.lock().lent = Some(connection);
    }

    /// Takes the connection back, if one was lent, with what has to be written on it before anything else.
    pub(super) fn take_back(&self) -> (Option<OwnedWriteHalf>, Option<Cut>) {
        let mut waiting = self.lock();
        (waiting.lent.take(), waiting.cut.take())
    }

    /// Waits until there is data to send that a flush could not write directly.
    pub(super) async fn ready(&self) {
        while !self.lock().is_ready() {
            self.flushed.notified().await;
        }
    }

    /// Moves the oldest frames, up to [`CHUNK`] bytes but at least one if there is one, to the end of `buffer`.
    pub(super) fn take(&self, buffer: &mut Vec<u8>) -> Taken {
        let mut waiting = self.lock();
        invariant!(waiting.lent.is_none(), "the queue and the connection's task both write");
        let start = buffer.len();
        let (mut taken, mut bytes) = (Taken::default(), 0);
        while let Some(entry) = waiting.next_frame().filter(|entry| bytes == 0 || bytes + entry.length <= self.chunk) {
            waiting.pop_written(&mut taken);
            bytes += entry.length;
        }
        let (front, back) = waiting.bytes.as_slices();
        let from_front = bytes.min(front.len());
        buffer.extend_from_slice(&front[..from_front]);
        buffer.extend_from_slice(&back[..bytes - from_front]);
        waiting.bytes.drain(..bytes);
        if bytes == 0 && waiting.has_fragment() {
            taken = waiting.take_fragment(self.fragment, buffer);
        }
        if invariant::is_checked() {
            waiting.check_taken(&buffer[start..]);
        }
        waiting.shrink();
        self.count(&waiting);
        taken
    }

    /// Drops all frames, because the peer was removed.
    pub(super) fn clear(&self) {
        let mut waiting = self.lock();
        *waiting = Waiting { lent: waiting.lent.take(), cut: waiting.cut.take(), ..Waiting::default() };
        self.count(&waiting);
    }

    fn count(&self, waiting: &Waiting) {
        if invariant::is_checked() {
            self.check_invariants(waiting);
        }
        let (messages, bytes) = (waiting.messages + waiting.large.len(), waiting.bytes.len() + waiting.large_bytes);
        self.line.queued.set(messages, bytes);
        // Timers may keep a queue full for ever, which must not keep requests out.
        let (messages, bytes) = waiting.flight.queued_once();
        self.line.is_filling.store(messages > self.messages / 2 || bytes > self.bytes / 2, Relaxed);
    }

    fn lock(&self) -> MutexGuard<'_, Waiting> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Waiting {
    fn is_ready(&self) -> bool {
        self.cut.is_some() || self.next_frame().is_some() || self.has_fragment()
    }

    /// Returns whether a confirmation may come of what is written now.
    fn is_confirmed(&self) -> bool {
        matches!(self.carries, Carries::Unknown | Carries::Everything)
    }

    /// Gives a message its position, unless it is a copy of one in flight.
    fn admit(&mut self, key: Key, repeats: Repeats, length: usize, line: &Line) -> Option<Sent> {
        let sent = self.flight.add(key, repeats, length);
        if sent.is_none() {
            self.has_dropped_copy = true;
            line.dropped_copies.fetch_add(1, Relaxed);
        }
        sent
    }

    fn query(&mut self, line: &Line) {
        if self.control(Control::Query(self.flight.end())) {
            self.queried = self.flight.end();
            line.queried.store(self.queried, Relaxed);
        }
    }

    /// Appends a query or a confirmation, and returns whether the connection can carry it.
    fn control(&mut self, control: Control) -> bool {
        let can_carry = self.carries == Carries::Everything;
        if can_carry {
            let length = control.write(&mut self.bytes);
            self.frames.push_back(Entry {
                length,
                sent: Sent { key: 0, end: self.flight.end(), once: 0 },
                is_message: false,
            });
        }
        can_carry
    }

    /// Returns the oldest frame, unless a large message is older.
    fn next_frame(&self) -> Option<Entry> {
        let is_next = |entry: &Entry| self.large.front().is_none_or(|large| entry.sent.end < large.sent.end);
        self.frames.front().copied().filter(is_next)
    }

    /// Removes the entry of the oldest frame, which is being written, and adds it to `taken`.
    fn pop_written(&mut self, taken: &mut Taken) {
        if let Some(entry) = self.frames.pop_front().filter(|entry| entry.is_message) {
            self.messages -= 1;
            self.flight.write(entry.sent, self.is_confirmed());
            *taken = Taken { messages: taken.messages + 1, bytes: taken.bytes + entry.length };
        }
    }

    fn has_fragment(&self) -> bool {
        !self.large.is_empty() && matches!(self.carries, Carries::Fragments | Carries::Everything)
    }

    /// Appends the next fragment of the oldest large message to `buffer`.
    fn take_fragment(&mut self, size: usize, buffer: &mut Vec<u8>) -> Taken {
        let large = &mut self.large[0];
        let rest = &large.frame[large.next..];
        if rest.len() > size {
            Control::Part(&rest[..size]).write(buffer);
            large.next += size;
            return Taken { messages: 0, bytes: size };
        }
        Control::Last(rest).write(buffer);
        let (taken, sent) = (Taken { messages: 1, bytes: HEADER + rest.len() }, large.sent);
        self.large_bytes -= large.frame.len();
        self.large.pop_front();
        self.flight.write(sent, self.is_confirmed());
        taken
    }

    fn drop_large(&mut self, place: usize) {
        if let Some(large) = self.large.remove(place) {
            self.large_bytes -= large.frame.len();
            self.flight.lose(large.sent);
        }
    }

    /// Writes as much as the operating system accepts without blocking, if the connection is lent.
    fn hand_over(&mut self, line: &Line) {
        while self.cut.is_none()
            && let Some(connection) = &self.lent
            && !self.frames.is_empty()
            && self.large.is_empty()
            // The connection's task will get the same error, and handle it.
            && let Ok(written @ 1..) = connection.try_write(self.bytes.as_slices().0)
        {
            self.handed_over(written, line);
        }
        self.shrink();
    }

    /// Removes the first `written` bytes, which the operating system has accepted.
    fn handed_over(&mut self, written: usize, line: &Line) {
        self.bytes.drain(..written);
        let (mut taken, mut bytes) = (Taken::default(), 0);
        while let Some(&Entry { length, .. }) = self.frames.front()
            && bytes < written
        {
            bytes += length;
            if bytes > written {
                let mut cut = Cut { rest: self.bytes.drain(..bytes - written).collect(), taken: Taken::default() };
                self.pop_written(&mut cut.taken);
                self.cut = Some(cut);
            } else {
                self.pop_written(&mut taken);
            }
        }
        line.sent.add(taken.messages, taken.bytes);
    }

    /// Frees the memory of a large backlog once it has drained.
    fn shrink(&mut self) {
        if self.bytes.is_empty() && self.bytes.capacity() > 16 * WRITE.get() {
            (self.bytes, self.frames) = Default::default();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::Ipv4Addr;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpSocket, TcpStream};

    fn queue(queue_messages: usize, queue_bytes: usize, line: Arc<Line>) -> Queue {
        Queue::new(&Settings { queue_messages, queue_bytes, frame_limit: 20, ..Settings::default() }, line)
    }

    fn push(queue: &Queue, frame: &[u8]) -> usize {
        queue.push(frame, 0, Repeats::No)
    }

    fn taken(queue: &Queue) -> (usize, Vec<u8>) {
        let mut buffer = Vec::new();
        (queue.take(&mut buffer).messages, buffer)
    }

    #[test]
    fn the_oldest_is_dropped_by_number_and_by_bytes() {
        let line = Arc::new(Line::default());
        let queue = queue(3, 10, line.clone());
        let dropped: Vec<_> = ["a", "b", "c", "d", "eeeeee", "fff"].map(|frame| push(&queue, frame.as_bytes())).into();
        assert_eq!(dropped, [0, 0, 0, 1, 1, 1]);
        assert_eq!(taken(&queue), (3, b"deeeeeefff".to_vec()));
        assert_eq!(line.dropped_oldest.load(Relaxed), 3);
        assert_eq!(taken(&queue), (0, Vec::new()));
    }

    #[test]
    fn a_write_takes_at_least_one_whole_frame_in_order() {
        let queue = queue(10, 10 * CHUNK, Arc::default());
        let frames = [vec![1; CHUNK + 1], vec![2; CHUNK / 2], vec![3; CHUNK / 2], vec![4; 1]];
        for frame in &frames {
            push(&queue, frame);
        }
        let lengths: Vec<_> = (0..4).map(|_| taken(&queue)).map(|(messages, bytes)| (messages, bytes.len())).collect();
        assert_eq!(lengths, [(1, CHUNK + 1), (2, CHUNK), (1, 1), (0, 0)]);
    }

    #[test]
    fn large_messages_keep_their_order_and_have_a_separate_limit() {
        let queue = queue(10, 4, Arc::default());
        let large = |byte| queue.push_large(vec![byte; HEADER + 30], byte.into(), Repeats::Yes);
        push(&queue, b"ab");
        assert_eq!([large(1), large(1), large(2)], [0; 3]);
        push(&queue, b"cd");
        assert_eq!(taken(&queue), (1, b"ab".to_vec()));
        assert_eq!(taken(&queue), (0, Vec::new()), "fragments wait for a connection");
        queue.open(Carries::Fragments);
        let is_next = |control| Control::read(&taken(&queue).1[HEADER..]) == Some(control);
        assert!(is_next(Control::Part(&[1; 17])));
        assert_eq!(large(3), 1, "the oldest that has not begun to leave is dropped");
        assert!(is_next(Control::Last(&[1; 13])));
        assert_eq!(taken(&queue), (1, b"cd".to_vec()));
        assert!(is_next(Control::Part(&[3; 17])));
        queue.close(false);
        queue.open(Carries::Everything);
        assert!(is_next(Control::Part(&[3; 17])) && is_next(Control::Last(&[3; 13])));
    }

    #[test]
    fn closing_a_connection_drops_its_control_frames_and_allows_retransmissions() {
        let queue = queue(10, 100, Arc::default());
        let numbered = |frame: &[u8]| queue.push(frame, frame[0].into(), Repeats::Yes);
        queue.open(Carries::Everything);
        numbered(b"a");
        assert_eq!(taken(&queue), (1, b"a".to_vec()));
        numbered(b"a");
        numbered(b"b");
        queue.confirm(5);
        numbered(b"c");
        queue.close(true);
        numbered(b"a");
        numbered(b"b");
        assert_eq!(taken(&queue), (3, b"bca".to_vec()));
    }

    /// Returns both ends of a connection with small buffers, whatever the system's defaults.
    async fn connection() -> (OwnedWriteHalf, TcpStream) {
        let socket = || {
            let socket = TcpSocket::new_v4().expect("there is a socket");
            socket.set_send_buffer_size(1 << 16).expect("it can be small");
            socket.set_recv_buffer_size(1 << 16).expect("it can be small");
            socket
        };
        let port = socket();
        port.bind((Ipv4Addr::LOCALHOST, 0).into()).expect("a port is free");
        let port = port.listen(1).expect("it can listen");
        let dialled = socket().connect(port.local_addr().expect("it has one")).await.expect("it listens");
        (OwnedWriteHalf::Real(dialled.into_split().1), port.accept().await.expect("somebody has dialled").0)
    }

    #[tokio::test]
    async fn a_flush_writes_directly_while_the_connection_is_lent() {
        let line = Arc::new(Line::default());
        let queue = queue(10, 10 * CHUNK, line.clone());
        let (writing, mut other) = connection().await;
        push(&queue, b"be");
        queue.flush();
        queue.lend(writing);
        push(&queue, b"fore");
        queue.flush();
        let mut read = [0; 6];
        other.read_exact(&mut read).await.expect("they are there");
        assert_eq!(&read, b"before");
        let (connection, cut) = queue.take_back();
        assert!(connection.is_some() && cut.is_none());
        push(&queue, b"later");
        queue.flush();
        assert_eq!(taken(&queue), (1, b"later".to_vec()));
        assert!(queue.take_back().0.is_none());
    }

    /// However much the operating system accepts, the written bytes and the rest add up to all frames, in order.
    #[tokio::test]
    async fn a_partially_written_frame_resumes_at_its_offset() {
        let line = Arc::new(Line::default());
        let queue = queue(10_000, 256 << 20, line.clone());
        let (writing, mut other) = connection().await;
        queue.lend(writing);
        let frames: Vec<Vec<u8>> = (0..50).map(|number| vec![number; 100_003]).collect();
        let (mut cuts, mut all) = (0, Vec::new());
        for frame in &frames {
            push(&queue, frame);
            queue.flush();
        }
        let (Some(mut writing), mut cut) = queue.take_back() else { panic!("it was lent") };
        let carries = async {
            loop {
                if let Some(Cut { rest, taken: Taken { bytes: length, .. } }) = cut.take() {
                    assert!(length == 100_003 && !rest.is_empty() && rest.len() < length);
                    writing.write_all(&rest).await.expect("the other side reads");
                    cuts += 1;
                }
                let mut buffer = Vec::new();
                if queue.take(&mut buffer).messages == 0 {
                    break;
                }
                writing.write_all(&buffer).await.expect("the other side reads");
            }
            drop(writing);
        };
        let reads = async { other.read_to_end(&mut all).await.expect("the other side writes") };
        tokio::join!(carries, reads);
        assert!(cuts == 1 && all == frames.concat(), "{cuts} cuts, {} bytes", all.len());
    }
}
