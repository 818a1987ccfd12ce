//! Today's nodes refuse nodes of commit d3515266. Synod 0.1.1 sends the same frames, and also announces its version:
//! with that, they accept what those nodes have sent, and open their connections with the same bytes.
//!
//! Two nodes of that commit were started on copies of the fixtures' directories, and a proxy between them recorded both
//! directions of a connection, as `wire/NAME.dialer` and `wire/NAME.acceptor`. Each test starts one of those nodes on
//! the same directory, and plays the other's part. The key-value server's tests have the handshake with an origin.

use super::dynamo::open_dynamo;
use super::fixtures::{Fixture, source};
use super::ledger::{self, Handle, Ledger, Machine, entries, push};
use super::replicas::ENTRIES;
use crate::cluster::free_address;
use serde_json::{Value, json};
use std::time::Duration;
use synod::runtime::crdt::Map;
use synod::runtime::replica::{Engine, Error, Options, Replicated};
use synod_test_support::od;
use synod_test_support::wait::{soon, until_async};
use tokio::io::{self, AsyncRead, AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

const RELEASE: &str = "d3515266";

const ADVICE: &str = "stop all nodes before you upgrade them, or first upgrade each to 0.1.1";

/// The reply of an accepting node that goes on to send its introduction.
const INTRODUCTION_FOLLOWS: &[u8] = b"SYNOD\n\0\x02\0\x01\x04";

/// The bytes that each side of a connection has sent.
struct Recording {
    dialer: Vec<u8>,
    acceptor: Vec<u8>,
}

impl Recording {
    /// Returns a recording with the fields that Synod 0.1.1 adds to an introduction and to a request to join.
    fn load(name: &str) -> Self {
        let Recording { dialer, acceptor } = Recording::unchanged(name);
        Recording { dialer: with_new_fields(dialer), acceptor: with_new_fields(acceptor) }
    }

    fn unchanged(name: &str) -> Self {
        let load = |side| {
            let dump = std::fs::read_to_string(source(RELEASE, "wire").join(format!("{name}.{side}.od")));
            od::bytes(&dump.unwrap())
        };
        Recording { dialer: load("dialer"), acceptor: load("acceptor") }
    }

    /// Plays the dialing node, and checks that the node at `address` replies to the handshake as the old one did.
    async fn dial(&self, address: &str) -> TcpStream {
        let mut connection = TcpStream::connect(address).await.unwrap();
        soon(connection.write_all(&self.dialer)).await.unwrap();
        assert_eq!(soon(read_reply(&mut connection)).await, read_reply(&mut &self.acceptor[..]).await);
        connection
    }

    /// Plays the accepting node, on the first connection that begins as the recorded one did.
    async fn accept(&self, listener: &TcpListener) -> TcpStream {
        let hello = read_handshake(&mut &self.dialer[..]).await.unwrap();
        loop {
            let (mut connection, _) = listener.accept().await.unwrap();
            if read_handshake(&mut connection).await.is_ok_and(|received| received == hello) {
                connection.write_all(&self.acceptor).await.unwrap();
                return connection;
            }
        }
    }
}

/// Changes the JSON that follows the first message of the handshake, if there is any.
fn with_new_fields(mut bytes: Vec<u8>) -> Vec<u8> {
    let start = 10 + usize::from(u16::from_be_bytes([bytes[8], bytes[9]]));
    let Some((length, rest)) = bytes[start..].split_first_chunk() else { return bytes };
    let length = u32::from_be_bytes(*length) as usize;
    let Some(Ok(Value::Object(mut fields))) = rest.get(..length).map(serde_json::from_slice) else { return bytes };
    if fields.contains_key("algorithm") {
        fields.insert("synod".into(), json!({"version": "0.1.1"}));
    } else if fields.contains_key("address") {
        fields.insert("reuses_ids".into(), json!(true));
    }
    let json = serde_json::to_vec(&fields).unwrap();
    bytes.splice(start..start + 4 + length, (json.len() as u32).to_be_bytes().into_iter().chain(json));
    bytes
}

/// Reads a message of the handshake, whose header ends with the length of the rest.
async fn read_handshake(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut message = vec![0; 10];
    stream.read_exact(&mut message).await?;
    let length = u16::from_be_bytes([message[8], message[9]]);
    stream.take(length.into()).read_to_end(&mut message).await?;
    Ok(message)
}

/// Reads an introduction, a view of the membership or the response to a join.
async fn read_with_length(stream: &mut (impl AsyncRead + Unpin)) -> Vec<u8> {
    let mut bytes = vec![0; stream.read_u32().await.unwrap() as usize];
    stream.read_exact(&mut bytes).await.unwrap();
    bytes
}

/// Returns the fields by which the accepting node's introduction identifies it, and its final reply. An introduction
/// may gain other fields.
async fn read_reply(stream: &mut (impl AsyncRead + Unpin)) -> (Option<[Value; 5]>, Vec<u8>) {
    let reply = read_handshake(stream).await.unwrap();
    if reply != INTRODUCTION_FOLLOWS {
        return (None, reply);
    }
    let introduction: Value = serde_json::from_slice(&read_with_length(stream).await).unwrap();
    let fields = ["algorithm", "founders", "cluster", "store", "encoding"].map(|key| introduction[key].clone());
    (Some(fields), read_handshake(stream).await.unwrap())
}

async fn open_replica(fixture: &Fixture, id: usize, machine: Machine) -> Handle {
    ledger::open(machine, Options::from_config(fixture.path(id), fixture.config(id, None))).await
}

on_both_engines!(a_follower_applies_the_commands_of_an_old_leader);

/// Replica 0 was elected, and pushed 23 and 24. Its log entries include the marker at which states are compared. Its
/// other frames have storage positions, digests, queries and confirmations.
async fn a_follower_applies_the_commands_of_an_old_leader(engine: Engine) {
    let name = if engine == Engine::Raft { "raft_memory" } else { "paxos_memory" };
    let fixture = Fixture::new(RELEASE, &format!("replica/{name}"), 2);
    let mut config = fixture.config(1, None);
    // The recorded leader would not respond to an election, so the follower must not start one.
    config.timers.scale = 1000.0;
    let options = Options::from_config(fixture.path(1), config).engine(engine);
    let follower = ledger::open_in_memory(options).await;
    let _connection = Recording::load(name).dial(&fixture.addresses[1]).await;
    soon(follower.status().wait_for(|status| status.applied_index == ENTRIES + 2)).await.unwrap();
    assert_eq!(follower.read_stale(()).await.unwrap().1, entries(ENTRIES + 2));
}

/// Replica 0 set 10 to 100, and replica 1 set 11 to 101. These messages are CBOR.
#[tokio::test]
async fn a_map_gets_the_edits_of_an_old_peer_whichever_dials() {
    let recording = Recording::load("map");
    for (id, key, value) in [(0, 11, 101), (1, 10, 100)] {
        let fixture = Fixture::new(RELEASE, "crdt/map", 3);
        let map = Map::<u64, u64>::open(Default::default(), fixture.config(id, None), fixture.path(id)).await.unwrap();
        let _connection = if id == 0 {
            soon(recording.accept(&TcpListener::bind(&fixture.addresses[1]).await.unwrap())).await
        } else {
            recording.dial(&fixture.addresses[1]).await
        };
        soon(until_async(async || map.get(&key).await.unwrap() == Some(value))).await;
    }
}

/// Node 0 coordinated the put of a new key. With a `frame_limit` of 48, it sent the value in fragments.
#[tokio::test]
async fn dynamo_stores_the_value_of_an_old_coordinator() {
    let fixture = Fixture::new(RELEASE, "dynamo/cbor", 3);
    let node = open_dynamo(&fixture, 1, None).await;
    let keys = node.status().await.unwrap().keys;
    let _connection = Recording::load("dynamo").dial(&fixture.addresses[1]).await;
    soon(until_async(async || node.status().await.unwrap().keys == keys + 1)).await;
}

/// Replica 1 was started on its directory from before its removal, and dialed replica 0.
#[tokio::test]
async fn a_replica_learns_of_its_removal_from_old_gossip() {
    let fixture = Fixture::new(RELEASE, "replica/raft_memory", 2);
    let listener = TcpListener::bind(&fixture.addresses[0]).await.unwrap();
    let replica = open_replica(&fixture, 1, Machine::Memory).await;
    let _connection = soon(Recording::load("gossip").accept(&listener)).await;
    let reason = soon(replica.stopped()).await;
    assert!(matches!(reason, Error::Removed), "{reason}");
}

#[tokio::test]
async fn old_gossip_is_answered_with_a_view() {
    let fixture = Fixture::new(RELEASE, "replica/raft_memory", 2);
    let _replica = open_replica(&fixture, 0, Machine::Memory).await;
    let mut connection = Recording::load("gossip").dial(&fixture.addresses[0]).await;
    let view = soon(read_with_length(&mut connection)).await;
    assert!(String::from_utf8_lossy(&view).contains(r#""changes":{"1":"127.0.0.1:17401","2":null}"#));
}

/// Replica 1 was started on an empty directory, and asked whether replica 0 knew it. The reply is a refusal.
#[tokio::test]
async fn an_old_query_learns_that_its_storage_was_lost() {
    let fixture = Fixture::new(RELEASE, "replica/raft_memory", 2);
    let _replica = open_replica(&fixture, 0, Machine::Memory).await;
    Recording::load("query").dial(&fixture.addresses[0]).await;
}

/// A new replica read the membership, and then asked for an ID.
#[tokio::test]
async fn a_replica_is_assigned_an_id_unless_its_release_is_too_old() {
    let fixture = Fixture::new(RELEASE, "replica/raft_checkable", 1);
    let member = open_replica(&fixture, 0, Machine::Checkable).await;
    member.propose(push(ENTRIES)).await.unwrap();
    let own = &fixture.addresses[0];

    // The member will dial the new replica, so the test supplies the address.
    let joining = free_address();
    let mut join = Recording::load("join");
    let recorded = b"127.0.0.1:17402";
    let start = join.dialer.windows(recorded.len()).position(|bytes| bytes == recorded).unwrap();
    join.dialer[start..][..recorded.len()].copy_from_slice(joining.as_bytes());

    let mut old = Recording::unchanged("join").dial(own).await;
    let refusal = String::from_utf8(soon(read_with_length(&mut old)).await).unwrap();
    assert!(refusal.contains(ADVICE), "{refusal}");

    let steps = [(Recording::load("membership"), 2, json!([own, ""])), (join, 3, json!([own, "", joining]))];
    for (recording, version, addresses) in steps {
        let mut connection = recording.dial(own).await;
        let response: Value = serde_json::from_slice(&soon(read_with_length(&mut connection)).await).unwrap();
        let fields = ["founders", "version", "addresses", "started"].map(|key| response["Ok"][key].clone());
        assert_eq!(fields, [json!(1), json!(version), addresses, json!([0])], "{response}");
    }
}

#[tokio::test]
async fn a_join_begins_as_before() {
    let member = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let options = Options::new(directory.path(), 0, [free_address()]);
    let options = options.join_through([member.local_addr().unwrap().to_string()]);
    let hello = async { read_handshake(&mut member.accept().await.unwrap().0).await.unwrap() };
    let hello = tokio::select! {
        biased;
        hello = soon(hello) => hello,
        _ = ledger::open_in_memory(options) => panic!("no member has responded"),
    };
    assert_eq!(hello, read_handshake(&mut &Recording::load("join").dialer[..]).await.unwrap());
}

/// Without the byte that offers an introduction, the handshake is that of 28eb5bf0.
#[tokio::test]
async fn a_replica_refuses_a_peer_before_0_1_1_and_its_errors_say_how_to_upgrade() {
    let introduced = Recording::unchanged("raft_memory").dialer;
    let mut unintroduced = read_handshake(&mut &introduced[..]).await.unwrap();
    assert_eq!(unintroduced.remove(11), 0);
    unintroduced[9] -= 1;
    unintroduced[10] &= 0x7f;
    for handshake in [introduced, unintroduced] {
        let fixture = Fixture::new(RELEASE, "replica/raft_memory", 2);
        let options = Options::from_config(fixture.path(1), fixture.config(1, None));
        let options = ledger::in_version_1(options).timeout(Duration::from_millis(100));
        let follower = Replicated::open(Ledger::default(), options).await.unwrap();
        let mut connection = TcpStream::connect(&fixture.addresses[1]).await.unwrap();
        connection.write_all(&handshake).await.unwrap();
        soon(until_async(async || follower.read(()).await.unwrap_err().to_string().contains(ADVICE))).await;
        assert!(follower.status().borrow().applied_index <= ENTRIES);
    }
}
