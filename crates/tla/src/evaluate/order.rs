//! The order in which `CHOOSE` tries values. TLA+ leaves it open, so this follows TLC.

use super::value::Value;
use crate::modules::Modules;
use std::collections::BTreeMap;
use tla_eval::State;
use tla_syntax::token::Tok;

/// The rank of each string. TLC orders strings as it first reads them: the model, all identifiers, and all literals.
pub struct Order(BTreeMap<Value, usize>);

impl Order {
    pub fn new(modules: &Modules, constants: &State) -> Self {
        let mut order = Order(BTreeMap::new());
        modules.configuration.iter().for_each(|word| order.add(&word.as_str().into()));
        constants.values().for_each(|value| order.add(&value.into()));
        let tokens = |scope: usize| &modules.scopes[scope].file.parsed.tokens;
        for token in (0..modules.scopes.len()).flat_map(tokens) {
            if let Tok::Ident(name) = &token.tok {
                order.add(&name.as_str().into());
            }
        }
        for token in modules.order.iter().copied().flat_map(tokens) {
            if let Tok::Str(text) = &token.tok {
                order.add(&text.as_str().into());
            }
        }
        order
    }

    fn add(&mut self, value: &Value) {
        let next = self.0.len();
        match value {
            Value::Str(_) => _ = self.0.entry(value.clone()).or_insert(next),
            Value::Seq(parts) | Value::Set(parts) => parts.iter().for_each(|part| self.add(part)),
            Value::Function(entries) => {
                entries.iter().flat_map(|(key, value)| [key, value]).for_each(|it| self.add(it))
            }
            _ => {}
        }
    }

    /// Returns a key that sorts as TLC sorts `value`. Smaller collections come first.
    pub fn key(&self, value: &Value) -> Value {
        let pair = |first, second| Value::Seq([first, second].into());
        let parts: Vec<_> = match value {
            Value::Str(_) => {
                return pair(Value::count(self.0.get(value).copied().unwrap_or(self.0.len())), value.clone());
            }
            Value::Set(elements) => elements.iter().map(|element| self.key(element)).collect(),
            Value::Seq(_) | Value::Function(_) => {
                value.entries().iter().flatten().map(|(key, value)| pair(self.key(key), self.key(value))).collect()
            }
            _ => return value.clone(),
        };
        pair(Value::count(parts.len()), Value::set(parts))
    }
}
