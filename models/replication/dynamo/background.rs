//! Assertions on the background work of a node: gossip, hinted handoff and anti-entropy.

use super::client::Operation::Leave;
use super::client::{Cart, State};
use super::steps::{Step, ids, number};
use stateright::actor::Id;
use synod::replication::dynamo::{Message, Timer};
use synod_testkit::view::Field;

/// The private fields of a node.
#[derive(PartialEq)]
struct Private {
    gossip_peer: usize,
    /// The nodes that are being probed, as text, each with its rounds of silence.
    silence: Vec<(String, usize)>,
    handing_off: Vec<usize>,
    compared_peer: usize,
    /// The peer of the session, whether it has advanced since the last interval, and its number of further spans.
    session: Option<(usize, bool, usize)>,
    pull_phases: Vec<usize>,
    /// The nodes that must confirm the current release.
    release: Option<Vec<usize>>,
}

fn private(node: Field<'_>) -> Private {
    let (session, release) = (node.get("session"), node.get("release"));
    let progress = || {
        (number(session.get("peer")), session.get("is_advancing").text() == "true", session.get("spans").items().len())
    };
    Private {
        gossip_peer: number(node.get("gossip_peer")),
        silence: node.get("silence").items().iter().map(|it| (it.key().to_string(), number(*it))).collect(),
        handing_off: ids(node.get("handing_off")),
        compared_peer: number(node.get("compared_peer")),
        session: (!session.is_empty()).then(progress),
        pull_phases: ids(node.get("pull_phases")),
        release: (!release.is_empty()).then(|| ids(release.get("awaited"))),
    }
}

fn receivers(step: &Step<'_>, is_wanted: fn(&Message<u8, Cart>) -> bool) -> Vec<usize> {
    step.sent().filter(|(_, message)| is_wanted(message)).map(|(to, _)| to.into()).collect()
}

fn hints(state: &State, replica: Id) -> usize {
    state.node.storage().hints.keys().filter(|(to, _)| *to == replica).count()
}

/// All `nodes` nodes must be founders.
pub(super) fn check(step: &Step<'_>, nodes: usize, is_sloppy: bool) {
    let Some(old) = step.before() else { return };
    let both = || (Field::read(&old.node, private), Field::read(&step.after().node, private));
    let own = usize::from(step.process());
    let next = |last: usize| (1..nodes).map(|step| (last + step) % nodes).find(|peer| *peer != own);
    match (step.timeout(), step.message()) {
        (Some(Timer::Gossip), _) => {
            let (before, after) = both();
            assert_eq!(Some(after.gossip_peer), next(before.gossip_peer), "gossip must visit the peers in turn");
            check_probes(step, &before, &after, if is_sloppy { 3 } else { 8 });
            let has_left = |node: &usize| !old.node.storage().membership.get((*node).into()).is_multiple_of(2);
            let is_new = |node: &usize| is_probed(&after, *node) && !is_probed(&before, *node);
            let (left, others) = ((0..nodes).filter(has_left), (0..nodes).filter(|node| *node != own));
            if is_sloppy {
                assert_eq!(others.clone().find(is_new), None, "only a read must start to probe a replica");
            } else if nodes - left.count() >= 3 {
                let mut former = others.filter(has_left);
                assert!(former.all(|node| is_probed(&after, node)), "strict reads must know which former members run");
            }
        }
        (Some(Timer::AntiEntropy), _) => {
            let ((before, after), compared) = (both(), receivers(step, |it| matches!(it, Message::Compare(..))));
            if let Some((peer, true, spans)) = before.session {
                assert_eq!(
                    (after.session, compared),
                    (Some((peer, false, spans)), vec![]),
                    "progress must keep a session"
                );
            } else {
                assert_eq!(
                    (after.session, Some(after.compared_peer)),
                    (None, next(before.compared_peer)),
                    "an idle session must give way to the next peer"
                );
                assert!(compared.iter().all(|peer| *peer == after.compared_peer), "a node must compare with one peer");
            }
            let asked = receivers(step, |it| matches!(it, Message::Release(..)));
            assert_eq!(asked, after.release.unwrap_or_default(), "a release must go to the nodes that it awaits");
        }
        (_, Some((from, message @ (Message::Diverged(..) | Message::Pulled(..))))) => {
            check_pull(step, from, message, both())
        }
        (_, Some((from, message @ (Message::Alive(_) | Message::HandedOff(_))))) => {
            check_handoff(step, from, message, both())
        }
        (Some(Timer::Adopt(former)), _) => {
            let [before, after] = [old, step.after()].map(|state| hints(state, *former));
            assert!(after < before || after == 0, "a node must adopt the hints for a former member");
            assert!(after == 0 || step.is_timer_pending(&Timer::Adopt(*former)), "the next hints must follow");
        }
        (_, Some((from, Message::Gossip(_)))) => {
            assert_eq!(
                receivers(step, |it| matches!(it, Message::Alive(_))),
                [usize::from(from)],
                "gossip must be answered"
            );
        }
        (_, Some((from, Message::Released(_)))) => {
            let (before, after) = both();
            let is_last = before.release.as_ref().is_some_and(|awaited| *awaited == [usize::from(from)]);
            let has_deleted = step.after().node.storage().data.len() < old.node.storage().data.len();
            assert!(is_last || !has_deleted, "a key must be deleted only once all of its replicas have confirmed");
            let asked = receivers(step, |it| matches!(it, Message::Release(..)));
            assert!(!has_deleted || asked == after.release.unwrap_or_default(), "the next keys must follow at once");
        }
        _ => {}
    }
    if old.node.storage().membership != step.after().node.storage().membership {
        assert_eq!(Field::read(&step.after().node, private).release, None, "a new ring must cancel a release");
        let members = (0..nodes).filter(|node| old.node.storage().membership.get((*node).into()).is_multiple_of(2));
        assert!(!matches!(step.request(), Some(Leave(_))) || members.count() > 3, "a ring must keep N members");
    }
}

