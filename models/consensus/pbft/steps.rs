//! The rules that each step of a correct process obeys, in the soak systems.

use super::node::{Node, Output, Wire};
use super::soak::{CHECKPOINT_INTERVAL, MAX_PENDING_REQUESTS, MAX_REQUEST_OPERATIONS, max_inflight_batches};
use stateright::actor::Id;
use std::time::Duration;
use synod::consensus::pbft::Timer;
use synod::consensus::pbft::message::{Message, Operation, Phase, Vote};
use synod::consensus::replicated_log::{Indication, Refusal, Request};
use synod::system::LocalStep;
use synod_testkit::view::Field;

type Step<'a> = LocalStep<'a, Node>;

const VIEW_TIMEOUT: Duration = Duration::from_secs(1);

/// A client, and the timestamp of one of its requests.
type RequestId = (usize, usize);

/// The private fields of a state.
#[derive(Debug)]
struct Private {
    is_awaiting: bool,
    failed_views: usize,
    pending: Vec<RequestId>,
    /// The pending requests that the replica has proposed in its view.
    proposed: Vec<RequestId>,
    executed: Vec<RequestId>,
    /// The sequence numbers that have a prepared certificate.
    prepared: Vec<u64>,
    /// The sequence number of each batch and checkpoint, and 0 for each part.
    contents: Vec<u64>,
    is_fetching: bool,
    known_view: usize,
    /// The replicas that have reported a later view to the client, with that view.
    later_views: Vec<(usize, usize)>,
    is_isolated: bool,
    timestamp: usize,
    queued: usize,
    has_request: bool,
    retries: usize,
}

fn number(field: Field<'_>) -> usize {
    field.number().expect("the field is a number")
}

fn private(state: Field<'_>) -> Private {
    let requests = |only_proposed: bool| {
        let all = state.get("pending").items().into_iter().filter(|it| !only_proposed || it.item(1).text() == "true");
        all.map(|it| (number(it.item(0).item(0)), number(it.get("timestamp")))).collect()
    };
    let sequence = |entry: &Field<'_>| {
        let digits = entry.key().trim_start_matches('(').split(',').next();
        digits.and_then(|digits| digits.parse().ok()).expect("a key starts with a sequence number")
    };
    let (replies, later_views) = (state.get("replies").items(), state.get("client.later_views").items());
    Private {
        is_awaiting: state.get("status").name() == "Awaiting",
        failed_views: number(state.get("failed_views")),
        pending: requests(false),
        proposed: requests(true),
        executed: replies.iter().map(|it| (number(it.get("client")), number(it.get("timestamp")))).collect(),
        prepared: state.get("log").items().iter().filter(|it| !it.get("prepared").is_empty()).map(sequence).collect(),
        contents: state.get("contents").items().iter().map(sequence).collect(),
        is_fetching: !state.get("fetch").is_empty(),
        known_view: number(state.get("client.known_view")),
        later_views: Vec::from_iter(later_views.iter().map(|it| (number(it.item(0)), number(it.item(1))))),
        is_isolated: !state.get("silence").is_empty() && number(state.get("silence.reports")) == 5,
        timestamp: number(state.get("client.timestamp")),
        queued: state.get("client.queue").items().len(),
        has_request: !state.get("client.request").is_empty(),
        retries: number(state.get("client.retries")),
    }
}

impl Private {
    fn has_executed(&self, (client, timestamp): RequestId) -> bool {
        self.executed.iter().any(|last| last.0 == client && last.1 >= timestamp)
    }

    fn knows(&self, (client, timestamp): RequestId) -> bool {
        self.has_executed((client, timestamp)) || self.pending.iter().any(|it| it.0 == client && it.1 >= timestamp)
    }
}

fn primary(view: u64) -> Id {
    Id::from(view as usize % 4)
}

/// Checks a process whose messages are not falsified.
pub fn check_replica(step: &Step<'_>) {
    if step.process() != Id::from(0) {
        check(step, true);
    }
}

/// `combines` says whether a message has room for several commands or requests.
pub fn check(step: &Step<'_>, combines: bool) {
    let is_replica = usize::from(step.process()) < 4;
    assert_eq!(step.is_timer_pending(&Timer::Status), is_replica, "exactly the replicas must report their status");
    check_status(step);
    check_view_changes(step);
    let Some(before) = step.before() else { return };
    let is_status = matches!(step.message(), Some((_, Message::Status { .. })));
    if is_status && before.storage() == step.after().storage() {
        return;
    }
    let (before, after) = (Field::read(before, private), Field::read(step.after(), private));
    check_client(step, &before, &after, combines);
    check_requests(step, &before, &after);
    check_proposals(step, &before, &after, combines);
    check_view_timer(step, &before, &after);
    check_log(step, &before, &after);
}

