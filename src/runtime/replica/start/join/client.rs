//! The joining replica's side of a join.

use super::{Description, Membership, Request};
use crate::runtime::env::{self, BoxFuture, Milestone, Tunable};
use crate::runtime::host::{Members, Succession};
use crate::runtime::node::Config;
use crate::runtime::node::hosting::{Site, blocking, knowing_peer};
use crate::runtime::replica::error::Error;
use crate::runtime::replica::members::roster::Join;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::start::options::Options;
use crate::runtime::replica::storage::RECORD;
use crate::runtime::store::disk::owner_of;
use crate::runtime::transport::tcp::Tcp;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};

const RETRY: Tunable<Duration> =
    Tunable::new("join retry", Duration::from_millis(500), Duration::from_millis(125)..=Duration::from_secs(1));

/// Checks the replica's program against a member's.
pub(crate) type Check<'c> = &'c (dyn Fn(Description) -> BoxFuture<Result<(), Error>> + Sync);

/// Returns the options with the ID that the replica's directory has, or else with one from the cluster. They are
/// unchanged for a founder that finds no running cluster.
pub(crate) async fn resolve(options: &Options, tcp: &mut Tcp, check: Check<'_>) -> Result<Options, Error> {
    let Some(stored) = read_record(options).await? else {
        return tcp.rejecting_connections(found_or_join(options, check)).await;
    };
    let mut addresses = stored.configured();
    // Storage that was never admitted is empty, and may be discarded.
    let is_discardable = options.replaces_lost && !stored.is_admitted();
    let is_founder = options.contacts.is_none() && stored.id() == options.config.id && stored.generation() == 0;
    let lists_ids = !options.lists_any_members || !stored.is_admitted();
    if is_discardable && (stored.was_refused() || is_superseded(options, &stored).await) {
        join(options, Some(stored.id()), check).await
    } else if is_founder && lists_ids {
        Ok(options.clone())
    } else if let Some(own) = addresses.get_mut(stored.id())
        && (own == options.address() || may_have_moved(options, stored.id()).await)
    {
        *own = options.address().into();
        // A founder must still refuse a restore into a directory that has data.
        let seed = options.seed.clone().filter(|_| options.lists_any_members && stored.is_founder());
        Ok(Options { seed, ..assigned(options, stored.id(), stored.founders(), addresses) })
    } else {
        let (path, id, address) = (options.directory.display(), stored.id(), options.address());
        let remedy =
            if options.contacts.is_some() { "; if it has moved, call add_voter on a member first" } else { "" };
        Err(Error::Invalid(format!("{path} belongs to replica {id}, whose address is not {address}{remedy}")))
    }
}

/// Returns the options of a replica whose directory is empty.
async fn found_or_join(options: &Options, check: Check<'_>) -> Result<Options, Error> {
    tracing::info!(directory = %options.directory.display(), "the directory is empty; looking for a running cluster");
    if options.contacts.is_some() || request(options, Request::Read).await.is_ok() {
        return join(options, None, check).await;
    }
    let path = options.directory.display();
    // The lost directory may have been the leader's, so that the cluster answers only after an election.
    let Some(peer) = knowing_peer(&options.config).await else { return Ok(options.clone()) };
    join(options, None, check).await.map_err(|error| match error {
        Error::Unavailable(reason) => {
            Error::LostState(format!("node {peer} has seen it with storage, but {path} has none; {reason}"))
        }
        error => error,
    })
}

/// Under an orchestrator a machine keeps its address. Unless the cluster has recorded a move, another member's volume
/// is mounted, and running on it would make that member look like an old copy.
async fn may_have_moved(options: &Options, id: usize) -> bool {
    let is_recorded = |membership: Membership| membership.id_at(options.address()) == Some(id);
    options.contacts.is_some()
        && (!options.replaces_lost || request(options, Request::Read).await.is_ok_and(is_recorded))
}

/// Returns an error if the cluster has replaced the replica. Its former peers may all have other IDs by now, so that
/// none of them would tell it.
pub(crate) async fn watch(options: &Options, shared: &Shared) -> Option<Error> {
    let members = &shared.members;
    loop {
        sleep(4 * RETRY.get()).await;
        let was_admitted = members.is_admitted();
        // A replica that has been a current member in this run hears of a later removal from its peers.
        if was_admitted && shared.log.view.borrow().leader.is_some() {
            return None;
        }
        let Ok(membership) = request(options, Request::Read).await else { continue };
        if was_admitted {
            return membership.has_removed(members).then_some(Error::Removed);
        }
        if options.replaces_lost && membership.supersedes(members, options.address()) {
            return Some(Error::LostState(format!("the cluster knows {} under another ID", options.address())));
        }
    }
}

