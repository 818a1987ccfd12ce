//! Reads, compares and edits CBOR without its type.

use super::Error;
use super::digest::mix;
use super::input::{self, Token};
use crate::runtime::env::stack::StackLimit;
use minicbor::Decoder;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The bytes around the children of an array or a map of indefinite length.
pub(super) const BEGIN_ARRAY: u8 = 0x9f;
pub(super) const BEGIN_MAP: u8 = 0xbf;
pub(super) const END: u8 = 0xff;

/// Decodes a document as some type, and encodes the result.
pub(super) type Recode<'f> = &'f dyn Fn(&[u8]) -> Result<Vec<u8>, Error>;

/// One value of a document, with everything in it.
#[derive(Clone, Copy)]
pub(super) struct Item<'d> {
    /// The offset in the document.
    pub start: usize,
    pub bytes: &'d [u8],
}

/// Where a value is, apart from its positions in arrays.
#[derive(Clone, Copy, Default)]
pub(super) struct Place {
    /// The fingerprint of the innermost key.
    pub key: u64,
    /// The fingerprint of all keys.
    pub path: u64,
    /// Whether the value is itself a key, or a part of one.
    pub is_in_key: bool,
}

impl Place {
    pub fn under(self, key: u64) -> Self {
        Place { key, path: mix(self.path) ^ key, ..self }
    }

    /// The place of the keys of a map.
    pub fn of_keys(self) -> Self {
        Place { is_in_key: true, ..self.under(0) }
    }
}

impl<'d> Item<'d> {
    pub fn root(bytes: &'d [u8]) -> Self {
        Item { start: 0, bytes }
    }

    pub fn token(self) -> Result<Token, Error> {
        Ok(input::token(&mut Decoder::new(self.bytes), &mut 0)?)
    }

    /// Returns the elements of a byte array that is not empty. They are not children.
    pub fn packed(self) -> Option<&'d [u8]> {
        let mut length = 0;
        input::token(&mut Decoder::new(self.bytes), &mut length).ok()?;
        (length > 0).then(|| &self.bytes[self.bytes.len() - length..])
    }

    /// Returns the content of a string.
    pub fn text(self) -> Option<&'d str> {
        Decoder::new(self.bytes).str().ok()
    }

    /// Returns the elements of an array, or the keys and values of a map in turn.
    pub fn children(self) -> Result<Vec<Self>, Error> {
        let mut decoder = Decoder::new(self.bytes);
        let mut children = Vec::new();
        let last = match input::token(&mut decoder, &mut 0)? {
            Token::Array(None) | Token::Map(None) => self.bytes.len() - 1,
            Token::Array(_) | Token::Map(_) => self.bytes.len(),
            _ => return Ok(children),
        };
        while decoder.position() < last {
            let start = decoder.position();
            decoder.skip()?;
            children.push(Item { start: self.start + start, bytes: &self.bytes[start..decoder.position()] });
        }
        Ok(children)
    }

    /// Returns a hash that ignores the order in all arrays and maps.
    pub fn fingerprint(self) -> Result<u64, Error> {
        self.leaves(Place::default(), &mut |_, _| {})
    }

    /// Like [`fingerprint`](Self::fingerprint), but the order counts in arrays of a definite length.
    #[cfg(feature = "simulation")]
    pub fn fingerprint_with_tuples(self) -> Result<u64, Error> {
        Walk::new(self, true, &mut |_, _| {}).item(Place::default())
    }

    /// Visits the fingerprint of each value without children, also in keys, and returns this item's.
    pub fn leaves(self, place: Place, visit: &mut dyn FnMut(Place, u64)) -> Result<u64, Error> {
        Walk::new(self, false, visit).item(place)
    }

    /// Returns the way to the item at this offset, such as `users[3].name`.
    pub fn path_to(self, offset: usize) -> Result<String, Error> {
        let mut path = String::new();
        let mut item = self;
        while item.start < offset {
            let children = item.children()?;
            let Some(position) = children.iter().rposition(|child| child.start <= offset) else { break };
            if let Token::Map(_) = item.token()? {
                let key = children[position & !1];
                path += &match (key.text(), key.token()?) {
                    (Some(name), _) => format!(".{}", name.escape_debug()),
                    (_, Token::Unsigned(number)) => format!("[{number}]"),
                    (_, Token::Negative(number)) => format!("[{number}]"),
                    _ => format!("[{} of entry {}]", ["key", "value"][position % 2], position / 2),
                };
            } else {
                path += &format!("[{position}]");
            }
            item = children[position];
        }
        Ok(path.strip_prefix('.').unwrap_or(&path).to_string())
    }
}

