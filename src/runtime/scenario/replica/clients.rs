//! The calls of clients without a session, and the checks of their results.

use super::{Handle, Replicas};
use crate::bytes::Bytes;
use crate::runtime::codec::Encoding;
use crate::runtime::env::lock;
use crate::runtime::replica::observed::{self, Command, Output, Query};
use crate::runtime::replica::{Error, Outcome};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::deployment::Origin;
use crate::runtime::scenario::outcomes::Call;
use std::time::Duration;
use tokio::time::{sleep, timeout};

impl Cluster<Replicas> {
    pub(super) async fn call(&self) {
        let Some((id, replica)) = self.pick() else { return };
        let propose = || timeout(self.run.deadline(), self.propose(id, &replica));
        match self.run.world.below(32) {
            0..4 => _ = timeout(self.run.deadline(), self.read(id, &replica, Query::Index)).await,
            4..6 => _ = timeout(self.run.deadline(), self.read_stale(id, &replica)).await,
            6..9 => _ = timeout(self.run.deadline(), self.read_own_write(id, &replica)).await,
            9..19 if observed::has_sessions(&replica) => self.call_in_session(id, &replica).await,
            9..19 if observed::has_keys(&replica) => self.call_with_key(id, &replica).await,
            19..23 => _ = tokio::join!(propose(), propose(), propose(), propose()),
            23 => _ = timeout(self.run.deadline(), self.call_wrongly(id, &replica)).await,
            // Only the replica's own timeout ends this call.
            24 => _ = self.propose(id, &replica).await,
            25 => _ = timeout(self.run.deadline(), self.read_once_ready(id, &replica)).await,
            _ => _ = propose().await,
        }
    }

    pub(super) fn new_command(&self, replica: &Handle) -> Command {
        let number = self.run.next_number();
        lock(&self.service.ledger).propose(number);
        (number, self.encode(number, replica))
    }

    /// Returns the application's command for a number, in the replica's version.
    pub(super) fn encode(&self, number: u64, replica: &Handle) -> Bytes {
        let release = &self.service.releases[observed::version(replica) as usize];
        (release.command)(number, self.run.encoding().unwrap_or(Encoding::Cbor))
    }

    /// Returns whether the result says that the command was applied.
    pub(super) fn on_result(&self, id: usize, number: u64, result: Result<&Output, &Error>) -> bool {
        let is_applied = result.err().is_none_or(|error| error.outcome() == Outcome::Applied);
        if is_applied {
            let index = lock(&self.service.ledger).acknowledge(number, result.ok().copied());
            self.run.check(index.map(|index| self.note_acknowledgment(id, index)));
        }
        is_applied
    }

    pub(super) async fn propose(&self, id: usize, replica: &Handle) -> Result<(), Error> {
        self.submit(id, replica, self.new_command(replica)).await
    }

    pub(super) async fn submit(&self, id: usize, replica: &Handle, command: Command) -> Result<(), Error> {
        let number = command.0;
        let result = self.judged(id, replica, Call::Propose, replica.propose_indexed(command)).await;
        let result = result.map(|indexed| self.check_index(indexed));
        if let (Ok(output), Origin::Backup(_) | Origin::Survivor(_)) = (&result, &self.service.deployment.origin) {
            self.run.check_jump(output.index);
        }
        if result.is_ok() {
            self.note_service(id, replica);
        }
        self.on_result(id, number, result.as_ref());
        if result.as_ref().is_err_and(|error| error.outcome() == Outcome::NotApplied) {
            self.run.check(lock(&self.service.ledger).refuse(number));
        }
        result.map(drop)
    }

    /// Some commands of a workload may be too large, but not three in a row.
    pub(super) async fn propose_until_small(&self, id: usize, replica: &Handle) -> Result<(), Error> {
        for _ in 0..2 {
            match self.propose(id, replica).await {
                Err(Error::TooLarge { .. }) => {}
                result => return result,
            }
        }
        self.propose(id, replica).await
    }

    pub(super) async fn read(&self, id: usize, replica: &Handle, query: Query) -> Result<Output, Error> {
        let seen = lock(&self.service.ledger).seen;
        let output = self.check_index(self.judged(id, replica, Call::Read, replica.read_indexed(query.into())).await?);
        self.run.check(lock(&self.service.ledger).read(id, seen, output));
        Ok(output)
    }

    pub(super) async fn read_state(&self, id: usize, replica: &Handle) -> Result<Output, String> {
        let read = self.read(id, replica, Query::State).await;
        read.map_err(|error| format!("{}: {error}", self.name(id)))
    }

    /// Returns the index that the read has seen.
    async fn read_stale(&self, id: usize, replica: &Handle) -> Option<u64> {
        let seen_at_start = lock(&self.service.seen_at_start)[&id];
        let read = self.judged(id, replica, Call::ReadStale, replica.read_stale(Query::Index.into())).await;
        let output = self.check_index(read.ok()?);
        if output.index == 0 && seen_at_start > 0 {
            self.run.fail(format!("a stale read shows the initial state: on {}", self.name(id)));
        }
        self.run.check(lock(&self.service.ledger).compare_states(id, output));
        Some(output.index)
    }

    /// A replica that is ready has applied every command that was acknowledged before the probe.
    async fn read_once_ready(&self, id: usize, replica: &Handle) {
        let seen = lock(&self.service.ledger).seen;
        let is_ready = self.probe_readiness(id, replica).await.is_ok();
        if let Some(index) = self.read_stale(id, replica).await.filter(|index| is_ready && *index < seen) {
            self.run.fail(format!("a replica is ready, but behind: {} has index {index} of {seen}", self.name(id)));
        }
    }

    /// Reads on another replica as soon as a write has returned, while earlier reads are still in flight there.
    async fn read_own_write(&self, id: usize, replica: &Handle) {
        let Some((other_id, other)) = self.pick() else { return };
        let read = async || self.read(other_id, &other, Query::Index).await.is_ok();
        let earlier = async {
            sleep(self.run.world.up_to(Duration::from_millis(15))).await;
            read().await
        };
        let later = async {
            let _ = self.propose(id, replica).await;
            read().await
        };
        tokio::join!(earlier, later);
    }

    fn check_index(&self, (index, output): (u64, Output)) -> Output {
        if index != output.index {
            self.run.fail(format!("a call returned a wrong index: {index} instead of {}", output.index));
        }
        output
    }

    /// Checks the stream of applied commands until the replica stops. It is sometimes read slowly.
    pub(super) async fn watch_stream(&self, id: usize, replica: &Handle) {
        lock(&self.service.streamed).remove(&id);
        if self.run.one_in(2) || self.member(id, |member| member.is_stale()) {
            return;
        }
        let mut stream = replica.applied();
        let mut last: Option<u64> = None;
        while let Some(item) = stream.next().await {
            last = match item {
                Ok(entry) => {
                    let is_gap = |last: &u64| {
                        entry.index <= *last || lock(&self.service.ledger).has_command_between(*last, entry.index)
                    };
                    if let Some(last) = last.filter(is_gap) {
                        self.run.fail(format!("a stream has an unreported gap: {} follows {last}", entry.index));
                    }
                    self.run.check(lock(&self.service.ledger).check_entry(entry.index, entry.command.0));
                    Some(entry.index)
                }
                Err(lagged) => last.map(|last| observed::index_after(replica, last, lagged.skipped)),
            };
            lock(&self.service.streamed).extend(last.map(|last| (id, last)));
            if self.run.one_in(100) {
                sleep(self.run.world.up_to(Duration::from_secs(3))).await;
            }
        }
    }
}
