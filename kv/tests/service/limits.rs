//! Slow and idle clients are disconnected without affecting others, and oversized requests get an error.

use crate::http::Client;
use crate::nodes::{Engine, Nodes};
use crate::until;
use std::io::{ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// The connection limit.
const PLACES: usize = 4;

/// Starts a node with few slots and a short client timeout.
fn strict() -> (Nodes, SocketAddr) {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| format!("connections = {PLACES}\nclient_timeout = 0.5\n"));
    let address = nodes.addresses()[0];
    (nodes, address)
}

/// Opens a connection, and sends these bytes.
fn said(address: SocketAddr, bytes: &[u8]) -> TcpStream {
    let mut stream = TcpStream::connect(address).expect("it listens");
    stream.set_read_timeout(Some(Duration::from_secs(20))).expect("a time");
    stream.write_all(bytes).expect("there is room on the way");
    stream
}

/// Reads until the node closes the connection.
fn heard(stream: &mut TcpStream) -> String {
    let mut bytes = Vec::new();
    match stream.read_to_end(&mut bytes) {
        Ok(_) => {}
        Err(error) if error.kind() == ErrorKind::ConnectionReset => {}
        Err(error) => panic!("the node has not hung up: {error}"),
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[test]
fn silent_clients_lose_their_slots() {
    let (_nodes, address) = strict();
    let half = b"GET /healthz HTTP/1.1\r\nHost: no";
    let mut loris: Vec<_> = (0..3 * PLACES).map(|place| said(address, &half[..half.len() * (place % 2)])).collect();
    let answer = Client::connect(address).and_then(|mut client| client.get("/healthz")).expect("there is a place");
    assert_eq!(answer.status, 200);
    for stream in &mut loris {
        assert_eq!(heard(stream), "");
    }
}

#[test]
fn a_slow_request_body_times_out() {
    let (_nodes, address) = strict();
    let mut stream = said(address, b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nContent-Length: 100000\r\n\r\n");
    stream.set_read_timeout(Some(Duration::from_millis(20))).expect("a time");
    let mut answer = [0; 12];
    until("the node answers", || {
        // The node may have hung up by now.
        let _ = stream.write_all(b"x");
        match stream.read_exact(&mut answer) {
            Ok(()) => Some(()),
            Err(error) => {
                assert!(matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut), "{error}");
                None
            }
        }
    });
    assert_eq!(&answer, b"HTTP/1.1 408");
    let mut client = Client::connect(address).expect("there is a place");
    assert_eq!(client.get("/kv/milk").expect("an answer").status, 404, "nothing was done");
}

#[test]
fn a_client_that_reads_no_responses_is_disconnected() {
    let (_nodes, address) = strict();
    let mut client = Client::connect(address).expect("it serves");
    assert_eq!(client.put("/kv/large", &vec![b'x'; 1 << 20]).expect("an answer").status, 200);
    let mut greedy = said(address, b"");
    greedy.set_write_timeout(Some(Duration::from_millis(20))).expect("a time");
    until("the node hangs up", || match greedy.write(b"GET /kv/large HTTP/1.1\r\nHost: node\r\n\r\n") {
        Ok(_) => None,
        Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => None,
        Err(_) => Some(()),
    });
    let mut other = Client::connect(address).expect("it serves");
    assert_eq!(other.get("/healthz").expect("an answer").status, 200);
}

#[test]
fn shutdown_does_not_wait_for_slow_clients() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "client_timeout = 3600.0\n".to_string());
    let address = nodes.addresses()[0];
    let mut idle = said(address, b"");
    let mut half = said(address, b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nContent-Length: 100\r\n\r\nhalf");
    let mut done = Client::connect(address).expect("it serves");
    assert_eq!(done.put("/kv/milk", b"1").expect("an answer").status, 200);
    nodes.stop(0);
    assert_eq!((heard(&mut idle), heard(&mut half)), (String::new(), String::new()));
}

/// The limit of a value is 1 MiB.
const TOO_LONG: usize = 8 << 20;

#[test]
fn a_value_that_is_too_long_is_refused_before_it_is_sent() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let head = |path: &str, length: usize| {
        format!("PUT {path} HTTP/1.1\r\nHost: node\r\nExpect: 100-continue\r\nContent-Length: {length}\r\n\r\n")
    };
    for (path, length, status) in [("/kv/milk", TOO_LONG, 413), ("/kv/milk?cas=0", 1, 400), ("/kv/milk", 1, 100)] {
        let mut client = Client::connect(address).expect("it serves");
        client.say(head(path, length).as_bytes()).expect("it listens");
        let answer = client.answer(true).expect("an answer");
        assert_eq!(answer.status, status, "{}", answer.text());
        assert_eq!(answer.headers.get("connection").map(String::as_str), (status != 100).then_some("close"));
    }
}

