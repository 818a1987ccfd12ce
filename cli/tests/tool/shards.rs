//! Splitting work across machines with `--shard`, and merging the results with `join`.

use super::{Ended, ended, run, synod};
use std::io::Write;
use std::process::Stdio;

/// Runs a command once per shard, and returns the concatenated output.
fn shares(command: &str, of: u64) -> String {
    let share = |number| run(&format!("{command} --json --shard {number}/{of}")).stdout;
    (1..=of).map(share).collect()
}

fn join(input: &str) -> Ended {
    let mut child = synod("join")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    child.stdin.take().expect("a pipe").write_all(input.as_bytes()).expect("it reads");
    ended(child.wait_with_output().expect("it ends"))
}

#[test]
fn joined_shards_match_an_unsharded_simulation() {
    // In the second system, a property is violated partway through the runs.
    for (system, seed) in [("paxos/two_ballots", u64::MAX - 3), ("best_effort/sender_crash_breaks_agreement", 170)] {
        let command = format!("simulate {system} --runs 24 --seed {seed}");
        let alone = run(&format!("{command} --json"));
        let together = join(&shares(&command, 5));
        assert_eq!((together.code, together.stdout), (alone.code, alone.stdout), "{command}: {}", together.stderr);
    }
}

#[test]
fn join_adds_up_the_walks_of_all_shards() {
    assert_shards_add_up("check paxos/three_ballots --walks 10 --steps 40 --seed 3");
}

#[test]
fn join_adds_up_the_searches_of_a_swarm() {
    assert_shards_add_up("check paxos/three_ballots --swarm 10 --steps 40 --seed 3");
}

fn assert_shards_add_up(command: &str) {
    let (alone, together) = (run(&format!("{command} --json")), join(&shares(command, 4)));
    assert_eq!((alone.code, together.code), (Some(3), Some(3)), "{}", together.stderr);
    let (alone, together) = (&alone.json()[0], &together.json()[0]);
    for field in ["seed", "count", "steps", "begun", "ended"] {
        assert_eq!(together["walked"][field], alone["walked"][field], "{field}");
    }
    assert_eq!(
        (&together["generated"], &together["walked"]["longest"]),
        (&alone["generated"], &alone["walked"]["longest"])
    );
    assert_eq!((&together["verdict"], &together["shares"]), (&"incomplete".into(), &4.into()));
    assert!(together["unique"].as_u64() > Some(0) && together["unique"].as_u64() <= alone["unique"].as_u64());
}

#[test]
fn invalid_shard_and_join_arguments_are_rejected_with_the_reason() {
    let directory = env!("CARGO_TARGET_TMPDIR");
    for (arguments, why) in [
        (
            "check paxos/one_process --shard 1/2",
            "--shard 1/2 requires --swarm or --walks: an exhaustive search cannot be split",
        ),
        ("simulate paxos/one_process --shard 1/2", "--shard 1/2 requires --runs: "),
        ("simulate paxos/one_process --runs 5 --events 9", "'--events <N>'"),
        ("check paxos/one_process --walks 5 --shard 3/2", "the shard number must be between 1 and 2"),
        ("join no/such/file.json", "cannot read no/such/file.json: "),
        (&format!("join {directory}"), "cannot read "),
    ] {
        let ended = run(arguments);
        assert_eq!((ended.code, ended.stdout.as_str()), (Some(2), ""), "{arguments}: {}", ended.stderr);
        assert!(ended.stderr.contains(why) && ended.stderr.lines().count() == 1, "{arguments}: {}", ended.stderr);
    }
}

#[test]
fn shards_may_be_saved_as_utf16() {
    let (shards, file) =
        (shares("simulate paxos/two_ballots --runs 2 --seed 1", 2), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, crate::utf16(&shards)).unwrap();
    let joined = ended(synod("join").arg(file.path()).output().unwrap());
    assert_eq!((joined.stdout.lines().count(), &joined.stdout), (1, &join(&shards).stdout), "{}", joined.stderr);
}
