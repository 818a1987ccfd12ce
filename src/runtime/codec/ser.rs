//! Serializes to CBOR.

use super::{BYTE_ARRAY, Error, SOME, by_encoding};
use crate::copies;
use crate::runtime::env::Tunable;
use crate::runtime::env::stack::StackLimit;
use crate::signature::is_hash_container;
use crate::signature::map_order::sort_key;
use minicbor::data::Tag;
use serde::ser::{self, Serialize, SerializeMap, SerializeSeq};
use std::convert::Infallible;
use std::mem::take;
use std::ops::Range;

/// The bytes that are collected for a sink.
const BLOCK: Tunable<usize> = Tunable::new("codec block", 32 << 10, 16..=4096);

type Encoder = minicbor::Encoder<Buffer>;

/// The writes of minicbor's own `Vec` are not inlined, and most are of one byte.
struct Buffer(Vec<u8>);

impl minicbor::encode::Write for Buffer {
    type Error = Infallible;

    #[inline]
    fn write_all(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
        self.0.extend_from_slice(bytes);
        Ok(())
    }
}

/// Gets the name of an enum, and the position and the name of its variant.
type VariantObserver<'s> = &'s mut dyn FnMut(&'static str, u32, &str);

/// The collections whose entries are sorted. Each kind includes the earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sorted {
    Nothing,
    /// They become arrays of their entries' encodings, which cannot be decoded again.
    HashContainers,
    /// Maps without a length. A struct with flattened fields is written as one.
    FlattenedFields,
    AllMaps,
}

pub(super) struct Writer<'s> {
    encoder: Encoder,
    sink: Option<&'s mut dyn FnMut(&[u8])>,
    /// The value of [`BLOCK`], which each item needs.
    block: usize,
    /// The number of `Some`s around the next item.
    somes: usize,
    /// The length of a sequence that is held back, because its elements so far are the `u8`s in `held`.
    held_length: Option<Option<usize>>,
    held: Vec<u8>,
    varying: Option<Range<usize>>,
    limit: StackLimit,
    sorted: Sorted,
    marks_collections: bool,
    on_variant: Option<VariantObserver<'s>>,
}

impl<'s> Writer<'s> {
    /// With a `sink`, the bytes go there instead of staying in the buffer.
    pub fn new(mut buffer: Vec<u8>, sink: Option<&'s mut dyn FnMut(&[u8])>) -> Self {
        buffer.clear();
        let (encoder, limit) = (Encoder::new(Buffer(buffer)), StackLimit::for_writing());
        Writer {
            encoder,
            block: if sink.is_some() { BLOCK.get() } else { 0 },
            sink,
            somes: 0,
            held_length: None,
            held: Vec::new(),
            varying: None,
            limit,
            sorted: Sorted::Nothing,
            marks_collections: false,
            on_variant: None,
        }
    }

    /// Allows any depth that can be read.
    pub fn for_reading(self) -> Self {
        Writer { limit: StackLimit::for_reading(), ..self }
    }

    /// The writer must have no sink.
    pub fn sorting(self, sorted: Sorted) -> Self {
        Writer { sorted, ..self }
    }

    /// Gives sequences and maps an indefinite length, and only them. No tuple is written as a byte array.
    #[cfg(feature = "simulation")]
    pub fn marking_collections(self) -> Self {
        Writer { marks_collections: true, ..self }
    }

    pub fn observing_variants(self, observer: VariantObserver<'s>) -> Self {
        Writer { on_variant: Some(observer), ..self }
    }

    /// Returns the buffer, and the place of the first varying field.
    pub fn write<T: Serialize>(mut self, value: &T) -> Result<(Vec<u8>, Option<Range<usize>>), Error> {
        value.serialize(&mut self)?;
        self.drain(0);
        Ok((self.encoder.into_writer().0, self.varying))
    }

