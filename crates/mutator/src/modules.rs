//! Finds a module's source files: its own and those of its submodules.

use crate::mirror::normalize;
use std::ops::Range;
use std::path::{Path, PathBuf};
use syn::ext::IdentExt;
use syn::{Attribute, Expr, ExprLit, Item, Lit, Meta};

/// A parsed source file.
pub struct Source {
    pub(crate) path: PathBuf,
    pub(crate) name: PathBuf,
    pub(crate) text: String,
    pub(crate) syntax: syn::File,
    /// Its module path below the first file that was read.
    pub(crate) module: Vec<String>,
    /// Whether it contains only tests.
    pub(crate) is_for_tests: bool,
    /// Byte ranges that are not mutated.
    pub(crate) skipped: Vec<Range<usize>>,
}

impl Source {
    /// Reads module `name` and its submodules, in declaration order. `directory` is relative to `project`.
    ///
    /// # Errors
    ///
    /// Fails if a file is missing or is not valid Rust.
    pub fn read_module(project: &Path, directory: &Path, name: &str) -> Result<Vec<Source>, String> {
        let mut reader = Reader { project, sources: Vec::new() };
        let scope = Scope { directory: directory.join(name), module: Vec::new(), is_for_tests: false };
        reader.read(reader.locate(&scope.directory)?, scope)?;
        for source in &mut reader.sources {
            source.name = source.path.strip_prefix(directory).unwrap_or(&source.path).to_path_buf();
        }
        Ok(reader.sources)
    }

    /// Reads all files of the crate whose root file is `root`. Their paths are absolute if `root` is.
    pub(crate) fn read_crate(root: &Path) -> Result<Vec<Source>, String> {
        let mut reader = Reader { project: Path::new(""), sources: Vec::new() };
        reader.read(root.to_path_buf(), Scope { directory: parent(root), module: Vec::new(), is_for_tests: false })?;
        Ok(reader.sources)
    }

    pub(crate) fn parse(path: PathBuf, text: &str) -> Result<Source, String> {
        let mut text = text.replace("\r\n", "\n");
        // The parser would strip a shebang line, and shift all offsets.
        if text.starts_with("#!/") {
            text.replace_range(..2, "//");
        }
        let syntax = syn::parse_file(&text)
            .map_err(|error| format!("cannot parse {}:{}: {error}", path.display(), error.span().start().line))?;
        let name = path.clone();
        Ok(Source { path, name, text, syntax, module: Vec::new(), is_for_tests: false, skipped: Vec::new() })
    }

    /// Returns the file's name in the names of its mutants: `raft/election.rs`.
    pub fn name(&self) -> &Path {
        &self.name
    }

    /// Returns the file's text, without a byte order mark and with `\n` as the line ending.
    pub fn text(&self) -> &str {
        &self.text
    }
}

/// The context of a module's items.
#[derive(Clone)]
struct Scope {
    /// The directory that contains the files of its submodules.
    directory: PathBuf,
    module: Vec<String>,
    is_for_tests: bool,
}

struct Reader<'a> {
    project: &'a Path,
    sources: Vec<Source>,
}

