//! The rules that each step obeys, in the soak systems.

use super::Actor;
use crate::Payload;
use crate::primary_log::{Private, SLOW_SENDER, check_responses, check_transfer};
use synod::broadcast::zab::{Body, State, Timer};
use synod::quorum::majority;
use synod::system::LocalStep;
use synod_testkit::view::Field;

pub fn check(step: &LocalStep<'_, Actor>, processes: usize) {
    let are_pending = step.is_timer_pending(&Timer::Heartbeat) && step.is_timer_pending(&Timer::Election);
    assert!(are_pending, "the heartbeat and election timers must always run");
    let (Some(old), new) = (step.before(), step.after()) else {
        let incarnation = step.stored().map_or(0, |stored| stored.incarnation + 1);
        let used = Field::read(step.after(), |state| state.get("client.incarnation").number());
        return assert_eq!(used, Some(incarnation as usize), "each start must number its broadcasts anew");
    };
    let current = step.message().filter(|(_, message)| message.epoch == new.durable.promised);
    let (before, after) = (Private::of(old, "role"), Private::of(new, "role"));
    let step = Step { local: step, processes, old, new, before, after, body: current.map(|(_, it)| &it.body) };
    step.check_epochs();
    step.check_timers();
    step.check_replication();
    if step.after.role == "Leading" {
        step.check_leader();
    } else {
        step.check_forwarding();
    }
}

struct Step<'a> {
    local: &'a LocalStep<'a, Actor>,
    processes: usize,
    old: &'a State<Payload>,
    new: &'a State<Payload>,
    before: Private,
    after: Private,
    /// The received message, if it belongs to the epoch in which the step ends.
    body: Option<&'a Body<Payload>>,
}

fn describes_history(body: &Body<Payload>) -> bool {
    matches!(body, Body::NewLeader(_) | Body::Propose { .. } | Body::Ping { .. })
}

