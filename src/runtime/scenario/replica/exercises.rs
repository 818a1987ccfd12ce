//! The exercises of a replicated state machine.

use super::Replicas;
use crate::runtime::env::lock;
use crate::runtime::replica::Error;
use crate::runtime::replica::observed::{self, Query};
use crate::runtime::scenario::cluster::within;
use crate::runtime::scenario::deployment::TIMEOUT;
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::{Call, Kind, Outcome};
use crate::runtime::scenario::plan::Impairment;
use crate::runtime::scenario::service::Service;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// The time within which replicas must notice that a state differs.
const DETECTION: Duration = Duration::from_secs(60);

/// What a call may take beyond its timeout.
const GRACE: Duration = Duration::from_secs(3);

impl Target<Replicas> {
    pub(super) async fn exercise_replicas(&mut self) {
        let members = self.cluster.those(Member::is_healthy);
        self.id = self.pick(&members);
        let service = &self.cluster.service;
        let may_be_outdated = service.has_next_release()
            && !service.rollout.starts_upgraded
            && service.is_orchestrated()
            && members.len() >= 3;
        match self.random.below(13) {
            _ if self.cluster.service.rollout.is_postponed.load(Relaxed) => {
                self.replace_with_next_release(members).await
            }
            _ if may_be_outdated && self.one_in(2) => self.replace_with_old_release().await,
            0..2 if members.len() >= 3 => self.diverge().await,
            2 if members.len() >= 2 => self.call_without_majority().await,
            3 if self.random.below(4) == 0 => self.cluster.take_turns().await,
            0..5 => self.load().await,
            5..8 if self.cluster.service.uses_envelopes => self.outvote_clocks(members).await,
            8 => self.cluster.outlast_key().await,
            _ => self.exercise_deployment().await,
        }
    }

    /// One replica applies another command than the others. It alone must stop, and then fetch their state.
    async fn diverge(&mut self) {
        let cluster = self.cluster.clone();
        let id = self.id;
        let Some(replica) = self.handle() else { return };
        if !cluster.read_state(id, &replica).await.is_ok_and(|output| output.is_compared) {
            return;
        }
        self.note("apply a wrong command on");
        self.member(|member| member.is_diverged = true);
        lock(&cluster.service.ledger).diverge(id);
        // The wrong command may have had no effect, or a later one may undo it.
        let noticed = within(DETECTION, || async {
            let Some(replica) = cluster.member(id, |member| member.handle.clone()) else { return Ok(()) };
            cluster.propose_until_small(id, &replica).await.map_err(|error| error.to_string())?;
            let own = cluster.read_state(id, &replica).await?;
            for (other, peer) in cluster.serving().into_iter().filter(|(other, _)| *other != id) {
                let theirs = cluster.read_state(other, &peer).await?;
                if (theirs.index, theirs.state) == (own.index, own.state) {
                    return Ok(());
                }
            }
            Err("it keeps serving".to_string())
        });
        // A replica that has reported the difference may still be fetching a large state.
        if let Err(error) = noticed.await
            && self.member(|member| member.is_diverged)
        {
            cluster.run.fail(format!("a state that differs is not detected: {error}"));
        }
        if self.handle().is_none() {
            lock(&cluster.service.ledger).converge();
        } else {
            // Its journal may still have a state that differs, or its peers the digest of one.
            self.wait_out_detection().await;
        }
    }

    async fn wait_out_detection(&self) {
        sleep(DETECTION / 2).await;
        self.must_recover("a state that differs").await;
        lock(&self.cluster.service.ledger).converge();
    }

