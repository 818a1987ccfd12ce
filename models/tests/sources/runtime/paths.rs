//! Finds the paths that the production code of a module names.
//!
//! It reads tokens, not syntax. That suffices for formatted code whose only inline modules are tests.

use std::collections::{BTreeMap, BTreeSet};

/// A source file without its comments and literals, and without the items that only tests or rustdoc see.
pub struct Module {
    pub tokens: Vec<String>,
    /// The absolute path of each import, and of each other path with several segments.
    pub paths: BTreeSet<String>,
    /// The modules that it declares.
    pub children: BTreeSet<String>,
    /// The absolute path behind each imported name.
    pub imports: BTreeMap<String, String>,
}

impl Module {
    /// Reads the source of the module with the absolute path `name`.
    pub fn new(name: &str, source: &str) -> Self {
        let tokens = without_test_items(&tokens(source));
        let declarations = tokens.windows(3).filter(|it| it[0] == "mod" && it[2] == ";");
        let children = declarations.map(|it| it[1].clone()).collect();
        let mut module = Module { tokens: Vec::new(), paths: BTreeSet::new(), children, imports: BTreeMap::new() };
        let mut written = Vec::new();
        let mut rest = &tokens[..];
        while let [first, after @ ..] = rest {
            // `use<..>` lists what an opaque type captures.
            if first == "use" && after[0] != "<" {
                let mut leaves = Vec::new();
                rest = tree(after, "", &mut leaves);
                for (alias, path) in leaves {
                    module.imports.insert(alias, module.absolute(name, &path));
                    written.push(path);
                }
            } else if is_word(first) && after.first().is_some_and(|next| next == "::") {
                let segments = rest.chunks(2).take_while(|it| is_word(&it[0]));
                let length = segments.take_while(|it| it.get(1).is_some_and(|next| next == "::")).count();
                let end = if is_word(&rest[2 * length]) { 2 * length + 1 } else { 2 * length - 1 };
                written.push(rest[..end].concat());
                rest = &rest[end..];
            } else {
                rest = after;
            }
        }
        module.paths = written.iter().map(|path| module.absolute(name, path)).collect();
        module.tokens = tokens;
        module
    }

    fn absolute(&self, name: &str, path: &str) -> String {
        let mut base = name;
        let mut path = path;
        while let Some(rest) = path.strip_prefix("super::") {
            base = base.rsplit_once("::").map_or(base, |(parent, _)| parent);
            path = rest;
        }
        let first = path.split("::").next().unwrap_or_default();
        if base != name || self.children.contains(first) {
            format!("{base}::{path}")
        } else if let Some(rest) = path.strip_prefix("self::") {
            format!("{name}::{rest}")
        } else if let Some(imported) = self.imports.get(first) {
            format!("{imported}{}", &path[first.len()..])
        } else {
            path.to_string()
        }
    }
}

/// Collects the name and the path of each leaf of the `use` tree at the start of `tokens`. Returns what follows it.
fn tree<'a>(tokens: &'a [String], prefix: &str, leaves: &mut Vec<(String, String)>) -> &'a [String] {
    match tokens {
        [open, rest @ ..] if open == "{" => {
            let mut rest = rest;
            while rest[0] != "}" {
                rest = if rest[0] == "," { &rest[1..] } else { tree(rest, prefix, leaves) };
            }
            &rest[1..]
        }
        [segment, separator, rest @ ..] if separator == "::" => tree(rest, &format!("{prefix}{segment}::"), leaves),
        [leaf, rest @ ..] => {
            let path = if leaf == "self" { prefix.trim_end_matches("::").into() } else { format!("{prefix}{leaf}") };
            let (alias, rest) = match rest {
                [keyword, alias, rest @ ..] if keyword == "as" => (alias.as_str(), rest),
                _ => (path.rsplit("::").next().unwrap_or_default(), rest),
            };
            leaves.push((alias.to_string(), path.clone()));
            rest
        }
        [] => tokens,
    }
}

