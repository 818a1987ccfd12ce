//! The sequential model that histories are checked against: registers, key-value stores and append-only lists.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use synod::consistency::Object;

/// A value, or a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// No value.
    #[default]
    Nothing,
    /// A number.
    Number(i64),
    /// A text, and whatever else has a name.
    Text(String),
    /// Several values.
    List(Vec<Value>),
}

/// What an operation does with a key. An operation is one of these, or a transaction of several.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Access {
    /// Returns the value.
    Read(Value),
    /// Sets the value.
    Write(Value, Value),
    /// Adds a text to the end of a text, or a list to that of a list.
    Append(Value, Value),
    /// Sets the value, if it is the first one.
    CompareAndSet(Value, Value, Value),
}

/// What is answered to an access.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Told {
    /// To a read.
    Value(Value),
    /// To a change.
    Done,
    /// To a compare-and-set that found another value.
    Refused,
}

/// The values of all keys that have one.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Store(BTreeMap<Value, Value>);

impl Access {
    /// The key.
    pub fn key(&self) -> &Value {
        match self {
            Access::Read(key) | Access::Write(key, _) | Access::Append(key, _) | Access::CompareAndSet(key, _, _) => {
                key
            }
        }
    }

    /// The value that the access leaves behind, if that is its own.
    fn leaves(&self) -> Option<&Value> {
        match self {
            Access::Write(_, value) | Access::CompareAndSet(_, _, value) => Some(value),
            Access::Read(_) | Access::Append(..) => None,
        }
    }
}

impl Value {
    fn append(&mut self, more: &Value) {
        match (self, more) {
            (Value::Text(text), Value::Text(more)) => text.push_str(more),
            (Value::List(list), Value::List(more)) => list.extend_from_slice(more),
            // What is no text and no list is replaced.
            (other, more) => *other = more.clone(),
        }
    }

    /// Whether something can be appended to this value so that it becomes the other.
    fn begins(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::Nothing, _) => true,
            (Value::Text(own), Value::Text(other)) => other.starts_with(own.as_str()),
            (Value::List(own), Value::List(other)) => other.starts_with(own),
            _ => self == other,
        }
    }

    /// Whether this value comes about when some of these are appended to what has `length` parts of it already.
    fn is_made_of(&self, length: usize, parts: &[&Value]) -> bool {
        let (mut reached, mut next) = (vec![length], vec![length]);
        while let Some(length) = next.pop() {
            let longer = |part: &&Value| match (self, part) {
                (Value::Text(text), Value::Text(part)) => {
                    text[length..].starts_with(part.as_str()).then(|| length + part.len())
                }
                (Value::List(list), Value::List(part)) => list[length..].starts_with(part).then(|| length + part.len()),
                _ => None,
            };
            if length == self.length() {
                return true;
            }
            for length in parts.iter().filter_map(longer) {
                if !reached.contains(&length) {
                    reached.push(length);
                    next.push(length);
                }
            }
        }
        false
    }

    /// The number of parts that can be appended one after the other.
    fn length(&self) -> usize {
        match self {
            Value::Nothing => 0,
            Value::Number(_) => 1,
            Value::Text(text) => text.len(),
            Value::List(list) => list.len(),
        }
    }

    /// Whether `part` has been appended to what became this value.
    fn contains(&self, part: &Value) -> bool {
        match (self, part) {
            (Value::Text(text), Value::Text(part)) => text.contains(part.as_str()),
            (Value::List(list), Value::List(part)) => part.iter().all(|part| list.contains(part)),
            _ => false,
        }
    }
}

impl Store {
    fn value(&self, key: &Value) -> &Value {
        self.0.get(key).unwrap_or(&Value::Nothing)
    }

    fn access(&mut self, access: &Access) -> Told {
        match access {
            Access::Read(key) => return Told::Value(self.value(key).clone()),
            Access::Write(key, Value::Nothing) => _ = self.0.remove(key),
            Access::Write(key, value) => _ = self.0.insert(key.clone(), value.clone()),
            Access::Append(key, more) => self.0.entry(key.clone()).or_default().append(more),
            Access::CompareAndSet(key, expected, new) => {
                if self.value(key) != expected {
                    return Told::Refused;
                }
                return self.access(&Access::Write(key.clone(), new.clone()));
            }
        }
        Told::Done
    }
}

impl Object for Store {
    type Operation = Vec<Access>;
    type Answer = Vec<Told>;

    fn apply(&mut self, operation: &Vec<Access>) -> Vec<Told> {
        operation.iter().map(|access| self.access(access)).collect()
    }

    fn changes_nothing(operation: &Vec<Access>) -> bool {
        operation.iter().all(|access| matches!(access, Access::Read(_)))
    }

