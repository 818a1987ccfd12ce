//! A ticket office: process 0 issues numbers, and must never issue the same number twice, even after a crash. The same
//! actor is model-checked and then run with on-disk storage.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use synod::check::check;
use synod::event::{Emit, Event};
use synod::runtime::Node;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Limit, Network, Observation, Script, System};

#[derive(Clone)]
struct Office;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Wire {
    Ask,
    Ticket(u8),
}

impl Actor for Office {
    type Msg = Event<(), u8, Wire>; // request: take a ticket; indication: its number
    type State = u8; // the next ticket
    type Storage = u8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, stored: &Option<u8>, _: &mut Out<Self>) -> u8 {
        stored.unwrap_or(0)
    }

    fn on_msg(&self, id: Id, next: &mut Cow<u8>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(()) => out.wire(Id::from(0), Wire::Ask),
            Event::Wire(Wire::Ask) => {
                out.wire(from, Wire::Ticket(**next));
                *next.to_mut() += 1;
                out.save(**next); // durable before the ticket is sent; without this line the first check fails
            }
            Event::Wire(Wire::Ticket(number)) => out.indicate(id, number),
            Event::Indication(_) => {}
        }
    }
}

fn system(network: Network) -> System<Office, Vec<u8>> {
    System::new([Office, Office, Office])
        .network(network)
        .crash_recovery(1)
        .script(1, Script::at_any_time([()]))
        .script(2, Script::at_any_time([()]))
        .observing(vec![], |told: &mut Vec<u8>, seen| {
            if let Observation::Indication { indication, .. } = seen {
                told.push(*indication);
                told.sort();
            }
        })
        .always("no number twice")
        .history(|told| told.windows(2).all(|two| two[0] != two[1]))
        .sometimes("two tickets")
        .history(|told| told.len() == 2)
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("{}", check(&system(Network::unordered().loss(Limit::Unlimited))).verified());
    // If the network duplicates messages, a ticket arrives twice: request, ask, ticket, and the ticket again.
    let duplicating = Network::unordered().loss(Limit::Unlimited).duplication(1);
    println!("{}", check(&system(duplicating)).violates("no number twice", 4));

    let directory = tempfile::tempdir()?; // in production, use a permanent directory
    for expected in 0..3 {
        let office = Node::builder(Office).addresses(["127.0.0.1:0"]).open(directory.path(), "tickets").await?;
        let number = office.call((), |_, _| true).await?;
        office.shutdown().await?;
        println!("start {}: ticket {number}", expected + 1);
        assert_eq!(number, expected);
    }
    Ok(())
}
