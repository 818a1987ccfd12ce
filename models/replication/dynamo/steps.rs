//! Assertions on single steps, which notice damage before a client does.

use super::client::Operation::{Join, Leave, Put};
use super::client::{Cart, LARGE, Node};
use stateright::actor::Id;
use std::sync::Arc;
use synod::patch::Patch;
use synod::replication::dynamo::{Context, Error, Indication, Message, Storage, Versions};
use synod::size;
use synod::system::LocalStep;
use synod_testkit::view::Field;

pub(super) const SIBLINGS: usize = 3;
pub(super) const REQUESTS: usize = 4;
pub(super) const WINDOW_BYTES: usize = 4;
pub(super) const UNKNOWN_NODE: usize = 4;
/// The node whose limit admits exactly the small carts.
const SMALL_NODE: usize = 2;

pub(super) type Step<'a> = LocalStep<'a, Node>;
type Disk = Storage<u8, Cart>;

pub(super) fn number(field: Field<'_>) -> usize {
    field.number().expect("the field is a number")
}

pub(super) fn ids(field: Field<'_>) -> Vec<usize> {
    field.items().into_iter().map(number).collect()
}

pub(super) fn window(node: usize) -> usize {
    1 + node
}

pub(super) fn message_bytes(node: usize) -> u64 {
    [0, 1_000, 300][node % 3]
}

pub(super) fn value_bytes(node: usize) -> u64 {
    if node == SMALL_NODE { size::of(&(0_u8, Cart { write: 'a', has_item: false })) } else { 1 << 20 }
}

pub(super) fn check(step: &Step<'_>) {
    let after = step.after().node.storage();
    check_save(step);
    check_compactness(step);
    assert!(usize::from(step.after().background) <= REQUESTS, "open requests must stay within the limit");
    if let Some(((from, message), before)) = step.message().zip(step.before()) {
        assert!(is_handled(step, from, message, before.node.storage()), "{message:?} must take effect");
    }
    for (to, message) in step.sent() {
        assert!(is_valid(step, to, message, after), "{message:?} must be true, and within the size limit");
    }
    for response in step.indications() {
        assert!(is_true(step, response, after), "the response {response:?} must be true");
    }
    if let Some((from, message)) = step.message() {
        assert!(step.sent().all(|(to, sent)| to != from || is_needed(step, message, sent)), "a needless response");
    }
    if is_too_large(step) {
        let is_refused = matches!(step.indications().next(), Some(Indication::Failed(_, Error::TooLarge { .. })));
        assert!(is_refused, "a value above the limit must be refused");
    }
}

/// For strict quorums of several nodes. The stage of a read is private.
pub(super) fn check_absence(step: &Step<'_>) {
    let membership = &step.after().node.storage().membership;
    let is_absent = step.indications().any(|it| matches!(it, Indication::Values(_, values, _) if values.is_empty()));
    if is_absent && membership.events() > 0 {
        let is_confirmed = format!("{:?}", step.before()).contains(&format!("Confirm({membership:?})"));
        assert!(is_confirmed, "the absence of a key must be confirmed under the current membership");
    }
}

/// Asserts that a node, which hears nothing from its only peer, completes a read only after this many rounds of gossip.
pub(super) fn check_silence(step: &Step<'_>, rounds: usize) {
    if step.indications().any(|it| matches!(it, Indication::Values(..))) {
        let silence = Field::read(&step.after().node, |node| node.get("silence").item(0).number());
        assert_eq!(silence, Some(rounds), "a read must wait for a silent node until its timeout");
    }
}

fn is_too_large(step: &Step<'_>) -> bool {
    step.process() == SMALL_NODE.into() && matches!(step.request(), Some(Put(write)) if LARGE.contains(write))
}

fn covers<V>(stored: Option<&Arc<Versions<Cart>>>, versions: &Versions<V>) -> bool {
    stored.map_or(versions.clock().runs().is_empty(), |stored| stored.covers(versions))
}

