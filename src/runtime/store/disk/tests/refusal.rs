//! Refusals of stores in real directories, and of directories for new stores.

use super::creation::UNFINISHED;
use super::*;
use crate::runtime::Vote;
use std::fs;
use std::process::Command;
use tempfile::{TempDir, tempdir};

type Maps = Disk<Map, Whole>;

/// The environment variable that marks the second process, and holds the store's directory.
const SECOND: &str = "SYNOD_TEST_STORE_IN_USE";

/// The environment variable that marks the process with a file size limit, and holds the store's directory.
#[cfg(unix)]
const LIMITED: &str = "SYNOD_TEST_STORE_LIMITED";

fn made() -> TempDir {
    let directory = tempdir().expect("a directory for the test");
    let mut store = Maps::create(directory.path().join("store"), &owner()).expect("it can be made");
    store.start().expect("it can start");
    store.save(&value(1)).expect("it can save");
    directory
}

fn content(directory: &TempDir) -> Vec<u8> {
    fs::read(directory.path().join("store").join(FILE)).expect("it can be read")
}

/// Returns the fault when the store is opened, and asserts that the store is unchanged.
fn refused(directory: &TempDir, owner: &Owner) -> Fault {
    let before = content(directory);
    let error = Maps::open(directory.path().join("store"), owner).expect_err("it is refused");
    assert_eq!(content(directory), before);
    let text = error.to_string();
    assert!(text.starts_with("node storage in ") && !text.contains('\n'), "{text}");
    error.fault
}

#[test]
fn a_store_can_be_reopened() {
    let directory = made();
    let mut store = Maps::open(directory.path().join("store"), &owner()).expect("it opens");
    assert_eq!(store.incarnation(), 1);
    assert_eq!(store.start().expect("it can start"), (2, Some(value(1))));
}

#[test]
fn another_nodes_store_is_refused() {
    let directory = made();
    let others = [
        Owner { node: Id::from(2), ..owner() },
        Owner { cluster: "cellar".into(), ..owner() },
        Owner { algorithm: "cleaning".into(), ..owner() },
    ];
    for wanted in others {
        let fault = refused(&directory, &wanted);
        assert!(matches!(&fault, Fault::Foreign { found, .. } if **found == owner()), "{fault}");
        let said = format!("belongs to node 1 of cluster \"kitchen\" (cooking), not to {wanted};");
        assert!(fault.to_string().starts_with(&said), "{fault}");
    }
}

