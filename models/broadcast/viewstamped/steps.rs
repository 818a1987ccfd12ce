//! The rules that each step obeys, in the soak systems.

use super::Actor;
use crate::Payload;
use crate::primary_log::{Private, SLOW_SENDER, check_responses, check_transfer};
use synod::broadcast::viewstamped::{Body, State, Timer};
use synod::quorum::majority;
use synod::system::LocalStep;
use synod_testkit::view::Field;

pub fn check(step: &LocalStep<'_, Actor>, replicas: usize) {
    let are_pending = step.is_timer_pending(&Timer::Heartbeat) && step.is_timer_pending(&Timer::View);
    assert!(are_pending, "the heartbeat and view timers must always run");
    let new = step.after();
    if new.is_recovering() && (step.before().is_none() || step.timeout() == Some(&Timer::View)) {
        let requests = step.sent().filter(|(_, sent)| matches!(sent.body, Body::Recovery(_)));
        assert_eq!(requests.count(), replicas - 1, "a restarted replica must request recovery");
    }
    let Some(old) = step.before() else { return };
    let current = step.message().filter(|(_, message)| message.view == new.durable.view);
    let (before, after) = (Private::of(old, "status"), Private::of(new, "status"));
    let step = Step { local: step, replicas, old, new, before, after, body: current.map(|(_, it)| &it.body) };
    step.check_timers();
    step.check_replication();
    step.check_forwarding();
    step.check_views();
    if old.is_recovering() {
        step.check_recovery();
    }
}

struct Step<'a> {
    local: &'a LocalStep<'a, Actor>,
    replicas: usize,
    old: &'a State<Payload>,
    new: &'a State<Payload>,
    before: Private,
    after: Private,
    /// The received message, if it belongs to the view in which the step ends.
    body: Option<&'a Body<Payload>>,
}

