//! Lists a symbolic value by a few terms, and writes it in TLA+ once z3 has given those terms values.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::Result;
use crate::logic::{Sort, Substitution, Term, Variable, and, forall, or};
use crate::translate::Translator;
use crate::value::integer::{decode, encode, is_natural, is_number};
use crate::value::{Set, Value};

/// The position of a term in `Lister::terms`.
type Index = usize;

/// An entry of a set or function starts with the term that says whether it is present.
pub enum Listing {
    Boolean(Index),
    Scalar(Index),
    Record(BTreeMap<String, Listing>),
    Tuple(Vec<Listing>),
    Function(Vec<(Index, Index, Listing)>),
    Set(Vec<(Index, Listing)>),
    Undefined,
}

pub struct Lister<'a> {
    translator: &'a Translator,
    largest_number: Option<i64>,
    /// Integer terms. A Boolean is 0 or 1.
    pub terms: Vec<Term>,
    /// What must hold for the listings to be complete.
    pub conditions: Vec<Term>,
}

impl<'a> Lister<'a> {
    pub fn new(translator: &'a Translator, largest_number: Option<i64>) -> Self {
        Self { translator, largest_number, terms: Vec::new(), conditions: Vec::new() }
    }

    /// Lists a value that matters only if `guard` holds, with up to `size` elements for each part of a set.
    pub fn list(&mut self, value: &Value, size: usize, guard: Term) -> Result<Listing> {
        Ok(match value {
            Value::Scalar(term) if term.sort() == Sort::Bool => Listing::Boolean(self.boolean(*term)),
            Value::Scalar(term) => Listing::Scalar(self.scalar(*term, guard)),
            Value::Record(fields) => {
                let each = fields.iter().map(|(name, field)| Ok((name.clone(), self.list(field, size, guard)?)));
                Listing::Record(each.collect::<Result<_>>()?)
            }
            Value::Tuple(items) => {
                Listing::Tuple(items.iter().map(|item| self.list(item, size, guard)).collect::<Result<_>>()?)
            }
            Value::Function(function) => {
                let each = self.elements(&function.domain, size, guard)?.into_iter().map(|(is_present, argument)| {
                    let argument = argument.scalar(Sort::Int)?;
                    let result = self.list(&function.at(argument), size, is_present)?;
                    Ok((self.boolean(is_present), self.scalar(argument, is_present), result))
                });
                Listing::Function(each.collect::<Result<_>>()?)
            }
            Value::Set(set) => {
                let each = (self.elements(set, size, guard)?.into_iter()).map(|(is_present, element)| {
                    Ok((self.boolean(is_present), self.list(&element, size, is_present)?))
                });
                Listing::Set(each.collect::<Result<_>>()?)
            }
            Value::Undefined => Listing::Undefined,
        })
    }

    /// Returns the possible elements of a set, each with the condition under which it is one.
    fn elements(&mut self, set: &Set, size: usize, guard: Term) -> Result<Vec<(Term, Value)>> {
        let mut elements = Vec::new();
        for part in set.parts()? {
            let (guard, mut is_listed) = (and([guard, part.guard]), Vec::new());
            for _ in 0..if part.variables.is_empty() { 1 } else { size } {
                let (witnesses, mut renaming) = Substitution::renaming(&part.variables);
                let is_same = |(x, witness): (&Variable, Variable)| x.term().equals(witness.term());
                is_listed.push(and(part.variables.iter().zip(witnesses).map(is_same)));
                elements.push((renaming.apply(guard), part.element.substituted(&mut renaming)));
            }
            self.conditions.push(forall(&part.variables, guard, or(is_listed)));
        }
        Ok(elements)
    }

    fn boolean(&mut self, term: Term) -> Index {
        self.terms.push(term.select(Term::number(1), Term::number(0)));
        self.terms.len() - 1
    }

    fn scalar(&mut self, term: Term, guard: Term) -> Index {
        let bound = |number| encode(Term::number(number));
        let is_small = self.largest_number.map(|largest| [bound(-largest).at_most(term), term.at_most(bound(largest))]);
        let is_number = if self.translator.source.has_integers { is_number(term) } else { is_natural(term) };
        let is_number = and(is_small.into_iter().flatten().chain([is_number]));
        let is_atom = or(self.translator.atoms().map(|(atom, _)| term.equals(atom)));
        self.conditions.push(guard.implies(or([is_number, is_atom])));
        self.terms.push(term);
        self.terms.len() - 1
    }
}

pub struct Reader<'a> {
    pub translator: &'a Translator,
    /// The value of each of `Lister::terms`.
    pub values: Vec<i64>,
}

impl Reader<'_> {
    /// Returns a value in TLA+, unless a part of it is undefined.
    pub fn text(&self, listing: &Listing) -> Option<String> {
        let is_true = |index: &Index| self.values[*index] == 1;
        Some(match listing {
            Listing::Boolean(index) => if is_true(index) { "TRUE" } else { "FALSE" }.into(),
            Listing::Scalar(index) => self.scalar(self.values[*index]),
            Listing::Record(fields) if fields.keys().all(|name| is_identifier(name)) => {
                let each = fields.iter().map(|(name, field)| Some(format!("{name} |-> {}", self.text(field)?)));
                format!("[{}]", joined(each, ", ")?)
            }
            Listing::Record(fields) => {
                let each =
                    fields.iter().map(|(name, field)| Some(format!("{} :> {}", quoted(name), self.text(field)?)));
                format!("({})", joined(each, " @@ ")?)
            }
            Listing::Tuple(items) => format!("<<{}>>", joined(items.iter().map(|item| self.text(item)), ", ")?),
            Listing::Function(entries) => {
                let present = entries.iter().filter(|(is_present, ..)| is_true(is_present));
                let entries: BTreeMap<_, _> = present.map(|(_, x, result)| (self.values[*x], result)).collect();
                if entries.keys().copied().eq(1..=entries.len() as i64) {
                    format!("<<{}>>", joined(entries.values().map(|result| self.text(result)), ", ")?)
                } else {
                    let each = entries.iter().map(|(x, y)| Some(format!("{} :> {}", self.scalar(*x), self.text(y)?)));
                    format!("({})", joined(each, " @@ ")?)
                }
            }
            Listing::Set(entries) => {
                let present = entries.iter().filter(|(is_present, _)| is_true(is_present));
                let elements: BTreeSet<_> = present.map(|(_, element)| self.text(element)).collect();
                format!("{{{}}}", joined(elements.into_iter(), ", ")?)
            }
            Listing::Undefined => return None,
        })
    }

    fn scalar(&self, number: i64) -> String {
        match self.translator.atoms().find(|(atom, _)| atom.as_number() == Some(number)) {
            Some((_, string)) if string.starts_with('"') => quoted(&string[1..string.len() - 1]),
            Some((_, model_value)) => model_value.into(),
            None => decode(Term::number(number)).as_number().expect("a constant stays one").to_string(),
        }
    }
}

fn joined(texts: impl Iterator<Item = Option<String>>, separator: &str) -> Option<String> {
    Some(texts.collect::<Option<Vec<_>>>()?.join(separator))
}

fn is_identifier(name: &str) -> bool {
    matches!(tla_syntax::parse_expression(name), Ok(tla_syntax::Expr::Ident(parsed)) if parsed == name)
}

fn quoted(string: &str) -> String {
    format!("{string:?}")
}
