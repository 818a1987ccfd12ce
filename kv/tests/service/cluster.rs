//! `synod cluster`: the printed example works, and data survives a restart.

use crate::http::Client;
use crate::nodes::{Running, free_port, refused, synod, tail};
use rustix::process::Signal;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

struct Started {
    cluster: Running,
    addresses: Vec<SocketAddr>,
    /// The printed example command.
    curl: String,
}

fn start(directory: &Path, nodes: usize, more: &[&str]) -> Started {
    let log = directory.join("log");
    let mut command = synod(["cluster", "--nodes", &nodes.to_string(), "--data"]);
    let mut cluster = Running::start(command.arg(directory.join("data")).args(more), &log);
    let addresses = (0..nodes).map(|_| cluster.address().unwrap_or_else(|| panic!("{}", tail(&log)))).collect();
    let curl = cluster.line().expect("something to try");
    Started { cluster, addresses, curl }
}

#[test]
fn the_printed_example_works_and_data_survives_a_restart() {
    let directory = tempfile::tempdir().expect("a directory");
    let Started { mut cluster, addresses, curl } = start(directory.path(), 3, &[]);
    let [first, .., last] = addresses[..] else { panic!("three nodes") };
    assert_eq!(curl, format!("curl -X PUT -d hello http://{first}/kv/greeting && curl http://{last}/kv/greeting"));
    // Without curl, send the equivalent request.
    match Command::new("sh").args(["-c", &curl.replace("curl", "curl -sf")]).output() {
        Ok(ended) if ended.status.success() => assert_eq!(ended.stdout, b"hello"),
        _ => {
            let mut client = Client::connect(first).expect("it serves");
            assert_eq!(client.put("/kv/greeting", b"hello").expect("an answer").status, 200);
        }
    }
    cluster.signal(Signal::INT);
    assert_eq!(cluster.ended().code(), Some(0));
    assert_eq!(tail(&directory.path().join("log")), "");

    let Started { mut cluster, addresses, .. } = start(directory.path(), 3, &[]);
    let mut client = Client::connect(addresses[1]).expect("it serves");
    assert_eq!(client.get("/kv/greeting").expect("an answer").text(), "hello");
    drop(client);
    cluster.signal(Signal::TERM);
    assert_eq!(cluster.ended().code(), Some(0));
}

#[test]
fn ports_can_be_chosen() {
    let directory = tempfile::tempdir().expect("a directory");
    let base = free_port();
    let Started { mut cluster, addresses, .. } =
        start(directory.path(), 1, &["--base-port", &base.to_string(), "--engine", "abd"]);
    assert_eq!(addresses[0].port(), base);
    cluster.signal(Signal::INT);
    cluster.ended();
    let text = refused(synod(["cluster", "--nodes", "1", "--data"]).arg(directory.path().join("data")));
    assert!(text.contains("was written by the engine abd"), "{text}");
}

#[test]
fn a_cluster_of_which_nodes_are_missing_is_refused() {
    let directory = tempfile::tempdir().expect("a directory");
    let mut started = start(directory.path(), 3, &[]);
    started.cluster.signal(Signal::INT);
    started.cluster.ended();
    let data = directory.path().join("data");
    let refused = |nodes: &str| refused(synod(["cluster", "--nodes", nodes, "--data"]).arg(&data));
    assert!(refused("2").contains("more than the 2"));
    assert!(refused("5").contains("3 nodes"));
    fs::remove_dir_all(data.join("node-1")).expect("it was there");
    assert!(refused("3").contains("2 nodes"));
    assert!(!data.join("node-1").exists(), "nobody starts afresh");
}

#[test]
fn the_nodes_share_the_open_file_limit() {
    let limited = |nodes| {
        let mut command = Command::new("sh");
        command.args(["-c", r#"ulimit -n 128; exec "$0" cluster --nodes "$1""#, crate::PROGRAM, nodes]);
        command
    };
    assert!(refused(&mut limited("9")).contains("open files, but the limit is 128"));

    let log = tempfile::NamedTempFile::new().unwrap();
    let mut cluster = Running::start(&mut limited("3"), log.path());
    let addresses = [(); 3].map(|()| cluster.address().unwrap());
    let mut idle = Vec::new();
    for address in addresses.repeat(50) {
        let mut client = Client::connect(address).unwrap();
        assert_eq!(client.get("/status").unwrap().status, 200);
        idle.push(client);
    }
    crate::until("a write succeeds", || crate::members::write(addresses[0], "a", "1").then_some(()));
    cluster.signal(Signal::INT);
    assert_eq!((cluster.ended().code(), tail(log.path())), (Some(0), String::new()));
}

#[test]
fn a_directory_that_the_finder_has_emptied_counts_as_empty() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name| directory.path().join(name);
    for data in [path("data"), path("node")] {
        fs::create_dir(&data).and_then(|()| fs::write(data.join(".DS_Store"), "")).unwrap();
    }
    start(directory.path(), 1, &[]);
    let config = "cluster = 'a'\nid = 0\naddresses = ['127.0.0.1:0']\ndata = 'node'\napplication.http = '127.0.0.1:0'";
    fs::write(path("node.toml"), config).unwrap();
    crate::nodes::done(synod(["init", "--config"]).arg(path("node.toml")));
    assert!(path("node/synod.store").exists());
}
