//! Restored clusters: their nodes agree, their versions are new, and a stopped node's directory yields a backup.

use crate::http::{Answer, Client, ask};
use crate::nodes::{Engine, Nodes, done, is_healthy, refused, synod};
use crate::until;
use serde_json::{Value, json};
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

const LOGS: [Engine; 2] = [Engine::Raft, Engine::Paxos];

/// Returns the configured nodes of a cluster with this name, without data directories.
pub fn blank(engine: Engine, count: usize, name: &str) -> Nodes {
    let nodes = Nodes::found(engine, count);
    for id in 0..count {
        fs::remove_dir_all(nodes.data(id)).expect("it was initialized");
        let config = fs::read_to_string(nodes.config(id)).expect("it was written");
        fs::write(nodes.config(id), config.replace("\"test\"", &format!("{name:?}"))).expect("a file");
    }
    nodes
}

/// Returns the command that restores a node from `file`, or initializes it.
pub fn create(nodes: &Nodes, id: usize, file: Option<&Path>) -> Command {
    let mut command = synod([if file.is_some() { "restore" } else { "init" }, "--config"]);
    command.arg(nodes.config(id)).args(file);
    command
}

/// Starts a cluster of one node, and waits until it serves.
pub fn single(engine: Engine, name: &str, file: Option<&Path>) -> (Nodes, SocketAddr) {
    let mut nodes = blank(engine, 1, name);
    done(&mut create(&nodes, 0, file));
    nodes.restart(0);
    let address = nodes.addresses()[0];
    (nodes, address)
}

/// Writes `owner`, and returns a backup with that value.
pub fn backup_with(nodes: &Nodes, address: SocketAddr, owner: &str) -> PathBuf {
    put(address, "owner", owner);
    let file = nodes.config(0).with_file_name(owner);
    done(synod(["backup", "--endpoint", &address.to_string()]).arg(&file));
    file
}

/// Repeats a request until it has a definite answer.
fn settled(address: SocketAddr, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
    until(path, || Some(ask(address, method, path, headers, body)).filter(|answer| answer.status < 500))
}

fn put(address: SocketAddr, key: &str, value: &str) -> u64 {
    let answer = settled(address, "PUT", &format!("/kv/{key}"), &[], value);
    answer.headers["etag"].trim_matches('"').parse().expect("a version")
}

fn owner(address: SocketAddr) -> String {
    settled(address, "GET", "/kv/owner", &[], "").text()
}

fn get(address: SocketAddr, path: &str) -> Answer {
    ask(address, "GET", path, &[], "")
}

fn await_status(address: SocketAddr, pointer: &str, wanted: Value) {
    until(pointer, || (get(address, "/status").json().pointer(pointer) == Some(&wanted)).then_some(()));
}

#[test]
fn a_node_of_another_origin_stays_out_until_it_is_restored_from_the_same_backup() {
    let (old, address) = single(Engine::Raft, "old", None);
    let [first, second] = ["alice", "bob"].map(|owner| backup_with(&old, address, owner));
    for (engine, odd) in [(Engine::Raft, Some(first.as_path())), (Engine::Paxos, None)] {
        let mut nodes = blank(engine, 3, "test");
        for (id, file) in [odd, Some(&second), Some(&second)].into_iter().enumerate() {
            done(&mut create(&nodes, id, file));
        }
        let addresses = [0, 1, 2].map(|id| nodes.resume(id));
        assert_eq!(owner(addresses[1]), "bob");
        await_status(addresses[0], "/other_origin", json!([1, 2]));
        await_status(addresses[1], "/other_origin", json!([0]));
        let health = get(addresses[0], "/healthz");
        assert!(health.status == 503 && health.text().contains("the same backup"), "{}", health.text());

        nodes.kill(0);
        fs::remove_dir_all(nodes.data(0)).expect("it is there");
        done(&mut create(&nodes, 0, Some(&second)));
        assert_eq!(owner(nodes.resume(0)), "bob");
        await_status(addresses[1], "/other_origin", json!([]));
        await_status(addresses[1], "/comparison/equal", json!([0, 2]));

        nodes.kill(0);
        fs::remove_dir_all(nodes.data(0)).expect("it is there");
        assert!(refused(&mut create(&nodes, 0, Some(&second))).contains("already knows node 0"));
    }
}