/// Most clients send the whole request before they read the response.
#[test]
fn a_client_that_sends_an_oversized_body_still_gets_the_error() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let value = vec![b'x'; TOO_LONG];
    let refused = Client::connect(address).and_then(|mut client| client.put("/kv/milk", &value)).expect("an answer");
    assert_eq!((refused.status, refused.text().as_str()), (413, "the value must not exceed 1048576 bytes\n"));

    // A chunked body, whose length is not known in advance.
    let mut client = Client::connect(address).expect("it serves");
    client.say(b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nTransfer-Encoding: chunked\r\n\r\n").expect("it listens");
    for piece in value.chunks(1 << 16) {
        client.say(format!("{:x}\r\n", piece.len()).as_bytes()).expect("it listens");
        client.say(piece).and_then(|()| client.say(b"\r\n")).expect("it listens");
    }
    client.say(b"0\r\n\r\n").expect("it listens");
    assert_eq!(client.answer(true).expect("an answer").status, 413);

    // The error also reaches the client for an unknown path, method or query.
    for (method, path, status) in [("PUT", "/elsewhere", 404), ("POST", "/kv/milk", 405), ("PUT", "/kv/milk?a=b", 400)]
    {
        let mut client = Client::connect(address).expect("it serves");
        assert_eq!(client.ask(method, path, &[], &value).expect("an answer").status, status);
    }
}

