//! Finds a module's source files: its own and those of its submodules.

use std::fs;
use std::path::{Path, PathBuf};
use syn::{Attribute, Item, Meta};

/// A source file of a module.
pub struct Source {
    /// Its path in the project: `src/broadcast/uniform.rs`.
    pub path: PathBuf,
    /// Its path if every module with a directory kept its file in that directory: `uniform/mod.rs`.
    pub inner: PathBuf,
    pub text: String,
    pub syntax: syn::File,
    /// Whether it contains only tests.
    pub is_for_tests: bool,
}

/// Returns the files of module `name` in `folder`, in declaration order.
pub fn of(project: &Path, folder: &Path, name: &str) -> Result<Vec<Source>, String> {
    let mut sources = Vec::new();
    read(project, folder, name, false, &mut sources)?;
    for source in &mut sources {
        let within = source.path.strip_prefix(folder).unwrap_or(&source.path);
        let is_first = within.parent() == Some(Path::new(""));
        source.inner = if is_first { Path::new(name).join("mod.rs") } else { within.to_path_buf() };
    }
    Ok(sources)
}

fn read(
    project: &Path,
    folder: &Path,
    name: &str,
    is_for_tests: bool,
    sources: &mut Vec<Source>,
) -> Result<(), String> {
    let inner = folder.join(name);
    let places = [folder.join(format!("{name}.rs")), inner.join("mod.rs")];
    let path = places.into_iter().find(|path| project.join(path).exists());
    let path = path.ok_or_else(|| format!("there is no module {}", inner.display()))?;
    let unreadable = |why: &dyn std::fmt::Display| format!("cannot read {}: {why}", path.display());
    let text = fs::read_to_string(project.join(&path)).map_err(|error| unreadable(&error))?;
    let text = text.trim_start_matches('\u{feff}').to_string();
    let syntax = syn::parse_file(&text).map_err(|error| unreadable(&error))?;
    let declared = syntax.items.iter().filter_map(|item| match item {
        Item::Mod(module) if module.content.is_none() => {
            Some((module.ident.to_string(), is_for_tests || has_tests_alone(&module.attrs)))
        }
        _ => None,
    });
    let declared: Vec<(String, bool)> = declared.collect();
    sources.push(Source { path, inner: PathBuf::new(), text, syntax, is_for_tests });
    declared.iter().try_for_each(|(name, is_for_tests)| read(project, &inner, name, *is_for_tests, sources))
}

/// Returns `true` if these attributes mark an item as test-only.
pub fn has_tests_alone(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| match &attribute.meta {
        Meta::Path(path) => path.is_ident("test"),
        Meta::List(list) => list.path.is_ident("cfg") && list.tokens.to_string() == "test",
        Meta::NameValue(_) => false,
    })
}

/// Collapses a piece of source onto one line.
pub fn one_line(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let mut line = words.join(" ").replace("( ", "(").replace(", )", ")").replace(" )", ")").replace(" ?", "?");
    // A method that stands in a line of its own, and not what `..` leaves out.
    for place in line.match_indices(" .").map(|(place, _)| place).collect::<Vec<_>>().into_iter().rev() {
        if !line[place..].starts_with(" ..") {
            line.remove(place);
        }
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_of_an_algorithm_are_those_that_it_declares() {
        let project = tempfile::tempdir().expect("a folder");
        let folder = project.path().join("src/broadcast/flood");
        fs::create_dir_all(folder.join("relay/window")).expect("folders");
        fs::create_dir_all(folder.join("tests")).expect("folders");
        for (file, text) in [
            ("mod.rs", "\u{feff}mod relay;\r\n#[cfg(test)]\r\nmod tests;\r\nmod here {}\r\n"),
            ("relay.rs", "pub mod window;"),
            ("relay/window/mod.rs", ""),
            ("tests.rs", "mod more;"),
            ("tests/more.rs", ""),
            ("undeclared.rs", "this is no Rust"),
        ] {
            fs::write(folder.join(file), text).expect("a file");
        }
        let family = Path::new("src/broadcast");
        let sources = of(project.path(), family, "flood").expect("it can be read");
        let paths: Vec<_> =
            sources.iter().map(|source| (source.path.display().to_string(), source.is_for_tests)).collect();
        let expected = [
            ("mod.rs", false),
            ("relay.rs", false),
            ("relay/window/mod.rs", false),
            ("tests.rs", true),
            ("tests/more.rs", true),
        ];
        assert_eq!(paths, expected.map(|(file, tests)| (format!("src/broadcast/flood/{file}"), tests)));
        fs::write(project.path().join("src/broadcast/one.rs"), "").expect("a file");
        let inner = of(project.path(), family, "one").expect("it can be read").remove(0).inner;
        assert_eq!((&sources[1].inner, inner), (&"flood/relay.rs".into(), "one/mod.rs".into()));
        let refusal = of(project.path(), family, "drought").err();
        assert_eq!(refusal.as_deref(), Some("there is no module src/broadcast/drought"));
    }
}