    fn drain(&mut self, threshold: usize) {
        if let Some(sink) = self.sink.as_mut().filter(|_| self.encoder.writer().0.len() > threshold) {
            self.encoder.writer().0.chunks(2 * self.block).for_each(sink);
            self.encoder.writer_mut().0.clear();
        }
    }

    /// Prepares for an item that is not a held byte.
    #[inline]
    fn item(&mut self) -> Result<&mut Encoder, Error> {
        self.somes = 0;
        if self.held_length.is_some() || self.sink.is_some() {
            self.release()?;
        }
        Ok(&mut self.encoder)
    }

    fn release(&mut self) -> Result<(), Error> {
        if let Some(length) = self.held_length.take() {
            match length {
                Some(length) => self.encoder.array(length as u64)?,
                None => self.encoder.begin_array()?,
            };
            self.held.drain(..).try_for_each(|byte| self.encoder.u8(byte).map(drop))?;
        }
        self.drain(self.block);
        Ok(())
    }

    /// Prepares for null or undefined, which would hide the `Some`s around them.
    fn empty_item(&mut self) -> Result<&mut Encoder, Error> {
        let somes = take(&mut self.somes);
        Ok((0..somes).try_fold(self.item()?, |encoder, _| encoder.tag(Tag::new(SOME)))?)
    }

    #[inline]
    fn nested<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        if self.limit.is_exceeded() { Err(Error::TooDeep) } else { value.serialize(self) }
    }

    #[inline]
    fn observe(&mut self, enumeration: &'static str, position: u32, name: &str) {
        if let Some(observer) = &mut self.on_variant {
            observer(enumeration, position, name);
        }
    }

    fn variant(&mut self, enumeration: &'static str, position: u32, name: &str) -> Result<&mut Self, Error> {
        self.observe(enumeration, position, name);
        self.item()?.map(1)?.str(name)?;
        Ok(self)
    }

    fn hash_container(&mut self, entries: impl Iterator<Item: Serialize>) -> Result<(), Error> {
        if self.limit.is_exceeded() {
            return Err(Error::TooDeep);
        }
        let Writer { limit, sorted, .. } = *self;
        let writer = || Writer { limit, sorted, ..Writer::new(Vec::new(), None) };
        let entries = entries.map(|entry| Ok(writer().write(&entry)?.0)).collect::<Result<Vec<_>, Error>>()?;
        self.write_sorted(entries)
    }

    fn write_sorted(&mut self, mut entries: Vec<Vec<u8>>) -> Result<(), Error> {
        entries.sort_unstable();
        self.item()?.array(entries.len() as u64)?;
        entries.iter().try_for_each(|entry| Ok(self.encoder.bytes(entry)?.ok()?))
    }

    /// Sorts the entries at the end of the buffer, by their sort keys and then by their bytes.
    fn sort_entries(&mut self, entries: &[MapEntry]) {
        let bytes = &mut self.encoder.writer_mut().0;
        let ends = entries.iter().skip(1).map(|next| next.start).chain([bytes.len()]);
        let mut ranked =
            Vec::from_iter(entries.iter().zip(ends).map(|(it, end)| (&it.sort_key, &bytes[it.start..end])));
        if !ranked.is_sorted() {
            ranked.sort_unstable();
            let sorted = Vec::from_iter(ranked.into_iter().map(|(_, entry)| entry)).concat();
            bytes[entries[0].start..].copy_from_slice(&sorted);
        }
    }
}

fn exact_length(items: &impl Iterator) -> Option<usize> {
    let (least, most) = items.size_hint();
    most.filter(|most| *most == least)
}

impl From<minicbor::encode::Error<Infallible>> for Error {
    fn from(error: minicbor::encode::Error<Infallible>) -> Self {
        Error::new(&error)
    }
}

macro_rules! scalars {
    ($($method:ident $write:ident $type:ty;)*) => {$(
        fn $method(self, value: $type) -> Result<(), Error> {
            Ok(self.item()?.$write(value)?.ok()?)
        }
    )*};
}

