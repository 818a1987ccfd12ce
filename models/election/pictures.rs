//! The pictures that several algorithms or playgrounds share.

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
        .ring((0..p.count()).map(|id| (format!("p{id}"), leader == Some(id))).collect())
        .rows(p, &["leader", "suspects=suspected", "crashed=stopped"])
}
