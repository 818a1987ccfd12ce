//! `If-Match` and `If-None-Match`, of reads and of writes.

use crate::http::{Answer, Client};
use crate::nodes::{Engine, Nodes};
use std::thread;

fn etag(answer: &Answer) -> String {
    answer.headers.get("etag").cloned().unwrap_or_default()
}

#[test]
fn reads_honor_their_preconditions() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 1);
        let mut client = Client::connect(nodes.addresses()[0]).expect("it serves");
        let old = etag(&client.put("/kv/milk", b"1 pint").expect("an answer"));
        let new = etag(&client.put("/kv/milk", b"2 pints").expect("an answer"));
        let (weak, both) = (format!("W/{new}"), format!("{old}, {new}"));
        let plus = new.replacen('"', "\"+", 1);
        let cases = [
            ("If-None-Match", &old, 200),
            ("If-None-Match", &plus, 200),
            ("If-None-Match", &new, 304),
            ("If-None-Match", &weak, 304),
            ("If-None-Match", &both, 304),
            ("If-Match", &new, 200),
            ("If-Match", &both, 200),
            ("If-Match", &old, 412),
            ("If-Match", &plus, 412),
            ("If-Match", &weak, 412),
        ];
        for (name, tags, status) in cases {
            for method in ["GET", "HEAD"] {
                let answer = client.ask(method, "/kv/milk", &[(name, tags)], b"").expect("an answer");
                assert_eq!((answer.status, etag(&answer)), (status, new.clone()), "{method} {name}: {tags}");
                assert_eq!(answer.text() == "2 pints", status == 200 && method == "GET", "{method} {name}: {tags}");
            }
            // Preconditions are ignored for a missing key.
            assert_eq!(client.ask("GET", "/kv/tea", &[(name, tags)], b"").expect("an answer").status, 404);
        }
        assert_eq!(client.ask("GET", "/kv/milk", &[("If-None-Match", "17")], b"").expect("an answer").status, 400);
    }
}

#[test]
fn a_write_succeeds_only_if_all_preconditions_hold() {
    let mut nodes = Nodes::start(Engine::Raft, 1);
    let mut client = Client::connect(nodes.addresses()[0]).expect("it serves");
    let mut ask = |method: &str, headers: &[(&str, &str)]| {
        let answer = client.ask(method, "/kv/milk", headers, b"2 pints").expect("an answer");
        (answer.status, etag(&answer))
    };
    let (status, first) = ask("PUT", &[("If-None-Match", "\"17\"")]);
    assert_eq!(status, 200, "there is nothing, and so not 17");
    let (status, second) = ask("PUT", &[("If-None-Match", "\"17\", W/\"18\"")]);
    assert_eq!(status, 200, "there is another");
    assert_eq!(ask("PUT", &[("If-None-Match", &second)]), (412, second.clone()));
    assert_eq!(ask("PUT", &[("If-Match", &second.replacen('"', "\"+", 1))]), (412, second.clone()));
    assert_eq!(ask("PUT", &[("If-Match", &format!("W/{second}"))]), (412, second.clone()));
    assert_eq!(ask("PUT", &[("If-Match", "*"), ("If-None-Match", &second)]), (412, second.clone()));
    assert_eq!(ask("DELETE", &[("If-Match", &second), ("If-None-Match", "*")]), (412, second.clone()));
    let (status, third) = ask("PUT", &[("If-Match", &first), ("If-Match", &second)]);
    assert_eq!(status, 200, "it is one of two");
    let (status, fourth) = ask("PUT", &[("If-Match", "*"), ("If-None-Match", &second)]);
    assert_eq!((status, fourth != third), (200, true));
    assert_eq!(ask("DELETE", &[("If-Match", &format!("{first}, {third}"))]), (412, fourth.clone()));
    assert_eq!(ask("DELETE", &[("If-None-Match", &third)]).0, 200);
    assert_eq!(ask("PUT", &[("If-Match", &fourth)]), (412, String::new()), "there is nothing any more");
}

/// Preconditions that the store cannot check in one attempt are still atomic.
#[test]
fn concurrent_writes_with_tag_lists_lose_no_update() {
    const CLIENTS: usize = 4;
    const TIMES: usize = 20;
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let count = || {
        let mut client = Client::connect(address).expect("it serves");
        for _ in 0..TIMES {
            loop {
                let read = client.get("/kv/count").expect("an answer");
                let next = read.text().parse::<usize>().unwrap_or(0) + 1;
                // Require the key to be absent after a 404, and otherwise to have the version that was read.
                let condition = match read.status {
                    404 => ("If-None-Match", "*".to_string()),
                    _ => ("If-Match", format!("\"of another store\", {}", etag(&read))),
                };
                let header = (condition.0, condition.1.as_str());
                let body = next.to_string();
                match client.ask("PUT", "/kv/count", &[header], body.as_bytes()).expect("an answer").status {
                    200 => break,
                    status => assert_eq!(status, 412),
                }
            }
        }
    };
    thread::scope(|scope| (0..CLIENTS).for_each(|_| _ = scope.spawn(count)));
    let counted = Client::connect(address).and_then(|mut client| client.get("/kv/count")).expect("an answer");
    assert_eq!(counted.text(), (CLIENTS * TIMES).to_string());
}
