//! Checks an unmodified stateright model: `check(&model)` replaces `model.checker().spawn_bfs()`.

use std::borrow::Cow;
use synod::check::check;
use synod::stateright::Expectation;
use synod::stateright::actor::{Actor, ActorModel, Id, Network, Out};
use synod::system::Reads;

/// Decrements each number that it receives and forwards it, until zero.
struct Countdown(Id);

impl Actor for Countdown {
    type Msg = u8;
    type State = u8;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        if id == Id::from(0) {
            out.send(self.0, 5);
        }
        u8::MAX
    }

    fn on_msg(&self, _: Id, last: &mut Cow<u8>, _: Id, heard: u8, out: &mut Out<Self>) {
        *last.to_mut() = heard;
        if heard > 0 {
            out.send(self.0, heard - 1);
        }
    }
}

fn main() {
    let model = ActorModel::new((), ())
        .actors([Countdown(Id::from(1)), Countdown(Id::from(0))])
        .init_network(Network::new_unordered_nonduplicating([]))
        .property(Expectation::Eventually, "zero is heard", |_, state| {
            state.actor_states.iter().any(|last| **last == 0)
        })
        .property(Expectation::Always, "one message at a time", |_, state| state.network.len() <= 1);
    // This property reads only the network, so it is evaluated once per distinct network.
    let report = check(&model).reads("one message at a time", Reads::Messages).unique_states(7).verified();
    println!("{report}");
}
