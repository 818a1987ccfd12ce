//! Clusters on TCP and real files, in one program. No result depends on timing.

use super::*;
use crate::link::fair_loss::FairLossLinks;
use crate::replication::gfs::{Access, Error as Reason, PathError, Settings};
use crate::runtime::Node;
use crate::runtime::clock::ClockSource;
use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;
use synod_test_support::ports::free_address;
use synod_test_support::wait::until_async;

const CHUNK: usize = 100_000;

pub(in crate::runtime) struct Fixture {
    servers: Vec<Option<Server>>,
    clients: Vec<Client>,
    cluster: Cluster,
    addresses: Vec<Address>,
    directory: tempfile::TempDir,
}

fn clock() -> ClockSource {
    ClockSource::system(Duration::from_millis(1))
}

fn pattern(bytes: usize) -> Vec<u8> {
    (0..bytes).map(|index| (index % 251) as u8).collect()
}

async fn content(file: &File) -> Vec<u8> {
    let mut bytes = Vec::new();
    file.read_at(0, usize::MAX, &mut bytes).await.unwrap();
    bytes
}

impl Fixture {
    pub async fn start(masters: usize, shadows: usize, chunk_servers: usize) -> Self {
        Self::start_with(masters, shadows, chunk_servers, |cluster| cluster).await
    }

    /// Starts a cluster with two replicas of each chunk, and clients for the users 0 and 1.
    async fn start_with(masters: usize, shadows: usize, chunk_servers: usize, change: fn(Cluster) -> Cluster) -> Self {
        let [heartbeat, timeout, lease] = [100, 2_000, 2_000].map(Duration::from_millis);
        let settings = Settings { chunk_bytes: CHUNK as u32, record_bytes: 30_000, replicas: 2, ..Settings::default() };
        let (servers, mut endpoints) = (masters + shadows + chunk_servers, Vec::new());
        for _ in 0..servers + 2 {
            endpoints.push(Endpoint::bind(&Address::new("127.0.0.1:0", "127.0.0.1:0")).await.unwrap());
        }
        let addresses = Vec::from_iter(endpoints.iter().map(|endpoint| endpoint.address().clone()));
        let mut rest = addresses.iter().cloned();
        let cluster = Cluster::new("test", Settings { heartbeat, timeout, lease, ..settings })
            .masters(rest.by_ref().take(masters))
            .shadows(rest.by_ref().take(shadows))
            .chunk_servers(rest.by_ref().take(chunk_servers));
        let (cluster, directory) = (change(cluster.clients(rest)), tempfile::tempdir().unwrap());
        let mut fixture = Fixture { servers: Vec::new(), clients: Vec::new(), cluster, addresses, directory };
        for (node, endpoint) in endpoints.into_iter().enumerate() {
            fixture.cluster.format(node, fixture.path(node)).unwrap();
            if node < servers {
                fixture.servers.push(Some(fixture.serve(node, endpoint).await.unwrap()));
            } else {
                let client = fixture.cluster.connect(node, endpoint, fixture.path(node), (node - servers) as u32);
                fixture.clients.push(client.await.unwrap());
            }
        }
        fixture
    }

    async fn open(&self, node: usize, clock: ClockSource) -> Result<Server, Error> {
        self.cluster.open_server(node, None, self.path(node), clock).await
    }

    pub fn client(&self) -> &Client {
        &self.clients[0]
    }

    fn path(&self, node: usize) -> PathBuf {
        self.directory.path().join(node.to_string())
    }

    async fn serve(&self, node: usize, endpoint: Endpoint) -> Result<Server, Error> {
        self.cluster.serve(node, endpoint, self.path(node), clock()).await
    }

    async fn stop(&mut self, node: usize) {
        self.servers[node].take().unwrap().shutdown().await.unwrap();
    }

    /// Another test may have the port for a while.
    async fn restart(&mut self, node: usize) {
        let mut endpoint = None;
        until_async(async || {
            endpoint = Endpoint::bind(&self.addresses[node]).await.ok();
            endpoint.is_some()
        })
        .await;
        self.servers[node] = Some(self.serve(node, endpoint.unwrap()).await.unwrap());
    }

