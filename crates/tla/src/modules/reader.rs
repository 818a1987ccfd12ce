//! Reads the units of modules in order, and follows `EXTENDS`.

use super::instance::Instance;
use super::{Declaration, Entry, File, Import, Loader, Meaning, Modules, Scope, Target, Visibility, parse};
use crate::error::{Error, Result, fail};
use crate::standard::{self, Signature, canonical};
use crate::units;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use tla_syntax::{Def, Module, Unit};

pub(super) type Names = BTreeMap<String, Entry>;

pub(super) struct Reader<'a> {
    pub modules: Modules,
    loader: &'a mut dyn Loader,
    /// The scope of each module that has been read, by its prefix and its name.
    known: BTreeMap<(String, String), usize>,
    /// The modules that are being read.
    open: Vec<String>,
    /// The modules inside other modules, by name.
    inner: BTreeMap<String, Text>,
}

/// A module in its file.
#[derive(Clone)]
struct Text {
    file: Arc<File>,
    module: Module,
    tokens: Range<usize>,
    /// The names that are in scope where the module starts.
    outer: Names,
}

impl Text {
    fn of(file: Arc<File>) -> Self {
        let (module, tokens) = (file.parsed.module.clone(), 0..file.parsed.tokens.len());
        Text { file, module, tokens, outer: standard_names(standard::language()) }
    }
}

fn standard_names(signatures: Vec<Signature>) -> Names {
    let entry = |signature| Entry { target: Target::Standard(signature), since: 0, visibility: Visibility::Public };
    let mut names = Names::new();
    names.extend(signatures.into_iter().map(|signature| (signature.0.to_string(), entry(signature))));
    names
}

pub(super) fn read(root: Arc<File>, loader: &mut dyn Loader) -> Result<Modules> {
    let (modules, known, inner) = Default::default();
    let mut reader = Reader { modules, loader, known, open: vec![root.parsed.module.name.clone()], inner };
    reader.module(Text::of(root), None)?;
    Ok(reader.modules)
}

