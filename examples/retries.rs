//! Queues a job once, although its request is sent twice.

use std::time::{Duration, SystemTime};
use synod::runtime::replica::{Context, MemoryStateMachine, Options, OutputCodec, Replicated};

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Jobs(Vec<(SystemTime, String)>);

impl MemoryStateMachine for Jobs {
    /// A job, and its delay in seconds.
    type Command = (String, u32);
    /// The time at which the job is due.
    type Output = SystemTime;
    type Query = ();
    type Answer = usize;

    const OUTPUTS: OutputCodec<SystemTime> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, (job, delay): (String, u32)) -> SystemTime {
        let due = context.time() + Duration::from_secs(delay.into());
        self.0.push((due, job));
        due
    }

    fn query(&self, (): ()) -> usize {
        self.0.len()
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let jobs = Replicated::open(Jobs::default(), Options::new("jobs", 0, ["127.0.0.1:7400"])).await?;
    let first = jobs.propose_with_key("alice/order-17", ("send the invoice".into(), 60)).await?;
    let retry = jobs.propose_with_key("alice/order-17", ("send the invoice".into(), 60)).await?;
    assert_eq!(retry, first);
    println!("{} job is queued", jobs.read(()).await?);
    Ok(jobs.shutdown().await?)
}
