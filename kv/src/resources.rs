//! Resource metrics of a node: memory, open files and disk space. Process metrics have the standard Prometheus names.

use metrics::{describe_gauge, gauge};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod_platform::{files, memory};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

/// The sampling interval.
const PAUSE: Duration = Duration::from_secs(5);

/// Updates the metrics while the node runs. `directory` is its data directory.
pub async fn measure((cluster, node): (String, usize), directory: PathBuf) {
    let disk = gauge!("synod_disk_bytes", "cluster" => cluster, "node" => node.to_string());
    loop {
        let directory = directory.clone();
        // A hung disk blocks only this task.
        if let Ok((of_program, bytes)) = spawn_blocking(move || (of_program(), bytes_in(&directory))).await {
            for (name, now) in of_program {
                if let Some(now) = now {
                    gauge!(name).set(now as f64);
                }
            }
            disk.set(bytes as f64);
        }
        sleep(PAUSE).await;
    }
}

fn of_program() -> [(&'static str, Option<usize>); 3] {
    [
        ("process_resident_memory_bytes", memory::resident().map(|bytes| bytes as usize)),
        (
            "process_open_fds",
            fs::read_dir("/proc/self/fd").or_else(|_| fs::read_dir("/dev/fd")).ok().map(Iterator::count),
        ),
        ("process_max_fds", files::open_limit()),
    ]
}

/// Returns the total size of the files in a directory.
fn bytes_in(directory: &Path) -> u64 {
    let files = fs::read_dir(directory).into_iter().flatten().flatten();
    files.filter_map(|file| file.metadata().ok()).filter(fs::Metadata::is_file).map(|file| file.len()).sum()
}

/// Registers the descriptions of the metrics. Call it after installing the recorder.
pub fn describe() {
    describe_gauge!("synod_disk_bytes", "Size of the files in the data directory, in bytes");
    describe_gauge!("process_resident_memory_bytes", "Resident memory size in bytes");
    describe_gauge!("process_open_fds", "Number of open file descriptors, including connections");
    describe_gauge!("process_max_fds", "Maximum number of open file descriptors");
}
