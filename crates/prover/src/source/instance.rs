//! `INSTANCE`. The module is read again under a prefix, and its constants and variables name what replaces them.

use tla_syntax::token::{Kw, Tok};
use tla_syntax::{Def, Expr};

use super::{Declaration, Edit, Entry, File, Meaning, Source};
use crate::error::{Error, Result, fail};

pub(super) struct Instance<'a> {
    pub prefix: String,
    module: &'a str,
    substitutions: Vec<(String, Expr)>,
    /// The module that has the statement, and the index of its keyword.
    user: &'static File,
    token: usize,
    /// The instance that `user` belongs to.
    outer: Option<&'a Instance<'a>>,
}

impl Source {
    pub(super) fn instantiate(
        &mut self,
        user: &'static File,
        outer: Option<&Instance>,
        name: Option<String>,
        module: &str,
        substitutions: Vec<(String, Expr)>,
        edit: Edit,
    ) -> Result<()> {
        // The syntax tree has neither the parameters of an instance nor its LOCAL.
        let statement = [Tok::Kw(Kw::Instance), Tok::Ident(module.into())];
        let after = |before: &[Tok]| {
            let wanted = [before, &statement].concat();
            let start = user.tokens.windows(wanted.len()).position(|found| found.iter().map(|t| &t.tok).eq(&wanted));
            start.map(|start| start + before.len())
        };
        let token = name.clone().and_then(|name| after(&[Tok::Ident(name), Tok::DefEq]));
        let has_parameters = name.is_some() && token.is_none();
        let token = token.or(after(&[])).unwrap_or(0);
        // No name in a module can start with `#`.
        let prefix = format!("{}{}!", user.prefix, name.clone().unwrap_or_else(|| format!("#{}", self.files.len())));
        let instance = Instance { prefix, module, substitutions, user, token, outer };
        if name.is_none() {
            self.read_instance(&instance, edit).map_err(|error| error.at(|| user.place(token)))?;
            return self.import(&instance, after(&[Tok::Kw(Kw::Local)]).is_some());
        }
        let read = if has_parameters {
            fail("an instance with parameters is not supported")
        } else {
            // A named instance is usually the problem to be solved, which a seeded error must not change.
            self.read_instance(&instance, &mut |_, text| text)
        };
        self.unreadable.extend(read.err().map(|error| (instance.prefix, error.at(|| user.place(token)))));
        Ok(())
    }

    fn read_instance(&mut self, instance: &Instance, edit: Edit) -> Result<()> {
        let Instance { module, prefix, user, .. } = instance;
        if std::iter::successors(instance.outer, |outer| outer.outer).any(|outer| outer.module == *module) {
            return fail(format!("the module {module} instantiates itself"));
        }
        if self.files.iter().any(|file| file.prefix == *prefix) {
            return fail("two instances have this name");
        }
        if let Some(path) = self.locate(user, module)? {
            self.add(&path, Some(instance), &mut Vec::new(), edit)?;
        }
        for (index, (name, _)) in instance.substitutions.iter().enumerate() {
            let is_parameter = self.by_name.get(&format!("{prefix}{name}")).is_some_and(|entry| entry.is_parameter);
            if !is_parameter || instance.substitutions[..index].iter().any(|(earlier, _)| earlier == name) {
                return fail(format!("`{name}` must be a constant or variable of {module}, and replaced once"));
            }
        }
        Ok(())
    }

    /// Declares a constant or variable of an instantiated module.
    pub(super) fn substitute(&mut self, instance: &Instance, file: &'static File, name: &str) -> Result<()> {
        let given = instance.substitutions.iter().find(|(replaced, _)| replaced == name);
        let body = given.map_or_else(|| Expr::Ident(name.into()), |(_, expression)| expression.clone());
        let same = if let Expr::Ident(other) = &body { self.resolve_in(other, instance.user)? } else { None };
        let declaration = match same {
            Some(declaration) => declaration,
            None if given.is_none() => {
                return fail(format!("`{name}` of {} is neither replaced by WITH nor declared here", instance.module));
            }
            None => self.push(Declaration {
                name: format!("{}{name}", file.prefix),
                meaning: Meaning::Operator(Def { name: name.into(), params: Vec::new(), body, local: false }),
                order: self.declarations.len(),
                file: instance.user,
                token: instance.token,
                is_substitution: true,
            }),
        };
        self.name(name, Entry { declaration, file, is_local: false, is_parameter: true })
    }

    /// Makes the definitions of an instance without a name those of the module that has it.
    fn import(&mut self, instance: &Instance, is_local: bool) -> Result<()> {
        let (prefix, file) = (&instance.prefix, instance.user);
        for (full, entry) in self.by_name.clone() {
            if let Some(name) = full.strip_prefix(prefix).filter(|_| !entry.is_local && !entry.is_parameter) {
                self.name(name, Entry { file, is_local, ..entry })?;
            }
        }
        let renamed = |(full, error): &(String, Error)| {
            Some((format!("{}{}", file.prefix, full.strip_prefix(prefix)?), error.clone()))
        };
        self.unreadable.extend(self.unreadable.iter().filter_map(renamed).collect::<Vec<_>>());
        Ok(())
    }
}
