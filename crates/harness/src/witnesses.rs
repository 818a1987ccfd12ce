//! Checks that the shortest run of a `sometimes` property contains the event that the property names.

use synod::check::Report;
use synod::system::Kind;
use synod_testkit::{Algorithm, Case};

/// Properties whose result a state can resemble without the event, each with text that steps of its run must contain,
/// in this order. The empty text matches any step.
const EVENTS: &[(&str, &[&str])] = &[
    ("a decision after a recovery", &["recovers", ""]),
    ("a follower's proposal is answered", &["body: Propose", "AppendEntries"]),
    ("a learner that was down applies the command", &["recovers", "AppendEntries"]),
    ("a message arrives on a connection that follows a lost one", &["recovers", "Segment"]),
    ("a restarted writer writes again", &["Write", "recovers", "Write"]),
    ("a server that is removed is elected", &["Reconfigure", "RequestVote"]),
    ("a snapshot says what the answer was", &["ProposeOnce", "recovers", "ProposeOnce"]),
    ("an entry that was on a majority is replaced", &["term: 3, body: Appended", "term: 4, body: AppendEntries"]),
    ("another than the one that was asked ends the change", &["Reconfigure", "RequestVote", "2:Configuration"]),
    ("everyone has decided", &["Decided"]),
    ("one that hears of no leader asks for votes", &["p2 times out: Election"]),
    ("the command is forwarded to the next leader", &["term: 1, body: VoteGranted", "term: 2, body: VoteGranted"]),
    ("the others deliver after the leader has stopped", &["RequestVote", "crashes permanently", "AppendEntries"]),
    ("what is owed is delivered after a recovery", &["recovers", ""]),
    ("what is owed is delivered though a process has stopped", &["crashes permanently", "→"]),
    ("what is read after the crash is newer", &["MayRead", "recovers", "MayRead"]),
];

/// Also requires a step in every run: an initial state contains no event.
pub fn contain_their_events(algorithm: &Algorithm, case: &Case, report: &Report) {
    for property in report.properties.iter().filter(|property| property.kind == Kind::Sometimes) {
        let Some(trace) = &property.trace else { continue };
        let events = EVENTS.iter().find(|(name, _)| *name == property.name).map_or(&[""][..], |(_, events)| events);
        let mut steps = trace.steps.iter();
        assert!(
            events.iter().all(|event| steps.any(|step| step.text.contains(event))),
            "{}/{}: \"{}\" is reached by a run without the steps {events:?}:\n{trace}",
            algorithm.name,
            case.name,
            property.name
        );
    }
}
