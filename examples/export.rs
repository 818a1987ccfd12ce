//! Copies the data of one Dynamo cluster into another, while both serve.

use synod::replication::dynamo::{Context, Dynamo};
use synod::runtime::{Config, dynamo::Client};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let directory = tempfile::tempdir()?;
    let dynamo = Dynamo::<String, String>::new(1, 0..1, (1, 1, 1))?;
    let old = Client::open(dynamo.clone(), Config::new(0, ["127.0.0.1:7465"]), directory.path().join("old")).await?;
    let new = Client::open(dynamo, Config::new(0, ["127.0.0.1:7466"]), directory.path().join("new")).await?;
    for item in ["milk", "tea"] {
        old.put("cart".into(), item.into(), Context::default()).await?;
    }

    for key in old.keys().await? {
        let (siblings, _) = old.get(key.clone()).await?;
        for value in siblings {
            // A context belongs to its own cluster. The default one keeps the values as siblings.
            new.put(key.clone(), value, Context::default()).await?;
        }
    }
    println!("the new cluster has {:?}", new.get("cart".into()).await?.0);
    Ok(())
}
