//! A digest of a value that is the same in every process, although hash maps and hash sets iterate in any order.
//!
//! serde does not say whether the order of a sequence matters. It counts here only in a `Vec` or `VecDeque` that is
//! stored in the value, rather than built by a `Serialize` implementation, which may have collected it from a hash map.

use super::Error;
use crate::runtime::env::stack::StackLimit;
use serde::{Deserialize, Serialize, ser};
use std::any::type_name;

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(in crate::runtime) struct Digest {
    /// Treats every sequence as a multiset.
    content: u64,
    order: u64,
    /// The number of elements that `order` covers. Type names and addresses can differ between builds.
    ordered: u64,
}

impl Digest {
    #[inline(never)]
    pub fn of<T: Serialize>(value: &T) -> Result<Self, Error> {
        // The two frames put `start` between the value and its temporaries.
        #[inline(never)]
        fn run<T: Serialize>(hasher: Hasher, value: &T) -> Result<Digest, Error> {
            value.serialize(hasher)
        }
        let limit = StackLimit::for_writing();
        let (holder, start) = (type_name::<T>(), (&raw const limit).addr());
        run(Hasher { holder, is_stored: true, start, limit }, value)
    }

    #[inline]
    pub fn from_number(content: u64) -> Self {
        Digest { content, ..Digest::default() }
    }

    pub fn matches(&self, other: &Self) -> bool {
        self.content == other.content && (self.order == other.order || self.ordered != other.ordered)
    }

    /// Adds a child. The order of the calls does not matter.
    #[inline]
    pub fn insert(&mut self, key: u64, child: Self) {
        let content = mix(mix(key) ^ child.content);
        self.content = self.content.wrapping_add(content);
        if child.ordered > 0 {
            self.order = self.order.wrapping_add(mix(content ^ child.order));
            self.ordered += child.ordered;
        }
    }
}

/// The output function of SplitMix64.
#[inline]
fn mix(value: u64) -> u64 {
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
    /// The type whose `Serialize` is running.
    holder: &'static str,
    is_stored: bool,
    /// The position of the stack when the digest began.
    start: usize,
    limit: StackLimit,
}

impl Hasher {
    #[inline]
    fn nested<T: Serialize + ?Sized>(self, value: &T) -> Result<Digest, Error> {
        if self.limit.is_exceeded() {
            return Err(Error::TooDeep);
        }
        let holder = type_name::<T>();
        let is_temporary = self.limit.covers(self.start, (&raw const *value).addr()) && holder.as_bytes()[0] != b'&';
        value.serialize(Hasher { holder, is_stored: self.is_stored && !is_temporary, ..self })
    }

    fn compound(self, variant: &str) -> Result<Compound, Error> {
        let digest = Digest::from_number(if variant.is_empty() { 0 } else { checksum(variant.as_bytes()) });
        Ok(Compound { hasher: self, digest, key: 0, is_ordered: false })
    }

    fn collection(self) -> Result<Compound, Error> {
        let path = self.holder.trim_start_matches('&').split('<').next().unwrap_or_default();
        let is_ordered = path.starts_with("alloc::") && (path.ends_with("::Vec") || path.ends_with("::VecDeque"));
        let is_standard = is_ordered || path.starts_with("alloc::collections") || path.starts_with("std::collections");
        let hasher = Hasher { is_stored: self.is_stored && is_standard, ..self };
        Ok(Compound { is_ordered: is_ordered && self.is_stored, ..hasher.compound("")? })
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
        self.collection()
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Compound, Error> {
        self.collection()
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
    is_ordered: bool,
}

impl Compound {
    fn element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        let child = self.hasher.nested(value)?;
        self.digest.insert(0, child);
        if self.is_ordered {
            self.digest.order = mix(self.digest.order ^ child.content);
            self.digest.ordered += 1;
        }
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

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BinaryHeap, HashMap, HashSet, VecDeque};

    fn matches<T: Serialize>(one: T, other: T) -> bool {
        Digest::of(&one).unwrap().matches(&Digest::of(&other).unwrap())
    }

    #[test]
    fn values_with_the_same_bytes_in_other_places_differ() {
        assert!(!matches(HashMap::from([('a', 1), ('b', 2)]), HashMap::from([('a', 2), ('b', 1)])));
        assert!(!matches((1, 2), (2, 1)) && !matches(1..2, 0..2) && !matches("ab", "ba"));
        assert!(!matches(None, Some(None::<u8>)) && !matches(Ok(0), Err(0)) && !matches(vec![0], vec![0, 0]));
        assert!(!matches((vec![1, 2], 0), (vec![2, 1], 0)));
        let queues = |queue| HashMap::from([(7, Some(VecDeque::from(queue)))]);
        assert!(!matches(queues([1, 2]), queues([2, 1])));
    }

    #[test]
    fn the_order_of_a_hash_set_never_counts() {
        #[derive(Serialize)]
        struct Listed(Vec<u8>);
        #[derive(Clone, Serialize)]
        #[serde(into = "Listed")]
        struct Converted(HashSet<u8>);
        impl From<Converted> for Listed {
            fn from(set: Converted) -> Self {
                Listed(Vec::from_iter(set.0))
            }
        }
        struct Grouped(HashSet<u8>);
        impl Serialize for Grouped {
            fn serialize<S: ser::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                BTreeMap::from([(0, Vec::from_iter(&self.0))]).serialize(serializer)
            }
        }
        let set = || HashSet::<u8>::from_iter(0..50);
        let map = || HashMap::<_, _>::from_iter((0..50).map(|key| (key, vec![set()])));
        let value = || (map(), BinaryHeap::from_iter(set()), vec![Converted(set())], Grouped(set()));
        assert!(matches(value(), value()) && matches(Converted(set()), Converted(set())));
        assert!(matches(f64::NAN, -f64::NAN));
    }

    /// Replicas of different releases compare it. The value was computed from the definition in Python.
    #[test]
    fn the_digest_is_stable() {
        let Digest { content, order, ordered } = Digest::of(&("a", Vec::from_iter(Some(1..2)))).unwrap();
        assert_eq!((content, order, ordered), (0x342a_0549_56da_ea6e, 0x5617_a596_d12d_19ce, 1));
    }
}
