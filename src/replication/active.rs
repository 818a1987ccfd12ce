//! Active replication, as a layer on any broadcast: every process applies every command to its own copy of a machine.
//!
//! **Guarantees** what the broadcast below does, of commands: each that is delivered is applied, once, in the order of delivery. In
//! total order, of the commands that any two copies have applied one sequence begins with the other. With less, it depends on the
//! machine whether the copies are equal in the end: [the family's table](super) compares some.
//!
//! **Model**: that of the broadcast below. A restarted process rebuilds its copy if the broadcast delivers everything
//! again, as [`agreed`](crate::broadcast::agreed) does.
//!
//! **Faults**: crash, restart; others as the module below.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.3, slides 102 to 104; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §8.8.
//!
//! **Cost** of a command: one broadcast. Nothing is saved.
//!
//! **Checked by** systems of three processes over four broadcasts, of which one may stop; what is applied against
//! `tla/broadcast/Delivery.tla`; errors put into its source, each of which must be noticed. `docs/runs/active.md` shows which machines
//! need more than a broadcast guarantees.

use crate::broadcast::{Broadcast, Deliver};
use crate::event::Data;
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;

/// The layer of one copy of a machine with the state `S`, commands `C` and outputs `O`, on any broadcast of `C`.
///
/// A command is broadcast like any payload. Everywhere the application hears of its output, and who gave the command.
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, sequencer::Sequencer};
/// use synod::check::check;
/// use synod::replication::active::Active;
/// use synod::stack::Stack;
/// use synod::system::{Observation, Script, System};
///
/// fn append(text: &mut String, letter: &char) -> String {
///     text.push(*letter);
///     text.clone()
/// }
/// let system = System::new(vec![Stack::new(Active::new(String::new(), append), Sequencer::new(3)); 3])
///     .script(1, Script::at_any_time([Broadcast('a')]))
///     .script(2, Script::at_any_time([Broadcast('b')]))
///     .observing(vec![String::new(); 3], |texts, seen| {
///         if let Observation::Indication { process, indication: Deliver { payload, .. } } = seen {
///             texts[usize::from(*process)] = payload.clone();
///         }
///     })
///     .sometimes("ab").history(|texts| texts[0] == "ab")
///     .sometimes("ba").history(|texts| texts[0] == "ba")
///     .finally("the same everywhere").history(|texts| texts[0].len() == 2 && texts.iter().all(|text| *text == texts[0]));
/// check(&system).verified();
/// ```
#[derive(Debug)]
pub struct Active<S, C, O> {
    first: S,
    apply: fn(&mut S, &C) -> O,
}

impl<S, C, O> Active<S, C, O> {
    /// Creates a copy in the state `first`, which all copies have to share. What `apply` does must depend on its arguments alone.
    pub fn new(first: S, apply: fn(&mut S, &C) -> O) -> Self {
        Active { first, apply }
    }
}

impl<S: Clone, C, O> Clone for Active<S, C, O> {
    fn clone(&self) -> Self {
        Active { first: self.first.clone(), apply: self.apply }
    }
}

impl<S: Data, C: Data, O: Data> Layer for Active<S, C, O> {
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
