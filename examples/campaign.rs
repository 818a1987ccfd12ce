//! Elects a leader. Run it once for each ID: `campaign ID 127.0.0.1:7400 127.0.0.1:7401 127.0.0.1:7402`

use std::time::Duration;
use synod::runtime::{Options, lock::Locks};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut args = std::env::args().skip(1);
    let id: usize = args.next().ok_or("usage: campaign ID ADDRESS...")?.parse()?;
    let locks = Locks::open(Options::new(format!("campaign-{id}"), id, args)).await?;
    loop {
        let guard = locks.campaign("scheduler", &format!("process {id}")).await?;
        tokio::select! {
            () = lead(guard.token()) => {}
            () = guard.lost() => eprintln!("another process may lead now"),
        }
        guard.release().await;
    }
}

async fn lead(token: u64) {
    loop {
        println!("leading with token {token}");
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}
