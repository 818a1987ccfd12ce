//! Errors, and their positions in a specification.

use std::fmt;

/// A position in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Place {
    /// The path of the file.
    pub path: String,
    /// The line, from 1.
    pub line: u32,
    /// The column, from 1.
    pub column: u32,
}

/// The reason why a specification cannot be read or evaluated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error(Box<Details>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Details {
    message: String,
    place: Option<Place>,
    is_syntax: bool,
}

pub type Result<T> = std::result::Result<T, Error>;

#[cold]
pub fn fail<T>(message: impl fmt::Display) -> Result<T> {
    Err(Error::new(message.to_string()))
}

impl Error {
    pub(crate) fn new(message: String) -> Self {
        Error(Box::new(Details { message, place: None, is_syntax: false }))
    }

    pub(crate) fn syntax(path: &str, error: tla_syntax::Error) -> Self {
        let place = Some(Place { path: path.to_string(), line: error.line, column: error.col });
        Error(Box::new(Details { message: error.message, place, is_syntax: true }))
    }

    /// Sets the position, unless the error already has one.
    pub(crate) fn at(mut self, place: Place) -> Self {
        self.0.place.get_or_insert(place);
        self
    }

    /// Returns the cause.
    pub fn message(&self) -> &str {
        &self.0.message
    }

    /// Returns the position.
    pub fn place(&self) -> Option<&Place> {
        self.0.place.as_ref()
    }

    /// Returns `true` if the text could not be parsed.
    pub fn is_syntax(&self) -> bool {
        self.0.is_syntax
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(Place { path, line, column }) = self.place() {
            write!(f, "{path}:{line}:{column}: ")?;
        }
        f.write_str(self.message())
    }
}

impl std::error::Error for Error {}
