//! Parts of the pictures of several families.

use synod_testkit::view::{Field, Picture, Process};
use synod_testkit::{Algorithm, Case};

/// Sets a view that needs a setting which the state does not show, such as the ID of the server. `setting` returns it
/// for the name of a system.
pub fn configured(
    algorithm: Algorithm,
    setting: fn(&str) -> usize,
    view: fn(&Process<'_>, usize) -> Picture,
) -> Algorithm {
    let with_view = |case: Case| {
        let setting = setting(case.name);
        case.view(move |process| view(process, setting))
    };
    Algorithm { systems: algorithm.systems.into_iter().map(with_view).collect(), ..algorithm }
}

/// Maps the items of a collection to the cells of a log, or to the rows of a table.
pub fn each<T>(collection: Field<'_>, map: &dyn Fn(Field<'_>) -> T) -> Vec<T> {
    collection.items().into_iter().map(map).collect()
}

/// Returns a cell for each item of a collection.
pub fn cells(collection: Field<'_>) -> Vec<(String, usize)> {
    each(collection, &|item| (item.to_string(), color(item)))
}

/// Adds a table with a row for each entry of a map. The first heading names the key, and the others are paths.
pub fn table(picture: Picture, map: Field<'_>, headings: &[&'static str]) -> Picture {
    let row = |entry: Field<'_>| {
        let mut cells = vec![entry.key().to_string()];
        cells.extend(headings[1..].iter().map(|path| entry.get(path).to_string()));
        cells
    };
    picture.table(headings, each(map, &row))
}

/// Names the members of a set of processes, which prints as `{0, 2}` and so looks like a count.
pub fn processes(set: Field<'_>) -> String {
    let name = |id: Field<'_>| id.number().map_or_else(|| id.to_string(), |id| format!("p{id}"));
    if set.is_empty() { set.to_string() } else { each(set, &name).join(", ") }
}

/// Returns the color of a process ID or another number.
pub fn color(number: Field<'_>) -> usize {
    number.number().map_or(0, |number| number + 1)
}

/// Adds a `VectorClock`, if `clock` is one, with a cell for each process.
pub fn vector_clock(picture: Picture, name: &str, clock: Field<'_>, processes: usize) -> Picture {
    let cell = |id| match clock.item(0).item(id).number() {
        None | Some(0) => ("0".to_string(), 0),
        Some(count) => (count.to_string(), id + 1),
    };
    if clock.name() == "VectorClock" { picture.log(name, (0..processes).map(cell).collect(), &[]) } else { picture }
}

/// Adds the interval between two durations, if both exist.
pub fn interval(picture: Picture, name: &str, from: Field<'_>, to: Field<'_>) -> Picture {
    picture.interval(name, from.seconds().unwrap_or(f64::NAN), to.seconds().unwrap_or(f64::NAN))
}

/// Draws a server of Raft or Multi-Paxos, whose log is colored by term or ballot.
pub fn replicated_log(p: &Process<'_>) -> Picture {
    let (log, commit) = (p.get("durable.log"), p.get("commit"));
    let is_in = |set| p.get("all").items().last().is_none_or(|it| has(it.get(set), p.id()));
    let role = match p.get("role").name() {
        "Follower" if !is_in("voters") && !is_in("outgoing") => "non-voter".to_string(),
        "PreCandidate" => "pre-candidate".to_string(),
        role => role.to_lowercase(),
    };
    // A compacted log prints as `TERM.INDEX… [entries]`, and an entry as `TERM:PAYLOAD`.
    let base = log.name().split(['.', '…']).nth(1).and_then(|index| index.parse().ok()).unwrap_or(0_usize);
    let cell = |(index, entry): (usize, Field<'_>)| {
        let (term, kind) = entry.name().split_once(':').unwrap_or_default();
        let payload = match (kind, entry.get("operation")) {
            ("Nothing", _) => "no-op".to_string(),
            ("Configuration", _) => "config".to_string(),
            (_, operation) if operation.name() == "Apply" => command(operation.item(0)),
            (_, operation) if operation.exists() => operation.to_string(),
            _ => kind.to_lowercase(),
        };
        let term = if commit.exists() { term.parse().ok() } else { ballot_of_vote(p.get("acceptor.votes"), index) };
        term.map_or((payload.clone(), 0), |term| (format!("{term}: {payload}"), term))
    };
    let cells = Vec::from_iter((base + 1..).zip(log.items()).map(cell));
    let (rows, marker, index): (&[_], _, _) = match commit.exists() {
        true => (&["term=ballot.term", "voted for=ballot.vote", "leader"], "commit", commit),
        false => (&["promised ballot=ballot.term", "leader"], "decided", p.get("votes.decided")),
    };
    let before = index.number().unwrap_or(0).saturating_sub(base);
    Picture::new(&role)
        .rows(p, rows)
        .row("votes", processes(p.get("role.tally.granted")))
        .log("log", cells, &[(&format!("{marker} {index}"), before)])
        .numbered_from(base + 1)
}

/// Returns the text of a command. Those of the checked systems are numbers.
pub fn command(command: Field<'_>) -> String {
    if command.text().starts_with('"') { unquoted(command) } else { format!("cmd {command}") }
}

/// Returns the content of a string, or the brief text of any other value.
pub fn unquoted(field: Field<'_>) -> String {
    let content = field.text().strip_prefix('"').and_then(|text| text.strip_suffix('"'));
    content.map_or_else(|| field.to_string(), |text| text.replace("\\\"", "\"").replace("\\\\", "\\"))
}

/// Returns the ballot in which a Multi-Paxos acceptor voted for a slot. It forgets those of decided slots.
fn ballot_of_vote(votes: Field<'_>, slot: usize) -> Option<usize> {
    let mut spans = votes.get("later").items();
    spans.push(votes.get("first"));
    let span = spans.iter().rfind(|span| span.get("last").number() >= Some(slot))?;
    span.get("ballot").number().filter(|_| votes.get("decided").number() < Some(slot))
}

/// Returns `true` if a collection contains this number or process ID.
pub fn has(collection: Field<'_>, id: usize) -> bool {
    collection.items().iter().any(|item| item.number() == Some(id))
}
