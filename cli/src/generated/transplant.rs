//! Rewrites an algorithm and its systems to compile outside the library, as modules of the runner.
//!
//! The runner takes the place of the family's package: it re-exports all of that crate at its root, and replaces the
//! algorithm's systems with the rewritten ones. The library is unchanged, and the mutated algorithm is a separate
//! module, `altered`.

use super::target::Target;
use std::path::Path;

/// Rewrites the algorithm's source to refer to the library by its crate name, and omits its former names.
pub fn algorithm(text: &str, target: &Target) -> String {
    let text = text.replace("pub use crate::compat::", "#[cfg(any())] use crate::compat::");
    target.redirect(&text, "crate").replace("crate::", "::synod::")
}

/// Rewrites the source of its systems to use the mutated algorithm, and omits their tests and specification.
pub fn systems(text: &str, target: &Target) -> String {
    let text = text.replace("#[cfg(test)]", "#[cfg(any())]");
    let text = target.redirect(&text, "synod");
    text.split_inclusive('\n').filter(|line| !line.starts_with("        .conformance(\"")).collect()
}

/// Returns the root of both, whose files are in these two directories.
pub fn root(target: &Target, altered: &Path, systems: &Path) -> String {
    let Target { family, algorithms, copied, .. } = target;
    let module_at = |directory: &Path, name: &str| format!("#[path = {:?}] pub mod {name};", directory.join("mod.rs"));
    let module = |file: &str, name: &str| module_at(&altered.join(file), name);
    let declare = |name: &str| match name {
        // The library's `stack` is that of the core, plus `linked`.
        "stack" => {
            let (core, linked) = (module("stack", "core_stack"), module("linked", "over_links"));
            format!("{core} pub mod stack {{ {linked} pub use self::over_links::*; pub use super::core_stack::*; }}\n")
        }
        _ => module(name, name) + "\n",
    };
    format!(
        "pub use ::synod_models::{family}::*;

pub mod altered {{
    pub use ::synod::{family}::*;
    {modules}
}}

{systems}
fn algorithms() -> Vec<::synod_testkit::Algorithm> {{
    vec![{entries}]
}}
",
        modules = copied.iter().map(|module| declare(&module.name)).collect::<String>(),
        systems = target.systems().map(|name| module_at(&systems.join(name), name) + "\n").collect::<String>(),
        entries = algorithms.iter().map(|name| format!("{name}::algorithm(),")).collect::<String>(),
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_algorithm_omits_its_former_names() {
        let target = super::Target::new("link", &["flood"], "src/link/flood");
        assert!(super::algorithm("pub use crate::compat::flood::*;", &target).starts_with("#[cfg(any())] use "));
    }

    #[test]
    fn systems_use_the_mutated_algorithm_and_omit_the_specification() {
        let text = "use synod::link::flood::Flood;\n        .conformance(\"Flood.tla\", suite)\n        .cases(all)\n";
        let expected = "use erring::altered::flood::Flood;\n        .cases(all)\n";
        assert_eq!(super::systems(text, &super::Target::new("link", &["flood"], "src/link/flood")), expected);
    }
}
