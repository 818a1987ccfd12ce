//! Counts words with MapReduce on three worker processes, of which one is killed and one is paused. A second job reads
//! the output of the first, and counts how many words occur equally often.
//!
//! Usage: `word_count [MEGABYTES]`. The program generates that much text (32 MB by default) in a temporary directory,
//! and compares the counts with those of `sort | uniq -c`. It needs the Unix tools `kill`, `tr`, `sort` and `uniq`.

mod process;

pub(crate) use process::free_addresses;
use process::{Process, peak_megabytes};
use std::error::Error;
use std::fs::{self, File};
use std::io::{self, BufWriter, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use synod::random::Random;
use synod::runtime::Config;
use synod::runtime::map_reduce::{Client, Emitter, Executor, Job, Options, ProcessHandle, Program, Progress, Record};

pub(crate) type Fallible<T = ()> = Result<T, Box<dyn Error>>;

/// Counts the keys that a function finds in each line.
pub(crate) struct Count(pub(crate) fn(&[u8], &mut Emitter<u64>));

impl Program for Count {
    type Value = u64;

    fn map(&self, record: Record, out: &mut Emitter<u64>) {
        self.0(record.line, out);
    }

    fn combine(&self, total: &mut u64, count: u64) -> Option<u64> {
        *total += count;
        None
    }

    fn reduce(&self, key: &[u8], counts: impl Iterator<Item = u64>, out: &mut impl Write) -> io::Result<()> {
        write!(out, "{} ", counts.sum::<u64>())?;
        out.write_all(key)?;
        writeln!(out)
    }
}

pub(crate) fn words(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty())
}

/// Returns timeouts that are short enough to watch.
fn options() -> Options {
    let mut options = Options::default();
    options.heartbeat = Duration::from_millis(200);
    (options.timeout, options.backup_after) = (Duration::from_secs(2), Duration::from_secs(5));
    options
}

pub(crate) async fn start(options: Options, id: usize, addresses: &str, directory: &Path) -> Fallible<ProcessHandle> {
    Ok(options.open(Config::new(id, addresses.split(' ')), directory.join(format!("store-{id}"))).await?)
}

/// Runs a worker, which ends when its input is closed.
async fn work(id: usize, addresses: &str, directory: &Path) -> Fallible {
    let node = start(options(), id, addresses, directory).await?;
    println!("ready");
    std::thread::spawn(|| std::process::exit(io::stdin().lines().count() as i32));
    let executor = Executor::new(directory.join(format!("worker-{id}")))
        .program("words", Count(|line, out| words(line).for_each(|word| out.emit(word, 1))))
        .program("frequencies", Count(|line, out| words(line).take(1).for_each(|count| out.emit(count, 1))));
    Ok(executor.fetch_timeout(Duration::from_secs(2)).run(node).await?)
}

fn signal(worker: u32, signal: &str) {
    let status = Command::new("sh").args(["-c", &format!("kill -{signal} {worker}")]).status();
    assert!(status.is_ok_and(|status| status.success()), "cannot send the signal {signal}");
}

fn show(Progress { splits, mapped, partitions, committed, .. }: Progress) {
    if io::stderr().is_terminal() {
        let bar = "#".repeat(40 * (mapped + committed) / (splits + partitions));
        let end = if committed == partitions { "\n" } else { "" };
        eprint!("\r[{bar:<40}] map {mapped:>3}/{splits}, reduce {committed}/{partitions}{end}");
    }
}

/// Writes lines of ten words. There are about a million words, whose frequencies follow Zipf's law.
pub(crate) fn generate(path: &Path, bytes: u64) -> io::Result<()> {
    let (mut file, mut random, mut written) = (BufWriter::new(File::create(path)?), Random::new(1), 0);
    while written < bytes {
        let mut line = Vec::with_capacity(100);
        for separator in *b"         \n" {
            let magnitude = 1 << random.below(20);
            let rank = (magnitude + random.below(magnitude)) as u64;
            let letters = Random::new(rank).next_number().to_le_bytes().map(|byte| b'a' + byte % 26);
            line.extend(&letters[..2 + rank.ilog2() as usize / 3]);
            line.push(separator);
        }
        file.write_all(&line)?;
        written += line.len() as u64;
    }
    file.flush()
}

