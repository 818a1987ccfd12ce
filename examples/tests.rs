//! Runs each example and checks its output, and checks that the programs in the docs match the examples.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpStream, UdpSocket};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use synod_test_support::{blocking::until, ports::free_address};

/// Runs a program and returns its standard output.
fn run(program: &str) -> String {
    run_with(program, &[])
}

fn run_with(program: &str, arguments: &[&str]) -> String {
    let ended = Command::new(program).args(arguments).output().expect("it starts");
    let said = String::from_utf8(ended.stdout).expect("text");
    assert!(ended.status.success(), "{said}{}", String::from_utf8_lossy(&ended.stderr));
    said
}

#[test]
fn protocols_are_checked() {
    let said = run(env!("CARGO_BIN_EXE_echo"));
    assert!(said.contains("verified") && said.contains("simulated: nothing wrong"), "{said}");
    assert!(said.contains("nothing comes back twice"), "{said}");
    assert!(run(env!("CARGO_BIN_EXE_countdown")).contains("verified"));
    assert!(run(env!("CARGO_BIN_EXE_layers")).contains("verified"));
    let said = run(env!("CARGO_BIN_EXE_lease"));
    assert!(
        said.contains("no stale lock holder writes after its successor: violated") && said.contains("\nverified: "),
        "{said}"
    );
    assert!(
        said.contains("\"no stale lock holder writes after its successor\" is violated in ")
            && said.contains("nothing is wrong in "),
        "{said}"
    );
    let said = run(env!("CARGO_BIN_EXE_shop"));
    assert!(said.contains("nothing is dispatched unpaid: violated") && said.contains("\nverified: "), "{said}");
}

#[test]
fn a_lease_fails_over_after_holder_and_grantor_crash_despite_clock_skew() {
    let output = run(env!("CARGO_BIN_EXE_clocks"));
    assert!(output.starts_with("process 1 has outvoted server 5"), "{output}");
    assert!(output.ends_with("a fence admits the new token: true; then the old one: false\n"), "{output}");
}

#[test]
fn a_users_tool_replays_recordings_with_a_specification_and_an_oracle() {
    let (program, directory) = (env!("CARGO_BIN_EXE_problem"), tempfile::tempdir().expect("a directory"));
    let path = directory.path().to_str().expect("text");
    run_with(program, &["test", path]);
    let text = run_with(program, &["replay", "mine", path]);
    assert_eq!(text.matches("the replay matches").count(), 3, "{text}");
    assert!(text.contains("with no crash: allowed\noracle: ") && text.ends_with(" events: accepted\n"), "{text}");
    let json = run_with(program, &["replay", "mine", path, "--json"]);
    assert!(json.lines().last().is_some_and(|line| line.starts_with("{\"oracle\":\"accepted\"")), "{json}");

    fs::remove_file(directory.path().join("node-2.life-1.part-0.ndjson")).expect("it was recorded");
    let exit = |name| Command::new(program).args(["replay", name, path]).output().expect("it starts").status.code();
    assert_eq!([exit("mine"), exit("yours")], [Some(3), Some(2)]);
}

#[test]
fn ntp_has_no_default_server() {
    let ended = Command::new(env!("CARGO_BIN_EXE_ntp")).output().expect("it starts");
    let error = String::from_utf8_lossy(&ended.stderr);
    assert!(!ended.status.success() && error.contains("the number of NTP servers (0) must be 1 to 16"), "{error}");
}

#[test]
fn ticket_numbers_continue_after_a_restart() {
    let said = run(env!("CARGO_BIN_EXE_ticket_office"));
    assert!(said.ends_with("start 1: ticket 0\nstart 2: ticket 1\nstart 3: ticket 2\n"), "{said}");
}

#[test]
fn nodes_agree() {
    assert_eq!(run(env!("CARGO_BIN_EXE_decide")), "decided: tea\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_leader")), "2 leads\n1 leads\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_coins")), "violated: []\n");
    let said = run(env!("CARGO_BIN_EXE_lock"));
    assert_eq!(said, "Bob, with number 2, may write: true\nAnn, with number 1, may write: false\n");
}

/// A process that is killed when this is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[test]
fn raft_in_a_custom_event_loop_recovers_its_sum() {
    let start = "starting all servers from their journals";
    let expected = format!("{start}\nserver 0: the sum is 5\n{start}\nserver 1: the sum is 12\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_event_loop")), expected);
}

