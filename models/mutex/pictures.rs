//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::cells;
use synod_testkit::view::{Picture, Process};

pub fn replicated(p: &Process<'_>) -> Picture {
    contender(p, "peer").log("queue", cells(p.get("queue")), &[]).rows(p, &["suspects=suspected"])
}

pub fn contender(p: &Process<'_>, role: &str) -> Picture {
    let (text, color) = match p.get("visitor.place").name() {
        "Inside" => ("held", 3),
        "Waiting" => ("wanted", 2),
        _ => ("released", 0),
    };
    Picture::new(role).log("lock", vec![(text.to_string(), color)], &[])
}
