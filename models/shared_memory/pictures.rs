//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::vector_clock;
use synod_testkit::view::{Picture, Process};

pub fn release(p: &Process<'_>) -> Picture {
    let picture = Picture::new("node").rows(p, &["memory=words", "locks=locks.status"]);
    vector_clock(picture, "intervals", p.get("log.clock"), p.count())
}
