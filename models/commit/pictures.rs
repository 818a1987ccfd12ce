//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, processes};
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
    let decisions = each(begun, &|it| cell(it, it.get("decision"), "undecided"));
    let mut picture = Picture::new("coordinator").log("decisions", decisions, &[]);
    for round in p.get("rounds").items() {
        let votes = each(round.get("votes"), &|vote| format!("{} {vote}", vote.key()));
        picture = picture.row("votes", votes.join(", ")).row("awaits acks from", processes(round.get("waiting")));
    }
    if own.is_empty() { picture } else { picture.log("local state", own, &[]) }
}

pub fn three_phase(p: &Process<'_>) -> Picture {
    let cell = |record: Field<'_>| {
        let voter = record.get("voter");
        let (text, color) = match (voter.name(), voter.item(0).name()) {
            ("Decided", "Commit") => ("commit", 3),
            ("Decided", _) => ("abort", 5),
            _ if record.get("is_precommitted").text() == "true" => ("precommitted", 1),
            ("Voted", _) => ("voted", 2),
            _ => ("undecided", 0),
        };
        (format!("{}: {text}", record.key()), color)
    };
    Picture::new(if p.id() != 0 && p.get("last").is_empty() { "participant" } else { "coordinator" })
        .log("transactions", each(p.get("records"), &cell), &[])
        .row("suspects", processes(p.get("stopped")))
}
