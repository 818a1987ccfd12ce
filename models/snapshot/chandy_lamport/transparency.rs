//! Transparency: the wrapped actor takes the same steps as it would without snapshots.
//!
//! In each reachable state, every input is given both to the process and to its bare purse. They must reach the same
//! purse and issue the same commands, apart from markers and recorded snapshots. The inputs of the snapshot algorithm
//! must do nothing else. By induction, a run without those inputs and outputs is a run of the bare purses.

use super::Process;
use crate::purse::{Coin, Purse};
use std::borrow::Cow;
use synod::event::{Event, others};
use synod::snapshot::chandy_lamport::Message;
use synod::snapshot::{Indication, Request, Snapshot};
use synod::stack::Part;
use synod::stateright::actor::{Actor, Command, Id, Out};

type State = <Process as Actor>::State;

/// Returns `true` if `process` starts as `purse` does, and handles every input in `state` as `purse` does.
pub fn is_transparent(process: &Process, purse: &Purse, id: Id, state: &State) -> bool {
    let agree = |wrapped: &dyn Fn(&mut Cow<State>, &mut Out<Process>), bare: &dyn Fn(&mut Cow<u8>, &mut Out<Purse>)| {
        let (mut after, mut commands) = (Cow::Borrowed(state), Out::new());
        wrapped(&mut after, &mut commands);
        let (mut coins, mut expected) = (Cow::Borrowed(&state.layer.actor), Out::new());
        bare(&mut coins, &mut expected);
        let expected = with_own_payments(purse, id, &mut coins, expected);
        after.layer.actor == *coins && effects(unwrapped(commands)) == effects(expected)
    };
    let passes_on = |from: Id, event: <Process as Actor>::Msg, inner: Option<<Purse as Actor>::Msg>| {
        agree(&|state, out| process.on_msg(id, state, from, event.clone(), out), &|coins, out| {
            if let Some(inner) = inner.clone() {
                purse.on_msg(id, coins, from, inner, out);
            }
        })
    };
    let starts = agree(&|state, out| *state = Cow::Owned(process.on_start(id, &None, out)), &|coins, out| {
        *coins = Cow::Owned(purse.on_start(id, &None, out));
    });
    // An empty purse has no timer.
    let times_out = state.layer.actor == 0
        || agree(&|state, out| process.on_timeout(id, state, &Part::Layer(()), out), &|coins, out| {
            purse.on_timeout(id, coins, &(), out);
        });
    let hears = |peer: Id| {
        let unknown = Snapshot { by: peer, number: u64::MAX };
        let mut snapshots = state.layer.recordings.keys().copied().chain([unknown]);
        passes_on(peer, Event::Wire(Message::Actor(Coin)), Some(Event::Wire(Coin)))
            && snapshots.all(|snapshot| passes_on(peer, Event::Wire(Message::Marker(snapshot)), None))
    };
    let chooses = |payee: Id| {
        agree(&|state, out| process.on_random(id, state, &Part::Layer(payee), out), &|coins, out| {
            purse.on_random(id, coins, &payee, out);
        })
    };
    starts
        && times_out
        && passes_on(id, Event::Request(Request::Actor(())), Some(Event::Request(())))
        && passes_on(id, Event::Request(Request::Record), None)
        && others(purse.processes, id).all(|peer| hears(peer) && chooses(peer))
}

/// Delivers the coins that a purse pays to itself, because a stack does that within the step.
fn with_own_payments(purse: &Purse, id: Id, coins: &mut Cow<u8>, commands: Out<Purse>) -> Out<Purse> {
    let is_own = |command: &Command<_, _, _, _>| matches!(command, Command::Send(to, Event::Wire(_)) if *to == id);
    let (own, rest): (Vec<_>, Vec<_>) = commands.into_iter().partition(is_own);
    let mut out = Out::from_iter(rest);
    own.iter().for_each(|_| purse.on_msg(id, coins, id, Event::Wire(Coin), &mut out));
    out
}

/// Returns the commands that a process has issued for its purse.
fn unwrapped(commands: Out<Process>) -> Out<Purse> {
    let mut out = Out::new();
    for command in commands {
        match command {
            Command::Send(_, Event::Wire(Message::Marker(_)) | Event::Indication(Indication::Recorded { .. })) => {}
            Command::Send(to, Event::Wire(Message::Actor(coin))) => out.send(to, Event::Wire(coin)),
            Command::Send(to, Event::Indication(Indication::Actor(()))) => out.send(to, Event::Indication(())),
            Command::Send(to, Event::Request(_)) => out.send(to, Event::Request(())),
            Command::Save(_) => out.save(()),
            Command::SetTimer(_, duration) => out.set_timer((), duration),
            Command::CancelTimer(_) => out.cancel_timer(()),
            Command::ChooseRandom(key, payees) => {
                let payees = payees.into_iter().map(|payee| match payee {
                    Part::Layer(payee) => payee,
                    Part::Below(()) => unreachable!("the links make no choices"),
                });
                out.choose_random(key, payees.collect());
            }
        }
    }
    out
}

/// Describes the messages in order, and the other commands in order. A stack may reorder one kind against the other,
/// renames the keys of choices, and declares its assumptions as choices without values.
fn effects(commands: Out<Purse>) -> [Vec<String>; 2] {
    let [mut sent, mut local] = [Vec::new(), Vec::new()];
    for command in commands {
        match command {
            Command::Send(to, event) => sent.push(format!("{to:?} {event:?}")),
            Command::ChooseRandom(_, payees) if payees.is_empty() => {}
            Command::ChooseRandom(_, payees) => local.push(format!("{payees:?}")),
            command => local.push(format!("{command:?}")),
        }
    }
    [sent, local]
}
