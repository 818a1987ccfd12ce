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

/// The chapters in teaching order. Below each are its lessons, with their handlers and specifications.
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
    for line in COURSE.lines() {
        if !line.starts_with(' ') {
            chapter = line;
            continue;
        }
        let mut columns = line.split_whitespace();
        let mut column = || columns.next().expect(line);
        let name = column();
        let links = ["Handler", "Specification"].map(|text| (text, &*format!("/.source/{}", column()).leak()));
        course.push(all.iter().find(|it| it.name == name).expect(line).chapter(chapter).links(Vec::from(links).leak()));
    }
    assert_eq!(course.len(), all.len(), "course.txt must list every lesson");
    course
}
