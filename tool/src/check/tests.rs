//! Tests `synod check` on systems of which some have unexpected verdicts.

use super::*;
use crate::args::{Effort, Walking};
use crate::samples;

fn all() -> args::Check {
    args::Check {
        names: vec![],
        slow: false,
        keep_going: false,
        properties: Vec::new(),
        verbose: false,
        json: false,
        walking: Walking::default(),
        effort: Effort::default(),
    }
}

fn checked(names: &[&str], adjust: impl FnOnce(&mut args::Check)) -> (Exit, String, String) {
    let names = names.iter().map(ToString::to_string).collect();
    let mut args = all();
    args.names = names;
    adjust(&mut args);
    Output::of(|out| run(&args, &samples::algorithms(), &Interrupt::default(), out).expect("known names"))
}

fn check_of(names: &[&str]) -> (Exit, String) {
    let (exit, text, remarks) = checked(names, |_| {});
    assert_eq!(remarks, "");
    (exit, text)
}

#[test]
fn expected_verdicts_pass() {
    let (exit, text) = check_of(&["flood/holds", "flood/fails"]);
    assert_eq!(exit, Exit::Fine);
    let lines: Vec<&str> = text.lines().collect();
    assert!(lines[0].starts_with("system ") && lines[0].ends_with("verdict"), "{text}");
    assert!(lines[1].starts_with("flood/holds ") && lines[1].ends_with("  verified"), "{text}");
    assert!(lines[2].ends_with("  counterexample to delivered at most once in 2 steps (expected)"), "{text}");
    assert!(lines[4].starts_with("2 systems in ") && lines[4].ends_with(": all as expected"), "{text}");
    assert_eq!(lines.len(), 5, "no report of what is as it should be: {text}");
}

