//! Stores a large file in GFS while eight clients append records to another. Meanwhile a chunk server and the master's
//! leader are killed, and a replica is damaged on disk. No acknowledged record is lost, and the damage is repaired.
//!
//! Usage: `gfs [MEGABYTES]`, the size of the large file (16 MB by default). Every node is a process of its own: three
//! masters, four chunk servers and the clients. Their directories are temporary, and take three times that size.

mod process;

use process::{Process, free_addresses, next_line, peak_megabytes};
use std::collections::BTreeSet;
use std::error::Error;
use std::fs;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod::replication::gfs::Settings;
use synod::runtime::clock::ClockSource;
use synod::runtime::gfs::{Address, Client, Cluster};
use tokio::time::sleep;

type Fallible<T = ()> = Result<T, Box<dyn Error>>;

const MASTERS: Range<usize> = 0..3;
const SERVERS: Range<usize> = 3..7;
const APPENDERS: Range<usize> = 7..15;
const WRITER: usize = 15;

/// Describes the cluster, given two addresses for each node. A small file gets small chunks.
fn cluster(addresses: &str, megabytes: u64) -> Cluster {
    let mut settings = Settings::default();
    settings.heartbeat = Duration::from_millis(250);
    settings.timeout = Duration::from_secs(4);
    settings.lease = Duration::from_secs(4);
    if megabytes < 500 {
        settings.chunk_bytes = 2 << 20;
        settings.record_bytes = 1 << 19;
    }
    let words = Vec::from_iter(addresses.split_whitespace());
    let mut nodes = words.chunks(2).map(|pair| Address::new(pair[0], pair[1]));
    let cluster = Cluster::new("example", settings).masters(nodes.by_ref().take(MASTERS.len()));
    cluster.chunk_servers(nodes.by_ref().take(SERVERS.len())).clients(nodes).scrub_rate(32 << 20)
}

fn record(client: usize, number: u64) -> Vec<u8> {
    format!("record {number} of client {client}\n").repeat(50).into_bytes()
}

/// Runs a node. It answers each input line, and ends with its input.
async fn node(id: usize, cluster: Cluster, directory: &Path) -> Fallible {
    if !APPENDERS.contains(&id) {
        let server = cluster.open_server(id, None, directory, ClockSource::system(Duration::from_millis(10))).await?;
        println!("ready");
        while next_line().await.is_some() {
            println!("{}", server.is_leader());
        }
        return Ok(());
    }
    let client = cluster.open_client(id, None, directory, 0).await?;
    println!("ready");
    next_line().await;
    let (log, mut acknowledged) = (client.open("/log").await?, 0);
    let stop = tokio::spawn(next_line());
    while !stop.is_finished() || acknowledged == 0 {
        log.append(&record(id, acknowledged)).await?;
        if acknowledged == 0 {
            println!("appending");
        }
        acknowledged += 1;
        sleep(Duration::from_millis(100)).await;
    }
    println!("{acknowledged}");
    next_line().await;
    Ok(())
}

/// Returns one of the 16 MB parts of the large file, or one of 16 parts of a smaller one. Each kilobyte is numbered.
fn part(index: u64, bytes: usize) -> Vec<u8> {
    let mut part = vec![index as u8; bytes];
    for (number, kilobyte) in (index << 32..).zip(part.as_chunks_mut::<1_000>().0) {
        kilobyte[..8].copy_from_slice(&number.to_le_bytes());
    }
    part
}

/// Returns the files of the replicas at one chunk server.
fn replicas(directory: &Path, server: usize) -> io::Result<BTreeSet<PathBuf>> {
    let names = fs::read_dir(directory.join(format!("{server}/chunks")))?.flatten().map(|file| file.file_name().into());
    Ok(names.filter(|name: &PathBuf| name.extension().is_some_and(|extension| extension == "chunk")).collect())
}

/// Returns a byte of the data of a replica, and then inverts it if `damage` is set.
fn probe(path: &Path, damage: bool) -> io::Result<u8> {
    let (mut file, mut byte) = (fs::File::options().read(true).write(true).open(path)?, [0]);
    file.seek(SeekFrom::Start(8_200)).and_then(|_| file.read_exact(&mut byte))?;
    if damage {
        file.seek(SeekFrom::Start(8_200)).and_then(|_| file.write_all(&[!byte[0]]))?;
    }
    Ok(byte[0])
}

