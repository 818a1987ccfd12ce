//! A Dynamo cluster of server processes on TCP and disks: `cart [KEYS]`.
//!
//! Five servers store the keys and a shopping cart. Both sides of a partition add to the cart, a server is killed and
//! restarted, and a sixth joins while clients keep writing.

mod process;

use process::{Process, addresses};
use std::error::Error;
use std::io::stdin;
use std::net::TcpListener;
use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use synod::bytes::Bytes;
use synod::replication::dynamo::{self, Context, Dynamo, Indication, Request, Storage};
use synod::runtime::store::{Disk, Owner, disk::Changes};
use synod::runtime::{Handle, Node, transport::tcp::Tcp};
use tokio::task::JoinSet;

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;
type Store = Disk<Storage<Bytes, Bytes>, Changes>;

#[derive(Clone)]
struct Client(Handle<Request<Bytes, Bytes>, Indication<Bytes>>);

impl Client {
    /// Retries while too few replicas respond. A put that is stored twice is read as one value.
    async fn call(&self, request: impl Fn(u64) -> Request<Bytes, Bytes>) -> Fallible<Indication<Bytes>> {
        static NUMBERS: AtomicU64 = AtomicU64::new(0);
        loop {
            let number = NUMBERS.fetch_add(1, Ordering::Relaxed);
            match self.0.call_numbered(request(number), number, |response| Some(response.number())).await? {
                Indication::Failed(_, dynamo::Error::Unavailable { .. }) => continue,
                Indication::Failed(_, error) => return Err(error.into()),
                response => return Ok(response),
            }
        }
    }

    async fn get(&self, key: &str) -> Fallible<(Vec<String>, Context)> {
        let Indication::Values(_, values, context) =
            self.call(|number| Request::Get { number, key: key.into() }).await?
        else {
            return Err("a read returns values".into());
        };
        Ok((values.iter().map(|value| String::from_utf8_lossy(value).into()).collect(), context))
    }

    async fn put(&self, key: &str, value: &str, context: Context) -> Fallible {
        self.call(|number| Request::Put { number, key: key.into(), value: value.into(), context: context.clone() })
            .await
            .map(drop)
    }

    /// Replaces all siblings of the cart by their union with `item`.
    async fn add_to_cart(&self, item: &str) -> Fallible {
        let (carts, context) = self.get("cart").await?;
        let mut items = Vec::from_iter(carts.iter().flat_map(|cart| cart.split('+')).chain([item]));
        items.sort();
        items.dedup();
        self.put("cart", &items.join("+"), context).await
    }

    /// Reads again if a key seems absent: while its replicas are slow, fallbacks that never had it can form the quorum.
    async fn verify(&self, key: &str, value: &str) -> Fallible {
        for _ in 0..100 {
            match &self.get(key).await?.0[..] {
                [] => tokio::time::sleep(Duration::from_millis(100)).await,
                [found] if found == value => return Ok(()),
                found => return Err(format!("{key} has the values {found:?}").into()),
            }
        }
        Err(format!("{key} is missing").into())
    }

    /// Writes or verifies a range of keys, with 256 requests in flight.
    async fn bulk(&self, keys: Range<usize>, is_write: bool) -> Fallible {
        let mut tasks = JoinSet::<Fallible>::new();
        for task in 0..256 {
            let (client, keys) = (self.clone(), keys.clone());
            tasks.spawn(async move {
                for (key, value) in keys.skip(task).step_by(256).map(|key| (format!("key {key}"), key.to_string())) {
                    if is_write {
                        client.put(&key, &value, Context::default()).await?;
                    } else {
                        client.verify(&key, &value).await?;
                    }
                }
                Ok(())
            });
        }
        tasks.join_all().await.into_iter().collect()
    }
}

/// Runs a server. It prints its address, reads all servers' addresses, and then answers each input line with one line.
#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, directory: &Path) -> Fallible {
    let port = Tcp::bind("127.0.0.1:0").await?;
    println!("{}", port.address());
    let read_line = || tokio::task::spawn_blocking(|| stdin().lines().next()?.ok());
    let addresses = read_line().await?.ok_or("no addresses")?;
    let interval = Some(Duration::from_millis(200));
    let dynamo = Dynamo::new(6, 0..5, (3, 2, 2))?.cluster("shop").gossip(interval).anti_entropy(interval);
    let node = Node::builder(dynamo).id(id).addresses(addresses.split(' ')).reserve_ids(6).transport(port);
    let client = Client(node.store(Store::open(directory.join(id.to_string()), &owner(id))?).start().await?);
    while let Some(line) = read_line().await? {
        let mut answer = String::new();
        match Vec::from_iter(line.split(' '))[..] {
            ["write", first, end] => client.bulk(first.parse()?..end.parse()?, true).await?,
            ["verify", first, end] => client.bulk(first.parse()?..end.parse()?, false).await?,
            ["add", item] => client.add_to_cart(item).await?,
            ["cart"] => answer = client.get("cart").await?.0.join(" | "),
            ["route", peer, address] => client.0.peers().change(peer.parse()?, address)?,
            ["meet", peer, address] => client.0.peers().add(peer.parse()?, address)?,
            ["join"] => _ = client.call(|number| Request::Join { number, node: id.into() }).await?,
            ["status"] => {
                if let Indication::Status(_, status) = client.call(|number| Request::Status { number }).await? {
                    answer = format!("{} {} {}", status.members.len(), status.keys, status.transferring + status.hints);
                }
            }
            _ => return Err(format!("unknown command: {line}").into()),
        }
        println!("{answer}");
    }
    Ok(())
}

