//! Writes a value for an older program, which lacks some of its fields.
//!
//! The [shapes](Shape) of the two types only say which fields to try. A field is left out only if the value then
//! decodes to the same, and the older program still refuses any field that the shapes do not show.

use super::shape::Node;
use super::{Encoding, Error, Shape, canonical, decode};
use crate::runtime::codec::type_trace::{FIELDS, VARIANTS};
use minicbor::Decoder;
use minicbor::data::Type;
use minicbor::decode::Error as Malformed;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Returns the encoded `T` without the fields that `old` lacks, or `None` if one of them does not have its default.
pub(in crate::runtime) fn without_new_fields<T: Serialize + DeserializeOwned>(
    bytes: &[u8],
    new: &Shape,
    old: &Shape,
) -> Result<Option<Vec<u8>>, Error> {
    if Encoding::of(bytes) == Encoding::Postcard {
        return Ok(new.difference(old, false).is_none().then(|| bytes.to_vec()));
    }
    let mut rest = Vec::with_capacity(bytes.len());
    copy(&mut Decoder::new(bytes), new.root().zip(old.root()), &mut rest).map_err(|error| Error::new(&error))?;
    if rest.len() == bytes.len() {
        return Ok(Some(rest));
    }
    let Ok(reduced) = decode::<T>(&rest) else { return Ok(None) };
    let is_same = canonical(&reduced)? == canonical(&decode::<T>(bytes)?)?;
    Ok(is_same.then_some(rest))
}

/// The same place in the new type and in the old one, if both are known.
type Nodes<'s> = Option<(Node<'s>, Node<'s>)>;

/// Copies one item. The depth of a shape bounds the recursion.
fn copy(from: &mut Decoder<'_>, nodes: Nodes<'_>, to: &mut Vec<u8>) -> Result<(), Malformed> {
    let Some((new, old)) = nodes.filter(|(new, old)| new.kind == old.kind) else { return copy_whole(from, to) };
    let child = |index| new.child(index).zip(old.child(index));
    let named = |name| new.named(name).zip(old.named(name));
    match (new.kind, from.datatype()?) {
        ("option", _) => copy(from, child(0), to),
        ("sequence", Type::Array) => {
            let length = copy_head(from, to, Decoder::array)?;
            (0..length).try_for_each(|_| copy(from, child(0), to))
        }
        (FIELDS, Type::Array) => {
            let length = copy_head(from, to, Decoder::array)?;
            (0..length).try_for_each(|position| copy(from, child(position as usize), to))
        }
        ("map", Type::Map) => (0..copy_head(from, to, Decoder::map)?).try_for_each(|_| {
            // Two keys that differ only in a new field would become one.
            copy_whole(from, to)?;
            copy(from, child(1), to)
        }),
        (VARIANTS, Type::Map) => (0..copy_head(from, to, Decoder::map)?).try_for_each(|_| {
            let name = from.probe().str().ok().and_then(|name| new.names.iter().find(|known| **known == name));
            copy_whole(from, to)?;
            copy(from, name.and_then(|name| named(name)), to)
        }),
        (FIELDS, Type::Map) => copy_fields(from, &new, &old, to),
        _ => copy_whole(from, to),
    }
}

fn copy_fields(from: &mut Decoder<'_>, new: &Node<'_>, old: &Node<'_>, to: &mut Vec<u8>) -> Result<(), Malformed> {
    let mut fields = Vec::new();
    let mut count = 0;
    for _ in 0..from.map()?.unwrap_or(0) {
        let name = from.probe().str().unwrap_or_default();
        if new.names.contains(&name) && old.lacks(name) {
            from.skip()?;
            from.skip()?;
            continue;
        }
        copy_whole(from, &mut fields)?;
        copy(from, new.named(name).zip(old.named(name)), &mut fields)?;
        count += 1;
    }
    minicbor::Encoder::new(&mut *to).map(count).expect("a vector accepts any write");
    to.append(&mut fields);
    Ok(())
}

/// Copies the head of an array or a map with a definite length, and returns that length.
fn copy_head<'d>(
    from: &mut Decoder<'d>,
    to: &mut Vec<u8>,
    read: fn(&mut Decoder<'d>) -> Result<Option<u64>, Malformed>,
) -> Result<u64, Malformed> {
    let start = from.position();
    let length = read(from)?.unwrap_or(0);
    to.extend_from_slice(&from.input()[start..from.position()]);
    Ok(length)
}

fn copy_whole(from: &mut Decoder<'_>, to: &mut Vec<u8>) -> Result<(), Malformed> {
    let start = from.position();
    from.skip()?;
    to.extend_from_slice(&from.input()[start..from.position()]);
    Ok(())
}
