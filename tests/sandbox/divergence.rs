//! Replicas of a machine on disk, and of a checkable one, whose states differ.

use crate::chain::{Chain, FAULTY};
use std::time::Duration;
use synod::runtime::replica::{Error, Replica, Sandbox};
use tokio::time::timeout;

#[tokio::test(start_paused = true)]
async fn the_replica_that_differs_stops() {
    for is_on_disk in [false, true] {
        let sandbox = Sandbox::new(3);
        let open = async |id| match is_on_disk {
            true => Replica::open_on_disk(Chain::default(), sandbox.options(id)).await.unwrap(),
            false => Replica::open(Chain::default(), sandbox.options(id)).await.unwrap(),
        };
        let all = [open(0).await, open(1).await, open(2).await];
        all[0].propose((1, FAULTY.into())).await.unwrap();
        let mut errors = Vec::new();
        for replica in &all {
            errors.extend(timeout(Duration::from_secs(12), replica.stopped()).await);
        }
        assert!(matches!(errors[..], [Error::Diverged(_)]), "{errors:?}");
    }
}
