//! Finds and reads specifications and manifests.

use super::Error;
use std::env;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use synod_platform::text::read_lossy;

/// Texts in memory, each after its name.
pub(super) type Texts = &'static [(&'static str, &'static str)];

static EMBEDDED: OnceLock<Texts> = OnceLock::new();

/// Makes this process read specifications and manifests from `files` (path and contents) instead of from `tla/`.
///
/// Only the first call has an effect. Checks that name their own file or modules are not affected.
pub fn embed(files: &'static [(&'static str, &'static str)]) {
    EMBEDDED.get_or_init(|| files);
}

/// Returns `true` if the specifications are available, either [embedded](embed) or in `tla/`.
pub fn is_there() -> bool {
    EMBEDDED.get().is_some() || default_directory().is_dir()
}

/// Resolves a relative path against the nearest directory in which it exists.
///
/// The search goes upward from the package's directory under `cargo run` and `cargo test`, and from the current
/// directory otherwise. A path that exists nowhere is resolved against the first directory.
pub fn locate(path: impl AsRef<Path>) -> PathBuf {
    let start = env::var_os("CARGO_MANIFEST_DIR").map_or_else(|| env::current_dir().unwrap_or_default(), PathBuf::from);
    let mut candidates = start.ancestors().map(|directory| directory.join(&path));
    candidates.find(|candidate| candidate.exists()).unwrap_or_else(|| start.join(&path))
}

// The unit tests also read the checkout's specifications, and `locate` would find the package `crates/tla` instead.
#[cfg(any(test, feature = "checkout"))]
fn default_directory() -> PathBuf {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    checkout.expect("the package is in crates/").join("tla")
}

#[cfg(not(any(test, feature = "checkout")))]
fn default_directory() -> PathBuf {
    locate("tla")
}

/// Where a specification and the modules that it uses are.
#[derive(Clone, Debug)]
pub(super) enum Source {
    /// In `tla/` or one of its subdirectories, or embedded.
    Default,
    /// In this file, and beside it.
    File(PathBuf),
    /// In memory, by the names of the modules.
    Modules(Texts),
}

/// A text, and its location for messages.
pub(super) struct File {
    pub place: String,
    pub text: String,
}

impl File {
    fn new(place: &str, text: &str) -> Self {
        File { place: place.to_string(), text: text.replace("\r\n", "\n") }
    }

    fn read(path: &Path) -> Result<Self, Error> {
        let place = path.display().to_string();
        let text = read_lossy(path).map_err(|error| Error::new(format!("cannot read {place}: {error}")))?;
        Ok(File::new(&place, &text))
    }
}

impl Source {
    /// Reads the specification itself.
    pub(super) fn root(&self, name: &str) -> Result<File, Error> {
        match self {
            Source::File(path) => File::read(path),
            _ => self.module(name)?.ok_or_else(|| Error::new(format!("{name}.tla not found in {}", self.place()))),
        }
    }

    /// Reads a module, if it exists.
    pub(super) fn module(&self, name: &str) -> Result<Option<File>, Error> {
        let file = format!("{name}.tla");
        match self {
            Source::Modules(modules) => {
                Ok(modules.iter().find(|(module, _)| *module == name).map(|(_, text)| File::new(&file, text)))
            }
            _ => Ok(self.files(&file)?.pop()),
        }
    }

    /// Reads every file called `name`.
    pub(super) fn files(&self, name: &str) -> Result<Vec<File>, Error> {
        let paths = match (self, EMBEDDED.get()) {
            (Source::Modules(_), _) => Vec::new(),
            (Source::File(path), _) => vec![path.with_file_name(name)],
            (Source::Default, Some(embedded)) => {
                let named = embedded.iter().filter(|(path, _)| Path::new(path).ends_with(name));
                return Ok(named.map(|(path, text)| File::new(path, text)).collect());
            }
            (Source::Default, None) => {
                let directory = default_directory();
                let unreadable = |error| Error::new(format!("cannot read {}: {error}", directory.display()));
                let entries = directory.read_dir().map_err(unreadable)?.filter_map(Result::ok);
                entries.map(|entry| entry.path().join(name)).chain([directory.join(name)]).collect()
            }
        };
        paths.iter().filter(|path| path.is_file()).map(|path| File::read(path)).collect()
    }

    /// Describes where files are looked for.
    pub(super) fn place(&self) -> String {
        match (self, EMBEDDED.get()) {
            (Source::File(path), _) => path.parent().unwrap_or(path).display().to_string(),
            (Source::Default, None) => default_directory().display().to_string(),
            _ => "the embedded files".to_string(),
        }
    }
}