    /// Returns the files of a chunk at the servers that are up.
    fn replicas(&self, handle: u64) -> Vec<PathBuf> {
        let up = (0..self.servers.len()).filter(|node| self.servers[*node].is_some());
        up.map(|node| self.path(node).join(format!("chunks/{handle}.chunk"))).filter(|path| path.exists()).collect()
    }
}

#[tokio::test]
async fn writes_cross_chunks_leave_holes_and_survive_a_restart_of_all_servers() {
    let mut fixture = Fixture::start(1, 0, 2).await;
    let (file, mut expected) = (fixture.client().create("/a/b").await.unwrap(), pattern(2 * CHUNK + 10));
    assert_eq!((file.length().await.unwrap(), content(&file).await), (0, Vec::new()));
    file.write_at(0, &expected).await.unwrap();
    file.write_at(CHUNK as u64 - 2, b"over").await.unwrap();
    file.write_at(4 * CHUNK as u64 + 5, b"end").await.unwrap();
    expected[CHUNK - 2..CHUNK + 2].copy_from_slice(b"over");
    expected.resize(4 * CHUNK + 5, 0);
    expected.extend(b"end");
    for node in 0..3 {
        fixture.stop(node).await;
    }
    for node in 0..3 {
        fixture.restart(node).await;
    }
    let other = fixture.clients[1].open("/a/b").await.unwrap();
    assert_eq!(other.length().await.unwrap(), expected.len() as u64);
    assert!(content(&other).await == expected);
    assert_eq!(other.read_at(u64::MAX, 10, &mut Vec::new()).await.unwrap(), 0);

    fixture.client().delete("/a/b").await.unwrap();
    until_async(async || (1..=4).all(|handle| fixture.replicas(handle).is_empty())).await;
    assert_eq!(file.write_at(0, b"late").await.unwrap_err().reason(), Some(Reason::NotFound));
}

#[tokio::test]
#[ignore = "slow; .ci/long runs it"]
async fn records_survive_the_loss_of_a_server_and_of_the_leader_and_damage_is_repaired() {
    let mut fixture = Fixture::start(3, 0, 3).await;
    let (file, mut appended) = (fixture.client().create("/log").await.unwrap(), BTreeSet::new());
    let other = fixture.clients[1].open("/log").await.unwrap();
    for number in 0..8_u8 {
        if number == 3 {
            let leader = |fixture: &Fixture| fixture.servers.iter().flatten().position(Server::is_leader);
            until_async(async || leader(&fixture).is_some()).await;
            fixture.stop(leader(&fixture).unwrap()).await;
            fixture.stop(3).await;
        }
        let records = [vec![number; 20_000], Vec::new()];
        let (first, second) = tokio::join!(file.append(&records[0]), other.append(&records[1]));
        appended.extend([first.unwrap(), second.unwrap()].into_iter().zip(records));
    }
    until_async(async || (1..=2).all(|handle| fixture.replicas(handle).len() == 2)).await;

    // The first byte of the data. Only the background verification reads it.
    let path = fixture.replicas(1).remove(0);
    let first_byte = || fs::read(&path).ok().map(|bytes| bytes[8192]);
    let (intact, mut damaged) = (first_byte(), fs::File::options().write(true).open(&path).unwrap());
    std::io::Seek::seek(&mut damaged, std::io::SeekFrom::Start(8192)).unwrap();
    std::io::Write::write_all(&mut damaged, b"?").unwrap();
    until_async(async || first_byte() == intact).await;

    let mut records = file.records().await.unwrap();
    while let Some(record) = records.next().await.unwrap() {
        appended.remove(&(record.offset, record.bytes));
    }
    assert!(appended.is_empty());
}

