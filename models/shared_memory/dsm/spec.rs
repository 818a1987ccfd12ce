//! The refinement mapping to `tla/shared_memory/Ownership.tla`.

use super::group;
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::time::Duration;
use synod::event::Event;
use synod::register::{Indication, Request};
use synod::shared_memory::dsm::{Dsm, Fault, Message, Page, Right, State};
use synod::shared_memory::{Access, Accessed};
use synod::stack::Keyed;
use synod::system::{Observation, ObservationOf, Script, System, View};
use synod_models_common::register::Value;
use synod_models_common::register::runs::TWO_WRITERS;
use synod_models_common::register::spec::{ATOMIC, held, recording};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value as Spec;

/// The accesses of each process: a variable, and the value to write, or 0 for a read.
type Programs = &'static [&'static [(Variable, Value)]];

/// 1 or 2.
type Variable = u8;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let long: Programs = &[&[(1, 1), (2, 0), (1, 0)], &[(2, 2), (1, 0)], &[(1, 0), (1, 3), (2, 0)], &[(2, 0), (1, 2)]];
    Suite::new()
        .exhaustive(instance("MCOwnership", 2, &[&[(1, 1)], &[(1, 0), (2, 2)], &[(1, 0)]]).taking(2_418))
        .exhaustive(instance("MCOwnershipQueued", 0, &[&[(1, 1), (2, 2)], &[(1, 0), (1, 3), (2, 0)]]).taking(3_447))
        .sample(instance("MCOwnership", 2, long))
        .sample(held(ATOMIC, recording(group([2; 3]), TWO_WRITERS)))
}

/// A process whose messages to itself wait in timers, so that each is a step of its own, as in the specification.
/// Handling them at once, as a node does, is one of the possible schedules.
#[derive(Clone)]
struct Stepwise(Dsm<Variable, Value>);

impl Actor for Stepwise {
    type Msg = Event<Access<Variable, Value>, Accessed<Variable, Value>, Message<Variable, Value>>;
    type State = State<Variable, Value>;
    type Storage = ();
    type Timer = Message<Variable, Value>;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<()>, _out: &mut Out<Self>) -> Self::State {
        self.0.on_start(id, storage, &mut Out::new())
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.0.on_msg(id, state, from, event, &mut commands);
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(own)) if to == id => out.set_timer(own, Duration::ZERO..Duration::ZERO),
                Command::Send(to, event) => out.send(to, event),
                _ => unreachable!("the algorithm only sends"),
            }
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, message: &Self::Timer, out: &mut Out<Self>) {
        self.on_msg(id, state, id, Event::Wire(message.clone()), out);
    }
}

/// The accesses to each variable, in the order of their requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Histories([Vec<Called>; 2]);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Called {
    process: Id,
    request: Request<Value>,
    /// The positions of the accesses that had completed before the request, counted from 1.
    after: Vec<usize>,
    response: Option<Indication<Value>>,
}

impl Histories {
    fn observe(&mut self, seen: &ObservationOf<Stepwise>) {
        match seen {
            Observation::Request { process, request: Keyed { key, what } } => {
                let history = &mut self.0[usize::from(key - 1)];
                let after = (1..=history.len()).filter(|position| history[position - 1].response.is_some()).collect();
                history.push(Called { process: *process, request: what.clone(), after, response: None });
            }
            Observation::Indication { process, indication: Keyed { key, what } } => {
                let is_answered = |call: &&mut Called| call.process == *process && call.request.is_answered_by(what);
                let called = self.0[usize::from(key - 1)].iter_mut().find(is_answered);
                called.expect("a response has a request").response = Some(what.clone());
            }
            _ => {}
        }
    }
}

fn instance(run: &'static str, manager: usize, programs: Programs) -> Conformance {
    let n = programs.len();
    let system = System::new(vec![Stepwise(Dsm::new(n, manager.into())); n]);
    let system = programs.iter().enumerate().fold(system, |system, (id, program)| {
        let requests = (1..).zip(*program).map(|(number, &(variable, value))| {
            Keyed::new(variable, if value == 0 { Request::Read { number } } else { Request::Write { number, value } })
        });
        system.script(id, Script::at_any_time(requests))
    });
    let system = system.observing(Histories::default(), Histories::observe);
    let program = programs.iter().map(|program| tuple(program.iter().map(|&(name, value)| pair(name.into(), value))));
    Conformance::new("Ownership", run, system, move |view| state(view, manager))
        .constant("N", number(n))
        .constant("Program", by_process(program))
}

fn state(view: View<'_, Stepwise, Histories>, manager: usize) -> tla_eval::State {
    let states = Vec::from_iter(view.processes.states().map(|(_, state)| state));
    let queued = |state: &&State<_, _>| {
        tuple(state.accesses.iter().map(|Keyed { key, what }| pair(u64::from(*key), written(what))))
    };
    let sent = view.messages.iter().map(|envelope| message(envelope.from, envelope.to, &envelope.message));
    let own = view.processes.iter().flat_map(|(id, process)| process.timers.keys().map(move |it| message(id, id, it)));
    variables([
        ("issued", by_process(view.processes.iter().map(|(_, process)| number(process.asked)))),
        ("accesses", by_process(states.iter().map(queued))),
        ("page", by_process(states.iter().map(|state| page(&state.page)))),
        ("right", by_process(states.iter().map(|state| right(state.right)))),
        ("owner", process(states[manager].owner)),
        ("holders", set(states[manager].holders.iter().map(process))),
        ("faults", tuple(states[manager].faults.iter().map(fault))),
        ("msgs", set(sent.chain(own))),
        ("history", tuple(view.history.0.iter().map(|history| tuple(history.iter().map(called))))),
    ])
}

fn pair(first: u64, value: Value) -> Spec {
    tuple([number(first), number(value)])
}

fn written(request: &Request<Value>) -> Value {
    if let Request::Write { value, .. } = request { *value } else { 0 }
}

fn right(right: Right) -> Spec {
    number(match right {
        Right::Invalid => 0,
        Right::Read => 1,
        Right::Write => 2,
    })
}

fn page(page: &Page<Variable, Value>) -> Spec {
    let variables = [1, 2].map(|name| page.variables.get(&name).copied().unwrap_or_default());
    record([("version", number(page.version)), ("variables", tuple(variables.map(|(at, value)| pair(at, value))))])
}

fn fault(fault: &Fault) -> Spec {
    record([("process", process(fault.process)), ("needs", right(fault.needs)), ("version", number(fault.version))])
}

fn message(from: Id, to: Id, message: &Message<Variable, Value>) -> Spec {
    let (kind, body) = match message {
        Message::Fault(it) => ("Fault", fault(it)),
        Message::Invalidate => ("Invalidate", tuple([])),
        Message::Invalidated => ("Invalidated", tuple([])),
        Message::Forward(it) => ("Forward", fault(it)),
        Message::Grant(granted, diff) => ("Grant", record([("right", right(*granted)), ("diff", page(diff))])),
        Message::Done => ("Done", tuple([])),
    };
    record([("type", string(kind)), ("from", process(from)), ("to", process(to)), ("body", body)])
}

fn called(called: &Called) -> Spec {
    let found = if let Some(Indication::Value { value, .. }) = called.response { Some(value) } else { None };
    record([
        ("process", process(called.process)),
        ("cell", number(written(&called.request).min(1))),
        ("value", number(written(&called.request))),
        ("after", set(called.after.iter().copied().map(number))),
        ("open", Spec::Bool(called.response.is_none())),
        ("found", tuple(found.map(|value| number(value.unwrap_or(0))))),
    ])
}
