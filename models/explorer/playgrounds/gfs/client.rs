//! The application of a client.

use super::{Node, Packet, Records};
use crate::host::{Context, Hint};
use synod::replication::gfs::client::{Indication, Operation, Request};
use synod::replication::gfs::{Access, Answer, Attempt, Error, Location, Path, Query};
use synod::stack::Either::Second;
use synod::stateright::actor::Id;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transfer {
    attempt: Attempt,
    /// The replicas that have not acknowledged a push.
    missing: Vec<Id>,
    fetched: Records,
}

fn request(context: &mut Context<'_, Node>, request: Request) {
    context.request(Second(Second(request)));
}

fn path(word: &str) -> Result<Path, Hint> {
    format!("/{}", word.trim_start_matches('/')).parse().map_err(|_| Hint::Because("Expected a path such as /log."))
}

pub fn on_line(context: &mut Context<'_, Node>, number: u64, words: &[&str]) -> Result<(), Hint> {
    let query = match words {
        ["append", file, _, ..] | ["read", file] => Query::Open(path(file)?),
        ["delete", file] => Query::Delete(path(file)?),
        ["list"] => Query::List { directory: None, after: None },
        _ => return Err(Hint::Usage),
    };
    request(context, Request::Start(number, Operation::Query(query)));
    Ok(())
}

pub fn on_indication(context: &mut Context<'_, Node>, indication: Indication) {
    match indication {
        Indication::Transfer(number, attempt, location) => transfer(context, number, attempt, location),
        Indication::Ended(number, result) => on_ended(context, number, result),
        _ => {}
    }
}

fn transfer(context: &mut Context<'_, Node>, number: u64, attempt: Attempt, location: Location) {
    let (words, Location { handle, version, replicas, .. }) = (context.words(number), location);
    if words[0] == "append" {
        replicas.iter().for_each(|to| context.send(*to, Packet::Push(attempt, words[2..].join(" "))));
    } else if let Some(to) = replicas.iter().cycle().nth(attempt.number as usize) {
        context.send(*to, Packet::Fetch(Some(attempt), handle, version));
    }
    context.memory().transfers.insert(number, Transfer { attempt, missing: replicas, fetched: Records::new() });
}

fn on_ended(context: &mut Context<'_, Node>, number: u64, result: Result<Answer, Error>) {
    let (words, transfer) = (context.words(number), context.memory().transfers.remove(&number));
    let next = match (words[0].as_str(), result, words.get(1).and_then(|word| path(word).ok())) {
        ("append", Err(Error::NotFound), Some(path)) => Operation::Query(Query::Create(path, Access::Write)),
        ("append", Err(Error::Exists), Some(path)) => Operation::Query(Query::Open(path)),
        ("append", Ok(Answer::File(file)), _) => Operation::Append(file.id, words[2..].join(" ").len() as u32),
        ("read", Ok(Answer::File(file)), _) => Operation::Read(file.id, 0),
        (_, result, _) => {
            return context.reply(number, describe(result, transfer.map(|it| it.fetched).unwrap_or_default()));
        }
    };
    request(context, Request::Start(number, next));
}

fn describe(result: Result<Answer, Error>, fetched: Records) -> String {
    match result {
        Ok(Answer::Written { offset, .. }) => format!("at offset {offset}"),
        Ok(Answer::Paths(paths)) => format!("[{}]", Vec::from_iter(paths.iter().map(ToString::to_string)).join(", ")),
        Ok(Answer::File(_)) => "ok".to_string(),
        Ok(_) => format!("[{}]", Vec::from_iter(fetched.into_values()).join(", ")),
        Err(error) => error.to_string(),
    }
}

pub fn on_pushed(context: &mut Context<'_, Node>, from: Id, attempt: Attempt) {
    let Some(transfer) = context.memory().transfers.values_mut().find(|it| it.attempt == attempt) else { return };
    transfer.missing.retain(|replica| *replica != from);
    if transfer.missing.is_empty() {
        request(context, Request::Transferred(attempt, true));
    }
}

pub fn on_fetched(context: &mut Context<'_, Node>, attempt: Attempt, records: Option<Records>) {
    let Some(transfer) = context.memory().transfers.values_mut().find(|it| it.attempt == attempt) else { return };
    let has_succeeded = records.map(|records| transfer.fetched = records).is_some();
    request(context, Request::Transferred(attempt, has_succeeded));
}
