//! The command line.

use crate::Error;
use crate::meters;
use crate::side::{Program, Side};
use std::num::{NonZeroU64, NonZeroUsize};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Measures the key-value store of `synod` beside etcd: puts and linearizable gets, three nodes on loopback.
#[derive(Debug, clap::Parser)]
#[command(after_help = "\
Examples:
  service-bench                                  a look, in about a minute
  service-bench --seconds 30 --rounds 3          a longer run, in about twenty
  service-bench --only synod --connections 16    one side
  service-bench --keys 60000 --value 5000 --connections 16 --seconds 60
                                                 how long anybody waits while 300 MB are held
  service-bench --engine abd                     our store without a leader

etcd must be installed: Debian has it as etcd-server. Without it, only Synod is measured.")]
pub struct Arguments {
    /// Measures each row for so long in each round
    #[arg(long, value_name = "S", default_value = "4")]
    pub seconds: NonZeroU64,
    /// How many rounds, of which the median is shown
    #[arg(long, value_name = "N", default_value = "1")]
    pub rounds: NonZeroUsize,
    /// Numbers of connections
    #[arg(long, value_name = "N,…", value_delimiter = ',', default_value = "1,16,64", value_parser = connections)]
    pub connections: Vec<usize>,
    /// How many keys there are
    #[arg(long, value_name = "N", default_value = "1000")]
    pub keys: NonZeroUsize,
    /// How long a value is
    #[arg(long, value_name = "BYTES", default_value = "100")]
    pub value: NonZeroUsize,
    /// What keeps our store
    #[arg(long, value_name = "ENGINE", default_value = "raft", value_parser = ["raft", "abd"])]
    pub engine: String,
    /// Measures one side alone
    #[arg(long, value_name = "SIDE")]
    only: Option<Side>,
    /// The program of our side [default: the one beside this, after it was built]
    #[arg(long, value_name = "FILE")]
    synod: Option<PathBuf>,
    /// The program of the other side
    #[arg(long, value_name = "FILE", default_value = "etcd")]
    etcd: PathBuf,
    /// Keeps the data beneath this directory while it runs [default: the one of this program]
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
    /// How long each row is measured in a round.
    pub fn span(&self) -> Duration {
        Duration::from_secs(self.seconds.get())
    }

    /// How long it runs before it is measured.
    pub fn warm_up(&self) -> Duration {
        (self.span() / 10).max(Duration::from_millis(500))
    }

    /// The sides that are measured, in the order in which they take turns.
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

    /// Where the data is kept.
    pub fn directory(&self) -> Result<PathBuf, Error> {
        let own = || -> Result<PathBuf, Error> {
            let program = std::env::current_exe()?;
            Ok(program.parent().ok_or("cannot find the directory of this program")?.to_path_buf())
        };
        self.data.clone().map_or_else(own, Ok)
    }

    /// What is measured, and where.
    pub fn summary(&self, directory: &Path) -> Result<String, Error> {
        let Arguments { seconds, rounds, keys, value, engine, .. } = self;
        let medium =
            if meters::is_in_memory(directory)? { "in MEMORY, where syncing costs nothing:" } else { "on disk:" };
        let cores = std::thread::available_parallelism()?;
        let directory = directory.display();
        Ok(format!(
            "{rounds} × {seconds} s, {keys} keys of {value} bytes, {cores} cores, synod on {engine}, data {medium} \
             {directory}"
        ))
    }
}
