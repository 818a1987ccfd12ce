//! The step assertions of the soak systems: replicas answer each request, and send and keep nothing needless.

use super::{Copies, Edit, Exchanging, INTERVAL, Map, PADDING, Padded, exchanger};
use std::collections::BTreeMap;
use synod::crdt::state_based::{ExchangeMessage, ExchangeState, MerkleExchange, Message, Probing, StateBased};
use synod::crdt::{Indication, Request};
use synod::event::{Module, others};
use synod::stateright::actor::Id;
use synod::step::{self, Input};
use synod::system::{LocalStep, System};
use synod::time::vector::VectorClock;
use synod_testkit::view::Field;

const REPLICAS: usize = 3;

/// Asserts what both forms have in common, given the replica's version after the step.
fn check<A, T, C>(step: &LocalStep<'_, A>, actor: &A, version: &VectorClock)
where
    A: Module<Request = Request<Edit>, Indication = Indication<T, C>>,
{
    if let Some(&Request::Read { number }) = step.request() {
        let is_response = |it: &Indication<T, C>| matches!(it, Indication::Value(answered, _) if *answered == number);
        assert!(step.indications().any(is_response), "a read must get a response");
    }
    if step.timeout().is_some() {
        let peers = others(REPLICAS, step.process()).filter(|_| version.events() > 0);
        assert!(step.sent().map(|(to, _)| to).eq(peers), "exactly a replica with edits must contact its peers");
    }
    if let Some((from, message)) = step.message() {
        assert!(step.sent().all(|(to, _)| to == from), "a response must go to the sender");
        let input = Input::Wire { from, message: message.clone() };
        let (again, _) = step::react(actor, step.process(), REPLICAS, step.after(), input).expect("it is a valid step");
        assert!(again.is_none_or(|again| again == *step.after()), "a duplicate must change nothing");
    }
}

pub(super) fn probing(system: System<Probing<Map>, Copies>) -> System<Probing<Map>, Copies> {
    let actor = StateBased::new(REPLICAS, Map::default(), INTERVAL).probing();
    system.assert_steps(move |step| {
        let (Some(before), after) = (step.before(), step.after()) else { return };
        check(step, &actor, &after.copy.version);
        assert_eq!(step.saved().is_some(), before.copy != after.copy, "exactly a changed replica must be saved");
        if let (Some((_, Message::Version(_, version))), Some(_)) = (step.message(), step.sent().next()) {
            assert!(!after.copy.version.at_most(version), "only a peer that lacks an edit must get the state");
            assert!(before != after, "a copy must be sent only once for each probe");
        }
    })
}

/// The snapshots that a replica keeps for its peers.
#[derive(Clone, Debug, PartialEq)]
struct Kept {
    /// The version that is offered to each peer, and the bit that its next query must have.
    offers: BTreeMap<String, (VectorClock, bool)>,
    /// The version that is fetched from each peer.
    pulls: BTreeMap<String, VectorClock>,
}

impl Kept {
    fn of(state: &ExchangeState<Padded>) -> Self {
        let version = |field: Field<'_>| {
            let counts = field.get("version").text().split(|it: char| !it.is_ascii_digit());
            VectorClock::from(Vec::from_iter(counts.filter_map(|digits| digits.parse::<u64>().ok())))
        };
        Field::read(state, |state| {
            let offer = |it: Field<'_>| (it.key().to_string(), (version(it), it.item(1).text() == "true"));
            let offers = state.get("offers").items().into_iter().map(offer).collect();
            let pulls = state.get("pulls").items().into_iter().map(|it| (it.key().to_string(), version(it))).collect();
            Kept { offers, pulls }
        })
    }
}

pub(super) fn exchanging(system: Exchanging) -> Exchanging {
    let actor = exchanger(REPLICAS, PADDING);
    system.assert_steps(move |step| {
        let (Some(before), after) = (step.before(), step.after()) else { return };
        check(step, &actor, &after.copy().version);
        if let Some((from, _)) = step.message() {
            check_exchange(step, before, from);
        }
    })
}

fn check_exchange(step: &LocalStep<'_, MerkleExchange<Padded>>, before: &ExchangeState<Padded>, from: Id) {
    let (after, peer, response) = (step.after(), format!("{from:?}"), step.sent().next().map(|(_, sent)| sent));
    let (own, mut expected, kept) = (&after.copy().version, Kept::of(before), Kept::of(after));
    let confirms = response == Some(&ExchangeMessage::Have(own.clone()));
    match step.message().map(|(_, message)| message) {
        Some(ExchangeMessage::Offer(_, version)) if version.at_most(own) => {
            assert!(confirms, "an offer without news must be declined");
            expected.pulls.retain(|_, fetched| !fetched.at_most(own));
        }
        Some(ExchangeMessage::Offer(_, version)) => {
            let continues = expected.pulls.get(&peer).is_some_and(|fetched| version.at_most(fetched));
            assert!(!continues || before == after, "a repeated offer must not restart its exchange");
            expected.pulls.extend((!continues).then(|| (peer, version.clone())));
        }
        Some(ExchangeMessage::Query(echo, _)) => {
            if let Some(ExchangeMessage::Reply(_, reply)) = response {
                let (_, bit) = expected.offers.get_mut(&peer).expect("a reply must come from an offered snapshot");
                assert_eq!(std::mem::replace(bit, !echo), *echo, "a repeated query must get no second reply");
                let entries = Field::read(reply, |reply| reply.get("entries").items().len());
                assert!(entries <= 1, "a reply must end when it exceeds its limit");
            }
        }
        Some(ExchangeMessage::Reply(..)) if step.saved().is_some() => {
            assert!(confirms, "the end of an exchange must be confirmed");
            expected.pulls.remove(&peer);
        }
        Some(ExchangeMessage::Reply(..)) => assert!(response.is_none() || before != after, "only news must be queried"),
        Some(ExchangeMessage::Have(version)) => {
            expected.offers.retain(|other, (offered, _)| *other != peer || !offered.at_most(version));
        }
        _ => {}
    }
    assert_eq!(kept, expected, "a snapshot must be kept exactly until its exchange ends");
    assert_eq!(after.is_idle(), kept.offers.is_empty() && kept.pulls.is_empty(), "an idle replica must keep none");
}
