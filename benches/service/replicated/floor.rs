//! The floor of a replicated log: TCP, and one append and one sync for each batch on each node, without a protocol.
//!
//! Node 0 sends a batch with a command of each client to the others, appends and syncs it meanwhile, and waits for one
//! acknowledgment. Nothing is encoded, checksummed or applied.

use crate::Node;
use crate::load::{Plan, Report};
use rustix::event::{PollFd, PollFlags, poll};
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};
use synod_service_bench::Error;

const SECTOR: u64 = 4096;
const LOG_BYTES: u64 = 8 << 20;

/// A preallocated file that is reused in a cycle. Like Synod's log, it starts each append in a new sector.
struct Log {
    file: File,
    end: u64,
}

impl Log {
    fn create(directory: &Path) -> io::Result<Self> {
        fs::create_dir_all(directory)?;
        let mut file = File::create(directory.join("log"))?;
        for _ in 0..LOG_BYTES / SECTOR {
            file.write_all(&[0; SECTOR as usize])?;
        }
        file.sync_all()?;
        Ok(Log { file, end: 0 })
    }

    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        let length = bytes.len() as u64;
        let start = if self.end + length > LOG_BYTES { 0 } else { self.end };
        self.file.write_all_at(bytes, start)?;
        self.end = (start + length).next_multiple_of(SECTOR);
        self.file.sync_data()
    }
}

struct Leader {
    followers: [TcpStream; 2],
    log: Log,
    /// The number of bytes that were sent to each follower.
    sent: u64,
}

impl Leader {
    fn run(&mut self, plan: Plan) -> io::Result<Report> {
        let batch = vec![b'x'; plan.clients * plan.value_bytes];
        let started = Instant::now();
        let mut latencies = Vec::new();
        while started.elapsed() < plan.duration {
            let began = Instant::now();
            self.commit(&batch)?;
            latencies.push(began.elapsed());
        }
        Ok(Report { calls: latencies.len() * plan.clients, took: started.elapsed(), latencies })
    }

    fn commit(&mut self, batch: &[u8]) -> io::Result<()> {
        self.sent += batch.len() as u64;
        for follower in &mut self.followers {
            follower.write_all(batch)?;
        }
        self.log.append(batch)?;
        let mut acknowledged = 0;
        while acknowledged < self.sent {
            let mut sockets = self.followers.each_ref().map(|follower| PollFd::new(follower, PollFlags::IN));
            poll(&mut sockets, None)?;
            for (follower, socket) in self.followers.iter().zip(&sockets) {
                if !socket.revents().is_empty() {
                    acknowledged = acknowledged.max(last_acknowledgment(follower)?);
                }
            }
        }
        Ok(())
    }
}

fn last_acknowledgment(mut follower: &TcpStream) -> io::Result<u64> {
    let mut bytes = [0; 512];
    let length = follower.read(&mut bytes)?;
    let last = bytes[..length].last_chunk().filter(|_| length % size_of::<u64>() == 0);
    Ok(u64::from_le_bytes(*last.ok_or(io::ErrorKind::UnexpectedEof)?))
}

/// Stores whatever has arrived, and acknowledges the total number of bytes.
fn follow(mut leader: TcpStream, mut log: Log) -> io::Result<()> {
    let mut buffer = vec![0; 4 << 20];
    let mut total = 0_u64;
    leader.set_nodelay(true)?;
    while let length @ 1.. = leader.read(&mut buffer)? {
        log.append(&buffer[..length])?;
        total += length as u64;
        leader.write_all(&total.to_le_bytes())?;
    }
    Ok(())
}

/// Connects to a node that may still be starting.
pub fn connect(address: SocketAddr) -> io::Result<TcpStream> {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        match TcpStream::connect(address) {
            Ok(stream) => return stream.set_nodelay(true).map(|()| stream),
            Err(error) if Instant::now() > deadline => return Err(error),
            Err(_) => thread::sleep(Duration::from_millis(20)),
        }
    }
}

pub fn serve(node: &Node) -> Result<(), Error> {
    let log = Log::create(&node.directory)?;
    let mut leader = None;
    if node.id == 0 {
        let followers = [connect(node.addresses[1])?, connect(node.addresses[2])?];
        leader = Some(Leader { followers, log, sent: 0 });
    } else {
        let (stream, _) = TcpListener::bind(node.addresses[node.id])?.accept()?;
        thread::spawn(move || follow(stream, log));
    }
    for line in io::stdin().lines() {
        match (line?.as_str(), &mut leader) {
            ("leader", _) => println!("0"),
            (plan, Some(leader)) => println!("{}", leader.run(Plan::parse(plan)?)?.to_line()),
            (_, None) => return Err("only the floor's leader has clients".into()),
        }
    }
    Ok(())
}
