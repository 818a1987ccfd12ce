//! The calls that must be refused: wrong ones, and those on a replica that has stopped.

use super::{Handle, Replicas};
use crate::runtime::env::lock;
use crate::runtime::replica::observed::{self, Command, Query};
use crate::runtime::replica::{COMMAND_LIMIT, Session};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::outcomes::{Call, Kind};

impl Cluster<Replicas> {
    pub(super) async fn call_wrongly(&self, id: usize, replica: &Handle) {
        let has_sessions = observed::has_sessions(replica);
        match self.run.world.below(8) {
            0..2 => self.refused(id, replica, Call::Read, Kind::QueryPanicked, replica.read(Query::Panic.into())).await,
            2 => {
                let read = replica.read_stale(Query::Panic.into());
                self.refused(id, replica, Call::ReadStale, Kind::QueryPanicked, read).await;
            }
            3 => {
                let proposal = replica.propose_with_key("", self.doomed_command(replica));
                self.refused(id, replica, Call::ProposeWithKey, Kind::Invalid, proposal).await;
            }
            4 if !has_sessions => {
                self.refused(id, replica, Call::OpenSession, Kind::Invalid, replica.open_session()).await;
                let mut session = unknown_session();
                let proposal = replica.propose_once(&mut session, self.doomed_command(replica));
                self.refused(id, replica, Call::ProposeOnce, Kind::Invalid, proposal).await;
            }
            // Encoding so much is slow.
            5 if self.run.one_in(8) => self.exceed_limit(id, replica).await,
            _ => {}
        }
    }

    async fn exceed_limit(&self, id: usize, replica: &Handle) {
        let large: Command = (self.run.next_number(), vec![0; COMMAND_LIMIT].into());
        let kind = Kind::TooLarge;
        match self.run.world.below(4) {
            0 => self.refused(id, replica, Call::Read, kind, replica.read(large)).await,
            1 => self.refused(id, replica, Call::ReadStale, kind, replica.read_stale(large)).await,
            2 if observed::has_keys(replica) => {
                self.refused(id, replica, Call::ProposeWithKey, kind, replica.propose_with_key("key", large)).await;
            }
            _ => self.refused(id, replica, Call::Propose, kind, replica.propose(large)).await,
        }
    }

    pub(super) async fn call_stopped_machine(&self, id: usize, replica: &Handle, reason: Kind) {
        self.refused(id, replica, Call::Read, reason, replica.read(Query::Index.into())).await;
        self.refused(id, replica, Call::ReadStale, reason, replica.read_stale(Query::Index.into())).await;
        self.refused(id, replica, Call::Propose, reason, replica.propose(self.doomed_command(replica))).await;
        if observed::has_keys(replica) {
            let proposal = replica.propose_with_key("key", self.doomed_command(replica));
            self.refused(id, replica, Call::ProposeWithKey, reason, proposal).await;
        }
        if observed::has_sessions(replica) {
            self.refused(id, replica, Call::OpenSession, reason, replica.open_session()).await;
            let mut session = unknown_session();
            let proposal = replica.propose_once(&mut session, self.doomed_command(replica));
            self.refused(id, replica, Call::ProposeOnce, reason, proposal).await;
        }
    }

    /// Returns a command that must never be applied.
    fn doomed_command(&self, replica: &Handle) -> Command {
        let command = self.new_command(replica);
        self.run.check(lock(&self.service.ledger).refuse(command.0));
        command
    }
}

fn unknown_session() -> Session {
    serde_json::from_str(r#"{"id": 1, "serial": 1}"#).expect("a session can be stored")
}
