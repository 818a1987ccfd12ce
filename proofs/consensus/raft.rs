//! Raft: quorums intersect, including during membership changes; committed entries are on a quorum; votes count once;
//! "at least as up to date" is a total preorder; and a follower's log remains a prefix of a leader's.
//!
//! Each law takes the function under test as a parameter, so that `raft/mutants.rs` can apply it to mutants.

use crate::choices::{all_under_kani, any_set, any_such, any_within};
use synod::consensus::raft::log::{Conflict, Merged, Splice, Terms};
use synod::consensus::raft::{Configuration, Entry, Log, Position, Run, Tally, commit_index, vote};
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;

#[cfg(all(test, not(kani)))]
mod mutants;

/// The number of processes. All their subsets are enumerated.
const PROCESSES: usize = 4;
/// The maximum log length.
const ENTRIES: usize = 4;

fn any_voters(name: &'static str) -> ProcessSet {
    any_such(|| any_set(name, PROCESSES), |voters| !voters.is_empty())
}

fn simple(voters: ProcessSet) -> Configuration {
    Configuration::new(voters).expect("there are voters")
}

fn joint(old: ProcessSet, new: ProcessSet) -> Configuration {
    simple(old).towards(simple(new)).expect("neither is joint")
}

/// A quorum of the joint configuration intersects every quorum of the old, the new and the joint configuration.
fn old_and_new_quorums_meet(is_quorum: fn(Configuration, ProcessSet) -> bool) {
    let any = |name| any_set(name, all_under_kani(PROCESSES));
    let [old, new] = ["old voters", "new voters"].map(|name| any_such(|| any(name), |voters| !voters.is_empty()));
    let (one, other) = (any("one"), any("other"));
    let during = joint(old, new);
    let decides = is_quorum(simple(old), other) || is_quorum(during, other) || is_quorum(simple(new), other);
    assert!(
        !is_quorum(during, one) || !decides || !one.intersection(other).is_empty(),
        "two disjoint sets of servers decide"
    );
    assert!(is_quorum(during, old.union(new)), "all voters together decide nothing");
    kani::cover!(old != new && one != other && is_quorum(during, one) && decides, "two sets decide during a change");
}

/// Returns whether `such` holds for more than half of the voters, by direct counting.
fn is_most(voters: ProcessSet, such: impl Fn(usize) -> bool) -> bool {
    let voting = |process: &usize| voters.contains(Id::from(*process));
    let all = (0..PROCESSES).filter(voting).count();
    2 * (0..PROCESSES).filter(voting).filter(|process| such(*process)).count() > all
}

/// `reached` returns the highest index that majorities of both the old and the new voters have.
fn what_is_reached_is_on_a_quorum(reached: fn(Configuration, [u64; PROCESSES]) -> u64) {
    let (old, new) = (any_voters("old voters"), any_voters("new voters"));
    let mut indices = [0; PROCESSES];
    for index in &mut indices {
        *index = any_within("index", 0..=2) as u64;
    }
    let index = reached(joint(old, new), indices);
    let both = |index| [old, new].iter().all(|voters| is_most(*voters, |process| indices[process] >= index));
    assert!(both(index), "an index counts as reached that is not on a majority of old and new voters");
    assert!(!both(index + 1), "an index does not count as reached that is on a majority of old and new voters");
    kani::cover!(old != new && index > indices[0], "a quorum is ahead of a server during a change");
}

/// Returns the terms of a full-length log, in non-decreasing order.
fn any_terms(name: &'static str) -> [u64; ENTRIES] {
    let any = || std::array::from_fn(|_| any_within(name, 1..=2) as u64);
    any_such(any, |terms: &[u64; ENTRIES]| terms.is_sorted())
}

type Committed = fn(Configuration, &ArrayLog, u64, u64, [u64; 3]) -> u64;

/// A leader of term 2 commits the last entry of its own term that a majority has. It never commits by counting replicas
/// of an earlier term's entry, and its commit index never decreases. During a membership change, both majorities must
/// have the entry. Any committed prefix may be compacted.
fn an_entry_of_the_own_term_is_committed(committed: Committed) {
    let terms = any_terms("term");
    let matched: [u64; 3] = std::array::from_fn(|_| any_within("matched", 0..=ENTRIES) as u64);
    let before = any_within("committed", 0..=ENTRIES) as u64;
    let log = ArrayLog { terms, base: any_within("compacted", 0..=before as usize), length: ENTRIES };
    let (old, new) = (ProcessSet::all(3), ProcessSet::all(any_within("new voters", 1..=3)));
    let commit = committed(if old == new { simple(old) } else { joint(old, new) }, &log, 2, before, matched);
    let on_most = |index: u64| [old, new].iter().all(|voters| is_most(*voters, |process| matched[process] >= index));
    let may_commit = |index: &u64| terms[*index as usize - 1] == 2 && on_most(*index);
    let last = (1..=ENTRIES as u64).rev().find(may_commit).unwrap_or(0);
    assert_eq!(commit, before.max(last), "not the last entry of the own term that a majority has");
    kani::cover!(old != new && log.base > 0 && commit > before, "a compacted log commits during a change");
}

