//! The table of `synod check` on a terminal, with one row for each algorithm.

use super::Checked;
use super::soak::Soak;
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
        let faults = "processes: faults";
        out.line(overview.columns([
            "algorithm",
            "systems",
            "restricted",
            "states",
            "seconds",
            "verdict",
            "soak",
            faults,
        ]));
        overview
    }

    /// Prints the row of `algorithm`, of which `selected` systems were to be checked.
    pub fn row(
        &self,
        algorithm: &Algorithm,
        selected: usize,
        done: &[Checked<'_>],
        soaks: &[Soak],
        out: &mut Output<'_>,
    ) {
        let done = Vec::from_iter(done.iter().filter(|checked| checked.chosen.algorithm.name == algorithm.name));
        // A system that expects a counterexample may exceed the algorithm's fault model.
        let verified = done.iter().filter(|checked| is_verified(checked)).map(|checked| &checked.chosen.case.system);
        let verified = Vec::from_iter(verified.map(|system| (system.process_count(), system.fault_kinds())));
        let restricted = done.iter().filter(|checked| checked.chosen.case.system.is_restricted());
        let soak = soaks.iter().map(|soak| soak.exit).max();
        let verdict = match done.iter().map(|checked| checked.judgement.exit).max().max(soak) {
            Some(Exit::NotSo) => "FAILED",
            Some(Exit::Fine) if selected == 0 => "-",
            Some(Exit::Fine) if done.len() == selected && !verified.is_empty() => "verified",
            Some(Exit::Fine) if done.len() == selected => "expected",
            _ => "incomplete",
        };
        out.line(self.columns([
            algorithm.usual_name(),
            &selected.to_string(),
            &restricted.count().to_string(),
            &grouped(done.iter().map(|checked| checked.report.unique).sum()),
            &seconds(done.iter().map(|checked| checked.report.time).chain(soaks.iter().map(|it| it.time)).sum()),
            verdict,
            match soak {
                Some(Exit::Fine) => "sampled",
                Some(Exit::NotSo) => "FAILED",
                _ => "-",
            },
            &coverage(&verified),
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

    fn columns(&self, [name, systems, restricted, states, seconds, verdict, soak, faults]: [&str; 8]) -> String {
        let (width, figures) = (self.name_width, format!("{systems:>7}  {restricted:>10}  {states:>10}  {seconds:>7}"));
        format!("{name:<width$}  {figures}  {verdict:<10}  {soak:<7}  {faults}")
    }
}

/// Lists each fault beside the size of the largest system that has it, as in "4: none; 3: loss, crash".
fn coverage(systems: &[(usize, Vec<&'static str>)]) -> String {
    let Some(largest) = systems.iter().map(|(size, _)| *size).max() else { return "-".to_string() };
    let (mut groups, mut listed) = (Vec::new(), BTreeSet::new());
    for size in (1..=largest).rev() {
        let mut faults = BTreeSet::new();
        for (_, kinds) in systems.iter().filter(|(processes, _)| *processes == size) {
            faults.extend(kinds.iter().copied().filter(|kind| listed.insert(*kind)));
        }
        match Vec::from_iter(faults).join(", ").as_str() {
            "" if size < largest => {}
            "" => groups.push(format!("{size}: none")),
            faults => groups.push(format!("{size}: {faults}")),
        }
    }
    groups.join("; ")
}

fn is_verified(checked: &Checked<'_>) -> bool {
    checked.judgement.exit == Exit::Fine && checked.chosen.case.expects == Expectation::Verified
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_and_a_fault_are_paired_only_if_one_system_has_both() {
        let systems =
            [(2, vec!["loss", "restart"]), (4, vec![]), (3, vec!["loss"]), (3, vec!["crash"]), (1, vec!["crash"])];
        assert_eq!(coverage(&systems), "4: none; 3: crash, loss; 2: restart");
        assert_eq!(coverage(&[]), "-");
    }
}
