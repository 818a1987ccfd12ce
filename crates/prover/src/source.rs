//! The declarations of a specification, and their positions.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use synod_tla::modules::{self, Import, Loader, Modules, Scope};
use tla_syntax::token::{Op, Tok, Token};
use tla_syntax::{Def, Expr};

use crate::error::{Error, Result, fail};

pub enum Meaning {
    Constant,
    Variable,
    Operator(Def),
}

/// A top-level name.
pub struct Declaration {
    /// With the prefix of its module.
    pub name: String,
    pub meaning: Meaning,
    /// The position among all declarations. An operator can use only earlier ones.
    pub order: usize,
    file: &'static File,
    /// The index of the token that declares the name.
    token: usize,
    /// Whether this is the `name <- expression` of an instance. `file` is then the module that instantiates.
    is_substitution: bool,
}

pub struct File {
    pub path: PathBuf,
    scope: &'static Scope,
    text: &'static str,
    tokens: &'static [Token],
}

#[derive(Default)]
pub struct Source {
    pub files: Vec<&'static File>,
    /// All but the assumptions, which a proof does not use.
    pub declarations: Vec<&'static Declaration>,
    /// Whether a module uses the standard module Integers.
    pub has_integers: bool,
}

/// Reads files, and replaces a text in them.
struct Files<'a> {
    edit: Option<(&'a str, &'a str)>,
    /// The number of replacements in each file.
    edits: BTreeMap<PathBuf, usize>,
}

impl Files<'_> {
    fn read(&mut self, path: &Path, is_edited: bool) -> std::result::Result<(String, String), String> {
        let mut text = synod_platform::text::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
        if let Some((old, new)) = self.edit.filter(|_| is_edited) {
            self.edits.insert(path.to_path_buf(), text.matches(old).count());
            text = text.replace(old, new);
        }
        Ok((path.display().to_string(), text))
    }
}

impl Loader for Files<'_> {
    fn load(&mut self, import: &Import<'_>) -> std::result::Result<Option<(String, String)>, String> {
        // A named instance is usually the problem to be solved, which a seeded error must not change.
        find(Path::new(import.user), import.module)
            .map(|path| self.read(&path, !import.is_in_named_instance))
            .transpose()
    }

    fn missing(&self, module: &str) -> String {
        format!("{module}.tla is neither in this directory nor in its parent")
    }
}

fn located(error: synod_tla::Error) -> Error {
    let cause = Error::new(format!("{}{}", if error.is_syntax() { "syntax error: " } else { "" }, error.message()));
    error.place().into_iter().fold(cause, |cause, place| cause.at(|| format!("{}:{}", place.path, place.line)))
}

/// An expression in a top-level operator.
#[derive(Clone, Copy)]
pub struct Site {
    pub within: &'static Declaration,
    pub expression: &'static Expr,
}

impl Source {
    /// Reads a module. `edit` replaces a text that must occur exactly once in all the modules.
    pub fn read(path: &Path, edit: Option<(&str, &str)>) -> Result<Self> {
        let mut loader = Files { edit, edits: BTreeMap::new() };
        let (path, text) = loader.read(path, true).map_err(Error::new)?;
        let modules: &Modules = Box::leak(Box::new(Modules::read(&path, &text, &mut loader).map_err(located)?));
        let edits: usize = loader.edits.values().sum();
        if let Some((old, _)) = edit.filter(|_| edits != 1) {
            return fail(format!("`{old}` must occur once in the modules, not {edits} times"));
        }
        let files: &[File] = Vec::from_iter(modules.scopes.iter().map(File::new)).leak();
        let all = modules.declarations.iter().enumerate();
        let declarations = Vec::from_iter(all.filter_map(|(order, it)| Declaration::new(order, it, &files[it.scope])));
        let mut names = BTreeSet::new();
        for declaration in &declarations {
            // Even a LOCAL name must be unique, because the translator identifies values by their names.
            if !names.insert(&declaration.name) && !declaration.is_substitution {
                return Err(Error::new(format!("`{}` is defined twice", declaration.name)).at(|| declaration.place()));
            }
            if let Meaning::Operator(def) = &declaration.meaning {
                check_operator(def).map_err(|error| error.at(|| declaration.place()))?;
            }
        }
        Ok(Self {
            files: modules.order.iter().map(|scope| &files[*scope]).collect(),
            declarations: declarations.leak().iter().collect(),
            has_integers: modules.standard.iter().any(|module| module == "Integers"),
        })
    }

