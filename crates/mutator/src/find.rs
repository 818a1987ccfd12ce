//! Finds the mutation sites in a file, and the replacement code for each.
//!
//! Code that no system can observe is not mutated: tests, constants, formatting, and the crash-stop declaration, which
//! only nodes read. A `while` condition is never replaced with `true`, because it takes no search to see that such a
//! loop never ends.

use crate::declarations::Declarations;
use crate::effects::may_have_effects;
use crate::modules::{Source, has_tests_alone, one_line};
use crate::signatures::Signatures;
use crate::substitute::{Substitution, substitutions};
use std::collections::BTreeSet;
use std::ops::Range;
use syn::punctuated::Punctuated;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{
    AngleBracketedGenericArguments, BinOp, Block, Expr, ExprBinary, ExprCall, ExprForLoop, ExprIf, ExprLoop,
    ExprMethodCall, ExprRepeat, ExprWhile, Ident, ImplItemConst, ImplItemFn, ItemConst, ItemFn, ItemImpl, ItemMod,
    ItemStatic, Lit, Local, PatGuard, ReturnType, Signature, Stmt, Token, TraitItemFn, Type, Variant,
};

/// A mutation of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The byte range that it replaces.
    pub range: Range<usize>,
    pub shape: Shape,
    /// The replacement code.
    pub with: String,
    /// Whether the original and the replacement are Boolean, and neither has side effects. The mutation then
    /// changes nothing wherever the two evaluate to the same value.
    pub is_question: bool,
    /// A description of the change: "replace a < b with a <= b".
    pub change: String,
    /// The enclosing function: "Uniform::receive".
    pub function: String,
    /// The line number. Lines and columns start at 1.
    pub line: usize,
    pub column: usize,
}

/// The kind of code that a mutation replaces. If two sites have the same range, the earlier variant is the outer one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shape {
    /// Code that runs for its side effects. The mutation removes it.
    Statement,
    /// A condition with `let` bindings. The mutation makes it false.
    Chain,
    /// An expression that produces a value.
    Expression,
    /// A variable that initializes the field of the same name: `Vote { term }`.
    Shorthand,
}

/// Methods whose argument is a predicate.
const ASKING: [&str; 12] = [
    "all",
    "any",
    "filter",
    "find",
    "is_none_or",
    "is_ok_and",
    "is_some_and",
    "partition",
    "position",
    "retain",
    "skip_while",
    "take_while",
];

/// Returns the mutations of a file in source order.
pub fn errors(source: &Source, signatures: &Signatures, declarations: &Declarations) -> Vec<Found> {
    if source.is_for_tests {
        return Vec::new();
    }
    let mut finder = Finder {
        text: &source.text,
        signatures,
        declarations,
        owner: None,
        function: String::new(),
        found: Vec::new(),
        known: BTreeSet::new(),
    };
    finder.visit_file(&source.syntax);
    finder.found.retain(|found| !source.skipped.iter().any(|range| range.contains(&found.range.start)));
    finder.found.sort_by_key(|found| (found.range.start, found.range.end));
    finder.found
}

struct Finder<'a> {
    text: &'a str,
    signatures: &'a Signatures,
    declarations: &'a Declarations,
    /// The type whose methods are read.
    owner: Option<String>,
    function: String,
    found: Vec<Found>,
    known: BTreeSet<(usize, usize, String)>,
}

