//! The messages that a leader may send before its own write is durable.

use super::*;

#[test]
fn entries_may_precede_the_save_once_the_term_is_durable() {
    let durable = crashed_log(3, &[1, 3]);
    let say = |term, body| Message { term, body };
    let append = |term, commit| {
        let previous = Position { term: 3, index: 2 };
        say(term, Body::AppendEntries { previous, entries: Run::default(), commit })
    };
    let may = |message: &MessageOf<Journal>| Raft::<Journal>::may_precede_save(durable.as_ref(), message);
    assert!(may(&append(3, 0)) && may(&append(3, 2)));
    assert!(!may(&append(3, 3)), "what is committed rests on what is not saved");
    assert!(!may(&append(4, 0)) && !may(&append(2, 0)), "the vote of another term is not saved");
    for body in
        [Body::VoteGranted, Body::RequestVote { last: Position { term: 3, index: 2 } }, Body::Appended { matched: 2 }]
    {
        assert!(!may(&say(3, body)));
    }
    assert!(!Raft::<Journal>::may_precede_save(None, &append(0, 0)), "nothing is saved yet");
}
