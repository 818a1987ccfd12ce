//! Assertions on the open requests of a node: the window, the timeouts, and the nodes that are asked.

use super::client::{
    Cart,
    Operation::{Delete, Get, Put},
};
use super::steps::{REQUESTS, Step, WINDOW_BYTES, ids, number, window};
use synod::replication::dynamo::{Error, Indication, Message, Tag, Timer};
use synod_testkit::view::Field;

const ATTEMPTS: usize = 3;

/// The private fields of a node.
struct Private {
    active: Vec<Operation>,
    active_bytes: usize,
    waiting: usize,
    suspected: Vec<usize>,
}

#[derive(Debug, PartialEq)]
struct Operation {
    tag: Tag,
    has_responded: bool,
    bytes: usize,
    phase: String,
    replicas: Vec<usize>,
    /// Each node that was asked, with the replica for which it stands.
    asked: Vec<(usize, usize)>,
    responded: Vec<usize>,
    timeouts: usize,
}

impl Operation {
    fn silent(&self) -> impl Iterator<Item = usize> {
        self.asked.iter().filter(|(_, replica)| !self.responded.contains(replica)).map(|(node, _)| *node)
    }
}

fn numbers(text: &str) -> impl Iterator<Item = u64> {
    text.split(|it: char| !it.is_ascii_digit()).filter_map(|digits| digits.parse().ok())
}

fn private(node: Field<'_>) -> Private {
    let operation = |fields: &Field<'_>| {
        let stands_for = |entry: &Field<'_>| Some((numbers(entry.key()).next()? as usize, entry.number()?));
        Operation {
            tag: numbers(fields.key()).zip(numbers(fields.key()).skip(1)).next().expect("a tag has two numbers"),
            has_responded: fields.get("number").is_empty(),
            bytes: number(fields.get("bytes")),
            phase: fields.get("phase").name().to_string(),
            replicas: ids(fields.get("replicas")),
            asked: fields.get("asked").items().iter().filter_map(stands_for).collect(),
            responded: ids(fields.get("responded")),
            timeouts: number(fields.get("timeouts")),
        }
    };
    Private {
        active: node.get("requests.active").items().iter().map(operation).collect(),
        active_bytes: number(node.get("requests.active_bytes")),
        waiting: node.get("requests.waiting").items().len(),
        suspected: ids(node.get("suspected")),
    }
}

fn tag_of(message: &Message<u8, Cart>) -> Option<Tag> {
    match message {
        Message::Coordinate(tag, ..) | Message::Store(tag, ..) | Message::Fetch(tag, _) => Some(*tag),
        _ => None,
    }
}

pub(super) fn check(step: &Step<'_>, is_sloppy: bool) {
    let handled = match (step.timeout(), step.message()) {
        (Some(Timer::Request(tag)), _) => Some(*tag),
        (
            _,
            Some((
                _,
                Message::Coordinated(tag, _) | Message::Refused(tag) | Message::Stored(tag) | Message::Fetched(tag, _),
            )),
        ) => Some(*tag),
        _ if step.request().is_some() => None,
        _ => return,
    };
    let Some(old) = step.before() else { return };
    let (before, after) = (Field::read(&old.node, private), Field::read(&step.after().node, private));
    check_window(step, &before, &after);
    let find = |node: &'_ Private, tag| node.active.iter().position(|it| it.tag == tag);
    for Operation { tag, .. } in before.active.iter().chain(&after.active) {
        let is_active = find(&after, *tag).is_some();
        assert_eq!(step.is_timer_pending(&Timer::Request(*tag)), is_active, "exactly an active request needs a timer");
    }
    for new in &after.active {
        let old = find(&before, new.tag).map(|place| &before.active[place]);
        check_targets(step, old, new, &after.suspected, is_sloppy);
        let awaits = new.silent().any(|node| !after.suspected.contains(&node));
        assert!(handled != Some(new.tag) || !new.has_responded || awaits, "a request must end when it awaits nothing");
    }
    if let Some((from, _)) = step.message() {
        assert!(!after.suspected.contains(&from.into()), "a node that responds must not be suspected");
    }
    let Some(old) = handled.and_then(|tag| find(&before, tag)).map(|place| &before.active[place]) else { return };
    let new = find(&after, old.tag).map(|place| &after.active[place]);
    let is_unavailable = step.indications().any(|it| matches!(it, Indication::Failed(_, Error::Unavailable { .. })));
    if matches!(step.message(), Some((_, Message::Refused(_)))) && old.phase == "Coordinating" {
        assert!(new.is_none(), "a coordinator's refusal must end the write");
    }
    let is_last_attempt = step.timeout().is_some() && old.timeouts + 1 >= ATTEMPTS;
    assert!(!is_unavailable || is_last_attempt, "a request must fail only after its last attempt");
    if step.timeout().is_some() {
        let own = usize::from(step.process());
        assert!(
            old.silent().all(|node| node == own || after.suspected.contains(&node)),
            "a silent node must be suspected"
        );
        assert!(new.is_none_or(|new| new.timeouts == old.timeouts + 1 && !is_last_attempt), "attempts must be counted");
    } else if let (Some((from, Message::Stored(_))), None) = (step.message(), new) {
        let replica = old.asked.iter().find(|(node, _)| *node == usize::from(from)).map(|(_, replica)| *replica);
        let mut awaited = old.asked.iter().filter(|(_, of)| !old.responded.contains(of) && Some(*of) != replica);
        assert!(awaited.all(|(node, _)| after.suspected.contains(node)), "a write must reach all healthy replicas");
    }
}

