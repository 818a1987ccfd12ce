//! GFS keeps its files, and MapReduce continues a job on one of them.

use super::fixtures::{Case, Fixture, clock};
use crate::cluster::free_address;
use std::io::{self, Write};
use std::time::Duration;
use synod::replication::gfs::Settings;
use synod::runtime::map_reduce::{self, Emitter, Executor, Job, Program, Record};
use synod::runtime::{Config, gfs};

/// Returns a cluster of these masters, a chunk server and a client, in the order of their IDs.
fn cluster(masters: usize) -> gfs::Cluster {
    let address = |_| gfs::Address::new(free_address(), free_address());
    let mut settings = Settings::default();
    settings.replicas = 1;
    settings.min_replicas = 1;
    settings.heartbeat = Duration::from_millis(100);
    settings.timeout = Duration::from_secs(2);
    settings.lease = Duration::from_secs(2);
    let cluster = gfs::Cluster::new("files", settings).masters((0..masters).map(address));
    cluster.chunk_servers([address(masters)]).clients([address(masters + 1)])
}

async fn start(cluster: &gfs::Cluster, fixture: &Fixture, masters: usize) -> (Vec<gfs::Server>, gfs::Client) {
    let mut servers = Vec::new();
    for id in 0..=masters {
        servers.push(cluster.open_server(id, None, fixture.path(id), clock()).await.unwrap());
    }
    let client = masters + 1;
    (servers, cluster.open_client(client, None, fixture.path(client), 0).await.unwrap())
}

async fn read(files: &gfs::Client, path: &str) -> String {
    let mut bytes = Vec::new();
    files.open(path).await.unwrap().read_at(0, usize::MAX, &mut bytes).await.unwrap();
    String::from_utf8(bytes).unwrap()
}

/// The file `/text` got this text. If there are `records`, they were appended to `/log`.
pub async fn gfs(case: Case, masters: usize, text: &str, records: &[&str]) {
    let fixture = case.copy(0);
    let cluster = cluster(masters);
    let mut records = records.to_vec();
    for next in ["third", "fourth"] {
        let (servers, files) = start(&cluster, &fixture, masters).await;
        assert_eq!(read(&files, "/text").await, text);
        let log = if records.is_empty() { files.create("/log").await } else { files.open("/log").await }.unwrap();
        log.append(next.as_bytes()).await.unwrap();
        records.push(next);
        let mut stored = log.records().await.unwrap();
        for expected in &records {
            assert_eq!(stored.next().await.unwrap().unwrap().bytes, expected.as_bytes());
        }
        files.shutdown().await.unwrap();
        for server in servers {
            server.shutdown().await.unwrap();
        }
    }
}

struct WordCount;

impl Program for WordCount {
    type Value = u64;

    fn map(&self, record: Record, out: &mut Emitter<u64>) {
        record.line.split(|byte| *byte == b' ').for_each(|word| out.emit(word, 1));
    }

    fn reduce(&self, key: &[u8], counts: impl Iterator<Item = u64>, out: &mut impl Write) -> io::Result<()> {
        writeln!(out, "{} {}", key.escape_ascii(), counts.sum::<u64>())
    }
}

/// The coordinator was running `program` on `/text`, which is in the case `input` of the same release's GFS. An
/// `interrupted_job` was its second, and in the map. A `waiting_job` had not found a worker yet.
pub async fn job(case: Case, nodes: usize, program: &str, input: &'static str, masters: usize) {
    let storage = Case { handle: "gfs", name: input, ..case }.copy(0);
    let (_servers, files) = start(&cluster(masters), &storage, masters).await;
    let fixture = case.copy(nodes);
    for output in ["/out", "/after_a_restart", "/on_new_workers"] {
        let mut handles = Vec::new();
        for id in 0..nodes {
            let mut config = fixture.config(id, None);
            if id > 0 && output == "/on_new_workers" {
                std::fs::remove_dir_all(fixture.path(id)).unwrap();
                config = Config::new(id, &fixture.addresses);
            }
            handles.push(map_reduce::Options::default().open(config, fixture.path(id)).await.unwrap());
        }
        for (id, worker) in handles.iter().enumerate().skip(1) {
            let executor = Executor::new(fixture.path(format!("work{output}/{id}"))).program(program, WordCount);
            tokio::spawn(executor.gfs(files.clone()).run(worker.clone()));
        }
        let client = map_reduce::Client::with_gfs(handles[0].clone(), files.clone()).unwrap();
        client.run(Job::new(program, ["/text"], output).in_gfs().partitions(1), drop).await.unwrap();
        assert_eq!(read(&files, &format!("{output}/part-00000")).await, "one 1\ntwo 1\n");
        for handle in handles {
            handle.shutdown().await.unwrap();
        }
    }
}
