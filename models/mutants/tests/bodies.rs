//! Tests which changes the build script can switch at run time, and the source that it generates for them.

#[path = "../bodies.rs"]
mod bodies;

use bodies::Bodies;

const SOURCE: &str = "\
const LIMIT: u8 = 1;
trait Count {
    fn count(&self) -> u8;
}
impl Count for () {
    fn count(
        &self,
    ) -> u8 {
        2
    }
}
pub(super) const fn constant() -> u8 {
    3
}
pub fn iterator() -> impl Iterator<Item = u8> {
    0..4
}
";

#[test]
fn only_changes_inside_ordinary_functions_are_switched() {
    let is_switched = |old, new| Bodies::of(SOURCE).can_merge(&Bodies::of(&SOURCE.replace(old, new)));
    assert!(is_switched("2", "if true {\n            5\n        } else { 6 }"));
    for (old, new) in [("1", "5"), ("3", "5"), ("4", "5"), ("&self,", "self,")] {
        assert!(!is_switched(old, new), "{old}");
    }
}

#[test]
fn a_changed_function_gets_an_arm_for_each_version_that_changes_it() {
    let versions = [(7, Bodies::of(&SOURCE.replace('2', "5"))), (8, Bodies::of(SOURCE))];
    let arms = "match active {\nSome(7) => {\n        5\n}\n_ => {\n        2\n}\n}\n";
    assert_eq!(Bodies::of(SOURCE).merge("active", &versions), SOURCE.replace("        2\n", arms));
}
