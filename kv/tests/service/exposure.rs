//! Beyond loopback, a node needs a secret and tokens, or `insecure = true`.

use crate::http::ask;
use crate::members::members;
use crate::nodes::{Engine, Nodes, done, is_healthy, refused, synod};
use crate::until;
use std::fs;
use synod_test_support::ports::free_address;
use synod_test_support::secrets::{SECRETS, as_remote, secret_file};

const SECRET: &str = "[transport]\nsecret_file = \"secret\"\n";
const TOKEN: &str = "token_file = \"token\"\n";

#[test]
fn any_address_beyond_loopback_needs_both_a_secret_and_a_token() {
    let directory = tempfile::tempdir().expect("a directory");
    let config = directory.path().join("node.toml");
    let data = directory.path().join("data");
    secret_file(directory.path());
    fs::write(directory.path().join("token"), SECRETS[1]).expect("a file");
    let [own, peer, http] = [(); 3].map(|()| free_address());
    for place in [&own, &peer, &http] {
        let head = format!(
            "cluster = \"c\"\nid = 0\naddresses = [{own:?}, {peer:?}]\ndata = \"data\"\n\
             [application]\nhttp = {http:?}\n"
        );
        let head = head.replace(place, &as_remote(place));
        let admin = format!("admin_{TOKEN}{SECRET}");
        for (rest, lacks) in
            [("", [true, true]), (TOKEN, [true, false]), (SECRET, [false, true]), (&admin, [false, true])]
        {
            fs::write(&config, format!("{head}{rest}")).expect("a file");
            for command in ["init", "serve"] {
                let line = refused(synod([command, "--config"]).arg(&config));
                assert!(line.contains(&format!("{} is not a loopback address", as_remote(place))), "{line}");
                assert_eq!(["transport.secret_file", "application.token_file"].map(|key| line.contains(key)), lacks);
                assert!(line.contains("insecure = true") && !data.exists(), "{line}");
            }
        }
        for rest in [format!("{TOKEN}{SECRET}"), "[transport]\ninsecure = true\n".into()] {
            fs::write(&config, format!("{head}{rest}")).expect("a file");
            done(synod(["init", "--config"]).arg(&config));
            fs::remove_dir_all(&data).expect("init has created it");
        }
    }
}

#[test]
fn a_running_cluster_adopts_a_secret_one_node_at_a_time() {
    let mut nodes = Nodes::configured(Engine::Raft, 2, |_| String::new());
    let mut addresses = nodes.addresses();
    secret_file(nodes.config(0).parent().expect("it is in a directory"));
    let plain = [0, 1].map(|id| fs::read_to_string(nodes.config(id)).expect("it was written"));
    for rest in [format!("{SECRET}insecure = true\n"), SECRET.into()] {
        for id in 0..2 {
            nodes.stop(id);
            fs::write(nodes.config(id), format!("{}{rest}", plain[id])).expect("a file");
            addresses[id] = nodes.resume(id);
            // A majority of two needs both.
            until("the nodes are connected", || is_healthy(addresses[id]).then_some(()));
        }
    }
    until("the cluster writes", || (ask(addresses[0], "PUT", "/kv/a", &[], "1").status == 200).then_some(()));
    assert!((0..2).all(|id| !fs::read_to_string(nodes.log(id)).expect("a log").contains(SECRETS[0])));
}

#[test]
fn a_weak_secret_is_refused_by_init() {
    let directory = tempfile::tempdir().expect("a directory");
    let config = directory.path().join("node.toml");
    let head = "cluster = \"c\"\nid = 0\naddresses = [\"127.0.0.1:0\"]\ndata = \"data\"\n";
    fs::write(&config, format!("{head}[application]\nhttp = \"127.0.0.1:0\"\n{SECRET}")).expect("a file");
    fs::write(directory.path().join("secret"), "swordfish\n").expect("a file");
    let line = refused(synod(["init", "--config"]).arg(&config));
    assert!(line.contains("openssl rand -hex 32") && !line.contains("swordfish"), "{line}");
}

#[test]
fn a_member_beyond_loopback_needs_credentials_when_it_is_added_and_at_later_starts() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| String::new());
    let address = nodes.addresses()[0];
    let remote = as_remote(free_address());
    for change in [&["add"][..], &["move", "0"]] {
        let line = refused(members(address).args(change).arg(&remote));
        assert!(line.contains(&format!("{remote} is not a loopback address")), "{line}");
    }
    nodes.stop(0);
    let plain = fs::read_to_string(nodes.config(0)).expect("it was written");
    fs::write(nodes.config(0), format!("{plain}[transport]\ninsecure = true\n")).expect("a file");
    nodes.restart(0);
    done(members(nodes.addresses()[0]).args(["add", &remote]));
    nodes.stop(0);
    fs::write(nodes.config(0), plain).expect("a file");
    let line = refused(&mut nodes.command("serve", 0));
    assert!(line.contains(&format!("{remote} is not a loopback address")), "{line}");
}
