//! A node of the rolling upgrades: `rolling_node {replica,map} DIRECTORY CLIENT_ADDRESS {ID,OWN_ADDRESS} ADDRESS...`
//!
//! `.ci/long` also compiles this file against the last release, so it must use only what that release documents. The
//! stored types are those of the fixtures `replica` and `map` of 5302dc45.
//!
//! A replica that gets its own address instead of an ID joins the cluster. A request is a line with a verb and numbers.
//! Its response is `ok` with numbers, or `error` with the cause. The node shuts down when its standard input ends.

use std::error::Error;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::process::exit;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, UNIX_EPOCH};
use synod::runtime::Config;
use synod::runtime::crdt::Map;
use synod::runtime::lock::LeaseGuard;
use synod::runtime::replica::{Context, MemoryStateMachine, Options, OutputCodec, Replicated};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;

type Outcome<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// The number of commands that this process has applied. It has the others from a snapshot.
static APPLIED: AtomicU64 = AtomicU64::new(0);

/// The guard of the lock [`HELD`], while this process has it.
static GUARD: Mutex<Option<LeaseGuard>> = Mutex::new(None);

/// The name of the lock that is held between two requests.
const HELD: &str = "held";

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct List(Vec<u64>);

impl MemoryStateMachine for List {
    type Command = u64;
    /// The position of the number in the list, and the replicated time in milliseconds.
    type Output = [u64; 2];
    type Query = ();
    type Answer = Vec<u64>;

    const OUTPUTS: OutputCodec<[u64; 2]> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context<'_>, number: u64) -> [u64; 2] {
        APPLIED.fetch_add(1, Relaxed);
        self.0.push(number);
        let time = context.time().duration_since(UNIX_EPOCH).unwrap_or_default();
        [self.0.len() as u64 - 1, time.as_millis() as u64]
    }

    fn query(&self, (): ()) -> Vec<u64> {
        self.0.clone()
    }
}

enum Node {
    Replica(Replicated<List>),
    Map(Map<u64, u64>),
}

impl Node {
    async fn open(kind: &str, directory: &str, identity: &str, addresses: &[String]) -> Outcome<Self> {
        let options = match (kind, identity.parse()) {
            ("map", Ok(id)) => {
                return Ok(Node::Map(Map::open(Default::default(), Config::new(id, addresses), directory).await?));
            }
            ("replica", Ok(id)) => Options::new(directory, id, addresses),
            ("replica", Err(_)) => Options::new(directory, 0, [identity]).join_through(addresses),
            _ => return Err(format!("cannot start a {kind} as {identity}").into()),
        };
        // With the shortest log, the replicas compact all the time.
        Ok(Node::Replica(Replicated::open(List::default(), options.log_bytes(4096)).await?))
    }

    async fn respond(&self, request: &str) -> Outcome<Vec<u64>> {
        let mut words = request.split(' ');
        let verb = words.next().unwrap_or_default();
        let numbers = words.map(str::parse).collect::<Result<Vec<u64>, _>>()?;
        match self {
            Node::Replica(replica) => respond_as_replica(replica, verb, &numbers).await,
            Node::Map(map) => respond_as_map(map, verb, &numbers).await,
        }
    }

    async fn shutdown(&self) -> Outcome<()> {
        match self {
            Node::Replica(replica) => Ok(replica.shutdown().await?),
            Node::Map(map) => Ok(map.shutdown().await?),
        }
    }
}