fn owner(id: usize) -> Owner {
    Owner { cluster: "shop".into(), node: id.into(), algorithm: "dynamo".into() }
}

/// Has all servers run a command at once, each on its share of the keys.
fn bulk(servers: &mut [Process], command: &str, keys: Range<usize>) -> Fallible {
    let count = servers.len();
    let bound = |share| keys.start + keys.len() * share / count;
    (0..count).try_for_each(|id| servers[id].send(&format!("{command} {} {}", bound(id), bound(id + 1))))?;
    Ok(servers.iter_mut().try_for_each(|server| server.receive().map(drop))?)
}

/// Connects servers 0 and 1 with the other servers, or partitions them by routing to the unresponsive port `instead`.
fn route(servers: &mut [Process], instead: Option<&str>) -> Fallible {
    for (from, to) in (0..2).flat_map(|left| (2..5).flat_map(move |right| [(left, right), (right, left)])) {
        let line = format!("route {to} {}", instead.unwrap_or(&servers[to].address));
        servers[from].call(&line)?;
    }
    Ok(())
}

/// Waits until all servers are members, and each key is on exactly three. Returns each server's number of keys.
fn settle(servers: &mut [Process], keys: usize) -> Fallible<Vec<usize>> {
    loop {
        let status = |server: &mut Process| server.call("status")?.split(' ').map(|word| Ok(word.parse()?)).collect();
        let all: Vec<Vec<usize>> = servers.iter_mut().map(status).collect::<Fallible<_>>()?;
        let counts = Vec::from_iter(all.iter().map(|status| status[1]));
        if all.iter().all(|status| status[0] == all.len() && status[2] == 0) && counts.iter().sum::<usize>() == 3 * keys
        {
            return Ok(counts);
        }
        std::thread::sleep(Duration::from_millis(100));
    }
}

fn main() -> Fallible {
    let keys: usize = match &Vec::from_iter(std::env::args())[..] {
        [_, id, directory] => return serve(id.parse()?, Path::new(directory)),
        [_, keys] => keys.parse().map_err(|_| format!("KEYS ({keys}) must be a number, such as 1000000"))?,
        _ => 1_000,
    };
    let directory = tempfile::tempdir()?;
    let directory = directory.path();
    (0..6).try_for_each(|id| Store::create(directory.join(id.to_string()), &owner(id)).map(drop))?;
    let mut servers = (0..5).map(|id| Process::node(&[id], directory)).collect::<Result<Vec<_>, _>>()?;
    let all = addresses(&servers);
    servers.iter_mut().try_for_each(|server| server.send(&all))?;

    bulk(&mut servers, "write", 0..keys)?;
    servers[0].call("add milk")?;
    println!("five servers hold {keys} keys and a cart, three times: {:?}", settle(&mut servers, keys + 1)?);

    let silent = TcpListener::bind("127.0.0.1:0")?;
    route(&mut servers, Some(&silent.local_addr()?.to_string()))?;
    servers[0].call("add tea")?;
    servers[4].call("add bread")?;
    println!("during a partition: {} and {}", servers[0].call("cart")?, servers[4].call("cart")?);
    route(&mut servers, None)?;
    settle(&mut servers, keys + 1)?;
    // Equal counts do not show that the replicas are equal yet.
    let mut carts = String::new();
    while !(carts.contains("tea") && carts.contains("bread")) {
        std::thread::sleep(Duration::from_millis(100));
        carts = servers[2].call("cart")?;
    }
    println!("after it, the cart has siblings: {carts}");
    servers[2].call("add jam")?;

    servers.pop();
    servers.push(Process::node(&[4], directory)?);
    let (all, line) = (addresses(&servers), format!("route 4 {}", servers[4].address));
    servers[4].send(&all)?;
    servers[..4].iter_mut().try_for_each(|server| server.call(&line).map(drop))?;
    println!("merged, and read from a server that was killed: {}", servers[4].call("cart")?);

    servers.push(Process::node(&[5], directory)?);
    let (all, line) = (addresses(&servers), format!("meet 5 {}", servers[5].address));
    servers[..5].iter_mut().try_for_each(|server| server.call(&line).map(drop))?;
    servers[5].send(&all)?;
    servers[5].call("join")?;
    let total = keys + keys / 10;
    bulk(&mut servers, "write", keys..total)?;
    let counts = settle(&mut servers, total + 1)?;
    println!("a sixth has joined under load, and took {}% of the data: {counts:?}", 100 * counts[5] / (3 * total + 3));
    bulk(&mut servers, "verify", 0..total)?;
    println!("all {total} keys have their values");
    Ok(())
}
