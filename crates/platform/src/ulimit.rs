//! The resource limits on memory, `ulimit -d` and `ulimit -v`. They are read only on Linux.
//!
//! The kernel compares them with what a process has mapped, which can be far more than what is resident.

use crate::mapped;

/// The bytes that this process may still map, for each limit that is set.
#[derive(Clone, Copy, Debug)]
pub struct Headroom {
    /// Under `ulimit -d`, which counts private writable mappings.
    pub data: Option<u64>,
    /// Under `ulimit -v`, which counts all mappings.
    pub addresses: Option<u64>,
}

impl Headroom {
    pub fn least(self) -> Option<u64> {
        self.data.into_iter().chain(self.addresses).min()
    }
}

/// Returns the lower of the two limits.
pub fn least() -> Option<u64> {
    system::limits().least()
}

/// Returns what the limits leave now.
pub fn headroom() -> Headroom {
    let limits = system::limits();
    if limits.least().is_none() {
        return limits;
    }
    let mapped = mapped::read().unwrap_or_default();
    Headroom {
        data: limits.data.map(|limit| limit.saturating_sub(mapped.data)),
        addresses: limits.addresses.map(|limit| limit.saturating_sub(mapped.total)),
    }
}

#[cfg(target_os = "linux")]
mod system {
    use super::Headroom;
    use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit};

    /// Returns the headroom of a process that has mapped nothing.
    pub fn limits() -> Headroom {
        let soft = |resource| getrlimit(resource).ok().map(|(soft, _)| soft).filter(|soft| *soft != RLIM_INFINITY);
        let bytes = |resource| soft(resource).map(|soft| soft as _);
        Headroom { data: bytes(Resource::RLIMIT_DATA), addresses: bytes(Resource::RLIMIT_AS) }
    }
}

#[cfg(not(target_os = "linux"))]
mod system {
    use super::Headroom;

    pub fn limits() -> Headroom {
        Headroom { data: None, addresses: None }
    }
}
