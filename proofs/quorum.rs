//! Quorum systems: quorums intersect, remain available under the stated failures, and have minimal size.
//!
//! Each law takes the function under test as a parameter, so that `quorum/mutants.rs` can apply it to mutants.

use synod::quorum::{
    Byzantine, Grid, Majority, ProcessSet, Quorums, ReadWrite, byzantine_quorum, disjoint_pair, holds_column,
    holds_one_of, holds_row, majority, masking_quorum, thresholds_meet, tolerates_lies, tolerates_unsigned_lies,
};

use crate::choices::{all_under_kani, any_set, any_such, any_within};

#[cfg(all(test, not(kani)))]
mod mutants;

/// The maximum number of processes whose subsets are covered.
const PROCESSES: usize = all_under_kani(7);

/// A higher limit for cases that seven processes cannot cover: a 3 × 3 grid, and masking quorums with two Byzantine
/// processes.
const MANY_PROCESSES: usize = all_under_kani(9);

fn any_size() -> usize {
    any_within("processes", 1..=PROCESSES)
}

/// Any set of at least `size` of the processes.
fn any_set_of(name: &'static str, processes: usize, size: usize) -> ProcessSet {
    any_such(|| any_set(name, processes), |set| set.len() >= size)
}

/// Any set of at most `most` of the processes.
fn any_few_of(name: &'static str, processes: usize, most: usize) -> ProcessSet {
    any_such(|| any_set(name, processes), |set| set.len() <= most)
}

// ---- The laws of every quorum system. Sets may also include one non-member, the "stranger". ----

fn universe(system: &impl Quorums) -> usize {
    ProcessSet::LIMIT.min(system.processes() + 1)
}

/// Every read quorum and every write quorum share a member of the system.
fn reads_meet_writes(system: &impl Quorums) {
    let universe = universe(system);
    let read = any_such(|| any_set("read", universe), |answered| system.is_read_quorum(*answered));
    let written = any_such(|| any_set("written", universe), |answered| system.is_write_quorum(*answered));
    let members = ProcessSet::all(system.processes());
    assert!(!read.intersection(written).intersection(members).is_empty(), "a read may miss a write");
    kani::cover!(read.intersection(written).len() == 1, "a read and a write share just one process");
}

/// Monotonicity: a superset of a quorum is a quorum.
fn answers_only_help(system: &impl Quorums) {
    let universe = universe(system);
    let fewer = any_set("fewer", universe);
    let another = any_within("another", 0..=universe - 1);
    let more = fewer.union(ProcessSet::from_bits(1 << another));
    assert!(!system.is_read_quorum(fewer) || system.is_read_quorum(more), "an answer spoilt a read quorum");
    assert!(!system.is_write_quorum(fewer) || system.is_write_quorum(more), "an answer spoilt a write quorum");
    kani::cover!(!system.is_write_quorum(fewer) && system.is_write_quorum(more), "an answer completes a quorum");
}

/// A process outside the system has no vote in it.
fn strangers_do_not_count(system: &impl Quorums) {
    let answered = any_set("answered", universe(system));
    let members = answered.intersection(ProcessSet::all(system.processes()));
    assert_eq!(system.is_read_quorum(answered), system.is_read_quorum(members), "a stranger voted");
    assert_eq!(system.is_write_quorum(answered), system.is_write_quorum(members), "a stranger voted");
    kani::cover!(answered != members && !system.is_write_quorum(members), "a stranger answers before a quorum has");
}

/// The set of all members is a read quorum and a write quorum.
fn all_together_are_a_quorum(system: &impl Quorums) {
    let members = ProcessSet::all(system.processes());
    assert!(system.is_read_quorum(members), "all together cannot read");
    assert!(system.is_write_quorum(members), "all together cannot write");
    kani::cover!(members.len() > 2, "the system has several processes");
}

