//! The memory of the machine, and the part of it that this process uses.

use synod_platform::memory;

/// Returns the resident memory of this process in bytes, if the operating system reports it.
pub fn resident() -> Option<u64> {
    memory::resident()
}

/// Returns the bytes of memory available to this process: the machine's available memory or the remaining allowance of
/// an enclosing cgroup, whichever is less. It is never `None`: if the operating system reports neither, it is an
/// estimate.
pub fn available() -> Option<u64> {
    Some(memory::available())
}
