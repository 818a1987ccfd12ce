//! A Dynamo cluster of server processes on TCP and disks: `cart [KEYS]`.
//!
//! Five servers store the keys and a shopping cart. Both sides of a partition add to the cart, a server is killed and
//! restarted, and a sixth joins while clients keep writing.

mod process;

use process::{Process, free_addresses, next_line};
use std::error::Error;
use std::net::TcpListener;
use std::ops::Range;
use std::path::Path;
use std::time::Duration;
use synod::bytes::Bytes;
use synod::replication::dynamo::{Context, Dynamo, Error::Unavailable};
use synod::runtime::{Config, dynamo};
use tokio::task::JoinSet;

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;
type Shop = dynamo::Client<Bytes, Bytes>;

/// Retries while too few replicas respond. A put that is stored twice is read as one value.
async fn retrying<T, F: Future<Output = Result<T, dynamo::Error>>>(call: impl Fn() -> F) -> Fallible<T> {
    loop {
        match call().await {
            Err(dynamo::Error::Failed(Unavailable { .. })) => continue,
            result => return Ok(result?),
        }
    }
}

async fn get(shop: &Shop, key: &str) -> Fallible<(Vec<String>, Context)> {
    let (values, context) = retrying(|| shop.get(key.into())).await?;
    Ok((values.iter().map(|value| String::from_utf8_lossy(value).into()).collect(), context))
}

/// Replaces all siblings of the cart by their union with `item`.
async fn add_to_cart(shop: &Shop, item: &str) -> Fallible {
    let (carts, context) = get(shop, "cart").await?;
    let mut items = Vec::from_iter(carts.iter().flat_map(|cart| cart.split('+')).chain([item]));
    items.sort();
    items.dedup();
    retrying(|| shop.put("cart".into(), items.join("+").as_str().into(), context.clone())).await
}

/// Writes or verifies a range of keys, with 256 requests in flight.
async fn visit(shop: &Shop, keys: Range<usize>, is_write: bool) -> Fallible {
    let task = |first| {
        let (shop, keys) = (shop.clone(), keys.clone().skip(first).step_by(256));
        async move {
            for (key, value) in keys.map(|key| (format!("key {key}"), key.to_string())) {
                if is_write {
                    retrying(|| shop.put(key.as_str().into(), value.as_str().into(), Context::default())).await?;
                } else {
                    assert_eq!(get(&shop, &key).await?.0, [value]);
                }
            }
            Ok(())
        }
    };
    JoinSet::<Fallible>::from_iter((0..256).map(task)).join_all().await.into_iter().collect()
}

/// Runs a server, which answers each input line with one line.
#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, addresses: &str, directory: &Path) -> Fallible {
    let interval = Some(Duration::from_millis(200));
    let dynamo = Dynamo::new(6, 0..5, (3, 2, 2))?.cluster("shop").anti_entropy(interval);
    let shop = Shop::open(dynamo, Config::new(id, addresses.split(' ')), directory.join(id.to_string())).await?;
    println!("{}", addresses.split(' ').nth(id).ok_or("no address")?);
    while let Some(line) = next_line().await {
        let mut answer = String::new();
        match Vec::from_iter(line.split(' '))[..] {
            ["write", first, end] => visit(&shop, first.parse()?..end.parse()?, true).await?,
            ["verify", first, end] => visit(&shop, first.parse()?..end.parse()?, false).await?,
            ["add", item] => add_to_cart(&shop, item).await?,
            ["cart"] => answer = get(&shop, "cart").await?.0.join(" | "),
            ["route", peer, address] => shop.peers().change(peer.parse()?, address)?,
            ["join"] => shop.join(id).await?,
            ["status"] => {
                let status = shop.status().await?;
                answer = format!("{} {} {}", status.members.len(), status.keys, status.transferring + status.hints);
            }
            _ => return Err(format!("unknown command: {line}").into()),
        }
        println!("{answer}");
    }
    Ok(())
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
        [_, id, addresses, directory] => return serve(id.parse()?, addresses, Path::new(directory)),
        [_, keys] => keys.parse().map_err(|_| format!("KEYS ({keys}) must be a number, such as 1000000"))?,
        _ => 1_000,
    };
    let (directory, addresses) = (tempfile::tempdir()?, free_addresses(6));
    let start = |id: usize| Process::node(&[&id.to_string(), &addresses], directory.path());
    let mut servers = (0..5).map(start).collect::<Result<Vec<_>, _>>()?;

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
    servers.push(start(4)?);
    println!("merged, and read from a server that was killed: {}", servers[4].call("cart")?);

    servers.push(start(5)?);
    servers[5].call("join")?;
    let total = keys + keys / 10;
    bulk(&mut servers, "write", keys..total)?;
    let counts = settle(&mut servers, total + 1)?;
    println!("a sixth has joined under load, and took {}% of the data: {counts:?}", 100 * counts[5] / (3 * total + 3));
    bulk(&mut servers, "verify", 0..total)?;
    println!("all {total} keys have their values");
    Ok(())
}
