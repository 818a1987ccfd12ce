//! The memory limits of Linux's control groups, version 1 or 2.
//!
//! sysinfo counts a group's page cache as used, so after much I/O it reports no available memory. It also reports no
//! limit where systemd's `ProcSubset` hides `/proc/meminfo`.

use std::fs;
use std::path::Path;

/// The memory of a group that has a limit, in bytes.
#[derive(Debug, PartialEq, Eq)]
pub struct Group {
    pub limit: u64,
    pub available: u64,
}

/// Returns the groups that limit this process.
pub fn enclosing() -> Vec<Group> {
    listed(&fs::read_to_string("/proc/self/cgroup").unwrap_or_default(), Path::new("/sys/fs/cgroup"))
}

/// A limit also applies to nested groups, so ancestors count. In a container, the list may name directories that are
/// not visible, and `mount` itself is the container's group.
fn listed(list: &str, mount: &Path) -> Vec<Group> {
    let mut groups = Vec::new();
    for line in list.lines() {
        let (root, group) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
            [_, "", group] => (mount.to_path_buf(), group),
            [_, controllers, group] if controllers.split(',').any(|it| it == "memory") => (mount.join("memory"), group),
            _ => continue,
        };
        groups.extend(Path::new(group.trim_matches('/')).ancestors().filter_map(|group| read(&root.join(group))));
    }
    groups
}

/// The caches that the kernel reclaims before a group runs out of memory, as `memory.stat` names them. `file` and
/// `cache` would include tmpfs and shared memory, which stay.
const RECLAIMABLE: [&str; 3] = ["active_file", "inactive_file", "slab_reclaimable"];

/// The limits of a group, each as a file and the label of its line.
const LIMITS: [(&str, &str); 4] = [
    ("memory.max", ""),
    // Above it the kernel kills nothing, but throttles the group until it barely runs.
    ("memory.high", ""),
    ("memory.limit_in_bytes", ""),
    // The least limit of all ancestors in version 1, including those that a container cannot see.
    ("memory.stat", "hierarchical_memory_limit "),
];

fn read(directory: &Path) -> Option<Group> {
    let number = |file: &str, label: &str| -> Option<u64> {
        let text = fs::read_to_string(directory.join(file)).ok()?;
        text.lines().find_map(|line| line.strip_prefix(label)?.parse().ok())
    };
    let limit = LIMITS.into_iter().filter_map(|(file, label)| number(file, label)).min()?;
    let used = number("memory.current", "").or_else(|| number("memory.usage_in_bytes", "")).unwrap_or(0);
    // In version 1, only the totals include nested groups, as the usage does.
    let stat =
        |name| number("memory.stat", &format!("total_{name} ")).or_else(|| number("memory.stat", &format!("{name} ")));
    let reclaimable = RECLAIMABLE.into_iter().filter_map(stat).fold(0, u64::saturating_add);
    Some(Group { limit, available: limit.saturating_sub(used.saturating_sub(reclaimable)) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_enclosing_group_with_a_limit_is_found() {
        let mount = tempfile::tempdir().unwrap();
        let list = "5:devices:/other\n4:cpu,memory:/docker/a:b\n0::/slice/service\nnonsense\n";
        for (file, text, expected) in [
            ("other/memory.max", "1\n", &[][..]),
            ("slice/service/memory.max", "max\n", &[]),
            ("slice/memory.max", "1000\n", &[(1000, 1000)]),
            ("slice/memory.current", "500\n", &[(1000, 500)]),
            ("slice/memory.stat", "anon 400\ninactive_file_other 7\ninactive_file 100\n", &[(1000, 600)]),
            ("slice/memory.current", "2000\n", &[(1000, 0)]),
            ("memory/memory.limit_in_bytes", "800\n", &[(800, 800), (1000, 0)]),
            ("memory/memory.usage_in_bytes", "300\n", &[(800, 500), (1000, 0)]),
            ("memory/memory.stat", "inactive_file 1\ntotal_inactive_file 50\n", &[(800, 550), (1000, 0)]),
        ] {
            let path = mount.path().join(file);
            fs::create_dir_all(path.parent().unwrap()).and_then(|()| fs::write(&path, text)).unwrap();
            let expected = Vec::from_iter(expected.iter().map(|&(limit, available)| Group { limit, available }));
            assert_eq!(listed(list, mount.path()), expected, "{file}");
        }
    }

    #[test]
    fn the_least_limit_of_a_group_counts() {
        let inherited = "hierarchical_memory_limit 600\nhierarchical_memsw_limit 5\n";
        for (files, limit) in [
            ([("memory.max", "max\n"), ("memory.high", "max\n")], None),
            ([("memory.max", "max\n"), ("memory.high", "700\n")], Some(700)),
            ([("memory.max", "900\n"), ("memory.high", "700\n")], Some(700)),
            ([("memory.max", "500\n"), ("memory.high", "700\n")], Some(500)),
            ([("memory.limit_in_bytes", "9223372036854771712\n"), ("memory.stat", inherited)], Some(600)),
        ] {
            let group = tempfile::tempdir().unwrap();
            for (file, text) in files {
                fs::write(group.path().join(file), text).unwrap();
            }
            assert_eq!(read(group.path()), limit.map(|limit| Group { limit, available: limit }), "{files:?}");
        }
    }

    #[test]
    fn the_page_cache_is_available_but_shared_memory_is_not() {
        let version_2 = "anon 50\nfile 900\nshmem 200\ninactive_file 300\nactive_file 400\nslab_reclaimable 20\n";
        let version_1 = "cache 9\nactive_file 4\ninactive_file 3\ntotal_cache 900\ntotal_shmem 200\n\
                         total_inactive_file 300\ntotal_active_file 400\n";
        for (limit, usage, stat, available) in [
            ("memory.max", "memory.current", version_2, 730),
            ("memory.limit_in_bytes", "memory.usage_in_bytes", version_1, 710),
        ] {
            let group = tempfile::tempdir().unwrap();
            for (file, text) in [(limit, "1000\n"), (usage, "990\n"), ("memory.stat", stat)] {
                fs::write(group.path().join(file), text).unwrap();
            }
            assert_eq!(read(group.path()), Some(Group { limit: 1000, available }), "{limit}");
        }
    }
}
