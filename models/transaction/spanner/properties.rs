//! The history of the clients, and the properties.

use super::environment::{Application, Ended, IdealLog, Kind, Run, ServerClock, Wire, time};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::consistency::{Call, HistoryChecker, Linearizable};
use synod::stack::{Either, Role, Stack};
use synod::system::{self, Observation, ObservationOf, Processes, System};
use synod::transaction::Tables;
use synod::transaction::spanner::shard;
use synod::transaction::spanner::{Client, Error, Server};

/// A server with its clock, or a client with its application.
pub type Node = Role<Stack<ServerClock, Server<usize, u8, IdealLog>>, Stack<Application, Client<usize, u8, Wire>>>;
/// A system of servers and clients.
pub type Database = System<Node, History>;

/// A transaction, as its application has observed it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry {
    /// The request.
    pub run: Run,
    /// Whether its reading agrees with those before it, so that some true time lies within all of them.
    pub is_clock_right: bool,
    /// The largest commit timestamp that had been reported when it began.
    pub floor: Duration,
    /// The response.
    pub ended: Option<Ended>,
}

impl Entry {
    fn timestamp(&self) -> Option<Duration> {
        self.ended.as_ref()?.outcome.ok()
    }

    fn commit(&self) -> Option<Duration> {
        self.timestamp().filter(|_| self.run.kind == Kind::ReadWrite)
    }

    /// Returns `true` if the client was told that the transaction has had no effect.
    pub fn is_aborted(&self) -> bool {
        self.error().is_some_and(|error| error != Error::Unknown)
    }

    fn error(&self) -> Option<Error> {
        self.ended.as_ref()?.outcome.err()
    }
}

/// What the clients have observed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    /// The transactions, by client and number.
    pub entries: BTreeMap<(Id, u64), Entry>,
    judge: Linearizable<Tables<usize, u8>>,
}

impl Default for History {
    fn default() -> Self {
        History { entries: BTreeMap::new(), judge: Linearizable::new(Tables::default()) }
    }
}

/// Adds an observation to the history.
pub fn observe(history: &mut History, observation: &ObservationOf<Node>) {
    let History { entries, judge } = history;
    match observation {
        Observation::Request { process, request: Either::Second(run) } => {
            let mut ended = entries.values().filter_map(|entry| entry.ended.as_ref());
            let is_clock_right = ended.all(|ended| ended.earliest <= time(run.latest));
            let floor = entries.values().filter_map(Entry::commit).max().unwrap_or_default();
            entries.insert((*process, run.number), Entry { run: run.clone(), is_clock_right, floor, ended: None });
            if !matches!(run.kind, Kind::Past(..)) {
                judge.call(Call { process: *process, number: run.number }, run.transaction.clone());
            }
        }
        Observation::Indication { process, indication: Either::Second(ended) } => {
            let (_, entry) = entries.range_mut(..=(*process, u64::MAX)).next_back().expect("a response has a request");
            assert_eq!(entry.ended.replace(ended.clone()), None, "a request gets one response");
            let call = Call { process: *process, number: entry.run.number };
            match (entry.run.kind, ended.outcome) {
                (Kind::Past(..), _) | (_, Err(Error::Unknown)) => {}
                (_, Ok(_)) => judge.answer(call, Ok(ended.reads.clone())),
                (_, Err(_)) => judge.refuse(call),
            }
        }
        Observation::Crash { process } => judge.crash(*process),
        _ => {}
    }
}

impl History {
    fn has_right_clocks(&self) -> bool {
        self.entries.values().all(|entry| entry.is_clock_right)
    }

    /// Returns `true` if no snapshot contradicts the commits that are reported so far. Values must be unique.
    fn has_exact_snapshots(&self) -> bool {
        let writes = |key: usize| {
            let write = move |entry: &Entry| Some((entry.commit()?, *entry.run.transaction.writes.get(&key)?));
            self.entries.values().filter_map(write)
        };
        let snapshots = self.entries.values().filter(|entry| entry.run.kind != Kind::ReadWrite);
        snapshots.filter_map(|entry| Some((entry.timestamp()?, &entry.ended.as_ref()?.reads))).all(|(at, reads)| {
            reads.iter().all(|(key, value)| {
                let newest = writes(*key).filter(|(timestamp, _)| *timestamp <= at).max();
                let is_unreported = value.is_some() && writes(*key).all(|(_, written)| written != *value);
                is_unreported || *value == newest.and_then(|(_, value)| value)
            })
        })
    }

