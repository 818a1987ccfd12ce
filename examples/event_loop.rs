//! Drives an algorithm from a custom event loop, since `step` performs no I/O. Three Paxos processes use a queue as
//! their network.

use std::collections::VecDeque;
use synod::consensus::{Propose, paxos::Paxos};
use synod::quorum::Majority;
use synod::stateright::actor::Id;
use synod::step::{self, Input};

fn main() -> Result<(), step::Misuse> {
    let paxos = Paxos::<&str, Majority>::new(Majority::new(3));
    let mut states = Vec::new();
    for id in 0..3 {
        let (state, _) = step::start(&paxos, Id::from(id), 3, &None)?;
        states.push(state);
    }
    let mut inputs = VecDeque::from([(0, Input::Request(Propose("tea")))]);
    while let Some((process, input)) = inputs.pop_front() {
        let id = Id::from(process);
        let (changed, effects) = step::react(&paxos, id, 3, &states[process], input)?;
        if let Some(state) = changed {
            states[process] = state;
        }
        // A real driver must first persist `effects.saved` here, and then arm the timers.
        for decided in effects.indications {
            println!("process {process}: {decided:?}");
        }
        for (to, message) in effects.sent {
            inputs.push_back((usize::from(to), Input::Wire { from: id, message }));
        }
    }
    Ok(())
}
