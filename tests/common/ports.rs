//! Ports for nodes that restart.

use std::net::TcpListener;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

/// Returns a free port below the ephemeral range, so that no connection takes it while its node is down.
pub fn free_address() -> String {
    static TAKEN: AtomicU32 = AtomicU32::new(0);
    let next =
        || format!("127.0.0.1:{}", 20_000 + (std::process::id() % 60 * 200 + TAKEN.fetch_add(1, Relaxed)) % 12_000);
    std::iter::repeat_with(next).find(|address| TcpListener::bind(address).is_ok()).unwrap()
}
