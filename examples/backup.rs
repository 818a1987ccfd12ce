//! Restores a backup into a new cluster of three replicas, and then recovers that cluster from its last survivor.

mod process;

use std::path::Path;
use synod::runtime::replica::{Error, MemoryStateMachine, Options, Replicated};

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Total(u64);

impl MemoryStateMachine for Total {
    type Command = u64;
    type Output = ();
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _index: u64, amount: u64) {
        self.0 += amount;
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let directory = tempfile::tempdir()?;
    let path = |name: &str| directory.path().join(name);
    let founders = Vec::from_iter(process::free_addresses(3).split(' ').map(String::from));

    let original = Replicated::open(Total::default(), Options::new(path("original"), 0, [&founders[0]])).await?;
    original.propose(5).await?;
    original.backup(path("total.backup")).await?;
    original.propose(100).await?; // The backup lacks this command.
    original.shutdown().await?;

    let mut restored = Vec::new();
    for id in 0..founders.len() {
        restored.push(restore(&path(&format!("restored-{id}")), id, &founders, &path("total.backup")).await?);
    }
    println!("the restored total is {}", restored[0].read(()).await?);
    restored[0].propose(1).await?;
    for replica in &restored {
        replica.shutdown().await?;
    }

    let recovered = recover(&path("recovered"), &founders[0], &path("restored-0")).await?;
    println!("the recovered total is {}", recovered.read(()).await?);
    Ok(recovered.shutdown().await?)
}

/// Starts founder `id` of a new cluster, whose state is that of the backup.
async fn restore(directory: &Path, id: usize, founders: &[String], backup: &Path) -> Result<Replicated<Total>, Error> {
    let options = Options::new(directory, id, founders).replace_if_wiped().restore(backup);
    Replicated::open(Total::default(), options).await
}

/// Starts a new cluster of one replica, whose state comes from the directory of a stopped survivor.
async fn recover(directory: &Path, address: &str, survivor: &Path) -> Result<Replicated<Total>, Error> {
    let options = Options::new(directory, 0, [address]).recover_with_data_loss(survivor);
    Replicated::open(Total::default(), options).await
}
