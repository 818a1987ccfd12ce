//! Spanner: shards on Raft, two clients, and clocks whose error is large enough to watch commit wait.

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf, StateOf};
use std::collections::BTreeMap;
use std::time::Duration;
use synod::event::Module;
use synod::replication::group::{Group, Layout};
use synod::stack::{Either, Role};
use synod::system::Parameter;
use synod::time::clock::Reading;
use synod::transaction::spanner::{Client, Config, Indication, Request, Server, shard::Shard};
use synod_models::Case;
use synod_models::run::Playground;
use synod_models::transaction::pictures;
use synod_models::view::{Picture, Process};

const CLOCK_ERROR: Duration = Duration::from_millis(70);

/// A server reads its clock ten times per lease, as on a node.
const SERVER_READINGS: Duration = Duration::from_millis(100);
const CLIENT_READINGS: Duration = Duration::from_millis(20);

pub fn case() -> Case {
    let system = |[shards, replicas]: [usize; 2]| {
        let shard_of = move |key: &String| key.bytes().map(usize::from).sum::<usize>() % shards;
        let config = Config::new(shards, replicas, shard_of).expect("the layout is valid");
        // Clock readings fill the log, and each step formats the whole state.
        let log = |shard, replica: usize| {
            let group = Group::raft(shard, &Layout::new().group(replicas), replica.into());
            group.configure(|raft| raft.check_quorum().snapshots(1_000, 500))
        };
        host::system(config.servers() + 2, |id| match Server::with_log(config.clone(), id, log) {
            Ok(server) => Node(Role::First(server), Some(id / replicas)),
            Err(_) => Node(Role::Second(Client::new(config.clone())), None),
        })
    };
    let parameters = [Parameter::new("shards", 2, 1..=3), Parameter::new("replicas", 3, 1..=3)];
    playground("a sharded database; the keys x, y and z are on consecutive shards", parameters, system, view)
}

fn view(p: &Process<'_>, state: &StateOf<Node>) -> Picture {
    state
        .durable
        .memory
        .own_shard
        .map_or_else(|| pictures::spanner_client(p), |shard| pictures::spanner_server(p, shard))
}

type Log = Group<Shard<String, i64>>;

/// The algorithm, and the shard of a server.
struct Node(<Node as Application>::Actor, Option<usize>);

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Memory {
    own_shard: Option<usize>,
    /// The keys and numbers that each transaction has not written yet, the next one last.
    unwritten: BTreeMap<u64, Vec<(String, i64)>>,
}

fn reading(context: &Context<'_, Node>) -> Reading {
    Reading::around(context.now(), CLOCK_ERROR)
}

/// Continues a read-write transaction. `read` is the value that `add` has just read.
fn proceed(context: &mut Context<'_, Node>, number: u64, read: Option<i64>) {
    let must_read = read.is_none() && context.words(number).first().is_some_and(|verb| verb == "add");
    let Some(unwritten) = context.memory().unwritten.get_mut(&number) else { return };
    let request = match unwritten.last().cloned() {
        None => Request::Commit(number),
        Some((key, _)) if must_read => Request::ReadForUpdate(number, key),
        Some((key, value)) => {
            unwritten.pop();
            Request::Write(number, key, Some(value.saturating_add(read.unwrap_or(0))))
        }
    };
    context.request(Either::Second(request));
}

impl Application for Node {
    type Actor = Role<Server<String, i64, Log>, Client<String, i64, <Log as Module>::Wire>>;
    type Memory = Memory;
    type Packet = ();

    const PLAYGROUND: Playground = Playground::new(
        10,
        &[
            ("put x 1", "writes a key"),
            ("put x 5 y 5", "writes two shards atomically"),
            ("add x -1 y 1", "locks, reads and changes keys"),
            ("get x y", "reads a snapshot without locks"),
        ],
    )
    .clocks()
    .background(&["Heartbeat", "Append", "Clock", "Tick"]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        let now = reading(context);
        let request = match words {
            _ if self.1.is_some() => return Err(Hint::Because("Choose a client.")),
            ["get", keys @ ..] if !keys.is_empty() => Request::ReadOnly {
                number,
                now,
                keys: keys.iter().map(ToString::to_string).collect(),
                at: None,
                replica: None,
            },
            ["put" | "add", pairs @ ..] if !pairs.is_empty() && pairs.len() % 2 == 0 => {
                let pairs = pairs.rchunks(2).map(|pair| Some((pair[0].to_string(), pair[1].parse().ok()?)));
                let pairs = pairs.collect::<Option<_>>().ok_or(Hint::Because("A value must be a whole number."))?;
                context.memory().unwritten.insert(number, pairs);
                Request::Begin { number, now, first_begun: None }
            }
            _ => return Err(Hint::Usage),
        };
        context.request(Either::Second(request));
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        let Either::Second(indication) = indication else { return };
        let (number, result) = match indication {
            Indication::Done(number) => return proceed(context, number, None),
            Indication::Value(number, value) => return proceed(context, number, value.or(Some(0))),
            Indication::Committed(number, timestamp) => (number, format!("committed at {timestamp:?}")),
            Indication::Snapshot(number, timestamp, values) => {
                let shown =
                    |(key, value): (String, Option<i64>)| value.map_or(format!("no {key}"), |it| format!("{key}={it}"));
                (number, format!("{} at {timestamp:?}", Vec::from_iter(values.into_iter().map(shown)).join(" ")))
            }
            Indication::Failed(number, error) => (number, error.to_string()),
            _ => return context.wake_after(CLIENT_READINGS),
        };
        context.memory().unwritten.remove(&number);
        context.reply(number, result);
    }

    fn on_start(&self, context: &mut Context<'_, Self>) {
        *context.memory() = Memory { own_shard: self.1, ..Memory::default() };
        if self.1.is_some() {
            context.wake_after(Duration::ZERO);
        }
    }

    fn on_wake(&self, context: &mut Context<'_, Self>) {
        if self.1.is_none() {
            return context.request(Either::Second(Request::Time(reading(context))));
        }
        context.request(Either::First(reading(context)));
        context.wake_after(SERVER_READINGS);
    }
}
