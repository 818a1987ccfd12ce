//! A compiled specification. It has no [values](super::value), which cannot be sent, so several threads can use it.

use super::Formula;
use super::compile::Compiler;
use super::node::{Kind, Node};
use crate::error::{Error, Result};
use crate::modules::{Meaning, Modules};
use crate::stack::on_large_stack;
use std::mem;
use tla_eval::{State, Value};
use tla_syntax::Expr;

pub struct Program<'m> {
    pub modules: &'m Modules,
    pub constants: State,
    pub variables: Vec<&'m str>,
    pub formulas: Vec<Node<'m>>,
    /// The body of each declaration.
    pub globals: Vec<Node<'m>>,
    /// The values to which nodes refer by index.
    pub literals: Vec<Value>,
}

impl<'m> Program<'m> {
    /// Compiles all declarations, and `formulas`. It must run on a large stack.
    pub fn compile(modules: &'m Modules, constants: State, formulas: &[Formula<'m>]) -> Result<Self> {
        let mut compiler = Compiler::new(modules, &constants);
        let mut globals = Vec::new();
        let mut variables = Vec::new();
        for (within, declaration) in modules.declarations.iter().enumerate() {
            let node = |kind| Node { kind, source: &Expr::At, within };
            let undefined = |why| node(Kind::Unsupported(Error::new(format!("`{}` {why}", declaration.name))));
            globals.push(match (declaration.definition(), &declaration.meaning) {
                (Some(def), _) => compiler.within(within).operator(&def.params, &def.body)?,
                (None, Meaning::Variable) => {
                    variables.push(declaration.name.as_str());
                    node(Kind::Variable(variables.len() - 1))
                }
                (None, Meaning::Constant(0)) => undefined("has no value"),
                (None, _) => undefined("is an operator; replace it with INSTANCE … WITH in another module"),
            });
        }
        for (name, value) in constants.iter().filter(|(name, _)| modules.accepts_value(name)) {
            if let Some(index) = modules.get(name).filter(|it| modules.declarations[*it].parameters().is_empty()) {
                globals[index].kind = Kind::Literal(compiler.literal(value.clone()));
            }
        }
        let compile = |(formula, within): &Formula<'m>| compiler.within(*within).expression(formula);
        let formulas = formulas.iter().map(compile).collect::<Result<_>>()?;
        let literals = compiler.into_literals();
        Ok(Program { modules, constants, variables, formulas, globals, literals })
    }
}

impl Drop for Program<'_> {
    fn drop(&mut self) {
        let nodes = [mem::take(&mut self.formulas), mem::take(&mut self.globals)];
        on_large_stack(|| drop(nodes));
    }
}
