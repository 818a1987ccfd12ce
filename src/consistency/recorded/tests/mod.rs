//! Tests of the checker of recorded histories against the definition, against stateright's tester, and on histories
//! whose verdict is known by construction.

mod definition;
mod simulator;

use super::*;
use crate::random::Random;
use definition::is_linearizable;
use simulator::{Clients, simulate};
use stateright::semantics::register::{Register as Cell, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

type Records = Vec<Record<u64, u64>>;

/// A register workload that is small enough for the brute-force definition.
const FEW: Clients = Clients {
    clients: 3,
    keys: 1,
    operations: 7,
    values: Some(3),
    lost: 200,
    delay: 8,
    deletes: false,
    compares: false,
    versions: false,
};

/// A workload like those in the tests of services.
const MANY: Clients = Clients {
    clients: 32,
    keys: 16,
    operations: 20_000,
    values: None,
    lost: 10,
    delay: 8,
    deletes: false,
    compares: false,
    versions: false,
};

fn judge(records: &Records) -> Judgement<u64> {
    linearizable(records).expect("good records")
}

fn violation(records: &Records) -> Violation<u64> {
    match judge(records) {
        Judgement::Violated(violation) => violation,
        other => panic!("{other:?}: {records:#?}"),
    }
}

/// Replaces a response by another one of the same kind.
fn swap_answers(records: &mut Records, random: &mut Random) {
    let is_read = |record: &Record<u64, u64>| record.access == Access::Read;
    let is_compare = |record: &Record<u64, u64>| matches!(record.access, Access::CompareAndSet { .. });
    for is_such in [&is_read as &dyn Fn(&_) -> bool, &is_compare] {
        let such = |record: &Record<u64, u64>| record.answered.is_some() && is_such(record);
        let places: Vec<usize> = (0..records.len()).filter(|place| such(&records[*place])).collect();
        if places.len() > 1 && random.below(4) > 0 {
            let [one, other] = [0, 0].map(|_| places[random.below(places.len())]);
            let outcome = records[other].answered.as_ref().expect("an answer").1.clone();
            records[one].answered.as_mut().expect("an answer").1 = outcome;
        }
    }
}

/// Returns the records as seen right after the response of `record`.
fn until(records: &Records, record: usize) -> Records {
    let end = records[record].answered.as_ref().expect("an answer").0;
    let mut known = records.clone();
    for record in &mut known {
        record.answered.take_if(|(answered, _)| *answered > end);
    }
    known.retain(|record| record.called < end);
    known
}

/// Asserts that the checker agrees with the definition, and that it explains a violation. Returns the verdict.
fn compare(records: &Records) -> bool {
    let expected = is_linearizable(records);
    if expected {
        assert_eq!(judge(records), Judgement::Linearizable, "{records:#?}");
        return true;
    }
    let violation = violation(records);
    assert!(violation.is_shortest);
    let end = |record: &Record<u64, u64>| record.answered.as_ref().map(|(answered, _)| *answered);
    let last = end(&records[violation.until]).expect("an answer");
    let of_key = |record: &Record<u64, u64>| record.key == violation.key;
    let on_key: Records = records.iter().filter(|record| of_key(record)).cloned().collect();
    for (place, record) in on_key.iter().enumerate() {
        if end(record).is_some_and(|end| end <= last) {
            let is_last = end(record) == Some(last);
            assert_eq!(is_linearizable(&until(&on_key, place)), !is_last, "at {record}: {violation:?}: {records:#?}");
        }
    }
    let known = until(records, violation.until);
    let concerned: Vec<u64> = violation.concerned.iter().map(|record| records[*record].called).collect();
    let alone: Records = known.into_iter().filter(|record| concerned.contains(&record.called)).collect();
    assert_eq!(alone.len(), concerned.len());
    assert!(!is_linearizable(&alone), "{violation:?}: {records:#?}");
    false
}

/// Compares verdicts on simulated histories, unchanged and with responses swapped. Returns how many of the swapped ones
/// were not linearizable, and how many were.
fn compare_many(clients: Clients, seeds: u64) -> [u64; 2] {
    let mut counts = [0, 0];
    for seed in 0..seeds {
        let mut records = simulate(clients, seed);
        assert!(compare(&records), "a history of an atomic store: {records:#?}");
        swap_answers(&mut records, &mut Random::new(seed));
        counts[usize::from(compare(&records))] += 1;
    }
    counts
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn verdicts_match_the_definition_on_simulated_histories() {
    for values in [Some(2), Some(3), None] {
        for lost in [0, 300] {
            for (deletes, compares, versions) in [
                (false, false, false),
                (true, false, false),
                (true, true, false),
                (false, true, true),
                (true, true, true),
            ] {
                let clients = Clients { values, lost, deletes, compares, versions, ..FEW };
                let [wrong, right] = compare_many(clients, 300);
                assert!(wrong > 10 && right > 100, "{clients:?}: {wrong} and {right}");
            }
        }
    }
}

/// Returns random records that come from no store: arbitrary times, including ties, any responses, and some versions.
fn make_up(random: &mut Random) -> Records {
    let operations = 2 + random.below(5);
    let versions = random.below(3);
    let mut record = |client: usize| {
        let value = |random: &mut Random| random.below(2) as u64;
        let version = |random: &mut Random| (random.below(2) < versions).then(|| random.below(4) as u64);
        let expected = match random.below(3) {
            0 => Expected::Nothing,
            1 => Expected::Value(value(random)),
            _ => Expected::Version(random.below(4) as u64),
        };
        let (access, outcome) = match random.below(8) {
            0..3 => {
                let found = Outcome::Found { value: value(random), version: version(random) };
                (Access::Read, if random.below(4) == 0 { Outcome::Nothing } else { found })
            }
            3..6 => (Access::Write(value(random)), Outcome::Done { version: version(random) }),
            6 => (Access::Delete, Outcome::Done { version: None }),
            _ => {
                let done = Outcome::Done { version: version(random) };
                let outcome = if random.below(2) == 0 { Outcome::Mismatch } else { done };
                (Access::CompareAndSet { expected, new: value(random) }, outcome)
            }
        };
        let called = random.below(12) as u64;
        let answered = (random.below(5) > 0).then(|| (called + random.below(6) as u64, outcome));
        Record { client: client as u64, key: 0, access, called, answered }
    };
    (0..operations).map(&mut record).collect()
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn verdicts_match_the_definition_on_arbitrary_histories() {
    let mut random = Random::new(5);
    let mut counts = [0, 0];
    for _ in 0..20_000 {
        let records = make_up(&mut random);
        let is_explained = judge(&records) == Judgement::Linearizable;
        assert_eq!(is_explained, is_linearizable(&records), "{records:#?}");
        counts[usize::from(is_explained)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 2_000), "{counts:?}");
}

#[test]
fn repeating_pending_operations_refutes_only_violations() {
    let mut refuted = 0;
    for seed in 0..2_000 {
        let clients = Clients { operations: 14, deletes: true, compares: true, versions: seed % 2 == 0, ..FEW };
        let mut records = simulate(clients, seed);
        swap_answers(&mut records, &mut Random::new(seed));
        let problem = Problem::new(&numbered(&Vec::from_iter(records.iter().enumerate())));
        if registers::is_refuted(&problem, &mut { u64::MAX }) {
            assert_ne!(judge(&records), Judgement::Linearizable, "{records:#?}");
            refuted += 1;
        }
    }
    assert!(refuted > 200, "{refuted}");
}

/// Backtracking alone spends them before they are needed, and then exceeds the limit.
#[test]
fn pending_writes_that_take_effect_much_later_are_saved_for_their_reads() {
    let clients = Clients { clients: 3, keys: 1, operations: 8_000, values: Some(30), lost: 20, delay: 400, ..MANY };
    assert_eq!(linearizable_within(&simulate(clients, 1), 300_000), Ok(Judgement::Linearizable));
}

#[test]
fn a_violation_is_found_among_many_pending_writes_of_few_values() {
    let mut records =
        simulate(Clients { clients: 5, keys: 1, operations: 1_000, values: Some(5), lost: 50, ..MANY }, 1);
    let answered = Some((u64::MAX, Outcome::Found { value: 9, version: None }));
    records.push(Record { client: 0, key: 0, access: Access::Read, called: u64::MAX, answered });
    assert_eq!(super::is_linearizable(&records, 300_000), Ok(Some(false)));
}

/// Only the pending write can explain the mismatch. The violation lies elsewhere, so the minimized history must keep
/// that write.
#[test]
fn minimization_keeps_a_write_that_may_explain_a_mismatch() {
    let mut recorder: Recorder<u64, u64> = Recorder::default();
    let done = Outcome::Done { version: None };
    let first = recorder.call(1, 0, Access::Write(1));
    recorder.answer(first, done.clone());
    let second = recorder.call(1, 0, Access::Write(2));
    let compare = recorder.call(2, 0, Access::CompareAndSet { expected: Expected::Value(1), new: 3 });
    recorder.answer(compare, Outcome::Mismatch);
    let read = recorder.call(2, 0, Access::Read);
    recorder.answer(read, Outcome::Found { value: 1, version: None });
    recorder.answer(second, done);
    let violation = violation(&recorder.records());
    assert_eq!((violation.until, violation.concerned), (3, vec![0, 1, 2, 3]));
}

/// Returns the verdict of stateright's tester on records of a register. Its threads have one operation at a time, so a
/// client whose operation is lost is another thread afterwards.
fn is_linearizable_for_stateright(records: &Records) -> bool {
    let mut events: Vec<(u64, usize, bool)> = Vec::new();
    for (place, record) in records.iter().enumerate() {
        events.push((record.called, place, false));
        events.extend(record.answered.as_ref().map(|(answered, _)| (*answered, place, true)));
    }
    events.sort_unstable();
    let mut tester = LinearizabilityTester::new(Cell(None));
    for (_, place, is_answer) in events {
        let lost = |earlier: &&Record<u64, u64>| earlier.client == records[place].client && earlier.answered.is_none();
        let thread = (records[place].client, records[..place].iter().filter(lost).count());
        match (&records[place], is_answer) {
            (Record { access: Access::Write(value), .. }, false) => {
                tester.on_invoke(thread, RegisterOp::Write(Some(*value)))
            }
            (_, false) => tester.on_invoke(thread, RegisterOp::Read),
            (Record { answered: Some((_, Outcome::Found { value, .. })), .. }, true) => {
                tester.on_return(thread, RegisterRet::ReadOk(Some(*value)))
            }
            (Record { access: Access::Read, .. }, true) => tester.on_return(thread, RegisterRet::ReadOk(None)),
            (_, true) => tester.on_return(thread, RegisterRet::WriteOk),
        }
        .expect("one operation at a time");
    }
    tester.is_consistent()
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn verdicts_match_stateright() {
    let mut counts = [0, 0];
    for seed in 0..3_000 {
        let mut random = Random::new(seed);
        let (operations, values) = (8 + random.below(5), [None, Some(2)][random.below(2)]);
        let mut records = simulate(Clients { clients: 4, operations, values, ..FEW }, seed);
        swap_answers(&mut records, &mut random);
        let is_explained = judge(&records) == Judgement::Linearizable;
        assert_eq!(is_explained, is_linearizable_for_stateright(&records), "{records:#?}");
        counts[usize::from(is_explained)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 300), "{counts:?}");
}

/// Returns every kind of history that a test of a service may record.
fn kinds() -> impl Iterator<Item = Clients> {
    let flags = [(false, false, false), (true, false, false), (true, true, false), (true, true, true)];
    [None, Some(5)].into_iter().flat_map(move |values| {
        flags.map(|(deletes, compares, versions)| Clients { values, deletes, compares, versions, ..MANY })
    })
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn long_histories_of_an_atomic_store_are_linearizable() {
    for clients in kinds() {
        assert_eq!(judge(&simulate(clients, 1)), Judgement::Linearizable, "{clients:?}");
    }
}

/// Late in the history, a read returns a value that was overwritten long before.
#[test]
fn one_stale_read_in_a_long_history_is_found_and_explained_by_a_few_operations() {
    for (seed, clients) in (0..).zip(kinds().filter(|clients| clients.values.is_none())) {
        let mut records = simulate(clients, seed);
        let found = |record: &Record<u64, u64>| matches!(record.answered, Some((_, Outcome::Found { .. })));
        let stale = (15_000..).find(|place| found(&records[*place])).expect("a read");
        let key = records[stale].key;
        let old = (1_000..).find(|place| records[*place].key == key && found(&records[*place])).expect("a read");
        let (_, outcome) = records[old].answered.clone().expect("an answer");
        records[stale].answered.as_mut().expect("an answer").1 = outcome;
        let violation = violation(&records);
        assert_eq!((violation.key, violation.until, violation.is_shortest), (key, stale, true), "{clients:?}");
        assert!(violation.concerned.contains(&stale));
        assert!(violation.concerned.len() <= 4, "{clients:?}: {}", violation.explain(&records));
    }
}

#[test]
fn a_search_that_exceeds_the_limit_is_undecided() {
    let records = simulate(Clients { operations: 1_000, ..MANY }, 1);
    let judgement = linearizable_within(&records, 10);
    assert_eq!(judgement, Ok(Judgement::Undecided { key: 0, configurations: 10 }));
}

#[test]
fn a_violation_takes_precedence_over_an_undecided_key() {
    let mut records = simulate(Clients { operations: 1_000, ..MANY }, 1);
    let never_written = Outcome::Found { value: 1, version: None };
    let answered = Some((2, never_written));
    records.push(Record { client: 0, key: 99, access: Access::Read, called: 1, answered });
    let judgement = linearizable_within(&records, 10);
    assert!(matches!(judgement, Ok(Judgement::Violated(Violation { key: 99, .. }))), "{judgement:?}");
}

#[test]
fn a_malformed_record_is_rejected() {
    let record = |access, answered, outcome| Record {
        client: 1,
        key: 1,
        access,
        called: 5,
        answered: Some((answered, outcome)),
    };
    let judge = |record: Record<u64, u64>| linearizable(&[record]).expect_err("a bad record");
    let early = record(Access::Read, 4, Outcome::Nothing);
    assert_eq!(judge(early), BadRecord::AnsweredBeforeCalled { record: 0 });
    let foreign = [
        record(Access::Read, 6, Outcome::Done { version: None }),
        record(Access::Write(1), 6, Outcome::Mismatch),
        record(Access::Delete, 6, Outcome::Done { version: Some(1) }),
        record(Access::CompareAndSet { expected: Expected::Nothing, new: 1 }, 6, Outcome::Nothing),
    ];
    for record in foreign {
        assert_eq!(judge(record), BadRecord::NotItsAnswer { record: 0 });
    }
}

#[test]
fn a_refused_operation_is_not_recorded() {
    let mut recorder: Recorder<u64, u64> = Recorder::default();
    let refused = recorder.call(1, 1, Access::Write(1));
    recorder.refuse(refused);
    let read = recorder.call(1, 1, Access::Read);
    recorder.answer(read, Outcome::Found { value: 1, version: None });
    let records = recorder.records();
    assert_eq!(records.len(), 1);
    assert_eq!(violation(&records).concerned, [0]);
}
