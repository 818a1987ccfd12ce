//! Dead messages: the reduced search against the full one, and the declarations that are refused.

mod inferred;
mod refused;
mod sound;

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::rename::Rename;
use synod::system::{Envelope, Observation, Script, System};

/// An epoch, and a kind: 0 or 1.
type Message = (u8, u8);

/// For each phase and each kind of message: the next phase and the kind of the reply, or `None` to ignore it.
type Table = [[Option<(u8, Option<u8>)>; 2]; 3];

/// A protocol with epochs, whose handler is a table. A request starts an epoch, and earlier epochs are ignored.
#[derive(Clone)]
struct Epochs {
    processes: usize,
    table: Table,
    saves: bool,
    retransmits: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
struct State {
    epoch: u8,
    phase: u8,
    /// A process replies once per epoch, which keeps the system finite.
    replied: bool,
}

impl Epochs {
    fn new(processes: usize, table: Table) -> Self {
        Epochs { processes, table, saves: true, retransmits: false }
    }

    fn enter(&self, state: &mut State, epoch: u8, out: &mut Out<Self>) {
        *state = State { epoch, ..State::default() };
        if self.saves {
            out.save(epoch);
        }
    }

    /// Returns a system in which the first `askers` processes make one request each. The history is the set of phases
    /// that were entered, as bits.
    fn system(self, askers: usize) -> System<Epochs, u8> {
        let system = System::new(vec![self.clone(); self.processes]);
        let system = (0..askers).fold(system, |system, id| system.script(id, Script::at_any_time([()])));
        system.observing(0, |phases, seen| {
            if let Observation::Indication { indication: phase, .. } = seen {
                *phases |= 1 << phase;
            }
        })
    }
}

impl Actor for Epochs {
    type Msg = Event<(), u8, Message>;
    type State = State;
    type Storage = u8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, epoch: &Option<u8>, _: &mut Out<Self>) -> State {
        State { epoch: epoch.unwrap_or(0), ..State::default() }
    }

    fn on_timeout(&self, id: Id, _: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.wire_all(others(self.processes, id), &(1, 0));
        out.set_timer((), Duration::ZERO..Duration::ZERO);
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(()) => {
                self.enter(state, state.epoch + 1, out);
                (0..2).for_each(|kind| out.wire_all(others(self.processes, id), &(state.epoch, kind)));
                if self.retransmits {
                    out.set_timer((), Duration::ZERO..Duration::ZERO);
                }
            }
            Event::Wire((epoch, kind)) if epoch >= state.epoch => {
                if epoch > state.epoch {
                    self.enter(state, epoch, out);
                }
                let Some((phase, reply)) = self.table[usize::from(state.phase)][usize::from(kind)] else { return };
                state.phase = phase;
                if let Some(kind) = reply.filter(|_| !std::mem::replace(&mut state.replied, true)) {
                    out.wire(from, (epoch, kind));
                }
                out.indicate(id, phase);
            }
            _ => {}
        }
    }
}

/// The first message of an epoch leads to phase 1, which ignores the rest.
const FIRST_WINS: Table = [[Some((1, None)); 2], [None; 2], [None; 2]];

fn is_earlier(state: &State, sent: &Envelope<Message>) -> bool {
    sent.message.0 < state.epoch
}
