use super::*;
use crate::bytes::Bytes;
use proptest::collection::{btree_map, vec};
use proptest::prelude::*;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::IpAddr;

macro_rules! data {
    ($($item:item)*) => {$(#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)] $item)*};
}

mod digests;
mod dropped;
mod generated;

data! {
    struct Unit;
    struct Newtype(Option<u8>);
    struct Pair(u8, i8);
    struct Fields { flag: bool, letter: char }

    /// Has each of serde's 29 types.
    enum Any {
        Plain,
        Unsigned(u8, u16, u32, u64, u128),
        Signed(i8, i16, i32, i64, i128),
        Floats { single: f32, double: f64 },
        Strings(String, Bytes, Vec<Vec<u8>>),
        Options(Vec<Option<Option<()>>>, Option<Unit>, Vec<Option<Newtype>>),
        Structs((Pair, Fields)),
        List(Vec<Option<Any>>),
        Map(BTreeMap<(i8, Option<bool>), Any>),
    }
}

fn any_value() -> impl Strategy<Value = Any> {
    let floats = (any::<(u32, u64)>(), prop_oneof![Just(0), Just(0x7ff0_u16), Just(0x7f80)]);
    let leaf = prop_oneof![
        Just(Any::Plain),
        (any::<u128>(), 0..128)
            .prop_map(|(n, by)| n >> by)
            .prop_map(|n| Any::Unsigned(n as _, n as _, n as _, n as _, n)),
        (any::<i128>(), 0..128)
            .prop_map(|(n, by)| n >> by)
            .prop_map(|n| Any::Signed(n as _, n as _, n as _, n as _, n)),
        floats.prop_map(|((single, double), nan)| Any::Floats {
            single: f32::from_bits(single | u32::from(nan) << 16),
            double: f64::from_bits(double | u64::from(nan) << 48),
        }),
        (".*", vec(vec(any::<u8>(), 0..4), 0..4)).prop_map(|(text, all)| Any::Strings(text, all.concat().into(), all)),
        (vec(any::<Option<Option<()>>>(), 0..4), any::<bool>(), vec(any::<Option<Option<u8>>>(), 0..4)).prop_map(
            |(units, has, bytes)| {
                Any::Options(units, has.then_some(Unit), bytes.into_iter().map(|it| it.map(Newtype)).collect())
            }
        ),
        any::<(u8, i8, bool, char)>()
            .prop_map(|(a, b, flag, letter)| Any::Structs((Pair(a, b), Fields { flag, letter }))),
    ];
    leaf.prop_recursive(3, 30, 5, |inner| {
        prop_oneof![
            vec(prop::option::of(inner.clone()), 0..5).prop_map(Any::List),
            btree_map(any::<(i8, Option<bool>)>(), inner, 0..5).prop_map(Any::Map),
        ]
    })
}

fn cbor<T: Serialize + DeserializeOwned>(value: &T) -> Vec<u8> {
    let bytes = Encoding::Cbor.encode(value).unwrap();
    assert_eq!(Encoding::of(&bytes), Encoding::Cbor);
    bytes
}

fn survives<T: Serialize + DeserializeOwned + PartialEq + fmt::Debug>(value: T) {
    assert_eq!(decode::<T>(&cbor(&value)).unwrap(), value);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1000))]

    #[test]
    fn the_whole_data_model_survives_bit_for_bit(value in any_value(), block in 1..20_usize) {
        let bytes = cbor(&value);
        let bits = |value: &Any| postcard::to_vec(value).unwrap();
        let blocks = Input::of_blocks(bytes.chunks(block).map(Vec::from).collect());
        prop_assert_eq!(bits(&decode(&bytes).unwrap()), bits(&value));
        prop_assert_eq!(bits(&de::read(blocks, StackLimit::for_reading()).unwrap().0), bits(&value));
    }

    #[test]
    fn a_truncated_value_is_an_error_and_a_damaged_one_no_panic(value in any_value(), at: usize, byte: u8) {
        let mut bytes = cbor(&value);
        let at = at % bytes.len();
        prop_assert!(decode::<Any>(&bytes[..at]).is_err());
        bytes[at] = byte;
        let _ = (decode::<Any>(&bytes), decode::<serde_json::Value>(&bytes));
    }
}

#[test]
fn the_format_is_stable() {
    let value = (Fields { flag: true, letter: 'a' }, Some(None::<u8>), (), vec![200_u8], Ok::<_, ()>(-2));
    assert_eq!(cbor(&value), b"\x85\xa2dflag\xf5fletteraa\xd9SO\xf6\xf7\xd8\x40\x41\xc8\xa1bOk\x21");
}

