//! Builds the running program again from its Cargo package, with mutants in some of its files.
//!
//! The mutated packages and their dependents are mirrored into a new workspace inside the target directory. All other
//! dependencies keep their paths and profiles, so cargo reuses their artifacts.

use crate::cargo;
use crate::manifest::{self, Manifest, section};
use crate::mirror::{Mirror, unwritable, write_if_changed};
use crate::modules::Source;
use crate::outline::Outline;
use crate::program::Host;
use crate::workspace::{Target, Workspace};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, mem};
use toml::Table;

const SWITCH: &str = include_str!("switch.rs");
const SWITCH_MANIFEST: &str = "[package]\nname = \"erring\"\nedition = \"2021\"\n\n[lib]\npath = \"lib.rs\"\n";

/// The source of the running program: its Cargo package, and the workspace members and path dependencies that it links.
pub struct Package {
    workspace: Workspace,
    /// The directory in which cargo runs, which determines its configuration and toolchain.
    working_directory: PathBuf,
    profile: String,
    sources: Vec<Source>,
    /// For each source, the index of its package and its crate.
    crates: Vec<(usize, Target)>,
}

impl Package {
    /// Finds the package of the running program, and reads its source.
    ///
    /// It looks in the package that `cargo run` has started, around the current directory, and around the executable.
    ///
    /// # Errors
    ///
    /// Fails if cargo finds no package with an executable of this name, or if a source file cannot be parsed.
    pub fn of_current_program() -> Result<Self, String> {
        let executable = env::current_exe().map_err(|error| format!("cannot find the running program: {error}"))?;
        let name = executable.file_stem().unwrap_or_default().to_string_lossy();
        let candidates = [env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from), env::current_dir().ok()];
        let mut reason = None;
        for directory in candidates.into_iter().flatten().chain(executable.parent().map(PathBuf::from)) {
            match Workspace::find(&name, &directory) {
                Ok(workspace) => return Package::read(workspace, directory, &executable),
                Err(why) => reason = reason.or(Some(why)),
            }
        }
        Err(format!("cannot find the source of {name}: {}; run it in its package", reason.unwrap_or_default()))
    }

    fn read(mut workspace: Workspace, working_directory: PathBuf, executable: &Path) -> Result<Self, String> {
        let mut profile = if cfg!(debug_assertions) { "dev" } else { "release" }.to_string();
        let output = executable.ancestors().skip(1).take(2).find(|it| it.with_file_name("CACHEDIR.TAG").exists());
        if let Some((target_directory, name)) = output.and_then(|it| it.parent().zip(it.file_name())) {
            workspace.target_directory = target_directory.to_path_buf();
            profile = if name == "debug" { "dev".into() } else { name.to_string_lossy().into_owned() };
        }
        let libraries =
            workspace.linked().into_iter().filter_map(|it| Some((it, workspace.packages[it].lib_target()?)));
        let (mut sources, mut crates) = (Vec::<Source>::new(), Vec::new());
        for (index, target) in libraries.chain([(0, &workspace.executable)]) {
            let package = &workspace.packages[index];
            for mut source in Source::read_crate(&target.src_path)? {
                let name = relative(&source.path, package.directory());
                let prefix = Path::new(if index == 0 { "" } else { &package.name });
                source.name = prefix.join(name.strip_prefix("src").unwrap_or(&name));
                source.path = relative(&source.path, &workspace.root);
                source.skipped = Outline::of(&source.syntax).checks;
                if !source.is_for_tests && sources.iter().all(|known| known.path != source.path) {
                    sources.push(source);
                    crates.push((index, target.clone()));
                }
            }
        }
        Ok(Package { workspace, working_directory, profile, sources, crates })
    }

    /// Returns the directory of the executable's manifest.
    pub fn manifest_directory(&self) -> &Path {
        self.workspace.packages[0].directory()
    }

    /// Returns the indices of the [sources](Host::sources) that `name` selects: a file, the files below a directory, or
    /// a module (`raft`, `raft::log`, `my_crate::raft`) with its submodules.
    pub fn find(&self, name: &str) -> Vec<usize> {
        let bases = [Path::new("."), &self.workspace.root, self.manifest_directory()];
        let path = bases.into_iter().find_map(|base| base.join(name).canonicalize().ok().filter(|_| !name.is_empty()));
        let wanted: Vec<&str> = name.strip_prefix("crate::").unwrap_or(name).split("::").collect();
        let by_module = self.indices(|source, target| {
            let below = |wanted: &[&str]| source.module.windows(wanted.len()).any(|part| part == wanted);
            let in_crate = target.name.replace('-', "_") == wanted[0] && wanted.len() > 1;
            below(&wanted) || in_crate && below(&wanted[1..]) || source.name == Path::new(name)
        });
        match path {
            Some(path) if by_module.is_empty() => {
                self.indices(|source, _| self.original(source).canonicalize().is_ok_and(|it| it.starts_with(&path)))
            }
            _ => by_module,
        }
    }

    /// Returns the indices of the sources that implement `Actor` or `Layer`, and of their submodules.
    pub fn protocols(&self) -> Vec<usize> {
        let files = self.sources.iter().zip(&self.crates);
        let actors: Vec<_> = files.filter(|(source, _)| Outline::of(&source.syntax).has_protocol).collect();
        self.indices(|source, target| {
            actors.iter().any(|(actor, (_, its))| {
                let is_below = !actor.module.is_empty() && source.module.starts_with(&actor.module);
                actor.path == source.path || its.src_path == target.src_path && is_below
            })
        })
    }

    fn indices(&self, matches: impl Fn(&Source, &Target) -> bool) -> Vec<usize> {
        (0..self.sources.len()).filter(|index| matches(&self.sources[*index], &self.crates[*index].1)).collect()
    }

    /// Restricts mutation to the sources with these indices, and returns the other sources.
    pub fn select(&mut self, indices: &[usize]) -> Vec<Source> {
        let mut others = Vec::new();
        for (index, (source, of)) in
            mem::take(&mut self.sources).into_iter().zip(mem::take(&mut self.crates)).enumerate()
        {
            if indices.contains(&index) {
                self.sources.push(source);
                self.crates.push(of);
            } else {
                others.push(source);
            }
        }
        others
    }

    fn original(&self, source: &Source) -> PathBuf {
        crate::mirror::normalize(&self.workspace.root.join(&source.path))
    }

    /// Returns the indices of the packages that are mirrored.
    fn mirrored(&self) -> BTreeSet<usize> {
        self.workspace.with_dependents(self.crates.iter().map(|(index, _)| *index).chain([0]).collect())
    }

    /// Returns the original paths of the files that differ in the mirror.
    fn replaced(&self) -> Vec<PathBuf> {
        let manifests = self.mirrored().into_iter().map(|index| self.workspace.packages[index].manifest_path.clone());
        manifests.chain(self.sources.iter().map(|source| self.original(source))).collect()
    }

    /// Covers the whole repository, because a package may include files from outside its workspace.
    fn mirror(&self) -> Mirror {
        let (root, replaced) = (&self.workspace.root, self.replaced());
        let mut common = root.ancestors().filter(|directory| replaced.iter().all(|file| file.starts_with(directory)));
        let repository = common.clone().find(|directory| directory.join(".git").exists());
        let original = repository.or(common.next()).unwrap_or(root).to_path_buf();
        Mirror { original, copy: self.directory().join("source") }
    }

    /// Renames the executable, so that the build does not replace the user's.
    fn executable_name(&self) -> String {
        format!("{}-mutants", self.workspace.executable.name)
    }

    fn executable_kind(&self) -> &'static str {
        self.workspace.executable.executable_kind().unwrap_or("bin")
    }

    fn write_manifests(&self, mirror: &Mirror) -> Result<(), String> {
        let (workspace, directory, mirrored) = (&self.workspace, self.directory(), self.mirrored());
        let is_mirrored = |path: &Path| mirrored.iter().any(|index| workspace.packages[*index].directory() == path);
        let relocate = |path: &Path| if is_mirrored(path) { mirror.locate(path) } else { path.to_path_buf() };
        let (mut members, mut excluded) = (Vec::new(), Vec::new());
        for &index in &mirrored {
            let package = &workspace.packages[index];
            let root = Manifest::read(&package.workspace_root)?;
            let mut copy = Manifest::read(package.directory())?.to_package(&root, &relocate);
            let switch = section(section(&mut copy, "dependencies"), "erring");
            switch.insert("path".into(), manifest::text(&directory.join("switch")));
            let location = relative(&mirror.locate(package.directory()), &directory);
            if workspace.is_member(package) {
                section(&mut copy, "package").insert("workspace".into(), manifest::text(&directory));
                members.push(location);
            } else {
                excluded.push(location);
            }
            if index == 0 {
                let path = manifest::text(&relative(&workspace.executable.src_path, package.directory()));
                let target = Table::from_iter([("name".into(), self.executable_name().into()), ("path".into(), path)]);
                section(&mut copy, "package").insert(format!("auto{}s", self.executable_kind()), false.into());
                copy.insert(self.executable_kind().into(), vec![target].into());
            }
            write_if_changed(&mirror.locate(&package.manifest_path), &manifest::format(&copy))?;
        }
        let root = Manifest::read(&workspace.root)?.to_workspace(&members, &excluded, &relocate);
        write_if_changed(&directory.join("Cargo.toml"), &manifest::format(&root))?;
        let lock = fs::read_to_string(workspace.root.join("Cargo.lock"));
        lock.map_or(Ok(()), |lock| write_if_changed(&directory.join("Cargo.lock"), &lock))
    }

    /// Returns a cargo command for a crate of the package with this index.
    fn cargo(&self, command: &[&str], index: usize, target: &Target) -> Command {
        let mut cargo = cargo();
        cargo.current_dir(&self.working_directory).args(command).args(["--profile", &self.profile]);
        cargo.arg("--manifest-path").arg(self.directory().join("Cargo.toml"));
        cargo.arg("--target-dir").arg(&self.workspace.target_directory);
        cargo.args(["--package", &self.workspace.packages[index].name]);
        if index == 0 {
            cargo.args(["--features", &self.workspace.executable.required_features.join(",")]);
        }
        match target.executable_kind() {
            Some(kind) => cargo.arg(format!("--{kind}={}", self.executable_name())),
            None => cargo.arg("--lib"),
        };
        cargo
    }
}

