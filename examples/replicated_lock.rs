//! A lock service without a single point of failure, as five processes on TCP and disks.
//!
//! The lock server is `mutex::central`, which keeps its queue in memory and must never crash. Here a group of three
//! replicas runs it unchanged. Its leader is killed while the lock is held, and later all replicas are.

mod process;

use process::Process;
use std::error::Error;
use std::io::stdin;
use std::path::Path;
use std::time::Duration;
use synod::link::perfect::PerfectLinks;
use synod::mutex::{Indication, Request, central::Central};
use synod::replication::group::{Group, Layout};
use synod::runtime::store::{Disk, Owner, disk::Changes};
use synod::runtime::{Node, transport::tcp::Tcp};
use synod::stack::{Linked, linked};
use synod::stateright::actor::Actor;

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;
type Lock = Group<Linked<Central>>;
type Store = Disk<<Lock as Actor>::Storage, Changes>;

/// Runs a node. It prints its address, reads all nodes' addresses, and then answers each input line with one line.
#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, directory: &Path) -> Fallible {
    let port = Tcp::bind("127.0.0.1:0").await?;
    println!("{}", port.address());
    let read_line = || tokio::task::spawn_blocking(|| stdin().lines().next()?.ok());
    let addresses = read_line().await?.ok_or("no addresses")?;
    let (report, is_leader) = tokio::sync::watch::channel(false);
    let node = Node::builder(nodes().remove(id)).id(id).addresses(addresses.split(' ')).transport(port);
    let node = node.observe_state(move |state| _ = report.send(state.is_leader()));
    let node = node.store(Store::open(directory.join(id.to_string()), &owner(id))?).start().await?;
    while let Some(line) = read_line().await? {
        match Vec::from_iter(line.split(' '))[..] {
            ["enter"] => match node.call(Request::Enter, |_, _| true).await?.into_inner() {
                Some(Indication::Entered { number }) => println!("{number}"),
                other => return Err(format!("unexpected response: {other:?}").into()),
            },
            ["leave"] => println!("{:?}", node.call(Request::Leave, |_, _| true).await?),
            ["leads"] => println!("{}", *is_leader.borrow()),
            ["route", peer, address] => println!("{:?}", node.peers().change(peer.parse()?, address)),
            _ => return Err(format!("unknown command: {line}").into()),
        }
    }
    Ok(())
}

fn owner(id: usize) -> Owner {
    Owner { cluster: "locks".into(), node: id.into(), algorithm: "group".into() }
}

fn introduce(processes: &mut [Process], newcomers: usize) -> Fallible {
    let all = Vec::from_iter(processes.iter().map(|process| process.address.clone()));
    let (new, old) = processes.split_at_mut(newcomers);
    for (id, process) in new.iter_mut().enumerate() {
        process.send(&all.join(" "))?;
        old.iter_mut().try_for_each(|process| process.call(&format!("route {id} {}", all[id])).map(drop))?;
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
    if let [_, id, directory] = &Vec::from_iter(std::env::args())[..] {
        return serve(id.parse()?, Path::new(directory));
    }
    let (alice, bob) = (3, 4);
    let directory = tempfile::tempdir()?;
    let directory = directory.path();
    (0..5).try_for_each(|id| Store::create(directory.join(id.to_string()), &owner(id)).map(drop))?;
    let mut processes = (0..5).map(|id| Process::node(&[id], directory)).collect::<Result<Vec<_>, _>>()?;
    introduce(&mut processes, 5)?;

    println!("Alice has the lock, with token {}", processes[alice].call("enter")?);
    processes[bob].send("enter")?;
    leader(&mut processes[..3])?.kill();
    processes[alice].call("leave")?;
    println!("the leader is killed, and Bob gets the lock, with token {}", processes[bob].receive()?);

    processes[..3].iter_mut().for_each(Process::kill);
    for (id, process) in processes[..3].iter_mut().enumerate() {
        *process = Process::node(&[id], directory)?;
    }
    introduce(&mut processes, 3)?;
    processes[alice].send("enter")?;
    processes[bob].call("leave")?;
    println!("all replicas have restarted, and Alice gets the lock, with token {}", processes[alice].receive()?);
    Ok(())
}

/// Process 0, the lock server, runs on nodes 0 to 2. Its two clients run on nodes 3 and 4.
fn nodes() -> Vec<Lock> {
    let processes = vec![linked(Central::new(), PerfectLinks::new()); 3];
    Layout::new().group(3).singles(2).replicate(processes, Group::raft)
}
