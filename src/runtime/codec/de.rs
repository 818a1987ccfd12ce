//! Deserializes from CBOR.

use super::Error;
use super::input::{ARRAY, Input, MAP, Token};
use crate::runtime::env::stack::StackLimit;
use serde::de::{self, Deserialize, DeserializeOwned, DeserializeSeed, Expected, Unexpected, Visitor};

/// Also returns whether the type may have dropped a field. Tagged enums and flattened structs do that unobserved, after
/// they have buffered it.
pub(super) fn read<T: DeserializeOwned>(input: Input<'_>, limit: StackLimit) -> Result<(T, bool), Error> {
    let mut reader = Reader { input, limit, reserved: None, may_have_dropped: false };
    let value = T::deserialize(&mut reader)?;
    if reader.input.is_finished() {
        Ok((value, reader.may_have_dropped))
    } else {
        Err(Error::new(&"bytes are left over"))
    }
}

struct Reader<'d> {
    input: Input<'d>,
    limit: StackLimit,
    /// The stack address that the enclosing [buffered](Self::buffered) levels have reserved.
    reserved: Option<usize>,
    may_have_dropped: bool,
}

impl<'d> Reader<'d> {
    #[inline]
    fn nested(&mut self) -> Result<&mut Self, Error> {
        if self.limit.is_exceeded() { Err(Error::TooDeep) } else { Ok(self) }
    }

    /// Reads a level that the type may only be buffering. Tagged and untagged enums and flattened structs then decode
    /// the buffer in a second recursion, which has larger frames and never calls this reader.
    fn buffered<T>(&mut self, read: impl FnOnce(&mut Self) -> Result<T, Error>) -> Result<T, Error> {
        let outer = self.reserved;
        self.reserved = Some(self.limit.reserve_level(outer).ok_or(Error::TooDeep)?);
        let value = read(self);
        self.reserved = outer;
        value
    }

    #[inline]
    fn integer<T: TryFrom<u128> + TryFrom<i128>>(&mut self, expected: &dyn Expected) -> Result<T, Error> {
        let token =
            self.input.next_unsigned().map_or_else(|| self.input.next(), |it| Ok(Token::Unsigned(it.into())))?;
        let number = match token {
            Token::Unsigned(number) => number.try_into().ok(),
            Token::Negative(number) => number.try_into().ok(),
            _ => None,
        };
        number.ok_or_else(|| mismatch(token, expected))
    }

    fn items(&mut self, left: Option<u64>) -> Result<Items<'_, 'd>, Error> {
        Ok(Items { reader: self.nested()?, left })
    }
}

fn text(bytes: &[u8]) -> Result<&str, Error> {
    str::from_utf8(bytes).map_err(|error| Error::new(&error))
}

#[cold]
fn mismatch(token: Token, expected: &dyn Expected) -> Error {
    let found = match token {
        Token::Bool(_) => "boolean",
        Token::Unsigned(number) => &format!("integer {number}"),
        Token::Negative(number) => &format!("integer {number}"),
        Token::F32(_) => "f32",
        Token::F64(_) => "f64",
        Token::Text(_) => "string",
        Token::Bytes(_) => "bytes",
        Token::None | Token::Some => "option",
        Token::Unit => "unit",
        Token::Array(_) => "sequence",
        Token::Map(_) => "map",
        Token::End => "end of a collection",
    };
    de::Error::invalid_type(Unexpected::Other(found), expected)
}

macro_rules! integers {
    ($($method:ident $visit:ident)*) => {$(
        fn $method<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
            let number = self.integer(&visitor)?;
            visitor.$visit(number)
        }
    )*};
}

macro_rules! scalars {
    ($($method:ident: $token:pat => $visit:ident($($value:expr)?);)*) => {$(
        fn $method<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
            match self.input.next()? {
                $token => visitor.$visit($($value)?),
                other => Err(mismatch(other, &visitor)),
            }
        }
    )*};
}

