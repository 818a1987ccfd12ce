//! What the signatures of functions show: which arguments have the same type, and which calls can change a value.

use crate::modules::{Source, has_tests_alone, one_line};
use std::collections::{BTreeMap, BTreeSet};
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{FnArg, ImplItemFn, ItemFn, ItemMod, Signature};

/// The argument types of each function that an algorithm declares, excluding `self`.
#[derive(Default)]
pub struct Signatures {
    /// `None` if two functions of the same name differ, because the name does not identify the callee.
    types: BTreeMap<String, Option<Vec<String>>>,
    mutating: BTreeSet<String>,
}

impl Signatures {
    /// Collects the signatures of all functions in `sources`, except tests.
    pub fn of(sources: &[Source]) -> Self {
        let mut signatures = Signatures::default();
        for source in sources.iter().filter(|source| !source.is_for_tests) {
            Reader { text: &source.text, signatures: &mut signatures }.visit_file(&source.syntax);
        }
        signatures
    }

    /// Returns whether a function with this name takes a mutable reference.
    pub fn borrows_mutably(&self, function: &str) -> bool {
        self.mutating.contains(function)
    }

    /// Returns the pairs of arguments with the same type, if a function with this name and argument count is known.
    pub fn exchangeable(&self, function: &str, arguments: usize) -> Vec<(usize, usize)> {
        let Some(Some(types)) = self.types.get(function) else { return Vec::new() };
        if types.len() != arguments {
            return Vec::new();
        }
        let pairs = (0..arguments).flat_map(|one| (one + 1..arguments).map(move |other| (one, other)));
        // Each `impl Trait` is a type of its own.
        pairs.filter(|&(one, other)| types[one] == types[other] && !types[one].contains("impl ")).collect()
    }
}

struct Reader<'a> {
    text: &'a str,
    signatures: &'a mut Signatures,
}

impl Reader<'_> {
    fn read(&mut self, signature: &Signature) {
        if signature.inputs.iter().any(|argument| self.text[argument.span().byte_range()].contains("&mut ")) {
            self.signatures.mutating.insert(signature.ident.to_string());
        }
        let typed = signature.inputs.iter().filter_map(|argument| match argument {
            FnArg::Typed(typed) => Some(one_line(&self.text[typed.ty.span().byte_range()])),
            FnArg::Receiver(_) => None,
        });
        let types = Some(typed.collect::<Vec<_>>());
        let known = self.signatures.types.entry(signature.ident.to_string()).or_insert_with(|| types.clone());
        if *known != types {
            *known = None;
        }
    }
}

impl<'ast> Visit<'ast> for Reader<'_> {
    fn visit_item_mod(&mut self, module: &'ast ItemMod) {
        if !has_tests_alone(&module.attrs) {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_item_fn(&mut self, function: &'ast ItemFn) {
        self.read(&function.sig);
    }

    fn visit_impl_item_fn(&mut self, function: &'ast ImplItemFn) {
        self.read(&function.sig);
    }
}