/// Harnesses for the laws of every quorum system, for any system that an expression chooses.
macro_rules! quorum_system {
    ($name:ident: $any:expr) => {
        mod $name {
            use super::*;

            #[kani::proof]
            #[kani::unwind(65)]
            fn reads_meet_writes() {
                super::reads_meet_writes(&$any);
            }

            #[kani::proof]
            #[kani::unwind(65)]
            fn answers_only_help() {
                super::answers_only_help(&$any);
            }

            #[kani::proof]
            #[kani::unwind(65)]
            fn strangers_do_not_count() {
                super::strangers_do_not_count(&$any);
            }

            #[kani::proof]
            #[kani::unwind(65)]
            fn all_together_are_a_quorum() {
                super::all_together_are_a_quorum(&$any);
            }
        }
    };
}

quorum_system!(majorities: Majority::new(any_size()));
quorum_system!(thresholds: any_read_write());
quorum_system!(byzantine: any_byzantine());
quorum_system!(masking: any_masking());
quorum_system!(grids: any_grid());

fn any_read_write() -> ReadWrite {
    let processes = any_size();
    let read = any_within("read threshold", 0..=PROCESSES);
    let write = any_within("write threshold", 0..=PROCESSES);
    accepted(ReadWrite::new(processes, read, write))
}

fn any_byzantine() -> Byzantine {
    accepted(Byzantine::new(any_size(), any_within("faulty", 0..=PROCESSES)))
}

fn any_masking() -> Byzantine {
    accepted(Byzantine::masking(any_within("processes", 1..=MANY_PROCESSES), any_within("faulty", 0..=PROCESSES)))
}

fn any_grid() -> Grid {
    let (rows, columns) = any_shape();
    accepted(Grid::new(rows, columns))
}

/// Any shape of a small grid: rows and columns.
fn any_shape() -> (usize, usize) {
    let rows = any_within("rows", 1..=MANY_PROCESSES);
    (rows, any_within("columns", 1..=MANY_PROCESSES / rows))
}

/// Unwraps a constructor's result, and prunes the run if it is an error.
fn accepted<T, E>(built: Result<T, E>) -> T {
    kani::assume(built.is_ok());
    match built {
        Ok(system) => system,
        Err(_) => unreachable!("assumed to be built"),
    }
}

// ---- Majorities ----

/// Two sets, each as large as a majority, have a process in common.
fn two_majorities_meet(majority: fn(usize) -> usize) {
    let processes = any_size();
    let one = any_set_of("one", processes, majority(processes));
    let other = any_set_of("other", processes, majority(processes));
    assert!(!one.intersection(other).is_empty(), "two majorities do not meet");
    kani::cover!(processes > 2 && one.intersection(other).len() == 1, "two majorities share just one process");
}

/// If fewer than half of the processes do not respond, the others form a majority.
fn a_minority_may_be_silent(majority: fn(usize) -> usize) {
    let processes = any_size();
    let silent = any_such(|| any_set("silent", processes), |silent| silent.len() < processes - silent.len());
    let rest = ProcessSet::all(processes).difference(silent);
    assert!(rest.len() >= majority(processes), "a minority keeps the others from a majority");
    kani::cover!(!silent.is_empty() && rest.len() == majority(processes), "just a majority answers");
}

/// A majority outnumbers the remaining processes, and is the smallest set that does.
fn a_majority_just_outnumbers_the_rest(majority: fn(usize) -> usize) {
    let processes = any_within("processes", 1..=ProcessSet::LIMIT);
    let members = majority(processes);
    assert!(members <= processes, "there are not as many processes as a majority has");
    assert!(members > processes - members, "a majority does not outnumber the rest");
    assert!(members - 1 <= processes - (members - 1), "a smaller set is a majority already");
    kani::cover!(processes == ProcessSet::LIMIT, "the system has the most processes");
}

#[kani::proof]
#[kani::unwind(2)]
fn two_majorities_of_one_system_meet() {
    two_majorities_meet(majority);
}

#[kani::proof]
#[kani::unwind(2)]
fn a_majority_answers_while_a_minority_is_silent() {
    a_minority_may_be_silent(majority);
}

#[kani::proof]
#[kani::unwind(2)]
fn a_majority_is_least_for_every_number_of_processes() {
    a_majority_just_outnumbers_the_rest(majority);
}

// ---- Thresholds ----

