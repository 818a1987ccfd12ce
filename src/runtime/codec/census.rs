//! Detects a field that a type has dropped, by counting the keys and the scalars before and after decoding.
//!
//! An alias loses a key but no scalar, and a default loses neither.

use super::Error;
use super::input::{Input, Token};
use crate::runtime::round_trip;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

pub(super) fn check_kept(stored: &[u8], kept: &[u8]) -> Result<(), Error> {
    if round_trip::compare(Some(kept), stored).is_ok() {
        return Ok(());
    }
    let mut census = Census::default();
    census.count(stored, 1)?;
    census.count(kept, -1)?;
    let lost = census.keys.iter().filter(|(_, count)| **count > 0).map(|(key, _)| String::from_utf8_lossy(key));
    let lost = Vec::from_iter(lost.take(5));
    if !lost.is_empty() && census.scalars.values().any(|count| *count > 0) {
        return Err(Error::new(&format_args!("the type lacks the fields {lost:?}")));
    }
    Ok(())
}

#[derive(Default)]
struct Census<'d> {
    keys: BTreeMap<&'d [u8], i64>,
    scalars: BTreeMap<u64, i64>,
}

/// A collection whose end is still to come. Keys and values count as items.
struct Open {
    is_map: bool,
    length: Option<u64>,
    seen: u64,
}

impl<'d> Census<'d> {
    fn count(&mut self, bytes: &'d [u8], weight: i64) -> Result<(), Error> {
        let (mut input, mut path) = (Input::new(bytes), Vec::<Open>::new());
        while !input.is_finished() {
            while path.pop_if(|open| open.length == Some(open.seen)).is_some() {}
            let (token, is_key) = (input.next()?, path.last().is_some_and(|open| open.is_map && open.seen % 2 == 0));
            if let Some(open) = path.last_mut().filter(|_| token != Token::Some) {
                open.seen += 1;
            }
            let length = if let Token::Text(length) | Token::Bytes(length) = token { length } else { 0 };
            let content = input.borrow_last(length).unwrap_or_default();
            match token {
                Token::None => {}
                Token::End => drop(path.pop()),
                Token::Array(length) => path.push(Open { is_map: false, length, seen: 0 }),
                Token::Map(length) => path.push(Open { is_map: true, length: length.map(|it| 2 * it), seen: 0 }),
                Token::Text(_) if is_key => *self.keys.entry(content).or_default() += weight,
                _ => {
                    let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one((token, content));
                    *self.scalars.entry(hash).or_default() += weight;
                }
            }
        }
        Ok(())
    }
}
