//! `synod list`: lists the algorithms, their systems and their mutants.

use crate::args;
use crate::catalog;
use crate::exit::{Exit, Refusal};
use crate::output::{Output, program};
use crate::select::{self, full_name};
use crate::text;
use serde::Serialize;
use synod::system::Parameter;
use synod_testkit::{Algorithm, Case, Expectation};

/// A system, as `--json` prints it.
#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    family: &'a str,
    system: String,
    slow: bool,
    unique: Option<u64>,
    orbits: Option<u64>,
    properties: Vec<&'static str>,
    mutants: Vec<&'static str>,
    spec: &'a str,
    parameters: Vec<ParameterRow>,
}

#[derive(Serialize)]
struct ParameterRow {
    name: &'static str,
    default: usize,
    min: usize,
    max: usize,
}

/// Prints an overview of the algorithms, or the systems of the chosen ones.
pub fn run(args: &args::List, algorithms: &[Algorithm], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    if args.names.is_empty() && !args.all && !args.json {
        overview(algorithms, out);
        return Ok(Exit::Fine);
    }
    for (index, algorithm) in select::algorithms(algorithms, &args.names)?.into_iter().enumerate() {
        if args.json {
            algorithm.systems.iter().for_each(|case| out.json(&row(algorithm, case)));
        } else {
            if index > 0 {
                out.line("");
            }
            describe(algorithm, out);
        }
    }
    Ok(Exit::Fine)
}

/// Prints each family's algorithms with their usual names, one per line.
fn overview(algorithms: &[Algorithm], out: &mut Output<'_>) {
    let width = algorithms.iter().map(|algorithm| algorithm.name.len()).max().unwrap_or(0);
    for family in algorithms.chunk_by(|one, other| one.family == other.family) {
        let indent = if family[0].family.is_empty() { "" } else { "  " };
        let lines = Vec::from_iter(family.iter().map(|it| {
            let about = if it.usual_name() == it.name { it.summary } else { it.usual_name() };
            format!("{indent}{:<width$}  {about}", it.name).trim_end().to_string()
        }));
        out.line(around("", family[0].family, "\n") + &lines.join("\n"));
    }
    let systems = text::counted(algorithms.iter().map(|algorithm| algorithm.systems.len() as u64).sum(), "system");
    let algorithms = text::counted(algorithms.len() as u64, "algorithm");
    let list = format!("{} list", program());
    out.line(format_args!("\n{algorithms}, {systems}. See '{list} NAME' or '{list} --all' for the systems."));
}

/// Returns `text` between `before` and `after`, or nothing if it is empty.
fn around(before: &str, text: &str, after: &str) -> String {
    if text.is_empty() { String::new() } else { format!("{before}{text}{after}") }
}

fn row<'a>(algorithm: &'a Algorithm, case: &'a Case) -> Row<'a> {
    Row {
        name: algorithm.name,
        family: algorithm.family,
        system: full_name(algorithm, case.name),
        slow: case.slow,
        unique: case.states(),
        orbits: case.orbits,
        properties: case.system.properties().into_iter().map(|(name, _)| name).collect(),
        mutants: mutants(algorithm),
        spec: algorithm.spec,
        parameters: case.system.parameters().iter().map(parameter_row).collect(),
    }
}

fn parameter_row(parameter: &Parameter) -> ParameterRow {
    let (min, max) = parameter.range().into_inner();
    ParameterRow { name: parameter.name(), default: parameter.default(), min, max }
}

/// Returns the names of an algorithm's mutants, whether this program contains them or not.
pub fn mutants(algorithm: &Algorithm) -> Vec<&'static str> {
    let variants = catalog::get().mutants.iter().filter(|(of, _)| *of == algorithm.name).map(|(_, name)| *name);
    let mut names: Vec<_> = algorithm.mutants.iter().map(|mutant| mutant.name).chain(variants).collect();
    names.sort_unstable();
    names.dedup();
    names
}

fn describe(algorithm: &Algorithm, out: &mut Output<'_>) {
    let Algorithm { name, family, summary, spec, .. } = algorithm;
    let mutants = text::counted(mutants(algorithm).len() as u64, "mutant");
    out.line(format_args!("{name}{}{}", around(" (", family, ")"), around(": ", summary, "")));
    let aliases = Some(algorithm.aliases()).filter(|aliases| !aliases.is_empty());
    let aliases = aliases.map_or(String::new(), |aliases| format!("; aliases: {}", aliases.join(", ")));
    if algorithm.usual_name() != *name {
        out.line(format_args!("  usual name: {}{aliases}", algorithm.usual_name()));
    }
    out.line(format_args!("  {}{mutants}", around("specified in ", spec, ", ")));
    let names: Vec<String> = algorithm.systems.iter().map(|case| full_name(algorithm, case.name)).collect();
    let width = names.iter().map(String::len).max().unwrap_or(0);
    for (case, name) in algorithm.systems.iter().zip(&names) {
        let properties = text::counted(case.system.properties().len() as u64, "property");
        let unknown = if case.endless { "too many states" } else { "not pinned" };
        let unique = case.states().map_or(unknown.to_string(), |states| text::counted(states, "state"));
        out.line(format_args!("  {name:<width$}  {unique:>18}  {properties:>13}{}", remarks(case)));
        let parameters = Vec::from_iter(case.system.parameters().iter().map(Parameter::to_string));
        if !parameters.is_empty() {
            out.line(format_args!("      --set {}", parameters.join(", ")));
        }
    }
}

fn remarks(case: &Case) -> String {
    let slow = match (case.endless, case.slow) {
        (true, _) if case.system.is_soak() => ", for `simulate`",
        (true, _) => ", checked only when named",
        (false, true) => ", slow",
        (false, false) => "",
    };
    let classes = case
        .orbits
        .map_or(String::new(), |orbits| format!(", {} without symmetry reduction", text::counted(orbits, "state")));
    match case.expects {
        Expectation::Verified => format!("{classes}{slow}"),
        Expectation::Violated { property, .. } => format!("{classes}{slow}, expects \"{property}\" to be violated"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    fn listed(json: bool) -> String {
        let args = args::List { names: Vec::new(), all: !json, json };
        let (exit, text, remarks) = Output::of(|out| run(&args, &samples::algorithms(), out));
        assert_eq!((exit, remarks.as_str()), (Ok(Exit::Fine), ""));
        text
    }

    #[test]
    fn every_system_has_a_line_of_json() {
        let text = listed(true);
        let first =
            r#"{"name":"flood","family":"broadcast","system":"flood/holds","slow":false,"unique":3,"orbits":null,"#;
        let properties = r#""properties":["delivered at most twice","delivered once","delivered twice"],"#;
        let rest = r#""mutants":["deaf","missed"],"spec":"Flood.tla","parameters":[]}"#;
        assert_eq!(text.lines().next(), Some(format!("{first}{properties}{rest}").as_str()));
        assert_eq!(text.lines().count(), samples::algorithms()[0].systems.len());
    }

    #[test]
    fn every_system_has_a_line_of_text() {
        let text = listed(false);
        assert!(text.starts_with("flood (broadcast): a broadcast to two processes\n"), "{text}");
        let slow = "  flood/slow                     3 states   3 properties, slow";
        let fails = "  flood/fails                    3 states     1 property, \
                     expects \"delivered at most once\" to be violated";
        assert_eq!(text.lines().skip(3).take(2).collect::<Vec<_>>(), [slow, fails]);
        let endless = "  flood/endless           too many states   3 properties, checked only when named";
        assert_eq!(text.lines().last(), Some(endless));
    }
}
