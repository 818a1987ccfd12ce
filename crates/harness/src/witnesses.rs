//! Checks that the shortest run of a `sometimes` property contains the event that the property names.

use synod::check::Report;
use synod::system::Kind;
use synod_testkit::{Algorithm, Case};

/// Properties whose result a state can resemble without the event, each with text that steps of its run must contain,
/// in this order. The empty text matches any step.
const EVENTS: &[(&str, &[&str])] = &[
    ("a crash, and all processes decide", &["recovers", ""]),
    ("a follower's proposal is answered", &["body: Propose", "AppendEntries"]),
    ("a learner that was down applies the command", &["recovers", "AppendEntries"]),
    ("a message arrives on a new connection after a crash", &["recovers", "Segment"]),
    ("a restarted writer writes again", &["Write", "recovers", "Write"]),
    ("a removed server is elected", &["Reconfigure", "RequestVote"]),
    ("a snapshot restores the cached response", &["ProposeOnce", "recovers", "ProposeOnce"]),
    ("an entry that was on a majority is replaced", &["term: 3, body: Appended", "term: 4, body: AppendEntries"]),
    ("a later leader completes the membership change", &["Reconfigure", "RequestVote", "2:Configuration"]),
    ("all processes have decided", &["Decided"]),
    ("a server cut off from the leader starts a pre-vote", &["p2 times out: Election"]),
    ("the command is forwarded to the next leader", &["term: 1, body: VoteGranted", "term: 2, body: VoteGranted"]),
    ("the followers deliver after the leader crashes", &["RequestVote", "crashes permanently", "AppendEntries"]),
    ("delivery resumes after a recovery", &["recovers", ""]),
    ("delivery continues after a permanent crash", &["crashes permanently", "→"]),
    ("a read after the crash returns a newer value", &["MayRead", "recovers", "MayRead"]),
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
