//! A digest of a value that is the same in every process, although hash maps and hash sets iterate in any order.
//!
//! serde does not say whether the order of a sequence matters, so digests match whatever the order is.

use super::Error;
use crate::runtime::env::stack::StackLimit;
use serde::{Serialize, ser};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Digest {
    /// Treats every sequence and map as a multiset. Replicas of all releases compare it.
    pub content: u64,
    /// The digest that a machine in memory has supplied.
    pub application: Option<u64>,
}

impl Digest {
    pub fn of<T: Serialize>(value: &T) -> Result<Self, Error> {
        value.serialize(Hasher { limit: StackLimit::for_writing() })
    }

    #[inline]
    pub fn from_number(content: u64) -> Self {
        Digest { content, ..Digest::default() }
    }

    /// Adds a child. The order of the calls does not matter.
    #[inline]
    pub fn insert(&mut self, key: u64, child: Self) {
        self.content = self.content.wrapping_add(mix(mix(key) ^ child.content));
    }
}

/// The output function of SplitMix64.
#[inline]
pub(super) fn mix(value: u64) -> u64 {
    let value = value.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let value = (value ^ value >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ value >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ value >> 31
}

fn checksum(bytes: &[u8]) -> u64 {
    (bytes.len() as u64) << 32 | u64::from(crc32fast::hash(bytes))
}

#[derive(Clone, Copy)]
struct Hasher {
    limit: StackLimit,
}

impl Hasher {
    #[inline]
    fn nested<T: Serialize + ?Sized>(self, value: &T) -> Result<Digest, Error> {
        if self.limit.is_exceeded() { Err(Error::TooDeep) } else { value.serialize(self) }
    }

    fn compound(self, variant: &str) -> Result<Compound, Error> {
        let digest = Digest::from_number(if variant.is_empty() { 0 } else { checksum(variant.as_bytes()) });
        Ok(Compound { hasher: self, digest, key: 0 })
    }
}

macro_rules! scalars {
    ($($method:ident($($name:tt: $type:ty),*) $number:expr;)*) => {$(
        #[inline]
        fn $method(self, $($name: $type),*) -> Result<Digest, Error> {
            Ok(Digest::from_number($number))
        }
    )*};
}

impl ser::Serializer for Hasher {
    type Ok = Digest;
    type Error = Error;
    type SerializeSeq = Compound;
    type SerializeTuple = Compound;
    type SerializeTupleStruct = Compound;
    type SerializeTupleVariant = Compound;
    type SerializeMap = Compound;
    type SerializeStruct = Compound;
    type SerializeStructVariant = Compound;

    // The bits of a computed NaN depend on the processor.
    scalars! {
        serialize_bool(it: bool) it.into(); serialize_char(it: char) it.into();
        serialize_u8(it: u8) it.into(); serialize_u16(it: u16) it.into();
        serialize_u32(it: u32) it.into(); serialize_u64(it: u64) it;
        serialize_i8(it: i8) it as u64; serialize_i16(it: i16) it as u64;
        serialize_i32(it: i32) it as u64; serialize_i64(it: i64) it as u64;
        serialize_u128(it: u128) checksum(&it.to_le_bytes()); serialize_i128(it: i128) checksum(&it.to_le_bytes());
        serialize_f32(it: f32) if it.is_nan() { u64::MAX } else { it.to_bits().into() };
        serialize_f64(it: f64) if it.is_nan() { u64::MAX } else { it.to_bits() };
        serialize_str(it: &str) checksum(it.as_bytes()); serialize_bytes(it: &[u8]) checksum(it);
        serialize_none() 0; serialize_unit() 0; serialize_unit_struct(_: &str) 0;
        serialize_unit_variant(_: &str, _: u32, name: &str) checksum(name.as_bytes());
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<Digest, Error> {
        self.serialize_newtype_variant("", 0, "", value)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Result<Digest, Error> {
        self.nested(value)
    }

    fn serialize_newtype_variant<T>(self, _: &str, _: u32, name: &str, value: &T) -> Result<Digest, Error>
    where
        T: Serialize + ?Sized,
    {
        let mut compound = self.compound(name)?;
        compound.positional(value).map(|()| compound.digest)
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Compound, Error> {
        self.compound("")
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Compound, Error> {
        self.compound("")
    }

    fn serialize_tuple(self, _: usize) -> Result<Compound, Error> {
        self.compound("")
    }

    fn serialize_tuple_struct(self, _: &str, _: usize) -> Result<Compound, Error> {
        self.compound("")
    }

    fn serialize_tuple_variant(self, _: &str, _: u32, name: &str, _: usize) -> Result<Compound, Error> {
        self.compound(name)
    }

    fn serialize_struct(self, _: &str, _: usize) -> Result<Compound, Error> {
        self.compound("")
    }

    fn serialize_struct_variant(self, _: &str, _: u32, name: &str, _: usize) -> Result<Compound, Error> {
        self.compound(name)
    }
}

struct Compound {
    hasher: Hasher,
    digest: Digest,
    /// The position of the next element, or the digest of the last key.
    key: u64,
}

impl Compound {
    fn element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.digest.insert(0, self.hasher.nested(value)?);
        Ok(())
    }

    fn positional<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.digest.insert(self.key, self.hasher.nested(value)?);
        self.key = self.key.wrapping_add(1);
        Ok(())
    }

    fn key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        self.hasher.nested(key).map(|digest| self.key = digest.content)
    }

    fn named<T: Serialize + ?Sized>(&mut self, name: &str, value: &T) -> Result<(), Error> {
        let child = self.hasher.nested(value)?;
        // A field that is empty or zero counts like a skipped one.
        if child.content != 0 {
            self.digest.insert(checksum(name.as_bytes()), child);
        }
        Ok(())
    }
}

macro_rules! compounds {
    ($($trait:ident $($method:ident($($name:ident)?) $target:ident)*;)*) => {$(
        impl ser::$trait for Compound {
            type Ok = Digest;
            type Error = Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $($name: &str,)? value: &T) -> Result<(), Error> {
                self.$target($($name,)? value)
            })*

            fn end(self) -> Result<Digest, Error> {
                Ok(self.digest)
            }
        }
    )*};
}

compounds! {
    SerializeSeq serialize_element() element;
    SerializeTuple serialize_element() positional;
    SerializeTupleStruct serialize_field() positional;
    SerializeTupleVariant serialize_field() positional;
    SerializeMap serialize_key() key serialize_value() positional;
    SerializeStruct serialize_field(name) named;
    SerializeStructVariant serialize_field(name) named;
}
