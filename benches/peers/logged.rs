//! Compares the logged broadcast with y-sync, the protocol of yrs. `cargo bench -p synod-peers --bench logged`.
//!
//! Three servers on one thread take turns typing characters into a yrs text. Each message is encoded, counted and
//! decoded; nothing is written to disk. The broadcast also maintains its log and takes snapshots, which y-sync leaves
//! to the application. The third server then misses some updates, and requests them from the first.

use std::collections::VecDeque;
use std::time::Instant;
use synod::broadcast::durable_causal::{BYTES, DurableCausal, Indication, Log, Request, Snapshot};
use synod::bytes::Bytes;
use synod::runtime::Core;
use synod::step::{Input, InputOf};
use synod_peers::{SERVERS, median};
use yrs::sync::{Awareness, DefaultProtocol, Message, Protocol, SyncMessage};
use yrs::updates::{decoder::Decode, encoder::Encode};
use yrs::{Doc, GetString, ReadTxn, StateVector, Text, Transact, Update};

const UPDATES: usize = 100_000;
const MISSED: usize = 10_000;
const RUNS: usize = 5;

/// Messages, each with its receiver.
type Sent = Vec<(usize, Vec<u8>)>;

trait Server {
    fn new(id: usize, document: Doc) -> Self;
    fn publish(&mut self, update: Vec<u8>) -> Sent;
    fn ask(&mut self) -> Sent;
    fn receive(&mut self, from: usize, message: &[u8]) -> Sent;
}

struct YSync(usize, Awareness);

impl Server for YSync {
    fn new(id: usize, document: Doc) -> Self {
        YSync(id, Awareness::new(document))
    }

    fn publish(&mut self, update: Vec<u8>) -> Sent {
        let message = Message::Sync(SyncMessage::Update(update)).encode_v1();
        (0..SERVERS).filter(|to| *to != self.0).map(|to| (to, message.clone())).collect()
    }

    fn ask(&mut self) -> Sent {
        vec![(0, Message::Sync(SyncMessage::SyncStep1(self.1.doc().transact().state_vector())).encode_v1())]
    }

    fn receive(&mut self, from: usize, message: &[u8]) -> Sent {
        DefaultProtocol.handle(&mut self.1, message).unwrap().iter().map(|answer| (from, answer.encode_v1())).collect()
    }
}

struct OnLog {
    core: Core<DurableCausal<Bytes>>,
    saved: Option<Log<Bytes, Bytes>>,
    document: Doc,
}

impl OnLog {
    fn step(&mut self, input: InputOf<DurableCausal<Bytes>>) -> Sent {
        let is_own = matches!(input, Input::Request(_));
        let effects = self.core.react(input).unwrap();
        self.saved = effects.saved.or(self.saved.take());
        for told in effects.indications {
            match told {
                Indication::Deliver(_) if is_own => {}
                Indication::Deliver(updates) => {
                    let mut transaction = self.document.transact_mut();
                    updates.iter().for_each(|update| {
                        transaction.apply_update(Update::decode_v1(&update.payload).unwrap()).unwrap()
                    });
                }
                Indication::SnapshotWanted(version) => {
                    let state = self.document.transact().encode_state_as_update_v1(&StateVector::default());
                    self.step(Input::Request(Request::Snapshot(Snapshot {
                        version,
                        parts: Vec::from_iter(state.chunks(BYTES).map(Bytes::from)).into(),
                    })));
                }
                other => panic!("nobody is away for a whole period: {other:?}"),
            }
        }
        effects.sent.iter().map(|(to, message)| (usize::from(*to), postcard::to_vec(message).unwrap())).collect()
    }
}

impl Server for OnLog {
    fn new(id: usize, document: Doc) -> Self {
        OnLog {
            core: Core::start(DurableCausal::bytes(SERVERS), id.into(), SERVERS, None).unwrap().0,
            saved: None,
            document,
        }
    }

    fn publish(&mut self, update: Vec<u8>) -> Sent {
        self.step(Input::Request(Request::Broadcast(update.into())))
    }

    fn ask(&mut self) -> Sent {
        self.step(Input::Timeout(())).into_iter().filter(|(to, _)| *to == 0).collect()
    }

    fn receive(&mut self, from: usize, message: &[u8]) -> Sent {
        self.step(Input::Wire { from: from.into(), message: postcard::from_bytes(message).unwrap() })
    }
}

/// Delivers messages and their replies, dropping those to absent servers. Returns the total bytes sent.
fn settle(servers: &mut [impl Server], from: usize, sent: Sent) -> usize {
    let (mut flying, mut bytes) = (VecDeque::from([(from, sent)]), 0);
    while let Some((from, sent)) = flying.pop_front() {
        for (to, message) in sent {
            bytes += message.len();
            flying.extend(servers.get_mut(to).map(|server| (to, server.receive(from, &message))));
        }
    }
    bytes
}

fn measure<S: Server>() -> [f64; 4] {
    let documents = [1, 2, 3].map(Doc::with_client_id);
    let texts = documents.each_ref().map(|document| document.get_or_insert_text("text"));
    let mut servers = [0, 1, 2].map(|id| S::new(id, documents[id].clone()));
    let type_letter = |servers: &mut [S], turn: usize| {
        let id = turn % servers.len();
        let mut transaction = documents[id].transact_mut();
        // Insert at the start, so that yrs spends no time finding the position.
        texts[id].insert(&mut transaction, 0, ["a", "b", "c"][id]);
        let update = transaction.encode_update_v1();
        drop(transaction);
        let sent = servers[id].publish(update);
        settle(servers, id, sent)
    };
    let began = Instant::now();
    let bytes: usize = (0..UPDATES).map(|turn| type_letter(&mut servers, turn)).sum();
    let rate = UPDATES as f64 / began.elapsed().as_secs_f64();
    (0..MISSED).for_each(|turn| _ = type_letter(&mut servers[..2], turn));
    let (began, question) = (Instant::now(), servers[2].ask());
    let (fetched, time) = (settle(&mut servers, 2, question), began.elapsed());
    let [first, _, last] = [0, 1, 2].map(|id| texts[id].get_string(&documents[id].transact()));
    assert!(first.len() == UPDATES + MISSED && first == last, "the copies differ");
    [rate, bytes as f64 / (2 * UPDATES) as f64, time.as_secs_f64() * 1e3, fetched as f64 / 1e3]
}

fn main() {
    let runs = [(); RUNS].map(|()| [measure::<OnLog>(), measure::<YSync>()]);
    println!("             updates/s       B/message catching up, ms catching up, kB");
    for (side, name) in ["logged", "y-sync"].into_iter().enumerate() {
        print!("{name}");
        (0..4).for_each(|column| print!("{:16.1}", median(runs.iter().map(|run| run[side][column]).collect())));
        println!();
    }
}
