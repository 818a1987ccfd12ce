//! Four processes replicate a list with PBFT, over TCP. The first primary is Byzantine: it proposes a different batch
//! to each backup. The others replace it, and agree.

mod process;

use process::{Process, free_addresses, next_line};
use std::borrow::Cow;
use std::error::Error;
use std::process::Command as Program;
use synod::consensus::pbft::Pbft;
use synod::consensus::pbft::message::{Content, Message, Signed, Vote};
use synod::consensus::replicated_log::{Indication, Request, StateMachine};
use synod::event::Event;
use synod::quorum::Byzantine;
use synod::runtime::{Node, store::Memory, transport::tcp::Tcp};
use synod::signature::{Digests, Ed25519};
use synod::stateright::actor::{Actor, Command, Id, Out};

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct List(Vec<String>);

impl StateMachine for List {
    type Command = String;
    type Output = String;
    type Part = String;

    fn apply(&mut self, item: &String) -> String {
        self.0.push(item.clone());
        self.0.join(", ")
    }

    fn snapshot(&self) -> Vec<String> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p String>) {
        self.0 = parts.cloned().collect();
    }
}

/// A real process must draw its own secret at random, and share only the public key.
fn keys(id: usize) -> Ed25519 {
    Ed25519::new("shopping list", &[id as u8; 32], [0, 1, 2, 3].map(|id| Ed25519::public_key(&[id; 32])))
}

type Correct = Pbft<List, Ed25519>;

/// Makes process 0 equivocate, and shows each replica's state. An application runs `Pbft` itself.
struct Demo(Correct);

impl Actor for Demo {
    type Msg = <Correct as Actor>::Msg;
    type State = <Correct as Actor>::State;
    type Storage = ();
    type Timer = <Correct as Actor>::Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<()>, out: &mut Out<Self>) -> Self::State {
        equivocating(id, out, |out| self.0.on_start(id, storage, out))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let before = state.machine.0.len();
        equivocating(id, out, |out| self.0.on_msg(id, state, from, event, out));
        if state.machine.0.len() > before && state.machine.0.len() == ITEMS.len() {
            println!("has {:?} in view {}", state.machine.0, state.view);
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        equivocating(id, out, |out| self.0.on_timeout(id, state, timer, out));
    }
}

fn equivocating<T>(id: Id, out: &mut Out<Demo>, handler: impl FnOnce(&mut Out<Correct>) -> T) -> T {
    let mut commands = Out::new();
    let result = handler(&mut commands);
    let falsified = commands.into_iter().filter_map(|command| match command {
        _ if id != Id::from(0) => Some(command),
        Command::Send(to, Event::Wire(Message::PrePrepare(vote, batch))) => {
            // It cannot forge requests, but it can omit or repeat them.
            let batch = vec![batch[0].clone(); usize::from(to) - 1];
            let digest = keys(0).digest(&Content::<_, String, String, _>::Batch(batch.clone()));
            let vote = Signed::new(&keys(0), id, Vote::new(vote.value.phase, vote.value.sequence, digest));
            eprintln!("primary 0 proposes the batch {digest:?} to replica {}", usize::from(to));
            Some(Command::Send(to, Event::Wire(Message::PrePrepare(vote, batch))))
        }
        // A retransmission would reveal its true proposal.
        Command::Send(_, Event::Wire(Message::Vote(_))) => None,
        _ => Some(command),
    });
    out.append(&mut falsified.collect::<Out<Demo>>());
    result
}

const ITEMS: [&str; 3] = ["tea", "milk", "sugar"];

#[tokio::main(flavor = "current_thread")]
async fn serve(id: usize, addresses: &[String]) -> Result<(), Box<dyn Error>> {
    let pbft = Pbft::new(Byzantine::new(4, 1)?, List::default(), keys(id));
    let node = Node::builder(Demo(pbft)).id(id).addresses(addresses).store(Memory::new());
    let node = node.transport(Tcp::bind(&addresses[id]).await?).start().await?;
    println!("ready");
    let mut number = 0;
    while let Some(command) = next_line().await {
        number += 1;
        match node.call(Request::Propose { number, command }, Request::is_answered_by).await? {
            Indication::Applied { output, .. } => eprintln!("client {id} has two matching replies: {output}"),
            other => return Err(format!("unexpected response {other:?}").into()),
        }
    }
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    if let [_, id, addresses @ ..] = &Vec::from_iter(std::env::args())[..] {
        return serve(id.parse()?, addresses);
    }
    let (addresses, mut replicas) = (free_addresses(4), Vec::new());
    for id in 0..4 {
        replicas.push(Process::spawn(
            Program::new(std::env::current_exe()?).arg(id.to_string()).args(addresses.split(' ')),
        )?);
        replicas[id].receive()?;
    }
    for item in ITEMS {
        replicas[3].send(item)?;
    }
    for (id, replica) in replicas.iter_mut().enumerate().skip(1) {
        println!("replica {id} {}", replica.receive()?);
    }
    Ok(())
}