macro_rules! synonyms {
    ($($method:ident($($ignored:ty),*) => $target:ident;)*) => {$(
        fn $method<V: Visitor<'d>>(self, $(_: $ignored,)* visitor: V) -> Result<V::Value, Error> {
            self.$target(visitor)
        }
    )*};
}

impl<'d> de::Deserializer<'d> for &mut Reader<'d> {
    type Error = Error;

    integers! {
        deserialize_i8 visit_i8 deserialize_i16 visit_i16 deserialize_i32 visit_i32 deserialize_i64 visit_i64
        deserialize_u16 visit_u16 deserialize_u32 visit_u32 deserialize_u64 visit_u64
        deserialize_i128 visit_i128 deserialize_u128 visit_u128
    }

    scalars! {
        deserialize_bool: Token::Bool(value) => visit_bool(value);
        deserialize_f32: Token::F32(bits) => visit_f32(f32::from_bits(bits));
        deserialize_f64: Token::F64(bits) => visit_f64(f64::from_bits(bits));
        deserialize_unit: Token::Unit => visit_unit();
    }

    synonyms! {
        deserialize_char() => deserialize_str;
        deserialize_string() => deserialize_str;
        deserialize_identifier() => deserialize_str;
        deserialize_byte_buf() => deserialize_bytes;
        deserialize_unit_struct(&str) => deserialize_unit;
        deserialize_tuple(usize) => deserialize_seq;
        deserialize_tuple_struct(&str, usize) => deserialize_seq;
        deserialize_struct(&str, &[&str]) => deserialize_map;
        deserialize_ignored_any() => deserialize_any;
    }

    fn deserialize_any<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        self.may_have_dropped = true;
        match self.input.peek()? {
            Token::Bool(_) => self.deserialize_bool(visitor),
            Token::Unsigned(number) if number <= u64::MAX.into() => self.deserialize_u64(visitor),
            Token::Unsigned(_) => self.deserialize_u128(visitor),
            Token::Negative(number) if number >= i64::MIN.into() => self.deserialize_i64(visitor),
            Token::Negative(_) => self.deserialize_i128(visitor),
            Token::F32(_) => self.deserialize_f32(visitor),
            Token::F64(_) => self.deserialize_f64(visitor),
            Token::Text(_) | Token::Bytes(_) => self.deserialize_str(visitor),
            Token::None => self.deserialize_option(visitor),
            Token::Some => self.buffered(|reader| reader.deserialize_option(visitor)),
            Token::Unit | Token::End => self.deserialize_unit(visitor),
            Token::Array(_) => self.buffered(|reader| reader.deserialize_seq(visitor)),
            Token::Map(_) => self.buffered(|reader| reader.deserialize_map(visitor)),
        }
    }

    #[inline]
    fn deserialize_u8<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        let byte = self.input.next_byte().map_or_else(|| self.integer(&visitor), Ok)?;
        visitor.visit_u8(byte)
    }

    fn deserialize_str<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        if let Some(text) = self.input.next_text() {
            return visitor.visit_borrowed_str(text);
        }
        match self.input.next()? {
            Token::Text(length) => match self.input.borrow_last(length) {
                Some(bytes) => visitor.visit_borrowed_str(text(bytes)?),
                None => visitor.visit_str(text(self.input.last(length))?),
            },
            Token::Bytes(length) => match self.input.borrow_last(length) {
                Some(bytes) => visitor.visit_borrowed_bytes(bytes),
                None => visitor.visit_bytes(self.input.last(length)),
            },
            // A key of a flattened map is requested as an identifier.
            Token::Unsigned(number) if number <= u64::MAX.into() => visitor.visit_u64(number as u64),
            other => Err(mismatch(other, &visitor)),
        }
    }

    fn deserialize_bytes<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.input.peek()? {
            Token::Array(_) => self.deserialize_seq(visitor),
            _ => self.deserialize_str(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.input.skip(Token::None)? {
            return visitor.visit_none();
        }
        self.input.skip(Token::Some)?;
        visitor.visit_some(self.nested()?)
    }

    fn deserialize_newtype_struct<V: Visitor<'d>>(self, name: &str, visitor: V) -> Result<V::Value, Error> {
        // A `RawValue` is serialized as a struct, and requested as a newtype.
        if name.starts_with("$serde_json") {
            return self.deserialize_map(visitor);
        }
        visitor.visit_newtype_struct(self.nested()?)
    }

    fn deserialize_seq<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        let token = self.input.next_length(ARRAY).map_or_else(|| self.input.next(), |it| Ok(Token::Array(Some(it))))?;
        let Token::Array(length) = token else { return Err(mismatch(token, &visitor)) };
        let mut items = self.items(length)?;
        let value = visitor.visit_seq(&mut items)?;
        items.finish()?;
        Ok(value)
    }

    fn deserialize_map<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        let token = self.input.next_length(MAP).map_or_else(|| self.input.next(), |it| Ok(Token::Map(Some(it))))?;
        let Token::Map(length) = token else { return Err(mismatch(token, &visitor)) };
        let mut items = self.items(length)?;
        let value = visitor.visit_map(&mut items)?;
        items.finish()?;
        Ok(value)
    }

    fn deserialize_enum<V: Visitor<'d>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        let has_content = self.input.skip(Token::Map(Some(1)))?;
        match self.input.peek()? {
            Token::Text(_) => visitor.visit_enum(Variant { reader: self.nested()?, has_content }),
            other => Err(mismatch(other, &visitor)),
        }
    }
}

