//! Checks the command line and its help against the implementation.

use super::*;
use clap::ArgMatches;
use synod_console::usage;
use synod_models::{Algorithm, algorithms};
use synod_tool::select;

#[test]
fn the_command_line_is_well_formed() {
    tool().definition().debug_assert();
}

fn helps() -> Vec<String> {
    let mut command = tool().definition();
    let own = command.render_long_help().to_string();
    let of_commands = command.get_subcommands_mut().map(|command| command.render_long_help().to_string());
    of_commands.chain([own]).collect()
}

/// Splits a line into words as a shell would, as far as the examples need it.
fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (index, part) in line.split('"').enumerate() {
        match index % 2 {
            0 => words.extend(part.split_whitespace().map(str::to_string)),
            _ => words.push(part.to_string()),
        }
    }
    words
}

fn has_mutant(algorithm: &Algorithm, name: &str) -> bool {
    synod_mutants::NAMES.contains(&(algorithm.name, name))
}

/// Returns whether the algorithms, systems, mutants and properties that a command names exist.
fn is_good(algorithms: &[Algorithm], command: &str, args: &ArgMatches) -> bool {
    let all = |id| Vec::from_iter(args.try_get_many::<String>(id).ok().flatten().into_iter().flatten().cloned());
    match command {
        "check" | "simulate" => select::systems(algorithms, &all("names")).is_ok(),
        "list" | "conform" => select::algorithms(algorithms, &all("names")).is_ok(),
        "mutants" => all("names").iter().all(|name| {
            let (algorithm, mutant) =
                name.split_once('/').map_or((name.as_str(), None), |(one, other)| (one, Some(other)));
            let known = algorithms.iter().find(|known| known.name == algorithm);
            known.is_some_and(|known| mutant.is_none_or(|mutant| has_mutant(known, mutant)))
        }),
        "replay" => {
            all("name").iter().all(|name| Algorithm::find(algorithms, name).is_some() || name.ends_with("key_value"))
        }
        "explore" | "trace" => all("name").iter().all(|name| {
            if let Some(name) = name.strip_prefix("lessons/") {
                return synod_models::lessons().iter().any(|lesson| lesson.name == name);
            }
            select::first_system(algorithms, name).is_ok_and(|chosen| {
                let properties = chosen.case.system.properties();
                all("property").iter().all(|name| properties.iter().any(|(known, _)| known == name))
                    && all("mutant").iter().all(|mutant| has_mutant(chosen.algorithm, mutant))
            })
        }),
        _ => true,
    }
}

#[test]
fn help_examples_parse_and_use_existing_names() {
    let (helps, algorithms) = (helps(), algorithms());
    let lines: Vec<&str> = helps.iter().flat_map(|help| help.lines()).collect();
    let examples: Vec<&str> = lines.iter().filter_map(|line| line.strip_prefix("  synod ")).collect();
    assert!(examples.len() > 15, "{examples:?}");
    for example in examples {
        // A comment or a pipe may follow the command.
        let command = example.split("   ").next().and_then(|command| command.split(" | ").next()).unwrap_or(example);
        let args = tool().definition().try_get_matches_from(words(&format!("synod {command}"))).expect(command);
        let (name, args) = args.subcommand().expect(command);
        assert!(is_good(&algorithms, name, args), "{command}");
    }
}

#[test]
fn the_help_fits_into_a_hundred_columns() {
    for help in helps() {
        for line in help.lines() {
            assert!(line.chars().count() <= 100, "{line}");
        }
    }
}

fn refusal(line: &str) -> String {
    let error = tool().definition().try_get_matches_from(line.split(' ')).expect_err(line);
    usage::one_line(&error.render().to_string())
}

#[test]
fn usage_errors_are_one_line_with_the_reason() {
    assert_eq!(
        refusal("synod check --threads 0"),
        "error: invalid value '0' for '--threads <N>': must be between 1 and 512"
    );
    assert_eq!(refusal("synod trace"), "error: the following required arguments were not provided: <NAME/SYSTEM>");
    assert_eq!(
        refusal("synod chekc"),
        "error: unrecognized subcommand 'chekc'; some similar subcommands exist: 'check-history', 'check'"
    );
    assert_eq!(
        refusal("synod check --sow"),
        "error: unexpected argument '--sow' found; a similar argument exists: '--slow'"
    );
    assert_eq!(
        refusal("synod trace paxos/message_loss --property a --mutant b"),
        "error: the argument '--property <P>' cannot be used with '--mutant <M>'"
    );
    assert!(!refusal("synod check --threads 1\u{1b}[31m\n2").contains(['\n', '\u{1b}']));
}
