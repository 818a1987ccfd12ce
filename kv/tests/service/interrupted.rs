//! `init` and `restore`, killed at each system call that writes. `.ci/long` runs the tests that need `strace`.

use crate::nodes::{Engine, Nodes, done, refused, synod};
use crate::restores::{backup_with, blank, create, single};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Command, ExitStatus};

/// The system calls that can change a file system. Each architecture has some of them.
const WRITES: &str = "/^(open|openat|mkdir.*|p?write.*|ftruncate|fallocate|f.*sync|rename.*|link.*|unlink.*|rmdir)$";

/// Runs a command under `strace`, and returns its status and the calls of its main thread, which writes all files.
fn traced(command: &Command, options: &[&str]) -> (ExitStatus, String) {
    let trace = tempfile::NamedTempFile::new().expect("a file");
    let mut strace = Command::new("strace");
    strace.args(["-y", "-e", &format!("trace={WRITES}"), "-o"]).arg(trace.path()).args(options);
    let output = strace.arg(command.get_program()).args(command.get_args()).output().expect("strace is installed");
    (output.status, fs::read_to_string(trace.path()).expect("strace writes it"))
}

/// Returns each call of a command that concerns `directory`, as its name and its number among those of that name.
///
/// The runtime also wakes its threads with `write`, a varying number of times. So every `write` is returned.
fn writes(command: &Command, directory: &Path) -> Vec<(String, usize)> {
    let (status, trace) = traced(command, &[]);
    assert!(status.success(), "{trace}");
    let mut counts = BTreeMap::new();
    let calls = trace.lines().filter_map(|line| {
        let (name, arguments) = line.split_once('(')?;
        let number = *counts.entry(name).and_modify(|count| *count += 1).or_insert(1);
        let only_reads = name.starts_with("open") && !arguments.contains("O_CREAT");
        let concerns = name == "write" || arguments.contains(directory.to_str()?) && !only_reads;
        concerns.then(|| (name.to_string(), number))
    });
    calls.collect()
}

fn names(directory: &Path) -> Vec<String> {
    let names = fs::read_dir(directory).into_iter().flatten().flatten();
    let mut names: Vec<_> = names.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

/// Kills `command` at each of its writes, each time in a directory that `prepare` has made. Either the store is
/// complete, or `serve` refuses it and the command can be repeated. Without `synod.store`, those two depend only on
/// which files exist, so they are tried once for each set of files.
fn kill_at_each_write(nodes: &Nodes, id: usize, mut command: Command, prepare: impl Fn(&Path), check: impl Fn()) {
    let data = nodes.data(id);
    let reset = || {
        fs::remove_dir_all(&data).ok();
        prepare(&data);
    };
    reset();
    let calls = writes(&command, data.parent().expect("it is in the test's directory"));
    let expected = names(&data);
    let (mut complete, mut absent, mut tried) = (0, 0, BTreeSet::new());
    for (name, number) in calls {
        reset();
        let (status, trace) = traced(&command, &["-e", &format!("inject={name}:signal=KILL:when={number}")]);
        let had_fewer_writes = name == "write" && status.success();
        assert!(status.signal() == Some(9) || had_fewer_writes, "{name} {number}: {trace}");
        if data.join("synod.store").exists() {
            fs::remove_dir(data.join("synod.staging")).ok();
            complete += 1;
        } else {
            absent += 1;
            if !tried.insert([names(&data), names(&data.join("synod.staging"))]) {
                continue;
            }
            let said = refused(synod(["serve", "--config"]).arg(nodes.config(id)));
            assert!(said.contains("no store found"), "{name} {number}: {said}");
            done(&mut command);
        }
        assert_eq!(names(&data), expected, "{name} {number}");
        check();
    }
    println!("{absent} kills left no store, and {complete} a complete one");
    assert!(tried.len() > 5 && complete > 0, "{tried:?}");
}

#[test]
#[ignore = "needs strace"]
fn a_killed_restore_leaves_all_keys_or_no_store() {
    let (old, address) = single(Engine::Raft, "old", None);
    let file = backup_with(&old, address, "alice");
    let nodes = blank(Engine::Paxos, 1, "test");
    let copy = file.with_file_name("copy");
    let has_the_keys = || {
        assert!(done(synod(["backup", "--config"]).arg(nodes.config(0)).arg(&copy)).starts_with("saved 1 keys"));
        fs::remove_file(&copy).expect("it was written");
    };
    kill_at_each_write(&nodes, 0, create(&nodes, 0, Some(&file)), |_| (), has_the_keys);
}

/// The directory is a volume with the leftovers of a restore, so the kills also interrupt their removal.
#[test]
#[ignore = "needs strace"]
fn a_killed_join_leaves_a_joiner_or_no_store() {
    let (mut nodes, address) = Nodes::single(Engine::Raft);
    let id = nodes.invite(address, "");
    let mut join = create(&nodes, id, None);
    join.args(["--join", &address.to_string()]);
    let prepare = |data: &Path| {
        for directory in ["lost+found", "synod.staging"] {
            fs::create_dir_all(data.join(directory)).expect("a directory");
        }
        for file in ["synod.origin", "synod.pieces", "synod.staging/synod.store"] {
            fs::write(data.join(file), "left over").expect("a file");
        }
    };
    let is_joiner = || {
        assert_eq!(names(&nodes.data(id)), ["lost+found", "synod.members", "synod.store"]);
        let members = fs::read(nodes.data(id).join("synod.members")).expect("it is there");
        assert_eq!(serde_json::from_slice::<serde_json::Value>(&members).expect("it is whole")["founders"], 1);
    };
    kill_at_each_write(&nodes, id, join, prepare, is_joiner);
}

#[test]
fn files_other_than_leftovers_are_never_removed() {
    let nodes = blank(Engine::Abd, 1, "test");
    let data = nodes.data(0);
    fs::create_dir_all(data.join("synod.staging")).expect("a directory");
    fs::write(data.join("synod.wal"), "the rest of a damaged store").expect("a file");
    assert!(refused(&mut create(&nodes, 0, None)).contains("not empty (it contains synod.wal)"));
    fs::remove_file(data.join("synod.wal")).expect("it is still there");

    let running = fs::File::open(&data).expect("it is there");
    running.lock().expect("nobody holds it");
    assert!(refused(&mut create(&nodes, 0, None)).contains("another init or restore is running"));
    running.unlock().expect("it is held");
    done(&mut create(&nodes, 0, None));
    assert!(refused(&mut create(&nodes, 0, None)).contains("not empty (it contains synod.store)"));
    assert_eq!(names(&data), ["synod.members", "synod.store"]);
}

#[test]
#[ignore = "needs strace"]
fn a_backup_is_reported_only_after_its_directory_is_synced() {
    let (nodes, address) = Nodes::single(Engine::Raft);
    let mut backup = synod(["backup", "--endpoint", &address.to_string()]);
    backup.arg(nodes.config(0).with_file_name("backup"));
    // The first sync is the file's.
    let (status, trace) = traced(&backup, &["-e", "inject=fsync:error=EIO:when=2"]);
    assert_eq!(status.code(), Some(2), "{trace}");
    let (renamed, synced) = (trace.find("/backup\""), trace.find("(INJECTED)"));
    assert!(renamed.is_some() && renamed < synced, "{trace}");
}
