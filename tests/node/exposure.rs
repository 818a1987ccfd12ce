//! Beyond loopback, no handle starts without a secret, and each works with one.

use super::{soon, until};
use std::fmt::Display;
use std::path::Path;
use std::time::Duration;
use synod::consensus::{Decide, Propose, paxos::Paxos};
use synod::link::perfect::PerfectLinks;
use synod::mutex::central::Central;
use synod::quorum::Majority;
use synod::replication::dynamo::Dynamo;
use synod::runtime::clock::ClockSource;
use synod::runtime::replica::{Error, MemoryStateMachine, Replicated};
use synod::runtime::store::Memory;
use synod::runtime::transport::tcp::{Settings, Tcp};
use synod::runtime::{Config, Node, Options, commit, crdt, dynamo, init, lock::Locks, map_reduce, spanner};
use synod::stack::linked;
use synod_test_support::ports::free_address;
use synod_test_support::secrets::{as_remote, secret_file};

/// Returns the configurations of nodes that listen on loopback, but do not regard their peers as loopback.
fn apart<const N: usize>() -> [Config; N] {
    let addresses = [(); N].map(|()| free_address());
    std::array::from_fn(|id| {
        let mut config = Config::new(id, addresses.iter().map(as_remote));
        config.listen = Some(addresses[id].clone());
        config
    })
}

#[track_caller]
fn assert_refused<T>(result: Result<T, impl Display>) {
    let line = result.err().expect("it must be refused").to_string();
    let parts = ["is not a loopback address", "secret_file", "openssl rand -hex 32", "insecure = true"];
    assert!(parts.iter().all(|part| line.contains(part)) && !line.contains('\n'), "{line}");
}

fn paxos(config: Config) -> synod::runtime::node::Builder<Paxos<u8, Majority>> {
    Node::builder(Paxos::new(Majority::new(config.addresses.len()))).config(config)
}

fn spanner_config() -> synod::transaction::spanner::Config<u8> {
    synod::transaction::spanner::Config::new(1, 1, |_: &u8| 0).unwrap()
}

fn spanner_options(config: Config) -> spanner::Options {
    spanner::Options::new(config, ClockSource::system(Duration::from_millis(2)))
}

#[derive(Clone, Default, serde::Serialize, serde::Deserialize)]
struct Total(u64);

