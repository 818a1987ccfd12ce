//! Times the watchers, events and timers of `Replicated`, and compares the delay of an event with etcd's.
//!
//! ```text
//! cargo run --release -p synod-service-bench --bin watch-bench
//! ```
//!
//! Both sides have three nodes on loopback, which sync to the same disk. A write goes to the leader, and its delay ends
//! when the last watcher has its event. Each side is used as applications use it: Synod's replicas and watchers are in
//! this process, while etcd's nodes are processes, whose watchers share one gRPC stream.

mod etcd;
mod synod;

use clap::Parser;
use std::path::PathBuf;
use std::time::Duration;
use synod_service_bench::statistics::quantile;
use synod_service_bench::{Error, machine};

const NODES: usize = 3;

/// The pause before each write, so that none shares a round with the previous one.
const PAUSE: Duration = Duration::from_millis(7);

#[derive(Parser)]
struct Arguments {
    /// The numbers of watchers
    #[arg(long, value_delimiter = ',', default_value = "1,1000,100000")]
    watchers: Vec<usize>,
    /// The numbers of events, and of timers
    #[arg(long, value_delimiter = ',', default_value = "1000,100000")]
    counts: Vec<u32>,
    /// The directory below which the nodes keep their data
    #[arg(long, default_value = "target")]
    data: PathBuf,
}

/// The node that the watchers use.
#[derive(Clone, Copy, Debug)]
enum Place {
    Leader,
    Follower,
}

fn milliseconds(time: Duration) -> f64 {
    time.as_secs_f64() * 1000.0
}

fn median(mut delays: Vec<Duration>) -> f64 {
    delays.sort();
    milliseconds(quantile(&delays, 0.5))
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let Arguments { watchers, counts, data } = Arguments::parse();
    if machine::is_in_memory(&data)? {
        return Err(format!("{} is not on a disk; pass --data", data.display()).into());
    }
    println!("| watchers | at the | Synod, ms | etcd, ms | ratio |\n| ---: | --- | ---: | ---: | ---: |");
    for count in watchers {
        let writes = (1_000_000 / count.max(1)).clamp(5, 200);
        for place in [Place::Leader, Place::Follower] {
            let ours = median(synod::Cluster::start(&data).await?.delays(place, count, writes).await?);
            let theirs = median(etcd::Cluster::start(&data).await?.delays(place, count, writes).await?);
            println!("| {count} | {place:?} | {ours:.2} | {theirs:.2} | {:.2} |", ours / theirs);
        }
    }
    for count in counts {
        synod::Cluster::start(&data).await?.report_events(count).await?;
        synod::Cluster::start(&data).await?.report_timers(count).await?;
    }
    Ok(())
}
