//! The roles and pictures of the processes.

use synod_models_common::pictures::{color, each, has};
use synod_testkit::view::{Field, Picture, Process};

pub fn draw(p: &Process<'_>) -> Picture {
    let members = p.get("layout");
    let sibling = |it: Field<'_>| {
        let item = if it.get("has_item").text() == "true" { " with item" } else { "" };
        (format!("{}{item}", it.get("write")), color(it.get("author")))
    };
    // Every system gives each node one token, in the order of their IDs.
    let mut picture = Picture::new(if has(members, p.id()) { "node" } else { "client" })
        .ring(each(members, &|member| (member.to_string(), member.number() == Some(p.id()))));
    for key in p.get("storage.data").items() {
        picture = picture.log(&format!("key {}", key.key()), each(key.get("siblings"), &sibling), &[]);
    }
    for hint in p.get("storage.hints").items() {
        let name = format!("hint for {}", hint.key().replace("Some(", "key ").trim_matches(['(', ')']));
        picture = picture.log(&name, each(hint.get("siblings"), &sibling), &[]);
    }
    picture.rows(p, &["suspects=suspected"])
}