#[test]
fn displaying_an_owner_escapes_control_characters() {
    let strange = Owner { cluster: "bell\u{7}".into(), algorithm: "two\nlines".into(), ..owner() };
    assert_eq!(strange.to_string(), r#"node 1 of cluster "bell\u{7}" (two\nlines)"#);
}

#[test]
fn a_later_format_is_refused() {
    let directory = made();
    let mut bytes = content(&directory);
    bytes[12] = 7;
    let checksum = crc32fast::hash(&bytes[..16]);
    bytes[16..20].copy_from_slice(&checksum.to_le_bytes());
    fs::write(directory.path().join("store").join(FILE), bytes).expect("it can be written");
    assert!(matches!(refused(&directory, &owner()), Fault::Newer { found: 7, known: 6 }));
}

#[test]
fn real_files_are_repaired_after_a_failed_sync_without_filling_their_holes() {
    let directory = made();
    let place = directory.path().join("store");
    let mut store = Maps::open(&place, &owner()).expect("it opens");
    let large = Map::from([(0, vec![1; 4 << 20])]);
    store.start().and_then(|_| store.save(&large)).expect("nothing fails");
    head::note_unsynced(&*store.medium, true).expect("it can be written");
    drop(store);
    #[cfg(unix)]
    let bytes = || 512 * std::os::unix::fs::MetadataExt::blocks(&place.join(FILE).metadata().expect("it is there"));
    #[cfg(unix)]
    let before = bytes();
    let mut store = Maps::open(&place, &owner()).expect("it opens");
    assert!(!read_head(&*store.medium).expect("it is whole").unsynced);
    assert!(store.start().expect("it can start") == (3, Some(large)));
    #[cfg(unix)]
    assert!(bytes() <= before + START_BYTES as u64, "{} bytes after {before}", bytes());
}

/// A child process has such a copy between its `fork` and its `exec`.
#[cfg(unix)]
#[test]
fn a_closed_store_is_unlocked_although_its_descriptor_has_a_copy() {
    let directory = made();
    let place = directory.path().join("store");
    let file = fs::File::open(place.join(FILE)).expect("it is there");
    let _copy = file.try_clone().expect("a descriptor");
    let medium = locked(File::Real(file), &place, false).expect("it is not in use");
    assert!(matches!(existing(&place, true), Err(Fault::InUse)));
    drop(medium);
    existing(&place, true).expect("it is unlocked");
}

#[test]
fn a_damaged_store_is_refused() {
    let directory = made();
    let bytes = content(&directory);
    fs::write(directory.path().join("store").join(FILE), &bytes[..bytes.len() / 2]).expect("it can be written");
    assert!(matches!(refused(&directory, &owner()), Fault::Torn { .. }));
    fs::write(directory.path().join("store").join(FILE), b"a letter").expect("it can be written");
    assert!(matches!(refused(&directory, &owner()), Fault::Torn { .. }));
}

#[test]
fn a_store_that_has_vanished_is_not_replaced() {
    let directory = tempdir().expect("a directory for the test");
    for place in [directory.path().to_path_buf(), directory.path().join("nowhere")] {
        let error = Maps::open(&place, &owner()).expect_err("there is none");
        assert!(matches!(error.fault, Fault::Vanished), "{error}");
        assert!(error.to_string().contains("create the storage"), "{error}");
    }
    assert_eq!(fs::read_dir(directory.path()).expect("it is there").count(), 0);
}

#[test]
fn a_store_is_created_only_in_an_empty_directory() {
    let directory = made();
    let store = directory.path().join("store");
    let before = content(&directory);
    let error = Maps::create(&store, &owner()).expect_err("there is one already");
    assert!(matches!(&error.fault, Fault::NotEmpty { found } if found == Path::new(FILE)), "{error}");
    assert_eq!(content(&directory), before);

    let other = tempdir().expect("a directory for the test");
    fs::write(other.path().join("letter"), "dear").expect("it can be written");
    let error = Maps::create(other.path(), &owner()).expect_err("the directory is not empty");
    assert!(matches!(&error.fault, Fault::NotEmpty { found } if found == Path::new("letter")), "{error}");
    assert_eq!(fs::read_dir(other.path()).expect("it is there").count(), 1);
}

#[test]
fn a_fresh_volume_counts_as_empty() {
    let volume = tempdir().expect("a directory for the test");
    fs::create_dir(volume.path().join("lost+found")).expect("it can be created");
    fs::write(volume.path().join(".DS_Store"), "").expect("it can be created");
    Maps::create(volume.path(), &owner()).expect("the directory holds no data");
}

#[test]
fn a_stopped_store_is_read_without_a_write() {
    let directory = tempdir().expect("a directory for the test");
    let mut store = Maps::create(directory.path(), &owner()).expect("the directory is empty");
    store.start().and_then(|_| store.save(&value(3))).expect("nothing fails");
    assert!(matches!(Maps::read(directory.path(), &owner()), Err(Error { fault: Fault::InUse, .. })));
    drop(store);
    let files = || [FILE, LOG_FILE].map(|name| fs::read(directory.path().join(name)).expect("it is there"));
    let before = files();
    assert_eq!(Maps::read(directory.path(), &owner()).expect("it is intact"), Some(value(3)));
    assert!(files() == before);
}

#[test]
fn an_unfinished_store_counts_as_missing_and_is_created_again() {
    let directory = tempdir().expect("a directory for the test");
    let nobody = Owner { cluster: "x".repeat(256), ..owner() };
    let error = Maps::create(directory.path(), &nobody).expect_err("the name is too long");
    assert!(matches!(error.fault, Fault::NameTooLong { limit: 255 }), "{error}");
    assert_eq!(fs::read_dir(directory.path()).expect("it is there").count(), 0);
    // The machine has crashed while the store was created.
    fs::write(directory.path().join(UNFINISHED), vec![7; 100_000]).expect("it can be written");
    assert!(matches!(Maps::open(directory.path(), &owner()), Err(Error { fault: Fault::Vanished, .. })));
    let concurrent = fs::File::open(directory.path().join(UNFINISHED)).expect("it exists");
    concurrent.lock().expect("it can be locked");
    assert!(matches!(Maps::create(directory.path(), &owner()), Err(Error { fault: Fault::NotEmpty { .. }, .. })));
    assert_eq!(concurrent.metadata().expect("it exists").len(), 100_000);
    concurrent.unlock().expect("it is locked");
    let mut store = Maps::create(directory.path(), &owner()).expect("the creation can be repeated");
    assert_eq!(store.start().expect("it starts"), (1, None));
}

/// `Yes` would be read back as `No`.
#[test]
fn a_value_that_does_not_round_trip_is_not_saved() {
    fn check<S, F: Form<S>>(good: S, bad: S)
    where
        S: Clone + Debug + PartialEq + Serialize + DeserializeOwned + Send + 'static,
    {
        let directory = tempdir().expect("a directory for the test");
        let mut store: Disk<S, F> = Disk::create(directory.path(), &owner()).expect("it can be made");
        store.start().and_then(|_| store.save(&good)).expect("it can be saved");
        let error = store.save(&bad).expect_err("it would not come back");
        assert!(matches!(error.fault, Fault::Unwritable { .. }) && !store.may_pass(&error), "{error}");
        assert!(error.to_string().contains("would deserialize to a different value"), "{error}");
        drop(store);
        let mut store: Disk<S, F> = Disk::open(directory.path(), &owner()).expect("it opens");
        assert_eq!(store.start().expect("it can start"), (2, Some(good)));
    }
    check::<_, Whole>(Vote::Open, Vote::Yes);
    let votes = |vote| BTreeMap::from([(1, Vote::Open), (2, vote)]);
    check::<_, Whole>(votes(Vote::Open), votes(Vote::Yes));
    check::<_, Changes>(votes(Vote::Open), votes(Vote::Yes));
    assert!(round_trip::check(&Vote::No).is_err());
}

/// Directories above the new one are created as well, and are removed again when one of them cannot be created.
#[test]
fn a_store_that_cannot_be_made_leaves_nothing_behind() {
    let directory = tempdir().expect("a directory for the test");
    let long = "x".repeat(300);
    for place in [directory.path().join("a/b").join(&long), directory.path().join("a").join(long).join("b")] {
        let error = Maps::create(place, &owner()).expect_err("the name is too long for a directory");
        assert!(matches!(error.fault, Fault::Io(_)), "{error}");
        assert_eq!(fs::read_dir(directory.path()).expect("it is there").count(), 0);
    }
    drop(Maps::create(directory.path().join("a/../b/c"), &owner()).expect("it can be made"));
    Maps::open(directory.path().join("b/c"), &owner()).expect("it opens");
}

/// The limit is reached at the beginning of the file or in the middle.
#[cfg(unix)]
#[test]
fn a_file_size_limit_gives_a_clear_error_and_leaves_nothing_behind() {
    let directory = tempdir().expect("a directory for the test");
    let program = std::env::current_exe().expect("a program knows where it is");
    for blocks in ["1", "8", "64", "100"] {
        let place = directory.path().join("a/b");
        let mut limited = Command::new("sh");
        limited.args(["-c", r#"trap "" XFSZ; ulimit -f "$1"; exec "$0" --exact "$2" --nocapture"#]);
        limited.arg(&program).args([blocks, "runtime::store::disk::tests::refusal::the_limit_is_named"]);
        let output = limited.env(LIMITED, &place).output().expect("it can be run");
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success() && text.contains("the limit was named"), "{blocks}: {text}");
        assert_eq!(fs::read_dir(directory.path()).expect("it is there").count(), 0);
    }
}

/// Does nothing unless the test above runs it.
#[cfg(unix)]
#[test]
fn the_limit_is_named() {
    if let Some(place) = std::env::var_os(LIMITED) {
        let error = Maps::create(Path::new(&place), &owner()).expect_err("its file may not grow");
        assert!(error.to_string().contains("raise the file size limit"), "{error}");
        println!("the limit was named");
    }
}

#[test]
fn a_store_is_open_once() {
    let directory = made();
    let place = directory.path().join("store");
    let store = Maps::open(&place, &owner()).expect("it opens");
    assert!(matches!(refused(&directory, &owner()), Fault::InUse));
    // The second process runs the test below.
    let mut second = Command::new(std::env::current_exe().expect("a program knows where it is"));
    let name = "runtime::store::disk::tests::refusal::the_second_process_is_refused";
    let output = second.args(["--exact", name, "--nocapture"]).env(SECOND, &place).output().expect("it can be run");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && text.contains("the second process was refused"), "{text}");
    drop(store);
    Maps::open(&place, &owner()).expect("it can be opened once it is closed");
}

/// Does nothing unless [`a_store_is_open_once`] runs it.
#[test]
fn the_second_process_is_refused() {
    if let Some(place) = std::env::var_os(SECOND) {
        let error = Maps::open(Path::new(&place), &owner()).expect_err("it is open");
        assert!(matches!(error.fault, Fault::InUse), "{error}");
        println!("the second process was refused");
    }
}

#[test]
fn the_history_distinguishes_a_store_from_an_old_copy() {
    let directory = made();
    let store = directory.path().join("store");
    let files = || fs::read_dir(&store).expect("it is there").map(|file| file.expect("it is there").path());
    let copy: Vec<_> = files().map(|file| (fs::read(&file).expect("it can be read"), file)).collect();
    let mut seen = Vec::new();
    for incarnation in 2..5 {
        let mut store = Maps::open(&store, &owner()).expect("it opens");
        assert_eq!(store.history().now().map(|moment| moment.incarnation), Some(incarnation - 1));
        store.start().expect("it can start");
        store.save(&value(incarnation as u8)).expect("it can save");
        let history = store.history();
        seen.push(history.now().expect("it has begun"));
        assert!(seen.iter().all(|moment| history.contains(moment)), "{seen:?}");
    }
    copy.iter().for_each(|(content, file)| fs::write(file, content).expect("there is room"));
    let mut store = Maps::open(&store, &owner()).expect("an old copy is whole");
    for step in 0..20 {
        store.start().expect("it can start");
        store.save(&value(step)).expect("it can save");
    }
    assert!(seen.iter().all(|moment| !store.history().contains(moment)), "{seen:?}");
}
