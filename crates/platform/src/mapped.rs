//! The memory that this process has mapped. Only Linux reports it.

/// Amounts in bytes.
#[derive(Clone, Copy, Default)]
pub struct Mapped {
    /// All mappings.
    pub total: u64,
    /// Private writable mappings, including the main stack.
    pub data: u64,
    /// Resident memory that is neither a file nor shared.
    pub anonymous: u64,
}

#[cfg(target_os = "linux")]
pub fn read() -> Option<Mapped> {
    use nix::unistd::{SysconfVar, sysconf};
    use procfs_core::FromRead;

    let pages = procfs_core::process::StatM::from_file("/proc/self/statm").ok()?;
    let page = u64::try_from(sysconf(SysconfVar::PAGE_SIZE).ok()??).ok()?;
    let anonymous = pages.resident.saturating_sub(pages.shared);
    Some(Mapped { total: pages.size * page, data: pages.data * page, anonymous: anonymous * page })
}

#[cfg(not(target_os = "linux"))]
pub fn read() -> Option<Mapped> {
    None
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use std::hint::black_box;

    #[test]
    fn untouched_memory_is_mapped_but_not_resident() {
        const TOUCHED: u64 = 32 << 20;
        const UNTOUCHED: u64 = 256 << 20;
        let _touched = black_box(vec![1_u8; TOUCHED as usize]);
        let _untouched = black_box(Vec::<u8>::with_capacity(UNTOUCHED as usize));
        let Mapped { total, data, anonymous } = read().unwrap();
        assert!(anonymous >= TOUCHED / 2 && data >= anonymous + UNTOUCHED / 2, "{anonymous} of {data}");
        assert!(total > data, "{data} of {total}");
    }
}
