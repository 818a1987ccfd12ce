//! Parallel composition of two modules, for a layer that needs both, such as links and a failure detector.
//!
//! **Guarantees**: each module behaves as it does alone. Their messages, timers and random choices are kept apart. A
//! save of one module is stored together with the last save of the other.

use super::inner::handle_part;
use super::misuse::{own_indication, refuse};
use crate::event::{Emit, Event, Module};
use crate::step::Misuse;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::any::type_name;
use std::borrow::Cow;
use std::fmt::{self, Alignment, Debug, Formatter};
use std::sync::Arc;

/// An event, timer or random choice of one of two modules.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Either<A, B> {
    /// Belongs to the first module.
    First(A),
    /// Belongs to the second module.
    Second(B),
}

/// Formats like a derived implementation. Traces format with `{:<?}`, which omits the variant unless it is all that
/// distinguishes the two modules.
impl<A: Debug, B: Debug> Debug for Either<A, B> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let types = [type_name::<A>(), type_name::<B>()];
        match self {
            Either::First(value) => write_variant(f, "First", value, types),
            Either::Second(value) => write_variant(f, "Second", value, types),
        }
    }
}

fn write_variant(f: &mut Formatter<'_>, name: &str, value: &dyn Debug, [first, second]: [&str; 2]) -> fmt::Result {
    let is_trace = f.align() == Some(Alignment::Left) && f.width().is_none();
    if is_trace && first != second { value.fmt(f) } else { f.debug_tuple(name).field(value).finish() }
}

/// Runs two independent modules as one. Its requests and indications are [`Either`] values.
///
/// # Examples
///
/// A process with a failure detector and links sends a message to itself:
///
/// ```
/// use std::time::Duration;
/// use synod::detector::ping::Ping;
/// use synod::link::{Deliver, Send, fair_loss::FairLossLinks};
/// use synod::stack::{Both, Either};
/// use synod::stateright::actor::Id;
/// use synod::step::{Input, react, start};
///
/// let both = Both::new(Ping::new(1, Duration::from_secs(1)), FairLossLinks::new());
/// let me = Id::from(0);
/// let (state, _) = start(&both, me, 1, &None)?;
/// let (_, effects) = react(&both, me, 1, &state, Input::Request(Either::Second(Send { to: me, message: "hello" })))?;
/// assert_eq!(effects.indications, [Either::Second(Deliver { from: me, message: "hello" })]);
/// # Ok::<(), synod::step::Misuse>(())
/// ```
#[derive(Clone, Debug)]
pub struct Both<A, B> {
    first: A,
    second: B,
}

impl<A, B> Both<A, B> {
    /// Combines two modules.
    pub fn new(first: A, second: B) -> Self {
        Both { first, second }
    }
}

/// The states of two modules and their last saved values.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct BothState<A, B, S> {
    /// The state of the first module.
    pub first: A,
    /// The state of the second module.
    pub second: B,
    /// The last saved value of each module.
    pub saved: S,
}

/// The values that two modules have saved last. An actor saves all that it has at once, so each save has both.
type SavedOf<A, B> = (Option<Arc<<A as Actor>::Storage>>, Option<Arc<<B as Actor>::Storage>>);
type StateOf<A, B> = BothState<<A as Actor>::State, <B as Actor>::State, SavedOf<A, B>>;

