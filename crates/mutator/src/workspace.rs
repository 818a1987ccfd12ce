//! Asks cargo for the package of an executable, and for the local packages that it depends on.

use crate::cargo;
use crate::compile::cause;
use serde::Deserialize;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Stdio;

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Local>,
    workspace_root: PathBuf,
    target_directory: PathBuf,
}

/// A package whose source is on this machine: a workspace member or a path dependency.
#[derive(Deserialize)]
pub struct Local {
    pub name: String,
    pub manifest_path: PathBuf,
    pub targets: Vec<Target>,
    dependencies: Vec<Dependency>,
    /// The root of the workspace that its manifest inherits from.
    #[serde(skip)]
    pub workspace_root: PathBuf,
}

#[derive(Clone, Deserialize)]
pub struct Target {
    pub name: String,
    kind: Vec<String>,
    pub src_path: PathBuf,
    pub test: bool,
    #[serde(default, rename = "required-features")]
    pub required_features: Vec<String>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    path: Option<PathBuf>,
    /// "dev", "build", or none for a normal dependency.
    kind: Option<String>,
}

impl Local {
    pub fn directory(&self) -> &Path {
        self.manifest_path.parent().unwrap_or(&self.manifest_path)
    }

    pub fn lib_target(&self) -> Option<&Target> {
        self.targets.iter().find(|target| target.kind.iter().any(|kind| kind == "lib" || kind == "rlib"))
    }

    /// Returns its path dependencies, except Synod's own packages and stateright.
    fn local_dependencies(&self) -> impl Iterator<Item = (&Path, Option<&str>)> {
        let is_ours = |name: &str| {
            let part = name.strip_prefix("synod-").unwrap_or_default();
            ["synod", "stateright"].contains(&name) || ["tool", "testkit", "problems", "models"].contains(&part)
        };
        let theirs = self.dependencies.iter().filter(move |dependency| !is_ours(&dependency.name));
        theirs.filter_map(|dependency| Some((dependency.path.as_deref()?, dependency.kind.as_deref())))
    }
}

impl Target {
    /// Returns "bin" or "example", as in cargo's options and manifests, if the target is an executable.
    pub fn executable_kind(&self) -> Option<&'static str> {
        ["bin", "example"].into_iter().find(|kind| self.kind.iter().any(|own| own == kind))
    }
}

/// An executable's target, and the local packages that it is built from.
pub struct Workspace {
    pub root: PathBuf,
    pub target_directory: PathBuf,
    pub executable: Target,
    /// The first package is the executable's.
    pub packages: Vec<Local>,
}

impl Workspace {
    /// Looks for the executable `name` in the workspace that contains `directory`.
    pub fn find(name: &str, directory: &Path) -> Result<Self, String> {
        let Metadata { packages: mut known, workspace_root: root, target_directory } = metadata(directory)?;
        // If several members have such an executable, the one around the directory is meant.
        known.sort_by_key(|package| !directory.starts_with(package.directory()));
        let found = known.iter().enumerate().find_map(|(index, package)| {
            let is_it = |target: &&Target| target.name == name && target.executable_kind().is_some();
            Some((index, package.targets.iter().find(is_it)?.clone()))
        });
        let (index, executable) = found.ok_or_else(|| format!("{} has no executable named {name}", root.display()))?;
        let mut workspace = Workspace { root, target_directory, executable, packages: vec![known.remove(index)] };
        while let Some(path) = workspace.missing_dependency() {
            if known.iter().all(|package| package.directory() != path) {
                known.extend(metadata(&path)?.packages);
            }
            let index = known.iter().position(|package| package.directory() == path);
            workspace.packages.push(known.remove(index.ok_or_else(|| format!("no package in {}", path.display()))?));
        }
        Ok(workspace)
    }

    fn missing_dependency(&self) -> Option<PathBuf> {
        let mut needed = self.packages.iter().flat_map(|package| self.resolved_dependencies(package));
        needed.find(|path| self.index(path).is_none()).map(Path::to_path_buf)
    }

    /// Returns the path dependencies that are in the lock file, which has the dev-dependencies only of members.
    fn resolved_dependencies<'a>(&self, package: &'a Local) -> impl Iterator<Item = &'a Path> + use<'a> {
        let is_member = self.is_member(package);
        package.local_dependencies().filter(move |(_, kind)| is_member || *kind != Some("dev")).map(|(path, _)| path)
    }

    fn index(&self, directory: &Path) -> Option<usize> {
        self.packages.iter().position(|package| package.directory() == directory)
    }

    pub fn is_member(&self, package: &Local) -> bool {
        package.workspace_root == self.root
    }

    /// Returns the indices of the packages whose libraries the executable links.
    pub fn linked(&self) -> BTreeSet<usize> {
        let is_example = self.executable.executable_kind() == Some("example");
        self.closure(BTreeSet::from([0]), |linked, candidate| {
            let mut dependencies = self.packages[linked].local_dependencies();
            let is_linked = |kind: Option<&str>| kind.is_none() || kind == Some("dev") && is_example && linked == 0;
            dependencies.any(|(path, kind)| self.index(path) == Some(candidate) && is_linked(kind))
        })
    }

    /// Returns the indices of these packages and of all that depend on them.
    pub fn with_dependents(&self, packages: BTreeSet<usize>) -> BTreeSet<usize> {
        self.closure(packages, |included, candidate| {
            self.resolved_dependencies(&self.packages[candidate]).any(|path| self.index(path) == Some(included))
        })
    }

    fn closure(&self, mut set: BTreeSet<usize>, implies: impl Fn(usize, usize) -> bool) -> BTreeSet<usize> {
        let is_next = |set: &BTreeSet<usize>, next| !set.contains(&next) && set.iter().any(|it| implies(*it, next));
        while let Some(next) = (0..self.packages.len()).find(|next| is_next(&set, *next)) {
            set.insert(next);
        }
        set
    }
}

/// Does not resolve dependencies, so it needs no network and writes no lock file.
fn metadata(directory: &Path) -> Result<Metadata, String> {
    let mut command = cargo();
    command.args(["metadata", "--no-deps", "--format-version=1", "--color=never"]).current_dir(directory);
    let output = command.stdin(Stdio::null()).output().map_err(|error| format!("cannot start cargo: {error}"))?;
    let mut metadata: Metadata = serde_json::from_slice(&output.stdout).map_err(|_| cause(&output.stderr))?;
    metadata.packages.iter_mut().for_each(|package| package.workspace_root.clone_from(&metadata.workspace_root));
    Ok(metadata)
}