#[tokio::test]
async fn bad_input_gets_typed_errors_and_changes_nothing() {
    let fixture = Fixture::start(1, 0, 2).await;
    let (owner, guest) = (fixture.client(), &fixture.clients[1]);
    let long = format!("/{}", "a".repeat(1024));
    for (path, reason) in
        [("/a/../b", PathError::Dots), ("/a//b", PathError::EmptyComponent), (&long, PathError::TooLong(1025))]
    {
        assert!(matches!(owner.create(path).await, Err(Error::Path(found)) if found == reason));
    }
    let file = owner.create_with("/d/file", Access::Read).await.unwrap();
    file.append(&[1; 29_968]).await.unwrap();
    let error = file.append(&[2; 29_969]).await.unwrap_err();
    assert_eq!(error.to_string(), "\"/d/file\": the data (29969 bytes) must have at most 29968 bytes");
    assert_eq!(file.write_at(u64::MAX, b"x").await.unwrap_err().reason(), Some(Reason::FileTooLarge));
    assert_eq!(owner.create("/d/file").await.unwrap_err().reason(), Some(Reason::Exists));
    assert_eq!(owner.open("/d").await.unwrap_err().reason(), Some(Reason::NotFound));
    let shared = guest.open("/d/file").await.unwrap();
    assert_eq!(shared.append(b"x").await.unwrap_err().reason(), Some(Reason::Denied));
    assert_eq!(guest.delete("/d/file").await.unwrap_err().reason(), Some(Reason::Denied));
    assert_eq!((owner.list("/").await.unwrap(), content(&shared).await.len()), (vec!["/d/file".to_string()], 30_000));

    assert!(matches!(fixture.cluster.format(0, fixture.path(0)), Err(Error::Store(_))));
    assert!(matches!(fixture.cluster.format(5, fixture.path(5)), Err(Error::Layout(_))));
    let endpoint = Endpoint::bind(&Address::new("127.0.0.1:0", "127.0.0.1:0")).await.unwrap();
    assert!(matches!(fixture.serve(3, endpoint).await, Err(Error::Layout(_))));
}

#[tokio::test]
async fn a_full_disk_loses_nothing_and_a_deletion_makes_room() {
    let fixture = Fixture::start_with(1, 0, 2, |cluster| cluster.capacity(2 * CHUNK as u64)).await;
    let (client, data) = (fixture.client(), pattern(CHUNK));
    let (kept, filler) = (client.create("/kept").await.unwrap(), client.create("/filler").await.unwrap());
    kept.write_at(0, &data[..10]).await.unwrap();
    filler.write_at(0, &data).await.unwrap();
    assert_eq!(filler.write_at(CHUNK as u64, &data).await.unwrap_err().reason(), Some(Reason::Full));
    assert_eq!(content(&kept).await, data[..10]);
    assert!(content(&filler).await == data);
    client.delete("/filler").await.unwrap();
    until_async(async || kept.write_at(CHUNK as u64, &data).await.is_ok()).await;
}

#[tokio::test]
async fn a_shadow_serves_reads_while_the_master_is_down() {
    let mut fixture = Fixture::start(1, 1, 2).await;
    fixture.client().create("/file").await.unwrap().write_at(0, b"text").await.unwrap();
    let shadow = fixture.cluster.shadow_peers(fixture.cluster.protection(4).unwrap());
    let call = flow::Call::Shadow { user: 0, query: gfs::Query::Locate(1, 0) };
    until_async(async || {
        let answer = shadow.response(0.into(), shadow.call(0.into(), &call).await.unwrap()).await;
        matches!(answer, Ok(flow::Shadowed::Ok(gfs::Answer::Chunk(_))))
    })
    .await;
    fixture.stop(0).await;
    assert_eq!(content(&fixture.clients[1].open("/file").await.unwrap()).await, b"text");
    assert_eq!(fixture.clients[1].list("/").await.unwrap(), ["/file"]);
}

#[tokio::test]
async fn a_chunk_server_with_a_new_disk_is_refilled() {
    let mut fixture = Fixture::start(1, 0, 2).await;
    let file = fixture.client().create("/file").await.unwrap();
    file.write_at(0, b"text").await.unwrap();
    fixture.stop(1).await;
    fixture.restart(1).await;
    file.write_at(0, b"text").await.unwrap();
    fixture.stop(1).await;
    fs::remove_dir_all(fixture.path(1)).unwrap();
    fixture.cluster.format(1, fixture.path(1)).unwrap();
    fixture.restart(1).await;
    until_async(async || fixture.replicas(1).len() == 2).await;
    fixture.stop(2).await;
    assert_eq!(content(&file).await, b"text");
}

