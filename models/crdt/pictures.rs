//! The roles and pictures of the processes.

use synod_models_common::pictures::{color, each, vector_clock};
use synod_testkit::view::{Field, Picture, Process};

pub fn map(p: &Process<'_>) -> Picture {
    let mut entries = copy(p).get("value");
    while !entries.name().is_empty() {
        entries = entries.item(0);
    }
    let cell = |entry: Field<'_>| match entry.get("value") {
        value if value.exists() => (format!("{}: {value}", entry.key()), color(entry.get("process"))),
        _ => (format!("{}: {}", entry.key(), each(entry, &|it| it.item(1).to_string()).join(" ")), 0),
    };
    replica(p).log("map", each(entries, &cell), &[])
}

pub fn text(p: &Process<'_>) -> Picture {
    let characters = each(copy(p).get("value").item(0), &|it| (character(it.item(1)), color(it.get("last.author"))));
    replica(p).log("text, colored by author", characters, &[])
}

pub fn transformation(p: &Process<'_>) -> Picture {
    replica(p).log("text", each(p.get("text"), &|it| (character(it), 0)), &[]).rows(p, &["pending"])
}

pub fn counter(p: &Process<'_>) -> Picture {
    let sums = each(p.get("sums"), &|it| [0, 1].map(|side| it.item(side).number().unwrap_or(0) as i64));
    let cells = sums.iter().zip(1..).map(|([up, down], color)| (format!("+{up} −{down}"), color)).collect();
    replica(p).row("value", sums.iter().map(|[up, down]| up - down).sum::<i64>()).log("sums, by author", cells, &[])
}

pub fn or_set(p: &Process<'_>) -> Picture {
    let additions = |entry| each(entry, &|it| format!("{} #{}", it.get("author"), it.get("number"))).join(", ");
    let entries = copy(p).get("value").item(0).item(0).items();
    let rows = entries.into_iter().map(|entry| vec![entry.key().to_string(), additions(entry)]).collect();
    replica(p).table(&["element", "additions"], rows)
}

fn replica(p: &Process<'_>) -> Picture {
    vector_clock(Picture::new("replica"), "version", copy(p).get("version"), p.count())
}

fn character(field: Field<'_>) -> String {
    field.text().trim_matches('\'').to_string()
}

/// Returns the versioned value, which is the whole state if replicas exchange their full states.
fn copy<'a>(p: &Process<'a>) -> Field<'a> {
    if p.get("copy").exists() { p.get("copy") } else { **p }
}
