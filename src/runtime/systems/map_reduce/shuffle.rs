//! The shuffle: a reduce fetches its bucket of each map's output in chunks, over the node's own transport.

use super::error::at;
use super::runs::{Bucket, Run};
use super::{Attempt, ProcessHandle, blocking, request};
use crate::bytes::Bytes;
use crate::link::Send;
use crate::runtime::env::private;
use crate::stack::Either;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;

const CHUNK_BYTES: u64 = 256 << 10;

/// The number of times that a chunk is requested within the timeout.
const TRIES: u32 = 4;

/// A message between workers. A response repeats its request, so a late one cannot be taken for another.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Shuffle {
    Fetch(Position),
    Chunk(Position, Option<Chunk>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Position {
    map: Attempt,
    partition: u32,
    offset: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Chunk {
    bytes: Bytes,
    bucket_bytes: u64,
    bucket_checksum: u32,
}

pub(super) async fn send(node: &ProcessHandle, to: Id, message: Shuffle) {
    // If the node has stopped, its indications end, and the executor with them.
    _ = request(node, Either::Second(Send { to, message })).await;
}

/// Reads a chunk of map output from the worker's directory.
pub(super) fn read(directory: &Path, Position { map, partition, offset }: Position) -> io::Result<Chunk> {
    let mut file = File::open(map.path(directory))?;
    let bucket = Bucket::find(&mut file, partition)?;
    let mut bytes = vec![0; bucket.bytes.saturating_sub(offset).min(CHUNK_BYTES) as usize];
    file.seek(SeekFrom::Start(bucket.start.saturating_add(offset)))?;
    file.read_exact(&mut bytes)?;
    Ok(Chunk { bytes: bytes.into(), bucket_bytes: bucket.bytes, bucket_checksum: bucket.checksum })
}

/// The fetching side of one reduce.
pub(super) struct Fetcher {
    pub node: ProcessHandle,
    pub responses: mpsc::Receiver<(Position, Option<Chunk>)>,
    pub timeout: Duration,
}

impl Fetcher {
    /// Copies a partition's buckets into one file. Returns them as runs, or the worker whose output is unavailable or
    /// damaged.
    pub async fn fetch(&mut self, maps: &[Attempt], partition: u32, path: &Path) -> io::Result<Result<Vec<Run>, Id>> {
        let file = Arc::new(private::create_file(path).map_err(at(path))?);
        let (mut runs, mut start) = (Vec::new(), 0);
        for &map in maps {
            let (mut offset, mut hasher) = (0, crc32fast::Hasher::new_with_initial(Bucket::EMPTY.checksum));
            let checksum = loop {
                let Some(chunk) = self.chunk(Position { map, partition, offset }).await else {
                    return Ok(Err(map.worker));
                };
                hasher.update(&chunk.bytes);
                offset += chunk.bytes.len() as u64;
                let file = file.clone();
                blocking(move || (&*file).write_all(&chunk.bytes)).await.map_err(at(path))?;
                if offset >= chunk.bucket_bytes {
                    break chunk.bucket_checksum;
                }
            };
            if hasher.finalize() != checksum {
                return Ok(Err(map.worker));
            }
            runs.push(Run { path: path.to_path_buf(), buckets: vec![Bucket { start, bytes: offset, checksum }] });
            start += offset;
        }
        Ok(Ok(runs))
    }

    async fn chunk(&mut self, position: Position) -> Option<Chunk> {
        for _ in 0..TRIES {
            send(&self.node, position.map.worker, Shuffle::Fetch(position)).await;
            let response = async {
                loop {
                    let (answered, chunk) = self.responses.recv().await?;
                    if answered == position {
                        return chunk;
                    }
                }
            };
            if let Ok(chunk) = timeout(self.timeout / TRIES, response).await {
                return chunk;
            }
        }
        None
    }
}
