//! Rewrites an algorithm and its systems to compile outside their packages, for hand-written and generated mutants.

/// A copied module: its path below the library's root, and the full path of its copy.
pub type Copied = (String, String);

/// Rewrites library source to refer to the library by its crate name. Former names would refer to the original.
pub fn algorithm(text: &str, copied: &[Copied]) -> String {
    let text = text.replace("pub use crate::compat::", "#[cfg(any())] use crate::compat::");
    redirect(&text, "crate", copied).replace("crate::", "::synod::")
}

/// Rewrites the source of systems to use the copies, and omits their tests and the registration of the specification.
pub fn systems(text: &str, copied: &[Copied]) -> String {
    let text = redirect(text, "synod", copied).replace("#[cfg(test)]", "#[cfg(any())]");
    text.split_inclusive('\n').filter(|line| !line.starts_with("        .conformance(\"")).collect()
}

fn redirect(text: &str, root: &str, copied: &[Copied]) -> String {
    let paths =
        copied.iter().flat_map(|(from, to)| ["::", ";"].map(|end| (format!("{root}::{from}{end}"), to.clone() + end)));
    paths.fold(text.to_string(), |text, (from, to)| text.replace(&from, &to))
}

#[test]
fn copies_refer_to_each_other_and_omit_former_names_and_the_specification() {
    let copied = [("link::flood".to_string(), "copy".to_string())];
    assert!(algorithm("pub use crate::compat::flood::*;", &copied).starts_with("#[cfg(any())] use "));
    let text = "use synod::link::flood::Flood;\n        .conformance(\"Flood.tla\", suite)\n        .cases(all)\n";
    assert_eq!(systems(text, &copied), "use copy::Flood;\n        .cases(all)\n");
}
