//! The directories that commits 5302dc45 and d3515266 have written for Dynamo, Zab, Spanner, GFS and MapReduce open
//! whole, in each release's default encoding.
//!
//! Each has three replicas. Dynamo got two concurrent puts of key 1, Zab two broadcasts, and Spanner writes of key 1 up
//! to the value 300. GFS got the file `/text`. The MapReduce job on it had not found a worker yet. Only the Spanner of
//! 5302dc45 was shut down. The clocks of d3515266 were ten years behind, so that no test has to wait for their time.

use super::fixtures::{Fixture, MIGRATION};
use crate::cluster::free_address;
use std::io::{self, Write};
use std::time::Duration;
use synod::broadcast::Broadcast;
use synod::broadcast::zab::Zab;
use synod::replication::dynamo::{Context, Dynamo};
use synod::runtime::clock::ClockSource;
use synod::runtime::map_reduce::{self, Emitter, Executor, Job, Program, Record};
use synod::runtime::{Encoding, Node, dynamo, gfs, spanner};

on_each_release!(
    dynamo_keeps_its_siblings_through_a_conversion,
    zab_delivers_its_history,
    spanner_keeps_its_value_through_a_conversion,
    a_job_continues_on_a_file_of_gfs,
);

type DynamoClient = dynamo::Client<u64, String>;

fn clock() -> ClockSource {
    ClockSource::system(Duration::from_millis(2))
}

pub async fn open_dynamo(fixture: &Fixture, id: usize, encoding: Option<Encoding>) -> DynamoClient {
    let dynamo = Dynamo::new(3, 0..3, (3, 2, 2)).unwrap();
    DynamoClient::open(dynamo, fixture.config(id, encoding), fixture.path(id)).await.unwrap()
}

async fn open_all_of_dynamo(fixture: &Fixture, encoding: Option<Encoding>) -> [DynamoClient; 3] {
    let open = |id| open_dynamo(fixture, id, encoding);
    tokio::join!(open(0), open(1), open(2)).into()
}

/// Repeats a request to Dynamo until enough replicas respond.
async fn with_quorum<T>(request: impl AsyncFn() -> Result<T, dynamo::Error>) -> T {
    loop {
        match request().await {
            Err(dynamo::Error::Failed(_)) => tokio::time::sleep(Duration::from_millis(10)).await,
            response => return response.unwrap(),
        }
    }
}

async fn get(node: &DynamoClient, key: u64) -> (Vec<String>, Context) {
    with_quorum(async || node.get(key).await).await
}

async fn dynamo_keeps_its_siblings_through_a_conversion(release: &str) {
    let fixture = Fixture::new(release, "dynamo", 3);
    for encoding in MIGRATION {
        let nodes = open_all_of_dynamo(&fixture, encoding).await;
        assert_eq!(get(&nodes[2], 1).await.0, ["milk", "tea"]);
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
    let nodes = open_all_of_dynamo(&fixture, None).await;
    let replace = async || {
        let (_, context) = nodes[0].get(1).await?;
        nodes[0].put(1, "coffee".into(), context).await?;
        nodes[1].get(1).await
    };
    let (mut values, _) = with_quorum(replace).await;
    // A retry may store the value twice.
    values.dedup();
    assert_eq!(values, ["coffee"]);
}

/// Key 2 got three concurrent values of 3,000 bytes, so the last was saved without its siblings. Key 3 was deleted.
#[tokio::test]
async fn dynamo_of_d3515266_keeps_large_siblings_and_a_deletion() {
    let fixture = Fixture::new("d3515266", "dynamo", 3);
    let nodes = open_all_of_dynamo(&fixture, None).await;
    assert!(get(&nodes[2], 2).await.0 == ["a", "b", "c"].map(|letter| letter.repeat(3000)));
    let (values, context) = get(&nodes[2], 3).await;
    assert!(values.is_empty());
    assert!(!context.clock().runs().is_empty(), "the tombstone is gone");
}

async fn zab_delivers_its_history(release: &str) {
    let fixture = Fixture::new(release, "zab", 3);
    let open = |id| Node::builder(Zab::<String>::new(3)).config(fixture.config(id, None)).open(fixture.path(id), "zab");
    let nodes = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
    nodes[1].request(Broadcast("coffee".into())).await.unwrap();
    for node in &nodes {
        for payload in ["milk", "tea", "coffee"] {
            assert_eq!(node.indications().next().await.unwrap().payload, payload);
        }
    }
}

async fn spanner_keeps_its_value_through_a_conversion(release: &str) {
    let fixture = Fixture::new(release, "spanner", 4);
    let layout = synod::transaction::spanner::Config::new(1, 3, |_: &u8| 0).unwrap();
    let options = |id, encoding| spanner::Options::new(fixture.config(id, encoding), clock());
    let client = spanner::Client::<u8, u32>::start(layout.clone(), options(3, None)).await.unwrap();
    for (expected, encoding) in (300..).zip(MIGRATION) {
        let open = |id| spanner::Server::open::<u8, u32>(layout.clone(), options(id, encoding), fixture.path(id));
        let servers = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
        assert_eq!(client.run(async |transaction| transaction.read(1).await).await.unwrap().1, Some(expected));
        client.run(async |transaction| transaction.write(1, expected + 1).await).await.unwrap();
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

async fn a_job_continues_on_a_file_of_gfs(release: &str) {
    let storage = Fixture::new(release, "gfs", 0);
    let address = |()| gfs::Address::new(free_address(), free_address());
    let mut settings = synod::replication::gfs::Settings::default();
    (settings.replicas, settings.min_replicas) = (1, 1);
    let cluster = gfs::Cluster::new("files", settings).masters([(); 3].map(address)).found(false);
    let cluster = cluster.chunk_servers([address(())]).clients([address(())]);
    let open = |id| cluster.open_server(id, None, storage.path(id), clock());
    let _servers = tokio::try_join!(open(0), open(1), open(2), open(3)).unwrap();
    let files = cluster.open_client(4, None, storage.path(4), 0).await.unwrap();

    let job = Fixture::new(release, "map_reduce", 3);
    let open = |id| map_reduce::Options::default().open(job.config(id, None), job.path(id));
    for id in 1..3 {
        let executor = Executor::new(job.path(format!("work/{id}"))).program("lines", Lines).gfs(files.clone());
        tokio::spawn(executor.run(open(id).await.unwrap()));
    }
    let client = map_reduce::Client::with_gfs(open(0).await.unwrap(), files.clone()).unwrap();
    client.run(Job::new("lines", ["/text"], "/out").in_gfs().partitions(1), drop).await.unwrap();
    let mut output = Vec::new();
    files.open("/out/part-00000").await.unwrap().read_at(0, 100, &mut output).await.unwrap();
    assert_eq!(output, b"one 1\ntwo 1\n");
}