impl<'w, 's> ser::Serializer for &'w mut Writer<'s> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Compound<'w, 's>;
    type SerializeTuple = Compound<'w, 's>;
    type SerializeTupleStruct = Compound<'w, 's>;
    type SerializeTupleVariant = Compound<'w, 's>;
    type SerializeMap = Map<'w, 's>;
    type SerializeStruct = Compound<'w, 's>;
    type SerializeStructVariant = Compound<'w, 's>;

    scalars! {
        serialize_bool bool bool; serialize_str str &str; serialize_bytes bytes &[u8];
        serialize_i8 i8 i8; serialize_i16 i16 i16; serialize_i32 i32 i32; serialize_i64 i64 i64;
        serialize_u16 u16 u16; serialize_u32 u32 u32; serialize_i128 i128 i128; serialize_u128 u128 u128;
        serialize_f32 f32 f32; serialize_f64 f64 f64;
    }

    #[inline]
    fn serialize_u8(self, value: u8) -> Result<(), Error> {
        if self.held_length.is_none() {
            return self.serialize_u16(value.into());
        }
        self.somes = 0;
        self.held.push(value);
        Ok(())
    }

    fn serialize_u64(self, value: u64) -> Result<(), Error> {
        let start = self.item()?.writer().0.len();
        let end = self.encoder.u64(value)?.writer().0.len();
        if copies::is_varying() {
            self.varying.get_or_insert(start..end);
        }
        Ok(())
    }

    fn serialize_char(self, value: char) -> Result<(), Error> {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_none(self) -> Result<(), Error> {
        Ok(self.empty_item()?.null()?.ok()?)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        self.somes += 1;
        self.nested(value)
    }

    fn serialize_unit(self) -> Result<(), Error> {
        Ok(self.empty_item()?.undefined()?.ok()?)
    }

    fn serialize_unit_struct(self, _: &str) -> Result<(), Error> {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, enumeration: &'static str, position: u32, name: &str) -> Result<(), Error> {
        self.observe(enumeration, position, name);
        self.serialize_str(name)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &str, value: &T) -> Result<(), Error> {
        if self.sorted != Sorted::HashContainers || name != by_encoding::NAME {
            return self.nested(value);
        }
        self.release()?;
        self.sorted = Sorted::FlattenedFields;
        self.nested(value)?;
        self.sorted = Sorted::HashContainers;
        Ok(())
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        enumeration: &'static str,
        position: u32,
        name: &str,
        value: &T,
    ) -> Result<(), Error> {
        self.variant(enumeration, position, name)?.nested(value)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Compound<'w, 's>, Error> {
        let length = length.filter(|_| !self.marks_collections);
        self.item()?;
        self.held_length = Some(length);
        Ok(Compound { writer: self, has_length: length.is_some() })
    }

    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Result<(), Error> {
        let mut items = items.into_iter();
        if self.sorted >= Sorted::HashContainers && is_hash_container::<I>() {
            return self.hash_container(items);
        }
        let mut sequence = self.serialize_seq(exact_length(&items))?;
        items.try_for_each(|item| sequence.serialize_element(&item))?;
        sequence.finish()
    }

    fn collect_map<K: Serialize, V: Serialize, I: IntoIterator<Item = (K, V)>>(self, entries: I) -> Result<(), Error> {
        let mut entries = entries.into_iter();
        if self.sorted >= Sorted::HashContainers && is_hash_container::<I>() {
            return self.hash_container(entries);
        }
        let mut map = self.serialize_map(exact_length(&entries))?;
        entries.try_for_each(|(key, value)| map.serialize_entry(&key, &value))?;
        SerializeMap::end(map)
    }

    fn serialize_tuple(self, length: usize) -> Result<Compound<'w, 's>, Error> {
        if !self.marks_collections {
            return self.serialize_seq(Some(length));
        }
        self.item()?.array(length as u64)?;
        Ok(Compound { writer: self, has_length: true })
    }

    fn serialize_tuple_struct(self, _: &str, length: usize) -> Result<Compound<'w, 's>, Error> {
        self.serialize_tuple(length)
    }

    fn serialize_tuple_variant(
        self,
        enumeration: &'static str,
        position: u32,
        name: &str,
        length: usize,
    ) -> Result<Compound<'w, 's>, Error> {
        self.variant(enumeration, position, name)?.serialize_tuple(length)
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Map<'w, 's>, Error> {
        let length = length.filter(|_| !self.marks_collections);
        match length {
            Some(length) => self.item()?.map(length as u64)?,
            None => self.item()?.begin_map()?,
        };
        let kind = if length.is_some() { Sorted::AllMaps } else { Sorted::FlattenedFields };
        let entries = (self.sorted >= kind).then(Vec::new);
        Ok(Map { compound: Compound { writer: self, has_length: length.is_some() }, entries })
    }

    fn serialize_struct(self, _: &str, length: usize) -> Result<Compound<'w, 's>, Error> {
        self.item()?.map(length as u64)?;
        Ok(Compound { writer: self, has_length: true })
    }

    fn serialize_struct_variant(
        self,
        enumeration: &'static str,
        position: u32,
        name: &str,
        length: usize,
    ) -> Result<Compound<'w, 's>, Error> {
        self.variant(enumeration, position, name)?.serialize_struct("", length)
    }
}

/// A sequence or a map.
pub(super) struct Compound<'w, 's> {
    writer: &'w mut Writer<'s>,
    has_length: bool,
}

impl Compound<'_, '_> {
    fn finish(self) -> Result<(), Error> {
        let writer = self.writer;
        if !writer.held.is_empty() {
            writer.held_length = None;
            writer.encoder.tag(Tag::new(BYTE_ARRAY))?.bytes(&writer.held)?;
            writer.held.clear();
        } else if self.has_length {
            writer.item()?;
        } else {
            writer.item()?.end()?;
        }
        Ok(())
    }
}

pub(super) struct Map<'w, 's> {
    compound: Compound<'w, 's>,
    /// `None` unless the map is sorted.
    entries: Option<Vec<MapEntry>>,
}

struct MapEntry {
    /// Its position in the buffer.
    start: usize,
    /// It is empty in a map without a length, which Synod 0.1.1 has sorted by the bytes of its entries.
    sort_key: Vec<u8>,
}

impl SerializeMap for Map<'_, '_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        let Compound { writer, has_length } = &mut self.compound;
        let start = writer.encoder.writer().0.len();
        // This comes first, because it refuses a key that is too deep.
        writer.nested(key)?;
        if let Some(entries) = &mut self.entries {
            entries.push(MapEntry { start, sort_key: if *has_length { sort_key(key) } else { Vec::new() } });
        }
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.compound.writer.nested(value)
    }

    fn end(self) -> Result<(), Error> {
        if let Some(entries) = &self.entries {
            self.compound.writer.sort_entries(entries);
        }
        self.compound.finish()
    }
}

macro_rules! compounds {
    ($($trait:ident $($method:ident($($name:ident)?))*;)*) => {$(
        impl ser::$trait for Compound<'_, '_> {
            type Ok = ();
            type Error = Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $($name: &str,)? value: &T) -> Result<(), Error> {
                $($name.serialize(&mut *self.writer)?;)?
                self.writer.nested(value)
            })*

            fn end(self) -> Result<(), Error> {
                self.finish()
            }
        }
    )*};
}

compounds! {
    SerializeSeq serialize_element();
    SerializeTuple serialize_element();
    SerializeTupleStruct serialize_field();
    SerializeTupleVariant serialize_field();
    SerializeStruct serialize_field(name);
    SerializeStructVariant serialize_field(name);
}
