//! Reads a TLA+ module and the modules that it extends or instantiates.

mod instance;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use instance::Instance;
use synod_tla::Parsed;
use tla_syntax::token::{Op, Tok, Token};
use tla_syntax::{Def, Expr, Unit};

use crate::error::{Error, Result, fail};

const STANDARD_MODULES: [&str; 5] = ["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"];

/// The library of the proof system TLAPS. Only proofs use it, so it need not be present.
const PROOF_MODULES: [&str; 6] =
    ["TLAPS", "NaturalsInduction", "WellFoundedInduction", "FiniteSetTheorems", "FunctionTheorems", "SequenceTheorems"];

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
    name: String,
    /// Each instance has its own copy of a module, whose names start with this, such as `Voting!`.
    prefix: String,
    extends: Vec<String>,
    text: String,
    tokens: Vec<Token>,
}

/// What a name refers to. An instance gives further names to declarations.
#[derive(Clone, Copy)]
struct Entry {
    declaration: &'static Declaration,
    /// The module that introduces the name.
    file: &'static File,
    is_local: bool,
    /// Whether the name is a constant or variable of an instantiated module.
    is_parameter: bool,
}

/// Changes the text of a module.
type Edit<'a> = &'a mut dyn FnMut(&Path, String) -> String;

#[derive(Default)]
pub struct Source {
    pub files: Vec<&'static File>,
    pub declarations: Vec<&'static Declaration>,
    /// Whether a module uses the standard module Integers.
    pub has_integers: bool,
    by_name: BTreeMap<String, Entry>,
    /// Why the instances with these prefixes cannot be read. That is an error only where one is used.
    unreadable: Vec<(String, Error)>,
    /// The names of modules inside other modules.
    inner: Vec<String>,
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
        let (mut source, mut edits) = (Self::default(), BTreeMap::new());
        source.add(path, None, &mut Vec::new(), &mut |path, text| match edit {
            Some((old, new)) => {
                edits.insert(path.to_path_buf(), text.matches(old).count());
                text.replace(old, new)
            }
            None => text,
        })?;
        let edits: usize = edits.values().sum();
        match edit {
            Some((old, _)) if edits != 1 => fail(format!("`{old}` must occur once in the modules, not {edits} times")),
            _ => Ok(source),
        }
    }

    fn add(&mut self, path: &Path, instance: Option<&Instance>, seen: &mut Vec<String>, edit: Edit) -> Result<()> {
        let in_file = |message: String| Error::new(message).at(|| path.display().to_string());
        let text = edit(path, synod_platform::text::read(path).map_err(|error| in_file(error.to_string()))?);
        let syntax = |error: tla_syntax::Error| {
            Error::new(format!("syntax error: {}", error.message)).at(|| format!("{}:{}", path.display(), error.line))
        };
        let Parsed { module, text, tokens, .. } = synod_tla::parse(&text).map_err(syntax)?;
        let (name, extends) = (module.name.clone(), module.extends.clone());
        let prefix = instance.map_or_else(String::new, |instance| instance.prefix.clone());
        let file: &File = Box::leak(Box::new(File { path: path.into(), name, prefix, extends, text, tokens }));
        seen.push(module.name.clone());
        for name in &module.extends {
            if !seen.contains(name)
                && let Some(path) = self.locate(file, name)?
            {
                self.add(&path, instance, seen, edit)?;
            }
        }
        self.files.push(file);
        for unit in module.units {
            let mut parameter = |name: &str, meaning| match instance {
                Some(instance) => self.substitute(instance, file, name),
                None => self.declare(file, name, meaning),
            };
            match unit {
                Unit::Constants(all) => all.iter().try_for_each(|c| parameter(&c.name, Meaning::Constant))?,
                Unit::Variables(all) => all.iter().try_for_each(|v| parameter(v, Meaning::Variable))?,
                Unit::Def(def) => {
                    check_operator(&def).map_err(|error| error.at(|| file.place(file.find(&def.name))))?;
                    self.declare(file, &def.name.clone(), Meaning::Operator(def))?
                }
                Unit::Instance { name, module, subs } => self.instantiate(file, instance, name, &module, subs, edit)?,
                Unit::Inner(inner) => self.inner.push(inner.name),
                // Assumptions, theorems and proofs are not used, and using anything else is an error.
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns the path of a module that `user` names, or `None` if it need not be read.
    fn locate(&mut self, user: &File, module: &str) -> Result<Option<PathBuf>> {
        self.has_integers |= module == "Integers";
        let problem = match find(&user.path, module) {
            _ if self.inner.iter().any(|inner| inner == module) => "is inside another module, which is not supported",
            _ if STANDARD_MODULES.contains(&module) => return Ok(None),
            None if !PROOF_MODULES.contains(&module) => "is neither in this directory nor in its parent",
            path => return Ok(path),
        };
        Err(Error::new(format!("{module}.tla {problem}")).at(|| user.place(user.find(module))))
    }

    fn declare(&mut self, file: &'static File, name: &str, meaning: Meaning) -> Result<()> {
        let is_local = matches!(&meaning, Meaning::Operator(def) if def.local);
        let (full, order, token) = (format!("{}{name}", file.prefix), self.declarations.len(), file.find(name));
        let declaration = self.push(Declaration { name: full, meaning, order, file, token, is_substitution: false });
        self.name(name, Entry { declaration, file, is_local, is_parameter: false })
    }

    fn push(&mut self, declaration: Declaration) -> &'static Declaration {
        let declaration = Box::leak(Box::new(declaration));
        self.declarations.push(declaration);
        declaration
    }

    fn name(&mut self, name: &str, entry: Entry) -> Result<()> {
        let file = entry.file;
        match self.by_name.insert(format!("{}{name}", file.prefix), entry) {
            Some(_) => Err(Error::new(format!("`{name}` is defined twice")).at(|| file.place(file.find(name)))),
            None => Ok(()),
        }
    }

    /// Returns what a name means in the plan.
    pub fn get(&self, name: &str) -> Option<&'static Declaration> {
        self.by_name.get(name).map(|entry| entry.declaration)
    }

    /// Returns what a name means in the definition of `user`, or `None` if no module declares it.
    pub fn resolve(&self, name: &str, user: &Declaration) -> Result<Option<&'static Declaration>> {
        self.resolve_in(name, user.file)
    }

    fn resolve_in(&self, name: &str, file: &File) -> Result<Option<&'static Declaration>> {
        let full = format!("{}{name}", file.prefix);
        if let Some((_, error)) = self.unreadable.iter().find(|(prefix, _)| full.starts_with(prefix)) {
            return Err(error.clone());
        }
        let Some(entry) = self.by_name.get(&full) else { return Ok(None) };
        let is_exported = entry.file.prefix != file.prefix && !entry.is_parameter || self.extends(file, entry.file);
        if std::ptr::eq(entry.file, file) || is_exported && !entry.is_local {
            return Ok(Some(entry.declaration));
        }
        // Trusted facts and opaque operators are found by name, so a name must have one meaning in all modules.
        let place = entry.declaration.place();
        fail(format!("`{name}` is also defined at {place}, which is not visible here; rename it"))
    }

    fn extends(&self, file: &File, other: &File) -> bool {
        // A module follows those that it extends.
        let earlier = self.files.iter().take_while(|earlier| !std::ptr::eq(**earlier, file));
        let mut direct =
            earlier.filter(|earlier| earlier.prefix == file.prefix && file.extends.contains(&earlier.name));
        direct.any(|direct| std::ptr::eq(*direct, other) || self.extends(direct, other))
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
        &self.files.iter().rfind(|file| file.prefix.is_empty()).expect("a module was read").path
    }

    pub fn strings(&self) -> impl Iterator<Item = &'static str> {
        let (own, instantiated): (Vec<&File>, Vec<&File>) = self.files.iter().partition(|file| file.prefix.is_empty());
        let tokens = own.into_iter().chain(instantiated).flat_map(|file| &file.tokens);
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
    /// Returns the first token that spells a name, preferring one in the first column, where definitions start.
    fn find(&self, name: &str) -> usize {
        let spells = |token: &Token| match &token.tok {
            Tok::Ident(identifier) => identifier == name,
            Tok::Op(operator) => operator.symbol() == name,
            _ => false,
        };
        let is_infix =
            |tokens: &[Token]| matches!(tokens[1].tok, Tok::Op(_)) && spells(&tokens[1]) && tokens[3].tok == Tok::DefEq;
        let defining = self.tokens.iter().position(|token| token.col == 1 && spells(token));
        let defining = self.tokens.windows(4).position(is_infix).or(defining);
        defining.or_else(|| self.tokens.iter().position(spells)).unwrap_or(0)
    }

    fn place(&self, token: usize) -> String {
        format!("{}:{}", self.path.display(), self.tokens[token].line)
    }
}

impl Declaration {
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
        if self.file.prefix.is_empty() {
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
