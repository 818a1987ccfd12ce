//! Classifies the outcomes of mutants, and prints the survivors and the totals.

use super::harmless::{self, Harmless};
use super::run::{Outcome, Seen};
use crate::exit::Exit;
use crate::output::Output;
use crate::text;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{fs, io};
use synod_mutator::Mutation;

/// The class of a mutant, in the order of the summary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
enum Standing {
    Caught,
    Counted,
    Tested,
    Harmless,
    Open,
    Missed,
    Unviable,
}

/// A mutant, as `--json` prints it.
#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    error: &'a str,
    place: &'a str,
    number: u32,
    outcome: Standing,
    system: Option<&'a str>,
    why: Option<&'a str>,
    /// The number of mutants in all shards.
    of: usize,
}

/// The report on the mutants of one target.
pub struct Report<'a> {
    name: &'a str,
    json: bool,
    mutants: &'a [Mutation],
    harmless: &'a Harmless,
    counts: BTreeMap<Standing, u64>,
    caught: BTreeSet<String>,
}

impl<'a> Report<'a> {
    pub fn new(name: &'a str, json: bool, mutants: &'a [Mutation], harmless: &'a Harmless) -> Self {
        Report { name, json, mutants, harmless, counts: BTreeMap::new(), caught: BTreeSet::new() }
    }

    /// Counts a mutant, and prints it if it needs attention. A mutant that does not compile has no outcome.
    pub fn add(&mut self, mutant: &Mutation, outcome: Option<Outcome>, out: &mut Output<'_>) {
        let Mutation { number, name: error, place, .. } = mutant;
        let reason = self.harmless.reasons.get(error);
        let (standing, seen) = outcome.map_or((Standing::Unviable, None), |outcome| classify(outcome, reason));
        *self.counts.entry(standing).or_default() += 1;
        if standing == Standing::Caught {
            self.caught.insert(error.clone());
        }
        let (system, why) =
            (seen.as_ref().and_then(|it| it.system.as_deref()), seen.as_ref().map(|it| it.why.as_str()));
        if self.json {
            let of = self.mutants.len();
            return out.json(&Row {
                name: self.name,
                error,
                place,
                number: *number,
                outcome: standing,
                system,
                why,
                of,
            });
        }
        let what = match (standing, system, why) {
            (Standing::Counted, Some(system), Some(why)) => format!("counted in {system}: {why}"),
            (Standing::Missed, _, Some(why)) => format!("MISSED: {why}"),
            (Standing::Missed, _, None) => "MISSED".to_string(),
            _ => return,
        };
        out.line(format_args!("{place}: {what}\n    {error}"));
    }

    /// Prints the stale entries of the harmless list and the totals.
    pub fn finish(self, out: &mut Output<'_>) -> Exit {
        let stale = self.stale();
        for (name, why) in &stale {
            out.remark(format_args!("{} lists a mutant {why}; remove the entry: {name}", self.harmless.file.display()));
        }
        if !self.json {
            out.line(format_args!("{}: {}", self.name, self.summary()));
        }
        let survives = [Standing::Counted, Standing::Missed].iter().any(|it| self.counts.contains_key(it));
        if survives || !stale.is_empty() { Exit::NotSo } else { Exit::Fine }
    }

    /// Returns the row for `--scores`, if every viable mutant has run and is detected or harmless.
    pub fn scores(&self) -> Option<String> {
        let count = |standing| self.counts.get(&standing).copied().unwrap_or(0);
        let [caught, tested, harmless] = [Standing::Caught, Standing::Tested, Standing::Harmless].map(count);
        let (name, viable) = (self.name, self.mutants.iter().filter(|mutant| mutant.viable).count() as u64);
        let row = format!("| `{name}` | {viable} | {caught} | {tested} | {harmless} |");
        (caught + tested + harmless == viable).then_some(row)
    }

    /// Returns the entries that the harmless list should not have, each with the cause.
    fn stale(&self) -> Vec<(&str, &'static str)> {
        let why = |name: &str| match self.mutants.iter().any(|mutant| mutant.viable && mutant.name == name) {
            false => Some("that no longer exists"),
            true => self.caught.contains(name).then_some("that is caught"),
        };
        self.harmless.reasons.keys().filter_map(|name| Some((name.as_str(), why(name)?))).collect()
    }

    /// Returns "13 mutants: 12 caught, 1 counted".
    fn summary(&self) -> String {
        let word = |standing: &Standing| format!("{standing:?}").to_lowercase();
        let parts: Vec<_> = self.counts.iter().map(|(standing, count)| format!("{count} {}", word(standing))).collect();
        let all = text::counted(self.counts.values().sum(), "mutant");
        if parts.is_empty() { all } else { format!("{all}: {}", parts.join(", ")) }
    }
}

/// Replaces the row with the same name in a table of scores, or appends it.
pub fn write_row(file: &Path, row: &str) -> io::Result<()> {
    const HEADER: &str = "| name | mutants | caught | tested | harmless |\n| --- | ---: | ---: | ---: | ---: |";
    let table = if file.exists() { fs::read_to_string(file)? } else { HEADER.to_string() };
    match table.lines().find(|line| line.split(" | ").next() == row.split(" | ").next()) {
        Some(old) => fs::write(file, table.replace(old, row)),
        None => fs::write(file, format!("{}\n{row}\n", table.trim_end())),
    }
}