impl MemoryStateMachine for Total {
    type Command = u64;
    type Output = u64;
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _index: u64, amount: u64) -> u64 {
        self.0 += amount;
        self.0
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

async fn open(options: Options) -> Result<Replicated<Total>, Error> {
    Replicated::open(Total::default(), options).await
}

async fn assert_every_handle_refuses(config: impl Fn(usize) -> Config, path: &Path) {
    assert_refused(paxos(config(0)).store(Memory::new()).start().await);
    assert_refused(paxos(config(0)).open(path, "paxos").await);
    assert_refused(open(Options::from_config(path, config(0))).await);
    assert_refused(open(Options::from_config(path, config(0)).replace_if_wiped()).await);
    assert_refused(Locks::open(Options::from_config(path, config(0))).await);
    assert_refused(crdt::Map::<u8, u8>::open(Default::default(), config(0), path).await);
    assert_refused(dynamo::Client::<u8, u8>::open(Dynamo::new(2, 0..2, (2, 1, 2)).unwrap(), config(0), path).await);
    assert_refused(commit::open_two_phase(config(0), path).await);
    assert_refused(commit::open_paxos_commit(config(0), path).await);
    assert_refused(map_reduce::Options::default().open(config(0), path).await);
    assert_refused(spanner::Server::open::<u8, u8>(spanner_config(), spanner_options(config(0)), path).await);
    assert_refused(spanner::Client::<u8, u8>::start(spanner_config(), spanner_options(config(1))).await);
    assert!(!path.exists(), "a refused start creates nothing");
}

#[tokio::test]
async fn no_handle_dials_another_machine_without_a_secret() {
    let directory = tempfile::tempdir().unwrap();
    assert_every_handle_refuses(|id| apart::<2>()[id].clone(), &directory.path().join("data")).await;
}

#[tokio::test]
async fn no_handle_listens_on_every_interface_without_a_secret() {
    let directory = tempfile::tempdir().unwrap();
    let config = |id| {
        let mut config = Config::new(id, [free_address(), free_address()]);
        config.listen = Some("0.0.0.0:0".into());
        config
    };
    assert_every_handle_refuses(config, &directory.path().join("data")).await;
}

#[tokio::test]
async fn a_bound_port_counts_instead_of_the_configured_address() {
    let directory = tempfile::tempdir().unwrap();
    let node = async || paxos(Config::new(0, [free_address()])).transport(Tcp::bind("0.0.0.0:0").await.unwrap());
    assert_refused(node().await.store(Memory::new()).start().await);
    assert_refused(node().await.open(directory.path(), "paxos").await);
}

#[tokio::test]
async fn a_refused_start_does_not_use_up_the_only_run_of_a_crash_stop_process() {
    let directory = tempfile::tempdir().unwrap();
    let store = Memory::new();
    let actor = || linked(Central::new(), PerfectLinks::new());
    let start = async |config| Node::builder(actor()).config(config).store(store.clone()).start().await;
    let config = || apart::<2>()[0].clone();
    assert_refused(start(config()).await);
    start(config().secret_file(directory.path().join("absent"))).await.map(drop).unwrap_err();
    start(config().insecure()).await.unwrap().shutdown().await.unwrap();
}

#[tokio::test]
async fn a_bound_port_gets_the_secret_of_the_configuration() {
    let directory = tempfile::tempdir().unwrap();
    let [zero, one] = apart().map(|config| config.secret_file(secret_file(directory.path())));
    let insecure = Settings { insecure: true, ..Settings::default() };
    let port = Tcp::bind("127.0.0.1:0").await.unwrap().with_settings(insecure);
    let error = paxos(zero.clone()).transport(port).store(Memory::new()).start().await.map(drop).unwrap_err();
    assert!(error.to_string().contains("must agree on secret_file"), "{error}");

    let port = Tcp::bind(zero.listen.as_ref().unwrap()).await.unwrap();
    let zero = paxos(zero).transport(port).store(Memory::new()).start().await.unwrap();
    let _one = paxos(one).store(Memory::new()).start().await.unwrap();
    assert_eq!(soon(zero.call(Propose(7), |_, _| true)).await.unwrap(), Decide(7));
}

#[tokio::test]
async fn spanner_keeps_the_secret_of_a_bound_port() {
    let directory = tempfile::tempdir().unwrap();
    let secret = secret_file(directory.path());
    let [server, client] = apart();
    let port = Tcp::bind(server.listen.as_ref().unwrap()).await.unwrap();
    let port = port.with_settings(Settings { secret_file: Some(secret.clone()), ..Settings::default() });
    let options = spanner_options(server).listener(port);
    init(directory.path().join("0")).unwrap();
    let _server = spanner::Server::open::<u8, u8>(spanner_config(), options, directory.path().join("0")).await.unwrap();
    let options = spanner_options(client.secret_file(secret));
    let client = spanner::Client::<u8, u8>::start(spanner_config(), options).await.unwrap();
    soon(client.run(async |transaction| transaction.write(1, 2).await)).await.unwrap();
}

#[tokio::test]
async fn nodes_on_several_machines_wait_for_init_and_use_it_up() {
    let directory = tempfile::tempdir().unwrap();
    let secret = secret_file(directory.path());
    let path = |id: usize| directory.path().join(id.to_string());
    let mut replicas = Vec::new();
    for config in apart::<2>() {
        let options = Options::from_config(path(config.id), config).secret_file(&secret);
        replicas.push(open(options.timeout(Duration::from_secs(2))).await.unwrap());
    }
    let obstacle = replicas[0].ready().await.unwrap_err().to_string();
    assert!(obstacle.contains("call synod::runtime::init"), "{obstacle}");

    init(path(1)).unwrap();
    until(|| replicas.iter().all(|replica| replica.leader().is_some())).await;
    assert!(!path(1).join("synod.init").exists());
    assert!(init(path(1)).is_err());
}

#[tokio::test]
async fn only_a_replica_with_the_secret_joins() {
    let directory = tempfile::tempdir().unwrap();
    let secret = secret_file(directory.path());
    let options = |name: &str, [config]: [Config; 1]| Options::from_config(directory.path().join(name), config);
    init(directory.path().join("founder")).unwrap();
    let founder = open(options("founder", apart()).secret_file(&secret)).await.unwrap();
    soon(founder.propose(100)).await.unwrap();
    let contact = founder.members()[0].address.clone();

    let stranger = || options("stranger", apart()).join_through([&contact]).timeout(Duration::ZERO);
    assert_refused(open(stranger()).await);
    assert!(matches!(open(stranger().insecure()).await, Err(Error::Unavailable(_))));
    assert_eq!(founder.members().len(), 1);

    let new = open(options("new", apart()).join_through([&contact]).secret_file(&secret)).await.unwrap();
    until(|| founder.members().iter().filter(|member| member.is_voter).count() == 2).await;
    assert_eq!(soon(new.read(())).await.unwrap(), 100);
}

#[tokio::test]
async fn a_cluster_on_loopback_gets_no_member_elsewhere() {
    let directory = tempfile::tempdir().unwrap();
    let address = free_address();
    let founder = open(Options::new(directory.path().join("founder"), 0, [&address])).await.unwrap();
    soon(founder.propose(100)).await.unwrap();
    assert_refused(founder.add_voter(1, as_remote(free_address())).await);
    assert_refused(founder.add_learner(1, as_remote(free_address())).await);
    assert_refused(founder.add_voter(0, as_remote(&address)).await);
    let [config] = apart();
    assert_refused(open(Options::from_config(directory.path().join("new"), config).join_through([&address])).await);
    assert_eq!(Vec::from_iter(founder.members().into_iter().map(|member| member.address)), [address]);
}