async fn is_superseded(options: &Options, stored: &Members) -> bool {
    request(options, Request::Read).await.is_ok_and(|membership| membership.supersedes(stored, options.address()))
}

/// Returns `None` if the directory is empty, or its creation was interrupted.
async fn read_record(options: &Options) -> Result<Option<Members>, Error> {
    let directory = options.directory.clone();
    let read = move || {
        if Site::is_vacant(&directory, RECORD).map_err(Error::store)? {
            return Ok(None);
        }
        let owner = owner_of(Site::storage_in(&directory)).map_err(Error::store)?;
        let members = Members::read(&directory.join(RECORD), owner).map_err(Error::store)?;
        members.map(Some).ok_or_else(|| Error::LostState(format!("{} has no {RECORD}", directory.display())))
    };
    blocking(read).await?
}

/// An ID that no storage has used is taken over, so that a replica that fails to start does not use up the IDs.
async fn join(options: &Options, lost: Option<usize>, check: Check<'_>) -> Result<Options, Error> {
    let address = options.address();
    let start = Instant::now();
    let mut next = None;
    loop {
        // A change is requested only after the check, because it evicts the member that has this address.
        let mut membership = match request(options, next.take().unwrap_or(Request::Describe { describe: true })).await {
            Ok(membership) => membership,
            Err(reason) if start.elapsed() >= options.timeout => {
                return Err(Error::Unavailable(format!("cannot join the cluster: {reason}")));
            }
            Err(_) => {
                sleep(RETRY.get()).await;
                continue;
            }
        };
        if let Some(reason) = membership.refusal {
            return Err(Error::Invalid(format!("cannot join the cluster: {reason}")));
        }
        if let Some(description) = membership.description.take() {
            check(description).await?;
            Milestone::ProgramChecked.reach();
        }
        match membership.id_at(address) {
            Some(id) if lost != Some(id) && !membership.started.contains(&id) => {
                let generation = membership.generations.of(id);
                let succession = (generation > 0).then_some(Succession { generation, cluster: membership.cluster });
                let options = assigned(options, id, membership.founders, membership.addresses);
                Milestone::IdAssigned.reach();
                return Ok(Options { discards_unused: true, succession, ..options });
            }
            Some(id) if !options.replaces_lost => {
                let path = options.directory.display();
                return Err(Error::LostState(format!("{address} is replica {id}, but {path} has no storage")));
            }
            replaces => {
                let join = Join { version: membership.version, address: address.into(), replaces };
                next = Some(Request::Join { join, reuses_ids: true });
            }
        }
    }
}

fn assigned(options: &Options, id: usize, founders: usize, addresses: Vec<String>) -> Options {
    let mut options = Options { founders, seed: None, contacts: None, replaces_lost: false, ..options.clone() };
    (options.config.id, options.config.addresses) = (id, addresses);
    options
}

/// Sends the request to all contacts, and returns the first success, or all reasons.
async fn request(options: &Options, request: Request) -> Result<Membership, String> {
    if options.contacts().next().is_none() {
        return Err("the options name no other member; list the current members as the founders".into());
    }
    let (sender, mut responses) = mpsc::unbounded_channel();
    for contact in options.contacts() {
        let config = options.config.clone();
        let contact = contact.clone();
        let request = request.clone();
        let sender = sender.clone();
        env::spawn(async move {
            let response = exchange(&config, &contact, &request).await;
            sender.send(response.map_err(|reason| format!("{contact}: {reason}")))
        });
    }
    drop(sender);
    let mut reasons = Vec::new();
    while let Some(response) = responses.recv().await {
        match response {
            Ok(membership) => return Ok(membership),
            Err(reason) => reasons.push(reason),
        }
    }
    Err(reasons.join("; "))
}

async fn exchange(config: &Config, contact: &str, request: &Request) -> Result<Membership, String> {
    let request = serde_json::to_vec(request).expect("it is plain data");
    let response = Tcp::request_join(&config.transport, &config.cluster, contact, &request).await?;
    serde_json::from_slice(&response).map_err(|error| error.to_string())?
}
