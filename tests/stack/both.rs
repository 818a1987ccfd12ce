//! Two modules side by side behave as they do alone, and each recovers its own storage.

use std::collections::BTreeSet;
use synod::check::check;
use synod::link::perfect::PerfectLinks;
use synod::link::{Deliver, Send};
use synod::stack::{Both, Either};
use synod::stateright::actor::Id;
use synod::step::start;
use synod::system::{Network, Observation, Script, System};

fn links() -> Both<PerfectLinks<u8>, PerfectLinks<u8>> {
    Both::new(PerfectLinks::new(), PerfectLinks::new())
}

/// Both use the same sequence numbers, so a misrouted message or timer would be mistaken for the module's own.
#[test]
fn equal_modules_do_not_interfere() {
    let send = |message| Send { to: Id::from(1), message };
    let system = System::new(vec![links(); 2])
        .network(Network::unordered().loss(1).copies(1))
        .script(0, Script::at_any_time([Either::First(send(1)), Either::Second(send(2))]))
        .observing(BTreeSet::new(), |delivered, seen| {
            if let Observation::Indication { indication, .. } = seen {
                delivered.insert(match indication {
                    Either::First(Deliver { message, .. }) => (1, *message),
                    Either::Second(Deliver { message, .. }) => (2, *message),
                });
            }
        })
        .finally("each has delivered its own")
        .history(|delivered| *delivered == BTreeSet::from([(1, 1), (2, 2)]));
    check(&system).verified();
}

#[test]
fn both_modules_recover_their_storage() {
    let begin =
        |saved| start(&links(), Id::from(0), 1, &saved).expect("it starts").1.saved.expect("links count their starts");
    let first = begin(None);
    let second = begin(Some(first.clone()));
    assert!(first.0.is_some() && second.0 > first.0 && second.1 > first.1, "{first:?} and {second:?}");
}
