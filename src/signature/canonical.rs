//! The canonical encoding that is signed: postcard, with the entries of hash sets and of all maps sorted.
//!
//! A verifier re-encodes the decoded value, and each hash container iterates in a different order. All other values,
//! and maps that are [in order](super::map_order), keep their postcard encoding, so that signatures from earlier
//! releases stay valid.

use super::is_hash_container;
use super::map_order::sort_key;
use serde::ser::{self, Serialize, SerializeMap, Serializer};

type Error = postcard::SerializerError<!, !>;

/// Returns bytes that are the same for equal values.
pub(crate) fn encode(value: &impl Serialize) -> Vec<u8> {
    bytes_of(value).expect("what nodes send can be written down")
}

/// Returns whether `is_valid` accepts the bytes of a value, or the unsorted ones that earlier releases signed.
pub(crate) fn verify(value: &impl Serialize, is_valid: impl Fn(&[u8]) -> bool) -> bool {
    let sorted = encode(value);
    is_valid(&sorted) || postcard::to_vec(value).is_ok_and(|unsorted| unsorted != sorted && is_valid(&unsorted))
}

fn bytes_of<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, Error> {
    let mut writer = Writer(Vec::new());
    value.serialize(&mut writer)?;
    Ok(writer.0)
}

struct Writer(Vec<u8>);

impl Writer {
    fn put(&mut self, value: impl Serialize) -> Result<&mut Self, Error> {
        postcard::to_extend(&value, &mut self.0)?;
        Ok(self)
    }

    fn collect<I: IntoIterator<Item: Serialize>>(&mut self, entries: I) -> Result<(), Error> {
        let mut entries = entries.into_iter();
        if is_hash_container::<I>() {
            let mut encoded = entries.map(|entry| bytes_of(&entry)).collect::<Result<Vec<_>, _>>()?;
            encoded.sort_unstable();
            self.put(encoded.len())?.0.extend(encoded.concat());
            return Ok(());
        }
        let (least, most) = entries.size_hint();
        self.serialize_seq(most.filter(|most| *most == least))?;
        entries.try_for_each(|entry| entry.serialize(&mut *self))
    }
}