fn check_window(step: &Step<'_>, before: &Private, after: &Private) {
    let limit = window(step.process().into());
    assert_eq!(
        after.active_bytes,
        after.active.iter().map(|it| it.bytes).sum::<usize>(),
        "the bytes in flight must be counted"
    );
    assert!(after.active.len() <= limit, "the active requests must stay within the window");
    let is_full = after.active.len() == limit || after.active_bytes > WINDOW_BYTES;
    assert!(after.waiting == 0 || is_full, "a request must wait only while the window is full");
    if let Some(newest) = after.active.last().filter(|it| before.active.iter().all(|old| old.tag != it.tag)) {
        assert!(after.active_bytes - newest.bytes <= WINDOW_BYTES, "a request must start only while there is room");
    }
    if let Some(Get(_) | Put(_) | Delete) = step.request() {
        let is_refused = |is_wanted: fn(&Error) -> bool| {
            step.indications().any(|it| matches!(it, Indication::Failed(_, error) if is_wanted(error)))
        };
        let is_overloaded =
            before.active.len() + before.waiting >= REQUESTS && !is_refused(|it| matches!(it, Error::TooLarge { .. }));
        assert_eq!(
            is_refused(|it| matches!(it, Error::Overloaded(_))),
            is_overloaded,
            "exactly a full node must refuse"
        );
    }
}

fn check_targets(step: &Step<'_>, old: Option<&Operation>, new: &Operation, suspected: &[usize], is_sloppy: bool) {
    let earlier = old.map_or(&[][..], |old| &old.asked);
    for &(node, replica) in &new.asked {
        assert!(
            new.replicas.contains(&replica) && (node == replica || is_sloppy && !new.replicas.contains(&node)),
            "a node must stand for itself, or be a fallback"
        );
        assert!(earlier.iter().all(|it| it.0 != node || it.1 == replica), "a fallback must stand for one replica");
    }
    let mut receivers = Vec::new();
    for (to, message) in step.sent().filter(|(_, message)| tag_of(message) == Some(new.tag)) {
        assert!(!receivers.contains(&to), "an attempt must ask each node once");
        receivers.push(to);
        let Some(&(node, replica)) = new.asked.iter().find(|(node, _)| to == (*node).into()) else { continue };
        assert!(
            old.is_none_or(|old| !old.responded.contains(&replica)),
            "a replica that has responded must not be asked"
        );
        let is_needed = suspected.contains(&replica) && !suspected.contains(&node);
        assert!(node == replica || is_needed, "a healthy fallback must stand for a suspected replica");
        if let Message::Coordinate(..) = message {
            let is_first = |it: &usize| !suspected.contains(it) && earlier.iter().all(|(asked, _)| asked != it);
            let has_better = new
                .replicas
                .iter()
                .any(|it| is_first(it) && (!is_first(&node) || node != replica || step.process() == (*it).into()));
            assert!(!has_better, "the coordinator must be a healthy replica that is untried, if possible this node");
        }
    }
    assert!(new.phase != "Coordinating" || receivers.len() <= 1, "a write must have one coordinator at a time");
}
