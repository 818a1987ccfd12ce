//! The roles and pictures of the processes.

use synod_models_common::pictures::{each, replicated_log, vector_clock};
use synod_testkit::view::{Field, Picture, Process};

pub fn best_effort(p: &Process<'_>) -> Picture {
    Picture::new("member").row("state", "none").rows(p, &["links=outgoing"])
}

pub fn eager(p: &Process<'_>) -> Picture {
    Picture::new("member").rows(p, &["sent=broadcast", "delivered"])
}

pub fn gossip(p: &Process<'_>) -> Picture {
    Picture::new("member").rows(p, &["delivered", "forwarding=telling"])
}

pub fn uniform(p: &Process<'_>) -> Picture {
    Picture::new("member").rows(p, &["pending", "delivered"])
}

pub fn fifo(p: &Process<'_>) -> Picture {
    Picture::new("member").rows(p, &["sent=broadcast", "received"])
}

pub fn causal(p: &Process<'_>) -> Picture {
    let (picture, buffer) = (Picture::new("member"), p.get("buffer"));
    if p.get("lamport").exists() {
        return vector_clock(picture.rows(p, &["Lamport clock=lamport"]), "vector clock", p.get("vector"), p.count());
    }
    if !buffer.exists() {
        return eager(p);
    }
    let held =
        each(buffer, &|it| vec![it.get("payload.payload").to_string(), it.get("dependencies").item(0).to_string()]);
    vector_clock(picture, "delivered", p.get("delivered"), p.count()).table(&["held back", "depends on"], held)
}

pub fn sequencer(p: &Process<'_>) -> Picture {
    Picture::new(if p.id() == 0 { "sequencer" } else { "member" })
        .rows(p, &["delivered=received.next", "held back=received.early"])
}

pub fn lamport_broadcast(p: &Process<'_>) -> Picture {
    Picture::new("member").rows(p, &["clock", "clocks of peers=heard", "held back=waiting"])
}

pub fn raft_broadcast(p: &Process<'_>) -> Picture {
    replicated_log(p)
}

pub fn consensus_broadcast(p: &Process<'_>) -> Picture {
    Picture::new("member").rows(p, &["round=rounds.next", "unordered"])
}

pub fn durable_causal(p: &Process<'_>) -> Picture {
    vector_clock(Picture::new("member"), "delivered", p.get("log.version"), p.count())
}

pub fn full_history(p: &Process<'_>) -> Picture {
    vector_clock(Picture::new("member"), "delivered", p.get("delivered"), p.count()).rows(p, &["past"])
}

pub fn bracha(p: &Process<'_>) -> Picture {
    let voters = |votes: Field<'_>| each(votes.item(0), &|it| format!("{} from {}", it.item(0), it.item(1))).join("; ");
    let row = |it: Field<'_>| vec![it.key().to_string(), voters(it.get("echoes")), voters(it.get("readies"))];
    let delivered =
        each(p.get("delivered"), &|it| (it.get("below").to_string(), it.get("below").number().unwrap_or(0)));
    Picture::new("member")
        .log("delivered, by sender", delivered, &[])
        .table(&["broadcast", "echoes", "ready"], each(p.get("pending"), &row))
}

pub fn viewstamped(p: &Process<'_>) -> Picture {
    let role = p.get("status").name().replace("ViewChange", "changing view").to_lowercase();
    primary_log(Picture::new(&role).rows(p, &["view=durable.view", "last normal view=last_normal"]), p, p.get("log"))
}

pub fn zab(p: &Process<'_>) -> Picture {
    let role = match p.get("role").name() {
        "Leading" if !p.get("leader").is_empty() => "leader",
        "Leading" | "Discovering" => "prospective leader",
        "Following" => "follower",
        _ => "looking",
    };
    let rows = ["promised epoch=durable.promised", "accepted epoch=durable.accepted"];
    primary_log(Picture::new(role).rows(p, &rows), p, p.get("durable.history"))
}

/// Adds a log that is colored by view or epoch. An entry prints as `TERM:PAYLOAD`.
fn primary_log(picture: Picture, p: &Process<'_>, log: Field<'_>) -> Picture {
    let cell = |entry: Field<'_>| {
        let term = entry.name().split(':').next().and_then(|term| term.parse().ok()).unwrap_or(0);
        (format!("{term}: msg {}", entry.get("payload")), term + 1)
    };
    let delivered = p.get("client.delivered").number().unwrap_or(0);
    picture
        .log("log", each(log, &cell), &[("delivered", delivered)])
        .numbered_from(1)
        .rows(p, &["fetching from=transfer.source"])
}
