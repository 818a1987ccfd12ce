//! A node has a thread of its own.

use super::kept::Kept;
use super::puppet::{Do, Said, start};
use super::wire::Wire;
use std::time::{Duration, Instant};

#[tokio::test]
async fn a_timer_fires_while_the_application_blocks_its_runtime() {
    let node = start(&Wire::new(), &Kept::new()).await;
    let mut told = node.indications();
    node.request(vec![Do::Save(1), Do::Arm(1, 50, 50)]).await.unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    while told.try_next() != Some(Said::Fired(1)) {
        assert!(Instant::now() < deadline, "the timer has not fired");
        std::thread::sleep(Duration::from_millis(1));
    }
}
