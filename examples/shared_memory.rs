//! Three processes share a memory over TCP, with lazy and then with eager release consistency.
//!
//! Each process counts in its own word under its own lock, and adds to a total under a common lock. All four words are
//! on one page.

mod process;

use process::Process;
use std::error::Error;
use std::io::stdin;
use std::path::Path;
use synod::link::perfect::PerfectLinks;
use synod::runtime::{Handle, Node, transport::tcp::Tcp};
use synod::shared_memory::release::{Config, Operation, Request, Response};
use synod::shared_memory::{eager_release::EagerRelease, lazy_release::LazyRelease};
use synod::stack::linked;

type Fallible<T = ()> = Result<T, Box<dyn Error>>;
type Memory = Handle<Request<u64>, Response<u64>>;

const PROCESSES: usize = 3;
/// The address of the total, and the ID of its lock. A process's own word and lock use its process ID.
const TOTAL: u64 = PROCESSES as u64;

/// Executes an operation. A process has one request in flight at a time, so all can use the same request number.
async fn run(memory: &Memory, operation: Operation<u64>) -> Fallible<u64> {
    Ok(memory.call(Request { number: 0, operation }, Request::is_answered_by).await?.result?.unwrap_or(0))
}

/// Adds to a word under its lock, and returns the sum.
async fn add(memory: &Memory, word: u64, amount: u64) -> Fallible<u64> {
    run(memory, Operation::Acquire(word)).await?;
    let sum = run(memory, Operation::Read(word)).await? + amount;
    run(memory, Operation::Write(word, sum)).await?;
    run(memory, Operation::Release(word)).await?;
    Ok(sum)
}

/// Runs one process. It prints its address, reads all addresses, and then answers each command with one line.
#[tokio::main(flavor = "current_thread")]
async fn serve(algorithm: &str, id: usize, directory: &Path) -> Fallible {
    let port = Tcp::bind("127.0.0.1:0").await?;
    println!("{}", port.address());
    let read_line = || tokio::task::spawn_blocking(|| stdin().lines().next()?.ok());
    let addresses = read_line().await?.ok_or("no addresses")?;
    let (addresses, config) = (addresses.split(' '), Config::new(PROCESSES));
    // The memory is not persisted. The directory lets a node recognize a restart, which it must refuse.
    let memory = if algorithm == "lazy" {
        let node = Node::builder(linked(LazyRelease::new(config), PerfectLinks::new())).id(id).addresses(addresses);
        node.transport(port).open(directory, algorithm).await?
    } else {
        let node = Node::builder(linked(EagerRelease::new(config), PerfectLinks::new())).id(id).addresses(addresses);
        node.transport(port).open(directory, algorithm).await?
    };
    while let Some(command) = read_line().await? {
        let mut words = Vec::new();
        if command == "count" {
            for _ in 0..100 {
                add(&memory, id as u64, 1).await?;
                add(&memory, TOTAL, 1).await?;
            }
        } else {
            for word in 0..=TOTAL {
                words.push(add(&memory, word, 0).await?);
            }
        }
        println!("{words:?}");
    }
    Ok(())
}

fn main() -> Fallible {
    if let [_, algorithm, id, directory] = &Vec::from_iter(std::env::args())[..] {
        return serve(algorithm, id.parse()?, Path::new(directory));
    }
    for algorithm in ["lazy", "eager"] {
        let directory = tempfile::tempdir()?;
        let start = |id: String| Process::node(&[algorithm, &id], &directory.path().join(&id));
        let mut processes = (0..PROCESSES).map(|id| start(id.to_string())).collect::<Result<Vec<_>, _>>()?;
        for line in [&process::addresses(&processes), "count"] {
            processes.iter_mut().try_for_each(|process| process.send(line))?;
        }
        processes.iter_mut().try_for_each(|process| process.receive().map(drop))?;
        println!("{algorithm}: {}", processes[0].call("read")?);
    }
    Ok(())
}