macro_rules! primitives {
    ($($method:ident($Type:ty)),*) => {$(
        fn $method(self, value: $Type) -> Result<(), Error> {
            self.put(value).map(drop)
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

    primitives!(serialize_i8(i8), serialize_i16(i16), serialize_i32(i32), serialize_i64(i64), serialize_i128(i128));
    primitives!(serialize_u16(u16), serialize_u32(u32), serialize_u64(u64), serialize_u128(u128));
    primitives!(
        serialize_bool(bool),
        serialize_f32(f32),
        serialize_f64(f64),
        serialize_char(char),
        serialize_str(&str)
    );

    fn is_human_readable(&self) -> bool {
        false
    }

    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Result<(), Error> {
        self.collect(items)
    }

    fn collect_map<K: Serialize, V: Serialize, I: IntoIterator<Item = (K, V)>>(self, entries: I) -> Result<(), Error> {
        if is_hash_container::<I>() {
            return self.collect(entries);
        }
        let mut map = self.serialize_map(None)?;
        entries.into_iter().try_for_each(|(key, value)| map.serialize_entry(&key, &value))?;
        map.end()
    }

    fn serialize_u8(self, byte: u8) -> Result<(), Error> {
        self.0.push(byte);
        Ok(())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Result<(), Error> {
        self.put(bytes.len())?.0.extend(bytes);
        Ok(())
    }

    fn serialize_none(self) -> Result<(), Error> {
        self.serialize_u8(0)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        value.serialize(self.put(1_u8)?)
    }

    fn serialize_unit(self) -> Result<(), Error> {
        Ok(())
    }

    fn serialize_unit_struct(self, _: &str) -> Result<(), Error> {
        Ok(())
    }

    fn serialize_unit_variant(self, _: &str, index: u32, _: &str) -> Result<(), Error> {
        self.serialize_u32(index)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &str,
        index: u32,
        _: &str,
        value: &T,
    ) -> Result<(), Error> {
        value.serialize(self.put(index)?)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Self, Error> {
        self.put(length.ok_or(Error::SeqLengthUnknown)?)
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Map<'w>, Error> {
        Ok(Map { writer: self, entries: Vec::new() })
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: &str, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_struct(self, _: &str, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_variant(self, _: &str, index: u32, _: &str, _: usize) -> Result<Self, Error> {
        self.put(index)
    }

    fn serialize_struct_variant(self, _: &str, index: u32, _: &str, _: usize) -> Result<Self, Error> {
        self.put(index)
    }
}

/// The elements of each compound follow one another, without names or separators.
macro_rules! compounds {
    ($($Trait:ident { $($method:ident($($Name:ty)?)),* })*) => {$(
        impl ser::$Trait for &mut Writer {
            type Ok = ();
            type Error = Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $(_: $Name,)? value: &T) -> Result<(), Error> {
                value.serialize(&mut **self)
            })*

            fn end(self) -> Result<(), Error> {
                Ok(())
            }
        }
    )*};
}

compounds! {
    SerializeSeq { serialize_element() }
    SerializeTuple { serialize_element() }
    SerializeTupleStruct { serialize_field() }
    SerializeTupleVariant { serialize_field() }
    SerializeStruct { serialize_field(&str) }
    SerializeStructVariant { serialize_field(&str) }
}

struct Map<'w> {
    writer: &'w mut Writer,
    /// The sort key and the bytes of each entry.
    entries: Vec<(Vec<u8>, Vec<u8>)>,
}

impl SerializeMap for Map<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        self.entries.push((sort_key(key), bytes_of(key)?));
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        let (_, entry) = self.entries.last_mut().expect("a value follows its key");
        entry.extend(bytes_of(value)?);
        Ok(())
    }

    fn end(mut self) -> Result<(), Error> {
        self.entries.sort_unstable();
        self.writer.put(self.entries.len())?;
        self.writer.0.extend(self.entries.into_iter().flat_map(|(_, entry)| entry));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bytes::Bytes;
    use stateright::util::{HashableHashMap, HashableHashSet};
    use std::collections::{BTreeMap, HashSet};

    #[derive(serde::Serialize)]
    enum Shape {
        Unit,
        Newtype(Wrapper),
        Tuple(i8, Pair),
        Struct { empty: Empty, bytes: Bytes },
    }

    #[derive(serde::Serialize)]
    struct Wrapper(Option<u16>);

    #[derive(serde::Serialize)]
    struct Pair(char, Option<()>);

    #[derive(serde::Serialize)]
    struct Empty;

    #[test]
    fn a_value_without_hash_containers_has_the_bytes_of_postcard() {
        let shapes = vec![
            Shape::Unit,
            Shape::Newtype(Wrapper(Some(300))),
            Shape::Tuple(-3, Pair('é', None)),
            Shape::Struct { empty: Empty, bytes: Bytes::from([200; 200]) },
        ];
        let numbers = (true, -300_i16, i32::MIN, -1_i64, i128::MAX, 255_u8, u32::MAX, u128::MAX, 1.5_f32, 2.5_f64);
        // Sorted by their bytes, these keys would change places.
        let map = BTreeMap::from([(129_u64, "a"), (256, "b")]);
        let value = (shapes, numbers, map, std::time::Duration::MAX, std::net::Ipv4Addr::LOCALHOST, [3, 1, 2]);
        assert_eq!(encode(&value), postcard::to_vec(&value).unwrap());
    }

    #[test]
    fn equal_hash_containers_have_equal_bytes_at_any_depth() {
        let value = |last: u32| {
            let set = |key: u32| HashableHashSet::<u32>::from_iter(key..last);
            Some(vec![HashableHashMap::<u32, _>::from_iter((0..40).map(|key| (key, set(key))))])
        };
        assert_eq!(encode(&value(50)), encode(&value(50)));
        assert_ne!(encode(&value(50)), encode(&value(51)));
    }

    #[test]
    fn a_map_of_any_type_is_sorted() {
        struct Converted(Vec<i16>);
        impl Serialize for Converted {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_map(self.0.iter().map(|key| (key, ())))
            }
        }
        let sorted = postcard::to_vec(&BTreeMap::from([(-300_i16, ()), (1, ()), (200, ())])).unwrap();
        assert_eq!(encode(&Converted(vec![200, -300, 1])), sorted);
    }

    #[test]
    fn a_list_of_sets_keeps_its_order() {
        let list = |items: [u8; 2]| Vec::from(items.map(|item| HashSet::from([item])));
        assert_ne!(encode(&list([1, 2])), encode(&list([2, 1])));
    }

    #[test]
    fn bytes_in_the_order_of_iteration_are_still_accepted() {
        let set = HashSet::<u32>::from_iter(0..100);
        let signed = postcard::to_vec(&set).unwrap();
        assert!(
            verify(&set, |bytes| bytes == signed)
                && !verify(&HashSet::<u32>::from_iter(1..101), |bytes| bytes == signed)
        );
    }
}
