//! The labels of messages, requests and indications: the fields that explain a run, without those that only identify.

use crate::pictures::{command, each, unquoted};
use synod_testkit::Algorithm;
use synod_testkit::view::Field;

/// Sets the labels of all systems that an algorithm has so far.
pub fn attach(algorithm: Algorithm) -> Algorithm {
    let labels = of(&algorithm);
    algorithm.labels(labels)
}

fn of(algorithm: &Algorithm) -> fn(Field<'_>) -> Option<String> {
    match (algorithm.family, algorithm.name) {
        (_, "paxos") => paxos,
        (_, "pbft") => pbft,
        (_, "dynamo") => dynamo,
        (_, "gfs") => gfs,
        (_, "eager_release" | "lazy_release") => release,
        (_, "ricart_agrawala") => ricart_agrawala,
        (_, "rpc") => rpc,
        (_, "two_generals") => two_generals,
        ("batch", _) => batch,
        ("broadcast", _) => broadcast,
        ("crdt", _) => crdt,
        ("generals", _) => generals,
        ("register" | "replication", _) => register,
        ("snapshot" | "time", _) => time,
        ("transaction", _) => transaction,
        _ => common,
    }
}

/// Returns `NAME(DETAILS)`, with each `{PATH}` in `details` replaced by a field, and each `{INDEX}` by an item.
/// Returns `None` if one is missing.
fn with(it: Field<'_>, details: &'static str) -> Option<String> {
    Some(format!("{}({})", it.name(), fill(it, details)?))
}

fn fill(it: Field<'_>, template: &'static str) -> Option<String> {
    let mut text = String::new();
    for (index, piece) in template.split(['{', '}']).enumerate() {
        if index % 2 == 0 {
            text += piece;
            continue;
        }
        let field = piece.parse().map_or_else(|_| it.get(piece), |index| it.item(index));
        text += &field.exists().then(|| if field.text() == "None" { "none".to_string() } else { unquoted(field) })?;
    }
    Some(text)
}

fn bare(it: Field<'_>) -> Option<String> {
    Some(it.name().to_string())
}

fn common(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Message" if it.item(1).key() == "body" => replicated_log(it),
        "Deliver" => with(it, "{payload} from {sender}"),
        "Decided" | "Decision" => with(it, "{decision}"),
        "Vote" => with(it, "{vote}"),
        "Propose" => with(it, "{command}"),
        "Applied" => with(it, "index {index}"),
        "Write" | "Value" => with(it, "{value}"),
        "Read" | "Written" if it.item(0).key() == "number" => bare(it),
        "Request" => fill(it, "{operation}"),
        "Response" => fill(it, "{result}"),
        // The timers with which the model of a failure detector errs.
        "Make" => fill(it, "Suspect({0})"),
        "TakeBack" => fill(it, "Trust({0})"),
        _ => None,
    }
}

fn replicated_log(message: Field<'_>) -> Option<String> {
    let (round, body) = (message.item(0), message.item(1));
    ["term", "ballot", "view", "epoch"].contains(&round.key()).then_some(())?;
    let entry = |entry: Field<'_>| match entry.get("operation").item(0) {
        _ if entry.name().ends_with("Nothing") => "no-op".to_string(),
        _ if entry.name().ends_with("Configuration") => "config".to_string(),
        it if it.name() == "Deliver" => format!("msg {}", it.get("payload")),
        it if it.exists() && (it.items().is_empty() || it.name() == "Some") => command(it),
        _ => "entry".to_string(),
    };
    let (name, details) = match (body.name(), each(body.get("entries"), &entry)) {
        ("AppendEntries" | "Accept", entries) if entries.is_empty() => ("Heartbeat", entries),
        (name, entries) if entries.len() > 2 => (name, vec![format!("{} entries", entries.len())]),
        (name @ ("Appended" | "Accepted" | "PrepareOk"), _) => (name, vec![format!("up to {}", body.item(0))]),
        other => other,
    };
    Some(format!("{name}({})", [vec![format!("{} {round}", round.key())], details].concat().join(", ")))
}

fn paxos(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Promise" => with(it, "{ballot}, accepted {vote.value} in {vote.ballot}").or(with(it, "{ballot}, no value")),
        "Accept" => with(it, "{ballot}, {value}"),
        "Decided" => with(it, "{value}"),
        _ => None,
    }
}

