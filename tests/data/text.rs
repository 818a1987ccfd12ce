//! The size of a text, and the texts of earlier releases.

use super::transmitted;
use synod::crdt::text::{Position, Text, Update};
use synod::crdt::{Splice, Versioned};
use synod::patch::Patch;
use synod::random::Random;
use synod::runtime::transport::size_on_wire;

/// Returns the index of the next edit, given the length of the text and the index of the previous edit.
type Place = fn(usize, usize, &mut Random) -> usize;

#[test]
fn sizes_are_linear_wherever_edits_are_made() {
    let places: [(&str, Place); 6] = [
        ("top", |_, _, _| 0),
        ("bottom", |length, _, _| length),
        ("backwards", |length, _, _| length.min(1)),
        ("middle", |length, _, _| length / 2),
        ("beside the last", |length, last, random| length.min(last + random.below(2))),
        ("anywhere", |length, _, random| random.below(length + 1)),
    ];
    const EDITS: u64 = 2_400;
    for ((name, place), typed) in places.into_iter().flat_map(|place| [(place, "x"), (place, "xy")]) {
        let (mut copies, mut random) = ([(); 2].map(|()| Versioned::new(Text::default())), Random::new(1));
        let (mut index, mut halfway, mut sent) = (0, [0; 2], 0);
        let sizes = |copy: &Versioned<Text>, sent| [size_on_wire(copy), sent];
        for edit in 1..=EDITS {
            let (author, before) = (edit as usize % 2, copies[0].clone());
            index = place(before.value.len(), index, &mut random);
            let (update, changes) = copies[author].edit(author.into(), Splice::insert(index, typed)).unwrap();
            assert_eq!(changes, [Splice::insert(index, typed)], "{name}");
            assert_eq!(copies[1 - author].apply(author.into(), transmitted(&update)), changes, "{name}");
            sent += size_on_wire(&update);
            if edit % 100 == 0 {
                assert!(size_on_wire(&copies[0].change_since(&before).unwrap()) < size_on_wire(&update) + 16, "{name}");
            }
            if edit == EDITS / 2 {
                halfway = sizes(&copies[0], sent);
            }
        }
        // Quadratic growth would be a factor of four. Numbers get longer, and so do paths in a random tree.
        for (all, half) in sizes(&copies[0], sent).into_iter().zip(halfway) {
            assert!(all < half * 5 / 2 && all < 130 * EDITS * typed.len() as u64, "{name} {typed}: {half}, then {all}");
        }
        assert!(transmitted(&copies[0]) == copies[1], "{name}");
    }
}

/// One author typed 30 letters at the top of "BC" and nested three pairs; the other made four edits meanwhile.
#[test]
fn texts_and_updates_of_an_earlier_release_merge_in_the_same_order() {
    let bytes = include_bytes!("earlier/text.postcard");
    let earlier: (Versioned<Text>, Versioned<Text>, Vec<Update>) = postcard::from_bytes(bytes).unwrap();
    assert_eq!(postcard::to_stdvec(&earlier).unwrap(), bytes);
    let (mut merged, mut other, updates) = earlier;
    let mut applied = merged.clone();
    updates.into_iter().for_each(|update| drop(applied.apply(1.into(), update)));
    merged.merge(&other);
    assert_eq!(merged.value.to_string(), "dcbazyxwvutsrqponmlkjihgfedcba1B((()))n2é");
    assert_eq!(merged, applied);
    for index in (0..=merged.value.len()).rev() {
        assert_eq!(merged.edit(0.into(), Splice::insert(index, ".")).unwrap().1, [Splice::insert(index, ".")]);
    }
    other.merge(&merged);
    assert_eq!(other, merged);
}

#[test]
fn an_earlier_release_refuses_abbreviated_positions_and_reads_all_others() {
    type Run = (Position, String);
    let mut copy = Versioned::new(Text::default());
    for depth in 0..40 {
        let (update, _) = copy.edit(0.into(), Splice::insert(depth, "()")).unwrap();
        let is_read = [
            postcard::from_bytes::<(Vec<Run>, Option<Run>)>(&postcard::to_stdvec(&update).unwrap()).is_ok(),
            postcard::from_bytes::<Vec<Run>>(&postcard::to_stdvec(&copy.value).unwrap()).is_ok(),
        ];
        assert_eq!(is_read, [depth < 32; 2], "depth {depth}");
    }
}
