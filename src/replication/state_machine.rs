//! State machine replication (active replication): every process applies every command to its own replica. It is a
//! layer on any broadcast.
//!
//! Use it to replicate a deterministic function over a broadcast of your choice.
//!
//! ```
//! use synod::broadcast::{Broadcast, sequencer::Sequencer};
//! use synod::replication::state_machine::StateMachineReplication;
//! use synod::{by_hand::Cluster, stack::Stack};
//!
//! let machine = StateMachineReplication::new(String::new(), |text, letter: &char| {
//!     text.push(*letter);
//!     text.clone()
//! });
//! let mut cluster = Cluster::new(vec![Stack::new(machine, Sequencer::new(3)); 3]);
//! cluster.request(1, Broadcast('a'));
//! cluster.request(2, Broadcast('b'));
//! cluster.settle();
//! assert!((0..3).all(|id| cluster.indications(id)[1].payload == "ab"));
//! ```
//!
//! **Guarantees**:
//!
//! - `the replicas have the same outputs in the same order`: a replica applies commands in delivery order. Over total
//!   order broadcast, the commands applied by one replica are a prefix of those applied by another, or the reverse.
//! - `every command has an output at every replica`: each delivered command is applied exactly once.
//! - `replicas converge`: over total order broadcast, replicas that have applied all commands have the same state.
//!
//! Over a weaker broadcast, convergence depends on the state machine; see [the family's table](super).
//!
//! **Model**: that of the broadcast below. A restarted process rebuilds its replica if the broadcast delivers
//! everything again, as [`raft_broadcast`](crate::broadcast::raft_broadcast) does.
//!
//! **Faults**: crash, restart; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.3, slides 102 to 104; lecture notes
//! after Cachin, Guerraoui and Rodrigues (Bern 2020), §8.8. The layer has no protocol of its own: every message between
//! processes is the broadcast's, and a replica only applies what it delivers.
//!
//! **Cost** of a command: one broadcast. Nothing is saved.
//!
//! **Checked by** systems of three processes over four broadcasts, in which one process may crash; conformance of the
//! applied commands to `tla/broadcast/Delivery.tla`; mutation testing.
//! [Counterexamples](crate::counterexamples::state_machine) show state machines that need more than their broadcast
//! guarantees.

#![doc(alias("state machine replication", "SMR"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::event::Data;
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;

/// One replica of a state machine with state `S`, commands `C` and outputs `O`, as a layer on any broadcast of `C`.
///
/// A command is broadcast like any payload. Every process indicates the command's output and its sender.
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, sequencer::Sequencer};
/// use synod::check::check;
/// use synod::replication::state_machine::StateMachineReplication;
/// use synod::stack::Stack;
/// use synod::system::{Observation, Script, System};
///
/// fn append(text: &mut String, letter: &char) -> String {
///     text.push(*letter);
///     text.clone()
/// }
/// let replica = Stack::new(StateMachineReplication::new(String::new(), append), Sequencer::new(3));
/// let system = System::new(vec![replica; 3])
///     .script(1, Script::at_any_time([Broadcast('a')]))
///     .script(2, Script::at_any_time([Broadcast('b')]))
///     .observing(vec![String::new(); 3], |texts, seen| {
///         if let Observation::Indication { process, indication: Deliver { payload, .. } } = seen {
///             texts[usize::from(*process)] = payload.clone();
///         }
///     })
///     .sometimes("ab").history(|texts| texts[0] == "ab")
///     .sometimes("ba").history(|texts| texts[0] == "ba")
///     .finally("the replicas converge")
///     .history(|texts| texts[0].len() == 2 && texts.iter().all(|text| *text == texts[0]));
/// check(&system).verified();
/// ```
#[derive(Debug)]
pub struct StateMachineReplication<S, C, O> {
    first: S,
    apply: fn(&mut S, &C) -> O,
}

impl<S, C, O> StateMachineReplication<S, C, O> {
    /// Creates a replica in the state `first`. All replicas must start in the same state, and `apply` must be
    /// deterministic.
    pub fn new(first: S, apply: fn(&mut S, &C) -> O) -> Self {
        StateMachineReplication { first, apply }
    }
}

impl<S: Clone, C, O> Clone for StateMachineReplication<S, C, O> {
    fn clone(&self) -> Self {
        StateMachineReplication { first: self.first.clone(), apply: self.apply }
    }
}

impl<S: Data, C: Data, O: Data> Layer for StateMachineReplication<S, C, O> {
    type Request = Broadcast<C>;
    type Indication = Deliver<O>;
    type RequestBelow = Broadcast<C>;
    type IndicationBelow = Deliver<C>;
    type State = S;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> S {
        self.first.clone()
    }

    fn on_request(&self, _me: Id, _machine: &mut S, command: Broadcast<C>, out: &mut Outputs<Self>) {
        out.request(command);
    }

    fn on_indication(&self, _me: Id, machine: &mut S, command: Deliver<C>, out: &mut Outputs<Self>) {
        let Deliver { sender, payload } = command;
        out.indicate(Deliver { sender, payload: (self.apply)(machine, &payload) });
    }

    fn name(&self) -> String {
        "Active replication".to_string()
    }
}
