//! The standard operators on values.

use super::sets::{check_size, product};
use super::value::Value::{self, Bool, Int, Seq, Str};
use crate::error::{Result, fail};

pub fn apply(name: &str, operands: &[Value]) -> Result<Value> {
    Ok(match (name, operands) {
        ("=", [a, b]) => Bool(a == b),
        ("#", [a, b]) => Bool(a != b),
        ("~", [a]) => Bool(!a.bool()?),
        ("<=>", [a, b]) => Bool(a.bool()? == b.bool()?),
        ("<", [a, b]) => Bool(a.int()? < b.int()?),
        (">", [a, b]) => Bool(a.int()? > b.int()?),
        ("<=", [a, b]) => Bool(a.int()? <= b.int()?),
        (">=", [a, b]) => Bool(a.int()? >= b.int()?),
        ("+" | "-" | "*" | "\\div" | "%" | "^", [a, b]) => arithmetic(name, a.int()?, b.int()?)?,
        ("-.", [a]) => arithmetic("-", 0, a.int()?)?,
        ("..", [a, b]) => {
            let range = a.int()?..=b.int()?;
            check_size(range.size_hint().0)?;
            Value::Set(range.map(Int).collect())
        }

        ("BOOLEAN", []) => booleans(),
        ("Nat", []) => Value::Naturals,
        ("Int", []) => Value::Integers,
        ("STRING", []) => Value::Strings,
        ("\\cup", sets) => union(sets)?,
        ("UNION", [sets]) => union(sets.elements()?)?,
        ("SUBSET", [set]) => subsets(set.elements()?)?,
        ("\\X", sets) => product(sets, &|items| Seq(items.into()))?,
        ("Cardinality", [set]) => Value::count(set.elements()?.len()),
        ("IsFiniteSet", [set]) if set.is_infinite() => Bool(false),
        ("IsFiniteSet", [set]) => set.elements().map(|_| Bool(true))?,
        ("Permutations", [set]) => permutations(set.elements()?)?,

        ("DOMAIN", [function]) => function.domain()?,
        (":>", [key, value]) => Value::function(vec![(key.clone(), value.clone())]),
        ("@@", functions) => {
            Value::function(functions.iter().map(Value::entries).collect::<Result<Vec<_>>>()?.concat())
        }

        ("Seq", [set]) => Value::sequences(set.clone()),
        ("Len", [sequence]) => Value::count(length(sequence)?),
        ("Head", [sequence]) => sequence.items()?.first().cloned().map_or_else(|| fail("Head of <<>>"), Ok)?,
        ("Tail", [sequence]) if length(sequence)? == 0 => return fail("Tail of <<>>"),
        ("Tail", [sequence]) => subsequence(sequence, 2, length(sequence)? as i64)?,
        ("SubSeq", [sequence, first, last]) => subsequence(sequence, first.int()?, last.int()?)?,
        ("Append", [sequence, last]) => Seq([sequence.items()?, std::slice::from_ref(last)].concat().into()),
        ("\\o", sequences) => concatenation(sequences)?,
        ("ToString", [value]) => Str(value.to_string().into()),
        _ => return fail(format_args!("`{name}` is not supported")),
    })
}

fn arithmetic(name: &str, a: i64, b: i64) -> Result<Value> {
    let result = match name {
        "+" => a.checked_add(b),
        "-" => a.checked_sub(b),
        "*" => a.checked_mul(b),
        "\\div" => a.checked_div(b).map(|quotient| quotient - i64::from(a % b != 0 && (a < 0) != (b < 0))),
        "%" => (b > 0).then(|| a.rem_euclid(b)),
        _ => u32::try_from(b).ok().filter(|_| (a, b) != (0, 0)).and_then(|exponent| a.checked_pow(exponent)),
    };
    result.map_or_else(|| fail(format_args!("{a} {name} {b} is undefined or overflows")), |result| Ok(Int(result)))
}

fn booleans() -> Value {
    Value::Set([Bool(false), Bool(true)].into())
}

fn union(sets: &[Value]) -> Result<Value> {
    Ok(Value::set(sets.iter().map(Value::elements).collect::<Result<Vec<_>>>()?.concat()))
}

fn subsets(elements: &[Value]) -> Result<Value> {
    product(&vec![booleans(); elements.len()], &|choices| {
        let chosen = elements.iter().zip(choices).filter(|(_, choice)| **choice == Bool(true));
        Value::Set(chosen.map(|(element, _)| element.clone()).collect())
    })
}

fn permutations(elements: &[Value]) -> Result<Value> {
    // Each sequence of swaps in a Fisher-Yates shuffle gives another permutation.
    let swaps = Vec::from_iter((0..elements.len()).map(|last| Value::Set((0..=last).map(Value::count).collect())));
    product(&swaps, &|swaps| {
        let mut images = elements.to_vec();
        swaps.iter().flat_map(Value::int).enumerate().for_each(|(one, other)| images.swap(one, other as usize));
        Value::function(elements.iter().cloned().zip(images).collect())
    })
}

fn concatenation(sequences: &[Value]) -> Result<Value> {
    let strings = sequences.iter().map(|sequence| if let Str(text) = sequence { Some(&**text) } else { None });
    Ok(match strings.collect::<Option<String>>() {
        Some(text) => Str(text.into()),
        None => Seq(sequences.iter().map(Value::items).collect::<Result<Vec<_>>>()?.concat().into()),
    })
}

fn length(sequence: &Value) -> Result<usize> {
    if let Str(text) = sequence { Ok(text.chars().count()) } else { Ok(sequence.items()?.len()) }
}

fn subsequence(sequence: &Value, first: i64, last: i64) -> Result<Value> {
    let range = match first {
        _ if first > last => 0..0,
        1.. if last <= length(sequence)? as i64 => first as usize - 1..last as usize,
        _ => return fail(format_args!("{first} .. {last} is not in the domain of {sequence}")),
    };
    Ok(match sequence {
        Str(text) => Str(String::from_iter(text.chars().take(range.end).skip(range.start)).into()),
        _ => Seq(sequence.items()?[range].into()),
    })
}

/// An operator argument that returns a Boolean.
type Test<'a> = &'a dyn Fn(&[Value]) -> Result<bool>;

pub fn select(sequence: &Value, test: Test<'_>) -> Result<Value> {
    let mut selected = Vec::new();
    for item in sequence.items()?.chunks(1) {
        selected.extend(test(item)?.then(|| item[0].clone()));
    }
    Ok(Seq(selected.into()))
}

/// Sorts by insertion, so that ties end up as in TLC.
pub fn sort(sequence: &Value, is_less: Test<'_>) -> Result<Value> {
    let mut sorted: Vec<Value> = Vec::new();
    for item in sequence.items()? {
        let mut position = sorted.len();
        while position > 0 && is_less(&[item.clone(), sorted[position - 1].clone()])? {
            position -= 1;
        }
        sorted.insert(position, item.clone());
    }
    Ok(Seq(sorted.into()))
}
