//! A register with one instance per key. An idle instance is dropped, except for its version, and is recreated on its
//! next use.

use super::invariants::{Replicated, timer_is_armed};
use super::owned;
use super::properties::Abdlike;
use crate::properties::ending_eventually;
use crate::{Atomic, Operations, Value, numbered};
use synod::consistency::Operation::{self, Read, Write};
use synod::consistency::{HistoryChecker, Linearizable, Register};
use synod::quorum::Majority;
use synod::register::abd::{Abd, Message, Replica, State, Stubborn};
use synod::register::{Indication, Request};
use synod::stack::{Instance, Keyed, Many};
use synod::system::{Network, Observation, Script, System};
use synod_testkit::live::any_links;

/// The only key in use.
type Key = ();
type Asked = Keyed<Key, Request<Value>>;
type Told = Keyed<Key, Indication<Value>>;

/// One of three processes writes, and another reads twice. Messages for the reader's first instance may reach its
/// second.
pub fn at_rest() -> System<Many<Key, Abd<Value, Majority>>, Atomic> {
    written_and_read(owned(Majority::new(3)))
}

/// A stored key is overwritten between two reads, the second of which must not count the responses to the first.
pub fn overwritten() -> System<Many<Key, Abd<Value, Majority>>, Atomic> {
    at_rest().replace_script(0, operating(&[Write(1), Write(2)])).network(Network::fifo())
}

/// Like `idle_instances_dropped`, with two processes that retransmit. Either may restart.
pub fn resumes() -> System<Many<Key, Stubborn<Value, Majority>>, Atomic> {
    let system = written_and_read(owned(Majority::new(2)).into_iter().map(Stubborn::new).collect());
    timer_is_armed(ending_eventually(system.network(any_links()).crash_recovery(1).fair_recovery()))
}

fn written_and_read<A: Abdlike + Instance>(registers: Vec<A>) -> System<Many<Key, A>, Atomic> {
    System::new(registers.into_iter().map(Many::new))
        .script(0, operating(&[Write(1)]))
        .script(1, operating(&[Read, Read]))
        .observing(Operations::new(Linearizable::new(Register(None))), |operations: &mut Atomic, seen| {
            operations.observe::<Abd<Value, Majority>>(&of_the_instance(seen));
        })
        .always("atomicity")
        .history(|operations: &Atomic| operations.judge.is_satisfied())
        .finally("termination")
        .history(|operations: &Atomic| operations.judge.is_idle())
        .finally("all registers become idle")
        .processes(|p| p.states().all(|(_, state)| state.awake.is_empty()))
        .sometimes("two processes operate at the same time")
        .processes(|p| p.states().filter(|(_, state)| !state.awake.is_empty()).count() == 2)
}

impl<A: Abdlike + Instance> Replicated for Many<Key, A> {
    type Payload = Value;

    fn register(state: &Self::State) -> Option<&State<Value>> {
        state.awake.get(&())
    }

    fn replica(storage: &Self::Storage) -> Option<&Replica<Value>> {
        storage.instances.get(&()).map(|replica| &**replica)
    }

    fn message(wire: &Self::Wire) -> Option<&Message<Value>> {
        Some(&wire.what)
    }

    fn value(payload: &Value) -> Value {
        *payload
    }

    /// An instance saves only its version. Its incarnation comes from that of the process.
    fn is_saved(state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        let version = Self::replica(&state.stored).and_then(|replica| replica.version.as_ref());
        saved == Some(&state.stored) && state.awake.values().all(|awake| awake.replica.version.as_ref() == version)
    }
}

/// Runs these operations on the key's register, each after the response to the previous one.
fn operating(operations: &[Operation<Value>]) -> Script<Asked, Told> {
    let requests = numbered(operations).map(|request| Keyed::new((), request));
    Script::in_turn(requests, |request: &Asked, told: &Told| request.what.is_answered_by(&told.what))
}

/// Converts an observation of a process into one of its instance.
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
