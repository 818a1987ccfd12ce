//! The systems of [`synod::shared_memory::dsm`].

pub mod spec;

use stateright::actor::Id;
use std::time::Duration;
use synod::consistency::Operation::{Read, Write};
use synod::register::{Indication, Request};
use synod::shared_memory::dsm::{Dsm, Message, Page, Right};
use synod::shared_memory::{Access, Accessed};
use synod::stack::{Keyed, Layer, Outputs, Stack};
use synod::system::{Faults, System};
use synod_models_common::register::properties::{live, new_reads};
use synod_models_common::register::runs;
use synod_models_common::register::runs::{PAIR, Scripts, TWO_READERS, doing};
use synod_models_common::register::{Atomic, Value, atomic, impatient, termination};
use synod_testkit::Algorithm;
use synod_testkit::view::Picture;

/// Returns the registry entry for page-based shared memory.
pub fn algorithm() -> Algorithm {
    Algorithm::new("dsm")
        .family("shared_memory")
        .summary("distributed shared memory: a page has one writer or many readers, and only diffs are sent")
        .cases(Systems::all())
        .conformance("Ownership.tla", spec::suite)
        .known_as("distributed shared memory (DSM)", &["distributed-shared-memory", "ownership"])
        .view(|p| Picture::new("node").rows(p, &["access=right", "page=variables", "version"]))
}

const ALL: Scripts = &[&[Write(1), Read], &[Write(2), Read], &[Read, Read]];

systems! {
    /// three processes read one variable, and two write it
    three_processes: verified(2_325, doing(checked::<3>(0), ALL).firings(0));
    /// one process writes a variable and two read it; each may write the page's other variable at any time
    false_sharing: verified(21_015, doing(checked::<3>(2), TWO_READERS));
    /// two processes queue their accesses and write both variables: all accesses eventually complete
    pipelined: verified(13_271, live(pipelined()));
    /// any one of three processes may crash: completed operations are atomic
    crash: verified(
        5_833, doing(checked::<3>(0), ALL).firings(0).without_property("termination").crash_stop(1),
    );
    /// the writer crashes while it owns the page: expects that a read never completes
    owner_crashes: violated(
        33, "termination", 4,
        doing(checked::<2>(1), PAIR).firings(0).crash_stop(Faults::at_most(1).among([0])),
    );
    /// a process replaces a manager that is still up: expects that a read misses a write
    split_brain: violated(11, "atomicity", 4, doing(atomic(group([0, 1])), PAIR).firings(0));
    /// three of four processes read and write at random, and one may crash
    soak: soak(runs::soak_blocking(checked::<4>(1)));
}

/// Uses the variable x as a register, and writes y when a timer runs out. Variables that are each atomic are so
/// together.
#[derive(Clone)]
struct Program;

impl Layer for Program {
    type Request = Request<Value>;
    type Indication = Indication<Value>;
    type RequestBelow = Access<char, Value>;
    type IndicationBelow = Accessed<char, Value>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) {
        out.set_timer((), Duration::ZERO..Duration::from_millis(10));
    }

    fn on_request(&self, _me: Id, (): &mut (), request: Request<Value>, out: &mut Outputs<Self>) {
        out.request(Keyed::new('x', request));
    }

    fn on_indication(&self, _me: Id, (): &mut (), Keyed { key, what }: Self::IndicationBelow, out: &mut Outputs<Self>) {
        out.indicate_all((key == 'x').then_some(what));
    }

    fn on_timeout(&self, _me: Id, (): &mut (), (): &(), out: &mut Outputs<Self>) {
        out.request(Keyed::new('y', Request::Write { number: 0, value: 9 }));
    }
}

type Process = Stack<Program, Dsm<char, Value>>;

/// Returns processes that are configured with these managers.
fn group<const N: usize>(managers: [usize; N]) -> Vec<Process> {
    managers.map(|manager| Stack::new(Program, Dsm::new(N, manager.into()))).to_vec()
}

fn pipelined() -> System<Process, Atomic> {
    impatient(impatient(termination(checked::<2>(1)), 0, &[Read, Write(2), Read]), 1, &[Write(3), Write(1)])
        .sometimes("three accesses are queued")
        .processes(|p| p.states().any(|(_, state)| state.below.accesses.len() >= 3))
}

/// Creates a system of `N` processes with all invariants.
fn checked<const N: usize>(manager: usize) -> System<Process, Atomic> {
    invariants(atomic(group([manager; N])), manager.into())
}

fn invariants(system: System<Process, Atomic>, manager: Id) -> System<Process, Atomic> {
    new_reads(system, |p| {
        let valid = p.states().filter(|(_, state)| state.below.right != Right::Invalid);
        valid.map(|(_, state)| state.below.page.variables.get(&'x').map(|(_, value)| *value)).collect()
    })
    .always("one writer or many readers")
    .processes(|p| {
        let rights = || p.states().map(|(_, state)| state.below.right).filter(|right| *right != Right::Invalid);
        rights().count() == 1 || rights().all(|right| right == Right::Read)
    })
    .always("valid copies are current")
    .processes(|p| {
        let mut valid = p.states().filter(|(_, state)| state.below.right != Right::Invalid);
        valid.all(|(_, one)| p.states().all(|(_, other)| includes(&one.below.page, &other.below.page)))
    })
    .always("the manager knows every valid copy")
    .processes(move |p| {
        let Some(manager) = p.get(manager).state().map(|state| &state.below) else { return true };
        let is_known = |id| manager.holders.contains(id) || manager.faults.front().is_some_and(|it| it.process == id);
        p.states().all(|(id, state)| state.below.right == Right::Invalid || is_known(id))
    })
    .always("a grant carries only writes that its receiver lacks")
    .everything(|view| {
        view.messages.iter().all(|envelope| match (&envelope.message, view.processes.get(envelope.to).state()) {
            (Message::Grant(_, diff), Some(to)) => diff.variables.values().all(|(at, _)| *at > to.below.page.version),
            _ => true,
        })
    })
    .finally("accesses and page faults complete if no process crashes")
    .processes(|p| {
        p.states().count() < p.count()
            || p.states().all(|(_, state)| state.below.accesses.is_empty() && state.below.faults.is_empty())
    })
}

/// Returns `true` if `page` has every write of `other`, or a later write to the same variable.
fn includes(page: &Page<char, Value>, other: &Page<char, Value>) -> bool {
    let has = |(name, write): (&char, &(u64, Value))| {
        page.variables.get(name).is_some_and(|own| own == write || own.0 > write.0)
    };
    page.version >= other.version && other.variables.iter().all(has)
}
