//! A node among other programs: its log's reader, its terminal, its working directory, proxies and Prometheus.

use crate::http::{Client, ask};
use crate::members::{read, write};
use crate::nodes::{Engine, Nodes, Running, done, free_port, is_healthy, refused, synod};
use crate::until;
use rustix::process::Signal;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;

fn metrics(address: SocketAddr) -> String {
    ask(address, "GET", "/metrics", &[], "").text()
}

#[test]
fn a_node_serves_and_stops_while_its_log_is_blocked() {
    let nodes = Nodes::found(Engine::Raft, 1);
    let (_unread, pipe) = std::io::pipe().expect("a pipe");
    let mut node = Running::with_stderr(nodes.command("serve", 0).env("SYNOD_LOG", "trace"), pipe);
    let address = node.address().expect("it serves");
    let drops_lines = (0..1_000).any(|_| {
        (0..100).for_each(|_| until("a write succeeds", || write(address, "a", "1").then_some(())));
        metrics(address)
            .lines()
            .any(|line| line.strip_prefix("synod_log_lines_dropped_total ").is_some_and(|it| it != "0"))
    });
    assert!(drops_lines);
    assert!(is_healthy(address) && write(address, "a", "2"));
    node.signal(Signal::TERM);
    assert_eq!(node.ended().code(), Some(0));
}

#[test]
fn a_node_survives_sighup() {
    let (mut nodes, address) = Nodes::single(Engine::Raft);
    nodes.node(0).signal(Signal::HUP);
    assert!(write(address, "a", "1"));
    nodes.stop(0);
}

#[test]
fn a_node_that_is_cut_off_exports_that_it_is_unhealthy() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 2);
        let address = nodes.addresses()[0];
        let exports = |value| {
            let line = format!("synod_healthy{{cluster=\"test\",node=\"0\"}} {value}\n");
            until(&line, || metrics(address).contains(&line).then_some(()));
        };
        exports(1);
        nodes.kill(1);
        exports(0);
    }
}

#[test]
fn a_watch_turns_off_the_buffering_of_nginx() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let mut client = Client::connect(address).expect("it serves");
    client.say(b"GET /watch HTTP/1.1\r\nHost: node\r\n\r\n").expect("it reads");
    assert_eq!(client.head().expect("an answer").headers["x-accel-buffering"], "no");
}

/// Writes `NAME/node.toml` for a cluster of that name with relative paths, and returns the arguments that select it.
fn configure(root: &Path, name: &str) -> [String; 2] {
    let text = format!(
        "cluster = {name:?}\nid = 0\naddresses = [\"127.0.0.1:{}\"]\ndata = \"data\"\n\
         [record]\ndirectory = \"records\"\n[application]\nhttp = \"127.0.0.1:0\"\n",
        free_port()
    );
    fs::create_dir(root.join(name)).and_then(|()| fs::write(root.join(name).join("node.toml"), text)).expect("a file");
    ["--config".into(), format!("{name}/node.toml")]
}

#[test]
fn new_directories_are_created_beside_the_configuration() {
    let root = tempfile::tempdir().expect("a directory");
    let (root, unrelated) = (root.path(), ["data", "records"]);
    unrelated.iter().for_each(|name| fs::create_dir(root.join(name)).expect("a directory"));
    let config = configure(root, "a");
    done(synod(["init"]).args(&config).current_dir(root));
    let mut node = Running::start(synod(["serve"]).args(&config).current_dir(root), &root.join("log"));
    node.address().expect("it serves");
    assert!(root.join("a/data/synod.store").exists() && root.join("a/records").exists());
    assert!(unrelated.iter().all(|name| fs::remove_dir(root.join(name)).is_ok()), "they are still empty");

    // The working directory has the running store of another node.
    configure(root, "b");
    done(synod(["init", "--config", "../b/node.toml"]).current_dir(root.join("a")));
    assert!(root.join("b/data/synod.store").exists());
}

#[test]
fn a_store_in_the_working_directory_is_neither_opened_nor_hidden() {
    let root = tempfile::tempdir().expect("a directory");
    let root = root.path();
    let config = configure(root, "a");
    let serve = || {
        let mut node = Running::start(synod(["serve"]).args(&config).current_dir(root), &root.join("log"));
        let address = node.address().expect("it serves");
        until("it is healthy", || is_healthy(address).then_some(()));
        (node, address)
    };
    done(synod(["init"]).args(&config).current_dir(root));
    let (node, address) = serve();
    assert!(write(address, "milk", "2 pints"));
    drop(node);

    fs::rename(root.join("a/data"), root.join("data")).expect("it exists");
    for command in ["serve", "init"] {
        let line = refused(synod([command]).args(&config).current_dir(root));
        assert!(line.contains("move the store, or write its full path"), "{line}");
        assert!(!root.join("a/data").exists(), "a new store would hide the old one");
    }

    fs::rename(root.join("data"), root.join("a/data")).expect("it exists");
    let (_node, address) = serve();
    assert_eq!(read(address, "milk").as_deref(), Some("2 pints"));
}
