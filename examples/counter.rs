//! Durable, replicated counters. Run it once for each ID: `counter ID 127.0.0.1:7400 127.0.0.1:7401 127.0.0.1:7402`

use std::collections::HashMap;
use synod::runtime::replica::{MemoryStateMachine, Options, Replicated};

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Counters(HashMap<String, f64>);

impl MemoryStateMachine for Counters {
    type Command = (String, f64);
    type Output = f64;
    type Query = String;
    type Answer = Option<f64>;

    fn apply(&mut self, _index: u64, (name, amount): (String, f64)) -> f64 {
        *self.0.entry(name).and_modify(|sum| *sum += amount).or_insert(amount)
    }

    fn query(&self, name: String) -> Option<f64> {
        self.0.get(&name).copied()
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut args = std::env::args().skip(1);
    let id: usize = args.next().ok_or("usage: counter ID ADDRESS...")?.parse()?;
    let counters = Replicated::open(Counters::default(), Options::new(format!("counter-{id}"), id, args)).await?;
    loop {
        match counters.propose(("visits".into(), 1.0)).await {
            Ok(sum) => println!("{sum}"),
            Err(error) => eprintln!("{error}"),
        }
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    }
}
