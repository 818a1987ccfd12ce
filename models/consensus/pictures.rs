//! The roles and pictures of the processes.

use synod_models_common::pictures::{cells, configured, each, replicated_log};
use synod_testkit::Algorithm;
use synod_testkit::view::{Field, Picture, Process};

pub fn arbiter(p: &Process<'_>) -> Picture {
    Picture::new(if p.id() == 0 { "arbiter" } else { "proposer" }).row("has decided", **p)
}

pub fn first_delivered(p: &Process<'_>) -> Picture {
    Picture::new("proposer").rows(p, &["has decided=layer"])
}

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
        .rows(&proposal, &["own ballot=ballot", "own value=value", "votes"])
        .row("promises", each(proposal.get("answers"), &|it| it.key().to_string()).join(", "));
    if decided.is_empty() { picture } else { picture.badge(&format!("decided {decided}")) }
}

pub fn log(p: &Process<'_>) -> Picture {
    replicated_log(p)
}

pub fn ben_or(p: &Process<'_>) -> Picture {
    let picture = Picture::new("voter").rows(p, &["phase", "own vote=own", "votes"]);
    picture.badge(if p.is_empty() { "decided" } else { "" })
}

pub fn pbft(algorithm: Algorithm) -> Algorithm {
    let replicas = |system: &str| match system {
        _ if system.contains("seven") => 7,
        _ if system.contains("client_restart") || system.contains("diskless") => 1,
        _ => 4,
    };
    configured(algorithm, replicas, |p, replicas| match pbft_process(p, replicas, "") {
        client if client.role() == "client" => client,
        replica => replica.log("applied commands", cells(p.get("machine").item(0)), &[]),
    })
}

/// `prefix` qualifies the role of a replica.
pub fn pbft_process(p: &Process<'_>, replicas: usize, prefix: &str) -> Picture {
    if p.id() >= replicas && p.get("log").is_empty() && p.get("stable").is_empty() {
        return Picture::new("client").rows(p, &["timestamp=client.timestamp", "waiting=queue"]);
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
