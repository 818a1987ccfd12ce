//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::processes;
use synod_testkit::view::{Picture, Process};

pub fn elector(p: &Process<'_>) -> Picture {
    let leader = p.get("leader").number();
    let role = match p.get("role").name() {
        "Asking" => "candidate",
        "Waiting" => "waiting",
        _ if leader == Some(p.id()) => "leader",
        _ if leader.is_none() => "candidate",
        _ => "follower",
    };
    Picture::new(role)
        .rows(p, &["leader"])
        .row("suspects", processes(p.get("suspected")))
        .row("crashed", processes(p.get("stopped")))
}