pub(super) fn check_save(step: &Step<'_>) {
    let Some(((before, _), (after, _))) = step.stored().zip(step.saved()) else { return };
    check_change(before, after);
    assert!(before.membership.at_most(&after.membership), "a node must not forget a membership change");
    assert!(step.before().is_some() || before.incarnation < after.incarnation, "a restart needs a new incarnation");
    let is_released = matches!(step.message(), Some((_, Message::Released(_))));
    for (key, versions) in before.data.iter() {
        let is_kept = after.data.get(key).map_or(is_released, |later| later.covers(versions));
        assert!(is_kept, "the versions of a key must only grow until it is transferred");
    }
    for (place @ (replica, key), hint) in before.hints.iter() {
        let key = key.expect("a hint has a key");
        let is_handed_off = matches!(step.message(), Some((from, Message::HandedOff(outlines)))
            if from == *replica && outlines.iter().any(|(acked, outline)| *acked == key && outline.covers(hint)));
        let is_kept = covers(after.hints.get(place), hint) || covers(after.data.get(&key), hint);
        assert!(is_kept || is_handed_off, "a hint must be kept until its replica has it");
    }
}

/// Shortens the change as a store does.
fn check_change(before: &Disk, after: &Disk) {
    let mut change = after.change_since(before).expect("a save must not rewrite the whole storage");
    let is_shortened = before.shorten_change(&mut change);
    let can_omit = after.data.iter().any(|(key, new)| keeps_large_sibling(before.data.get(key), new))
        || after.hints.iter().any(|(place, new)| keeps_large_sibling(before.hints.get(place), new));
    assert_eq!(is_shortened, can_omit, "a change must omit exactly the large siblings that are saved already");
    let mut restored = before.clone();
    restored.apply(change);
    assert!(restored == *after, "a shortened change must reproduce the saved value");
}

/// Returns `true` if a key has changed, and has several siblings, of which a large one is not new.
fn keeps_large_sibling(old: Option<&Arc<Versions<Cart>>>, new: &Arc<Versions<Cart>>) -> bool {
    let Some(old) = old.filter(|old| *old != new && new.siblings().len() > 1) else { return false };
    old.siblings().iter().any(|sibling| LARGE.contains(&sibling.1.write) && new.siblings().contains(sibling))
}

fn check_compactness(step: &Step<'_>) {
    let Some((disk, _)) = step.saved() else { return };
    for runs in disk.data.values().map(|versions| versions.clock().runs()) {
        assert!(runs.is_sorted_by(|a, b| (a.0, a.2 + 1) < (b.0, b.1)), "a clock must merge adjacent runs");
    }
    assert!(disk.counters.values().all(|counter| *counter > 0), "a node must count only the keys that it has written");
}

fn is_handled(step: &Step<'_>, from: Id, message: &Message<u8, Cart>, before: &Disk) -> bool {
    let after = step.after().node.storage();
    let response = step.sent().find(|(to, _)| *to == from).map(|(_, response)| response);
    match message {
        Message::Store(tag, replica, key, write) => {
            let is_hint = *replica != step.process();
            let stored = if is_hint { after.hints.get(&(*replica, Some(*key))) } else { after.data.get(key) };
            covers(stored, write) && response == Some(&Message::Stored(*tag))
        }
        Message::Repair(key, versions) => covers(after.data.get(key), versions),
        Message::Handoff(entries) | Message::Pulled(entries, _) => {
            entries.iter().all(|(key, versions)| covers(after.data.get(key), versions))
        }
        Message::Gossip(membership) | Message::Alive(membership) => membership.at_most(&after.membership),
        Message::Fetch(_, key) => step.sent().any(|(_, sent)| {
            matches!(sent, Message::Fetched(_, versions) if after.data.get(key).is_none_or(|it| versions.covers(it)))
        }),
        Message::Coordinate(tag, _, key, _, context) if before.hints.is_empty() => {
            let siblings = before.data.get(key).map_or(&[][..], |versions| versions.siblings());
            let is_full = siblings.iter().filter(|(dot, _)| !context.contains(*dot)).count() >= SIBLINGS;
            is_full == (response == Some(&Message::Refused(*tag)))
        }
        Message::Release(membership, outlines) => {
            let has_all = outlines.iter().all(|(key, outline)| covers(after.data.get(key), outline));
            response.is_some() == (has_all && *membership == after.membership)
        }
        _ => true,
    }
}

