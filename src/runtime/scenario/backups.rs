//! The machines that store backups, and the damage of their files.

use super::cluster::DELAY;
use super::operator::Target;
use super::run::Run;
use super::service::Service;
use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::simulated::{Operation, disk};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// The first of the machines that store one backup each.
const BACKUP_MACHINES: usize = 1 << 20;

impl<S: Service> Target<S> {
    /// Calls `write` with a new file and its machine, which may fail meanwhile, and loses its power afterwards.
    pub async fn write_backup<T: Send + 'static, F: Future<Output = Option<T>> + Send + 'static>(
        &mut self,
        write: impl FnOnce(PathBuf, usize) -> F,
    ) -> Option<(PathBuf, T)> {
        let run = self.cluster.run.clone();
        self.note("back up");
        let machine = BACKUP_MACHINES + run.next_number() as usize;
        let failing = (self.pick(&[Operation::Write, Operation::Sync]), self.any_magnitude(0..=7));
        run.world.faults(machine, |faults| {
            faults.disk_delay = DELAY;
            faults.failing = run.one_in(4).then_some(failing);
        });
        let file = disk::volume(machine).join("backup");
        let process = run.start(machine);
        let result = process.run(Box::pin(write(file.clone(), machine))).await;
        process.terminate().await;
        run.world.lose_power(machine);
        let result = result??;
        if !fs::exists(&file) {
            run.fail("a power loss has deleted a backup".into());
        }
        Some((file, result))
    }
}

impl Run {
    pub fn has_disk_failed(&self, machine: usize) -> bool {
        self.world.faults(machine, |faults| faults.failed_at.is_some())
    }

    /// Returns a copy of a file that has a flipped bit, or is truncated.
    pub fn damaged_copy(&self, file: &Path) -> PathBuf {
        let damaged = file.with_extension(format!("damaged-{}", self.next_number()));
        // If the disk fails, the copy is missing or truncated, which is as good a mistake.
        let _ = self.copy_with_damage(file, &damaged);
        damaged
    }

    fn copy_with_damage(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut bytes = fs::read(from)?;
        let position = self.world.below(bytes.len());
        match self.world.below(3) {
            0 => bytes[position] ^= 1 << self.world.below(8),
            1 => bytes.truncate(position),
            _ => bytes.truncate(position - position % 4096),
        }
        File::open(to, Mode::Truncate)?.write_all(&bytes)
    }
}
