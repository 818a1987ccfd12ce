//! Large values in pieces: written between saves, and complete whenever the store is opened.

use super::saving::UNIT;
use super::simulated::Faults;
use super::*;
use crate::random::Random;
use crate::runtime::store::Patch;
use serde::Deserializer;

/// The length of a page of a book in bytes: the store does not write two of them at once.
const PAGE: usize = UNIT + 1;

/// A value with large pieces: a book that is read line by line, and has a new edition from time to time.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Book {
    line: u32,
    /// The pages, each given by the byte that it repeats.
    pages: Vec<u8>,
    /// The pages of the next edition, once it is announced.
    #[serde(skip)]
    next: Option<Vec<u8>>,
}

impl PartialEq for Book {
    fn eq(&self, other: &Self) -> bool {
        (self.line, &self.pages) == (other.line, &other.pages)
    }
}

/// Returns a page. It is long only if its byte is even, so that tests of many crashes need little memory.
fn page(byte: u8) -> Vec<u8> {
    vec![byte; if byte.is_multiple_of(2) { PAGE } else { 5000 }]
}

impl Patch for Book {
    type Change = (u32, Option<Vec<u8>>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.line, (!self.has_pieces_of(before)).then(|| self.pages.clone())))
    }

    fn apply(&mut self, (line, pages): Self::Change) {
        self.line = line;
        self.pages = pages.unwrap_or(std::mem::take(&mut self.pages));
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        self.pages.get(number).map(|byte| page(*byte))
    }

    fn without_pieces(&self) -> Self {
        Book { pages: Vec::new(), ..self.clone() }
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        let page = Vec::<u8>::deserialize(piece)?;
        self.pages.extend(page.first());
        Ok(())
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        self.pages == other.pages
    }

    fn coming(&self) -> Option<Self> {
        self.next.clone().map(|pages| Book { pages, next: None, ..self.clone() })
    }
}

type Books = Disk<Book, Changes>;

/// Returns the book after this number of lines. Each edition has five lines and one new page, and every third is not
/// announced.
fn book(line: u32) -> Book {
    let pages = |edition: u32| [1, 3, 5].map(|first| (first + 6 * ((edition + first) / 3)) as u8).to_vec();
    let (edition, within) = (line / 5, line % 5);
    let next = (within > 1 && !edition.is_multiple_of(3)).then(|| pages(edition + 1));
    Book { line, pages: pages(edition), next }
}

fn open_books(medium: &Simulated) -> Result<Books, Fault> {
    Disk::open_on(Arc::new(medium.clone()), Path::new("memory"), &owner())
}

/// The last saved value, the value that was being saved, and the result with the store.
type Left = (Option<Book>, Option<Book>, Result<Books, Fault>);

/// Saves the books after these lines, with more or less time between them.
fn read_on(medium: &Simulated, lines: impl Iterator<Item = u32>) -> Left {
    let (mut saved, mut saving) = (None, None);
    let go_on = || -> Result<Books, Fault> {
        let mut store = open_books(medium)?;
        saved = store.start().map_err(|error| error.fault)?.1;
        for line in lines {
            saving = Some(book(line));
            store.save(&book(line)).map_err(|error| error.fault)?;
            saved = saving.take();
            for _ in 0..line % 4 {
                store.catch_up().map_err(|error| error.fault)?;
            }
        }
        Ok(store)
    };
    let left = go_on();
    (saved, saving, left)
}

fn found_book(medium: &Simulated) -> Result<Option<Book>, Fault> {
    open_books(medium)?.start().map(|(_, book)| book).map_err(|error| error.fault)
}

#[test]
fn a_disk_that_fills_between_two_saves_only_postpones_the_deferred_work() {
    for last in 0..12 {
        let medium = new_medium();
        let mut store = read_on(&medium, 0..last).2.unwrap();
        store.save(&book(last)).unwrap();
        medium.fail(Faults { room: Some(0), ..Faults::default() });
        while store.catch_up().expect("an error would stop the node") {}
        medium.fail(Faults::default());
        for line in last + 1..=20 {
            store.save(&book(line)).unwrap();
            while store.catch_up().unwrap() {}
        }
        assert!(!store.extent.has_settled(), "replaced entries are removed again");
        drop(store);
        assert_eq!(found_book(&medium).unwrap(), Some(book(20)));
    }
}