impl Host for Package {
    fn directory(&self) -> PathBuf {
        self.workspace.target_directory.join("generated").join(&self.workspace.executable.name)
    }

    fn sources(&self) -> &[Source] {
        &self.sources
    }

    fn prepare(&self) -> Result<(), String> {
        let (mirror, replaced, switch) = (self.mirror(), self.replaced(), self.directory().join("switch"));
        fs::create_dir_all(&switch).map_err(unwritable(&switch))?;
        write_if_changed(&switch.join("Cargo.toml"), SWITCH_MANIFEST)?;
        // Cargo does not notice when a mutated file becomes a link to an older one. All mirrored packages depend on the
        // switch, so this comment rebuilds them.
        write_if_changed(&switch.join("lib.rs"), &format!("{SWITCH}\n// {replaced:?}\n"))?;
        mirror.link_all_except(&replaced)?;
        self.write_manifests(&mirror)
    }

    fn destination(&self, source: &Source) -> PathBuf {
        self.mirror().locate(&self.original(source))
    }

    /// A lint that rejects the inserted code would make its mutants look unviable.
    fn translate(&self, text: &str) -> String {
        text.replace("[deny(", "[allow(").replace("[forbid(", "[allow(")
    }

    fn build_program(&self) -> Command {
        self.cargo(&["build"], 0, &self.workspace.executable)
    }

    fn build_tests(&self) -> Vec<Command> {
        let mut crates: Vec<_> = self.crates.iter().collect();
        crates.dedup_by_key(|(_, target)| target.src_path.clone());
        crates.retain(|(index, target)| target.test && self.workspace.is_member(&self.workspace.packages[*index]));
        crates.into_iter().map(|(index, target)| self.cargo(&["test", "--no-run"], *index, target)).collect()
    }
}

/// Returns `path` relative to `base`. Both must be absolute.
fn relative(path: &Path, base: &Path) -> PathBuf {
    let within = |(up, ancestor)| Some(PathBuf::from_iter(vec![".."; up]).join(path.strip_prefix(ancestor).ok()?));
    base.ancestors().enumerate().find_map(within).unwrap_or_else(|| path.to_path_buf())
}
