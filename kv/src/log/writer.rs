//! A log writer that never blocks. A thread writes the lines, and lines are dropped while its queue is full.

use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

const QUEUE_LINES: usize = 8192;

/// The longest time for which a flush waits.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

/// The sending side. Each write must be a whole line.
pub struct Writer {
    lines: SyncSender<Vec<u8>>,
    counts: Arc<Counts>,
}

#[derive(Default)]
struct Counts {
    unwritten: AtomicUsize,
    dropped: AtomicUsize,
}

impl Writer {
    pub fn spawn(mut output: impl Write + Send + 'static) -> io::Result<Self> {
        let (lines, queue) = sync_channel::<Vec<u8>>(QUEUE_LINES);
        let counts = Arc::new(Counts::default());
        let shared = counts.clone();
        thread::Builder::new().name("synod-log".into()).spawn(move || {
            for line in queue {
                // There is nowhere to report a failure.
                let _ = output.write_all(&line);
                if let dropped @ 1.. = shared.dropped.swap(0, Relaxed) {
                    let _ = writeln!(output, "warning: {dropped} log lines were dropped because the log was blocked");
                }
                shared.unwritten.fetch_sub(1, Relaxed);
            }
        })?;
        Ok(Writer { lines, counts })
    }

    /// Waits until all lines are written. Returns `false` if the output is blocked.
    pub fn drain(&self) -> bool {
        let deadline = Instant::now() + FLUSH_TIMEOUT;
        while self.counts.unwritten.load(Relaxed) > 0 {
            if Instant::now() > deadline {
                return false;
            }
            thread::sleep(Duration::from_millis(1));
        }
        true
    }
}

impl Write for &Writer {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.counts.unwritten.fetch_add(1, Relaxed);
        if self.lines.try_send(line.to_vec()).is_err() {
            self.counts.unwritten.fetch_sub(1, Relaxed);
            self.counts.dropped.fetch_add(1, Relaxed);
            metrics::counter!("synod_log_lines_dropped_total").increment(1);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{BufRead, BufReader};

    #[test]
    fn each_line_is_written_or_counted_as_dropped() {
        let (reader, pipe) = io::pipe().expect("a pipe");
        let writer = Writer::spawn(pipe).expect("a thread");
        let total = 10 * QUEUE_LINES;
        (0..total).for_each(|_| (&writer).write_all(b"a line of the log\n").expect("it never fails"));
        assert!(!writer.drain(), "nothing reads the pipe");
        drop(writer);
        let (mut written, mut dropped) = (0, 0);
        for line in BufReader::new(reader).lines().map_while(Result::ok) {
            match line.strip_prefix("warning: ").and_then(|rest| rest.split(' ').next()) {
                Some(count) => dropped += count.parse::<usize>().expect("a number"),
                None => written += 1,
            }
        }
        assert!(written >= QUEUE_LINES && dropped > 0 && written + dropped == total, "{written}, {dropped}");
    }
}
