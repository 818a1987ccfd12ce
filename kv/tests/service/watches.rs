//! Watches as `EventSource` uses them, and readers beside large changes to other keys.

use crate::http::{Client, Headers, ask};
use crate::nodes::{Engine, Nodes};
use std::net::SocketAddr;

const EVENT_SOURCE: (&str, &str) = ("Accept", "text/event-stream");

/// Returns a stream and its first event.
fn watch(address: SocketAddr, query: &str) -> (Client, String) {
    let mut client = Client::connect(address).expect("it serves");
    client.say(format!("GET /watch?{query} HTTP/1.1\r\nHost: node\r\n\r\n").as_bytes()).expect("it listens");
    assert_eq!(client.head().expect("a response").status, 200);
    let first = client.event().expect("an event");
    (client, first)
}

fn next_change(client: &mut Client) -> String {
    let mut events = std::iter::repeat_with(|| client.event().expect("an event"));
    events.find(|event| !event.contains("event: progress")).expect("the iterator is endless")
}

#[test]
fn every_position_has_data() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let progress = |id| format!("event: progress\nid: {id}\ndata: {{\"changes\":[],\"version\":\"{id}\"}}\n\n");
    let (mut quiet, first) = watch(address, "prefix=quiet");
    assert_eq!(first, format!("retry: 500\n{}", progress(0)));
    assert_eq!(ask(address, "PUT", "/kv/other", &[], "").status, 200);
    let mut events = std::iter::repeat_with(|| quiet.event().expect("an event"));
    assert_eq!(events.find(|event| *event != progress(0)), Some(progress(1)));
}

#[test]
fn during_an_outage_streams_end_and_event_source_keeps_retrying() {
    let mut nodes = Nodes::start(Engine::Paxos, 2);
    let address = nodes.addresses()[0];
    let (mut stream, _) = watch(address, "");
    nodes.kill(1);
    assert_eq!(next_change(&mut stream), "", "the stream ends");
    let retry = ask(address, "GET", "/watch", &[EVENT_SOURCE, ("Last-Event-ID", "0")], "");
    assert_eq!((retry.status, retry.headers["content-type"].as_str()), (200, EVENT_SOURCE.1));
    assert!(retry.text().starts_with("retry: 500\n: ") && !retry.text().contains("id:"), "{}", retry.text());
    assert_eq!(ask(address, "GET", "/watch", &[], "").status, 503, "other clients get the status");
}

#[test]
fn large_changes_end_only_the_readers_of_their_keys() {
    for engine in [Engine::Raft, Engine::Paxos] {
        let mut nodes = Nodes::configured(engine, 1, |_| "history_bytes = 4194304\n".to_string());
        let address = nodes.addresses()[0];
        let put = |path: &str, headers: Headers<'_>, value: &[u8]| {
            assert_eq!(ask(address, "PUT", path, headers, value).status, 200);
        };
        ["/kv/small%2F1", "/kv/small%2F2"].into_iter().for_each(|path| put(path, &[], b"old"));
        let page = ask(address, "GET", "/kv?prefix=small%2F&limit=1", &[], "").json();
        let (mut connected, _) = watch(address, "prefix=small%2F");

        let lease = ask(address, "POST", "/leases", &[], r#"{"seconds": 600}"#).json();
        let lease = lease["lease"].as_str().expect("an ID");
        (0..5).for_each(|key| put(&format!("/kv/large%2F{key}"), &[("Lease", lease)], &vec![0; 1 << 20]));
        assert_eq!(ask(address, "DELETE", &format!("/leases/{lease}"), &[], "").status, 200);
        put("/kv/small%2F2", &[], b"new");

        let (mut reconnected, _) = watch(address, "prefix=small%2F&after=2");
        for stream in [&mut connected, &mut reconnected] {
            assert!(next_change(stream).contains(r#""value":"new""#));
        }
        let next = ask(address, "GET", page["next"].as_str().expect("a second page"), &[], "");
        assert_eq!(next.json()["keys"][0]["value"], "old");

        let (mut late, _) = watch(address, "prefix=large%2F&after=2");
        assert!(next_change(&mut late).starts_with("event: gone\nid: gone\ndata: "));
        let again = ask(address, "GET", "/watch?prefix=large%2F", &[EVENT_SOURCE, ("Last-Event-ID", "gone")], "");
        assert_eq!(again.status, 204, "EventSource stops reconnecting");
    }
}
