//! The size of a text, and the texts of earlier releases.

use super::transmitted;
use synod::crdt::text::{Position, Text};
use synod::crdt::{Mergeable, Splice, Versioned};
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

#[test]
fn an_earlier_release_refuses_abbreviated_positions_and_reads_all_others() {
    type Run = (Position, String);
    let mut copy = Versioned::new(Text::default());
    for depth in 0..40 {
        let (update, _) = copy.edit(0.into(), Splice::insert(depth, "()")).unwrap();
        let is_read = [
            postcard::from_bytes::<(Vec<Run>, Option<Run>)>(&postcard::to_vec(&update).unwrap()).is_ok(),
            postcard::from_bytes::<Vec<Run>>(&postcard::to_vec(&copy.value).unwrap()).is_ok(),
        ];
        assert_eq!(is_read, [depth < 32; 2], "depth {depth}");
    }
}

/// Returns a text of `letters` typed letters. The cursor jumps after `burst` of them, each time after a backspace.
fn typed(letters: usize, burst: usize) -> Versioned<Text> {
    let mut copy = Versioned::new(Text::default());
    let mut random = Random::new(1);
    for start in (0..letters).step_by(burst) {
        let cursor = random.below(start + 1);
        for index in cursor..=cursor + burst {
            copy.edit(0.into(), Splice::insert(index, "x")).unwrap();
        }
        copy.edit(0.into(), Splice::delete(cursor + burst, 1)).unwrap();
    }
    copy
}

#[test]
fn typed_text_is_saved_in_little_more_than_its_letters() {
    for (burst, most_bytes) in [(10_000, 10_200), (20, 25_000)] {
        let copy = typed(10_000, burst);
        let bytes = postcard::to_vec(&copy).unwrap();
        assert!(bytes.len() < most_bytes, "{} bytes for bursts of {burst}", bytes.len());
        assert!(postcard::from_bytes::<Versioned<Text>>(&bytes).unwrap() == copy);
    }
}

/// Earlier releases read a run of this form, and order all positions as this release does.
#[test]
fn an_earlier_release_reads_typed_updates_and_ordinary_parts_but_refuses_a_pack() {
    type Run = (Position, String);
    fn is_read<T: serde::de::DeserializeOwned>(value: &impl serde::Serialize) -> bool {
        postcard::from_bytes::<T>(&postcard::to_vec(value).unwrap()).is_ok()
    }
    let mut copy = typed(10, 10);
    let (update, _) = copy.edit(0.into(), Splice::insert(10, "y")).unwrap();
    assert!(is_read::<(Vec<Run>, Option<Run>)>(&update) && is_read::<Vec<Vec<Run>>>(&copy.value.parts()));
    assert!(!is_read::<Vec<Run>>(&copy.value) && !is_read::<Vec<Vec<Run>>>(&copy.value.compact_parts()));
    // In a self-describing format, they accept any text that begins with the byte 0xff.
    assert_eq!(serde_json::to_value(&copy.value).unwrap()[0]["text"][0], 0xfe);
}
