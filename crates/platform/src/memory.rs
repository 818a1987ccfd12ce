//! The memory of the machine and of its processes, in bytes.

use crate::{cgroup, ulimit};
use sysinfo::{MemoryRefreshKind, Pid, ProcessRefreshKind, ProcessesToUpdate, System};

/// The memory that a machine is assumed to have if its operating system reports none. A browser reports none.
const ASSUMED: u64 = if cfg!(target_arch = "wasm32") { 2 << 30 } else { 8 << 30 };

/// Returns the most memory that this process may ever use: the least of the machine's memory, the limits of its
/// cgroups, and its resource limits.
pub fn limit() -> u64 {
    let groups = cgroup::enclosing().into_iter().map(|group| group.limit);
    groups.chain(ulimit::least()).fold(total(machine().as_ref()), u64::min)
}

/// Returns the memory that is available to this process now: on the machine, in its cgroups and under its resource
/// limits.
pub fn available() -> u64 {
    ulimit::headroom().least().into_iter().fold(available_physical(), u64::min)
}

/// Returns the memory that is available to this process now, on the machine and in its cgroups. If the operating
/// system does not report that, half of the machine's memory counts as available.
pub fn available_physical() -> u64 {
    let machine = machine();
    // macOS also counts the active pages of other programs as available.
    let available = machine.as_ref().map(|machine| match cfg!(target_os = "macos") {
        true => machine.total_memory().saturating_sub(machine.used_memory()),
        false => machine.available_memory(),
    });
    let available = available.and_then(reported).unwrap_or_else(|| total(machine.as_ref()) / 2);
    cgroup::enclosing().into_iter().map(|group| group.available).fold(available, u64::min)
}

/// Returns the resident memory of this process, if the operating system reports it.
pub fn resident() -> Option<u64> {
    #[cfg(target_arch = "wasm32")]
    let bytes = Some(core::arch::wasm32::memory_size::<0>() as u64 * 65_536);
    #[cfg(not(target_arch = "wasm32"))]
    let bytes = memory_stats::memory_stats().map(|stats| stats.physical_mem as u64);
    bytes
}

/// Returns the resident memory of the process with this ID, if it exists and the operating system reports it.
pub fn resident_of(process: u32) -> Option<u64> {
    let mut system = System::new().ok()?;
    let process = Pid::from_u32(process);
    let memory = ProcessRefreshKind::nothing().with_memory();
    system.refresh_processes_specifics(ProcessesToUpdate::Some(&[process]), false, memory);
    reported(system.process(process)?.memory())
}

/// Returns `None` on a platform that sysinfo does not support.
fn machine() -> Option<System> {
    let mut system = System::new().ok()?;
    system.refresh_memory_specifics(MemoryRefreshKind::nothing().with_ram());
    Some(system)
}

fn total(machine: Option<&System>) -> u64 {
    machine.and_then(|machine| reported(machine.total_memory())).or_else(installed).unwrap_or(ASSUMED)
}

/// sysinfo returns zero for what it cannot read.
fn reported(bytes: u64) -> Option<u64> {
    (bytes > 0).then_some(bytes)
}

/// Asks the kernel for the machine's memory. systemd's `ProcSubset` hides `/proc/meminfo` from a service, whose quota
/// would then follow [`ASSUMED`]. That file comes first, because some containers show their limit only there.
fn installed() -> Option<u64> {
    #[cfg(target_os = "linux")]
    return nix::sys::sysinfo::sysinfo().ok().map(|machine| machine.ram_total());
    #[cfg(not(target_os = "linux"))]
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALLOCATED: u64 = 64 << 20;

    #[test]
    fn all_amounts_are_in_bytes() {
        let _held = std::hint::black_box(vec![1_u8; ALLOCATED as usize]);
        let total = reported(machine().unwrap().total_memory()).expect("the machine reports its memory");
        let amounts = [resident(), resident_of(std::process::id()), Some(available()), Some(limit())];
        if cfg!(target_os = "linux") {
            // A container may show less in `/proc` than its host has.
            assert!((total / 2..total * 1000).contains(&installed().unwrap()));
        }
        let is_plausible = |bytes: &Option<u64>| bytes.is_some_and(|bytes| (ALLOCATED / 2..=total).contains(&bytes));
        assert!(amounts.iter().all(is_plausible), "{amounts:?} of {total}");
    }
}
