//! The constants of a TLC run, so that tests check the code against the same model that TLC has checked.

use super::manifest::OrderedRun;
use super::source::Source;
use super::{Error, Run, specification};
use std::collections::{BTreeMap, BTreeSet};
use synod_tla::evaluate::Evaluator;
use synod_tla::modules::Modules;
use tla_eval::{State, Value};
use tla_syntax::token::Tok;

const STANDARD: &str = "Integers, Sequences, FiniteSets, TLC";

/// Returns the constants of a run. A TLC model value is represented by its name, as a string.
pub(super) fn constants(run: &Run) -> Result<BTreeMap<String, Value>, Error> {
    let definition = |(name, text): (&String, &String)| format!("{name} == {}\n", expression(text));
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

/// Returns the expression for a constant's text.
fn expression(text: &str) -> String {
    let Some(parts) = literal(text) else { return text.to_string() };
    parts.into_iter().map(|part| if is_model_value(part) { format!("\"{part}\"") } else { part.to_string() }).collect()
}

/// Splits a text that `synod tlc` writes into TLC's configuration: a number, string, Boolean or name, or a set of such
/// texts. There, each name is a model value, even if it is also the name of a constant.
fn literal(text: &str) -> Option<Vec<&str>> {
    let is_word = |character: char| character.is_alphanumeric() || character == '_';
    if !text.chars().all(|character| is_word(character) || "{}, \"".contains(character)) {
        return None;
    }
    let mut parts = Vec::new();
    let mut rest = text.trim_start();
    let mut follows_value = false;
    while let Some(first) = rest.chars().next() {
        // `SUBSET Nodes` has the same characters, but is an expression.
        if follows_value && !matches!(first, ',' | '}') {
            return None;
        }
        follows_value = !matches!(first, '{' | ',');
        let length = match first {
            '{' | ',' | '}' => 1,
            '"' => rest[1..].find('"')? + 2,
            _ => rest.find(|character| !is_word(character)).unwrap_or(rest.len()),
        };
        parts.push(&rest[..length]);
        rest = rest[length..].trim_start();
    }
    Some(parts)
}

fn is_model_value(part: &str) -> bool {
    !part.starts_with('"') && part.contains(char::is_alphabetic) && !matches!(part, "TRUE" | "FALSE")
}

/// Returns the names and strings in TLC's configuration for a run, in their order there.
pub(super) fn words(OrderedRun { run, order }: &OrderedRun) -> Vec<String> {
    let mut words = Vec::new();
    for name in order {
        words.push(name.clone());
        let parts = literal(&run.constants[name]).unwrap_or_default();
        let values = parts.into_iter().filter(|part| part.starts_with('"') || is_model_value(part));
        words.extend(values.map(|part| part.trim_matches('"').to_string()));
    }
    words
}

/// Refuses a set with a model value that would be equal to a string of the run or the specification, unlike in TLC.
pub(super) fn check_model_values(run: &Run, modules: &Modules) -> Result<(), Error> {
    let literals = run.constants.values().filter_map(|text| literal(text));
    let sets = literals.filter(|parts| parts.len() > 1);
    let model_values = BTreeSet::from_iter(sets.flatten().filter(|part| is_model_value(part)));
    if model_values.is_empty() {
        return Ok(());
    }
    let check = |token: &Tok, place: &dyn Fn() -> String| match token {
        Tok::Str(name) if model_values.contains(name.as_str()) => Err(Error::new(format!(
            "the model value {name} of {} would be equal to the string \"{name}\" in {}; rename the model value",
            run.config,
            place()
        ))),
        _ => Ok(()),
    };
    for (constant, text) in &run.constants {
        for token in tla_syntax::lex(text).unwrap_or_default() {
            check(&token.tok, &|| format!("the constant {constant}"))?;
        }
    }
    for file in modules.scopes.iter().map(|scope| &scope.file) {
        for token in &file.parsed.tokens {
            check(&token.tok, &|| format!("{}:{}", file.path, token.line))?;
        }
    }
    Ok(())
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

    fn run(constants: &[(&str, &str)]) -> Run {
        let constants = constants.iter().map(|(name, text)| (name.to_string(), text.to_string())).collect();
        Run { spec: "M".to_string(), config: "MC".to_string(), constants, distinct: None, mapped_states: None }
    }

    #[test]
    fn names_are_model_values_alone_and_in_sets() {
        let strings = |names: &[&str]| set(names.iter().map(|name| string(name)));
        for (text, expected) in [
            (" a ", string("a")),
            ("N", string("N")),
            ("{a,b_2, 3c, _d}", strings(&["a", "b_2", "3c", "_d"])),
            ("{N, Nat, NEW}", strings(&["N", "Nat", "NEW"])),
            ("{{a, b}, {}, { a }}", set([strings(&["a", "b"]), strings(&[]), strings(&["a"])])),
            (r#"{a, 1, TRUE, "b, {c}"}"#, set([string("a"), number(1), Value::Bool(true), string("b, {c}")])),
            // In any other expression, a name is a constant.
            ("{N, N + 1}", set([number(2), number(3)])),
            ("UNION {Nodes}", strings(&["n1"])),
            ("<<Nodes, N>>", tuple([strings(&["n1"]), number(2)])),
        ] {
            let values = constants(&run(&[("C", text), ("N", "2"), ("Nodes", "{n1}")]));
            assert_eq!(values.map(|mut values| values.remove("C")), Ok(Some(expected)), "{text}");
        }
    }

    #[test]
    fn a_set_of_model_values_must_not_have_the_name_of_a_string() {
        let text = "---- MODULE M ----\nA == \"idle\" \\* \"a\"\n====";
        let modules = Modules::read("M.tla", text, &mut &Source::Modules(&[])).unwrap();
        let check = |constants| check_model_values(&run(constants), &modules).map_err(|error| error.to_string());
        assert_eq!(check(&[("C", "{a, A}"), ("D", "a"), ("E", r#"{"idle"}"#)]), Ok(()));
        for (constants, place) in [
            (&[("C", "{a, idle}")][..], "\"idle\" in M.tla:2;"),
            (&[("C", r#"{a, "a"}"#)], "\"a\" in the constant C;"),
            (&[("C", "{{a}}"), ("D", r#"<<"a">>"#)], "\"a\" in the constant D;"),
        ] {
            let error = check(constants).unwrap_err();
            assert!(error.contains(place), "{error}");
        }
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