impl Step<'_> {
    fn sends(&self, is_wanted: &dyn Fn(&Body<Payload>) -> bool) -> bool {
        self.local.sent().any(|(_, sent)| is_wanted(&sent.body))
    }

    fn sends_to_all(&self, is_wanted: &dyn Fn(&Body<Payload>) -> bool) -> bool {
        self.local.sent().filter(|(_, sent)| is_wanted(&sent.body)).count() >= self.processes - 1
    }

    fn is_new_epoch(&self) -> bool {
        self.old.durable.promised < self.new.durable.promised
    }

    fn has_accepted(&self) -> bool {
        self.new.durable.accepted == self.new.durable.promised
    }

    fn is_from_leader(&self) -> bool {
        self.body.is_some_and(describes_history)
    }

    fn advances_transfer(&self) -> bool {
        matches!(self.body, Some(Body::History(_))) && self.before.transfer != self.after.transfer
    }

    fn fetches(&self) -> bool {
        self.sends(&|body| matches!(body, Body::Fetch(_)))
    }

    fn check_epochs(&self) {
        assert!(self.has_accepted() || !self.after.has_leader, "a leader must belong to the current epoch");
        let Some((from, message)) = self.local.message() else { return };
        let (promised, reports_epoch) = (self.old.durable.promised, self.sends(&|body| *body == Body::CurrentEpoch));
        match message.body {
            Body::Elect => {
                let is_leaderless = ["Looking", "Electing"].contains(&&*self.before.role);
                assert_eq!(reports_epoch, is_leaderless, "exactly a process without a leader must support an election");
            }
            Body::CurrentEpoch if self.before.role == "Leading" => {
                assert_eq!(self.is_new_epoch(), message.epoch > promised, "only a later epoch may depose a leader");
            }
            Body::CurrentEpoch if self.before.role == "Electing" => {
                let (count, is_counted, highest) = Field::read(self.old, |state| {
                    let supporters = state.get("role.supporters").items();
                    let is_counted = supporters.iter().any(|it| it.number() == Some(from.into()));
                    (supporters.len(), is_counted, state.get("role.highest").number().unwrap_or_default() as u64)
                });
                let has_won = count + usize::from(!is_counted) >= majority(self.processes);
                let expected = if has_won { highest.max(message.epoch) + 1 } else { promised };
                assert_eq!(self.new.durable.promised, expected, "a new epoch must exceed those of a majority");
            }
            Body::CurrentEpoch => {}
            _ if message.epoch >= promised => {
                assert!(self.body.is_some() || !describes_history(&message.body), "a leader's epoch must be promised");
            }
            _ => {
                assert!(self.old == self.new, "a message of an earlier epoch must have no effect");
                let is_ping = matches!(message.body, Body::Ping { .. });
                assert_eq!(reports_epoch, is_ping, "a former leader must be notified");
            }
        }
    }

    fn check_timers(&self) {
        let Step { local, before, after, body, .. } = self;
        check_transfer([before, after], self.is_new_epoch(), self.fetches(), local.is_timer_pending(&Timer::Transfer));
        if matches!(body, Some(Body::History(_))) && after.transfer.is_some() {
            assert!(local.timer_set(&Timer::Transfer).is_some(), "a piece must postpone the next request");
        }
        let starts_over = self.is_new_epoch() || local.timeout() == Some(&Timer::Election);
        if before.transfer.is_some() && !starts_over && !self.advances_transfer() {
            assert_eq!(before.transfer, after.transfer, "only a piece may change a transfer");
        }
        let restarts = local.timer_set(&Timer::Election).is_some();
        if self.is_from_leader() || self.advances_transfer() || starts_over {
            assert!(restarts, "a leader's message, a new epoch and a transfer's progress must postpone the election");
        } else {
            let response = local.message().filter(|_| matches!(body, Some(Body::Ack(_) | Body::Fetch(_))));
            check_responses([before, after], response.map(|(from, _)| from), self.processes, restarts);
        }
    }

    fn check_replication(&self) {
        let last = self.new.durable.history.last().index;
        assert_eq!(
            self.local.saved().is_some(),
            self.old.durable != self.new.durable,
            "exactly a change must be saved"
        );
        let delivers = self.local.indications().next().is_some();
        assert!(self.has_accepted() || !delivers, "only an accepted history may be delivered");
        let is_synchronized = self.after.role == "Following" && self.after.transfer.is_none();
        if is_synchronized && (self.is_from_leader() || self.advances_transfer()) {
            assert!(self.sends(&|body| *body == Body::Ack(last)), "a follower must acknowledge its history");
        }
        match self.body {
            Some(Body::Propose { previous, entries }) if self.before.transfer.is_none() => {
                let has_entries = self.has_accepted() && last >= previous.index + entries.len() as u64;
                let is_late = self.old.durable.history.last() > *previous;
                assert!(has_entries || is_late || self.fetches(), "a proposal must be kept or fetched");
            }
            Some(Body::Commit(index) | Body::Ping { commit: index, .. }) if self.has_accepted() => {
                assert!(self.new.delivered() >= last.min(*index), "a follower must deliver what is committed");
            }
            _ => {}
        }
    }

    fn check_leader(&self) {
        let Step { local, old, new, before, after, .. } = self;
        let (last, is_new_leader) = (new.durable.history.last(), before.role != after.role);
        let announces = self.sends_to_all(&|body| *body == Body::NewLeader(last));
        assert!(announces || !is_new_leader, "a leader must announce itself");
        let pings =
            if before.has_leader { self.sends_to_all(&|body| matches!(body, Body::Ping { .. })) } else { announces };
        assert!(pings || local.timeout() != Some(&Timer::Heartbeat), "a leader must send heartbeats");
        let proposes = self.sends_to_all(&|body| matches!(body, Body::Propose { .. }));
        assert_eq!(proposes, !is_new_leader && old.durable.history.last() < last, "new entries must be proposed");
        let commits = self.sends_to_all(&|body| *body == Body::Commit(new.delivered()));
        assert!(commits || old.delivered() == new.delivered(), "a commit must be announced");
        assert!(!commits || old.delivered() < new.delivered() || !before.has_leader, "a commit must be announced once");
    }

    fn check_forwarding(&self) {
        let Step { local, before, after, .. } = self;
        let forwards = self.sends(&|body| matches!(body, Body::Request(_)));
        let can_forward = after.has_leader && after.pending > 0;
        let is_news = !before.has_leader || before.pending == 0;
        assert!(forwards || !(can_forward && is_news), "the leader must get each broadcast at once");
        if local.timeout() == Some(&Timer::Heartbeat) && local.process() != SLOW_SENDER.into() {
            assert_eq!(forwards, can_forward, "each heartbeat interval must retransmit small broadcasts");
        }
    }
}
