//! Finds how much memory the process may use, from which the default quota and history follow.

use std::fs;
use std::path::Path;

/// The assumption on systems without `/proc`.
const UNKNOWN: u64 = 8 << 30;

/// Returns the least of the machine's memory, the limits of the process's cgroups, and its resource limits, in bytes.
pub fn limit() -> u64 {
    limit_under(Path::new("/")).unwrap_or(UNKNOWN)
}

fn limit_under(root: &Path) -> Option<u64> {
    // A limit that is not set reads "max" or "unlimited".
    let number = |file: &Path, label: &str| -> Option<u64> {
        let text = fs::read_to_string(root.join(file)).ok()?;
        text.lines().find_map(|line| line.strip_prefix(label))?.split_whitespace().next()?.parse().ok()
    };
    let mut limits = vec![number(Path::new("proc/meminfo"), "MemTotal:").map(|kibibytes| kibibytes << 10)];
    limits.extend(["Max data size", "Max address space"].map(|label| number(Path::new("proc/self/limits"), label)));
    for line in fs::read_to_string(root.join("proc/self/cgroup")).unwrap_or_default().lines() {
        let (mount, file, group) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
            [_, "", group] => ("sys/fs/cgroup", "memory.max", group),
            [_, "memory", group] => ("sys/fs/cgroup/memory", "memory.limit_in_bytes", group),
            _ => continue,
        };
        let groups = Path::new(group.trim_start_matches('/')).ancestors();
        limits.extend(groups.map(|group| number(&Path::new(mount).join(group).join(file), "")));
    }
    limits.into_iter().flatten().min()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lowest_limit_applies() {
        let root = tempfile::tempdir().expect("a directory");
        assert_eq!(limit_under(root.path()), None);
        for (file, text, expected) in [
            ("proc/meminfo", "MemTotal:  8 kB\n", 8192),
            ("proc/self/limits", "Max data size  7000  9000  bytes\nMax address space  unlimited  unlimited\n", 7000),
            ("proc/self/cgroup", "4:memory:/docker/1\n0::/system.slice/kv.service\n", 7000),
            ("sys/fs/cgroup/system.slice/kv.service/memory.max", "max\n", 7000),
            ("sys/fs/cgroup/system.slice/memory.max", "6000\n", 6000),
            ("sys/fs/cgroup/memory/memory.limit_in_bytes", "5000\n", 5000),
        ] {
            let file = root.path().join(file);
            fs::create_dir_all(file.parent().expect("a parent")).and_then(|()| fs::write(&file, text)).expect("a file");
            assert_eq!(limit_under(root.path()), Some(expected), "{}", file.display());
        }
    }
}
