//! Former names of systems, mutants and properties, which still work.

use crate::catalog;
use crate::nearest::plain;
use std::convert::Infallible;

/// Applies the replacements of [`Tool::renamed`](crate::Tool::renamed) to a name on the command line.
pub fn renamed(name: &str) -> Result<String, Infallible> {
    Ok(catalog::get().renamed.iter().fold(name.to_string(), |name, (old, new)| name.replace(old, new)))
}

/// Returns the former names of a system or a mutant of `algorithm`, or of itself. `kind` says which.
pub fn names_of(kind: &str, algorithm: &str, name: &str) -> Vec<&'static str> {
    let former = |line: &'static str| {
        let rest = line.strip_prefix(kind)?.strip_prefix('\t')?.strip_prefix(algorithm)?.strip_prefix('\t')?;
        rest.split_once('\t').filter(|(_, current)| *current == name).map(|(former, _)| former)
    };
    catalog::get().former_names.lines().filter_map(former).collect()
}

/// Returns the former names of a system, as NAME/SYSTEM.
pub fn systems(algorithm: &str, system: &'static str) -> Vec<String> {
    let former_algorithm = names_of("algorithm", algorithm, algorithm).pop();
    let mut names = names_of("system", algorithm, system);
    if names.is_empty() && former_algorithm.is_some() {
        names.push(system);
    }
    names.into_iter().map(|former| format!("{}/{former}", former_algorithm.unwrap_or(algorithm))).collect()
}

/// Returns the one of `names` that is `wanted`, or was formerly called so, in any spelling.
pub fn find(kind: &str, algorithm: &str, names: &[&'static str], wanted: &str) -> Option<&'static str> {
    let is_wanted = |name: &&str| plain(name) == plain(wanted);
    let was_wanted = |name: &&str| names_of(kind, algorithm, name).iter().any(is_wanted);
    names.iter().copied().find(is_wanted).or_else(|| names.iter().copied().find(was_wanted))
}