#[tokio::test]
async fn a_master_accepts_the_handshake_of_28eb5bf0_and_rejects_another_cluster() {
    let (directory, addresses) =
        (tempfile::tempdir().unwrap(), [(); 3].map(|()| Address::new(free_address(), free_address())));
    let cluster = Cluster::new("files", Settings::default()).masters([addresses[0].clone()]);
    let cluster = cluster.chunk_servers(addresses[1..].to_vec());
    let _master = cluster.open_server(0, None, directory.path().join("0"), clock()).await.unwrap();
    let peer = |id| Node::builder(FairLossLinks::<u8>::new()).id(id).addresses(addresses.iter().map(Address::control));

    // Like the nodes of that release, it has the default cluster name and no host.
    let earlier = peer(1).start().await.unwrap();
    until_async(async || earlier.status().traffic.peers.get(&0).is_some_and(|master| master.connected)).await;

    let foreign = peer(2).cluster_label("other".into()).open(directory.path().join("2"), "gfs").await.unwrap();
    until_async(async || foreign.host().unwrap().rejection().is_some()).await;
    assert!(foreign.host().unwrap().rejection().unwrap().contains("it belongs to the cluster \"files"));
}

#[tokio::test]
async fn a_master_that_has_lost_its_disk_is_refused_and_replaced_although_clocks_are_sick() {
    let addresses = Vec::from_iter((0..5).map(|_| Address::new(free_address(), free_address())));
    let [heartbeat, timeout, lease] = [100, 2_000, 2_000].map(Duration::from_millis);
    let settings = Settings { replicas: 1, min_replicas: 1, heartbeat, timeout, lease, ..Settings::default() };
    let cluster = Cluster::new("test", settings).masters(addresses[..3].to_vec());
    let cluster = cluster.chunk_servers([addresses[3].clone()]).clients([addresses[4].clone()]);
    let directory = tempfile::tempdir().unwrap();
    let mut fixture = Fixture { servers: Vec::new(), clients: Vec::new(), cluster, addresses, directory };
    let (ahead, unusable) = (clock().ahead(Duration::from_secs(3_600)), clock().max_error(Duration::ZERO));
    for (node, clock) in [clock(), clock(), ahead, unusable].into_iter().enumerate() {
        fixture.servers.push(Some(fixture.open(node, clock).await.unwrap()));
    }
    let client = fixture.cluster.open_client(4, None, fixture.path(4), 0).await.unwrap();
    let file = client.create("/file").await.unwrap();
    file.write_at(0, b"text").await.unwrap();

    fixture.stop(2).await;
    fs::remove_dir_all(fixture.path(2)).unwrap();
    let refusal = match fixture.open(2, clock()).await {
        Ok(mut server) => server.stopped().await,
        Err(error) => error,
    };
    assert!(matches!(refusal, Error::Node(node::Error::LostState(_))), "{refusal}");
    _ = fs::remove_dir_all(fixture.path(2));
    until_async(async || {
        let Some(leader) = fixture.servers.iter().flatten().find(|server| server.is_leader()) else { return false };
        leader.export_replica(2, fixture.path(2)).await.is_ok()
    })
    .await;
    fixture.servers[2] = Some(fixture.open(2, clock()).await.unwrap());
    fixture.stop(0).await;
    client.rename("/file", "/kept").await.unwrap();
    assert_eq!(content(&file).await, b"text");
}

#[tokio::test]
async fn an_unreadable_replica_is_replaced() {
    let fixture = Fixture::start(1, 0, 2).await;
    fixture.client().create("/file").await.unwrap().write_at(0, b"text").await.unwrap();
    let path = fixture.replicas(1).remove(0);
    fs::remove_file(&path).and_then(|()| fs::create_dir(&path)).unwrap();
    until_async(async || path.is_file()).await;
}

