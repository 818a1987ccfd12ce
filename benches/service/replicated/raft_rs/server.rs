//! The loop that raft-rs leaves to its user.

use super::disk::{self, Entries, GROUP, Write};
use super::{Event, Events};
use crate::floor::connect;
use crate::load::Put;
use crate::{Node, Side};
use protobuf::Message as _;
use raft::prelude::{Entry, Message, MessageType};
use raft::{Config, RawNode, storage::MemStorage};
use raft_engine::{Engine, LogBatch};
use std::collections::{HashMap, VecDeque};
use std::io::Write as _;
use std::net::TcpStream;
use std::sync::{Arc, mpsc};
use synod_service_bench::Error;
use tokio::runtime::Handle;
use tokio::sync::oneshot;

/// The number of commands that a compaction retains, and that are applied between two: about Synod's 16 MiB.
const RETAINED: u64 = 70_000;

/// The context of an entry is the ID of the server that waits for it. A static slice needs no allocation.
static IDS: [u8; 4] = [0, 1, 2, 3];

struct Link {
    stream: TcpStream,
    unsent: Vec<u8>,
}

pub struct Server {
    node: RawNode<MemStorage>,
    engine: Arc<Engine>,
    /// The disk's thread, in the pipelined form.
    writer: Option<mpsc::Sender<Write>>,
    batch: LogBatch,
    links: HashMap<u64, Link>,
    /// The callers of this server's proposals, in order.
    callers: VecDeque<oneshot::Sender<()>>,
    clients: Handle,
    map: HashMap<u64, String>,
    /// Whether the calls that arrive together share an entry.
    packs: bool,
    /// The entry up to which the next compaction removes the log.
    mark: u64,
    /// The number of commands that were applied after it.
    since_mark: u64,
}

impl Server {
    pub fn new(node: &Node, clients: Handle, events: Events) -> Result<Self, Error> {
        let id = node.id as u64 + 1;
        let engine = Arc::new(disk::open(&node.directory)?);
        let writer = (node.side == Side::RaftRsPipelined).then(|| disk::spawn_writer(engine.clone(), events));
        let mut links = HashMap::new();
        for (other, address) in (1..).zip(&node.addresses).filter(|(other, _)| *other != id) {
            links.insert(other, Link { stream: connect(*address)?, unsent: Vec::new() });
        }
        // The first server wins the election, and stays the leader.
        let election_tick = if id == 1 { 10 } else { 100 };
        let config = Config { id, election_tick, heartbeat_tick: 1, max_size_per_msg: 1 << 20, ..Config::default() };
        let storage = MemStorage::new_with_conf_state((vec![1, 2, 3], vec![]));
        let packs = node.side == Side::RaftRsPacked;
        let mut node = RawNode::new(&config, storage, &slog::Logger::root(slog::Discard, slog::o!()))?;
        node.skip_bcast_commit(true);
        Ok(Server {
            node,
            engine,
            writer,
            batch: LogBatch::default(),
            links,
            callers: VecDeque::new(),
            clients,
            map: HashMap::new(),
            packs,
            mark: 0,
            since_mark: 0,
        })
    }

    pub fn leader(&self) -> u64 {
        self.node.raft.leader_id
    }

    /// The proposals among the events enter Raft in one step.
    pub fn handle(&mut self, events: impl Iterator<Item = Event>) -> Result<(), Error> {
        let mut proposal = Message { msg_type: MessageType::MsgPropose, ..Message::default() };
        for event in events {
            match event {
                Event::Propose(calls) => {
                    let (commands, callers): (Vec<_>, Vec<_>) = calls.into_iter().unzip();
                    for data in if self.packs { vec![commands.concat()] } else { commands } {
                        let context = self.context().into();
                        proposal.entries.push(Entry { data: data.into(), context, ..Entry::default() });
                    }
                    self.callers.extend(callers);
                }
                Event::Message(message) => {
                    // A follower that proposes must hear of each commit at once.
                    if message.msg_type == MessageType::MsgPropose {
                        self.node.skip_bcast_commit(false);
                    }
                    self.node.step(*message)?;
                }
                Event::Durable(number, messages) => {
                    self.node.on_persist_ready(number);
                    self.send(messages)?;
                }
                Event::Tick => _ = self.node.tick(),
            }
        }
        if !proposal.entries.is_empty() {
            self.node.step(proposal)?;
        }
        while self.node.has_ready() {
            self.handle_ready()?;
        }
        Ok(())
    }

    fn context(&self) -> &'static [u8] {
        std::slice::from_ref(&IDS[self.node.raft.id as usize])
    }

    fn handle_ready(&mut self) -> Result<(), Error> {
        let mut ready = self.node.ready();
        // The leader's messages leave before its own write.
        self.send(ready.take_messages())?;
        self.apply(ready.take_committed_entries())?;
        if ready.must_sync() {
            self.batch.add_entries::<Entries>(GROUP, ready.entries())?;
            self.batch.put_message(GROUP, b"state".into(), &self.node.raft.hard_state())?;
            self.node.mut_store().wl().append(ready.entries())?;
        }
        let messages = ready.take_persisted_messages();
        if let Some(writer) = &self.writer {
            if ready.must_sync() || !messages.is_empty() {
                let write = Write { number: ready.number(), batch: std::mem::take(&mut self.batch), messages };
                writer.send(write).map_err(|_| "the disk's thread has ended")?;
            }
            self.node.advance_append_async(ready);
        } else {
            if ready.must_sync() {
                self.engine.write(&mut self.batch, true)?;
            }
            self.send(messages)?;
            let mut rest = self.node.advance(ready);
            self.send(rest.take_messages())?;
            self.apply(rest.take_committed_entries())?;
        }
        self.node.advance_apply();
        Ok(())
    }

    fn send(&mut self, messages: Vec<Message>) -> Result<(), Error> {
        for message in messages {
            let link = self.links.get_mut(&message.to).ok_or("a message is for an unknown server")?;
            link.unsent.extend(message.compute_size().to_le_bytes());
            message.write_to_vec(&mut link.unsent)?;
        }
        for link in self.links.values_mut().filter(|link| !link.unsent.is_empty()) {
            // The other server may have been stopped first.
            let _ = link.stream.write_all(&link.unsent);
            link.unsent.clear();
        }
        Ok(())
    }

    fn apply(&mut self, entries: Vec<Entry>) -> Result<(), Error> {
        let mut answered = Vec::new();
        for entry in &entries {
            let mut commands = &entry.data[..];
            while !commands.is_empty() {
                let ((key, value), rest): (Put, _) = postcard::take_from_bytes(commands)?;
                commands = rest;
                self.map.insert(key, value);
                self.since_mark += 1;
                if entry.context == self.context() {
                    answered.extend(self.callers.pop_front());
                }
            }
        }
        // Answers, too, cross between the threads in batches.
        if !answered.is_empty() {
            self.clients.spawn(async move { answered.into_iter().for_each(|caller| _ = caller.send(())) });
        }
        if let Some(last) = entries.last().filter(|_| self.since_mark > RETAINED) {
            self.node.mut_store().wl().compact(self.mark)?;
            self.engine.compact_to(GROUP, self.mark);
            self.engine.purge_expired_files()?;
            self.mark = last.index;
            self.since_mark = 0;
        }
        Ok(())
    }
}
