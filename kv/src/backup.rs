//! `synod backup` writes a point-in-time snapshot of a cluster to one file. `synod restore` creates the storage of a
//! new cluster from that file.
//!
//! The new cluster has a different name, so that nodes of the old cluster, whose history has diverged, never
//! communicate with it.

use super::args::{Backup, Restore};
use super::backend::{Backend, Engine, PaxosLog, RaftLog};
use super::backup_file::{self, Copy};
use super::config::Settings;
use super::init::create;
use super::members::{Changes, KEY};
use super::{ask, block_on, end};
use crate::exit::{Exit, Refusal};
use crate::output::{Output, program};
use std::fs::File;
use std::io::{Read, Write};
use std::path::Path;
use std::sync::Arc;
use synod::consensus::raft::snapshot::Header;
use synod::consensus::raft::{
    Ballot, Configuration, Durable, Log as Entries, Piece, Position, Sessions, Snapshot, StateMachine,
};
use synod::event::processes;
use synod::service::key_value::keyspace::Portion;
use synod::service::key_value::{Command, Condition, KeyValue};
use tempfile::NamedTempFile;

/// Asks a node for all that the cluster holds, and keeps it in a new file.
pub fn save(args: &Backup, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let file = &args.file;
    let wrong = |error: &dyn std::fmt::Display| Refusal(format!("{}: {error}", file.display()));
    if file.exists() {
        return Err(wrong(&"the file already exists; choose another name"));
    }
    let bytes = block_on(ask::backup(&args.at))?;
    let copy = backup_file::read(&bytes).map_err(|error| wrong(&error))?;
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let written = || -> std::io::Result<()> {
        let mut new = NamedTempFile::new_in(folder)?;
        new.write_all(&bytes)?;
        new.as_file().sync_all()?;
        new.persist_noclobber(file)?;
        Ok(())
    };
    written().map_err(|error| wrong(&error))?;
    out.line(format_args!("saved {} keys of cluster {:?} to {}", keys(&copy.store), copy.cluster, file.display()));
    Ok(Exit::Fine)
}

/// Makes the store of one node of a new cluster, which begins with what the file holds. Each of its nodes does the
/// same.
pub fn restore(args: &Restore, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    end::outlive_file_limits()?;
    let settings = Settings::load(&args.config)?;
    let wrong = |error: &dyn std::fmt::Display| Refusal(format!("{}: {error}", args.file.display()));
    let mut bytes = Vec::new();
    File::open(&args.file).and_then(|mut file| file.read_to_end(&mut bytes)).map_err(|error| wrong(&error))?;
    let Copy { cluster, store } = backup_file::read(&bytes).map_err(|error| wrong(&error))?;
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
    let (keys, founders) = (keys(&store), settings.node.addresses.len());
    let (beginning, members) = (beginning(store, founders), || Ok((founders, Changes::default())));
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

/// What a server has stored that begins with this, in a cluster of so many.
fn beginning(
    mut store: KeyValue,
    founders: usize,
) -> <<RaftLog as Backend>::Actor as synod::stateright::actor::Actor>::Storage {
    // The members of the old cluster are not those of the new one.
    store.apply(&Command::Delete { key: KEY.into(), condition: Condition::Always });
    let configuration = Configuration::new(processes(founders).collect()).expect("a configuration names its own node");
    let last = Position { term: 1, index: 1 };
    let header = Header { last, configuration, sessions: Sessions::default() };
    let snapshot = Snapshot::new(header, store.snapshot().into_iter().map(|part| Piece::Machine(Portion::Keys(part))));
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
