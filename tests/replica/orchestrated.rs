//! The manual's recipe for an orchestrator, with real processes whose options never change.

use crate::cluster::{Command, List, free_address, push, until_some};
use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Child, Stdio};
use std::{env, fs, thread};
use synod::runtime::replica::{Options, Replica};

/// The variable that makes a process of this test a replica: its ordinal, its directory and all addresses, in JSON.
const CHILD: &str = "SYNOD_TEST_ORCHESTRATED";
const TEST: &str = "orchestrated::wiped_replicas_return_under_their_addresses";
const READY: &str = "ready: ";

/// Appends its ID to the list once it votes, and runs until its parent ends.
#[tokio::main(flavor = "current_thread")]
async fn serve((ordinal, directory, addresses): (usize, PathBuf, Vec<String>)) {
    thread::spawn(|| std::process::exit(std::io::stdin().lines().count() as i32));
    let options = match ordinal {
        0..3 => Options::new(directory, ordinal, &addresses[..3]),
        _ => Options::new(directory, 0, [&addresses[ordinal]]).join_through(&addresses[..3]),
    };
    let replica = Replica::open(List::default(), options.replace_if_wiped()).await.unwrap();
    let work = async {
        until_some(|| replica.members().into_iter().find(|member| member.id == replica.id() && member.is_voter)).await;
        replica.propose(push(replica.id() as u64)).await.unwrap();
        println!("{READY}{:?}", replica.read(Command::List).await.unwrap());
        std::future::pending().await
    };
    tokio::select! {
        () = work => {}
        error = replica.stopped() => panic!("{error}"),
    }
}

struct Pod(Child, Vec<u64>);

impl Pod {
    /// Restarts the process until it is ready.
    fn start(settings: String) -> Self {
        let attempt = |_| {
            let mut command = std::process::Command::new(env::current_exe().unwrap());
            command.args(["--exact", TEST, "--nocapture"]).env(CHILD, &settings);
            let mut pod = Pod(command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap(), Vec::new());
            let mut lines = BufReader::new(pod.0.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
            pod.1 = lines.find_map(|line| serde_json::from_str(line.split_once(READY)?.1).ok())?;
            Some(pod)
        };
        (0..10).find_map(attempt).expect("the replica keeps failing")
    }
}

impl Drop for Pod {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

#[test]
fn wiped_replicas_return_under_their_addresses() {
    if let Ok(settings) = env::var(CHILD) {
        return serve(serde_json::from_str(&settings).unwrap());
    }
    let (volumes, addresses) = (tempfile::tempdir().unwrap(), [(); 4].map(|()| free_address()));
    let volume = |ordinal: usize| volumes.path().join(ordinal.to_string());
    let start = |ordinal| Some(Pod::start(serde_json::to_string(&(ordinal, volume(ordinal), &addresses)).unwrap()));
    let mut pods =
        thread::scope(|scope| [0, 1, 2, 3].map(|it| scope.spawn(move || start(it))).map(|it| it.join().unwrap()));
    let mut before = pods[3].as_ref().unwrap().1.clone();
    for (ordinal, is_wiped, id) in [(0, true, 4), (0, false, 4), (3, true, 5), (0, true, 6), (1, true, 7), (2, true, 8)]
    {
        pods[ordinal] = None;
        if is_wiped {
            fs::remove_dir_all(volume(ordinal)).unwrap();
        }
        let Pod(_, list) = pods[ordinal].insert(start(ordinal).unwrap());
        assert!(list.starts_with(&before) && list.last() == Some(&id), "{before:?}, then {list:?}");
        before.clone_from(list);
    }
}
