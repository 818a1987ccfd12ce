//! Three nodes exchange coins forever. The example model-checks that no coin is lost in a small system, and then checks
//! the same invariant on a Chandy-Lamport snapshot of the running nodes.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::time::Duration;
use synod::check::check;
use synod::event::{Emit, Event};
use synod::link::perfect::PerfectLinks;
use synod::runtime::{Node, store::Memory, transport::tcp::Tcp};
use synod::snapshot::{Indication, Request, chandy_lamport::ChandyLamport};
use synod::stack::Stack;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::System;

/// Starts with the given number of coins, and periodically sends one to the next node.
#[derive(Clone)]
struct Purse(u64);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Coin;

const PAUSE: Duration = Duration::from_micros(100);

impl Actor for Purse {
    type Msg = Event<(), (), Coin>;
    type State = u64;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> u64 {
        out.set_timer((), PAUSE..PAUSE);
        self.0
    }

    fn on_msg(&self, _: Id, coins: &mut Cow<u64>, _: Id, event: Self::Msg, _: &mut Out<Self>) {
        if let Event::Wire(Coin) = event {
            *coins.to_mut() += 1;
        }
    }

    fn on_timeout(&self, id: Id, coins: &mut Cow<u64>, (): &(), out: &mut Out<Self>) {
        if **coins > 0 {
            *coins.to_mut() -= 1;
            out.wire(Id::from((usize::from(id) + 1) % 3), Coin);
        }
        out.set_timer((), PAUSE..PAUSE);
    }
}

fn system(coins: u64) -> System<Purse> {
    System::new(vec![Purse(coins); 3]).always("no coin is lost").everything(move |view| {
        let in_purses: u64 = view.processes.states().map(|(_, coins)| coins).sum();
        in_purses + view.messages.count() as u64 == 3 * coins
    })
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    check(&system(1)).unique_states(56).verified();
    let mut ports = Vec::new();
    for _ in 0..3 {
        ports.push(Tcp::bind("127.0.0.1:0").await?);
    }
    let addresses: Vec<String> = ports.iter().map(|port| port.address().to_string()).collect();
    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        let process = Stack::new(ChandyLamport::new(3, Purse(10)), PerfectLinks::new().in_order());
        let node = Node::builder(process).id(id).addresses(&addresses);
        nodes.push(node.transport(port).store(Memory::new()).start().await?);
    }
    nodes[0].request(Request::Record).await?;
    let mut recorded = Vec::new();
    for node in &nodes {
        let Some(Indication::Recorded { state, under_way, .. }) = node.indications().next().await else {
            return Err("a node has stopped".into());
        };
        recorded.push((state, under_way));
    }
    println!("violated: {:?}", system(10).violated_in_snapshot(recorded));
    Ok(())
}
