//! Conformance of one connection to `tla/link/Stream.tla`.

use super::history::{Connections, End, Outcome};
use super::protocol;
use super::{Processes, reordering, session, socket, system};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// Returns the checks of conformance to the protocol, and of the indications to `Stream.tla`.
pub fn suite() -> Suite {
    let lossy = system(2, reordering().loss(2).duplication(1));
    let problem = Suite::of(
        held(session(system(2, reordering()).firings(0), &[1], &[2])).taking(152),
        held(session(lossy, &[1, 2, 3], &[4, 5])).constant("Messages", number(3)),
    );
    protocol::suite().and(problem)
}

fn held(system: Processes) -> Conformance {
    let ends = |seen: &Connections| [0, 1].map(|end| seen.ends.get(&(end.into(), socket(end, 0))).cloned());
    Conformance::new("Stream", "MCStream", system, move |view| state(ends(view.history)))
        .one_after_another(&["received", "fin", "released"])
}

fn state(ends: [Option<End>; 2]) -> State {
    let opened = set((0..2).filter(|end| ends[*end].is_some()).map(number));
    let ends = ends.map(Option::unwrap_or_default);
    let those = |holds: fn(&End) -> bool| set((0..2).filter(|end| holds(&ends[*end])).map(number));
    // Messages that are not a prefix of those sent get a count that the specification never allows.
    let received = |end: usize| match ends[1 - end].sent.starts_with(&ends[end].received) {
        true => number(ends[end].received.len()),
        false => number(-1),
    };
    variables([
        ("opened", opened),
        ("sent", by_process(ends.iter().map(|end| number(end.sent.len())))),
        ("closed", those(|end| end.has_closed)),
        ("received", by_process([0, 1].map(received))),
        ("fin", those(|end| end.has_fin)),
        ("released", those(|end| end.outcome == Some(Outcome::Closed))),
    ])
}
