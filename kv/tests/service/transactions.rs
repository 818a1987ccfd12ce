//! Transactions are atomic and strictly serializable, even while nodes are killed.

use crate::http::Client;
use crate::load::{Places, locked};
use crate::members::End;
use crate::nodes::{Engine, Nodes};
use crate::until;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;
use synod::consistency::recorded::{Told, Transaction, strictly_serializable};
use synod::random::Random;

const NODES: usize = 3;
const CLIENTS: u64 = 6;
const KILLS: usize = 25;
const KEYS: [&str; 4] = ["a", "b", "c", "d"];

type Found = Vec<(&'static str, Option<(u64, String)>)>;

#[test]
fn a_transaction_is_atomic() {
    let mut nodes = Nodes::start(Engine::Raft, 1);
    let mut client = Client::connect(nodes.addresses()[0]).expect("it serves");
    let mut ask = |body: &str| {
        let answer = client.ask("POST", "/txn", &[], body.as_bytes()).expect("an answer");
        (answer.status, answer.text())
    };
    let sell = r#"{
        "if": [{"key": "stock", "value": "1"}, {"key": "sold", "version": null}],
        "then": [{"put": "stock", "value": "0"}, {"put": "sold", "base64": "/w=="}, {"get": "stock"}],
        "else": [{"get": "stock"}, {"get": "sold"}]
    }"#;
    let answer = |(status, text): (u16, String)| {
        assert_eq!(status, 200, "{text}");
        serde_json::from_str::<Value>(&text).expect("JSON")
    };
    let nothing =
        json!([{"key": "stock", "version": null, "value": null}, {"key": "sold", "version": null, "value": null}]);
    let failed = json!({"key": "stock", "version": null});
    let expected = json!({"succeeded": false, "failed": failed, "version": "0", "found": nothing});
    assert_eq!(answer(ask(sell)), expected);
    // As an editor may have saved it.
    let stock = "\u{feff}{\r\n\"then\": [{\"put\": \"stock\", \"value\": \"1\"}]\r\n}\r\n";
    assert_eq!(answer(ask(stock))["version"], "1");
    let found = json!([{"key": "stock", "version": "1", "value": "1"}]);
    assert_eq!(answer(ask(sell)), json!({"succeeded": true, "failed": null, "version": "2", "found": found}));
    let found =
        json!([{"key": "stock", "version": "2", "value": "0"}, {"key": "sold", "version": "2", "base64": "/w=="}]);
    assert_eq!(answer(ask(sell))["found"], found);

    let many = format!("{{\"then\": [{}]}}", vec!["{\"get\": \"a\"}"; 129].join(","));
    let no_lease = r#"{"then": [{"put": "stock", "value": "9"}, {"put": "sold", "value": "9", "lease": 1}]}"#;
    for (body, expected) in
        [("", 400), ("{", 400), ("[]", 400), (r#"{"then": [{"put": ""}]}"#, 400), (many.as_str(), 413), (no_lease, 409)]
    {
        let (status, text) = ask(body);
        assert_eq!((status, text.lines().count()), (expected, 1), "{body}: {text}");
    }
    assert_eq!(answer(ask(sell))["found"], found, "nothing was done");
}

/// The state that the workload's clients share.
struct Work {
    seed: u64,
    places: Places,
    /// A logical clock for all clients.
    clock: AtomicU64,
    transactions: Mutex<Vec<Transaction<&'static str, String>>>,
    /// The number of transactions that changed something.
    changed: AtomicUsize,
    /// The number of transactions that got a response after a retry.
    repeated: AtomicUsize,
    ends: AtomicBool,
}

impl Work {
    /// Sends a transaction to a random node. Returns `None` if it is unavailable or times out.
    fn ask(&self, random: &mut Random, name: Option<&str>, body: &Value) -> Option<Value> {
        let place = locked(&self.places)[random.below(NODES)]?;
        let name = name.map(|name| ("Idempotency-Key", name));
        let mut client = Client::connect(place).ok()?;
        let answer = client.ask("POST", "/txn", name.as_slice(), body.to_string().as_bytes()).ok()?;
        match answer.status {
            200 => Some(answer.json()),
            503 | 504 => None,
            _ => panic!("{body} was answered in a way that it never is: {answer:?}"),
        }
    }

    fn now(&self) -> u64 {
        self.clock.fetch_add(1, Relaxed)
    }

    /// Repeatedly reads the keys, and overwrites two of them if they are unchanged.
    fn work(&self, client: u64) {
        let mut random = Random::new(self.seed ^ (client + 1));
        for number in 0.. {
            if self.ends.load(Relaxed) {
                return;
            }
            let called = self.now();
            let gets: Vec<Value> = KEYS.iter().map(|key| json!({ "get": key })).collect();
            let Some(read) = self.ask(&mut random, None, &json!({ "then": gets })) else { continue };
            let found = found(&read);
            let told = Told { at: self.now(), version: None, found: found.clone() };
            locked(&self.transactions).push(Transaction { called, writes: Vec::new(), answered: Some(told) });

            let first = random.below(KEYS.len());
            let second = (first + 1 + random.below(KEYS.len() - 1)) % KEYS.len();
            let seen = vec![found[first].clone(), found[second].clone()];
            let value = format!("{client}-{number}");
            let version = |held: &Option<(u64, String)>| held.as_ref().map(|(version, _)| version.to_string());
            let conditions: Vec<Value> =
                seen.iter().map(|(key, held)| json!({ "key": key, "version": version(held) })).collect();
            let puts: Vec<Value> = seen.iter().map(|(key, _)| json!({ "put": key, "value": value })).collect();
            let body = json!({ "if": conditions, "then": puts });
            let writes = seen.iter().map(|(key, _)| (*key, value.clone())).collect();
            let called = self.now();
            // Half of the transactions are retried with an idempotency key until they get a response.
            let name = (random.below(2) == 0).then_some(value.as_str());
            let mut times = 0;
            let answer = loop {
                times += 1;
                let answer = self.ask(&mut random, name, &body);
                if answer.is_some() || name.is_none() || self.ends.load(Relaxed) {
                    break answer;
                }
            };
            self.repeated.fetch_add(usize::from(times > 1), Relaxed);
            let answered = answer.map(|answer| {
                let version = (answer["succeeded"] == true).then(|| number_of(&answer["version"]));
                self.changed.fetch_add(usize::from(version.is_some()), Relaxed);
                Told { at: self.now(), version, found: if version.is_some() { seen } else { Vec::new() } }
            });
            locked(&self.transactions).push(Transaction { called, writes, answered });
        }
    }
}

fn number_of(version: &Value) -> u64 {
    version.as_str().and_then(|version| version.parse().ok()).expect("a version")
}

fn found(answer: &Value) -> Found {
    let held = |entry: &Value| entry["value"].as_str().map(|value| (number_of(&entry["version"]), value.to_string()));
    KEYS.into_iter().zip(answer["found"].as_array().expect("a list").iter().map(held)).collect()
}

#[test]
fn transactions_stay_strictly_serializable_when_nodes_are_killed() {
    let seed = crate::seed();
    let mut random = Random::new(seed);
    let mut nodes = Nodes::start(Engine::Raft, NODES);
    let places: Places = Arc::new(Mutex::new(nodes.addresses().into_iter().map(Some).collect()));
    let work = Work {
        seed,
        places: places.clone(),
        clock: AtomicU64::new(1),
        transactions: Mutex::default(),
        changed: AtomicUsize::new(0),
        repeated: AtomicUsize::new(0),
        ends: AtomicBool::new(false),
    };
    thread::scope(|scope| {
        let _end = End(&work.ends);
        (0..CLIENTS).for_each(|client| {
            _ = scope.spawn({
                let work = &work;
                move || work.work(client)
            })
        });
        for _ in 0..KILLS {
            thread::sleep(Duration::from_millis(random.below(100) as u64));
            let victim = random.below(NODES);
            nodes.kill(victim);
            locked(&places)[victim] = None;
            let address = nodes.resume(victim);
            locked(&places)[victim] = Some(address);
        }
        until("the clients have changed enough", || (work.changed.load(Relaxed) > KILLS).then_some(()));
    });
    let transactions = locked(&work.transactions);
    let (changed, repeated) = (work.changed.load(Relaxed), work.repeated.load(Relaxed));
    println!("{} transactions, {changed} of them with changes; {repeated} were asked for again", transactions.len());
    assert!(repeated > 0, "nobody had to ask again");
    assert_eq!(strictly_serializable(&transactions), Ok(()));
}