    /// Returns what a name means in the plan.
    pub fn get(&self, name: &str) -> Option<&'static Declaration> {
        self.in_any_module(name, "")
    }

    /// Returns what a name means in the definition of `user`, or `None` if no module declares it.
    pub fn resolve(&self, name: &str, user: &Declaration) -> Result<Option<&'static Declaration>> {
        if let Some(product) = &user.file.scope.file.parsed.wide_product
            && matches!(product.tok, Tok::Op(operator) if operator.symbol() == name)
        {
            return fail(r"`\X` of three sets is not supported; write {<<a, b, c>> : a \in A, b \in B, c \in C}");
        }
        match (self.resolve_in(name, user.file)?, self.in_any_module(name, &user.file.scope.prefix)) {
            // Trusted facts and opaque operators are found by name, so a name must have one meaning in all modules.
            (found, Some(other)) if found.is_none_or(|found| found.order != other.order) => {
                fail(format!("`{name}` is also defined at {}, which is not visible here; rename it", other.place()))
            }
            (found, _) => Ok(found),
        }
    }

    fn resolve_in(&self, name: &str, file: &File) -> Result<Option<&'static Declaration>> {
        let order = file.scope.resolve(name).map_err(located)?;
        let position = order.and_then(|order| self.declarations.binary_search_by_key(&order, |it| it.order).ok());
        Ok(position.map(|position| self.declarations[position]))
    }

    fn in_any_module(&self, name: &str, prefix: &str) -> Option<&'static Declaration> {
        let mut files = self.files.iter().rev().filter(|file| file.scope.prefix == prefix);
        files.find_map(|file| self.resolve_in(name, file).ok()?)
    }

    /// Returns the other operators that these use, directly or not, each before those that it uses.
    pub fn used_by(&self, users: &[&'static Declaration]) -> Vec<&'static Declaration> {
        let (mut mentioned, mut used) = (Vec::new(), Vec::new());
        for &declaration in self.declarations.iter().rev() {
            let is_user = users.iter().any(|user| user.order == declaration.order);
            let is_used = mentioned.contains(&declaration.order);
            if matches!(declaration.meaning, Meaning::Operator(_)) && (is_user || is_used) {
                let names = declaration.names();
                let found = names.iter().filter_map(|name| self.resolve(name, declaration).ok().flatten());
                mentioned.extend(found.map(|found| found.order));
                used.extend((!is_user).then_some(declaration));
            }
        }
        used
    }

    /// Returns the body of an operator.
    pub fn body(&self, name: &str) -> Result<Site> {
        match self.get(name) {
            Some(within @ Declaration { meaning: Meaning::Operator(def), .. }) => {
                Ok(Site { within, expression: &def.body })
            }
            _ => Err(Error::new(format!("no operator `{name}` is defined")).at(|| self.root().display().to_string())),
        }
    }

    pub fn root(&self) -> &'static Path {
        &self.files.iter().rfind(|file| file.scope.prefix.is_empty()).expect("a module was read").path
    }

    pub fn strings(&self) -> impl Iterator<Item = &'static str> {
        let (own, instantiated): (Vec<&File>, Vec<&File>) =
            self.files.iter().partition(|file| file.scope.prefix.is_empty());
        let tokens = own.into_iter().chain(instantiated).flat_map(|file| file.tokens);
        tokens.filter_map(|token| if let Tok::Str(string) = &token.tok { Some(string.as_str()) } else { None })
    }
}

/// Refuses to define a symbol that the translator would not look up.
pub fn check_operator(def: &Def) -> Result<()> {
    let name = &def.name;
    let is_infix = |op| {
        use Op::*;
        matches!(
            op,
            User(_) | Lt | Gt | Le | Ge | DotDot | Plus | Minus | Times | Div | Mod | Pow | Concat | OneTo | AtAt
        )
    };
    match tla_syntax::lex(name).unwrap_or_default().first().map(|token| &token.tok) {
        _ if name.chars().all(|c| c.is_alphanumeric() || c == '_') => Ok(()),
        Some(Tok::Op(op)) if def.params.len() == 2 && is_infix(*op) => Ok(()),
        _ => fail(format!("`{name}` is a prefix, postfix or built-in operator; defining it is not supported")),
    }
}

fn find(from: &Path, module: &str) -> Option<PathBuf> {
    let directory = from.parent()?;
    let parent = if directory.file_name().is_some() { directory.parent()?.into() } else { directory.join("..") };
    [directory.into(), parent].into_iter().map(|d: PathBuf| d.join(format!("{module}.tla"))).find(|path| path.is_file())
}

fn is_word(token: &Token) -> bool {
    matches!(token.tok, Tok::Ident(_) | Tok::Num(_) | Tok::Str(_))
}

