//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, processes, vector_clock};
use synod_testkit::view::{Field, Picture, Process};

pub fn eager(p: &Process<'_>) -> Picture {
    delivered(Picture::new("member").rows(p, &["messages broadcast=broadcast"]), p)
}

pub fn uniform(p: &Process<'_>) -> Picture {
    // The key is the text of a message, whose last field is the payload.
    let row = |it: Field<'_>| {
        let payload = it.key().rsplit("payload: ").next().unwrap_or_default().trim_end_matches([' ', '}']);
        vec![payload.to_string(), processes(it)]
    };
    delivered(Picture::new("member"), p).table(&["undelivered", "known to be at"], each(p.get("pending"), &row))
}

/// Adds the number of messages that were delivered.
fn delivered(picture: Picture, p: &Process<'_>) -> Picture {
    let count = |sender: Field<'_>| sender.get("below").number().unwrap_or(0) + sender.get("above").items().len();
    picture.row("messages delivered", each(p.get("delivered"), &count).iter().sum::<usize>())
}

pub fn bracha(p: &Process<'_>) -> Picture {
    let voters = |votes: Field<'_>| {
        each(votes.item(0), &|it| format!("{} from {}", it.item(0), processes(it.item(1)))).join("; ")
    };
    let delivered: usize = each(p.get("complete"), &|it| it.get("next").number().unwrap_or(0)).iter().sum();
    let mut picture = Picture::new("member").row("messages delivered", delivered);
    for broadcast in p.get("pending").items() {
        picture = picture.row("Echo", voters(broadcast.get("echoes"))).row("Ready", voters(broadcast.get("readies")));
    }
    picture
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

/// Adds a log that is colored by view or epoch. An entry prints as `TERM:PAYLOAD`.
pub fn primary_log(picture: Picture, p: &Process<'_>, log: Field<'_>) -> Picture {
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
