//! Finds the reads of a variable or field at which another one of the same type is available.
//!
//! Only reads are mutated. A mutation site is an expression that yields a copy, so a write through it would be lost.

use crate::declarations::Declarations;
use crate::find::{Shape, is_assignment};
use crate::modules::one_line;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{
    Arm, Block, Expr, ExprClosure, ExprForLoop, ExprIf, ExprLet, ExprWhile, FieldValue, Item, Local, Member, Pat,
    Signature, Type, UnOp,
};

/// The longest context that is quoted in a mutant's name, in bytes.
const CONTEXT: usize = 60;

/// A read, and the code that reads something else.
pub struct Substitution<'ast> {
    pub read: &'ast Expr,
    pub shape: Shape,
    pub with: String,
    /// A description of the change: "replace from with me in out.send(from, Ack)".
    pub change: String,
}

/// Returns at most one substitution for each read in a function. `owner` is the type of `self`.
pub fn substitutions<'ast>(
    text: &str,
    declarations: &Declarations,
    owner: Option<&str>,
    (signature, body): (&'ast Signature, &'ast Block),
) -> Vec<Substitution<'ast>> {
    let mut finder = Finder { text, declarations, owner, sender: None, scope: Vec::new(), found: Vec::new() };
    for input in &signature.inputs {
        if let syn::FnArg::Typed(typed) = input {
            finder.bind(&typed.pat, Some(finder.text(&typed.ty)));
        }
    }
    if let (true, Some(syn::FnArg::Typed(sender))) = (signature.ident == "on_msg", signature.inputs.iter().nth(3)) {
        finder.sender = Some(finder.text(&sender.pat));
    }
    finder.visit_block(body);
    finder.found
}

struct Finder<'a, 'ast> {
    text: &'a str,
    declarations: &'a Declarations,
    owner: Option<&'a str>,
    /// The parameter of `on_msg` that holds the sender.
    sender: Option<String>,
    /// The variables in the order of their declarations, each with its type if that is known.
    scope: Vec<(String, Option<String>)>,
    found: Vec<Substitution<'ast>>,
}

impl<'ast> Finder<'_, 'ast> {
    fn text(&self, node: &impl Spanned) -> String {
        one_line(&self.text[node.span().byte_range()])
    }

    fn scoped(&mut self, visit: impl FnOnce(&mut Self)) {
        let outer = self.scope.len();
        visit(self);
        self.scope.truncate(outer);
    }

    /// Declares the variables of a pattern that matches a value of type `kind`.
    fn bind(&mut self, pattern: &'ast Pat, kind: Option<String>) {
        let declarations = self.declarations;
        let field_type = |path: &syn::Path, field: &str| {
            Some(declarations.in_pattern(&path.segments.last()?.ident.to_string(), field)?.to_string())
        };
        match pattern {
            Pat::Ident(name) if name.subpat.is_none() => self.scope.push((name.ident.to_string(), kind)),
            Pat::Type(typed) => self.bind(&typed.pat, Some(self.text(&typed.ty))),
            Pat::Struct(record) => {
                record
                    .fields
                    .iter()
                    .for_each(|it| self.bind(&it.pat, field_type(&record.path, &self.text(&it.member))));
            }
            Pat::TupleStruct(tuple) if !tuple.elems.iter().any(|it| matches!(it, Pat::Rest(_))) => {
                for (index, element) in tuple.elems.iter().enumerate() {
                    self.bind(element, field_type(&tuple.path, &index.to_string()));
                }
            }
            _ => visit::visit_pat(self, pattern),
        }
    }

    fn variable(&self, name: &str) -> Option<&str> {
        self.scope.iter().rev().find(|(known, _)| known == name)?.1.as_deref()
    }

    fn type_of(&self, expression: &Expr) -> Option<&str> {
        match expression {
            Expr::Path(path) if path.path.is_ident("self") => self.owner,
            Expr::Path(path) => self.variable(&path.path.get_ident()?.to_string()),
            Expr::Field(field) => self.declarations.field_type(self.type_of(&field.base), &self.text(&field.member)),
            Expr::Unary(unary) if matches!(unary.op, UnOp::Deref(_)) => self.type_of(&unary.expr),
            _ => None,
        }
    }

    /// Returns code that reads the most recently declared other variable, or the next field, of the same type.
    fn other(&self, read: &Expr) -> Option<String> {
        match read {
            Expr::Path(path) => {
                let name = path.path.get_ident()?.to_string();
                let kind = self.variable(&name).filter(|kind| self.declarations.is_scalar(kind))?;
                let names = self.scope.iter().rev().map(|(other, _)| other);
                let mut others = names.filter(|other| **other != name && !other.starts_with('_'));
                others.find(|other| self.variable(other) == Some(kind)).cloned()
            }
            Expr::Field(field) if matches!(field.member, Member::Named(_)) => {
                let sibling = self.declarations.sibling(self.type_of(&field.base), &self.text(&field.member))?;
                Some(format!("{}.{sibling}", &self.text[field.base.span().byte_range()]))
            }
            Expr::Reference(shared) if shared.mutability.is_none() => Some(format!("&{}", self.other(&shared.expr)?)),
            Expr::Unary(unary) if matches!(unary.op, UnOp::Deref(_)) => Some(format!("*{}", self.other(&unary.expr)?)),
            _ => None,
        }
    }

    fn read(&mut self, read: &'ast Expr, shape: Shape, context: &str) {
        if let Some(with) = self.other(read) {
            let end = (0..=CONTEXT.min(context.len())).rfind(|end| context.is_char_boundary(*end)).unwrap_or(0);
            let context = format!("{}{}", &context[..end], if end < context.len() { "…" } else { "" });
            let change = format!("replace {} with {} in {context}", self.text(read), one_line(&with));
            self.found.push(Substitution { read, shape, with, change });
        }
    }
}

