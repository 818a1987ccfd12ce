//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::cells;
use synod_testkit::view::{Picture, Process};

/// Draws a process whose role follows from its position in its view.
pub fn member(p: &Process<'_>, [first, middle, last]: [&str; 3]) -> Picture {
    let members = p.get("view.members").items();
    let role = match members.iter().position(|member| member.number() == Some(p.id())) {
        None => "client",
        Some(0) => first,
        Some(index) if index + 1 == members.len() => last,
        Some(_) => middle,
    };
    let picture = Picture::new(role).rows(p, &["view=view.number", "members=view.members"]);
    match p.get("replica.machine") {
        machine if machine.name() == "Journal" => picture.log("writes applied", cells(machine.item(0)), &[]),
        machine => picture.row("machine", machine),
    }
}