#[test]
fn keep_going_decides_the_properties_after_a_violation() {
    let (exit, text, _) = checked(&["flood/fails"], |args| args.keep_going = true);
    assert_eq!(exit, Exit::Fine);
    assert!(text.contains("counterexample to delivered at most once in 2 steps (expected)"), "{text}");
    let (exit, text, _) = checked(&["flood/too_early"], |args| args.keep_going = true);
    assert_eq!(exit, Exit::NotSo, "{text}");

    let system = samples::flood().always("none").history(|count| *count == 0);
    let system = system.always("one").history(|count| *count <= 1).always("two").history(|count| *count <= 2);
    let mut algorithms = samples::algorithms();
    algorithms[0].systems = vec![synod_testkit::Case::violated("twice", 3, "none", 1, system)];
    let args = args::Check { names: vec!["flood/twice".into()], keep_going: true, ..all() };
    let (exit, text, _) = Output::of(|out| run(&args, &algorithms, &Interrupt::default(), out));
    assert_eq!(exit, Ok(Exit::Fine));
    for part in
        ["(expected); also violated: one in 2 steps", "two: verified", "none is violated by", "one is violated by"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_property_selects_the_systems_that_have_it() {
    let (exit, text, _) = checked(&["flood"], |args| args.properties = vec!["at rest".into()]);
    assert_eq!(exit, Exit::NotSo);
    assert!(text.contains("\n1 system in ") && text.contains("1 unexpected (flood/restless)"), "{text}");
    for system in ["flood/fails", "flood/broken"] {
        let (exit, text, _) = checked(&[system], |args| args.properties = vec!["no panic".into()]);
        assert_eq!(exit, Exit::Fine);
        assert!(
            text.contains("only these properties are checked: no panic") && !text.contains("at most once"),
            "{text}"
        );
    }
}

#[test]
fn a_property_that_no_selected_system_has_is_refused() {
    let refusal = |name: &str, properties: &[&str]| {
        let properties = properties.iter().map(ToString::to_string).collect();
        let args = args::Check { names: vec![name.into()], properties, ..all() };
        Output::of(|out| run(&args, &samples::algorithms(), &Interrupt::default(), out)).0.unwrap_err().0
    };
    assert!(refusal("flood/holds", &["at rest"]).contains("flood/holds property \"at rest\""));
    assert!(refusal("flood", &["at rst"]).contains("at rest"));
    assert!(refusal("flood", &["at rest", "delivered once"]).starts_with("no finite system has all of"));
}

#[test]
fn a_single_named_system_gets_a_full_report() {
    let (exit, text) = check_of(&["flood/holds"]);
    assert_eq!(exit, Exit::Fine);
    assert!(text.contains("\n  assuming 2 processes; unordered network"), "{text}");
    assert!(text.contains("\n  sometimes delivered twice: reached (2 steps)\n"), "{text}");
    assert!(text.ends_with(": as expected\n"), "{text}");
}

#[test]
fn a_state_count_that_differs_from_the_pinned_one_fails() {
    let (exit, text) = check_of(&["flood/miscounted"]);
    assert_eq!(exit, Exit::NotSo);
    assert!(text.contains("NOT AS EXPECTED: verified, but it has 3 states; expected 1,004"), "{text}");
}

#[test]
fn a_violation_is_printed_below_with_its_run() {
    let (exit, text) = check_of(&["flood/broken", "flood/holds"]);
    assert_eq!(exit, Exit::NotSo);
    let (table, report) =
        text.split_once("\n\nflood/broken: violated: delivered at most once in 2 steps\n").expect(&text);
    assert!(table.contains("flood/holds"), "the table is complete before: {text}");
    assert!(report.contains("delivered at most once is violated by:\n   1  request"), "{text}");
    assert!(
        report.contains("2 systems in ") && report.contains(": 1 as expected, 1 unexpected (flood/broken)"),
        "{text}"
    );
}

#[test]
fn a_terminal_gets_one_row_per_algorithm_and_unexpected_results_in_full() {
    let mut algorithms = samples::algorithms();
    let mut systems = samples::algorithms().remove(0).systems;
    systems.retain(|case| ["holds", "fails"].contains(&case.name));
    algorithms.truncate(1);
    algorithms.push(Algorithm::new("good").known_as("good flooding", &[]).cases(systems));
    let printed = |args| Output::of(|out| run_for(true, &args, &algorithms, &Interrupt::default(), out).unwrap());
    let (exit, text, _) = printed(all());
    assert_eq!(exit, Exit::NotSo);
    let rows = Vec::from_iter(text.lines().take(4).map(|line| Vec::from_iter(line.split_whitespace())));
    assert_eq!(rows[0].join(" "), "algorithm systems restricted states seconds verdict soak processes: faults");
    assert!(rows[1].contains(&"FAILED") && rows[3].is_empty(), "{text}");
    assert_eq!([&rows[2][..4], &rows[2][6..]].concat().join(" "), "good flooding 2 0 verified - 2: none", "{text}");
    assert!(text.contains("delivered at most once is violated by:") && !text.contains("good/holds"), "{text}");
    assert!(text.lines().last().unwrap().starts_with("next: 'synod explore flood/"), "{text}");
    assert!(printed(args::Check { verbose: true, ..all() }).1.contains("\ngood/holds "));
}

#[test]
fn soak_systems_are_sampled_and_can_fail_the_check() {
    use synod_testkit::Case;
    let algorithm = |name, most: u8| {
        let soak = Case::soak("soak", samples::flood().always("few").history(move |count| *count <= most));
        Algorithm::new(name).system("filtered", samples::flood().filter_messages("silence", |_, _, _| false)).case(soak)
    };
    let algorithms = [algorithm("fine", 2), algorithm("bad", 1)];
    let printed = |args| Output::of(|out| run_for(true, &args, &algorithms, &Interrupt::default(), out).unwrap());

    let (exit, text, _) = printed(all());
    let rows = Vec::from_iter(text.lines().map(|line| Vec::from_iter(line.split_whitespace())));
    assert_eq!(
        [1, 2].map(|row| [2, 5, 6].map(|at| rows[row][at])),
        [["1", "verified", "sampled"], ["1", "FAILED", "FAILED"]]
    );
    assert!(exit == Exit::NotSo && text.contains("simulate bad/soak --seed 1' shows the run"), "{text}");

    let (exit, text, _) = printed(args::Check { names: vec!["fine".into()], ..all() });
    assert!(exit == Exit::Fine && text.lines().nth(2).unwrap().contains("  sampled: no violation in "), "{text}");

    let (exit, text, remarks) = printed(args::Check { json: true, ..all() });
    assert_eq!((exit, text.lines().count(), text.matches("restriction: silence").count()), (Exit::NotSo, 2, 2));
    assert!(remarks.starts_with("synod: bad/soak: violated: few"), "{remarks}");
}

#[test]
fn slow_systems_are_skipped_and_named() {
    let (exit, text) = check_of(&["flood"]);
    assert_eq!(exit, Exit::NotSo);
    assert!(text.contains("skipped as slow: flood/slow (use --slow to check it)"), "{text}");
    for (names, slow) in [(["flood"], true), (["flood/slow"], false)] {
        let (_, text, _) = checked(&names, |args| args.slow = slow);
        assert!(text.contains("flood/slow ") && !text.contains("skipped"), "{text}");
    }
}

/// It is not expected to finish, so it is not run by default, and its state count is not compared.
#[test]
fn an_endless_system_is_checked_only_when_it_is_named() {
    let (_, text, _) = checked(&["flood"], |args| args.slow = true);
    assert!(!text.contains("endless"), "{text}");
    assert_eq!(check_of(&["flood/endless"]).0, Exit::Fine);
    let (exit, text, _) = checked(&["flood/endless"], |args| args.effort.max_steps = Some(1));
    assert_eq!(exit, Exit::Incomplete);
    assert!(text.contains("incomplete: the search reached the depth limit"), "{text}");
}

#[test]
fn a_search_that_met_a_limit_is_incomplete() {
    let (exit, text, _) = checked(&["flood/holds"], |args| args.effort.max_steps = Some(1));
    assert_eq!(exit, Exit::Incomplete);
    assert!(text.contains("incomplete: the search reached the depth limit"), "{text}");
    assert!(text.contains("0 as expected, 1 incomplete (flood/holds)"), "{text}");
    let (exit, _, _) = checked(&["flood"], |args| args.effort.max_steps = Some(1));
    assert_eq!(exit, Exit::NotSo, "what is violated within the limit counts more");
}

#[test]
fn an_interrupt_ends_the_search_and_nothing_more_is_checked() {
    let interrupt = Interrupt::default();
    let algorithms = samples::interrupted(interrupt.flag());
    let mut args = all();
    let (exit, text, remarks) = Output::of(|out| run(&args, &algorithms, &interrupt, out).expect("all systems"));
    assert_eq!((exit, remarks.as_str()), (Exit::Interrupted, ""));
    assert!(text.contains("  incomplete: the search was interrupted\n"), "{text}");
    assert!(text.contains("0 as expected, 1 incomplete (flood/ends), 1 not checked (flood/never_begins)"), "{text}");
    // The interrupt arrived before the command started.
    args.json = true;
    let (exit, text, remarks) = Output::of(|out| run(&args, &algorithms, &interrupt, out).expect("all systems"));
    assert_eq!((exit, text.as_str()), (Exit::Interrupted, ""));
    assert_eq!(remarks, "synod: not checked: flood/ends, flood/never_begins\n");
}

#[test]
fn an_uncheckable_system_gets_a_one_line_error_and_the_rest_are_checked() {
    let why = "flood/refused cannot be checked: the normal form \"nothing in flight\" is wrong: \
               for a state and its normal form, the successors differ";
    for json in [false, true] {
        let args = args::Check { json, ..all() };
        let (exit, text, remarks) =
            Output::of(|out| run(&args, &samples::refused(), &Interrupt::default(), out).expect("all systems"));
        assert_eq!((exit, remarks), (Exit::Usage, format!("synod: error: {why}\n")));
        assert!(text.contains("flood/holds_too"), "{text}");
        assert!(json || text.contains("3 systems in ") && text.contains("2 as expected, 1 refused (flood/refused)"));
    }
}

#[test]
fn with_json_other_output_goes_to_stderr() {
    let (exit, text, remarks) = checked(&["flood/holds", "flood"], |args| args.json = true);
    assert_eq!((exit, text.lines().count()), (Exit::NotSo, samples::algorithms()[0].systems.len() - 2));
    let miscounted = "synod: flood/miscounted: verified, but it has 3 states; expected 1,004\n";
    assert!(remarks.starts_with(miscounted), "{remarks}");
    assert!(remarks.ends_with("synod: skipped as slow: flood/slow (use --slow to check it)\n"), "{remarks}");
}

#[test]
fn a_json_line_has_the_documented_fields() {
    let (exit, text, remarks) = checked(&["flood/fails"], |args| args.json = true);
    assert_eq!((exit, remarks.as_str()), (Exit::Fine, ""));
    let row: serde_json::Value = serde_json::from_str(&text).expect("one line of JSON");
    assert_eq!(row["name"], "flood/fails");
    assert_eq!((&row["verdict"], &row["expected"]), (&"violated".into(), &"violated".into()));
    assert_eq!((&row["unique"], &row["depth"], &row["limit"]), (&3.into(), &3.into(), &serde_json::Value::Null));
    let property = &row["properties"][0];
    assert_eq!((&property["name"], &property["kind"]), (&"delivered at most once".into(), &"always".into()));
    assert_eq!((&property["verdict"], &property["steps"]), (&"violated".into(), &2.into()));
}