/// The functions of one of the two modules: `$handle` lets it handle an event, and `$pass_on` passes on its commands.
macro_rules! part {
    ($module:ident: $Module:ident, $Part:ident, $saved:tt, $handle:ident, $pass_on:ident) => {
        fn $handle(
            &self,
            me: Id,
            state: &mut Cow<StateOf<A, B>>,
            out: &mut Out<Self>,
            handler: impl FnOnce(&$Module, &mut Cow<$Module::State>, &mut Out<$Module>),
        ) {
            let handler = |state: &mut Cow<_>, out: &mut _| handler(&self.$module, state, out);
            let commands = handle_part(state, (|both| &both.$module, |both| &mut both.$module), handler);
            Self::$pass_on(me, state, commands, out);
        }

        fn $pass_on(me: Id, state: &mut Cow<StateOf<A, B>>, commands: Out<$Module>, out: &mut Out<Self>) {
            for command in commands {
                match command {
                    Command::Send(to, Event::Wire(message)) => out.wire(to, Either::$Part(message)),
                    Command::Send(to, Event::Indication(indication)) => {
                        own_indication(me, to);
                        out.indicate(me, Either::$Part(indication));
                    }
                    Command::Send(_, Event::Request(_)) => refuse(Misuse::SentRequest { process: me }),
                    Command::Save(storage) => {
                        let saved = &mut state.to_mut().saved;
                        saved.$saved = Some(Arc::new(storage));
                        out.save(saved.clone());
                    }
                    Command::SetTimer(timer, duration) => out.set_timer(Either::$Part(timer), duration),
                    Command::CancelTimer(timer) => out.cancel_timer(Either::$Part(timer)),
                    Command::ChooseRandom(key, values) => {
                        let key = format!("{}: {key}", stringify!($module));
                        out.choose_random(key, values.into_iter().map(Either::$Part).collect());
                    }
                }
            }
        }
    };
}

impl<A: Module, B: Module> Both<A, B> {
    part!(first: A, First, 0, first, pass_on_first);
    part!(second: B, Second, 1, second, pass_on_second);
}

impl<A: Module, B: Module> Actor for Both<A, B> {
    type Msg = Event<
        Either<A::Request, B::Request>,
        Either<A::Indication, B::Indication>,
        Either<<A as Module>::Wire, <B as Module>::Wire>,
    >;
    type State = StateOf<A, B>;
    type Storage = SavedOf<A, B>;
    type Timer = Either<A::Timer, B::Timer>;
    type Random = Either<A::Random, B::Random>;

    fn on_start(&self, me: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let saved = storage.clone().unwrap_or_default();
        let (mut of_first, mut of_second) = (Out::new(), Out::new());
        let first = self.first.on_start(me, &saved.0.as_deref().cloned(), &mut of_first);
        let second = self.second.on_start(me, &saved.1.as_deref().cloned(), &mut of_second);
        let mut state = Cow::Owned(BothState { first, second, saved });
        Self::pass_on_first(me, &mut state, of_first, out);
        Self::pass_on_second(me, &mut state, of_second, out);
        state.into_owned()
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Either::First(request)) => Either::First(Event::Request(request)),
            Event::Request(Either::Second(request)) => Either::Second(Event::Request(request)),
            Event::Wire(Either::First(message)) => Either::First(Event::Wire(message)),
            Event::Wire(Either::Second(message)) => Either::Second(Event::Wire(message)),
            Event::Indication(_) => return,
        };
        match event {
            Either::First(event) => self.first(me, state, out, |a, state, out| a.on_msg(me, state, from, event, out)),
            Either::Second(event) => self.second(me, state, out, |b, state, out| b.on_msg(me, state, from, event, out)),
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        match timer {
            Either::First(timer) => self.first(me, state, out, |a, state, out| a.on_timeout(me, state, timer, out)),
            Either::Second(timer) => self.second(me, state, out, |b, state, out| b.on_timeout(me, state, timer, out)),
        }
    }

    fn on_random(&self, me: Id, state: &mut Cow<Self::State>, random: &Self::Random, out: &mut Out<Self>) {
        match random {
            Either::First(value) => self.first(me, state, out, |a, state, out| a.on_random(me, state, value, out)),
            Either::Second(value) => self.second(me, state, out, |b, state, out| b.on_random(me, state, value, out)),
        }
    }

    fn name(&self) -> String {
        [self.first.name(), self.second.name()].join(" and ")
    }
}
