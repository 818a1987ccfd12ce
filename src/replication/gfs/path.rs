//! The names of files.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

/// The length of the longest path, in bytes.
pub const PATH_BYTES_MAX: usize = 1024;

/// An absolute path, such as `/logs/today`. As in GFS, a directory is only a common prefix of paths.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct Path(Arc<str>);

/// The reason why a string is not a [`Path`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PathError {
    /// It does not begin with `/`.
    Relative,
    /// It contains `//`, or ends with `/`.
    EmptyComponent,
    /// A component is `.` or `..`.
    Dots,
    /// It contains a NUL character.
    Nul,
    /// It has this many bytes, which is more than [`PATH_BYTES_MAX`].
    TooLong(usize),
}

impl Path {
    /// Returns the path as a string.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns a bound that sorts directly before the paths in `directory`, or in the root. It names no file.
    pub(super) fn prefix(directory: Option<&Path>) -> Path {
        Path(format!("{}/", directory.map_or("", Path::as_str)).into())
    }
}

impl FromStr for Path {
    type Err = PathError;

    fn from_str(path: &str) -> Result<Self, PathError> {
        if path.len() > PATH_BYTES_MAX {
            return Err(PathError::TooLong(path.len()));
        }
        for component in path.strip_prefix('/').ok_or(PathError::Relative)?.split('/') {
            match component {
                "" => return Err(PathError::EmptyComponent),
                "." | ".." => return Err(PathError::Dots),
                _ if component.contains('\0') => return Err(PathError::Nul),
                _ => {}
            }
        }
        Ok(Path(path.into()))
    }
}

impl TryFrom<String> for Path {
    type Error = PathError;

    fn try_from(path: String) -> Result<Self, PathError> {
        path.parse()
    }
}

impl fmt::Debug for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for PathError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PathError::Relative => write!(f, "a path must begin with /"),
            PathError::EmptyComponent => write!(f, "a path must not have an empty component: remove the extra /"),
            PathError::Dots => write!(f, "a path must not have the component . or .."),
            PathError::Nul => write!(f, "a path must not contain a NUL character"),
            PathError::TooLong(bytes) => write!(f, "the path ({bytes} bytes) must have at most {PATH_BYTES_MAX} bytes"),
        }
    }
}

impl std::error::Error for PathError {}
