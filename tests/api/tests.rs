//! Each kind of break is found, and compatible changes pass.

use super::*;

fn interface(source: &str) -> Interface {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("sample.rs"), source).unwrap();
    let mut rustdoc = Command::new("rustdoc");
    rustdoc.current_dir(&directory).env("RUSTC_BOOTSTRAP", "sample").args(AS_JSON);
    run(rustdoc.args(["--edition=2024", "--crate-name=sample", "--out-dir=.", "sample.rs"])).unwrap();
    Interface::read(&directory.path().join("sample.json")).unwrap()
}

/// The name of an item, its declaration before, and its declaration after.
type Change = (&'static str, &'static str, &'static str);

fn breaks(changes: &[Change]) -> Vec<String> {
    let before = interface(&changes.iter().map(|change| change.1).collect::<String>());
    interface(&changes.iter().map(|change| change.2).collect::<String>()).breaks_of(&before)
}

#[test]
fn each_kind_of_break_is_found() {
    let changes = [
        ("Variant", "pub enum Variant { A }", "pub enum Variant { A, B }"),
        ("InVariant::A", "pub enum InVariant { A { a: u8 } }", "pub enum InVariant { A { a: u8, b: u8 } }"),
        ("alias::Path", "pub struct Path; pub mod alias { pub use crate::Path; }", "pub struct Path; pub mod alias {}"),
        ("Field", "pub struct Field { pub a: u8 }", "pub struct Field { pub a: u8, pub b: u8 }"),
        ("Private", "pub struct Private { pub a: u8 }", "pub struct Private { pub a: u8, b: u8 }"),
        ("Typed::a", "pub struct Typed { pub a: u8 }", "pub struct Typed { pub a: u16 }"),
        ("Closed", "pub enum Closed { A }", "#[non_exhaustive] pub enum Closed { A }"),
        ("parameter", "pub fn parameter<A>(_: A, _: u8) {}", "pub fn parameter<A, L>(_: A, _: L) {}"),
        ("bound", "pub fn bound<A>(_: A) {}", "pub fn bound<A: Send>(_: A) {}"),
        ("LENGTH", "pub const LENGTH: [u8; 1] = [0];", "pub const LENGTH: [u8; 2] = [0, 0];"),
        ("Unwinding", "pub struct Unwinding(u8);", "pub struct Unwinding(Box<dyn Fn() + Send + Sync>);"),
        ("Required", "pub trait Required {}", "pub trait Required { fn a(); }"),
        ("Derived", "#[derive(Clone)] pub struct Derived;", "pub struct Derived;"),
        ("removed", "pub fn removed() {}", ""),
    ];
    let breaks = breaks(&changes);
    for (name, ..) in changes {
        assert!(breaks.iter().any(|line| line.contains(&format!("sample::{name}"))), "{name}: {breaks:#?}");
    }
}

#[test]
fn compatible_changes_pass() {
    let changes = [
        ("Open", "#[non_exhaustive] pub enum Open { A }", "#[non_exhaustive] pub enum Open { A, B }"),
        ("Hidden", "pub struct Hidden { a: u8 }", "pub struct Hidden { a: u8, pub b: u8 }"),
        ("Provided", "pub trait Provided { fn a(); }", "pub trait Provided { fn a() {} fn b() {} }"),
        ("Sendable", "pub struct Sendable(*const u8);", "pub struct Sendable(u8);"),
        ("argument", "pub fn argument(_a: u8) {}", "#[deprecated] pub fn argument(_b: u8) {}"),
        ("Opaque", "pub struct Opaque(u8);", "pub struct Opaque { a: u8, b: u8 }"),
        (
            "Hashed",
            "#[derive(Hash)] pub struct Hashed;",
            "pub struct Hashed; impl std::hash::Hash for Hashed { fn hash<H>(&self, _: &mut H) {} }",
        ),
        (
            "Reordered",
            "pub struct Reordered<T>(T, std::sync::Arc<T>);",
            "pub struct Reordered<T>(std::sync::Arc<T>, T);",
        ),
        ("added", "", "pub fn added() {}"),
        (
            "Moved",
            "pub struct Moved; pub fn takes(_: Moved) {}",
            "mod inner { pub struct Moved; } pub use inner::Moved; pub fn takes(_: Moved) {}",
        ),
    ];
    assert_eq!(breaks(&changes), [""; 0]);
}
