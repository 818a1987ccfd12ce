//! Plain nodes on the host.

use super::{soon, until};
use std::fs;
use std::path::Path;
use std::time::Duration;
use synod::consensus::paxos::Paxos;
use synod::consensus::{Decide, Propose};
use synod::link::perfect::PerfectLinks;
use synod::mutex::{Request, central::Central};
use synod::quorum::Majority;
use synod::runtime::node::{Builder, Error};
use synod::runtime::store::disk::Whole;
use synod::runtime::store::{Disk, Owner};
use synod::runtime::transport::tcp::{Settings, Tcp, TlsFiles};
use synod::runtime::{Config, Handle, Node};
use synod::stack::linked;

type PaxosNode = Handle<Propose<String>, Decide<String>>;

pub fn configs(count: usize) -> Vec<Config> {
    let addresses = Vec::from_iter((0..count).map(|_| synod_test_support::ports::free_address()));
    let config = |id| {
        let mut config = Config::new(id, &addresses);
        config.transport.backoff_limit = Duration::from_millis(100);
        config
    };
    (0..count).map(config).collect()
}

async fn open(directory: &Path, config: &Config) -> Result<PaxosNode, Error> {
    let node = Node::builder(Paxos::new(Majority::new(config.addresses.len()))).config(config.clone());
    node.open(directory.join(config.id.to_string()), "paxos").await
}

/// A node indicates its decision once, possibly before it proposes, so a call could wait forever.
async fn decide(node: &PaxosNode, value: &str) -> String {
    soon(node.request(Propose(value.to_string()))).await.unwrap();
    soon(node.indications().next()).await.unwrap().0
}

async fn refusal(directory: &Path, config: &Config) -> Error {
    match open(directory, config).await {
        Ok(node) => soon(node.stopped()).await,
        Err(error) => error,
    }
}

#[tokio::test]
async fn a_new_cluster_waits_for_all_nodes_and_refuses_one_that_is_wiped() {
    let (directory, configs) = (tempfile::tempdir().unwrap(), configs(3));
    let path = directory.path();
    let (first, second) = (open(path, &configs[0]).await.unwrap(), open(path, &configs[1]).await.unwrap());
    until(|| first.status().traffic.peers.get(&1).is_some_and(|peer| peer.connected)).await;
    assert_eq!(first.status().done.steps, 0);
    let (decided, third) = tokio::join!(decide(&first, "tea"), open(path, &configs[2]));
    assert_eq!(decided, "tea");
    // It can be admitted only while the second node is up.
    let third = third.unwrap();
    until(|| third.status().done.steps > 0).await;

    second.shutdown().await.unwrap();
    fs::remove_dir_all(path.join("1")).unwrap();
    assert!(matches!(refusal(path, &configs[1]).await, Error::LostState(_)));
    assert_eq!(decide(&third, "coffee").await, "tea");
}

#[tokio::test]
async fn a_node_stops_when_its_files_are_deleted_or_replaced() {
    for is_replaced in [false, true] {
        let (directory, configs) = (tempfile::tempdir().unwrap(), configs(1));
        let (node, file) =
            (open(directory.path(), &configs[0]).await.unwrap(), directory.path().join("0/log/synod.store"));
        decide(&node, "tea").await;
        if is_replaced {
            fs::copy(&file, directory.path().join("copy")).unwrap();
            fs::rename(directory.path().join("copy"), &file).unwrap();
        } else {
            fs::remove_file(&file).unwrap();
        }
        let error = soon(node.stopped()).await;
        assert!(matches!(&error, Error::LostState(evidence) if evidence.contains("deleted while in use")), "{error}");
    }
}

#[tokio::test]
async fn storage_that_was_created_without_a_host_is_adopted() {
    let (directory, configs) = (tempfile::tempdir().unwrap(), configs(1));
    let owner = Owner { cluster: configs[0].cluster.clone(), node: 0.into(), algorithm: "paxos".into() };
    let store: Disk<_> = Disk::create(directory.path().join("0"), &owner).unwrap();
    let plain = Node::builder(Paxos::new(Majority::new(1))).config(configs[0].clone()).store(store);
    let mut node = plain.start().await.unwrap();
    for value in ["tea", "coffee", "milk"] {
        assert_eq!(decide(&node, value).await, "tea");
        node.shutdown().await.unwrap();
        node = open(directory.path(), &configs[0]).await.unwrap();
    }
}

