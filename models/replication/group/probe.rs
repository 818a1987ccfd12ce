//! An actor that uses every kind of input, and records them.

use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::hash::{Hash, Hasher};
use std::time::Duration;
use synod::event::{Emit, Event};

/// The time unit of the systems.
pub const UNIT: Duration = Duration::from_millis(50);

/// A request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Sets the long timer.
    Set,
    /// Sets both timers.
    SetBoth,
    /// Cancels the long timer.
    Cancel,
    /// Asks for a random bit.
    Toss,
    /// Replaces that choice, and asks for a second one. Each has a value of its own.
    Roll,
    /// Withdraws the first choice.
    Withdraw,
    /// Has no output.
    Ignore,
    /// Sends a ping to process 0.
    Ping,
    /// Has no output, but adds 100 kB to a snapshot.
    Pad(Padding),
    /// Has no output, but adds 150 KiB to the estimated size of the state.
    Weigh(Ballast),
}

/// A value that is large only when its size is estimated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ballast;

impl Hash for Ballast {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (0..150).for_each(|_| hasher.write(&[0; 1 << 10]));
    }
}

/// A value that is large only when it is encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Padding;

impl From<Padding> for String {
    fn from(_: Padding) -> String {
        "0123456789".repeat(10_000)
    }
}

impl TryFrom<String> for Padding {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        if text == String::from(Padding) { Ok(Padding) } else { Err("the padding has changed") }
    }
}

/// A message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Asks for a pong.
    Ping,
    /// Answers a ping.
    Pong,
}

/// A timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Runs for three units.
    Short,
    /// Runs for four units.
    Long,
}

/// An input, which is also the indication that reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Input {
    /// A request.
    Request(Request),
    /// A message with its sender.
    Message(Id, Message),
    /// A timeout.
    Timeout(Timer),
    /// A random value.
    Random(u8),
}

/// The actor. Its state is the sequence of its inputs.
#[derive(Clone, Copy, Debug, Default)]
pub struct Probe {
    /// Whether it starts by sending a pong to the other of two processes, and by setting the short timer.
    pub greets: bool,
}

impl Actor for Probe {
    type Msg = Event<Request, Input, Message>;
    type State = Vec<Input>;
    type Storage = ();
    type Timer = Timer;
    type Random = u8;

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> Vec<Input> {
        if self.greets {
            out.wire(Id::from(1 - usize::from(id)), Message::Pong);
            out.set_timer(Timer::Short, 3 * UNIT..3 * UNIT);
        }
        Vec::new()
    }

    fn on_msg(&self, id: Id, inputs: &mut Cow<Vec<Input>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let input = match event {
            Event::Request(request) => Input::Request(request),
            Event::Wire(message) => Input::Message(from, message),
            Event::Indication(_) => return,
        };
        handle(id, inputs.to_mut(), input, out);
    }

    fn on_timeout(&self, id: Id, inputs: &mut Cow<Vec<Input>>, timer: &Timer, out: &mut Out<Self>) {
        handle(id, inputs.to_mut(), Input::Timeout(*timer), out);
    }

    fn on_random(&self, id: Id, inputs: &mut Cow<Vec<Input>>, value: &u8, out: &mut Out<Self>) {
        handle(id, inputs.to_mut(), Input::Random(*value), out);
    }

    fn name(&self) -> String {
        "Probe".to_string()
    }
}

impl Input {
    /// One input has no indication, so that the numbers of steps and of indications differ.
    pub fn is_indicated(self) -> bool {
        self != Input::Request(Request::Ignore)
    }
}

fn handle(id: Id, inputs: &mut Vec<Input>, input: Input, out: &mut Out<Probe>) {
    inputs.push(input);
    if input.is_indicated() {
        out.indicate(id, input);
    }
    match input {
        Input::Request(Request::Set) => out.set_timer(Timer::Long, 4 * UNIT..4 * UNIT),
        Input::Request(Request::SetBoth) => {
            out.set_timer(Timer::Short, 3 * UNIT..3 * UNIT);
            out.set_timer(Timer::Long, 4 * UNIT..4 * UNIT);
        }
        Input::Request(Request::Cancel) => out.cancel_timer(Timer::Long),
        Input::Request(Request::Toss) => out.choose_random("coin", vec![0, 1]),
        Input::Request(Request::Roll) => {
            out.choose_random("coin", vec![2]);
            out.choose_random("die", vec![3]);
        }
        Input::Request(Request::Withdraw) => out.choose_random("coin", Vec::new()),
        Input::Request(Request::Ping) => out.wire(Id::from(0), Message::Ping),
        Input::Message(from, Message::Ping) => out.wire(from, Message::Pong),
        Input::Request(Request::Ignore | Request::Pad(_) | Request::Weigh(_))
        | Input::Message(_, Message::Pong)
        | Input::Timeout(_)
        | Input::Random(_) => {}
    }
}
