//! The CPU time of an insert into a durable CRDT map, by the number of its keys. It needs Linux.

use std::error::Error;
use synod::runtime::{Config, crdt::Map};
use tokio::task::JoinSet;

const CLIENTS: usize = 250;

/// The measured inserts, which span several snapshots of the largest map.
const INSERTS: u64 = 1_000_000;

/// Returns the CPU seconds of all threads, in user and kernel mode.
fn cpu_seconds() -> Result<f64, Box<dyn Error>> {
    const TICKS_PER_SECOND: f64 = 100.0;
    let stat = std::fs::read_to_string("/proc/self/stat")?;
    let (_, fields) = stat.rsplit_once(')').ok_or("/proc/self/stat has no program name")?;
    let ticks: Result<f64, _> = fields.split_whitespace().skip(11).take(2).map(str::parse::<f64>).sum();
    Ok(ticks? / TICKS_PER_SECOND)
}

/// Writes values of 100 bytes to the keys in turn.
async fn insert(map: &Map<u64, String>, keys: u64, inserts: u64) -> Result<(), Box<dyn Error>> {
    let mut clients = JoinSet::new();
    for first in 0..CLIENTS as u64 {
        let map = map.clone();
        clients.spawn(async move {
            for number in (first..inserts).step_by(CLIENTS) {
                map.insert(number % keys, format!("{number:100}")).await?;
            }
            Ok::<_, synod::runtime::crdt::Error>(())
        });
    }
    Ok(clients.join_all().await.into_iter().collect::<Result<(), _>>()?)
}

fn main() -> Result<(), Box<dyn Error>> {
    let program = std::env::current_exe()?;
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
        for keys in [10_000, 100_000, 300_000] {
            let directory = tempfile::tempdir_in(program.parent().ok_or("the program is in no directory")?)?;
            let map = Map::open(Default::default(), Config::new(0, ["127.0.0.1:0"]), directory.path()).await?;
            insert(&map, keys, keys).await?;
            let before = cpu_seconds()?;
            insert(&map, keys, INSERTS).await?;
            let micros = (cpu_seconds()? - before) * 1e6 / INSERTS as f64;
            println!("{keys} keys: {micros:.1} µs of CPU time for an insert");
            map.shutdown().await?;
        }
        Ok(())
    })
}