/// Returns the direct subexpressions whose values an expression reads.
fn operands(expression: &Expr) -> Vec<&Expr> {
    match expression {
        Expr::Assign(assignment) => vec![&assignment.right],
        Expr::Binary(binary) if is_assignment(&binary.op) => vec![&binary.right],
        Expr::Binary(binary) => vec![&binary.left, &binary.right],
        Expr::Call(call) => call.args.iter().collect(),
        Expr::Cast(cast) => vec![&cast.expr],
        Expr::Index(index) => vec![&index.index],
        Expr::MethodCall(call) => call.args.iter().collect(),
        Expr::Range(range) => range.start.iter().chain(&range.end).map(|bound| &**bound).collect(),
        Expr::Tuple(tuple) => tuple.elems.iter().collect(),
        _ => Vec::new(),
    }
}

impl<'ast> Visit<'ast> for Finder<'_, 'ast> {
    fn visit_expr(&mut self, expression: &'ast Expr) {
        for operand in operands(expression) {
            self.read(operand, Shape::Expression, &self.text(expression));
        }
        match expression {
            // The left side may be a tuple of places.
            Expr::Assign(assignment) => self.visit_expr(&assignment.right),
            Expr::Repeat(array) => self.visit_expr(&array.expr),
            Expr::Const(_) => {}
            _ => visit::visit_expr(self, expression),
        }
    }

    fn visit_field_value(&mut self, field: &'ast FieldValue) {
        let shape = if field.colon_token.is_some() { Shape::Expression } else { Shape::Shorthand };
        self.read(&field.expr, shape, &format!("the field {}", self.text(&field.member)));
        self.visit_expr(&field.expr);
    }

    fn visit_local(&mut self, local: &'ast Local) {
        if let Some(init) = &local.init {
            if matches!(local.pat, Pat::Ident(_)) {
                self.read(&init.expr, Shape::Expression, &format!("let {}", self.text(&local.pat)));
            }
            visit::visit_local_init(self, init);
        }
        self.bind(&local.pat, local.init.as_ref().and_then(|init| self.type_of(&init.expr)).map(str::to_string));
    }

    fn visit_pat(&mut self, pattern: &'ast Pat) {
        self.bind(pattern, None);
    }

    fn visit_pat_ident(&mut self, name: &'ast syn::PatIdent) {
        self.scope.push((name.ident.to_string(), None));
        visit::visit_pat_ident(self, name);
    }

    fn visit_block(&mut self, block: &'ast Block) {
        self.scoped(|finder| visit::visit_block(finder, block));
    }

    fn visit_arm(&mut self, arm: &'ast Arm) {
        self.scoped(|finder| {
            // The sender of a request is the process itself, so swapping the two would change nothing.
            if finder.text(&arm.pat).starts_with("Event::Request") {
                finder.scope.extend(finder.sender.clone().map(|sender| (sender, None)));
            }
            visit::visit_arm(finder, arm);
        });
    }

    fn visit_expr_closure(&mut self, closure: &'ast ExprClosure) {
        self.scoped(|finder| visit::visit_expr_closure(finder, closure));
    }

    fn visit_expr_while(&mut self, repetition: &'ast ExprWhile) {
        self.scoped(|finder| visit::visit_expr_while(finder, repetition));
    }

    fn visit_expr_let(&mut self, binding: &'ast ExprLet) {
        self.visit_expr(&binding.expr);
        self.bind(&binding.pat, None);
    }

    fn visit_expr_if(&mut self, decision: &'ast ExprIf) {
        self.scoped(|finder| {
            finder.visit_expr(&decision.cond);
            finder.visit_block(&decision.then_branch);
        });
        decision.else_branch.iter().for_each(|(_, otherwise)| self.visit_expr(otherwise));
    }

