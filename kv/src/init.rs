//! `synod init`: creates a node's storage, once, either to bootstrap a cluster or to join one.

use super::args::Init;
use super::backend::{Backend, Engine, PaxosLog, RaftLog, Registers};
use super::client::{self, Membership};
use super::config::Settings;
use super::members::{self, Changes, present};
use super::node::Store;
use super::origin::Origin;
use super::staging::Staging;
use super::{block_on, exposure, refusal, signals};
use crate::exit::{Exit, Refusal};
use crate::output::{Output, program};
use serde::Deserialize;
use synod::runtime::Store as _;
use synod::runtime::node::knowing_peer;
use synod::stateright::actor::Actor;

/// Creates the storage that the configuration names.
pub fn run(args: &Init, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    signals::outlive_file_limits()?;
    let settings = Settings::load(&args.config)?;
    let members = || match &args.join {
        Some(place) => block_on(async { Ok((join(&settings, place).await?, origin(place).await?)) }),
        None => Ok((block_on(found(&settings))?, None)),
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

/// Creates a node's data directory, with an initial value if there is one. `cluster` is called once the store is known
/// to be creatable, and returns the number of founders, the membership changes since, and the origin. After a failure
/// or an interruption there is no store.
pub fn create<K: Backend>(
    settings: &Settings,
    beginning: Option<&<K::Actor as Actor>::Storage>,
    cluster: impl FnOnce() -> Result<((usize, Changes), Option<Origin>), Refusal>,
) -> Result<(), Refusal> {
    block_on(async { exposure::check_start(settings, &settings.node.addresses).await.map_err(Refusal) })?;
    let staging = Staging::begin(&settings.data)?;
    let directory = staging.path();
    let mut store = Store::<K>::create(&directory, &settings.owner()).map_err(refusal)?;
    beginning.map_or(Ok(()), |beginning| store.save(beginning).map_err(refusal))?;
    drop(store);
    let ((founders, changes), origin) = cluster()?;
    members::create(&directory, settings, founders, changes)?;
    origin.map_or(Ok(()), |origin| origin.write(&directory))?;
    staging.commit()
}

/// Returns the origin of the cluster that serves at `place`. Earlier versions report none, and have none.
async fn origin(place: &str) -> Result<Option<Origin>, Refusal> {
    #[derive(Deserialize)]
    struct Status {
        origin: Option<Origin>,
    }
    let status = serde_json::from_slice::<Status>(&client::status(place).await?);
    let unexpected = |error| Refusal(format!("{place} is not a key-value store node: unexpected response: {error}"));
    Ok(status.map_err(unexpected)?.origin)
}

/// Returns the initial membership for bootstrapping. Fails if a peer knows that the node has had storage before.
pub async fn found(settings: &Settings) -> Result<(usize, Changes), Refusal> {
    if knowing_peer(&settings.node).await.is_none() {
        return Ok((settings.node.addresses.len(), Changes::default()));
    }
    let (id, cluster) = (settings.node.id, &settings.node.cluster);
    Err(Refusal(format!(
        "cluster {cluster:?} already knows node {id} and would reject it with an empty store: start it with its \
         existing data directory or, if that is lost, replace the node (see '{} members --help')",
        program()
    )))
}

/// Adds the node to the cluster unless it is already a member, and fetches the membership.
async fn join(settings: &Settings, place: &str) -> Result<(usize, Changes), Refusal> {
    let (id, own) = (settings.node.id, &settings.node.addresses[settings.node.id]);
    let mut roll: Membership = client::roll(place).await?;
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
    // A member that the configuration omits would also be missing from the membership that this node derives from it.
    let mut all: Vec<String> = (0..roll.next).map(|id| roll.address(id).cloned().unwrap_or_default()).collect();
    all.resize(all.len().max(id + 1), own.clone());
    if present(&all) != present(&settings.node.addresses) {
        return Err(Refusal(format!("the configuration must list every node of the cluster: set addresses = {all:?}")));
    }
    if is_new {
        client::add(place, own).await?;
        roll = client::roll(place).await?;
    }
    if knowing_peer(&settings.node).await.is_some() {
        return Err(Refusal(format!(
            "node {id} has already joined with another data directory; remove it and add a new node"
        )));
    }
    Ok((roll.founders, roll.changes()))
}
