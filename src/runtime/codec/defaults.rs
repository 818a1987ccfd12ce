//! Decodes a value that ends before the last fields of a struct, so that `#[serde(default)]` applies to them.

use crate::encoding::PostcardError as Error;
use postcard::Deserializer as Postcard;
use serde::de::value::U32Deserializer;
use serde::de::{self, Deserialize, DeserializeSeed, Visitor};

/// The bytes that are left. Structs and enums are decoded here, and everything else by postcard.
pub(super) struct Truncated<'d>(pub &'d [u8]);

macro_rules! by_postcard {
    ($($method:ident($($argument:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'d>>(self, $($argument: $type,)* visitor: V) -> Result<V::Value, Error> {
            let mut postcard = Postcard::from_bytes(self.0);
            let value = postcard.$method($($argument,)* visitor)?;
            self.0 = postcard.finalize()?;
            Ok(value)
        }
    )*};
}

impl<'d> de::Deserializer<'d> for &mut Truncated<'d> {
    type Error = Error;

    by_postcard! {
        deserialize_any() deserialize_bool() deserialize_char() deserialize_f32() deserialize_f64()
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64() deserialize_i128()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64() deserialize_u128()
        deserialize_str() deserialize_string() deserialize_bytes() deserialize_byte_buf() deserialize_option()
        deserialize_unit() deserialize_seq() deserialize_map() deserialize_identifier() deserialize_ignored_any()
        deserialize_unit_struct(name: &'static str) deserialize_tuple(count: usize)
        deserialize_tuple_struct(name: &'static str, count: usize)
    }

    fn deserialize_newtype_struct<V: Visitor<'d>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_struct<V: Visitor<'d>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self)
    }

    fn deserialize_enum<V: Visitor<'d>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        visitor.visit_enum(self)
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

impl<'d> de::SeqAccess<'d> for Truncated<'d> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        let is_at_end = self.0.is_empty();
        match seed.deserialize(self) {
            Err(_) if is_at_end => Ok(None),
            field => field.map(Some),
        }
    }
}

impl<'d> de::EnumAccess<'d> for &mut Truncated<'d> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'d>>(self, seed: S) -> Result<(S::Value, Self), Error> {
        let index = u32::deserialize(&mut *self)?;
        Ok((seed.deserialize(U32Deserializer::<Error>::new(index))?, self))
    }
}

impl<'d> de::VariantAccess<'d> for &mut Truncated<'d> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'d>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'d>>(self, count: usize, visitor: V) -> Result<V::Value, Error> {
        de::Deserializer::deserialize_tuple(self, count, visitor)
    }

    fn struct_variant<V: Visitor<'d>>(self, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self)
    }
}
