//! The order of a map's entries in the canonical encodings.
//!
//! It is the order that a derived `Ord` gives the keys. A `BTreeMap` therefore keeps the bytes that Synod 0.1.1 has
//! signed and hashed, which sorted no map unless it knew its type. The order must never change.

use super::is_hash_container;
use serde::ser::{self, Serialize, Serializer};
use std::fmt::Error;

/// Returns bytes that compare like the key. Different keys can have equal ones, so callers also compare the entries.
pub(crate) fn sort_key<K: Serialize + ?Sized>(key: &K) -> Vec<u8> {
    let mut writer = Writer(Vec::new());
    // The caller encodes the key too, and reports that error.
    let _ = key.serialize(&mut writer);
    writer.0
}

/// The byte before each element. A list that ends, or a field that is skipped, has [`ABSENT`] there and comes first.
const PRESENT: u8 = 1;
const ABSENT: u8 = 0;

struct Writer(Vec<u8>);

impl Writer {
    fn push(&mut self, byte: u8) -> Result<(), Error> {
        self.0.push(byte);
        Ok(())
    }

    fn element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.push(PRESENT)?;
        value.serialize(self)
    }

    fn variant(&mut self, position: u32) -> Result<&mut Self, Error> {
        self.serialize_u32(position)?;
        Ok(self)
    }

    fn sorted(&mut self, mut elements: Vec<Vec<u8>>) -> Result<(), Error> {
        elements.sort_unstable();
        for element in elements {
            self.push(PRESENT)?;
            self.0.extend(element);
        }
        self.push(ABSENT)
    }
}

/// Flipping the sign bit puts negative numbers first.
macro_rules! integers {
    ($($method:ident($Type:ty)),*) => {$(
        fn $method(self, value: $Type) -> Result<(), Error> {
            self.0.extend((value ^ <$Type>::MIN).to_be_bytes());
            Ok(())
        }
    )*};
}

impl<'w> Serializer for &'w mut Writer {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Map<'w>;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    integers!(serialize_i8(i8), serialize_i16(i16), serialize_i32(i32), serialize_i64(i64), serialize_i128(i128));
    integers!(serialize_u8(u8), serialize_u16(u16), serialize_u32(u32), serialize_u64(u64), serialize_u128(u128));

    fn is_human_readable(&self) -> bool {
        false
    }

    fn serialize_bool(self, value: bool) -> Result<(), Error> {
        self.push(value.into())
    }

    fn serialize_f32(self, value: f32) -> Result<(), Error> {
        self.serialize_f64(value.into())
    }

    fn serialize_f64(self, value: f64) -> Result<(), Error> {
        let bits = value.to_bits().cast_signed();
        self.serialize_i64(if bits < 0 { bits ^ i64::MAX } else { bits })
    }

    fn serialize_char(self, value: char) -> Result<(), Error> {
        self.serialize_u32(value.into())
    }

    fn serialize_str(self, value: &str) -> Result<(), Error> {
        self.serialize_bytes(value.as_bytes())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Result<(), Error> {
        self.0.reserve(2 * bytes.len() + 1);
        self.0.extend(bytes.iter().flat_map(|byte| [PRESENT, *byte]));
        self.push(ABSENT)
    }

    fn serialize_none(self) -> Result<(), Error> {
        self.push(ABSENT)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        self.element(value)
    }

    fn serialize_unit(self) -> Result<(), Error> {
        Ok(())
    }

    fn serialize_unit_struct(self, _: &str) -> Result<(), Error> {
        Ok(())
    }

    fn serialize_unit_variant(self, _: &str, position: u32, _: &str) -> Result<(), Error> {
        self.serialize_u32(position)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &str,
        position: u32,
        _: &str,
        value: &T,
    ) -> Result<(), Error> {
        value.serialize(self.variant(position)?)
    }

    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Result<(), Error> {
        if is_hash_container::<I>() {
            return self.sorted(items.into_iter().map(|item| sort_key(&item)).collect());
        }
        items.into_iter().try_for_each(|item| self.element(&item))?;
        self.push(ABSENT)
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: &str, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_variant(self, _: &str, position: u32, _: &str, _: usize) -> Result<Self, Error> {
        self.variant(position)
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Map<'w>, Error> {
        Ok(Map { writer: self, entries: Vec::new() })
    }

    fn serialize_struct(self, _: &str, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_struct_variant(self, _: &str, position: u32, _: &str, _: usize) -> Result<Self, Error> {
        self.variant(position)
    }
}

macro_rules! compounds {
    ($($Trait:ident $method:ident($($Name:ty)?);)*) => {$(
        impl ser::$Trait for &mut Writer {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $Name,)? value: &T) -> Result<(), Error> {
                self.element(value)
            }

            $(fn skip_field(&mut self, _: $Name) -> Result<(), Error> {
                self.push(ABSENT)
            })?

            fn end(self) -> Result<(), Error> {
                self.push(ABSENT)
            }
        }
    )*};
}

compounds! {
    SerializeSeq serialize_element();
    SerializeTuple serialize_element();
    SerializeTupleStruct serialize_field();
    SerializeTupleVariant serialize_field();
    SerializeStruct serialize_field(&str);
    SerializeStructVariant serialize_field(&str);
}

/// A map within a key.
struct Map<'w> {
    writer: &'w mut Writer,
    entries: Vec<Vec<u8>>,
}

impl ser::SerializeMap for Map<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        self.entries.push(sort_key(key));
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.entries.last_mut().ok_or(Error)?.extend(sort_key(value));
        Ok(())
    }

    fn end(self) -> Result<(), Error> {
        self.writer.sorted(self.entries)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::{btree_map, vec};
    use proptest::prelude::*;
    use serde::Serialize;
    use std::collections::{BTreeMap, HashMap, HashSet};

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
    enum Key {
        Unit,
        Number(i64),
        Texts(String, Option<char>),
        List(Vec<Key>),
        Map(BTreeMap<i8, bool>),
        Fields {
            #[serde(skip_serializing_if = "Option::is_none")]
            first: Option<u8>,
            last: u128,
        },
    }

    fn keys() -> impl Strategy<Value = Key> {
        let leaves = prop_oneof![
            Just(Key::Unit),
            any::<i64>().prop_map(Key::Number),
            ("[\0aé]{0,3}", any::<Option<char>>()).prop_map(|(text, letter)| Key::Texts(text, letter)),
            btree_map(-2..2_i8, any::<bool>(), 0..3).prop_map(Key::Map),
            any::<(Option<u8>, u128)>().prop_map(|(first, last)| Key::Fields { first, last }),
        ];
        leaves.prop_recursive(2, 8, 3, |keys| vec(keys, 0..3).prop_map(Key::List))
    }

    proptest! {
        #[test]
        fn keys_have_their_derived_order(mut keys in vec(keys(), 0..20)) {
            keys.sort();
            keys.dedup();
            prop_assert!(keys.is_sorted_by(|one, other| sort_key(one) < sort_key(other)));
        }

        #[test]
        fn floats_have_their_total_order(one: f64, other: f64) {
            prop_assert_eq!(sort_key(&one).cmp(&sort_key(&other)), one.total_cmp(&other));
        }
    }

    #[test]
    fn the_order_within_a_hash_container_does_not_count() {
        let key = || (HashSet::<u8>::from_iter(0..40), HashMap::<u8, u8>::from_iter((0..40).zip(0..)));
        assert_eq!(sort_key(&key()), sort_key(&key()));
    }
}
