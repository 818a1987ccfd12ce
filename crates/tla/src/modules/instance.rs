//! `INSTANCE`. The module is read again under a prefix, and its constants and variables name what replaces them.

use super::reader::{Names, Reader};
use super::{Declaration, Entry, Meaning, Target, Visibility};
use crate::error::{Error, Result, fail};
use std::ops::Range;
use tla_syntax::token::{Kw, Tok};
use tla_syntax::{Def, Expr, Param};

pub(super) struct Instance {
    pub prefix: String,
    /// Whether this instance or an enclosing one has a name.
    pub is_named: bool,
    module: String,
    substitutions: Vec<(String, Expr)>,
    /// The scope that has the statement, and the statement's tokens.
    user: usize,
    tokens: Range<usize>,
}

impl Reader<'_> {
    pub(super) fn instantiate(
        &mut self,
        user: usize,
        tokens: Range<usize>,
        name: Option<String>,
        module: String,
        substitutions: Vec<(String, Expr)>,
        outer: Option<&Instance>,
    ) -> Result<()> {
        let (scope, number) = (&self.modules.scopes[user], self.modules.scopes.len());
        // The syntax tree has neither the LOCAL of an instance nor its parameters.
        let (text, place) = (&scope.file.parsed.tokens[tokens.clone()], scope.file.place(tokens.start));
        let visibility = if text[0].tok == Tok::Kw(Kw::Local) { Visibility::Local } else { Visibility::Public };
        let has_parameters = text.iter().take(3).any(|token| token.tok == Tok::LParen);
        // LOCAL instances of two modules may have the same name. No name in a module starts with `#`.
        let unique = name.as_ref().filter(|_| visibility == Visibility::Public);
        let prefix = format!("{}{}!", scope.prefix, unique.cloned().unwrap_or(format!("#{number}")));
        let is_named = name.is_some() || outer.is_some_and(|outer| outer.is_named);
        let mut names = match has_parameters {
            true => fail("an instance with parameters is not supported"),
            false => self.definitions(&Instance { prefix, is_named, module, substitutions, user, tokens }),
        };
        let since = self.modules.declarations.len();
        if let Some(name) = &name {
            let target = Target::Instance(names.as_ref().map(|_| number).map_err(|error| error.clone().at(place)));
            self.bind(user, name, Entry { target, since, visibility })?;
            names = Ok(names.unwrap_or_default());
        }
        let qualifier = name.map_or(String::new(), |name| name + "!");
        for (name, Entry { target, .. }) in names? {
            self.bind(user, &format!("{qualifier}{name}"), Entry { target, since, visibility })?;
        }
        Ok(())
    }

    fn definitions(&mut self, instance: &Instance) -> Result<Names> {
        let Instance { module, substitutions, user, .. } = instance;
        let mut names = self.import(*user, "instantiates", module, Some(instance))?;
        for (name, _) in substitutions {
            if names.remove(name).is_none_or(|entry| entry.visibility != Visibility::Parameter) {
                return fail(format!("`{name}` must be a constant or variable of {module}, and replaced once"));
            }
        }
        names.retain(|_, entry| entry.visibility == Visibility::Public);
        Ok(names)
    }

    /// Returns what replaces a constant or variable of an instantiated module.
    pub(super) fn substitute(&mut self, instance: &Instance, name: &str, arity: usize) -> Result<Target> {
        let Instance { prefix, module, substitutions, user, tokens, .. } = instance;
        let scope = &self.modules.scopes[*user];
        let body = match substitutions.iter().find(|(replaced, _)| replaced == name) {
            Some((_, expression)) => expression.clone(),
            None if scope.names.contains_key(name) => Expr::Ident(name.to_string()),
            None => {
                let message = format!("`{name}` of {module} is neither replaced by WITH nor declared here");
                return Err(Error::new(message).at(scope.file.place(tokens.start)));
            }
        };
        if let Expr::Ident(other) = &body
            && let Some(index) = scope.resolve(other)?
        {
            return Ok(Target::Declared(index));
        }
        let (params, body) = match body {
            Expr::Lambda { params, body } => (params, *body),
            body if arity == 0 => (Vec::new(), body),
            operator => {
                let names = (0..arity).map(|index| format!("#{index}"));
                let call = Expr::Apply(Box::new(operator), names.clone().map(Expr::Ident).collect());
                (names.map(Param::value).collect(), call)
            }
        };
        let meaning = Meaning::Substitution(Def { name: name.to_string(), params, body, local: false });
        let declarations = &mut self.modules.declarations;
        declarations.push(Declaration {
            name: format!("{prefix}{name}"),
            meaning,
            scope: *user,
            tokens: tokens.clone(),
        });
        Ok(Target::Declared(declarations.len() - 1))
    }
}
