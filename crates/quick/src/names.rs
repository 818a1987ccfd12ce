//! Finds the families that a command line needs, without the tool's parser.

use std::collections::BTreeSet;

/// Each line is a family, followed by names that select something in it. The test `sources` of the models writes it.
const NAMES: &str = include_str!("names.txt");

/// The commands that use only the algorithms that their operands name.
const COMMANDS: [&str; 5] = ["check", "conform", "list", "simulate", "trace"];

/// Returns the families that `arguments` name, or `None` if the command may need others.
pub fn families(arguments: &[String]) -> Option<BTreeSet<&'static str>> {
    let (command, rest) = arguments.split_first()?;
    // Only these are certain to be operands. Without any, a command applies to all algorithms.
    let operands = Vec::from_iter(rest.iter().take_while(|argument| !argument.starts_with('-')));
    // An unknown name may be that of a new algorithm, and a suggestion needs all names.
    let are_known = operands.iter().all(|operand| families_of(operand).next().is_some());
    if !COMMANDS.contains(&command.as_str()) || operands.is_empty() || !are_known {
        return None;
    }
    // A later argument may be an operand too. If it is the value of an option, its family does no harm.
    Some(rest.iter().flat_map(|argument| families_of(argument)).collect())
}

/// Returns the families in which NAME or NAME/SYSTEM selects something.
fn families_of(argument: &str) -> impl Iterator<Item = &'static str> {
    let name = argument.split('/').next().unwrap_or_default().to_ascii_lowercase().replace(['_', ' '], "-");
    let lines = NAMES.lines().filter_map(|line| line.split_once(": "));
    lines.filter(move |(_, names)| names.split(' ').any(|known| known == name)).map(|(family, _)| family)
}

#[cfg(test)]
mod tests {
    fn families(line: &str) -> Option<Vec<&'static str>> {
        super::families(&Vec::from_iter(line.split_whitespace().map(String::from))).map(Vec::from_iter)
    }

    #[test]
    fn algorithms_systems_families_and_topics_select_their_families() {
        assert_eq!(families("check 2PC"), Some(vec!["commit"]));
        assert_eq!(families("trace Two-Phase/coordinator_crash_blocks"), Some(vec!["commit"]));
        assert_eq!(families("list shared-memory"), Some(vec!["shared_memory"]));
        assert_eq!(families("check cap flp"), Some(vec!["consensus", "register"]));
    }

    #[test]
    fn a_name_after_an_option_is_built_too() {
        assert_eq!(families("check 2pc --threads 2 raft"), Some(vec!["commit", "consensus"]));
    }

    #[test]
    fn a_command_that_may_use_any_algorithm_gets_all() {
        for line in ["", "check", "check --json", "check --output raft", "check 2pc new", "mutants raft", "--help"] {
            assert_eq!(families(line), None, "{line}");
        }
    }
}
