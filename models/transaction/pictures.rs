//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, interval};
use synod_testkit::view::{Field, Picture, Process};

pub fn shard(p: &Process<'_>) -> Picture {
    let values = each(p.get("values"), &|it| (format!("key {} = {it}", it.key()), 1));
    let prepared = each(p.get("prepared"), &|it| (it.key().to_string(), 2));
    Picture::new(&format!("shard {}", p.id()))
        .log("values", values, &[])
        .log("prepared transactions", prepared, &[])
        .rows(p, &["waiting"])
}

pub fn spanner_server(p: &Process<'_>, shard: usize) -> Picture {
    let locks = each(p.get("held").item(0), &|it| lock(it.key()));
    let awaited = each(p.get("awaited").item(0), &|it| lock(it.key()).0);
    let picture = Picture::new(&format!("shard {shard}"))
        .badge(if p.get("is_leader").text() == "true" { "leader" } else { "" })
        .log("locks", locks, &[])
        .row("waiting", awaited.join(", "))
        .table(&["key", "versions"], versions(p.get("data")));
    let prepared = |picture, it: &Field<'_>| interval(picture, "prepared at", it.get("prepared"), it.get("prepared"));
    p.get("active").items().iter().fold(picture, prepared)
}

/// Returns the cell of a lock, whose text is `(KEY, MODE, (AGE, Name { … client: ID, … }))`.
fn lock(text: &str) -> (String, usize) {
    let mut parts = text.trim_start_matches('(').split(", ");
    let [key, mode] = [parts.next(), parts.next()].map(Option::unwrap_or_default);
    let client = parts.find_map(|part| part.strip_prefix("client: ")).unwrap_or_default();
    (format!("key {key}: {} {client}", mode.to_lowercase()), if mode == "Exclusive" { 5 } else { 1 })
}

pub fn spanner_client(p: &Process<'_>) -> Picture {
    let open = each(p.get("open"), &|it| match it.get("phase").name() {
        "" => ("read-only".to_string(), 1),
        phase => (phase.to_lowercase(), 2),
    });
    let mut picture = Picture::new("client").log("transactions", open, &[]);
    // The application above the client has a clock reading too.
    let earliest = p.get(if p.get("below").exists() { "below.earliest" } else { "earliest" });
    for transaction in p.get("open").items() {
        // Wound-wait orders transactions by their first attempts.
        picture = interval(picture, "began at", transaction.get("first_begun"), transaction.get("first_begun"));
        picture = interval(picture, "reads at", transaction.get("timestamp"), transaction.get("timestamp"));
    }
    p.get("waits")
        .items()
        .iter()
        .fold(picture, |picture, wait| interval(picture, "commit wait", earliest, wait.item(0)))
}

pub fn versions(keys: Field<'_>) -> Vec<Vec<String>> {
    each(keys, &|key| vec![key.key().to_string(), each(key.item(0), &|it| format!("{it} at {}", it.key())).join(", ")])
}
