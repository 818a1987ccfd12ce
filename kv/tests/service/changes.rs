//! A running majority serves, whatever membership changes its nodes have missed or are waiting for.

use crate::http::{Client, ask};
use crate::members::{members, read, write};
use crate::nodes::{Engine, Nodes, done, free_port, is_healthy, refused};
use crate::proxy::Proxy;
use crate::until;
use serde_json::{Value, json};
use std::fs;
use std::net::SocketAddr;
use std::time::Duration;

fn get(at: SocketAddr, path: &str) -> Value {
    ask(at, "GET", path, &[], "").json()
}

/// Waits until a node lists exactly these voters.
pub fn await_voters(at: SocketAddr, voters: &[usize]) {
    until(&format!("the voters are {voters:?}"), || {
        let roll = Client::connect(at).and_then(|mut client| client.get("/members")).ok()?.json();
        let listed = roll["members"].as_array()?.iter().filter(|member| member["votes"] == true);
        let is_leaving = roll["pending"].as_array()?.iter().any(|pending| pending["change"] == "remove");
        (!is_leaving && listed.map(|member| &member["node"]).eq(voters)).then_some(())
    });
}

fn await_removal_notice(at: SocketAddr) {
    until("the node says that it was removed", || {
        let answer = ask(at, "GET", "/healthz", &[], "");
        (answer.status == 503 && answer.text().contains("was removed")).then_some(())
    });
}

#[test]
fn a_node_that_was_down_finds_the_members_that_joined_meanwhile() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    nodes.stop(2);
    let [_, last] = [3, 4].map(|id| {
        assert_eq!(nodes.join(addresses[1]), id);
        let address = nodes.address(id);
        until("the new node votes", || is_healthy(address).then_some(()));
        address
    });
    for id in ["0", "1"] {
        done(members(last).args(["remove", id]));
    }
    await_voters(last, &[2, 3, 4]);
    until("a write succeeds", || write(last, "milk", "2 pints").then_some(()));
    addresses[..2].iter().copied().for_each(await_removal_notice);
    // Node 2 knows none of the running nodes, and node 4 has only its files.
    [0, 1, 3, 4].into_iter().for_each(|id| nodes.kill(id));
    let [returned, _] = [2, 4].map(|id| nodes.resume(id));
    assert_eq!(until("two of three serve", || read(returned, "milk")), "2 pints");
    await_removal_notice(nodes.resume(0));
}

#[test]
fn a_node_that_was_down_finds_a_member_that_moved_meanwhile() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let first = nodes.addresses()[0];
    nodes.stop(1);
    let old = get(first, "/members")["members"][2]["address"].to_string();
    let config = fs::read_to_string(nodes.config(2)).expect("it was written");
    // Node 2 must commit its own move, so its new address leads to the old one until it restarts.
    let port = old.trim_matches('"').rsplit(':').next().and_then(|port| port.parse().ok()).expect("a port");
    let forward = Proxy::to(port);
    let moved = format!("127.0.0.1:{}", forward.port);
    done(members(first).args(["move", "2", &moved]));
    nodes.stop(2);
    drop(forward);
    fs::write(nodes.config(2), config.replace(&old, &format!("{moved:?}"))).expect("a file");
    let second = nodes.resume(2);
    until("node 2 has applied its move", || is_healthy(second).then_some(()));
    until("node 2 lists its move", || (get(second, "/members")["version"] != 0).then_some(()));
    nodes.kill(0);
    let returned = nodes.resume(1);
    until("two of three serve", || write(returned, "milk", "2 pints").then_some(()));
}

#[test]
fn a_removal_that_leaves_no_majority_is_refused_and_waits_if_it_is_forced() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let first = nodes.addresses()[0];
    nodes.kill(2);
    until("the loss is noticed", || (get(first, "/status")["peers"]["2"]["traffic"]["heard"] == false).then_some(()));
    let said = refused(members(first).args(["remove", "1"]));
    assert!(said.contains("removing node 1 would leave no majority, because node 2 is unreachable"), "{said}");
    assert_eq!(ask(first, "DELETE", "/members/1?force=perhaps", &[], "").status, 400);
    assert_eq!(get(first, "/members")["pending"], json!([]));

    assert!(done(members(first).args(["remove", "1", "--force"])).starts_with("node 1 will be removed"));
    let listed = done(&mut members(first));
    assert!(listed.lines().any(|line| line.starts_with(" 1  ") && line.contains("removal pending")), "{listed}");
    // Node 1 is still needed, also after restarts.
    (0..2).for_each(|id| nodes.stop(id));
    let [first, second] = [0, 1].map(|id| nodes.resume(id));
    until("the cluster serves", || write(first, "milk", "2 pints").then_some(()));

    nodes.resume(2);
    await_voters(first, &[0, 2]);
    await_removal_notice(second);
}

#[test]
fn a_node_that_never_starts_blocks_nothing() {
    let mut nodes = Nodes::found(Engine::Raft, 3);
    let [first, _] = [0, 1].map(|id| nodes.resume(id));
    until("two of three serve", || is_healthy(first).then_some(()));
    let absent = nodes.invite(first, "");
    let id = nodes.join(first);
    let joined = nodes.address(id);
    await_voters(first, &[0, 1, 2, 4]);
    let pending = &get(first, "/members")["pending"];
    assert_eq!(
        (&pending[0]["node"], &pending[0]["change"], &pending[1]),
        (&json!(absent), &json!("add"), &Value::Null)
    );

    // Neither the absent founder nor the absent learner has announced its features.
    until("the new node serves", || is_healthy(joined).then_some(()));
    let granted = ask(joined, "POST", "/leases", &[], r#"{"seconds": 60}"#);
    assert_eq!(granted.status, 200, "{}", granted.text());

    done(members(first).args(["remove", "2"]));
    await_voters(first, &[0, 1, 4]);
    await_removal_notice(nodes.resume(2));
}

#[test]
fn a_follower_is_healthy_only_once_it_has_caught_up() {
    for engine in [Engine::Raft, Engine::Paxos] {
        let own = [(); 3].map(|()| free_port());
        let links = own.map(Proxy::to);
        let view = |from| (0..3).map(|to| if (from == 2) != (to == 2) { links[to].port } else { own[to] }).collect();
        let mut nodes = Nodes::start_with(engine, &[0, 1, 2].map(view), 2.0);
        let first = nodes.addresses()[0];
        nodes.stop(2);
        for key in 0..60 {
            until("a write succeeds", || write(first, &key.to_string(), &"x".repeat(64_000)).then_some(()));
        }
        let applied = get(first, "/status")["applied"].as_u64();
        links.iter().for_each(|link| link.delay(Duration::from_millis(4)));
        // A message must not take longer than the node's election timeout, however loaded the machine is.
        let config = fs::read_to_string(nodes.config(2)).expect("it was written");
        fs::write(nodes.config(2), config.replace("scale = 0.2", "scale = 5")).expect("a file");
        let late = nodes.resume(2);
        until("it is healthy", || is_healthy(late).then_some(()));
        assert!(get(late, "/status")["applied"].as_u64() >= applied, "{engine:?}");
    }
}
