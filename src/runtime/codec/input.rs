//! Splits CBOR into tokens, from a slice or from a stream of blocks.

use super::{BYTE_ARRAY, Error, SOME};
use minicbor::data::Type;
use minicbor::{Decoder, decode};
use std::borrow::Cow;
use std::collections::VecDeque;

/// The tags of integers beyond 64 bits.
const BIG_POSITIVE: u64 = 2;
const BIG_NEGATIVE: u64 = 3;

/// Major types, which are the top three bits of an item.
const UNSIGNED: u8 = 0;
const TEXT: u8 = 3;
pub(super) const ARRAY: u8 = 4;
pub(super) const MAP: u8 = 5;

/// Arguments below this are in the first byte of their item.
const IMMEDIATE: u8 = 24;

/// The content of `Text` and `Bytes` is the [last](Input::last) bytes that were read. Floats are given as their bits.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) enum Token {
    Bool(bool),
    Unsigned(u128),
    Negative(i128),
    F32(u32),
    F64(u64),
    Text(usize),
    Bytes(usize),
    None,
    Some,
    Unit,
    Array(Option<u64>),
    Map(Option<u64>),
    End,
}

pub(super) struct Input<'d> {
    window: Cow<'d, [u8]>,
    position: usize,
    /// The blocks after the window. Each is freed once it is read.
    blocks: VecDeque<Vec<u8>>,
    /// The number of bytes before `position` that are unread elements of a byte array.
    packed: usize,
    peeked: Option<Token>,
}

impl<'d> Input<'d> {
    pub fn new(bytes: &'d [u8]) -> Self {
        Input { window: bytes.into(), position: 0, blocks: VecDeque::new(), packed: 0, peeked: None }
    }

    pub fn of_blocks(blocks: Vec<Vec<u8>>) -> Self {
        Input { blocks: blocks.into(), ..Input::new(&[]) }
    }

    /// Returns the number of bytes that were read from a slice.
    pub fn offset(&self) -> usize {
        self.position
    }

    pub fn is_finished(&self) -> bool {
        self.position == self.window.len() && self.blocks.is_empty() && self.packed == 0 && self.peeked.is_none()
    }

    pub fn last(&self, length: usize) -> &[u8] {
        &self.window[self.position - length..self.position]
    }

    /// Like [`last`](Self::last), if the input is a slice.
    pub fn borrow_last(&self, length: usize) -> Option<&'d [u8]> {
        let Cow::Borrowed(bytes) = self.window else { return None };
        Some(&bytes[self.position - length..self.position])
    }

    pub fn peek(&mut self) -> Result<Token, Error> {
        self.next().inspect(|token| self.peeked = Some(*token))
    }

    /// Consumes the next token if it is this one.
    pub fn skip(&mut self, token: Token) -> Result<bool, Error> {
        Ok(self.peek()? == token && self.peeked.take().is_some())
    }

    /// Returns the next element of a byte array, without the cost of a token.
    #[inline]
    pub fn next_byte(&mut self) -> Option<u8> {
        if self.packed == 0 || self.peeked.is_some() {
            return None;
        }
        self.packed -= 1;
        Some(self.window[self.position - self.packed - 1])
    }

    /// Returns the next string of a slice, without the cost of a token.
    #[inline]
    pub fn next_text(&mut self) -> Option<&'d str> {
        let mut decoder = self.decoder_of(TEXT)?;
        let text = decoder.str().ok()?;
        self.position += decoder.position();
        Some(text)
    }

    /// Likewise, for an unsigned integer.
    #[inline]
    pub fn next_unsigned(&mut self) -> Option<u64> {
        let mut decoder = self.decoder_of(UNSIGNED)?;
        let number = decoder.u64().ok()?;
        self.position += decoder.position();
        Some(number)
    }

    /// Likewise, for the length of a short array or map.
    #[inline]
    pub fn next_length(&mut self, major_type: u8) -> Option<u64> {
        let length = self.decoder_of(major_type)?.input()[0] - (major_type << 5);
        self.position += usize::from(length < IMMEDIATE);
        (length < IMMEDIATE).then_some(length.into())
    }

    #[inline]
    fn decoder_of(&self, major_type: u8) -> Option<Decoder<'d>> {
        let (&Cow::Borrowed(bytes), 0, None) = (&self.window, self.packed, &self.peeked) else { return None };
        (bytes.get(self.position)? >> 5 == major_type).then(|| Decoder::new(&bytes[self.position..]))
    }

    pub fn next(&mut self) -> Result<Token, Error> {
        if let Some(token) = self.peeked.take().or_else(|| Some(Token::Unsigned(self.next_byte()?.into()))) {
            return Ok(token);
        }
        loop {
            let mut decoder = Decoder::new(&self.window[self.position..]);
            match token(&mut decoder, &mut self.packed) {
                Ok(token) => {
                    self.position += decoder.position();
                    return Ok(token);
                }
                Err(error) if error.is_end_of_input() && !self.blocks.is_empty() => {
                    let window = self.window.to_mut();
                    window.drain(..std::mem::take(&mut self.position));
                    window.extend_from_slice(&self.blocks.pop_front().unwrap_or_default());
                }
                Err(error) => return Err(Error::new(&error)),
            }
        }
    }
}

pub(super) fn token(decoder: &mut Decoder<'_>, packed: &mut usize) -> Result<Token, decode::Error> {
    Ok(match decoder.datatype()? {
        Type::Bool => Token::Bool(decoder.bool()?),
        Type::U8 | Type::U16 | Type::U32 | Type::U64 => Token::Unsigned(decoder.u64()?.into()),
        Type::I8 | Type::I16 | Type::I32 | Type::I64 | Type::Int => Token::Negative(decoder.int()?.into()),
        Type::F32 => Token::F32(decoder.f32()?.to_bits()),
        Type::F64 => Token::F64(decoder.f64()?.to_bits()),
        Type::String => Token::Text(decoder.str()?.len()),
        Type::Bytes => Token::Bytes(decoder.bytes()?.len()),
        Type::Null => decoder.null().map(|()| Token::None)?,
        Type::Undefined => decoder.undefined().map(|()| Token::Unit)?,
        Type::Array | Type::ArrayIndef => Token::Array(decoder.array()?),
        Type::Map | Type::MapIndef => Token::Map(decoder.map()?),
        Type::Break => {
            decoder.set_position(decoder.position() + 1);
            Token::End
        }
        _ => match decoder.probe().tag()?.as_u64() {
            BIG_POSITIVE => Token::Unsigned(decoder.u128()?),
            BIG_NEGATIVE => Token::Negative(decoder.i128()?),
            SOME => decoder.tag().map(|_| Token::Some)?,
            BYTE_ARRAY => {
                *packed = decoder.tag().and_then(|_| decoder.bytes())?.len();
                Token::Array(Some(*packed as u64))
            }
            _ => return Err(decode::Error::message("unknown tag")),
        },
    })
}
