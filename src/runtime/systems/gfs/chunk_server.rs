//! The application of a chunk server: receives and serves data, executes tasks, and looks for damage.

use super::chunk_file::{ChunkFile, is_damage, is_unreadable};
use super::clock::Clocks;
use super::error::at;
use super::flow::{self, Call, Connection, Listener, PUSH_BYTES_MAX, Peers, Piece, STILL_RECEIVING, within};
use super::progress::Progress;
use super::replicas::{PIECE, Replicas, Work, unless_full};
use super::staging::{Staged, Staging};
use super::{Cluster, NodeHandle};
use crate::replication::gfs::chunk_server::{Request, Task};
use crate::replication::gfs::{Attempt, Failure, Handle, Settings, Version};
use crate::stack::Either;
use crate::time::clock::Reading;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::convert::Infallible;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use std::{fs, io};
use tokio::task::{JoinSet, spawn_blocking};

pub(super) struct ChunkServer {
    node: NodeHandle,
    settings: Settings,
    scrub_rate: u64,
    clock: Clocks,
    peers: Peers,
    staging: Staging,
    replicas: Arc<Replicas>,
    troubles: Mutex<Troubles>,
}

#[derive(Default)]
struct Troubles {
    damaged: BTreeSet<Handle>,
    /// When the disk was last found to be full.
    full: Option<Instant>,
}

type ReadHalf<'a> = tokio::io::ReadHalf<&'a mut Connection>;
type WriteHalf<'a> = tokio::io::WriteHalf<&'a mut Connection>;
type Queued = (Task, Option<Staged>);

impl ChunkServer {
    pub async fn open(
        cluster: &Cluster,
        node: NodeHandle,
        clock: Clocks,
        peers: Peers,
        path: PathBuf,
    ) -> io::Result<Arc<Self>> {
        let Cluster { settings, capacity, scrub_rate, .. } = *cluster;
        let (replicas, found) = spawn_blocking(move || Replicas::open(path, capacity)).await??;
        let staging = Staging::new();
        let replicas = replicas.into();
        let troubles = Mutex::default();
        let server = ChunkServer { node, settings, scrub_rate, clock, peers, staging, replicas, troubles };
        server.report_conditions().await;
        server.request(Request::Found(found)).await;
        Ok(Arc::new(server))
    }

    fn troubles(&self) -> MutexGuard<'_, Troubles> {
        self.troubles.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn request(&self, request: Request) {
        super::request(&self.node, Either::Second(Either::First(request))).await;
    }

    /// Runs until the node stops. If the disk fails, it stops the node, so that the master replaces its replicas.
    pub async fn run(self: Arc<Self>, listener: Listener) -> io::Result<()> {
        let server = self.clone();
        let result = tokio::select! {
            result = self.execute_tasks() => result,
            never = flow::listen(listener, move |stream| server.serve(stream)) => match never {},
            never = self.keep_reporting() => match never {},
            never = self.scrub() => match never {},
        };
        _ = self.node.shutdown().await;
        result.inspect_err(|error| tracing::error!("the chunk server has stopped: {error}"))
    }

    async fn keep_reporting(&self) -> Infallible {
        loop {
            tokio::time::sleep(self.settings.heartbeat / 2).await;
            self.staging.expire(2 * self.settings.timeout);
            self.report_conditions().await;
        }
    }

    async fn report_conditions(&self) {
        // A reading must hold until the next one.
        let lasting = |now: Reading| Reading { latest: now.latest.saturating_add(self.settings.heartbeat), ..now };
        let now = self.clock.now(self.settings.heartbeat / 4).await;
        if now.is_none() {
            tracing::warn!("refusing to act as a primary: neither this server nor a master has a usable clock");
        }
        self.request(Request::Clock(now.map_or(Reading::UNKNOWN, lasting))).await;
        let was_full = self.troubles().full.is_some_and(|when| when.elapsed() < self.settings.timeout);
        self.request(Request::Full(was_full || !self.replicas.has_room(self.settings.chunk_bytes as usize))).await;
    }

    /// Executes the tasks of each chunk in order. Those that have queued up meanwhile share one commit.
    async fn execute_tasks(self: &Arc<Self>) -> io::Result<()> {
        let (mut indications, mut running) = (self.node.indications(), JoinSet::new());
        let mut queues: BTreeMap<Handle, VecDeque<Queued>> = BTreeMap::new();
        loop {
            let idle = tokio::select! {
                indication = indications.next() => {
                    let Some(indication) = indication else { break };
                    let Some(Either::Second(Either::First(task))) = indication.into_inner() else { continue };
                    let staged = match &task {
                        Task::Write(mutation) => self.staging.take(mutation.data),
                        _ => None,
                    };
                    let (handle, is_busy) = (task.handle(), queues.contains_key(&task.handle()));
                    queues.entry(handle).or_default().push_back((task, staged));
                    if is_busy { continue } else { handle }
                }
                Some(finished) = running.join_next() => finished??,
            };
            let queue = queues.entry(idle).or_default();
            let in_place = |(task, _): &&Queued| matches!(task, Task::Write(_) | Task::Advance { create: false, .. });
            let count = queue.iter().take_while(in_place).count().max(1).min(queue.len());
            match Vec::from_iter(queue.drain(..count)) {
                batch if batch.is_empty() => _ = queues.remove(&idle),
                batch => _ = running.spawn(self.clone().execute(idle, batch)),
            }
        }
        // A file must not change after the server has stopped.
        while running.join_next().await.is_some() {}
        Ok(())
    }

