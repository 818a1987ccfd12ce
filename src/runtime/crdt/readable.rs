//! Admits only updates that every replica reads in the same way.
//!
//! An encoding may round a value, or skip a field. An author that kept the original would differ from its peers for
//! ever, with an equal version. And updates are delivered in order, so a peer that cannot read one gets no later one.

use crate::crdt::{Mergeable, Refusal};
use crate::runtime::codec::{self, Encoding, Shape};
use crate::runtime::host::{InitialValue, Members};
use serde::{Serialize, de::DeserializeOwned};

/// The reason why an edit has had no effect.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Rejection {
    OfType(Refusal),
    Unreadable(String),
}

/// Returns the update of an edit as peers will decode it. `shape` is that of the updates.
pub(super) fn admit<T: Mergeable<Update: Serialize + DeserializeOwned>>(
    edit: T::Edit,
    prepare: impl Fn(T::Edit) -> Result<T::Update, Refusal>,
    host: &Members,
    shape: &Shape,
) -> Result<T::Update, Rejection> {
    let original = prepare(edit).map_err(Rejection::OfType)?;
    let mut update = host.encoding().admit(&original).map_err(|error| Rejection::Unreadable(error.to_string()))?;
    // An update for another key or element has not observed the writes that it must replace.
    if update != original
        && let Some(edit) = T::edit_of(&update)
    {
        update = prepare(edit).map_err(Rejection::OfType)?;
    }
    for (peer, types) in host.other_types() {
        // The recorded type of values is an enum, whose first variant has the updates.
        let novelty = novelty(&update, host.encoding(), shape, &types.part.child(0));
        if let Some(novelty) = novelty.map_err(|error| Rejection::Unreadable(error.to_string()))? {
            return Err(Rejection::Unreadable(format!(
                "replica {peer} could not read this edit, because its release lacks {novelty}; upgrade and start it \
                 first, or leave its address empty if it will never return"
            )));
        }
    }
    Ok(update)
}

/// Describes what the update uses and a peer's type lacks.
fn novelty<U: Serialize + DeserializeOwned>(
    update: &U,
    encoding: Encoding,
    own: &Shape,
    theirs: &Shape,
) -> Result<Option<String>, codec::Error> {
    // Postcard has positions instead of names, and the host rejects a peer whose structs have other fields.
    let is_postcard = encoding == Encoding::Postcard;
    if let Some(variant) = codec::new_variant(update, &own.added_variants(theirs, !is_postcard))? {
        return Ok(Some(format!("the variant `{}`", variant.name)));
    }
    if is_postcard {
        return Ok(None);
    }
    let reduced = codec::without_new_fields::<U>(&Encoding::Cbor.encode(update)?, own, theirs)?;
    Ok(reduced.is_none().then(|| "a field that does not have its default here".into()))
}

/// Returns an initial value as it would arrive in a snapshot, and its description for the host.
pub(super) fn initial<T: Mergeable<Part: Serialize + DeserializeOwned>>(value: T) -> Result<(T, InitialValue), String> {
    let parts = value.parts();
    let description = InitialValue::new(&parts, |one, other| {
        let decode = |bytes| codec::decode::<Vec<T::Part>>(bytes).ok().map(|parts| T::from_parts(&parts));
        Some(decode(one)? == decode(other)?)
    })?;
    // An application's type may have fields that it keeps out of its parts, such as a limit.
    if T::from_parts(&parts) != value {
        return Ok((value, description));
    }
    Ok((T::from_parts(&description.decoded::<Vec<T::Part>>()?), description))
}
