//! Variants of each message that belong to another transaction, layout or time. They must have no effect.

use super::application::Host;
use super::millis;
use super::steps::Step;
use synod::stack::Either::{self, First, Second};
use synod::stateright::actor::Id;
use synod::step::{Input, react};
use synod::transaction::spanner::{Error, Message, Name};

pub(super) fn check(step: &Step<'_>, hosts: &[Host], shards: usize, replicas: usize) {
    let (Some(before), Some((from, (_, message)))) = (step.before(), step.message()) else { return };
    let (id, Host(actor)) = (step.process(), &hosts[usize::from(step.process())]);
    let receive = |state, from, message| {
        react(actor, id, hosts.len(), state, Input::Wire { from, message }).expect("a handler must obey the contract")
    };
    if let (Second(_), First(message)) = (&before.actor, message) {
        // An application may reuse the number of a transaction that has ended.
        let (_, effects) = receive(&before.actor, from, First(earlier(message.clone())));
        assert!(effects.indications.is_empty(), "a response to an earlier transaction must be ignored");
        if let Message::Snapshot { number, timestamp, result: Ok(_), is_leader } = *message {
            let refusal = Message::Snapshot { number, timestamp, result: Err(Error::TooLarge), is_leader };
            let (_, effects) = receive(&step.after().actor, from, First(refusal));
            assert!(effects.indications.is_empty(), "only the first response of a shard may count");
        }
        return;
    }
    let assert_response = |from, stray: Either<_, _>, expected: Option<Message<usize, u8>>| {
        let (state, effects) = receive(&before.actor, from, stray.clone());
        assert!(state.is_none_or(|state| state == before.actor), "{stray:?} must not change a server");
        assert_eq!(effects.sent, Vec::from_iter(expected.map(|it| (from, First(it)))), "the response to {stray:?}");
    };
    let First(
        message @ (Message::Read(..)
        | Message::ReadForUpdate(..)
        | Message::Prepare(..)
        | Message::Abort(_)
        | Message::ReadAt { .. }),
    ) = message
    else {
        if shards > 1 && matches!(message, Second(_)) {
            assert_response(Id::from((usize::from(from) + replicas) % (shards * replicas)), message.clone(), None);
        }
        return;
    };
    assert_response(from, First(future(message.clone())), None);
    for (stray, refusal) in foreign(message, shards) {
        assert_response(from, First(stray), Some(refusal));
    }
}

fn earlier(mut message: Message<usize, u8>) -> Message<usize, u8> {
    if let Message::Value(Name { begun: time, .. }, ..)
    | Message::Decision(Name { begun: time, .. }, _)
    | Message::Snapshot { timestamp: time, .. } = &mut message
    {
        *time -= millis(10_000);
    }
    message
}

/// Returns the message of a client whose clock is far ahead.
fn future(mut message: Message<usize, u8>) -> Message<usize, u8> {
    match &mut message {
        Message::Read(name, _) | Message::ReadForUpdate(name, _) | Message::Prepare(name, _) | Message::Abort(name) => {
            name.begun += millis(1_000_000_000);
        }
        Message::ReadAt { timestamp, .. } => *timestamp += millis(1_000_000_000),
        _ => {}
    }
    message
}

/// Returns the messages of a client with more shards, each with its refusal.
fn foreign(message: &Message<usize, u8>, shards: usize) -> Vec<(Message<usize, u8>, Message<usize, u8>)> {
    let refusal = |name: &Name| Message::Decision(*name, Err(Error::NoShard));
    match message {
        Message::Read(name, _) => vec![(Message::Read(*name, usize::MAX), refusal(name))],
        Message::ReadForUpdate(name, _) => vec![(Message::ReadForUpdate(*name, usize::MAX), refusal(name))],
        Message::Prepare(name, part) => {
            let [mut coordinated, mut written] = [part.clone(), part.clone()];
            coordinated.coordinator = shards;
            written.writes.insert(usize::MAX, None);
            vec![
                (Message::Prepare(*name, coordinated), refusal(name)),
                (Message::Prepare(*name, written), refusal(name)),
            ]
        }
        &Message::ReadAt { number, timestamp, .. } => {
            let refusal = Message::Snapshot { number, timestamp, result: Err(Error::NoShard), is_leader: false };
            vec![(Message::ReadAt { number, timestamp, keys: [usize::MAX].into() }, refusal)]
        }
        _ => Vec::new(),
    }
}
