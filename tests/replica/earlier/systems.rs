//! The directories that commit 5302dc45 has written for Dynamo, Zab, Spanner, GFS and MapReduce open whole.
//!
//! Each has three replicas. Only Spanner was shut down. The MapReduce job had not found a worker yet.

use super::clusters::{MIGRATION, config, fixture};
use crate::cluster::free_address;
use std::io::{self, Write};
use std::time::Duration;
use synod::broadcast::zab::Zab;
use synod::replication::dynamo::Dynamo;
use synod::runtime::clock::ClockSource;
use synod::runtime::map_reduce::{self, Emitter, Executor, Job, Program, Record};
use synod::runtime::{Node, dynamo, gfs, spanner};

fn clock() -> ClockSource {
    ClockSource::system(Duration::from_millis(2))
}

#[tokio::test]
async fn dynamo_keeps_its_siblings_through_a_conversion() {
    let (directory, addresses) = fixture();
    for encoding in MIGRATION {
        let open = |id| {
            let (dynamo, path) =
                (Dynamo::new(3, 0..3, (3, 2, 2)).unwrap(), directory.path().join(format!("dynamo/{id}")));
            dynamo::Client::<u64, String>::open(dynamo, config(id, &addresses, encoding), path)
        };
        let nodes = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
        let values = loop {
            match nodes[2].get(1).await {
                Err(dynamo::Error::Failed(_)) => tokio::time::sleep(Duration::from_millis(10)).await,
                read => break read.unwrap().0,
            }
        };
        assert_eq!(values, ["milk", "tea"]);
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

#[tokio::test]
async fn zab_delivers_its_history() {
    let (directory, addresses) = fixture();
    let open = |id| {
        let builder = Node::builder(Zab::<String>::new(3)).config(config(id, &addresses, None));
        builder.open(directory.path().join(format!("zab/{id}")), "zab")
    };
    for node in &<[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap()) {
        for payload in ["milk", "tea"] {
            assert_eq!(node.indications().next().await.unwrap().payload, payload);
        }
    }
}

#[tokio::test]
async fn spanner_keeps_its_value_through_a_conversion() {
    let ((directory, _), addresses) = (fixture(), [(); 4].map(|()| free_address()));
    let layout = synod::transaction::spanner::Config::new(1, 3, |_: &u8| 0).unwrap();
    let options = |id, encoding| spanner::Options::new(config(id, &addresses, encoding), clock());
    let client = spanner::Client::<u8, u32>::start(layout.clone(), options(3, None)).await.unwrap();
    for encoding in MIGRATION {
        let path = |id| directory.path().join(format!("spanner/{id}"));
        let open = |id| spanner::Server::open::<u8, u32>(layout.clone(), options(id, encoding), path(id));
        let servers = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
        assert_eq!(client.run(async |transaction| transaction.read(1).await).await.unwrap().1, Some(300));
        for server in servers {
            server.shutdown().await.unwrap();
        }
    }
}

struct Lines;

impl Program for Lines {
    type Value = u64;

    fn map(&self, record: Record, out: &mut Emitter<u64>) {
        out.emit(record.line, 1);
    }

    fn reduce(&self, key: &[u8], counts: impl Iterator<Item = u64>, out: &mut impl Write) -> io::Result<()> {
        writeln!(out, "{} {}", key.escape_ascii(), counts.sum::<u64>())
    }
}

#[tokio::test]
async fn a_job_continues_on_a_file_of_gfs() {
    let (directory, addresses) = fixture();
    let (path, address) = (
        |name: &str, id| directory.path().join(format!("{name}/{id}")),
        |()| gfs::Address::new(free_address(), free_address()),
    );
    let mut settings = synod::replication::gfs::Settings::default();
    (settings.replicas, settings.min_replicas) = (1, 1);
    let cluster = gfs::Cluster::new("files", settings).masters([(); 3].map(address)).found(false);
    let cluster = cluster.chunk_servers([address(())]).clients([address(())]);
    let open = |id| cluster.open_server(id, None, path("gfs", id), clock());
    let _servers = tokio::try_join!(open(0), open(1), open(2), open(3)).unwrap();
    let files = cluster.open_client(4, None, path("gfs", 4), 0).await.unwrap();

    let open = |id| map_reduce::Options::default().open(config(id, &addresses, None), path("map_reduce", id));
    for id in 1..3 {
        let executor = Executor::new(path("work", id)).program("lines", Lines).gfs(files.clone());
        tokio::spawn(executor.run(open(id).await.unwrap()));
    }
    let client = map_reduce::Client::with_gfs(open(0).await.unwrap(), files.clone()).unwrap();
    client.run(Job::new("lines", ["/text"], "/out").in_gfs().partitions(1), drop).await.unwrap();
    let mut output = Vec::new();
    files.open("/out/part-00000").await.unwrap().read_at(0, 100, &mut output).await.unwrap();
    assert_eq!(output, b"one 1\ntwo 1\n");
}
