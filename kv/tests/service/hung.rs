//! A disk whose syncs never return: here, a preloaded library that holds them for as long as a file exists.

use crate::http::{Client, ask};
use crate::nodes::{Engine, Nodes, Running, done, is_healthy, synod};
use crate::until;
use rustix::process::Signal;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// Holds each of the two calls while the working directory has a file of its name, and then creates the file `held`.
pub const LIBRARY: &str = r#"
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>
static void hold(const char *name) {
    for (; access(name, F_OK) == 0; usleep(50000)) close(creat("held", 0600));
}
int fsync(int file) { hold("fsync"); return syscall(SYS_fsync, file); }
int fdatasync(int file) { hold("fdatasync"); return syscall(SYS_fdatasync, file); }
"#;

/// A cluster of one node, whose disk can hang.
struct Hanging(Nodes);

impl Hanging {
    fn new(engine: Engine) -> Self {
        let node = Hanging(Nodes::found(engine, 1));
        fs::write(node.file("hold.c"), LIBRARY).expect("a file");
        done(Command::new("cc").args(["-shared", "-fPIC", "-o", "hold.so", "hold.c"]).current_dir(node.file("")));
        node
    }

    fn file(&self, name: &str) -> PathBuf {
        self.0.data(0).parent().expect("it is in the test's directory").join(name)
    }

    fn start(&self) -> Running {
        let mut serve = synod(["serve", "--config"]);
        serve.arg(self.0.config(0)).env("LD_PRELOAD", self.file("hold.so")).current_dir(self.file(""));
        Running::start(&mut serve, &self.0.log(0))
    }

    fn hold(&self, call: &str) {
        fs::remove_file(self.file("held")).ok();
        fs::write(self.file(call), "").expect("a file");
    }

    fn await_held(&self) {
        until("a sync hangs", || self.file("held").exists().then_some(()));
    }
}

fn hang_resume_and_stop(engine: Engine) {
    let node = Hanging::new(engine);
    let mut running = node.start();
    let address = running.address().expect("it serves");
    let get = |path| ask(address, "GET", path, &[], "");
    let put = |value| ask(address, "PUT", "/kv/a", &[], value).status;
    let has_metric = |name: &str, value: &str| {
        let metrics = get("/metrics").text();
        metrics.lines().any(|line| line.starts_with(name) && line.ends_with(value)).then_some(())
    };
    until("a write", || (put("1") == 200).then_some(()));
    let watcher = (engine != Engine::Abd).then(|| {
        let mut watcher = Client::connect(address).expect("it serves");
        watcher.say(format!("GET /watch HTTP/1.1\r\nHost: {address}\r\n\r\n").as_bytes()).expect("it is sent");
        assert_eq!(watcher.head().expect("a stream").status, 200);
        watcher
    });

    node.hold("fdatasync");
    assert_ne!(put("2"), 200);
    // Before the save is overdue, the node may report that its reads are late.
    let names_disk = || Some(get("/healthz")).filter(|health| health.text().contains("the disk is unresponsive"));
    assert_eq!(until("the node reports its disk", names_disk).status, 503);
    until("synod_suspended", || has_metric("synod_suspended{", " 1"));
    assert_eq!(put("3"), 503);
    if let Some(mut watcher) = watcher {
        until("it has no role", || (get("/status").json()["role"] == "suspended").then_some(()));
        until("synod_leader", || has_metric("synod_leader{", " 0"));
        until("the stream ends", || watcher.event().expect("an orderly end").is_empty().then_some(()));
    }

    fs::remove_file(node.file("fdatasync")).expect("it is there");
    until("the node resumes", || (is_healthy(address) && put("4") == 200).then_some(()));
    assert_ne!(get("/status").json()["role"], "suspended");
    until("synod_suspended", || has_metric("synod_suspended{", " 0"));

    node.hold("fsync");
    node.hold("fdatasync");
    assert_ne!(put("5"), 200);
    node.await_held();
    running.signal(Signal::TERM);
    assert!(running.ended().code().is_some_and(|code| code != 0));
}

#[test]
fn raft_reports_a_hung_disk_resumes_and_stops() {
    hang_resume_and_stop(Engine::Raft);
}

#[test]
fn paxos_reports_a_hung_disk_resumes_and_stops() {
    hang_resume_and_stop(Engine::Paxos);
}

#[test]
fn abd_reports_a_hung_disk_resumes_and_stops() {
    hang_resume_and_stop(Engine::Abd);
}

/// The first `fsync` is that of the log's directory, after the signal handlers are installed.
#[test]
fn sigterm_ends_a_node_whose_disk_hangs_during_startup() {
    let node = Hanging::new(Engine::Raft);
    node.hold("fsync");
    let mut running = node.start();
    node.await_held();
    running.signal(Signal::TERM);
    assert_eq!(running.ended().code(), Some(1));
    node.0.tell(&[0], "no shutdown within");
}
