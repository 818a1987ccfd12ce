//! What a start writes: it needs little space, and damage to it never hides later saves.

use super::simulated::Faults;
use super::*;

fn numbered(keys: u8, bytes: usize) -> Map {
    (0..keys).map(|key| (key, vec![key; bytes])).collect()
}

#[test]
fn a_start_writes_little_however_much_the_log_holds() {
    fn check<F: Form<Map>>(keys: u8, bytes: usize) {
        let medium = new_medium().with(LOG_FILE, vec![0; 4 << 20]);
        let mut store = open::<F>(&medium).expect("it opens");
        store.start().expect("nothing fails");
        // The changes that follow weigh less than this value, and so are not compacted.
        let mut map = numbered(keys, bytes);
        store.save(&map).expect("nothing fails");
        for key in 1..keys {
            map.insert(key, vec![0; bytes]);
            store.save(&map).expect("nothing fails");
        }
        let killed = medium.after_crash();
        drop(store);
        for medium in [killed, medium] {
            medium.fail(Faults { room: Some(START_BYTES), ..Faults::default() });
            assert!(found::<F>(&medium).expect("there is room for a start") == (2, Some(map.clone())));
        }
    }
    check::<Whole>(1, 250_000);
    check::<Changes>(10, 100_000);
}

#[test]
fn a_start_leaves_a_long_journal_to_the_next_save() {
    let (medium, mut store) = started::<Changes>();
    let mut map = numbered(1, 300_000);
    store.save(&map).expect("nothing fails");
    map.insert(1, vec![1; 299_900]);
    store.save(&map).expect("nothing fails");
    let first = store.extent.first;
    for _ in 0..4 {
        medium.fail(Faults { room: Some(START_BYTES), ..Faults::default() });
        store.start().expect("there is room for a start");
    }
    assert!(store.extent.is_long() && store.extent.first == first);
    medium.fail(Faults::default());
    map.insert(2, Vec::new());
    store.save(&map).expect("nothing fails");
    assert!(!store.extent.is_long());
}

/// After a power loss, the header may have no witness of the saves, and redb rolls back a damaged last commit.
#[test]
fn damage_to_the_commits_of_a_start_never_hides_the_saves_after_it() {
    for starts in 1..=2 {
        let medium = new_medium();
        for _ in 1..starts {
            let mut store = open::<Changes>(&medium).expect("it opens");
            store.start().and_then(|_| store.save(&numbered(1, 1))).expect("nothing fails");
        }
        let before = medium.content();
        let mut store = open::<Changes>(&medium).expect("it opens");
        store.start().expect("nothing fails");
        // No later write to this file is synced.
        let image = medium.content();
        (2..=5).for_each(|keys| store.save(&numbered(keys, 1)).expect("nothing fails"));

        let changed = Vec::from_iter((0..image.len()).filter(|at| image[*at] != before.get(*at).copied().unwrap_or(0)));
        // redb's header has both commits, and any other page has one checksum.
        let in_header = |at: &usize| (head::LENGTH..2 * head::LENGTH).contains(&(*at as u64));
        let groups =
            changed.chunk_by(|one, next| one / 16 == next / 16 || !in_header(one) && one / 4096 == next / 4096);
        let mut refused = 0;
        for at in groups.map(|group| group[0]) {
            let mut damaged = image.clone();
            damaged[at] ^= 1;
            let damaged = medium.with(FILE, damaged);
            match found::<Changes>(&damaged) {
                Ok((_, value)) => {
                    assert_eq!(value, Some(numbered(5, 1)), "start {starts}, byte {at}");
                    assert_eq!(found::<Changes>(&damaged).expect("it opens again").1, value);
                }
                Err(Fault::Torn { .. }) => refused += 1,
                Err(other) => panic!("start {starts}, byte {at}: {other}"),
            }
        }
        assert!(refused > 0, "start {starts}");
    }
}