impl Reader<'_> {
    /// Returns the file of the module whose submodules are in `directory`.
    fn locate(&self, directory: &Path) -> Result<PathBuf, String> {
        let candidates = [directory.with_extension("rs"), directory.join("mod.rs")];
        let path = candidates.into_iter().find(|path| self.project.join(path).exists());
        path.ok_or_else(|| format!("there is no module {}", directory.display()))
    }

    fn read(&mut self, path: PathBuf, scope: Scope) -> Result<(), String> {
        if self.sources.iter().any(|source| source.path == path) {
            return Ok(());
        }
        let text = synod_platform::text::read(&self.project.join(&path));
        let text = text.map_err(|error| format!("cannot read {}: {error}", path.display()))?;
        let source = Source::parse(path, &text)?;
        let mut declared = Vec::new();
        self.declared(&source.syntax.items, &scope, &parent(&source.path), &mut declared)?;
        self.sources.push(Source { module: scope.module, is_for_tests: scope.is_for_tests, ..source });
        declared.into_iter().try_for_each(|(path, scope)| self.read(path, scope))
    }

    /// Collects the files that `items` declare. `#[path]` attributes are relative to `base`.
    fn declared(
        &self,
        items: &[Item],
        outer: &Scope,
        base: &Path,
        files: &mut Vec<(PathBuf, Scope)>,
    ) -> Result<(), String> {
        for item in items {
            let Item::Mod(module) = item else { continue };
            let name = module.ident.unraw().to_string();
            let explicit = path_attribute(&module.attrs).map(|path| normalize(&base.join(path)));
            let mut scope = outer.clone();
            scope.directory.push(&name);
            scope.module.push(name);
            scope.is_for_tests |= has_tests_alone(&module.attrs);
            let is_conditional =
                module.attrs.iter().any(|it| it.path().is_ident("cfg") || it.path().is_ident("cfg_attr"));
            match (&module.content, explicit) {
                (Some((_, items)), explicit) => {
                    scope.directory = explicit.unwrap_or(scope.directory);
                    self.declared(items, &scope, &scope.directory, files)?;
                }
                (None, Some(path)) if is_conditional && !self.project.join(&path).exists() => {}
                (None, Some(path)) => files.push((path.clone(), Scope { directory: parent(&path), ..scope })),
                (None, None) => match self.locate(&scope.directory) {
                    Err(_) if is_conditional => {}
                    path => files.push((path?, scope)),
                },
            }
        }
        Ok(())
    }
}

fn parent(file: &Path) -> PathBuf {
    file.parent().unwrap_or(file).to_path_buf()
}

fn path_attribute(attributes: &[Attribute]) -> Option<String> {
    let attribute = attributes.iter().find(|attribute| attribute.path().is_ident("path"))?;
    match &attribute.meta.require_name_value().ok()?.value {
        Expr::Lit(ExprLit { lit: Lit::Str(path), .. }) => Some(path.value()),
        _ => None,
    }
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
    // Joins a method chain that was split over lines, but keeps the space before `..`.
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
    use std::fs;

    #[test]
    fn the_files_of_an_algorithm_are_those_that_it_declares() {
        let project = tempfile::tempdir().expect("a directory");
        let directory = project.path().join("src/broadcast/flood");
        fs::create_dir_all(directory.join("relay/window")).expect("directories");
        fs::create_dir_all(directory.join("tests")).expect("directories");
        for (file, text) in [
            ("mod.rs", "\u{feff}mod relay;\r\n#[cfg(test)]\r\nmod tests;\r\nmod here {}\r\n"),
            ("relay.rs", "pub mod window;"),
            ("relay/window/mod.rs", ""),
            ("tests.rs", "mod more;"),
            ("tests/more.rs", ""),
            ("undeclared.rs", "this is no Rust"),
        ] {
            fs::write(directory.join(file), text).expect("a file");
        }
        let family = Path::new("src/broadcast");
        let sources = Source::read_module(project.path(), family, "flood").expect("it can be read");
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
        assert_eq!(sources[1].name(), Path::new("flood/relay.rs"));
        let refusal = Source::read_module(project.path(), family, "drought").err();
        assert_eq!(refusal.as_deref(), Some("there is no module src/broadcast/drought"));
    }

    #[test]
    fn inline_modules_and_path_attributes_are_followed() {
        let project = tempfile::tempdir().expect("a directory");
        let root = "#!/usr/bin/env run\nmod outer { mod r#type; } #[path = \"../shared/x.rs\"] mod y;
                    #[cfg(windows)] mod missing;";
        let files = [("src/main.rs", root), ("src/outer/type.rs", ""), ("shared/x.rs", "mod z;"), ("shared/z.rs", "")];
        for (file, text) in files {
            crate::write_if_changed(&project.path().join(file), text).expect("a file");
        }
        let sources = Source::read_crate(&project.path().join("src/main.rs")).expect("it can be read");
        let paths: Vec<_> = sources.iter().map(|source| source.path.clone()).collect();
        assert_eq!(paths, files.map(|(file, _)| project.path().join(file)));
        let modules: Vec<_> = sources.iter().map(|source| source.module.join("::")).collect();
        assert_eq!(modules, ["", "outer::type", "y", "y::z"]);
    }
}