fn check_client(step: &Step<'_>, before: &Private, after: &Private, combines: bool) {
    assert_eq!(after.has_request, after.queued > 0, "a client must have a request in flight while it has operations");
    assert_eq!(after.has_request, step.is_timer_pending(&Timer::Request), "exactly a request in flight needs a timer");
    assert!(before.known_view <= after.known_view, "a client must not forget a view");
    if let Some((from, Message::Reply(reply))) = step.message().filter(|_| usize::from(step.process()) > 3) {
        let others = before.later_views.iter().filter(|(id, _)| from != Id::from(*id));
        let vouched = others.map(|(_, view)| (reply.value.0 as usize).min(*view)).fold(before.known_view, usize::max);
        assert_eq!(after.known_view, vouched, "a client must follow the latest view that f+1 replicas have reported");
    }
    if let Some(Request::Propose { .. } | Request::ProposeAll { .. } | Request::Read { .. }) = step.request() {
        let is_refusal =
            |output| matches!(output, &Output::Response(Indication::Refused { reason: Refusal::Full, .. }));
        let is_full = before.queued >= MAX_PENDING_REQUESTS;
        assert_eq!(step.indications().any(is_refusal), is_full, "exactly a full client must refuse operations");
    }
    if step.timeout() == Some(&Timer::Request) {
        let delay = VIEW_TIMEOUT / 2 * 2_u32.pow(3.min(before.retries as u32 + 1));
        // A client that is a replica may complete its request with its own reply.
        let backs_off = step.timer_set(&Timer::Request) == Some(&(delay..delay));
        assert!(backs_off || before.timestamp < after.timestamp, "retransmissions must back off");
        return;
    }
    // Process 3 is also a replica, which relays requests.
    for (to, message) in step.sent().filter(|_| usize::from(step.process()) > 3) {
        let Message::Request(request) = message else { panic!("a client must send only requests") };
        assert!(!before.has_request || before.timestamp < after.timestamp, "a client must have one request in flight");
        if request.value.timestamp.is_multiple_of(1 << 32) {
            assert!(request.value.operations.is_empty(), "an epoch must begin with an empty request");
            continue;
        }
        assert_eq!(to, primary(after.known_view as u64), "a request must go to the known primary");
        let limit = if combines { MAX_REQUEST_OPERATIONS } else { 1 };
        let expected = after.queued.min(limit);
        let operations = request.value.operations.iter().filter(|it| !matches!(it, Operation::LimitOutputs(_)));
        assert_eq!(operations.count(), expected, "a request must carry the operations that fit");
    }
}

fn check_requests(step: &Step<'_>, before: &Private, after: &Private) {
    let (id, view) = (step.process(), step.after().view);
    for (place, &request) in after.pending.iter().enumerate() {
        assert!(!after.has_executed(request), "an executed request must not be pending");
        assert!(after.pending[..place].iter().all(|it| it.0 != request.0), "a client must have one pending request");
    }
    assert!(before.pending.iter().all(|request| after.knows(*request)), "a request must be pending until it executes");
    let kept = before.pending.iter().filter(|request| after.pending.contains(request));
    assert!(kept.zip(&after.pending).all(|(old, new)| old == new), "requests must stay in their order of arrival");
    let replies_to = |client: usize| {
        let is_current = |message: &Wire| matches!(message, Message::Reply(reply) if reply.value.0 == view);
        Id::from(client) == id || step.sent().any(|(to, message)| to == client.into() && is_current(message))
    };
    // A state transfer executes nothing.
    if step.before().is_some_and(|state| state.view == view && state.stable() <= state.executed) && !before.is_fetching
    {
        let is_restored = step.before().is_some_and(|state| state.executed < step.after().stable());
        let mut new = after.executed.iter().filter(|request| !before.executed.contains(request));
        assert!(is_restored || new.all(|request| replies_to(request.0)), "an execution must send a reply");
    }
    if step.before().is_some_and(|it| it.view < view || !it.is_active())
        && step.after().is_active()
        && id != primary(view)
    {
        let relayed =
            step.sent().filter(|(to, message)| *to == primary(view) && matches!(message, Message::Request(_)));
        assert!(relayed.count() >= before.pending.len(), "a new primary must get the pending requests");
    }
    let Some((from, message @ Message::Request(signed))) = step.message() else { return };
    let request = (usize::from(signed.signer), signed.value.timestamp as usize);
    assert!(after.knows(request), "a replica must keep a new request");
    let must_relay = !before.has_executed(request) && (from == signed.signer || !before.knows(request));
    let relays = step.sent().any(|sent| sent == (primary(view), message));
    assert_eq!(relays, must_relay && id != primary(view), "a backup must relay new requests, and a client's retries");
}