/// If `meet` accepts the thresholds, every read quorum intersects every write quorum.
fn sets_that_reach_the_thresholds_meet(meet: fn(usize, usize, usize) -> bool) {
    let (processes, read, write) = any_thresholds();
    kani::assume(meet(processes, read, write));
    let read = any_set_of("read", processes, read);
    let written = any_set_of("written", processes, write);
    assert!(!read.intersection(written).is_empty(), "a read may miss a write");
    kani::cover!(read != written && read.intersection(written).len() == 1, "the sets share just one process");
}

/// If `meet` rejects the thresholds, the first `read` and the last `write` processes are disjoint.
fn thresholds_are_refused_for_a_reason(meet: fn(usize, usize, usize) -> bool) {
    let (processes, read, write) = any_thresholds();
    kani::assume(!meet(processes, read, write));
    let first = ProcessSet::all(read);
    let last = ProcessSet::all(processes).difference(ProcessSet::all(processes - write));
    assert!(first.intersection(last).is_empty(), "thresholds were refused that always meet");
    kani::cover!(read > 0 && write > 0 && read + write == processes, "the thresholds are short by one");
}

/// Returns any number of processes, and read and write thresholds that do not exceed it.
fn any_thresholds() -> (usize, usize, usize) {
    let processes = any_size();
    (processes, any_within("read threshold", 0..=processes), any_within("write threshold", 0..=processes))
}

#[kani::proof]
#[kani::unwind(2)]
fn thresholds_that_meet_do() {
    sets_that_reach_the_thresholds_meet(thresholds_meet);
}

#[kani::proof]
#[kani::unwind(2)]
fn thresholds_that_do_not_meet_leave_room_for_two() {
    thresholds_are_refused_for_a_reason(thresholds_meet);
}

// ---- Configurations ----

/// The number of processes in the configurations that are enumerated, with two quorums of each kind.
const CONFIGURED: usize = all_under_kani(4);

fn any_two(first: &'static str, second: &'static str) -> [ProcessSet; 2] {
    [any_set(first, CONFIGURED), any_set(second, CONFIGURED)]
}

/// If no disjoint pair is reported, every read quorum intersects every write quorum. A reported pair comes from the
/// lists, and is disjoint.
fn a_disjoint_pair_is_found_where_there_is_one(
    disjoint_pair: fn(&[ProcessSet], &[ProcessSet]) -> Option<(ProcessSet, ProcessSet)>,
) {
    let reads = any_two("first read quorum", "second read quorum");
    let writes = any_two("first write quorum", "second write quorum");
    match disjoint_pair(&reads, &writes) {
        Some((read, write)) => {
            assert!(reads.contains(&read) && writes.contains(&write), "a pair was made up");
            assert!(read.intersection(write).is_empty(), "a pair that meets was called disjoint");
        }
        None => {
            let read = reads[any_within("of the reads", 0..=1)];
            let write = writes[any_within("of the writes", 0..=1)];
            assert!(!read.intersection(write).is_empty(), "a read may miss a write");
        }
    }
    kani::cover!(reads[0] != reads[1] && disjoint_pair(&reads, &writes).is_none(), "different quorums are accepted");
}

/// A set holds one of the quorums unless it misses a process of each of them.
fn a_quorum_is_held_unless_each_misses_a_process(holds_one_of: fn(&[ProcessSet], ProcessSet) -> bool) {
    let quorums = any_two("first quorum", "second quorum");
    let answered = any_set("answered", CONFIGURED);
    let silent = ProcessSet::all(CONFIGURED).difference(answered);
    let [first, second] = quorums.map(|quorum| !quorum.intersection(silent).is_empty());
    assert_eq!(!holds_one_of(&quorums, answered), first && second, "the quorum test gives the wrong result");
    kani::cover!(first && !second, "only the second quorum has answered");
}

#[kani::proof]
#[kani::unwind(4)]
fn configurations_are_refused_only_for_a_disjoint_pair() {
    a_disjoint_pair_is_found_where_there_is_one(disjoint_pair);
}

#[kani::proof]
#[kani::unwind(4)]
fn a_configuration_holds_what_has_answered_entirely() {
    a_quorum_is_held_unless_each_misses_a_process(holds_one_of);
}

// ---- Byzantine quorums ----

