//! A three-node cluster of one side on loopback, with its data in a temporary directory.

use crate::Error;
use crate::arguments::Arguments;
use crate::client::Connection;
use crate::meters::{self, Spent};
use crate::session::Endpoint;
use crate::side::{Program, Side};
use hyper::StatusCode;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use synod_service_bench::process::Process;
use synod_service_bench::{etcd, machine};
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

const NODES: usize = 3;

/// The timeout for all nodes to become healthy after startup.
const TIMEOUT: Duration = Duration::from_secs(30);

pub struct Cluster {
    pub side: Side,
    /// The client address of each node.
    addresses: Vec<SocketAddr>,
    nodes: Vec<Process>,
    /// Deleted on drop. It is declared after `nodes`, so that they are killed first.
    _directory: TempDir,
}

impl Cluster {
    /// Starts a cluster, and waits until every node is healthy.
    pub async fn start(
        Program { side, file, .. }: &Program,
        arguments: &Arguments,
        data: &Path,
    ) -> Result<Self, Error> {
        let engine = arguments.engine.as_str();
        let directory = tempfile::Builder::new().prefix("service-bench-").tempdir_in(data)?;
        let ports = machine::free_ports(2 * NODES)?;
        let (clients, peers) = ports.split_at(NODES);
        let mut nodes = Vec::new();
        for id in 0..NODES {
            let mut command = machine::command(file, arguments.sync_ms)?;
            match side {
                Side::Synod => synod(&mut command, (file, engine), directory.path(), (clients, peers), id)?,
                Side::Etcd => etcd::configure(&mut command, directory.path(), (clients, peers), id),
            }
            nodes.push(Process::start(&mut command, &directory.path().join(format!("log-{id}")))?);
        }
        let mut cluster = Cluster { side: *side, addresses: clients.to_vec(), nodes, _directory: directory };
        cluster.serves().await?;
        Ok(cluster)
    }

    /// Waits until every node passes its health check.
    async fn serves(&mut self) -> Result<(), Error> {
        let deadline = Instant::now() + TIMEOUT;
        for (node, address) in self.nodes.iter_mut().zip(&self.addresses) {
            while !is_healthy(self.side, *address).await {
                node.is_up()?;
                if Instant::now() > deadline {
                    return Err(format!("{} on {address} does not serve within {TIMEOUT:?}", self.side).into());
                }
                sleep(Duration::from_millis(20)).await;
            }
        }
        Ok(())
    }

    /// Returns the client endpoint of each node.
    pub async fn endpoints(&self) -> Result<Vec<Endpoint>, Error> {
        let mut endpoints = Vec::new();
        for address in &self.addresses {
            endpoints.push(Endpoint::new(self.side, *address).await?);
        }
        Ok(endpoints)
    }

    /// Returns the nodes' resource usage since they started.
    pub async fn spent(&self) -> Result<Spent, Error> {
        let mut spent = Spent::default();
        for (node, address) in self.nodes.iter().zip(&self.addresses) {
            spent.syncs += meters::syncs(self.side, *address).await?;
            spent.processor += machine::processor_time(node.id())?;
            spent.memory = spent.memory.max(machine::memory(node.id())?);
        }
        Ok(spent)
    }

    /// Shuts the nodes down gracefully.
    pub fn stop(mut self) -> Result<(), Error> {
        self.nodes.iter_mut().try_for_each(Process::end)?;
        self.nodes.drain(..).try_for_each(Process::ended)
    }
}

async fn is_healthy(side: Side, address: SocketAddr) -> bool {
    let Ok(mut connection) = Connection::open(address).await else { return false };
    connection.ask(side.health()).await.is_ok_and(|(status, _)| status == StatusCode::OK)
}

/// Writes a Synod node's configuration, initializes its storage, and sets up `command` to run it.
fn synod(
    command: &mut Command,
    (program, engine): (&Path, &str),
    directory: &Path,
    (clients, peers): (&[SocketAddr], &[SocketAddr]),
    id: usize,
) -> Result<(), Error> {
    let (config, data) = (directory.join(format!("node-{id}.toml")), directory.join(format!("data-{id}")));
    let addresses: Vec<String> = peers.iter().map(SocketAddr::to_string).collect();
    let (http, data) = (clients[id].to_string(), data.to_str().ok_or("the directory's name is not text")?);
    let text = format!(
        "cluster = \"bench\"\nid = {id}\naddresses = {addresses:?}\ndata = {data:?}\n[application]\nhttp = {http:?}\n\
         engine = {engine:?}\n"
    );
    fs::write(&config, text)?;
    let made = Command::new(program).args(["init", "--config"]).arg(&config).output()?;
    if !made.status.success() {
        return Err(String::from_utf8_lossy(&made.stderr).trim().into());
    }
    command.args(["serve", "--config"]).arg(config);
    Ok(())
}
