//! Membership changes under load, rejection of nodes that have lost their state, and restoring from a backup.

use crate::http::Client;
use crate::nodes::{Engine, Nodes, done, free_port, is_healthy, refused, synod, tail};
use crate::until;
use rustix::process::Signal;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::thread;

pub fn members(at: SocketAddr) -> Command {
    synod(["members", "--endpoint", &at.to_string()])
}

pub fn read(at: SocketAddr, key: &str) -> Option<String> {
    let answer = Client::connect(at).and_then(|mut client| client.get(&format!("/kv/{key}"))).ok()?;
    (answer.status == 200).then(|| answer.text())
}

pub fn write(at: SocketAddr, key: &str, value: &str) -> bool {
    let answer = Client::connect(at).and_then(|mut client| client.put(&format!("/kv/{key}"), value.as_bytes()));
    answer.is_ok_and(|answer| answer.status == 200)
}

/// Sets the flag on drop, even if the test panics, so that threads waiting for it do not hang.
pub struct End<'a>(pub &'a AtomicBool);

impl Drop for End<'_> {
    fn drop(&mut self) {
        self.0.store(true, Relaxed);
    }
}

#[test]
fn a_cluster_grows_to_five_nodes_and_shrinks_to_one_under_load() {
    let mut nodes = Nodes::start(Engine::Raft, 1);
    let mut addresses = nodes.addresses();
    let (ends, written) = (AtomicBool::new(false), AtomicUsize::new(0));
    thread::scope(|scope| {
        let (first, ends, written) = (addresses[0], &ends, &written);
        let _end = End(ends);
        scope.spawn(move || {
            while !ends.load(Relaxed) {
                let next = written.load(Relaxed);
                // Unacknowledged writes are retried.
                written.fetch_add(usize::from(write(first, &next.to_string(), &next.to_string())), Relaxed);
            }
        });
        for _ in 0..4 {
            let id = nodes.join(first);
            addresses.push(nodes.address(id));
            until("the new node votes", || is_healthy(addresses[id]).then_some(()));
        }
        let before = written.load(Relaxed);
        until("clients go on", || (written.load(Relaxed) > before).then_some(()));
        assert_eq!(done(&mut members(addresses[4])).lines().count(), 5);
        for id in (1..5).rev() {
            let said = done(members(first).args(["remove", &id.to_string()]));
            assert_eq!(said, format!("node {id} is removed\n"));
            nodes.kill(id);
        }
    });
    let written = written.into_inner();
    assert!(written > 0);
    for key in 0..written {
        assert_eq!(read(addresses[0], &key.to_string()), Some(key.to_string()));
    }
    let said = refused(members(addresses[0]).args(["remove", "0"]));
    assert!(said.contains("node 0 is the last member and cannot be removed"), "{said}");
}

#[test]
fn a_node_whose_configuration_omits_a_member_cannot_join() {
    let (nodes, address) = Nodes::single(Engine::Raft);
    let text = fs::read_to_string(nodes.config(0)).expect("it was written");
    let first = text.split('"').find(|part| part.starts_with("127.0.0.1:")).expect("an address");
    let own = format!("127.0.0.1:{}", free_port());
    let alone = text.replace(&format!("[{first:?}]"), &format!("[\"\", {own:?}]")).replace("id = 0", "id = 1");
    fs::write(nodes.config(1), alone.replace("data-0", "data-1")).expect("a file");
    let said = refused(synod(["init", "--join", &address.to_string(), "--config"]).arg(nodes.config(1)));
    assert!(said.contains(&format!("addresses = [{first:?}, {own:?}]")), "{said}");
    assert!(!nodes.data(1).exists());
    assert_eq!(done(&mut members(address)).lines().count(), 1, "nobody was added");
}

#[test]
fn a_new_node_replaces_a_dead_one_which_cannot_rejoin() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    assert!(write(addresses[0], "milk", "2 pints"));
    nodes.kill(2);
    until("two of three have a leader", || is_healthy(addresses[0]).then_some(()));
    done(members(addresses[0]).args(["remove", "2"]));
    let id = nodes.join(addresses[0]);
    assert_eq!(id, 3, "ids are never used again");
    let address = nodes.address(id);
    until("the new node votes", || is_healthy(address).then_some(()));
    let old = nodes.resume(2);
    nodes.kill(1);
    until("the new one is needed", || is_healthy(address).then_some(()));
    assert_eq!(read(address, "milk").as_deref(), Some("2 pints"));
    assert!(!is_healthy(old) && read(old, "milk").is_none());
}

