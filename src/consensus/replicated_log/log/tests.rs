use super::*;
use crate::random::Random;
use proptest::prelude::*;
use stateright::actor::Id;

/// The reference model of a log: a plain vector.
#[derive(Clone, Debug, Default, PartialEq)]
struct Plain {
    base: Position,
    entries: Vec<Entry<u8>>,
}

#[derive(Clone, Debug)]
enum Change {
    /// Appends entries, each given as a term increment and a payload.
    Append(Vec<(u64, u8)>),
    /// Removes this many entries from the end.
    Truncate(usize),
    /// Compacts this many entries.
    Compact(usize),
    /// Continues from an older copy, this many changes ago.
    Return(usize),
}

fn changes() -> impl Strategy<Value = Vec<Change>> {
    let entries = proptest::collection::vec((0..2_u64, 0..3_u8), 0..5);
    let change = prop_oneof![
        6 => entries.prop_map(Change::Append),
        2 => (0..6_usize).prop_map(Change::Truncate),
        1 => (0..6_usize).prop_map(Change::Compact),
        1 => (0..8_usize).prop_map(Change::Return),
    ];
    proptest::collection::vec(change, 0..40)
}

impl Plain {
    fn change(&mut self, log: &mut Log<u8>, change: &Change) {
        let last = log.last();
        match change {
            Change::Append(entries) => {
                let mut term = last.term;
                let entries: Vec<_> = entries
                    .iter()
                    .map(|(more, payload)| {
                        term += more;
                        Entry { term, payload: *payload }
                    })
                    .collect();
                log.append(entries.clone().into());
                self.entries.extend(entries);
            }
            Change::Truncate(count) => {
                let kept = self.entries.len().saturating_sub(*count);
                log.truncate(self.base.index + kept as u64);
                self.entries.truncate(kept);
            }
            Change::Compact(count) => {
                let gone = self.entries.len().min(*count);
                let index = self.base.index + gone as u64;
                log.compact(index);
                let term = self.entries.drain(..gone).next_back().map_or(self.base.term, |entry| entry.term);
                self.base = Position { term, index };
            }
            Change::Return(_) => {}
        }
    }
}

/// Returns the log and its reference model after each change.
fn histories(changes: &[Change]) -> Vec<(Log<u8>, Plain)> {
    let mut versions = vec![(Log::default(), Plain::default())];
    for change in changes {
        let back = if let Change::Return(back) = change { *back } else { 0 };
        let (mut log, mut plain) = versions[versions.len().saturating_sub(back + 1)].clone();
        plain.change(&mut log, change);
        versions.push((log, plain));
    }
    versions
}

fn log(terms: &[u64]) -> Log<u8> {
    let mut log = Log::default();
    log.append(terms.iter().map(|term| Entry { term: *term, payload: *term as u8 }).collect());
    log
}

fn position(term: u64, index: u64) -> Position {
    Position { term, index }
}

#[test]
fn prints_its_entries_on_one_line() {
    let mut some = log(&[1, 1, 2]);
    assert_eq!(format!("{some:#?}"), "[1:1, 1:1, 2:2]");
    some.compact(2);
    assert_eq!(format!("{some:?}"), "1.2… [2:2]");
}

/// Chunks reach their largest size after 63 appends in a row, which the property tests below never make.
#[test]
fn a_log_of_full_chunks_behaves_like_its_reference_model() {
    let mut random = Random::new(1);
    let mut log = Log::default();
    let mut plain = Plain::default();
    for round in 0..12 {
        for _ in 0..200 + random.below(64) {
            let run = (0..1 + random.below(3)).map(|_| (0, random.next_number() as u8)).collect();
            plain.change(&mut log, &Change::Append(run));
        }
        let before = log.clone();
        let count = random.below(300);
        plain.change(&mut log, &if round % 3 == 2 { Change::Compact(count) } else { Change::Truncate(count) });
        assert!(log.iter().eq(&plain.entries));
        for (place, entry) in plain.entries.iter().enumerate() {
            let index = plain.base.index + 1 + place as u64;
            assert_eq!(log.get(index), Some(entry));
            assert!(log.entries(index..=index + 2).eq(plain.entries[place..].iter().take(3)));
        }
        assert_eq!(log.agrees_up_to(&before), log.last().index);
    }
}

#[test]
fn a_long_log_is_dropped_without_a_deep_stack() {
    let mut long = Log::default();
    for _ in 0..1_000_000 {
        long.append([Entry { term: 1, payload: () }].into());
    }
    let copy = long.clone();
    long.append([Entry { term: 1, payload: () }].into());
    drop(long);
    assert_eq!(copy.len(), 1_000_000);
}

