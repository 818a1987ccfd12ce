//! The two sides of the comparison: each one's executable and health check.

use crate::Error;
use http_body_util::Full;
use hyper::body::Bytes;
use hyper::{Method, Request, Uri};
use std::fmt::{self, Display, Formatter};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The store under test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum Side {
    /// The Synod key-value store
    Synod,
    /// etcd
    Etcd,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Operation {
    Put,
    /// A linearizable read.
    Get,
}

/// The executable of a side.
#[derive(Clone, Debug)]
pub struct Program {
    pub side: Side,
    pub file: PathBuf,
    /// The first line of its `--version` output.
    pub says: String,
}

impl Display for Side {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Side::Synod => "synod",
            Side::Etcd => "etcd",
        })
    }
}

impl Display for Operation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Operation::Put => "put",
            Operation::Get => "get",
        })
    }
}

impl Side {
    /// Returns the health check request.
    pub fn health(self) -> Request<Full<Bytes>> {
        let path = match self {
            Side::Synod => "/healthz",
            Side::Etcd => "/health",
        };
        request(Method::GET, path, Vec::new())
    }
}

/// Builds an HTTP request.
pub fn request(method: Method, path: &str, body: Vec<u8>) -> Request<Full<Bytes>> {
    let mut request = Request::new(Full::new(Bytes::from(body)));
    *request.method_mut() = method;
    *request.uri_mut() = path.parse::<Uri>().expect("keys are plain");
    request
}

impl Program {
    /// Builds `synod-kv` in release mode from the current sources.
    pub fn built() -> Result<Self, Error> {
        let own = std::env::current_exe()?;
        let directory = own.parent().ok_or("cannot find the directory of this program")?;
        let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let arguments = ["build", "--release", "--quiet", "-p", "synod-kv"];
        println!("building synod; pass --synod FILE to use an existing binary");
        let built = Command::new(cargo).args(arguments).current_dir(env!("CARGO_MANIFEST_DIR")).status()?;
        if !built.success() {
            return Err("cannot build synod".into());
        }
        Program::synod(&directory.with_file_name("release").join("synod-kv"))
    }

    pub fn synod(file: &Path) -> Result<Self, Error> {
        let says = version(file)?.ok_or_else(|| format!("{} not found", file.display()))?;
        Ok(Program { side: Side::Synod, file: file.into(), says })
    }

    pub fn etcd(file: &Path) -> Result<Self, Error> {
        let says = version(file)?.ok_or("etcd is not installed (apt-get install etcd-server)")?;
        Ok(Program { side: Side::Etcd, file: file.into(), says })
    }
}

/// Returns the first line of a program's `--version` output, or `None` if the program is not found.
fn version(file: &Path) -> Result<Option<String>, Error> {
    match Command::new(file).arg("--version").output() {
        Ok(output) => Ok(Some(String::from_utf8_lossy(&output.stdout).lines().next().unwrap_or("").to_string())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(format!("{}: {error}", file.display()).into()),
    }
}
