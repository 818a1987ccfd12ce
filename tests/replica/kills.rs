//! Replicas in child processes are killed, cut off, and run out of disk space under load. No acknowledged command is
//! lost or applied twice, and every result is linearizable.

use crate::cluster::{Command, Handle, List, free_address};
use rustix::process::{Pid, Resource, Rlimit, prlimit};
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, ChildStdout, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::time::{Duration, Instant};
use std::{env, thread};
use synod::random::Random;
use synod::runtime::Config;
use synod::runtime::replica::{Engine, Options, Outcome, Replica, Role};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::sync::watch;

/// The variable that makes a process of this test a replica: its ID, its directory and its addresses, in JSON.
const CHILD: &str = "SYNOD_TEST_REPLICA";

/// The number of faults for each engine, unless `SYNOD_KILLS` gives that for three.
const FAULTS: usize = 40;

/// The number of concurrent proposals in a request.
const BATCH: u64 = 8;

/// For each proposal of a request, the length of the list, or whether it may have been applied despite an error; and
/// then the list, if it could be read.
type Response = (Vec<Result<u64, bool>>, Option<Vec<u64>>);

#[test]
fn raft() {
    run(Engine::Raft, "kills::raft");
}

#[test]
fn multi_paxos() {
    run(Engine::MultiPaxos, "kills::multi_paxos");
}

fn run(engine: Engine, test: &str) {
    let runtime = Runtime::new().unwrap();
    if let Ok(settings) = env::var(CHILD) {
        return serve(&runtime, engine, &settings);
    }
    let seed = env::var("SYNOD_SEED").map_or(1, |seed| seed.parse().unwrap());
    let faults = env::var("SYNOD_KILLS").map_or(FAULTS, |kills| kills.parse::<usize>().unwrap() / 3);
    let (directory, ports) = (tempfile::tempdir().unwrap(), [(); 3].map(|()| free_address()));
    let isolated = watch::Sender::new(None);
    let settings = [0, 1, 2].map(|id| {
        let route =
            |to: usize| if to == id { ports[id].clone() } else { proxy(&runtime, &ports[to], [id, to], &isolated) };
        serde_json::to_string(&(id, directory.path().join(id.to_string()), [0, 1, 2].map(route))).unwrap()
    });
    let (children, history, is_over) = ([(); 3].map(|()| Mutex::new(None)), History::default(), AtomicBool::new(false));
    thread::scope(|scope| {
        let clients = [0, 1, 2].map(|id| {
            let (settings, child, history, is_over) = (&settings[id], &children[id], &history, &is_over);
            scope.spawn(move || client(test, settings, child, history, is_over))
        });
        let progress = || {
            let (before, start) = (history.length.load(SeqCst), Instant::now());
            while history.length.load(SeqCst) < before + BATCH && !clients.iter().any(|it| it.is_finished()) {
                if start.elapsed() > Duration::from_secs(300) {
                    // A panic would wait for the clients.
                    eprintln!("{test}: the cluster makes no progress");
                    std::process::exit(1);
                }
                thread::sleep(Duration::from_millis(5));
            }
        };
        let mut random = Random::new(seed);
        for _ in 0..faults {
            progress();
            thread::sleep(Duration::from_micros(random.below(50_000) as u64));
            let victim = random.below(3);
            let with = |id: usize, act: &dyn Fn(&mut Child)| children[id].lock().unwrap().iter_mut().for_each(act);
            match random.below(8) {
                0 => (0..3).for_each(|id| with(id, &|child| child.kill().unwrap())),
                1 | 2 => {
                    isolated.send_replace(Some(victim));
                    thread::sleep(Duration::from_millis(random.below(1000) as u64));
                    isolated.send_replace(None);
                }
                3 | 4 => {
                    let bytes = random.below(2) as u64 * 20_000;
                    with(victim, &|child| limit_files(child, Some(bytes)));
                    thread::sleep(Duration::from_millis(random.below(1500) as u64));
                    with(victim, &|child| limit_files(child, None));
                }
                _ => with(victim, &|child| child.kill().unwrap()),
            }
        }
        progress();
        is_over.store(true, SeqCst);
        let lists = clients.map(|client| client.join().unwrap());
        children.iter().for_each(|child| child.lock().unwrap().iter_mut().for_each(|child| child.kill().unwrap()));
        history.check(&lists);
    });
}

#[derive(Default)]
struct History {
    next: AtomicU64,
    /// The greatest length that any client has seen.
    length: AtomicU64,
    results: Mutex<Vec<(u64, Result<u64, bool>)>>,
}

impl History {
    fn check(&self, lists: &[Vec<u64>]) {
        let longest = lists.iter().max_by_key(|list| list.len()).unwrap();
        assert!(lists.iter().all(|list| longest.starts_with(list)), "the replicas differ");
        let places: std::collections::BTreeMap<u64, u64> = longest.iter().copied().zip(1..).collect();
        assert_eq!(places.len(), longest.len(), "a command was applied twice");
        for (number, result) in self.results.lock().unwrap().iter() {
            match result {
                Ok(length) => assert_eq!(places.get(number), Some(length), "{number} was acknowledged"),
                Err(may_be_applied) => assert!(*may_be_applied || !places.contains_key(number), "{number} was refused"),
            }
        }
        println!("{} commands of {} were applied", longest.len(), self.next.load(SeqCst));
    }
}