#[test]
fn a_large_value_survives_a_reopen() {
    let medium = new_medium();
    for lines in [0..1, 1..4, 4..23, 23..41] {
        let last = lines.end - 1;
        let (saved, _, store) = read_on(&medium, lines);
        assert_eq!(saved, Some(book(last)));
        let mut store = store.expect("nothing fails");
        assert_eq!(store.start().expect("nothing fails").1, Some(book(last)), "without being closed");
        drop(store);
        assert_eq!(found_book(&medium).expect("it opens"), Some(book(last)));
    }
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_large_value_survives_a_crash_at_any_moment() {
    let mut random = Random::new(5);
    let before = || {
        let medium = new_medium();
        read_on(&medium, 0..4).2.expect("nothing fails");
        medium.after_crash()
    };
    let medium = before();
    drop(read_on(&medium, 4..17));
    let (mut lost, mut kept) = (0, 0);
    for after in 0..=medium.changes() {
        let medium = before();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let (saved, saving, store) = read_on(&medium, 4..17);
        drop(store);
        let saved = saved.or(Some(book(3)));
        for image in [medium.after_crash(), medium.after_power_loss(&mut random)] {
            let found = found_book(&image).unwrap_or_else(|fault| panic!("crash after {after}: {fault}"));
            assert!(
                found == saved || saving.is_some() && found == saving,
                "crash after {after}: {found:?} for {saved:?}"
            );
            *(if found == saved { &mut lost } else { &mut kept }) += 1;
            // The store can still be used.
            let (saved, _, store) = read_on(&image, 30..41);
            assert!(store.is_ok(), "crash after {after}: {store:?}");
            assert_eq!(saved, Some(book(40)));
        }
    }
    assert!(lost > 50 && kept > 5, "the save that was cut off was lost {lost} times and kept {kept} times");
}

/// There are four long pages, which are written one at a time, and then a save that needs them.
#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_save_does_not_wait_for_announced_pieces() {
    let medium = new_medium();
    let mut store = open_books(&medium).expect("it opens");
    let (old, new) = (vec![1, 3, 2, 7], vec![4, 3, 6, 8, 10]);
    let mut save = |line, pages: &Vec<u8>, next: Option<&Vec<u8>>| {
        let before = medium.file(PIECES_FILE).content().len();
        medium.fail(Faults::default());
        store.save(&Book { line, pages: pages.clone(), next: next.cloned() }).expect("nothing fails");
        let (syncs, grown) = (medium.syncs(), medium.file(PIECES_FILE).content().len() - before);
        let mut pieces = 0;
        while store.catch_up().expect("nothing fails") {
            pieces += 1;
        }
        (syncs, grown > 0, pieces)
    };
    save(1, &old, None);
    // The page of both editions is there already. The line comes after the others.
    assert_eq!(save(2, &old, Some(&new)), (1, false, 5));
    assert_eq!(save(3, &old, Some(&new)), (1, false, 0));
    assert_eq!(save(4, &new, None), (1, false, 0));
    let places = store.places.clone();
    assert_eq!((places.len(), store.extent.has_settled()), (6, false));
    // A page that was not announced is written by the save.
    let mut other = new.clone();
    other[1] = 12;
    store.save(&Book { line: 5, pages: other.clone(), next: None }).expect("nothing fails");
    assert_eq!(store.places.iter().filter(|place| !places.contains(place)).count(), 2, "the page, and the line");
    drop(store);
    assert_eq!(found_book(&medium).expect("it opens"), Some(Book { line: 5, pages: other, next: None }));
}

/// The announced pieces need more room than there is. That is no error until a save needs them, and that save can wait.
#[test]
fn a_full_disk_defers_announced_pieces() {
    let medium = new_medium();
    let mut store = open_books(&medium).expect("it opens");
    let of =
        |line, pages: &[u8], next: Option<&[u8]>| Book { line, pages: pages.to_vec(), next: next.map(<[_]>::to_vec) };
    store.save(&of(1, &[1], None)).and_then(|()| store.save(&of(2, &[1], Some(&[2])))).expect("nothing fails");
    medium.fail(Faults { room: Some(PAGE / 2), ..Faults::default() });
    assert!(!store.catch_up().expect("it can wait"));
    store.save(&of(3, &[1], Some(&[2]))).expect("there is room for a change");
    let error = store.save(&of(4, &[2], None)).expect_err("there is no room");
    assert!(store.may_pass(&error), "{error}");
    medium.fail(Faults::default());
    store.save(&of(4, &[2], None)).expect("there is room again");
    drop(store);
    assert_eq!(found_book(&medium).expect("it opens"), Some(of(4, &[2], None)));
}

