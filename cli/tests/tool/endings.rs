//! Abnormal exits: exit codes, interrupts and closed pipes.

use super::{ended, run, synod};
use std::io::{BufRead, BufReader, Read, pipe};
use std::process::Stdio;

#[test]
fn trace_exits_with_1_if_there_is_no_counterexample() {
    for property in ["agreement", "no panic"] {
        let mut command = synod("trace paxos/one_process --property");
        let ended = ended(command.arg(property).output().expect("the program starts"));
        assert_eq!((ended.code, ended.stdout.as_str()), (Some(1), ""));
        let line = format!("synod: paxos/one_process: {property} holds in every state: no run violates it\n");
        assert_eq!(ended.stderr, line);
    }
}

#[test]
fn a_search_that_reaches_a_limit_exits_with_3() {
    for (option, limit) in [
        ("--max-states 1_000", "states"),
        ("--max-steps 4", "depth"),
        ("--max-time 1ms", "time"),
        ("--max-memory 40MiB --threads 2", "memory"),
    ] {
        let ended = run(&format!("check paxos/three_ballots --json {option}"));
        assert_eq!(ended.code, Some(3), "{option}: {}", ended.stderr);
        let row = &ended.json()[0];
        assert_eq!((&row["verdict"], &row["limit"]), (&"incomplete".into(), &limit.into()), "{option}");
        let line = format!(
            "synod: paxos/three_ballots: incomplete: the search reached the {} limit\n",
            limit.trim_end_matches('s')
        );
        assert_eq!(ended.stderr, line);
    }
}

#[cfg(feature = "mutants")]
#[test]
fn a_mutant_is_not_caught_by_a_search_that_is_cut_short() {
    let ended = run("mutants paxos/half_is_a_quorum --max-steps 0 --json");
    assert_eq!((ended.code, &ended.json()[0]["caught"]), (Some(3), &false.into()), "{}", ended.stderr);
}

/// Interrupts a search that would take half a minute, once it has started to print its table.
#[cfg(unix)]
#[test]
fn an_interrupt_prints_partial_results_and_exits_with_130() {
    use std::process::Command;
    let mut command = synod("check paxos/one_process paxos/four_ballots paxos/partition --max-time 5min");
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program starts");
    let mut stdout = BufReader::new(child.stdout.take().expect("a pipe"));
    let mut text = String::new();
    while !text.contains("\npaxos/one_process ") {
        assert_ne!(stdout.read_line(&mut text).expect("text"), 0, "it ended too early: {text}");
    }
    let kill = Command::new("kill").args(["-INT", &child.id().to_string()]).status().expect("kill is there");
    assert!(kill.success());
    stdout.read_to_string(&mut text).expect("text");
    let ended = ended(child.wait_with_output().expect("it ends"));
    assert_eq!((ended.code, ended.stderr.as_str()), (Some(130), ""), "{text}");
    // The second search may or may not have started.
    let during = "1 as expected, 1 incomplete (paxos/four_ballots), 1 not checked (paxos/partition)";
    let before = "1 as expected, 2 not checked (paxos/four_ballots, paxos/partition)";
    assert!(text.contains(during) || text.contains(before), "{text}");
}

#[test]
fn a_closed_pipe_does_not_panic() {
    for (arguments, code) in [
        ("list", 0),
        ("list --json", 0),
        ("--help", 0),
        ("trace paxos/proposer_crash_blocks", 0),
        // The remaining results could not be reported, so they are not checked.
        ("check paxos/one_process paxos/four_ballots", 3),
        #[cfg(feature = "mutants")]
        ("mutants", 3),
    ] {
        let (reader, writer) = pipe().expect("a pipe");
        drop(reader);
        let ended = ended(synod(arguments).stdout(writer).output().expect("the program starts"));
        assert_eq!((ended.code, ended.stderr.as_str()), (Some(code), ""), "{arguments}");
    }
    let (reader, writer) = pipe().expect("a pipe");
    drop(reader);
    let status = synod("check nothing").stderr(writer).status().expect("the program starts");
    assert_eq!(status.code(), Some(2));
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_reported() {
    let full = std::fs::OpenOptions::new().write(true).open("/dev/full").expect("Linux has it");
    let ended = ended(synod("list").stdout(full).output().expect("the program starts"));
    assert_eq!(ended.code, Some(2));
    assert!(ended.stderr.starts_with("synod: error: cannot write to standard output: "), "{}", ended.stderr);
    let ended = run("trace paxos/proposer_crash_blocks --svg /dev/full");
    assert_eq!(ended.code, Some(2));
    assert!(ended.stderr.starts_with("synod: error: cannot write /dev/full: "), "{}", ended.stderr);
}
