//! The memory of the machine, and the part of it that this process uses.

use synod_platform::memory;

/// Returns the resident memory of this process in bytes, if the operating system reports it.
pub fn resident() -> Option<u64> {
    memory::resident()
}

/// Returns the bytes of memory available to this process: the least of the machine's available memory and of what
/// its cgroups and ulimits leave. It is never `None`: if the operating system reports nothing, it is an estimate.
pub fn available() -> Option<u64> {
    Some(memory::available())
}
