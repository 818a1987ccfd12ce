//! Clients with sessions. They keep them across every event, also a restore, and retry on any replica.

use super::{Handle, Replicas};
use crate::runtime::env::lock;
use crate::runtime::replica::observed::{self, Command, Output};
use crate::runtime::replica::{Error, Session};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::deployment::OnReplicas;
use crate::runtime::scenario::outcomes::Call;
use tokio::time::timeout;

/// The number of idle sessions beyond which no further one is opened.
const MAX_CLIENTS: usize = 24;

/// The number of clients that take turns in an exercise.
const MANY_CLIENTS: usize = 1100;

pub(super) struct Client {
    session: Session,
    /// The number of the cluster that has opened the session.
    cluster: usize,
    /// The command whose outcome is unknown, or whose response was lost.
    pending: Option<Pending>,
}

struct Pending {
    command: Command,
    /// The version in which it is encoded.
    version: u32,
    /// Whether the client has given up on an earlier command without skipping it.
    is_ambiguous: bool,
}

impl Cluster<Replicas> {
    pub(super) async fn call_in_session(&self, id: usize, replica: &Handle) {
        let Some(mut client) = self.take_client(id, replica).await else { return };
        if client.cluster != self.number {
            return self.call_in_foreign_session(id, replica, client).await;
        }
        let version = observed::version(replica);
        let is_first_attempt = client.pending.is_none();
        // After an unknown outcome, a client retries, skips the command, or goes on without skipping it.
        let retry = client.pending.take().filter(|pending| pending.version == version && !self.run.one_in(4));
        let skips = retry.is_none() && self.run.one_in(2);
        if skips {
            client.session.skip();
        }
        let is_ambiguous = retry.as_ref().map_or(!is_first_attempt && !skips, |pending| pending.is_ambiguous);
        let is_retry = retry.is_some();
        let mut command = retry.map_or_else(|| self.new_command(replica), |pending| pending.command);
        let number = command.0;
        if is_retry && self.run.one_in(4) {
            // The command has the server's time, for example.
            command.1 = self.encode(self.run.next_number(), replica);
        }
        let before = client.session.clone();
        let result = timeout(self.run.deadline(), self.propose_once(id, replica, &mut client.session, command.clone()))
            .await
            .ok();
        // Without the skip, the session takes this command for a retry of the earlier one, and reports on that.
        if is_ambiguous && matches!(result, Some(Err(Error::NotARetry))) {
            if !is_retry {
                self.run.check(lock(&self.service.ledger).refuse(number));
            }
            return lock(&self.service.clients).push_back(client);
        }
        // That answer needs only the commit, and the ledger knows a command once a machine has applied it.
        let is_unapplied = matches!(result, Some(Err(Error::NotARetry))) && Replicas::catch_up(replica).await.is_err();
        let is_applied =
            is_unapplied || result.as_ref().is_some_and(|result| self.on_result(id, number, result.as_ref()));
        match result {
            Some(Err(Error::SessionExpired)) if is_first_attempt && keeps_all_sessions() && !self.has_several_ids() => {
                return self.run.fail("a first attempt has an unknown outcome: its session has expired".into());
            }
            Some(Err(Error::SessionExpired)) => return,
            Some(Ok(output)) if self.run.one_in(6) => {
                let retry = self.propose_once(id, replica, &mut before.clone(), command).await;
                // In a burst, the outputs of other sessions may have displaced this one.
                let is_recent = lock(&self.service.ledger).last_index() - output.index < observed::kept_outputs();
                if self.on_result(id, number, retry.as_ref()) && retry.is_err() && output.has_copy && is_recent {
                    self.run.fail(format!("a retry lost its output: command {number} at {}", self.name(id)));
                }
            }
            // The response is lost, and the retry comes later, on any replica.
            _ if is_applied && self.run.one_in(4) => {
                client.session = before;
                client.pending = Some(Pending { command, version, is_ambiguous });
            }
            _ if is_applied => {}
            // The client follows the outcome of the error, and proposes the command again.
            _ => client.pending = Some(Pending { command, version, is_ambiguous }),
        }
        lock(&self.service.clients).push_back(client);
    }

    async fn propose_once(
        &self,
        id: usize,
        replica: &Handle,
        session: &mut Session,
        command: Command,
    ) -> Result<Output, Error> {
        self.judged(id, replica, Call::ProposeOnce, replica.propose_once(session, command)).await
    }

    /// Many clients open a session each, and then make their first calls. None may have lost its session by then.
    pub(super) async fn take_turns(&self) {
        let Some((id, replica)) = self.pick().filter(|(_, it)| observed::has_sessions(it) && keeps_all_sessions())
        else {
            return;
        };
        self.run.note(format!("let {MANY_CLIENTS} clients take turns"));
        let mut clients = Vec::new();
        while clients.len() < MANY_CLIENTS {
            let Ok(session) = replica.open_session().await else { return };
            clients.push(session);
        }
        // The first ones have waited longest.
        for mut session in clients.into_iter().take(MAX_CLIENTS) {
            let command = self.new_command(&replica);
            let number = command.0;
            let result = self.propose_once(id, &replica, &mut session, command).await;
            self.on_result(id, number, result.as_ref());
            if matches!(result, Err(Error::SessionExpired)) {
                return self.run.fail("a first attempt has an unknown outcome: its session has expired".into());
            }
        }
    }

    /// Takes the client that has waited longest, or the one that was last in a call, or opens a session.
    async fn take_client(&self, id: usize, replica: &Handle) -> Option<Client> {
        let idle = {
            let mut clients = lock(&self.service.clients);
            match self.run.world.below(8) {
                0 if clients.len() < MAX_CLIENTS => None,
                0..4 => clients.pop_front(),
                _ => clients.pop_back(),
            }
        };
        if idle.is_some() {
            return idle;
        }
        self.open_session(id, replica).await
    }

    pub(super) async fn open_session(&self, id: usize, replica: &Handle) -> Option<Client> {
        let open = self.judged(id, replica, Call::OpenSession, replica.open_session());
        let session = timeout(self.run.deadline(), open).await.ok()?.ok()?;
        Some(Client { session, cluster: self.number, pending: None })
    }

    /// A session of the cluster that this one has replaced must not pass for one of its own.
    async fn call_in_foreign_session(&self, id: usize, replica: &Handle, mut client: Client) {
        let command = self.new_command(replica);
        let number = command.0;
        self.run.check(lock(&self.service.ledger).refuse(number));
        match timeout(self.run.deadline(), self.propose_once(id, replica, &mut client.session, command)).await {
            Ok(Err(Error::SessionExpired)) => {}
            Ok(Ok(_) | Err(Error::OutputLost | Error::NotARetry)) => {
                self.run.fail(format!("a session has outlived its cluster: command {number} at {}", self.name(id)));
            }
            _ => lock(&self.service.clients).push_back(client),
        }
    }
}

/// Some runs have a tiny limit instead of that of production, so that sessions expire.
fn keeps_all_sessions() -> bool {
    observed::session_limit() > MAX_CLIENTS as u64
}