#[cfg(unix)]
#[tokio::test]
async fn all_files_are_private_and_so_become_the_chunks_of_an_earlier_release() {
    use crate::runtime::env::private::exposed;
    use std::os::unix::fs::PermissionsExt;

    let mut fixture = Fixture::start(1, 1, 2).await;
    let file = fixture.client().create("/wages").await.unwrap();
    file.write_at(0, b"Ann: 100").await.unwrap();
    assert_eq!(fixture.replicas(1).len(), 2);
    for node in 0..6 {
        assert_eq!(exposed(&fixture.path(node)), [] as [PathBuf; 0]);
    }
    fixture.stop(2).await;
    fs::set_permissions(fixture.path(2).join("chunks"), fs::Permissions::from_mode(0o755)).unwrap();
    fixture.restart(2).await;
    assert_eq!(exposed(&fixture.path(2)), [] as [PathBuf; 0]);
}

#[cfg(unix)]
#[tokio::test]
async fn no_node_starts_without_a_secret_if_any_port_is_beyond_loopback() {
    use synod_test_support::secrets::as_remote;

    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("data");
    // The last port is the client's data port, which no other node dials.
    for remote in 0..5 {
        let mut ports = [(); 6].map(|()| free_address());
        ports[remote] = as_remote(&ports[remote]);
        let [master, server, client] = [0, 2, 4].map(|first| Address::new(&ports[first], &ports[first + 1]));
        let cluster = Cluster::new("test", Settings { replicas: 1, min_replicas: 1, ..Settings::default() });
        let cluster = cluster.masters([master]).chunk_servers([server]).clients([client]);
        for node in 0..3 {
            let error = match node {
                2 => cluster.open_client(node, None, &path, 0).await.err(),
                _ => cluster.open_server(node, None, &path, clock()).await.err(),
            };
            let line = error.expect("it must be refused").to_string();
            assert!(line.starts_with(&format!("{} is not a loopback address", ports[remote])), "{line}");
            assert!(!path.exists());
        }
    }
}

#[cfg(feature = "hosting-tls")]
#[tokio::test]
async fn a_secret_protects_the_data_ports_and_a_running_cluster_can_adopt_one() {
    let mut fixture = Fixture::start(1, 1, 2).await;
    let plain = fixture.cluster.clone();
    let secured = plain.clone().secret_file(synod_test_support::secrets::secret_file(fixture.directory.path()));
    for (name, cluster) in [("/mixed", secured.clone().insecure()), ("/secured", secured)] {
        fixture.cluster = cluster;
        // The first chunk server forwards pushes to the second, which has not restarted yet.
        fixture.stop(2).await;
        fixture.restart(2).await;
        let file = fixture.client().create(name).await.unwrap();
        file.write_at(0, &pattern(3 * CHUNK)).await.unwrap();
        for node in [0, 1, 3] {
            fixture.stop(node).await;
            fixture.restart(node).await;
        }
        fixture.client().shutdown().await.unwrap();
        let mut endpoint = None;
        until_async(async || {
            endpoint = Endpoint::bind(&fixture.addresses[4]).await.ok();
            endpoint.is_some()
        })
        .await;
        fixture.clients[0] = fixture.cluster.open_client(4, endpoint, fixture.path(4), 0).await.unwrap();
        assert_eq!(content(&fixture.client().open(name).await.unwrap()).await, pattern(3 * CHUNK));
    }
    for (cluster, is_served) in [(&fixture.cluster, true), (&plain, false)] {
        let protection = cluster.protection(5).unwrap();
        let servers = cluster.peers(protection.clone());
        let read = servers.read(1.into(), (1, 0), (0, 10), &mut Vec::new(), &Default::default()).await;
        assert_eq!(read.is_ok(), is_served, "{read:?}");
        let masters = cluster.master_peers(5, protection);
        let stream = masters.call(0.into(), &flow::Call::Time).await.unwrap();
        let time = masters.response::<Option<crate::time::clock::Reading>>(0.into(), stream).await;
        assert_eq!(time.is_ok(), is_served, "{time:?}");
    }
}
