//! Replicates a text document of the CRDT library yrs on three server processes, which are killed and restarted.
//!
//! A server persists nothing itself. It passes its updates to the durable broadcast, applies the delivered updates, and
//! provides a snapshot on request.

mod process;

use process::{Process, addresses};
use std::error::Error;
use std::io::stdin;
use std::path::Path;
use synod::broadcast::durable_causal::{BYTES, DurableCausal, Indication, Request, Snapshot};
use synod::bytes::Bytes;
use synod::runtime::store::disk::Changes;
use synod::runtime::{Handle, Node, transport::tcp::Tcp};
use yrs::updates::decoder::Decode;
use yrs::{Doc, GetString, ReadTxn, StateVector, Text, Transact, Update};

type Fallible<T = ()> = Result<T, Box<dyn Error>>;

/// Handles an indication of the broadcast. This is all the glue between the two libraries.
async fn take(
    told: Indication<Bytes, Bytes>,
    document: &Doc,
    node: &Handle<Request<Bytes, Bytes>, Indication<Bytes, Bytes>>,
) -> Fallible {
    let apply = |bytes: &[u8]| -> Fallible { Ok(document.transact_mut().apply_update(Update::decode_v1(bytes)?)?) };
    match told {
        Indication::Deliver(updates) => updates.iter().try_for_each(|update| apply(&update.payload))?,
        Indication::Merge(snapshot) => apply(&Vec::from_iter(snapshot.parts.iter().flat_map(|part| part.to_vec())))?,
        Indication::SnapshotWanted(version) => {
            let state = document.transact().encode_state_as_update_v1(&StateVector::default());
            let parts = Vec::from_iter(state.chunks(BYTES).map(Bytes::from)).into();
            node.request(Request::Snapshot(Snapshot { version, parts })).await?;
        }
        Indication::Lacking(_) => {}
        // The document may now contain an edit that no other server will receive. A restart discards it.
        Indication::Error(error) => return Err(error.into()),
    }
    Ok(())
}

/// Runs a server. It prints its address, reads all servers' addresses, and then answers each input line with its text.
#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, directory: &Path) -> Fallible {
    let port = Tcp::bind("127.0.0.1:0").await?;
    println!("{}", port.address());
    let read_line = || tokio::task::spawn_blocking(|| stdin().lines().next()?.ok());
    let addresses = read_line().await?.ok_or("no addresses")?;
    // The period is short, so that a server that was down needs a snapshot.
    let node =
        Node::builder(DurableCausal::bytes(3).period(200)).id(id).addresses(addresses.split(' ')).transport(port);
    let node = node.open_as::<Changes>(directory.join(id.to_string()), "yrs").await?;
    // Each start has a new client ID, so yrs never reuses a sequence number either.
    let document = Doc::new();
    let (text, mut indications, mut line) = (document.get_or_insert_text("text"), node.indications(), read_line());
    loop {
        let command = tokio::select! {
            biased;
            told = indications.next() => {
                take(told.ok_or("the node has stopped")?, &document, &node).await?;
                continue;
            }
            command = &mut line => command?.ok_or("no more commands")?,
        };
        match Vec::from_iter(command.split(' '))[..] {
            ["moved", peer, address] => node.peers().change(peer.parse()?, address)?,
            ["type", word] => {
                let update = {
                    let mut transaction = document.transact_mut();
                    text.push(&mut transaction, word);
                    transaction.encode_update_v1()
                };
                node.request(Request::Broadcast(update.into())).await?;
            }
            ["await", length] => {
                while text.len(&document.transact()) < length.parse()? {
                    take(indications.next().await.ok_or("the node has stopped")?, &document, &node).await?;
                }
            }
            _ => return Err(format!("unknown command: {command}").into()),
        }
        println!("{}", text.get_string(&document.transact()));
        line = read_line();
    }
}

fn main() -> Fallible {
    if let [_, id, directory] = &Vec::from_iter(std::env::args())[..] {
        return serve(id.parse()?, Path::new(directory));
    }
    let directory = tempfile::tempdir()?;
    let mut typed = 0;
    let mut servers = (0..3).map(|id| Process::node(&[id], directory.path())).collect::<Result<Vec<_>, _>>()?;
    let all = addresses(&servers);
    servers.iter_mut().try_for_each(|server| server.send(&all))?;
    // A new cluster needs all its servers to start. A server that has saved an edit has met the others.
    for server in &mut servers {
        server.call("type >")?;
        typed += 1;
    }
    for (away, letter) in (0..3).cycle().zip('a'..='f') {
        servers[away].kill();
        let others = Vec::from_iter((0..3).filter(|id| *id != away));
        for turn in 0..40 {
            servers[others[turn % 2]].call(&format!("type {letter}{}", turn % 10))?;
            typed += 2;
        }
        servers[away] = Process::node(&[away], directory.path())?;
        let (all, moved) = (addresses(&servers), format!("moved {away} {}", servers[away].address));
        servers[away].send(&all)?;
        others.iter().try_for_each(|id| servers[*id].call(&moved).map(drop))?;
    }
    let texts = servers.iter_mut().map(|server| server.call(&format!("await {typed}")));
    let texts = texts.collect::<Result<Vec<_>, _>>()?;
    assert!(texts.iter().all(|text| *text == texts[0]), "{texts:?}");
    println!("after six kills, all three have the same {} characters", texts[0].len());
    Ok(())
}
