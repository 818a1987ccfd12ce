//! Ports for nodes that restart.

use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use tokio::net::TcpSocket;

/// Returns a free port below the ephemeral range, so that no connection takes it while its node is down.
pub fn free_port() -> u16 {
    static TAKEN: AtomicU32 = AtomicU32::new(0);
    let next = |_| 20_000 + ((std::process::id() % 60 * 200 + TAKEN.fetch_add(1, Relaxed)) % 12_000) as u16;
    (0..12_000).map(next).find(|port| is_free(*port)).expect("no port is free")
}

/// Returns a loopback address with a [free port](free_port).
pub fn free_address() -> String {
    format!("127.0.0.1:{}", free_port())
}

/// The probe must not listen: a child that another test spawns would block the port with its copy, until its `exec`.
fn is_free(port: u16) -> bool {
    let probe = TcpSocket::new_v4().unwrap();
    probe.set_reuseaddr(true).unwrap();
    probe.bind(([127, 0, 0, 1], port).into()).is_ok()
}
