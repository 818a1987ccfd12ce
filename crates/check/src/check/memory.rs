//! The memory of the machine, and the part of it that this process uses.
//!
//! Both are read from the kernel on Linux. Elsewhere there is no default budget, and a given budget is compared with
//! the search's own allocations for its states.

use std::fs;
use std::path::{Path, PathBuf};

/// Returns the resident memory of this process in bytes, if the operating system reports it.
pub fn resident() -> Option<u64> {
    kibibytes(&fs::read_to_string("/proc/self/status").ok()?, "VmRSS:")
}

/// Returns the bytes of memory available to this process: the machine's available memory or the remaining allowance of
/// an enclosing cgroup, whichever is less.
pub fn available() -> Option<u64> {
    let machine = kibibytes(&fs::read_to_string("/proc/meminfo").ok()?, "MemAvailable:")?;
    let groups = groups(&fs::read_to_string("/proc/self/cgroup").unwrap_or_default());
    groups.iter().filter_map(|group| group_allows(group)).chain([machine]).min()
}

/// Returns the directories of the control groups of a process, given the kernel's list of them (version 1 or 2). A
/// limit applies to all groups within, so the groups around them are included. Inside a container the list may name
/// directories that cannot be seen there; the outermost directory is the container's own.
fn groups(listed: &str) -> Vec<PathBuf> {
    let mut directories = Vec::new();
    for line in listed.lines() {
        let [_, controllers, group] = line.splitn(3, ':').collect::<Vec<_>>()[..] else { continue };
        let root = match controllers {
            "" => "/sys/fs/cgroup",
            some if some.split(',').any(|controller| controller == "memory") => "/sys/fs/cgroup/memory",
            _ => continue,
        };
        let group = format!("{root}{}", group.trim_end_matches('/'));
        directories.extend(
            Path::new(&group).ancestors().take_while(|directory| directory.starts_with(root)).map(Path::to_path_buf),
        );
    }
    directories
}

/// Returns the memory left under a cgroup's limit. The page cache counts as used, except for inactive files, which can
/// be reclaimed.
fn group_allows(group: &Path) -> Option<u64> {
    let text = |file: &str| fs::read_to_string(group.join(file)).ok();
    let number = |file: &str| -> Option<u64> { text(file)?.trim().parse().ok() };
    let limit = number("memory.max").or_else(|| number("memory.limit_in_bytes"))?;
    let used = number("memory.current").or_else(|| number("memory.usage_in_bytes"))?;
    let statistics = text("memory.stat").unwrap_or_default();
    let idle = |key: &str| -> Option<u64> {
        statistics.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(' ')?.parse().ok())
    };
    let idle = idle("total_inactive_file").or_else(|| idle("inactive_file")).unwrap_or(0);
    Some(limit.saturating_sub(used.saturating_sub(idle)))
}

fn kibibytes(text: &str, key: &str) -> Option<u64> {
    let line = text.lines().find(|line| line.starts_with(key))?;
    let number = line.split_whitespace().nth(1)?;
    Some(number.parse::<u64>().ok()? * 1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proc_status_fields_are_parsed() {
        assert_eq!(kibibytes("VmPeak: 9 kB\nVmRSS:\t  12 kB\n", "VmRSS:"), Some(12 * 1024));
        assert_eq!(kibibytes("", "VmRSS:"), None);
    }

    #[test]
    fn enclosing_cgroups_are_found() {
        let found = |listed| groups(listed).iter().map(|path| path.display().to_string()).collect::<Vec<_>>();
        assert_eq!(found("0::/a/b\n"), ["/sys/fs/cgroup/a/b", "/sys/fs/cgroup/a", "/sys/fs/cgroup"]);
        let first_version = "5:devices:/a\n4:cpu,memory:/b:c\n0::/\n";
        assert_eq!(found(first_version), ["/sys/fs/cgroup/memory/b:c", "/sys/fs/cgroup/memory", "/sys/fs/cgroup"]);
        assert_eq!(found("nonsense\n"), [""; 0]);
    }

    #[test]
    fn remaining_cgroup_memory_is_computed() {
        let directory = std::env::temp_dir().join(format!("synod-memory-{}", std::process::id()));
        fs::create_dir_all(&directory).expect("a directory");
        let write = |file: &str, text: &str| fs::write(directory.join(file), text).expect("a file");
        write("memory.max", "max\n");
        write("memory.current", "500\n");
        assert_eq!(group_allows(&directory), None, "no limit");
        write("memory.max", "1000\n");
        assert_eq!(group_allows(&directory), Some(500));
        write("memory.stat", "anon 400\ninactive_file_other 7\ninactive_file 100\n");
        assert_eq!(group_allows(&directory), Some(600));
        write("memory.current", "2000\n");
        assert_eq!(group_allows(&directory), Some(0));
        fs::remove_dir_all(&directory).expect("it is there");
    }
}