#[test]
fn a_node_that_has_lost_its_storage_is_rejected_permanently() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 3);
        let addresses = nodes.addresses();
        assert!(write(addresses[0], "milk", "2 pints"));
        for address in &addresses[..2] {
            until("all have met", || {
                let answer = Client::connect(*address).and_then(|mut client| client.get("/status")).ok()?;
                answer.json()["peers"]["2"]["traffic"]["connected"].as_bool()?.then_some(())
            });
        }
        let (config, data) = (nodes.config(2), nodes.data(2));
        nodes.kill(2);
        fs::remove_dir_all(&data).expect("it was there");
        // While a peer that knows the node's old storage is up, the node cannot be initialized again.
        let said = refused(synod(["serve", "--config"]).arg(&config));
        assert!(said.contains("already knows node 2") && !said.contains("init --config"), "{said}");
        let said = refused(synod(["init", "--config"]).arg(&config));
        assert!(said.contains("already knows node 2") && !data.exists(), "{said}");
        // With the peers down it can, but they reject it once they are back, also after all nodes restart.
        (0..2).for_each(|id| nodes.kill(id));
        done(synod(["init", "--config"]).arg(&config));
        for _ in 0..2 {
            (0..3).for_each(|id| nodes.restart(id));
            let addresses: Vec<_> = (0..3).map(|id| nodes.address(id)).collect();
            for address in &addresses[..2] {
                until("the others are enough", || is_healthy(*address).then_some(()));
            }
            assert_eq!(read(addresses[1], "milk").as_deref(), Some("2 pints"));
            until("the node is told", || {
                let answer = Client::connect(addresses[2]).and_then(|mut client| client.get("/healthz")).ok()?;
                assert_eq!(answer.status, 503, "{}", answer.text());
                answer.text().contains("the other nodes reject this node").then_some(())
            });
            (0..3).for_each(|id| nodes.kill(id));
        }
    }
}

fn copy_files(from: &Path, to: &Path) {
    fs::create_dir(to).expect("there is none");
    for file in fs::read_dir(from).expect("it is there") {
        let file = file.expect("it is there");
        fs::copy(file.path(), to.join(file.file_name())).expect("there is room");
    }
}

#[test]
fn an_old_copy_of_the_storage_is_rejected_and_the_original_accepted() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 3);
        let addresses = nodes.addresses();
        let store = nodes.data(2);
        let [copy, last] = ["copy", "last"].map(|name| store.with_extension(name));
        assert!(write(addresses[0], "milk", "2 pints"));
        // Copy the files of a stopped node, like a disk snapshot. (A file-by-file copy of a running node may pair an
        // old log with a new commit marker, which is rejected as corrupt.)
        nodes.kill(2);
        copy_files(&store, &copy);
        let address = nodes.resume(2);
        until("it has met both others again", || {
            let status = Client::connect(address).and_then(|mut client| client.get("/status")).ok()?.json();
            let meets = |id: &str| status["peers"][id]["traffic"]["connected"] == true;
            (meets("0") && meets("1")).then_some(())
        });
        assert!(write(addresses[0], "milk", "3 pints"));
        nodes.kill(2);
        fs::rename(&store, &last).expect("nobody uses it");
        copy_files(&copy, &store);
        for _ in 0..2 {
            let address = nodes.resume(2);
            until("the node is told", || {
                let answer = Client::connect(address).and_then(|mut client| client.get("/healthz")).ok()?;
                let is_refused = answer.text().contains("the other nodes reject this node");
                is_refused.then(|| assert_eq!(answer.status, 503))
            });
            assert_eq!(read(addresses[0], "milk").as_deref(), Some("3 pints"));
            nodes.kill(2);
        }
        fs::remove_dir_all(&store).and_then(|()| fs::rename(&last, &store)).expect("nobody uses it");
        let address = nodes.resume(2);
        until("nothing is forgotten", || is_healthy(address).then_some(()));
        assert_eq!(read(address, "milk").as_deref(), Some("3 pints"));
    }
}

