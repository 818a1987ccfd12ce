//! A lock service without a single point of failure, as five processes on TCP and disks.
//!
//! The lock server is `mutex::central`, which keeps its queue in memory and must never crash. Here a group of three
//! replicas runs it unchanged. Its leader is killed while the lock is held, and later all replicas are.

mod process;

use process::{Process, free_addresses, next_line};
use std::error::Error;
use std::path::Path;
use std::time::Duration;
use synod::link::perfect::PerfectLinks;
use synod::mutex::central::Central;
use synod::replication::group::{Group, Layout};
use synod::runtime::store::disk::Changes;
use synod::runtime::{Config, Node, lock::Lock};
use synod::stack::{Linked, linked};

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;

/// Runs a node, which answers each input line with one line.
#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, addresses: &str, directory: &Path) -> Fallible {
    let (report, is_leader) = tokio::sync::watch::channel(false);
    let node = Node::builder(nodes().remove(id)).config(Config::new(id, addresses.split(' ')));
    let node = node.observe_state(move |state| _ = report.send(state.is_leader()));
    let lock = Lock::in_group(node.open_as::<Changes>(directory.join(id.to_string()), "locks").await?);
    println!("ready");
    while let Some(line) = next_line().await {
        if line == "enter" {
            let guard = lock.acquire().await?;
            println!("{}", guard.token());
            next_line().await;
            guard.release().await;
        }
        println!("{}", *is_leader.borrow());
    }
    Ok(())
}

fn leader(replicas: &mut [Process]) -> Fallible<&mut Process> {
    for id in (0..replicas.len()).cycle() {
        if replicas[id].call("leads")? == "true" {
            return Ok(&mut replicas[id]);
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Err("there are no replicas".into())
}

fn main() -> Fallible {
    if let [_, id, addresses, directory] = &Vec::from_iter(std::env::args())[..] {
        return serve(id.parse()?, addresses, Path::new(directory));
    }
    let (alice, bob) = (3, 4);
    let (directory, addresses) = (tempfile::tempdir()?, free_addresses(5));
    let start = |id: usize| Process::node(&[&id.to_string(), &addresses], directory.path());
    let mut processes = (0..5).map(start).collect::<Result<Vec<_>, _>>()?;

    println!("Alice has the lock, with token {}", processes[alice].call("enter")?);
    processes[bob].send("enter")?;
    leader(&mut processes[..3])?.kill();
    processes[alice].call("leave")?;
    println!("the leader is killed, and Bob gets the lock, with token {}", processes[bob].receive()?);

    processes[..3].iter_mut().for_each(Process::kill);
    for (id, process) in processes[..3].iter_mut().enumerate() {
        *process = start(id)?;
    }
    processes[alice].send("enter")?;
    processes[bob].call("leave")?;
    println!("all replicas have restarted, and Alice gets the lock, with token {}", processes[alice].receive()?);
    Ok(())
}

/// Process 0, the lock server, runs on nodes 0 to 2. Its two clients run on nodes 3 and 4.
fn nodes() -> Vec<Group<Linked<Central>>> {
    let processes = vec![linked(Central::new(), PerfectLinks::new()); 3];
    Layout::new().group(3).singles(2).replicate(processes, Group::raft)
}
