//! Lists the functions and trait implementations of a file.

use crate::modules::has_tests_alone;
use std::ops::Range;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Ident, ImplItemFn, ItemFn, ItemImpl, ItemMod, ReturnType, Signature};

/// A function that returns one of these types describes checks, and is not part of the protocol.
const CHECKS: [&str; 6] = ["System", "AnySystem", "Case", "Conformance", "Suite", "ExitCode"];
/// The traits that a protocol implements.
const PROTOCOLS: [&str; 2] = ["Actor", "Layer"];

/// The parts of a file, without its tests.
#[derive(Default)]
pub struct Outline {
    /// The byte range of each function.
    pub functions: Vec<Range<usize>>,
    /// The byte ranges of `main` and of the functions that build systems, including their properties.
    pub checks: Vec<Range<usize>>,
    /// Whether the file implements an actor or a layer.
    pub has_protocol: bool,
}

impl Outline {
    pub fn of(file: &syn::File) -> Self {
        let mut outline = Outline::default();
        outline.visit_file(file);
        outline
    }

    fn add(&mut self, function: &impl Spanned, signature: &Signature) {
        let mut result = NamesCheck(false);
        if let ReturnType::Type(_, returned) = &signature.output {
            result.visit_type(returned);
        }
        if result.0 || signature.ident == "main" {
            self.checks.push(function.span().byte_range());
        }
        self.functions.push(function.span().byte_range());
    }
}

impl<'ast> Visit<'ast> for Outline {
    fn visit_item_mod(&mut self, module: &'ast ItemMod) {
        if !has_tests_alone(&module.attrs) {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_item_impl(&mut self, item: &'ast ItemImpl) {
        let implemented = item.trait_.as_ref().and_then(|(path, _)| path.segments.last());
        self.has_protocol |= implemented.is_some_and(|name| PROTOCOLS.iter().any(|known| name.ident == known));
        visit::visit_item_impl(self, item);
    }

    fn visit_item_fn(&mut self, item: &'ast ItemFn) {
        self.add(item, &item.sig);
    }

    fn visit_impl_item_fn(&mut self, item: &'ast ImplItemFn) {
        self.add(item, &item.sig);
    }
}

struct NamesCheck(bool);

impl Visit<'_> for NamesCheck {
    fn visit_ident(&mut self, name: &Ident) {
        self.0 |= CHECKS.iter().any(|known| name == known);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn functions_that_build_systems_are_checks() {
        let text = "impl A { fn step(&self) -> Time {} } fn main() {} fn all() -> Vec<synod::System<A, ()>> {}
                    #[cfg(test)] mod tests { impl Actor for B {} }";
        let outline = Outline::of(&syn::parse_file(text).expect("it is Rust"));
        let checks: Vec<&str> = outline.checks.iter().map(|range| &text[range.clone()]).collect();
        assert_eq!(checks, ["fn main() {}", "fn all() -> Vec<synod::System<A, ()>> {}"]);
        assert_eq!((outline.functions.len(), outline.has_protocol), (3, false));
        assert!(Outline::of(&syn::parse_file("impl<T> actor::Actor for A<T> {}").expect("it is Rust")).has_protocol);
    }
}