/// A candidate wins exactly with a majority of the voters. Duplicate votes and votes of non-voters do not count.
fn a_vote_counts_once(has_won: fn(Configuration, [usize; 3]) -> bool) {
    let voters = any_voters("voters");
    let votes: [usize; 3] = std::array::from_fn(|_| any_within("vote", 0..=PROCESSES));
    let won = is_most(voters, |process| votes.contains(&process));
    assert_eq!(has_won(simple(voters), votes), won, "votes were not counted one by one");
    kani::cover!(!won && votes[0] == votes[1] && voters.contains(Id::from(votes[0])), "a repeated vote does not win");
}

fn any_position() -> Position {
    Position { term: any_within("term", 0..=2) as u64, index: any_within("index", 0..=2) as u64 }
}

/// "At least as up to date" is total and transitive. A later last term wins regardless of length.
fn up_to_date_is_a_total_preorder(is_up_to_date: fn(Position, Position) -> bool) {
    let (a, b, c) = (any_position(), any_position(), any_position());
    assert!(is_up_to_date(a, b) || is_up_to_date(b, a), "two logs cannot be compared");
    assert!(!(is_up_to_date(a, b) && is_up_to_date(b, c)) || is_up_to_date(a, c), "the order is not transitive");
    assert!(a.term <= b.term || !is_up_to_date(b, a), "a log that ends in an earlier term is as up to date");
    assert!(
        a.term != b.term || a.index <= b.index || !is_up_to_date(b, a),
        "a shorter log of the term is as up to date"
    );
    kani::cover!(a.term > b.term && a.index < b.index, "the shorter log has the later term");
}

/// Two logs that satisfy Log Matching: after a common prefix, no two entries have the same index and term.
struct Matching {
    follower: Log<u8>,
    leader: Log<u8>,
}

/// The terms of a log whose first `base` entries are compacted.
#[derive(Clone, Copy)]
struct ArrayLog {
    terms: [u64; ENTRIES],
    base: usize,
    length: usize,
}

impl Terms for ArrayLog {
    fn bounds(&self) -> (u64, u64) {
        (self.base as u64, self.length as u64)
    }

    fn term(&self, index: u64) -> Option<u64> {
        let index = index as usize;
        (self.base..=self.length).contains(&index).then(|| if index == 0 { 0 } else { self.terms[index - 1] })
    }
}

impl Splice<(), &[Entry<()>]> for ArrayLog {
    fn splice(&mut self, last: u64, entries: &[Entry<()>], skipped: usize) {
        assert!(self.term(last).is_some(), "compacted entries are replaced, or a gap is left");
        self.length = last as usize;
        for entry in &entries[skipped..] {
            self.terms[self.length] = entry.term;
            self.length += 1;
        }
    }
}

/// Returns a follower's and a leader's log that match, and the length of their common prefix.
fn any_matching_terms() -> (ArrayLog, ArrayLog, usize) {
    let any = |name| ArrayLog { terms: any_terms(name), base: 0, length: any_within("length", 0..=ENTRIES) };
    let (follower, leader) = (any("the follower's term"), any("the leader's term"));
    let is_equal = |place: usize| follower.terms[place] == leader.terms[place];
    let common = (0..follower.length.min(leader.length)).rfind(|place| is_equal(*place)).map_or(0, |place| place + 1);
    kani::assume((0..common).all(is_equal));
    (follower, leader, common)
}

type ArrayMerge = fn(&mut ArrayLog, Position, &[Entry<()>]) -> Option<Merged>;

/// Log matching for the body of [`Log::merge`]: a follower accepts entries exactly if they extend the common prefix,
/// and replaces exactly what follows that prefix. Its log stays, or becomes a prefix of the leader's. Only committed
/// entries are compacted, so those are in the common prefix.
fn a_merge_changes_only_what_follows_the_common_prefix(merge: ArrayMerge) {
    let (before, leader, common) = any_matching_terms();
    let mut follower = ArrayLog { base: any_within("compacted", 0..=common), ..before };
    let end = any_within("last entry", 0..=leader.length);
    let from = any_within("previous", 0..=end);
    let previous = Position { term: leader.term(from as u64).expect("it is in the leader's log"), index: from as u64 };
    let merged = merge(&mut follower, previous, &leader.terms.map(|term| Entry { term, payload: () })[from..end]);
    assert_eq!(merged.is_some(), from <= common, "the consistency check is wrong");
    let expected = Merged { matched: end as u64, changed_from: (end > common).then_some(common as u64 + 1) };
    assert!(merged.is_none_or(|merged| merged == expected), "the wrong entries are replaced");
    let result = if from <= common && common < end { ArrayLog { length: end, ..leader } } else { before };
    let has_terms = (0..result.length).all(|index| follower.terms[index] == result.terms[index]);
    assert!(follower.length == result.length && has_terms, "the merged log is wrong");
    kani::cover!(merged.is_some() && follower.base > 0 && common < end.min(before.length), "a conflict is overwritten");
}

