//! Word count by MapReduce, beside `tr | sort | uniq -c` and a single-threaded hash map, on the same generated text.
//!
//! `cargo bench -p synod-benches --bench map_reduce -- [MEGABYTES]` uses 1,000 MB by default, and a tenth of that for
//! the scaling figure. MapReduce runs a coordinator and three workers in this process, on TCP and disks, with default
//! settings except that there are no backup tasks. All three read a file and write their counts, which must be equal.

#[allow(dead_code)]
#[path = "../examples/word_count.rs"]
mod word_count;

use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{BufRead, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use synod::runtime::map_reduce::{Client, Executor, Job, Options};
use word_count::{Count, Fallible, free_addresses, generate, read, sorted_lines, start, words};

/// Elapsed seconds, and CPU seconds of this process and its children.
type Seconds = [f64; 2];

/// Returns NaN where there is no `/proc`.
fn cpu_seconds() -> f64 {
    let Ok(stat) = fs::read_to_string("/proc/self/stat") else { return f64::NAN };
    let fields = stat.rsplit(") ").next().unwrap_or_default().split(' ');
    fields.skip(11).take(4).map(|ticks| ticks.parse().unwrap_or(f64::NAN)).sum::<f64>() / 100.0
}

fn measure(name: &str, run: impl FnOnce() -> Fallible<Vec<PathBuf>>) -> Fallible<(Seconds, String)> {
    let (began, cpu) = (Instant::now(), cpu_seconds());
    let files = run()?;
    let seconds = [began.elapsed().as_secs_f64(), cpu_seconds() - cpu];
    println!("{name:<46}{:>10.2}{:>10.2}", seconds[0], seconds[1]);
    Ok((seconds, read(&files)?))
}

fn hash_map(text: &Path, output: PathBuf) -> Fallible<Vec<PathBuf>> {
    let mut reader = BufReader::with_capacity(1 << 16, File::open(text)?);
    let (mut counts, mut line) = (HashMap::<Vec<u8>, u64>::new(), Vec::new());
    while reader.read_until(b'\n', &mut line)? > 0 {
        for word in words(&line) {
            match counts.get_mut(word) {
                Some(count) => *count += 1,
                None => _ = counts.insert(word.to_vec(), 1),
            }
        }
        line.clear();
    }
    let mut file = BufWriter::new(File::create(&output)?);
    for (word, count) in counts {
        writeln!(file, "{count} {}", str::from_utf8(&word)?)?;
    }
    file.flush()?;
    Ok(vec![output])
}

/// `sort` gets as much memory as the three workers may use together.
fn coreutils(text: &Path, output: PathBuf) -> Fallible<Vec<PathBuf>> {
    let mut pipeline = Command::new("sh");
    pipeline.args(["-c", "tr ' ' '\\n' | sort -S 768M | uniq -c"]).env("LC_ALL", "C");
    let status = pipeline.stdin(File::open(text)?).stdout(File::create(&output)?).status()?;
    if status.success() { Ok(vec![output]) } else { Err(format!("the pipeline failed: {status}").into()) }
}

async fn cluster(directory: &Path) -> Fallible<Client> {
    // On a busy machine every task looks like a straggler, and backups would make the work depend on the load.
    let mut options = Options::default();
    options.backup_after = Duration::from_secs(3_600);
    let addresses = free_addresses(4);
    for id in 1..4 {
        let node = start(options, id, &addresses, directory).await?;
        let count = Count(|line, out| words(line).for_each(|word| out.emit(word, 1)));
        tokio::spawn(Executor::new(directory.join(format!("worker-{id}"))).program("words", count).run(node));
    }
    Ok(Client::new(start(options, 0, &addresses, directory).await?)?)
}

fn main() -> Fallible {
    let argument = std::env::args().skip(1).find(|argument| argument != "--bench");
    let megabytes = argument.map_or(Some(1_000), |text| text.parse().ok().filter(|size| (10..=100_000).contains(size)));
    let megabytes: u64 = megabytes.ok_or("the argument must be a number of megabytes, from 10 to 100000")?;
    let directory = tempfile::tempdir()?;
    let path = |name: &str| directory.path().join(name);
    generate(&path("small"), megabytes * 100_000)?;
    generate(&path("large"), megabytes * 1_000_000)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let client = runtime.block_on(cluster(directory.path()))?;
    let map_reduce = |input: &str| {
        let job = Job::new("words", [path(input)], path(&format!("{input}.counts")));
        Ok(runtime.block_on(client.run(job, drop))?)
    };

    println!("{:<46}{:>10}{:>10}", "seconds", "elapsed", "CPU");
    let (small, _) = measure(&format!("MapReduce, {} MB", megabytes / 10), || map_reduce("small"))?;
    let (ours, counts) = measure(&format!("MapReduce, {megabytes} MB"), || map_reduce("large"))?;
    let (hashed, by_hash) = measure("hash map", || hash_map(&path("large"), path("hashed")))?;
    let (sorted, by_sort) = measure("tr | sort | uniq -c", || coreutils(&path("large"), path("sorted")))?;
    let counts = sorted_lines(&counts);
    assert!(counts == sorted_lines(&by_hash) && counts == sorted_lines(&by_sort), "the counts differ");

    println!("\nMapReduce relative to");
    for (name, other, target) in
        [("the pipeline", sorted, 1), ("the hash map", hashed, 2), ("a tenth of the input", small, 12)]
    {
        let name = format!("{name} (target: at most {target})");
        println!("{name:<46}{:>10.2}{:>10.2}", ours[0] / other[0], ours[1] / other[1]);
    }
    Ok(())
}
