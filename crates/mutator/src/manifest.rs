//! Rewrites Cargo manifests, so that copies of some packages build in a workspace of their own.

use crate::mirror::normalize;
use std::fs;
use std::path::{Path, PathBuf};
use toml::{Table, Value};

const DEPENDENCIES: [&str; 5] =
    ["dependencies", "dev-dependencies", "build-dependencies", "dev_dependencies", "build_dependencies"];
/// The sections that cargo reads only in a workspace's root manifest.
const ROOT_ONLY: [&str; 4] = ["cargo-features", "profile", "patch", "replace"];

/// Maps a package's original directory to the one that the build uses.
pub type Relocate<'a> = &'a dyn Fn(&Path) -> PathBuf;

/// A manifest, and the directory that its paths are relative to.
pub struct Manifest {
    directory: PathBuf,
    table: Table,
}

impl Manifest {
    pub fn read(directory: &Path) -> Result<Self, String> {
        let path = directory.join("Cargo.toml");
        let unreadable = |why: &str| format!("cannot read {}: {why}", path.display());
        let text = fs::read_to_string(&path).map_err(|error| unreadable(&error.to_string()))?;
        let table = text.parse::<Table>().map_err(|it| unreadable(it.message()))?;
        Ok(Manifest { directory: directory.to_path_buf(), table })
    }

    fn get(&self, keys: &[&str]) -> Option<&Value> {
        keys[1..].iter().try_fold(self.table.get(keys[0])?, |value, key| value.get(key))
    }

    /// Returns a virtual manifest with the profiles, patches and resolver of this root manifest.
    pub fn to_workspace(&self, members: &[PathBuf], excluded: &[PathBuf], relocate: Relocate<'_>) -> Table {
        let mut copy = self.table.clone();
        copy.retain(|key, _| ROOT_ONLY.contains(&key));
        tables(copy.get_mut("patch")).flat_map(values).for_each(|it| self.relocate(it, relocate));
        tables(copy.get_mut("replace")).for_each(|it| self.relocate(it, relocate));
        let edition = self.get(&["package", "edition"]).map(|it| self.inherit("edition", it));
        let default = match edition.as_ref().and_then(Value::as_str) {
            None | Some("2015" | "2018") => "1",
            Some("2021") => "2",
            Some(_) => "3",
        };
        let resolver = self.get(&["workspace", "resolver"]).or(self.get(&["package", "resolver"]));
        let workspace = section(&mut copy, "workspace");
        workspace.insert("resolver".into(), resolver.cloned().unwrap_or(default.into()));
        workspace.insert("members".into(), Value::Array(members.iter().map(|it| text(it)).collect()));
        workspace.insert("exclude".into(), Value::Array(excluded.iter().map(|it| text(it)).collect()));
        copy
    }

    /// Returns this package's manifest with absolute paths and the values that it inherits from `root`, without lints.
    pub fn to_package(&self, root: &Manifest, relocate: Relocate<'_>) -> Table {
        let mut copy = self.table.clone();
        copy.retain(|key, _| !["workspace", "lints", "profile", "patch", "replace"].contains(&key));
        let package = section(&mut copy, "package");
        package.retain(|key, _| !["workspace", "resolver", "default-run", "readme", "license-file"].contains(&key));
        package.iter_mut().for_each(|(key, value)| *value = root.inherit(key, value));
        self.resolve_dependencies(&mut copy, root, relocate);
        tables(copy.get_mut("target")).for_each(|platform| self.resolve_dependencies(platform, root, relocate));
        copy
    }

    /// Returns the value of a key of `[package]`, which may refer to this root manifest.
    fn inherit(&self, key: &str, value: &Value) -> Value {
        value.get("workspace").and(self.get(&["workspace", "package", key])).unwrap_or(value).clone()
    }

    fn resolve_dependencies(&self, table: &mut Table, root: &Manifest, relocate: Relocate<'_>) {
        for kind in DEPENDENCIES {
            for (name, dependency) in table.get_mut(kind).and_then(Value::as_table_mut).into_iter().flatten() {
                let Some(dependency) = dependency.as_table_mut() else { continue };
                match dependency.remove("workspace").and(root.get(&["workspace", "dependencies", name])) {
                    Some(inherited) => {
                        merge(dependency, inherited);
                        root.relocate(dependency, relocate);
                    }
                    None => self.relocate(dependency, relocate),
                }
            }
        }
    }