fn is_word(token: &str) -> bool {
    token.starts_with(is_in_word)
}

fn is_in_word(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Splits a source into words, `::` and other characters.
fn tokens(source: &str) -> Vec<String> {
    let mut tokens = Vec::new();
    let mut rest = source.trim_start();
    while let Some(first) = rest.chars().next() {
        let length = ignored(rest).unwrap_or_else(|| {
            let length = match first {
                _ if is_in_word(first) => rest.find(|it| !is_in_word(it)).unwrap_or(rest.len()),
                ':' if rest.starts_with("::") => 2,
                _ => first.len_utf8(),
            };
            tokens.push(rest[..length].to_string());
            length
        });
        rest = rest[length..].trim_start();
    }
    tokens
}

/// Returns the length of the comment, string or character at the start of `text`, if there is one.
fn ignored(text: &str) -> Option<usize> {
    let through = |start: usize, end: &str| text[start..].find(end).map_or(text.len(), |at| start + at + end.len());
    let mut characters = text.char_indices();
    match characters.next()?.1 {
        '/' if text.starts_with("//") => Some(through(2, "\n")),
        '/' if text.starts_with("/*") => Some(through(2, "*/")),
        'r' if text.starts_with("r\"") => Some(through(2, "\"")),
        'r' if text.starts_with("r#\"") => Some(through(3, "\"#")),
        '\'' if text.starts_with("'\\") => Some(through(3, "'")),
        '\'' => characters.nth(1).filter(|(_, it)| *it == '\'').map(|(at, _)| at + 1),
        '"' => loop {
            match characters.next()? {
                (_, '\\') => _ = characters.next(),
                (at, '"') => return Some(at + 1),
                _ => {}
            }
        },
        _ => None,
    }
}

fn without_test_items(tokens: &[String]) -> Vec<String> {
    let mut kept = Vec::new();
    let mut rest = tokens;
    while let [first, after @ ..] = rest {
        let ahead = if first == "#" { rest[..rest.len().min(8)].concat() } else { String::new() };
        if ["#[cfg(test)", "#[cfg(doc)", "#[cfg(all(test,"].iter().any(|attribute| ahead.starts_with(attribute)) {
            rest = after_item(rest);
        } else {
            kept.push(first.clone());
            rest = after;
        }
    }
    kept
}

/// Skips one item, which ends with a semicolon or a block.
fn after_item(tokens: &[String]) -> &[String] {
    let mut depth = 0;
    for (at, token) in tokens.iter().enumerate() {
        match token.as_str() {
            "(" | "[" | "{" => depth += 1,
            ")" | "]" | "}" => depth -= 1,
            _ => {}
        }
        if depth == 0 && (token == ";" || token == "}") {
            return &tokens[at + 1..];
        }
    }
    &[]
}

#[test]
fn paths_are_found_in_production_code_alone() {
    let source = r##"
        //! See [`crate::in_docs`].
        mod child;
        #[cfg(test)]
        mod tests;
        #[cfg(doc)]
        use super::{a, b};
        use super::super::{sibling::{self, Item as Renamed}, *};
        use std::fs;
        fn f<'a>(_: &'a str) -> impl Sized + use<'a> {
            let _ = ('"', '\'', "crate::in_text \" ", r#"" crate::in_raw_text"#);
            fs::read(child::g::<u8>(Renamed::new()))
        }
        #[cfg(all(test, feature = "check"))]
        mod model { use crate::in_tests; }
    "##;
    let module = Module::new("crate::outer::inner", source);
    let expected = [
        "crate::*",
        "crate::outer::inner::child::g",
        "crate::sibling",
        "crate::sibling::Item",
        "crate::sibling::Item::new",
        "std::fs",
        "std::fs::read",
    ];
    assert_eq!(Vec::from_iter(module.paths), expected);
    assert_eq!(Vec::from_iter(module.children), ["child"]);
}
