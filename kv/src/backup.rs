//! `synod backup` writes a point-in-time snapshot of a cluster to one file. `synod restore` creates the storage of a
//! new cluster from that file.
//!
//! The new cluster has a different name, so that nodes of the old cluster, whose history has diverged, never
//! communicate with it.

use super::args::{Backup, Restore};
use super::backend::{Backend, Engine, PaxosLog, RaftLog, first_version};
use super::backup_file::{self, Copy};
use super::config::Settings;
use super::init::{create, found};
use super::members::KEY;
use super::origin::Origin;
use super::salvage::{self, Salvaged};
use super::{block_on, client, signals};
use crate::exit::{Exit, Refusal};
use crate::output::{Output, program};
use std::fmt::Display;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::Arc;
use synod::consensus::raft::snapshot::Header;
use synod::consensus::raft::{
    Ballot, Configuration, Durable, Log as Entries, Piece, Position, Sessions, Snapshot, StateMachine,
};
use synod::event::processes;
use synod::runtime::store::disk::create_file;
use synod::service::key_value::keyspace::{Beside, Keyspace, Portion};
use synod::service::key_value::{Command, Condition, KeyValue};

/// Saves the keys of a running cluster, or of a stopped node, in a new file.
pub fn save(args: &Backup, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    signals::outlive_file_limits()?;
    let file = &args.file;
    let wrong = |error: &dyn Display| Refusal(format!("{}: {error}", file.display()));
    // This only saves the download.
    if file.exists() {
        return Err(wrong(&"the file already exists; choose another name"));
    }
    let (cluster, store, source) = match (&args.at, &args.config) {
        (Some(at), _) => {
            let bytes = block_on(client::backup(at))?;
            let copy = backup_file::read(&bytes).map_err(|error| wrong(&error))?;
            write(file, [bytes]).map_err(|error| wrong(&error))?;
            (copy.cluster, copy.store, String::new())
        }
        (None, Some(config)) => {
            let settings = Settings::load(config)?;
            let (Salvaged { store, position }, node) = (salvage::read(&settings)?, settings.node);
            write(file, backup_file::sections(&node.cluster, &store)).map_err(|error| wrong(&error))?;
            (node.cluster, store.lasting(), format!("; the log of node {} ends at {position}", node.id))
        }
        (None, None) => return Err(Refusal("pass --endpoint HOST:PORT or --config FILE".to_string())),
    };
    out.line(format_args!("saved {} keys of cluster {cluster:?} to {}{source}", keys(&store), file.display()));
    Ok(Exit::Fine)
}

fn write(file: &Path, sections: impl IntoIterator<Item = Vec<u8>>) -> io::Result<()> {
    let mut sections = sections.into_iter();
    create_file(file, &mut |new| sections.try_for_each(|section| new.write_all(&section)))
}

/// Creates the storage of one node of a new cluster from a backup. Every node of that cluster must do the same.
pub fn restore(args: &Restore, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    signals::outlive_file_limits()?;
    let settings = Settings::load(&args.config)?;
    let wrong = |error: &dyn Display| Refusal(format!("{}: {error}", args.file.display()));
    let mut bytes = Vec::new();
    File::open(&args.file).and_then(|mut file| file.read_to_end(&mut bytes)).map_err(|error| wrong(&error))?;
    let Copy { cluster, store, replies } = backup_file::read(&bytes).map_err(|error| wrong(&error))?;
    if settings.engine == Engine::Abd {
        return Err(Refusal(format!(
            "{}: application.engine: abd cannot restore a backup; use raft or paxos",
            args.config.display()
        )));
    }
    if cluster == settings.node.cluster {
        return Err(Refusal(format!(
            "{}: cluster: must differ from the backup's cluster name {cluster:?}, so that the old nodes cannot \
             connect to the new cluster",
            args.config.display()
        )));
    }
    if store.version() >= first_version() {
        return Err(wrong(&"this machine's clock is earlier than the backup, so versions would repeat; set the clock"));
    }
    let (keys, founders, origin) = (keys(&store), settings.node.addresses.len(), Origin::of(&store, &replies));
    let (beginning, members) =
        (beginning(store, replies, founders), || Ok((block_on(found(&settings))?, Some(origin))));
    if settings.engine == Engine::Paxos {
        create::<PaxosLog>(&settings, Some(&beginning.into()), members)?;
    } else {
        create::<RaftLog>(&settings, Some(&beginning), members)?;
    }
    let (owner, data, config) = (settings.owner(), settings.data.display(), args.config.display());
    out.line(format_args!(
        "restored the store of {owner} with {keys} keys in {data}; start it with: {} serve --config {config}",
        program()
    ));
    Ok(Exit::Fine)
}

/// Returns the initial storage of a server with these keys, in a cluster of `founders` nodes.
fn beginning(
    mut store: KeyValue,
    replies: Vec<Beside>,
    founders: usize,
) -> <<RaftLog as Backend>::Actor as synod::stateright::actor::Actor>::Storage {
    // The members of the old cluster are not those of the new one.
    store.apply(&Command::Delete { key: KEY.into(), condition: Condition::Always });
    let configuration = Configuration::new(processes(founders).collect()).expect("a configuration names its own node");
    let last = Position { term: 1, index: 1 };
    let header = Header { last, configuration, sessions: Sessions::default() };
    let parts = Keyspace::restored(store).parts().chain(replies.into_iter().map(Portion::Beside));
    let snapshot = Snapshot::new(header, parts.map(Piece::Machine));
    Durable {
        incarnation: 0,
        ballot: Ballot { term: last.term, vote: None },
        snapshot: Some(Arc::new(snapshot)),
        log: Entries::after(last),
    }
}

/// How many keys clients have written.
fn keys(store: &KeyValue) -> usize {
    store.len() - usize::from(super::members::changes_in(store).is_some())
}