fn real_merge(log: &mut ArrayLog, previous: Position, entries: &[Entry<()>]) -> Option<Merged> {
    log.merge_entries(previous, entries).ok()
}

fn any_matching() -> Matching {
    let (follower, leader, alike) = any_matching_terms();
    let log = |terms: &[u64], own: u8| {
        let payload = |place: usize| if place < alike { 0 } else { own };
        let mut log = Log::default();
        let entry = |(place, term): (usize, &u64)| Entry { term: *term, payload: payload(place) };
        log.append(terms.iter().enumerate().map(entry).collect());
        log
    };
    Matching { follower: log(&follower.terms[..follower.length], 1), leader: log(&leader.terms[..leader.length], 2) }
}

type Merge = fn(&mut Log<u8>, Position, Run<u8>) -> Result<Merged, Conflict>;

/// The inductive step of Log Matching: whichever entries a leader sends, the follower's log stays unchanged or becomes
/// a prefix of the leader's, and so matches every log that the leader's matches. The follower holds every entry that it
/// acknowledges, and keeps the entries that it shared with the leader.
fn a_merge_keeps_logs_matching(merge: Merge) {
    let Matching { mut follower, leader } = any_matching();
    let before = follower.clone();
    let from = any_within("previous", 0..=ENTRIES) as u64;
    let count = any_within("entries", 0..=ENTRIES) as u64;
    kani::assume(from <= leader.last().index);
    let previous = leader.position_at(from).expect("it is in the leader's log");
    let sent: Run<_> = leader.entries(from + 1..=from + count).cloned().collect();
    let end = from + sent.len() as u64;
    let result = merge(&mut follower, previous, sent);
    let is_beginning = follower.iter().zip(leader.iter()).filter(|(one, other)| one == other).count() == follower.len();
    assert!(follower == before || is_beginning, "the log is neither what it was nor a beginning of the leader's");
    assert!(follower.agrees_up_to(&leader) >= before.agrees_up_to(&leader), "entries of the leader's are gone");
    match result {
        Ok(merged) => {
            assert_eq!(merged.matched, end, "not what was sent is acknowledged");
            assert!(follower.agrees_up_to(&leader) >= end, "what is acknowledged is not there");
        }
        Err(_) => assert!(before.agrees_up_to(&leader) < from, "entries are refused that fit"),
    }
    kani::cover!(follower.len() < before.len(), "a conflict truncates the log");
}

fn real_reached(configuration: Configuration, indices: [u64; PROCESSES]) -> u64 {
    configuration.reached_by_quorum(|process| indices[usize::from(process)])
}

fn real_committed(configuration: Configuration, log: &ArrayLog, term: u64, commit: u64, matched: [u64; 3]) -> u64 {
    commit_index(configuration, log, term, commit, |process| matched[usize::from(process)])
}

fn real_victory(configuration: Configuration, votes: [usize; 3]) -> bool {
    let mut tally = Tally::default();
    votes.into_iter().for_each(|voter| tally.count(Id::from(voter)));
    tally.has_won(configuration)
}

#[kani::proof]
#[kani::unwind(6)]
fn quorums_of_old_and_new_voters_meet() {
    old_and_new_quorums_meet(Configuration::is_quorum);
}

#[kani::proof]
#[kani::unwind(6)]
fn what_a_quorum_has_reached() {
    what_is_reached_is_on_a_quorum(real_reached);
}

#[kani::proof]
#[kani::unwind(6)]
fn what_a_leader_commits() {
    an_entry_of_the_own_term_is_committed(real_committed);
}

#[kani::proof]
#[kani::unwind(6)]
fn votes_are_counted_once() {
    a_vote_counts_once(real_victory);
}

#[kani::proof]
#[kani::unwind(4)]
fn the_relation_up_to_date_is_a_total_preorder() {
    up_to_date_is_a_total_preorder(vote::is_up_to_date);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn logs_that_match_still_match_after_a_merge() {
    a_merge_keeps_logs_matching(Log::merge);
}

#[kani::proof]
#[kani::unwind(6)]
fn log_matching() {
    a_merge_changes_only_what_follows_the_common_prefix(real_merge);
}
