//! Shows what a power loss would leave of a directory, without disturbing its machine.

use super::Process;
use super::content::Content;
use super::disk::{ROOT, volume};
use crate::runtime::env::lock;
use std::path::Path;

/// The machine that holds the copies.
const AUDITOR: usize = usize::MAX;

pub fn is_durable(process: &Process, path: &Path) -> bool {
    keeps(process, path, Content::is_durable)
}

pub fn is_synced(process: &Process, path: &Path) -> bool {
    keeps(process, path, Content::is_synced)
}

fn keeps(process: &Process, path: &Path, is_kept: fn(&Content) -> bool) -> bool {
    !path.starts_with(&*ROOT)
        || process.faults(|faults| faults.has_damaged_file)
        || lock(&process.world().disk).keeps(path, is_kept)
}

/// Returns `None` if this call is not sampled, or the directory is real.
pub fn after_power_loss(
    process: &Process,
    directory: &Path,
    odds: usize,
    check: Box<dyn FnOnce(&Path) -> Result<(), String> + '_>,
) -> Option<Result<(), String>> {
    let world = process.world();
    let relative = directory.strip_prefix(volume(process.machine())).ok()?;
    if !world.is_strict
        || process.machine() == AUDITOR
        || process.faults(|faults| faults.has_damaged_file)
        || world.below(odds) != 0
    {
        return None;
    }
    let image = world.after_power_loss(process.machine());
    lock(&world.disk).replace(AUDITOR, image);
    Some(Process::start(world, AUDITOR).enter(|| check(&volume(AUDITOR).join(relative))))
}
