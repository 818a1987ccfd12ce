use crate::{ONCE, flood, refusal, run};
use synod::broadcast::Broadcast;
use synod::broadcast::best_effort::BestEffort;
use synod::system::{Observation, Script, System};
use synod_tool::{Algorithm, Case, Exit, Mutant, Output, Tool, clap};

/// It has the name of one of Synod's algorithms.
fn queue() -> Algorithm {
    Algorithm::new("queue").system("once", flood(1))
}

#[test]
fn a_system_without_a_pinned_count_is_verified_or_violated() {
    assert!(synod_tool::test([queue()], ["check"]).contains("verified"));
    let (exit, text, _) = run(queue().system("twice", flood(2)), &["check"]);
    assert_eq!(exit, Exit::NotSo);
    assert!(text.contains("queue/twice: violated: at most one broadcast in 2 steps"), "{text}");
    let twice = || Case::new("twice", flood(2));
    assert_eq!(run(queue().case(twice().violates(ONCE, 2)), &["check"]).0, Exit::Fine);
    assert_eq!(run(queue().case(twice().violates(ONCE, 3)), &["check"]).0, Exit::NotSo);
    assert_eq!(run(queue().case(Case::new("pinned", flood(1)).pinned(99)), &["check"]).0, Exit::NotSo);
}

#[test]
fn a_pinned_count_does_not_apply_without_the_history() {
    // Each process has made its request or not, and the message of each is in flight or not: 3 * 3 states. In the 2 * 2
    // with both requests, the history distinguishes which came first.
    let ordered = || {
        let system = System::new(vec![BestEffort::<u8>::new(2); 2])
            .script(0, Script::at_any_time([Broadcast(0)]))
            .script(1, Script::at_any_time([Broadcast(1)]))
            .observing(None, |first: &mut Option<u8>, seen| {
                if let Observation::Request { request: Broadcast(payload), .. } = seen {
                    first.get_or_insert(*payload);
                }
            })
            .always(ONCE)
            .each_process(|_, process| process.asked <= 1);
        Algorithm::new("queue").case(Case::new("ordered", system).pinned(3 * 3 + 2 * 2))
    };
    assert_eq!(run(ordered(), &["check"]).0, Exit::Fine);
    let (exit, text, _) = run(ordered(), &["check", "--property", ONCE]);
    assert!(exit == Exit::Fine && text.contains("verified without the history"), "{text}");
    let (exit, text, _) = run(ordered(), &["check", "--property", ONCE, "--property", "no panic"]);
    assert!(exit == Exit::Fine && !text.contains("without the history"), "{text}");
}

#[test]
#[should_panic = "at most one broadcast in 2 steps"]
fn a_test_fails_with_the_counterexample() {
    synod_tool::test([queue().system("twice", flood(2))], ["check"]);
}

#[test]
#[should_panic = "ended with exit code 3"]
fn a_test_fails_if_the_search_is_cut_short() {
    synod_tool::test([queue()], ["check", "--max-steps", "1"]);
}

#[test]
fn lists_omit_undeclared_fields() {
    let hint = "See 'synod-tool list NAME' or 'synod-tool list --all' for the systems.";
    assert_eq!(run(queue(), &["list"]).1, format!("queue\n\n1 algorithm, 1 system. {hint}\n"));
    let text = run(queue(), &["list", "queue"]).1;
    assert_eq!(Vec::from_iter(text.split_whitespace()).join(" "), "queue 0 mutants queue/once not pinned 1 property");
    assert!(run(queue(), &["list", "--json"]).1.contains(r#""unique":null"#));
    assert!(refusal(queue(), &["check", "cap"]).starts_with("unknown algorithm or system"));
}

#[test]
fn the_help_names_the_program_and_nothing_of_synod() {
    let mut definition = Tool::new(|| [queue()]).name("kafka").definition();
    let own = definition.render_long_help().to_string();
    let commands = definition.get_subcommands_mut().filter(|command| command.get_name() != "help");
    let helps = commands.map(|command| command.render_long_help().to_string());
    for help in helps.chain([own]) {
        assert!(help.contains("\n  kafka "), "{help}");
        for word in ["synod", "paxos", "raft", "checkout", "models/", "docs/"] {
            assert!(!help.to_lowercase().contains(word), "{word} in:\n{help}");
        }
    }
}

#[test]
fn a_mutant_must_violate_its_property() {
    let with = |times| queue().mutant(Mutant::new("again", "once", ONCE, flood(times)));
    let (exit, text, _) = run(with(2), &["mutants"]);
    assert_eq!(exit, Exit::Fine);
    assert!(text.starts_with("queue/again: caught in queue/once: at most one broadcast in 2 steps\n"), "{text}");
    assert_eq!(run(with(2), &["trace", "queue", "--mutant", "again"]).0, Exit::Fine);
    let (exit, text, _) = run(with(1), &["mutants", "--json"]);
    assert_eq!((exit, text.contains(r#""caught":false"#)), (Exit::NotSo, true), "{text}");
}

#[test]
fn a_command_that_checks_nothing_is_refused() {
    for command in ["check", "mutants", "conform"] {
        assert!(refusal(Algorithm::new("empty"), &[command]).starts_with("no "), "{command}");
    }
}

#[test]
fn a_wrong_declaration_is_refused_in_one_line() {
    let mutant = |alters, property| queue().mutant(Mutant::new("again", alters, property, flood(2)));
    for (algorithm, why) in [
        (Algorithm::new("a/b"), "invalid algorithm name \"a/b\""),
        (queue().system("two brokers", flood(1)), "queue: invalid system name \"two brokers\""),
        (queue().system("Once", flood(1)), "queue: two systems are named \"Once\""),
        (queue().case(Case::new("x", flood(2)).violates("typo", 2)), "queue: system x: unknown property \"typo\""),
        (mutant("onec", ONCE), "queue: mutant again: unknown system \"onec\"; did you mean once?"),
        (mutant("once", "typo"), "queue: mutant again: unknown property \"typo\""),
    ] {
        let line = refusal(algorithm, &["list"]);
        assert!(line.starts_with(why), "{line}");
    }
}

#[test]
fn a_panic_while_building_systems_prints_one_line() {
    // The panic hook writes to the process's standard error, which only a parent process can read.
    if std::env::var_os("SYNOD_TEST_CHILD").is_none() {
        let mut child = std::process::Command::new(std::env::current_exe().unwrap());
        child.args(["--nocapture", "a_panic_while_building_systems_prints_one_line"]);
        let output = child.env("SYNOD_TEST_CHILD", "").output().unwrap();
        assert!(String::from_utf8_lossy(&output.stdout).contains("1 passed") && output.stderr.is_empty(), "{output:?}");
        return;
    }
    let build = || -> [Algorithm; 1] { panic!("first\nsecond") };
    let (_, _, line) = Output::of(|out| Tool::new(build).name("synod-tool").run_with(["list"], out));
    assert!(line.contains("cannot build a system: panic at ") && line.ends_with(": first\n"), "{line}");
}

#[test]
fn a_program_adds_its_own_commands() {
    #[derive(clap::Subcommand)]
    enum Own {
        Greet { name: String },
    }
    let tool = Tool::new(|| [queue()]).name("synod-tool").commands(|Own::Greet { name }, algorithms, out| {
        out.line(format_args!("{name} has {}", algorithms.build()?[0].name));
        Ok(Exit::Fine)
    });
    let (exit, text, _) = Output::of(|out| tool.run_with(["greet", "Ada"], out));
    assert_eq!((exit, text.as_str()), (Exit::Fine, "Ada has queue\n"));
}
