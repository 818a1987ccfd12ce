//! The rules that each step obeys, in the soak systems.

use super::Actor;
use crate::primary_log::{Private, SLOW_SENDER, check_responses, check_transfer};
use synod::broadcast::viewstamped::{Body, Timer};
use synod::quorum::majority;
use synod::system::LocalStep;
use synod_models_common::restricted::Restricted;
use synod_testkit::view::Field;

type Step<'a> = LocalStep<'a, Restricted<Actor>>;

pub fn check(step: &Step<'_>, replicas: usize) {
    let are_pending = step.is_timer_pending(&Timer::Heartbeat) && step.is_timer_pending(&Timer::View);
    assert!(are_pending, "the heartbeat and view timers must always run");
    let sends = |is_wanted: &dyn Fn(&Body<_>) -> bool| step.sent().filter(|(_, it)| is_wanted(&it.body)).count();
    let sends_to_all = |is_wanted: &dyn Fn(&Body<_>) -> bool| sends(is_wanted) >= replicas - 1;
    let new = step.after();
    if new.is_recovering() && (step.before().is_none() || step.timeout() == Some(&Timer::View)) {
        assert!(sends_to_all(&|body| matches!(body, Body::Recovery(_))), "a restarted replica must request recovery");
    }
    let Some(old) = step.before() else { return };
    let (before, after) = (Private::of(old, "status"), Private::of(new, "status"));
    let (view, last) = (new.durable.view, new.log.last());
    let is_new_view = old.durable.view < view;
    let fetches = sends(&|body| matches!(body, Body::GetState(_))) > 0;
    check_transfer([&before, &after], is_new_view, fetches, step.is_timer_pending(&Timer::Transfer));
    assert!(!new.is_normal() || new.last_normal == view, "a normal replica must record its view");

    let received = step.message().filter(|(_, message)| message.view == view);
    let (from, body) = received.map(|(from, message)| (from, &message.body)).unzip();
    let is_from_primary =
        !old.is_recovering() && matches!(body, Some(Body::StartView(_) | Body::Prepare { .. } | Body::Commit { .. }));
    let has_advanced = matches!(body, Some(Body::NewState(_))) && !is_new_view && before.transfer != after.transfer;
    let restarts = step.timer_set(&Timer::View).is_some();
    if is_from_primary || has_advanced || is_new_view && !old.is_recovering() || step.timeout() == Some(&Timer::View) {
        assert!(restarts, "a primary's message, a new view and a transfer's progress must postpone the view change");
    } else {
        let responder = from.filter(|_| matches!(body, Some(Body::PrepareOk(_) | Body::GetState(_))));
        check_responses([&before, &after], responder, replicas, restarts);
    }
    if matches!(body, Some(Body::NewState(_))) && after.transfer.is_some() {
        assert!(step.timer_set(&Timer::Transfer).is_some(), "a piece must postpone the retransmission of its request");
    }

    if after.role == "Backup" && (is_from_primary || has_advanced && after.transfer.is_none()) {
        assert!(sends(&|body| *body == Body::PrepareOk(last.index)) > 0, "a backup must acknowledge its log");
    }
    if let Some(Body::Prepare { commit, .. } | Body::Commit { commit, .. }) = body.filter(|_| new.is_normal()) {
        assert!(new.delivered() >= last.index.min(*commit), "a backup must deliver what is committed");
    }
    if let Some(Body::Prepare { previous, .. }) = body.filter(|_| before.transfer.is_none() && new.is_normal()) {
        assert!(last > *previous || fetches, "a backup must append or fetch the primary's entries");
    }
    if after.role == "Primary" {
        let is_new_primary = before.role != after.role;
        assert_eq!(
            is_new_primary,
            sends_to_all(&|body| matches!(body, Body::StartView(_))),
            "a view must be announced"
        );
        let has_appended = old.log.last() < last;
        assert!(is_new_primary || has_appended == sends_to_all(&|body| matches!(body, Body::Prepare { .. })));
    }
    let must_forward =
        if old.is_normal() { step.request().is_some() && before.pending == 0 } else { after.pending > 0 };
    let forwards = sends(&|body| matches!(body, Body::Request(_))) > 0;
    assert!(after.role != "Backup" || !must_forward || forwards, "the primary must get each broadcast at once");
    assert!(new.is_normal() || !forwards, "only a normal replica may forward broadcasts");

    if step.timeout() == Some(&Timer::Heartbeat) && after.role == "Backup" && step.process() != SLOW_SENDER.into() {
        assert_eq!(forwards, after.pending > 0, "each heartbeat interval must retransmit small broadcasts");
    }
    assert!(after.role == "Primary" || sends(&|body| matches!(body, Body::StartView(_))) == 0);
    assert!(after.role != "ViewChange" || after.transfer.is_none(), "a view change must end before its transfer");
    if before.transfer.is_some() && !is_new_view && !matches!(body, Some(Body::NewState(_))) {
        assert_eq!(before.transfer, after.transfer, "only a piece may change a transfer");
    }

    let count = |state, path| Field::read(state, |fields| fields.get(path).items().len());
    if let (Some(from), true) = (from, old.is_recovering() && before.transfer.is_none() && (fetches || new.is_normal()))
    {
        let others = Field::read(old, |it| {
            it.get("responded").items().iter().filter(|it| it.number() != Some(from.into())).count()
        });
        assert!(others + 1 >= majority(replicas), "recovery needs the responses of a majority");
    }
    let reports = sends(&|body| matches!(body, Body::DoViewChange { .. })) > 0;
    assert!(
        !reports || count(new, "started") >= majority(replicas),
        "a report needs a majority that has left the view"
    );
    if is_new_view && !old.is_recovering() {
        assert!(sends_to_all(&|body| *body == Body::StartViewChange), "a view change must be announced");
    }
    if before.role == "ViewChange" {
        let has_quorum = count(old, "started") >= majority(replicas);
        assert!(step.timeout() != Some(&Timer::View) || is_new_view == has_quorum, "a lone replica must keep its view");
        assert!(is_new_view || !has_quorum || !reports, "a replica must report its log once in a view");
    }
    if is_new_view && old.is_recovering() && !matches!(body, Some(Body::RecoveryResponse { last: Some(_), .. })) {
        let has_no_target = new.is_recovering() && Field::inspect(new, &|state| state.get("status.target").is_empty());
        assert!(has_no_target, "recovery must use the log of the current view's primary");
    }
    if let Some((_, message)) = step.message().filter(|(_, message)| message.view < view) {
        assert!(old == new, "a message of an earlier view must have no effect");
        assert!(matches!(message.body, Body::Recovery(_)) || step.sent().next().is_none());
    }
}