#[test]
fn a_half_closed_connection_gets_its_response() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let ask = |request: &[u8]| {
        let mut client = Client::connect(address).expect("it serves");
        client.say(request).and_then(|()| client.finish()).expect("it listens");
        client.answer(true).expect("an answer")
    };
    assert_eq!(ask(b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nContent-Length: 1\r\n\r\n1").status, 200);
    let half = ask(b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nContent-Length: 10\r\n\r\nhalf");
    assert_eq!(half.status, 400, "{}", half.text());
    assert_eq!(ask(b"GET /kv/milk HTTP/1.1\r\nHost: node\r\n\r\n").text(), "1");
}

/// hyper rejects these requests before they reach the service.
#[test]
fn malformed_requests_get_a_one_line_error() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let (long, many) = ("k".repeat(70_000), "A: b\r\n".repeat(101));
    let wrong = [
        ("milk, please\r\n\r\n".to_string(), 400, "invalid HTTP/1.1 request"),
        ("GET /kv/milk HTTP/1.1\r\nno header\r\n\r\n".to_string(), 400, "invalid HTTP/1.1 request"),
        (format!("GET /kv/{long} HTTP/1.1\r\n\r\n"), 414, "65534 bytes"),
        (format!("GET /kv/milk HTTP/1.1\r\n{many}\r\n"), 431, "100 headers"),
        (format!("GET /kv/milk HTTP/1.1\r\nA: {}\r\n\r\n", long.repeat(20)), 431, "417792 bytes"),
    ];
    for (request, status, sentence) in wrong {
        for before in [0, 1] {
            let mut client = Client::connect(address).expect("it serves");
            for _ in 0..before {
                assert_eq!(client.get("/healthz").expect("an answer").status, 200);
            }
            client.say(request.as_bytes()).expect("it listens");
            let answer = client.answer(true).expect("an answer");
            assert_eq!((answer.status, answer.text().lines().count()), (status, 1), "{}", answer.text());
            assert!(answer.text().contains(sentence), "{}", answer.text());
            assert_eq!(answer.headers.get("cache-control").map(String::as_str), Some("no-store"));
        }
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_node_logs_descriptor_exhaustion_once_and_recovers() {
    use crate::nodes::{Running, synod};
    use rustix::process::{Resource, Rlimit, getrlimit, prlimit};
    let mut nodes = Nodes::start(Engine::Raft, 1);
    nodes.addresses();
    nodes.kill(0);
    let log = nodes.config(0).with_extension("err");
    let mut node = Running::start(synod(["serve", "--config"]).arg(nodes.config(0)), &log);
    let address = node.address().expect("it serves");
    let usual = getrlimit(Resource::Nofile);
    let allow = |limit| prlimit(Some(node.pid()), Resource::Nofile, limit).expect("limits can be set");
    allow(Rlimit { current: Some(1), maximum: usual.maximum });
    let mut client = Client::connect(address).expect("the system lets clients in");
    let told =
        || std::fs::read_to_string(&log).expect("it is there").matches("cannot accept client connections: ").count();
    until("the node says so", || (told() > 0).then_some(()));
    allow(usual);
    assert_eq!(client.get("/kv/milk").expect("an answer").status, 404);
    assert_eq!(told(), 1);
}

/// The rest of a body. The request stays in flight until the client sends this.
const REST: &[u8] = b"0123456789";

fn busy(address: SocketAddr) -> Client {
    let mut client = Client::connect(address).expect("the system lets clients in");
    let half = b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nExpect: 100-continue\r\nContent-Length: 10\r\n\r\n";
    client.say(half).expect("it listens");
    assert_eq!(client.answer(true).expect("an answer").status, 100);
    client
}

/// Idle keep-alive connections and watch streams do not lock out other clients.
#[test]
fn a_new_request_takes_the_slot_of_an_idle_or_watching_client() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "connections = 1\nclient_timeout = 3600.0\n".to_string());
    let address = nodes.addresses()[0];
    // A client gets its response just before the node marks the slot as idle, so retry.
    let let_in = || {
        until("there is a place", || {
            let mut next = Client::connect(address).expect("the system lets clients in");
            (next.get("/kv/milk").expect("an answer").text() == "1").then_some(next)
        })
    };
    let mut idle = Client::connect(address).expect("it serves");
    assert_eq!(idle.put("/kv/milk", b"1").expect("an answer").status, 200);
    for _ in 0..3 {
        let next = let_in();
        assert!(idle.answer(true).is_err(), "it has left");
        idle = next;
    }
    idle.say(b"GET /watch HTTP/1.1\r\nHost: node\r\n\r\n").expect("it listens");
    assert_eq!(idle.head().expect("an answer").status, 200);
    assert!(idle.event().expect("an event").starts_with("retry"));
    let _next = let_in();
    while !idle.event().expect("an end").is_empty() {}
}

/// Operators need a node's status most when it is overloaded.
#[test]
fn only_status_routes_are_served_while_all_slots_are_busy() {
    let more = format!("connections = {PLACES}\nclient_timeout = 3600.0\n");
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| more.clone());
    let address = nodes.addresses()[0];
    let mut all: Vec<Client> = (0..PLACES).map(|_| busy(address)).collect();
    let ask = |path: &str| {
        let mut client = Client::connect(address).expect("the system lets clients in");
        let answer = client.get(path).expect("an answer");
        assert_eq!(answer.headers.get("connection").map(String::as_str), Some("close"), "{path}");
        assert!(client.answer(true).is_err(), "there is room for the next");
        (answer.status, answer.text())
    };
    // More than the overflow connections could hold, if they stayed open.
    let silent: Vec<TcpStream> = (0..100).map(|_| said(address, b"")).collect();
    for _ in 0..50 {
        for path in ["/healthz", "/metrics", "/status"] {
            assert_eq!(ask(path).0, 200, "{path}");
        }
        let refused = (503, "too many client connections; nothing was done\n".to_string());
        assert_eq!(ask("/kv/milk"), refused);
    }
    drop(silent);
    let mut first = all.remove(0);
    first.say(REST).expect("it listens");
    let done = first.answer(true).expect("an answer");
    assert_eq!((done.status, done.headers.get("connection")), (200, None), "it may stay");
    // The node frees the slot just after it has written the response.
    let read = || crate::http::ask(address, "GET", "/kv/milk", &[], "");
    assert_eq!(until("the slot is free", || Some(read()).filter(|answer| answer.status != 503)).body, REST);
}

/// Otherwise clients could use up the file descriptors that a node needs for its peers and its storage.
#[test]
fn the_hard_open_file_limit_caps_the_connection_limit() {
    use crate::nodes::Running;
    use std::process::Command;
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "client_timeout = 3600.0\n".to_string());
    nodes.addresses();
    nodes.kill(0);
    let log = nodes.config(0).with_extension("err");
    let mut limited = Command::new("sh");
    limited.args(["-c", "ulimit -n 144; ulimit -S -n 64; exec \"$0\" serve --config \"$1\"", crate::PROGRAM]);
    let mut node = Running::start(limited.arg(nodes.config(0)), &log);
    let address = node.address().expect("it serves");
    until("the node can answer clients", || crate::nodes::is_healthy(address).then_some(()));
    // Clients get half of the hard limit, and half of that is for overflow connections.
    let _all: Vec<Client> = (0..36).map(|_| busy(address)).collect();
    let asked = |path| Client::connect(address).and_then(|mut client| client.get(path)).expect("an answer").status;
    assert_eq!((asked("/kv/milk"), asked("/healthz")), (503, 200));
    let said = std::fs::read_to_string(&log).expect("it is there");
    assert!(said.contains("reduced from 768 to 36") && said.lines().count() == 1, "{said}");
}