    fn visit_expr_for_loop(&mut self, repetition: &'ast ExprForLoop) {
        self.visit_expr(&repetition.expr);
        self.scoped(|finder| {
            finder.bind(&repetition.pat, None);
            finder.visit_block(&repetition.body);
        });
    }

    // A nested function has its own variables, and constants cannot be switched at run time.
    fn visit_item(&mut self, _: &'ast Item) {}
    fn visit_type(&mut self, _: &'ast Type) {}
    fn visit_angle_bracketed_generic_arguments(&mut self, _: &'ast syn::AngleBracketedGenericArguments) {}
}

#[cfg(test)]
mod tests {
    use crate::modules::Source;
    use crate::mutants::Mutants;
    use std::path::PathBuf;

    const TYPES: &str = "
        struct State { term: Term, commit: Index, applied: Index, log: Log, old: Log }
        struct Log(Vec<u8>);
        struct Peer { commit: Index, next: Index }
        enum Message { Append { previous: Index, commit: Index }, Vote(Term, Term) }";

    fn sources(function: &str) -> [Source; 1] {
        [Source::parse(PathBuf::new(), &format!("{TYPES} {function}")).unwrap()]
    }

    fn changes(function: &str) -> Vec<String> {
        let mutations = Mutants::of(&sources(function)).unwrap().mutations();
        let changes = mutations.iter().filter_map(|mutation| mutation.name.split_once(": replace "));
        changes.map(|(_, change)| change.to_string()).filter(|change| change.contains(" in ")).collect()
    }

    #[test]
    fn a_variable_is_replaced_with_one_of_its_type() {
        let expected = ["from with me in g(from, &me, n)", "&me with &from in g(from, &me, n)"];
        assert_eq!(changes("fn f(me: Id, n: u8, from: Id, _to: Id) { g(from, &me, n); }"), expected);
        assert_eq!(changes("fn f(a: Log, b: Log) { g(a); } fn h<V>(a: V, b: V) { g(a); }"), [""; 0]);
    }

    #[test]
    fn patterns_give_their_variables_types() {
        let arms = "Message::Append { previous, commit: c } => g(*c), Message::Vote(a, b) => g(a), _ => g(previous)";
        let expected = ["*c with *previous in g(*c)", "a with b in g(a)"];
        assert_eq!(changes(&format!("fn f() {{ match m {{ {arms} }} }}")), expected);
    }

    #[test]
    fn a_shadowed_variable_is_neither_replaced_nor_used() {
        let shadowing =
            ["let b = h(); g(a, b);", "h(|b| g(a, b));", "for b in h() { g(a, b) }", "if let [b] = h() { g(b) }"];
        for body in shadowing {
            assert_eq!(changes(&format!("fn f(a: u8, b: u8) {{ {body} }}")), [""; 0], "{body}");
        }
        assert_eq!(changes("fn f(a: u8, b: u8) { if let [b] = h() {} else { g(b) } }"), ["b with a in g(b)"]);
    }

    #[test]
    fn a_field_is_replaced_with_one_of_its_own_struct() {
        let expected =
            ["s.commit with s.applied in s.commit * p.commit", "p.commit with p.next in s.commit * p.commit"];
        assert_eq!(changes("fn f(s: &mut Cow<State>, p: Peer) { g(s.commit * p.commit, s.term, &s.log); }"), expected);
        assert_eq!(changes("fn f() { g(h().commit); }"), [""; 0]);
    }

    #[test]
    fn the_sender_of_a_request_is_not_swapped_with_its_receiver() {
        let arms = "Event::Request(_) => g(id, from), Event::Wire(_) => h(id)";
        let handler = format!("fn on_msg(&self, id: Id, s: State, from: Id) {{ match event {{ {arms} }} }}");
        assert_eq!(changes(&handler), ["id with from in h(id)"]);
    }

    #[test]
    fn writes_are_not_mutated() {
        let body = "s.commit = 1; s.commit += 1; (s.commit, a) = h(); g(&mut s.commit); s.commit.advance();";
        assert_eq!(changes(&format!("fn f(s: State, a: u8, b: u8) {{ {body} }}")), [""; 0]);
    }

    #[test]
    fn a_shorthand_field_keeps_its_name() {
        let sources = sources("fn f(commit: Index, next: Index) -> Peer { Peer { commit, next: 0 } }");
        let spliced = Mutants::of(&sources).unwrap().splice(&str::to_string);
        let expected = "Peer { commit: (if erring::comes_to(1) { next } else { commit }), next: 0 }";
        assert!(spliced[0].text.contains(expected), "{}", spliced[0].text);
    }
}