impl<'a> Finder<'a> {
    fn text(&self, node: &impl Spanned) -> &'a str {
        &self.text[node.span().byte_range()]
    }

    fn add(&mut self, node: &impl Spanned, shape: Shape, with: String, change: String) {
        self.add_if_new(node, shape, with, change, false);
    }

    fn add_if_new(&mut self, node: &impl Spanned, shape: Shape, with: String, change: String, is_question: bool) {
        let (range, start) = (node.span().byte_range(), node.span().start());
        if self.known.insert((range.start, range.end, change.clone())) {
            let function = self.function.clone();
            let (line, column) = (start.line, start.column + 1);
            self.found.push(Found { range, shape, with, is_question, change, function, line, column });
        }
    }

    fn replace(&mut self, node: &impl Spanned, with: &str, is_question: bool) {
        let change = format!("replace {} with {}", one_line(self.text(node)), one_line(with));
        self.add_if_new(node, Shape::Expression, with.to_string(), change, is_question);
    }

    fn replace_with_constant(&mut self, condition: &Expr, constant: &str) {
        self.replace(condition, constant, !may_have_effects(condition, self.signatures));
    }

    /// Replaces a condition with each constant.
    fn condition(&mut self, condition: &Expr) {
        match condition {
            Expr::Paren(inner) => self.condition(&inner.expr),
            Expr::Lit(_) => {}
            _ if binds(condition) => self.never(condition),
            _ => ["true", "false"].iter().for_each(|constant| self.replace_with_constant(condition, constant)),
        }
    }

    fn never(&mut self, condition: &Expr) {
        if binds(condition) {
            let change = format!("replace {} with false", one_line(self.text(condition)));
            self.add(condition, Shape::Chain, String::new(), change);
        } else if !matches!(condition, Expr::Lit(_)) {
            self.replace_with_constant(condition, "false");
        }
    }

    /// Replaces an operand of `&&` or `||` with the operator's neutral value.
    fn operand(&mut self, operand: &Expr, neutral: &str) {
        let is_part = |op: &BinOp| matches!((op, neutral), (BinOp::And(_), "true") | (BinOp::Or(_), "false"));
        if !binds(operand) && !matches!(operand, Expr::Binary(inner) if is_part(&inner.op)) {
            self.replace_with_constant(operand, neutral);
        }
    }

    /// Removes an expression that has side effects and whose value is unused.
    fn effect(&mut self, expression: &Expr) {
        let does = match expression {
            Expr::Call(_) | Expr::MethodCall(_) | Expr::Assign(_) => true,
            Expr::Binary(binary) => is_assignment(&binary.op),
            _ => false,
        };
        // The checker ignores what an actor declares to a node.
        let declarations = ["crash_stop", "link_model::", "assume_links", "provide_links", ".declare", "Declaration::"];
        if does && !declarations.iter().any(|call| self.text(expression).contains(call)) {
            let change = format!("leave out {}", one_line(self.text(expression)));
            self.add(expression, Shape::Statement, String::new(), change);
        }
    }

    /// Mutates the tail expression of a block whose value is unused.
    fn last_effect(&mut self, block: &Block) {
        if let Some(Stmt::Expr(expression, None)) = block.stmts.last() {
            self.effects(expression);
        }
    }

    fn effects(&mut self, expression: &Expr) {
        match expression {
            Expr::Block(inner) => self.last_effect(&inner.block),
            Expr::If(decision) => {
                self.last_effect(&decision.then_branch);
                if let Some((_, otherwise)) = &decision.else_branch {
                    self.effects(otherwise);
                }
            }
            Expr::Match(choice) => choice.arms.iter().for_each(|arm| self.effects(&arm.body)),
            _ => self.effect(expression),
        }
    }

    /// Swaps arguments of the same type.
    fn exchange(&mut self, call: &impl Spanned, function: &str, arguments: &Punctuated<Expr, Token![,]>) {
        let place = |argument: &Expr| argument.span().byte_range();
        for (one, other) in self.signatures.exchangeable(function, arguments.len()) {
            let (whole, one, other) = (call.span().byte_range(), place(&arguments[one]), place(&arguments[other]));
            let source = self.text;
            let text = |range: Range<usize>| &source[range];
            if text(one.clone()) == text(other.clone()) {
                continue;
            }
            let parts = [
                text(whole.start..one.start),
                text(other.clone()),
                text(one.end..other.start),
                text(one),
                text(other.end..whole.end),
            ];
            self.replace(call, &parts.concat(), false);
        }
    }

    /// Replaces a call of `min` with one of `max`, and the reverse. `name` is the called function or method.
    fn opposite(&mut self, call: &impl Spanned, name: &Ident) {
        let opposite = match name.to_string().as_str() {
            name @ ("min" | "min_by" | "min_by_key") => name.replace("min", "max"),
            name @ ("max" | "max_by" | "max_by_key") => name.replace("max", "min"),
            _ => return,
        };
        let (whole, name) = (call.span().byte_range(), name.span().byte_range());
        let with = [&self.text[whole.start..name.start], &opposite, &self.text[name.end..whole.end]].concat();
        self.replace(call, &with, false);
    }

    fn function(&mut self, signature: &Signature, block: &Block, visit: impl FnOnce(&mut Self)) {
        if signature.constness.is_some() {
            return;
        }
        let owner = self.owner.as_ref().map_or(String::new(), |owner| format!("{owner}::"));
        let outer = std::mem::replace(&mut self.function, format!("{owner}{}", signature.ident));
        match (&signature.output, block.stmts.last()) {
            (ReturnType::Default, _) => self.last_effect(block),
            (ReturnType::Type(_, kind), Some(Stmt::Expr(value, None))) if self.text(kind) == "bool" => {
                self.condition(value);
            }
            _ => {}
        }
        visit(self);
        let found = substitutions(self.text, self.declarations, self.owner.as_deref(), (signature, block));
        found.into_iter().for_each(|Substitution { read, shape, with, change }| self.add(read, shape, with, change));
        self.function = outer;
    }
}