    async fn execute(self: Arc<Self>, handle: Handle, batch: Vec<Queued>) -> io::Result<Handle> {
        let replicas = self.replicas.clone();
        let results = match batch[0].0 {
            Task::Copy(_, version, ref sources) => self.copy(handle, version, sources).await.map(|result| vec![result]),
            Task::Delete(_) => {
                let is_damaged = self.troubles().damaged.remove(&handle);
                spawn_blocking(move || replicas.delete(handle, is_damaged).map(|()| vec![Ok(0)])).await?
            }
            Task::Advance { version, create: true, .. } => {
                spawn_blocking(move || Ok(vec![Ok(replicas.install(handle, &replicas.create(handle, version)?)?)]))
                    .await?
            }
            _ => {
                let work = |(task, staged): &Queued| (task.clone(), staged.as_ref().map(|staged| staged.bytes.clone()));
                let work: Vec<Work> = batch.iter().map(work).collect();
                spawn_blocking(move || replicas.change(handle, &work)).await?
            }
        };
        let results = match unless_full(results) {
            Ok(results) => results.unwrap_or_else(|full| vec![Err(full); batch.len()]),
            Err(error) if is_damage(&error) => {
                self.report_damage(handle, &error).await;
                vec![Err(Failure::Refused); batch.len()]
            }
            Err(error) => return Err(at(&self.replicas.path(handle, "chunk"))(error)),
        };
        if results.contains(&Err(Failure::Full)) {
            self.troubles().full = Some(Instant::now());
        }
        for ((task, _), result) in batch.into_iter().zip(results) {
            self.request(Request::Done(task, result)).await;
        }
        Ok(handle)
    }

    async fn report_damage(&self, handle: Handle, error: &io::Error) {
        tracing::warn!("{} is damaged, and will be restored: {error}", self.replicas.path(handle, "chunk").display());
        self.troubles().damaged.insert(handle);
        self.request(Request::Damaged(handle)).await;
    }

    async fn copy(&self, handle: Handle, version: Version, sources: &[Id]) -> io::Result<Result<u32, Failure>> {
        let mut result = Ok(Err(Failure::Refused));
        for source in sources {
            if matches!(result, Ok(Err(Failure::Refused))) {
                result = self.copy_from(*source, handle, version).await;
            }
        }
        _ = fs::remove_file(self.replicas.path(handle, "new"));
        result
    }

    async fn copy_from(&self, source: Id, handle: Handle, version: Version) -> io::Result<Result<u32, Failure>> {
        let (replicas, mut buffer) = (self.replicas.clone(), Vec::new());
        let mut chunk: ChunkFile = replicas.create(handle, version)?;
        loop {
            let (start, end) = (chunk.length() as u32, (chunk.length() + 4 * PIECE) as u32);
            buffer.clear();
            if self
                .peers
                .read(source, (handle, version), (start, end), &mut buffer, &Progress::default())
                .await
                .is_err()
            {
                return Ok(Err(Failure::Refused));
            }
            if !replicas.has_room(chunk.length() + buffer.len()) {
                return Ok(Err(Failure::Full));
            }
            if buffer.is_empty() {
                return spawn_blocking(move || replicas.install(handle, &chunk).map(Ok)).await?;
            }
            (chunk, buffer) =
                spawn_blocking(move || chunk.write(start as usize, &buffer).map(|()| (chunk, buffer))).await??;
        }
    }

    async fn serve(self: Arc<Self>, mut stream: Connection) -> io::Result<()> {
        loop {
            let call = flow::receive(&mut stream).await?;
            match call {
                Call::Push { data, bytes, checksum, chain } if bytes as usize <= PUSH_BYTES_MAX => {
                    let (mut reader, mut writer) = tokio::io::split(&mut stream);
                    let progress = Progress::default();
                    let is_stored = tokio::select! {
                        result = self.receive_push(&mut reader, data, (bytes, checksum), &chain, &progress) => result?,
                        error = self.report_progress(&mut writer, &progress) => return Err(error),
                        error = progress.stall(self.settings.timeout) => return Err(error),
                    };
                    flow::send(&mut stream, &is_stored).await?;
                }
                Call::Read { handle, version, start, end } => {
                    self.send_range(&mut stream, (handle, version), start as usize..end as usize).await?;
                }
                Call::Push { .. } | Call::Shadow { .. } | Call::Time => return Ok(()),
            }
        }
    }

