//! `Raft.tla` is proved for any number of servers. These tests check the code against it where a majority is not
//! every voter.

use super::*;
use synod_testkit::conformance::{Report, Walks};

/// All servers vote. The first ones start one election each, and the first receives `commands`.
fn cluster(count: usize, candidates: usize, commands: &[u8], crashes: u8) -> Conformance {
    let timeouts: &[u8] = (0..count).map(|id| u8::from(id < candidates)).collect::<Vec<_>>().leak();
    let mut requests = vec![Vec::new(); count];
    requests[0] = commands.iter().zip(1..).map(|(&command, number)| Request::Propose { number, command }).collect();
    let system =
        System::new(servers(count)).script(0, Script::at_any_time(requests[0].clone())).crash_recovery(crashes);
    let conformance = in_the_words_of("MCRaft", voters(0..count), patient(system, timeouts));
    larger(conformance, voters(0..count), timeouts, crashes).constant("Script", words::requests(&requests))
}

fn assert_conforms_and_commits(report: &Report) {
    println!("{report}");
    report.is_not_refused();
    assert!(report.actions.iter().any(|(action, steps)| action == "NextCommit" && *steps > 0), "{report}");
}

#[test]
fn three_voters_conform() {
    assert_conforms_and_commits(&cluster(3, 1, &[1], 0).explore());
}

#[test]
fn five_voters_conform_when_sampled() {
    assert_conforms_and_commits(&cluster(5, 2, &[1, 2], 1).sample(Walks { seed: 1, count: 40, steps: 200 }));
}

#[test]
fn seven_voters_conform_when_sampled() {
    assert_conforms_and_commits(&cluster(7, 2, &[1, 2], 1).sample(Walks { seed: 1, count: 20, steps: 300 }));
}