fn check_proposals(step: &Step<'_>, before: &Private, after: &Private, combines: bool) {
    let (id, state) = (step.process(), step.after());
    let is_same_view = step.before().is_some_and(|it| it.view == state.view && it.is_active());
    let mut proposed = if is_same_view { before.proposed.clone() } else { Vec::new() };
    let receiver = Id::from((usize::from(id) + 1) % 4);
    for (_, message) in step.sent().filter(|(to, _)| *to == receiver) {
        let Message::PrePrepare(vote, batch) = message else { continue };
        assert!(id == primary(state.view) && state.is_active(), "only the primary of a view may propose");
        let limit = state.executed + u64::from(max_inflight_batches(id.into()));
        assert!(vote.value.sequence <= limit, "the batches in flight must stay within the limit");
        if !combines {
            assert_eq!(batch.len(), 1, "a batch must stay within the size limit");
        } else {
            // A step includes the messages to itself, so the primary's own next request may follow its proposal.
            let is_late = |request: &(usize, usize)| Id::from(request.0) == id && !before.knows(*request);
            let is_taken = |request| after.proposed.contains(request) || is_late(request);
            assert!(after.pending.iter().all(is_taken), "a batch must take all requests that fit");
        }
        for request in batch.iter().map(|it| (usize::from(it.signer), it.value.timestamp as usize)) {
            assert!(!proposed.contains(&request), "a request must be proposed once in a view");
            assert!(
                after.proposed.contains(&request) || !after.pending.contains(&request),
                "a proposal must be recorded"
            );
            proposed.push(request);
        }
    }
    assert!(!state.is_active() || after.proposed.iter().all(|it| proposed.contains(it)), "a proposal must be sent");
}

/// A backup suspects the primary if its oldest request makes no progress, or if a view does not start.
fn check_view_timer(step: &Step<'_>, before: &Private, after: &Private) {
    let (Some(old), new) = (step.before(), step.after()) else { return };
    let is_waiting = new.is_active() && step.process() != primary(new.view) && !after.pending.is_empty();
    assert_eq!(step.is_timer_pending(&Timer::View), is_waiting || after.is_awaiting, "the view timer must match");
    let has_progressed = before.pending.first().is_some_and(|oldest| after.has_executed(*oldest));
    if old.view == new.view && (has_progressed || before.pending == after.pending && before.executed == after.executed)
    {
        let expected = if has_progressed { 0 } else { before.failed_views };
        assert_eq!(after.failed_views, expected, "exactly progress of the oldest request must reset the backoff");
    }
    assert!(
        old.view == new.view || after.failed_views > before.failed_views || old.executed < new.executed,
        "a view change must increase the backoff"
    );
    let restart = step.timer_set(&Timer::View);
    if let Some(range) = restart.filter(|_| old.executed == new.executed) {
        assert_eq!(
            range.start,
            VIEW_TIMEOUT * 2_u32.saturating_pow(after.failed_views as u32),
            "each failed view must double it"
        );
    }
    if step.is_timer_pending(&Timer::View) {
        let is_new_phase =
            (old.view, old.is_active(), before.is_awaiting) != (new.view, new.is_active(), after.is_awaiting);
        let is_new_request = new.is_active() && before.pending.first() != after.pending.first();
        let is_behind = after.is_isolated || new.executed < new.stable();
        let is_excused = step.timeout() == Some(&Timer::Status) && new.is_active() && is_behind;
        let must_restart = is_new_phase || is_new_request || is_excused;
        assert_eq!(
            restart.is_some(),
            must_restart,
            "only progress or the replica's own lag may restart the view timer"
        );
    }
}

fn check_log(step: &Step<'_>, before: &Private, after: &Private) {
    let (Some(old), new) = (step.before(), step.after()) else { return };
    let is_kept = |sequence: &u64| *sequence <= new.stable() || after.prepared.contains(sequence);
    assert!(before.prepared.iter().all(is_kept), "a prepared certificate must be kept until a checkpoint covers it");
    let is_collected = after.contents.iter().all(|sequence| *sequence == 0 || *sequence >= new.stable());
    assert!(is_collected, "content below the stable checkpoint must be discarded");
    assert_eq!(after.is_fetching, step.is_timer_pending(&Timer::Fetch), "exactly a fetch needs its timer");
    let postpones_status = step.timer_set(&Timer::Status).is_some();
    assert!(
        old.executed == new.executed || postpones_status,
        "a replica that makes progress must not report its status"
    );
    for (_, message) in step.sent().filter(|_| !matches!(step.message(), Some((_, Message::Status { .. })))) {
        let Message::Vote(vote) = message else { continue };
        let is_due = vote.value.sequence.is_multiple_of(CHECKPOINT_INTERVAL.into());
        assert!(vote.value.phase != Phase::Checkpoint || is_due, "checkpoints must follow their interval");
        let is_logged = vote.value.sequence <= new.stable() || new.votes().contains(&vote);
        assert!(is_logged || old.view < new.view, "a replica must keep its votes for retransmission");
    }
}

