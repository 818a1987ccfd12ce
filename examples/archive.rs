//! A replicated archive on redb that is ten times larger than the memory of its replicas.
//!
//! `archive [MEMORY_MB [DATA_MB]]` starts three processes, each under `ulimit -d MEMORY_MB`, which Linux enforces. It
//! kills one, writes the data, and starts that one again. The log has long been compacted, so it fetches a snapshot.

mod process;

use process::Process;
use redb::{Database, Durability, ReadableDatabase, ReadableTable, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use synod::runtime::Config;
use synod::runtime::replica::{DiskStateMachine, MachineError, Options, Outcome, Replica};
use tokio::task::{JoinSet, spawn_blocking};

type Result<T> = std::result::Result<T, MachineError>;

const DOCUMENTS: TableDefinition<u64, &[u8]> = TableDefinition::new("documents");
const APPLIED: TableDefinition<(), u64> = TableDefinition::new("applied");
const DOCUMENT_BYTES: u64 = 60_000;

#[derive(Serialize, Deserialize)]
enum Request {
    Put(u64, String),
    /// Outputs a hash of all documents.
    Digest,
}

struct Archive(Database);

impl Archive {
    fn open(file: &Path) -> Result<Self> {
        let database = Database::builder().set_cache_size(1 << 20).create(file)?;
        let transaction = database.begin_write()?;
        transaction.open_table(DOCUMENTS)?;
        transaction.open_table(APPLIED)?;
        transaction.commit()?;
        Ok(Archive(database))
    }

    /// Begins a transaction that also stores the index, and becomes durable with the next flush.
    fn begin(&self, index: u64) -> Result<WriteTransaction> {
        let mut transaction = self.0.begin_write()?;
        transaction.set_durability(Durability::None)?;
        transaction.open_table(APPLIED)?.insert((), index)?;
        Ok(transaction)
    }
}

impl DiskStateMachine for Archive {
    type Command = Request;
    type Output = Option<u64>;
    type Part = (u64, String);

    fn applied(&self) -> Result<u64> {
        Ok(self.0.begin_read()?.open_table(APPLIED)?.get(())?.map_or(0, |index| index.value()))
    }

    fn apply(&mut self, index: u64, request: Request) -> Result<Option<u64>> {
        let transaction = self.begin(index)?;
        if let Request::Put(key, text) = &request {
            transaction.open_table(DOCUMENTS)?.insert(key, text.as_bytes())?;
        }
        transaction.commit()?;
        self.read(request)
    }

    fn flush(&mut self) -> Result<()> {
        Ok(self.0.begin_write()?.commit()?)
    }

    fn read(&self, request: Request) -> Result<Option<u64>> {
        let Request::Digest = request else { return Ok(None) };
        let mut digest = DefaultHasher::new();
        for document in self.snapshot()? {
            document?.hash(&mut digest);
        }
        Ok(Some(digest.finish()))
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<(u64, String)>>>> {
        // The range keeps its read transaction open.
        let rows = self.0.begin_read()?.open_table(DOCUMENTS)?.range_owned(..)?;
        Ok(Box::new(rows.map(|row| {
            let (key, text) = row?;
            Ok((key.value(), String::from_utf8(text.value().to_vec())?))
        })))
    }

    fn restore(&mut self, index: u64, parts: impl Iterator<Item = Result<(u64, String)>>) -> Result<()> {
        // One transaction makes it atomic. redb writes the pages that its cache cannot hold to the file.
        let transaction = self.begin(index)?;
        transaction.delete_table(DOCUMENTS)?;
        let mut documents = transaction.open_table(DOCUMENTS)?;
        for part in parts {
            let (key, text) = part?;
            documents.insert(key, text.as_bytes())?;
        }
        drop(documents);
        Ok(transaction.commit()?)
    }
}

fn document(key: u64) -> String {
    format!("{key:10}").repeat(DOCUMENT_BYTES as usize / 10)
}

/// Runs a replica. For each number on its standard input, it writes that many documents and prints the digest.
#[tokio::main(flavor = "current_thread")]
async fn serve(directory: &Path, id: usize, addresses: &[String]) -> Result<()> {
    std::fs::create_dir_all(directory)?;
    // The log and the queue for each peer are in memory.
    let mut config = Config::new(id, addresses);
    (config.transport.frame_limit, config.transport.queue_bytes) = (1 << 20, 4 << 20);
    let options = Options::from_config(directory, config).log_bytes(2 << 20).timeout(Duration::from_secs(300));
    let replica = Replica::open_on_disk(Archive::open(&directory.join("archive.redb"))?, options).await?;
    while let Some(line) = spawn_blocking(|| std::io::stdin().lines().next()).await? {
        let (count, mut writers) = (line?.parse::<u64>()?, JoinSet::<Result<()>>::new());
        for first in 0..8 {
            let replica = replica.clone();
            writers.spawn(async move {
                for key in (first..count).step_by(8) {
                    match replica.propose(Request::Put(key, document(key))).await {
                        Err(error) if error.outcome() != Outcome::Applied => return Err(error.into()),
                        _ => {}
                    }
                }
                Ok(())
            });
        }
        writers.join_all().await.into_iter().collect::<Result<()>>()?;
        println!("{}", replica.read(Request::Digest).await?.unwrap_or_default());
    }
    Ok(replica.shutdown().await?)
}

fn start(directory: &Path, id: usize, addresses: &[String], memory_mb: u64) -> Result<Process> {
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("ulimit -d {} && exec \"$0\" \"$@\"", memory_mb * 1_000_000 / 1024)]);
    shell.arg(std::env::current_exe()?).arg("serve").arg(directory.join(id.to_string())).arg(id.to_string());
    // The limit also counts the stacks of threads, and what glibc keeps in an arena for each.
    Ok(Process::spawn(shell.env("RUST_MIN_STACK", "524288").env("MALLOC_ARENA_MAX", "1").args(addresses))?)
}

fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    if let [role, directory, id, addresses @ ..] = &args[..]
        && role == "serve"
    {
        return serve(Path::new(directory), id.parse()?, addresses);
    }
    let memory_mb: u64 = args.first().map_or(Ok(48), |number| number.parse())?;
    let data_mb: u64 = args.get(1).map_or(Ok(10 * memory_mb), |number| number.parse())?;
    let documents = (data_mb * 1_000_000).div_ceil(DOCUMENT_BYTES);
    let mut expected = DefaultHasher::new();
    (0..documents).for_each(|key| (key, document(key)).hash(&mut expected));

    let (directory, mut addresses) = (tempfile::tempdir()?, Vec::new());
    for port in [(); 3].map(|()| TcpListener::bind("127.0.0.1:0")) {
        addresses.push(port?.local_addr()?.to_string());
    }
    let start = |id| start(directory.path(), id, &addresses, memory_mb);
    let (mut first, mut second, mut third) = (start(0)?, start(1)?, start(2)?);
    for replica in [&mut first, &mut second, &mut third] {
        replica.call("0")?;
    }
    drop(third);
    assert_eq!(first.call(&documents.to_string())?, expected.finish().to_string());
    println!("two replicas with {memory_mb} MB of memory have stored {data_mb} MB");
    let mut third = start(2)?;
    assert_eq!([third.call("0")?, second.call("0")?, first.call("0")?], [&*expected.finish().to_string(); 3]);
    println!("the third has caught up");
    Ok(())
}
