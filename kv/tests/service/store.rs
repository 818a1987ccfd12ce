//! Basic requests and responses of the HTTP API.

use crate::http::Client;
use crate::nodes::{Engine, Nodes, is_healthy, tail};
use crate::until;
use std::net::SocketAddr;

/// Sends a request on a new connection.
fn ask(address: SocketAddr, method: &str, path: &str, header: Option<(&str, &str)>, body: &[u8]) -> (u16, String) {
    let mut client = Client::connect(address).expect("it serves");
    let answer = client.ask(method, path, header.as_slice(), body).expect("an answer");
    (answer.status, answer.text())
}

#[test]
fn a_value_is_written_through_one_node_read_through_another_and_deleted_through_the_third() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 3);
        let addresses = nodes.addresses();
        let [mut first, mut second, mut third] =
            [0, 1, 2].map(|id: usize| Client::connect(addresses[id]).expect("it serves"));

        assert_eq!(first.get("/kv/milk").expect("an answer").status, 404);
        let written = first.put("/kv/milk", b"2 pints").expect("an answer");
        assert_eq!((written.status, written.text().as_str()), (200, ""));
        let read = second.get("/kv/milk").expect("an answer");
        assert_eq!((read.status, read.text().as_str()), (200, "2 pints"));
        assert!(written.headers.contains_key("etag"));
        assert_eq!(read.headers.get("etag"), written.headers.get("etag"), "the version names the write");

        let again = third.put("/kv/milk", b"2 pints").expect("an answer");
        assert_ne!(again.headers.get("etag"), written.headers.get("etag"), "the same value, but another write");
        assert_eq!(third.ask("DELETE", "/kv/milk", &[], b"").expect("an answer").status, 200);
        assert_eq!(first.get("/kv/milk").expect("an answer").status, 404);

        // Keys and values are arbitrary, and a value may be empty.
        for (key, value) in [("/kv/a/b%20c%2Fd", &[0, 159, 146, 150][..]), ("/kv/%C3%A9t%C3%A9", b"")] {
            assert_eq!(first.put(key, value).expect("an answer").status, 200);
            let read = second.get(key).expect("an answer");
            assert_eq!((read.status, read.body.as_slice()), (200, value));
        }
    }
}

#[test]
fn a_key_changes_only_if_the_precondition_holds() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    let mut clients: Vec<_> = addresses.iter().map(|address| Client::connect(*address).expect("it serves")).collect();
    let mut turn = 0;
    // Any node accepts requests, not only the leader.
    let mut ask = |method: &str, header: (&str, &str), body: &str| {
        turn += 1;
        let answer = clients[turn % 3].ask(method, "/kv/milk", &[header], body.as_bytes()).expect("an answer");
        (answer.status, answer.headers.get("etag").cloned().unwrap_or_default(), answer.text())
    };
    let nothing = "key not found; nothing was done\n";
    assert_eq!(ask("PUT", ("If-Match", "*"), "1"), (412, String::new(), nothing.to_string()));
    assert_eq!(ask("PUT", ("If-Match", "\"17\""), "1").0, 412);
    let (status, first, _) = ask("PUT", ("If-None-Match", "*"), "1");
    assert_eq!(status, 200);
    let (status, _, text) = ask("PUT", ("If-None-Match", "*"), "2");
    assert_eq!(
        (status, text),
        (412, format!("precondition failed: the current version is {first}; nothing was done\n"))
    );
    let (status, second, _) = ask("PUT", ("If-Match", &first), "2");
    assert!(status == 200 && second != first);
    assert_eq!(ask("PUT", ("If-Match", &first), "3").0, 412);
    assert_eq!(ask("DELETE", ("If-Match", &first), "").0, 412);
    let (status, version, text) = ask("GET", ("Accept", "*/*"), "");
    assert_eq!((status, version, text.as_str()), (200, second.clone(), "2"));
    assert_eq!(ask("DELETE", ("If-Match", &second), "").0, 200);
    assert_eq!(ask("DELETE", ("If-Match", "*"), "").0, 412);
    assert_eq!(ask("DELETE", ("Accept", "*/*"), "").0, 200, "there is nothing, as it should be");
    assert_eq!(ask("PUT", ("If-Match", "a version"), "1").0, 400);
}

