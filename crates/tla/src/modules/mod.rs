//! Resolves the top-level names of a module, and of those that it extends or instantiates.
//!
//! Each instance has its own copy of a module's declarations. In that copy, the names of the module's constants and
//! variables refer to their substitutions.

mod instance;
mod reader;

use crate::Parsed;
use crate::error::{Error, Place, Result};
use crate::stack::on_large_stack;
use crate::standard::Signature;
use std::collections::BTreeMap;
use std::mem;
use std::ops::Range;
use std::sync::Arc;
use tla_syntax::Def;

/// A request for the file of a module.
#[non_exhaustive]
pub struct Import<'a> {
    /// The name of the module.
    pub module: &'a str,
    /// The path of the file that uses it.
    pub user: &'a str,
    /// Whether it is part of an instance that has a name.
    pub is_in_named_instance: bool,
}

/// Finds the files of modules.
pub trait Loader {
    /// Returns the path and the text of a module, or `None` if it has no file.
    ///
    /// # Errors
    ///
    /// Returns the reason why the file cannot be read.
    fn load(&mut self, import: &Import<'_>) -> std::result::Result<Option<(String, String)>, String>;

    /// Returns the error message for a module that has no file.
    fn missing(&self, module: &str) -> String;
}

/// A parsed file.
#[non_exhaustive]
pub struct File {
    /// Its path.
    pub path: String,
    /// Its contents.
    pub parsed: Parsed,
}

impl File {
    /// Returns the position of the token with this index.
    pub fn place(&self, token: usize) -> Place {
        let token = &self.parsed.tokens[token];
        Place { path: self.path.clone(), line: token.line, column: token.col }
    }

    /// Returns the position of the first of `tokens` that spells `name`, or else of the first.
    pub(crate) fn find(&self, tokens: &Range<usize>, name: &str) -> Place {
        let name = name.rsplit('!').next().unwrap_or(name);
        let found = tokens.clone().find(|index| crate::units::spells(&self.parsed.tokens[*index], name));
        self.place(found.unwrap_or(tokens.start))
    }
}

/// What a declaration declares.
pub enum Meaning {
    /// A constant with this many parameters.
    Constant(usize),
    /// A variable.
    Variable,
    /// A definition.
    Operator(Def),
    /// The `name <- expression` of an instance. It belongs to the scope that has the `INSTANCE`.
    Substitution(Def),
    /// An `ASSUME`.
    Assumption(Def),
}

/// A top-level declaration.
#[non_exhaustive]
pub struct Declaration {
    /// The name, with the prefix of its instance.
    pub name: String,
    /// What it declares.
    pub meaning: Meaning,
    /// The index of its scope.
    pub scope: usize,
    /// Its tokens in the file of that scope.
    pub tokens: Range<usize>,
}

impl Declaration {
    /// Returns the parameters and the body, unless this is a constant or a variable.
    pub fn definition(&self) -> Option<&Def> {
        match &self.meaning {
            Meaning::Operator(def) | Meaning::Substitution(def) | Meaning::Assumption(def) => Some(def),
            Meaning::Constant(_) | Meaning::Variable => None,
        }
    }

    /// Returns the arity of each parameter.
    pub(crate) fn parameters(&self) -> Vec<usize> {
        match self.meaning {
            Meaning::Constant(arity) => vec![0; arity],
            _ => self.definition().iter().flat_map(|def| &def.params).map(|parameter| parameter.arity).collect(),
        }
    }
}

/// What a name refers to.
#[derive(Clone, PartialEq)]
pub(crate) enum Target {
    Declared(usize),
    Standard(Signature),
    /// An instance. One that cannot be read is an error only where it is used.
    Instance(Result<usize>),
}

#[derive(Clone)]
pub(crate) struct Entry {
    pub target: Target,
    /// The index of the first declaration that may use the name.
    pub since: usize,
    visibility: Visibility,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Visibility {
    Local,
    /// A constant or a variable, which `EXTENDS` imports and `INSTANCE` does not.
    Parameter,
    Public,
}

/// The names in one copy of a module.
pub struct Scope {
    /// The file of the module.
    pub file: Arc<File>,
    /// The path of instances that leads to the module, such as `Voting!`. It is empty outside of instances.
    pub prefix: String,
    names: BTreeMap<String, Entry>,
}

impl Scope {
    pub(crate) fn entry(&self, name: &str) -> Result<Option<&Entry>> {
        for (end, _) in name.match_indices('!') {
            if let Some(Entry { target: Target::Instance(Err(error)), .. }) = self.names.get(&name[..end]) {
                return Err(error.clone());
            }
        }
        Ok(self.names.get(name))
    }

