//! The list of harmless mutants, each with its justification: `harmless.txt`.
//!
//! ```text
//! # A remark.
//! uniform.rs: Uniform::receive: leave out state.pending.remove(&message)
//!     What is delivered is not looked at again.
//! ```
//!
//! Each entry is a mutant's name, as `synod mutants --generated` prints it, followed by the justification on indented
//! lines. A justification that begins with `Open:` marks a mutant that is harmful, and says what would detect it.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The start of a reason that marks a harmful mutant, and says what would detect it.
pub const OPEN: &str = "Open:";

/// The mutants that may survive.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Harmless {
    /// The list's path, relative to the current directory if it is inside it.
    pub file: PathBuf,
    /// The reason of each mutant, by its name.
    pub reasons: BTreeMap<String, String>,
}

impl Harmless {
    /// Reads a list. A missing file is an empty list.
    pub fn read(path: &Path) -> Result<Self, String> {
        let here = std::env::current_dir().unwrap_or_default();
        let file = path.strip_prefix(here).unwrap_or(path).to_path_buf();
        let text = match synod_platform::text::read(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
            text => text.map_err(|error| format!("cannot read {}: {error}", file.display()))?,
        };
        let reasons = read(&text).map_err(|(line, why)| format!("{}:{line}: {why}", file.display()))?;
        Ok(Harmless { file, reasons })
    }
}

fn read(text: &str) -> Result<BTreeMap<String, String>, (usize, &'static str)> {
    const NO_REASON: &str = "this mutant has no reason: explain why it is harmless on an indented line below it";
    let mut reasons: BTreeMap<String, String> = BTreeMap::new();
    // The last name, and its line.
    let mut last: Option<(usize, String)> = None;
    let without_reason = |last: &Option<(usize, String)>, reasons: &BTreeMap<String, String>| {
        last.as_ref().filter(|(_, name)| reasons[name].is_empty()).map(|(line, _)| (*line, NO_REASON))
    };
    for (number, line) in (1..).zip(text.lines()) {
        let words = line.trim();
        if words.is_empty() || words.starts_with('#') {
            continue;
        }
        if !line.starts_with(char::is_whitespace) {
            if let Some(refusal) = without_reason(&last, &reasons) {
                return Err(refusal);
            }
            if reasons.insert(words.to_string(), String::new()).is_some() {
                return Err((number, "this mutant is listed twice: remove one entry"));
            }
            last = Some((number, words.to_string()));
        } else if let Some(reason) = last.as_ref().and_then(|(_, name)| reasons.get_mut(name)) {
            *reason += if reason.is_empty() { "" } else { " " };
            *reason += words;
        } else {
            return Err((
                number,
                "this reason has no mutant: put the mutant's name on the line above, without indentation",
            ));
        }
    }
    without_reason(&last, &reasons).map_or(Ok(reasons), Err)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_reasons_are_read_however_the_file_was_saved() {
        let text = "# A remark.\r\n\r\na.rs: f: leave out g()\r\n    It does\r\n\tnothing.\r\n\r\n\
                    b.rs: f: other\r\n  Nor this.\r\n";
        let reasons = read(text).expect("it can be read");
        let expected = [("a.rs: f: leave out g()", "It does nothing."), ("b.rs: f: other", "Nor this.")];
        assert_eq!(reasons, expected.map(|(name, reason)| (name.to_string(), reason.to_string())).into());
        assert_eq!(read(""), Ok(BTreeMap::new()));
    }

    #[test]
    fn a_malformed_entry_is_refused_with_its_line() {
        let refused = |text: &str| read(text).map_err(|(line, why)| (line, why.split(':').next().unwrap_or(why)));
        assert_eq!(refused("a\n\nb\n  why\n"), Err((1, "this mutant has no reason")));
        assert_eq!(refused("a\n  why\nb\n"), Err((3, "this mutant has no reason")));
        assert_eq!(refused("  why\n"), Err((1, "this reason has no mutant")));
        assert_eq!(refused("a\n  why\na\n  why\n"), Err((3, "this mutant is listed twice")));
    }
}