fn pbft(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Signs" => Some(String::new()),
        "Response" => common(it.item(0)),
        "Request" if !it.items().is_empty() => {
            Some(format!("Request({})", command(it.get("operations").item(0).item(0))))
        }
        "PrePrepare" | "Prepare" | "Commit" | "Checkpoint" => with(it, "#{sequence}, {digest}"),
        "Reply" => Some(format!("Reply({})", each(it.get("outputs"), &unquoted).join(", "))),
        "ViewChange" | "NewView" | "Status" => with(it, "view {view}"),
        _ => common(it),
    }
}

fn broadcast(it: Field<'_>) -> Option<String> {
    // A vector clock omits its trailing zeros. The system that indicates its clocks has three processes.
    let clocks = |clocks: Field<'_>| {
        let vector = [0, 1, 2].map(|id| clocks.get("vector").item(0).item(id).number().unwrap_or(0));
        format!("L={} V={vector:?}", clocks.get("lamport"))
    };
    match it.name() {
        "" if it.item(1).name() == "Clocks" && it.item(0).text().starts_with('\'') => {
            Some(format!("{} with {}", it.item(0), clocks(it.item(1))))
        }
        "" if it.item(1).name() == "Clocks" => Some(clocks(it.item(1))),
        "Clocked" => {
            let mut details = unquoted(it.get("payload"));
            for (id, count) in it.get("dependencies").item(0).items().iter().enumerate() {
                if count.number() != Some(0) {
                    details += &format!(", needs {count} from p{id}");
                }
            }
            Some(format!("Message({details})"))
        }
        "Numbered" => with(it, "#{number}: {payload}"),
        "Initial" | "Echo" | "Ready" => with(it, "{payload}"),
        "Message" if it.get("payload").number().is_some() && it.item(0).key() == "sender" => with(it, "{payload}"),
        _ => common(it),
    }
}

fn register(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Ask" => bare(it),
        // A signed version has its value inside the signature.
        "Answer" | "Store" => with(it, "{version.value.value} at {version.timestamp}")
            .or(with(it, "{version.value} at {version.timestamp}"))
            .or(with(it, "{1}")),
        "Apply" => with(it, "{command}"),
        "News" => Some("NewView".to_string()),
        _ => common(it),
    }
}

fn dynamo(it: Field<'_>) -> Option<String> {
    let sibling =
        |it: Field<'_>| fill(it, "{write}").or(fill(it, "{1}").filter(|it| !it.is_empty())).unwrap_or("empty".into());
    let siblings = each(it.get("siblings"), &sibling).join(" | ");
    match it.name() {
        "Fetch" => with(it, "{1}"),
        "Fetched" if siblings.is_empty() => with(it, "no value"),
        "Store" | "Fetched" | "Repair" | "Handoff" | "Pulled" => Some(format!("{}({siblings})", it.name())),
        "Stored" | "Gossip" | "Alive" | "Request" | "Done" | "Compare" | "Diverged" | "Released" => bare(it),
        _ => None,
    }
}

fn gfs(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Ask" => Some(format!("Ask({})", it.get("query").name())),
        "Reply" => with(it, "{replicas}, version {version}").or(Some(format!("Reply({})", it.item(1).item(0).name()))),
        "Advance" | "Stored" | "Copy" | "Copied" => with(it, "version {version}"),
        "Apply" | "Appended" => with(it, "offset {offset}"),
        "Applied" | "Written" => Some(format!("{}({})", it.name(), it.item(1).name())),
        "Push" => with(it, "{1}"),
        "Append" => bare(it),
        _ => None,
    }
}

/// Describes the entries of a map from keys to values, or to what a transaction expects to read.
fn entries(map: Field<'_>) -> String {
    let entry = |it: Field<'_>| {
        let key = it.key().trim_matches('"');
        match if it.name() == "Is" { it.item(0) } else { it } {
            value if value.name() == "Any" => format!("key {key}"),
            value if value.is_empty() => format!("key {key} empty"),
            value => format!("key {key} = {value}"),
        }
    };
    each(map, &entry).join(", ")
}

/// Returns `NAME(read …; write …)`, without the parts that are empty.
fn accesses(name: &str, reads: Field<'_>, writes: Field<'_>) -> String {
    let parts = [("read", reads), ("write", writes)].into_iter().filter(|(_, map)| !map.is_empty());
    match Vec::from_iter(parts.map(|(verb, map)| format!("{verb} {}", entries(map)))).join("; ") {
        details if details.is_empty() => name.to_string(),
        details => format!("{name}({details})"),
    }
}

