//! Former names of systems and properties, which still work.

use crate::catalog;
use std::convert::Infallible;

/// Returns the current form of a name.
pub fn renamed(name: &str) -> Result<String, Infallible> {
    Ok(catalog::get().renamed.iter().fold(name.to_string(), |name, (old, new)| name.replace(old, new)))
}
