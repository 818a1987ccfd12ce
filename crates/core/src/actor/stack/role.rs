//! Roles: processes of one system that run different actors, such as a coordinator and its workers.
//!
//! **Guarantees**: a process behaves as its actor does alone. Wire messages are not wrapped, so a process with a role
//! can talk to one that runs the plain actor.

use super::Either;
use super::inner::handle_part;
use super::misuse::refuse;
use crate::event::{Emit, Event, Module};
use crate::step::Misuse;
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

/// Runs one of two modules that have the same wire messages. Its requests, indications, state, storage and timers are
/// [`Either`] values. For three roles, nest it: `Role<A, Role<B, C>>`.
///
/// # Panics
///
/// A process panics, and so a node stops, if it gets a request for the other role or starts from that role's storage.
///
/// # Examples
///
/// Clients send numbers to a server, which adds them up:
///
/// ```
/// use std::borrow::Cow;
/// use synod::check::check;
/// use synod::event::{Emit, Event};
/// use synod::stack::{Either, Role};
/// use synod::stateright::actor::{Actor, Id, Out};
/// use synod::system::{Script, System};
///
/// #[derive(Clone)]
/// struct Server;
///
/// impl Actor for Server {
///     type Msg = Event<(), (), u8>;
///     type State = u8; // the sum
///     type Storage = ();
///     type Timer = ();
///     type Random = ();
///
///     fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> u8 {
///         0
///     }
///
///     fn on_msg(&self, _: Id, sum: &mut Cow<u8>, _: Id, event: Self::Msg, _: &mut Out<Self>) {
///         if let Event::Wire(number) = event {
///             *sum.to_mut() += number;
///         }
///     }
/// }
///
/// #[derive(Clone)]
/// struct Client;
///
/// impl Actor for Client {
///     type Msg = Event<u8, (), u8>;
///     type State = ();
///     type Storage = ();
///     type Timer = ();
///     type Random = ();
///
///     fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}
///
///     fn on_msg(&self, _: Id, _: &mut Cow<()>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
///         if let Event::Request(number) = event {
///             out.wire(Id::from(0), number);
///         }
///     }
/// }
///
/// let system = System::new([Role::First(Server), Role::Second(Client)])
///     .script(1, Script::at_any_time([Either::Second(7)]))
///     .finally("the server has the number")
///     .processes(|p| p.get(Id::from(0)).state() == Some(&Either::First(7)));
/// check(&system).unique_states(3).verified();
/// ```
#[derive(Clone, Debug)]
#[doc(alias("Choice", "heterogeneous actors"))]
pub enum Role<A, B> {
    /// The process runs the first module.
    First(A),
    /// The process runs the second module.
    Second(B),
}

type StateOf<A, B> = Either<<A as Actor>::State, <B as Actor>::State>;

/// The functions of one role: `$handle` lets its module handle an event, and `$pass_on` passes on its commands.
macro_rules! role {
    ($Module:ident, $Role:ident, $handle:ident, $pass_on:ident) => {
        fn $handle(
            me: Id,
            state: &mut Cow<StateOf<A, B>>,
            out: &mut Out<Self>,
            handler: impl FnOnce(&mut Cow<$Module::State>, &mut Out<$Module>),
        ) {
            const OWN: &str = "a process has the state of its role";
            let commands = handle_part(
                state,
                (
                    |state| if let Either::$Role(state) = state { state } else { unreachable!("{OWN}") },
                    |state| if let Either::$Role(state) = state { state } else { unreachable!("{OWN}") },
                ),
                handler,
            );
            Self::$pass_on(me, commands, out);
        }

        fn $pass_on(me: Id, commands: Out<$Module>, out: &mut Out<Self>) {
            for command in commands {
                match command {
                    Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                    Command::Send(to, Event::Indication(indication)) => out.indicate(to, Either::$Role(indication)),
                    Command::Send(_, Event::Request(_)) => refuse(Misuse::SentRequest { process: me }),
                    Command::Save(storage) => out.save(Either::$Role(storage)),
                    Command::SetTimer(timer, duration) => out.set_timer(Either::$Role(timer), duration),
                    Command::CancelTimer(timer) => out.cancel_timer(Either::$Role(timer)),
                    Command::ChooseRandom(key, values) => {
                        out.choose_random(key, values.into_iter().map(Either::$Role).collect());
                    }
                }
            }
        }
    };
}

