//! The calls with which an orchestrator or an operator steers a deployment.

use super::handle::Replica;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::log::engine::View;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::replica::versions::program::{PROGRAM, Program};
use stateright::actor::Id;
use std::sync::atomic::Ordering::Relaxed;
use tokio::time::timeout;

impl<C, O> Replica<C, O> {
    /// Waits until this replica is a caught-up member whose state machine works. Use it for a readiness probe, so that
    /// a deployment stops at a replica that cannot take its predecessor's place.
    ///
    /// On success, the machine has applied every command that was acknowledged before the call, and the replica votes
    /// unless it was added as a learner. The call is a linearizable read, so it needs a majority.
    ///
    /// # Errors
    ///
    /// - [`Error::Unavailable`] with the obstacle, after the [timeout](super::Options::timeout).
    /// - The reason why the replica has stopped or cannot store commands.
    /// - [`Error::Node`] if the last snapshot of a machine in memory could not be encoded, whether it was for the
    ///   journal, a backup or a peer. The replica still applies commands, and one of them may repair the state. It
    ///   tries again by itself, after ten times the duration of an attempt and at least a second.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn ready(&self) -> Result<(), Error> {
        let shared = &self.shared;
        self.barrier().await?;
        shared.check_files()?;
        if shared.machine.is_out_of_space.load(Relaxed) {
            return Err(Error::Unavailable("the state machine has no room on the disk".into()));
        }
        if let Some(failure) = shared.machine.last_snapshot.failure() {
            return Err(Error::store(failure));
        }
        // The read has brought the roster up to date, but the leader may still be promoting this replica.
        let own = Id::from(shared.id);
        let has_role = |View { roster, configuration, .. }: &View| {
            let is_member = roster.members().contains(own) && configuration.members().contains(own);
            is_member
                && !configuration.is_joint()
                && roster.voters().contains(own) == configuration.voters().contains(own)
        };
        let mut view = shared.log.view.clone();
        match timeout(shared.settings.timeout, async { view.wait_for(has_role).await.is_ok() }).await {
            Ok(true) => Ok(()),
            Ok(false) => Err(self.stopped().await),
            Err(_) => Err(Error::Unavailable("the change of this replica's membership is not complete".into())),
        }
    }

    /// Lets a [held](super::Upgrade::hold_until_confirmed) version take effect, and returns once it has. There is no
    /// way back afterwards. One call on any member is enough, and it may be repeated.
    ///
    /// # Errors
    ///
    /// - [`Error::Invalid`] unless all members run this version. Nothing is recorded.
    /// - [`Error::Unknown`] if the version has not taken effect within the [timeout](super::Options::timeout). It may
    ///   still do so.
    /// - Those of [`propose`](Self::propose).
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the version may still take effect.
    pub async fn confirm_version(&self, version: u32) -> Result<(), Error> {
        let shared = &self.shared;
        // A replica that has just started has yet to meet the members.
        self.barrier().await?;
        if *shared.driver.version.borrow() >= version {
            return Ok(());
        }
        if let Some(reason) = self.objection_to_version(version) {
            return Err(Error::Invalid(format!("cannot confirm version {version}: {reason}")));
        }
        match self.call(Action::Change(Command::Confirm(version))).await {
            Ok(_) | Err(Error::OutputLost) => {}
            Err(error) => return Err(error),
        }
        let mut in_effect = shared.driver.version.clone();
        let cause =
            match timeout(shared.settings.timeout, async { in_effect.wait_for(|now| *now >= version).await.is_ok() })
                .await
            {
                Ok(true) => return Ok(()),
                Ok(false) => self.stopped().await,
                Err(_) => Error::Unavailable(format!("version {version} takes effect once all members are running it")),
            };
        Err(Error::Unknown(cause.into()))
    }

    fn objection_to_version(&self, version: u32) -> Option<String> {
        let members = &self.shared.members;
        let own = self.shared.settings.upgrades.version();
        let programs = members.of_peers::<Program>(PROGRAM);
        let mut others = members.ids();
        others.retain(|id| *id != self.shared.id && programs.get(id).is_none_or(|it| it.version() != version));
        if own != version {
            Some(format!("this replica runs version {own}"))
        } else if !others.is_empty() {
            Some(format!("the replicas {others:?} are not known to run it; upgrade and start them, or remove them"))
        } else {
            None
        }
    }
}
