//! State machine replication with a nondeterministic command: "append the result of a coin flip".
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.3; Rudder, *Distributed Systems* (BU CS351,
//! 2025), §2.2.

use stateright::actor::Id;
use synod::broadcast::sequencer::Sequencer;
use synod::broadcast::{Broadcast, Deliver};
use synod::replication::state_machine::StateMachineReplication;
use synod::stack::{Layer, Outputs, Stack};
use synod::system::{Script, System};

systems! {
    /// each replica flips a coin when it applies a command: expects that the replicas diverge, despite total order
    nondeterminism_diverges: violated(13, "the replicas are equal", 4, replicas(Coin::EachReplica));
    /// the sender flips the coin and broadcasts the result, which makes the command deterministic
    sender_resolves_nondeterminism: verified(6, replicas(Coin::Sender));
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Command {
    Flip,
    Heads,
    Tails,
}

/// A layer below the state machine that replaces the run's only `Flip` with its result. The variant says where.
#[derive(Clone, Copy, PartialEq)]
enum Coin {
    EachReplica,
    Sender,
}

const SENDER: usize = 0;

impl Layer for Coin {
    type Request = Broadcast<Command>;
    type Indication = Deliver<Command>;
    type RequestBelow = Broadcast<Command>;
    type IndicationBelow = Deliver<Command>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = Command;

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) {}

    fn on_request(&self, _me: Id, (): &mut (), command: Broadcast<Command>, out: &mut Outputs<Self>) {
        match self {
            Coin::EachReplica => out.request(command),
            Coin::Sender => out.choose_random("coin", vec![Command::Heads, Command::Tails]),
        }
    }

    fn on_indication(&self, _me: Id, (): &mut (), command: Deliver<Command>, out: &mut Outputs<Self>) {
        match self {
            Coin::EachReplica => out.choose_random("coin", vec![Command::Heads, Command::Tails]),
            Coin::Sender => out.indicate(command),
        }
    }

    fn on_random(&self, _me: Id, (): &mut (), result: &Command, out: &mut Outputs<Self>) {
        match self {
            Coin::EachReplica => out.indicate(Deliver { sender: SENDER.into(), payload: *result }),
            Coin::Sender => out.request(Broadcast(*result)),
        }
    }
}

type Replica = Stack<StateMachineReplication<Vec<Command>, Command, ()>, Stack<Coin, Sequencer<Command>>>;

fn replicas(coin: Coin) -> System<Replica> {
    let machine = StateMachineReplication::new(Vec::new(), |list: &mut Vec<_>, result| list.push(*result));
    System::new(vec![Stack::new(machine, Stack::new(coin, Sequencer::new(2))); 2])
        .script(SENDER, Script::at_any_time([Broadcast(Command::Flip)]))
        .finally("the replicas are equal")
        .processes(|replicas| {
            let lists = || replicas.states().map(|(_, state)| &state.layer);
            lists().min() == lists().max()
        })
        .sometimes("both replicas apply the command")
        .processes(|replicas| replicas.states().all(|(_, state)| state.layer.len() == 1))
}
