//! The local names of an expression.

use std::rc::Rc;

use tla_syntax::{Def, Expr};

use crate::error::{Result, fail};
use crate::source::{Declaration, Site};
use crate::value::Value;

#[derive(Clone)]
pub enum Local {
    /// The variable of a binder. It has the same value in every state.
    Bound(Value),
    /// An argument, `@`, or a LET definition without parameters. It was evaluated in one state.
    Evaluated(Value),
    /// An evaluated name as seen under a prime, where its value would be that of the wrong state.
    Stale,
    Operator(&'static Def, Scope),
    /// A name of the same LET that is not defined yet.
    Later,
}

#[derive(Clone)]
pub struct Scope {
    pub within: &'static Declaration,
    locals: Vec<(&'static str, Rc<Local>)>,
}

impl Scope {
    /// Returns the scope of a top-level operator, before its parameters are added.
    pub fn of(within: &'static Declaration) -> Self {
        Self { within, locals: Vec::new() }
    }

    pub fn site(&self, expression: &'static Expr) -> Site {
        Site { within: self.within, expression }
    }

    pub(super) fn get(&self, name: &str) -> Option<&Local> {
        self.locals.iter().rev().find(|(known, _)| *known == name).map(|(_, local)| &**local)
    }

    pub(super) fn with(&self, name: &'static str, local: Local) -> Self {
        Self { within: self.within, locals: [&self.locals[..], &[(name, Rc::new(local))]].concat() }
    }

    pub(super) fn under_prime(&self) -> Self {
        let primed = |local: &Rc<Local>| match &**local {
            Local::Evaluated(_) => Rc::new(Local::Stale),
            Local::Operator(def, scope) => Rc::new(Local::Operator(def, scope.under_prime())),
            Local::Bound(_) | Local::Stale | Local::Later => local.clone(),
        };
        Self { within: self.within, locals: self.locals.iter().map(|(name, local)| (*name, primed(local))).collect() }
    }

    /// Returns the scope of an operator's body.
    pub fn with_arguments(&self, def: &'static Def, arguments: &[Value]) -> Result<Self> {
        if def.params.len() != arguments.len() {
            let (name, expected, given) = (&def.name, def.params.len(), arguments.len());
            return fail(format!("`{name}` takes {expected} arguments, not {given}"));
        }
        let pairs = def.params.iter().zip(arguments);
        Ok(pairs.fold(self.clone(), |scope, (name, value)| scope.with(&name.name, Local::Evaluated(value.clone()))))
    }
}
