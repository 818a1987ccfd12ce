//! Two generals: over links that lose messages, no number of acknowledgements makes two processes certain of one
//! another.
//!
//! Whatever the number of messages, the last of them decides for its receiver, and its sender does not know whether it
//! arrives.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.1, slides 22 to 24.

use std::borrow::Cow;
use synod::check::check;
use synod::event::{Emit, Event};
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Network, Observation, Script, System};

/// A general, who attacks when the last message is sent or has arrived: the proposal, or the last acknowledgement of an
/// acknowledgement.
#[derive(Clone)]
struct General {
    messages: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Attacks;

impl Actor for General {
    type Msg = Event<(), Attacks, usize>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}

    fn on_msg(&self, id: Id, _: &mut Cow<()>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let heard = match event {
            Event::Request(()) => 0,
            Event::Wire(number) => number,
            Event::Indication(_) => return,
        };
        if heard < self.messages {
            out.wire(Id::from(1 - usize::from(id)), heard + 1);
        }
        if heard + 1 >= self.messages {
            out.indicate(id, Attacks);
        }
    }
}

/// Two generals exchange so many messages, of which the network loses at most so many. Both attack, or none.
fn generals(messages: usize, losses: u8) -> System<General, u8> {
    System::new(vec![General { messages }; 2])
        .network(Network::unordered().loss(losses))
        .script(0, Script::at_any_time([()]))
        .observing(0, |attacking, seen| *attacking += u8::from(matches!(seen, Observation::Indication { .. })))
        .finally("one attacks if and only if the other does")
        .history(|attacking| *attacking != 1)
        .sometimes("both attack")
        .history(|attacking| *attacking == 2)
}

#[test]
fn if_the_last_message_is_lost_one_army_attacks_alone() {
    for messages in 1..=6 {
        check(&generals(messages, 0)).verified();
        // The proposal, every message but the last, and the loss of that.
        check(&generals(messages, 1)).violates("one attacks if and only if the other does", messages + 1);
    }
}