fn transaction(it: Field<'_>) -> Option<String> {
    let outcome = |result: Field<'_>| match (result.name(), result.item(0)) {
        ("Ok", time) if time.seconds().is_some() => Some(format!("Commit(at {time})")),
        ("Ok", values) => Some(accesses("Commit", values, result.item(1))),
        ("Err", reason) => Some(format!("Abort({reason})")),
        _ => None,
    };
    let label = match it.name() {
        "Decision" => outcome(it.item(1)),
        "Ended" => outcome(it.get("outcome")),
        "Stamped" => fill(it, "Timestamp({1})"),
        "Submit" | "Run" | "Part" | "Prepare" if it.get("writes").exists() => {
            Some(accesses(it.name(), it.get("reads"), it.get("writes")))
        }
        "Read" | "ReadForUpdate" => with(it, "key {1}"),
        "Value" => with(it, "{2}"),
        "Vote" => with(it, "{1}"),
        "ReadAt" => with(it, "{keys} at {timestamp}"),
        // A follower reports its clock in an empty snapshot.
        "Snapshot" if it.get("result").item(0).item(0).text() == "{}" => Some("Clock".to_string()),
        "Snapshot" => Some(format!("Snapshot({})", entries(it.get("result").item(0).item(0)))),
        _ if it.number().is_some() => Some(format!("Retry({it})")),
        "Found" => it.items().last().map(|result| match result.name() {
            "Ok" => format!("Found({})", entries(result.item(0))),
            _ => format!("Found({})", result.item(0)),
        }),
        _ => None,
    };
    label.or_else(|| common(it))
}

fn crdt(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Edited" => Some(String::new()),
        // The picture shows the new value of a counter or a set, which the list of changes only repeats.
        "Changed" if it.get("changes").exists() && it.get("changes").item(0).item(0).key().is_empty() => {
            Some(String::new())
        }
        "Update" => with(it, "“{inserted.text}”"),
        "Edit" | "Changed" if it.get("insert").text() == "\"\"" => with(it, "delete {delete} at {index}"),
        "Edit" | "Changed" => {
            with(it, "“{insert}” at {index}").or(with(it, "{value}")).or(with(it, "{edit}")).or(with(it, "{changes}"))
        }
        "New" => with(it, "“{text}”"),
        "Versioned" => Some(format!("State(version {})", it.get("version").item(0))),
        _ => common(it),
    }
}

fn generals(it: Field<'_>) -> Option<String> {
    let order = |order: Field<'_>| ["retreat", "attack"].get(order.number()?).copied();
    match it.name() {
        "Order" | "Obey" => Some(format!("{}({})", it.name(), order(it.item(0))?)),
        "Report" if it.get("path").is_empty() => order(it.get("order")).map(String::from),
        "Report" => Some(format!("{} said {}", it.get("path").item(0), order(it.get("order"))?)),
        _ => None,
    }
}

/// The plans are numbers, which the labels call hours.
fn two_generals(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Broadcast" => fill(it, "Propose(attack at {0}:00)"),
        "Message" if it.get("number").number() == Some(1) => fill(it, "Attack at {plan}:00?"),
        "Message" => Some(format!("Ack of messenger {}", it.get("number").number()? - 1)),
        "Deliver" => fill(it, "attacks at {payload}:00"),
        _ => None,
    }
}

fn rpc(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Call" => with(it, "command {command}"),
        "Return" => bare(it),
        _ => common(it),
    }
}

fn ricart_agrawala(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Ask" => with(it, "time {0}"),
        "Agree" | "Entered" => bare(it),
        _ => common(it),
    }
}

fn release(it: Field<'_>) -> Option<String> {
    let operation = it.get("operation");
    let result = it.get("result");
    match (it.name(), operation.name()) {
        ("Request", "Acquire" | "Release") => with(operation, "lock {0}"),
        ("Request", "Read") => with(operation, "word {0}"),
        ("Request", "Write") => with(operation, "word {0} = {1}"),
        ("Response", _) if result.text() == "Ok(None)" => Some(String::new()),
        ("Response", _) if result.name() == "Ok" => fill(result, "Value({0})"),
        _ => common(it),
    }
}

fn time(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Recorded" => fill(it, "{state}")
            .map(|coins| format!("Recorded({coins} + {} in transit)", it.get("under_way").items().len())),
        "Query" => with(it, "sent at {asked}"),
        "Response" => with(it, "server time {time}"),
        "Time" => with(it, "{earliest} to {latest}"),
        _ => None,
    }
}

fn batch(it: Field<'_>) -> Option<String> {
    match it.name() {
        "Assign" | "Assignment" | "Run" => with(it, "{phase} {index}"),
        "Ended" if it.item(0).name() == "Ok" => Some("Finished".to_string()),
        "Idle" => with(it, "finished {phase} {index}").or(bare(it)),
        _ => None,
    }
}
