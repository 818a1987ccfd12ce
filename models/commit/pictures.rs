//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::each;
use synod_testkit::view::{Field, Picture, Process};

pub fn two_phase(p: &Process<'_>) -> Picture {
    let (begun, joined, unvoted) = (p.get("log.begun"), p.get("log.joined"), p.get("unvoted"));
    let cell = |transaction: Field<'_>, decision: Field<'_>, undecided: &str| {
        let (text, color) = match decision.name() {
            "Commit" => ("commit", 3),
            "Abort" => ("abort", 5),
            _ => (undecided, 2),
        };
        (format!("{}: {text}", transaction.key()), color)
    };
    let mut own = each(joined, &|it| cell(it, it.item(0), "in doubt"));
    own.extend(each(unvoted, &|it| (format!("{}: no vote sent", it.key()), 0)));
    if p.id() != 0 && p.get("log.last").is_empty() {
        return Picture::new("participant").log("transactions", own, &[]);
    }
    let picture = Picture::new("coordinator")
        .log("decisions", each(begun, &|it| cell(it, it.get("decision"), "undecided")), &[])
        .rows(p, &["rounds"]);
    if own.is_empty() { picture } else { picture.log("local state", own, &[]) }
}
