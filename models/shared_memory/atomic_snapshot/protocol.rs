//! The refinement mapping to `tla/shared_memory/AtomicSnapshot.tla`.
//!
//! The specification counts processes from 1, and leaves out the host of the cells.

use super::{Process, WRITERS, asking, group};
use synod::consistency::Operation::{Read, Write};
use synod::register::{Indication, Request};
use synod::shared_memory::atomic_snapshot::{Scan, Segment, View};
use synod::shared_memory::single_copy::Message;
use synod::stack::Keyed;
use synod::system::{self, EnvelopeOf, Observation};
use synod_models_common::register::runs::Scripts;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

const HOST: usize = 3;

pub(super) fn suite() -> Suite {
    let three: Scripts = &[&[Write(1), Write(2)], &[Write(1)], &[Read]];
    let scripts = [&["update", "update"][..], &["update"], &["scan"]].map(|it| tuple(it.iter().copied().map(string)));
    Suite::new()
        .exhaustive(conformance(&[&[Write(1), Write(2)], &[Read, Write(1)]]).taking(1_979))
        .sample(conformance(three).constant("Script", tuple(scripts)))
}

fn conformance(scripts: Scripts) -> Conformance {
    let system =
        asking(group(HOST), scripts).observing(vec![View::new(); scripts.len()], |returned, seen| match seen {
            Observation::Request { process, .. } => returned[usize::from(*process)].clear(),
            Observation::Indication { process, indication } => {
                returned[usize::from(*process)] = super::view(indication)
            }
            _ => {}
        });
    Conformance::new("AtomicSnapshot", "MCAtomicSnapshot", system, state)
}

fn state(view: system::View<'_, Process, Vec<View<u8>>>) -> State {
    let clients = || view.processes.iter().take(view.history.len());
    let cells = &view.processes.get(HOST.into()).state().expect("the host does not crash").below;
    let pending = |id| view.messages.iter().find(|sent| sent.from == id || sent.to == id);
    variables([
        ("cell", tuple((0..WRITERS).map(|writer| cell(cells.get(&writer.into()))))),
        ("begun", tuple(clients().map(|(_, client)| number(client.asked)))),
        ("scan", tuple(clients().map(|(_, client)| scan(client.state().and_then(|it| it.layer.scan.as_ref()))))),
        ("access", tuple(clients().map(|(id, _)| access(pending(id))))),
        ("returned", tuple(view.history.iter().map(|view| values(view)))),
    ])
}

fn values(view: &[Option<u8>]) -> Value {
    tuple(view.iter().map(|value| number(value.unwrap_or(0))))
}

fn cell(segment: Option<&Segment<u8>>) -> Value {
    let (value, view) = segment.map_or((0, &[][..]), |segment| (segment.updates, &segment.view));
    record([("value", number(value)), ("view", values(view))])
}

fn scan(scan: Option<&Scan<u8>>) -> Value {
    record([
        ("first", tuple(scan.iter().flat_map(|scan| &scan.first).copied().map(number))),
        ("last", tuple(scan.iter().flat_map(|scan| &scan.last).copied().map(number))),
        ("collect", tuple(scan.iter().flat_map(|scan| &scan.collect).map(Some).map(cell))),
    ])
}

fn access(sent: Option<&EnvelopeOf<Process>>) -> Value {
    let kind = |name| ("type", string(name));
    match sent.map(|sent| &sent.message) {
        None => record([kind("none")]),
        Some(Message::Invoke(Keyed { key, what })) => match what {
            Request::Read { .. } => record([kind("read"), ("from", number(usize::from(*key) + 1))]),
            Request::Write { value, .. } => record([kind("write"), ("cell", cell(Some(value)))]),
        },
        Some(Message::Respond(Keyed { what, .. })) => match what {
            Indication::Value { value, .. } => record([kind("found"), ("cell", cell(value.as_ref()))]),
            _ => record([kind("written")]),
        },
    }
}
