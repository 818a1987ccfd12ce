//! Checks that the joined results of shards equal the results of a single machine.

use super::*;
use crate::args::{Check, Effort, Simulate, Walking};
use crate::interrupt::Interrupt;
use crate::samples;
use crate::shard::Sharding;
use serde_json::Value;

fn sharding(share: &str) -> Sharding {
    Sharding { shard: Some(share.parse().expect("a share")) }
}

/// Returns the exit status and the JSON output of `simulate` for these systems.
fn simulated(names: &[&str], runs: u64, seed: u64, sharding: Sharding) -> (Exit, String) {
    let names = names.iter().map(ToString::to_string).collect();
    let args = Simulate { names, seed, events: None, runs: Some(runs), svg: None, itf: None, json: true, sharding };
    let (exit, text, remarks) = Output::of(|out| {
        simulate::run(&args, &samples::algorithms(), &Interrupt::default(), out).expect("it can be simulated")
    });
    let is_empty = args.sharding.part(runs).is_empty();
    assert_eq!((!remarks.is_empty(), exit == Exit::Incomplete), (is_empty, is_empty), "{remarks}");
    (exit, text)
}

fn walked(names: &[&str], walks: u64, sharding: Sharding) -> (Exit, String) {
    let names = names.iter().map(ToString::to_string).collect();
    let walking = Walking { walks: Some(walks), swarm: None, steps: Some(10), seed: Some(u64::MAX), sharding };
    let args = Check {
        names,
        slow: false,
        keep_going: false,
        properties: Vec::new(),
        verbose: false,
        json: true,
        walking,
        effort: Effort::default(),
    };
    let (exit, text, _) =
        Output::of(|out| check::run(&args, &samples::algorithms(), &Interrupt::default(), out).expect("known names"));
    (exit, text)
}

fn joined(text: &str) -> Result<(Exit, String, String), String> {
    let mut lines = Vec::new();
    lines_of("shares", synod_platform::text::decode(text.as_bytes()), &mut lines).map_err(|refusal| refusal.0)?;
    let (exit, text, remarks) = Output::of(|out| join(&lines, out));
    exit.map(|exit| (exit, text, remarks)).map_err(|refusal| refusal.0)
}

fn refusal(text: &str) -> String {
    joined(text).expect_err(text)
}

#[test]
fn joined_simulation_shards_equal_an_unsharded_run() {
    for names in [&["flood/holds", "flood/fails"][..], &["flood/broken", "flood/holds"], &["flood/vacuous"]] {
        let (exit, alone) = simulated(names, 7, 3, Sharding::default());
        for of in [1, 3, 9] {
            // In any order.
            let shares: Vec<_> =
                (1..=of).rev().map(|number| simulated(names, 7, 3, sharding(&format!("{number}/{of}")))).collect();
            let text: String = shares.iter().map(|(_, text)| text.as_str()).collect();
            let (exit_of_all, together, remarks) = joined(&text).expect("they belong together");
            assert_eq!((exit_of_all, together), (exit, alone.clone()));
            assert_eq!(remarks.is_empty(), exit == Exit::Fine, "{remarks}");
        }
    }
}

#[test]
fn walks_are_summed_across_shards_but_states_are_not() {
    for name in ["flood/holds", "flood/fails", "flood/broken", "flood/vacuous"] {
        let (exit, alone) = walked(&[name], 8, Sharding::default());
        let alone: Value = serde_json::from_str(&alone).expect("a line of JSON");
        let text: String = (1..=3).map(|number| walked(&[name], 8, sharding(&format!("{number}/3"))).1).collect();
        let (exit_of_all, together, _) = joined(&text).expect("they belong together");
        let together: Value = serde_json::from_str(&together).expect("a line of JSON");
        assert_eq!(exit_of_all, exit);
        for field in ["name", "verdict", "expected", "generated", "assumptions", "limit", "walked", "properties"] {
            assert_eq!(together[field], alone[field], "{name}: {field}");
        }
        // Each shard has visited every state.
        assert_eq!((&together["unique"], &together["shares"]), (&alone["unique"], &3.into()));
        assert!(alone.get("shares").is_none() && together.get("shard").is_none());
    }
}