/// Returns a mutant's class, with what detected it or why nothing needs to.
fn classify(outcome: Outcome, reason: Option<&String>) -> (Standing, Option<Seen>) {
    match (outcome, reason) {
        (Outcome::Caught(seen), _) => (Standing::Caught, Some(seen)),
        (_, Some(reason)) => {
            let standing = if reason.starts_with(harmless::OPEN) { Standing::Open } else { Standing::Harmless };
            (standing, Some(Seen { system: None, why: reason.clone() }))
        }
        (Outcome::Counted(seen), None) => (Standing::Counted, Some(seen)),
        (Outcome::Tested(seen), None) => (Standing::Tested, Some(seen)),
        (Outcome::Missed, None) => (Standing::Missed, None),
        (Outcome::Unmet, None) => {
            (Standing::Missed, Some(Seen { system: None, why: "it changes nothing in any system".to_string() }))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutant(name: &str, viable: bool) -> Mutation {
        let mut mutant = Mutation::default();
        (mutant.number, mutant.name, mutant.place, mutant.viable) = (1, name.into(), "src/a.rs:1:2".into(), viable);
        mutant
    }

    fn seen() -> Seen {
        Seen { system: Some("small".to_string()), why: "3 states, expected 4".to_string() }
    }

    #[test]
    fn a_survivor_is_missed_unless_it_has_a_reason() {
        let reason = "It does nothing.".to_string();
        let standing = |outcome: Outcome, reason| classify(outcome, reason).0;
        assert_eq!(standing(Outcome::Missed, None), Standing::Missed);
        assert_eq!(standing(Outcome::Missed, Some(&reason)), Standing::Harmless);
        let open = "Open: a system with five processes.".to_string();
        assert_eq!(standing(Outcome::Missed, Some(&open)), Standing::Open);
        assert_eq!(standing(Outcome::Counted(seen()), None), Standing::Counted);
        assert_eq!(standing(Outcome::Tested(seen()), None), Standing::Tested);
        assert_eq!(standing(Outcome::Counted(seen()), Some(&reason)), Standing::Harmless);
        assert_eq!(standing(Outcome::Caught(seen()), Some(&reason)), Standing::Caught);
    }

    #[test]
    fn entries_for_caught_and_unknown_mutants_are_stale() {
        let reasons = ["caught", "gone", "unviable", "survivor"].map(|name| (name.to_string(), "Why.".to_string()));
        let harmless = Harmless { reasons: reasons.into(), ..Harmless::default() };
        let mutants = [mutant("caught", true), mutant("unviable", false), mutant("survivor", true)];
        let mut report = Report::new("flood", false, &mutants, &harmless);
        Output::of(|out| report.add(&mutants[0], Some(Outcome::Caught(seen())), out));
        let gone = "that no longer exists";
        assert_eq!(report.stale(), [("caught", "that is caught"), ("gone", gone), ("unviable", gone)]);
        assert_eq!(Output::of(|out| report.finish(out)).0, Exit::NotSo);
    }

    #[test]
    fn a_changed_state_count_alone_fails_the_run() {
        let (mutants, harmless) = ([mutant("a.rs: f: leave out g()", true)], Harmless::default());
        for (outcome, exit) in [(Outcome::Counted(seen()), Exit::NotSo), (Outcome::Tested(seen()), Exit::Fine)] {
            let mut report = Report::new("flood", false, &mutants, &harmless);
            Output::of(|out| report.add(&mutants[0], Some(outcome), out));
            assert_eq!(report.scores().as_deref(), (exit == Exit::Fine).then_some("| `flood` | 1 | 0 | 1 | 0 |"));
            assert_eq!(Output::of(|out| report.finish(out)).0, exit);
        }
    }

    #[test]
    fn a_row_of_scores_replaces_the_one_with_its_name() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("scores.md");
        ["| `a` | 1 |", "| `b` | 2 |", "| `a` | 3 |"].iter().for_each(|row| write_row(&file, row).unwrap());
        assert!(fs::read_to_string(file).unwrap().ends_with("---: |\n| `a` | 3 |\n| `b` | 2 |\n"));
    }

    #[test]
    fn survivors_are_printed_and_all_mutants_are_counted() {
        let (mutants, harmless) = ([mutant("a.rs: f: leave out g()", true)], Harmless::default());
        let print = |json: bool| {
            let mut report = Report::new("flood", json, &mutants, &harmless);
            let outcomes = [Some(Outcome::Missed), Some(Outcome::Counted(seen())), Some(Outcome::Caught(seen())), None];
            let (exit, lines, _) = Output::of(|out| {
                outcomes.into_iter().for_each(|outcome| report.add(&mutants[0], outcome, out));
                report.finish(out)
            });
            assert_eq!(exit, Exit::NotSo);
            lines
        };
        let name = "\n    a.rs: f: leave out g()\n";
        let counted = "src/a.rs:1:2: counted in small: 3 states, expected 4";
        let summary = "flood: 4 mutants: 1 caught, 1 counted, 1 missed, 1 unviable\n";
        assert_eq!(print(false), format!("src/a.rs:1:2: MISSED{name}{counted}{name}{summary}"));
        let rows = print(true);
        let first = concat!(
            r#"{"name":"flood","error":"a.rs: f: leave out g()","#,
            r#""place":"src/a.rs:1:2","number":1,"outcome":"missed","system":null,"why":null,"of":1}"#
        );
        assert_eq!((rows.lines().next(), rows.lines().count()), (Some(first), 4));
    }
}
