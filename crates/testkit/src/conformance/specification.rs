//! Loads a specification, and splits its `Next` into actions.

use super::Error;
use super::source::{File, Source};
use synod_tla::evaluate::Formula;
use synod_tla::modules::{Import, Loader, Modules};
use tla_syntax::token::Op;
use tla_syntax::{Expr, QuantKind};

/// A specification, and the actions of which its `Next` consists.
pub(super) struct Specification {
    pub name: String,
    pub modules: Modules,
    /// The body of `Init`, and the index of its declaration.
    init: (Expr, usize),
    /// The index of the declaration of the next-state relation.
    next: usize,
    pub actions: Vec<Action>,
}

pub(super) struct Action {
    pub name: String,
    /// The disjunct with its quantifiers.
    formula: Expr,
}

impl Specification {
    /// Reads the specification `name`.
    pub(super) fn read(source: &Source, name: &str) -> Result<Self, Error> {
        Specification::parse(source, name, source.root(name)?, "Next")
    }

    /// Reads it with further definitions, of which `next` takes the place of `Next`.
    pub(super) fn extended(source: &Source, name: &str, definitions: &str, next: &str) -> Result<Self, Error> {
        let File { place, text } = source.root(name)?;
        let (module, _) = text.split_once("\n====").ok_or_else(|| Error::new(format!("{place}: no closing ====")))?;
        Specification::parse(source, name, File { place, text: format!("{module}\n{definitions}\n====\n") }, next)
    }

    fn parse(mut source: &Source, name: &str, file: File, next: &str) -> Result<Self, Error> {
        let invalid = |why: String| Error::new(format!("{}: {why}", file.place));
        let modules = Modules::read(&file.place, &file.text, &mut source).map_err(Error::of)?;
        let defined = |name| definition(&modules, name).ok_or_else(|| invalid(format!("{name} is not defined")));
        let (init, (body, within)) = (defined("Init")?, defined(next)?);
        let scope = &modules.scopes[modules.declarations[within].scope];
        let mut actions: Vec<Action> = Vec::new();
        for (index, formula) in disjuncts(body).into_iter().enumerate() {
            let name = match operator(&formula) {
                Some(name) if name.contains('!') || scope.resolve(&name) != Ok(None) => name,
                Some(name) => return Err(invalid(format!("{next} has the action {name}, which is not defined"))),
                None => format!("disjunct {} of {next}", index + 1),
            };
            match actions.iter_mut().find(|action| action.name == name) {
                Some(known) => known.formula = Expr::disjunction(vec![known.formula.clone(), formula]),
                None => actions.push(Action { name, formula }),
            }
        }
        Ok(Specification { name: name.to_string(), init: (init.0.clone(), init.1), modules, next: within, actions })
    }

    /// Returns the actions, followed by `Init`.
    pub(super) fn formulas(&self) -> Vec<Formula<'_>> {
        self.actions.iter().map(|action| (&action.formula, self.next)).chain([(&self.init.0, self.init.1)]).collect()
    }

    /// Removes an action, so that no step may take it.
    pub(super) fn exclude(&mut self, name: &str) -> Result<(), Error> {
        let Some(index) = self.actions.iter().position(|action| action.name == name) else {
            let known = Vec::from_iter(self.actions.iter().map(|action| action.name.as_str())).join(", ");
            return Err(Error::new(format!("{} has no action {name}; its actions are {known}", self.name)));
        };
        self.actions.remove(index);
        Ok(())
    }
}

/// Returns the body of a definition.
pub(super) fn definition<'m>(modules: &'m Modules, name: &str) -> Option<Formula<'m>> {
    let index = modules.get(name)?;
    Some((&modules.declarations[index].definition()?.body, index))
}

impl Loader for &Source {
    fn load(&mut self, import: &Import<'_>) -> Result<Option<(String, String)>, String> {
        let file = self.module(import.module).map_err(|error| error.to_string())?;
        Ok(file.map(|file| (file.place, file.text)))
    }

    fn missing(&self, module: &str) -> String {
        format!("module `{module}` is neither a standard module nor one that could be found in {}", self.place())
    }
}

/// Splits a formula into disjuncts. `\E p : A(p) \/ B(p)` becomes `\E p : A(p)` and `\E p : B(p)`.
fn disjuncts(formula: &Expr) -> Vec<Expr> {
    match formula {
        Expr::Binary(Op::Or, left, right) => [disjuncts(left), disjuncts(right)].concat(),
        Expr::Quant { kind: QuantKind::Exists, bounds, body } => {
            let quantify = |body| Expr::Quant { kind: QuantKind::Exists, bounds: bounds.clone(), body: Box::new(body) };
            disjuncts(body).into_iter().map(quantify).collect()
        }
        other => vec![other.clone()],
    }
}

/// Returns the name of the operator that a disjunct applies.
fn operator(disjunct: &Expr) -> Option<String> {
    match disjunct {
        Expr::Ident(name) => Some(name.clone()),
        Expr::Qualified { instance, name, .. } => Some(format!("{instance}!{name}")),
        Expr::Apply(inner, _) | Expr::Quant { kind: QuantKind::Exists, body: inner, .. } => operator(inner),
        _ => None,
    }
}
