//! Small databases on TCP and disks.

use super::*;
use crate::runtime::node;
use crate::transaction::spanner::{self, Config, ConfigError};
use std::path::Path;
use std::time::Duration;
use synod_test_support::ports::free_address;

const ERROR: Duration = Duration::from_millis(2);

fn config(shards: usize) -> Config<u8> {
    let config = Config::new(shards, 1, move |key: &u8| usize::from(*key) % shards).unwrap();
    config.expiry(Duration::from_secs(600), Duration::from_secs(600)).unwrap()
}

async fn options() -> [Options; 3] {
    let mut listeners = Vec::new();
    for _ in 0..3 {
        listeners.push(Tcp::bind("127.0.0.1:0").await.unwrap());
    }
    let addresses = Vec::from_iter(listeners.iter().map(|listener| listener.address().to_string()));
    std::array::from_fn(|id| {
        Options::new(NodeConfig::new(id, addresses.clone()), ClockSource::system(ERROR)).listener(listeners.remove(0))
    })
}

async fn start(directory: &Path, is_new: bool) -> (Vec<Server>, Client<u8, u32>) {
    let ([first, second, client], mut servers) = (options().await, Vec::new());
    for options in [first, second] {
        let directory = directory.join(options.node.id.to_string());
        if is_new {
            Server::create::<u8, u32>(&config(2), &options.node, &directory).unwrap();
        }
        servers.push(Server::start::<u8, u32>(config(2), options, directory).await.unwrap());
    }
    (servers, Client::start(config(2), client).await.unwrap())
}

async fn increment(client: Client<u8, u32>) -> Duration {
    let keys = &[0, 1][..];
    let increments = client.run(async |transaction| {
        for &key in keys {
            let value = transaction.read(key).await?.unwrap_or(0);
            transaction.write(key, value + 1).await?;
        }
        Ok::<_, Error>(())
    });
    increments.await.unwrap().0
}

#[tokio::test]
async fn conflicting_increments_all_commit_and_survive_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let (servers, client) = start(directory.path(), true).await;
    let increments = tokio::task::JoinSet::from_iter((0..8).map(|_| increment(client.clone())));
    let mut timestamps = increments.join_all().await;
    timestamps.sort();
    assert!(ClockSource::system(ERROR).now().unwrap().earliest > timestamps[7], "the commit wait is over");
    for server in servers {
        server.shutdown().await.unwrap();
    }
    let (_servers, client) = start(directory.path(), false).await;
    increment(client.clone()).await;
    assert_eq!(client.read_only([0, 1]).await.unwrap().values, [(0, Some(9)), (1, Some(9))].into());
    assert_eq!(client.reading_from(0).read_at(timestamps[2], [1]).await.unwrap().values[&1], Some(3));
    let too_old = client.read_at(Duration::ZERO, [0]).await;
    assert!(matches!(too_old, Err(Error::Transaction(spanner::Error::TooOld { .. }))));
    assert!(matches!(client.read_at(Duration::MAX, [0]).await, Err(Error::Transaction(spanner::Error::Future))));
}

#[tokio::test]
async fn a_dropped_transaction_frees_its_locks_and_a_wounded_one_reports_it() {
    let directory = tempfile::tempdir().unwrap();
    let (_servers, client) = start(directory.path(), true).await;
    let mut dropped = client.begin().await.unwrap();
    dropped.read(0).await.unwrap();
    dropped.write(1, 7).await.unwrap();
    assert_eq!(client.read_only([0]).await.unwrap().values[&0], None, "a snapshot ignores the lock");
    drop(dropped);
    increment(client.clone()).await;

    let (mut older, mut younger) = (client.begin().await.unwrap(), client.begin().await.unwrap());
    assert_eq!(younger.read(1).await.unwrap(), Some(1));
    older.delete(1).await.unwrap();
    older.commit().await.unwrap();
    assert!(matches!(younger.commit().await, Err(Error::Transaction(spanner::Error::Conflict))));

    let refused = client.transact(async |transaction| -> Result<(), Box<dyn std::error::Error>> {
        transaction.write(1, 5).await?;
        Err("insufficient funds".into())
    });
    assert_eq!(refused.await.unwrap_err().to_string(), "insufficient funds");
    assert_eq!(client.read_only([1]).await.unwrap().values[&1], None);
}

#[tokio::test]
async fn wrong_ids_directories_and_clocks_are_refused() {
    let (directory, [first, second, third]) = (tempfile::tempdir().unwrap(), options().await);
    let directory = directory.path().join("0");
    assert!(matches!(Server::create::<u8, u32>(&config(2), &third.node, &directory), Err(Error::Config(_))));
    Server::create::<u8, u32>(&config(2), &first.node, &directory).unwrap();
    assert!(matches!(Server::create::<u8, u32>(&config(2), &first.node, &directory), Err(Error::Storage(_))));
    assert!(matches!(Server::start::<u8, u32>(config(3), first, &directory).await, Err(Error::Storage(_))));
    let error = Client::<u8, u32>::start(config(2), second).await.unwrap_err();
    assert!(matches!(error, Error::Config(ConfigError::Role { id: 1, servers: 2 })));
    let alone = Options::new(NodeConfig::new(0, ["127.0.0.1:0"]), ClockSource::system(ERROR));
    let error = Server::start::<u8, u32>(config(2), alone, &directory).await.unwrap_err();
    assert!(matches!(error, Error::Addresses { addresses: 1, servers: 2 }));
    let inaccurate = Options { clock: ClockSource::system(Duration::from_secs(1)), ..third };
    let client = Client::<u8, u32>::start(config(2), inaccurate).await.unwrap();
    assert!(matches!(client.begin().await, Err(Error::Transaction(spanner::Error::NoTime))));
}

