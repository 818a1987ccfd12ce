//! The refinement mapping to `tla/replication/Chain.tla`.

use stateright::actor::Id;
use synod::event::processes;
use synod::replication::primary_backup::{Body, Message, MessageOf, Phase};
use synod::replication::view::{Request, View};
use synod::system::{Network, Script, System};
use synod_models_common::register::journal::Journal;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

/// Three processes that may be members. A fourth makes the commands, and a fifth gives the views.
const SERVERS: usize = 3;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(held(&[&[0, 1, 2], &[0, 2]], 2).taking(1_300), held(&[&[0, 1], &[1, 0, 2], &[0, 2]], 3))
}

fn held(views: &[&[usize]], commands: u8) -> Conformance {
    let mut numbered = (1..).zip(views).map(|(number, members)| View::new(number, members.to_vec()));
    let system = System::new(vec![super::process(SERVERS + 2, numbered.next().expect("there is a view")); SERVERS + 2])
        .network(Network::fifo())
        .script(
            SERVERS,
            Script::at_any_time(
                (1..=commands).map(|value| Request::Apply { number: value.into(), command: Some(value) }),
            ),
        )
        .script(SERVERS + 1, Script::at_any_time(numbered.map(Request::View)));
    Conformance::new("Chain", "MCChain", system, |seen| {
        let servers = || seen.processes.states().take(SERVERS).map(|(_, state)| &state.layer);
        let between = |from, to: Id| {
            channel(seen.messages.iter().filter(|sent| (sent.from, sent.to) == (from, to)).map(|sent| &sent.message))
        };
        let parts =
            |phase: &Phase<Journal, _>| if let Phase::Joining(parts, _) = phase { list(parts) } else { list(&[]) };
        variables([
            ("view", by_process(servers().map(|state| number(state.view.number)))),
            ("joined", by_process(servers().map(|state| Value::Bool(matches!(state.phase, Phase::Serving(_)))))),
            (
                "copy",
                by_process(
                    servers().map(|state| list(state.replica.as_ref().map_or(&[], |replica| &replica.machine.0))),
                ),
            ),
            ("parts", by_process(servers().map(|state| parts(&state.phase)))),
            (
                "channel",
                by_process(processes(SERVERS).map(|from| by_process(processes(SERVERS).map(|to| between(from, to))))),
            ),
        ])
    })
    .constant("Views", tuple(views.iter().map(|members| tuple(members.iter().copied().map(number)))))
    .constant("Commands", set((1..=commands).map(number)))
    .constant("Capacity", number(u8::MAX))
}

fn list(commands: &[u8]) -> Value {
    tuple(commands.iter().copied().map(number))
}

fn channel<'a>(messages: impl Iterator<Item = &'a MessageOf<Journal>>) -> Value {
    tuple(messages.map(|Message(view, body)| {
        let (kind, commands) = match body {
            Body::Apply(call) => ("apply", call.command),
            Body::Part(part) => ("part", Some(*part)),
            Body::Install(last, _) => ("install", *last),
            _ => ("other", None),
        };
        record([("view", number(view.number)), ("kind", string(kind)), ("commands", list(commands.as_slice()))])
    }))
}
