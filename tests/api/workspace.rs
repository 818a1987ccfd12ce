//! Runs rustdoc on the libraries of one checkout.

use crate::interface::Interface;
use crate::{Result, Selection, merge, run};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// The options that make rustdoc write JSON. They are unstable, so they also need `RUSTC_BOOTSTRAP`.
const AS_JSON: &str = "-Zunstable-options --output-format=json --document-hidden-items --cap-lints=allow";

/// Overrides the profiles of the checkouts, whose differences would build each dependency twice.
const PROFILE: [(&str, &str); 4] = [
    ("CARGO_PROFILE_DEV_OPT_LEVEL", "0"),
    ("CARGO_PROFILE_DEV_DEBUG", "false"),
    ("CARGO_PROFILE_DEV_DEBUG_ASSERTIONS", "false"),
    ("CARGO_PROFILE_DEV_OVERFLOW_CHECKS", "true"),
];

/// A checkout, and the target directory that it shares with others so that dependencies are built once.
pub struct Workspace {
    directory: PathBuf,
    target: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    features: BTreeMap<String, Vec<String>>,
    targets: Vec<Target>,
}

#[derive(Deserialize)]
struct Target {
    name: String,
    kind: Vec<String>,
}

impl Package {
    fn library(&self) -> Option<String> {
        let is_library = |target: &&Target| target.kind.iter().any(|kind| kind == "lib" || kind == "rlib");
        self.targets.iter().find(is_library).map(|target| target.name.clone())
    }
}

impl Workspace {
    /// Reads the manifests of the checkout in `directory`.
    pub fn open(directory: &Path, target: &Path) -> Result<Self> {
        let mut workspace = Workspace { directory: directory.into(), target: target.into(), packages: Vec::new() };
        let metadata = run(workspace.cargo("metadata").args(["--no-deps", "--format-version=1"]))?;
        workspace.packages = serde_json::from_str::<Metadata>(&metadata)?.packages;
        Ok(workspace)
    }

    /// Returns a line for each package or feature of `selection` that this checkout lacks, and the interface of the
    /// remaining packages, if there are any.
    pub fn document(&self, selection: &Selection) -> Result<(Vec<String>, Option<Interface>)> {
        let (mut lacking, mut public, mut features) = (Vec::new(), Vec::new(), Vec::new());
        for &name in selection.packages {
            let Some(package) = self.library(name) else {
                lacking.push(format!("{name} is not a library"));
                continue;
            };
            let all = Vec::from_iter(package.features.keys().map(String::as_str));
            let wanted = selection.features.unwrap_or(&all);
            // Cargo accepts the absence of default features.
            if let Some(feature) = wanted.iter().find(|feature| **feature != "default" && !all.contains(feature)) {
                lacking.push(format!("{name} has no feature {feature}"));
                continue;
            }
            features.extend(wanted.iter().filter(|it| all.contains(it)).map(|feature| format!("{name}/{feature}")));
            public.push(package);
        }
        let interface = (!public.is_empty()).then(|| self.interface(&public, &features.join(",")));
        Ok((lacking, interface.transpose()?))
    }

    fn interface(&self, public: &[&Package], features: &str) -> Result<Interface> {
        // Without its default features, a selected dependency has exactly the features that its dependents ask for.
        let cargo = |subcommand, packages: &[&Package]| {
            let mut cargo = self.cargo(subcommand);
            cargo.args(packages.iter().flat_map(|package| ["-p", &package.name]));
            cargo.args(["--no-default-features", "--features", features]);
            cargo
        };
        let tree = run(cargo("tree", public).args(["--edges=normal", "--prefix=none"]))?;
        let is_used = |package: &&Package| tree.lines().any(|line| line.split(' ').next() == Some(&package.name));
        let used = Vec::from_iter(self.packages.iter().filter(is_used).filter(|it| it.library().is_some()));

        self.claim_target()?;
        // Delete the output, so that cargo cannot treat documentation built with other features as up to date.
        let output = self.target.join("doc");
        if output.exists() {
            fs::remove_dir_all(&output)?;
        }
        run(cargo("doc", &used).args(["--lib", "--no-deps"]))?;
        let crates = |packages: &[&Package]| Vec::from_iter(packages.iter().filter_map(|package| package.library()));
        Interface::of(&merge::merge(&output, &crates(&used), &crates(public))?, &output.join("merged-crates.json"))
    }

    /// Removes what another checkout has built of the workspace's packages. Cargo identifies them by their relative
    /// paths and compares only modification times, so it would mistake those builds for this checkout's.
    fn claim_target(&self) -> Result<()> {
        let (marker, owner) = (self.target.join("built-from"), self.directory.to_string_lossy());
        if fs::read_to_string(&marker).is_ok_and(|previous| previous == owner) {
            return Ok(());
        }
        fs::create_dir_all(&self.target)?;
        fs::write(&marker, "")?;
        run(self.cargo("clean").args(self.packages.iter().flat_map(|package| ["-p", &package.name])))?;
        Ok(fs::write(marker, &*owner)?)
    }

    fn library(&self, name: &str) -> Option<&Package> {
        self.packages.iter().find(|package| package.name == name && package.library().is_some())
    }

    fn cargo(&self, subcommand: &str) -> Command {
        let mut cargo = Command::new(env::var_os("CARGO").unwrap_or("cargo".into()));
        cargo.current_dir(&self.directory).args([subcommand, "--quiet", "--locked"]);
        cargo.env("CARGO_TARGET_DIR", &self.target).env("CARGO_INCREMENTAL", "0").envs(PROFILE);
        cargo.env("RUSTC_BOOTSTRAP", "1").env("RUSTDOCFLAGS", AS_JSON);
        cargo
    }
}
