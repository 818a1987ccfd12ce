//! Checks that both sides do the same work: their counts equal each other and the known values.

use synod::check::Verdict;
use synod_stateright::{Explorer, Found, election, examples, explore, explore_actors, two_phase_commit};

const ENGINE: [Explorer; 4] = [
    Explorer::Engine { declared: true, threads: 1 },
    Explorer::Engine { declared: true, threads: 2 },
    Explorer::Engine { declared: false, threads: 1 },
    Explorer::Engine { declared: false, threads: 2 },
];

/// Asserts that Synod's checker verifies the model, with the same counts as stateright's BFS and DFS.
#[track_caller]
fn agreed(unique: u64, generated: Option<u64>, explore: impl Fn(Explorer) -> Found) {
    let stateright = explore(Explorer::Bfs);
    let depth_first = explore(Explorer::Dfs);
    assert_eq!((stateright.unique, stateright.generated), (depth_first.unique, depth_first.generated));
    assert_eq!((stateright.unique, stateright.generated), (unique, generated.unwrap_or(stateright.generated)));
    for found in ENGINE.map(&explore) {
        let report = found.report.expect("the engine's");
        assert_eq!(report.verdict, Verdict::Verified, "{report}");
        assert_eq!((report.unique, report.generated), (stateright.unique, stateright.generated), "{report}");
    }
}

#[test]
fn paxos_with_two_clients() {
    agreed(16_668, Some(32_971), |explorer| examples::paxos::explore(2, explorer));
}

#[test]
fn a_linearizable_register_with_two_servers_and_two_clients() {
    agreed(544, None, |explorer| examples::linearizable_register::explore(2, 2, false, explorer));
}

#[test]
fn a_single_copy_register_with_one_server() {
    agreed(93, None, |explorer| examples::single_copy_register::explore(2, 1, explorer));
    agreed(4_243, None, |explorer| examples::single_copy_register::explore(3, 1, explorer));
}

#[test]
fn an_election_within_a_boundary() {
    for is_ordered in [false, true] {
        let [expected, found] = [Explorer::Bfs, ENGINE[3]].map(|it| explore_actors(election::model(1, is_ordered), it));
        assert_eq!((found.unique, found.generated), (expected.unique, expected.generated));
        assert_eq!(found.report.unwrap().verdict, Verdict::Verified);
    }
}

#[test]
fn two_single_copies_are_not_linearizable() {
    for engine in ENGINE {
        // The four steps are a put to one server, its response, a get from the other, and its response.
        let report = examples::single_copy_register::explore(2, 2, engine).report.expect("the engine's");
        assert!(report.violates("linearizable", 4), "{report}");
    }
}

#[test]
fn a_linearizable_register_on_fifo_channels() {
    let found = examples::linearizable_register::explore(2, 3, true, ENGINE[0]);
    assert_eq!((found.unique, found.generated), (1_212_979, 4_730_934));
}

/// The exact counts come from comparing whole states. stateright finds fewer, and its count varies: its hash of timers
/// and the example's hash of a server conflate distinct states.
#[test]
fn raft_has_more_states_than_stateright_tells_apart() {
    for (depth, unique) in [(8, 73_408), (9, 277_096)] {
        let explore = |explorer| examples::raft::explore(depth, explorer);
        assert!(explore(Explorer::Bfs).unique < unique);
        for found in ENGINE.map(explore) {
            let report = found.report.expect("the engine's");
            assert_eq!((report.verdict, report.unique), (Verdict::Incomplete, unique), "{report}");
        }
    }
}

#[test]
fn two_phase_commit_has_the_states_of_its_specification() {
    for (managers, unique) in [(3, 288), (5, 8_832), (7, 296_448)] {
        let found = explore(&two_phase_commit::system(managers).without_reduction(), 1);
        assert_eq!((found.unique, found.report.expect("the engine's").verdict), (unique, Verdict::Verified));
    }
    for found in [examples::two_phase_commit::explore(5, Explorer::Bfs), examples::two_phase_commit::check_model(5)] {
        assert_eq!((found.unique, found.generated), (8_832, 58_146));
    }
}