pub(crate) fn sorted_lines(text: &str) -> Vec<&str> {
    let mut lines = Vec::from_iter(text.lines().map(str::trim));
    lines.sort_unstable();
    lines
}

pub(crate) fn read(files: &[PathBuf]) -> io::Result<String> {
    files.iter().map(fs::read_to_string).collect()
}

async fn coordinate(megabytes: u64, directory: &Path) -> Fallible {
    let text = directory.join("text");
    generate(&text, megabytes * 1_000_000)?;
    let addresses = free_addresses(4);
    let worker = |id: usize| Process::node(&[&id.to_string(), &addresses], directory);
    let workers = (1..=3).map(worker).collect::<io::Result<Vec<_>>>()?;
    let client = Client::new(start(options(), 0, &addresses, directory).await?)?;

    // Worker 1 is killed after a quarter of the maps. Worker 2 is paused after half of them, until the first commit.
    let peaks = Arc::new(Mutex::new(Vec::new()));
    let (victims, killed, mut stage) = ([workers[0].id(), workers[1].id()], peaks.clone(), 0);
    let disturb = move |progress: Progress| {
        show(progress);
        match stage {
            0 if 4 * progress.mapped >= progress.splits => {
                killed.lock().expect("no panic").extend(peak_megabytes(victims[0]));
                signal(victims[0], "KILL");
            }
            1 if 2 * progress.mapped >= progress.splits => signal(victims[1], "STOP"),
            2 if progress.committed > 0 => signal(victims[1], "CONT"),
            _ => return,
        }
        stage += 1;
    };
    let job = Job::new("words", [&text], directory.join("words")).split_bytes(megabytes * 1_000_000 / 16 + 100);
    let counts = read(&client.run(job, disturb).await?)?;
    println!("{} distinct words, with one worker killed and one paused", counts.lines().count());

    let job = Job::new("frequencies", [directory.join("words")], directory.join("frequencies")).partitions(1);
    let frequencies = read(&client.run(job, show).await?)?;
    let once = frequencies.lines().find_map(|line| line.strip_suffix(" 1")).unwrap_or("0");
    println!("{once} of them occur once");
    assert_eq!(once, counts.lines().filter(|line| line.starts_with("1 ")).count().to_string());

    let mut peaks = peaks.lock().expect("no panic");
    peaks.extend(workers[1..].iter().map(Process::id).filter_map(peak_megabytes));
    println!("peak memory of the workers: {peaks:?} MB");
    assert!(peaks.iter().all(|peak| *peak < 256));

    let mut pipeline = Command::new("sh");
    pipeline.args(["-c", "tr ' ' '\\n' | sort | uniq -c"]).env("LC_ALL", "C").stdin(File::open(&text)?);
    let expected = String::from_utf8(pipeline.stderr(Stdio::inherit()).output()?.stdout)?;
    assert!(sorted_lines(&counts) == sorted_lines(&expected), "the counts differ from those of sort | uniq -c");
    println!("the counts equal those of sort | uniq -c");
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible {
    let megabytes = match &Vec::from_iter(std::env::args().skip(1))[..] {
        [id, addresses, directory] => return work(id.parse()?, addresses, Path::new(directory)).await,
        [] => Some(32),
        [megabytes] => megabytes.parse().ok().filter(|megabytes| (1..=1_000_000).contains(megabytes)),
        _ => None,
    };
    let megabytes = megabytes.ok_or("usage: word_count [MEGABYTES], with 1 to 1000000 megabytes")?;
    coordinate(megabytes, tempfile::tempdir()?.path()).await
}
