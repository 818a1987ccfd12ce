//! Former names of the properties that Synod defines. Programs refer to properties by name, so these still work.

/// Each line has a former name, a tab, and a current name. Removing a line would break released programs.
const RENAMED: &str = include_str!("former.tsv");

fn pairs() -> impl Iterator<Item = (&'static str, &'static str)> {
    RENAMED.lines().filter_map(|line| line.split_once('\t'))
}

/// Returns the one of `names` that is `wanted` or, if there is none, the one that was formerly called `wanted`.
pub fn find(wanted: &str, mut names: impl Iterator<Item = &'static str> + Clone) -> Option<&'static str> {
    let exact = names.clone().find(|name| *name == wanted);
    exact.or_else(|| names.find(|name| pairs().any(|pair| pair == (wanted, name))))
}

/// Returns the former names of a property.
pub fn names_of(property: &str) -> Vec<String> {
    pairs().filter(|(_, current)| *current == property).map(|(former, _)| former.to_string()).collect()
}
