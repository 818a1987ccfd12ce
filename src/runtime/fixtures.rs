//! The directories that commit 28eb5bf0 has written, for the tests of each system.

pub use synod_test_support::ports::free_address;

use std::path::Path;
use synod_test_support::od;

/// Restores the files of `tests/data/earlier/NAME` in `directory`.
pub fn restore(name: &str, directory: &Path) {
    od::restore(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/earlier").join(name), directory);
}
