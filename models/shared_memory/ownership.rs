//! The systems of [`synod::shared_memory::ownership`].

use crate::Algorithm;
use crate::conformance::Suite;
use crate::register::runs::{PAIR, Scripts, TWICE, TWO_READERS, TWO_WRITERS, doing};
use crate::register::spec::{ATOMIC, held, recording};
use crate::register::{Value, atomic};
use stateright::actor::Id;
use std::time::Duration;
use synod::consistency::Operation::{Read, Write};
use synod::register::{Indication, Request};
use synod::shared_memory::ownership::Ownership;
use synod::shared_memory::{Access, Accessed};
use synod::stack::{Keyed, Layer, Outputs, Stack};
use synod::system::Faults;

/// Returns the registry entry for page-based shared memory.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "ownership",
        family: "shared_memory",
        summary: "distributed shared memory: a page has one writer or many readers, and only diffs are sent",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

const ALL: Scripts = &[&[Write(1), Read], &[Write(2), Read], &[Read, Read]];

systems! {
    /// three processes read one variable, and two write it
    three: verified(2_325, doing(atomic(group([0; 3])), ALL).firings(0));
    /// one process writes a variable and two read it; each may write the page's other variable at any time
    false_sharing: verified(21_015, doing(atomic(group([2; 3])), TWO_READERS));
    /// any one of three processes may crash: completed operations are atomic
    stops: verified(
        5_833, doing(atomic(group([0; 3])), ALL).firings(0).without_property("operations end").crash_stop(1),
    );
    /// the writer crashes while it owns the page: expects that a read never completes
    owner_stops: violated(
        33, "operations end", 4,
        doing(atomic(group([1; 2])), PAIR).firings(0).crash_stop(Faults::at_most(1).among([0])),
    );
    /// a process replaces a manager that is still up: expects that a read misses a write
    two_managers: violated(11, "atomicity", 4, doing(atomic(group([0, 1])), PAIR).firings(0));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(
        held(ATOMIC, recording(group([2; 3]), TWICE).firings(0)).taking(120),
        held(ATOMIC, recording(group([2; 3]), TWO_WRITERS)),
    )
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

/// Processes that name these managers.
fn group<const N: usize>(managers: [usize; N]) -> Vec<Stack<Program, Ownership<char, Value>>> {
    managers.map(|manager| Stack::new(Program, Ownership::new(N, manager.into()))).to_vec()
}
