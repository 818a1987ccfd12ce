//! The peer's storage: raft-engine, and the thread that writes to it in the pipelined form.

use super::{Event, Events};
use raft::prelude::{Entry, Message};
use raft_engine::{Config, Engine, LogBatch, MessageExt, ReadableSize};
use std::path::Path;
use std::sync::{Arc, mpsc};
use synod_service_bench::Error;

/// The ID of the only Raft group.
pub const GROUP: u64 = 1;

pub struct Entries;

impl MessageExt for Entries {
    type Entry = Entry;

    fn index(entry: &Entry) -> u64 {
        entry.index
    }
}

/// Opens an engine that reuses preallocated files, which makes its syncs as fast as the floor's.
pub fn open(directory: &Path) -> Result<Engine, Error> {
    Ok(Engine::open(Config {
        dir: directory.to_str().ok_or("the directory's name is not text")?.into(),
        batch_compression_threshold: ReadableSize(0),
        target_file_size: ReadableSize::mb(8),
        purge_threshold: ReadableSize::mb(64),
        prefill_for_recycle: true,
        ..Config::default()
    })?)
}

pub struct Write {
    pub number: u64,
    pub batch: LogBatch,
    /// The messages that wait for this write.
    pub messages: Vec<Message>,
}

/// Starts a thread that syncs all waiting writes together.
pub fn spawn_writer(engine: Arc<Engine>, events: Events) -> mpsc::Sender<Write> {
    let (sender, writes) = mpsc::channel::<Write>();
    std::thread::spawn(move || {
        while let Ok(mut all) = writes.recv() {
            for mut write in writes.try_iter() {
                all.number = write.number;
                all.batch.merge(&mut write.batch).expect("the batches are not written yet");
                all.messages.append(&mut write.messages);
            }
            if !all.batch.is_empty() {
                engine.write(&mut all.batch, true).expect("the disk works");
            }
            let _ = events.send(Event::Durable(all.number, all.messages));
        }
    });
    sender
}
