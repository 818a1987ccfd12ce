//! The settings of a node that each run chooses, as an operator could.

use crate::runtime::env::Tunable;
use crate::runtime::node::Config;
use std::num::NonZeroUsize;
use std::ops::RangeInclusive;
use std::time::Duration;

pub(super) fn tune(config: &mut Config) {
    count("batch", &mut config.batch);
    count("queues.messages", &mut config.queues.messages);
    count("queues.requests", &mut config.queues.requests);
    count("queues.indications", &mut config.queues.indications);
    config.timers.scale = Tunable::new("timers.scale in percent", 100_u32, 40..=150).get() as f64 / 100.0;

    let transport = &mut config.transport;
    // A replica needs messages of 4 MiB, in at most 256 frames.
    size("transport.frame_limit", &mut transport.frame_limit, 16 << 10..=1 << 20);
    size("transport.queue_messages", &mut transport.queue_messages, 16..=1024);
    size("transport.queue_bytes", &mut transport.queue_bytes, 32 << 10..=4 << 20);
    transport.frame_limit = transport.frame_limit.min(transport.queue_bytes / 2);
    size("transport.max_handshakes", &mut transport.max_handshakes, 4..=16);
    time("transport.handshake_timeout", &mut transport.handshake_timeout, 500..=5000);
    time("transport.keep_alive", &mut transport.keep_alive, 200..=1000);
    time("transport.idle_timeout", &mut transport.idle_timeout, 1500..=5000);
    time("transport.write_timeout", &mut transport.write_timeout, 1000..=10_000);
    time("transport.backoff", &mut transport.backoff, 10..=200);
    time("transport.backoff_limit", &mut transport.backoff_limit, 200..=2000);
}

fn count(name: &'static str, setting: &mut NonZeroUsize) {
    *setting = NonZeroUsize::new(Tunable::new(name, setting.get(), 1..=64).get()).expect("the range is positive");
}

fn size(name: &'static str, setting: &mut usize, range: RangeInclusive<usize>) {
    *setting = Tunable::new(name, *setting, range).get();
}

fn time(name: &'static str, setting: &mut Duration, milliseconds: RangeInclusive<u64>) {
    let range = Duration::from_millis(*milliseconds.start())..=Duration::from_millis(*milliseconds.end());
    *setting = Tunable::new(name, *setting, range).get();
}