#[tokio::test]
async fn a_server_that_has_lost_its_disk_is_refused_and_replaced() {
    let (directory, addresses) = (tempfile::tempdir().unwrap(), [(); 4].map(|()| free_address()));
    let (config, path) = (Config::new(1, 3, |_: &u8| 0).unwrap(), |id: usize| directory.path().join(id.to_string()));
    let options = |id| Options::new(NodeConfig::new(id, &addresses), ClockSource::system(ERROR));
    let open = async |id| Server::open::<u8, u32>(config.clone(), options(id), path(id)).await;
    let refusal = async |id| match open(id).await {
        Ok(server) => server.stopped().await.into(),
        Err(error) => error,
    };
    let servers = [open(0).await.unwrap(), open(1).await.unwrap(), open(2).await.unwrap()];
    let client = Client::start(config.clone(), options(3)).await.unwrap();
    increment(client.clone()).await;
    servers[2].shutdown().await.unwrap();
    std::fs::remove_dir_all(path(2)).unwrap();
    assert!(matches!(refusal(2).await, Error::Node(node::Error::LostState(_))));
    _ = std::fs::remove_dir_all(path(2));

    increment(client.clone()).await;
    assert!(
        servers[0].export_replica(3, path(3)).await.unwrap_err().to_string().contains("not a replica in the group")
    );
    for server in servers[..2].iter().cycle() {
        if server.export_replica(2, path(2)).await.is_ok() {
            break;
        }
    }
    let _replacement = open(2).await.unwrap();
    servers[0].shutdown().await.unwrap();
    increment(client.clone()).await;
    assert_eq!(client.read_only([0]).await.unwrap().values[&0], Some(3));
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
struct User {
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<String>,
    photo: String,
}

#[tokio::test]
async fn a_value_that_needs_names_survives_snapshots_in_any_directory() {
    let (directory, addresses) = (tempfile::tempdir().unwrap(), [(); 2].map(|()| free_address()));
    let start = async |name, encoding| {
        let options =
            |id| Options::new(NodeConfig { encoding, ..NodeConfig::new(id, &addresses) }, ClockSource::system(ERROR));
        let server = Server::open::<u8, User>(config(1), options(0), directory.path().join(name)).await.unwrap();
        let listener = Tcp::bind("127.0.0.1:0").await.unwrap();
        server.peers().change(1, listener.address().to_string()).unwrap();
        (server, Client::<u8, User>::start(config(1), options(1).listener(listener)).await.unwrap())
    };
    let user = User { email: None, photo: "x".repeat(256 << 10) };
    for name in ["postcard", "converted"] {
        Server::create::<u8, User>(&config(1), &NodeConfig::new(0, &addresses), directory.path().join(name)).unwrap();
    }

    let cbor = Some(crate::runtime::Encoding::Cbor);
    for (name, encoding, keys) in [("postcard", None, 24), ("converted", cbor, 1), ("new", None, 24)] {
        let (server, client) = start(name, encoding).await;
        for key in 0..keys {
            client.run(async |transaction| transaction.write(key, user.clone()).await).await.unwrap();
        }
        server.shutdown().await.unwrap();
        let (server, client) = start(name, None).await;
        assert!(client.read_only([0, keys - 1]).await.unwrap().values.values().all(|it| it.as_ref() == Some(&user)));
        server.shutdown().await.unwrap();
    }
    assert!(directory.path().join("new/log/synod.pieces").metadata().unwrap().len() > 256 << 10);
}

#[tokio::test]
async fn the_value_type_cannot_change_while_a_converted_shard_has_a_snapshot_in_postcard() {
    use crate::runtime::Encoding::{Cbor, Postcard};
    let (directory, addresses) = (tempfile::tempdir().unwrap(), [(); 2].map(|()| free_address()));
    let options = |id, encoding| {
        Options::new(
            NodeConfig { encoding: Some(encoding), ..NodeConfig::new(id, &addresses) },
            ClockSource::system(ERROR),
        )
    };
    for (encoding, keys) in [(Postcard, 24), (Cbor, 1)] {
        let server = Server::open::<u8, String>(config(1), options(0, encoding), directory.path()).await.unwrap();
        let listener = Tcp::bind("127.0.0.1:0").await.unwrap();
        server.peers().change(1, listener.address().to_string()).unwrap();
        let client = Client::<u8, String>::start(config(1), options(1, encoding).listener(listener)).await.unwrap();
        for key in 0..keys {
            client.run(async |transaction| transaction.write(key, "x".repeat(256 << 10)).await).await.unwrap();
        }
        server.shutdown().await.unwrap();
    }
    // CBOR reads a string as an optional one, so the log alone would open.
    let refusal = Server::open::<u8, Option<String>>(config(1), options(0, Cbor), directory.path()).await.unwrap_err();
    assert!(refusal.to_string().contains("written with other types"), "{refusal}");
    Server::open::<u8, String>(config(1), options(0, Cbor), directory.path()).await.unwrap().shutdown().await.unwrap();
}
