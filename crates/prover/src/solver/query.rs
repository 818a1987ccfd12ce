//! Writes formulas as SMT-LIB. The text depends only on the formulas, so z3's answer is reproducible.

use std::collections::{HashMap, HashSet};
use std::fmt::Write;

use super::patterns::patterns;
use crate::logic::{Definition, Head, Sort, Term, Variable};

/// A predicate that no formula constrains. Asserting it of a term makes z3 try that term in quantifiers.
pub const HINT: &str = "hint$";

#[derive(Clone, Copy, PartialEq)]
pub enum Style {
    /// Primed symbols are defined by axioms, and quantifiers have explicit patterns.
    Patterns,
    /// Primed symbols are macros, and z3 chooses the patterns.
    Macros,
}

struct Writer<'a> {
    style: Style,
    /// The symbols that have definitions.
    defined: HashMap<String, &'a Definition>,
    text: String,
    declared: HashSet<String>,
    /// The texts of the terms written so far.
    terms: HashMap<Term, String>,
    /// Consecutive numbers for fresh names.
    numbers: HashMap<String, usize>,
}

/// Returns the declarations and assertions. Each definition applies to the symbol with its name followed by `suffix`.
pub fn write(assertions: &[Term], definitions: &[Definition], suffix: &str, style: Style) -> String {
    let defined = definitions.iter().map(|definition| (format!("{}{suffix}", definition.name), definition)).collect();
    let (text, declared, terms, numbers) = Default::default();
    let mut writer = Writer { style, defined, text, declared, terms, numbers };
    for assertion in assertions.iter().flat_map(|assertion| assertion.conjuncts()) {
        let assertion = writer.term(assertion);
        writer.line(format_args!("(assert {assertion})"));
    }
    writer.text
}

impl Writer<'_> {
    fn line(&mut self, line: std::fmt::Arguments) {
        writeln!(self.text, "{line}").expect("writing to a string succeeds");
    }

    fn numbered(&mut self, stem: &str, key: &str) -> String {
        let next = self.numbers.len();
        format!("{stem}!{}", self.numbers.entry(key.into()).or_insert(next))
    }

    fn term(&mut self, term: Term) -> String {
        if let Some(text) = self.terms.get(&term) {
            return text.clone();
        }
        let arguments: Vec<_> = term.arguments.iter().map(|argument| self.term(*argument)).collect();
        let operator = match &term.head {
            Head::Number(number) if *number < 0 => format!("(- {})", number.unsigned_abs()),
            Head::Number(number) => number.to_string(),
            Head::Truth(truth) => truth.to_string(),
            Head::Variable(Variable::Free(number)) => self.symbol(&format!("x!{number}"), 0, Sort::Int),
            Head::Variable(bound) => bound_name(*bound),
            Head::Symbol(name, sort) => self.symbol(name, arguments.len(), *sort),
            Head::And => "and".into(),
            Head::Or => "or".into(),
            Head::Not => "not".into(),
            Head::Equal => "=".into(),
            Head::AtMost => "<=".into(),
            Head::Plus => "+".into(),
            Head::Arithmetic(operator) => operator.to_string(),
            Head::IfThenElse => "ite".into(),
            Head::Quantifier { universal: true, .. } => format!("forall ({})", binders(&term.binds())),
            Head::Quantifier { universal: false, .. } => format!("exists ({})", binders(&term.binds())),
        };
        let mut text = match term.head {
            Head::Quantifier { .. } => format!("({operator} {})", self.with_patterns(term, &arguments[0])),
            _ => application(&operator, &arguments),
        };
        // A name avoids repetition, and unlike `ite` it may occur in a pattern.
        if term.head == Head::IfThenElse && term.is_closed() {
            let name = self.numbered("if", &text);
            self.line(format_args!("(declare-const {name} {:?})\n(assert (= {name} {text}))", term.sort()));
            text = name;
        }
        self.terms.insert(term, text.clone());
        text
    }

    fn with_patterns(&mut self, quantifier: Term, body: &str) -> String {
        let patterns = if self.style == Style::Patterns { patterns(quantifier) } else { Vec::new() };
        let each = patterns.into_iter().map(|pattern| {
            format!(" :pattern ({})", pattern.into_iter().map(|term| self.term(term)).collect::<Vec<_>>().join(" "))
        });
        match each.collect::<String>() {
            patterns if patterns.is_empty() => body.into(),
            patterns => format!("(! {body}{patterns})"),
        }
    }

    /// Declares or defines a symbol at its first use, and returns its name in the query.
    fn symbol(&mut self, name: &str, arity: usize, sort: Sort) -> String {
        let written = match name.split_once('!') {
            Some((stem, _)) => self.numbered(stem, name),
            None => name.into(),
        };
        if !self.declared.insert(written.clone()) {
            return written;
        }
        let declaration = format!("(declare-fun {written} ({}) {sort:?})", vec!["Int"; arity].join(" "));
        let Some(&definition) = self.defined.get(name) else {
            self.line(format_args!("{declaration}"));
            return written;
        };
        let (binders, body) = (binders(&definition.parameters), self.term(definition.body));
        if self.style == Style::Macros || arity == 0 {
            self.line(format_args!("(define-fun {written} ({binders}) {sort:?} {body})"));
            return written;
        }
        let parameters: Vec<_> = definition.parameters.iter().map(|parameter| bound_name(*parameter)).collect();
        let old = application(&self.symbol(&definition.name, arity, sort), &parameters);
        let new = application(&written, &parameters);
        self.line(format_args!("{declaration}"));
        self.line(format_args!("(assert (forall ({binders}) (! (= {new} {body}) :pattern ({new}) :pattern ({old}))))"));
        written
    }
}

fn application(operator: &str, arguments: &[String]) -> String {
    if arguments.is_empty() { operator.into() } else { format!("({operator} {})", arguments.join(" ")) }
}

fn bound_name(variable: Variable) -> String {
    let Variable::Bound { level, index } = variable else { unreachable!("a binder has bound variables") };
    format!("b{level}_{index}")
}

fn binders(variables: &[Variable]) -> String {
    variables.iter().map(|variable| format!("({} Int)", bound_name(*variable))).collect::<Vec<_>>().join(" ")
}