    /// Returns `true` if a transaction has failed with an error that satisfies `test`.
    pub fn has_error(&self, test: impl Fn(Error) -> bool) -> bool {
        self.entries.values().filter_map(Entry::error).any(test)
    }
}

/// Returns each server's saved copy of its shard.
pub fn shards<'a>(processes: Processes<'a, Node>) -> impl Iterator<Item = &'a shard::State<usize, u8>> {
    processes.stored().filter_map(|(_, saved)| match saved {
        Either::First(saved) => saved.below.as_ref()?.log().map(|(shard, _)| shard),
        Either::Second(_) => None,
    })
}

/// The properties, as methods of a system.
pub trait Properties {
    /// Strict serializability, whatever the clocks show. It holds without read-only transactions.
    fn strict(self) -> Self;
    /// Strict serializability in the runs with right clocks.
    fn strict_with_right_clocks(self) -> Self;
    /// Atomic commit, exact snapshots, and external consistency in the runs with right clocks.
    fn ordered(self) -> Self;
    /// Every transaction of a live client ends, and then no process keeps a lock or a pending message.
    fn terminating(self) -> Self;
    /// Only a conflict with an older transaction causes a failure, and such a conflict occurs if `has_conflicts`.
    fn progressing(self, has_conflicts: bool) -> Self;
}

impl Properties for Database {
    fn strict(self) -> Self {
        self.always("strict serializability").history(|history| history.judge.is_satisfied())
    }

    fn strict_with_right_clocks(self) -> Self {
        self.always("strict serializability")
            .given(system::history(History::has_right_clocks))
            .history(|history| history.judge.is_satisfied())
            .sometimes("a snapshot shows a write")
            .history(|history| {
                let snapshots = history.entries.values().filter(|entry| entry.run.kind != Kind::ReadWrite);
                let mut reads = snapshots.flat_map(|entry| &entry.ended).flat_map(|ended| ended.reads.values());
                history.has_right_clocks() && reads.any(Option::is_some)
            })
    }

    fn ordered(self) -> Self {
        self.always("external consistency")
            .history(|history| {
                let mut entries = history.entries.values().filter(|entry| entry.is_clock_right);
                entries.all(|entry| entry.commit().is_none_or(|timestamp| entry.floor < timestamp))
            })
            .always("all shards agree on an outcome")
            .processes(|processes| {
                let mut known = BTreeMap::new();
                let mut outcomes = shards(processes).flat_map(shard::State::outcomes);
                outcomes.all(|(name, outcome)| *known.entry(name).or_insert(outcome.ok()) == outcome.ok())
            })
            .always("a snapshot has exactly the commits up to its timestamp")
            .history(History::has_exact_snapshots)
            .sometimes("a transaction commits")
            .history(|history| history.entries.values().any(|entry| entry.commit().is_some()))
    }

    fn terminating(self) -> Self {
        self.eventually_always("no transaction blocks").everything(|view| {
            let is_up = |client: Id| view.processes.get(client).state().is_some();
            view.history.entries.iter().all(|((client, _), entry)| entry.ended.is_some() || !is_up(*client))
                && view.processes.states().all(|(_, state)| !matches!(state, Either::Second(it) if !it.below.is_idle()))
                && shards(view.processes).all(shard::State::is_idle)
        })
    }

    fn progressing(self, has_conflicts: bool) -> Self {
        let system = self.always("only a younger transaction aborts").history(move |history| {
            history.entries.iter().all(|((client, _), entry)| match entry.error() {
                Some(Error::Conflict) => has_conflicts && history.entries.keys().any(|(older, _)| older < client),
                error => error.is_none(),
            })
        });
        match has_conflicts {
            true => system.sometimes("a transaction is wounded").history(|history| history.has_error(|_| true)),
            false => system,
        }
    }
}