/// The elements of a sequence, or the entries of a map.
struct Items<'r, 'd> {
    reader: &'r mut Reader<'d>,
    left: Option<u64>,
}

impl Items<'_, '_> {
    #[inline]
    fn advance(&mut self) -> Result<bool, Error> {
        if self.left.is_none() && self.reader.input.skip(Token::End)? {
            self.left = Some(0);
        }
        let has_next = self.left != Some(0);
        self.left = self.left.map(|left| left.saturating_sub(1));
        Ok(has_next)
    }

    #[inline]
    fn finish(mut self) -> Result<(), Error> {
        if self.advance()? { Err(Error::new(&"the value has more elements than its type")) } else { Ok(()) }
    }
}

impl<'d> de::SeqAccess<'d> for Items<'_, 'd> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        Ok(if self.advance()? { Some(seed.deserialize(&mut *self.reader)?) } else { None })
    }

    fn size_hint(&self) -> Option<usize> {
        // The length may be damaged, and not every collection distrusts it.
        self.left.map(|left| left.min(1 << 16) as usize)
    }
}

impl<'d> de::MapAccess<'d> for Items<'_, 'd> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(&mut *self.reader)
    }

    fn size_hint(&self) -> Option<usize> {
        de::SeqAccess::size_hint(self)
    }
}

struct Variant<'r, 'd> {
    reader: &'r mut Reader<'d>,
    has_content: bool,
}

impl<'r, 'd> Variant<'r, 'd> {
    fn content(self) -> Result<&'r mut Reader<'d>, Error> {
        if self.has_content { Ok(self.reader) } else { Err(Error::new(&"the fields of a variant are missing")) }
    }
}

impl<'d> de::EnumAccess<'d> for Variant<'_, 'd> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'d>>(self, seed: S) -> Result<(S::Value, Self), Error> {
        Ok((seed.deserialize(&mut *self.reader)?, self))
    }
}

impl<'d> de::VariantAccess<'d> for Variant<'_, 'd> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        if self.has_content { Deserialize::deserialize(self.reader) } else { Ok(()) }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'d>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self.content()?)
    }

    fn tuple_variant<V: Visitor<'d>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        de::Deserializer::deserialize_seq(self.content()?, visitor)
    }

    fn struct_variant<V: Visitor<'d>>(self, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        de::Deserializer::deserialize_map(self.content()?, visitor)
    }
}
