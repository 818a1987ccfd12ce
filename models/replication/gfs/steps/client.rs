//! A client's attempts, timers and cache.

use super::super::Setup;
use super::super::hosts::{ClientState, UNIT, Wire, push_fails};
use super::{Step, received, sends, sent};
use synod::replication::gfs::client::{Operation, Timer};
use synod::replication::gfs::{Answer, Error, Failure, Message, Ticket};
use synod::stack::Either::Second;
use synod_testkit::view::Field;

pub(super) fn check(step: &Step<'_>, before: &ClientState, after: &ClientState, setup: Setup, has_timeouts: bool) {
    check_client(step, before, after);
    let (earlier, later) = (Field::read(&before.client, private), Field::read(&after.client, private));
    let timer = |timer| Second(Second(Some(timer)));
    for Open { ticket, .. } in earlier.open.iter().chain(&later.open) {
        let pending = [Timer::Retry(*ticket), Timer::Deadline(*ticket)].map(|it| step.is_timer_pending(&timer(it)));
        let is_open = later.get(*ticket).is_some();
        assert_eq!(pending, [is_open, is_open && has_timeouts], "exactly an open operation needs its timers");
    }
    for open in &later.open {
        let period = if matches!(&*open.phase, "Asking" | "Pausing") { UNIT } else { 2 * UNIT };
        assert!(
            step.timer_set(&timer(Timer::Retry(open.ticket))).is_none_or(|range| range.start == period),
            "a retry must wait for the timeout of its phase"
        );
        if let Some(old) = earlier.get(open.ticket) {
            check_retry(step, old, open, &later, setup);
        }
    }
    assert!(later.cache.is_empty() || step.is_timer_pending(&timer(Timer::Cache)), "cached locations must expire");
    assert!(
        earlier.cache.is_empty() || step.timer_set(&timer(Timer::Cache)).is_none(),
        "new locations must not keep old ones"
    );
    if let Some(Second(Second(Operation::Read(1, index)))) = step.request() {
        let asks = sends(step, &|message| matches!(message, Message::Ask { .. }));
        assert_eq!(asks, !earlier.cache.contains(&format!("((1, false), {index})")), "a read must use the cache");
    }
    if let Some(Second(Second(Operation::Append(1, _)))) = step.request() {
        let writes = after.transfer.is_some();
        assert_eq!(
            writes,
            earlier.cache.iter().any(|key| key.starts_with("((1, true)")),
            "an append must use the cache"
        );
    }
    match received(step) {
        Some((_, Message::Reply(ticket, result))) => check_reply(*ticket, result, &earlier, &later),
        Some((_, Message::Written(data, Err(Failure::Full)))) => {
            let Some(open) =
                earlier.get(data.ticket).filter(|it| it.phase == "Writing" && it.attempt == data.number as usize)
            else {
                return;
            };
            let full_disks = later.get(data.ticket).map(|open| open.full_disks);
            let expected = Some(open.full_disks + 1).filter(|count| *count <= setup.replicas);
            assert_eq!(full_disks, expected, "a client must retry once for each replica that may be full");
        }
        _ => assert!(!earlier.is_master_silent || later.is_master_silent, "only a reply may end the master's silence"),
    }
    if let Some((_, Wire::Content(Some(attempt), ..))) = step.message() {
        assert!(!sends(step, &|message| matches!(message, Message::Renew(..))), "a read must not renew a lease");
        let is_current = earlier.get(attempt.ticket).is_some_and(|open| open.attempt == attempt.number as usize);
        let postpones = step.timer_set(&timer(Timer::Retry(attempt.ticket))).is_some();
        assert!(is_current || !postpones, "the progress of an earlier attempt must not postpone a retry");
    }
    if step.timeout() == Some(&Second(Second(None)))
        && let Some(open) = before.transfer.as_ref().and_then(|(attempt, _)| earlier.get(attempt.ticket))
        && open.phase == "Transferring"
    {
        assert!(sends(step, &|message| matches!(message, Message::Renew(..))), "a slow push must renew the lease");
        let is_extended = step.timer_set(&timer(Timer::Deadline(open.ticket))).is_some();
        assert_eq!(is_extended, !open.has_failed, "exactly the progress of a first attempt must extend the deadline");
    }
}

/// The private fields of a client.
struct Private {
    open: Vec<Open>,
    /// The keys of the cache, as text: the file, whether the location has a lease, and the index of the chunk.
    cache: Vec<String>,
    is_master_silent: bool,
}

struct Open {
    ticket: Ticket,
    is_read: bool,
    phase: String,
    /// The key of the location that the phase uses.
    location: Option<String>,
    attempt: usize,
    index: usize,
    has_failed: bool,
    full_disks: usize,
}