#[test]
fn one_move_command_updates_the_address_on_all_nodes() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    nodes.node(2).signal(Signal::TERM);
    nodes.node(2).ended();
    let config = nodes.config(2);
    let text = fs::read_to_string(&config).expect("it was written");
    let before = text.split('"').find(|part| part.starts_with("127.0.0.1:")).expect("an address");
    let old = text.split('"').filter(|part| part.starts_with("127.0.0.1:")).nth(2).expect("three addresses");
    let new = format!("127.0.0.1:{}", free_port());
    fs::write(&config, text.replace(old, &new)).expect("a file");
    let taken = refused(members(addresses[0]).args(["move", "2", before]));
    assert!(taken.contains("node 0 already has the address"), "{taken}");
    done(members(addresses[0]).args(["move", "2", &new]));
    let address = nodes.resume(2);
    until("it is reached", || is_healthy(address).then_some(()));
    // The peers learn the address without a configuration change, and keep it across restarts.
    until("node 1 has heard of it", || done(&mut members(addresses[1])).contains(&new).then_some(()));
    nodes.kill(1);
    nodes.kill(0);
    nodes.restart(1);
    nodes.address(1);
    until("two of three are enough", || is_healthy(address).then_some(()));
}

#[test]
fn a_move_that_would_lose_the_majority_is_refused_and_a_forced_one_is_repaired() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let address = nodes.addresses()[0];
    nodes.stop(2);
    let wrong = format!("127.0.0.1:{}", free_port());
    until("the stop is noticed", || write(address, "a", "1").then_some(()));
    for id in ["0", "1"] {
        let text = refused(members(address).args(["move", id, &wrong]));
        assert!(text.contains("no majority without it (unreachable: node 2)") && text.contains("--force"), "{text}");
    }
    let own = crate::http::ask(address, "GET", "/members", &[], "").json()["members"][0]["address"].to_string();
    let other_node = own.trim_matches('"').replace("127.0.0.1", "localhost");
    assert!(refused(members(address).args(["move", "1", &other_node])).contains("no majority without it"));
    done(members(address).args(["move", "2", &format!("127.0.0.1:{}", free_port())]));

    // The response may be lost with the majority.
    until("the forced move is recorded", || {
        members(address).args(["move", "1", &wrong, "--force"]).output().expect("it starts");
        done(&mut members(address)).contains(&wrong).then_some(())
    });
    [0, 1].into_iter().for_each(|id| nodes.stop(id));
    let [address, _] = [0, 1].map(|id| nodes.resume(id));
    until("the configured address is used", || write(address, "a", "2").then_some(()));
}

#[test]
fn the_only_node_may_move() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    done(members(address).args(["move", "0", &format!("127.0.0.1:{}", free_port())]));
}

#[test]
fn a_configuration_with_other_members_is_refused_and_nothing_is_lost() {
    let (mut nodes, address) = Nodes::single(Engine::Raft);
    assert!(write(address, "milk", "2 pints"));
    nodes.kill(0);
    let config = nodes.config(0);
    let text = fs::read_to_string(&config).expect("it was written");
    fs::write(&config, text.replace("addresses = [", "addresses = [\"127.0.0.1:1\", ").replace("id = 0", "id = 1"))
        .expect("a file");
    refused(synod(["serve", "--config"]).arg(&config));
    fs::write(&config, text.replace("addresses = [", "addresses = [\"127.0.0.1:1\", \"127.0.0.1:2\", "))
        .expect("a file");
    let said = refused(synod(["serve", "--config"]).arg(&config));
    assert!(said.contains("the cluster of this store has node 0") && said.contains("synod-kv members"), "{said}");
    fs::write(&config, text).expect("a file");
    nodes.restart(0);
    assert_eq!(read(nodes.addresses()[0], "milk").as_deref(), Some("2 pints"));
}

#[test]
fn abd_rejects_membership_changes() {
    let (_nodes, address) = Nodes::single(Engine::Abd);
    let said = refused(members(address).args(["add", "127.0.0.1:1"]));
    assert!(said.contains("that needs consensus"), "{said}");
    assert!(done(&mut members(address)).starts_with(" 0  127.0.0.1:"));
}

