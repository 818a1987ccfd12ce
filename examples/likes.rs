//! A custom CRDT: a grow-only counter that three servers increment without coordination, and that survives restarts.

use std::error::Error;
use synod::broadcast::durable_causal::Logged;
use synod::crdt::{Crdt, Dot, Indication, Mergeable, Refusal, Replica, Request, Versioned};
use synod::runtime::store::{Disk, Owner, disk::Changes};
use synod::runtime::{Node, transport::memory::Hub};
use synod::stack::Stack;
use synod::time::vector::VectorClock;

/// The number of likes that each server has accepted. Totals alone could not be merged.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Likes([u64; 3]);

impl Crdt for Likes {
    type Edit = u64; // the increment
    type Update = u64;
    type Change = u64; // the new total

    fn prepare(&self, _: Dot, more: u64) -> Result<u64, Refusal> {
        Ok(more)
    }

    fn apply(&mut self, dot: Dot, more: u64) -> Vec<u64> {
        self.0[usize::from(dot.author)] += more;
        vec![self.0.iter().sum()]
    }
}

impl Mergeable for Likes {
    type Part = [u64; 3];

    fn merge(&mut self, _: &VectorClock, other: &Versioned<Self>) -> Vec<u64> {
        self.0 = std::array::from_fn(|server| self.0[server].max(other.value.0[server]));
        vec![self.0.iter().sum()]
    }

    fn parts(&self) -> Vec<[u64; 3]> {
        vec![self.0]
    }

    fn from_parts(parts: &[[u64; 3]]) -> Self {
        Likes(parts.first().copied().unwrap_or_default())
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let (directory, hub) = (tempfile::tempdir()?, Hub::default());
    let start = async |id: usize, is_new| -> Result<_, Box<dyn Error>> {
        let (directory, owner) = (
            directory.path().join(id.to_string()),
            Owner { cluster: "post".into(), node: id.into(), algorithm: "likes".into() },
        );
        let store = if is_new { Disk::<_, Changes>::create(directory, &owner) } else { Disk::open(directory, &owner) };
        let replica = Stack::new(Replica::on_log(Likes::default()), Logged::new(3).period(4));
        Ok(Node::builder(replica).id(id).processes(3).transport(hub.transport()).store(store?).start().await?)
    };
    // Each server accepts likes while the other two are down.
    for id in 0..3 {
        let alone = start(id, true).await?;
        for number in 1..=10 {
            alone.call(Request::Edit { number, edit: number }, Request::is_answered_by).await?;
        }
        alone.shutdown().await?;
    }
    let nodes = [start(0, false).await?, start(1, false).await?, start(2, false).await?];
    for node in &nodes {
        while let Some(told) = node.indications().next().await {
            if let Indication::Changed { version, changes } = told
                && version.events() == 30
            {
                println!("{} likes", changes.last().ok_or("no change")?);
                break;
            }
        }
    }
    Ok(())
}
