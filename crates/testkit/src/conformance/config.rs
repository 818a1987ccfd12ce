//! The constants of a TLC run, so that tests check the code against the same model that TLC has checked.

use super::source::Source;
use super::{Error, Run, specification};
use std::collections::BTreeMap;
use synod_tla::evaluate::Evaluator;
use synod_tla::modules::Modules;
use tla_eval::{State, Value};

const STANDARD: &str = "Integers, Sequences, FiniteSets, TLC";

/// Returns the constants of a run. A TLC model value is represented by its name, as a string.
pub(super) fn constants(run: &Run) -> Result<BTreeMap<String, Value>, Error> {
    let definition = |(name, text): (&String, &String)| {
        if is_name(text) { format!("{name} == \"{text}\"\n") } else { format!("{name} == {text}\n") }
    };
    let definitions: String = run.constants.iter().map(definition).collect();
    // The constants may refer to each other in any order.
    let names: String = run.constants.keys().map(|name| format!("RECURSIVE {name}\n")).collect();
    let module = format!("---- MODULE Constants ----\nEXTENDS {STANDARD}\n{names}{definitions}====\n");
    let invalid = |error: synod_tla::Error| Error::new(format!("the constants of {}: {}", run.config, error.message()));
    let modules = Modules::read("Constants", &module, &mut &Source::Modules(&[])).map_err(invalid)?;
    let defined = run.constants.keys().filter_map(|name| Some((name, specification::definition(&modules, name)?)));
    let (names, formulas): (Vec<_>, Vec<_>) = defined.unzip();
    let (evaluator, none) = (Evaluator::new(&modules, State::new(), &formulas).map_err(invalid)?, State::new());
    let value = |(index, name): (usize, &String)| match evaluator.value(index, &evaluator.states(&none, None)) {
        Ok(value) => Ok((name.clone(), value)),
        Err(error) => Err(Error::new(format!("{name} of {}: {}", run.config, error.message()))),
    };
    names.into_iter().enumerate().map(value).collect()
}

fn is_name(text: &str) -> bool {
    text.chars().all(|c| c.is_alphanumeric() || c == '_')
        && !text.starts_with(char::is_numeric)
        && !matches!(text, "TRUE" | "FALSE")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conformance::{Manifest, value::*};

    #[test]
    fn expressions_numbers_and_model_values_are_read() {
        let majorities = || set([[0, 1], [0, 2], [1, 2]].map(|quorum| set(quorum.map(number))));
        let script = |values: &[&str]| tuple(values.iter().map(|value| string(value)));
        let expected = variables([
            ("N", number(3)),
            ("ReadQuorums", majorities()),
            ("WriteQuorums", majorities()),
            ("Script", by_process([script(&["x"]), script(&["y"]), script(&[])])),
            ("MaxCrashes", number(1)),
            ("None", string("None")),
        ]);
        assert_eq!(constants(Manifest::read().run("MCPaxosOneCrash")), Ok(expected));
    }

    #[test]
    fn a_constant_that_tlc_would_read_differently_is_refused() {
        for text in [r"TRUE \/ TRUE /\ FALSE", r#""a\rb""#] {
            let mut run = Manifest::read().run("MCPaxosOneCrash").clone();
            run.constants.insert("N".to_string(), text.to_string());
            let error = constants(&run).unwrap_err().to_string();
            assert!(error.starts_with("the constants of MCPaxosOneCrash: "), "{error}");
        }
    }

    #[test]
    fn the_constants_of_every_run_are_read() {
        for run in &Manifest::read().runs {
            assert_eq!(constants(run).unwrap().len(), run.constants.len(), "{}", run.config);
        }
    }
}
