//! The systems of [`synod::generals::oral_messages`].

mod protocol;

use super::{Campaign, DELAY, ROUND, eventually_terminating, held, system};
use std::time::Duration;
use synod::event::others;
use synod::generals::commander;
use synod::generals::oral_messages::{OralMessages, Report};
use synod::system::{Faults, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for Byzantine generals with oral messages (OM).
pub fn algorithm() -> Algorithm {
    Algorithm::new("oral_messages")
        .family("generals")
        .summary("Byzantine agreement without signatures, if fewer than a third of the processes are faulty")
        .cases(Systems::all())
        .conformance("OralMessages.tla", suite)
        .known_as("Byzantine generals with oral messages (OM)", &["om", "byzantine-generals"])
}

systems! {
    /// three generals that relay nothing, so a traitorous lieutenant does no harm
    single_round_no_relays: verified(134, betrayed(3, ROUND, 2));
    /// four generals; a lieutenant may be a traitor
    byzantine_lieutenant: verified(21_512, betrayed(4, ROUND, 3));
    /// four generals; the commander has no order and may be a traitor
    byzantine_commander: verified(62_435, betrayed(4, ROUND, 0).replace_script(0, Script::silent()));
    /// liveness of `byzantine_lieutenant`: every loyal general decides
    liveness: verified(21_512, eventually_terminating(betrayed(4, ROUND, 3)));
    /// one of three generals is a traitor: expects that the other two obey different orders
    three_generals_disagree: violated(515, "agreement", 10, betrayed(3, ROUND, 0));
    /// a round is no longer than the maximum delay: expects that a loyal general's report arrives too late
    short_rounds_break_validity: violated(24_685, "validity", 13, betrayed(4, DELAY, 3));
    /// six generals, any one of which may be a traitor that also invents paths
    soak: soak(soaked());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Generals.tla`.
pub fn suite() -> Suite {
    let problem = Suite::of(held(betrayed(4, ROUND, 3)).taking(53), held(betrayed(4, ROUND, 0)));
    protocol::suite().and(problem)
}

/// Returns `n` generals configured for the most traitors that they can tolerate. One may turn traitor, and then sends 0
/// or 1 to any general, as its own order or as the commander's.
fn betrayed(n: usize, round: Duration, traitor: usize) -> System<OralMessages<u8>, Campaign> {
    let general = OralMessages::new(n, (n - 1) / 3, round).expect("less than a third");
    system(vec![general; n]).byzantine(Faults::at_most(1).among([traitor]), move |traitor| {
        let reports = [0, 1].map(|order| [vec![], vec![commander()]].map(|path| Report { path, order })).concat();
        others(n, traitor).flat_map(|to| reports.iter().map(move |report| (to, report.clone()))).collect()
    })
}

/// Seven generals with two traitors would exceed the number of messages that may be in flight at a tick.
fn soaked() -> System<OralMessages<u8>, Campaign> {
    let general = OralMessages::new(6, 1, ROUND).expect("less than a third");
    let system = system(vec![general; 6]).assert_steps(|step| {
        assert!(step.sent().all(|(_, report)| report.path.len() <= 1), "only the commander's order must be relayed");
        let mut paths = step.after().iter().flat_map(|state| state.heard.keys());
        assert!(paths.all(|path| path.len() <= 2), "a path beyond the last round must be ignored");
    });
    system.byzantine(1, |traitor| {
        let paths = [vec![], vec![commander()], vec![traitor], vec![commander(), 1.into()], vec![9.into()]];
        let mut lies = Vec::new();
        for to in others(6, traitor) {
            for order in 0..3 {
                lies.extend(paths.clone().map(|path| (to, Report { path, order })));
            }
        }
        lies
    })
}
