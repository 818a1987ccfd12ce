//! The refinement mapping to `tla/replication/Group.tla`.

use super::ideal::{self, Entry, Ideal};
use super::probe::Request::{self, Cancel, Ping, Set};
use super::probe::{self, Input, Probe};
use stateright::actor::Id;
use synod::event::processes;
use synod::replication::group::{Command, CommandOf, LogState, Message, Timer};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let timers = conforming("MCGroup", 2, &[&[Set], &[Set]]).taking(4_173);
    let messages = conforming("MCGroupMessages", 2, &[&[], &[], &[], &[Ping]]).taking(371);
    let sampled = conforming("MCGroup", 3, &[&[Set, Cancel], &[Set], &[Cancel, Set], &[], &[Ping, Ping]])
        .constant("N", number(3))
        .constant("Requests", number(5))
        .constant("Kinds", set(["set", "cancel"].map(string)))
        .constant("Pings", number(2));
    Suite { instances: vec![timers, messages], sampled: vec![sampled], walks: 8, mutants: Vec::new() }
}

fn conforming(config: &'static str, replicas: usize, scripts: &[&[Request]]) -> Conformance {
    let (sequencer, client) = (Id::from(replicas), Id::from(replicas + 1));
    let nodes = ideal::nodes(vec![Probe::default(); 2], replicas, true)
        .into_iter()
        .map(|node| node.configure(Ideal::recording));
    Conformance::new("Group", config, super::scripted(nodes.collect(), replicas, scripts), move |seen| {
        let each = |value: &dyn Fn(Id) -> Value| by_process(processes(replicas).map(value));
        let state = |node| seen.processes.get(node).state().expect("no node crashes");
        let log = |node| state(node).log().expect("the node belongs to the group");
        let between = |from, to| seen.messages.iter().filter(move |sent| (sent.from, sent.to) == (from, to));
        let proposal = |message: &Message<_, _>| match message {
            Message::Log(ideal::Message::Propose(proposed)) => Some(command(proposed)),
            _ => None,
        };
        let is_armed = |node| seen.processes.get(node).timers.contains_key(&Timer::Actor(probe::Timer::Long));
        variables([
            ("log", tuple(log(sequencer).log.iter().map(entry))),
            ("proposed", each(&|node| tuple(between(node, sequencer).filter_map(|sent| proposal(&sent.message))))),
            ("applied", each(&|node| number(log(node).log.len()))),
            ("leader", each(&|node| process(log(node).leader().expect("there always is one")))),
            ("inputs", each(&|node| tuple(state(node).actor().iter().map(|input| string(name(*input)))))),
            ("armed", each(&|node| Value::Bool(is_armed(node)))),
            ("pings", each(&|node| number(between(client, node).count()))),
            ("pongs", each(&|node| number(between(node, client).count()))),
            ("requested", number(processes(replicas).map(|node| seen.processes.get(node).asked as u64).sum::<u64>())),
            ("pinged", number(seen.processes.get(client).asked)),
        ])
    })
}

fn name(input: Input) -> &'static str {
    match input {
        Input::Request(Set) => "set",
        Input::Request(Cancel) => "cancel",
        Input::Message(..) => "ping",
        Input::Timeout(_) => "timeout",
        Input::Request(_) | Input::Random(_) => "other",
    }
}

fn tagged(kind: &str, value: Value) -> Value {
    record([("kind", string(kind)), ("value", value)])
}

fn command(command: &CommandOf<Probe>) -> Value {
    match *command {
        Command::Request(request) => tagged(name(Input::Request(request)), number(0)),
        Command::Message(..) => tagged("ping", number(0)),
        Command::Timeout(serial, _) => tagged("timeout", number(serial)),
        _ => tagged("other", number(0)),
    }
}

fn entry(entry: &Entry<CommandOf<Probe>>) -> Value {
    match entry {
        Entry::Leader(leader) => tagged("leader", process(*leader)),
        Entry::Command(proposed) => command(proposed),
    }
}