#[test]
fn a_new_member_of_a_restored_cluster_takes_its_origin() {
    let (old, address) = single(Engine::Raft, "old", None);
    let (mut nodes, address) = single(Engine::Raft, "test", Some(&backup_with(&old, address, "alice")));
    let id = nodes.join(address);
    assert_eq!(owner(nodes.address(id)), "alice");
    await_status(address, "/comparison/equal", json!([id]));
}

#[track_caller]
fn assert_outvoted(address: SocketAddr) {
    let reads = ["/kv/owner", "/kv", "/watch", "/leases/1", "/members", "/backup", "/healthz"].map(|it| ("GET", it));
    let writes = [("PUT", "/kv/owner"), ("DELETE", "/kv/owner"), ("POST", "/txn"), ("POST", "/leases")];
    for (method, path) in reads.into_iter().chain(writes) {
        let answer = ask(address, method, path, &[], "");
        assert!(answer.status == 503 && answer.text().contains("data differs"), "{method} {path}: {}", answer.text());
    }
    assert_eq!([get(address, "/status").status, get(address, "/metrics").status], [200; 2]);
}

/// Without their origins, the nodes are like those that an earlier version has restored from different backups.
#[test]
fn a_node_whose_data_differs_is_reported_and_serves_no_client_even_after_a_restart() {
    let (old, address) = single(Engine::Raft, "old", None);
    let [first, second] = ["alice", "bob"].map(|owner| backup_with(&old, address, owner));
    for engine in LOGS {
        let mut nodes = blank(engine, 3, "test");
        for (id, file) in [&first, &second, &second].into_iter().enumerate() {
            done(&mut create(&nodes, id, Some(file)));
            fs::remove_file(nodes.data(id).join("synod.origin")).expect("a restore writes it");
        }
        let addresses = [0, 1, 2].map(|id| nodes.resume(id));
        until("the difference is found under writes", || {
            put(addresses[1], "other", "x");
            std::thread::sleep(std::time::Duration::from_millis(100));
            (get(addresses[0], "/status").json()["comparison"]["different"] == json!([1, 2])).then_some(())
        });
        until("the cause", || get(addresses[0], "/healthz").text().contains("data differs").then_some(()));
        await_status(addresses[1], "/comparison/different", json!([0]));
        await_status(addresses[1], "/comparison/equal", json!([2]));
        until("the majority is healthy", || is_healthy(addresses[1]).then_some(()));
        let differs = |line: &str| line.starts_with("synod_state_differs{") && line.ends_with(" 1");
        until("the metric", || get(addresses[1], "/metrics").text().lines().any(differs).then_some(()));
        nodes.tell(&[1], "the data of node 0 differs");

        assert_outvoted(addresses[0]);
        assert_eq!(owner(addresses[1]), "bob");
        let record = nodes.data(0).join(synod::runtime::host::FILE);
        until("the verdict is saved", || fs::read_to_string(&record).ok()?.contains("outvoted").then_some(()));
        // Without its peers, the node can know the verdict only from its own record.
        (0..3).for_each(|id| nodes.kill(id));
        assert_outvoted(nodes.resume(0));
    }
}

