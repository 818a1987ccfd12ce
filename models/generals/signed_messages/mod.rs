//! The systems of [`synod::generals::signed_messages`].

mod protocol;

use super::{Campaign, ROUND, eventually_terminating, held, system};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use synod::event::{Event, others, processes};
use synod::generals::commander;
use synod::generals::signed_messages::{Chain, SignedMessages};
use synod::signature::{Ideal, Signatures};
use synod::system::{Faults, LocalStep, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for Byzantine generals with signed messages (SM).
pub fn algorithm() -> Algorithm {
    Algorithm::new("signed_messages")
        .family("generals")
        .summary("Byzantine agreement with signatures, for any number of faulty processes")
        .cases(Systems::all())
        .conformance("SignedMessages.tla", suite)
        .known_as("Byzantine generals with signed messages (SM)", &["sm"])
}

systems! {
    /// three generals; a lieutenant may be a traitor and try to pass off another order
    byzantine_lieutenant: verified(376, betrayed(3, 1, Faults::at_most(1).among([2]), &[1, 2]));
    /// three generals; any one may be a traitor, with three orders to choose from
    three_generals_one_byzantine: verified(45_037, betrayed(3, 1, Faults::at_most(1), &[0, 1, 2]));
    /// four generals; the commander and a lieutenant may be traitors
    two_byzantine_generals: verified(116_397, betrayed(4, 2, Faults::at_most(2).among([0, 3]), &[1]));
    /// liveness of `byzantine_lieutenant`: every loyal general decides
    liveness: verified(376, eventually_terminating(betrayed(3, 1, Faults::at_most(1).among([2]), &[1, 2])));
    /// as `two_byzantine_generals`, with only enough rounds for one: expects that a single general receives an order at
    /// the last moment
    too_few_rounds_break_agreement: violated(
        64_806, "agreement", 15, betrayed(4, 1, Faults::at_most(2).among([0, 3]), &[1]),
    );
    /// five generals, any three of which may be traitors
    soak: soak(betrayed(5, 3, Faults::at_most(3), &[0, 1, 2]).assert_steps(|step| check_step(step, 5, 3)));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Generals.tla`.
pub fn suite() -> Suite {
    let problem = Suite::of(
        held(betrayed(3, 1, Faults::at_most(1), &[1, 2])).taking(69),
        held(betrayed(4, 2, Faults::at_most(2), &[1, 2])),
    );
    protocol::suite().and(problem)
}

/// Returns `n` generals configured for `ready` traitors. A traitor sends any of `orders` to any general: unsigned, or
/// with the commander's signature or its own in that position, optionally followed by its own. It has the commander's
/// signature once the commander has signed that order or is a traitor too.
fn betrayed(
    n: usize,
    ready: usize,
    traitors: Faults,
    orders: &'static [u8],
) -> System<SignedMessages<u8, Ideal>, Campaign> {
    let chains = |traitor: Id, order: u8| {
        let own = (traitor, Ideal(traitor).sign(&order));
        let [quoted, forged] = [commander(), traitor].map(|signer| (commander(), Ideal(signer).sign(&order)));
        let mut chains = vec![vec![], vec![quoted], vec![forged], vec![quoted, own], vec![forged, own]];
        chains.dedup();
        chains.into_iter().map(move |signatures| Chain { order, signatures })
    };
    system(processes(n).map(|id| SignedMessages::new(n, ready, ROUND, Ideal(id))).collect())
        .byzantine(traitors, move |traitor| {
            let lies = orders.iter().flat_map(|order| chains(traitor, *order));
            lies.flat_map(|lie| others(n, traitor).map(move |to| (to, lie.clone()))).collect()
        })
        .restrict_byzantine(|campaign, lie| {
            let mut signatures = lie.message.signatures.iter();
            signatures
                .all(|(_, (signer, order))| campaign.traitors.contains(*signer) || campaign.ordered == Some(*order))
        })
}

fn check_step(step: &LocalStep<'_, SignedMessages<u8, Ideal>>, n: usize, ready: usize) {
    let Some(Some(before)) = step.before().filter(|_| step.process() != commander()) else { return };
    if step.timeout().is_some() {
        assert_eq!(step.after().is_none(), before.round == ready + 1, "a lieutenant must obey after the last round");
    }
    let (Some(after), Some((_, chain))) = (step.after(), step.message()) else { return };
    if after.orders != before.orders {
        check_replays(step, chain, SignedMessages::new(n, ready, ROUND, Ideal(step.process())));
    }
    assert!(after.orders.len() <= 2, "two orders prove that the commander is a traitor");
    let relays = after.orders != before.orders && chain.signatures.len() <= ready;
    let receivers = if relays { n - 1 - chain.signatures.len() } else { 0 };
    assert_eq!(step.sent().count(), receivers, "a new order must be relayed until the last round");
}

/// Asserts that a general would have ignored the chain if one of its signatures were replayed: from another order, or
/// to make the chain longer.
fn check_replays(
    step: &LocalStep<'_, SignedMessages<u8, Ideal>>,
    chain: &Chain<u8, (Id, u8)>,
    general: SignedMessages<u8, Ideal>,
) {
    let (Some(before), Some((from, _))) = (step.before(), step.message()) else { return };
    for (position, &(signer, signature)) in chain.signatures.iter().enumerate() {
        let (mut of_another_order, mut repeated) = (chain.clone(), chain.clone());
        of_another_order.signatures[position].1 = Ideal(signer).sign(&(chain.order + 1));
        repeated.signatures.push((signer, signature));
        for message in [of_another_order, repeated] {
            let (mut state, mut out) = (Cow::Borrowed(before), Out::new());
            general.on_msg(step.process(), &mut state, from, Event::Wire(message.clone()), &mut out);
            assert!(*state == *before && out.is_empty(), "a general must ignore {message:?}");
        }
    }
}
