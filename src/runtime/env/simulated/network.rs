//! Simulated names, listeners and partitions.

use super::Process;
use super::pipe::{self, Pipe, Reader, Writer};
use crate::runtime::env::lock;
use std::collections::{BTreeMap, BTreeSet};
use std::future::{pending, poll_fn};
use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex, Weak};
use std::task::{Poll, Waker};
use std::time::Duration;
use tokio::io::{Join, join};
use tokio::sync::mpsc;
use tokio::time::sleep;

/// The time after which Linux gives up on a connection that gets no answer.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(127);

type Stream = Join<Reader, Writer>;

#[derive(Default)]
pub struct Network {
    addresses: BTreeMap<String, SocketAddr>,
    /// The number of addresses that were assigned.
    assigned: u32,
    /// The names that still resolve to an earlier address.
    stale: BTreeMap<String, SocketAddr>,
    /// The addresses that no machine has any more. Nothing answers there.
    abandoned: BTreeSet<SocketAddr>,
    /// The names that do not resolve at the moment.
    pub unresolved: BTreeSet<String>,
    listeners: BTreeMap<SocketAddr, (Process, mpsc::UnboundedSender<Stream>)>,
    /// The pairs of machines from the first of which no packet reaches the second.
    cuts: BTreeSet<(usize, usize)>,
    /// The tasks that wait for a cut to end.
    waiting: Vec<Waker>,
    pipes: Vec<((usize, usize), Weak<Mutex<Pipe>>)>,
    /// The number of connections that each machine has made to each other.
    connections: BTreeMap<(usize, usize), usize>,
}

impl Network {
    /// Changes the cuts. Data waits behind a cut, as TCP retransmits it.
    pub fn change_cuts(&mut self, change: impl FnOnce(&mut BTreeSet<(usize, usize)>)) {
        change(&mut self.cuts);
        self.waiting.drain(..).for_each(Waker::wake);
    }

    /// Breaks the connections between the chosen machines, and drops the data in them.
    pub fn reset(&mut self, is_chosen: impl Fn(usize, usize) -> bool) {
        let chosen = self.pipes.iter().filter(|((from, to), _)| is_chosen(*from, *to) || is_chosen(*to, *from));
        chosen.filter_map(|(_, pipe)| pipe.upgrade()).for_each(|pipe| lock(&pipe).reset());
    }

    /// Makes the connections on the chosen routes deliver nothing from now on, without an error at either end. That is
    /// what a firewall does when it forgets them.
    pub fn silence(&mut self, is_chosen: impl Fn(usize, usize) -> bool) {
        let chosen = self.pipes.iter().filter(|((from, to), _)| is_chosen(*from, *to));
        chosen.filter_map(|(_, pipe)| pipe.upgrade()).for_each(|pipe| lock(&pipe).silence());
    }

    /// Gives an unbound name another address, which may be one that another name has abandoned. The name resolves to
    /// its old address until it is [published](Self::publish).
    pub fn readdress(&mut self, name: &str, reuses: bool) {
        if self.is_bound(name) {
            return;
        }
        let Some(old) = self.addresses.remove(name) else { return };
        if let Some(reused) = self.abandoned.first().copied().filter(|_| reuses) {
            self.abandoned.remove(&reused);
            self.addresses.insert(name.into(), reused);
        }
        self.abandoned.insert(old);
        self.stale.entry(name.into()).or_insert(old);
    }

    pub fn publish(&mut self, name: &str) {
        self.stale.remove(name);
    }

    /// Returns the number of connections that were ever made between these machines.
    pub fn connections_among(&self, machines: &[usize]) -> usize {
        let is_among = |(from, to): &(usize, usize)| machines.contains(from) && machines.contains(to);
        self.connections.iter().filter(|(route, _)| is_among(route)).map(|(_, count)| count).sum()
    }

    pub fn is_bound(&self, name: &str) -> bool {
        self.addresses.get(name).is_some_and(|address| self.listeners.contains_key(address))
    }

    pub(super) fn poll_route(&mut self, route: (usize, usize), waker: &Waker) -> Poll<()> {
        if !self.cuts.contains(&route) {
            return Poll::Ready(());
        }
        if !self.waiting.iter().any(|known| known.will_wake(waker)) {
            self.waiting.push(waker.clone());
        }
        Poll::Pending
    }

    fn address(&mut self, name: &str) -> SocketAddr {
        *self.addresses.entry(name.into()).or_insert_with(|| {
            self.assigned += 1;
            SocketAddr::from((Ipv4Addr::from(self.assigned - 1), 1))
        })
    }

    fn pipe(&mut self, from: &Process, to: &Process) -> (Writer, Reader) {
        let pipe = Arc::default();
        self.pipes.retain(|(_, pipe)| pipe.strong_count() > 0);
        self.pipes.push(((from.machine(), to.machine()), Arc::downgrade(&pipe)));
        pipe::ends(pipe, from, to)
    }
}

pub fn resolve(process: &Process, name: &str) -> io::Result<SocketAddr> {
    let name = &name.to_ascii_lowercase();
    let mut network = lock(&process.world().network);
    match network.unresolved.contains(name) {
        true => Err(io::Error::new(ErrorKind::NotFound, "the name does not resolve")),
        false => Ok(network.stale.get(name).copied().unwrap_or_else(|| network.address(name))),
    }
}

pub async fn connect(client: Process, address: SocketAddr) -> io::Result<Stream> {
    let network = &client.world().network;
    if lock(network).abandoned.contains(&address) {
        sleep(CONNECT_TIMEOUT).await;
        return Err(ErrorKind::TimedOut.into());
    }
    let (server, backlog) = lock(network).listeners.get(&address).cloned().ok_or(ErrorKind::ConnectionRefused)?;
    for route in [(client.machine(), server.machine()), (server.machine(), client.machine())] {
        poll_fn(|context| lock(network).poll_route(route, context.waker())).await;
    }
    *lock(network).connections.entry((client.machine(), server.machine())).or_default() += 1;
    let (requests, received) = lock(network).pipe(&client, &server);
    let (responses, answered) = lock(network).pipe(&server, &client);
    backlog.send(join(received, responses)).map_err(|_| ErrorKind::ConnectionRefused)?;
    Ok(join(answered, requests))
}

#[derive(Debug)]
pub struct Listener {
    process: Process,
    address: SocketAddr,
    backlog: mpsc::UnboundedReceiver<Stream>,
}

impl Listener {
    pub fn bind(process: Process, name: &str) -> io::Result<Self> {
        let name = &name.to_ascii_lowercase();
        let mut network = lock(&process.world().network);
        if network.is_bound(name) {
            return Err(ErrorKind::AddrInUse.into());
        }
        let (address, (sender, backlog)) = (network.address(name), mpsc::unbounded_channel());
        network.listeners.insert(address, (process.clone(), sender));
        drop(network);
        Ok(Listener { process, address, backlog })
    }

    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.address)
    }

    pub async fn accept(&mut self) -> Stream {
        match self.backlog.recv().await {
            Some(stream) => stream,
            None => pending().await,
        }
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        lock(&self.process.world().network).listeners.remove(&self.address);
    }
}
