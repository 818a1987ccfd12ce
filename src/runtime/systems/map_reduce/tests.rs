//! Jobs on real files, with a coordinator and two workers in one program. No result depends on timing.

use super::data::Output;
use super::input;
use super::storage::{Local, Storage};
use super::*;
use crate::runtime::store::{Disk, Owner};
use crate::runtime::{Node, transport::tcp::Tcp};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write;
use std::num::NonZeroU64;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex, mpsc};

/// Writes, for each key, what a function makes of all its values. It has no combiner.
struct Listing<M>(M, fn(Vec<String>) -> String);

impl<M: Fn(Record, &mut Emitter<String>) + Send + Sync + 'static> Program for Listing<M> {
    type Value = String;

    fn map(&self, record: Record, out: &mut Emitter<String>) {
        self.0(record, out);
    }

    fn reduce(&self, key: &[u8], values: impl Iterator<Item = String>, out: &mut impl Write) -> io::Result<()> {
        writeln!(out, "{} {}", key.escape_ascii(), self.1(values.collect()))
    }
}

fn listing(map: impl Fn(Record, &mut Emitter<String>) + Send + Sync + 'static) -> impl Program {
    Listing(map, |values| values.join(","))
}

fn words(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    line.split(|byte| *byte == b' ')
}

struct WordCount;

impl Program for WordCount {
    type Value = u64;

    fn map(&self, record: Record, out: &mut Emitter<u64>) {
        words(record.line).for_each(|word| out.emit(word, 1));
    }

    fn combine(&self, total: &mut u64, count: u64) -> Option<u64> {
        *total += count;
        None
    }

    fn reduce(&self, key: &[u8], counts: impl Iterator<Item = u64>, out: &mut impl Write) -> io::Result<()> {
        assert!(key != b"poison", "a bad key");
        // Leaves the values of this key unread.
        let count = if key == b"unread" { 0 } else { counts.sum() };
        writeln!(out, "{} {count}", key.escape_ascii())
    }
}

struct Cluster {
    directory: tempfile::TempDir,
    addresses: Vec<String>,
    nodes: Vec<ProcessHandle>,
    client: Client,
}

async fn start(id: usize, port: Tcp, addresses: &[String], directory: &Path) -> ProcessHandle {
    let options = Options { heartbeat: Duration::from_millis(20), ..Options::default() };
    let options = Options { timeout: Duration::from_secs(600), backup_after: Duration::from_secs(600), ..options };
    let owner = Owner { cluster: "test".into(), node: id.into(), algorithm: "map_reduce".into() };
    let path = directory.join(format!("store-{id}"));
    let store: Disk<_> = if path.exists() { Disk::open(path, &owner) } else { Disk::create(path, &owner) }.unwrap();
    let node = Node::builder(options.process(id).unwrap()).id(id).addresses(addresses).replaceable();
    node.transport(port).store(store).start().await.unwrap()
}

async fn bind() -> Tcp {
    Tcp::bind("127.0.0.1:0").await.unwrap()
}

