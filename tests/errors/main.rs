//! What the compiler says to a crate that leaves something out: it names the cause.
//!
//! Each program beside this file is compiled as far as its types, against the library that the test was built with. So
//! nothing is built for it, as `trybuild` would; and of the compiler's words no more is expected than what names the
//! cause.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The library, and the directory with what it depends on.
fn library() -> (PathBuf, PathBuf) {
    let test = env::current_exe().expect("this program");
    let directory = test.parent().expect("it stands beside its dependencies");
    let files = fs::read_dir(directory).expect("a directory").map(|entry| entry.expect("a file").path());
    let is_library = |file: &PathBuf| {
        let name = file.file_name().and_then(OsStr::to_str).unwrap_or_default();
        name.starts_with("libsynod-") && name.ends_with(".rlib")
    };
    // Other builds may have left theirs.
    let built = |file: &PathBuf| fs::metadata(file).and_then(|file| file.modified()).expect("a time");
    (files.filter(is_library).max_by_key(built).expect("the library is built"), directory.into())
}

/// What the compiler says to a program.
fn said_to(program: &str) -> String {
    let (library, dependencies) = library();
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("errors").join(program);
    let out = tempfile::tempdir().expect("a directory");
    let compiled = Command::new(env::var_os("RUSTC").unwrap_or("rustc".into()))
        .args(["--edition=2024", "--crate-type=lib", "--emit=metadata", "--out-dir"])
        .arg(out.path())
        .arg("-L")
        .arg(format!("dependency={}", dependencies.display()))
        .arg("--extern")
        .arg(format!("synod={}", library.display()))
        .arg(source)
        .output()
        .expect("the compiler starts");
    assert!(!compiled.status.success(), "{program} is compiled");
    String::from_utf8_lossy(&compiled.stderr).into_owned()
}

#[test]
fn data_without_an_order_are_named_and_nothing_else() {
    let said = said_to("forgotten_ord.rs");
    assert!(said.lines().next().is_some_and(|first| first.contains("`Word: Ord`")), "{said}");
    assert!(!said.contains("`Module` must be implemented") && !said.contains("Emit"), "{said}");
}

#[test]
fn messages_that_are_no_events_are_named() {
    let said = said_to("no_event.rs");
    assert!(said.lines().next().is_some_and(|first| first.contains("Event<")), "{said}");
}

#[test]
fn a_layer_for_any_payload_is_told_what_the_payload_must_be() {
    let said = said_to("generic_layer.rs");
    let first = said.split("\n\n").next().unwrap_or_default();
    assert!(first.contains("is not plain data") && first.contains("`impl<M: synod::event::Data> …`"), "{said}");
    // One for each type with the payload in it, and some of the compiler's own: not one for each trait that each type
    // lacks.
    let errors = said.lines().filter(|line| line.starts_with("error[")).count();
    assert!(errors < 20, "{errors} errors: {said}");
}
