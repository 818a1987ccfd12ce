//! Ports for nodes that restart.

use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use tokio::net::TcpSocket;

/// Returns a free port below the ephemeral range, so that no connection takes it while its node is down.
pub fn free_address() -> String {
    static TAKEN: AtomicU32 = AtomicU32::new(0);
    let next =
        || format!("127.0.0.1:{}", 20_000 + (std::process::id() % 60 * 200 + TAKEN.fetch_add(1, Relaxed)) % 12_000);
    std::iter::repeat_with(next).find(|address| is_free(address)).unwrap()
}

/// The probe must not listen: a child that another test spawns would block the port with its copy, until its `exec`.
fn is_free(address: &str) -> bool {
    let probe = TcpSocket::new_v4().unwrap();
    probe.set_reuseaddr(true).unwrap();
    probe.bind(address.parse().unwrap()).is_ok()
}
