//! Recognizes expressions that may have side effects.

use crate::find::is_assignment;
use crate::signatures::Signatures;
use syn::Expr;
use syn::visit::{self, Visit};

/// The first words of the standard library's methods that change their receiver and return a value.
const CHANGING: [&str; 10] =
    ["drain", "entry", "get_or_insert", "insert", "next", "pop", "push", "remove", "replace", "take"];

/// Returns whether an expression assigns, borrows mutably, or calls a function that is known to change an argument.
pub fn may_have_effects(expression: &Expr, signatures: &Signatures) -> bool {
    let mut finder = Finder { signatures, has_found: false };
    finder.visit_expr(expression);
    finder.has_found
}

struct Finder<'a> {
    signatures: &'a Signatures,
    has_found: bool,
}

impl<'ast> Visit<'ast> for Finder<'_> {
    fn visit_expr(&mut self, expression: &'ast Expr) {
        self.has_found |= match expression {
            Expr::Assign(_) => true,
            Expr::Binary(binary) => is_assignment(&binary.op),
            Expr::Reference(reference) => reference.mutability.is_some(),
            Expr::MethodCall(call) => {
                let name = call.method.to_string();
                CHANGING.iter().any(|it| name.starts_with(it)) || self.signatures.borrows_mutably(&name)
            }
            Expr::Path(path) => {
                path.path.segments.last().is_some_and(|it| self.signatures.borrows_mutably(&it.ident.to_string()))
            }
            _ => false,
        };
        visit::visit_expr(self, expression);
    }
}
