//! Replicated and authenticated data as nodes encode it. `tests/replica/earlier` opens the fixtures in `earlier/`.

mod actor_names;
mod authenticated;
mod byzantine;
mod initial_content;
mod text;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Returns a value as another node receives it.
fn transmitted<T: Serialize + DeserializeOwned>(value: &T) -> T {
    postcard::from_bytes(&postcard::to_vec(value).unwrap()).unwrap()
}
