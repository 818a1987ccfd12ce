//! Generates pairs of an old and a new type, and values of the old one.
//!
//! A type is a tree of [`Form`]s with a [`Change`] at each leaf. Serde's derives read and write each node, and only
//! the choice of a node's derive is made at run time. The oracles look at the generated values, never at an encoding.

use super::*;
use crate::random::Random;
use serde::Deserializer;
use std::cell::RefCell;
use std::collections::{HashSet, VecDeque};
use std::hash::{BuildHasherDefault, DefaultHasher, Hash, Hasher};
use std::rc::Rc;

const SEEDS: u64 = 1500;

#[derive(Debug)]
enum Type {
    Leaf(Change),
    Branch(Form, [Rc<Type>; 2]),
}

thread_local! {
    /// The type of the node that is being decoded.
    static TYPE: RefCell<Rc<Type>> = RefCell::new(Rc::new(Type::Leaf(Change::Same)));
}

macro_rules! derived {
    ($($item:item)*) => {$(#[derive(Serialize, Deserialize)] $item)*};
}

/// Declares the kinds of nodes, and the Rust type of each.
macro_rules! nodes {
    (forms { $($form:ident: $branch:ty,)* } changes { $($change:ident: $leaf:ty,)* }) => {
        #[derive(Clone, Copy, Debug)]
        enum Form { $($form,)* }
        const FORMS: &[Form] = &[$(Form::$form,)*];

        #[derive(Clone, Copy, Debug)]
        enum Change { $($change,)* }
        const CHANGES: &[Change] = &[$(Change::$change,)*];

        #[derive(Serialize)]
        #[serde(untagged)]
        enum Node { $($form($branch),)* $($change($leaf),)* Former(Holder) }

        impl<'d> Deserialize<'d> for Node {
            fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
                match *TYPE.with_borrow(Rc::clone) {
                    $(Type::Branch(Form::$form, _) => Deserialize::deserialize(deserializer).map(Node::$form),)*
                    $(Type::Leaf(Change::$change) => Deserialize::deserialize(deserializer).map(Node::$change),)*
                }
            }
        }
    };
}

nodes! {
    forms {
        Tuple: (Child<0>, Child<1>),
        Sequence: Vec<Child<0>>,
        HashedMap: HashMap<String, Child<0>>,
        HashedSet: HashSet<Keyed>,
        External: Vec<External>,
        Internal: Vec<Internal>,
        Adjacent: Vec<Adjacent>,
        Untagged: Vec<Untagged>,
        Flattened: Flattened,
        Renamed: Renamed,
    }
    changes {
        Same: Record,
        Added: With<Added>,
        Aliased: With<Aliased>,
        Sparse: With<Sparse>,
        Normalized: With<Normalized>,
        Removed: With<Removed>,
        Moved: With<Moved>,
        Misnamed: With<Misnamed>,
        Skipped: With<Skipped>,
        CatchAll: With<CatchAll>,
        Merged: With<Merged>,
    }
}

/// The first or the second child of the current type.
#[derive(Serialize)]
struct Child<const N: usize>(Box<Node>);

impl<'d, const N: usize> Deserialize<'d> for Child<N> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        let parent = TYPE.with_borrow(Rc::clone);
        let Type::Branch(_, children) = &*parent else { unreachable!("a leaf has no children") };
        TYPE.set(children[N].clone());
        let node = Node::deserialize(deserializer);
        TYPE.set(parent);
        node.map(|node| Child(node.into()))
    }
}

