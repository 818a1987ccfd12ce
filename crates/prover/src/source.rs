//! Reads a TLA+ module and the modules that it extends.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use synod_tla::Parsed;
use tla_syntax::token::{Op, Tok, Token};
use tla_syntax::{Def, Expr, Unit};

use crate::error::{Error, Result, fail};

const STANDARD_MODULES: [&str; 5] = ["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"];

pub enum Meaning {
    Constant,
    Variable,
    Operator(Def),
}

/// A top-level name.
pub struct Declaration {
    pub name: String,
    pub meaning: Meaning,
    /// The position among all declarations. An operator can use only earlier ones.
    pub order: usize,
    file: &'static File,
    /// The index of the token that declares the name.
    token: usize,
}

pub struct File {
    pub path: PathBuf,
    name: String,
    extends: Vec<String>,
    text: String,
    tokens: Vec<Token>,
}

#[derive(Default)]
pub struct Source {
    pub files: Vec<&'static File>,
    pub declarations: Vec<&'static Declaration>,
    by_name: HashMap<String, &'static Declaration>,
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
        let (mut source, mut edits) = (Self::default(), 0);
        source.add(path, &mut Vec::new(), &mut |text| match edit {
            Some((old, new)) => {
                edits += text.matches(old).count();
                text.replace(old, new)
            }
            None => text,
        })?;
        match edit {
            Some((old, _)) if edits != 1 => fail(format!("`{old}` must occur once in the modules, not {edits} times")),
            _ => Ok(source),
        }
    }

    fn add(&mut self, path: &Path, seen: &mut Vec<String>, edit: &mut dyn FnMut(String) -> String) -> Result<()> {
        let in_file = |message: String| Error::new(message).at(|| path.display().to_string());
        let text = edit(std::fs::read_to_string(path).map_err(|error| in_file(error.to_string()))?);
        let syntax = |error: tla_syntax::Error| {
            Error::new(format!("syntax error: {}", error.message)).at(|| format!("{}:{}", path.display(), error.line))
        };
        let Parsed { module, text, tokens, .. } = synod_tla::parse(&text).map_err(syntax)?;
        let (name, extends) = (module.name.clone(), module.extends.clone());
        let file: &File = Box::leak(Box::new(File { path: path.into(), name, extends, text, tokens }));
        seen.push(module.name.clone());
        for name in module.extends.iter().filter(|name| !STANDARD_MODULES.contains(&name.as_str())) {
            if !seen.contains(name) {
                let missing = Error::new(format!("{name}.tla is neither in this directory nor in its parent"));
                self.add(&find(path, name).ok_or_else(|| missing.at(|| file.place(file.find(name))))?, seen, edit)?;
            }
        }
        self.files.push(file);
        for unit in module.units {
            match unit {
                Unit::Constants(all) => {
                    all.into_iter().try_for_each(|c| self.declare(file, c.name, Meaning::Constant))?
                }
                Unit::Variables(all) => all.into_iter().try_for_each(|v| self.declare(file, v, Meaning::Variable))?,
                Unit::Def(def) => self.declare(file, def.name.clone(), Meaning::Operator(def))?,
                Unit::Instance { name: None, module, .. } if !STANDARD_MODULES.contains(&module.as_str()) => {
                    let unsupported = Error::new("INSTANCE without a name is not supported");
                    return Err(unsupported.at(|| file.place(file.find(&module))));
                }
                // Assumptions are not used, and using anything else is an error.
                _ => {}
            }
        }
        Ok(())
    }

    fn declare(&mut self, file: &'static File, name: String, meaning: Meaning) -> Result<()> {
        let token = file.find(&name);
        let problem = if self.by_name.contains_key(&name) { Err("is defined twice") } else { check_name(&name) };
        problem.map_err(|problem| Error::new(format!("`{name}` {problem}")).at(|| file.place(token)))?;
        let order = self.declarations.len();
        let declaration: &Declaration = Box::leak(Box::new(Declaration { name, meaning, order, file, token }));
        self.declarations.push(declaration);
        self.by_name.insert(declaration.name.clone(), declaration);
        Ok(())
    }

    pub fn get(&self, name: &str) -> Option<&'static Declaration> {
        self.by_name.get(name).copied()
    }

    /// Returns whether the module of `user` can refer to a declaration.
    pub fn is_visible(&self, declaration: &Declaration, user: &Declaration) -> bool {
        let is_local = matches!(&declaration.meaning, Meaning::Operator(def) if def.local);
        std::ptr::eq(declaration.file, user.file) || !is_local && self.extends(user.file, declaration.file)
    }

    fn extends(&self, file: &File, other: &File) -> bool {
        // A module follows those that it extends.
        let earlier = self.files.iter().take_while(|earlier| !std::ptr::eq(**earlier, file));
        let mut direct = earlier.filter(|earlier| file.extends.contains(&earlier.name));
        direct.any(|direct| std::ptr::eq(*direct, other) || self.extends(direct, other))
    }

    /// Returns the other operators that these use, directly or not, each before those that it uses.
    pub fn used_by(&self, users: &[&'static Declaration]) -> Vec<&'static Declaration> {
        let (mut mentioned, mut used) = (Vec::new(), Vec::new());
        for &declaration in self.declarations.iter().rev() {
            let is_user = users.iter().any(|user| user.order == declaration.order);
            let is_used = mentioned.contains(&Tok::Ident(declaration.name.clone()));
            if matches!(declaration.meaning, Meaning::Operator(_)) && (is_user || is_used) {
                mentioned.extend(declaration.words().into_iter().map(|token| token.tok));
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
        &self.files.last().expect("a module was read").path
    }

    pub fn strings(&self) -> impl Iterator<Item = &'static str> {
        let tokens = self.files.iter().flat_map(|file| &file.tokens);
        tokens.filter_map(|token| if let Tok::Str(string) = &token.tok { Some(string.as_str()) } else { None })
    }
}

/// The translator gives some infix operators their standard meaning, so a module must not give them another.
pub fn check_name(name: &str) -> std::result::Result<(), &'static str> {
    let is_identifier = name.chars().all(|c| c.is_alphanumeric() || c == '_');
    if is_identifier {
        Ok(())
    } else {
        Err("is a user-defined infix, prefix or postfix operator, which is not supported")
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
        let defining = self.tokens.iter().position(|token| token.col == 1 && spells(token));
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

    /// Returns the names and literals of an operator's definition.
    fn words(&self) -> Vec<Token> {
        let Meaning::Operator(def) = &self.meaning else { return Vec::new() };
        tla_syntax::lex(&def.to_string()).unwrap_or_default().into_iter().filter(is_word).collect()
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
