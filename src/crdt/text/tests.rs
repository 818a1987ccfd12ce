//! The source's example, and what edits cost.

use super::anchors::{DEPTH, level};
use super::*;
use crate::random::Random;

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
fn typing_in_one_direction_keeps_positions_short() {
    let longest_stem = |first: &str, index: fn(usize) -> usize| {
        let mut copy = Versioned::new(Text::from(first));
        assert_eq!(copy.value.is_empty(), first.is_empty());
        for typed in 0..300 {
            let (_, changes) = copy.edit(0.into(), Splice::insert(index(typed), "ü")).unwrap();
            assert!(changes == [Splice::insert(index(typed), "ü")] && !copy.value.is_empty());
        }
        copy.value.characters.iter_from(0).map(|(position, _)| position.stem.len()).max().unwrap()
    };
    assert_eq!([longest_stem("", |typed| typed), longest_stem("", |_| 0), longest_stem("()", |_| 1)], [0, 1, 2]);
    assert!(size_of::<Character>() <= 56);
}

/// Returns the path for which a position stands.
fn path(position: &Position, edits: &[Position]) -> Vec<Step> {
    let mut steps = Vec::from_iter(position.steps().copied().skip(usize::from(level(position) > 0)));
    if level(position) > 1 {
        let first = edits.iter().find(|first| first.last.dot == steps[0].dot).unwrap();
        steps.splice(..1, path(&first.after(steps[0].offset), edits));
    }
    steps
}

/// Three authors nest edits, delete what the others are typing into, and seldom merge.
#[test]
fn abbreviated_positions_keep_the_order_of_their_paths() {
    for seed in 0..4 {
        let mut first = Versioned::new(Text::default());
        (0..DEPTH - 2).for_each(|index| drop(first.edit(0.into(), Splice::insert(index, "()")).unwrap()));
        let (mut copies, mut cursors, mut random) = (vec![first.clone(); 3], [DEPTH - 2; 3], Random::new(seed));
        let (mut applied, mut saved, mut edits) = (first.clone(), first, Vec::new());
        for _ in 0..400 {
            let (id, other) = (random.below(3), copies[random.below(3)].clone());
            let (copy, cursor) = (&mut copies[id], &mut cursors[id]);
            let mut plain = Vec::from_iter(copy.value.to_string().chars());
            if random.below(10) == 0 {
                copy.merge(&other).iter().for_each(|change| change.apply_to(&mut plain).unwrap());
            }
            let insert = ["", "a", "bc", "def"][random.below(4)].to_string();
            let splice = Splice { index: *cursor, delete: random.below(6) / 5 * 2, insert };
            *cursor = *cursor + random.below(splice.insert.len() + 1) - usize::from(random.below(20) == 0);
            let Ok((update, _)) = copy.edit(id.into(), splice.clone()) else { continue };
            splice.apply_to(&mut plain).unwrap();
            assert_eq!(copy.value.to_string(), String::from_iter(plain), "seed {seed}");
            edits.extend(update.inserted.as_ref().map(|run| run.first.clone()));
            applied.apply(id.into(), update);
            let change = applied.change_since(&saved).unwrap();
            Patch::apply(&mut saved, change);
        }
        let mut merged = copies.pop().unwrap();
        copies.iter().for_each(|copy| drop(merged.merge(copy)));
        assert!(merged == applied && saved == applied, "seed {seed}");
        assert_eq!(Text::default().change_since(&merged.value), None, "a change removes no tombstone");
        let text = &merged.value;
        assert_eq!(serde_json::from_str::<Text>(&serde_json::to_string(text).unwrap()).unwrap(), *text);
        assert!(text.characters.iter_from(0).map(|(position, _)| path(position, &edits)).is_sorted(), "seed {seed}");
        assert!(edits.iter().any(|first| level(first) > 8), "seed {seed}");
        for _ in 0..1_000 {
            let [one, other] = [(); 2].map(|()| edits[random.below(edits.len())].after(random.below(2) as u64));
            assert_eq!(text.anchors.compare(&one, &other), path(&one, &edits).cmp(&path(&other, &edits)));
        }
    }
}

