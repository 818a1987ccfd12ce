//! Each kind of break is found, and compatible changes pass.

use super::*;

const SAMPLE: Selection = Selection { name: "sample", packages: &["sample"], features: Some(&[]) };

/// The sources of the packages `base`, `middle` and `sample`. Each depends on those before it that are not empty.
type Sources<'a> = [&'a str; 3];

fn write_workspace(directory: &Path, sources: Sources) {
    let mut dependencies = String::new();
    for (index, (name, source)) in ["base", "middle", "sample"].into_iter().zip(sources).enumerate() {
        let package = directory.join(format!("p{index}"));
        fs::create_dir_all(package.join("src")).unwrap();
        fs::write(package.join("src/lib.rs"), format!("#![allow(warnings)] {source}")).unwrap();
        let features = if dependencies.contains("base") { "extra = ['base/extra']" } else { "extra = []" };
        let manifest = format!("[package]\nname = '{name}'\nedition = '2024'\n[features]\n{features}\n");
        fs::write(package.join("Cargo.toml"), format!("{manifest}[dependencies]\n{dependencies}")).unwrap();
        if !source.is_empty() {
            dependencies += &format!("{name} = {{ path = '../p{index}' }}\n");
        }
    }
    fs::write(directory.join("Cargo.toml"), "[workspace]\nmembers = ['p0', 'p1', 'p2']\nresolver = '3'").unwrap();
    run(Command::new(env!("CARGO")).current_dir(directory).args(["generate-lockfile", "--quiet", "--offline"]))
        .unwrap();
}

/// Documents two checkouts that share a target directory. Both are older than anything that is built in it.
fn interfaces(selection: &Selection, before: Sources, after: Sources) -> [Interface; 2] {
    let directory = tempfile::tempdir().unwrap();
    let checkouts = [("before", before), ("after", after)].map(|(name, sources)| {
        write_workspace(&directory.path().join(name), sources);
        Workspace::open(&directory.path().join(name), &directory.path().join("target")).unwrap()
    });
    checkouts.map(|checkout| checkout.document(selection).unwrap().1.unwrap())
}

fn breaks_in(selection: &Selection, before: Sources, after: Sources) -> Vec<String> {
    let [before, after] = interfaces(selection, before, after);
    after.breaks_of(&before)
}

