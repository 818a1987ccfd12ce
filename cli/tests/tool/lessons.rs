//! Lessons, and the roles in traces.

use super::{ended, run, synod};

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
