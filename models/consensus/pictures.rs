//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, processes};
use synod_testkit::view::{Field, Picture, Process};

pub fn paxos(p: &Process<'_>) -> Picture {
    let (proposal, decided, vote) = (p.get("proposal"), p.get("decided"), p.get("acceptor.vote"));
    // A ballot prints as `ROUND.pOWNER`, and has the color of its owner.
    let cell = |ballot: Field<'_>, text: String| {
        let owner = ballot.text().split_once(".p").and_then(|(_, owner)| owner.parse::<usize>().ok());
        Vec::from_iter(owner.map(|owner| (text, owner + 1)))
    };
    let picture = Picture::new(if proposal.is_empty() { "acceptor" } else { "proposer" })
        .log("promised", cell(p.get("promised"), p.get("promised").to_string()), &[])
        .log(
            "accepted",
            cell(vote.get("ballot"), format!("value {} in {}", vote.get("value"), vote.get("ballot"))),
            &[],
        )
        .rows(&proposal, &["own ballot=ballot", "own value=value"])
        .row("votes", processes(proposal.get("votes")))
        .row("promises", each(proposal.get("answers"), &|it| it.key().to_string()).join(", "));
    if decided.is_empty() { picture } else { picture.badge(&format!("decided {decided}")) }
}

/// `prefix` qualifies the role of a replica.
pub fn pbft_process(p: &Process<'_>, replicas: usize, prefix: &str) -> Picture {
    if p.id() >= replicas && p.get("log").is_empty() && p.get("stable").is_empty() {
        return Picture::new("client").row("unanswered requests", p.get("queue").items().len());
    }
    let role = match p.get("status").name() {
        "Active" if p.get("view").number().map(|view| view % replicas) == Some(p.id()) => "primary",
        "Active" => "backup",
        _ => "changing view",
    };
    let cell = |slot: Field<'_>| {
        let stages = [("committed", "committed", 3), ("prepared", "prepared", 2), ("votes", "proposed", 1)];
        let (path, stage, color) = stages.into_iter().find(|it| !slot.get(it.0).is_empty()).unwrap_or(stages[2]);
        (format!("{}: {} {stage}", slot.key(), slot.get(path).item(0).get("digest")), color)
    };
    Picture::new(&format!("{prefix}{role}"))
        .rows(p, &["view", "executed"])
        .row("stable checkpoint", p.get("stable").item(0).get("sequence"))
        .log("log", each(p.get("log"), &cell), &[])
}