    /// Returns the index of the declaration that a name, such as `Voting!Next`, refers to at the end of the module.
    ///
    /// # Errors
    ///
    /// Fails if the name belongs to an instance that cannot be read.
    pub fn resolve(&self, name: &str) -> Result<Option<usize>> {
        Ok(match self.entry(crate::standard::canonical(name, 2))? {
            Some(Entry { target: Target::Declared(index), .. }) => Some(*index),
            _ => None,
        })
    }
}

/// A specification: a module with all that it uses.
#[derive(Default)]
#[non_exhaustive]
pub struct Modules {
    /// The scopes. The first is that of the root module.
    pub scopes: Vec<Scope>,
    /// The indices of the scopes, each after those that it extends.
    pub order: Vec<usize>,
    /// The declarations, each after those that it may use without `RECURSIVE`.
    pub declarations: Vec<Declaration>,
    /// The standard modules that are used.
    pub standard: Vec<String>,
    /// The names and strings of TLC's configuration in their order, if the caller adds them. `CHOOSE` tries them first.
    pub configuration: Vec<String>,
}

impl Modules {
    /// Reads the module in `text`, and those that it uses.
    ///
    /// # Errors
    ///
    /// Fails on a syntax error, a missing module, a name that is defined twice, or an invalid `INSTANCE`.
    pub fn read(path: &str, text: &str, loader: &mut (dyn Loader + Send)) -> Result<Self> {
        on_large_stack(|| reader::read(parse(path, text)?, loader))
    }

    /// Returns the index of the declaration that a name refers to in the root module.
    pub fn get(&self, name: &str) -> Option<usize> {
        self.scopes[0].resolve(name).ok().flatten()
    }

    /// Returns the names of the variables.
    pub fn variables(&self) -> impl Iterator<Item = &str> {
        self.declarations.iter().filter(|it| matches!(it.meaning, Meaning::Variable)).map(|it| it.name.as_str())
    }

    /// Returns the names of the constants.
    pub fn constants(&self) -> impl Iterator<Item = &str> {
        self.declarations.iter().filter(|it| matches!(it.meaning, Meaning::Constant(_))).map(|it| it.name.as_str())
    }

    /// Returns `true` if a model may set the value of `name`: a constant, or an operator without parameters.
    pub fn accepts_value(&self, name: &str) -> bool {
        match self.scopes[0].names.get(name).map(|entry| &entry.target) {
            Some(Target::Declared(index)) => match &self.declarations[*index].meaning {
                Meaning::Operator(def) => def.params.is_empty(),
                meaning => matches!(meaning, Meaning::Constant(_)),
            },
            target => matches!(target, Some(Target::Standard((_, [])))),
        }
    }

    pub(crate) fn place(&self, declaration: usize) -> Place {
        let Declaration { scope, tokens, .. } = &self.declarations[declaration];
        self.scopes[*scope].file.place(tokens.start)
    }
}

impl Drop for Modules {
    fn drop(&mut self) {
        let trees = (mem::take(&mut self.scopes), mem::take(&mut self.declarations));
        on_large_stack(|| drop(trees));
    }
}

fn parse(path: &str, text: &str) -> Result<Arc<File>> {
    let parsed = crate::parse(text).map_err(|error| Error::syntax(path, error))?;
    Ok(Arc::new(File { path: path.to_string(), parsed }))
}
