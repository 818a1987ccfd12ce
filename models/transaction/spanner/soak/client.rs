//! Assertions on the steps of a client: its timers, its commit waits, and where it sends messages.

use super::application::Report;
use super::steps::Step;
use super::{RETRANSMISSION, TIMEOUT};
use synod::stack::Either::{First, Second};
use synod::transaction::spanner::client::State;
use synod::transaction::spanner::{Error, Message};
use synod_testkit::view::Field;

/// The private fields of a client.
struct Private {
    /// The number of each open transaction, with the name of its phase.
    open: Vec<(usize, String)>,
    /// The number of each open read-write transaction, with each of its shards.
    participants: Vec<(usize, usize)>,
    /// The number of each pending operation, with the seconds that it has waited.
    pending: Vec<(usize, Option<f64>)>,
    /// The numbers of the transactions in commit wait.
    waits: Vec<usize>,
    /// Each shard whose leader is known, with that leader.
    leaders: Vec<(usize, Option<usize>)>,
}

fn private(client: Field<'_>) -> Private {
    let key = |entry: &Field<'_>| entry.key().parse::<usize>().expect("the key is a number");
    let (mut open, mut participants) = (Vec::new(), Vec::new());
    for transaction in client.get("open").items() {
        let is_read_write = transaction.name() == "ReadWrite";
        let phase = if is_read_write { transaction.get("phase") } else { transaction };
        open.push((key(&transaction), phase.name().to_string()));
        if is_read_write {
            participants.extend(transaction.get("shards").items().iter().map(|shard| (key(&transaction), key(shard))));
        }
    }
    Private {
        open,
        participants,
        pending: client.get("pending").items().iter().map(|it| (key(it), it.seconds())).collect(),
        waits: client.get("waits").items().iter().filter_map(|wait| wait.item(1).number()).collect(),
        leaders: client.get("leaders").item(0).items().iter().map(|it| (key(it), it.number())).collect(),
    }
}

pub(super) fn check(step: &Step<'_>, old: &State<usize, u8>, new: &State<usize, u8>, shards: usize, replicas: usize) {
    if old.is_idle() && new.is_idle() && step.message().is_none() {
        return assert!(step.after().timers.is_empty(), "an idle client must have no timer");
    }
    let (before, after) = (Field::read(old, private), Field::read(new, private));
    check_operations(step, &after);
    check_timeouts(step, &before, &after, usize::from(step.process()) == shards * replicas);
    check_routing(step, &before, &after, replicas);
    for (_, report) in step.indications() {
        let Report::Ended { number, outcome: Err(_), .. } = report else { continue };
        let is_committed = before.waits.contains(&usize::from(*number));
        for (_, shard) in before.participants.iter().filter(|it| it.0 == usize::from(*number) && !is_committed) {
            let is_abort =
                |message: &_| matches!(message, First(Message::Abort(name)) if name.number == u64::from(*number));
            let releases = step.sent().any(|(to, (_, it))| usize::from(to) / replicas == *shard && is_abort(it));
            assert!(releases, "a transaction that fails must release its locks");
        }
    }
}

fn check_operations(step: &Step<'_>, client: &Private) {
    let busy = client.open.iter().filter(|(_, phase)| !matches!(&**phase, "Idle" | "Aborted")).map(|it| it.0);
    assert!(busy.eq(client.pending.iter().map(|it| it.0)), "exactly a busy transaction must have a pending operation");
    let timers =
        step.after().timers.keys().filter_map(|timer| if let Second(it) = timer { Some(*it as usize) } else { None });
    assert!(timers.eq(client.pending.iter().map(|it| it.0)), "exactly a pending operation must have a timer");
    let waiting = Vec::from_iter(client.open.iter().filter(|(_, phase)| phase == "CommitWait").map(|it| it.0));
    assert!(
        waiting.len() == client.waits.len() && client.waits.iter().all(|it| waiting.contains(it)),
        "exactly a commit wait must be queued"
    );
}

fn check_timeouts(step: &Step<'_>, before: &Private, after: &Private, has_timeout: bool) {
    let Some(host) = step.before() else { return };
    for &(number, waited) in &before.pending {
        let has_expired = step.timeout().is_some() && host.timers[&Second(number as u64)] < host.now;
        let waited =
            waited.map(|waited| waited + if has_expired && has_timeout { RETRANSMISSION.as_secs_f64() } else { 0.0 });
        let is_overdue = has_timeout && waited > Some(TIMEOUT.as_secs_f64() - 1e-6);
        let has_given_up = step.indications().any(|(_, report)| {
            matches!(report, Report::Ended { number: ended, outcome: Err(Error::Unavailable | Error::Unknown), .. }
                if usize::from(*ended) == number)
        });
        assert!(
            has_given_up == is_overdue || step.message().is_some(),
            "an operation must fail exactly at its timeout"
        );
        assert!(!is_overdue || after.open.iter().all(|it| it.0 != number), "a timeout must close the transaction");
    }
}

/// A client sends to the leader that has last responded, and to all replicas when it retransmits.
fn check_routing(step: &Step<'_>, before: &Private, after: &Private, replicas: usize) {
    let Some((from, (_, First(message)))) = step.message() else { return };
    let (shard, is_leader) =
        (usize::from(from) / replicas, !matches!(message, Message::Snapshot { is_leader: false, .. }));
    let known = |client: &Private| client.leaders.iter().find(|it| it.0 == shard).and_then(|it| it.1);
    let expected = if is_leader && replicas > 1 { Some(from.into()) } else { known(before) };
    assert_eq!(known(after), expected, "a client must learn the leader from its responses, and only from those");
    let mut receivers = step.sent().map(|(to, _)| usize::from(to)).filter(|to| to / replicas == shard);
    assert!(expected.is_none_or(|leader| receivers.all(|to| to == leader)), "a message must go only to a known leader");
}