    fn could_answer<'a>(
        &self,
        operation: &Vec<Access>,
        answer: &Vec<Told>,
        others: impl Iterator<Item = &'a Vec<Access>>,
    ) -> bool {
        // One key tells enough.
        let (Some(Access::Read(key)), Some(Told::Value(wanted))) = (operation.first(), answer.first()) else {
            return true;
        };
        let value = self.value(key);
        if value == wanted {
            return true;
        }
        let (mut parts, mut begun) = (Vec::new(), Vec::from_iter(value.begins(wanted).then(|| value.length())));
        for access in others.flatten().filter(|access| access.key() == key) {
            match access {
                Access::Append(_, part) => parts.push(part),
                access => match access.leaves() {
                    Some(left) if left == wanted => return true,
                    left => begun.extend(left.filter(|left| left.begins(wanted)).map(Value::length)),
                },
            }
        }
        begun.into_iter().any(|length| wanted.is_made_of(length, &parts))
    }

    /// A value with which no read begins stays such a one, whatever is appended.
    fn is_useless_to(&self, operation: &Vec<Access>, answer: Option<&Vec<Told>>) -> bool {
        let (1, Some((key, value)), [access]) = (self.0.len(), self.0.first_key_value(), &operation[..]) else {
            return false;
        };
        access.key() == key
            && match (access, answer.map(Vec::as_slice)) {
                (Access::Read(_), Some([Told::Value(wanted)])) => !value.begins(wanted),
                (Access::Read(_) | Access::Write(..), _) => true,
                (Access::Append(_, more), _) => std::mem::discriminant(more) == std::mem::discriminant(value),
                (Access::CompareAndSet(..), _) => false,
            }
    }

    fn tells_of(operation: &Vec<Access>, answer: &Vec<Told>, other: &Vec<Access>) -> Option<bool> {
        let mut tells = Some(false);
        for (access, told) in operation.iter().zip(answer) {
            for change in other.iter().filter(|change| change.key() == access.key()) {
                let seen = match (access, told, change) {
                    (_, _, Access::Read(_)) | (Access::Write(..) | Access::Append(..), ..) => Some(false),
                    // Who finds nothing may have come before all others, or after a removal.
                    (Access::Read(_), Told::Value(Value::Nothing), change) => match change.leaves() {
                        Some(Value::Nothing) => None,
                        _ => Some(false),
                    },
                    (Access::Read(_), Told::Value(value), Access::Append(_, more)) => Some(value.contains(more)),
                    (Access::Read(_), Told::Value(value), change) => {
                        Some(change.leaves().is_some_and(|left| left.begins(value)))
                    }
                    (Access::CompareAndSet(_, expected, _), Told::Done, change) if *expected != Value::Nothing => {
                        Some(change.leaves() == Some(expected))
                    }
                    _ => None,
                };
                match seen {
                    Some(true) => return Some(true),
                    Some(false) => {}
                    None => tells = None,
                }
            }
        }
        tells
    }
}

impl Display for Value {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nothing => write!(f, "nothing"),
            Value::Number(number) => write!(f, "{number}"),
            Value::Text(text) => write!(f, "{text:?}"),
            Value::List(list) => {
                let list: Vec<String> = list.iter().map(ToString::to_string).collect();
                write!(f, "[{}]", list.join(" "))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::consistency::models::{Finding, Model, Recorded, judge, judge_within};
    use synod::random::Random;

    /// The store without its hints to the search.
    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
    struct Plain(Store);

    impl Object for Plain {
        type Operation = Vec<Access>;
        type Answer = Vec<Told>;

        fn apply(&mut self, operation: &Vec<Access>) -> Vec<Told> {
            self.0.apply(operation)
        }

        fn changes_nothing(_: &Vec<Access>) -> bool {
            false
        }
    }

    /// Makes accesses in their order, and records them with these times.
    fn recorded<O: Object<Operation = Vec<Access>> + Default>(
        accesses: &[(Access, u64, Option<u64>)],
    ) -> Vec<Recorded<O>> {
        let mut store = O::default();
        let record = |(client, (access, called, answered)): (u64, &(Access, u64, Option<u64>))| {
            let operation = vec![access.clone()];
            Recorded { client, called: *called, answered: answered.zip(Some(store.apply(&operation))), operation }
        };
        (0..).zip(accesses).map(record).collect()
    }

    #[test]
    fn hints_change_no_verdict() {
        let (mut random, mut verdicts) = (Random::new(1), [0; 2]);
        for _ in 0..3_000 {
            let accesses = Vec::from_iter((0..7).map(|turn| {
                let [one, other] = [(); 2].map(|()| Value::Text(["a", "b", "c"][random.below(3)].into()));
                let access = match random.below(12) {
                    0 => Access::CompareAndSet(Value::Nothing, one, other),
                    1..4 => Access::Write(Value::Nothing, one),
                    4..8 => Access::Append(Value::Nothing, one),
                    _ => Access::Read(Value::Nothing),
                };
                let called = 2 * (turn + random.below(7) as u64);
                (access, called, Some(called + 1 + 2 * random.below(5) as u64).filter(|_| random.below(8) > 0))
            }));
            let is_satisfied =
                judge(&Plain::default(), &recorded(&accesses), Model::Linearizable) == Ok(Finding::Satisfied);
            let hinted = judge(&Store::default(), &recorded(&accesses), Model::Linearizable);
            assert_eq!(hinted == Ok(Finding::Satisfied), is_satisfied, "{accesses:?}");
            verdicts[usize::from(is_satisfied)] += 1;
        }
        assert!(verdicts.iter().all(|count| *count > 300), "{verdicts:?}");
    }

    /// Ten appends have 3,628,800 orders, and 1,024 subsets.
    #[test]
    fn the_order_of_appends_that_nobody_reads_is_not_searched() {
        let (key, text) = (Value::default, |number: u64| Value::Text(format!("<{number}>")));
        let mut accesses = Vec::from_iter((0..10).map(|number| (Access::Append(key(), text(number)), 0, Some(1))));
        accesses.extend([
            (Access::Write(key(), text(10)), 2, Some(3)),
            (Access::Read(key()), 6, Some(7)),
            (Access::Append(key(), text(11)), 4, Some(5)),
        ]);
        let found = judge_within(&Store::default(), &recorded(&accesses), Model::Linearizable, 10_000);
        assert!(matches!(found, Ok(Finding::Violated(_))), "{found:?}");
    }
}
