//! Has TLC confirm the pairs of states that the prover shows.

use crate::claims::{CONSTANTS, preamble};
use crate::tools;

/// Each field is a formula.
pub struct Pair {
    conjunct: String,
    constants: String,
    before: String,
    after: String,
}

pub fn read(output: &str) -> impl Iterator<Item = Pair> {
    output.split("FAILED").filter_map(|failure| {
        let failure = failure.replace(&format!("\n{:13}", ""), " ");
        let field = |label| failure.lines().find_map(|line| Some(line.trim().strip_prefix(label)?.trim().to_string()));
        let state = |label| Some(field(label)?.strip_prefix(r"/\ ")?.to_string());
        let (conjunct, constants) = (field("conjunct")?, state("constants")?);
        Some(Pair { conjunct, constants, before: state("before")?, after: state("after")? })
    })
}

impl Pair {
    /// Returns each state with what must hold in it, given the only state in which the action is enabled.
    pub fn checks(&self, start: &str, successors: &str) -> [(String, String); 2] {
        let Self { conjunct, constants, before, after } = self;
        [
            (before.clone(), format!(r"{constants} /\ phase = 0 /\ {start}")),
            (after.clone(), format!(r"phase = 1 /\ ({successors}) /\ ~({conjunct})")),
        ]
    }
}

pub fn confirm(checks: &[(String, String)]) {
    let each = checks.iter().enumerate().map(|(index, (state, formula))| {
        format!("  \\/ {state} /\\ PrintT(IF {formula} THEN \"confirmed\" ELSE \"{index}\") /\\ FALSE\n")
    });
    let said = tools::tlc(
        &format!("{}\nInit ==\n{}Next == UNCHANGED <<p, q, r, phase>>", preamble(true), each.collect::<String>()),
        CONSTANTS,
    );
    let wrong: Vec<_> = said.iter().filter_map(|line| Some(&checks[line.parse::<usize>().ok()?])).collect();
    assert!(wrong.is_empty(), "the prover shows these states, but the formulas are false in them: {wrong:#?}");
    assert_eq!(said.len(), checks.len());
}