impl Reader<'_> {
    /// Returns the names that `module` exports to the scope `user`, which `verb` it.
    pub fn import(&mut self, user: usize, verb: &str, module: &str, instance: Option<&Instance>) -> Result<Names> {
        if self.open.iter().any(|open| open == module) {
            return fail(format!("the module {module} {verb} itself"));
        }
        let key = (instance.map_or(String::new(), |instance| instance.prefix.clone()), module.to_string());
        if !self.known.contains_key(&key) {
            let Some(text) = self.find(user, module, instance)? else {
                self.modules.standard.push(module.to_string());
                let signatures = standard::module(module).or_else(|| standard::optional_module(module));
                return signatures.map(standard_names).ok_or_else(|| Error::new(self.loader.missing(module)));
            };
            self.open.push(module.to_string());
            let scope = self.module(text, instance);
            self.open.pop();
            self.known.insert(key.clone(), scope?);
        }
        let mut names = self.modules.scopes[self.known[&key]].names.clone();
        names.retain(|_, entry| entry.visibility != Visibility::Local);
        Ok(names)
    }

    fn find(&mut self, user: usize, module: &str, instance: Option<&Instance>) -> Result<Option<Text>> {
        if self.inner.contains_key(module) || standard::module(module).is_some() {
            return Ok(self.inner.get(module).cloned());
        }
        let is_in_named_instance = instance.is_some_and(|instance| instance.is_named);
        let import = Import { module, user: &self.modules.scopes[user].file.path, is_in_named_instance };
        let built_in = || Some((format!("{module}.tla"), standard::text(module)?.to_string()));
        let found = self.loader.load(&import).map_err(Error::new)?.or_else(built_in);
        found.map(|(path, text)| parse(&path, &text).map(Text::of)).transpose()
    }

    /// Reads a module into a new scope, and returns its index.
    fn module(&mut self, text: Text, instance: Option<&Instance>) -> Result<usize> {
        let (Text { file, module, tokens, outer: mut names }, scope) = (text, self.modules.scopes.len());
        let prefix = instance.map_or(String::new(), |instance| instance.prefix.clone());
        names.values_mut().for_each(|entry| entry.visibility = Visibility::Local);
        self.modules.scopes.push(Scope { file: file.clone(), prefix, names });
        for extended in &module.extends {
            let located = |error: Error| error.at(file.find(&tokens, extended));
            for (name, entry) in self.import(scope, "extends", extended, instance).map_err(located)? {
                self.bind(scope, &name, entry).map_err(located)?;
            }
        }
        self.modules.order.push(scope);
        let ranges = units::ranges(&file.parsed.tokens, tokens.clone());
        if ranges.len() != module.units.len() && !module.units.contains(&Unit::Opaque) {
            return Err(Error::new("a definition has an unsupported form".to_string()).at(file.place(tokens.start)));
        }
        let mut recursive = Vec::new();
        for (unit, tokens) in module.units.into_iter().zip(ranges) {
            let place = file.place(tokens.start);
            self.unit(scope, unit, tokens, instance, &mut recursive).map_err(|error| error.at(place))?;
        }
        Ok(scope)
    }

    /// `recursive` has the names that are declared `RECURSIVE`, each with the first declaration that may use it.
    fn unit(
        &mut self,
        scope: usize,
        unit: Unit,
        tokens: Range<usize>,
        instance: Option<&Instance>,
        recursive: &mut Vec<(String, usize)>,
    ) -> Result<()> {
        let (file, next) = (self.modules.scopes[scope].file.clone(), self.modules.declarations.len());
        let text = &file.parsed.tokens[tokens.clone()];
        let mut first = tokens.start;
        let mut parameter = |name: &str, arity, meaning| {
            let name = canonical(name, arity);
            let rest = &file.parsed.tokens[first..tokens.end];
            first += rest.iter().position(|token| units::spells(token, name)).unwrap_or(0);
            let target = match instance {
                Some(instance) => self.substitute(instance, name, arity)?,
                None => self.declare(scope, name, meaning, first..tokens.end),
            };
            self.bind(scope, name, Entry { target, since: next, visibility: Visibility::Parameter })
        };
        match unit {
            Unit::Constants(all) => {
                all.iter().try_for_each(|it| parameter(&it.name, it.arity, Meaning::Constant(it.arity)))?;
            }
            Unit::Variables(all) => all.iter().try_for_each(|name| parameter(name, 0, Meaning::Variable))?,
            Unit::Recursive(all) => recursive.extend(all.into_iter().map(|declared| (declared.name, next))),
            Unit::Def(def) => {
                let name = canonical(&def.name, def.params.len()).to_string();
                let declared = recursive.iter().find(|(name, _)| *name == def.name).map(|(_, since)| *since);
                let since = declared.unwrap_or(next + usize::from(!units::functions(text).contains(name.as_str())));
                let visibility = if def.local { Visibility::Local } else { Visibility::Public };
                let target = self.declare(scope, &name, Meaning::Operator(def), tokens);
                self.bind(scope, &name, Entry { target, since, visibility })?;
            }
            Unit::Assume(body) => {
                let name = units::label(text).unwrap_or_default();
                let def = Def { name: name.to_string(), params: Vec::new(), body, local: false };
                let target = self.declare(scope, name, Meaning::Assumption(def), tokens);
                if !name.is_empty() {
                    self.bind(scope, name, Entry { target, since: next + 1, visibility: Visibility::Public })?;
                }
            }
            Unit::Instance { name, module, subs } => self.instantiate(scope, tokens, name, module, subs, instance)?,
            Unit::Inner(module) => {
                let outer = self.modules.scopes[scope].names.clone();
                self.inner.insert(module.name.clone(), Text { file, module: *module, tokens, outer });
            }
            Unit::Theorem(_) | Unit::Opaque => return fail("this statement cannot be parsed"),
        }
        Ok(())
    }

    fn declare(&mut self, scope: usize, name: &str, meaning: Meaning, tokens: Range<usize>) -> Target {
        let name = format!("{}{name}", self.modules.scopes[scope].prefix);
        self.modules.declarations.push(Declaration { name, meaning, scope, tokens });
        Target::Declared(self.modules.declarations.len() - 1)
    }

    /// Adds a name to a scope. One definition may be imported several times.
    pub fn bind(&mut self, scope: usize, name: &str, mut entry: Entry) -> Result<()> {
        if let Some(known) = self.modules.scopes[scope].names.get(name) {
            if !self.is_same(&known.target, &entry.target) {
                return fail(format!("`{name}` is defined twice"));
            }
            entry = Entry { visibility: known.visibility.max(entry.visibility), ..known.clone() };
        }
        self.modules.scopes[scope].names.insert(name.to_string(), entry);
        Ok(())
    }

    /// All copies of a module without constants and variables are equal.
    fn is_same(&self, one: &Target, other: &Target) -> bool {
        let (Target::Declared(one), Target::Declared(other)) = (one, other) else { return one == other };
        let mut entries = self.modules.scopes[self.modules.declarations[*one].scope].names.values();
        let is_copy = || self.modules.place(*one) == self.modules.place(*other);
        one == other || is_copy() && entries.all(|entry| entry.visibility != Visibility::Parameter)
    }
}
