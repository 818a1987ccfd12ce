//! The roles and pictures of the processes.

use synod_models_common::pictures::{color, each};
use synod_testkit::view::{Picture, Process};

pub fn draw(p: &Process<'_>) -> Picture {
    if p.get("names").exists() {
        gfs_master(p)
    } else if p.get("sessions").exists() {
        chunk_server(p)
    } else {
        let cached =
            each(p.get("cache"), &|it| ["handle", "version", "replicas"].map(|name| it.get(name).to_string()).to_vec());
        Picture::new("client")
            .row("pending", p.get("open").items().len())
            .table(&["cached chunk", "version", "replicas"], cached)
    }
}

fn gfs_master(p: &Process<'_>) -> Picture {
    let chunks = each(p.get("saved.chunks"), &|chunk| {
        let [version, replicas, lease] = ["version", "replicas", "expires"].map(|name| chunk.get(name).to_string());
        vec![chunk.key().to_string(), version, replicas, lease]
    });
    Picture::new("master")
        .row("files", each(p.get("names"), &|it| it.key().to_string()).join(", "))
        .table(&["chunk", "version", "replicas, primary first", "lease until"], chunks)
}

fn chunk_server(p: &Process<'_>) -> Picture {
    let mut picture = Picture::new("chunk server").row("chunks", p.get("disk.replicas").items().len());
    for replica in p.get("disk.replicas").items() {
        let records = each(replica.get("cells"), &|cell| match cell.is_empty() {
            true => ("padding".to_string(), 0),
            false => (format!("record {} of {}", cell.get("sequence"), cell.item(0)), color(cell.item(0))),
        });
        picture = picture.log(&format!("chunk {}, version {}", replica.key(), replica.get("version")), records, &[]);
    }
    for session in p.get("sessions").items().iter().filter(|it| it.get("primary").number() == Some(p.id())) {
        picture = picture.badge(&format!("lease on chunk {} until {}", session.key(), session.get("expires")));
    }
    picture
}