/// The name of an item, its declaration before, and its declaration after.
type Change = (&'static str, &'static str, &'static str);

/// Returns the breaks if the changed items move from `sample` behind two globs, and if they are in a re-exported
/// module both before and after.
fn breaks(changes: &[Change]) -> [Vec<String>; 2] {
    let before = changes.iter().map(|change| change.1).collect::<String>();
    let after = changes.iter().map(|change| change.2).collect::<String>();
    [
        breaks_in(&SAMPLE, ["", "", &before], [&after, "pub use base::*;", "pub use middle::*;"]),
        breaks_in(&SAMPLE, [&before, "", "pub use base as module;"], ["", &after, "pub use middle as module;"])
            .iter()
            .map(|line| line.replace("sample::module::", "sample::").replace("base::", "sample::"))
            .collect(),
    ]
}

#[track_caller]
fn assert_found(breaks: &[String], part: &str) {
    assert!(breaks.iter().any(|line| line.contains(part)), "{part}: {breaks:#?}");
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
        ("Method::a", "pub struct Method; impl Method { pub fn a() {} }", "pub struct Method;"),
        ("expand", "#[macro_export] macro_rules! expand { () => {} }", ""),
        ("Tuple", "pub struct Tuple(pub u8);", "pub struct A(pub u8); #[deprecated] pub type Tuple = A;"),
        (
            "Defaulted",
            "pub struct Defaulted<T = u8> { a: T }",
            "pub struct B<T = u8> { a: T } #[deprecated] pub type Defaulted<T> = B<T>;",
        ),
        (
            "Swapped",
            "pub struct Swapped<T, U> { a: (T, U) }",
            "pub struct C<T, U> { a: (T, U) } #[deprecated] pub type Swapped<T, U> = C<U, T>;",
        ),
        ("removed", "pub fn removed() {}", ""),
    ];
    for breaks in breaks(&changes) {
        changes.iter().for_each(|(name, ..)| assert_found(&breaks, &format!("sample::{name}")));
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
        (
            "unexported",
            "mod outer { mod a { pub fn unexported() {} } pub use a::unexported; pub struct K; } pub use outer::K;",
            "pub struct K;",
        ),
        (
            "Former",
            "#[derive(Clone)] pub struct Former<T = u8> { pub a: T } impl Former { pub fn a() {} }",
            "#[derive(Clone)] pub struct Current<T = u8> { pub a: T } impl Current { pub fn a() {} }
             mod compat { #[deprecated] pub type Former<T = u8> = crate::Current<T>; } pub use compat::*;",
        ),
        ("added", "", "pub fn added() {}"),
        (
            "Moved",
            "pub struct Moved; pub fn takes(_: Moved) {}",
            "mod inner { pub struct Moved; } pub use inner::Moved; pub fn takes(_: Moved) {}",
        ),
    ];
    assert_eq!(breaks(&changes), [[""; 0]; 2]);
}

#[test]
fn a_new_struct_must_be_able_to_gain_a_field() {
    let before = "pub struct Kept { pub a: u8 } pub struct Former { pub a: u8 }";
    let after = "
        pub struct Kept { pub a: u8 } pub struct Renamed { pub a: u8 } #[deprecated] pub type Former = Renamed;
        pub struct Named<T> { pub a: T } pub struct Tuple(pub u8);
        pub struct Unit; pub struct Private { pub a: u8, b: u8 } #[non_exhaustive] pub struct Open { pub a: u8 }";
    let [before, after] = interfaces(&SAMPLE, ["", "", before], ["", "", after]);
    assert_eq!(Vec::from_iter(after.new_closed_structs(&[&before])), ["sample::Named", "sample::Tuple"]);
}

const WHOLE: &str = "
    pub mod step { pub struct Step { pub a: u8 } pub enum Kind { A } pub use Kind::*; }
    pub mod stack { pub struct Stack; pub struct Linked(pub Stack); }
    pub trait Checked { type Output; }
    impl Checked for step::Step { type Output = stack::Stack; }
    impl From<stack::Linked> for step::Step { fn from(_: stack::Linked) -> Self { todo!() } }
    impl PartialEq<&stack::Linked> for step::Step { fn eq(&self, _: &&stack::Linked) -> bool { true } }
    pub fn run(_: step::Step) {}
    #[macro_export] macro_rules! step { () => {} }";

const BASE: &str = "
    mod actor {
        pub mod step { pub struct Step { pub a: u8 } pub enum Kind { A } pub use Kind::*; }
        pub mod stack { pub struct Stack; }
    }
    pub use actor::{stack, step};
    #[macro_export] macro_rules! step { () => {} }";

const MIDDLE: &str = "
    pub trait Verified { type Output; }
    impl Verified for base::step::Step { type Output = base::stack::Stack; }
    pub fn start(_: base::step::Step) {}";

const FACADE: &str = "
    pub use base::step;
    pub use middle::{Verified as Checked, start as run};
    pub mod stack { pub use base::stack::*; pub struct Linked(pub Stack); }
    impl From<stack::Linked> for step::Step { fn from(_: stack::Linked) -> Self { todo!() } }";

const COMPARISON: &str =
    "impl PartialEq<&stack::Linked> for step::Step { fn eq(&self, _: &&stack::Linked) -> bool { true } }";

#[test]
fn a_split_that_keeps_all_paths_passes() {
    let facade = [FACADE, COMPARISON].concat();
    assert_eq!(breaks_in(&SAMPLE, ["", "", WHOLE], [BASE, MIDDLE, &facade]), [""; 0]);
}

#[test]
fn a_changed_impl_in_another_package_than_its_type_is_found() {
    let facade = [FACADE, COMPARISON].concat();
    let middle = MIDDLE.replace("base::stack::Stack", "u8");
    let breaks = breaks_in(&SAMPLE, [BASE, MIDDLE, &facade], [BASE, &middle, FACADE]);
    assert_found(&breaks, "Step::Output");
    assert_found(&breaks, "PartialEq");
    assert_eq!(breaks.len(), 2, "{breaks:#?}");
}

#[test]
fn an_item_that_shadows_a_glob_replaces_the_imported_one() {
    let base = "pub fn shadowed(_: u8) {} pub fn kept() {}";
    let after = "pub use base::*; pub fn shadowed(_: u16) {} pub mod kept {}";
    let breaks = breaks_in(&SAMPLE, [base, "", "pub use base::*;"], [base, "", after]);
    assert_eq!(breaks, ["removed or changed: pub fn sample::shadowed(u8)"]);
}

#[test]
fn cyclic_globs_pass() {
    let base = "pub mod a { pub use crate::b::*; pub struct A; } pub mod b { pub use crate::a::*; pub struct B; }";
    assert_eq!(breaks_in(&SAMPLE, ["", "", base], [base, "", "pub use base::*;"]), [""; 0]);
}

#[test]
fn a_copy_in_place_of_a_re_export_is_found() {
    let selection = Selection { packages: &["middle", "sample"], ..SAMPLE };
    let item = "pub struct Shared;";
    let breaks = breaks_in(&selection, ["", item, "pub use middle::Shared;"], ["", item, item]);
    assert_eq!(breaks, ["no longer the same type: middle::Shared and sample::Shared"]);
}

#[test]
fn a_dependency_has_only_the_features_that_are_passed_on() {
    let before = ["", "", "pub fn extra() {}"];
    let after = ["#[cfg(feature = \"extra\")] pub fn extra() {}", "", "pub use base::*;"];
    assert_found(&breaks_in(&SAMPLE, before, after), "sample::extra");
    assert_eq!(breaks_in(&Selection { features: None, ..SAMPLE }, before, after), [""; 0]);
}

#[test]
fn missing_packages_and_features_are_reported() {
    let directory = tempfile::tempdir().unwrap();
    write_workspace(directory.path(), [""; 3]);
    let workspace = Workspace::open(directory.path(), &directory.path().join("target")).unwrap();
    let selection = Selection { packages: &["sample", "later"], features: Some(&["new"]), ..SAMPLE };
    let (lacking, interface) = workspace.document(&selection).unwrap();
    assert_eq!(lacking, ["sample has no feature new", "later is not a library"]);
    assert!(interface.is_none());
}

#[test]
fn options_choose_selections() {
    let names = |options: &[&str]| {
        let options = Vec::from_iter(options.iter().map(ToString::to_string));
        selected(&options).map(|selections| Vec::from_iter(selections.iter().map(|selection| selection.name)))
    };
    assert_eq!(names(&[]).unwrap().len(), SELECTIONS.len());
    assert_eq!(names(&["--selection=nodes", "--selection=runtime"]).unwrap(), ["nodes", "runtime"]);
    assert_eq!(names(&["--selection=nodes", "--selection=node"]), None);
    assert_eq!(names(&["--nodes"]), None);
}