/// The figure about conflicts in Rudder §2.3.2, read as terms: a follower with a conflicting entry reports the first
/// index of that entry's term.
#[test]
fn a_conflict_reports_the_conflicting_term_and_its_first_index() {
    let follower = log(&[1, 2, 2, 2, 3]);
    assert_eq!(follower.conflict(position(3, 4)), Some(Conflict::Other { term: 2, first: 2 }));
    assert_eq!(follower.conflict(position(4, 7)), Some(Conflict::Missing { last: 5 }));
    assert_eq!(follower.conflict(position(2, 3)), None);
    assert_eq!(follower.conflict(Position::default()), None);
}

#[test]
fn a_leader_skips_a_term_that_it_does_not_have() {
    let leader = log(&[1, 1, 1, 4, 4, 4, 5, 5]);
    assert_eq!(leader.retreat(7, Conflict::Missing { last: 4 }), 4);
    assert_eq!(leader.retreat(7, Conflict::Other { term: 4, first: 4 }), 6);
    assert_eq!(leader.retreat(7, Conflict::Other { term: 2, first: 3 }), 2);
    assert_eq!(leader.retreat(7, Conflict::Other { term: 3, first: 6 }), 3);
    assert_eq!(leader.retreat(1, Conflict::Other { term: 9, first: 1 }), 0);
}

#[test]
fn compacted_entries_match_every_leader() {
    let mut follower = log(&[1, 1, 2]);
    follower.compact(2);
    assert_eq!(follower.conflict(position(1, 1)), None);
    let sent = log(&[1, 1, 2, 2]).entries(2..=4).cloned().collect();
    assert_eq!(follower.merge(position(1, 1), sent), Ok(Merged { matched: 4, changed_from: Some(4) }));
    assert_eq!(follower.iter().map(|entry| entry.term).collect::<Vec<_>>(), [2, 2]);
}

#[test]
#[should_panic(expected = "the terms of a log never decrease")]
fn terms_never_decrease() {
    log(&[2, 1]);
}

#[test]
#[should_panic(expected = "the terms of a log never decrease")]
fn terms_never_decrease_across_appends() {
    log(&[2]).append([Entry { term: 1, payload: 0 }].into());
}

#[test]
fn a_stored_log_whose_terms_decrease_is_refused() {
    for stored in [
        r#"[{"term":0,"index":0},[{"term":2,"payload":0},{"term":1,"payload":0}]]"#,
        r#"[{"term":3,"index":4},[{"term":2,"payload":0}]]"#,
    ] {
        let error = serde_json::from_str::<Log<u8>>(stored).unwrap_err();
        assert!(error.to_string().starts_with("the terms of a log never decrease"), "{error}");
    }
}

#[test]
fn a_fully_compacted_log_is_empty() {
    let mut some = log(&[1, 1]);
    assert!(Log::<u8>::default().is_empty() && !some.is_empty());
    some.compact(2);
    assert!(some.is_empty());
}

#[test]
fn processes_are_renamed_in_its_entries() {
    let of = |process: usize| {
        let mut log = Log::after(position(1, 3));
        log.append([Entry { term: 2, payload: Id::from(process) }].into());
        log
    };
    assert_eq!(of(0).rename(&Renaming::swapping(2, Id::from(0), Id::from(1))), of(1));
}