impl File {
    fn new(scope: &'static Scope) -> Self {
        let file = &*scope.file;
        Self { path: PathBuf::from(&file.path), scope, text: &file.parsed.text, tokens: &file.parsed.tokens }
    }

    fn place(&self, token: usize) -> String {
        format!("{}:{}", self.path.display(), self.tokens[token].line)
    }
}

impl Declaration {
    fn new(order: usize, declared: &modules::Declaration, file: &'static File) -> Option<Self> {
        let (meaning, is_substitution) = match &declared.meaning {
            modules::Meaning::Constant(_) => (Meaning::Constant, false),
            modules::Meaning::Variable => (Meaning::Variable, false),
            modules::Meaning::Operator(def) => (Meaning::Operator(def.clone()), false),
            modules::Meaning::Substitution(def) => (Meaning::Operator(def.clone()), true),
            modules::Meaning::Assumption(_) => return None,
        };
        Some(Self { name: declared.name.clone(), meaning, order, file, token: declared.tokens.start, is_substitution })
    }

    pub fn place(&self) -> String {
        self.file.place(self.token)
    }

    /// Returns the lines of the definition. The syntax tree would print other parentheses, which may matter.
    pub fn text(&self) -> String {
        if let (true, Meaning::Operator(def)) = (self.is_substitution, &self.meaning) {
            return format!("{} <- {}", def.name, def.body);
        }
        let tokens = &self.file.tokens[self.token..];
        // A line of the definition may start in the first column too, so its names and literals are counted.
        let words = (0..tokens.len()).filter(|index| is_word(&tokens[*index]));
        let last_word = words.take(self.words().len()).last().unwrap_or(0);
        let last = tokens[last_word..].windows(2).find(|pair| pair[1].col == 1).map_or(&tokens[last_word], |p| &p[0]);
        let lines = self.file.text.lines().take(last.line as usize).skip(tokens[0].line as usize - 1);
        lines.collect::<Vec<_>>().join(
            "
",
        )
    }

    fn tokens(&self) -> Vec<Token> {
        let Meaning::Operator(def) = &self.meaning else { return Vec::new() };
        tla_syntax::lex(&def.to_string()).unwrap_or_default()
    }

    /// Returns the names and literals of an operator's definition.
    fn words(&self) -> Vec<Token> {
        self.tokens().into_iter().filter(is_word).collect()
    }

    /// Returns the names, such as `Voting!Inv`, and the symbols in an operator's definition.
    fn names(&self) -> Vec<String> {
        let (mut names, mut prefix) = (Vec::<String>::new(), String::new());
        for token in self.tokens() {
            let qualifier = std::mem::take(&mut prefix);
            match token.tok {
                Tok::Ident(name) => names.push(qualifier + &name),
                Tok::Op(operator) => names.push(qualifier + operator.symbol()),
                Tok::Bang => prefix = format!("{}!", names.last().map_or("", String::as_str)),
                _ => {}
            }
        }
        names
    }

    pub fn check_not_instantiated(&self) -> Result<()> {
        if self.file.scope.prefix.is_empty() {
            return Ok(());
        }
        Err(Error::new("this definition must be in the proof module or one that it extends").at(|| self.place()))
    }

    pub fn path(&self) -> &Path {
        &self.file.path
    }
}

impl Site {
    pub fn at(self, expression: &'static Expr) -> Self {
        Self { expression, ..self }
    }

    /// Returns the file and line. The syntax tree has no positions, so this searches the operator for the names and
    /// literals of the expression.
    pub fn place(self) -> String {
        let file = self.within.file;
        let mut wanted = tla_syntax::lex(&self.expression.to_string()).unwrap_or_default();
        wanted.retain(is_word);
        let body = (self.within.token..file.tokens.len()).skip_while(|i| file.tokens[*i].tok != Tok::DefEq);
        let words: Vec<_> = body.filter(|i| is_word(&file.tokens[*i])).collect();
        let is_match = |window: &&[usize]| window.iter().zip(&wanted).all(|(i, word)| file.tokens[*i].tok == word.tok);
        file.place(words.windows(wanted.len().max(1)).find(is_match).map_or(self.within.token, |window| window[0]))
    }

    /// Returns the operands of a conjunction or disjunction.
    pub fn operands(self, operator: Op) -> Vec<Site> {
        match self.expression {
            Expr::Binary(op, left, right) if *op == operator => {
                [self.at(left).operands(operator), self.at(right).operands(operator)].concat()
            }
            _ => vec![self],
        }
    }

    pub fn fail<T>(self, message: impl Into<String>) -> Result<T> {
        Err(Error::new(message).at(|| self.place()))
    }
}
