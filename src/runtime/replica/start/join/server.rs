//! The member's side of a join.

use super::{Description, INVALID_REQUEST, Membership, Request};
use crate::runtime::env::{BoxFuture, Tunable};
use crate::runtime::host::blocking;
use crate::runtime::replica::calls::handle::{Inputs, Replica};
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::members::roster::{Join, Role};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Action, Task};
use crate::runtime::replica::versions::program::{PROGRAM, Program};
use crate::runtime::transport::tcp::{JoinHandler, PeerRegistry};
use std::fmt;
use std::marker::PhantomData;
use std::sync::Weak;
use std::time::Duration;
use tokio::time::timeout;

/// The time after which the caller learns why there is no progress. It is below the default timeout of a handshake.
const TIMEOUT: Tunable<Duration> =
    Tunable::new("join timeout", Duration::from_secs(3), Duration::from_millis(750)..=Duration::from_secs(3));

/// A handle that does not keep the replica running.
pub(crate) struct Server<O>(pub Weak<Inputs<O>>, pub Weak<Shared>);

impl<O: Send + 'static> JoinHandler for Server<O> {
    fn respond(&self, request: Vec<u8>) -> BoxFuture<Vec<u8>> {
        let parts = self.0.upgrade().zip(self.1.upgrade());
        let response = async move {
            let (inputs, shared) = parts.ok_or("the replica is stopping")?;
            let request = serde_json::from_slice(&request).map_err(|error| format!("{INVALID_REQUEST}: {error}"))?;
            let replica = Replica { inputs, shared, command: PhantomData };
            let response = timeout(TIMEOUT.get(), serve(&replica, request)).await;
            response.unwrap_or_else(|_| Err(replica.shared.unavailable())).map_err(|error| error.to_string())
        };
        Box::pin(async { serde_json::to_vec(&response.await).expect("it is plain data") })
    }
}

async fn serve<O>(replica: &Replica<(), O>, request: Request) -> Result<Membership, Error> {
    let shared = &replica.shared;
    if !shared.members.is_admitted() {
        return Err(shared.unavailable());
    }
    replica.call(Action::Read(Task::Query(Box::new(|_| ())))).await?;
    let mut description = None;
    match request {
        Request::Read => {}
        Request::Join(join) => {
            objection(replica, &join).map(Error::Invalid).map_or(Ok(()), Err)?;
            replica.call(Action::Propose(Command::Join(Box::new(join)))).await?;
        }
        Request::Describe { .. } => {
            let shared = shared.clone();
            description = blocking(move || Description::of(&shared)).await?;
        }
    }
    Ok(Membership { description, ..membership(shared) })
}

fn objection<O>(replica: &Replica<(), O>, join: &Join) -> Option<String> {
    let shared = &replica.shared;
    let (programs, reachable) = (shared.members.of_peers::<Program>(PROGRAM), shared.reachable());
    let is_older = |id: &usize| *id != shared.id && !programs.get(id).is_some_and(|program| program.assigns_ids);
    let mut running = reachable.iter().map(usize::from);
    if join.replaces != membership(shared).id_at(&join.address) {
        Some("the members have changed meanwhile".into())
    } else if let Some(id) = join.replaces.filter(|id| reachable.contains((*id).into())) {
        Some(format!("replica {id} is running at {}", join.address))
    } else if let Some(id) = running.find(is_older) {
        Some(format!("replica {id} runs a release of Synod that cannot assign IDs; upgrade it"))
    } else {
        replica.objection(join.replaces.unwrap_or(usize::MAX), &Role::Voter(join.address.clone()))
    }
}

fn membership(shared: &Shared) -> Membership {
    let (view, founders) = (shared.view.borrow().clone(), shared.members.founders());
    let mut addresses = view.roster.addresses().applied_to(&shared.members.list().1);
    addresses.truncate(view.roster.next_id());
    let has_started = |&id: &usize| {
        let is_recorded = shared.members.store_of(id.into()).is_some();
        id < founders || id == shared.id || is_recorded || view.configuration.voters().contains(id.into())
    };
    let started = (0..addresses.len()).filter(has_started).collect();
    Membership { founders, version: view.roster.version, addresses, started, description: None }
}

impl<O> fmt::Debug for Server<O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Server")
    }
}