/// Starts `register`, and returns the first lines that it prints.
fn register(arguments: &[&str], directory: &Path, lines: usize) -> (Running, Vec<String>) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_register"));
    let mut server = Running(command.args(arguments).current_dir(directory).stdout(Stdio::piped()).spawn().unwrap());
    let lines = BufReader::new(server.0.stdout.as_mut().unwrap()).lines().take(lines).map(Result::unwrap).collect();
    (server, lines)
}

#[test]
fn stateright_checks_and_explores_the_register() {
    assert!(run_with(env!("CARGO_BIN_EXE_register"), &["check"]).starts_with("linearizable in all "));
    let (_server, lines) = register(&["explore", "0"], Path::new("."), 1);
    // stateright does not report when it has bound its ports.
    let mut stream = until("it listens", || TcpStream::connect(lines[0].strip_prefix("open http://")?).ok());
    let mut response = String::new();
    write!(stream, "GET /.states/0 HTTP/1.0\r\n\r\n").unwrap();
    stream.read_to_string(&mut response).unwrap();
    assert!(response.contains("Request(Write") && response.contains("linearizable"), "{response}");
}

#[test]
fn the_spawned_register_responds_to_the_commands_that_it_prints() {
    let directory = tempfile::tempdir().unwrap();
    let (_servers, lines) = register(&["spawn", "0", "0", "0"], directory.path(), 3);
    // Each server saves after it has bound its port.
    until("all have saved", || (fs::read_dir(&directory).ok()?.count() == 3).then_some(()));
    let responses = [r#"{"Written":{"number":1}}"#, r#"{"Value":{"number":2,"value":"tea"}}"#];
    for (line, response) in lines[1..].iter().zip(responses) {
        let (request, port) = (line.split('\'').nth(1).unwrap(), line.rsplit(' ').next().unwrap());
        let (client, mut buffer) = (UdpSocket::bind("127.0.0.1:0").unwrap(), [0; 200]);
        client.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        client.send_to(format!("{request}\n").as_bytes(), format!("127.0.0.1:{port}")).unwrap();
        let length = client.recv(&mut buffer).unwrap();
        assert_eq!(String::from_utf8_lossy(&buffer[..length]), format!(r#"{{"Indication":{response}}}"#));
    }
}

#[test]
fn the_counter_survives_the_death_of_all_replicas() {
    let directory = tempfile::tempdir().expect("a directory");
    let addresses = [(); 3].map(|()| free_address());
    let start = |id: &&str| {
        let mut counter = Command::new(env!("CARGO_BIN_EXE_counter"));
        counter.arg(id).args(&addresses).current_dir(&directory).stdout(Stdio::piped());
        Running(counter.spawn().expect("it starts"))
    };
    let first_count = |replica: &mut Running| -> u64 {
        let mut lines = BufReader::new(replica.0.stdout.as_mut().expect("a pipe")).lines();
        lines.next().expect("a line").expect("text").parse().expect("a number")
    };
    let first_counts = |ids: &[&str]| Vec::from_iter(Vec::from_iter(ids.iter().map(start)).iter_mut().map(first_count));
    let (before, after) = (first_counts(&["0", "1", "2"]), first_counts(&["0", "2"]));
    assert!(after.iter().min() > before.iter().max() && after[0] != after[1], "{before:?}, then {after:?}");
}

#[test]
fn a_killed_leader_leads_again_with_a_larger_token() {
    let directory = tempfile::tempdir().expect("a directory");
    let address = free_address();
    let tokens = [(); 2].map(|()| -> u64 {
        let mut command = Command::new(env!("CARGO_BIN_EXE_campaign"));
        command.args(["0", &address]).current_dir(&directory).stdout(Stdio::piped());
        let mut scheduler = Running(command.spawn().expect("it starts"));
        let line = BufReader::new(scheduler.0.stdout.as_mut().expect("a pipe")).lines().next().expect("a line");
        line.expect("text").trim_start_matches("leading with token ").parse().expect("a number")
    });
    assert!(tokens[0] < tokens[1], "{tokens:?}");
}

/// Returns the status and the body of the response, unless the server is down.
fn request(address: &str, line: &str, body: &str) -> Option<(u16, String)> {
    let mut stream = TcpStream::connect(address).ok()?;
    stream.set_read_timeout(Some(Duration::from_secs(60))).expect("it is not zero");
    write!(stream, "{line} HTTP/1.0\r\ncontent-length: {}\r\n\r\n{body}", body.len()).ok()?;
    let mut response = String::new();
    stream.read_to_string(&mut response).ok()?;
    let (head, body) = response.split_once("\r\n\r\n")?;
    Some((head.split(' ').nth(1)?.parse().ok()?, body.into()))
}

#[test]
fn the_registry_keeps_its_watches_and_leases_through_a_lost_machine() {
    let directory = tempfile::tempdir().expect("a directory");
    let founders = [(); 3].map(|()| free_address());
    let http = [(); 3].map(|()| free_address());
    let start = |id: usize| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_registry"));
        command.arg(id.to_string()).args([&http[id], &founders[id]]).args(&founders).current_dir(&directory);
        Running(command.stdout(Stdio::null()).spawn().expect("it starts"))
    };
    let call = |id: usize, line: &str, body: &str| {
        until(line, || request(&http[id], line, body).filter(|(status, _)| *status != 503))
    };
    let changes_after = |id, index: u64| -> (u64, serde_json::Value) {
        serde_json::from_str(&call(id, &format!("GET /changes/{index}"), "").1).expect("an index and events")
    };
    let mut processes = Vec::from_iter((0..3).map(start));
    for id in 0..3 {
        call(id, "GET /ready", "");
    }
    assert_eq!(call(0, "PUT /instances/web", "10.0.0.1:80").0, 200);
    let (index, up) = changes_after(1, 0);
    assert_eq!(up.to_string(), r#"[{"Up":{"address":"10.0.0.1:80","name":"web"}}]"#);

    drop(processes.remove(1));
    fs::remove_dir_all(directory.path().join("1")).expect("it exists");
    processes.push(start(1));
    assert_eq!(changes_after(1, index).1.to_string(), r#"[{"Down":{"name":"web"}}]"#);
    assert!(call(2, "GET /instances", "").1.ends_with(",{}]"));
    assert_eq!(call(2, "GET /changes/1000000", "").0, 410);
}

#[test]
fn an_application_is_upgraded_one_replica_at_a_time() {
    let output = run(env!("CARGO_BIN_EXE_upgrade"));
    assert_eq!(output.matches("without the upgrade: the types of version 0 have changed").count(), 3, "{output}");
    assert!(output.contains("the balance is 90\na fee waits for the others: true\n"), "{output}");
    assert!(output.ends_with(&"balance and fees: (55, 5)\n".repeat(3)), "{output}");
}

#[test]
fn a_backup_is_restored_and_a_survivor_is_recovered() {
    assert_eq!(run(env!("CARGO_BIN_EXE_backup")), "the restored total is 5\nthe recovered total is 6\n");
}

/// Without arguments the example stores ten times its memory, which takes too long here.
#[cfg(target_os = "linux")]
#[test]
fn an_on_disk_state_machine_can_exceed_the_memory_limit() {
    let ended = Command::new(env!("CARGO_BIN_EXE_archive")).args(["48", "64"]).output().expect("it starts");
    assert!(ended.stdout.ends_with(b"the third has caught up\n"), "{}", String::from_utf8_lossy(&ended.stderr));
}

#[cfg(unix)]
#[test]
fn words_are_counted_although_workers_fail() {
    let ended = Command::new(env!("CARGO_BIN_EXE_word_count")).arg("1").output().expect("it starts");
    let errors = String::from_utf8_lossy(&ended.stderr);
    assert!(ended.stdout.ends_with(b"the counts equal those of sort | uniq -c\n"), "{errors}");
}

#[test]
fn files_and_records_survive_killed_servers_and_damage() {
    let ended = Command::new(env!("CARGO_BIN_EXE_gfs")).arg("4").output().expect("it starts");
    let (output, errors) = (String::from_utf8_lossy(&ended.stdout), String::from_utf8_lossy(&ended.stderr));
    assert!(ended.status.success() && output.contains("the damage is repaired"), "{output}{errors}");
}

#[test]
fn processes_that_share_a_page_lose_no_update() {
    assert_eq!(run(env!("CARGO_BIN_EXE_shared_memory")), "lazy: [100, 100, 100, 300]\neager: [100, 100, 100, 300]\n");
}

#[test]
fn a_bank_on_spanner_survives_the_loss_of_each_leader() {
    let output = run(env!("CARGO_BIN_EXE_spanner"));
    assert_eq!(output.matches("killed and restarted the leader").count(), 3, "{output}");
    assert!(output.ends_with("total of 6000\nthe history of 200 transactions is strictly serializable\n"), "{output}");
}

#[test]
fn a_cart_survives_a_partition_and_a_sixth_server_takes_its_share_of_keys() {
    let output = run(env!("CARGO_BIN_EXE_cart"));
    assert!(
        output.contains("the cart has siblings: ") && output.ends_with("all 1100 keys have their values\n"),
        "{output}"
    );
    assert!(
        output.contains("killed: ") && (14..=19).any(|share| output.contains(&format!("took {share}%"))),
        "{output}"
    );
}

#[test]
fn a_replicated_lock_server_survives_replica_crashes() {
    let output = run(env!("CARGO_BIN_EXE_replicated_lock"));
    assert!(output.lines().map(|line| line.rsplit(' ').next()).eq(["0", "1", "2"].map(Some)), "{output}");
}

#[test]
fn go_programs_have_the_outcomes_of_the_textbook() {
    // 120 is 5!, and 326 is the number of ordered subsets of five numbers.
    let expected = r#"main_exits: 326 different outputs; "five numbers are printed" is violated
main_sleeps: 120 different outputs; "five numbers are printed" holds
closure: [0] or [1]; "batch 0 is used" is violated
argument: [0]; "batch 0 is used" holds
data_race: [1] or [2]; "the counter is 2" is violated
no_wait_group: [0] or [1] or [2]; "the counter is 2" is violated
mutex: [2]; "the counter is 2" holds
deadlock: [] or deadlock; "main returns" is violated
lock_order: []; "main returns" holds
buffered_send: [0] or [1]; "a send waits for its receiver" is violated
unbuffered_send: [1]; "a send waits for its receiver" holds
both_send_first: deadlock; "main receives 2" is violated
buffered_exchange: [2]; "main receives 2" holds
downloads: [1, 2] or [2, 1]; "each resource is processed once" holds
buffered_downloads: [1, 2] or [2, 1]; "each resource is processed once" holds
select: [1, 2, 9] or [1, 9, 2] or [9, 1, 2]; "each channel is FIFO" holds
sequential: [6000]; "three flights take 6 s" holds
pipeline: [4000]; "three flights take 4 s" holds
data_parallel: [2000]; "three flights take 2 s" holds
task_parallel: [2000]; "tasks of 1 s and 2 s take 2 s" holds
ticker: [1000, 2000, 3000]; "one tick wakes every goroutine" is violated
slow_receiver: [3500, 4000]; "missed ticks are dropped" holds
receives_twice: [2, 4]; "every status is printed" is violated
receives_once: [1, 2, 3, 4]; "every status is printed" holds
"#;
    assert_eq!(run(env!("CARGO_BIN_EXE_threads")), expected);
    let trace = run_with(env!("CARGO_BIN_EXE_threads"), &["main_exits"]);
    assert!(trace.ends_with("A shortest counterexample:\n   1  main returns\noutcome: []\n"), "{trace}");
}

#[test]
fn the_go_scheduler_needs_each_of_its_steps() {
    let output = run(env!("CARGO_BIN_EXE_scheduler"));
    let verdicts = Vec::from_iter(output.lines().filter_map(|line| Some(line.rsplit_once(" in ")?.0)));
    let expected = [
        "one_processor: verified",
        "two_processors: verified",
        "three_processors: verified",
        "busy: verified",
        r#"no_periodic_check: "the global queue is served within one period" is violated"#,
        r#"no_local_queue: "an idle processor finds any runnable goroutine" is violated"#,
        r#"no_stealing: "an idle processor finds any runnable goroutine" is violated"#,
        r#"no_second_check: "an idle processor finds any runnable goroutine" is violated"#,
        r#"no_network_poll: "an idle processor finds any runnable goroutine" is violated"#,
    ];
    assert_eq!(verdicts, expected);
    // G0 leaves the global queue, and then yields and is scheduled 61 times.
    let trace = run_with(env!("CARGO_BIN_EXE_scheduler"), &["no_periodic_check"]);
    assert!(trace.ends_with("\n 123  P0 schedules G0 (Local)\n"), "{trace}");
}

/// The tool's tests check the other commands of the page.
#[test]
fn the_topic_index_names_go_programs_that_exist() {
    for (name, program) in [("threads", env!("CARGO_BIN_EXE_threads")), ("scheduler", env!("CARGO_BIN_EXE_scheduler"))]
    {
        let (page, command) = (include_str!("../docs/learn/topics.md"), format!("--bin {name} "));
        let arguments = Vec::from_iter(page.split(&command).skip(1).filter_map(|rest| rest.split('`').next()));
        assert!(!arguments.is_empty());
        for argument in arguments {
            assert!(run_with(program, &[argument]).starts_with(&format!("{argument}: ")));
        }
    }
}

#[test]
fn replicated_data_survives_server_restarts() {
    assert_eq!(run(env!("CARGO_BIN_EXE_document")), "after six kills, all three have the same 483 characters\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_likes")), "165 likes, tags [\"cats\", \"tea\"]\n".repeat(3));
    assert_eq!(run(env!("CARGO_BIN_EXE_settings")), "the volume is Some(7)\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_export")), "the new cluster has [\"milk\", \"tea\"]\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_bank")), "[-30, -30, -30, 30, 30, 30]\n");
    assert_eq!(run(env!("CARGO_BIN_EXE_failover")), "node 1 alone has \"tea\"\nnode 0 alone has \"tea\"\n");
}