fn is_probed(state: &Private, node: usize) -> bool {
    state.silence.iter().any(|(probed, _)| *probed == format!("{:?}", Id::from(node)))
}

/// Each round of gossip also probes the silent nodes, for `timeout` rounds.
fn check_probes(step: &Step<'_>, before: &Private, after: &Private, timeout: usize) {
    let mut expected = vec![after.gossip_peer];
    for (node, rounds) in &after.silence {
        let earlier = before.silence.iter().find(|it| it.0 == *node).map_or(0, |it| it.1);
        assert_eq!(*rounds, timeout.min(earlier + 1), "each round of silence must count once");
        let node = (0..8).find(|id| format!("{:?}", Id::from(*id)) == *node);
        expected.extend(node.filter(|node| earlier < *rounds && *node != after.gossip_peer));
    }
    assert_eq!(receivers(step, |it| matches!(it, Message::Gossip(_))), expected, "each probe must be sent once");
    assert!(!after.handing_off.contains(&after.gossip_peer), "gossip must let a lost batch of hints be sent again");
}

/// A node has one pull in flight, and ignores the response to a comparison that an earlier pull has overtaken.
fn check_pull(step: &Step<'_>, from: Id, message: &Message<u8, Cart>, (before, after): (Private, Private)) {
    let (peer, phase) = (usize::from(from), |node: &Private| node.pull_phases.contains(&from.into()));
    let must_pull = match (message, before.session) {
        (Message::Diverged(sent, _), session) => session.is_none() && *sent == phase(&before),
        (Message::Pulled(_, spans), None) => !spans.is_empty(),
        (Message::Pulled(_, spans), Some((current, _, rest))) => current == peer && spans.len() + rest > 0,
        _ => false,
    };
    let pulls = receivers(step, |it| matches!(it, Message::Pull(_)));
    assert_eq!(pulls, Vec::from_iter(must_pull.then_some(peer)), "a node must pull what differs, from one peer");
    assert_eq!(phase(&before) != phase(&after), must_pull, "each pull must change the phase");
    assert!(!must_pull || matches!(after.session, Some((current, true, _)) if current == peer), "a pull is progress");
}

/// A fallback has one batch of hints in flight to each replica.
fn check_handoff(step: &Step<'_>, from: Id, message: &Message<u8, Cart>, (before, after): (Private, Private)) {
    let has_room = match message {
        Message::Alive(_) => !before.handing_off.contains(&from.into()),
        _ => step.before().is_some_and(|old| hints(old, from) > hints(step.after(), from)),
    };
    let sends = !receivers(step, |it| matches!(it, Message::Handoff(_))).is_empty();
    assert_eq!(sends, has_room && hints(step.after(), from) > 0, "the next hints must go out as soon as there is room");
    assert!(!sends || after.handing_off.contains(&from.into()), "a batch in flight must be recorded");
    assert!(!is_probed(&after, from.into()), "a response must end the probes");
}
