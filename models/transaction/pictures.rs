//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, interval};
use synod_testkit::view::{Field, Picture, Process};

pub fn shard(p: &Process<'_>) -> Picture {
    let values = each(p.get("values"), &|it| (format!("key {} = {it}", it.key()), 1));
    let prepared = each(p.get("prepared"), &|it| (format!("{} writes {}", it.key(), it.get("writes")), 2));
    Picture::new(&format!("shard {}", p.id()))
        .log("values", values, &[])
        .log("prepared", prepared, &[])
        .rows(p, &["waiting"])
}

pub fn spanner_server(p: &Process<'_>, shard: usize) -> Picture {
    let locks = each(p.get("held").item(0), &|it| lock(it.key()));
    let picture = Picture::new(&format!("shard {shard}"))
        .badge(if p.get("is_leader").text() == "true" { "leader" } else { "" })
        .log("locks", locks, &[])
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
    let open = each(p.get("open"), &|it| (format!("{} {}", it.name(), it.get("phase").name()), 2));
    let mut picture = Picture::new("client").log("transactions", open, &[]);
    // The application above the client has a clock reading too.
    let earliest = p.get(if p.get("below").exists() { "below.earliest" } else { "earliest" });
    for begun in p.get("open").items().iter().map(|it| it.get("begun")).filter(|it| earliest.seconds() <= it.seconds())
    {
        picture = interval(picture, "clock at start", earliest, begun);
    }
    p.get("waits")
        .items()
        .iter()
        .fold(picture, |picture, wait| interval(picture, "commit wait", earliest, wait.item(0)))
}

pub fn versions(keys: Field<'_>) -> Vec<Vec<String>> {
    each(keys, &|key| vec![key.key().to_string(), each(key.item(0), &|it| format!("{it} at {}", it.key())).join(", ")])
}
