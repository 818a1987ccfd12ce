//! How the storage writes values: whole, or as changes.

use crate::encoding::PostcardError;
use crate::runtime::store::Patch;
use postcard::SerializerError;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Serialize};
use synod_core::runtime::round_trip::{self, Misread};

/// How a [`Disk`](super::Disk) writes values of type `S`: [`Whole`] or [`Changes`].
pub trait Form<S>: sealed::Form<S> {}

impl<S, F: sealed::Form<S>> Form<S> for F {}

pub(super) mod sealed {
    use super::{DeserializeOwned, Misread, PostcardError, Serialize, SerializerError};

    /// A form that writes changes.
    pub trait Incremental: 'static {
        const SUPPORTS_CBOR: bool;
    }

    pub trait Form<S>: 'static {
        /// The data that are written in place of a whole value.
        type Change: Serialize + DeserializeOwned;

        /// Whether entries may be CBOR. Other forms do not compile that code.
        const SUPPORTS_CBOR: bool = false;

        /// Returns the copy of a written value that the store keeps to compute the next change.
        fn remembered(value: &S) -> Option<S>;

        /// Returns the change from the kept value, if a change is to be written.
        fn change(before: &S, value: &S) -> Option<Self::Change>;

        /// Shortens a change.
        fn shorten(_before: &S, _change: &mut Self::Change) {}

        /// Applies a change.
        fn apply(value: &mut S, change: Self::Change);

        /// Applies the change that leads to `now`.
        fn follow(value: &mut S, now: &S, change: Self::Change);

        /// Serialises the piece with this number.
        fn piece(value: &S, number: usize) -> Option<Result<Vec<u8>, SerializerError<!, !>>>;

        /// Refuses a piece that would be read back as something else.
        fn try_piece(value: &S, piece: &[u8]) -> Result<(), Misread>;

        /// Returns the value without its pieces.
        fn without_pieces(value: &S) -> Option<S>;

        /// Adds the next piece.
        fn add_piece(value: &mut S, piece: &[u8]) -> Result<(), PostcardError>;

        /// Returns whether two values have the same pieces.
        fn has_pieces_of(value: &S, other: &S) -> bool;

        /// Returns the value with the pieces that a later one will have, if they are known.
        fn coming(value: &S) -> Option<S>;
    }
}

/// Each save writes the whole value, or on a node that [opens](crate::runtime::node::Builder::open) its own directory,
/// the bytes in which it differs.
#[derive(Clone, Copy, Debug)]
pub enum Whole {}

/// Each save writes the [change](Patch) since the previous save, and occasionally the whole value.
#[derive(Clone, Copy, Debug)]
pub enum Changes {}

/// Like [`Changes`], in either encoding. Pieces are always postcard.
pub(in crate::runtime) enum CborChanges {}

impl sealed::Incremental for Changes {
    const SUPPORTS_CBOR: bool = false;
}

impl sealed::Incremental for CborChanges {
    const SUPPORTS_CBOR: bool = true;
}

/// The change of a form that has none.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum NoChange {}

impl<S> sealed::Form<S> for Whole {
    type Change = NoChange;

    fn remembered(_: &S) -> Option<S> {
        None
    }

    fn change(_: &S, _: &S) -> Option<NoChange> {
        None
    }

    fn apply(_: &mut S, change: NoChange) {
        match change {}
    }

    fn follow(_: &mut S, _: &S, change: NoChange) {
        match change {}
    }

    fn piece(_: &S, _: usize) -> Option<Result<Vec<u8>, SerializerError<!, !>>> {
        None
    }

    fn try_piece(_: &S, _: &[u8]) -> Result<(), Misread> {
        Ok(())
    }

    fn without_pieces(_: &S) -> Option<S> {
        None
    }

    fn add_piece(_: &mut S, _: &[u8]) -> Result<(), PostcardError> {
        Err(PostcardError::custom("whole values have no pieces"))
    }

    fn has_pieces_of(_: &S, _: &S) -> bool {
        true
    }

    fn coming(_: &S) -> Option<S> {
        None
    }
}

impl<S: Patch, F: sealed::Incremental> sealed::Form<S> for F {
    type Change = S::Change;

    const SUPPORTS_CBOR: bool = <F as sealed::Incremental>::SUPPORTS_CBOR;

    fn remembered(value: &S) -> Option<S> {
        Some(value.clone())
    }

    fn change(before: &S, value: &S) -> Option<S::Change> {
        value.change_since(before)
    }

    fn shorten(before: &S, change: &mut S::Change) {
        before.shorten_change(change);
    }

    fn apply(value: &mut S, change: S::Change) {
        value.apply(change);
    }

    fn follow(value: &mut S, now: &S, change: S::Change) {
        value.follow(now, change);
    }

    fn piece(value: &S, number: usize) -> Option<Result<Vec<u8>, SerializerError<!, !>>> {
        value.piece(number).map(|piece| postcard::to_vec(&piece))
    }

    fn try_piece(value: &S, piece: &[u8]) -> Result<(), Misread> {
        let mut again = value.without_pieces();
        let read = <Self as sealed::Form<S>>::add_piece(&mut again, piece).ok();
        let written = read.and_then(|()| <Self as sealed::Form<S>>::piece(&again, 0)?.ok());
        round_trip::compare(written.as_deref(), piece)
    }

    fn without_pieces(value: &S) -> Option<S> {
        Some(value.without_pieces())
    }

    fn add_piece(value: &mut S, piece: &[u8]) -> Result<(), PostcardError> {
        let mut reader = postcard::Deserializer::from_bytes(piece);
        value.add_piece(&mut reader)?;
        if reader.finalize()?.is_empty() { Ok(()) } else { Err(PostcardError::TrailingBytes) }
    }

    fn has_pieces_of(value: &S, other: &S) -> bool {
        value.has_pieces_of(other)
    }

    fn coming(value: &S) -> Option<S> {
        value.coming()
    }
}
