//! The refinement mapping to `tla/replication/PrimaryBackup.tla`.

use super::properties::members;
use crate::scenarios::Action::{self, Announce, Call, Start};
use crate::scenarios::scenario;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::event::processes;
use synod::replication::primary_backup::{Body, Message, MessageOf, Phase, Primary, State};
use synod_models_common::register::journal::Journal;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    const UNSEEN: &str = "the clients' steps, and announcements of known views";
    let two = conforming("MCPrimaryBackup", 2, &[&[0, 1], &[1, 0]], &[Start(Write(1)), Start(Write(2)), Call(Read)]);
    let three = conforming("MCPrimaryBackupThree", 3, &[&[0, 1, 2], &[1, 2, 0]], &[Call(Write(1))]);
    let calls = [Start(Write(1)), Start(Write(2)), Call(Read), Start(Write(3)), Call(Read)];
    let sampled = conforming("MCPrimaryBackup", 3, &[&[0, 1], &[1, 0, 2], &[0, 2]], &calls)
        .constant("N", number(3))
        .constant("Commands", set((1..=3).map(number)));
    let instances = vec![two.taking(1_675).besides(UNSEEN), three.taking(2_613).besides(UNSEEN)];
    Suite { instances, sampled: vec![sampled], walks: 20, mutants: Vec::new() }
}

/// The first `servers` processes may be members. The next one makes the `calls`, and the last announces the views.
fn conforming(config: &'static str, servers: usize, views: &[&'static [usize]], calls: &[Action]) -> Conformance {
    let announcements = Vec::from_iter((1..).zip(&views[1..]).map(|(number, members)| Announce(number, members)));
    let scripts = [vec![&[][..]; servers], vec![calls, &announcements]].concat();
    let system = scenario(super::process, views[0], &scripts);
    Conformance::new("PrimaryBackup", config, system, move |seen| {
        let all = members(seen.processes);
        let each = |value: &dyn Fn(&Server) -> Value| by_process(all[..servers].iter().map(|(_, state)| value(state)));
        // A primary's acknowledgment to itself has no effect.
        let between = |from: Id, to: Id| {
            let sent = seen.messages.iter().filter(|sent| (sent.from, sent.to) == (from, to) && from != to);
            tuple(sent.map(|sent| message(&sent.message)))
        };
        let responses = seen.messages.iter().filter_map(|sent| match &sent.message {
            Message(view, Body::Answer(_, output)) => {
                Some(record([("view", number(view.number + 1)), ("output", number(output.unwrap_or(0)))]))
            }
            _ => None,
        });
        let channels = processes(servers).map(|from| by_process(processes(servers).map(|to| between(from, to))));
        variables([
            ("view", each(&|state| number(state.view.number + 1))),
            ("joined", each(&|state| Value::Bool(scheme(state).is_some()))),
            ("copy", each(&|state| list(state.replica.as_ref().map_or(&[], |replica| &replica.machine.0)))),
            ("parts", each(&|state| if let Phase::Joining(parts, _) = &state.phase { list(parts) } else { list(&[]) })),
            ("count", each(&|state| number(scheme(state).map_or(0, |scheme| scheme.commands)))),
            ("acked", each(&|state| by_process(processes(servers).map(|backup| acknowledged(state, backup))))),
            ("held", each(&held)),
            ("channel", by_process(channels)),
            ("responses", set(responses)),
        ])
    })
    .constant("Views", tuple(views.iter().map(|members| tuple(members.iter().copied().map(number)))))
    .constant("Capacity", number(u8::MAX))
}

type Server = State<Journal, Primary<Journal>>;

fn scheme(state: &Server) -> Option<&Primary<Journal>> {
    if let Phase::Serving(scheme) = &state.phase { Some(scheme) } else { None }
}

fn acknowledged(state: &Server, backup: Id) -> Value {
    let count = scheme(state).and_then(|scheme| scheme.acknowledged.get(&backup));
    count.map_or(number(0), |count| count.map_or(number(-1), number))
}

fn held(state: &Server) -> Value {
    let held = scheme(state).into_iter().flat_map(|scheme| &scheme.held);
    tuple(
        held.map(|(count, _, _, output)| record([("count", number(*count)), ("output", number(output.unwrap_or(0)))])),
    )
}

fn list(commands: &[u8]) -> Value {
    tuple(commands.iter().copied().map(number))
}

fn message(Message(view, body): &MessageOf<Journal>) -> Value {
    let (kind, content) = match body {
        Body::Apply(call) => ("apply", list(call.command.as_slice())),
        Body::Part(part) => ("part", list(&[*part])),
        Body::Install(last, _) => ("install", list(last.as_slice())),
        Body::Has(count) => ("has", tuple([number(*count)])),
        _ => ("other", list(&[])),
    };
    record([("view", number(view.number + 1)), ("kind", string(kind)), ("content", content)])
}
