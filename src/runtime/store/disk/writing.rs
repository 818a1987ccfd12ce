//! Writes a large value incrementally, in [pieces](super::pieces).

use super::Fault;
use super::entry::{CBOR, encode, unwritable};
use super::form::sealed::Form;
use super::medium::Medium;
use super::pieces::{Pieces, Place};
use super::reader::decode_whole;
use crate::encoding::cause;
use crate::runtime::codec::Encoding;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::{HashMap, HashSet};
use synod_core::runtime::round_trip::read_back;

/// A value that is being written.
pub(super) struct Writing<S> {
    value: S,
    /// The number of the last journal entry that the value includes.
    pub last: u64,
    /// The weight of the journal's changes up to that entry.
    pub before: usize,
    /// The pieces that are written; after the last one comes the value without pieces.
    places: Vec<Place>,
    /// The pieces that the journal names, by checksum and length: an equal piece is not written again.
    known: HashMap<(u32, u64), Place>,
    is_whole: bool,
}

impl<S: Serialize + DeserializeOwned> Writing<S> {
    /// Begins to write a value that includes the journal's entries up to `last`; `before` is their weight.
    pub fn new(value: S, (last, before): (u64, usize), known: &[Place]) -> Self {
        let known = known.iter().map(|place| ((place.checksum, place.length), *place)).collect();
        Writing { value, last, before, places: Vec::new(), known, is_whole: false }
    }

    /// Returns whether all of the value is on the disk.
    pub fn is_whole(&self) -> bool {
        self.is_whole
    }

    /// Returns the value.
    pub fn value(&self) -> &S {
        &self.value
    }

    /// Returns the places of the pieces that are written.
    pub fn places(&self) -> &[Place] {
        &self.places
    }

    /// Writes at least `bytes` more, or all that is left, and waits until they are on the disk.
    pub fn go_on<F: Form<S>>(
        &mut self,
        pieces: &mut Pieces,
        bytes: usize,
        encoding: Encoding,
        is_tried: bool,
    ) -> Result<(), Fault> {
        let mut written = 0;
        while !self.is_whole && written < bytes {
            let piece = F::piece(&self.value, self.places.len());
            let is_last = piece.is_none();
            let body = match piece {
                Some(piece) => piece.map_err(unwritable)?,
                None if F::SUPPORTS_CBOR && encoding == Encoding::Cbor => {
                    [&CBOR[..], &encoding.encode(&F::without_pieces(&self.value)).map_err(unwritable)?].concat()
                }
                None => encode(&F::without_pieces(&self.value))?,
            };
            if is_tried && !(is_last && encoding == Encoding::Cbor) {
                let read =
                    if is_last { read_back::<Option<S>>(&body).map(drop) } else { F::try_piece(&self.value, &body) };
                read.map_err(unwritable)?;
            }
            let place = match self.known_as(&body, pieces)? {
                Some(place) => place,
                None => pieces.write(&body)?,
            };
            self.places.push(place);
            self.is_whole = is_last;
            written += body.len();
        }
        pieces.sync()
    }

    /// Returns the place of an equal piece that the journal names, if there is one.
    fn known_as(&self, body: &[u8], pieces: &Pieces) -> Result<Option<Place>, Fault> {
        let key = (crc32fast::hash(body), body.len() as u64);
        let Some(place) = self.known.get(&key) else { return Ok(None) };
        let mut there = Vec::new();
        pieces.read(place, &mut there)?;
        Ok((there == body).then_some(*place))
    }
}

/// Frees the space of the pieces in `gone` that are not in `staying`.
pub(super) fn release(pieces: &mut Pieces, gone: &[Place], staying: &[Place]) {
    let staying: HashSet<_> = staying.iter().collect();
    // Equal pieces may share a place.
    let gone: HashSet<_> = gone.iter().filter(|place| !staying.contains(place)).collect();
    gone.into_iter().for_each(|place| pieces.release(place));
}

/// Reads the value in these pieces.
pub(super) fn read<S: Serialize + DeserializeOwned, F: Form<S>>(
    store: &Medium,
    places: &[Place],
) -> Result<(S, Encoding), Fault> {
    let pieces = Pieces::open(store, places)?;
    let Some((rest, places)) = places.split_last() else { return Err(Fault::torn("the index of pieces is empty")) };
    let mut bytes = Vec::new();
    pieces.read(rest, &mut bytes)?;
    let (value, encoding) = decode_whole::<S, F>(&bytes)?;
    let mut value = value.ok_or_else(|| Fault::torn("the pieces contain no value"))?;
    for place in places {
        pieces.read(place, &mut bytes)?;
        F::add_piece(&mut value, &bytes).map_err(|error| Fault::Mistyped { what: cause(&error).into() })?;
    }
    Ok((value, encoding))
}
