//! Waits for the checking thread until the time limit, and shows its progress if standard error is a terminal.

use indicatif::{ProgressBar, ProgressStyle};
use std::io::{self, IsTerminal, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

/// The time between two updates. A shorter phase shows no progress.
const TICK: Duration = Duration::from_millis(150);

pub struct Watch<T> {
    updates: Receiver<T>,
    started: Instant,
    max_time: Option<Duration>,
    phase: &'static str,
    /// The size of the input while it is being read, if that is known.
    size: Option<u64>,
    bytes_read: Arc<AtomicU64>,
}

impl<T> Watch<T> {
    pub fn new(updates: Receiver<T>, max_time: Option<Duration>, size: Option<u64>) -> Self {
        let size = size.filter(|size| *size > 0);
        Watch { updates, started: Instant::now(), max_time, phase: "reading", size, bytes_read: Arc::default() }
    }

    /// Wraps the input, so that the bar follows it.
    pub fn counting<R: Read>(&self, input: R) -> impl Read + use<R, T> {
        Counting(input, self.bytes_read.clone())
    }

    /// Names the phase after reading.
    pub fn begin(&mut self, phase: &'static str) {
        (self.phase, self.size) = (phase, None);
    }

    /// Returns the next update, or `None` at the time limit.
    pub fn next(&self) -> Option<T> {
        let mut bar = None;
        let update = loop {
            let left = self.max_time.map_or(TICK, |limit| limit.saturating_sub(self.started.elapsed()));
            match self.updates.recv_timeout(left.min(TICK)) {
                Ok(update) => break Some(update),
                Err(RecvTimeoutError::Disconnected) => panic!("the checking thread ended without a result"),
                Err(RecvTimeoutError::Timeout) if left.is_zero() => break None,
                Err(RecvTimeoutError::Timeout) if io::stderr().is_terminal() => {
                    let bar = bar.get_or_insert_with(|| self.bar());
                    let elapsed = self.started.elapsed().as_millis() as u64;
                    bar.set_position(self.size.map_or(elapsed, |_| self.bytes_read.load(Ordering::Relaxed)));
                    bar.tick();
                }
                Err(RecvTimeoutError::Timeout) => {}
            }
        };
        // The progress must be erased before anything else is printed.
        bar.inspect(ProgressBar::finish_and_clear);
        update
    }

    fn bar(&self) -> ProgressBar {
        let (bar, template) = match (self.size, self.max_time) {
            (Some(size), _) => (ProgressBar::new(size), "{prefix} {bar:20} {percent:>3} %  {elapsed}"),
            (None, Some(limit)) => {
                (ProgressBar::new(limit.as_millis() as u64), "{prefix} {bar:20} {percent:>3} % of the time limit")
            }
            (None, None) => (ProgressBar::new_spinner(), "{prefix} {spinner} {elapsed}"),
        };
        let style = ProgressStyle::with_template(template).expect("the template is well formed");
        bar.with_style(style).with_prefix(self.phase).with_elapsed(self.started.elapsed())
    }
}

struct Counting<R>(R, Arc<AtomicU64>);

impl<R: Read> Read for Counting<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).inspect(|length| _ = self.1.fetch_add(*length as u64, Ordering::Relaxed))
    }
}