impl<A: Module, B: Module<Wire = A::Wire>> Role<A, B> {
    role!(A, First, first, pass_on_first);
    role!(B, Second, second, pass_on_second);

    fn mismatch(&self, me: Id, input: &str, remedy: &str) -> ! {
        let (own, other) = if matches!(self, Role::First(_)) { ("first", "second") } else { ("second", "first") };
        panic!("process {} has the {own} role, but got {input} of the {other}: {remedy}", usize::from(me))
    }
}

impl<A: Module, B: Module<Wire = A::Wire>> Actor for Role<A, B> {
    type Msg = Event<Either<A::Request, B::Request>, Either<A::Indication, B::Indication>, A::Wire>;
    type State = StateOf<A, B>;
    type Storage = Either<A::Storage, B::Storage>;
    type Timer = Either<A::Timer, B::Timer>;
    type Random = Either<A::Random, B::Random>;

    fn on_start(&self, me: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let (mut of_first, mut of_second) = (Out::new(), Out::new());
        let state = match (self, storage.clone()) {
            (Role::First(a), None) => Either::First(a.on_start(me, &None, &mut of_first)),
            (Role::First(a), Some(Either::First(saved))) => Either::First(a.on_start(me, &Some(saved), &mut of_first)),
            (Role::Second(b), None) => Either::Second(b.on_start(me, &None, &mut of_second)),
            (Role::Second(b), Some(Either::Second(saved))) => {
                Either::Second(b.on_start(me, &Some(saved), &mut of_second))
            }
            _ => self.mismatch(me, "the storage", "start it in its earlier role, or with new storage"),
        };
        Self::pass_on_first(me, of_first, out);
        Self::pass_on_second(me, of_second, out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match (self, event) {
            (Role::First(a), Event::Request(Either::First(request))) => {
                Self::first(me, state, out, |state, out| a.on_msg(me, state, from, Event::Request(request), out));
            }
            (Role::Second(b), Event::Request(Either::Second(request))) => {
                Self::second(me, state, out, |state, out| b.on_msg(me, state, from, Event::Request(request), out));
            }
            (Role::First(a), Event::Wire(message)) => {
                Self::first(me, state, out, |state, out| a.on_msg(me, state, from, Event::Wire(message), out));
            }
            (Role::Second(b), Event::Wire(message)) => {
                Self::second(me, state, out, |state, out| b.on_msg(me, state, from, Event::Wire(message), out));
            }
            (_, Event::Request(_)) => self.mismatch(me, "a request", "make it at a process with that role"),
            (_, Event::Indication(_)) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        match (self, timer) {
            (Role::First(a), Either::First(timer)) => {
                Self::first(me, state, out, |state, out| a.on_timeout(me, state, timer, out));
            }
            (Role::Second(b), Either::Second(timer)) => {
                Self::second(me, state, out, |state, out| b.on_timeout(me, state, timer, out));
            }
            _ => self.mismatch(me, "a timeout", "fire only the timers that it has set"),
        }
    }

    fn on_random(&self, me: Id, state: &mut Cow<Self::State>, random: &Self::Random, out: &mut Out<Self>) {
        match (self, random) {
            (Role::First(a), Either::First(value)) => {
                Self::first(me, state, out, |state, out| a.on_random(me, state, value, out));
            }
            (Role::Second(b), Either::Second(value)) => {
                Self::second(me, state, out, |state, out| b.on_random(me, state, value, out));
            }
            _ => self.mismatch(me, "a random value", "resolve only the choices that it has asked for"),
        }
    }

    fn name(&self) -> String {
        match self {
            Role::First(a) => a.name(),
            Role::Second(b) => b.name(),
        }
    }
}
