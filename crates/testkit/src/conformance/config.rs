//! The constants of a TLC run, so that tests check the code against the same model that TLC has checked.

use super::{Error, Run};
use std::collections::BTreeMap;
use tla_eval::{Evaluator, Spec, State, Value};

/// Returns the constants of a run. A TLC model value is represented by its name, as a string.
pub(super) fn constants(run: &Run) -> Result<BTreeMap<String, Value>, Error> {
    let definition = |(name, text): (&String, &String)| {
        if is_name(text) { format!("{name} == \"{text}\"\n") } else { format!("{name} == {text}\n") }
    };
    let definitions: String = run.constants.iter().map(definition).collect();
    let module = format!("---- MODULE Constants ----\nEXTENDS Naturals, FiniteSets, TLC\n{definitions}====\n");
    let invalid = |why: String| Error::new(format!("the constants of {}: {why}", run.config));
    let module = synod_tla::parse(&module).map_err(|error| invalid(error.message))?;
    let module = Spec::parse(&module.text).map_err(|error| invalid(error.to_string()))?;
    let evaluator = Evaluator::new(&module, BTreeMap::new()).expect("they are defined, and not declared");
    let value = |name: &String| {
        let value = evaluator.value_of(name, &State::new());
        Ok((name.clone(), value.map_err(|error| Error::new(format!("{name} of {}: {error}", run.config)))?))
    };
    run.constants.keys().map(value).collect()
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