#[test]
fn invalid_requests_get_a_one_line_error() {
    for engine in Engine::ALL {
        let (_nodes, address) = Nodes::single(engine);
        let largest = vec![b'x'; 1 << 20];
        assert_eq!(ask(address, "PUT", "/kv/large", None, &largest).0, 200);
        let (status, text) = ask(address, "PUT", "/kv/large", None, &[&largest[..], b"x"].concat());
        assert_eq!((status, text.as_str()), (413, "the value must not exceed 1048576 bytes\n"));
        assert_eq!(ask(address, "GET", "/kv/large", None, b"").1.len(), 1 << 20, "the value is as it was");

        assert_eq!(ask(address, "PUT", &format!("/kv/{}", "k".repeat(1025)), None, b"1").0, 400);
        assert_eq!(ask(address, "PUT", "/kv/%FF", None, b"1").0, 400);
        assert_eq!(ask(address, "POST", "/kv/milk", None, b"1").0, 405);
        assert_eq!(ask(address, "GET", "/elsewhere", None, b"").0, 404);
    }
}

#[test]
fn abd_rejects_compare_and_set() {
    let (_nodes, address) = Nodes::single(Engine::Abd);
    for header in [("If-Match", "\"0-1-1\""), ("If-None-Match", "*")] {
        for method in ["PUT", "DELETE"] {
            let (status, text) = ask(address, method, "/kv/milk", Some(header), b"1");
            assert_eq!(status, 501);
            assert!(text.contains("cannot compare and set") && text.lines().count() == 1, "{text}");
        }
    }
    assert_eq!(ask(address, "GET", "/kv/milk", None, b"").0, 404, "nothing was done");
}

#[test]
fn a_node_reports_status_metrics_and_health() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 3);
        let addresses = nodes.addresses();
        let mut client = Client::connect(addresses[1]).expect("it serves");
        assert_eq!(client.put("/kv/milk", b"1").expect("an answer").status, 200);

        let status = client.get("/status").expect("an answer").json();
        assert_eq!(status["node"], 1);
        assert_eq!(status["cluster"], "test");
        assert_eq!(status["incarnation"], 1);
        assert_eq!(status["engine"], engine.name());
        for number in ["term", "leader", "commit", "applied", "compacted"] {
            assert!(status.as_object().is_some_and(|all| all.contains_key(number)), "{number}: {status}");
            assert_eq!(status[number].is_u64(), engine != Engine::Abd, "{number}: {status}");
        }
        if engine != Engine::Abd {
            let role = if status["leader"] == 1 { "leader" } else { "follower" };
            assert_eq!(status["role"], role);
            let entries = 1 + u64::from(engine == Engine::Raft);
            assert!(
                status["applied"].as_u64() >= Some(entries),
                "the write, and with Raft the first entry of a leader: {status}"
            );
        } else {
            assert_eq!(status["role"], "replica");
        }
        assert_eq!(
            status["peers"].as_object().map(|peers| peers.keys().cloned().collect::<Vec<_>>()),
            Some(vec!["0".to_string(), "2".to_string()])
        );
        assert_eq!(status["queue"]["clients"], 0);

        let metrics = client.get("/metrics").expect("an answer").text();
        let steps = metrics.lines().find(|line| line.starts_with("synod_steps_total{"));
        let steps = steps.and_then(|line| line.rsplit(' ').next()?.parse::<f64>().ok());
        assert!(steps.is_some_and(|steps| steps >= 1.0), "{metrics}");
        assert!(metrics.contains("synod_commit_seconds_bucket{"), "{metrics}");
        assert!(metrics.contains("# HELP synod_steps_total Events handled"), "{metrics}");
        let answered =
            metrics.lines().find(|line| line.starts_with("synod_answers_total{") && line.contains("\"200\""));
        let answered = answered.and_then(|line| line.rsplit(' ').next()?.parse::<f64>().ok());
        assert_eq!(answered, Some(1.0), "the write: {metrics}");
        if engine != Engine::Abd {
            until("it has the write", || {
                let metrics = client.get("/metrics").expect("an answer").text();
                metrics.lines().any(|line| line.starts_with("synod_keys{") && line.ends_with("} 1")).then_some(())
            });
        }
        assert_eq!(client.get("/healthz").expect("an answer").status, 200);
    }
}

