//! The refinement mapping to `tla/link/Tcp.tla`.

use super::history::Connections;
use super::{Processes, reordering, session, socket, system};
use synod::link::tcp::{Message, Tcp, Window};
use synod::system::{Envelope, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

const WINDOW: usize = 2;

pub(super) fn suite() -> Suite {
    const UNSEEN: &str = "the handshake, and refused requests";
    let faultless = session(system(WINDOW, reordering()).firings(0), &[1, 2], &[]);
    let lossy = session(system(WINDOW, reordering().loss(1)).firings(1), &[], &[]);
    let large = session(system(WINDOW, reordering().loss(2).duplication(1)), &[1, 2, 3], &[4, 5]);
    Suite::new()
        .exhaustive(conformance("MCTcp", faultless).taking(417).besides(UNSEEN))
        .exhaustive(conformance("MCTcpLoss", lossy).taking(473).besides(UNSEEN))
        .sample(conformance("MCTcp", large).constant("Messages", tuple([3, 2].map(number))))
}

fn conformance(run: &'static str, system: Processes) -> Conformance {
    Conformance::new("Tcp", run, system, state)
}

fn state(view: View<'_, Tcp<u8>, Connections>) -> State {
    let each = |value: &dyn Fn(usize) -> Value| by_process([0, 1].map(value));
    let seen = |end: usize| view.history.ends.get(&(end.into(), socket(end, 0)));
    let own = |end: usize| view.processes.get(end.into()).state().expect("no process crashes");
    let phase = |end| seen(end).map_or("new", |seen| if seen.outcome.is_some() { "released" } else { "open" });
    let window = |end| {
        let Window { base, in_flight, size, .. } = own(end).window(socket(end, 0)).unwrap_or(Window::new(WINDOW));
        record([("base", number(base)), ("flight", number(in_flight)), ("size", number(size))])
    };
    let arrived = |end| {
        let received = seen(end).map_or(0, |seen| seen.received.len() as u64 + u64::from(seen.has_fin));
        set((0..received).chain(own(end).buffered(socket(end, 0))).map(number))
    };
    variables([
        ("phase", each(&|end| string(phase(end)))),
        ("written", each(&|end| number(seen(end).map_or(0, |seen| seen.sent.len() + usize::from(seen.has_closed))))),
        ("closed", set((0..2).filter(|end| seen(*end).is_some_and(|seen| seen.has_closed)).map(number))),
        ("window", each(&window)),
        ("arrived", each(&arrived)),
        ("msgs", set(view.messages.iter().filter_map(message))),
    ])
}

fn message(sent: &Envelope<Message<u8>>) -> Option<Value> {
    let (kind, value) = match sent.message {
        Message::Segment { sequence, .. } => ("segment", sequence),
        Message::Ack { next, .. } => ("ack", next),
        _ => return None,
    };
    Some(record([("type", string(kind)), ("to", process(sent.to)), ("number", number(value))]))
}