    /// Calls on a replica that is cut off must fail, and within its timeout.
    async fn call_without_majority(&mut self) {
        let cluster = self.cluster.clone();
        let id = self.id;
        let Some(replica) = self.handle() else { return };
        let calls = async {
            // Packets that were in flight have then arrived, and their commands are applied.
            sleep(Duration::from_millis(200)).await;
            let read = async { cluster.read(id, &replica, Query::Index).await.map(drop) };
            let calls =
                async { tokio::join!(cluster.propose(id, &replica), read, cluster.probe_readiness(id, &replica)) };
            match timeout(2 * TIMEOUT.get() + GRACE, calls).await {
                Ok((Err(_), Err(_), Err(_))) => {}
                Ok(_) => cluster.run.fail(format!("a call succeeded without a majority: on {}", cluster.name(id))),
                Err(_) => cluster.run.fail(format!("a call outlasts its timeout: on {}", cluster.name(id))),
            }
            if cluster.service.can_change_members() && replica.leader().is_none() {
                let transfer = replica.transfer_leadership(replica.id());
                cluster.refused(id, &replica, Call::TransferLeadership, Kind::Unavailable, transfer).await;
            }
        };
        self.impair(Impairment::Isolated, "until its calls have failed".into(), calls).await;
    }

    /// On a healthy cluster no call may fail, however many there are.
    async fn load(&mut self) {
        let cluster = self.cluster.clone();
        let wanted = self.any_magnitude(8..=Replicas::BURST_CALLS);
        let calls = cluster.run.take_burst(wanted, 2 * Replicas::BURST_CALLS as usize);
        cluster.run.note(format!("make {calls} calls at once"));
        let mut results = Vec::new();
        for _ in 0..calls {
            let (sender, result) = oneshot::channel();
            let Some((id, replica)) = cluster.pick() else { return };
            let caller = cluster.clone();
            cluster.start_client(async move {
                let result = match caller.run.one_in(4) {
                    true => caller.read(id, &replica, Query::Index).await.map(drop),
                    false => caller.propose(id, &replica).await,
                };
                let _ = sender.send(result);
            });
            results.push(result);
        }
        for result in results {
            match result.await {
                Ok(Ok(()) | Err(Error::TooLarge { .. } | Error::OutputLost)) | Err(_) => {}
                // With a tiny log, the writes may outrun a follower.
                Ok(Err(error)) if error.to_string().contains("fetching a snapshot") => {}
                Ok(Err(error)) => cluster.run.fail(format!("a call failed on a healthy cluster: {error}")),
            }
        }
    }

    /// Each machine is replaced by one with the next release. Sometimes the first is replaced again, as a rollback.
    async fn replace_with_next_release(&mut self, members: Vec<usize>) {
        let cluster = self.cluster.clone();
        let mut steps = Vec::from_iter((0..members.len()).map(|position| (position, true)));
        if self.one_in(2) {
            steps.splice(0..0, [(0, true), (0, false)]);
        }
        let mut machines = members;
        for (position, is_next) in steps {
            let target = self.on(machines[position]);
            machines[position] = target.replace_as_orchestrator(machines.len(), |it| it.is_upgraded = is_next).await;
            self.must_recover("a deployment on new machines").await;
            self.propose_unreadable_command().await;
        }
        cluster.service.rollout.is_postponed.store(false, Relaxed);
    }

    /// The old release proposes a command that the next one cannot decode. Every quorum has a member that refuses it.
    async fn propose_unreadable_command(&self) {
        /// This byte is reserved in CBOR.
        const UNREADABLE: [u8; 1] = [0x1c];

        let cluster = &self.cluster;
        let mut old = cluster.serving();
        old.retain(|(_, replica)| observed::version(replica) == 0);
        let Some((id, replica)) = old.first() else { return };
        let voters = replica.members().iter().filter(|member| member.is_voter).count();
        if 2 * old.len() > voters {
            return;
        }
        cluster.run.note(format!("propose a command that the next release cannot decode on {}", cluster.name(*id)));
        match replica.propose((cluster.run.next_number(), UNREADABLE.into())).await {
            Err(Error::Invalid(_)) => cluster.run.count(Outcome::Failure(Call::Propose, Kind::Invalid)),
            result => cluster.run.fail(format!("a command that a majority cannot decode is not refused: {result:?}")),
        }
    }
}
