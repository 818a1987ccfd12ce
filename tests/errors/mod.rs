//! Compiler errors for common mistakes name their cause.
//!
//! Each program in this directory is type-checked against the library that this test was built with. Unlike with
//! `trybuild`, nothing is rebuilt, and only the part of the error that names the cause is asserted.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Returns the entries of a directory.
fn entries(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(directory).into_iter().flatten().map(|entry| entry.expect("a file").path())
}

/// Returns the path of the library, and the directories of its dependencies.
fn library() -> (PathBuf, Vec<PathBuf>) {
    // Cargo puts each compiled unit into `build/PACKAGE/HASH/out`.
    let test = env::current_exe().expect("this program");
    let build = test.ancestors().nth(4).expect("it is in cargo's build directory");
    let directories = Vec::from_iter(entries(build).flat_map(|package| entries(&package)).map(|unit| unit.join("out")));
    let files = directories.iter().flat_map(|directory| entries(directory));
    let is_library = |file: &PathBuf| {
        let name = file.file_name().and_then(OsStr::to_str).unwrap_or_default();
        name.starts_with("libsynod-") && name.ends_with(".rlib")
    };
    // Earlier builds may have left stale copies.
    let built = |file: &PathBuf| fs::metadata(file).and_then(|file| file.modified()).expect("a time");
    (files.filter(is_library).max_by_key(built).expect("the library is built"), directories)
}

/// Returns the compiler's error output for `program`.
fn said_to(program: &str) -> String {
    let (library, dependencies) = library();
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("errors").join(program);
    let out = tempfile::tempdir().expect("a directory");
    let compiled = Command::new(env::var_os("RUSTC").unwrap_or("rustc".into()))
        .args(["--edition=2024", "--crate-type=lib", "--emit=metadata", "--out-dir"])
        .arg(out.path())
        .args(dependencies.iter().map(|directory| format!("-Ldependency={}", directory.display())))
        .arg("--extern")
        .arg(format!("synod={}", library.display()))
        .arg(source)
        .output()
        .expect("the compiler starts");
    assert!(!compiled.status.success(), "{program} is compiled");
    String::from_utf8_lossy(&compiled.stderr).into_owned()
}

#[test]
fn a_missing_ord_is_the_only_error_reported() {
    let said = said_to("forgotten_ord.rs");
    assert!(said.lines().next().is_some_and(|first| first.contains("`Word: Ord`")), "{said}");
    assert!(!said.contains("`Module` must be implemented") && !said.contains("Emit"), "{said}");
}

#[test]
fn a_message_type_that_is_not_an_event_is_reported() {
    let said = said_to("no_event.rs");
    assert!(said.lines().next().is_some_and(|first| first.contains("Event<")), "{said}");
}

#[test]
fn a_generic_layer_error_names_the_missing_payload_bound() {
    let said = said_to("generic_layer.rs");
    let first = said.split("\n\n").next().unwrap_or_default();
    assert!(first.contains("is not plain data") && first.contains("`impl<M: synod::event::Data> …`"), "{said}");
    // One error per type that contains the payload, plus a few from the compiler; not one per missing trait and type.
    let errors = said.lines().filter(|line| line.starts_with("error[")).count();
    assert!(errors < 20, "{errors} errors: {said}");
}

#[test]
fn an_edit_that_must_name_its_read_is_reported_with_the_call_for_it() {
    let said = said_to("unread_edit.rs");
    assert_eq!(said.matches("call `edit_from(&read, edit)`").count(), 3, "{said}");
}