/// Replaces items that do not overlap, and recodes the document. Returns `None` if the type rejects it.
pub(super) fn recode_edited(document: &[u8], mut edits: Vec<(Item<'_>, &[u8])>, recode: Recode<'_>) -> Option<Vec<u8>> {
    edits.sort_unstable_by_key(|(item, _)| item.start);
    let mut edited = Vec::with_capacity(document.len());
    let mut copied = 0;
    for (item, replacement) in edits {
        edited.extend_from_slice(&document[copied..item.start]);
        edited.extend_from_slice(replacement);
        copied = item.start + item.bytes.len();
    }
    edited.extend_from_slice(&document[copied..]);
    // No program has written this document, so a handwritten `Deserialize` may well reject it with an assertion.
    catch_unwind(AssertUnwindSafe(|| recode(&edited))).ok()?.ok()
}

pub(super) fn hash(bytes: &[u8]) -> u64 {
    let word = |chunk: &[u8]| chunk.iter().fold(0, |word, byte| word << 8 | u64::from(*byte));
    bytes.chunks(8).fold(bytes.len() as u64, |hash, chunk| mix(mix(hash) ^ word(chunk)))
}

/// The complement keeps the fingerprint of 0 from cancelling `mix(0)`, with which other hashes begin.
fn of_byte(byte: u8) -> u64 {
    mix(!u64::from(byte))
}

struct Walk<'d, 'v> {
    decoder: Decoder<'d>,
    has_tuples: bool,
    visit: &'v mut dyn FnMut(Place, u64),
    limit: StackLimit,
}

impl<'d, 'v> Walk<'d, 'v> {
    fn new(item: Item<'d>, has_tuples: bool, visit: &'v mut dyn FnMut(Place, u64)) -> Self {
        Walk { decoder: Decoder::new(item.bytes), has_tuples, visit, limit: StackLimit::for_reading() }
    }

    fn item(&mut self, place: Place) -> Result<u64, Error> {
        if self.limit.is_exceeded() {
            return Err(Error::TooDeep);
        }
        let start = self.decoder.position();
        let mut packed = 0;
        let token = input::token(&mut self.decoder, &mut packed)?;
        let read = &self.decoder.input()[start..self.decoder.position()];
        let mut sum = 0_u64;
        let mut count = 0;
        let fingerprint = match token {
            // A byte array equals an array of the same numbers.
            Token::Array(_) if packed > 0 => {
                let elements = read[read.len() - packed..].iter().map(|byte| mix(of_byte(*byte)));
                mix(elements.fold(0, u64::wrapping_add) ^ u64::from(BEGIN_ARRAY) << 56)
            }
            Token::Array(length) => {
                while self.has_next(length, count) {
                    let position = if self.has_tuples && length.is_some() { count } else { 0 };
                    sum = sum.wrapping_add(mix(self.item(place)? ^ position));
                    count += 1;
                }
                mix(sum ^ u64::from(BEGIN_ARRAY) << 56)
            }
            Token::Map(length) => {
                while self.has_next(length, count) {
                    let key = self.item(place.of_keys())?;
                    sum = sum.wrapping_add(mix(mix(key) ^ self.item(place.under(key))?));
                    count += 1;
                }
                mix(sum ^ u64::from(BEGIN_MAP) << 56)
            }
            Token::Some => {
                self.decoder.skip()?;
                hash(&self.decoder.input()[start..self.decoder.position()])
            }
            Token::Unsigned(number) if number <= u8::MAX.into() => of_byte(number as u8),
            _ => hash(read),
        };
        if count == 0 {
            (self.visit)(place, fingerprint);
        }
        Ok(fingerprint)
    }

    /// Consumes the end of a collection of indefinite length.
    fn has_next(&mut self, length: Option<u64>, count: u64) -> bool {
        if let Some(length) = length {
            return count < length;
        }
        let position = self.decoder.position();
        let is_end = self.decoder.input().get(position) == Some(&END);
        self.decoder.set_position(position + usize::from(is_end));
        !is_end
    }
}

impl From<minicbor::decode::Error> for Error {
    fn from(error: minicbor::decode::Error) -> Self {
        Error::new(&error)
    }
}