#[test]
fn requests_without_a_majority_get_503_and_have_no_effect() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 3);
        let addresses = nodes.addresses();
        let mut client = Client::connect(addresses[0]).expect("it serves");
        assert_eq!(client.put("/kv/milk", b"1").expect("an answer").status, 200);
        nodes.kill(1);
        // If that was the leader, requests fail until a new one is elected.
        until("two of three are enough", || {
            (client.put("/kv/milk", b"2").expect("an answer").status == 200).then_some(())
        });
        nodes.kill(2);
        until("the node sees that it is alone", || (!is_healthy(addresses[0])).then_some(()));
        for answer in [client.put("/kv/milk", b"3"), client.get("/kv/milk")] {
            let answer = answer.expect("an answer");
            assert_eq!(answer.status, 503);
            assert!(answer.text().contains("nothing was done"), "{}", answer.text());
        }
        nodes.restart(2);
        nodes.address(2);
        let read = until("the majority is back", || client.get("/kv/milk").ok().filter(|answer| answer.status == 200));
        assert_eq!(read.text(), "2");
    }
}

/// Otherwise there would be no leader until an election timeout expires.
#[test]
fn a_leader_transfers_leadership_before_shutdown() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    let leader_of = |address| {
        let answer = Client::connect(address).and_then(|mut client| client.get("/status")).ok()?;
        answer.json()["leader"].as_u64().map(|leader| leader as usize)
    };
    let leader = until("there is a leader", || leader_of(addresses[0]));
    let other = addresses[(leader + 1) % 3];
    until("the other knows it", || (leader_of(other) == Some(leader)).then_some(()));
    nodes.stop(leader);
    assert!(leader_of(other).is_some_and(|next| next != leader), "{}", tail(&nodes.log(leader)));
}

#[test]
fn acknowledged_writes_survive_a_crash_of_all_nodes() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 3);
        let addresses = nodes.addresses();
        let mut client = Client::connect(addresses[0]).expect("it serves");
        let written = client.put("/kv/milk", b"2 pints").expect("an answer");
        assert_eq!(written.status, 200);
        (0..3).for_each(|id| nodes.kill(id));
        (0..3).for_each(|id| nodes.restart(id));
        for address in nodes.addresses() {
            let read = Client::connect(address).and_then(|mut client| client.get("/kv/milk")).expect("an answer");
            assert_eq!((read.status, read.text().as_str()), (200, "2 pints"));
            assert_eq!(read.headers.get("etag"), written.headers.get("etag"));
        }
    }
}

/// Values of the maximum size are replicated like any other, the log is compacted, and a node that is behind the
/// compacted log receives a snapshot.
#[test]
fn a_log_of_large_values_is_bounded_and_a_node_that_was_away_catches_up() {
    catch_up(Engine::Raft);
    catch_up(Engine::Paxos);
}

fn catch_up(engine: Engine) {
    const KEYS: usize = 6;
    let mut nodes = Nodes::start(engine, 3);
    let addresses = nodes.addresses();
    nodes.kill(2);
    let compacted = |address| {
        let status = Client::connect(address).and_then(|mut client| client.get("/status")).expect("an answer");
        status.json()["compacted"].as_u64().filter(|index| *index > 0)
    };
    let mut written = 0;
    until("the log is forgotten", || {
        let mut client = Client::connect(addresses[written % 2]).expect("it serves");
        let answer = client.put(&format!("/kv/{}", written % KEYS), &vec![written as u8; 1 << 20]).expect("an answer");
        written += usize::from(answer.status == 200);
        compacted(addresses[0]).and(compacted(addresses[1]))
    });
    let address = nodes.resume(2);
    until("the node is back", || is_healthy(address).then_some(()));
    let mut client = Client::connect(address).expect("it serves");
    for number in written - KEYS..written {
        // The node serves no requests while it saves the snapshot.
        let read = until("the node has caught up", || {
            let read = client.get(&format!("/kv/{}", number % KEYS)).expect("an answer");
            (read.status != 503).then_some(read)
        });
        assert_eq!((read.status, read.body == vec![number as u8; 1 << 20]), (200, true));
    }
    assert!(compacted(address).is_some(), "it was sent the store, not the log");
    nodes.tell(&[0], "compacted the first ");
    nodes.tell(&[0, 1], "node 2 is behind the compacted log; sending it a snapshot");
    nodes.tell(&[2], "a snapshot of the first ");
    nodes.stop(2);
}
