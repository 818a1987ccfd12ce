//! The sequential specification of all built-in objects, for the general search.

use super::operation::{Access, Action};
use super::value::Value;
use std::collections::BTreeMap;
use std::sync::Arc;
use synod::consistency::Object;

/// The result of a compare-and-set whose comparison contradicts the history.
const CONTRADICTION: Value = Value::Integer(0);

/// The values of all keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Store {
    initial: Arc<Value>,
    /// The values that differ from the initial one.
    values: BTreeMap<u32, Arc<Value>>,
}

impl Store {
    pub fn new(initial: &Value) -> Self {
        Store { initial: Arc::new(initial.clone()), values: BTreeMap::new() }
    }

    fn value(&self, key: u32) -> &Value {
        self.values.get(&key).unwrap_or(&self.initial)
    }

    fn access(&mut self, Access { key, action }: &Access) -> Value {
        let old = self.value(*key);
        let elements = || old.elements().unwrap_or_default().iter().cloned();
        let unless = |is_right: bool| if is_right { Value::Nil } else { CONTRADICTION };
        let (new, result) = match action {
            Action::Read => return old.clone(),
            Action::Mismatch(expected, _) => return unless(old != expected),
            Action::TrySwap(expected, _) if old != expected => return CONTRADICTION,
            // In a view that does not check its result, a successful compare-and-set is a write.
            Action::Swap(expected, new) | Action::TrySwap(expected, new) => (new.clone(), unless(old == expected)),
            Action::Write(new) | Action::Reset(new) => (new.clone(), Value::Nil),
            Action::Concat(more) => match (old, more) {
                (Value::Text(text), Value::Text(more)) => (Value::Text([&**text, more].concat().into()), Value::Nil),
                (_, Value::Text(more)) if more.is_empty() => return Value::Nil,
                _ => (more.clone(), Value::Nil),
            },
            Action::Append(last) | Action::Enqueue(last) => {
                (Value::List(elements().chain([last.clone()]).collect()), Value::Nil)
            }
            Action::Dequeue => (Value::List(elements().skip(1).collect()), elements().next().unwrap_or_default()),
            Action::Insert(element) => (Value::set(elements().chain([element.clone()]).collect()), Value::Nil),
            Action::Remove(element) => (Value::set(elements().filter(|other| other != element).collect()), Value::Nil),
            Action::Increment(amount) => {
                let count = if let Value::Integer(count) = old { *count } else { 0 };
                (Value::Integer(count.wrapping_add(*amount)), Value::Nil)
            }
        };
        let is_emptied = matches!(action, Action::Dequeue | Action::Remove(_)) && new.elements() == Some(&[]);
        match if is_emptied { Value::Nil } else { new } {
            new if new == *self.initial => self.values.remove(key),
            new => self.values.insert(*key, Arc::new(new)),
        };
        result
    }
}

impl Object for Store {
    type Operation = Vec<Access>;
    type Answer = Vec<Value>;

    fn apply(&mut self, operation: &Vec<Access>) -> Vec<Value> {
        operation.iter().map(|access| self.access(access)).collect()
    }

    fn changes_nothing(operation: &Vec<Access>) -> bool {
        operation.iter().all(|access| access.action.is_read_only())
    }

    fn could_answer<'a>(
        &self,
        operation: &Vec<Access>,
        answer: &Vec<Value>,
        others: impl Iterator<Item = &'a Vec<Access>>,
    ) -> bool {
        // One key prunes enough.
        let (Some(Access { key, action: Action::Read }), Some(wanted)) = (operation.first(), answer.first()) else {
            return true;
        };
        let value = self.value(*key);
        if value == wanted {
            return true;
        }
        let (mut parts, mut starts) = (Vec::new(), Vec::from_iter(prefix_length(value, wanted)));
        for Access { action, .. } in others.flatten().filter(|access| access.key == *key) {
            match (action, action.written()) {
                (Action::Concat(part), _) => parts.push(part),
                (_, Some(new)) if new == wanted => return true,
                (_, Some(new)) => starts.extend(prefix_length(new, wanted)),
                (action, None) if action.is_read_only() => {}
                _ => return true,
            }
        }
        let Value::Text(wanted) = wanted else { return false };
        can_extend(wanted, starts, &parts)
    }

    /// A string with which no read begins stays one, whatever is appended.
    fn is_useless_to(&self, operation: &Vec<Access>, answer: Option<&Vec<Value>>) -> bool {
        let (1, Some((key, value)), [access]) = (self.values.len(), self.values.first_key_value(), &operation[..])
        else {
            return false;
        };
        access.key == *key
            && match (&access.action, answer.map(Vec::as_slice)) {
                (Action::Read, Some([wanted])) => **value != *wanted && prefix_length(value, wanted).is_none(),
                (Action::Read | Action::Write(_) | Action::Reset(_), _) => true,
                (Action::Concat(_), _) => matches!(**value, Value::Text(_)),
                _ => false,
            }
    }

    fn tells_of(operation: &Vec<Access>, answer: &Vec<Value>, other: &Vec<Access>) -> Option<bool> {
        let mut tells = Some(false);
        for (access, result) in operation.iter().zip(answer) {
            for update in other.iter().filter(|update| update.key == access.key && !update.action.is_read_only()) {
                let is_observed = match &access.action {
                    Action::Read => shows(result, &update.action),
                    Action::Swap(expected, _) => shows(expected, &update.action),
                    Action::Mismatch(..) | Action::TrySwap(..) | Action::Dequeue => None,
                    _ => Some(false),
                };
                match is_observed {
                    Some(true) => return Some(true),
                    Some(false) => {}
                    None => tells = None,
                }
            }
        }
        tells
    }
}

/// Returns whether a value shows the effect of an update, if that is certain.
fn shows(value: &Value, update: &Action) -> Option<bool> {
    match (update, value) {
        // The read may also have come before all updates.
        (update, Value::Nil) if update.written() == Some(&Value::Nil) => None,
        (Action::Reset(Value::Nil) | Action::Write(Value::Nil), _) => Some(false),
        (Action::Reset(Value::Text(start)), Value::Text(text)) => Some(text.starts_with(&**start)),
        (Action::Reset(Value::List(start)), Value::List(list)) => Some(list.starts_with(start)),
        (Action::Concat(Value::Text(part)), Value::Text(text)) => Some(text.contains(&**part)),
        (Action::Concat(_), _) => Some(false),
        (Action::Append(element) | Action::Insert(element), _) => Some(value.elements()?.contains(element)),
        (update, _) => Some(update.written()? == value),
    }
}

/// Returns how much of `wanted` is there if strings are appended to `value`, or `None` if that cannot give `wanted`.
fn prefix_length(value: &Value, wanted: &Value) -> Option<usize> {
    match (value, wanted) {
        (Value::Text(text), Value::Text(wanted)) => wanted.starts_with(&**text).then_some(text.len()),
        (_, Value::Text(_)) => Some(0),
        _ => None,
    }
}

/// Returns whether appending some of `parts` to a prefix of `wanted` with one of the lengths `next` gives `wanted`.
fn can_extend(wanted: &str, mut next: Vec<usize>, parts: &[&Value]) -> bool {
    let mut reached = next.clone();
    while let Some(length) = next.pop() {
        if length == wanted.len() {
            return true;
        }
        for part in parts {
            if let Value::Text(part) = part
                && wanted[length..].starts_with(&**part)
                && !reached.contains(&(length + part.len()))
            {
                reached.push(length + part.len());
                next.push(length + part.len());
            }
        }
    }
    false
}