derived! {
    enum External { First(Child<0>), Second { inner: Child<1> } }
    #[serde(tag = "kind")] enum Internal { First { inner: Child<0> }, Second { inner: Child<1> } }
    #[serde(tag = "kind", content = "of")] enum Adjacent { First(Child<0>), Second(Child<1>) }
    #[serde(untagged)] enum Untagged { First { first: Child<0> }, Second { second: Child<1> } }
    struct Flattened { #[serde(flatten)] holder: Holder, other: Child<1> }
    struct Holder { inner: Child<0> }
    struct Renamed { #[serde(alias = "inner")] renamed: Child<0> }
    struct Keyed { id: u8, inner: Child<0> }

    /// The old type of every leaf.
    struct Record {
        name: String,
        limit: u64,
        color: Color,
        items: Vec<u16>,
        queue: VecDeque<u8>,
        cells: HashSet<(u8, u8)>,
        fixed: HashSet<u16, BuildHasherDefault<DefaultHasher>>,
    }
    #[derive(PartialEq)] enum Color { Red, Blue }

    struct With<T> { queue: Vec<u8>, cells: HashSet<(u8, u8)>, fixed: HashSet<u16>, #[serde(flatten)] rest: T }
    struct Added { name: String, limit: u64, color: Color, items: Vec<u64>, #[serde(default)] age: u8, n: Option<u8> }
    struct Aliased {
        #[serde(alias = "name")] title: String,
        #[serde(default, alias = "limit")] ceiling: u64,
        #[serde(alias = "color")] shade: Shade,
        #[serde(alias = "items")] list: Vec<u16>,
    }
    enum Shade { Red, #[serde(alias = "Blue")] Navy }
    struct Sparse {
        name: String,
        #[serde(default, skip_serializing_if = "is_zero")] limit: u64,
        color: Color,
        #[serde(default, skip_serializing_if = "Vec::is_empty")] items: Vec<u16>,
    }
    struct Normalized {
        #[serde(deserialize_with = "lowercase")] name: String,
        limit: u64,
        color: Color,
        items: Vec<u16>,
    }
    struct Removed { name: String, color: Color, items: Vec<u16> }
    struct Moved { name: String, color: Color, items: Vec<u16>, #[serde(default)] settings: Settings }
    #[derive(Default)] struct Settings { limit: u64 }
    struct Misnamed { name: String, #[serde(default)] ceiling: u64, color: Color, items: Vec<u16> }
    struct Skipped { name: String, #[serde(skip_deserializing)] limit: u64, color: Color, items: Vec<u16> }
    struct CatchAll { name: String, limit: u64, color: Known, items: Vec<u16> }
    enum Known { Red, #[serde(other)] Unknown }
    struct Merged { name: String, limit: u64, color: Color, items: HashSet<u16> }
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

fn lowercase<'d, D: Deserializer<'d>>(deserializer: D) -> Result<String, D::Error> {
    String::deserialize(deserializer).map(|text| text.to_lowercase())
}

impl PartialEq for Keyed {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl Eq for Keyed {}

impl Hash for Keyed {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.id.hash(hasher);
    }
}

impl Change {
    /// The oracle: returns the field whose value the new type would lose.
    fn loses(self, record: &Record) -> Option<&'static str> {
        match self {
            Change::Removed | Change::Moved | Change::Misnamed => Some("limit"),
            Change::Skipped if record.limit != 0 => Some("limit"),
            Change::CatchAll if record.color == Color::Blue => Some("color"),
            Change::Merged if BTreeSet::from_iter(&record.items).len() < record.items.len() => Some("items"),
            _ => None,
        }
    }
}

fn any_type(random: &mut Random, depth: usize, changes: &[Change]) -> Rc<Type> {
    Rc::new(if depth == 0 || random.below(5) == 0 {
        Type::Leaf(changes[random.below(changes.len())])
    } else {
        Type::Branch(FORMS[random.below(FORMS.len())], [(); 2].map(|()| any_type(random, depth - 1, changes)))
    })
}

/// Generates values of the old type. `visit` sees each record with its change, and may alter it.
struct Values<'v> {
    random: Random,
    is_old: bool,
    visit: &'v mut dyn FnMut(Change, &mut Record),
}

impl Values<'_> {
    fn record(&mut self, change: Change) -> Record {
        let random = &mut self.random;
        let mut record = Record {
            name: ["ann", "Bob", "EVE", ""][random.below(4)].into(),
            limit: [0, 0, 1, 700][random.below(4)],
            color: if random.below(3) == 0 { Color::Blue } else { Color::Red },
            items: (0..random.below(4)).map(|_| random.below(6) as u16).collect(),
            queue: (0..2 + random.below(2) as u8).collect(),
            cells: (0..random.below(4) as u8).map(|cell| (cell, 2 - cell)).collect(),
            fixed: (0..random.below(4) as u16).collect(),
        };
        (self.visit)(change, &mut record);
        record
    }

    fn node(&mut self, of: &Type) -> Node {
        let (form, types) = match of {
            Type::Leaf(change) => return Node::Same(self.record(*change)),
            Type::Branch(form, types) => (form, types),
        };
        let sides = Vec::from_iter((0..self.random.below(4)).map(|_| self.random.below(2) == 0));
        let ids = 0..sides.len() as u8;
        macro_rules! child {
            ($side:literal) => {
                Child::<$side>(self.node(&types[$side]).into())
            };
        }
        macro_rules! either {
            ($first:expr, $second:expr) => {
                sides.into_iter().map(|is_first| if is_first { $first } else { $second }).collect()
            };
        }
        match form {
            Form::Tuple => Node::Tuple((child!(0), child!(1))),
            Form::Sequence => Node::Sequence(ids.map(|_| child!(0)).collect()),
            Form::HashedMap => Node::HashedMap(ids.map(|id| (id.to_string(), child!(0))).collect()),
            Form::HashedSet => Node::HashedSet(ids.map(|id| Keyed { id, inner: child!(0) }).collect()),
            Form::External => {
                Node::External(either!(External::First(child!(0)), External::Second { inner: child!(1) }))
            }
            Form::Internal => {
                Node::Internal(either!(Internal::First { inner: child!(0) }, Internal::Second { inner: child!(1) }))
            }
            Form::Adjacent => Node::Adjacent(either!(Adjacent::First(child!(0)), Adjacent::Second(child!(1)))),
            Form::Untagged => {
                Node::Untagged(either!(Untagged::First { first: child!(0) }, Untagged::Second { second: child!(1) }))
            }
            Form::Flattened => Node::Flattened(Flattened { holder: Holder { inner: child!(0) }, other: child!(1) }),
            Form::Renamed if self.is_old => Node::Former(Holder { inner: child!(0) }),
            Form::Renamed => Node::Renamed(Renamed { renamed: child!(0) }),
        }
    }
}

fn sum_of_limits(value: &serde_json::Value) -> u64 {
    match value {
        serde_json::Value::Array(elements) => elements.iter().map(sum_of_limits).sum(),
        serde_json::Value::Object(fields) => {
            let own = ["limit", "ceiling"].iter().find_map(|name| fields.get(*name)?.as_u64());
            own.unwrap_or(0) + fields.values().map(sum_of_limits).sum::<u64>()
        }
        _ => 0,
    }
}

/// Returns whether the value is refused.
fn check_new_type(seed: u64) -> bool {
    let mut random = Random::new(seed);
    // At most one kind of change loses values, so that no refusal hides another.
    let mut changes = CHANGES[..5].to_vec();
    changes.extend([CHANGES[random.below(CHANGES.len())]; 2]);
    let new = any_type(&mut random, 3, &changes);
    // The suspects of a large value are probed in groups.
    let padding = " ".repeat(if seed.is_multiple_of(4) { 130 << 10 } else { 0 });
    let mut lost = None;
    let mut limits = 0;
    let visit = &mut |change: Change, record: &mut Record| {
        lost = lost.or(change.loses(record));
        limits += record.limit;
    };
    let old = Values { random, is_old: true, visit }.node(&new);
    let (stored, _) = Writer::new(Vec::new(), None).write(&(old, padding)).unwrap();
    TYPE.set(new.clone());
    match (decode::<(Node, String)>(&stored), lost) {
        (Ok((value, _)), None) => assert_eq!(sum_of_limits(&json!(value)), limits, "seed {seed}: {new:?}"),
        (Err(error), Some(field)) => assert!(error.to_string().contains(&format!(".{field}`")), "seed {seed}: {error}"),
        (Ok(_), Some(field)) => panic!("seed {seed}: {new:?} has dropped `{field}`"),
        (Err(error), None) => panic!("seed {seed}: {new:?} loses nothing, but {error}"),
    }
    lost.is_some()
}

/// Returns whether the state has a record, so that replicas could differ.
fn check_replicas(seed: u64) -> bool {
    let mut random = Random::new(seed);
    let of = any_type(&mut random, 3, &[Change::Same]);
    TYPE.set(of.clone());
    let mut records = 0;
    Values { random: Random::new(seed), is_old: false, visit: &mut |_, _| records += 1 }.node(&of);
    let chosen = random.below(records.max(1));
    // Each state has new hashers.
    let state = |alter: fn(&mut Record)| {
        let mut numbers = 0..;
        let visit = &mut |_, record: &mut Record| {
            if numbers.next() == Some(chosen) {
                alter(record);
            }
        };
        let state = Values { random: Random::new(seed), is_old: false, visit }.node(&of);
        (Digest::of(&state).unwrap(), specimen(state, |copy: Node| copy).order().unwrap())
    };
    let (digest, order) = state(|_| {});
    let (equal, equal_order) = state(|record| record.fixed.reserve(100));
    assert_eq!(digest, equal, "seed {seed}: {of:?}");
    assert_eq!(order, equal_order, "seed {seed}: {of:?}");
    if records > 0 {
        let (reordered, other_order) = state(|record| record.queue.swap(0, 1));
        assert_eq!(digest, reordered, "seed {seed}: {of:?}");
        assert_ne!(order, other_order, "seed {seed}: {of:?}");
        assert_ne!(digest, state(|record| record.limit += 1).0, "seed {seed}: {of:?}");
    }
    records > 0
}

#[test]
fn exactly_the_lost_values_and_the_real_differences_are_found() {
    let refused = (0..SEEDS).filter(|seed| check_new_type(*seed)).count() as u64;
    assert!((SEEDS / 10..SEEDS / 2).contains(&refused), "{refused}");
    assert!((0..SEEDS / 5).filter(|seed| check_replicas(*seed)).count() as u64 > SEEDS / 10);
}
