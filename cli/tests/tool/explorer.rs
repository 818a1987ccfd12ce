//! The Explorer, over HTTP.

mod process;

use process::Explorer;
use serde_json::Value;
use std::io::{Read, Write};
use std::net::TcpStream;
#[cfg(unix)]
use std::process::Command;
use std::time::Duration;

const ANSWER_MAX: Duration = Duration::from_secs(60);

impl Explorer {
    /// Returns the response body of a GET request.
    fn get(&self, path: &str) -> String {
        let mut stream = TcpStream::connect(&self.address).expect("it listens");
        stream.set_read_timeout(Some(ANSWER_MAX)).expect("a timeout");
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n").expect("it listens");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("an answer");
        let (head, body) = answer.split_once("\r\n\r\n").expect("a head and a body");
        assert!(head.contains(" 200 "), "{path}: {head}");
        body.to_string()
    }

    /// The states that follow the one at `path`.
    fn states(&self, path: &str) -> Vec<Value> {
        serde_json::from_str(&self.get(&format!("/.states{path}"))).expect("JSON")
    }

    /// The states that follow the one at `path` in this system.
    fn states_of(&self, system: &str, path: &str) -> Vec<Value> {
        serde_json::from_str(&self.get(&format!("/{system}/.states{path}"))).expect("JSON")
    }
}

#[test]
fn one_explorer_serves_all_algorithms() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    let index = explorer.get("/");
    for rows in super::run("list --json").json().chunk_by(|one, next| one["name"] == next["name"]) {
        let address = format!("/algorithms/{}", rows[0]["name"].as_str().expect("a name"));
        assert!(index.contains(&format!("href=\"{address}\"")), "{address}");
        let page = explorer.get(&address);
        for row in rows {
            let link = format!("class=\"name\" href=\"/{}\"", row["system"].as_str().expect("a name"));
            assert!(page.contains(&link) && !index.contains(&link), "{link}");
        }
    }
    assert!(
        explorer
            .get("/eager/no_uniform_agreement")
            .contains("counterexample to uniform agreement in 2 steps (expected)")
    );
    let state = &explorer.states_of("eager/no_uniform_agreement", "/0")[0]["state"];
    assert!(state.as_str().expect("a state").starts_with("p0 "));
}

#[test]
fn an_algorithm_opens_its_playground_or_a_small_system() {
    for (arguments, title) in
        [("raft", "raft/play "), ("raft --set servers=3", "raft/play"), ("tcp", "tcp/three_processes ")]
    {
        let page = Explorer::start(&format!("explore {arguments} --addr 127.0.0.1:0")).get("/");
        assert!(page.contains(&format!("<title>{title}")), "{arguments}");
    }
}

#[test]
fn labels_show_the_point_of_a_lesson() {
    let explorer = Explorer::start("explore --addr 127.0.0.1:0");
    for (lesson, label) in [
        ("vector-clocks", "L=5 V=[2, 2, 2]"),
        ("raft-split-vote", "RequestVote(term 2)"),
        ("raft-failover", "AppendEntries(term 1, x=1)"),
        ("paxos-ballot", "Promise(1.p1, accepted 1 in 1.p0)"),
        ("wound-wait", "Abort(Conflict)"),
        ("three-phase-partition", "Decided(Commit)"),
        ("three-generals", "p0 said retreat"),
        ("abd-write-back", "Answer(1 at 1.p0)"),
        ("dynamo-siblings", "Store(eggs milk)"),
    ] {
        assert!(explorer.get(&format!("/lessons/{lesson}")).contains(&format!("\"{label}\"")), "{label}");
    }
    for lesson in synod_models::lessons() {
        assert!(!explorer.get(&format!("/lessons/{}", lesson.name)).contains("\"outside\":\""), "{}", lesson.name);
    }
}

