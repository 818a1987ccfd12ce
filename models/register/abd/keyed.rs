//! A register with one instance per key. An idle instance is dropped, except for its version, and is recreated on its
//! next use.

use super::owned;
use crate::register::{Atomic, Operations, Value, numbered};
use synod::consistency::Operation::{self, Read, Write};
use synod::consistency::{Judge, Linearizable, Register};
use synod::quorum::Majority;
use synod::register::abd::Abd;
use synod::register::{Indication, Request};
use synod::stack::{Keyed, Many};
use synod::system::{Observation, Processes, Script, System};

/// The one key that anybody asks for.
type Key = ();
type Registers = Many<Key, Abd<Value, Majority>>;
type Asked = Keyed<Key, Request<Value>>;
type Told = Keyed<Key, Indication<Value>>;

/// One of three processes writes, and another reads twice. Messages for the reader's first instance may reach its
/// second.
pub fn at_rest() -> System<Registers, Atomic> {
    let processes = owned(Majority::new(3)).into_iter().map(Many::new);
    System::new(processes)
        .script(0, operating(&[Write(1)]))
        .script(1, operating(&[Read, Read]))
        .observing(Operations::new(Linearizable::new(Register(None))), |operations: &mut Atomic, seen| {
            operations.observe::<Abd<Value, Majority>>(&of_the_instance(seen));
        })
        .always("atomicity")
        .history(|operations: &Atomic| operations.judge.is_satisfied())
        .finally("operations end")
        .history(|operations: &Atomic| operations.judge.is_idle())
        .finally("all are at rest")
        .processes(|p: Processes<'_, Registers>| p.states().all(|(_, state)| state.awake.is_empty()))
        .sometimes("two processes operate at the same time")
        .processes(|p: Processes<'_, Registers>| p.states().filter(|(_, state)| !state.awake.is_empty()).count() == 2)
}

/// These operations on the register of the key, each after the answer to the one before.
fn operating(operations: &[Operation<Value>]) -> Script<Asked, Told> {
    let requests = numbered(operations).map(|request| Keyed::new((), request));
    Script::in_turn(requests, |request: &Asked, told: &Told| request.what.is_answered_by(&told.what))
}

/// What is seen of a process is seen of its instance.
fn of_the_instance(seen: &Observation<Asked, Told>) -> Observation<Request<Value>, Indication<Value>> {
    match seen {
        Observation::Request { process, request } => {
            Observation::Request { process: *process, request: request.what.clone() }
        }
        Observation::Indication { process, indication } => {
            Observation::Indication { process: *process, indication: indication.what.clone() }
        }
        Observation::Crash { process } => Observation::Crash { process: *process },
        Observation::Recovery { process } => Observation::Recovery { process: *process },
        Observation::Corruption { process } => Observation::Corruption { process: *process },
    }
}
