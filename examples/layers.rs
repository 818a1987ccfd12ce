//! Composes algorithms: causal broadcast over uniform reliable broadcast over perfect links. The stack is an ordinary
//! actor, checked here on a network that loses and duplicates messages.

use synod::broadcast::{Broadcast, causal::Causal, uniform::Uniform};
use synod::check::check;
use synod::link::perfect::PerfectLinks;
use synod::quorum::Majority;
use synod::stack::{Stack, linked};
use synod::system::{Network, Observation, Script, System};

fn main() {
    let group = vec![Stack::new(Causal::new(), linked(Uniform::new(Majority::new(2)), PerfectLinks::new())); 2];
    let system = System::new(group)
        .network(Network::unordered().loss(1).duplication(1).copies(1))
        .script(0, Script::at_any_time([Broadcast("question")]))
        .observing(0, |delivered, seen| {
            if let Observation::Indication { .. } = seen {
                *delivered += 1;
            }
        })
        .sometimes("a loss")
        .everything(|view| view.spent.losses == 1)
        .always("once each")
        .history(|delivered| *delivered <= 2)
        .finally("everywhere")
        .history(|delivered| *delivered == 2);
    println!("{}", check(&system).verified());
}
