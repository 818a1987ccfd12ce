//! A store does its deferred work while the node has nothing to save.

use super::puppet::{Do, Puppet};
use super::wire::Wire;
use super::{soon, until};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use synod::runtime::{Node, Store};

/// Units of work that each save defers.
const WORK: u32 = 5;

/// A store that saves nothing, and counts deferred and completed work.
struct Busy {
    left: u32,
    done: Arc<AtomicU32>,
    /// The work fails after this many units.
    fails_after: u32,
}

#[derive(Debug)]
struct Broken;

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the disk is worn out")
    }
}

impl std::error::Error for Broken {}

impl Store<u64> for Busy {
    type Error = Broken;

    fn start(&mut self) -> Result<(u64, Option<u64>), Broken> {
        Ok((1, None))
    }

    fn save(&mut self, _: &u64) -> Result<(), Broken> {
        self.left += WORK;
        Ok(())
    }

    fn catch_up(&mut self) -> Result<bool, Broken> {
        if self.left > 0 {
            if self.done.load(Relaxed) == self.fails_after {
                return Err(Broken);
            }
            self.left -= 1;
            self.done.fetch_add(1, Relaxed);
        }
        Ok(self.left > 0)
    }
}

#[tokio::test]
async fn deferred_work_is_done_between_and_after_saves() {
    let done = Arc::new(AtomicU32::new(0));
    let store = Busy { left: 0, done: done.clone(), fails_after: u32::MAX };
    let node = Node::builder(Puppet::default()).processes(1).transport(Wire::new()).store(store).start().await.unwrap();
    for saves in 1..=3 {
        soon(node.request(vec![Do::Save(saves.into())])).await.unwrap();
        until(|| done.load(Relaxed) == saves * WORK).await;
    }
    soon(node.shutdown()).await.unwrap();
}

#[tokio::test]
async fn failed_deferred_work_stops_the_node_at_the_next_save() {
    let done = Arc::new(AtomicU32::new(0));
    let store = Busy { left: 0, done: done.clone(), fails_after: 2 };
    let node = Node::builder(Puppet::default()).processes(1).transport(Wire::new()).store(store).start().await.unwrap();
    soon(node.request(vec![Do::Save(1)])).await.unwrap();
    until(|| done.load(Relaxed) == 2).await;
    let error = soon(node.request(vec![Do::Save(2)])).await.unwrap_err();
    assert_eq!(error.to_string(), "storage failed: the disk is worn out");
}
