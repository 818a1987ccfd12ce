//! Joins the results of generated mutants (`synod mutants --generated --json`), one line per mutant. Mutants are
//! numbered, so missing and duplicate ones can be detected without knowing the shards.

use super::Line;
use crate::exit::{Exit, Refusal};
use crate::output::Output;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The fields of a mutant's result that joining needs.
#[derive(Deserialize)]
struct Made {
    /// The algorithm.
    name: String,
    number: u64,
    outcome: String,
    /// The number of mutants of the algorithm.
    of: Option<u64>,
}

/// Whether a line is of an error.
pub fn is_one(line: &Line) -> Result<bool, Refusal> {
    #[derive(Deserialize)]
    struct Any {
        error: Option<String>,
    }
    Ok(line.read::<Any>()?.error.is_some())
}

/// Prints the lines in the order of the errors.
pub fn tell(lines: &[Line], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let mut algorithms: BTreeMap<String, BTreeMap<u64, (&Line, Made)>> = BTreeMap::new();
    for line in lines {
        let made: Made = line.read()?;
        let errors = algorithms.entry(made.name.clone()).or_default();
        if let Some((first, Made { name, number, .. })) = errors.insert(made.number, (line, made)) {
            let places = format!("{} and {}", first.place, line.place);
            return Err(Refusal(format!("mutant {number} of {name} appears twice: {places}")));
        }
    }
    for (name, errors) in &algorithms {
        let known = errors.values().find_map(|(_, made)| made.of);
        if let Some((line, _)) = errors.values().find(|(_, made)| made.of != known) {
            return Err(Refusal(format!("{} is from a different version of {name}", line.place)));
        }
        let last = known.or_else(|| errors.keys().next_back().copied()).unwrap_or(0);
        if let Some(missing) = (1..=last).find(|number| !errors.contains_key(number)) {
            return Err(Refusal(format!("mutant {missing} of {name} is missing; pass the full output of every shard")));
        }
        if known.is_none() {
            out.remark(format_args!("{name}: the input has no total, so mutants after number {last} may be missing"));
        }
    }
    let errors = || algorithms.values().flat_map(BTreeMap::values);
    errors().for_each(|(line, _)| out.line(&line.text));
    Ok(if errors().any(|(_, made)| ["counted", "missed"].contains(&&*made.outcome)) { Exit::NotSo } else { Exit::Fine })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(number: u64, outcome: &str, more: &str) -> String {
        let place = format!("src/a.rs:{number}:1");
        format!(
            r#"{{"name":"uniform","error":"a.rs: f","place":"{place}","number":{number},"outcome":"{outcome}"{more}}}"#
        )
    }

    fn joined(lines: &[String]) -> Result<(Exit, String, String), String> {
        let lines: Vec<_> = (1..)
            .zip(lines)
            .map(|(number, text)| Line { place: format!("line {number}"), text: text.clone() })
            .collect();
        let (exit, text, remarks) = Output::of(|out| super::super::join(&lines, out));
        exit.map(|exit| (exit, text, remarks)).map_err(|refusal| refusal.0)
    }

    #[test]
    fn mutants_are_sorted_and_a_missed_one_fails() {
        let (one, two, three) = (line(1, "caught", ""), line(2, "missed", ""), line(3, "unviable", ""));
        let (exit, text, remarks) = joined(&[one.clone(), three.clone(), two.clone()]).expect("all are there");
        assert_eq!((exit, text), (Exit::NotSo, format!("{one}\n{two}\n{three}\n")));
        assert_eq!(remarks, "synod: uniform: the input has no total, so mutants after number 3 may be missing\n");
        assert_eq!(joined(&[one]).map(|(exit, ..)| exit), Ok(Exit::Fine));
        assert_eq!(joined(&[line(1, "counted", "")]).map(|(exit, ..)| exit), Ok(Exit::NotSo));
    }

    #[test]
    fn each_mutant_must_occur_exactly_once() {
        let line = |number, of: u64| line(number, "caught", &format!(r#","of":{of}"#));
        assert_eq!(
            joined(&[line(2, 2), line(1, 2)]).map(|(exit, _, remarks)| (exit, remarks.len())),
            Ok((Exit::Fine, 0))
        );
        let missing = "of uniform is missing; pass the full output of every shard";
        assert_eq!(joined(&[line(1, 2)]), Err(format!("mutant 2 {missing}")));
        assert_eq!(joined(&[line(1, 3), line(3, 3)]), Err(format!("mutant 2 {missing}")));
        let twice = "mutant 1 of uniform appears twice: line 1 and line 2";
        assert_eq!(joined(&[line(1, 2), line(1, 2)]), Err(twice.to_string()));
        let other = "line 2 is from a different version of uniform";
        assert_eq!(joined(&[line(1, 2), line(2, 3)]), Err(other.to_string()));
    }
}
