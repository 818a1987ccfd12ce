//! Suggests existing names in place of an unknown one.

use crate::text::alternatives;

/// The least similarity of a suggestion; 1 means equal.
const SIMILAR: f64 = 0.5;
/// The largest difference in similarity between the best suggestion and the others.
const MARGIN: f64 = 0.2;
const NAMES_MAX: usize = 3;
/// The largest number of names that are listed where none is similar.
const LISTED_MAX: usize = 12;

/// Returns the line that refuses an unknown name, with suggestions.
pub fn unknown<'a>(what: &str, wanted: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    let names: Vec<&str> = names.into_iter().collect();
    let near = nearest(wanted, &names);
    // The name may contain anything, and the line must stay one line.
    let wanted = wanted.escape_debug();
    let hint = match (near.as_slice(), names.as_slice()) {
        ([], []) => "none exist".to_string(),
        ([], few) if few.len() <= LISTED_MAX => format!("expected {}", alternatives(few)),
        ([], _) => format!("see '{} list'", crate::output::program()),
        (near, _) => format!("did you mean {}?", alternatives(near)),
    };
    format!("unknown {what} \"{wanted}\"; {hint}")
}

/// Returns the names that are most similar to the wanted one, in that order.
fn nearest<'a>(wanted: &str, names: &[&'a str]) -> Vec<&'a str> {
    let mut near: Vec<(f64, &str)> = names.iter().map(|name| (similarity(wanted, name), *name)).collect();
    near.retain(|(similarity, _)| *similarity >= SIMILAR);
    near.sort_by(|(a, _), (b, _)| b.total_cmp(a));
    let best = near.first().map_or(0.0, |(similarity, _)| *similarity);
    near.retain(|(similarity, _)| *similarity >= best - MARGIN);
    near.into_iter().map(|(_, name)| name).take(NAMES_MAX).collect()
}

/// Returns the similarity of two names, as wholes or after their last slashes.
fn similarity(wanted: &str, name: &str) -> f64 {
    let (wanted, name) = (plain(wanted), plain(name));
    let whole = strsim::normalized_damerau_levenshtein(&wanted, &name);
    let last = |text: &str| text.rsplit('/').next().unwrap_or_default().to_string();
    // A name without its first half is understood too, but whole names come first.
    let part = if last(&wanted).is_empty() {
        0.0
    } else {
        0.95 * strsim::normalized_damerau_levenshtein(&last(&wanted), &last(&name))
    };
    whole.max(part)
}

/// Returns the form in which names are compared: lowercase, with underscores for hyphens and spaces.
pub fn plain(name: &str) -> String {
    name.to_lowercase().replace(['-', ' '], "_")
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: [&str; 6] = ["paxos", "paxos/grid", "paxos/lossy", "eager", "eager/two", "eager/lossy"];

    #[test]
    fn a_typo_gets_a_suggestion() {
        assert_eq!(nearest("paxso", &NAMES), ["paxos"]);
        assert_eq!(nearest("Eager", &NAMES)[0], "eager");
        assert_eq!(nearest("paxos/gird", &NAMES)[0], "paxos/grid");
    }

    #[test]
    fn a_partial_name_gets_suggestions() {
        assert_eq!(nearest("lossy", &NAMES), ["paxos/lossy", "eager/lossy"]);
        assert!(unknown("system", "x", ["a/x", "b/x", "c/x", "d/x"]).ends_with("did you mean a/x, b/x or c/x?"));
    }

    #[test]
    fn without_a_similar_name_the_choices_are_listed() {
        assert_eq!(unknown("system", "zzz", ["a", "b"]), "unknown system \"zzz\"; expected a or b");
        assert_eq!(unknown("mutant", "x", []), "unknown mutant \"x\"; none exist");
        assert!(unknown("system", "zzz", ["a"; 40]).ends_with("; see 'synod list'"));
    }

    #[test]
    fn a_refusal_is_one_line_whatever_was_given() {
        assert!(!unknown("system", "a\nb\u{1b}[31m", NAMES).contains(['\n', '\u{1b}']));
        assert!(!unknown("system", "", NAMES).is_empty());
    }
}
