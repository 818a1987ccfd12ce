//! The roles and pictures of the processes.

use super::DRIFT_PPM;
use super::clocks::EPOCH;
use crate::TICK;
use synod::stack::Either;
use synod::stateright::actor::Actor;
use synod::time::clock::Reading;
use synod_testkit::view::{Picture, Process};

pub fn draw(p: &Process<'_>) -> Picture {
    if !p.get("samples").exists() {
        return Picture::new("time server").row("queries to answer", p.get("queries").items().len());
    }
    let mut picture = Picture::new("client").rows(p, &["local clock=local"]);
    // The clients of the soak system have other clocks and drifts.
    let Some(state) = p.state::<<super::Process as Actor>::State>() else { return picture };
    let Either::First(client) = &state.below else { return picture };
    // A restart resets the ticks, so they no longer give the true time.
    if client.incarnation == 0 {
        let now = EPOCH + state.layer.ticks * TICK;
        picture = interval(picture, "unknown true time", Reading { earliest: now, latest: now });
    }
    for (server, sample) in &client.samples {
        let reading = sample.estimate.aged(client.local - sample.asked, DRIFT_PPM).reading(client.local);
        picture = interval(picture, &format!("estimate from p{}", usize::from(*server)), reading);
    }
    match &state.layer.time {
        Some(time) => interval(picture, "intersection", time.reading),
        None => picture.badge("not synchronized"),
    }
}

fn interval(picture: Picture, name: &str, reading: Reading) -> Picture {
    picture.interval(name, reading.earliest.as_secs_f64(), reading.latest.as_secs_f64())
}
