//! A proxy on the loopback interface for each pair of nodes, which can cut, corrupt and slow their connections.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use synod::random::Random;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::sync::oneshot;

/// The bytes per second of a slow link.
const SLOW: f64 = 4e6;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    Healthy,
    /// This node has no connections.
    Cut(usize),
    /// Any connection may lose what it carries, and break.
    Lossy,
    /// The connections of this node are slow.
    Slow(usize),
}

struct Shared {
    /// The port of each node that is up. The addresses that nodes know are those of the proxies, and never change.
    ports: Vec<Option<SocketAddr>>,
    condition: Condition,
    random: Random,
}

#[derive(Clone)]
pub struct Switch(Arc<Mutex<Shared>>);

impl Switch {
    pub fn route(&self, node: usize, port: Option<SocketAddr>) {
        self.lock().ports[node] = port;
    }

    pub fn set(&self, condition: Condition) {
        self.lock().condition = condition;
    }

    fn lock(&self) -> MutexGuard<'_, Shared> {
        self.0.lock().unwrap()
    }
}

pub struct Network {
    pub switch: Switch,
    /// For each node, the addresses of all nodes.
    pub addresses: Vec<Vec<String>>,
    _running: oneshot::Sender<()>,
}

impl Network {
    pub fn start(n: usize) -> io::Result<Self> {
        let shared = Shared { ports: vec![None; n], condition: Condition::Healthy, random: Random::new(1) };
        let switch = Switch(Arc::new(Mutex::new(shared)));
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let mut addresses = vec![Vec::new(); n];
        for (from, known) in addresses.iter_mut().enumerate() {
            for to in 0..n {
                let listener = TcpListener::bind("127.0.0.1:0")?;
                listener.set_nonblocking(true)?;
                known.push(listener.local_addr()?.to_string());
                runtime.spawn(accept(listener, switch.clone(), [from, to]));
            }
        }
        let (running, ended) = oneshot::channel();
        std::thread::spawn(move || runtime.block_on(ended));
        Ok(Network { switch, addresses, _running: running })
    }
}

async fn accept(listener: TcpListener, switch: Switch, ends: [usize; 2]) -> io::Result<()> {
    let listener = tokio::net::TcpListener::from_std(listener)?;
    loop {
        if let Ok((dialer, _)) = listener.accept().await {
            tokio::spawn(connect(dialer, switch.clone(), ends));
        }
    }
}

async fn connect(mut dialer: TcpStream, switch: Switch, ends: [usize; 2]) -> io::Result<()> {
    let Some(port) = switch.lock().ports[ends[1]] else { return Ok(()) };
    let mut listener = TcpStream::connect(port).await?;
    dialer.set_nodelay(true)?;
    listener.set_nodelay(true)?;
    let ((from_dialer, to_dialer), (from_listener, to_listener)) = (dialer.split(), listener.split());
    tokio::select! {
        ended = forward(from_dialer, to_listener, &switch, ends) => ended,
        ended = forward(from_listener, to_dialer, &switch, ends) => ended,
    }
}

async fn forward(mut from: ReadHalf<'_>, mut to: WriteHalf<'_>, switch: &Switch, ends: [usize; 2]) -> io::Result<()> {
    let mut buffer = vec![0; 1 << 16];
    loop {
        let length = from.read(&mut buffer).await?;
        let condition = switch.lock().condition;
        match condition {
            _ if length == 0 => return Ok(()),
            Condition::Cut(node) if ends.contains(&node) => return Ok(()),
            Condition::Lossy if switch.lock().random.below(8) == 0 => return Ok(()),
            Condition::Slow(node) if ends.contains(&node) => {
                tokio::time::sleep(Duration::from_secs_f64(length as f64 / SLOW)).await;
            }
            _ => {}
        }
        to.write_all(&buffer[..length]).await?;
    }
}
