//! The pictures that several algorithms or playgrounds share.

use synod_testkit::view::{Picture, Process};

pub fn heartbeats(p: &Process<'_>) -> Picture {
    Picture::new("monitor").rows(p, &["suspects=suspected", "replies=answered", "timeout=round"])
}
