//! Explains mistakes in TOML files that are hard to see: Windows paths, and characters pasted from formatted text.

use std::path::Path;

const BACKSLASH: &str = "in double quotes a backslash starts an escape, so write a path with / or in single quotes";

/// Returns a parser's `message` about the byte `offset` of `text`, with the cause if that line has a known mistake.
pub fn explain(text: &str, offset: usize, message: &str) -> String {
    let start = text.get(..offset).and_then(|before| before.rfind('\n')).map_or(0, |end| end + 1);
    match text[start..].lines().next().and_then(mistake) {
        Some(cause) => format!("{message}; {cause}"),
        None => message.to_string(),
    }
}

fn mistake(line: &str) -> Option<String> {
    let (mut characters, mut quote) = (line.chars(), None);
    while let Some(character) = characters.next() {
        let found = |name, remedy| Some(format!("the line has {name} (U+{:04X}): {remedy}", u32::from(character)));
        match (quote, character) {
            (Some('"'), '\\') if !is_escape(characters.as_str()) => return Some(BACKSLASH.into()),
            (Some('"'), '\\') => _ = characters.next(),
            (Some(open), _) => quote = (open != character).then_some(open),
            (None, '"' | '\'') => quote = Some(character),
            (None, '#') => break,
            (None, '\u{a0}' | '\u{202f}') => return found("a no-break space", "replace it with a plain space"),
            (None, '\u{2000}'..='\u{200a}' | '\u{3000}') => {
                return found("a typographic space", "replace it with a plain space");
            }
            (None, '\u{200b}'..='\u{200f}' | '\u{2060}') => return found("an invisible character", "delete it"),
            (None, '‘'..='‟') => return found("a typographic quote", "replace it with a straight quote"),
            (None, _) => {}
        }
    }
    None
}

/// Returns `true` if `text` may follow a backslash.
fn is_escape(text: &str) -> bool {
    let has_digits = |count| text.get(1..=count).is_some_and(|digits| digits.bytes().all(|it| it.is_ascii_hexdigit()));
    match text.chars().next() {
        Some('x') => has_digits(2),
        Some('u') => has_digits(4),
        Some('U') => has_digits(8),
        next => next.is_none_or(|next| "befnrt\"\\".contains(next)),
    }
}

/// Refuses a path with a control character, such as the line break in `"data\node0"`.
///
/// Earlier releases created such paths, so one that exists in the working directory or beside `config` is accepted.
pub fn check_path(path: &Path, config: Option<&Path>) -> Result<(), String> {
    let exists = || path.exists() || config.and_then(Path::parent).is_some_and(|base| base.join(path).exists());
    if path.to_string_lossy().contains(char::is_control) && !exists() {
        return Err(format!("{path:?} contains a control character; {BACKSLASH}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn explained(line: &str) -> String {
        explain(&format!("a = 1\n{line}\nb\u{a0}= 2"), 6, "invalid")
    }

    #[test]
    fn the_cause_is_named() {
        for (line, cause) in [
            ("id\u{a0}= 1", "a no-break space (U+00A0)"),
            ("a = [\"\\\"\",\u{202f}'b']", "a no-break space (U+202F)"),
            ("id =\u{3000}1", "a typographic space (U+3000)"),
            ("\u{200b}id = 1", "an invisible character (U+200B)"),
            ("cluster = “shop”", "a typographic quote (U+201C)"),
            (r#"data = "C:\Users\me""#, BACKSLASH),
            (r#"data = "D:\données""#, BACKSLASH),
        ] {
            assert!(explained(line).contains(cause), "{}", explained(line));
        }
    }

    #[test]
    fn valid_strings_and_comments_are_not_blamed() {
        for line in ["a = \"\u{a0}“\" # \u{a0}", r"a = 'C:\Users'", r#"a = "C:\\Users \u00e9""#, ""] {
            assert_eq!(explained(line), "invalid");
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_path_with_a_line_break_is_accepted_only_if_it_exists() {
        let directory = tempfile::tempdir().unwrap();
        let (config, path) = (directory.path().join("node.toml"), Path::new("data\node0"));
        assert!(check_path(path, Some(&config)).unwrap_err().starts_with(r#""data\node0" contains"#));
        std::fs::create_dir(directory.path().join(path)).unwrap();
        assert_eq!(check_path(path, Some(&config)), Ok(()));
    }
}
