//! Reads the keys from the data directory of a stopped node, for a backup of a cluster that has lost its majority.
//!
//! A node alone cannot know which of its last log entries were committed. All of them are applied, because any of them
//! may have been acknowledged.

use super::backend::{Backend, Engine, PaxosLog, RaftLog};
use super::config::Settings;
use super::node::{Store, unopened};
use super::refusal;
use crate::exit::Refusal;
use synod::consensus::multi_paxos::Acceptor;
use synod::runtime::store::disk::Fault;
use synod::service::key_value::keyspace::Keyspace;
use synod::service::key_value::paxos_server;
use synod::stateright::actor::{Actor, Id};
use synod::step;

/// The contents of a node's data directory.
pub struct Salvaged {
    pub store: Keyspace,
    /// The end of the log, in words, by which to choose between nodes.
    pub position: String,
}

/// Reads a node's data directory without changing it.
pub fn read(settings: &Settings) -> Result<Salvaged, Refusal> {
    let (durable, term) = match settings.engine {
        Engine::Raft => {
            let durable = saved::<RaftLog>(settings)?;
            let term = format!("term {}, ", durable.log.last().term);
            (durable, term)
        }
        Engine::Paxos => (saved::<PaxosLog>(settings)?.durable, String::new()),
        Engine::Abd => {
            return Err(Refusal("the abd engine has no consistent point across keys, and so no backups".to_string()));
        }
    };
    let position = format!("{term}index {}", durable.log.last().index);
    // Both engines have the same log. Multi-Paxos applies it at its start, if it counts as decided.
    let decided = Some(Acceptor::from(durable));
    let (state, _) = step::start(&paxos_server(1), Id::from(0), 1, &decided).map_err(refusal)?;
    Ok(Salvaged { store: state.machine.clone(), position })
}

fn saved<K: Backend>(settings: &Settings) -> Result<<K::Actor as Actor>::Storage, Refusal> {
    let data = settings.data.display();
    match Store::<K>::read(&settings.data, &settings.owner()) {
        Ok(Some(saved)) => Ok(saved),
        Ok(None) => Err(Refusal(format!("the node in {data} has never run, so it has no data to back up"))),
        Err(error) => Err(match error.fault {
            Fault::Vanished => Refusal(format!("no store found in {data}")),
            Fault::InUse => Refusal(format!("the node in {data} is running: stop it, or use --endpoint HOST:PORT")),
            _ => unopened::<K>(error),
        }),
    }
}
