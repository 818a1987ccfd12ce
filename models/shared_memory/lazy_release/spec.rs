//! Conformance of lazy release consistency to `tla/shared_memory/Release.tla`. The eager algorithm has a subset of the
//! variables, and uses the public functions here.

use super::{Lazy, TWICE, collecting};
use crate::release::{LOCKS, Programs, Run, recording, runs};
use stateright::actor::Id;
use synod::event::{Module, processes};
use synod::shared_memory::lazy_release::{Entry, Log, Message, Purpose};
use synod::shared_memory::multiple_writer::{Process, Waiter};
use synod::shared_memory::release::{Address, Config, Operation};
use synod::system::View;
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// The number of addresses in the specification's runs.
const ADDRESSES: Address = 3;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let split = |programs| instance("MCReleaseCollects", Config::new(3).max_message_bytes(0), collecting, programs);
    Suite {
        instances: vec![
            instance("MCReleaseLazy", Config::new(2), Lazy::new, runs::TWO_LOCKS).taking(271),
            split(runs::ONE_WRITER).taking(1_322),
        ],
        sampled: Vec::from([TWICE, runs::TWO_WORDS, runs::EXAMPLE].map(|it| with_programs(split(it), it))),
        walks: 15,
        mutants: Vec::new(),
    }
}

fn instance(run: &'static str, config: Config, new: fn(Config) -> Lazy, programs: Programs) -> Conformance {
    Conformance::new("Release", run, recording(new(config), programs), move |view| {
        let locals = view.processes.states().map(|(_, state)| Local {
            process: &state.process,
            awaited: state.awaited,
            log: state.log.clone(),
            collected: state.collected,
        });
        let (locals, n) = (Vec::from_iter(locals), config.processes());
        let purpose = |purpose: &Purpose| match purpose {
            Purpose::Grant(lock) => set([number(*lock)]),
            _ => set([]),
        };
        let message = |message: &Message<usize>| match message {
            Message::Request(request) => Some(("Request", waiter(n, request, &request.version))),
            Message::Forward(request) => Some(("Forward", waiter(n, request, &request.version))),
            Message::Diffs(why, target, entries) => {
                let entries = set(entries.iter().map(|it| entry(n, it)));
                Some(("Diffs", record([("lock", purpose(why)), ("target", clock(n, target)), ("entries", entries)])))
            }
            Message::Fetch(why, target, known) => Some((
                "Fetch",
                record([("lock", purpose(why)), ("target", clock(n, target)), ("known", clock(n, known))]),
            )),
            Message::Discard(last) => Some(("Discard", record([("last", number(*last))]))),
            _ => None,
        };
        mapped(&config, view, &locals, &VectorClock::clone, &message)
    })
}

/// Replaces the programs of a run.
pub fn with_programs(conformance: Conformance, programs: Programs) -> Conformance {
    let operation = |operation: &Operation<usize>| match *operation {
        Operation::Acquire(lock) => tuple([string("acquire"), number(lock)]),
        Operation::Release(lock) => tuple([string("release"), number(lock)]),
        Operation::Read(address) => tuple([string("read"), number(address)]),
        Operation::Write(address, value) => tuple([string("write"), number(address), number(value)]),
    };
    conformance.constant("Program", by_process(programs.iter().map(|program| tuple(program.iter().map(operation)))))
}

/// The state of a process of either algorithm.
pub struct Local<'a, T> {
    /// The memory, locks and requests.
    pub process: &'a Process<usize, T>,
    /// The number of acknowledgements that it waits for.
    pub awaited: usize,
    /// The applied diffs.
    pub log: Log<usize>,
    /// The last sequence number of its latest collection.
    pub collected: u64,
}

