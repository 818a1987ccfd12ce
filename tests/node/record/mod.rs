//! Node recordings and their replay.

mod broken;
mod changed;
mod merged;
mod replayed;
mod rotation;

use crate::node::kept::{Fate, Kept};
use crate::node::puppet::{Do, Puppet, Said};
use crate::node::wire::Wire;
use crate::node::{soon, until};
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod::consensus::paxos::{Acceptor, Message, Paxos};
use synod::consensus::{Decide, Propose};
use synod::quorum::Majority;
use synod::runtime::replay::{History, Records, Replayed, history};
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node};

type Value = String;
type Acceptors = Paxos<Value, Majority>;
type Member = Handle<Propose<Value>, Decide<Value>>;

fn acceptors(processes: usize) -> Acceptors {
    Paxos::new(Majority::new(processes))
}

async fn member(id: usize, hub: &Hub<Message<Value>>, kept: &Kept<Acceptor<Value>>, directory: &Path) -> Member {
    let node = Node::builder(acceptors(3)).id(id).processes(3).transport(hub.transport()).store(kept.store());
    node.recorded_as("paxos").record_in(directory).start().await.unwrap()
}

/// Proposes until there is a decision, as applications of Paxos do.
async fn decides(member: &Member, value: &str) -> Value {
    soon(async {
        loop {
            // A decision is indicated once, possibly before the proposal, so `call` would miss it.
            member.request(Propose(value.to_string())).await.unwrap();
            if let Ok(decided) = tokio::time::timeout(Duration::from_millis(200), member.indications().next()).await {
                return decided.unwrap().0;
            }
        }
    })
    .await
}

/// Starts three processes, and waits until all have decided on tea.
async fn three_decide(hub: &Hub<Message<Value>>, stores: &[Kept<Acceptor<Value>>; 3], directory: &Path) -> Vec<Member> {
    let mut members = Vec::new();
    for (id, store) in stores.iter().enumerate() {
        members.push(member(id, hub, store, directory).await);
    }
    assert_eq!(decides(&members[0], "tea").await, "tea");
    for other in &members[1..] {
        soon(other.indications().next()).await;
    }
    members
}

/// Three processes decide. One crashes in a save with outcome `fate`, restarts, and proposes another value.
async fn three_with_a_crash(fate: Fate, directory: &Path) {
    let (hub, stores) = (Hub::default(), [Kept::new(), Kept::new(), Kept::new()]);
    let mut members = three_decide(&hub, &stores, directory).await;
    let failing = stores[1].clone().fates([fate]);
    soon(members[0].request(Propose("milk".to_string()))).await.unwrap();
    until(|| members[1].status().stopped.is_some()).await;
    until(|| !failing.is_open()).await;
    members[1] = member(1, &hub, &stores[1], directory).await;
    assert_eq!(decides(&members[1], "coffee").await, "tea");
    // No majority needed the third process, so it may be far behind.
    let last = stores[1].value().and_then(|acceptor| acceptor.promised);
    until(|| stores[2].value().and_then(|acceptor| Some(acceptor.vote?.ballot)) >= last).await;
    for member in &members {
        soon(member.shutdown()).await.unwrap();
    }
}

/// Returns the replay result and the history of each node.
fn all_replayed(directory: &Path) -> (Vec<Replayed>, Vec<History<Acceptors>>) {
    let records = Records::open([directory]).unwrap();
    records.nodes.iter().map(|record| history(record, acceptors).unwrap()).unzip()
}

/// Starts a recording puppet as one of two processes. The test controls its peer.
async fn puppet(wire: &Wire, kept: &Kept<u64>, directory: &Path) -> Handle<Vec<Do>, Said> {
    let node = Node::builder(Puppet::default()).processes(2).seed(7).transport(wire.clone()).store(kept.store());
    node.recorded_as("puppet").record_in(directory).start().await.unwrap()
}

fn puppet_replayed(directory: &Path) -> Replayed {
    let records = Records::open([directory]).unwrap();
    synod::runtime::replay::replay(&records.nodes[0], |_| Puppet::default()).unwrap()
}

/// Returns the path and the lines of the first file of an incarnation.
fn lines(directory: &Path, node: usize, life: u64) -> (PathBuf, Vec<String>) {
    let file = directory.join(format!("node-{node}.life-{life}.part-0.ndjson"));
    let text = std::fs::read_to_string(&file).unwrap();
    (file, text.lines().map(str::to_string).collect())
}

/// Replaces the contents of a file with `lines`.
fn rewrite(file: &Path, lines: &[String]) {
    std::fs::write(file, lines.iter().map(|line| format!("{line}\n")).collect::<String>()).unwrap();
}
