//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::table;
use synod_testkit::view::{Picture, Process};

pub fn stateless(_: &Process<'_>) -> Picture {
    Picture::new("peer").row("state", "none")
}

pub fn numbered(p: &Process<'_>) -> Picture {
    Picture::new("peer").rows(p, &["sent", "delivered"])
}

pub fn reliable(p: &Process<'_>) -> Picture {
    let picture = Picture::new("peer").rows(p, &["incarnation"]);
    table(
        table(picture, p.get("outgoing"), &["to", "next", "unacknowledged"]),
        p.get("incoming"),
        &["from", "received"],
    )
}
