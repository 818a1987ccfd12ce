//! Changed bytes: the store is refused and left as it is, or still holds all saved values.

use super::*;
use crate::random::Random;

/// Returns a store that was closed, and one whose process was killed.
fn stores() -> [(&'static str, Simulated); 2] {
    let medium = new_medium();
    let (_, store) = run::<Changes>(&medium, 0..6);
    let store = store.expect("nothing fails");
    let killed = medium.at_rest();
    drop(store);
    [("closed", medium.at_rest()), ("killed", killed)]
}

/// Opens a damaged store, and asserts that it is refused and unchanged or holds all saved values. Returns whether it
/// opened.
fn judge(medium: &Simulated, what: &str) -> bool {
    match open::<Changes>(medium) {
        Ok(mut store) => {
            assert_eq!(store.start().expect("what opens can start"), (2, Some(value(5))), "{what}");
            true
        }
        Err(fault @ (Fault::Torn { .. } | Fault::Newer { .. } | Fault::Mistyped { .. })) => {
            assert_eq!(medium.changes(), 0, "{what}");
            // Panics of redb are caught, but must not be the error that the user sees.
            assert!(!fault.to_string().contains("gave up"), "{what}: {fault}");
            false
        }
        Err(other) => panic!("{what}: {other}"),
    }
}

/// Returns each store with the content of each of its files.
fn files() -> impl Iterator<Item = (&'static str, Simulated, &'static str, Vec<u8>)> {
    stores()
        .into_iter()
        .flat_map(|(name, store)| [FILE, LOG_FILE].map(|file| (name, store.clone(), file, store.file(file).content())))
}

/// Returns the bytes worth flipping: the head, the database's own header, and some bytes of every page in use.
fn places(image: &[u8], random: &mut Random) -> Vec<usize> {
    let mut places: Vec<usize> = (0..32).chain(1016..1024).chain(2048..2060).chain(3072..3084).collect();
    places.extend(head::LENGTH as usize..head::LENGTH as usize + 320);
    for (number, page) in image.chunks(4096).enumerate().skip(2) {
        let used = page.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
        if used > 0 {
            places.extend((0..10.min(used)).chain((0..30).map(|_| random.below(used))).map(|at| number * 4096 + at));
        }
    }
    places
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_flipped_bit_is_an_error_or_harmless() {
    for (name, store, file, image) in files() {
        let mut random = Random::new(1);
        assert!(judge(&store.at_rest(), name));
        let (mut harmless, mut refused) = (0, 0);
        for at in places(&image, &mut random) {
            let bit = 1 << random.below(8);
            let mut image = image.clone();
            image[at] ^= bit;
            let opened = judge(&store.with(file, image), &format!("{name}: byte {at} of {file} by {bit}"));
            *(if opened { &mut harmless } else { &mut refused }) += 1;
        }
        println!("{name}, {file}: {refused} refused, {harmless} harmless");
        assert!(refused > 200, "{name}, {file}: {refused} refused, {harmless} harmless");
    }
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_corrupt_redb_god_byte_is_an_error_or_harmless() {
    // This byte selects the latest of redb's two commits. The other one is intact too.
    let god_byte = head::LENGTH as usize + 9;
    for (name, store) in stores() {
        for byte in 0..=255 {
            let mut image = store.content();
            image[god_byte] = byte;
            judge(&store.with(FILE, image), &format!("{name}: {byte}"));
        }
    }
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_lost_page_is_an_error_or_harmless() {
    for (name, store, file, image) in files() {
        for page in 0..image.len() / 4096 {
            let mut image = image.clone();
            image[page * 4096..][..4096].fill(0);
            judge(&store.with(file, image), &format!("{name}: page {page} of {file}"));
        }
    }
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_truncated_store_is_rejected() {
    for (name, store, file, image) in files() {
        for length in (0..image.len()).step_by(4096).chain([1, 19, 1000, 4095, 4097, 5000]) {
            let cut = store.with(file, image[..length].to_vec());
            assert!(!judge(&cut, &format!("{name}: {length} bytes of {file}")));
        }
    }
}

/// The log belongs to a store as it was at one moment.
#[test]
fn a_log_that_lacks_saves_or_follows_an_unknown_start_is_rejected() {
    let save_in_new_incarnation = |medium: &Simulated, keys: std::ops::Range<u8>| {
        let mut store = open::<Changes>(medium).expect("it opens");
        let mut map = store.start().expect("nothing fails").1.unwrap_or_default();
        for key in keys {
            map.insert(key, vec![key]);
            store.save(&map).expect("nothing fails");
        }
    };
    let medium = new_medium();
    save_in_new_incarnation(&medium, 0..3);
    let early = medium.at_rest();
    save_in_new_incarnation(&medium, 3..6);

    let with_later_log = early.with(LOG_FILE, medium.file(LOG_FILE).content());
    let fault = open::<Changes>(&with_later_log).expect_err("the second start is missing");
    assert!(fault.to_string().contains("record 5 is corrupt or missing"), "{fault}");

    let with_earlier_log = medium.with(LOG_FILE, early.file(LOG_FILE).content());
    let fault = open::<Changes>(&with_earlier_log).expect_err("it has forgotten saves");
    assert!(fault.to_string().contains("was durable, but the last intact commit is"), "{fault}");
}

#[test]
fn the_log_of_other_storage_is_rejected() {
    let [own, other] = [new_medium(), new_medium()];
    for medium in [&own, &other] {
        run::<Changes>(medium, 0..3).1.expect("nothing fails");
    }
    let fault = open::<Changes>(&own.with(LOG_FILE, other.file(LOG_FILE).content())).expect_err("it has another key");
    assert!(fault.to_string().contains("was durable, but the last intact commit is"), "{fault}");
}

#[test]
fn an_older_commit_in_place_of_the_last_is_refused() {
    let medium = new_medium();
    run::<Whole>(&medium, 0..3).1.expect("nothing fails");
    let mut older = medium.content();
    let mut store = run::<Whole>(&medium, 3..5).1.expect("nothing fails");
    store.save(&Map::from([(0, vec![0; 300_000])])).expect("it goes to the database, in two records");
    drop(store);
    // The database is replaced by an older one, and the head is not.
    let (mut image, older) = (medium.content(), older.split_off(head::LENGTH as usize));
    image.truncate(head::LENGTH as usize);
    image.extend(older);
    let fault = open::<Whole>(&medium.with(FILE, image)).expect_err("it has forgotten a save");
    assert!(fault.to_string().contains("commit 9 was durable, but the last intact commit is"), "{fault}");
}

#[test]
fn a_type_mismatch_is_distinguished_from_corruption() {
    let medium = new_medium();
    run::<Changes>(&medium, 0..7).1.expect("nothing fails");
    let before = medium.content();
    let other = Disk::<(u64, String), Whole>::open_on(Arc::new(medium.clone()), Path::new("memory"), &owner());
    assert!(matches!(other, Err(Fault::Mistyped { .. })), "{other:?}");
    // The store is opened for whole values, but its values were written as changes.
    assert!(matches!(open::<Whole>(&medium), Err(Fault::Mistyped { .. })));
    assert_eq!(medium.content(), before);
}

/// The entries have valid checksums, but numbers that would overflow.
#[test]
fn counters_near_overflow_are_rejected() {
    for (last, incarnation) in [(u64::MAX - 1, 1), (u64::MAX - 2, 1), (4, u64::MAX), (u64::MAX - 1, u64::MAX)] {
        let medium = new_medium();
        let database = Contained::open(Arc::new(medium.clone())).expect("it opens");
        let extent = Extent { last, ..Extent::default() };
        let entry = extent.next(Kind::Whole, incarnation, Some(value(1))).expect("there is memory");
        journal::write(&database, extent, &[], &entry).expect("nothing fails");
        drop(database);
        let fault = open::<Changes>(&medium).expect_err("no process can start after it");
        assert!(fault.to_string().contains("is out of range"), "{fault}");
    }
}