/// A replica keeps the last view change of each replica until that view starts, and then continues its certificates.
fn check_view_changes(step: &Step<'_>) {
    let (Some(old), new) = (step.before(), step.after()) else { return };
    let received = if let Some((_, Message::ViewChange(change))) = step.message() { Some(change) } else { None };
    for change in old.view_changes.iter().chain(received) {
        let kept = new.view_changes.iter().find(|kept| kept.signer == change.signer).map(|kept| kept.value.view);
        let is_upcoming = (change.value.view, true) > (new.view, new.is_active());
        assert!(!is_upcoming || kept >= Some(change.value.view), "a view change must be kept until its view starts");
    }
    let is_new_view = |message: &&Wire| matches!(message, Message::NewView(_));
    let mut messages = step.message().into_iter().chain(step.sent()).map(|(_, message)| message);
    let has_entered = new.is_active() && (old.view < new.view || !old.is_active());
    let Some(Message::NewView(new_view)) = messages.find(is_new_view).filter(|_| has_entered) else { return };
    let prepared = || new_view.value.iter().flat_map(|change| &change.value.prepared).map(|votes| votes[0].value);
    for vote in prepared().filter(|vote| vote.sequence > new.stable()) {
        let is_highest = prepared().all(|other| other.sequence != vote.sequence || other.phase <= vote.phase);
        let own = Vote::new(Phase::Prepare(new.view), vote.sequence, vote.digest);
        let continues = new.votes().iter().any(|it| (it.signer, it.value) == (step.process(), own));
        assert!(continues || !is_highest, "a new view must prepare the batch with the highest certificate");
    }
}

/// A status must be true, and its response must have exactly what the sender may lack.
fn check_status(step: &Step<'_>) {
    let state = step.after();
    let in_log = (state.stable() + 1..).take_while(|sequence| state.committed(*sequence).is_some());
    let (view, is_active, stable) = (state.view, state.is_active(), state.stable());
    let status = Message::Status { view, is_active, stable, committed: in_log.last().unwrap_or(stable) };
    if step.timeout() == Some(&Timer::Status) {
        assert!(step.sent().map(|(_, sent)| sent).eq([&status; 3]), "a replica must report its status to all others");
    }
    let Some((from, &Message::Status { view, is_active, stable, committed })) = step.message() else { return };
    let Some(before) = step.before().filter(|it| it.storage() == state.storage()) else { return };
    let sent = || step.sent().filter(|(_, message)| !matches!(message, Message::Fetch(..)));
    let has_answered =
        |state: Field<'_>| state.get("answered").items().iter().any(|id| number(*id) == usize::from(from));
    if Field::inspect(before, &has_answered) {
        let is_throttled = sent().next().is_none() && step.is_timer_pending(&Timer::Throttle);
        return assert!(is_throttled, "a repeated status must wait for the timer");
    }
    let (mut proofs, mut votes, mut has_view) = (Vec::new(), Vec::new(), false);
    for (to, message) in sent() {
        assert_eq!(to, from, "only the sender of a status must get a response");
        match message {
            Message::Proof(certificate) => proofs.push(certificate[0].value.sequence),
            Message::Vote(vote) => votes.push(vote),
            _ => has_view = true,
        }
    }
    let mut lacking = Vec::from_iter((stable < state.stable()).then_some(state.stable()));
    let window = state.stable() + 1..=state.stable() + 2 * u64::from(CHECKPOINT_INTERVAL);
    lacking.extend(window.filter(|sequence| *sequence > committed && state.committed(*sequence).is_some()));
    assert_eq!(proofs, lacking, "a status must get the proofs that its sender lacks");
    let mut open = state.votes();
    open.retain(|it| it.signer == step.process());
    open.retain(|it| it.value.phase == Phase::Checkpoint || state.committed(it.value.sequence).is_none());
    assert_eq!(votes, open, "a status must get the replica's votes that are not part of a proof");
    assert_eq!(has_view, state.view > 0 && (view, is_active) < (state.view, true), "a status must get a later view");
}
