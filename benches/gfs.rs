//! Sequential writes and reads of GFS, beside three synced local copies and a plain TCP copy of the same data.
//!
//! `cargo bench -p synod-benches --bench gfs -- [MEBIBYTES]` moves 1,024 MiB by default, 128 MiB per call. GFS runs
//! three masters, three chunk servers and a client in this process, on TCP and disks, with default settings. Both
//! reads come from the page cache.
//!
//! With the argument `repair`, it stops one of four chunk servers that hold 10,000 small chunks, and times the repair.

use std::error::Error;
use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::time::{Duration, Instant};
use synod::replication::gfs::Settings;
use synod::runtime::clock::ClockSource;
use synod::runtime::gfs::{Address, Client, Cluster, Endpoint, Server};
use tokio::task::JoinSet;

type Fallible<T = ()> = Result<T, Box<dyn Error>>;

const CALL: usize = 128 << 20;

/// Returns NaN where there is no `/proc`.
fn cpu_seconds() -> f64 {
    let Ok(stat) = fs::read_to_string("/proc/self/stat") else { return f64::NAN };
    let fields = stat.rsplit(") ").next().unwrap_or_default().split(' ');
    fields.skip(11).take(2).map(|ticks| ticks.parse().unwrap_or(f64::NAN)).sum::<f64>() / 100.0
}

/// Prints the rate of `calls` calls, and returns it in MiB/s.
fn measure(name: &str, calls: usize, run: impl FnOnce() -> Fallible) -> Fallible<f64> {
    let (began, cpu) = (Instant::now(), cpu_seconds());
    run()?;
    let rate = ((calls * CALL) >> 20) as f64 / began.elapsed().as_secs_f64();
    println!("{name:<32}{rate:>10.0}{:>10.2}", cpu_seconds() - cpu);
    Ok(rate)
}

async fn cluster(directory: &Path, chunk_servers: usize) -> Fallible<(Vec<Server>, Client)> {
    let (mut endpoints, mut servers) = (Vec::new(), Vec::new());
    let client = 3 + chunk_servers;
    for _ in 0..=client {
        endpoints.push(Endpoint::bind(&Address::new("127.0.0.1:0", "127.0.0.1:0")).await?);
    }
    let addresses = |nodes: std::ops::Range<usize>| endpoints[nodes].iter().map(|endpoint| endpoint.address().clone());
    let cluster = Cluster::new("bench", Settings::default()).masters(addresses(0..3));
    let cluster = cluster.chunk_servers(addresses(3..client)).clients(addresses(client..client + 1));
    for (node, endpoint) in endpoints.into_iter().enumerate() {
        let directory = directory.join(node.to_string());
        cluster.format(node, &directory)?;
        if node == client {
            return Ok((servers, cluster.connect(node, endpoint, directory, 0).await?));
        }
        servers.push(cluster.serve(node, endpoint, directory, ClockSource::system(Duration::from_millis(10))).await?);
    }
    unreachable!("the last node is the client")
}

/// Like GFS, it has synced all three copies when a call returns.
fn local_copies(directory: &Path, data: &[u8], calls: usize) -> Fallible {
    let mut files =
        ["a", "b", "c"].map(|name| File::create(directory.join(name))).into_iter().collect::<Result<Vec<_>, _>>()?;
    for _ in 0..calls {
        files.iter_mut().try_for_each(|file| file.write_all(data))?;
        files.iter().try_for_each(File::sync_data)?;
    }
    Ok(())
}

fn tcp_copy(path: &Path, buffer: &mut [u8], calls: usize) -> Fallible {
    let (listener, mut file) = (TcpListener::bind("127.0.0.1:0")?, File::open(path)?);
    let mut stream = TcpStream::connect(listener.local_addr()?)?;
    let sender = std::thread::spawn(move || std::io::copy(&mut file, &mut listener.accept()?.0));
    (0..calls).try_for_each(|_| stream.read_exact(buffer))?;
    Ok(sender.join().expect("no panic").map(drop)?)
}

async fn repair(directory: &Path) -> Fallible {
    const CHUNKS: usize = 10_000;
    const WRITERS: usize = 32;
    let (mut servers, client) = cluster(directory, 4).await?;
    let writers = (0..WRITERS).map(|first| {
        let client = client.clone();
        async move {
            for number in (first..CHUNKS).step_by(WRITERS) {
                client.create(&format!("/{number}")).await?.write_at(0, &[7; 1_000]).await?;
            }
            Ok::<_, synod::runtime::gfs::Error>(())
        }
    });
    JoinSet::from_iter(writers).join_all().await.into_iter().collect::<Result<(), _>>()?;
    servers.remove(6).shutdown().await?;
    let missing = || {
        let files = (3..6).flat_map(|node| fs::read_dir(directory.join(format!("{node}/chunks")))).flatten().flatten();
        3 * CHUNKS - files.filter(|file| file.path().extension().is_some_and(|it| it == "chunk")).count()
    };
    let (began, lost) = (Instant::now(), missing());
    while missing() > 0 {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    println!("{lost} replicas of {CHUNKS} chunks are restored {:.0?} after their server has stopped", began.elapsed());
    Ok(())
}

fn main() -> Fallible {
    if std::env::args().any(|argument| argument == "repair") {
        let directory = tempfile::tempdir()?;
        return tokio::runtime::Runtime::new()?.block_on(repair(directory.path()));
    }
    let mebibytes =
        std::env::args().skip(1).find(|argument| argument != "--bench").map_or(Ok(1024), |size| size.parse());
    let calls = mebibytes.ok().map(|size: usize| size / (CALL >> 20)).filter(|calls| *calls > 0);
    let calls = calls.ok_or("usage: gfs [MEBIBYTES | repair], with at least 128 mebibytes")?;
    let (directory, runtime) = (tempfile::tempdir()?, tokio::runtime::Runtime::new()?);
    let (_servers, client) = runtime.block_on(cluster(directory.path(), 3))?;
    // The first write waits for the election and the heartbeats.
    runtime.block_on(async { client.create("/first").await?.write_at(0, b"x").await })?;
    let (file, data) = (runtime.block_on(client.create("/file"))?, Vec::from_iter(0..251).repeat(CALL / 251 + 1));
    let (data, mut buffer, offsets) = (&data[..CALL], vec![1; CALL], || (0..).step_by(CALL).take(calls));

    println!("{:<32}{:>10}{:>10}", "", "MiB/s", "CPU s");
    let copies = measure("three synced local copies", calls, || local_copies(directory.path(), data, calls))?;
    let writes =
        measure("GFS, write", calls, || Ok(offsets().try_for_each(|at| runtime.block_on(file.write_at(at, data)))?))?;
    let tcp = measure("TCP copy of a file", calls, || tcp_copy(&directory.path().join("a"), &mut buffer, calls))?;
    let reads = measure("GFS, read", calls, || {
        offsets().try_for_each(|at| {
            buffer.clear();
            Ok(runtime.block_on(file.read_at(at, CALL, &mut buffer)).map(drop)?)
        })
    })?;
    assert!(buffer == data, "the data that was read differs");
    println!("\nwrites reach {:.2} of the local copies, and reads {:.2} of the TCP copy", writes / copies, reads / tcp);
    Ok(())
}
