//! A later member starts from a member's snapshot, and never replays the cluster's history.
//!
//! Its program may lack the types of earlier versions, give their commands another effect, or encode the initial state
//! differently. Only in a cluster without commands, and with the founders' initial state, does it begin with its own.

use super::{IDLE, Thread};
use crate::runtime::env::Milestone;
use crate::runtime::replica::applier::receiver::Receiver;
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::log::transfer::Item;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::shared::HUNG_IN_SNAPSHOT;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::versions::program::{AWAITS_STATE, ORIGIN, PROGRAM, Program};
use std::sync::atomic::Ordering::Relaxed;

impl<A: Application> Thread<A> {
    pub(super) fn awaits_state(&self) -> bool {
        self.shared.machine.awaits_state.load(Relaxed)
    }

    /// Ends the wait for a state once it is known whether the cluster has commands.
    pub(super) fn obtain_first_state(&mut self, has_commands: bool) -> Result<(), Error> {
        if !self.awaits_state()
            || !has_commands && self.applied == 0 && !self.shared.driver.is_cluster_empty.load(Relaxed)
        {
            return Ok(());
        }
        if self.applied == 0 && (has_commands || !self.has_founders_initial_state()) {
            self.fetch_first_state()?;
        }
        // The record may say that the machine has a state only once that is durable. On a full disk the replica serves
        // without that, and does not become a voter.
        self.flush().map_err(Error::machine)?;
        self.shared.machine.awaits_state.store(false, Relaxed);
        self.record_first_state();
        Milestone::FirstStateObtained.reach();
        Ok(())
    }

    pub(super) fn record_first_state(&self) {
        let members = &self.shared.members;
        if !self.awaits_state() && self.full_since.is_none() && members.get(AWAITS_STATE) == Some(true) {
            members.set(AWAITS_STATE, false);
        }
    }

    fn fetch_first_state(&mut self) -> Result<(), Error> {
        loop {
            self.shared.note("this replica is new, and is fetching a snapshot from a member".into());
            for peer in
                self.shared.reachable().iter().filter(|peer| usize::from(*peer) != self.shared.id).collect::<Vec<_>>()
            {
                if self.catch_up(Receiver::new(peer, HUNG_IN_SNAPSHOT.get())).map_err(Error::machine)? {
                    return Ok(());
                }
            }
            self.mailbox.pause(IDLE.get() / 4)?;
        }
    }

    /// Takes a peer's snapshot of the state before the first command. Returns whether the machine now has that state.
    pub(super) fn receive_initial_state(&mut self, receiver: &mut Receiver, tag: Tag) -> Result<bool, MachineError> {
        if self.has_founders_initial_state() {
            return Ok(self.skip_snapshot(receiver));
        }
        if receiver.peek(&mut self.mailbox) != Some(&Item::EndOfSnapshot) {
            return self.receive(receiver, 0, tag);
        }
        // A journal may omit the initial state of its own program.
        let theirs = self.shared.members.of_peer::<Program>(receiver.peer.into(), PROGRAM).map(|it| it.initial);
        Ok(theirs == self.own_origin() && self.skip_snapshot(receiver))
    }

    fn has_founders_initial_state(&self) -> bool {
        self.shared.members.get(ORIGIN) == self.own_origin()
    }

    fn own_origin(&self) -> Option<u32> {
        self.shared.members.get(PROGRAM).map(|program: Program| program.initial)
    }
}
