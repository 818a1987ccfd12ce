//! A minimal protocol: a server echoes what clients send. The program model-checks and simulates it. With the argument
//! `explore`, it also serves the system in a browser.

use std::borrow::Cow;
use synod::check::check;
use synod::event::{Emit, Event};
use synod::runtime::simulation::Simulation;
use synod::stateright::Model;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Network, Observation, Script, System};

/// Process 0 is the server, and the others are clients.
#[derive(Clone)]
struct Echo;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Wire {
    Say(char),
    Echo(char),
}

impl Actor for Echo {
    type Msg = Event<char, char, Wire>; // request: the word to send; indication: its echo
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}

    fn on_msg(&self, id: Id, _: &mut Cow<()>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(word) => out.wire(Id::from(0), Wire::Say(word)),
            Event::Wire(Wire::Say(word)) => out.wire(from, Wire::Echo(word)),
            Event::Wire(Wire::Echo(word)) => out.indicate(id, word),
            Event::Indication(_) => {}
        }
    }
}

/// A server and two clients on a network; the history holds the echoes received.
fn system(network: Network) -> System<Echo, Vec<char>> {
    System::new([Echo, Echo, Echo])
        .network(network)
        .script(1, Script::at_any_time(['a']))
        .script(2, Script::at_any_time(['b']))
        .observing(vec![], |heard: &mut Vec<char>, seen| {
            if let Observation::Indication { indication, .. } = seen {
                heard.push(*indication);
                heard.sort();
            }
        })
        .always("nothing comes back twice")
        .history(|heard| heard.windows(2).all(|two| two[0] != two[1]))
        .finally("everything comes back")
        .history(|heard| *heard == ['a', 'b'])
}

fn main() {
    let reliable = system(Network::unordered());
    println!("{}", check(&reliable).verified());
    let summary = Simulation::new(reliable.clone()).expect("it can be simulated").search(7, 10_000);
    println!("simulated: {}", if summary.is_ok() { "nothing wrong" } else { "something is wrong" });
    // On a network that duplicates, an echo arrives twice: request, say, echo, and the echo again.
    println!("{}", check(&system(Network::unordered().duplication(1))).violates("nothing comes back twice", 4));
    if std::env::args().nth(1).as_deref() == Some("explore") {
        println!("http://127.0.0.1:3000 shows the system");
        reliable.checker().serve("127.0.0.1:3000");
    }
}
