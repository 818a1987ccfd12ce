//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, vector_clock};
use synod_testkit::view::{Picture, Process};

pub fn release(p: &Process<'_>) -> Picture {
    let words = each(p.get("words"), &|it| (format!("word {} = {it}", it.key()), 1));
    let mut locks = p.get("locks.status").items();
    locks.retain(|lock| lock.name() != "Elsewhere");
    let locks = locks.iter().map(|it| (format!("{}: {}", it.key(), it.name().to_lowercase()), 2)).collect();
    let picture = Picture::new("node").log("memory", words, &[]).log("locks here", locks, &[]);
    vector_clock(picture, "intervals", p.get("log.clock"), p.count())
}
