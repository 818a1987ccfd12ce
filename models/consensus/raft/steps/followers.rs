//! A follower's response to `AppendEntries`.

use super::Step;
use synod::consensus::raft::Body;
use synod::consensus::raft::log::Conflict;

pub(super) fn check(step: &Step<'_>) {
    let Some((from, Body::AppendEntries { previous, entries, commit })) = step.received else { return };
    let (before, after) = (&step.before.durable.log, &step.after.durable.log);
    let (base, last) = (before.base().index, before.last().index);
    let conflict = match before.term_at(previous.index) {
        None if previous.index > last => Some(Conflict::Missing { last }),
        Some(term) if term != previous.term => {
            let first = (base + 1..previous.index).find(|index| before.term_at(*index) == Some(term));
            Some(Conflict::Other { term, first: first.unwrap_or(previous.index) })
        }
        _ => None,
    };
    let matched = previous.index + entries.len() as u64;
    let response = match conflict {
        Some(conflict) => Body::Rejected { previous: previous.index, conflict },
        None => Body::Appended { matched },
    };
    assert_eq!(step.sent.last(), Some(&(from, &response)), "a follower must report how its log matches");
    if conflict.is_some() {
        return assert!(before == after && step.before.commit == step.after.commit, "a rejection must change nothing");
    }
    assert_eq!(step.after.commit, step.before.commit.max(matched.min(*commit)), "a follower must apply what matches");
    let mut received = (previous.index + 1..).zip(entries.iter());
    let has_news = received.any(|(index, entry)| index > base && before.get(index) != Some(entry));
    assert_eq!(after.last().index, if has_news { matched } else { last }, "only a conflict must shorten a log");
}
