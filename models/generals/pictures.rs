//! The pictures that several algorithms or playgrounds share.

use synod_testkit::view::{Picture, Process};

pub fn byzantine(p: &Process<'_>) -> Picture {
    let picture = Picture::new(if p.id() == 0 { "commander" } else { "lieutenant" })
        .rows(p, &["round", "reports=heard", "orders"]);
    picture.badge(if p.is_empty() { "finished" } else { "" })
}
