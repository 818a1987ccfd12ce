//! Request validation, and the properties of every response.

use crate::http::{Client, Headers, ask};
use crate::nodes::{Engine, Nodes};

/// Behind an HTTP cache, reads could otherwise be stale.
#[test]
fn no_response_is_cacheable() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let requests: [(&str, &str, Headers<'_>, u16); 12] = [
        ("PUT", "/kv/milk", &[], 200),
        ("GET", "/kv/milk", &[], 200),
        ("HEAD", "/kv/milk", &[], 200),
        ("GET", "/kv/milk", &[("If-None-Match", "*")], 304),
        ("PUT", "/kv/milk", &[("If-None-Match", "*")], 412),
        ("POST", "/kv/milk", &[], 405),
        ("GET", "/kv/tea", &[], 404),
        ("GET", "/elsewhere", &[], 404),
        ("PUT", "/kv/%FF", &[], 400),
        ("GET", "/status", &[], 200),
        ("GET", "/metrics", &[], 200),
        ("GET", "/healthz", &[], 200),
    ];
    for (method, path, headers, status) in requests {
        let answer = ask(address, method, path, headers, b"");
        assert_eq!(answer.status, status, "{method} {path}: {answer:?}");
        assert_eq!(answer.headers.get("cache-control").map(String::as_str), Some("no-store"), "{method} {path}");
        let is_refused = status >= 400;
        assert!(!is_refused || answer.text().lines().count() == 1, "{method} {path}: a sentence");
        assert_eq!(answer.headers.contains_key("allow"), status == 405, "{method} {path}");
    }
}

#[test]
fn every_route_that_reads_a_body_has_the_timeout() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "client_timeout = 2.0\n".to_string());
    let address = nodes.addresses()[0];
    let stalled = ["PUT /kv/a", "POST /txn", "POST /leases", "POST /members", "PUT /members/0"].map(|route| {
        let mut client = Client::connect(address).expect("it serves");
        let request = format!("{route} HTTP/1.1\r\nHost: node\r\nContent-Length: 10\r\n\r\n{{");
        client.say(request.as_bytes()).expect("it listens");
        client
    });
    assert_eq!(stalled.map(|mut client| client.answer(true).expect("a response").status), [408; 5]);
}

#[test]
fn an_encoded_key_may_contain_dot_segments() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    assert_eq!(ask(address, "PUT", "/kv/users%2F..%2F..%2Fmembers%2F2", &[], "1").status, 200);
    assert_eq!(ask(address, "GET", "/kv", &[], "").json()["keys"][0]["key"], "users/../../members/2");
}

/// Otherwise a partial value could be stored, or a write could succeed that should fail.
#[test]
fn unsupported_requests_have_no_effect() {
    for engine in Engine::ALL {
        let (_nodes, address) = Nodes::single(engine);
        assert_eq!(ask(address, "PUT", "/kv/milk", &[], b"2 pints").status, 200);
        let wrong: [(&str, Headers<'_>, u16, &str); 5] = [
            ("/kv/milk", &[("Content-Range", "bytes 2-6/7")], 400, "Content-Range"),
            ("/kv/milk", &[("Content-Encoding", "gzip")], 415, "Content-Encoding"),
            ("/kv/milk", &[("Content-Encoding", "identity"), ("Content-Encoding", "br")], 415, "Content-Encoding"),
            ("/kv/milk?cas=0", &[], 400, "If-Match"),
            ("/kv/milk?", &[("If-Match", "1")], 400, "If-Match"),
        ];
        for (path, headers, status, named) in wrong {
            let answer = ask(address, "PUT", path, headers, b"pints");
            assert_eq!(answer.status, status, "{path} {headers:?}");
            assert!(answer.text().contains(named) && answer.text().lines().count() == 1, "{}", answer.text());
        }
        for method in ["GET", "HEAD", "DELETE"] {
            assert_eq!(ask(address, method, "/kv/milk?cas=0", &[], b"").status, 400, "{method}");
        }
        let mut client = Client::connect(address).expect("it serves");
        let coded =
            b"PUT /kv/milk HTTP/1.1\r\nHost: node\r\nTransfer-Encoding: gzip, chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n";
        client.say(coded).expect("it listens");
        assert_eq!(client.answer(true).expect("an answer").status, 501);
        assert_eq!(ask(address, "GET", "/kv/milk", &[], b"").text(), "2 pints");

        let plain = ask(address, "PUT", "/kv/milk?", &[("Content-Encoding", "Identity")], b"3 pints");
        assert_eq!((plain.status, ask(address, "GET", "/kv/milk", &[], b"").text().as_str()), (200, "3 pints"));
    }
}