fn is_needed(step: &Step<'_>, message: &Message<u8, Cart>, response: &Message<u8, Cart>) -> bool {
    let disk = step.after().node.storage();
    match (message, response) {
        (Message::Fetched(_, known), Message::Repair(_, versions)) => !known.covers(versions),
        (Message::Fetch(_, key), Message::Alive(_)) => {
            disk.membership.events() > 0 && disk.data.get(key).is_none_or(|it| it.siblings().is_empty())
        }
        _ => true,
    }
}

fn is_valid(step: &Step<'_>, to: Id, message: &Message<u8, Cart>, disk: &Disk) -> bool {
    let fits = |entries: &[(u8, Arc<Versions<Cart>>)]| {
        entries.iter().rev().skip(1).map(size::of).sum::<u64>() <= message_bytes(step.process().into())
    };
    match message {
        Message::Handoff(hints) => {
            let are_held = hints.iter().all(|(key, hint)| disk.hints.get(&(to, Some(*key))) == Some(hint));
            let is_full = hints.iter().map(size::of).sum::<u64>() > message_bytes(step.process().into());
            let is_all = hints.len() == disk.hints.keys().filter(|(replica, _)| *replica == to).count();
            !hints.is_empty() && fits(hints) && are_held && (is_full || is_all)
        }
        Message::Pulled(entries, _) => fits(entries),
        Message::Compare(_, summaries) => !summaries.is_empty(),
        Message::Diverged(_, spans) => !spans.is_empty() && !disk.data.is_empty(),
        _ => true,
    }
}

fn is_true(step: &Step<'_>, response: &Indication<Cart>, disk: &Disk) -> bool {
    let has_joined = |node: usize| disk.membership.get(node.into()).is_multiple_of(2);
    match (step.request(), response) {
        (_, Indication::Status(_, status)) => {
            let is_member = |node: usize| status.members.contains(&node.into());
            (status.keys, status.hints) == (disk.data.len() as u64, disk.hints.len() as u64)
                && status.members.len() >= 3
                && (0..4)
                    .all(|node| is_member(node) == has_joined(node) || is_member(node) && status.members.len() == 3)
                && status.transferring <= status.keys
                && (is_member(step.process().into()) || status.transferring == status.keys)
        }
        (_, Indication::Values(_, _, context)) => {
            let token = context.to_string();
            token.parse().as_ref() == Ok(context) && token[..token.len() - 1].parse::<Context>().is_err()
        }
        (Some(Join(node)), Indication::Done(_)) => *node != UNKNOWN_NODE && has_joined(*node),
        (Some(Leave(node)), Indication::Done(_)) => !has_joined(*node),
        (request, Indication::Failed(_, error)) => match error {
            Error::Unavailable { responses, quorum } => responses < quorum,
            Error::UnknownNode { node: UNKNOWN_NODE, processes: 4 } => request == Some(&Join(UNKNOWN_NODE)),
            Error::TooFewMembers(3) => {
                matches!(request, Some(Leave(node)) if has_joined(*node)) && !(0..4).all(has_joined)
            }
            Error::TooLarge { bytes, limit } => {
                is_too_large(step) && bytes > limit && *limit == value_bytes(SMALL_NODE)
            }
            _ => matches!(error, Error::TooManySiblings(SIBLINGS) | Error::Overloaded(REQUESTS)),
        },
        _ => true,
    }
}