impl Step<'_> {
    fn sends(&self, is_wanted: &dyn Fn(&Body<Payload>) -> bool) -> bool {
        self.local.sent().any(|(_, sent)| is_wanted(&sent.body))
    }

    fn sends_to_all(&self, is_wanted: &dyn Fn(&Body<Payload>) -> bool) -> bool {
        self.local.sent().filter(|(_, sent)| is_wanted(&sent.body)).count() >= self.replicas - 1
    }

    fn is_new_view(&self) -> bool {
        self.old.durable.view < self.new.durable.view
    }

    fn is_from_primary(&self) -> bool {
        let describes_log = matches!(self.body, Some(Body::StartView(_) | Body::Prepare { .. } | Body::Commit { .. }));
        describes_log && !self.old.is_recovering()
    }

    fn advances_transfer(&self) -> bool {
        let is_piece = matches!(self.body, Some(Body::NewState(_)));
        is_piece && !self.is_new_view() && self.before.transfer != self.after.transfer
    }

    fn fetches(&self) -> bool {
        self.sends(&|body| matches!(body, Body::GetState(_)))
    }

    fn check_timers(&self) {
        let Step { local, before, after, body, .. } = self;
        check_transfer([before, after], self.is_new_view(), self.fetches(), local.is_timer_pending(&Timer::Transfer));
        if matches!(body, Some(Body::NewState(_))) && after.transfer.is_some() {
            assert!(local.timer_set(&Timer::Transfer).is_some(), "a piece must postpone the next request");
        }
        if before.transfer.is_some() && !self.is_new_view() && !self.advances_transfer() {
            assert_eq!(before.transfer, after.transfer, "only a piece may change a transfer");
        }
        let starts_over = self.is_new_view() && !self.old.is_recovering() || local.timeout() == Some(&Timer::View);
        let restarts = local.timer_set(&Timer::View).is_some();
        if self.is_from_primary() || self.advances_transfer() || starts_over {
            assert!(restarts, "a primary's message, a new view and a transfer's progress must postpone the next view");
        } else {
            let response = local.message().filter(|_| matches!(body, Some(Body::PrepareOk(_) | Body::GetState(_))));
            check_responses([before, after], response.map(|(from, _)| from), self.replicas, restarts);
        }
    }

    fn check_replication(&self) {
        let Step { old, new, before, after, body, .. } = self;
        let last = new.log.last();
        if after.role == "Backup" && (self.is_from_primary() || self.advances_transfer() && after.transfer.is_none()) {
            assert!(self.sends(&|body| *body == Body::PrepareOk(last.index)), "a backup must acknowledge its log");
        }
        if let Some(Body::Prepare { commit, .. } | Body::Commit { commit, .. }) = body.filter(|_| new.is_normal()) {
            assert!(new.delivered() >= last.index.min(*commit), "a backup must deliver what is committed");
        }
        if let Some(Body::Prepare { previous, .. }) = body.filter(|_| before.transfer.is_none() && new.is_normal()) {
            assert!(last > *previous || self.fetches(), "a backup must append or fetch the primary's entries");
        }
        if before.role == "Primary" && after.role == "Primary" {
            let prepares = self.sends_to_all(&|body| matches!(body, Body::Prepare { .. }));
            assert_eq!(prepares, old.log.last() < last, "new entries must be prepared");
        }
    }

    fn check_forwarding(&self) {
        let Step { local, old, new, before, after, .. } = self;
        let forwards = self.sends(&|body| matches!(body, Body::Request(_)));
        assert!(new.is_normal() || !forwards, "only a normal replica may forward broadcasts");
        let can_forward = after.role == "Backup" && after.pending > 0;
        let is_news = !old.is_normal() || before.pending == 0;
        assert!(forwards || !(can_forward && is_news), "the primary must get each broadcast at once");
        if local.timeout() == Some(&Timer::Heartbeat) && local.process() != SLOW_SENDER.into() {
            assert_eq!(forwards, can_forward, "each heartbeat interval must retransmit small broadcasts");
        }
    }

    fn check_views(&self) {
        let Step { local, old, new, before, after, .. } = self;
        assert!(!new.is_normal() || new.last_normal == new.durable.view, "a normal replica must record its view");
        assert!(after.role != "ViewChange" || after.transfer.is_none(), "a view change must end before its transfer");
        let starts_view = self.sends_to_all(&|body| matches!(body, Body::StartView(_)));
        assert_eq!(starts_view, after.role == "Primary" && before.role != "Primary", "a view must be announced once");
        if self.is_new_view() && !old.is_recovering() {
            assert!(self.sends_to_all(&|body| *body == Body::StartViewChange), "a view change must be announced");
        }
        let has_quorum = |state| Field::read(state, |it| it.get("started").items().len()) >= majority(self.replicas);
        let reports = self.sends(&|body| matches!(body, Body::DoViewChange { .. }));
        assert!(!reports || has_quorum(new), "a report needs a majority that has left the view");
        if before.role == "ViewChange" && local.timeout() == Some(&Timer::View) {
            assert_eq!(self.is_new_view(), has_quorum(old), "a replica without a majority must keep its view");
        } else if reports && !self.is_new_view() {
            assert!(!has_quorum(old), "a replica must report its log once in a view");
        }
        if let Some((_, message)) = local.message().filter(|(_, message)| message.view < new.durable.view) {
            let must_object = after.role == "ViewChange" && matches!(message.body, Body::Commit { .. });
            assert_eq!(
                self.sends(&|body| *body == Body::LaterView),
                must_object,
                "a primary must learn of a later view"
            );
            let is_ignored = old == new && local.sent().count() == usize::from(must_object);
            assert!(
                is_ignored || matches!(message.body, Body::Recovery(_)),
                "a message of an earlier view must have no effect"
            );
        }
    }

    fn check_recovery(&self) {
        let Step { local, old, new, before, body, .. } = self;
        if let Some((from, _)) = local.message()
            && before.transfer.is_none()
            && (self.fetches() || new.is_normal())
        {
            let is_other = |responder: &&Field<'_>| responder.number() != Some(from.into());
            let others = Field::read(old, |state| state.get("responded").items().iter().filter(is_other).count());
            assert!(others + 1 >= majority(self.replicas), "recovery needs the responses of a majority");
        }
        if self.is_new_view() && !matches!(body, Some(Body::RecoveryResponse { last: Some(_), .. })) {
            let has_no_target = new.is_recovering() && Field::inspect(new, &|it| it.get("status.target").is_empty());
            assert!(has_no_target, "recovery must use the log of the current view's primary");
        }
    }
}