#[test]
fn a_sync_that_fails_between_two_saves_stops_the_store() {
    let medium = new_medium();
    let mut store = open_books(&medium).expect("it opens");
    store.save(&book(5)).and_then(|()| store.save(&book(8))).expect("nothing fails");
    medium.fail(Faults { failing_sync: Some(1), ..Faults::default() });
    let error = store.catch_up().expect_err("the disk has failed");
    assert!(matches!(error.fault, Fault::Io(_)) && !store.may_pass(&error), "{error}");
    assert!(matches!(store.save(&book(9)), Err(Error { fault: Fault::Stopped, .. })));
    drop(store);
    assert_eq!(found_book(&medium.after_crash()).expect("it opens"), Some(book(8)));
}

#[test]
fn pieces_whose_sync_has_reported_a_full_disk_are_written_again() {
    let mut random = Random::new(3);
    for failing in 1.. {
        let medium = new_medium();
        let mut store = read_on(&medium, 0..1).2.expect("nothing fails");
        medium.fail(Faults { failing_sync: Some(failing), is_full_at_sync: true, ..Faults::default() });
        for line in 1..17 {
            store.save(&book(line)).or_else(|_| store.save(&book(line))).expect("only one sync fails");
            while store.catch_up().expect("an error would stop the node") {}
            let found = open_books(&medium.after_power_loss(&mut random)).map(|store| store.found);
            assert_eq!(found.expect("it opens"), Some(book(line)), "sync {failing}");
        }
        if medium.syncs() < failing {
            break;
        }
    }
}

#[test]
fn corrupt_or_missing_pieces_are_rejected() {
    let medium = new_medium();
    read_on(&medium, 0..9).2.expect("nothing fails");
    let pieces = medium.file(PIECES_FILE).content();
    let places = open_books(&medium).expect("it opens").places;
    let opened = |pieces: Vec<u8>| {
        let medium = medium.with(PIECES_FILE, pieces);
        let opened = open_books(&medium);
        assert!(opened.is_ok() || medium.changes() == 0);
        opened
    };
    let (mut refused, mut random) = (0, Random::new(2));
    for at in (0..pieces.len()).step_by(997) {
        let mut pieces = pieces.clone();
        pieces[at] ^= 1 << random.below(8);
        match opened(pieces) {
            Ok(mut store) => assert_eq!(store.start().expect("it can start").1, Some(book(8)), "byte {at}"),
            Err(Fault::Torn { what }) => refused += usize::from(what.contains("synod.pieces")),
            Err(other) => panic!("byte {at}: {other}"),
        }
    }
    assert!(refused >= places.iter().map(|place| place.length as usize / 997).sum());
    let cut = opened(pieces[..4096].to_vec()).expect_err("it is cut off");
    assert!(cut.to_string().contains("synod.pieces is truncated"), "{cut}");
    let missing = open_books(&Simulated::holding(medium.content())).expect_err("it is missing");
    assert!(missing.to_string().contains("synod.pieces is missing"), "{missing}");
}

/// In the first format a large value is an entry of the journal. It stays one until the value has other pieces,
/// also when the store has got the latest format.
#[test]
fn a_large_value_of_the_first_format_migrates_to_pieces() {
    let medium = new_medium_of_format(head::FIRST);
    let database = Contained::open(Arc::new(medium.clone())).expect("it opens");
    let mut extent = Extent::default();
    for (kind, body) in
        [(Kind::Whole, entry::encode(&Some(book(3)))), (Kind::Change, entry::encode(&(4_u32, None::<()>)))]
    {
        let entry = extent.next(kind, 1, ()).expect("there is memory").with_body(body.expect("there is memory"));
        extent = journal::write(&database, extent, &[], &entry).expect("nothing fails");
    }
    drop(database);
    let format = |medium: &Simulated| read_head(medium).expect("it is whole").format;
    assert_eq!(format(&medium), 1);
    assert_eq!((found_book(&medium).expect("it opens"), format(&medium)), (Some(book(4)), head::FORMAT));
    read_on(&medium, 4..5).2.expect("nothing fails");
    assert_eq!(medium.file(PIECES_FILE).content().len(), 0);
    read_on(&medium, 5..9).2.expect("nothing fails");
    assert!(!medium.file(PIECES_FILE).content().is_empty());
    assert_eq!(found_book(&medium).expect("it opens"), Some(book(8)));
}
