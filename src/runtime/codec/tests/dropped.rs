//! Changes of a type that the generated ones lack, and large values.

use super::*;
use std::cell::Cell;
use std::collections::HashSet;

fn read_as<T: Serialize + DeserializeOwned>(old: &(impl Serialize + DeserializeOwned)) -> Result<T, String> {
    decode(&cbor(old)).map_err(|error| error.to_string())
}

#[track_caller]
fn assert_drops<T: Serialize + DeserializeOwned>(old: &(impl Serialize + DeserializeOwned), path: &str) {
    let Err(error) = read_as::<T>(old) else { panic!("`{path}` is dropped silently") };
    assert!(error.contains(&format!("at `{path}`")), "{error}");
}

#[test]
fn a_refusal_names_the_path_and_the_remedy() {
    data! { struct Account { balance: u64 } }
    let old = json!({"users": [{"balance": 1}, {"balance": 2, "limit": {"daily": 700}}]});
    assert_eq!(
        read_as::<BTreeMap<String, Vec<Account>>>(&old).unwrap_err(),
        "the type would drop the stored value at `users[1].limit`: keep its field or variant there, or add an alias if \
         it has been renamed"
    );
    assert!(read_as::<Account>(&json!({"balance": 1, "note": null})).is_ok());
    assert!(read_as::<Account>(&BTreeMap::from([("balance".to_string(), Some(1)), ("note".into(), None)])).is_ok());
    assert_drops::<Account>(&json!({"balance": 1, "tags": []}), "tags");
}

#[test]
fn entries_and_keys_are_not_merged() {
    data! {
        #[serde(from = "Vec<(u8, String)>", into = "Vec<(u8, String)>")] struct Pairs(HashMap<u8, String>);
        #[derive(Eq, Hash)] enum Known { Red, #[serde(alias = "Green")] Olive, #[serde(other)] Unknown }
        #[derive(Eq, Hash)] struct Key { id: u8 }
        #[derive(Eq, Hash)] struct OldKey { id: u8, region: u8 }
    }
    impl From<Vec<(u8, String)>> for Pairs {
        fn from(pairs: Vec<(u8, String)>) -> Self {
            Pairs(pairs.into_iter().collect())
        }
    }
    impl From<Pairs> for Vec<(u8, String)> {
        fn from(pairs: Pairs) -> Self {
            pairs.0.into_iter().collect()
        }
    }
    assert_drops::<Pairs>(&json!([[1, "a"], [2, "b"], [1, "c"]]), "[0][1]");
    assert_drops::<[HashSet<u8>; 1]>(&[vec![1_u8, 2, 1]], "[0]");
    assert_drops::<[BTreeSet<Option<u8>>; 1]>(&[vec![None::<u8>, None]], "[0]");
    assert!(read_as::<HashSet<u8>>(&vec![3_u8, 1, 2]).is_ok());
    assert_drops::<HashMap<Known, u8>>(&json!({"Red": 1, "Blue": 2}), "Blue");
    assert!(read_as::<HashMap<Known, u8>>(&json!({"Red": 1, "Green": 2})).is_ok());
    assert_drops::<HashMap<Key, u8>>(&HashMap::from([(OldKey { id: 1, region: 2 }, 3)]), "[key of entry 0].region");
}

#[test]
fn a_default_that_is_never_the_same_hides_nothing() {
    thread_local!(static NEXT: Cell<u64> = const { Cell::new(0) });
    fn fresh() -> u64 {
        NEXT.replace(NEXT.get() + 1)
    }
    data! { struct New { #[serde(default = "fresh")] id: u64, #[serde(alias = "name")] title: String } }
    assert!(read_as::<New>(&json!({"name": "a"})).is_ok());
    assert_drops::<New>(&json!({"name": "a", "limit": 7}), "limit");
}

#[test]
fn a_type_may_reject_a_probe_with_a_panic() {
    fn even<'d, D: serde::Deserializer<'d>>(deserializer: D) -> Result<u8, D::Error> {
        u8::deserialize(deserializer).inspect(|number| assert!(number.is_multiple_of(2)))
    }
    data! { struct New { #[serde(alias = "old", deserialize_with = "even")] new: u8 } }
    assert_eq!(read_as(&json!({"old": 4})), Ok(New { new: 4 }));
}

thread_local!(static DECODINGS: Cell<usize> = const { Cell::new(0) });

#[derive(Serialize)]
struct Counted<T>(T);

impl<'d, T: Deserialize<'d>> Deserialize<'d> for Counted<T> {
    fn deserialize<D: serde::Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        DECODINGS.set(DECODINGS.get() + 1);
        T::deserialize(deserializer).map(Counted)
    }
}

data! {
    #[serde(tag = "kind")]
    enum OldEvent { Kept { limit: u64, color: String }, Lost { limit: u64, color: String } }
    #[serde(tag = "kind")]
    enum NewEvent {
        Kept { #[serde(default, alias = "limit")] ceiling: u64, #[serde(alias = "color")] shade: Shade },
        Lost { #[serde(default)] ceiling: u64, #[serde(alias = "color")] shade: Shade },
    }
    enum Shade { Red }
}

fn events(count: u64) -> Vec<OldEvent> {
    (0..count).map(|limit| OldEvent::Kept { limit, color: "Red".into() }).collect()
}

#[test]
fn the_number_of_decodings_does_not_grow_with_the_records() {
    let decodings = |count| {
        let by_name = HashMap::<_, _>::from_iter((0..).map(|id: u32| format!("user {id}")).zip(events(count)));
        DECODINGS.set(0);
        read_as::<Counted<HashMap<String, NewEvent>>>(&by_name).unwrap();
        DECODINGS.get()
    };
    let few = decodings(1_000);
    assert!(few <= 12 && decodings(5_000) <= 12, "{few}");
}

#[test]
fn one_dropped_value_is_found_among_many_that_have_an_alias() {
    for limit in [0, 700] {
        let mut old = events(2_000);
        old[1_234] = OldEvent::Lost { limit, color: "Red".into() };
        assert_drops::<Vec<NewEvent>>(&old, "[1234].limit");
    }
}
