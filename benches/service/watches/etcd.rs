//! Watches on three etcd processes.

use crate::{NODES, PAUSE, Place};
use etcd_client::Client;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use synod_service_bench::process::Process;
use synod_service_bench::{Error, etcd, machine};
use tempfile::TempDir;
use tokio::time::{Instant, sleep, timeout};

const KEY: &str = "instance";

/// The time that the nodes have for their first election.
const START: Duration = Duration::from_secs(30);

pub struct Cluster {
    leader: Client,
    follower: Client,
    /// They are killed before the directory is deleted.
    _nodes: Vec<Process>,
    _directory: TempDir,
}

impl Cluster {
    pub async fn start(data: &Path) -> Result<Self, Error> {
        let directory = tempfile::Builder::new().prefix("watch-bench-").tempdir_in(data)?;
        let ports = machine::free_ports(2 * NODES)?;
        let (clients, peers) = ports.split_at(NODES);
        let mut nodes = Vec::new();
        for id in 0..NODES {
            let mut command = Command::new("etcd");
            etcd::configure(&mut command, directory.path(), (clients, peers), id);
            nodes.push(Process::start(&mut command, &directory.path().join(format!("log-{id}")))?);
        }
        let mut leader = None;
        let mut follower = None;
        for address in clients {
            let mut client = timeout(START, connect(*address)).await?;
            let status = client.status().await?;
            let is_leader = status.header().is_some_and(|header| header.member_id() == status.leader());
            *(if is_leader { &mut leader } else { &mut follower }) = Some(client);
        }
        let (leader, follower) = leader.zip(follower).ok_or("etcd has no leader")?;
        Ok(Cluster { leader, follower, _nodes: nodes, _directory: directory })
    }

    /// Returns the time from each write until all watchers have its event.
    pub async fn delays(mut self, place: Place, watchers: usize, writes: usize) -> Result<Vec<Duration>, Error> {
        let mut client = match place {
            Place::Leader => self.leader.clone(),
            Place::Follower => self.follower.clone(),
        };
        let mut stream = client.watch(KEY, None).await?;
        for created in 1..=watchers {
            stream.message().await?.filter(|response| response.created()).ok_or("a watch was not created")?;
            if created < watchers {
                stream.watch(KEY, None).await?;
            }
        }
        let mut delays = Vec::new();
        for _ in 0..writes {
            sleep(PAUSE).await;
            let start = Instant::now();
            let receive = async {
                let mut events = 0;
                while events < watchers {
                    events += stream.message().await?.ok_or("the stream has ended")?.events().len();
                }
                Ok::<_, Error>(start.elapsed())
            };
            let (written, delay) = tokio::join!(self.leader.put(KEY, "up", None), receive);
            written?;
            delays.push(delay?);
        }
        Ok(delays)
    }
}

/// Waits until the node serves a linearizable read.
async fn connect(address: SocketAddr) -> Client {
    loop {
        if let Ok(mut client) = Client::connect([address.to_string()], None).await
            && client.get(KEY, None).await.is_ok()
        {
            return client;
        }
        sleep(Duration::from_millis(50)).await;
    }
}