/// Whether a condition binds names by `let`.
fn binds(condition: &Expr) -> bool {
    match condition {
        Expr::Let(_) => true,
        Expr::Binary(binary) => matches!(binary.op, BinOp::And(_)) && (binds(&binary.left) || binds(&binary.right)),
        _ => false,
    }
}

pub fn is_assignment(op: &BinOp) -> bool {
    matches!(op, BinOp::AddAssign(_) | BinOp::SubAssign(_) | BinOp::MulAssign(_) | BinOp::DivAssign(_))
        || matches!(op, BinOp::BitOrAssign(_) | BinOp::BitAndAssign(_) | BinOp::BitXorAssign(_) | BinOp::RemAssign(_))
}

/// The comparison that is easily mistaken for this one.
fn shifted(op: &BinOp) -> Option<&'static str> {
    Some(match op {
        BinOp::Lt(_) => "<=",
        BinOp::Le(_) => "<",
        BinOp::Gt(_) => ">=",
        BinOp::Ge(_) => ">",
        BinOp::Eq(_) => "!=",
        BinOp::Ne(_) => "==",
        _ => return None,
    })
}

/// Returns whether an expression is Boolean, as far as its syntax shows.
fn decides(expression: &Expr) -> bool {
    match expression {
        Expr::Binary(binary) => shifted(&binary.op).is_some() || matches!(binary.op, BinOp::And(_) | BinOp::Or(_)),
        Expr::Macro(call) => call.mac.path.is_ident("matches"),
        _ => false,
    }
}

/// Returns whether an expression passes no argument and runs no block, either of which could move a value.
fn is_plain(expression: &Expr) -> bool {
    match expression {
        Expr::Lit(_) | Expr::Path(_) => true,
        Expr::Binary(binary) => is_plain(&binary.left) && is_plain(&binary.right),
        Expr::Cast(cast) => is_plain(&cast.expr),
        Expr::Field(field) => is_plain(&field.base),
        Expr::Index(index) => is_plain(&index.expr) && is_plain(&index.index),
        Expr::MethodCall(call) => call.args.is_empty() && is_plain(&call.receiver),
        Expr::Paren(inner) => is_plain(&inner.expr),
        Expr::Reference(reference) => is_plain(&reference.expr),
        Expr::Unary(unary) => is_plain(&unary.expr),
        _ => false,
    }
}

fn is_one(expression: &Expr) -> bool {
    let Expr::Lit(literal) = expression else { return false };
    matches!(&literal.lit, Lit::Int(number) if number.base10_digits() == "1")
}