#[test]
fn versions_never_repeat_however_often_a_backup_is_restored() {
    let (old, address) = single(Engine::Raft, "old", None);
    let file = backup_with(&old, address, "alice");
    let mut issued = put(address, "owner", "bob");
    for engine in LOGS {
        let (mut nodes, address) = single(engine, "test", Some(&file));
        assert_eq!(get(address, "/kv/owner").headers["etag"], "\"1\"", "a restored key keeps its version");
        let first = put(address, "owner", "carol");
        assert!(first > issued && first < 1 << 53, "{first} after {issued}");
        let stale = format!("\"{issued}\"");
        assert_eq!(settled(address, "PUT", "/kv/owner", &[("If-Match", &stale)], "x").status, 412);
        let mut watcher = Client::connect(address).expect("it serves");
        watcher.say(format!("GET /watch?after={issued} HTTP/1.1\r\nHost: {address}\r\n\r\n").as_bytes()).expect("sent");
        watcher.head().expect("a stream");
        until("gone", || watcher.event().expect("an event").contains("event: gone").then_some(()));

        nodes.kill(0);
        let address = nodes.resume(0);
        assert_eq!(owner(address), "carol");
        assert_eq!(
            get(address, "/kv/owner").headers["etag"],
            format!("\"{first}\""),
            "the replay has the same versions"
        );
        issued = put(address, "owner", "dave");
    }
}

#[test]
fn the_directory_of_a_killed_node_yields_a_backup_and_stays_unchanged() {
    for engine in LOGS {
        let (mut old, address) = single(engine, "old", None);
        put(address, "owner", "alice");
        let lease = settled(address, "POST", "/leases", &[("Content-Type", "application/json")], "{\"seconds\":600}");
        let lease = lease.json()["lease"].as_str().expect("an ID").to_string();
        assert_eq!(settled(address, "PUT", "/kv/lock", &[("Lease", &lease)], "x").status, 200);
        put(address, "owner", "bob");
        let file = old.config(0).with_file_name("backup");
        let mut backup = synod(["backup", "--config"]);
        backup.arg(old.config(0)).arg(&file);
        assert!(refused(&mut backup).contains("is running"));

        old.kill(0);
        let files = || ["synod.store", "synod.wal"].map(|name| fs::read(old.data(0).join(name)).expect("it is there"));
        let before = files();
        let said = done(&mut backup);
        assert!(said.starts_with("saved 1 keys of cluster \"old\"") && said.contains("index "), "{said}");
        assert!(files() == before);
        let (_nodes, address) = single(engine, "test", Some(&file));
        assert_eq!((owner(address).as_str(), get(address, "/kv/lock").status), ("bob", 404));
    }
}

#[test]
fn files_are_readable_by_their_owner_alone() {
    use std::os::unix::fs::PermissionsExt;
    let mode = |path: &Path| path.metadata().expect("it is there").permissions().mode() & 0o777;
    let (old, address) = single(Engine::Raft, "old", None);
    let file = backup_with(&old, address, "alice");
    let (mut nodes, _) = single(Engine::Raft, "test", Some(&file));
    nodes.stop(0);
    let files: Vec<_> = fs::read_dir(nodes.data(0)).expect("it is there").flatten().map(|file| file.path()).collect();
    assert_eq!((files.len(), mode(&nodes.data(0)), mode(&file)), (5, 0o700, 0o600), "{files:?}");
    for file in &files {
        assert_eq!(mode(file), 0o600, "{file:?}");
        // As earlier versions created them.
        fs::set_permissions(file, fs::Permissions::from_mode(0o644)).expect("it is ours");
    }
    nodes.resume(0);
    assert!(files.iter().all(|file| mode(file) == 0o600));
}

#[test]
fn a_restored_cluster_answers_a_retry_from_before_the_backup() {
    let place = |address| settled(address, "PUT", "/kv/owner", &[("Idempotency-Key", "first")], "placed");
    let (mut old, address) = single(Engine::Raft, "old", None);
    let first = place(address);
    let served = backup_with(&old, address, "paid");
    old.stop(0);
    let salvaged = served.with_file_name("salvaged");
    done(synod(["backup", "--config"]).arg(old.config(0)).arg(&salvaged));
    for (engine, file) in LOGS.into_iter().zip([served, salvaged]) {
        let (_new, address) = single(engine, "new", Some(&file));
        assert_eq!(place(address).headers["etag"], first.headers["etag"]);
        assert_eq!(owner(address), "paid");
    }
}
