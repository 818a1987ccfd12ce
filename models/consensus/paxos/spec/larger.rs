//! `Paxos.tla` is proved for any number of processes. These tests check the code against it with five and seven.

use super::*;
use synod_testkit::conformance::Walks;

/// Two proposers with one value each, majorities, and two crashes.
fn assert_conforms_and_decides(count: usize, walks: Walks) {
    let system = System::new(vec![Paxos::new(Majority::new(count)); count]).network(any_network()).crash_recovery(2);
    let system = system.script(0, proposing([1])).script(1, proposing([2]));
    let subsets = (0..1_u32 << count).filter(|members| 2 * members.count_ones() as usize > count);
    let majorities = set(subsets.map(|members| set((0..count).filter(|id| members >> id & 1 == 1).map(number))));
    let script = |id: usize| tuple((id < 2).then(|| value(Some(id as Value + 1))));
    let report = in_the_words_of("MCPaxosOneCrash", system)
        .constant("N", number(count))
        .constant("ReadQuorums", majorities.clone())
        .constant("WriteQuorums", majorities)
        .constant("Script", by_process((0..count).map(script)))
        .constant("MaxCrashes", number(2))
        .sample(walks);
    println!("{report}");
    report.is_not_refused();
    assert!(report.actions.iter().any(|(action, steps)| action == "NextLearn" && *steps > 0), "{report}");
}

#[test]
fn five_processes_conform_when_sampled() {
    assert_conforms_and_decides(5, Walks { seed: 1, count: 50, steps: 100 });
}

#[test]
fn seven_processes_conform_when_sampled() {
    assert_conforms_and_decides(7, Walks { seed: 1, count: 30, steps: 150 });
}