#[tokio::test]
async fn a_crash_stop_node_may_start_again_until_its_cluster_is_founded() {
    let (directory, configs) = (tempfile::tempdir().unwrap(), configs(2));
    let open = async |id: usize| {
        let node = Node::builder(linked(Central::new(), PerfectLinks::new())).config(configs[id].clone());
        node.open(directory.path().join(id.to_string()), "central").await
    };
    open(1).await.unwrap().shutdown().await.unwrap();
    let (client, _server) = (open(1).await.unwrap(), open(0).await.unwrap());
    soon(client.call(Request::Enter, |_, _| true)).await.unwrap();
    client.shutdown().await.unwrap();
    assert!(matches!(open(1).await, Err(Error::CrashStop(_))));
}

async fn open_on_port(directory: &Path, config: Config, port: Tcp) -> Result<PaxosNode, Error> {
    let path = directory.join(config.id.to_string());
    Node::builder(Paxos::new(Majority::new(config.addresses.len())))
        .config(config)
        .transport(port)
        .open(path, "paxos")
        .await
}

/// Starts two nodes on ports that the system chooses.
async fn open_on_new_ports(directory: &Path) -> [Result<PaxosNode, Error>; 2] {
    let first = Tcp::bind("127.0.0.1:0").await.unwrap();
    let second = Tcp::bind("127.0.0.1:0").await.unwrap();
    let addresses = [&first, &second].map(|port| port.address().to_string());
    let open = |id, port| open_on_port(directory, Config::new(id, &addresses), port);
    tokio::join!(open(0, first), open(1, second)).into()
}

#[tokio::test]
async fn nodes_on_bound_ports_keep_their_data_and_refuse_one_that_is_wiped() {
    let directory = tempfile::tempdir().unwrap();
    for proposal in ["tea", "coffee"] {
        let nodes = open_on_new_ports(directory.path()).await.map(Result::unwrap);
        assert_eq!(decide(&nodes[0], proposal).await, "tea");
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }

    fs::remove_dir_all(directory.path().join("1")).unwrap();
    let [_intact, wiped] = open_on_new_ports(directory.path()).await;
    let error = match wiped {
        Ok(node) => soon(node.stopped()).await,
        Err(error) => error,
    };
    assert!(matches!(error, Error::LostState(_)), "{error}");
}

#[tokio::test]
async fn neither_a_bound_port_nor_the_configuration_turns_off_the_others_tls() {
    let directory = tempfile::tempdir().unwrap();
    let missing = directory.path().join("missing.pem");
    let files = TlsFiles { ca: missing.clone(), certificate: missing.clone(), key: missing };
    let plain = Settings::default();
    let secure = Settings { tls: Some(files), ..Settings::default() };
    let tuned = Settings { queue_messages: 7, ..Settings::default() };
    for (of_port, of_config, expected) in [
        (&secure, &plain, "missing.pem"),
        (&plain, &secure, "missing.pem"),
        (&secure, &secure, "missing.pem"),
        (&secure, &tuned, "the bound port has other settings"),
        (&tuned, &secure, "the bound port has other settings"),
    ] {
        let port = Tcp::bind("127.0.0.1:0").await.unwrap().with_settings(of_port.clone());
        let mut config = Config::new(0, [port.address().to_string()]);
        config.transport = of_config.clone();
        let error = open_on_port(directory.path(), config, port).await.map(drop).unwrap_err();
        assert!(error.to_string().contains(expected), "{error}");
    }
}

/// A second impl for bound ports would make these paths ambiguous.
#[tokio::test]
async fn open_can_be_called_by_its_path() {
    type Actor = Paxos<String, Majority>;
    let directory = tempfile::tempdir().unwrap();
    let config = configs(1).remove(0);
    let builder = || Node::builder(Actor::new(Majority::new(1))).config(config.clone());

    let node = Builder::open(builder(), directory.path(), "paxos").await.unwrap();
    assert_eq!(decide(&node, "tea").await, "tea");
    node.shutdown().await.unwrap();

    let node = Builder::<Actor>::open_as::<Whole>(builder(), directory.path(), "paxos").await.unwrap();
    assert_eq!(decide(&node, "coffee").await, "tea");
}
