//! Helpers for wrapping an arbitrary actor: they call its handlers and translate its commands.
//!
//! `OverLinks` and `ChandyLamport` are built with
//! them.

use super::misuse::{own_indication, refuse};
use super::{Layer, Outputs};
use crate::event::{Event, Module};
use crate::step::{Misuse, in_place};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

/// A handler that is called once. Erasing its type compiles the functions below once per actor, not once per handler.
type Handler<'a, A> = &'a mut dyn FnMut(&mut Cow<<A as Actor>::State>, &mut Out<A>);

/// Calls a handler of an actor, and returns its commands. The state changes in place and is not cloned.
pub fn handle<A: Module>(state: &mut A::State, handler: impl FnOnce(&mut Cow<A::State>, &mut Out<A>)) -> Out<A> {
    let mut handler = Some(handler);
    handle_erased(state, &mut |state, out| handler.take().unwrap()(state, out))
}

fn handle_erased<A: Module>(state: &mut A::State, handler: Handler<'_, A>) -> Out<A> {
    let mut commands = Out::new();
    in_place(state, |state| handler(state, &mut commands));
    commands
}

/// Calls a handler of an actor whose state is a part of `whole`. A borrowed whole is cloned only if the part changes.
pub(super) fn handle_part<W: Clone, A: Module>(
    whole: &mut Cow<W>,
    part: (fn(&W) -> &A::State, fn(&mut W) -> &mut A::State),
    handler: impl FnOnce(&mut Cow<A::State>, &mut Out<A>),
) -> Out<A> {
    let mut handler = Some(handler);
    handle_part_erased(whole, part, &mut |state, out| handler.take().unwrap()(state, out))
}

fn handle_part_erased<W: Clone, A: Module>(
    whole: &mut Cow<W>,
    (part, part_mut): (fn(&W) -> &A::State, fn(&mut W) -> &mut A::State),
    handler: Handler<'_, A>,
) -> Out<A> {
    let mut state = match whole {
        Cow::Owned(whole) => return handle_erased(part_mut(whole), handler),
        Cow::Borrowed(whole) => Cow::Borrowed(part(whole)),
    };
    let mut commands = Out::new();
    handler(&mut state, &mut commands);
    if let Cow::Owned(state) = state {
        *part_mut(whole.to_mut()) = state;
    }
    commands
}

/// Translates an actor's commands into the outputs of a layer. `send` turns each message into a request to the module
/// below, and `indicate` maps each indication.
///
/// # Panics
///
/// Panics if the actor sends a request, or addresses an indication to another process.
pub fn pass_on<A, L>(
    process: Id,
    commands: Out<A>,
    out: &mut Outputs<L>,
    send: impl Fn(Id, A::Wire) -> L::RequestBelow,
    indicate: impl Fn(A::Indication) -> L::Indication,
) where
    A: Module,
    L: Layer<Storage = A::Storage, Timer = A::Timer, Random = A::Random>,
{
    for command in commands {
        match command {
            Command::Send(to, Event::Wire(message)) => out.request(send(to, message)),
            Command::Send(to, Event::Indication(indication)) => {
                own_indication(process, to);
                out.indicate(indicate(indication));
            }
            Command::Send(_, Event::Request(_)) => refuse(Misuse::SentRequest { process }),
            Command::Save(storage) => out.save(storage),
            Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
            Command::CancelTimer(timer) => out.cancel_timer(timer),
            Command::ChooseRandom(key, values) => out.choose_random(key, values),
        }
    }
}

/// Translates an actor's commands into those of a wrapping actor, mapping messages with `wire` and indications with
/// `indicate`.
///
/// # Panics
///
/// Panics if the actor sends a request.
pub fn forward<A, B>(
    process: Id,
    commands: Out<A>,
    out: &mut Out<B>,
    wire: impl Fn(A::Wire) -> B::Wire,
    indicate: impl Fn(A::Indication) -> B::Indication,
) where
    A: Module,
    B: Module<Storage = A::Storage, Timer = A::Timer, Random = A::Random>,
{
    translate(
        commands,
        out,
        |storage| storage,
        |event| match event {
            Event::Wire(message) => Event::Wire(wire(message)),
            Event::Indication(indication) => Event::Indication(indicate(indication)),
            Event::Request(_) => refuse(Misuse::SentRequest { process }),
        },
    );
}

/// Translates an actor's commands into those of a wrapping actor, mapping storage with `save` and events with `event`.
pub fn translate<A: Actor, B: Actor<Timer = A::Timer, Random = A::Random>>(
    commands: Out<A>,
    out: &mut Out<B>,
    mut save: impl FnMut(A::Storage) -> B::Storage,
    event: impl Fn(A::Msg) -> B::Msg,
) {
    for command in commands {
        match command {
            Command::Send(to, sent) => out.send(to, event(sent)),
            Command::Save(storage) => out.save(save(storage)),
            Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
            Command::CancelTimer(timer) => out.cancel_timer(timer),
            Command::ChooseRandom(key, values) => out.choose_random(key, values),
        }
    }
}
