//! Lessons, and the roles in traces.

use super::{ended, run, synod};
use serde_json::Value;

/// For each lesson, a text that its labels or pictures must have, because its narration is about that.
const SUBJECTS: &[(&str, &str)] = &[
    ("two-generals", "attacks at 1:00"),
    ("rpc-retry", r#"["command","runs"],[["0","2"]]"#),
    ("three-generals", r#"["p0 via p2","retreat"]"#),
    ("four-generals", r#"["p0","retreat"],["p0 via p1","attack"],["p0 via p2","attack"]"#),
    ("ntp", r#""interval":["intersection""#),
    ("lamport-clocks", r#"["Lamport clock","5"]"#),
    ("vector-clocks", "V=[2, 2, 2]"),
    ("chandy-lamport", "Recorded(1 + 1 in transit)"),
    ("reliable-broadcast", "Deliver(1 from p0)"),
    ("uniform-broadcast", r#""known to be at"],[["1","p0"]]"#),
    ("causal-violation", "Deliver(2 from p1)"),
    ("causal-broadcast", "Message(2, needs 1 from p0)"),
    ("total-order", "Numbered(#0: 3)"),
    ("ring-election", "Election({0, 1, 2})"),
    ("split-brain", "Leads(p0)"),
    ("ricart-agrawala", r#""deferred",[["p1""#),
    ("primary-backup", r#""writes applied",[["1""#),
    ("chain-replication", r#""role":"tail""#),
    ("new-old-inversion", "Value(none)"),
    ("abd-write-back", "Answer(1 at 1.p0)"),
    ("cap-consistency", r#"["replies from","p2"]"#),
    ("cap-availability", r#"["trusts","p0, p1"]"#),
    ("lazy-release", "word 0 = 7"),
    ("paxos-ballot", "accepted 1 in 1.p0"),
    ("quorums-of-half", "decided 2"),
    ("dueling-proposers", "Promise(2.p0, no value)"),
    ("multi-paxos", "decided 3"),
    ("raft-election", r#""role":"leader""#),
    ("raft-split-vote", r#"["votes","p1"]"#),
    ("raft-replication", "commit 2"),
    ("raft-failover", "2: no-op"),
    ("raft-log-repair", "2: x=2"),
    ("raft-figure-8", "2: cmd 2"),
    ("raft-figure-8-bug", "Applied(index 2)"),
    ("viewstamped-recovery", r#""role":"recovering""#),
    ("zab-epochs", "2: msg 2"),
    ("two-phase-commit", "p0.0: commit"),
    ("two-phase-commit-blocks", "p0.0: in doubt"),
    ("three-phase-partition", "p0.1: precommitted"),
    ("optimistic", "Abort(Conflict)"),
    ("commit-wait", r#""interval":["reply waits for""#),
    ("no-commit-wait", "Timestamp(10ms)"),
    ("wound-wait", r#"["waiting","key 0: exclusive p3"]"#),
    ("read-only-transactions", r#""interval":["commit wait""#),
    ("last-writer-wins", "x = 'b' at time 1"),
    ("counter", "+1 −2"),
    ("add-wins", "'a' by p1 #1"),
    ("text-crdt", "Update(“x”)"),
    ("consistent-hashing", r#"["x",true],["p3",false]"#),
    ("dynamo-siblings", r#"["empty",1],["eggs, milk",2]"#),
    ("hinted-handoff", "hint for p3"),
    ("gfs-duplicate-append", "padding"),
    ("backup-tasks", "0: on p1, p2"),
    ("bracha", "1 from p0, p2, p3"),
    ("pbft-phases", "prepared"),
    ("pbft-view-change", r#""role":"changing view""#),
    ("pbft-checkpoints", r#"["stable checkpoint","1"]"#),
];

/// Returns the frames of a lesson's page that have a sentence, each with the current picture of every process.
fn narrated_frames(lesson: &str) -> Vec<Value> {
    let file = tempfile::NamedTempFile::new().unwrap();
    assert!(synod(&format!("trace lessons/{lesson} --html")).arg(file.path()).output().unwrap().status.success());
    let html = std::fs::read_to_string(file).unwrap();
    let data = html.split_once(r#"type="application/json">"#).unwrap().1.split_once("</script>").unwrap().0;
    let page: Value = serde_json::from_str(data).unwrap();
    let mut frames = page["frames"].as_array().unwrap().clone();
    for at in 1..frames.len() {
        for id in 0..frames[at]["processes"].as_array().unwrap().len() {
            if frames[at]["processes"][id].is_null() {
                frames[at]["processes"][id] = frames[at - 1]["processes"][id].clone();
            }
        }
    }
    let narration = page["lesson"][1].as_array().unwrap();
    assert_ne!(narration.last().unwrap(), "", "the last step of {lesson} has no sentence");
    frames.into_iter().zip(narration).filter(|(_, text)| *text != "").map(|(frame, _)| frame).collect()
}

/// Returns the labels and the pictures of a frame, as JSON.
fn shown(frame: &Value) -> String {
    let pictures = frame["processes"].as_array().unwrap().iter().map(|process| &process["picture"]);
    let labels = frame["messages"].as_array().unwrap().iter().map(|message| &message["label"]);
    let step = [&frame["step"]["label"], &frame["step"]["indications"]];
    pictures.chain(labels).chain(step).map(Value::to_string).collect()
}

#[test]
fn every_lesson_shows_its_subject_at_a_sentence() {
    let mut missing = Vec::new();
    for lesson in synod_models::lessons() {
        let (_, subject) = SUBJECTS.iter().find(|(name, _)| *name == lesson.name).expect(lesson.name);
        if !narrated_frames(lesson.name).iter().any(|frame| shown(frame).contains(subject)) {
            missing.push((lesson.name, subject));
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn ntp_draws_the_intersection_of_its_estimates_around_the_true_time() {
    let last = narrated_frames("ntp").pop().unwrap();
    let blocks = last["processes"][0]["picture"]["blocks"].as_array().unwrap();
    let bounds = |name: &str| {
        let interval = &blocks.iter().find(|block| block["interval"][0] == name).expect(name)["interval"];
        interval[1].as_f64().unwrap()..=interval[2].as_f64().unwrap()
    };
    let [first, second, both] = ["estimate from p1", "estimate from p2", "intersection"].map(bounds);
    assert_eq!(both, first.start().max(*second.start())..=first.end().min(*second.end()));
    assert!(both.contains(bounds("unknown true time").start()));
}

#[test]
fn spanner_acknowledges_a_commit_after_the_page_s_clock_has_passed_its_timestamp() {
    let mut commits = 0;
    for frame in narrated_frames("read-only-transactions") {
        let result = frame["step"]["indications"][0].as_str().unwrap_or_default();
        let Some((_, timestamp)) = result.split_once("committed at ") else { continue };
        let timestamp: f64 = timestamp.strip_suffix("ms").expect(result).parse().unwrap();
        let waited = frame["world"]["now"].as_f64().unwrap() / 1e3 - timestamp;
        // The clock's error is 70 ms, and the client reads it every 20 ms.
        assert!((70.0..=91.0).contains(&waited), "{result} after {waited} ms");
        commits += 1;
    }
    assert_eq!(commits, 2);
}

/// A lesson runs only if each of its cues happens, and it ends in the violation that it declares.
#[test]
fn every_lesson_shows_its_events_and_has_a_topic() {
    for lesson in synod_models::lessons() {
        let link = format!("(http://127.0.0.1:3000/lessons/{})", lesson.name);
        assert!(include_str!("../../../docs/learn/topics.md").contains(&link), "topics.md lacks {link}");
        let ended = run(&format!("trace lessons/{}", lesson.name));
        assert_eq!((ended.code, ended.stdout.lines().next()), (Some(0), Some(lesson.title)), "{}", ended.stderr);
    }
}

#[test]
fn traces_and_diagrams_name_roles_without_wrappers() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let text = ended(synod("trace gfs/append_leaves_padding --svg").arg(file.path()).output().unwrap()).stdout;
    let svg = std::fs::read_to_string(file).unwrap();
    assert!(svg.contains(">chunk server<"));
    for output in [text, svg] {
        assert!(output.contains("p3 (client) → p0 (master)"), "{output}");
        assert!(!output.contains("First(") && !output.contains("Second("), "{output}");
    }
}

#[test]
fn a_blocked_participant_cannot_count_on_a_decision() {
    let state = |name: &str| run(&format!("trace {name} --json")).json()[0]["state"].to_string();
    assert!(!state("lessons/two-phase-commit-blocks").contains("Decision"));
    assert!(state("two_phase/coordinator_crash_blocks").contains("(may be lost"));
}

#[test]
fn the_default_run_of_the_pointer_example_reads_the_value() {
    for algorithm in ["lazy_release", "eager_release"] {
        let trace = run(&format!("trace {algorithm}/pointer_through_two_locks --json")).json().remove(0);
        assert!(trace["steps"].as_array().unwrap().last().unwrap()["effects"].to_string().contains("Some(7)"));
    }
}
