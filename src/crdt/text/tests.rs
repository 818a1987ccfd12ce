//! The source's example, and what edits cost.

use super::*;

/// Slide 151, in eighths.
#[test]
fn positions_halve_the_gaps() {
    let halving = |left, right| between(left, right, Dot::default(), 8, 8);
    let b = halving(None, None);
    let c = halving(Some(&b), None);
    let (a, d) = (halving(None, Some(&b)), halving(Some(&c), None));
    assert_eq!([&a, &b, &c, &d].map(|position| position.last.digit), [2, 4, 6, 7]);
    let later = b.after(1);
    let deep = halving(Some(&later), Some(&later));
    assert_eq!(halving(Some(&b), Some(&deep)).last.digit, 4, "a path that has parted takes no room");
}

#[test]
fn positions_grow_only_when_one_types_backwards() {
    let longest_stem = |index: fn(usize) -> usize| {
        let mut copy = Versioned::new(Text::default());
        assert!(copy.value.is_empty());
        for typed in 0..1_000 {
            let (_, changes) = copy.edit(0.into(), Splice::insert(index(typed), "ü")).unwrap();
            assert!(changes == [Splice::insert(index(typed), "ü")] && !copy.value.is_empty());
        }
        copy.value.0.iter_from(0).map(|(position, _)| position.stem.len()).max()
    };
    assert_eq!([longest_stem(|typed| typed), longest_stem(|_| 0)], [Some(0), Some(999 / 25)]);
    assert!(size_of::<Character>() <= 56);
}

#[test]
fn successive_characters_travel_together() {
    let mut copy = Versioned::new(Text::from(&*"a".repeat(RUN + 10)));
    let (update, changes) = copy.edit(0.into(), Splice::delete(2, 3)).unwrap();
    assert_eq!((update.deleted.len(), changes), (1, vec![Splice::delete(2, 3)]));
    assert_eq!(Vec::from_iter(copy.value.parts().concat().iter().map(|run| run.text.len())), [2, RUN, 5]);
    assert_eq!(Text::from_parts(&copy.value.parts()), copy.value);
}

#[test]
fn an_edit_beyond_the_end_is_refused() {
    for splice in [Splice::insert(3, "x"), Splice::delete(1, 2), Splice::delete(1, usize::MAX)] {
        assert_eq!(Text::from("né").prepare(Dot::default(), splice), Err(Refusal::BeyondTheEnd(2)));
    }
}
