//! Lets an actor handle its messages to itself, instead of leaving them to the driver.

use crate::event::Event;
use stateright::actor::{Actor, Command, Id, Out};
use std::collections::VecDeque;

/// Removes from `out` each message that process `me` has sent to itself, and passes it to `handler`, in order. The
/// handler's own outputs are treated likewise. The exchange must end: unlike a driver, this function has no limit.
///
/// Synod's drivers handle such a message in the step that sends it. Others, such as stateright's `ActorModel`, may
/// delay, duplicate or lose it. If an actor's safety depends on the former, call this at the end of its handlers:
///
/// ```
/// # use std::borrow::Cow;
/// # use synod::event::{Emit, Event, loopback, processes};
/// # use synod::stateright::actor::{Actor, Id, Out};
/// struct Register;
///
/// impl Actor for Register {
///     type Msg = Event<u8, (), u8>;
///     type State = u8;
/// #   type Storage = ();
/// #   type Timer = ();
/// #   type Random = ();
/// #   fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> u8 { 0 }
///
///     fn on_msg(&self, id: Id, state: &mut Cow<u8>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
///         let mut handle = |event, out: &mut Out<Self>| match event {
///             Event::Request(value) => out.wire_all(processes(3), &value),
///             Event::Wire(value) => *state.to_mut() = value,
///             Event::Indication(()) => {}
///         };
///         handle(event, out);
///         loopback(id, out, handle);
///     }
/// }
///
/// let (mut state, mut out) = (Cow::Owned(0), Out::new());
/// Register.on_msg(0.into(), &mut state, 0.into(), Event::Request(7), &mut out);
/// assert_eq!((*state, out.len()), (7, 2));
/// ```
pub fn loopback<A, R, I, W>(me: Id, out: &mut Out<A>, mut handler: impl FnMut(A::Msg, &mut Out<A>))
where
    A: Actor<Msg = Event<R, I, W>>,
{
    if !out.iter().any(|command| matches!(command, Command::Send(to, Event::Wire(_)) if *to == me)) {
        return;
    }
    let (mut others, mut own) = (Vec::with_capacity(out.len()), VecDeque::new());
    loop {
        for command in std::mem::take(out) {
            match command {
                Command::Send(to, event @ Event::Wire(_)) if to == me => own.push_back(event),
                other => others.push(other),
            }
        }
        let Some(event) = own.pop_front() else { break };
        handler(event, out);
    }
    *out = Out::from_iter(others);
}