#[test]
fn a_users_lesson_is_narrated_with_the_roles_of_its_view() {
    let output = run_with(env!("CARGO_BIN_EXE_views"), &["trace", "lessons/relay"]);
    assert!(output.contains("(receiver)") && output.contains("p2 still delivers the message."), "{output}");
}

#[test]
fn pbft_replaces_a_primary_that_equivocates() {
    let output = run(env!("CARGO_BIN_EXE_pbft"));
    assert_eq!(output.matches(r#"has ["tea", "milk", "sugar"] in view "#).count(), 3, "{output}");
    assert!(!output.contains("view 0"), "{output}");
}

/// Every Rust block in the docs must be a program from this directory, or whole items of one.
#[test]
fn programs_in_the_docs_match_the_examples() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the project's directory");
    let sources = |directory: &Path, extension: &str| -> Vec<(String, String)> {
        let files = fs::read_dir(directory).expect("a directory").map(|entry| entry.expect("a file").path());
        let files = files.filter(|file| file.extension().is_some_and(|found| found == extension));
        files.map(|file| (file.display().to_string(), fs::read_to_string(&file).expect("text"))).collect()
    };
    let programs = ["examples", "examples/jobs"].map(|directory| sources(&root.join(directory), "rs")).concat();
    let sections = fs::read_dir(root.join("docs")).expect("a directory").map(|entry| entry.expect("a file").path());
    let mut pages = Vec::from_iter(sections.filter(|path| path.is_dir()).flat_map(|section| sources(&section, "md")));
    pages.extend(sources(root, "md"));
    // The test `tutorial` compares this page with its crate.
    pages.retain(|(page, _)| !page.ends_with("tutorial.md"));
    let mut shown = 0;
    for (page, text) in &pages {
        for block in text.split("\n```rust\n").skip(1) {
            let block = block.split("```").next().expect("text");
            // Blank lines separate the items of a program.
            let items = format!("\n\n{block}\n");
            let is_there = programs.iter().any(|(_, program)| format!("\n\n{program}\n").contains(&items));
            assert!(is_there, "{page} shows a program that is none of examples/:\n{block}");
            shown += 1;
        }
    }
    assert!(shown > 0);
    // The profile that an unoptimized search recommends must appear wherever a user may look for it.
    let profile = "[profile.dev.package.synod-check]\nopt-level = 3";
    for place in ["docs/check/modeling.md", "examples/Cargo.toml", "crates/check/src/check/progress.rs"] {
        let text = fs::read_to_string(root.join(place)).expect("text").replace("\n# ", "\n");
        assert!(text.contains(profile), "{place} does not have {profile}");
    }
    // Users who copy a program also copy these dependencies.
    let own = fs::read_to_string(root.join("examples/Cargo.toml")).expect("text");
    let (_, page) = pages.iter().find(|(page, _)| page.ends_with("modeling.md")).expect("it has them");
    let listed = page.split("\n[dependencies]\n").nth(1).and_then(|rest| rest.split("\n\n").next()).expect("a table");
    for line in listed.lines().map(|line| line.split(" #").next().unwrap_or(line).trim()) {
        let line = line.replace("path = \"../synod\"", "workspace = true");
        assert!(own.contains(&format!("\n{line}\n")), "examples/Cargo.toml does not have {line}");
    }
}
