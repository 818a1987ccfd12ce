//! The table of `synod check` on a terminal, with one row for each algorithm.

use super::Checked;
use super::table::seconds;
use crate::exit::Exit;
use crate::output::{Output, program};
use crate::select::Chosen;
use crate::text::{counted, grouped};
use std::collections::BTreeSet;
use synod_testkit::{Algorithm, Expectation};

/// The table. An algorithm's row is printed as soon as its last system is checked.
pub struct Overview {
    name_width: usize,
}

impl Overview {
    /// Prints the heading.
    pub fn begin(systems: &[Chosen<'_>], out: &mut Output<'_>) -> Self {
        let widths = systems.iter().map(|chosen| chosen.algorithm.usual_name().chars().count());
        let overview = Overview { name_width: widths.chain(["algorithm".len()]).max().unwrap_or(0) };
        out.line(overview.columns(["algorithm", "systems", "processes", "states", "seconds", "verdict", "faults"]));
        overview
    }

    /// Prints the row of `algorithm`, of which `selected` systems were to be checked.
    pub fn row(&self, algorithm: &Algorithm, selected: usize, done: &[Checked<'_>], out: &mut Output<'_>) {
        let done = Vec::from_iter(done.iter().filter(|checked| checked.chosen.algorithm.name == algorithm.name));
        // A system that expects a counterexample may exceed the algorithm's fault model.
        let verified = done.iter().filter(|checked| is_verified(checked)).map(|checked| &checked.chosen.case.system);
        let processes = verified.clone().map(|system| system.process_count()).max();
        let faults = BTreeSet::from_iter(verified.flat_map(|system| system.fault_kinds()));
        let verdict = match done.iter().map(|checked| checked.judgement.exit).max() {
            Some(Exit::NotSo) => "FAILED",
            Some(Exit::Fine) if done.len() == selected && processes.is_some() => "verified",
            Some(Exit::Fine) if done.len() == selected => "expected",
            _ => "incomplete",
        };
        out.line(self.columns([
            algorithm.usual_name(),
            &selected.to_string(),
            &processes.map_or("-".to_string(), |most| most.to_string()),
            &grouped(done.iter().map(|checked| checked.report.unique).sum()),
            &seconds(done.iter().map(|checked| checked.report.time).sum()),
            verdict,
            &if faults.is_empty() { "none".to_string() } else { Vec::from_iter(faults).join(", ") },
        ]));
    }

    /// Prints how many systems are verified and how many show a counterexample, and a command to try next.
    pub fn end(&self, done: &[Checked<'_>], out: &mut Output<'_>) {
        let (verified, shown): (Vec<_>, Vec<_>) =
            done.iter().filter(|checked| checked.judgement.exit == Exit::Fine).partition(|it| is_verified(it));
        let counterexamples = counted(shown.len() as u64, "expected counterexample");
        out.line(format_args!("{} verified, and {counterexamples}", grouped(verified.len() as u64)));
        let unexpected = done.iter().find(|checked| checked.judgement.exit == Exit::NotSo);
        if let Some(Checked { chosen, .. }) = unexpected.or(shown.first().copied()).or(done.first()) {
            out.line(format_args!("next: '{} explore {}' opens a system in the browser", program(), chosen.name()));
        }
    }

    fn columns(&self, [name, systems, processes, states, seconds, verdict, faults]: [&str; 7]) -> String {
        let width = self.name_width;
        format!("{name:<width$}  {systems:>7}  {processes:>9}  {states:>10}  {seconds:>7}  {verdict:<10}  {faults}")
    }
}

fn is_verified(checked: &Checked<'_>) -> bool {
    checked.judgement.exit == Exit::Fine && checked.chosen.case.expects == Expectation::Verified
}
