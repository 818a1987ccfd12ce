//! The pictures that several algorithms or playgrounds share.

use synod_models_common::pictures::{each, vector_clock};
use synod_testkit::view::{Field, Picture, Process};

pub fn eager(p: &Process<'_>) -> Picture {
    delivered(Picture::new("member").rows(p, &["broadcasts=broadcast"]), p)
}

pub fn uniform(p: &Process<'_>) -> Picture {
    // The key is the text of a message, whose last field is the payload.
    let row = |it: Field<'_>| {
        let payload = it.key().rsplit("payload: ").next().unwrap_or_default().trim_end_matches([' ', '}']);
        vec![payload.to_string(), each(it, &|id| format!("p{id}")).join(", ")]
    };
    delivered(Picture::new("member"), p).table(&["undelivered", "known to be at"], each(p.get("pending"), &row))
}

/// Adds the number of messages that were delivered from each sender.
pub fn delivered(picture: Picture, p: &Process<'_>) -> Picture {
    let cell = |sender: Field<'_>| {
        let count = sender.get("below").number().unwrap_or(0) + sender.get("above").items().len();
        (count > 0).then(|| (format!("{count} from {}", sender.key()), 3))
    };
    picture.log("messages delivered", each(p.get("delivered"), &cell).into_iter().flatten().collect(), &[])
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