impl Cluster {
    async fn start(configure: impl Fn(Executor) -> Executor) -> Self {
        let (directory, ports) = (tempfile::tempdir().unwrap(), [bind().await, bind().await, bind().await]);
        let (addresses, mut nodes) = (Vec::from_iter(ports.iter().map(|port| port.address().to_string())), Vec::new());
        for (id, port) in ports.into_iter().enumerate() {
            nodes.push(start(id, port, &addresses, directory.path()).await);
        }
        for (id, node) in nodes.iter().enumerate().skip(1) {
            let executor = Executor::new(directory.path().join(format!("worker-{id}"))).program("count", WordCount);
            tokio::spawn(configure(executor).run(node.clone()));
        }
        Cluster { client: Client::new(nodes[0].clone()).unwrap(), directory, addresses, nodes }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn file(&self, name: &str, contents: impl AsRef<[u8]>) -> PathBuf {
        fs::write(self.path(name), contents).unwrap();
        self.path(name)
    }

    fn job(&self, program: &str, contents: impl AsRef<[u8]>) -> Job {
        Job::new(program, [self.file("input", contents)], self.path("output")).partitions(2)
    }

    async fn run(&self, job: Job) -> Result<Vec<String>, Error> {
        self.client.run(job, drop).await.map(|parts| lines(&parts))
    }
}

fn lines(parts: &[PathBuf]) -> Vec<String> {
    let text = String::from_iter(parts.iter().map(|part| fs::read_to_string(part).unwrap()));
    let mut lines = Vec::from_iter(text.lines().map(str::to_string));
    lines.sort();
    lines
}

fn entries(directory: &Path) -> BTreeSet<String> {
    fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

/// Example 10.1 and figure 2.52 of the source.
#[tokio::test]
async fn word_count_and_set_difference_match_the_source_examples() {
    let cluster = Cluster::start(|executor| {
        let documents = listing(|record, out| {
            let name = record.file.file_name().unwrap().display().to_string();
            words(record.line).for_each(|word| out.emit(word, name.clone()));
        });
        let singletons = |record: Record, out: &mut Emitter<String>| {
            words(record.line).skip(1).filter(|set| set.len() == 1).for_each(|set| out.emit(set, String::new()));
        };
        executor.program("sets", documents).program("own", Listing(singletons, |all| all.len().to_string()))
    })
    .await;
    let inputs = [cluster.file("A", "the dog likes to sit"), cluster.file("B", "the lion does not sit")];
    let counts = cluster.run(Job::new("count", &inputs, cluster.path("counts")).partitions(2)).await.unwrap();
    assert_eq!(counts, ["does 1", "dog 1", "likes 1", "lion 1", "not 1", "sit 2", "the 2", "to 1"]);
    assert_eq!(Vec::from_iter(entries(&cluster.path("counts"))), ["_SUCCESS", "part-00000", "part-00001"]);

    let sets = cluster.run(Job::new("sets", &inputs, cluster.path("sets"))).await.unwrap();
    assert!(sets.contains(&"the A,B".to_string()), "{sets:?}");
    let own = cluster.run(Job::new("own", [cluster.path("sets")], cluster.path("own"))).await.unwrap();
    assert_eq!(own, ["A 3", "B 3"]);
    while ["worker-1", "worker-2"].iter().any(|worker| !entries(&cluster.path(worker)).is_empty()) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[test]
fn every_split_size_yields_every_line_once() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("input");
    let cases: [(&[u8], &[(u64, &[u8])]); 6] = [
        (b"\xEF\xBB\xBF", &[]),
        (b"\xEF\xBB\xBFa\n\xEF\xBB\xBF", &[(3, b"a"), (5, b"\xEF\xBB\xBF")]),
        (b"", &[]),
        (b"\n", &[(0, b"")]),
        (
            b"one\r\n\r\n\xff\xfe\n\na\rb\nlast",
            &[(0, b"one"), (5, b""), (7, b"\xff\xfe"), (10, b""), (11, b"a\rb"), (15, b"last")],
        ),
        (b"a long line\nb\r\n", &[(0, b"a long line"), (12, b"b")]),
    ];
    for (text, expected) in cases {
        fs::write(&path, text).unwrap();
        for size in (1..=text.len() as u64 + 1).filter_map(NonZeroU64::new) {
            let mut seen = Vec::new();
            for split in input::split(&Local, std::slice::from_ref(&path), size, 1).unwrap() {
                let mut visit = |record: Record| {
                    seen.push((record.offset, record.line.to_vec()));
                    Ok(())
                };
                input::read(&Local, &split, &mut visit).unwrap();
            }
            assert!(
                seen.iter().map(|(offset, line)| (*offset, &line[..])).eq(expected.iter().copied()),
                "{size}: {seen:?}"
            );
        }
    }
}

#[test]
fn a_line_that_is_too_long_and_a_file_that_has_changed_are_named() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("input");
    fs::write(&path, [&b"a\n"[..], &vec![b'b'; LINE_BYTES_MAX + 1]].concat()).unwrap();
    let split = input::split(&Local, std::slice::from_ref(&path), NonZeroU64::MAX, 1).unwrap().remove(0);
    let error = || input::read(&Local, &split, &mut |_| Ok(())).unwrap_err().to_string();
    assert!(error().contains("input, offset 2: a line must have at most 16777216 bytes"), "{}", error());
    fs::write(&path, "a\n").unwrap();
    assert!(error().contains("the file has 2 bytes, but had 16777219"), "{}", error());
}

/// With no buffer every pair is a run, so a map exceeds the merge fan-in. With small splits, a reduce does.
#[tokio::test]
async fn spills_and_merges_keep_all_values_in_order() {
    let key = |line: usize| ["", "a", "a\0", "a long key, 1", "a long key, 2"][line * 7 % 5];
    let text = String::from_iter((0..150).map(|line| format!("{}\n", key(line))));
    let mut expected = BTreeMap::<_, Vec<_>>::new();
    text.lines().fold(0, |offset, line| {
        expected.entry(line.as_bytes().escape_ascii().to_string()).or_default().push(offset.to_string());
        offset + line.len() + 1
    });
    let mut expected = Vec::from_iter(expected.iter().map(|(key, offsets)| format!("{key} {}", offsets.join(","))));
    expected.sort();
    for (buffer_bytes, split_bytes) in [(0, u64::MAX), (1_000, u64::MAX), (1 << 20, 15)] {
        let offsets = || listing(|record, out| out.emit(record.line, record.offset.to_string()));
        let cluster =
            Cluster::start(|executor| executor.buffer_bytes(buffer_bytes).program("offsets", offsets())).await;
        assert_eq!(cluster.run(cluster.job("offsets", &text).split_bytes(split_bytes)).await.unwrap(), expected);
        let job = Job::new("count", [cluster.path("input")], cluster.path("counts")).split_bytes(split_bytes);
        let counts = [" 30", "1 30", "2 30", "a 90", "a\\x00 30", "key, 60", "long 60"];
        assert_eq!(cluster.run(job).await.unwrap(), counts);
    }
}

#[tokio::test]
async fn empty_input_large_values_and_unread_values() {
    let large = || {
        Listing(
            |_: Record, out: &mut Emitter<String>| out.emit("key", "x".repeat(300_000)),
            |all| all.concat().len().to_string(),
        )
    };
    let cluster = Cluster::start(|executor| executor.program("large", large())).await;
    let job =
        |program, name: &str, text| Job::new(program, [cluster.file(name, text)], cluster.path(&format!("{name}.out")));
    let (empty, large, unread) = tokio::join!(
        cluster.run(job("count", "empty", "")),
        cluster.run(job("large", "large", "\n\n")),
        cluster.run(job("count", "unread", "unread\nunread\nz\n").partitions(1).split_bytes(7)),
    );
    assert_eq!([empty.unwrap(), large.unwrap(), unread.unwrap()], [&[][..], &["key 600000"], &["unread 0", "z 1"]]);
}

#[tokio::test]
async fn a_panic_fails_the_job_after_four_attempts_and_names_the_record() {
    static ATTEMPTS: AtomicUsize = AtomicUsize::new(0);
    let strict = || {
        listing(|record, _| {
            ATTEMPTS.fetch_add(usize::from(record.line == b"bad"), SeqCst);
            assert!(record.line != b"bad", "not a number");
        })
    };
    let cluster = Cluster::start(|executor| executor.program("strict", strict())).await;
    let error = cluster.run(cluster.job("strict", "1\n22\nbad\n3\n").split_bytes(4)).await.unwrap_err();
    let Error::Failed(failure) = error else { panic!("{error}") };
    assert_eq!(failure.reason, format!("{}, offset 5: map panicked: not a number", cluster.path("input").display()));
    assert_eq!((failure.attempts, entries(&cluster.path("output"))), (4, BTreeSet::new()));
    // An attempt does not count if a worker that has failed less becomes available during it.
    assert!(ATTEMPTS.load(SeqCst) >= 4, "{ATTEMPTS:?}");

    let error = cluster.run(cluster.job("count", "poison").partitions(1)).await.unwrap_err().to_string();
    assert!(
        error.starts_with("reduce task 0") && error.ends_with("key \"poison\": reduce panicked: a bad key"),
        "{error}"
    );
    let error = cluster.run(cluster.job("cuont", "a")).await.unwrap_err().to_string();
    assert!(error.contains("program \"cuont\" is not among [\"count\", \"strict\"]"), "{error}");
    assert_eq!(cluster.run(cluster.job("count", "a")).await.unwrap(), ["a 1"]);
}

#[tokio::test]
async fn invalid_jobs_and_settings_are_refused() {
    let cluster = Cluster::start(|executor| executor).await;
    let job = cluster.job("count", "a".repeat(100_001));
    let error = async |job| cluster.run(job).await.unwrap_err();
    assert!(matches!(error(job.clone().split_bytes(0)).await, Error::EmptySplits));
    assert!(error(job.clone().split_bytes(1)).await.to_string().contains("splits (100001) must be at most 100000"));
    assert!(error(job.clone().partitions(0)).await.to_string().contains("partitions (0) must be between 1 and"));
    let missing = error(Job::new("count", [cluster.path("missing")], cluster.path("output"))).await;
    assert!(matches!(&missing, Error::Io(error) if error.to_string().contains("missing: ")), "{missing}");
    assert!(!cluster.path("output").exists());
    assert!(matches!(
        error(Job::new("count", [cluster.path("input")], cluster.path(""))).await,
        Error::OutputNotEmpty(_)
    ));
    cluster.run(job.clone()).await.unwrap();
    assert!(matches!(error(job).await, Error::OutputComplete(_)));

    assert!(matches!(Client::new(cluster.nodes[1].clone()), Err(Error::WrongRole(1))));
    assert!(matches!(Executor::new(cluster.path("w")).run(cluster.nodes[0].clone()).await, Err(Error::WrongRole(0))));
    let options = Options { heartbeat: Options::default().timeout, ..Options::default() };
    assert!(matches!(options.process(1), Err(Error::Heartbeat(..))));
}

/// Starts a cluster with the program "gated", whose map stops at the line "wait", and its first job. Returns once the
/// other line is mapped, with the sender that lets all maps go on when it is dropped.
async fn interrupted() -> (Cluster, Job, tokio::task::JoinHandle<Result<Vec<PathBuf>, Error>>, mpsc::Sender<()>) {
    let (gate, closed) = mpsc::channel();
    let closed = Arc::new(Mutex::new(closed));
    let cluster = Cluster::start(|executor| {
        let closed = closed.clone();
        let gated = listing(move |record, out| {
            if record.line == b"wait" {
                _ = closed.lock().unwrap().recv();
            }
            out.emit(record.line, record.offset.to_string());
        });
        executor.program("gated", gated)
    })
    .await;
    let job = cluster.job("gated", "some\nwait\n").split_bytes(5).partitions(1);
    let (client, submitted) = (cluster.client.clone(), job.clone());
    let (report, mut progress) = tokio::sync::watch::channel(Progress::default());
    let running = tokio::spawn(async move { client.run(submitted, move |now| _ = report.send(now)).await });
    progress.wait_for(|progress| progress.mapped == 1).await.unwrap();
    (cluster, job, running, gate)
}

#[tokio::test]
async fn map_output_that_is_damaged_or_missing_is_made_again() {
    let flip = |path: &Path| {
        let mut bytes = fs::read(path).unwrap();
        bytes[8] ^= 1;
        fs::write(path, bytes).unwrap();
    };
    let zero = |path: &Path| fs::write(path, [0; 100]).unwrap();
    let damages: [fn(&Path); 3] = [flip, zero, |path| fs::remove_file(path).unwrap()];
    for damage in damages {
        let (cluster, _, running, gate) = interrupted().await;
        let outputs = [1, 2].map(|id| cluster.path(&format!("worker-{id}/job-1/attempt-{id}-1")));
        damage(outputs.iter().find(|output| output.exists()).unwrap());
        drop(gate);
        assert_eq!(lines(&running.await.unwrap().unwrap()), ["some 0", "wait 5"]);
    }
}

#[tokio::test]
async fn a_restarted_coordinator_completes_the_job() {
    let (mut cluster, job, running, gate) = interrupted().await;
    cluster.nodes[0].shutdown().await.unwrap();
    assert!(matches!(running.await.unwrap(), Err(Error::Node(_))));
    drop(gate);
    let port = bind().await;
    cluster.addresses[0] = port.address().to_string();
    cluster.nodes[1..].iter().for_each(|node| node.peers().change(0, &cluster.addresses[0]).unwrap());
    cluster.client = Client::new(start(0, port, &cluster.addresses, cluster.directory.path()).await).unwrap();
    assert_eq!(cluster.run(job).await.unwrap(), ["some 0", "wait 5"]);
}

#[test]
fn output_is_invisible_until_it_is_committed_and_a_commit_can_be_repeated() {
    let directory = tempfile::tempdir().unwrap();
    let output = Output(directory.path().to_path_buf());
    let [first, backup] = [1, 2].map(|worker| Attempt { job: 1, worker: worker.into(), number: 1 });
    Local.prepare(&output, 1).unwrap();
    assert!(matches!(Local.prepare(&output, 2), Err(Error::OutputInUse(claim)) if claim.ends_with("_claim-1")));
    Local.prepare(&output, 1).unwrap();
    output.write(&first.file_name(), |file| writeln!(file, "whole")).unwrap();
    output.write(&backup.file_name(), |file| writeln!(file, "half").and(Err(io::Error::other("full")))).unwrap_err();
    assert!(!output.part(0).exists());
    for _ in 0..2 {
        output.commit(0, &Data::Written(first)).unwrap();
        output.finish(true).unwrap();
    }
    output.write(&backup.file_name(), |_| Ok(())).unwrap_err();
    assert_eq!(Vec::from_iter(entries(directory.path())), ["_SUCCESS", "part-00000"]);
    assert_eq!(lines(&[output.part(0)]), ["whole"]);
}

#[tokio::test]
async fn a_job_in_gfs_has_the_result_of_one_on_local_files() {
    let store = crate::runtime::gfs::tests::Fixture::start(1, 0, 2).await;
    let gfs = store.client().clone();
    let mut cluster = Cluster::start(|executor| executor.gfs(gfs.clone())).await;
    let text = String::from_iter((0..20_000).map(|number| format!("w{} w{}\n", number % 101, number % 7)));
    gfs.create("/text/a").await.unwrap().write_at(0, text.as_bytes()).await.unwrap();
    gfs.create("/text/empty").await.unwrap();
    gfs.create("/text/_hidden").await.unwrap().write_at(0, b"poison").await.unwrap();
    let job = |input, output| Job::new("count", [input], output).partitions(2).split_bytes(50_000).in_gfs();
    let error = cluster.client.run(job("/text", "/out"), drop).await.unwrap_err();
    assert!(error.to_string().contains("give the client and every executor a GFS client"), "{error}");

    cluster.client = Client::with_gfs(cluster.nodes[0].clone(), gfs.clone()).unwrap();
    let parts = cluster.client.run(job("/text", "/out"), drop).await.unwrap();
    assert_eq!(gfs.list("/out").await.unwrap(), ["/out/_SUCCESS", "/out/part-00000", "/out/part-00001"]);
    for (part, local) in parts.iter().zip(cluster.client.run(cluster.job("count", &text), drop).await.unwrap()) {
        let mut bytes = Vec::new();
        gfs.open(part.to_str().unwrap()).await.unwrap().read_at(0, usize::MAX, &mut bytes).await.unwrap();
        assert!(!bytes.is_empty() && bytes == fs::read(local).unwrap());
    }

    let log = gfs.create("/log").await.unwrap();
    for record in ["error disk\n", "error", "two\r\nlines\n"] {
        log.append(record.as_bytes()).await.unwrap();
    }
    // The same bytes again, as retried appends leave them.
    let mut frames = Vec::new();
    log.read_at(0, usize::MAX, &mut frames).await.unwrap();
    log.write_at(frames.len() as u64 + 7, &frames).await.unwrap();
    cluster.client.run(job("/log", "/counts").partitions(1).split_bytes(9), drop).await.unwrap();
    assert_eq!(read_in_gfs(&gfs, "/counts/part-00000").await, "disk 1\nerror 2\nlines 1\ntwo 1\n");

    let error = async |job| cluster.client.run(job, drop).await.unwrap_err();
    log.write_at(log.length().await.unwrap(), b"text").await.unwrap();
    gfs.open("/text/a").await.unwrap().append(b"record").await.unwrap();
    for mixed in ["/log", "/text/a"] {
        assert!(error(job(mixed, "/mixed")).await.to_string().contains("both appended records and other data"));
    }
    assert!(matches!(error(job("/text", "/out")).await, Error::OutputComplete(_)));
    assert!(matches!(error(job("/out", "/text")).await, Error::OutputNotEmpty(_)));
    assert_eq!(error(job("/none", "/new")).await.to_string(), "\"/none\": no such file");
    assert_eq!(error(job("/text", "new")).await.to_string(), "new: a path must begin with /");
}

async fn read_in_gfs(gfs: &crate::runtime::gfs::Client, path: &str) -> String {
    let mut bytes = Vec::new();
    gfs.open(path).await.unwrap().read_at(0, usize::MAX, &mut bytes).await.unwrap();
    String::from_utf8(bytes).unwrap()
}

#[tokio::test]
async fn a_canceled_job_ends_although_its_map_hangs_and_the_next_one_runs() {
    let (cluster, _, running, _gate) = interrupted().await;
    cluster.client.cancel().await.unwrap();
    assert!(matches!(running.await.unwrap(), Err(Error::Failed(failure)) if failure.is_canceled()));
    assert_eq!(cluster.run(cluster.job("count", "a\nb").split_bytes(2)).await.unwrap(), ["a 1", "b 1"]);
}

#[tokio::test]
async fn a_local_job_takes_any_value_type_and_refuses_compressed_input() {
    #[derive(serde::Serialize, serde::Deserialize)]
    struct Visit {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        referrer: Option<String>,
        seconds: u64,
    }

    struct Visits;

    impl Program for Visits {
        type Value = Visit;

        fn map(&self, record: Record, out: &mut Emitter<Visit>) {
            out.emit("page", Visit { referrer: record.line.is_empty().then(String::new), seconds: record.offset });
        }

        fn reduce(&self, _: &[u8], visits: impl Iterator<Item = Visit>, out: &mut impl Write) -> io::Result<()> {
            writeln!(out, "{:?}", Vec::from_iter(visits.map(|visit| (visit.referrer.is_some(), visit.seconds))))
        }
    }

    let directory = tempfile::tempdir().unwrap();
    let run = |name: &str, text: &[u8]| {
        fs::write(directory.path().join(name), text).unwrap();
        let job = Job::new("visits", [directory.path().join(name)], directory.path().join("output"));
        tokio::spawn(job.split_bytes(2).run_local(Visits))
    };
    for (name, text) in [("gzip", &b"\x1f\x8b\x08\0"[..]), ("UTF-16", b"\xff\xfea\0"), ("bzip2", b"BZh91AY&SY")] {
        let error = run("refused", text).await.unwrap().unwrap_err().to_string();
        assert!(error.contains(name) && error.contains("refused: "), "{error}");
    }
    assert_eq!(lines(&run("text", b"a\n\nb").await.unwrap().unwrap()), ["[(false, 0), (true, 2), (false, 3)]"]);
}

#[tokio::test]
async fn a_value_type_that_cannot_be_read_back_is_refused_before_the_job_starts() {
    #[derive(serde::Serialize, serde::Deserialize)]
    struct Lossy {
        #[serde(skip_serializing)]
        _count: u64,
    }

    impl Program for Lossy {
        type Value = Lossy;

        fn map(&self, _: Record, _: &mut Emitter<Lossy>) {}

        fn reduce(&self, _: &[u8], _: impl Iterator<Item = Lossy>, _: &mut impl Write) -> io::Result<()> {
            Ok(())
        }
    }

    let directory = tempfile::tempdir().unwrap();
    let output = directory.path().join("output");
    let result = Job::new("lossy", [directory.path()], &output).run_local(Lossy { _count: 0 }).await;
    assert!(matches!(result, Err(Error::ValueType(reason)) if reason.contains("missing field `_count`")));
    assert!(!output.exists());
}

/// Each reduce merges the output of a hundred maps.
#[tokio::test]
async fn a_local_job_ignores_system_files() {
    let directory = tempfile::tempdir().unwrap();
    let [input, output] = ["input", "output"].map(|name| directory.path().join(name));
    for (directory, name) in [(&input, "Thumbs.db"), (&output, ".DS_Store")] {
        fs::create_dir(directory).and_then(|()| fs::write(directory.join(name), "poison")).unwrap();
    }
    fs::write(input.join("text"), "a b\n".repeat(100)).unwrap();
    let job = Job::new("count", [input], output).partitions(2).split_bytes(4);
    assert_eq!(lines(&job.run_local(WordCount).await.unwrap()), ["a 100", "b 100"]);
}

#[cfg(unix)]
#[test]
fn a_local_job_runs_within_32_open_files() {
    let mut limited = std::process::Command::new("sh");
    limited.args(["-c", r#"ulimit -n 32; exec "$0" a_local_job_ignores_system_files"#]);
    let output = limited.arg(std::env::current_exe().unwrap()).output().unwrap();
    assert!(String::from_utf8_lossy(&output.stdout).contains(" 1 passed"), "{output:?}");
}

#[cfg(unix)]
#[tokio::test]
async fn intermediate_files_and_output_are_private() {
    use crate::runtime::env::private::exposed;

    let cluster = Cluster::start(|executor| executor).await;
    let job = cluster.job("count", "a b a\n".repeat(100)).split_bytes(100);
    let directories = ["worker-1", "worker-2", "output"].map(|name| cluster.path(name));
    let (sender, found) = std::sync::mpsc::channel();
    // Workers delete their files when the job ends, so the test looks at each step.
    let look = move |_| directories.iter().for_each(|directory| sender.send(exposed(directory)).unwrap());
    assert_eq!(cluster.client.run(job, look).await.unwrap().len(), 2);
    let found = Vec::from_iter(found.try_iter().flatten().chain(exposed(&cluster.path("output"))));
    assert_eq!(found, [] as [PathBuf; 0]);
}