async fn respond_as_replica(replica: &Replicated<List>, verb: &str, numbers: &[u64]) -> Outcome<Vec<u64>> {
    Ok(match (verb, numbers) {
        ("ready", []) => replica.ready().await.map(|()| vec![replica.id() as u64])?,
        ("push", &[number]) => replica.propose(number).await?.into(),
        ("push-once", &[number]) => replica.propose_with_key(number.to_string(), number).await?.into(),
        ("list", []) => replica.read(()).await?,
        ("applied", []) => vec![APPLIED.load(Relaxed)],
        ("encoding-is-cbor", []) => {
            let encoding = replica.status().borrow().encoding.ok_or("the encoding is not known yet")?;
            vec![u64::from(encoding == synod::runtime::Encoding::Cbor)]
        }
        ("leader", []) => vec![replica.leader().ok_or("there is no leader")? as u64],
        ("transfer", &[id]) => replica.transfer_leadership(id as usize).await.map(|()| Vec::new())?,
        ("remove", &[id]) => replica.remove(id as usize).await.map(|()| Vec::new())?,
        ("members", []) => vec![replica.members().len() as u64],
        // The lease is short, because a node that is killed blocks the lock for that long.
        ("lock-and-release", []) => {
            let guard = replica.locks().lease(Duration::from_secs(2)).acquire("contended").await?;
            let token = guard.token();
            guard.release().await;
            vec![token]
        }
        ("try-lock", []) => match replica.locks().lease(Duration::from_secs(600)).try_acquire(HELD).await? {
            Some(guard) => vec![GUARD.lock().unwrap().insert(guard).token()],
            None => Vec::new(),
        },
        ("holder", []) => Vec::from_iter(replica.locks().holder(HELD).await?.map(|holder| holder.token())),
        ("release", []) => {
            let guard = GUARD.lock().unwrap().take().ok_or("this node has no guard")?;
            let was_held = guard.is_held();
            guard.release().await;
            vec![u64::from(was_held)]
        }
        _ => return Err(format!("a replica has no request {verb} {numbers:?}").into()),
    })
}

async fn respond_as_map(map: &Map<u64, u64>, verb: &str, numbers: &[u64]) -> Outcome<Vec<u64>> {
    Ok(match (verb, numbers) {
        ("ready", []) => Vec::new(),
        ("insert", &[key, value]) => map.insert(key, value).await.map(|()| Vec::new())?,
        // Concurrent edits share a sync.
        ("insert-repeatedly", &[key, value, times]) => {
            let mut edits = JoinSet::new();
            for _ in 0..times {
                let map = map.clone();
                edits.spawn(async move { map.insert(key, value).await });
            }
            edits.join_all().await.into_iter().collect::<Result<(), _>>().map(|()| Vec::new())?
        }
        ("get", &[key]) => Vec::from_iter(map.get(&key).await?),
        ("entries", []) => map.read().await?.iter().flat_map(|(key, value)| [*key, *value]).collect(),
        ("edits", []) => vec![map.subscribe().borrow().events()],
        _ => return Err(format!("a map has no request {verb} {numbers:?}").into()),
    })
}

/// Responds to the requests of one client, until it disconnects.
fn serve(runtime: &Runtime, node: &Node, mut client: &TcpStream) -> io::Result<()> {
    for request in BufReader::new(client).lines() {
        let response = match runtime.block_on(node.respond(&request?)) {
            Ok(numbers) => format!("ok {}\n", Vec::from_iter(numbers.iter().map(u64::to_string)).join(" ")),
            Err(error) => format!("error {error}\n"),
        };
        client.write_all(response.as_bytes())?;
    }
    Ok(())
}

fn main() -> Outcome<()> {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    let [kind, directory, client_address, identity, addresses @ ..] = &arguments[..] else {
        return Err("usage: rolling_node {replica,map} DIRECTORY CLIENT_ADDRESS {ID,OWN_ADDRESS} ADDRESS...".into());
    };
    let runtime = Arc::new(Runtime::new()?);
    let node = Arc::new(runtime.block_on(Node::open(kind, directory, identity, addresses))?);
    let listener = TcpListener::bind(client_address)?;
    thread::scope(|scope| {
        scope.spawn(|| {
            for client in listener.incoming().map_while(Result::ok) {
                let runtime = runtime.clone();
                let node = node.clone();
                thread::spawn(move || serve(&runtime, &node, &client));
            }
        });
        io::stdin().lines().map_while(Result::ok).for_each(drop);
        // The process exits here, because the listener never returns.
        match runtime.block_on(node.shutdown()) {
            Ok(()) => exit(0),
            Err(error) => {
                eprintln!("the shutdown has failed: {error}");
                exit(1)
            }
        }
    })
}
