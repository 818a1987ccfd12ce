//! Many clients with large requests or responses, each within every limit, share one bound on memory.

use crate::http::{Client, ask};
use crate::nodes::{Engine, Nodes};
use std::net::SocketAddr;
use std::thread;
use std::time::{Duration, Instant};

const MIB: usize = 1 << 20;

/// Starts one node with the smallest buffers.
fn start() -> (Nodes, SocketAddr) {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| format!("buffer_bytes = {}\n", 8 * MIB));
    let address = nodes.addresses()[0];
    (nodes, address)
}

fn peak_mebibytes(nodes: &mut Nodes) -> usize {
    let status = std::fs::read_to_string(format!("/proc/{}/status", nodes.node(0).pid().as_raw_nonzero()));
    let status = status.expect("the node is alive");
    let kibibytes =
        status.split("VmHWM:").nth(1).and_then(|rest| rest.split_whitespace().next()?.parse::<usize>().ok());
    kibibytes.expect("a number") >> 10
}

/// Sends a request on 200 connections, which hold back their last bytes until all could have sent the rest.
fn assert_all_are_served_in_bounded_memory(request: &str) {
    let (mut nodes, address) = start();
    let before = peak_mebibytes(&mut nodes);
    let (first, last) = request.as_bytes().split_at(request.len() - 5);
    let release = Instant::now() + Duration::from_secs(3);
    let send = || {
        let mut client = Client::connect(address)?;
        client.say(first)?;
        thread::sleep(release.saturating_duration_since(Instant::now()));
        client.say(last)?;
        client.answer(true)
    };
    thread::scope(|scope| {
        let clients = Vec::from_iter((0..200).map(|_| scope.spawn(send)));
        assert_eq!(ask(address, "PUT", "/kv/small", &[], "1").status, 200, "small requests need no shared buffer");
        for client in clients {
            let answer = client.join().expect("it does not panic").expect("an answer");
            assert_eq!(answer.status, 200, "{}", answer.text());
        }
    });
    let growth = peak_mebibytes(&mut nodes) - before;
    assert!(growth < 48, "{growth} MiB");
}

/// The padding does not reach the log, whose memory would hide that of the bodies.
#[test]
fn large_bodies_wait_for_memory() {
    let body = format!("{{\"seconds\": 100}}{}", " ".repeat(1_000_000));
    let head = "POST /leases HTTP/1.1\r\nHost: node\r\n";
    assert_all_are_served_in_bounded_memory(&format!("{head}Content-Length: {}\r\n\r\n{body}", body.len()));
    let chunked = format!("{head}Transfer-Encoding: chunked\r\n\r\n{:x}\r\n{body}\r\n0\r\n\r\n", body.len());
    assert_all_are_served_in_bounded_memory(&chunked);
}

#[test]
fn large_headers_wait_for_memory() {
    let padding = "x".repeat(400_000);
    assert_all_are_served_in_bounded_memory(&format!("GET /kv HTTP/1.1\r\nHost: node\r\nPadding: {padding}\r\n\r\n"));
}

#[test]
fn clients_that_do_not_read_share_the_values_of_their_responses() {
    let (mut nodes, address) = start();
    // In JSON it has six times this size.
    let value = "\0".repeat(MIB);
    assert_eq!(ask(address, "PUT", "/kv/large", &[], &value).status, 200);
    let before = peak_mebibytes(&mut nodes);
    let get = r#"{"then": [{"get": "large"}]}"#;
    let requests = [("GET /kv", ""), ("GET /watch?after=0", ""), ("POST /txn", get)];
    let mut clients = Vec::from_iter(requests.iter().cycle().take(30).map(|(line, body)| {
        let mut client = Client::connect(address).expect("it serves");
        let request = format!("{line} HTTP/1.1\r\nHost: node\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        client.say(request.as_bytes()).expect("it reads");
        client
    }));
    assert!(clients[27].answer(true).expect("a page").json()["keys"][0]["value"] == *value);
    assert!(clients[29].answer(true).expect("a result").json()["found"][0]["value"] == *value);
    let event = clients[28].head().and_then(|_| clients[28].event()).and_then(|_| clients[28].event());
    assert_eq!(event.expect("an event").matches("\\u0000").count(), MIB);
    let growth = peak_mebibytes(&mut nodes) - before;
    assert!(growth < 24, "{growth} MiB");
}

#[test]
fn json_that_would_expand_in_memory_is_refused() {
    let (_nodes, address) = start();
    let steps = format!(r#"{{"then": [{}{{}}]}}"#, "{},".repeat(300_000));
    let version = format!(r#"{{"if": [{{"key": "a", "version": [{}0]}}]}}"#, "0,".repeat(300_000));
    for body in [steps, version] {
        let answer = ask(address, "POST", "/txn", &[], body);
        assert!(answer.status == 413 && answer.text().contains("2048 JSON values"), "{}", answer.text());
    }
}

/// Comparing each tag with each would take longer than the client waits.
#[test]
fn conditions_with_many_tags_are_evaluated() {
    let (_nodes, address) = start();
    let version = ask(address, "PUT", "/kv/a", &[], "1").headers["etag"].clone();
    let tags = String::from_iter((100_000..120_000).map(|tag| format!("\"{tag}\",")));
    let with_current = format!("{tags}{version}");
    let put = |if_match: &str, name: Option<&str>| {
        let mut headers = vec![("If-Match", if_match), ("If-None-Match", &tags)];
        headers.extend(name.map(|name| ("Idempotency-Key", name)));
        ask(address, "PUT", "/kv/a", &headers, "2").status
    };
    assert_eq!([put(&tags, None), put(&tags, Some("x")), put(&with_current, Some("y"))], [412, 412, 200]);
}