/// Returns a system that is small enough to enumerate its subsets: the number of processes, the fault bound, and the
/// set of Byzantine processes.
fn any_liars(most_processes: usize, tolerates: fn(usize, usize) -> bool) -> (usize, usize, ProcessSet) {
    let (processes, faulty) = any_faulty(most_processes);
    kani::assume(tolerates(processes, faulty));
    (processes, faulty, any_few_of("liars", processes, faulty))
}

/// Returns any number of processes, and any fault bound up to that number.
fn any_faulty(most_processes: usize) -> (usize, usize) {
    let processes = any_within("processes", 1..=most_processes);
    (processes, any_within("faulty", 0..=processes))
}

/// Any two quorums share a correct process, whichever processes are Byzantine.
fn two_quorums_share_a_correct_process(quorum: fn(usize, usize) -> usize) {
    let (processes, faulty, liars) = any_liars(PROCESSES, tolerates_lies);
    let one = any_set_of("one", processes, quorum(processes, faulty));
    let other = any_set_of("other", processes, quorum(processes, faulty));
    assert!(!one.intersection(other).is_subset(liars), "two quorums share only Byzantine processes");
    kani::cover!(!one.intersection(other).intersection(liars).is_empty(), "two quorums share a Byzantine process");
}

/// Any two quorums share more than `faulty` correct processes, whichever processes are Byzantine.
fn two_quorums_outvote_the_liars(quorum: fn(usize, usize) -> usize) {
    let (processes, faulty, liars) = any_liars(MANY_PROCESSES, tolerates_unsigned_lies);
    let one = any_set_of("one", processes, quorum(processes, faulty));
    let other = any_set_of("other", processes, quorum(processes, faulty));
    assert!(one.intersection(other).difference(liars).len() > faulty, "Byzantine processes can win a vote");
    kani::cover!(!one.intersection(other).intersection(liars).is_empty(), "two quorums share a Byzantine process");
}

/// The correct processes form a quorum, even if no Byzantine process responds.
fn the_correct_are_a_quorum(quorum: fn(usize, usize) -> usize, tolerates: fn(usize, usize) -> bool) {
    let (processes, faulty, liars) = any_liars(MANY_PROCESSES, tolerates);
    let correct = ProcessSet::all(processes).difference(liars);
    assert!(correct.len() >= quorum(processes, faulty), "the correct processes are not a quorum");
    kani::cover!(!liars.is_empty() && correct.len() == quorum(processes, faulty), "all correct processes are needed");
}

/// Two quorums share at least `least(faulty)` processes, since their sizes together exceed the total by that number.
/// Quorums with one member fewer would not.
fn quorums_overlap_by_just(least: fn(usize) -> usize, quorum: fn(usize, usize) -> usize) {
    let processes = any_within("processes", 1..=ProcessSet::LIMIT);
    let faulty = any_within("faulty", 0..=ProcessSet::LIMIT);
    let members = quorum(processes, faulty);
    assert!(members + members >= processes + least(faulty), "two quorums need not share enough");
    let fewer = members - 1;
    assert!(fewer + fewer < processes + least(faulty), "smaller quorums would share enough");
    kani::cover!(faulty > 0 && members < processes, "a quorum can spare a process");
}

/// A fault bound is tolerated if and only if any two sets of `processes - faulty` responses, the most that a client can
/// wait for, share `least(faulty)` processes. The first and the last processes have the smallest overlap.
fn tolerance_is_exact(least: fn(usize) -> usize, tolerates: fn(usize, usize) -> bool) {
    let (processes, faulty) = any_faulty(ProcessSet::LIMIT);
    let first = ProcessSet::all(processes - faulty);
    let last = ProcessSet::all(processes).difference(ProcessSet::all(faulty));
    let enough = first.intersection(last).len() >= least(faulty);
    assert!(enough || !tolerates(processes, faulty), "the fault bound is too high");
    assert!(!enough || tolerates(processes, faulty), "the fault bound is too low");
    kani::cover!(faulty > 0 && tolerates(processes, faulty), "a fault is tolerated");
}

/// Returns the overlap that guarantees one correct process.
fn one_correct(faulty: usize) -> usize {
    faulty + 1
}

/// Returns the overlap in which the correct processes outnumber all Byzantine ones.
fn more_correct_than_faulty(faulty: usize) -> usize {
    faulty + faulty + 1
}