impl<'ast> Visit<'ast> for Finder<'_> {
    fn visit_item_mod(&mut self, module: &'ast ItemMod) {
        if !has_tests_alone(&module.attrs) {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_item_impl(&mut self, methods: &'ast ItemImpl) {
        let of = methods.trait_.as_ref().and_then(|(path, _)| path.segments.last());
        if has_tests_alone(&methods.attrs) || of.is_some_and(|name| name.ident == "Debug" || name.ident == "Display") {
            return;
        }
        let owner = match &*methods.self_ty {
            Type::Path(path) => path.path.segments.last().map(|name| name.ident.to_string()),
            _ => None,
        };
        let outer = std::mem::replace(&mut self.owner, owner);
        visit::visit_item_impl(self, methods);
        self.owner = outer;
    }

    fn visit_item_fn(&mut self, item: &'ast ItemFn) {
        if !has_tests_alone(&item.attrs) {
            let outer = self.owner.take();
            self.function(&item.sig, &item.block, |finder| visit::visit_item_fn(finder, item));
            self.owner = outer;
        }
    }

    fn visit_impl_item_fn(&mut self, item: &'ast ImplItemFn) {
        if !has_tests_alone(&item.attrs) {
            self.function(&item.sig, &item.block, |finder| visit::visit_impl_item_fn(finder, item));
        }
    }

    fn visit_trait_item_fn(&mut self, item: &'ast TraitItemFn) {
        if let Some(block) = &item.default {
            self.function(&item.sig, block, |finder| visit::visit_trait_item_fn(finder, item));
        }
    }

    fn visit_block(&mut self, block: &'ast Block) {
        for (place, statement) in block.stmts.iter().enumerate() {
            match statement {
                Stmt::Expr(expression, Some(_)) => self.effect(expression),
                Stmt::Expr(expression, None) if place + 1 < block.stmts.len() => self.effects(expression),
                _ => {}
            }
        }
        visit::visit_block(self, block);
    }

    fn visit_local(&mut self, local: &'ast Local) {
        if let Some(init) = &local.init
            && init.diverge.is_none()
            && decides(&init.expr)
        {
            self.condition(&init.expr);
        }
        visit::visit_local(self, local);
    }

    fn visit_expr_if(&mut self, decision: &'ast ExprIf) {
        self.condition(&decision.cond);
        visit::visit_expr_if(self, decision);
    }

    fn visit_expr_while(&mut self, repetition: &'ast ExprWhile) {
        self.never(&repetition.cond);
        self.last_effect(&repetition.body);
        visit::visit_expr_while(self, repetition);
    }

    fn visit_expr_for_loop(&mut self, repetition: &'ast ExprForLoop) {
        self.last_effect(&repetition.body);
        visit::visit_expr_for_loop(self, repetition);
    }

    fn visit_expr_loop(&mut self, repetition: &'ast ExprLoop) {
        self.last_effect(&repetition.body);
        visit::visit_expr_loop(self, repetition);
    }

    fn visit_pat_guard(&mut self, pattern: &'ast PatGuard) {
        self.condition(&pattern.guard);
        self.visit_expr(&pattern.guard);
    }

    fn visit_expr_binary(&mut self, binary: &'ast ExprBinary) {
        let operands = [&*binary.left, &*binary.right];
        match &binary.op {
            BinOp::And(_) => operands.iter().for_each(|operand| self.operand(operand, "true")),
            BinOp::Or(_) => operands.iter().for_each(|operand| self.operand(operand, "false")),
            BinOp::Add(_) | BinOp::Sub(_) if is_one(&binary.right) => {
                let (whole, rest) = (one_line(self.text(binary)), one_line(self.text(&binary.left)));
                let change = format!("replace {whole} with {rest}");
                self.add(&binary.right, Shape::Expression, "0".to_string(), change);
            }
            op => {
                if let Some(shifted) = shifted(op) {
                    let sides = operands.map(|side| self.text(side));
                    // The survey evaluates the operands twice.
                    let is_question = operands.iter().all(|it| is_plain(it) && !may_have_effects(it, self.signatures));
                    self.replace(binary, &sides.join(&format!(" {shifted} ")), is_question);
                }
            }
        }
        visit::visit_expr_binary(self, binary);
    }

    fn visit_expr_call(&mut self, call: &'ast ExprCall) {
        if let Expr::Path(function) = &*call.func
            && let Some(name) = function.path.segments.last()
        {
            self.exchange(call, &name.ident.to_string(), &call.args);
            self.opposite(call, &name.ident);
        }
        visit::visit_expr_call(self, call);
    }

    fn visit_expr_method_call(&mut self, call: &'ast ExprMethodCall) {
        let method = call.method.to_string();
        self.exchange(call, &method, &call.args);
        self.opposite(call, &call.method);
        match call.args.first() {
            Some(Expr::Closure(closure)) if ASKING.contains(&method.as_str()) => match &*closure.body {
                Expr::Block(_) => {}
                answer => self.condition(answer),
            },
            // `checked_add(1)` and its like.
            Some(one) if is_one(one) && (method.ends_with("_add") || method.ends_with("_sub")) => {
                let (whole, rest) = (one_line(self.text(call)), one_line(self.text(&call.receiver)));
                self.add(one, Shape::Expression, "0".to_string(), format!("replace {whole} with {rest}.{method}(0)"));
            }
            _ => {}
        }
        visit::visit_expr_method_call(self, call);
    }

    fn visit_expr_repeat(&mut self, array: &'ast ExprRepeat) {
        self.visit_expr(&array.expr);
    }

    // Constants are not mutated, because they cannot be switched at run time.
    fn visit_type(&mut self, _: &'ast Type) {}
    fn visit_angle_bracketed_generic_arguments(&mut self, _: &'ast AngleBracketedGenericArguments) {}
    fn visit_item_const(&mut self, _: &'ast ItemConst) {}
    fn visit_impl_item_const(&mut self, _: &'ast ImplItemConst) {}
    fn visit_item_static(&mut self, _: &'ast ItemStatic) {}
    fn visit_variant(&mut self, _: &'ast Variant) {}
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::PathBuf;

    /// Returns the mutations of a file, each with its function.
    fn found(text: &str) -> Vec<(String, String)> {
        let source = Source::parse(PathBuf::new(), text).expect("it is Rust");
        let signatures = Signatures::of(std::slice::from_ref(&source));
        errors(&source, &signatures, &Declarations::default())
            .into_iter()
            .map(|found| (found.function, found.change))
            .collect()
    }

    /// Returns the mutations of a function with this body.
    fn in_body(body: &str) -> Vec<String> {
        found(&format!("fn f() {{ {body} }}")).into_iter().map(|(_, change)| change).collect()
    }

    fn assert_changes(body: &str, mut expected: Vec<&str>) {
        let mut changes = in_body(body);
        changes.sort();
        expected.sort();
        assert_eq!(changes, expected, "{body}");
    }

    #[test]
    fn conditions_are_replaced_with_constants() {
        assert_changes("if ready() {}", vec!["replace ready() with true", "replace ready() with false"]);
        assert_changes("while ready() {}", vec!["replace ready() with false"]);
        assert_changes("while true {}", vec![]);
        let guard = ["replace ready() with true", "replace ready() with false"];
        assert_changes("match x { Some(_) if ready() => {} _ => {} }", guard.to_vec());
        assert_changes(
            "let x = y.iter().any(|z| z.ready());",
            vec!["replace z.ready() with true", "replace z.ready() with false"],
        );
        assert_changes(
            "if let Some(x) = y && x.ready() {}",
            vec!["replace let Some(x) = y && x.ready() with false", "replace x.ready() with true"],
        );
    }

    /// Such a mutant would be skipped wherever the condition is true, although it also removes the effect.
    #[test]
    fn a_condition_with_side_effects_is_not_compared_with_its_constant() {
        let is_compared = |condition: &str| {
            let text = format!("fn admit(&mut self) {{}} fn count(to: &mut u8) {{}} fn f() {{ if {condition} {{}} }}");
            let source = Source::parse(PathBuf::new(), &text).expect("it is Rust");
            let found = errors(&source, &Signatures::of(std::slice::from_ref(&source)), &Declarations::default());
            found.iter().find(|it| it.change == format!("replace {condition} with true")).unwrap().is_question
        };
        for pure in ["seen.contains(&x)", "a == b && is_ready(c)"] {
            assert!(is_compared(pure), "{pure}");
        }
        for impure in ["seen.insert(x)", "a && b.get_or_insert(1) == c", "self.admit()", "count(n)", "g(&mut a)"] {
            assert!(!is_compared(impure), "{impure}");
        }
    }

    #[test]
    fn a_comparison_with_side_effects_is_not_evaluated_twice() {
        let is_repeated = |operand: &str| {
            let text = format!("fn advance(&mut self) -> u8 {{}} fn f() -> bool {{ {operand} < limit }}");
            let source = Source::parse(PathBuf::new(), &text).expect("it is Rust");
            let found = errors(&source, &Signatures::of(std::slice::from_ref(&source)), &Declarations::default());
            found.iter().find(|it| it.change.ends_with("<= limit")).unwrap().is_question
        };
        assert!(is_repeated("self.queue.len() + 1"));
        for impure in ["self.advance()", "queue.pop()", "*&mut a", "weigh(entry)"] {
            assert!(!is_repeated(impure), "{impure}");
        }
    }

    #[test]
    fn boolean_operands_are_replaced_with_the_neutral_value() {
        assert_changes(
            "g(a && b() && c);",
            vec!["leave out g(a && b() && c)", "replace a with true", "replace b() with true", "replace c with true"],
        );
        assert_changes(
            "g(a || (b && c));",
            vec![
                "leave out g(a || (b && c))",
                "replace a with false",
                "replace (b && c) with false",
                "replace b with true",
                "replace c with true",
            ],
        );
    }

    #[test]
    fn comparisons_and_numbers_are_off_by_one() {
        for (right, wrong) in [("<", "<="), (">", ">="), ("==", "!=")] {
            for (right, wrong) in [(right, wrong), (wrong, right)] {
                let changes = in_body(&format!("if a {right} b {{}}"));
                assert!(changes.contains(&format!("replace a {right} b with a {wrong} b")), "{changes:?}");
            }
        }
        assert_changes("let x = y + 1;", vec!["replace y + 1 with y"]);
        assert_changes("let x = y.len() - 1;", vec!["replace y.len() - 1 with y.len()"]);
        assert_changes("let x = y.checked_add(1);", vec!["replace y.checked_add(1) with y.checked_add(0)"]);
        assert_changes("let x = y + 2 * z;", vec![]);
    }

    #[test]
    fn minimum_and_maximum_are_swapped() {
        assert_changes("let x = min.max(y);", vec!["replace min.max(y) with min.min(y)"]);
        assert_changes("let x = cmp::min(y, z);", vec!["replace cmp::min(y, z) with cmp::max(y, z)"]);
        assert_changes("let x = y.min_by_key(g);", vec!["replace y.min_by_key(g) with y.max_by_key(g)"]);
        assert_changes("let x = y.minutes();", vec![]);
    }

    #[test]
    fn statements_with_unused_values_are_removed() {
        assert_changes(
            "x.insert(1); y += 1; z = 2; let a = b(); return;",
            vec!["leave out x.insert(1)", "leave out y += 1", "leave out z = 2"],
        );
        assert_changes(
            "match x { A => b(), B => { c(); d() } }",
            vec!["leave out b()", "leave out c()", "leave out d()"],
        );
        assert_changes("let x = match y { A => b(), B => { c(); d() } };", vec!["leave out c()"]);
        assert_changes("for x in y { b() }", vec!["leave out b()"]);
        assert_eq!(found("fn f() -> u8 { b() }"), []);
    }

    #[test]
    fn arguments_of_one_type_are_exchanged() {
        let text = "
            impl A { fn g(&self, to: Id, n: u8, from: Id) -> u8 { 0 } }
            fn h(a: &A) { let x = a.g(me, 1, you); let y = a.g(me, 1, me); let z = other(me, you); }";
        assert_eq!(found(text), [("h".to_string(), "replace a.g(me, 1, you) with a.g(you, 1, me)".to_string())]);
        let ambiguous = "
            impl A { fn g(a: u8, b: u8) -> u8 { 0 } } impl B { fn g(a: u8, b: u16) -> u8 { 0 } }
            fn h() { let x = A::g(1, 2); }";
        assert_eq!(found(ambiguous), []);
    }

    #[test]
    fn unobservable_code_is_not_mutated() {
        let text = "
            /// ```
            /// if a < b {}
            /// ```
            const N: usize = 1 + 1;
            const fn g(n: usize) -> usize { if n < 1 { n + 1 } else { n } }
            static S: [u8; N + 1] = [0; N + 1];
            impl fmt::Debug for A { fn fmt(&self) { if a {} } }
            #[cfg(test)] mod tests { fn f() { if a {} } }
            #[test] fn t() { if a {} }
            fn f() -> [u8; N + 1] { [0; N + 1] }
            fn m(x: u8) -> u8 { match x { 0..=1 => 2, N => 3, _ => 4 } }";
        assert_eq!(found(text), []);
    }

    #[test]
    fn multiline_code_is_joined_into_one_line() {
        assert_eq!(one_line("self\n    .set\n    .add(\n        A { b, .. },\n    )?"), "self.set.add(A { b, .. })?");
    }

    #[test]
    fn functions_are_named_with_their_type_and_text_is_one_line() {
        let text = "impl<P: Data> Actor for Flood<P> {\n fn on(&self) -> bool {\n  \
            self.set\n   .holds(\n  1,\n  2,\n )\n }\n}";
        let change = |with: &str| ("Flood::on".to_string(), format!("replace self.set.holds(1, 2) with {with}"));
        assert_eq!(found(text), [change("true"), change("false")]);
    }
}