#[test]
fn an_unexpected_violation_is_not_hidden_by_an_expected_one() {
    let line = |share: &str, violated: &str, exit: u8, as_expected: bool| {
        let origin = format!(
            r#"{{"share":"{share}","command":"simulate --runs 4 --seed 1","version":"1","exit":{exit},"more":false}}"#
        );
        let counts = r#""seed":1,"runs":1,"events":5,"rests":0,"reached":[],"unchecked":[]"#;
        let violated = format!(r#"{{"property":"{violated}","seed":2,"steps":3}}"#);
        format!(r#"{{"system":"a/b",{counts},"violated":{violated},"as_expected":{as_expected},"shard":{origin}}}"#)
    };
    let text = [line("1/3", "expected", 0, true), line("2/3", "worse", 1, false), line("3/3", "expected", 0, true)];
    let (exit, together, remarks) = joined(&text.join("\n")).expect("they belong together");
    assert_eq!((exit, remarks.as_str()), (Exit::NotSo, "synod: a/b: unexpected result in shard 2/3\n"));
    assert!(together.contains(r#""runs":2"#) && together.contains("worse"), "{together}");
}

#[test]
fn mismatched_shards_are_refused() {
    let share = |share: &str, runs, seed| simulated(&["flood/holds"], runs, seed, sharding(share)).1;
    let (first, second) = (share("1/2", 4, 1), share("2/2", 4, 1));
    assert!(joined(&format!("{first}{second}")).is_ok());
    let other_seed = refusal(&format!("{first}{}", share("2/2", 4, 2)));
    assert!(other_seed.contains("line 2 is from \"synod simulate --runs 4 --seed 2\""), "{other_seed}");
    assert!(refusal(&format!("{first}{}", share("2/3", 4, 1))).contains("is from shard 2/3, but"));
    let walks = walked(&["flood/holds"], 4, sharding("2/2")).1;
    assert!(refusal(&format!("{first}{walks}")).contains("\"synod check --walks 4 --steps 10 --seed "));
    let version = second.replace(env!("CARGO_PKG_VERSION"), "9.9");
    assert!(
        refusal(&format!("{first}{version}")).contains("line 2 is from synod 9.9, but shares, line 1 is from synod ")
    );
    let twice = "shard 1/2 of flood/holds appears twice: shares, line 1 and shares, line 3";
    assert_eq!(refusal(&format!("{first}{second}{first}")), twice);
    assert_eq!(refusal(&second), "shard 1/2 is missing");
    assert_eq!(refusal(&share("2/9", 4, 1)), "shard 1/9 is missing, and so are 7 others");
    let interrupted = second.replace("\"exit\":0", "\"exit\":130");
    assert_eq!(refusal(&format!("{first}{interrupted}")), "shares, line 2: shard 2/2 was interrupted; run it again");
}

#[test]
fn a_shard_with_missing_results_is_refused() {
    let share = |names: &[&str], share: &str| simulated(names, 4, 1, sharding(share)).1;
    let (one, both) = (&["flood/holds"][..], &["flood/holds", "flood/fails"][..]);
    for (text, number) in [(share(both, "1/2") + &share(one, "2/2"), 2), (share(one, "1/2") + &share(both, "2/2"), 1)] {
        let why = "but other shards do; run it again";
        assert_eq!(refusal(&text), format!("shard {number}/2 has no result for flood/fails, {why}"));
    }
}

/// Even if all shards were truncated after the same system.
#[test]
fn truncated_shards_are_refused() {
    let first_line = |share| {
        let text = simulated(&["flood/holds", "flood/fails"], 4, 1, sharding(share)).1;
        text.lines().next().expect("two lines").to_string()
    };
    let text = format!("{}\n{}", first_line("1/2"), first_line("2/2"));
    assert_eq!(refusal(&text), "the output of shard 1/2 is truncated; run it again");
}

#[test]
fn input_may_have_a_bom_and_crlf_but_must_come_from_shards() {
    let (first, second) = (1..=2)
        .map(|number| simulated(&["flood/holds"], 4, 1, sharding(&format!("{number}/2"))).1)
        .fold((String::new(), String::new()), |(_, first), second| (first, second));
    let saved = format!("\u{feff}{first}\n{second}\n \n").replace('\n', "\r\n");
    assert_eq!(joined(&saved), joined(&format!("{first}{second}")));
    let alone = simulated(&["flood/holds"], 4, 1, Sharding::default()).1;
    let why = "shares, line 1 has no shard information; produce the input with --shard and --json";
    assert_eq!(refusal(&alone), why);
    assert!(refusal(&first[..40]).starts_with("shares, line 1 is not a shard result: EOF while parsing"));
    assert!(refusal("synod: a remark\n").starts_with("shares, line 1 is not a shard result: "));
    assert_eq!(refusal("\n"), "nothing to join: the input is empty");
}
