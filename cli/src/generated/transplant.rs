//! Rewrites an algorithm and its systems to compile outside the library, as modules of the runner.
//!
//! The runner takes the place of the family's package: it re-exports all of that crate at its root, and replaces the
//! algorithm's systems with the rewritten ones. The library is unchanged, and the mutated algorithm is a separate
//! module, `altered`.

use super::target::Target;
use std::path::Path;

/// Rewrites the algorithm's source to refer to the library by its crate name.
pub fn algorithm(text: &str, target: &Target) -> String {
    target.redirect(text, "crate").replace("crate::", "::synod::")
}

/// Rewrites the source of its systems to use the mutated algorithm, and omits their tests and specification.
pub fn systems(text: &str, target: &Target) -> String {
    let text = text.replace("#[cfg(test)]", "#[cfg(any())]");
    let text = target.redirect(&text, "synod");
    let Some(begin) = text.find("pub fn algorithm()") else { return text };
    let end = text[begin..].find("\n}\n").map_or(text.len(), |length| begin + length);
    let line = |line: &str| match line.trim_start().split([':', ',']).next() {
        Some("conformance") => "conformance: || unreachable!(),".to_string(),
        _ => line.to_string(),
    };
    let table: Vec<String> = text[begin..end].lines().map(line).collect();
    [&text[..begin], &table.join("\n"), &text[end..]].concat()
}

/// Returns the root file that declares the algorithm and its systems, whose files are in these two directories.
pub fn root(target: &Target, altered: &Path, systems: &Path) -> String {
    let Target { family, algorithm: name, copied, .. } = target;
    let module = |file: &str, name: &str| format!("#[path = {:?}] pub mod {name};", altered.join(file).join("mod.rs"));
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

#[path = {systems:?}]
pub mod {name};

fn systems() -> Vec<::synod_testkit::Case> {{
    {name}::algorithm().systems
}}
",
        modules = copied.iter().map(|module| declare(&module.name)).collect::<String>(),
        systems = systems.join(name).join("mod.rs"),
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn rewritten_systems_use_the_mutated_module_and_drop_conformance() {
        let text = "use synod::link::flood::Flood;\npub fn algorithm() -> Algorithm {\n    Algorithm {\n        \
        name: \"flood\",
        systems: Systems::all(),\n        conformance,\n    }\n}\n\
        fn other() {\n    conformance,\n}\n";
        let expected =
            "use erring::altered::flood::Flood;\npub fn algorithm() -> Algorithm {\n    Algorithm {\n        \
        name: \"flood\",
        systems: Systems::all(),\nconformance: || unreachable!(),\n    }\n}\n\
        fn other() {\n    conformance,\n}\n";
        assert_eq!(super::systems(text, &super::Target::new("link", "flood", "src/link/flood")), expected);
    }
}
