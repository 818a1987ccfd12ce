//! Refuses a list of algorithms whose names cannot be selected, or refer to nothing.

use crate::nearest::{plain, unknown};
use std::collections::BTreeSet;
use synod::system::{AnySystem, NO_PANIC};
use synod_testkit::{Algorithm, Expectation};

/// Returns the first mistake in `algorithms`, as one line.
pub fn algorithms(algorithms: &[Algorithm]) -> Result<(), String> {
    if algorithms.is_empty() {
        return Err("this program has no algorithms".to_string());
    }
    names("algorithm", algorithms.iter().map(|algorithm| algorithm.name))?;
    names("lesson", crate::catalog::get().lessons.iter().map(|lesson| lesson.name))?;
    algorithms.iter().try_for_each(|algorithm| parts(algorithm).map_err(|why| format!("{}: {why}", algorithm.name)))
}

fn parts(algorithm: &Algorithm) -> Result<(), String> {
    let systems = || algorithm.systems.iter().map(|case| case.name);
    names("system", systems())?;
    names("mutant", algorithm.mutants.iter().map(|mutant| mutant.name))?;
    for case in &algorithm.systems {
        if let Expectation::Violated { property, .. } = case.expects {
            has_property(&case.system, property).map_err(|why| format!("system {}: {why}", case.name))?;
        }
    }
    for mutant in &algorithm.mutants {
        // A mutant that could not be built is reported when it is needed.
        let Ok(system) = mutant.system() else { continue };
        let why = match systems().any(|name| name == mutant.alters) {
            true => has_property(system, mutant.property),
            false => Err(unknown("system", mutant.alters, systems())),
        };
        why.map_err(|why| format!("mutant {}: {why}", mutant.name))?;
    }
    Ok(())
}

/// Names appear in command lines and URLs, and are compared in their [`plain`] form.
fn names<'a>(what: &str, names: impl Iterator<Item = &'a str>) -> Result<(), String> {
    let mut seen = BTreeSet::new();
    for name in names {
        let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_';
        if !name.starts_with(is_word) || !name.chars().all(|c| is_word(c) || c == '-' || c == '.') {
            let rule = "use ASCII letters, digits and '_', and after the first character also '-' and '.'";
            return Err(format!("invalid {what} name {name:?}; {rule}"));
        }
        if !seen.insert(plain(name)) {
            return Err(format!("two {what}s are named {name:?}; case and the choice of '-' or '_' are ignored"));
        }
    }
    Ok(())
}

fn has_property(system: &AnySystem, property: &str) -> Result<(), String> {
    let names = Vec::from_iter(system.properties().into_iter().map(|(name, _)| name).chain([NO_PANIC]));
    if names.contains(&property) { Ok(()) } else { Err(unknown("property", property, names)) }
}
