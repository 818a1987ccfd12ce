//! NTP and leases in six processes on TCP and disks.
//!
//! Three processes serve the time, and one of them is a minute ahead. The other three have wrong local clocks, and
//! synchronize: one grants a lease, and two want it. The holder and the grantor are killed. When the grantor is back,
//! the other process gets the lease with a larger fencing token.

mod process;

use process::{Process, addresses};
use std::error::Error;
use std::io::stdin;
use std::path::Path;
use std::time::{Duration, Instant};
use synod::runtime::clock::ClockSource;
use synod::runtime::{Node, transport::tcp::Tcp};
use synod::stack::Either::{First, Second};
use synod::stack::{Both, Role};
use synod::time::clock::Reading;
use synod::time::lease::{self, Fence, Leases};
use synod::time::ntp::{self, ServerTime};

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;
type Host = Both<Role<ntp::Client, ntp::Server>, Leases>;

const GRANTOR: usize = 0;
const SERVERS: [usize; 3] = [3, 4, 5];
/// The seconds by which each process's clock is ahead.
const SKEWS: [u64; 6] = [7, 0, 200, 0, 0, 60];
const TERM: Duration = Duration::from_secs(2);

/// Runs a process. It prints its address, reads all addresses, and reports when it first holds the lease.
#[tokio::main(flavor = "current_thread")]
async fn run(id: usize, directory: &Path) -> Fallible {
    let port = Tcp::bind("127.0.0.1:0").await?;
    println!("{}", port.address());
    let addresses = stdin().lines().next().ok_or("no addresses")??;
    let client = ntp::Client::new(SERVERS.map(Into::into)).poll(TERM / 4);
    let role = if SERVERS.contains(&id) { Role::Second(ntp::Server) } else { Role::First(client) };
    let process: Host = Both::new(role, Leases::new(GRANTOR.into(), TERM));
    let node = Node::builder(process).id(id).addresses(addresses.split(' ')).transport(port);
    let node = node.open(directory.join(id.to_string()), "ntp and lease").await?;

    let clock = ClockSource::system(Duration::from_millis(1)).ahead(Duration::from_secs(SKEWS[id]));
    let (epoch, started) = (clock.now()?.midpoint(), Instant::now());
    let local = || epoch + started.elapsed();
    let (mut indications, mut outvoted, mut has_reported) = (node.indications(), Vec::new(), false);
    let mut ticks = tokio::time::interval(TERM / 40);
    // Each line asks for the lease, and the end of the input ends the process.
    let (sender, mut commands) = tokio::sync::mpsc::unbounded_channel();
    std::thread::spawn(move || stdin().lines().try_for_each(|_| sender.send(())));
    loop {
        let request = tokio::select! {
            _ = ticks.tick(), if !SERVERS.contains(&id) => First(First(ntp::Request::Read(local()))),
            command = commands.recv() => match command {
                Some(()) => Second(lease::Request::Acquire),
                None => return Ok(()),
            },
            indication = indications.next() => match indication.ok_or("the node has stopped")? {
                First(Second(query)) => {
                    let now = clock.now()?;
                    First(Second((query, ServerTime::new(now.midpoint(), 1).with_root(Duration::ZERO, now.error()))))
                }
                First(First(ntp::Indication::Arrived(arrival))) => {
                    First(First(ntp::Request::Timestamp(arrival, local())))
                }
                First(First(ntp::Indication::Time(time))) => {
                    outvoted = time.as_ref().map_or(Vec::new(), |time| time.falsetickers.clone());
                    Second(time.map_or(Reading::UNKNOWN, |time| time.reading).into())
                }
                Second(lease::Indication::Held(grant)) if !has_reported && outvoted == [5.into()] => {
                    has_reported = true;
                    println!("{}", grant.token);
                    continue;
                }
                _ => continue,
            },
        };
        node.request(request).await?;
    }
}

fn main() -> Fallible {
    if let [_, id, directory] = &Vec::from_iter(std::env::args())[..] {
        return run(id.parse()?, Path::new(directory));
    }
    let directory = tempfile::tempdir()?;
    let directory = directory.path();
    let mut processes = (0..6).map(|id| Process::node(&[id], directory)).collect::<Result<Vec<_>, _>>()?;
    let all = addresses(&processes);
    processes.iter_mut().try_for_each(|process| process.send(&all))?;

    let first: u64 = processes[1].call("acquire")?.parse()?;
    println!("process 1 has outvoted server 5, and holds the lease with token {first}");

    processes[2].send("acquire")?;
    [1, GRANTOR].into_iter().for_each(|id| processes[id].kill());
    // The process with the smaller ID opens a connection, so the others need not learn the grantor's new port.
    processes[GRANTOR] = Process::node(&[GRANTOR], directory)?;
    let all = addresses(&processes);
    processes[GRANTOR].send(&all)?;
    println!("process 1 is killed, and the grantor is killed and restarted");

    let second: u64 = processes[2].receive()?.parse()?;
    println!("process 2, whose local clock is {} s ahead, holds the lease with token {second}", SKEWS[2]);
    let mut fence = Fence::default();
    let admitted = [second, first].map(|token| fence.admit(token));
    println!("a fence admits the new token: {}; then the old one: {}", admitted[0], admitted[1]);
    Ok(())
}
