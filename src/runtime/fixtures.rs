//! The directories that commit 28eb5bf0 has written, for the tests of each system.

pub use synod_test_support::ports::free_address;

use std::fs;
use std::path::Path;
use synod_test_support::od;

/// Restores the files of `tests/data/earlier/NAME` in `directory`.
pub fn restore(name: &str, directory: &Path) {
    fs::create_dir_all(directory).unwrap();
    for entry in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/earlier").join(name)).unwrap() {
        let path = entry.unwrap().path();
        if path.file_name().is_some_and(synod_platform::files::is_system_entry) {
            continue;
        }
        let stem = path.file_stem().unwrap().to_str().unwrap();
        match fs::read_to_string(&path) {
            Ok(dump) => fs::write(directory.join(stem), od::bytes(&dump)).unwrap(),
            Err(_) => restore(&format!("{name}/{stem}"), &directory.join(stem)),
        }
    }
}
