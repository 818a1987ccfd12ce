//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{color, processes};
use synod_testkit::view::{Picture, Process};

pub fn quorum(p: &Process<'_>) -> Picture {
    let (version, operation) = (p.get("replica.version"), p.get("operation"));
    let version = if version.exists() { version } else { p.get("version") };
    let role = match operation.get("request").name() {
        "Read" => "reader",
        "Write" => "writer",
        _ => "replica",
    };
    let value = (!version.is_empty()).then(|| (version.get("value").to_string(), color(version.get("value"))));
    Picture::new(role)
        .log("value", Vec::from_iter(value), &[])
        .rows(&version, &["timestamp"])
        .badge(operation.get("phase").name())
        .row("replies from", processes(operation.get("from")))
        .rows(&operation, &["latest seen=latest"])
        .row("stored at", processes(operation.get("holders")))
}
