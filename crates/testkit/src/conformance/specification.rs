//! Loads a specification, and splits its `Next` into actions.

use super::Error;
use super::source::{File, Source};
use std::collections::BTreeMap;
use tla_eval::{Modules, Spec};
use tla_syntax::token::Op;
use tla_syntax::{Expr, Module, QuantKind, Unit, parse_module};

/// A specification, and the actions of which its `Next` consists.
pub(super) struct Specification {
    pub name: String,
    pub spec: Spec,
    /// The name of the next-state relation.
    pub next: &'static str,
    pub actions: Vec<Action>,
}

pub(super) struct Action {
    pub name: String,
    /// The disjunct with its quantifiers, unless it is just the name of a definition.
    pub formula: Option<Expr>,
}

impl Specification {
    /// Reads the specification `name`.
    pub(super) fn read(source: &Source, name: &str) -> Result<Self, Error> {
        Specification::parse(source, name, source.root(name)?, "Next")
    }

    /// Reads it with further definitions, of which `next` takes the place of `Next`.
    pub(super) fn extended(source: &Source, name: &str, definitions: &str, next: &'static str) -> Result<Self, Error> {
        let File { place, text } = source.root(name)?;
        let (module, _) = text.split_once("\n====").ok_or_else(|| Error::new(format!("{place}: no closing ====")))?;
        Specification::parse(source, name, File { place, text: format!("{module}\n{definitions}\n====\n") }, next)
    }

    fn parse(source: &Source, name: &str, file: File, next: &'static str) -> Result<Self, Error> {
        let invalid = |why: String| Error::new(format!("{}: {why}", file.place));
        let root = parse(&file)?;
        let mut imports = Imports::default();
        imports.add(source, &root)?;
        let spec = Spec::load(&file.text, &imports).map_err(|error| match error {
            tla_eval::Error::Undefined(why) => invalid(why),
            error => invalid(error.to_string()),
        })?;
        if !spec.defines("Init") {
            return Err(invalid("Init is not defined".to_string()));
        }
        let body = imports.definition(&root, next).ok_or_else(|| invalid(format!("{next} is not defined")))?;
        let mut actions: Vec<Action> = Vec::new();
        for (index, formula) in disjuncts(body).into_iter().enumerate() {
            let name = match operator(&formula) {
                Some(name) if name.contains('!') || spec.defines(&name) => name,
                Some(name) => return Err(invalid(format!("{next} has the action {name}, which is not defined"))),
                None => format!("disjunct {} of {next}", index + 1),
            };
            match actions.iter_mut().find(|action| action.name == name) {
                Some(Action { formula: Some(known), .. }) => {
                    *known = Expr::Binary(Op::Or, Box::new(known.clone()), Box::new(formula));
                }
                Some(_) => {}
                None => actions.push(Action { name, formula: Some(formula).filter(|f| !matches!(f, Expr::Ident(_))) }),
            }
        }
        Ok(Specification { name: name.to_string(), spec, next, actions })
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

fn parse(file: &File) -> Result<Module, Error> {
    let located = |error: tla_syntax::Error| format!("{}:{}:{}: {}", file.place, error.line, error.col, error.message);
    parse_module(&file.text).map_err(|error| Error::new(located(error)))
}

/// The modules that a specification extends or instantiates. They are parsed here so that an error names its file.
#[derive(Default)]
struct Imports(BTreeMap<String, (String, Module)>);

impl Imports {
    fn add(&mut self, source: &Source, module: &Module) -> Result<(), Error> {
        let mut names = module.extends.clone();
        for unit in &module.units {
            match unit {
                Unit::Instance { module, .. } => names.push(module.clone()),
                Unit::Inner(inner) => self.add(source, inner)?,
                _ => {}
            }
        }
        for name in names {
            // A module without a file is a standard one, or else the evaluator reports it.
            if !self.0.contains_key(&name)
                && let Some(file) = source.module(&name)?
            {
                let imported = parse(&file)?;
                self.0.insert(name, (file.text, imported.clone()));
                self.add(source, &imported)?;
            }
        }
        Ok(())
    }

    /// Returns the body of a definition in `root` or in a module that it extends.
    fn definition<'a>(&'a self, root: &'a Module, name: &str) -> Option<&'a Expr> {
        let mut modules = vec![root];
        let mut index = 0;
        while let Some(&module) = modules.get(index) {
            if let Some(definition) = module.definition(name) {
                return Some(&definition.body);
            }
            for (_, extended) in module.extends.iter().filter_map(|name| self.0.get(name)) {
                if modules.iter().all(|seen| seen.name != extended.name) {
                    modules.push(extended);
                }
            }
            index += 1;
        }
        None
    }
}

impl Modules for Imports {
    fn source(&self, name: &str) -> Option<String> {
        self.0.get(name).map(|(text, _)| text.clone())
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
