//! `synod cluster`: runs several nodes on this machine, in one process.

use super::args::Cluster;
use super::backend::{Backend, Engine, PaxosLog, RaftLog, Registers};
use super::config::Settings;
use super::members::{self, Changes};
use super::node::{Member, Store, unopened};
use super::{block_on, log, refusal, signals};
use crate::exit::{Exit, Refusal};
use crate::output::Output;
use std::fs::{self, DirEntry};
use std::io;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod::quorum::ProcessSet;
use synod::runtime::Config;
use synod::runtime::transport::tcp::Tcp;
use synod_platform::files::{is_system_entry, open_limit};
use tokio::net::TcpListener;

/// How long to wait for the nodes to connect before the example command is printed anyway.
const MEET_MAX: Duration = Duration::from_secs(5);

/// The open files of the process itself: its standard streams, its event loop and its signal handlers.
const SHARED_FILES: usize = 16;

/// One connection, and one overflow connection.
const CLIENT_FILES_MIN: usize = 2;

/// Returns the open files that each node needs for its listeners, its storage and a connection to each peer.
fn own_files(nodes: usize) -> usize {
    8 + nodes
}

/// Runs the nodes until a shutdown signal arrives.
pub fn run(args: &Cluster, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    // Warnings about unreachable peers are expected during startup and shutdown.
    log::tell("error")?;
    let nodes = args.nodes.get();
    if nodes > ProcessSet::LIMIT {
        return Err(Refusal(format!("--nodes {nodes}: a cluster can have at most {} nodes", ProcessSet::LIMIT)));
    }
    let needed = SHARED_FILES + nodes * (own_files(nodes) + CLIENT_FILES_MIN);
    if let Some(limit) = open_limit().filter(|limit| *limit < needed) {
        return Err(Refusal(format!(
            "--nodes {nodes} needs {needed} open files, but the limit is {limit}; raise it with ulimit -n, or run \
             fewer nodes"
        )));
    }
    // Removed on drop, after the nodes have stopped.
    let temporary = if args.data.is_none() { Some(tempfile::tempdir().map_err(refusal)?) } else { None };
    let data = args.data.as_deref().or(temporary.as_ref().map(|directory| directory.path()));
    let data = data.ok_or_else(|| Refusal("no data directory; pass --data DIR".to_string()))?;
    let is_new = is_new(data, nodes)?;
    match args.engine {
        Engine::Raft => block_on(serve::<RaftLog>(args, data, is_new, out)),
        Engine::Paxos => block_on(serve::<PaxosLog>(args, data, is_new, out)),
        Engine::Abd => block_on(serve::<Registers>(args, data, is_new, out)),
    }
}

async fn serve<K: Backend>(args: &Cluster, data: &Path, is_new: bool, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let end = signals::listen()?;
    let metrics = log::record()?;
    let mut ports = Vec::new();
    for id in 0..args.nodes.get() {
        ports.push(open_ports(args, id).await?);
    }
    let addresses: Vec<String> = ports.iter().map(|(peers, _)| peers.address().to_string()).collect();
    let mut members = Vec::new();
    for (id, (peers, web)) in ports.into_iter().enumerate() {
        let node = Config::new(id, addresses.clone());
        let mut settings = Settings::new(node, directory(data, id), String::new(), K::ENGINE)?;
        if let Some(limit) = open_limit() {
            let share = limit.saturating_sub(SHARED_FILES) / addresses.len();
            settings.limits = settings.limits.for_clients(share.saturating_sub(own_files(addresses.len())));
        }
        let (directory, owner) = (&settings.data, settings.owner());
        let store = if is_new { Store::<K>::create(directory, &owner) } else { Store::<K>::open(directory, &owner) };
        let store = store.map_err(unopened::<K>)?;
        let known = match is_new {
            true => members::create(directory, &settings, addresses.len(), Changes::default())?,
            false => members::open(&settings)?,
        };
        members.push(Member::<K>::start(&settings, (store, known), peers, web, metrics.clone()).await?);
    }
    for member in &members {
        member.joins(MEET_MAX).await;
    }
    announce(&members, out);
    end.await;
    let ending: Vec<_> = members.into_iter().map(|member| tokio::spawn(member.end())).collect();
    for ended in ending {
        ended.await.map_err(refusal)??;
    }
    Ok(Exit::Fine)
}

/// Prints the nodes' addresses and an example command.
fn announce<K>(members: &[Member<K>], out: &mut Output<'_>) {
    for member in members {
        out.line(format_args!("http://{}", member.address));
    }
    let (first, last) = (members.first(), members.last());
    if let (Some(first), Some(last)) = (first, last) {
        let (first, last) = (first.address, last.address);
        out.line(format_args!("curl -X PUT -d hello http://{first}/kv/greeting && curl http://{last}/kv/greeting"));
    }
}

/// Binds a node's peer port and HTTP port.
async fn open_ports(args: &Cluster, id: usize) -> Result<(Tcp, TcpListener), Refusal> {
    let port = |place: usize| match args.base_port {
        None => Ok(0),
        Some(base) => u16::try_from(usize::from(base) + place).map_err(|_| {
            Refusal(format!(
                "--base-port {base}: the cluster needs two ports per node, all below 65536; choose a lower port"
            ))
        }),
    };
    let (web, peers) = (port(id)?, port(args.nodes.get() + id)?);
    let peers = Tcp::bind(&format!("{}:{peers}", Ipv4Addr::LOCALHOST)).await.map_err(refusal)?;
    let taken = |error| Refusal(format!("cannot listen on port {web}: {error}; choose other ports with --base-port"));
    let web = TcpListener::bind((Ipv4Addr::LOCALHOST, web)).await.map_err(taken)?;
    Ok((peers, web))
}

/// Returns `true` if `data` contains no node yet. Fails if it contains only some of them, because a node that has lost
/// its state must not rejoin.
fn is_new(data: &Path, nodes: usize) -> Result<bool, Refusal> {
    let wrong = |what: String| Err(Refusal(format!("{}: {what}", data.display())));
    let there = |id: &usize| directory(data, *id).exists();
    let is_ignored = |entry: &io::Result<DirEntry>| entry.as_ref().is_ok_and(|it| is_system_entry(&it.file_name()));
    if there(&nodes) {
        return wrong(format!("contains more than the {nodes} nodes of --nodes; pass the cluster's original size"));
    }
    match (0..nodes).filter(there).count() {
        0 if fs::read_dir(data).is_ok_and(|mut entries| entries.any(|entry| !is_ignored(&entry))) => {
            wrong("the directory is not empty and contains no cluster; choose another --data".to_string())
        }
        0 => Ok(true),
        all if all == nodes => Ok(false),
        some => wrong(format!("contains {some} nodes, but --nodes is {nodes}; the two must match")),
    }
}

fn directory(data: &Path, id: usize) -> PathBuf {
    data.join(format!("node-{id}"))
}
