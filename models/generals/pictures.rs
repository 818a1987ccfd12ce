//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::each;
use synod_testkit::view::{Field, Picture, Process};

pub fn byzantine(p: &Process<'_>) -> Picture {
    // The key of a report is the path that it took, from the commander on.
    let report = |it: Field<'_>| vec![it.key().trim_matches(['[', ']']).replace(", ", " via "), order(it)];
    Picture::new(if p.id() == 0 { "commander" } else { "lieutenant" })
        .rows(p, &["round"])
        .table(&["heard from", "order"], each(p.get("heard"), &report))
        .row("orders", each(p.get("orders"), &order).join(", "))
        .badge(if p.is_empty() { "decided" } else { "" })
}

fn order(order: Field<'_>) -> String {
    match order.number() {
        Some(0) => "retreat".to_string(),
        Some(1) => "attack".to_string(),
        _ => order.to_string(),
    }
}