    fn relocate(&self, dependency: &mut Table, relocate: Relocate<'_>) {
        if let Some(Value::String(path)) = dependency.get("path") {
            let path = relocate(&normalize(&self.directory.join(path)));
            dependency.insert("path".into(), text(&path));
        }
    }
}

/// Adds the workspace's declaration of a dependency to a member's, which can only enable more features.
fn merge(dependency: &mut Table, inherited: &Value) {
    let version = Table::from_iter([("version".to_string(), inherited.clone())]);
    if dependency.get("default-features") == Some(&Value::Boolean(false)) {
        dependency.remove("default-features");
    }
    for (key, value) in inherited.as_table().unwrap_or(&version) {
        match (dependency.get_mut(key), value) {
            (Some(Value::Array(own)), Value::Array(more)) => own.extend(more.iter().cloned()),
            (Some(_), _) => {}
            (None, _) => drop(dependency.insert(key.clone(), value.clone())),
        }
    }
}

/// Returns the table under `key`, which is added if it is missing.
pub fn section<'a>(table: &'a mut Table, key: &str) -> &'a mut Table {
    table.entry(key).or_insert(Table::new().into()).as_table_mut().expect("cargo has accepted the manifest")
}

fn tables(parent: Option<&mut Value>) -> impl Iterator<Item = &mut Table> {
    parent.and_then(Value::as_table_mut).into_iter().flat_map(values)
}

fn values(table: &mut Table) -> impl Iterator<Item = &mut Table> {
    table.iter_mut().filter_map(|(_, value)| value.as_table_mut())
}

pub fn text(path: &Path) -> Value {
    path.to_string_lossy().into_owned().into()
}

/// Formats a manifest, with a line for each top-level key.
pub fn format(table: &Table) -> String {
    table.iter().map(|entry| pair(entry) + "\n").collect()
}

fn pair((key, value): (&String, &Value)) -> String {
    format!("{} = {}", quote(key), inline(value))
}

fn inline(value: &Value) -> String {
    match value {
        Value::String(text) => quote(text),
        Value::Integer(number) => number.to_string(),
        Value::Float(number) => format!("{number:?}").to_lowercase(),
        Value::Boolean(flag) => flag.to_string(),
        Value::Datetime(time) => time.to_string(),
        Value::Array(items) => format!("[{}]", items.iter().map(inline).collect::<Vec<_>>().join(", ")),
        Value::Table(table) => format!("{{ {} }}", table.iter().map(pair).collect::<Vec<_>>().join(", ")),
    }
}

/// JSON's escapes are valid in TOML.
fn quote(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manifest(directory: &str, text: &str) -> Manifest {
        Manifest { directory: directory.into(), table: text.parse().expect("it is TOML") }
    }

    #[test]
    fn a_copy_inherits_nothing_and_has_absolute_paths() {
        let root = manifest(
            "/my work",
            r#"workspace.package.edition = "2021"
               workspace.dependencies = { a = { path = "a", features = ["x"] }, b = "1" }
               package.edition.workspace = true
               profile.dev.package."*".opt-level = 3
               patch.crates-io.d.path = "../d""#,
        );
        let member = manifest(
            "/my work/tool",
            r#"package = { name = "tool", edition.workspace = true, description = "\"ü\"\n\\" }
               lints.workspace = true
               dependencies = { a = { workspace = true, features = ["y"] }, b.workspace = true }
               target.'cfg(unix)'.dev-dependencies.c.path = "../../c""#,
        );
        let relocate = |path: &Path| if path == Path::new("/my work/a") { "/copy/a".into() } else { path.into() };
        let expected = r#"package = { name = "tool", edition = "2021", description = "\"ü\"\n\\" }
                          dependencies = { a = { path = "/copy/a", features = ["y", "x"] }, b.version = "1" }
                          target.'cfg(unix)'.dev-dependencies.c.path = "/c""#;
        assert_eq!(format(&member.to_package(&root, &relocate)).parse::<Table>(), expected.parse());
        let expected = r#"workspace = { resolver = "2", members = ["/copy/a"], exclude = [] }
                          profile.dev.package."*".opt-level = 3
                          patch.crates-io.d.path = "/d""#;
        assert_eq!(format(&root.to_workspace(&["/copy/a".into()], &[], &relocate)).parse::<Table>(), expected.parse());
    }
}
