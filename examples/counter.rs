//! A durable, replicated counter. Run it once for each ID: `counter ID 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002`

use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{Options, Replica};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Counter(u64);

impl StateMachine for Counter {
    type Command = u64;
    type Output = u64;
    type Part = u64;

    fn apply(&mut self, by: &u64) -> u64 {
        self.0 = self.0.saturating_add(*by);
        self.0
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.sum();
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut args = std::env::args().skip(1);
    let id: usize = args.next().ok_or("usage: counter ID ADDRESS...")?.parse()?;
    let counter = Replica::open(Counter(0), Options::new(format!("counter-{id}"), id, args)).await?;
    loop {
        match counter.propose(1).await {
            Ok(count) => println!("{count}"),
            Err(error) => eprintln!("{error}"),
        }
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    }
}
