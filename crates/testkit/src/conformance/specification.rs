//! Loads a specification, and splits its `Next` into actions.

use super::Error;
use super::source::{File, Source};
use std::collections::BTreeMap;
use std::mem;
use synod_tla::evaluate::Formula;
use synod_tla::modules::{Import, Loader, Modules};
use synod_tla::on_large_stack;
use tla_syntax::token::{Op, Tok};
use tla_syntax::{Expr, QuantKind};

/// A specification, and the actions of which its `Next` consists.
pub(super) struct Specification {
    pub name: String,
    pub modules: Modules,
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
        on_large_stack(|| Specification::parse(source, name, source.root(name)?, "Next"))
    }

    /// Reads it with further definitions, of which `next` takes the place of `Next`.
    pub(super) fn extended(source: &Source, name: &str, definitions: &str, next: &str) -> Result<Self, Error> {
        let mut file = source.root(name)?;
        on_large_stack(|| {
            // A syntax error is reported with its position when the specification is read.
            if let Ok(parsed) = synod_tla::parse(&file.text) {
                let [.., footer, _] = &parsed.tokens[..] else { unreachable!("a module has a header") };
                if footer.tok != Tok::ModuleEnd {
                    return Err(Error::new(format!("{}: no closing ====", file.place)));
                }
                let lines_before = parsed.text.split_inclusive('\n').take(footer.line as usize - 1);
                let before: usize = lines_before.map(|line| line.chars().count()).sum();
                let module = String::from_iter(parsed.text.chars().take(before + footer.col as usize - 1));
                file.text = format!("{module}\n{definitions}\n====\n");
            }
            Specification::parse(source, name, file, next)
        })
    }

    /// It must run on a large stack.
    fn parse(mut source: &Source, name: &str, file: File, next: &str) -> Result<Self, Error> {
        let invalid = |why: String| Error::new(format!("{}: {why}", file.place));
        let modules = Modules::read(&file.place, &file.text, &mut source).map_err(Error::of)?;
        let defined = |name| definition(&modules, name).ok_or_else(|| invalid(format!("{name} is not defined")));
        defined("Init")?;
        let (body, within) = defined(next)?;
        let scope = &modules.scopes[modules.declarations[within].scope];
        let mut actions: Vec<Action> = Vec::new();
        let mut positions = BTreeMap::new();
        for (index, formula) in disjuncts(body).into_iter().enumerate() {
            let name = match operator(&formula) {
                Some(name) if name.contains('!') || scope.resolve(&name) != Ok(None) => name,
                Some(name) => return Err(invalid(format!("{next} has the action {name}, which is not defined"))),
                None => format!("disjunct {} of {next}", index + 1),
            };
            let position = *positions.entry(name.clone()).or_insert(actions.len());
            match actions.get_mut(position) {
                Some(known) => {
                    let earlier = mem::replace(&mut known.formula, Expr::Bool(false));
                    known.formula = Expr::disjunction(vec![earlier, formula]);
                }
                None => actions.push(Action { name, formula }),
            }
        }
        Ok(Specification { name: name.to_string(), modules, next: within, actions })
    }

    /// Returns the actions, followed by `Init`.
    pub(super) fn formulas(&self) -> Vec<Formula<'_>> {
        let init = definition(&self.modules, "Init").expect("it was found when the specification was read");
        self.actions.iter().map(|action| (&action.formula, self.next)).chain([init]).collect()
    }

    /// Removes an action, so that no step may take it.
    pub(super) fn exclude(&mut self, name: &str) -> Result<(), Error> {
        let Some(index) = self.actions.iter().position(|action| action.name == name) else {
            let known = Vec::from_iter(self.actions.iter().map(|action| action.name.as_str())).join(", ");
            return Err(Error::new(format!("{} has no action {name}; its actions are {known}", self.name)));
        };
        let action = self.actions.remove(index);
        on_large_stack(|| drop(action));
        Ok(())
    }
}

impl Drop for Specification {
    fn drop(&mut self) {
        on_large_stack(|| self.actions.clear());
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
        Expr::Binary(Op::Or, left, right) => {
            let mut all = disjuncts(left);
            all.extend(disjuncts(right));
            all
        }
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