/// Returns the variables of the specification. `message` returns the type and body of a message, or `None` for an
/// acknowledgement.
pub fn mapped<A: Module, T>(
    config: &Config,
    view: View<'_, A, Run>,
    locals: &[Local<'_, T>],
    version: &dyn Fn(&T) -> VectorClock,
    message: &dyn Fn(&A::Wire) -> Option<(&'static str, Value)>,
) -> State {
    let n = config.processes();
    let each =
        |value: &dyn Fn(Id, &Local<'_, T>) -> Value| by_process(processes(n).zip(locals).map(|it| value(it.0, it.1)));
    let by_address = |value: &dyn Fn(Address) -> u64| by_process((0..ADDRESSES).map(|address| number(value(address))));
    let by_lock = |value: &dyn Fn(u64) -> Value| by_process((0..LOCKS as u64).map(value));
    let word = |value: Option<&usize>| value.map_or(0, |value| *value as u64);
    let twin = |local: &Local<'_, T>, address| {
        let pages = &local.process.pages;
        word(pages.twin(config, address).map_or(pages.read(address), |twin| twin.get(&address)))
    };
    let status = |id, local: &Local<'_, T>, lock| match &local.process.locks {
        locks if locks.is_held(lock) => string("held"),
        locks if locks.is_free(config, id, lock) => string("free"),
        _ => string("elsewhere"),
    };
    let successor = |local: &Local<'_, T>, lock| {
        set(local.process.locks.successor(lock).map(|request| waiter(n, request, &version(&request.version))))
    };
    let tail = |lock| locals[usize::from(config.manager(lock))].process.locks.tail(config, lock);
    let msgs = view.messages.iter().filter_map(|sent| {
        let (kind, body) = message(&sent.message)?;
        Some(record([("type", string(kind)), ("from", process(sent.from)), ("to", process(sent.to)), ("body", body)]))
    });
    let acks = |id| view.messages.iter().filter(|sent| sent.to == id && message(&sent.message).is_none()).count();
    let mut state = view.history.happens_before.as_ref().expect("the system is recording").variables();
    state.extend(variables([
        ("pc", each(&|id, _| number(view.processes.get(id).asked))),
        ("blocked", each(&|_, local| Value::Bool(local.process.is_blocked()))),
        ("memory", each(&|_, local| by_address(&|address| word(local.process.pages.read(address))))),
        ("twin", each(&|_, local| by_address(&|address| twin(local, address)))),
        ("status", each(&|id, local| by_lock(&|lock| status(id, local, lock)))),
        ("successor", each(&|_, local| by_lock(&|lock| successor(local, lock)))),
        ("tail", by_lock(&|lock| process(tail(lock)))),
        ("clock", each(&|_, local| clock(n, local.log.clock()))),
        ("log", each(&|_, local| set(local.log.entries().map(|it| entry(n, it))))),
        ("stamp", each(&|_, local| by_address(&|address| local.log.timestamp(address).map_or(0, |it| it.number(n))))),
        ("collected", each(&|_, local| number(local.collected))),
        ("awaited", each(&|_, local| number(local.awaited))),
        ("acks", each(&|id, _| number(acks(id)))),
        ("msgs", set(msgs)),
    ]));
    state
}

/// Returns a request for a lock among `n` processes.
pub fn waiter<T>(n: usize, request: &Waiter<T>, known: &VectorClock) -> Value {
    record([("lock", number(request.lock)), ("process", process(request.process)), ("known", clock(n, known))])
}

/// Returns the words of diffs.
pub fn words<'a>(words: impl IntoIterator<Item = &'a (Address, usize)>) -> Value {
    set(words.into_iter().map(|(address, value)| tuple([number(*address), number(*value)])))
}

fn clock(n: usize, clock: &VectorClock) -> Value {
    by_process(processes(n).map(|id| number(clock.get(id))))
}

fn entry(n: usize, entry: &Entry<usize>) -> Value {
    record([
        ("author", process(entry.timestamp.process)),
        ("number", number(entry.number)),
        ("stamp", number(entry.timestamp.number(n))),
        ("words", words(&entry.diff)),
    ])
}