    /// The sender cannot see how far its data has come, because the network buffers megabytes of it.
    async fn report_progress(&self, sender: &mut WriteHalf<'_>, progress: &Progress) -> io::Error {
        loop {
            progress.next(self.settings.timeout).await;
            if let Err(error) = flow::send(sender, &STILL_RECEIVING).await {
                return error;
            }
        }
    }

    async fn receive_push(
        &self,
        stream: &mut ReadHalf<'_>,
        data: Attempt,
        (bytes, checksum): (u32, u32),
        chain: &[Id],
        progress: &Progress,
    ) -> io::Result<bool> {
        let room = self.staging.reserve(bytes).await;
        let (buffer, is_forwarded) = match chain.split_first() {
            None => (receive_piecewise(stream, bytes, checksum, None, progress).await?, true),
            Some((&server, rest)) => {
                let mut next =
                    self.peers.call(server, &Call::Push { data, bytes, checksum, chain: rest.to_vec() }).await?;
                let (mut reader, writer) = tokio::io::split(&mut next);
                let relay = receive_piecewise(stream, bytes, checksum, Some(writer), progress);
                let received = tokio::try_join!(relay, flow::receive_outcome(&mut reader, progress))?;
                self.peers.release(server, next);
                received
            }
        };
        let Some(buffer) = buffer else { return Ok(false) };
        if is_forwarded {
            self.staging.insert(data, Staged { bytes: Arc::new(buffer), _room: room });
        }
        Ok(is_forwarded)
    }

    /// Reads a piece into `buffer`, as [`Replicas::read`] does, and reports damage.
    async fn read(
        &self,
        replica: (Handle, Version),
        range: Range<usize>,
        buffer: &mut Vec<u8>,
    ) -> Option<(usize, Range<usize>)> {
        let (replicas, mut moved) = (self.replicas.clone(), std::mem::take(buffer));
        let read = spawn_blocking(move || (replicas.read(replica, (range.start, range.end), &mut moved), moved));
        let result;
        (result, *buffer) = read.await.ok()?;
        match &result {
            Err(error) if is_damage(error) || is_unreadable(error) => self.report_damage(replica.0, error).await,
            Err(error) => tracing::warn!("cannot read {}: {error}", self.replicas.path(replica.0, "chunk").display()),
            Ok(_) => {}
        }
        result.ok()?
    }

    async fn send_range(
        &self,
        stream: &mut Connection,
        replica: (Handle, Version),
        mut range: Range<usize>,
    ) -> io::Result<()> {
        let mut buffer = Vec::new();
        while let Some((length, piece)) = self.read(replica, range.clone(), &mut buffer).await {
            flow::send(stream, &Some(Piece { bytes: piece.len() as u32, replica_bytes: length as u32 })).await?;
            if piece.is_empty() {
                return Ok(());
            }
            range.start += piece.len();
            within(self.settings.deadline, flow::send_data(stream, &buffer[piece])).await?;
        }
        flow::send(stream, &None::<Piece>).await
    }

    /// Verifies all replicas in turn, because damage to a replica that no client reads would stay unnoticed.
    async fn scrub(&self) -> Infallible {
        let (mut handle, mut offset, mut buffer) = (0, 0, Vec::new());
        loop {
            tokio::time::sleep(self.settings.heartbeat).await;
            let mut budget = (self.scrub_rate as f64 * self.settings.heartbeat.as_secs_f64()).ceil() as usize;
            while budget > 0 {
                let piece = self.read((handle, 0), offset..offset + budget.min(PIECE), &mut buffer).await;
                let bytes = piece.map_or(0, |(_, piece)| piece.len());
                // Opening a file counts as reading a block.
                (offset, budget) = (offset + bytes, budget.saturating_sub(bytes.max(super::chunk_file::BLOCK)));
                if bytes == 0 {
                    let next = self.replicas.after(handle).unwrap_or(0);
                    budget = if next > handle { budget } else { 0 };
                    (handle, offset) = (next, 0);
                }
            }
        }
    }
}

/// Receives the data of a push, and forwards it while it arrives. Returns `None` if its checksum is wrong.
async fn receive_piecewise(
    stream: &mut ReadHalf<'_>,
    bytes: u32,
    checksum: u32,
    mut next: Option<WriteHalf<'_>>,
    progress: &Progress,
) -> io::Result<Option<Vec<u8>>> {
    let (mut buffer, mut hasher) = (Vec::with_capacity(bytes as usize), crc32fast::Hasher::new());
    while buffer.len() < bytes as usize {
        let start = buffer.len();
        flow::receive_data(stream, &mut buffer, (bytes as usize - start).min(PIECE / 16), progress).await?;
        hasher.update(&buffer[start..]);
        if let Some(next) = &mut next {
            flow::send_data(next, &buffer[start..]).await?;
        }
    }
    Ok((hasher.finalize() == checksum).then_some(buffer))
}
