//! Reads the [clocks](super::clocks) of the voters, and puts the time on the commands that need it.

use super::Driver;
use super::clocks::Now;
use super::leader_clock::Measurement;
use crate::runtime::env::{self, lock};
use crate::runtime::replica::log::actor::Note;
use crate::runtime::replica::log::clock_note::ClockNote;
use crate::runtime::replica::machine::application::Retries;
use crate::runtime::replica::shared::call::Action;
use stateright::actor::Id;
use std::mem::discriminant;
use tokio::time::Instant;

/// What the commands of one batch get.
#[derive(Clone, Copy)]
pub(super) struct Stamp {
    /// `None` while too few clocks have been read.
    time: Option<u64>,
    /// Whether a command without an envelope gets one.
    is_for_all: bool,
    /// Whether a member may lack the clock of the keys. A caller cannot know that before the replica is admitted.
    has_dated_keys: bool,
    /// Whether the indices of a restored cluster have yet to continue from the date.
    must_jump: bool,
    measurement: Measurement,
}

impl Stamp {
    /// Puts the time on the action's command if it needs one. Returns `false` if it must wait for that.
    pub fn put_on(self, action: &mut Action) -> bool {
        let (Action::Propose(command) | Action::ProposeOnce { command, .. } | Action::Lock(command)) = action else {
            return true;
        };
        if command.envelope.is_none() && !self.is_for_all {
            return true;
        }
        // A tick must not carry a wrong date into the time of an idle cluster. The log raises this earliest time.
        // Before a jump it needs the date, or a read would return an index of the former cluster.
        if command.is_tick() && !self.must_jump {
            command.set_time(1);
            return true;
        }
        let Some(time) = self.time else { return false };
        if self.has_dated_keys {
            command.make_dated();
        }
        command.set_time(time);
        let Some(envelope) = command.envelope.as_mut().filter(|envelope| envelope.has_command()) else { return true };
        let Measurement::Ready(reading) = self.measurement else { return false };
        envelope.set_reading(reading);
        true
    }
}

impl Driver {
    pub(super) fn stamp(&mut self) -> Stamp {
        let configuration = self.shared.log.view.borrow().configuration;
        let time = self.reads_clocks.then(|| self.clocks.time(configuration, now())).flatten();
        let must_jump = lock(&self.shared.log.figures).must_jump;
        let is_for_all = self.shared.settings.declared.can_read_time || must_jump;
        let has_dated_keys =
            self.shared.settings.declared.retries == Retries::Keys && !self.shared.members.has_key_clock();
        Stamp { time, is_for_all, has_dated_keys, must_jump, measurement: self.measure() }
    }

    /// A command waits for the time.
    pub(super) fn on_missing_time(&mut self) {
        self.reads_clocks = true;
        self.is_missing_time = true;
    }

    /// Requests the readings that are missing, which commands may be waiting for.
    pub(super) fn read_new_clocks(&mut self) {
        self.read_missing_leader_clock();
        self.read_clocks(|driver, peer| !driver.clocks.has_read(peer));
    }

    pub(super) fn read_all_clocks(&mut self) {
        if self.is_missing_time && self.has_queued_packs() {
            self.shared.note("commands wait for the clocks of a majority; check that it is reachable".into());
        }
        self.read_leader_clock();
        self.read_clocks(|_, _| true);
    }

    fn read_clocks(&mut self, is_due: fn(&Self, Id) -> bool) {
        if !self.reads_clocks {
            return;
        }
        let configuration = self.shared.log.view.borrow().configuration;
        let reachable = self.shared.reachable();
        for peer in configuration.members().intersection(reachable).iter() {
            if usize::from(peer) != self.shared.id && is_due(self, peer) {
                self.send_clock_note(peer, ClockNote::Request);
            }
        }
    }

    pub(super) fn on_clock_note(&mut self, peer: Id, note: ClockNote) {
        match note {
            ClockNote::Request => {
                // The peer may reach too few voters itself, and then relies on this replica's readings.
                self.reads_clocks = true;
                let reading = self.clocks.reading(self.shared.log.view.borrow().configuration, now());
                self.send_clock_note(peer, ClockNote::Response(reading));
            }
            ClockNote::Response(reading) => self.clocks.record(peer, reading, now()),
            ClockNote::LeaderRequest(asked) => {
                if let Some(reading) = self.shared.reading_as_leader() {
                    self.send_clock_note(peer, ClockNote::LeaderResponse(asked, reading));
                }
            }
            ClockNote::LeaderResponse(asked, reading) => self.leader_clock.record(asked, reading),
        }
    }

    /// Takes the place of an unsent note of the same kind, so that none pile up while the node is busy.
    pub(super) fn send_clock_note(&mut self, peer: Id, note: ClockNote) {
        self.notes.retain(|(to, queued)| {
            !matches!(queued, Note::Clock(queued) if *to == peer && discriminant(queued) == discriminant(&note))
        });
        self.notes.push_back((peer, Note::Clock(note)));
    }
}

fn now() -> Now {
    // The time 0 stands for none.
    Now { instant: Instant::now(), millis: (env::unix_time().as_millis() as u64).max(1) }
}
