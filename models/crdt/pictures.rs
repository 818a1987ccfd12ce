//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{color, each, vector_clock};
use synod_testkit::view::{Field, Picture, Process};

pub fn map(p: &Process<'_>) -> Picture {
    let mut entries = copy(p).get("value");
    while !entries.name().is_empty() {
        entries = entries.item(0);
    }
    let cell = |entry: Field<'_>| {
        // The systems' two keys are Booleans, which would read as values.
        let key = entry.key().replace("false", "x").replace("true", "y");
        match entry.get("value") {
            value if value.exists() => {
                (format!("{key} = {value} at time {}", entry.get("time")), color(entry.get("process")))
            }
            _ => (format!("{key} = {}", each(entry, &|it| it.item(1).to_string()).join(" ")), 0),
        }
    };
    replica(p).log("map", each(entries, &cell), &[])
}

pub fn text(p: &Process<'_>) -> Picture {
    let characters = each(copy(p).get("value").item(0), &|it| (character(it.item(1)), color(it.get("last.author"))));
    replica(p).log("text, colored by author", characters, &[])
}

pub fn replica(p: &Process<'_>) -> Picture {
    vector_clock(Picture::new("replica"), "version", copy(p).get("version"), p.count())
}

pub fn character(field: Field<'_>) -> String {
    field.text().trim_matches('\'').to_string()
}

/// Returns the versioned value, which is the whole state if replicas exchange their full states.
pub fn copy<'a>(p: &Process<'a>) -> Field<'a> {
    if p.get("copy").exists() { p.get("copy") } else { **p }
}
