//! Usage errors and bad input give a one-line error and exit code 2.

use super::run;
use std::net::TcpListener;

/// Returns the error line that the program prints for these arguments.
fn refusal(arguments: &str) -> String {
    let ended = run(arguments);
    assert_eq!(ended.code, Some(2), "{arguments}: {}{}", ended.stdout, ended.stderr);
    assert_eq!(ended.stdout, "", "{arguments}");
    let line = ended.stderr.strip_suffix('\n').expect("a line");
    assert!(!line.contains('\n'), "{arguments}: {line}");
    line.strip_prefix("synod: error: ").unwrap_or_else(|| panic!("{arguments}: {line}")).to_string()
}

#[test]
fn unknown_names_get_suggestions() {
    for (arguments, answer) in [
        ("check paxso", "unknown algorithm or system \"paxso\"; did you mean paxos?"),
        ("check paxos paxos/two_balots", "did you mean paxos/two_ballots?"),
        #[cfg(feature = "mutants")]
        ("mutants paxos/half_is_a_quorun", "did you mean paxos/half_is_a_quorum?"),
        ("explore Paxoss", "did you mean paxos?"),
        ("list total-ordr", "did you mean total-order"),
        ("trace paxos/one_process --property agrement", "did you mean agreement?"),
        #[cfg(feature = "mutants")]
        ("trace paxos/two_ballots --mutant promise_not_safed", "did you mean promise_not_saved"),
        ("chekc", "'check'"),
        ("check --sow", "'--slow'"),
    ] {
        let line = refusal(arguments);
        assert!(line.contains(answer), "{arguments}: {line}");
    }
    assert!(refusal("check zzzzzzzz").starts_with("unknown algorithm or system \"zzzzzzzz\"; "));
}

#[test]
fn zero_and_absurd_numbers_are_refused() {
    for arguments in [
        "--threads 0",
        "--threads 100000",
        "--threads -1",
        "--threads two",
        "--max-states 0",
        "--max-states 99999999999999999999",
        "--max-steps -1",
        "--max-time 0s",
        "--max-time 99999999h",
        "--max-memory 0GiB",
        "--max-memory 1KiB",
        "--max-memory 12",
        "--max-memory 12MB",
        "--max-memory 99999999GiB",
    ] {
        let option = arguments.split(' ').next().expect("an option");
        for command in [
            "check paxos/one_process",
            #[cfg(feature = "mutants")]
            "mutants paxos/half_is_a_quorum",
            "trace paxos/one_process",
        ] {
            let line = refusal(&format!("{command} {arguments}"));
            assert!(line.contains(option), "{command} {arguments}: {line}");
        }
    }
}

#[test]
fn missing_or_conflicting_arguments_are_rejected() {
    assert!(refusal("trace").contains("<NAME/SYSTEM>"));
    assert!(refusal("trace paxos").contains("choose one of its systems: paxos/"));
    assert!(refusal("trace paxos/two_ballots --property agreement --mutant vote_not_saved").contains("--mutant"));
    #[cfg(feature = "mutants")]
    assert!(refusal("trace paxos/one_process --mutant promise_not_saved").contains("applies to paxos/two_ballots"));
    assert!(refusal("explore --stateright").contains("<NAME[/SYSTEM]>"));
}

#[test]
fn invalid_random_walk_options_are_rejected() {
    for (arguments, words) in [
        ("--walks 0", "--walks"),
        ("--walks -1", "--walks"),
        ("--walks 5 --steps 0", "--steps"),
        ("--walks 5 --seed dice", "--seed"),
        ("--steps 10", "--walks <COUNT>"),
        ("--seed 10", "--walks <COUNT>"),
        ("--walks 5 --threads 2", "--threads"),
    ] {
        let line = refusal(&format!("check paxos/one_process {arguments}"));
        assert!(line.contains(words), "{arguments}: {line}");
    }
    assert!(refusal("trace paxos/one_process --walks 5").contains("--walks"));
}

#[test]
fn a_file_that_cannot_be_written_is_refused_before_the_search() {
    let directory = env!("CARGO_TARGET_TMPDIR");
    // A search of this system takes far longer than a test may.
    let slow = "trace paxos/four_ballots --property agreement --svg";
    assert!(refusal(&format!("{slow} {directory}")).contains(&format!("cannot write {directory}: ")));
    assert!(refusal(&format!("{slow} {directory}/no/such/directory.svg")).contains("no/such/directory.svg: "));
}

#[test]
fn an_address_that_cannot_be_listened_on_is_refused() {
    let taken = TcpListener::bind("127.0.0.1:0").expect("some port is free");
    let address = taken.local_addr().expect("it is bound");
    assert!(refusal(&format!("explore paxos --addr {address}")).starts_with(&format!("cannot listen on {address}: ")));
    assert!(refusal(&format!("explore paxos --stateright --addr {address}")).starts_with("cannot listen on "));
    for address in ["nowhere", "127.0.0.1", "127.0.0.1:99999", "example.org:80"] {
        assert!(refusal(&format!("explore paxos --addr {address}")).contains("invalid --addr"));
    }
}

#[test]
fn a_missing_command_prints_the_help() {
    let ended = run("");
    assert_eq!((ended.code, ended.stdout.as_str()), (Some(2), ""));
    assert!(ended.stderr.contains("Usage: synod <COMMAND>"), "{}", ended.stderr);
}
