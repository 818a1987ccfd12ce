//! Loads a specification, and splits its `Next` into actions.

use super::Error;
use super::source::{File, Source};
use std::collections::BTreeMap;
use synod_tla::Parsed;
use tla_eval::{Modules, Spec};
use tla_syntax::token::Op;
use tla_syntax::{Expr, Module, QuantKind, Unit};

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
        imports.add(source, &root.module)?;
        for (place, user) in imports.0.values().map(|(place, parsed)| (place, parsed)).chain([(&file.place, &root)]) {
            let mut others = imports.0.values().map(|(_, other)| &other.module);
            others.try_for_each(|other| user.check_locals_of(other)).map_err(|error| located(place, &error))?;
        }
        let spec = Spec::load(&root.text, &imports).map_err(|error| match error {
            tla_eval::Error::Undefined(why) => invalid(why),
            error => invalid(error.to_string()),
        })?;
        if !spec.defines("Init") {
            return Err(invalid("Init is not defined".to_string()));
        }
        let body = imports.definition(&root.module, next).ok_or_else(|| invalid(format!("{next} is not defined")))?;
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

fn parse(file: &File) -> Result<Parsed, Error> {
    synod_tla::parse(&file.text).map_err(|error| located(&file.place, &error))
}

fn located(place: &str, error: &tla_syntax::Error) -> Error {
    Error::new(format!("{place}:{}:{}: {}", error.line, error.col, error.message))
}

/// The modules that a specification extends or instantiates, with their places. They are parsed here so that an error
/// names its file.
#[derive(Default)]
struct Imports(BTreeMap<String, (String, Parsed)>);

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
                let module = imported.module.clone();
                self.0.insert(name, (file.place, imported));
                self.add(source, &module)?;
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
            for (_, Parsed { module: extended, .. }) in module.extends.iter().filter_map(|name| self.0.get(name)) {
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
        self.0.get(name).map(|(_, parsed)| parsed.text.clone())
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

#[cfg(test)]
mod tests {
    use super::*;
    use tla_eval::{Evaluator, State, Value};

    #[test]
    fn bullets_are_aligned_by_tab_stops() {
        // The tab puts the last bullet below the inner one. As one column, it would continue the outer list.
        const TEXT: &str =
            "---- MODULE M ----\nNext == TRUE\nInit ==\n /\\ TRUE\n /\\ ~   /\\ TRUE\n\t/\\ FALSE\n====\n";
        let read = Specification::read(&Source::Modules(&[("M", TEXT)]), "M").unwrap();
        let init = Evaluator::new(&read.spec, BTreeMap::new()).unwrap().value_of("Init", &State::new());
        assert_eq!(init.unwrap(), Value::Bool(true));
    }

    #[test]
    fn a_name_that_is_local_to_an_imported_module_is_refused() {
        let source = Source::Modules(&[
            ("M", "---- MODULE M ----\nEXTENDS Sequences, Helper\nInit == Len(<<1>>) = 1\nNext == TRUE\n====\n"),
            ("Helper", "---- MODULE Helper ----\nLOCAL Len(s) == 0\n====\n"),
        ]);
        let error = Specification::read(&source, "M").err().unwrap().to_string();
        assert!(error.starts_with("M.tla:3:9: `Len` is also a LOCAL definition of Helper"), "{error}");
    }
}
