//! The Explorer's lessons. `docs/learn/topics.md` names the source of each topic.

mod byzantine;
mod consensus;
mod crdts;
mod order;
mod primary_log;
mod raft;
mod replication;
mod transactions;

use std::sync::OnceLock;
use synod_testkit::Lesson;

/// The chapters in teaching order. Below each are its lessons, with their handlers and specifications. A line that
/// starts with `+` adds files with more handlers, or the diff of a lesson's mutant.
const COURSE: &str = include_str!("course.txt");

/// Returns all lessons, in the order of the Explorer's index.
pub fn lessons() -> &'static [Lesson] {
    static ALL: OnceLock<Vec<Lesson>> = OnceLock::new();
    ALL.get_or_init(course)
}

fn course() -> Vec<Lesson> {
    let all = [
        raft::LESSONS,
        consensus::LESSONS,
        primary_log::LESSONS,
        byzantine::LESSONS,
        order::LESSONS,
        replication::LESSONS,
        crdts::LESSONS,
        transactions::LESSONS,
    ]
    .concat();
    let (mut course, mut chapter) = (Vec::new(), "");
    for line in COURSE.replace("\n    +", "").leak().lines() {
        if !line.starts_with(' ') {
            chapter = line;
            continue;
        }
        let mut columns = line.split_whitespace();
        let name = columns.next().expect(line);
        let links = Vec::from_iter(columns.map(link)).leak();
        course.push(all.iter().find(|it| it.name == name).expect(line).chapter(chapter).links(links));
    }
    assert_eq!(course.len(), all.len(), "course.txt must list every lesson");
    course
}

fn link(path: &str) -> (&'static str, &'static str) {
    let text = match path.rsplit('.').next() {
        Some("tla") => "Specification",
        Some("diff") => "Bug",
        _ => "Handler",
    };
    (text, format!("/.source/{path}").leak())
}
