//! The command line.

use crate::Error;
use crate::side::{Program, Side};
use std::num::{NonZeroU64, NonZeroUsize};
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod_service_bench::machine;

/// Benchmarks the Synod key-value store against etcd: puts and linearizable gets, three nodes on loopback.
#[derive(Debug, clap::Parser)]
#[command(after_help = "\
Examples:
  service-bench                                  a quick comparison, in about a minute
  service-bench --seconds 30 --rounds 3          a longer run, in about 20 minutes
  service-bench --only synod --connections 16    Synod only
  service-bench --keys 60000 --value 5000 --connections 16 --seconds 60
                                                 maximum latency with 300 MB stored
  service-bench --sync-ms 80 --connections 64    the number of syncs that a request waits for in a row
  service-bench --engine abd                     Synod with the leaderless ABD engine

etcd must be installed: Debian has it as etcd-server. Without it, only Synod is measured.")]
pub struct Arguments {
    /// Seconds to measure each row in each round
    #[arg(long, value_name = "S", default_value = "4")]
    pub seconds: NonZeroU64,
    /// Number of rounds; the median is reported
    #[arg(long, value_name = "N", default_value = "1")]
    pub rounds: NonZeroUsize,
    /// Connection counts to measure
    #[arg(long, value_name = "N,…", value_delimiter = ',', default_value = "1,16,64", value_parser = connections)]
    pub connections: Vec<usize>,
    /// Number of keys
    #[arg(long, value_name = "N", default_value = "1000")]
    pub keys: NonZeroUsize,
    /// Value size
    #[arg(long, value_name = "BYTES", default_value = "100")]
    pub value: NonZeroUsize,
    /// Replication engine of the Synod store
    #[arg(long, value_name = "ENGINE", default_value = "raft", value_parser = ["raft", "abd"])]
    pub engine: String,
    /// Delay each sync by this many milliseconds, and also report the median latency in syncs; needs strace
    #[arg(long, value_name = "MS", value_parser = clap::value_parser!(u64).range(1..=400))]
    pub sync_ms: Option<u64>,
    /// Measure only this side
    #[arg(long, value_name = "SIDE")]
    only: Option<Side>,
    /// Path of the synod-kv binary [default: build it, and use the one in the target directory]
    #[arg(long, value_name = "FILE")]
    synod: Option<PathBuf>,
    /// Path of the etcd binary
    #[arg(long, value_name = "FILE", default_value = "etcd")]
    etcd: PathBuf,
    /// Parent directory for the nodes' temporary data [default: the directory of this executable]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

fn connections(text: &str) -> Result<usize, String> {
    const MAX: usize = 1024;
    match text.parse() {
        Ok(number) if (1..=MAX).contains(&number) => Ok(number),
        _ => Err(format!("must be between 1 and {MAX}")),
    }
}

impl Arguments {
    /// Returns the measurement time per row and round.
    pub fn span(&self) -> Duration {
        Duration::from_secs(self.seconds.get())
    }

    /// Returns the warm-up time before each measurement.
    pub fn warm_up(&self) -> Duration {
        (self.span() / 10).max(Duration::from_millis(500))
    }

    /// Returns the programs to measure, in the order in which they run in each round.
    pub fn programs(&self) -> Result<Vec<Program>, Error> {
        let mut programs = Vec::new();
        if self.only != Some(Side::Etcd) {
            programs.push(match &self.synod {
                Some(file) => Program::synod(file)?,
                None => Program::built()?,
            });
        }
        if self.only != Some(Side::Synod) {
            match Program::etcd(&self.etcd) {
                Ok(program) => programs.push(program),
                Err(error) if self.only.is_some() => return Err(error),
                Err(error) => println!("{error}; measuring Synod only"),
            }
        }
        Ok(programs)
    }

    /// Returns the parent directory for the nodes' data.
    pub fn directory(&self) -> Result<PathBuf, Error> {
        let own = || -> Result<PathBuf, Error> {
            let program = std::env::current_exe()?;
            Ok(program.parent().ok_or("cannot find the directory of this program")?.to_path_buf())
        };
        self.data.clone().map_or_else(own, Ok)
    }

    /// Returns a one-line description of the settings and the data directory.
    pub fn summary(&self, directory: &Path) -> Result<String, Error> {
        let Arguments { seconds, rounds, keys, value, engine, .. } = self;
        let medium =
            if machine::is_in_memory(directory)? { "in MEMORY, where syncing costs nothing:" } else { "on disk:" };
        let cores = std::thread::available_parallelism()?;
        let directory = directory.display();
        Ok(format!(
            "{rounds} × {seconds} s, {keys} keys of {value} bytes, {cores} cores, synod on {engine}, data {medium} \
             {directory}"
        ))
    }
}
