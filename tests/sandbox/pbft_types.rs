//! PBFT with real signatures, on commands that use serde's attributes.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Request, StateMachine};
use synod::quorum::Byzantine;
use synod::runtime::{Config, Encoding, pbft, replica::Sandbox};
use synod::signature::Ed25519;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Event {
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<u8>,
    #[serde(flatten)]
    labels: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Events(Vec<Event>);

impl StateMachine for Events {
    type Command = Event;
    type Output = Option<Event>;
    type Part = Event;

    fn apply(&mut self, event: &Event) -> Option<Event> {
        self.0.push(event.clone());
        self.0.iter().nth_back(1).cloned()
    }

    fn snapshot(&self) -> Vec<Event> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Event>) {
        self.0 = parts.cloned().collect();
    }
}

fn event(number: u8) -> Event {
    Event { user: number.is_multiple_of(2).then_some(number), labels: [(format!("key {number}"), "x".into())].into() }
}

#[tokio::test(start_paused = true)]
async fn flattened_and_skipped_fields_survive_checkpoints_and_restarts() {
    let sandbox = Sandbox::new(4);
    let open = async |id: usize, encoding| {
        let keys = Ed25519::new("test", &[id as u8; 32], [0, 1, 2, 3].map(|id| Ed25519::public_key(&[id; 32])));
        let process = Pbft::new(Byzantine::new(4, 1).unwrap(), Events::default(), keys).checkpoint_interval(2);
        let mut config = Config::new(id, (0..4).map(|id| sandbox.address(id)));
        config.encoding = encoding;
        sandbox.run(id, pbft::open(process, config, sandbox.directory(id))).await
    };
    assert!(open(0, Some(Encoding::Postcard)).await.is_err_and(|error| error.to_string().contains("only CBOR")));
    for numbers in [0..4, 4..8] {
        let all = tokio::try_join!(open(0, None), open(1, None), open(2, None), open(3, None)).unwrap();
        for number in numbers {
            let request = Request::Propose { number: 1, command: event(number) };
            let response = all.1.call(request, Request::is_answered_by).await.unwrap();
            let (index, output) = (u64::from(number) + 1, number.checked_sub(1).map(event));
            assert_eq!(response, Indication::Applied { number: 1, index, output });
        }
        for process in <[_; 4]>::from(all) {
            process.shutdown().await.unwrap();
        }
    }
}
