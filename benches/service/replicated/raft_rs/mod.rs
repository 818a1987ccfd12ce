//! The peer of `Replicated`: raft-rs on raft-engine, over TCP, with a sync before every acknowledgment.
//!
//! Raft, its sockets, its disk and the map share one thread, and the clients have another. In the pipelined form, the
//! disk has a third, and Raft goes on during a sync. The peer does less than `Replicated`: it has no recovery,
//! snapshots, reconnection, timeouts or backpressure.

mod disk;
mod server;

use crate::Node;
use crate::load::{self, Put, Service};
use protobuf::Message as _;
use raft::prelude::Message;
use server::Server;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use synod_service_bench::Error;
use tokio::io::{AsyncReadExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Handle;
use tokio::sync::{mpsc, oneshot};

/// An encoded command, and its caller.
type Call = (Vec<u8>, oneshot::Sender<()>);

type Events = mpsc::UnboundedSender<Event>;

enum Event {
    Propose(Vec<Call>),
    Message(Box<Message>),
    /// The writes up to this number are durable, and these messages have waited for them.
    Durable(u64, Vec<Message>),
    Tick,
}

#[derive(Clone)]
struct Client {
    calls: mpsc::UnboundedSender<Call>,
    /// The leader's ID in raft-rs, which counts from 1 and has 0 for none.
    leader: Arc<AtomicUsize>,
}

impl Service for Client {
    fn leader(&self) -> Option<usize> {
        self.leader.load(Relaxed).checked_sub(1)
    }

    async fn put(&self, put: Put, _: Option<u128>) -> Result<(), Error> {
        let (reply, answer) = oneshot::channel();
        self.calls.send((postcard::to_vec(&put)?, reply))?;
        Ok(answer.await?)
    }

    async fn read(&self, _: u64) -> Result<(), Error> {
        Err("the peer has no reads".into())
    }
}

pub async fn serve(node: Node) -> Result<(), Error> {
    let (events, inbox) = mpsc::unbounded_channel();
    let (calls, queue) = mpsc::unbounded_channel();
    let client = Client { calls, leader: Arc::default() };
    tokio::spawn(forward_in_batches(queue, events.clone()));
    let clients = Handle::current();
    let leader = client.leader.clone();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    std::thread::spawn(move || {
        if let Err(error) = runtime.block_on(run(node, clients, leader, events, inbox)) {
            eprintln!("error: {error}");
            std::process::exit(1);
        }
    });
    load::serve(client).await
}

/// Calls cross between the threads in batches, because each wakeup is a system call.
async fn forward_in_batches(mut queue: mpsc::UnboundedReceiver<Call>, events: Events) {
    while let Some(first) = queue.recv().await {
        let batch = std::iter::once(first).chain(std::iter::from_fn(|| queue.try_recv().ok()));
        let _ = events.send(Event::Propose(batch.collect()));
    }
}

async fn run(
    node: Node,
    clients: Handle,
    leader: Arc<AtomicUsize>,
    events: Events,
    mut inbox: mpsc::UnboundedReceiver<Event>,
) -> Result<(), Error> {
    let listener = TcpListener::bind(node.addresses[node.id]).await?;
    let mut server = Server::new(&node, clients, events.clone())?;
    for _ in 1..node.addresses.len() {
        tokio::spawn(receive(listener.accept().await?.0, events.clone()));
    }
    tokio::spawn(async move {
        while events.send(Event::Tick).is_ok() {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    });
    let mut batch = Vec::new();
    while inbox.recv_many(&mut batch, 8192).await > 0 {
        server.handle(batch.drain(..))?;
        leader.store(server.leader() as usize, Relaxed);
    }
    Ok(())
}

async fn receive(stream: TcpStream, events: Events) -> std::io::Result<()> {
    let mut stream = BufReader::with_capacity(256 << 10, stream);
    let mut frame = Vec::new();
    loop {
        let length = stream.read_u32_le().await? as usize;
        frame.resize(length, 0);
        stream.read_exact(&mut frame).await?;
        let _ = events.send(Event::Message(Message::parse_from_bytes(&frame)?.into()));
    }
}