#[test]
fn a_backup_restores_into_a_cluster_with_a_new_name() {
    back_up_and_restore(Engine::Raft);
    back_up_and_restore(Engine::Paxos);
}

#[test]
fn paxos_rejects_membership_changes() {
    let mut nodes = Nodes::start(Engine::Paxos, 1);
    let said = refused(members(nodes.addresses()[0]).args(["add", "127.0.0.1:1"]));
    assert!(said.contains("restore a backup into a new cluster"), "{said}");
}

fn back_up_and_restore(engine: Engine) {
    let mut nodes = Nodes::start(engine, 3);
    let addresses = nodes.addresses();
    let (large, directory) = ("x".repeat(700_000), tempfile::tempdir().expect("a directory"));
    for (key, value) in [("milk", "2 pints"), ("large", &large), ("larger", &large)] {
        until("the write is acknowledged", || write(addresses[0], key, value).then_some(()));
    }
    let file = directory.path().join("backup");
    let backup = || {
        let mut command = synod(["backup", "--endpoint", &addresses[1].to_string()]);
        command.arg(&file);
        command
    };
    assert!(done(&mut backup()).starts_with("saved 3 keys of cluster \"test\" to "));
    assert!(refused(&mut backup()).contains("the file already exists; choose another name"));

    let config = nodes.config(0);
    let text = fs::read_to_string(&config).expect("it was written");
    let restored = directory.path().join("restored");
    let new = text.replace(&format!("{:?}", nodes.data(0)), &format!("{restored:?}"));
    let restore = |text: &str| {
        let config = directory.path().join("node.toml");
        fs::write(&config, text).expect("a file");
        let mut command = synod(["restore", "--config"]);
        command.arg(config).arg(&file);
        command
    };
    assert!(refused(&mut restore(&new)).contains("must differ from the backup's"));
    let own = new.replace("cluster = \"test\"", "cluster = \"other\"");
    let addresses_at = own.find("addresses").expect("they are there");
    let end = addresses_at + own[addresses_at..].find('\n').expect("a line");
    let alone = format!("{}addresses = [\"127.0.0.1:{}\"]{}", &own[..addresses_at], free_port(), &own[end..]);
    assert!(done(&mut restore(&alone)).contains("with 3 keys"));
    serves(
        &directory.path().join("node.toml"),
        &directory.path().join("log"),
        &[("milk", "2 pints"), ("large", &large)],
    );

    let bytes = fs::read(&file).expect("it was written");
    fs::write(&file, &bytes[..bytes.len() / 2]).expect("it is there");
    fs::remove_dir_all(&restored).expect("it was there");
    assert!(refused(&mut restore(&alone)).contains("the backup is truncated") && !restored.exists());
}

/// Starts a node with this configuration, and asserts that it has these values.
fn serves(config: &Path, log: &Path, values: &[(&str, &str)]) {
    let mut node = crate::nodes::Running::start(synod(["serve", "--config"]).arg(config), log);
    let address = node.address().unwrap_or_else(|| panic!("{}", tail(log)));
    until("it leads", || is_healthy(address).then_some(()));
    for (key, value) in values {
        assert_eq!(read(address, key).as_deref(), Some(*value));
    }
}

#[test]
fn paths_are_relative_to_the_configuration_file() {
    let [directory, elsewhere] = [(); 2].map(|()| tempfile::tempdir().expect("a directory"));
    let config = directory.path().join("node.toml");
    let port = free_port();
    let text = format!(
        "cluster = \"c\"\nid = 0\naddresses = [\"127.0.0.1:{port}\"]\ndata = \"data\"\n[application]\nhttp = \
         \"127.0.0.1:0\"\n"
    );
    fs::write(&config, text).expect("a file");
    let said = done(synod(["init", "--config", "node.toml"]).current_dir(directory.path()));
    assert!(said.contains(&directory.path().join("data").display().to_string()), "{said}");
    let log = directory.path().join("log");
    let mut serve = synod(["serve", "--config"]);
    let mut node = crate::nodes::Running::start(serve.arg(&config).current_dir(elsewhere.path()), &log);
    assert!(node.address().is_some(), "{}", tail(&log));
}
