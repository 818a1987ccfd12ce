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

/// Returns all lessons, in the order of the Explorer's index.
pub fn lessons() -> &'static [Lesson] {
    static ALL: OnceLock<Vec<Lesson>> = OnceLock::new();
    ALL.get_or_init(|| {
        [
            raft::LESSONS,
            consensus::LESSONS,
            primary_log::LESSONS,
            byzantine::LESSONS,
            order::LESSONS,
            replication::LESSONS,
            crdts::LESSONS,
            transactions::LESSONS,
        ]
        .concat()
    })
}