async fn check_records(client: &Client, mut missing: BTreeSet<Vec<u8>>) -> Fallible {
    let (mut records, acknowledged, mut stored) = (client.open("/log").await?.records().await?, missing.len(), 0);
    while let Some(record) = records.next().await? {
        missing.remove(&record.bytes);
        stored += 1;
    }
    assert!(missing.is_empty(), "{} acknowledged records are lost", missing.len());
    println!("all {acknowledged} acknowledged records are in the log, with {} duplicates", stored - acknowledged);
    Ok(())
}

async fn coordinate(megabytes: u64, directory: &Path) -> Fallible {
    let addresses = free_addresses(2 * (WRITER + 1));
    let start = |id: usize| {
        Process::node(&[&id.to_string(), &megabytes.to_string(), &addresses], &directory.join(id.to_string()))
    };
    let mut nodes = (0..WRITER).map(start).collect::<io::Result<Vec<_>>>()?;
    let client = cluster(&addresses, megabytes).open_client(WRITER, None, directory.join("writer"), 0).await?;
    let (large, _) = (client.create("/large").await?, client.create("/log").await?);

    let parts = megabytes.div_ceil(16).max(16);
    let (bytes, mut peak, mut damaged) = ((megabytes * 1_000_000 / parts) as usize, None, None);
    for index in 0..parts {
        large.write_at(index * bytes as u64, &part(index, bytes)).await?;
        if index == 0 {
            nodes[APPENDERS].iter_mut().try_for_each(|appender| appender.call("").map(drop))?;
        } else if index == parts / 4 {
            let leader = MASTERS.cycle().find(|id| nodes[*id].call("").map_or(true, |is_leader| is_leader == "true"));
            for victim in leader.into_iter().chain([SERVERS.start]) {
                peak = peak.max(peak_megabytes(nodes[victim].id()));
                nodes[victim].kill();
            }
            println!("killed the master's leader and a chunk server");
        } else if index == parts / 2 {
            // The large file was written first, so it begins with chunk 1.
            let mut paths = SERVERS.skip(1).map(|server| directory.join(format!("{server}/chunks/1.chunk")));
            let path = paths.find(|path| path.exists()).ok_or("chunk 1 has no replica")?;
            damaged = Some((probe(&path, true)?, path));
            println!("damaged a replica of chunk 1");
        }
    }
    let mut expected = BTreeSet::new();
    for id in APPENDERS {
        expected.extend((0..nodes[id].call("")?.parse()?).map(|number| record(id, number)));
    }
    check_records(&client, expected).await?;
    let mut buffer = Vec::new();
    for index in 0..parts {
        buffer.clear();
        large.read_at(index * bytes as u64, bytes, &mut buffer).await?;
        assert!(buffer == part(index, bytes), "part {index} of the large file differs");
    }
    println!("the large file has its {} bytes", large.length().await?);

    let (byte, path) = damaged.ok_or("nothing was damaged")?;
    let chunks = (large.metadata().await?.chunks + client.open("/log").await?.metadata().await?.chunks) as usize;
    let has_all = |server| replicas(directory, server).is_ok_and(|replicas| replicas.len() == chunks);
    while !(SERVERS.skip(1).all(has_all) && probe(&path, false).is_ok_and(|now| now == byte)) {
        sleep(Duration::from_millis(100)).await;
    }
    println!("the damage is repaired, and each of the {chunks} chunks has three replicas again");
    let processes = nodes.iter().map(Process::id).chain([std::process::id()]);
    if let Some(peak) = processes.map(peak_megabytes).fold(peak, Option::max) {
        println!("the largest process used {peak} MB");
        assert!(peak < 256);
    }
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible {
    let megabytes = match &Vec::from_iter(std::env::args().skip(1))[..] {
        [id, megabytes, addresses, directory] => {
            return node(id.parse()?, cluster(addresses, megabytes.parse()?), Path::new(directory)).await;
        }
        [] => Some(16),
        [megabytes] => megabytes.parse().ok().filter(|megabytes| (1..=1_000_000).contains(megabytes)),
        _ => None,
    };
    let megabytes = megabytes.ok_or("usage: gfs [MEGABYTES], with 1 to 1000000 megabytes")?;
    coordinate(megabytes, tempfile::tempdir()?.path()).await
}
