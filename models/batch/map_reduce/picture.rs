//! The roles and pictures of the processes.

use synod_models_common::pictures::{each, has};
use synod_testkit::view::{Field, Picture, Process};

pub fn draw(p: &Process<'_>) -> Picture {
    let workers = p.get("workers");
    if !workers.exists() {
        let cell = |it: Field<'_>, color| Vec::from_iter((!it.is_empty()).then(|| (task(it), color)));
        return Picture::new("worker").log("running", cell(p.get("running"), 2), &[]).log(
            "finished",
            cell(p.get("finished").item(0), 3),
            &[],
        );
    }
    let tasks = |phase: &str, count: usize, unfinished: Field<'_>| {
        let cell = |index| {
            let name = format!("{phase} {index}");
            let mut runners = workers.items();
            runners.retain(|worker| task(worker.get("task")) == name);
            match Vec::from_iter(runners.iter().map(Field::key)).join(", ") {
                _ if !has(unfinished, index) => (format!("{index}: done"), 3),
                runners if runners.is_empty() => (format!("{index}: pending"), 0),
                runners => (format!("{index}: on {runners}"), 2),
            }
        };
        (0..count).map(cell).collect()
    };
    let job = p.get("saved.job");
    Picture::new("coordinator")
        .log("map", tasks("Map", job.get("splits").items().len(), p.get("unmapped")), &[])
        .log("reduce", tasks("Reduce", job.get("partitions").number().unwrap_or(0), p.get("unreduced")), &[])
        .table(
            &["worker", "status"],
            each(workers, &|it| vec![it.key().to_string(), it.get("status").name().to_lowercase()]),
        )
}

fn task(task: Field<'_>) -> String {
    format!("{} {}", task.get("phase"), task.get("index"))
}
