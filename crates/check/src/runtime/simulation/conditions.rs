//! Simulation conditions: fault rates and durations.
//!
//! The [`System`](crate::system::System) determines which faults are possible: a loss rate has no effect on a lossless
//! network.

use std::ops::Range;
use std::time::Duration;

/// Fault rates and durations for a simulation, in virtual time.
///
/// Rates are probabilities from 0 to 1, and apply only to faults that the system allows. An empty range yields its
/// start.
///
/// ```
/// use synod::runtime::simulation::{Conditions, Disk};
///
/// let calm = Conditions::calm();
/// let stormy = Conditions { loss: 0.2, crash: 0.05, disk: Disk { torn: 0.5, ..calm.disk.clone() }, ..calm };
/// # let _ = stormy;
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Conditions {
    /// The message delay. A non-empty range reorders messages.
    pub delay: Range<Duration>,
    /// The probability that a message is lost.
    pub loss: f64,
    /// The probability that a delivered message is delivered again.
    pub duplication: f64,
    /// Overrides for individual links, as (sender, recipient, conditions).
    pub links: Vec<(usize, usize, Link)>,
    /// The think time before an application's next request.
    pub think: Range<Duration>,
    /// The pause after a batch, before its effects are released. Events that arrive meanwhile form the next batch.
    pub pause: Range<Duration>,
    /// The probability that a process crashes during a batch.
    pub crash: f64,
    /// The time that a crashed process stays down.
    pub downtime: Range<Duration>,
    /// The behavior of disks.
    pub disk: Disk,
    /// Clock drift: each process draws a factor from this range, which multiplies its timer durations.
    pub clock: Range<f64>,
    /// Intermittent network partitions.
    pub partitions: Option<Partitions>,
}

/// The conditions of one link.
#[derive(Clone, Debug, PartialEq)]
pub struct Link {
    /// The message delay.
    pub delay: Range<Duration>,
    /// The probability that a message is lost.
    pub loss: f64,
    /// The probability that a delivered message is delivered again.
    pub duplication: f64,
}

/// The behavior of the processes' disks.
#[derive(Clone, Debug, PartialEq)]
pub struct Disk {
    /// The time to make a batch durable. Meanwhile the next batch accumulates.
    pub latency: Range<Duration>,
    /// The probability that a write stalls.
    pub stall: f64,
    /// The additional latency of a stalled write.
    pub stalled: Range<Duration>,
    /// The probability that a write finds the disk full. If the system allows a crash, the process then crashes before
    /// the commit; otherwise it waits for space.
    pub full: f64,
    /// The time that a full disk stays full.
    pub filled: Range<Duration>,
    /// The probability that a batch is durable although a crash interrupted its commit.
    pub torn: f64,
    /// The probability that the disk acknowledges a batch and loses it in the next crash. No algorithm tolerates this:
    /// it simulates a faulty driver that sends before it commits.
    pub lies: f64,
}

/// Intermittent network partitions. Messages across a partition are held until it heals.
///
/// If the system [declares](crate::system::Network::partition) partitions, those are used, within its budget. Otherwise
/// the processes are split at random.
#[derive(Clone, Debug, PartialEq)]
pub struct Partitions {
    /// The time from the start, or from the last heal, until the next partition.
    pub after: Range<Duration>,
    /// The duration of a partition.
    pub lasts: Range<Duration>,
    /// The probability that a random partition blocks only one direction.
    pub one_way: f64,
}

const fn milliseconds(range: Range<u64>) -> Range<Duration> {
    Duration::from_millis(range.start)..Duration::from_millis(range.end)
}

impl Conditions {
    /// Returns fault-free conditions: messages take 1 to 10 ms, requests are made every 1 to 20 ms, and disks have no
    /// latency.
    pub fn calm() -> Self {
        Conditions {
            delay: milliseconds(1..10),
            loss: 0.0,
            duplication: 0.0,
            links: Vec::new(),
            think: milliseconds(1..20),
            pause: Duration::ZERO..Duration::ZERO,
            crash: 0.0,
            downtime: milliseconds(5..50),
            disk: Disk {
                latency: Duration::ZERO..Duration::ZERO,
                stall: 0.0,
                stalled: milliseconds(20..100),
                full: 0.0,
                filled: milliseconds(20..200),
                torn: 0.0,
                lies: 0.0,
            },
            clock: 1.0..1.0,
            partitions: None,
        }
    }

    /// Scales all durations by one factor, so that the maximum message delay becomes `delay`. Has no effect if messages
    /// have no delay.
    ///
    /// ```
    /// # use std::time::Duration;
    /// use synod::runtime::simulation::Conditions;
    ///
    /// let slow = Conditions::calm().scaled(Duration::from_secs(1));
    /// assert_eq!(slow.delay.end, Duration::from_secs(1));
    /// assert_eq!(slow.think.end, Duration::from_secs(2));
    /// ```
    pub fn scaled(mut self, delay: Duration) -> Self {
        if self.delay.end.is_zero() {
            return self;
        }
        let factor = delay.as_secs_f64() / self.delay.end.as_secs_f64();
        let scale = |range: &mut Range<Duration>| *range = range.start.mul_f64(factor)..range.end.mul_f64(factor);
        [&mut self.delay, &mut self.think, &mut self.pause, &mut self.downtime].into_iter().for_each(scale);
        [&mut self.disk.latency, &mut self.disk.stalled, &mut self.disk.filled].into_iter().for_each(scale);
        self.links.iter_mut().for_each(|(_, _, link)| scale(&mut link.delay));
        if let Some(Partitions { after, lasts, .. }) = &mut self.partitions {
            [after, lasts].into_iter().for_each(scale);
        }
        self
    }
}

impl Default for Conditions {
    /// Returns conditions in which every fault that the system allows occurs occasionally.
    ///
    /// 10% of messages are lost and 5% are duplicated, and 1% of batches crash. Processes pause for up to 1 ms. Disks
    /// take up to 5 ms, and sometimes stall or fill up. Clocks run at 0.5 to 2 times their nominal speed. The network
    /// is partitioned for a fifth of the time.
    fn default() -> Self {
        let calm = Conditions::calm();
        Conditions {
            loss: 0.1,
            duplication: 0.05,
            pause: Duration::ZERO..Duration::from_millis(1),
            crash: 0.01,
            disk: Disk {
                latency: Duration::ZERO..Duration::from_millis(5),
                stall: 0.01,
                full: 0.001,
                torn: 0.5,
                ..calm.disk
            },
            clock: 0.5..2.0,
            partitions: Some(Partitions { after: milliseconds(100..500), lasts: milliseconds(20..130), one_way: 0.3 }),
            ..calm
        }
    }
}
