//! Shares a map between two replicas, backs it up, and restores it into a new cluster.

use synod::runtime::{Config, crdt::Map};

type Settings = Map<String, u32>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let directory = tempfile::tempdir()?;
    let path = |name| directory.path().join(name);
    // The third address is a spare, for a replacement.
    let config = |id| Config::new(id, ["127.0.0.1:7460", "127.0.0.1:7461", "127.0.0.1:7462"]);

    let first = Settings::open(Default::default(), config(0), path("first")).await?;
    let second = Settings::open(Default::default(), config(1), path("second")).await?;
    first.insert("volume".into(), 7).await?;
    second.subscribe().wait_for(|version| version.events() == 1).await?;
    second.backup(path("backup")).await?;
    first.shutdown().await?;
    second.shutdown().await?;

    let restored = Settings::restore(path("backup"), config(0), path("restored")).await?;
    println!("the volume is {:?}", restored.get(&"volume".into()).await?);
    Ok(restored.shutdown().await?)
}