#[test]
fn three_steps_can_be_walked() {
    let explorer = Explorer::start("explore paxos/two_ballots --addr 127.0.0.1:0");
    assert!(explorer.get("/").contains("<html"));
    let mut path = String::from("/");
    let mut seen = Vec::new();
    for _ in 0..=3 {
        let states = explorer.states(&path);
        let first = states.first().expect("there is a next step");
        let state = first["state"].as_str().expect("a state").to_string();
        assert!(state.starts_with("p0 up"), "{state}");
        assert!(first["svg"].as_str().is_some_and(|svg| svg.contains("<svg") && svg.contains("agreement")));
        seen.push(state);
        path += if path == "/" { "0" } else { "/0" };
    }
    assert_eq!(path, "/0/0/0/0");
    seen.dedup();
    assert_eq!(seen.len(), 4, "each of the three steps changes something: {seen:?}");
}

#[test]
fn the_json_interface_lists_a_system_s_properties() {
    let mut explorer = Explorer::start("explore paxos/soak --addr 127.0.0.1:0");
    let list = super::run("list --json").json();
    let first = list.iter().find(|row| row["system"] == "paxos/soak").expect("paxos is there");
    let names: Vec<String> = explorer.states("/")[0]["properties"]
        .as_array()
        .expect("properties")
        .iter()
        .map(|property| property[1].as_str().expect("a name").to_string())
        .collect();
    let mut stated: Vec<String> = serde_json::from_value(first["properties"].clone()).expect("names");
    stated.push("no panic".to_string());
    // stateright's interface omits liveness properties.
    stated.retain(|name| name != "every proposer decides");
    assert_eq!(names, stated);
    assert!(explorer.get("/").contains("<title>paxos/soak "));
    // The Explorer survives the closing of its standard output.
    assert!(explorer.process.try_wait().expect("its status").is_none(), "it goes on");
}

#[test]
fn stateright_s_explorer_lists_the_properties_that_it_cannot_check() {
    let unchecked = |system: &str| {
        let explorer = Explorer::start(&format!("explore {system} --stateright --addr 127.0.0.1:0"));
        let status: Value = serde_json::from_str(&explorer.get("/.status")).expect("JSON");
        let names = status["properties"].as_array().expect("properties").iter().map(|property| &property[1]);
        Vec::from_iter(
            names.filter_map(|name| Some(name.as_str()?.strip_prefix("NOT CHECKED in this UI: ")?.to_string())),
        )
    };
    assert_eq!(unchecked("two_phase/coordinator_crash_blocks_liveness"), ["eventually always termination (liveness)"]);
    assert_eq!(unchecked("eager/no_uniform_agreement"), [""; 0]);
}

#[test]
fn stateright_s_explorer_opens_a_cluster_with_roles_and_its_guarantees_first() {
    let first = Explorer::start("explore raft --stateright --addr 127.0.0.1:0").states("/").remove(0);
    assert_eq!(first["svg"].as_str().expect("a diagram").matches(">follower<").count(), 3);
    let invariants = first["properties"].as_array().expect("properties").iter().filter(|it| it[0] == "Always");
    let names = Vec::from_iter(invariants.filter_map(|property| property[1].as_str()));
    assert_eq!(names[..4], ["election safety", "leader append-only", "log matching", "leader completeness"]);
    assert!(names.contains(&"a ReadIndex round ends only with a quorum"), "{names:?}");
    assert_eq!(names.last(), Some(&"no panic"));
}

#[test]
fn stateright_s_explorer_uses_the_labels_of_the_algorithm() {
    let explorer = Explorer::start("explore raft --stateright --addr 127.0.0.1:0");
    let steps = explorer.states("/0");
    let timeout = steps.iter().find(|step| step["action"] == "timeout: p0 times out: Election").expect("a timeout");
    assert!(timeout["svg"].as_str().expect("a diagram").contains(">PreVote(term 0)<"), "{timeout}");
    let steps = explorer.states(&format!("/0/{}", timeout["actionIndex"]));
    assert!(steps.iter().any(|step| step["action"] == "deliver: p0 → p1  PreVote(term 0)"));
}

#[cfg(unix)]
#[test]
fn an_interrupt_exits_with_130() {
    let mut explorer = Explorer::start("explore paxos/one_process --addr 127.0.0.1:0");
    let kill = Command::new("kill").args(["-INT", &explorer.process.id().to_string()]).status().expect("kill is there");
    assert!(kill.success());
    assert_eq!(explorer.process.wait().expect("it ends").code(), Some(130));
}