#[kani::proof]
#[kani::unwind(2)]
fn two_byzantine_quorums_meet_in_a_correct_process() {
    two_quorums_share_a_correct_process(byzantine_quorum);
}

#[kani::proof]
#[kani::unwind(2)]
fn two_masking_quorums_share_more_correct_than_faulty() {
    two_quorums_outvote_the_liars(masking_quorum);
}

#[kani::proof]
#[kani::unwind(2)]
fn correct_processes_are_a_byzantine_quorum() {
    the_correct_are_a_quorum(byzantine_quorum, tolerates_lies);
}

#[kani::proof]
#[kani::unwind(2)]
fn correct_processes_are_a_masking_quorum() {
    the_correct_are_a_quorum(masking_quorum, tolerates_unsigned_lies);
}

#[kani::proof]
#[kani::unwind(2)]
fn a_byzantine_quorum_is_least_for_every_number_of_processes() {
    quorums_overlap_by_just(one_correct, byzantine_quorum);
}

#[kani::proof]
#[kani::unwind(2)]
fn a_masking_quorum_is_least_for_every_number_of_processes() {
    quorums_overlap_by_just(more_correct_than_faulty, masking_quorum);
}

#[kani::proof]
#[kani::unwind(2)]
fn fewer_than_a_third_may_lie() {
    tolerance_is_exact(one_correct, tolerates_lies);
}

#[kani::proof]
#[kani::unwind(2)]
fn fewer_than_a_quarter_may_lie_unsigned() {
    tolerance_is_exact(more_correct_than_faulty, tolerates_unsigned_lies);
}

// ---- Grids ----

/// Takes the numbers of rows and columns, and returns whether a set of processes contains a full row or column.
type HoldsLine = fn(usize, usize, ProcessSet) -> bool;

/// A set with a full row and a set with a full column have a process in common.
fn rows_meet_columns(holds_row: HoldsLine, holds_column: HoldsLine) {
    let (rows, columns) = any_shape();
    let read = any_such(|| any_set("read", rows * columns), |answered| holds_row(rows, columns, *answered));
    let written = any_such(|| any_set("written", rows * columns), |answered| holds_column(rows, columns, *answered));
    assert!(!read.intersection(written).is_empty(), "a row does not meet a column");
    kani::cover!(rows > 1 && columns > 1 && read.intersection(written).len() == 1, "a row crosses a column");
}

/// A set holds a line (a row or column) if and only if it contains all its processes. `line` maps a process ID and the
/// number of columns to the process's line; `length` maps the numbers of rows and columns to a line's length.
fn a_line_is_held_when_it_is_full(
    holds_line: HoldsLine,
    line: fn(usize, usize) -> usize,
    length: fn(usize, usize) -> usize,
) {
    let (rows, columns) = any_shape();
    let answered = any_set("answered", rows * columns);
    let mut on_line = [0; MANY_PROCESSES];
    let mut process = 0;
    while process < rows * columns {
        on_line[line(process, columns)] += usize::from(answered.bits() >> process & 1 == 1);
        process += 1;
    }
    let full = on_line.contains(&length(rows, columns));
    assert_eq!(holds_line(rows, columns, answered), full, "the row or column test is wrong");
    kani::cover!(full && rows > 1 && columns > 1 && answered.len() == length(rows, columns), "just one line answers");
}

fn a_row_is_held_when_it_is_full(holds_row: HoldsLine) {
    a_line_is_held_when_it_is_full(holds_row, |process, columns| process / columns, |_, columns| columns);
}

fn a_column_is_held_when_it_is_full(holds_column: HoldsLine) {
    a_line_is_held_when_it_is_full(holds_column, |process, columns| process % columns, |rows, _| rows);
}

#[kani::proof]
#[kani::unwind(65)]
fn rows_of_a_grid_meet_its_columns() {
    rows_meet_columns(holds_row, holds_column);
}

#[kani::proof]
#[kani::unwind(66)]
fn a_row_of_a_grid_is_held_when_it_is_full() {
    a_row_is_held_when_it_is_full(holds_row);
}

#[kani::proof]
#[kani::unwind(66)]
fn a_column_of_a_grid_is_held_when_it_is_full() {
    a_column_is_held_when_it_is_full(holds_column);
}
