//! Replicated and authenticated data as nodes encode it: its size, and what earlier releases wrote.
//!
//! The files in `earlier/` were written by commit 8e0ae24. Its subdirectories, which the tests of each system open,
//! were written by the commit that they are named after, and otherwise by 28eb5bf0.

mod actor_names;
mod authenticated;
mod byzantine;
mod initial_content;
mod text;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Returns a value as another node receives it.
fn transmitted<T: Serialize + DeserializeOwned>(value: &T) -> T {
    postcard::from_bytes(&postcard::to_stdvec(value).unwrap()).unwrap()
}