/// Runs a replica, restarts it whenever it is killed, and sends it requests. Returns its last list.
fn client(
    test: &str,
    settings: &str,
    slot: &Mutex<Option<Child>>,
    history: &History,
    is_over: &AtomicBool,
) -> Vec<u64> {
    loop {
        // A write beyond the limit must fail, rather than kill the process.
        let mut command = std::process::Command::new("sh");
        command.args(["-c", r#"trap "" XFSZ; exec "$0" "$@""#]).arg(env::current_exe().unwrap());
        command
            .args(["--exact", test, "--nocapture"])
            .env(CHILD, settings)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let mut pipes = (child.stdin.take().unwrap(), BufReader::new(child.stdout.take().unwrap()));
        *slot.lock().unwrap() = Some(child);
        loop {
            let (is_last, floor) = (is_over.load(SeqCst), history.length.load(SeqCst));
            let first = history.next.fetch_add(BATCH, SeqCst);
            let Some((results, list)) = request(&mut pipes, first) else { break };
            let lengths = Vec::from_iter(results.iter().filter_map(|result| result.ok()));
            assert!(lengths.iter().all(|length| *length > floor), "a proposal precedes an acknowledged one");
            let floor = lengths.into_iter().fold(floor, u64::max);
            let length = list.as_ref().map_or(floor, |list| list.len() as u64);
            assert!(length >= floor, "a read is stale");
            history.length.fetch_max(length, SeqCst);
            history.results.lock().unwrap().extend((first..).zip(results));
            if let (true, Some(list)) = (is_last, list) {
                // The others need this replica for their last requests.
                std::mem::forget(pipes);
                return list;
            }
        }
        let status = slot.lock().unwrap().take().unwrap().wait().unwrap();
        assert_eq!(status.code(), None, "a replica has stopped by itself");
    }
}

fn request((input, output): &mut (ChildStdin, BufReader<ChildStdout>), first: u64) -> Option<Response> {
    writeln!(input, "{first}").ok()?;
    let line = output.lines().map_while(Result::ok).find(|line| line.contains("response:"))?;
    serde_json::from_str(line.split_once("response:")?.1).ok()
}

fn limit_files(child: &Child, bytes: Option<u64>) {
    // The process may just have been killed.
    let _ = prlimit(Some(Pid::from_child(child)), Resource::Fsize, Rlimit { current: bytes, maximum: None });
}

/// Returns the address of a proxy between two replicas, which closes its connections while either is isolated.
fn proxy(runtime: &Runtime, target: &str, ends: [usize; 2], isolated: &watch::Sender<Option<usize>>) -> String {
    let (address, target, isolated) = (free_address(), target.to_string(), isolated.subscribe());
    let listener = runtime.block_on(TcpListener::bind(&address)).unwrap();
    runtime.spawn(async move {
        while let Ok((mut from, _)) = listener.accept().await {
            let (target, mut isolated) = (target.clone(), isolated.clone());
            tokio::spawn(async move {
                let forward = async {
                    let mut to = TcpStream::connect(target).await?;
                    from.set_nodelay(true).and(to.set_nodelay(true))?;
                    tokio::io::copy_bidirectional(&mut from, &mut to).await
                };
                tokio::select! {
                    biased;
                    _ = isolated.wait_for(|id| id.is_some_and(|id| ends.contains(&id))) => {}
                    _ = forward => {}
                }
            });
        }
    });
    address
}

/// The child process.
fn serve(runtime: &Runtime, engine: Engine, settings: &str) {
    let (id, directory, addresses): (usize, String, Vec<String>) = serde_json::from_str(settings).unwrap();
    let mut config = Config::new(id, addresses);
    config.timers.scale = 0.3;
    config.transport.backoff_limit = Duration::from_millis(100);
    let options = Options::from_config(directory, config).engine(engine);
    let options = options.log_bytes(32 << 10).timeout(Duration::from_millis(500));
    let replica: Handle = loop {
        match runtime.block_on(Replica::open(List::default(), options.clone())) {
            Err(error) if error.to_string().contains("File too large") => thread::sleep(Duration::from_millis(50)),
            opened => break opened.unwrap(),
        }
    };
    for first in std::io::stdin().lines().map(|line| line.unwrap().parse::<u64>().unwrap()) {
        assert!(replica.status().borrow().role != Role::Stopped, "{}", runtime.block_on(replica.stopped()));
        let proposals = Vec::from_iter((first..first + BATCH).map(|number| {
            let replica = replica.clone();
            runtime.spawn(async move { replica.propose(Command::Push(number, "x".repeat(200))).await })
        }));
        let results = proposals.into_iter().map(|proposal| runtime.block_on(proposal).unwrap());
        let results = results.map(|result| result.map(|it| it[0]).map_err(|it| it.outcome() != Outcome::NotApplied));
        let response: Response = (results.collect(), runtime.block_on(replica.read(Command::List)).ok());
        println!("response:{}", serde_json::to_string(&response).unwrap());
    }
}
