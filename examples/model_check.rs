//! A model check as an ordinary test.

use synod::broadcast::{Broadcast, best_effort::BestEffort};
use synod::check::check;
use synod::system::{Observation, Script, System};

#[test]
fn a_broadcast_reaches_every_process() {
    let system = System::new(vec![BestEffort::new(3); 3])
        .script(0, Script::at_any_time([Broadcast("hello")]))
        .observing(0, |deliveries, event| {
            if let Observation::Indication { .. } = event {
                *deliveries += 1;
            }
        })
        .finally("every process delivers")
        .history(|deliveries| *deliveries == 3);
    check(&system).verified();
}
