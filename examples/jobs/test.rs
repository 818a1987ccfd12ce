//! Runs the job service as real processes under load, and replaces every machine with the next release.

use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::time::{Duration, SystemTime};
use synod_test_support::{blocking::until, ports::free_address};

const FIRST: &str = env!("CARGO_BIN_EXE_jobs");
const NEXT: &str = env!("CARGO_BIN_EXE_jobs_next");

const CLIENTS: u64 = 8;

/// The number of jobs that must be accepted between two replacements.
const JOBS_PER_STEP: u64 = 200;

struct Service {
    root: tempfile::TempDir,
    http: [String; 3],
    founders: [String; 3],
}

/// A process that is killed when this is dropped.
struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Ends the load, also if the test panics.
struct StopOnDrop<'f>(&'f AtomicBool);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, SeqCst);
    }
}

struct Accepted {
    text: String,
    ticket: Value,
    not_before: SystemTime,
}

impl Service {
    fn directory(&self, machine: usize) -> PathBuf {
        self.root.path().join(machine.to_string())
    }

    fn outbox(&self) -> PathBuf {
        self.root.path().join("outbox")
    }

    fn start(&self, machine: usize, release: &str) -> Process {
        let mut command = Command::new(release);
        command.arg(self.directory(machine)).arg(self.outbox());
        command.arg(&self.http[machine]).arg(&self.founders[machine]).args(&self.founders);
        Process(command.spawn().unwrap())
    }

    /// Like an orchestrator, restarts a process that exits.
    fn wait_until_ready(&self, machine: usize, release: &str, process: &mut Process) {
        until("the process is ready", || {
            if process.0.try_wait().unwrap().is_some() {
                *process = self.start(machine, release);
            }
            self.request(machine, "GET /ready", "", &Value::Null).ok().filter(|(status, _)| *status == 200)
        });
    }

    fn request(&self, machine: usize, line: &str, key: &str, body: &Value) -> io::Result<(u16, String)> {
        let body = body.to_string();
        let headers =
            format!("Idempotency-Key: {key}\r\nContent-Type: application/json\r\nContent-Length: {}", body.len());
        let mut stream = TcpStream::connect(&self.http[machine])?;
        stream.write_all(format!("{line} HTTP/1.0\r\n{headers}\r\n\r\n{body}").as_bytes())?;
        let mut response = String::new();
        stream.read_to_string(&mut response)?;
        let (head, body) = response.split_once("\r\n\r\n").ok_or(io::ErrorKind::UnexpectedEof)?;
        Ok((head.split(' ').nth(1).unwrap().parse().unwrap(), body.into()))
    }

    /// Tries the machines in turn, and returns the ticket.
    fn submit(&self, first_machine: usize, key: &str, submission: &Value) -> Value {
        let mut machines = (first_machine..).map(|attempt| attempt % 3);
        until("the job is accepted", || match self.request(machines.next()?, "POST /jobs", key, submission) {
            Ok((200, ticket)) => serde_json::from_str(&ticket).ok(),
            Ok((503, _)) | Err(_) => None,
            Ok(refusal) => panic!("{refusal:?}"),
        })
    }

    /// Submits every job twice, as if the first response had been lost.
    fn run_client(&self, count: &AtomicU64, is_stopped: &AtomicBool) -> Vec<Accepted> {
        let mut accepted = Vec::new();
        while !is_stopped.load(SeqCst) {
            let number = count.fetch_add(1, SeqCst);
            let text = format!("job {number}");
            let delay_ms = [0, 0, 0, 3000][number as usize % 4];
            // A file's date is coarse, and the replicated time is that of the second fastest clock.
            let not_before = SystemTime::now() + Duration::from_millis(delay_ms) - Duration::from_secs(1);
            let submission = json!({"job": {"text": text}, "delay_ms": delay_ms});
            let ticket = self.submit(number as usize, &text, &submission);
            assert_eq!(self.submit(number as usize + 1, &text, &submission), ticket);
            accepted.push(Accepted { text, ticket, not_before });
        }
        accepted
    }

    /// Returns the text and the date of each delivered job, by its ID.
    fn delivered(&self) -> BTreeMap<String, (String, SystemTime)> {
        let files = fs::read_dir(self.outbox()).unwrap().map(Result::unwrap);
        let letter = |file: fs::DirEntry| {
            let id = file.file_name().to_str()?.strip_suffix(".txt")?.to_string();
            Some((id, (fs::read_to_string(file.path()).unwrap(), file.metadata().unwrap().modified().unwrap())))
        };
        files.filter_map(letter).collect()
    }
}

#[test]
fn each_job_is_done_once_although_every_machine_is_replaced() {
    let addresses = || [(); 3].map(|()| free_address());
    let service = Service { root: tempfile::tempdir().unwrap(), http: addresses(), founders: addresses() };
    let mut processes = [0, 1, 2].map(|machine| service.start(machine, FIRST));
    for (machine, process) in processes.iter_mut().enumerate() {
        service.wait_until_ready(machine, FIRST, process);
    }

    let count = AtomicU64::new(0);
    let is_stopped = AtomicBool::new(false);
    let make_progress = || {
        let goal = count.load(SeqCst) + JOBS_PER_STEP;
        until("more jobs are accepted", || (count.load(SeqCst) >= goal).then_some(()));
    };
    let signed = json!({"job": {"text": "signed", "sender": "a client"}});
    let mut accepted: Vec<Accepted> = std::thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let clients = Vec::from_iter((0..CLIENTS).map(|_| scope.spawn(|| service.run_client(&count, &is_stopped))));
        // Machine 0 is rolled back once, after all machines have run the next release.
        for (machine, release) in [(0, NEXT), (1, NEXT), (2, NEXT), (0, FIRST), (0, NEXT)] {
            make_progress();
            let process = &mut processes[machine];
            process.0.kill().and_then(|()| process.0.wait()).unwrap();
            fs::remove_dir_all(service.directory(machine)).unwrap();
            *process = service.start(machine, release);
            service.wait_until_ready(machine, release, process);
        }
        let (status, reason) = service.request(1, "POST /jobs", "signed", &signed).unwrap();
        assert!(status == 503 && reason.contains("once you call confirm_version"), "{status} {reason}");
        until("the version is confirmed", || {
            service.request(2, "POST /versions/1", "", &Value::Null).ok().filter(|(status, _)| *status == 200)
        });
        make_progress();
        drop(stop);
        clients.into_iter().flat_map(|client| client.join().unwrap()).collect()
    });

    // No machine that has seen the first attempt is left.
    let first = accepted.iter().find(|job| job.text == "job 0").unwrap();
    assert_eq!(service.submit(0, "job 0", &json!({"job": {"text": "other bytes"}})), first.ticket);
    let ticket = service.submit(0, "signed", &signed);
    accepted.push(Accepted { text: "signed, from a client".into(), ticket, not_before: SystemTime::UNIX_EPOCH });

    until("no job is pending", || service.request(0, "GET /jobs", "", &Value::Null).ok().filter(|it| it.1 == "[]"));
    let delivered = service.delivered();
    assert_eq!(delivered.len(), accepted.len());
    for job in &accepted {
        let (text, date) = &delivered[&job.ticket["id"].to_string()];
        assert_eq!(*text, job.text);
        assert!(*date >= job.not_before, "{text} was delivered early");
    }
    println!("{} jobs were done once", accepted.len());
}
