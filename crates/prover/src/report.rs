//! The output.

use std::fmt::Display;
use std::io::Write;

use crate::counterexample::Counterexample;
use crate::error::Result;
use crate::model::{ASSUMPTIONS, CONSTANT_TYPES};
use crate::plan::Plan;
use crate::source::Source;

#[derive(Default)]
pub struct Report {
    pub failures: usize,
}

impl Report {
    pub fn heading(&self, text: impl Display) {
        // The exit code has the verdict, even if the reader has closed the pipe.
        let _ = writeln!(std::io::stdout(), "{text}");
    }

    pub fn line(&self, label: &str, text: impl Display) {
        self.heading(format!("  {label:11}{text}").replace('\n', &format!("\n{:13}", "")));
    }

    pub fn failure(&mut self, text: impl Display) {
        self.failures += 1;
        self.line("FAILED", text);
    }

    pub fn counterexample(&self, found: Option<Counterexample>) {
        let Some(Counterexample { constants, before, after }) = found else {
            return self.line("step", "no small counterexample was found; the goal may be true, but too hard for z3");
        };
        for (label, equations) in [("constants", constants), ("before", before), ("after", after)] {
            if !equations.is_empty() {
                self.line(label, format!("/\\ {}", equations.join("\n/\\ ")));
            }
        }
    }

    /// Prints everything that a proof takes for granted.
    pub fn premises(&self, plan: &Plan, source: &Source) -> Result<()> {
        let assumed = Vec::from_iter([CONSTANT_TYPES, ASSUMPTIONS].into_iter().filter_map(|name| source.get(name)));
        assumed.iter().for_each(|declaration| self.line("assumes", declaration.text()));
        source.used_by(&assumed).iter().for_each(|declaration| self.line("where", declaration.text()));
        if !plan.model_values.is_empty() {
            self.line("assumes", format!("model values: {}", plan.model_values.join(", ")));
        }
        for fact in &plan.trusted {
            self.line("trusts", source.body(fact)?.within.text());
        }
        if !plan.disabled.is_empty() {
            self.line("disabled", plan.disabled.join(", "));
        }
        Ok(())
    }
}