impl Private {
    fn get(&self, ticket: Ticket) -> Option<&Open> {
        self.open.iter().find(|open| open.ticket == ticket)
    }
}

fn private(client: Field<'_>) -> Private {
    let open = |open: &Field<'_>| {
        let number = |path| open.get(path).number().expect("the field is a number");
        let (mut ticket, phase, operation) = (Ticket::default(), open.get("phase"), open.get("operation"));
        let mut numbers = open.key().split(|it: char| !it.is_ascii_digit()).filter_map(|digits| digits.parse().ok());
        (ticket.incarnation, ticket.sequence) = numbers.next().zip(numbers.next()).expect("a ticket has two numbers");
        let key = |location: &Field<'_>| {
            format!(
                "(({}, {}), {})",
                operation.item(0).text(),
                operation.name() != "Read",
                location.get("index").text()
            )
        };
        Open {
            ticket,
            is_read: operation.name() == "Read",
            phase: phase.name().to_string(),
            location: phase.items().first().map(key),
            attempt: number("attempt"),
            index: number("index"),
            has_failed: !open.get("failed").is_empty(),
            full_disks: number("full_disks"),
        }
    };
    Private {
        open: client.get("open").items().iter().map(open).collect(),
        cache: client.get("cache").items().iter().map(|entry| entry.key().to_string()).collect(),
        is_master_silent: client.get("is_master_silent").text() == "true",
    }
}

/// A client asks the master at once after a first failure, and pauses after further ones.
fn check_retry(step: &Step<'_>, old: &Open, new: &Open, later: &Private, setup: Setup) {
    assert!(
        new.full_disks <= setup.replicas && old.index <= new.index && old.attempt <= new.attempt,
        "the counters of an operation must only grow, within their limit"
    );
    let has_timed_out = step.timeout() == Some(&Second(Second(Some(Timer::Retry(old.ticket)))));
    let has_waited_in_vain = has_timed_out && old.phase == "Asking" && old.is_read;
    assert!(!has_waited_in_vain || later.is_master_silent, "after an unanswered query, a client must try the shadows");
    let is_refused = matches!(received(step), Some((_, Message::Written(data, Err(_))))
        if (data.ticket, data.number as usize, &*old.phase) == (old.ticket, old.attempt, "Writing"));
    let Some(location) = old.location.as_ref().filter(|_| has_timed_out || is_refused) else { return };
    let expected = if old.has_failed { "Pausing" } else { "Asking" };
    assert_eq!(
        (new.attempt, new.has_failed, &*new.phase),
        (old.attempt + 1, true, expected),
        "a failure needs a retry"
    );
    assert!(!later.cache.contains(location), "a location that has failed must leave the cache");
}

fn check_reply(ticket: Ticket, result: &Result<Answer, Error>, earlier: &Private, later: &Private) {
    assert!(!later.is_master_silent, "a reply must end the master's silence");
    let Some(old) = earlier.get(ticket) else { return };
    let new = later.get(ticket).map(|open| (&*open.phase, open.attempt));
    match result {
        _ if old.location.is_some() => {
            assert_eq!(new, Some((&*old.phase, old.attempt)), "a late reply must be ignored")
        }
        Err(Error::Unavailable) => assert_eq!(new, Some(("Pausing", old.attempt)), "a client must retry later"),
        Ok(Answer::Chunk(location)) if (location.index as usize) < old.index => {
            assert_eq!(new, Some((&*old.phase, old.attempt)), "the location of a full chunk must be ignored");
        }
        Ok(Answer::Chunk(_)) => {
            let used = later.get(ticket).and_then(|open| open.location.as_ref());
            assert!(used.is_none_or(|key| later.cache.contains(key)), "a location must be cached");
        }
        _ => assert_eq!(new, None, "any other reply must end the operation"),
    }
}

fn check_client(step: &Step<'_>, before: &ClientState, after: &ClientState) {
    let is_unpushed = |message: &Message| matches!(message, Message::Write { data, .. } if push_fails(*data));
    assert!(!sent(step).any(is_unpushed), "a client must not write data whose push has failed");
    if let Some((_, Wire::Control(Message::Written(attempt, _)) | Wire::Content(Some(attempt), ..))) = step.message() {
        let is_current = before.transfer.as_ref().is_some_and(|(current, _)| current == attempt);
        assert!(is_current || before == after, "the result of an earlier attempt must be ignored");
    }
    if let (Some(earlier), Some(later)) = (&before.transfer, &after.transfer) {
        assert!(earlier == later || earlier.0 < later.0, "each transfer needs a new attempt");
    }
}