data! {
    struct Sparse { #[serde(skip_serializing_if = "Option::is_none")] note: Option<String>, id: u8 }
    #[serde(tag = "kind")] enum Tagged<T> { Of(T) }
    #[serde(tag = "kind", content = "of")] enum Adjacent<T> { Nothing, Of(T) }
    #[serde(untagged)] enum Untagged<T> { Number(u8), Of(T) }
    struct Flat<T> { #[serde(flatten)] inner: T }
    struct Rich { address: IpAddr, patch: Option<Option<()>>, bytes: Vec<u8>, keys: HashMap<u64, Result<(), Unit>> }
}

#[test]
fn attributes_survive_and_are_refused_for_postcard() {
    fn needs_cbor<T: Serialize + DeserializeOwned + PartialEq + fmt::Debug>(value: T) {
        assert!(check_postcard::<Vec<T>>().is_err() && Encoding::Postcard.encode(&value).is_err(), "{value:?}");
        survives(value);
    }
    for patch in [None, Some(None), Some(Some(()))] {
        let keys = (0..50).map(|key| (key, Err(Unit))).collect();
        let rich = Rich { address: [127, 0, 0, 1].into(), patch, bytes: vec![1, 200], keys };
        needs_cbor(Tagged::Of(rich.clone()));
        needs_cbor([Adjacent::Nothing, Adjacent::Of(rich.clone())]);
        needs_cbor(Untagged::Of(rich.clone()));
        needs_cbor(Flat { inner: rich });
    }
    needs_cbor(Sparse { note: None, id: 7 });
    needs_cbor((json!({"a": [null, 1.5, -1, u64::MAX]}), Some(json!(null))));
    needs_cbor(crate::runtime::Vote::Yes);
    cbor(&serde_json::value::to_raw_value(&[1]).unwrap());
    check_postcard::<(Rich, Any)>().unwrap();
}

#[test]
fn a_type_that_only_postcard_reads_survives_and_one_that_nothing_reads_is_refused() {
    data! {
        #[serde(rename_all(serialize = "camelCase"))] struct Asymmetric { user_id: Option<u8> }
        struct Lossy { #[serde(skip_deserializing)] id: u8 }
    }
    let value = Asymmetric { user_id: Some(7) };
    assert_eq!(decode::<Asymmetric>(&Encoding::Cbor.encode_large(&value).unwrap().concat()).unwrap(), value);
    assert!(Encoding::Cbor.encode_large(&Lossy { id: 7 }).is_err());
}

#[test]
fn a_field_is_dropped_or_defaulted_only_as_the_type_declares() {
    data! {
        struct Removed { id: u8 }
        struct Renamed { remark: Option<String>, id: u8 }
        struct Required { note: String, id: u8, age: u8 }
        struct Declared { #[serde(default)] age: u8, id: u64, #[serde(alias = "note")] remark: String }
    }
    fn errors<T: Serialize + DeserializeOwned>() -> [Option<Error>; 3] {
        let old = || Sparse { note: Some("text".into()), id: 7 };
        [
            decode::<T>(&cbor(&old())).err(),
            decode::<Tagged<T>>(&cbor(&Tagged::Of(old()))).err(),
            decode::<Flat<T>>(&cbor(&Flat { inner: old() })).err(),
        ]
    }
    for (errors, field) in [(errors::<Removed>(), "note"), (errors::<Renamed>(), "note"), (errors::<Required>(), "age")]
    {
        errors.into_iter().for_each(|error| assert!(error.unwrap().to_string().contains(field)));
    }
    assert!(errors::<Declared>().iter().all(Option::is_none));
    assert!(decode::<(u8,)>(&cbor(&(1_u8, 2_u8))).is_err() && decode::<f32>(&cbor(&0.1_f64)).is_err());
}

#[test]
fn deep_values_are_errors() {
    data! { struct Chain(Option<Box<Chain>>); }
    let chain = |depth| (0..depth).fold(Chain(None), |chain, _| Chain(Some(chain.into())));
    survives(chain(200));
    let deep = std::mem::ManuallyDrop::new(Vec::from([chain(1_000_000)]));
    assert!(matches!(Encoding::Cbor.encode(&*deep), Err(Error::TooDeep)));
    assert!(matches!(Encoding::Postcard.encode_large(&*deep), Err(Error::TooDeep)));
    assert!(matches!(decode::<serde_json::Value>(&vec![0x81; 1_000_000]), Err(Error::TooDeep)));
}

#[test]
fn deep_values_that_serde_buffers_are_errors() {
    data! {
        #[serde(tag = "kind")] enum Expression { Leaf, Not { next: Box<Expression> } }
        #[serde(untagged)] enum Tree { Leaf(u8), Branch(Vec<Tree>) }
        struct Wide { next: Option<Box<Wide>>, #[serde(default)] padding: [u64; 32] }
    }
    fn accepted<T: Serialize + DeserializeOwned>(level: &[u8], leaf: &[u8]) -> [usize; 2] {
        // Without a limit, the stack overflows at a depth between 300 and 3,000, depending on the type and the build.
        let values = (100..4000).step_by(20).map(|depth| decode::<T>(&[&level.repeat(depth), leaf].concat()));
        let read = Vec::from_iter(values.filter(|value| !matches!(value, Err(Error::TooDeep))).map(Result::unwrap));
        [read.len(), read.iter().filter(|value| Encoding::Cbor.encode(*value).is_ok()).count()]
    }
    // The depths from 100 to 160.
    assert_eq!(accepted::<Expression>(b"\xa2dkindcNotdnext", b"\xa1dkinddLeaf"), [4, 4]);
    assert_eq!(accepted::<Tree>(b"\x81", b"\x01"), [4, 4]);
    assert_eq!(accepted::<Flat<Wide>>(b"\xa1dnext", b"\xf6"), [4, 4]);
    let wide = |next| Wide { next, padding: [0; 32] };
    let deep = (0..900).fold(wide(None), |next, _| wide(Some(next.into())));
    assert!(matches!(Encoding::Cbor.encode(&Flat { inner: deep }), Err(Error::TooDeep)));
}

#[test]
fn the_deepest_document_that_serde_json_parses_survives() {
    let parse = |depth| serde_json::from_str::<serde_json::Value>(&["[", "]"].map(|it| it.repeat(depth)).concat());
    assert!(parse(128).is_err());
    survives(vec![Some(Tagged::Of(BTreeMap::from([("document".to_owned(), parse(127).unwrap())])))]);
}

#[test]
fn a_large_value_has_the_same_bytes_in_small_blocks() {
    let value = Vec::from_iter((0..20).map(|size| ("é".repeat(1 << size), vec![7_u8; size])));
    let blocks = Encoding::Cbor.encode_large(&value).unwrap();
    assert!(blocks.iter().all(|block| block.len() <= 64 << 10) && blocks.concat() == cbor(&value));
}
