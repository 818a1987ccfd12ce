//! Elects a leader. Run it once for each ID: `campaign ID 127.0.0.1:7400 127.0.0.1:7401 127.0.0.1:7402`

use std::time::Duration;
use synod::runtime::replica::{Context, MemoryStateMachine, Options, Replicated};

/// The number of reports, which only the leader may write.
#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Reports(u64);

impl MemoryStateMachine for Reports {
    /// The fencing token of the writer.
    type Command = u64;
    /// Whether the report was accepted.
    type Output = bool;
    type Query = ();
    type Answer = u64;

    fn apply_with(&mut self, context: &Context<'_>, token: u64) -> bool {
        let is_leader = context.holds_lock("reporter", token);
        self.0 += u64::from(is_leader);
        is_leader
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut args = std::env::args().skip(1);
    let id: usize = args.next().ok_or("usage: campaign ID ADDRESS...")?.parse()?;
    let reports = Replicated::open(Reports::default(), Options::new(format!("campaign-{id}"), id, args)).await?;
    loop {
        reports.locks().lead("reporter", &format!("process {id}"), |token| report(&reports, token)).await?;
    }
}

async fn report(reports: &Replicated<Reports>, token: u64) {
    while let Ok(true) = reports.propose(token).await {
        println!("leading with token {token}");
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}