#[test]
fn a_position_with_an_unknown_anchor_is_still_inserted() {
    let mut copy = Versioned::new(Text::default());
    let mut nested = (0..DEPTH + 4).map(|index| copy.edit(0.into(), Splice::insert(index, "()")).unwrap().0);
    let mut unaware = Versioned::new(Text::from("a"));
    unaware.apply(0.into(), nested.by_ref().fold(None, |_, update| Some(update)).unwrap());
    unaware.edit(1.into(), Splice::insert(1, "b")).unwrap();
    assert_eq!(unaware.value.len(), 4);
}

#[test]
fn consecutive_characters_are_encoded_as_one_run() {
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

#[test]
fn only_a_deleted_anchor_leaves_a_tombstone() {
    let tombstones = |text: &Text| text.parts().concat().iter().filter(|run| run.text.is_empty()).count();
    let mut copy = Versioned::new(Text::default());
    (0..DEPTH + 4).for_each(|index| drop(copy.edit(0.into(), Splice::insert(index, "()")).unwrap()));
    assert_eq!(tombstones(&copy.value), 0);
    copy.edit(0.into(), Splice::delete(DEPTH + 3, 2)).unwrap();
    assert_eq!(tombstones(&copy.value), 1);
}

#[test]
fn an_insertion_within_a_run_is_unmarked_and_is_the_only_saved_change() {
    let mut copy = Versioned::new(Text::from("abcdef"));
    let mut before = copy.value.clone();
    let (update, _) = copy.edit(0.into(), Splice::insert(3, "x")).unwrap();
    assert_eq!(level(&update.inserted.as_ref().unwrap().first), 0);
    let change = copy.value.change_since(&before).unwrap();
    assert_eq!(change, (vec![], Vec::from_iter(update.inserted)));
    before.follow(&copy.value, change);
    assert_eq!(before, copy.value);
}

/// Three authors type into one gap below a marked position, until digits run out and stems grow.
#[test]
fn a_crowded_gap_below_a_marked_position_keeps_its_order() {
    for seed in 0..6 {
        let mut copy = Versioned::new(Text::default());
        let depth = DEPTH - 1 + seed as usize % 3;
        let nest = |index| copy.edit(0.into(), Splice::insert(index, "()")).unwrap().0.inserted.unwrap().first;
        let mut edits = Vec::from_iter((0..depth).map(nest));
        let (mut plain, mut random) = (Vec::from_iter(copy.value.to_string().chars()), Random::new(seed));
        let mut cursor = depth;
        for typed in 0..600 {
            let letter = char::from_u32(0x100 + typed).unwrap();
            let splice = Splice::insert(cursor, letter);
            splice.apply_to(&mut plain).unwrap();
            edits.push(copy.edit(random.below(3).into(), splice).unwrap().0.inserted.unwrap().first);
            cursor += if typed < 300 { usize::from(seed < 3) } else { random.below(2) };
        }
        assert_eq!(copy.value.to_string(), String::from_iter(plain), "seed {seed}");
        let positions = Vec::from_iter(copy.value.characters.iter_from(0).map(|(position, _)| position));
        assert!(positions.is_sorted_by(|one, other| copy.value.anchors.compare(one, other).is_lt()), "seed {seed}");
        assert!(positions.iter().map(|position| path(position, &edits)).is_sorted(), "seed {seed}");
    }
}

#[test]
fn a_new_digit_is_one_stride_from_the_neighbor_that_was_typed_before() {
    let at = |digit| Position { stem: [].into(), last: Step { digit, ..Step::default() } };
    let digit = |left, right| between(left, right, Dot::default(), 1_000, 10).last.digit;
    let (left, right) = (at(100), at(500));
    assert_eq!([digit(Some(&left), Some(&right)), digit(None, Some(&right))], [110, 490]);
}

/// Returns a text of `depth` nested pairs of parentheses.
fn nested(depth: usize) -> Versioned<Text> {
    let mut copy = Versioned::new(Text::default());
    (0..depth).for_each(|index| drop(copy.edit(0.into(), Splice::insert(index, "()")).unwrap()));
    copy
}

/// Inserts a character, and returns the level of its position. Authors take turns, so that none continues a run.
fn level_at(copy: &mut Versioned<Text>, index: usize) -> u64 {
    let author = 1 + index % 2;
    level(&copy.edit(author.into(), Splice::insert(index, "x")).unwrap().0.inserted.unwrap().first)
}

#[test]
fn typing_forward_below_an_anchor_stays_on_one_level() {
    for depth in DEPTH + 1..DEPTH + 4 {
        let mut copy = nested(depth);
        let levels = BTreeSet::from_iter((0..20).map(|typed| level_at(&mut copy, depth + typed)));
        assert_eq!(levels, BTreeSet::from([(depth - DEPTH + 1) as u64]));
    }
}

#[test]
fn a_short_path_beside_a_marked_position_is_not_marked() {
    let mut copy = nested(DEPTH + 1);
    copy.edit(0.into(), Splice::delete(DEPTH + 1, DEPTH + 1)).unwrap();
    assert_eq!(level(copy.value.position(DEPTH).unwrap()), 1);
    assert_eq!(level_at(&mut copy, DEPTH + 1), 0);
}

#[test]
fn an_initial_text_keeps_its_positions_unless_edits_have_inserted_some() {
    let mut built = Versioned::new(Text::from("ab"));
    built.edit(0.into(), Splice::delete(0, 1)).unwrap();
    assert_eq!(built.value.clone().into_initial(), built.value);
    let mut built = Versioned::new(built.value);
    built.edit(0.into(), Splice::insert(0, "c")).unwrap();
    assert_eq!(built.value.into_initial(), Text::from("cb"));
}

/// Types a word letter by letter.
fn type_in(copy: &mut Versioned<Text>, author: usize, index: usize, word: &str) {
    for (offset, letter) in word.chars().enumerate() {
        copy.edit(author.into(), Splice::insert(index + offset, letter)).unwrap();
    }
}

/// Returns "Tea. Ok" as a first content, pasted, typed by each author, and typed below an anchor.
fn teas() -> Vec<(Versioned<Text>, usize)> {
    let mut teas = vec![(Versioned::new(Text::from("Tea. Ok")), 0)];
    for author in 0..3 {
        for depth in [0, DEPTH, DEPTH + 3] {
            let mut pasted = nested(depth);
            let mut typed = pasted.clone();
            pasted.edit(author.into(), Splice::insert(depth, "Tea. Ok")).unwrap();
            type_in(&mut typed, author, depth, "Tea. Ok");
            teas.extend([(pasted, depth), (typed, depth)]);
        }
    }
    teas
}

#[test]
fn words_that_are_typed_concurrently_stay_whole() {
    for (tea, start) in teas() {
        for (index, other_index) in (start..start + 7).flat_map(|index| [(index, index), (index, index + 1)]) {
            for deleted in 0..2 {
                let mut here = tea.clone();
                let mut there = tea.clone();
                here.edit(0.into(), Splice::delete(index, deleted)).unwrap();
                type_in(&mut here, 0, index, "123");
                type_in(&mut there, 1, other_index, "45x");
                there.edit(1.into(), Splice::delete(other_index + 2, 1)).unwrap();
                type_in(&mut there, 1, other_index + 2, "67");
                here.merge(&there);
                let text = here.value.to_string();
                assert!(text.contains("123") && text.contains("4567"), "{text}");
            }
        }
    }
}

#[test]
fn a_replacement_precedes_what_a_peer_types_after_the_replaced_characters() {
    for (tea, start) in teas() {
        for (author, peer) in [(0, 1), (1, 0)] {
            let mut here = tea.clone();
            let mut there = tea.clone();
            here.edit(author.into(), Splice { index: start + 5, delete: 2, insert: "No".into() }).unwrap();
            type_in(&mut there, peer, start + 7, "!?");
            here.merge(&there);
            assert!(here.value.to_string().contains("Tea. No!?"), "{}", here.value);
        }
    }
}

#[test]
fn a_letter_continues_only_a_run_of_its_own_author() {
    let mut copy = Versioned::new(Text::from("a"));
    for (index, author) in [(1, 0), (2, 0), (3, 1), (4, 1)] {
        type_in(&mut copy, author, index, "x");
    }
    let digits = copy.value.characters.iter_from(0).map(|(position, _)| position.last.digit / STRIDE);
    assert_eq!(Vec::from_iter(digits), [1, 2, 2, 3, 3]);
}

/// Two authors type, correct and paste at a cursor that sometimes jumps.
fn typed_at_random(depth: usize) -> Text {
    let mut copy = nested(depth);
    let mut random = Random::new(depth as u64);
    let mut cursor = depth;
    for round in 0..200 {
        let word = ["a", "né", "word ", "𝄞"][random.below(4)];
        match random.below(6) {
            0 => drop(copy.edit(0.into(), Splice::insert(cursor, word)).unwrap()),
            _ => type_in(&mut copy, round / 20 % 2, cursor, word),
        }
        cursor += word.chars().count();
        match random.below(6) {
            0 => cursor -= random.below(cursor.min(9)),
            1 => {
                cursor -= 1;
                copy.edit(0.into(), Splice::delete(cursor, 1)).unwrap();
            }
            _ => {}
        }
    }
    copy.value
}

#[test]
fn packed_runs_are_restored_with_their_positions_and_tombstones() {
    for depth in [0, DEPTH - 2, DEPTH + 3] {
        let text = typed_at_random(depth);
        let parts = text.compact_parts();
        assert!(parts.concat().iter().all(|run| packed::is_pack(&run.first)));
        assert!(Text::from_parts(&parts) == text);
        assert!(serde_json::from_str::<Text>(&serde_json::to_string(&text).unwrap()).unwrap() == text);
    }
}

#[test]
fn the_largest_numbers_survive_packing() {
    let run = |number: u64| {
        let step = Step { digit: number, dot: Dot { author: 7.into(), number }, offset: number };
        Run { first: Position { stem: [step].into(), last: step }, text: "ü".repeat(32) }
    };
    let runs = [u64::MAX, 1, 1 << 63, 0, 63, 64].map(run);
    assert_eq!(packed::unpack(&packed::pack(&runs).text).unwrap(), runs);
}

#[test]
fn a_malformed_pack_is_refused_when_it_is_decoded() {
    let mut copy = Versioned::new(Text::default());
    type_in(&mut copy, 0, 0, "né");
    let Run { first, text } = copy.value.compact_parts().concat().remove(0);
    let truncated = (1..text.len()).filter_map(|end| text.get(..end));
    // An unknown form, too many shared steps, a number that is too large, and one that is not ASCII.
    for malformed in truncated.chain(["\x03", "\0\x01", "\0\x7f\x7f\x7f\x7f\x7f\x7f\x7f\x7f\x7f\x7f\x3f", "é"]) {
        let json = serde_json::to_string(&[Run { first: first.clone(), text: malformed.into() }]).unwrap();
        let error = serde_json::from_str::<Text>(&json).unwrap_err();
        assert!(error.to_string().contains("malformed"), "{malformed:?}: {error}");
    }
}

/// Applies a splice that was computed from `read`, and returns the text.
fn rebased(copy: &mut Versioned<Text>, read: &Text, splice: Splice) -> String {
    let update = copy.value.prepare_from(read, copy.next_of(0.into()), splice).unwrap();
    copy.apply(0.into(), update);
    copy.value.to_string().replace(['(', ')'], "")
}

#[test]
fn a_rebased_splice_hits_only_the_characters_that_were_read() {
    for (tea, start) in teas() {
        let mut copy = tea.clone();
        type_in(&mut copy, 1, start + 2, "+");
        type_in(&mut copy, 1, start, ">>");
        assert_eq!(
            rebased(&mut copy, &tea.value, Splice { index: start, delete: 3, insert: "Gin".into() }),
            ">>Gin+. Ok"
        );
        assert_eq!(rebased(&mut copy, &tea.value, Splice::insert(start + 6, "o")), ">>Gin+. Ook");
        assert_eq!(rebased(&mut copy, &tea.value, Splice::delete(start + 1, 3)), ">>Gin+ Ook");
        assert_eq!(rebased(&mut copy, &tea.value, Splice::insert(start + 4, "!")), ">>Gin+! Ook");
    }
}

#[test]
fn a_rebased_splice_deletes_no_character_that_has_not_arrived() {
    let mut behind = Versioned::new(Text::from("ab"));
    let mut ahead = behind.clone();
    type_in(&mut ahead, 1, 1, "x");
    let update = behind.value.prepare_from(&ahead.value, behind.next_of(0.into()), Splice::delete(0, 2)).unwrap();
    behind.apply(0.into(), update.clone());
    ahead.apply(0.into(), update);
    assert_eq!([behind.value.to_string(), ahead.value.to_string()], ["b", "xb"]);
}
