//! `synod init`: creates a node's storage, once, either to bootstrap a cluster or to join one.

use super::args::Init;
use super::ask::{self, Membership};
use super::backend::{Backend, Engine, PaxosLog, RaftLog, Registers};
use super::config::Settings;
use super::member::{Store, is_known};
use super::members::{Changes, Members, present};
use super::{block_on, end, refusal};
use crate::exit::{Exit, Refusal};
use crate::output::{Output, program};
use std::fs;
use synod::runtime::Store as _;
use synod::runtime::transport::tcp::StoreNumber;
use synod::stateright::actor::Actor;

/// Makes the store that the configuration names.
pub fn run(args: &Init, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    end::outlive_file_limits()?;
    let settings = Settings::load(&args.config)?;
    let members = || match &args.join {
        Some(place) => block_on(join(&settings, place)),
        None => block_on(found(&settings)),
    };
    match settings.engine {
        Engine::Raft => create::<RaftLog>(&settings, None, members)?,
        Engine::Paxos => create::<PaxosLog>(&settings, None, members)?,
        Engine::Abd => create::<Registers>(&settings, None, members)?,
    }
    let (owner, data, config) = (settings.owner(), settings.data.display(), args.config.display());
    out.line(format_args!(
        "initialized the store of {owner} in {data}; start it with: {} serve --config {config}",
        program()
    ));
    Ok(Exit::Fine)
}

/// Makes the store of a node, which begins with this if it is said, and notes how many have founded the cluster and
/// what has changed since. Where one of these fails nothing is left behind.
pub fn create<K: Backend>(
    settings: &Settings,
    beginning: Option<&<K::Actor as Actor>::Storage>,
    members: impl FnOnce() -> Result<(usize, Changes), Refusal>,
) -> Result<(), Refusal> {
    let (data, addresses) = (&settings.data, &settings.node.addresses);
    let was_there = data.exists();
    let mut store = Store::<K>::create(data, &settings.owner()).map_err(refusal)?;
    let saved = beginning.map_or(Ok(()), |beginning| store.save(beginning).map_err(refusal));
    drop(store);
    let noted = saved.and_then(|()| members()).and_then(|(founders, changes)| {
        Members::create(data, founders, addresses, changes).map(drop).map_err(|refused| Refusal(refused.0))
    });
    noted.inspect_err(|_| {
        // The folder itself stays where somebody has made it: it may have an owner of its own.
        for made in fs::read_dir(data).into_iter().flatten().flatten() {
            fs::remove_file(made.path()).ok();
        }
        if !was_there {
            fs::remove_dir(data).ok();
        }
    })
}

/// Whether the node may found the cluster with an empty store: not if it had one.
async fn found(settings: &Settings) -> Result<(usize, Changes), Refusal> {
    if !is_known(settings, StoreNumber::MIN).await? {
        return Ok((settings.node.addresses.len(), Changes::default()));
    }
    let (id, cluster) = (settings.node.id, &settings.node.cluster);
    Err(Refusal(format!(
        "cluster {cluster:?} already knows node {id} and would reject it with an empty store: start it with its \
         existing data directory or, if that is lost, replace the node (see '{} members --help')",
        program()
    )))
}

/// Tells the cluster of the node, unless it knows, and asks who is there.
async fn join(settings: &Settings, place: &str) -> Result<(usize, Changes), Refusal> {
    let (id, own) = (settings.node.id, &settings.node.addresses[settings.node.id]);
    let mut roll: Membership = ask::roll(place).await?;
    if roll.cluster != settings.node.cluster {
        return Err(Refusal(format!(
            "{place} belongs to cluster {:?}, but the configuration has cluster = {:?}",
            roll.cluster, settings.node.cluster
        )));
    }
    let is_new = roll.address(id) != Some(own);
    if is_new {
        let next = roll.next;
        if id != next {
            return Err(Refusal(format!(
                "id = {id}, but the next free ID in cluster {:?} is {next}: set id = {next} and put this node's \
                 address at that index of addresses",
                roll.cluster
            )));
        }
    }
    // Who is missing here would be missing wherever this node goes on from what it was told.
    let mut all: Vec<String> = (0..roll.next).map(|id| roll.address(id).cloned().unwrap_or_default()).collect();
    all.resize(all.len().max(id + 1), own.clone());
    if present(&all) != present(&settings.node.addresses) {
        return Err(Refusal(format!("the configuration must list every node of the cluster: set addresses = {all:?}")));
    }
    if is_new {
        ask::add(place, own).await?;
        roll = ask::roll(place).await?;
    }
    if is_known(settings, StoreNumber::MIN).await? {
        return Err(Refusal(format!(
            "node {id} has already joined with another data directory; remove it and add a new node"
        )));
    }
    Ok((roll.founders, roll.changes()))
}