proptest! {
    #[test]
    fn a_log_behaves_like_its_reference_model(changes in changes()) {
        for (log, plain) in histories(&changes) {
            prop_assert_eq!(log.base(), plain.base);
            prop_assert_eq!(log.len(), plain.entries.len());
            prop_assert!(log.iter().eq(&plain.entries));
            let indices = || (plain.base.index + 1..).take(plain.entries.len());
            for (index, entry) in indices().zip(&plain.entries) {
                prop_assert_eq!(log.get(index), Some(entry));
            }
            prop_assert_eq!(log.get(plain.base.index), None);
            prop_assert_eq!(log.get(log.last().index + 1), None);
            for first in indices() {
                let rest = plain.entries.iter().skip((first - plain.base.index - 1) as usize);
                prop_assert!(log.entries(first..=first + 2).eq(rest.take(3)));
            }
        }
    }

    /// Equality, ordering and the common prefix depend only on the entries, not on how the logs were built.
    #[test]
    fn logs_are_compared_by_content(changes in changes()) {
        let versions = histories(&changes);
        for (one, plain) in &versions {
            for (other, other_plain) in versions.iter().step_by(3) {
                prop_assert_eq!(one == other, plain == other_plain);
                prop_assert_eq!(one.cmp(other).is_eq(), plain == other_plain);
                let first = one.base().index.max(other.base().index) + 1;
                let both = first..=one.last().index.min(other.last().index);
                let agree = both.take_while(|index| one.get(*index) == other.get(*index)).count() as u64;
                prop_assert_eq!(one.agrees_up_to(other), first - 1 + agree);
            }
        }
    }

    #[test]
    fn a_log_round_trips_through_serde(changes in changes()) {
        let (log, _) = histories(&changes).pop().expect("the first version");
        let written = serde_json::to_string(&log).expect("a log can be written");
        prop_assert_eq!(serde_json::from_str::<Log<u8>>(&written).expect("and read"), log);
    }

    /// Both logs satisfy log matching. After a merge the follower has the entries that the leader sent, and keeps later
    /// ones only if it already had all those sent.
    #[test]
    fn a_merge_makes_logs_agree(ours in terms(), theirs in terms(), from in 0..8_usize, count in 0..8_usize) {
        let (mut follower, leader) = matching(&ours, &theirs);
        let before = follower.clone();
        let from = from.min(leader.len()) as u64;
        let sent: Run<_> = leader.entries(from + 1..=from + count as u64).cloned().collect();
        let end = from + sent.len() as u64;
        let previous = leader.position_at(from).expect("it is the leader's");
        match follower.merge(previous, sent) {
            Ok(merged) => {
                prop_assert_eq!(merged.matched, end);
                prop_assert!(follower.agrees_up_to(&leader) >= end);
                prop_assert_eq!(merged.changed_from.is_some(), follower != before);
                if before.agrees_up_to(&leader) >= end {
                    prop_assert_eq!(follower, before);
                } else {
                    prop_assert_eq!(follower.last().index, end);
                }
            }
            Err(_) => {
                prop_assert_eq!(&follower, &before);
                prop_assert!(before.agrees_up_to(&leader) < from);
            }
        }
    }

    /// Following a conflict hint always makes progress, and never skips a matching entry.
    #[test]
    fn a_conflict_hint_moves_toward_the_common_prefix(ours in terms(), theirs in terms(), from in 1..8_u64) {
        let (follower, leader) = matching(&ours, &theirs);
        let from = from.min(leader.last().index);
        let previous = leader.position_at(from).expect("it is the leader's");
        if let Some(conflict) = follower.conflict(previous) {
            let agreeing = leader.retreat(from, conflict);
            prop_assert!(agreeing < from);
            prop_assert!(agreeing >= follower.agrees_up_to(&leader));
        }
    }
}

/// Generates the non-decreasing terms of a log.
fn terms() -> impl Strategy<Value = Vec<u64>> {
    proptest::collection::vec(1..4_u64, 0..7).prop_map(|mut terms| {
        terms.sort_unstable();
        terms
    })
}

/// Returns two logs that satisfy log matching: if both have the same term at an index, they are identical up to it.
/// (The second log takes the first one's terms up to the last such index.)
fn matching(ours: &[u64], theirs: &[u64]) -> (Log<u8>, Log<u8>) {
    let common = (0..ours.len().min(theirs.len())).rev().find(|place| ours[*place] == theirs[*place]);
    let common = common.map_or(0, |place| place + 1);
    let theirs: Vec<_> = ours[..common].iter().chain(&theirs[common..]).copied().collect();
    (log(ours), log(&theirs))
}

/// The base is the exception, because it is committed.
#[test]
fn a_leader_retreats_to_before_the_rejected_index() {
    let mut leader = log(&[1, 1, 1]);
    assert_eq!(leader.retreat(2, Conflict::Missing { last: 7 }), 1);
    leader.compact(2);
    assert_eq!(leader.retreat(2, Conflict::Missing { last: 7 }), 2);
}

#[test]
fn compacting_already_compacted_entries_is_a_no_op() {
    let mut some = log(&[1, 1, 2]);
    some.compact(2);
    let before = some.clone();
    some.compact(1);
    assert_eq!(some, before);
}

#[test]
fn a_compaction_shares_the_later_appends_and_they_are_not_compared() {
    // A payload that is unequal to itself shows a comparison.
    let run = |payload: f32| Run::from([Entry { term: 1, payload }, Entry { term: 1, payload }]);
    let mut whole = Log::default();
    [0.0, f32::NAN, f32::NAN].into_iter().for_each(|payload| whole.append(run(payload)));
    let mut compacted = whole.clone();
    compacted.compact(1);
    assert!(Arc::ptr_eq(&compacted.run(3, 4), &whole.run(3, 4)));
    assert_eq!(compacted.agrees_up_to(&whole), 6);
}

#[test]
fn a_conflict_skips_back_to_the_first_entry_of_a_long_term() {
    assert_eq!(log(&[1, 1, 1, 1, 2, 2, 2]).conflict(position(3, 7)), Some(Conflict::Other { term: 2, first: 5 }));
}

#[test]
fn a_merge_skips_the_entries_that_are_compacted() {
    let (mut follower, leader) = (log(&[1, 1, 1]), log(&[1, 1, 1, 1]));
    follower.compact(3);
    assert_eq!(follower.merge(position(0, 0), leader.run(1, 4)), Ok(Merged { matched: 4, changed_from: Some(4) }));
}
